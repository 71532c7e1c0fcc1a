"""What it takes to end a person's roles, and what that leaves behind."""

from collections.abc import Iterator
from typing import NamedTuple

from node.backoffice.controls.staffing import list_unstaffed
from node.backoffice.counter.accounts import count_cash
from protocol.codec import Value
from protocol.contracts.assets.issue import set_cashier
from protocol.contracts.controls.duties import Duty
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import find_person, list_accounts
from protocol.contracts.controls.records import ID as CONTROLS_ID
from protocol.contracts.controls.roles import CASHIER, CUSTODIAN, ELECTED
from protocol.contracts.controls.stops import stop
from protocol.contracts.members.records import BOARD, OFFICES, ROLES
from protocol.contracts.members.roles import revoke_role
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.tills import CASHIERS
from protocol.contracts.versions import get_versions
from protocol.types import Address
from protocol.vm.view import View


class CashLeft(NamedTuple):
    """The cash of a till that closes, and the tellers whom a director can ask to take it over."""

    teller: Address
    asset: int
    amount: int
    receivers: list[Address]


class Dismissal(NamedTuple):
    """The calls that end some roles.

    Args:
        kept: the roles that the person still holds afterwards.
        unstaffed: the duties that can be staffed only until then.
    """

    calls: list[Value]
    kept: list[str]
    cash: list[CashLeft]
    unstaffed: list[Duty]


def plan_dismissal(view: View, person: Address, role: str | None = None) -> Dismissal:
    """Plan the end of one role, or of all that the board can end, on all accounts of a person."""
    officers, accounts = Officers(view), list_accounts(view, (person,))
    held = [(one, name) for one, names in officers.roles.items() for name in names]
    held += [(one, BOARD) for one in (*officers.founders, officers.state.sole) if one is not None]
    appointed = [OFFICES.parts(key) for one in accounts for key, _ in OFFICES.scan(view, one)]
    tills = [
        CASHIERS.parts(key) for one in accounts for key, row in CASHIERS.scan(view, one) if row.float_limit
    ]
    tills = tills if role in (None, CASHIER) else []
    revoked = [(one, name) for one, name in appointed if name == role or (not role and _is_staff(view, name))]
    stopped = [] if role else [one for one in accounts if _needs_stop(view, officers, one)]
    calls: list[Value] = [set_cashier.instruction(teller, asset, 0, 0, 0) for teller, asset in tills]
    calls += [revoke_role.instruction(holder, name) for holder, name in revoked]
    calls += [stop.instruction(one, True) for one in stopped]
    ended = [*revoked, *[(teller, CASHIER) for teller, _ in tills]]
    left = [(one, name) for one, name in held if (one, name) not in ended and one not in stopped]
    before, after = (_list_unstaffed(view, officers, roles) for roles in (held, left))
    cash = [_describe_cash(view, officers, accounts, *till) for till in tills]
    return Dismissal(
        calls,
        list(dict.fromkeys(name for one, name in left if one in accounts)),
        [one for one in cash if one.amount],
        [duty for duty in after if duty not in before],
    )


def _is_staff(view: View, role: str) -> bool:
    defined = ROLES.get(view, ROLES.key(role))
    return role not in ELECTED and defined is not None and defined.terms.admin == BOARD


def _needs_stop(view: View, officers: Officers, account: Address) -> bool:
    """A custodian stays in the books with the bank's balance, so only a permanent stop ends that office."""
    is_custodian = CUSTODIAN in officers.roles.get(account, ())
    return is_custodian and not officers.is_elected(account) and CONTROLS_ID in dict(get_versions(view))


def _list_unstaffed(view: View, officers: Officers, held: list[tuple[Address, str]]) -> list[Duty]:
    staff: dict[Address, list[str]] = {}
    for account, role in held:
        staff.setdefault(find_person(view, account), []).append(role)
    return list_unstaffed(view, list(staff.values()), is_alone=officers.state.sole is not None)


def _describe_cash(
    view: View, officers: Officers, leaving: tuple[Address, ...], teller: Address, asset: int
) -> CashLeft:
    amount = count_cash(view, teller, asset)
    with_room = _list_with_room(view, asset, amount) if officers.rules.checked_deposits else ()
    return CashLeft(teller, asset, amount, [one for one in with_room if one not in leaving])


def _list_with_room(view: View, asset: int, amount: int) -> Iterator[Address]:
    for key, row in CASHIERS.scan(view):
        teller, its = CASHIERS.parts(key)
        has_room = count_cash(view, teller, its) + amount <= row.float_limit
        if its == asset and has_room and not is_stopped(view, teller):
            yield teller
