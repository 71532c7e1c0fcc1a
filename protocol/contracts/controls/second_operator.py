"""Which acts need officers of two operators, and who can supply the second."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from protocol.codec import Value
from protocol.contracts.acts import Act, DutyKind, Step
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.sites import SiteError, count_operators, get_site, needs_two_operators
from protocol.contracts.multisig.records import PENDINGS
from protocol.contracts.recovery import RECOVERIES
from protocol.contracts.restrictions import is_stopped
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.view import View

_EXEMPT_DUTIES: Final = (DutyKind.CASH_IN, DutyKind.CASH_BANKED, DutyKind.CONTACT_CHANGE, DutyKind.RECORD)
"""Colleagues at one counter share a gateway, and records pay nobody."""
_AT_THE_COUNTER: Final = ("assets.count_cash", "assets.hand_over", "assets.refund_cash")
_RECONCILIATIONS: Final = ("bank.import_statement", "bank.reconcile_token_account")
"""Even without a credit these are no mere records, since they free a connector's limit."""


def mark_act(view: View, name: str, act: Act) -> Act:
    """Return the act of a method whose duty alone does not say whether it needs two operators."""
    if name in _RECONCILIATIONS:
        return replace(act, takes_two_operators=True)
    if name in _AT_THE_COUNTER and act.duty == DutyKind.REVIEW:
        return replace(act, takes_two_operators=False)
    if name == "bridge.settle" and needs_two_operators(view):
        return replace(act, duty=DutyKind.REVIEW)  # The gate cannot see the approval that the module keeps.
    return act


def is_covered(view: View, act: Act, step: int) -> bool:
    """Return whether several officers who pass an act at a step must use two operators."""
    if not needs_two_operators(view):
        return False
    if act.takes_two_operators is not None:
        return act.takes_two_operators
    return act.duty not in _EXEMPT_DUTIES or (act.duty == DutyKind.CASH_BANKED and step > Step.TWO)


class OperatorCount:
    """The operators among the signers of an act.

    Only those count who could sign it anyway. If they all use one operator, as when the only director of the
    other is a party, any officer on duty can supply the second.

    Attributes:
        missing: how many more operators it needs.
        suppliers: who would add one.
    """

    def __init__(
        self,
        view: View,
        officers: Officers,
        act: Act,
        checkers: Sequence[Address],
        signers: Sequence[Address],
    ) -> None:
        def list_free(accounts: Sequence[Address]) -> list[Address]:
            return [
                one for one in dict.fromkeys(accounts) if one not in act.parties and not is_stopped(view, one)
            ]

        counting = list_free([*checkers, *officers.list_voters(act.parties)])
        if count_operators(view, counting) < 2:
            counting = list_free(officers.list_persons())
        signed = [one for one in counting if one in signers]
        present = count_operators(view, signed)
        self.is_possible = count_operators(view, counting) >= 2
        self.missing = max(0, 2 - present)
        self.suppliers = [one for one in counting if count_operators(view, [*signed, one]) > present]

    def add_to(self, missing: int, eligible: list[Address]) -> tuple[int, list[Address]]:
        """Return how many must still sign and who can, given what the act lacks without this rule."""
        both = [one for one in eligible if one in self.suppliers]
        if missing <= 0:
            return self.missing, self.suppliers
        if not both:
            return missing + self.missing, [*eligible, *self.suppliers]
        return (self.missing, both) if missing <= self.missing else (missing, eligible)


# --- approvals that other contracts collect


def may_confirm_recovery(view: View, account: Address, begun_by: Address, director: Address) -> bool:
    """Return whether a director can be the second of a recovery. That of an officer has had a resolution."""
    if not needs_two_operators(view) or Officers(view).is_officer(account):
        return True
    return count_operators(view, (begun_by, director)) == 2


def check_recovery(ctx: Context, _result: Value, account: Address) -> None:
    """Refuse the confirmation of a recovery by a director of the same operator as the first."""
    row = RECOVERIES.peek(ctx.view, RECOVERIES.key(account))
    if row and ctx.actor and not may_confirm_recovery(ctx.view, account, row.begun_by, ctx.actor):
        fail(SiteError.ONE_OPERATOR, "controls.recovery_operator", row.begun_by, ctx.actor)


def check_proposal(ctx: Context, signer: Address, account: Address, *_: Value) -> None:
    """Refuse to act as an officer through `multisig`, where a passkey's own account could sign anywhere."""
    if signer != account and needs_two_operators(ctx.view):
        site = get_site(ctx.view, account).site
        if site and Officers(ctx.view).is_officer(account):
            fail(SiteError.OTHER_SITE, "controls.site", site, account)


def check_pending(ctx: Context, signer: Address, pending: int, *_: Value) -> None:
    """Refuse the same for a program that was proposed earlier."""
    if row := PENDINGS.peek(ctx.view, PENDINGS.key(pending)):
        check_proposal(ctx, signer, row.account)
