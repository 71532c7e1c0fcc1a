"""The last activity of a member's account, and whether the account is dormant.

The table belongs to `members`, whose version 3 decides who is watched and gives the notices
(`members/dormancy.py`). It is declared here because the kernel and the contracts beside `members` use it.
Nothing here counts gas, and nothing is written for an account without a record, so a chain without a dormancy
rule replays exactly as before.

A transaction that an account signs and pays for by itself writes nothing here: its gas bucket already holds
the time of its last use. Jobs and sponsored transactions use that bucket too, so they leave its state in the
record, and only a later state counts as a signature. Read a record through `find_activity`, which applies
that rule.

*Source*: docs/internals/ledger.md#dormancy.
"""

from typing import Annotated, Final

from protocol.contracts import auth
from protocol.money import compute_day
from protocol.types import Address, ContractId
from protocol.vm.context import Environment
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Time, Uint32, Uint63
from protocol.vm.view import View

MEMBERS_ID: Final = ContractId(17)


class Activity(Record):
    """The accounts that the dormancy rule watches, or has watched."""

    member: Annotated[Uint32, "the newest membership of the account"]
    active_at: Annotated[Time, "of the last activity that was noted; 0: none"] = 0
    watched_from: Annotated[Uint32, "the day before which inactivity does not count"] = 0
    review_day: Annotated[Uint32, "on which a notice can be due; 0: the account is not watched"] = 0
    noticed_at: Annotated[Time, "of the last notice, which any later activity voids; 0: none"] = 0
    dormant_from: Annotated[Time, "as that notice announced"] = 0
    unsigned_time: Annotated[Time, "of the last use of free gas that was no signature"] = 0
    unsigned_debt: Annotated[Uint63, "of the gas bucket after that use"] = 0

    @property
    def has_notice(self) -> bool:
        """Return whether a notice was given and no activity has followed it."""
        return self.active_at < self.noticed_at

    @property
    def is_imported_dormant(self) -> bool:
        """Return whether an import, which gives no notice, has made the account dormant."""
        return self.has_notice and self.noticed_at == self.dormant_from

    def is_dormant(self, time: int) -> bool:
        """Return whether the period of a notice has passed without activity."""
        return self.has_notice and self.dormant_from <= time


REVIEW_DUE: Final = Index(
    23, "review_due", (uint_key("day", 32),), lambda _, row: (row.review_day,) if row.review_day else None
)
NOTICED: Final = Index(
    24, "noticed", (uint_key("member", 32),), lambda _, row: (row.member,) if row.noticed_at else None
)
ACTIVITY: Final = Table(
    MEMBERS_ID, 22, "activity", (data_key("account", 20),), Activity, (REVIEW_DUE, NOTICED)
)


def find_activity(view: View, account: Address) -> Activity | None:
    """Return the record of an account, brought up to its last signature; None if it was never watched."""
    row = ACTIVITY.peek(view, ACTIVITY.prefix + account)
    if row is None:
        return None
    bucket = _get_bucket(view, account)
    has_signed = (bucket.debt_time, bucket.debt) > (row.unsigned_time, row.unsigned_debt)
    return replace(row, active_at=max(row.active_at, bucket.debt_time)) if has_signed else row


def is_dormant(view: View, account: Address, time: int) -> bool:
    """Return whether an account is dormant at a time."""
    row = find_activity(view, account)
    return row is not None and row.is_dormant(time)


def note_payment_in(view: View, environment: Environment, account: Address) -> None:
    """Note that a member has paid money in: by cash, by bank or by payroll.

    It does not reactivate a dormant account, since one teller could record it without the member.
    """
    if not is_dormant(view, account, environment.time):
        note_activity(view, environment, account)


def note_activity(view: View, environment: Environment, account: Address) -> None:
    """Note that a member has acted, which ends dormancy. It writes at most once a day for an account."""
    row = find_activity(view, account)
    if row is None:
        return
    if row.has_notice or compute_day(row.active_at, environment.utc_offset_seconds) < environment.day:
        _save(view, account, replace(row, active_at=environment.time))


def take_gas_unsigned(view: View, payer: Address, gas: int, time: int) -> None:
    """Take gas for a job or a sponsored transaction, which is no activity of the account that pays it."""
    row = find_activity(view, payer)
    auth.take_gas(view, payer, gas, time)
    if row is not None:
        _save(view, payer, replace(row, unsigned_time=time, unsigned_debt=_get_bucket(view, payer).debt))


def _get_bucket(view: View, account: Address) -> auth.Account:
    bucket = auth.ACCOUNT.peek(view, auth.ACCOUNT.prefix + account)
    assert bucket is not None, "a member has an account"
    return bucket


def _save(view: View, account: Address, row: Activity) -> None:
    """Write a record whose indexed fields have not changed."""
    view.put(ACTIVITY.prefix + account, ACTIVITY.write(row))
