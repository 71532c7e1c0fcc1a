"""Who must sign a counter transaction, in which an account's policy is met only with a teller.

Admission recognises these accounts, and `run_program` asks here before each call of their transaction. No
method is wrapped, so other transactions cost nothing more. A method that no list names needs a witness, which
covers modules, plugins and whatever is added later.
"""

from collections.abc import Iterator
from typing import Any, Final

from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.acts import DutyKind
from protocol.contracts.controls.ballot_desks import BALLOT_BOXES, list_candidates, list_recalled, take_ballot
from protocol.contracts.controls.barred_letters import WITNESSES, check_not_barred
from protocol.contracts.controls.counter_records import (
    RECENT_CALLS,
    RECENT_CALLS_MAX,
    CounterError,
    RecentCall,
    RecentCalls,
    ServedAtCounter,
)
from protocol.contracts.controls.counter_sums import add_debit
from protocol.contracts.controls.events import Waived
from protocol.contracts.controls.guard import find_control
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.persons import drop_repeated_persons, list_accounts
from protocol.contracts.controls.table import UNGATED
from protocol.contracts.lending.records import LOANS
from protocol.contracts.letters import DESK
from protocol.contracts.members.records import MEMBER, find_member
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.savings.records import ACCOUNTS
from protocol.errors import CallFailed, Reason
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import ADDRESS_BYTES, Method
from protocol.vm.view import View

OWN_BUSINESS: Final = (
    "assets.cancel_cash",
    "bank.cancel_payout",
    "lending.apply",
    "lending.apply_for_top_up",
    "lending.ask_plan",
    "lending.cancel_autopay",
    "lending.decide",
    "lending.pay_due",
    "lending.prepay",
    "lending.recover",
    "lending.refund",
    "lending.repay",
    "lending.start_autopay",
    "lending.withdraw",
    "members.pay_fee",
    "members.stay_active",
    "savings.close",
    "savings.deposit",
    "savings.end_term",
    "savings.give_notice",
    "savings.open",
    "savings.queue_exit",
    "savings.withdraw",
    "shares.buy",
    "shares.claim",
    "shares.pay_instalment",
    "shares.return_instalment",
    "surplus.claim",
)
"""One teller suffices, provided that the loan or savings account that the call names is the member's own."""
_WITHDRAWALS: Final = ("assets.cash_out", "assets.cash_out_with_charges")
DEBITS: Final = (*_WITHDRAWALS, "assets.transfer", "bank.request_payout")
"""One teller suffices within the two sums."""
LEND_AUTHORITY: Final = ("grants.create", "sched.create", "multisig.", "voting.sign_tokens")
"""Methods of an account's owner through which an officer's authority could be used or handed on."""


def list_witnesses(view: View, officers: Officers) -> list[Address]:
    """List the officers on duty who can witness a counter transaction. Tellers are among them."""
    holders = dict.fromkeys([*officers.list_checkers(WITNESSES), officers.state.sole])
    return [officer for officer in holders if officer is not None and not is_stopped(view, officer)]


def check_call(
    payer: Address, ctx: Context, method: Method, arguments: tuple[Value, ...], signer: Address | None
) -> None:
    """Check one call of a counter transaction, and record it.

    Args:
        payer: of the gas. If that is one of several tellers, it is the one who serves.
        signer: the actor who makes the call. Under a grant, that is the grantee.
    """
    for account in ctx.environment.at_counter:
        check_not_barred(ctx.view, account)
    if signer is not None and ctx.actor is not None and signer in ctx.environment.at_counter:
        _CounterCall(ctx, method, arguments, ctx.actor).check(payer)


class _CounterCall:
    """A call that a letter signs for an account.

    Attributes:
        tellers: those who have signed with their own keys.
        signers: the tellers and witnesses who have done so and have no interest in the call.
    """

    def __init__(self, ctx: Context, method: Method, arguments: tuple[Value, ...], account: Address) -> None:
        self.ctx, self.method, self.arguments, self.account = ctx, method, arguments, account
        self.name = "" if ctx.contract.code_hash else f"{ctx.contract.name}.{method.name}"
        self.values: dict[str, Any] = dict(
            zip([field.name for field in method.arguments], arguments, strict=True)
        )
        view, environment = ctx.view, ctx.environment
        self.officers = Officers(view)
        present = [actor for actor in environment.actors if actor not in environment.at_counter]
        self.others = [party for party in self._list_parties() if party != account]
        parties = list_accounts(view, (account, *environment.at_counter, *self.others))
        self.tellers = [actor for actor in present if auth.has_role(view, actor, DESK)]
        witnesses = list_witnesses(view, self.officers)
        self.signers = drop_repeated_persons(
            view,
            [actor for actor in (*self.tellers, *present) if actor in witnesses and actor not in parties],
        )

    def check(self, payer: Address) -> None:
        """Refuse the call unless those whom it needs have signed."""
        ctx, is_vote = self.ctx, self.name.startswith("voting.")
        if not self.tellers or self._is_in_office():
            fail(CounterError.LETTER_IN_OFFICE, "controls.letter_in_office", None, self.account)
        scrutineers = self._list_scrutineers() if is_vote else []
        serving = self.values["cashier"] if self.name in _WITHDRAWALS else payer
        teller = min(
            self.tellers, key=lambda one: (one not in self.signers, one in scrutineers, one != serving)
        )
        witnesses = tuple([signer for signer in self.signers if signer != teller])
        asset, amount = (self.values["asset"], self.values["amount"]) if self.name in DEBITS else (0, 0)
        served = ServedAtCounter(
            self.account, teller, witnesses, ctx.contract.id, self.method.id, asset, amount
        )
        if self.name in BALLOT_BOXES:
            take_ballot(ctx.view, self.name, self.values["proposal"], self.account, teller)
        if is_vote:
            needed = 2 if any(witness in scrutineers for witness in witnesses) else 3
            lack = Reason("controls.scrutineer") if len(self.signers) < needed else None
        else:
            lack = self._find_lack_of_witness(served)
        if lack is not None:
            if not self.officers.is_waived(teller, WITNESSES):
                raise CallFailed(CounterError.SCRUTINEER if is_vote else CounterError.WITNESS, lack)
            ctx.emit(Waived(teller, DutyKind.REVIEW))
        if self.name not in OWN_BUSINESS or self.others:
            _keep_recent(ctx, served)
        ctx.emit(served)

    def _find_lack_of_witness(self, served: ServedAtCounter) -> Reason | None:
        if len(self.signers) >= 2:
            return None
        if not self.signers:
            return Reason("controls.counter_party", None, served.teller)
        if self.name in DEBITS and not self.ctx.grant:
            return add_debit(self.ctx, served)
        is_own = self.name in OWN_BUSINESS and not self.others and not self.ctx.grant
        return None if is_own else Reason("controls.witness")

    def _list_scrutineers(self) -> list[Address]:
        view, proposal = self.ctx.view, self.values.get("proposal", 0)
        concerned = (*list_candidates(view, proposal), *list_recalled(view, proposal))
        elected = [
            one for one in self.signers if self.officers.is_elected(one) or one == self.officers.state.sole
        ]
        return [officer for officer in elected if officer not in concerned]

    def _is_in_office(self) -> bool:
        """Return whether the call could use a role. An officer's letter still serves their own money."""
        if not self.officers.is_officer(self.account) or self.name in OWN_BUSINESS:
            return False
        at = self.method.owner_at
        if (
            at < 0
            or self.arguments[at] != self.account
            or self.name in UNGATED
            or self.name.startswith(LEND_AUTHORITY)
        ):
            return True
        control = find_control(self.ctx.contract, self.method)
        return control is not None and (
            control.describe is None or control.describe(self.ctx, *self.arguments) is not None
        )

    def _list_parties(self) -> list[Address]:
        """List whom the call names: by account, by member number, or as the owner of a loan or of savings."""
        if self.name in _WITHDRAWALS:
            return []  # The teller whom it names only hands over the cash.
        view, values = self.ctx.view, self.values
        numbers = [values[field.name] for field in self.method.arguments if field.kind.name == MEMBER.name]
        if self.name.startswith(("lending.", "security.")) and "loan" in values:
            numbers += [loan.member for loan in (LOANS.get(view, LOANS.key(values["loan"])),) if loan]
        if self.name.startswith("savings.") and "account" in values:
            numbers += [row.member for row in (ACCOUNTS.get(view, ACCOUNTS.key(values["account"])),) if row]
        members = [find_member(view, number) for number in numbers if MEMBER.holds(number)]
        return [*_find_addresses(self.arguments), *[member.account for member in members if member]]


def _keep_recent(ctx: Context, served: ServedAtCounter) -> None:
    key = RECENT_CALLS.key(served.account)
    recent = RECENT_CALLS.get(ctx.view, key) or RecentCalls()
    call = RecentCall(ctx.environment.time, served.contract, served.method, served.asset, served.amount)
    RECENT_CALLS.put(ctx.view, key, RecentCalls(recent.total + 1, (call, *recent.calls)[:RECENT_CALLS_MAX]))


def _find_addresses(value: Value) -> Iterator[Address]:
    if type(value) is bytes and len(value) == ADDRESS_BYTES:
        yield Address(value)
    elif type(value) is tuple:
        for item in value:
            yield from _find_addresses(item)
