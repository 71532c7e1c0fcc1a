"""Targets as people know them: whether one exists, its payment reference, and its description."""

from typing import Final

from node.backoffice.account_names import name_general
from node.client.exports.class_names import name_class
from node.common.i18n.message import Translator, _
from protocol.contracts.bank.records import ITEMS, Target, TargetKind, get_linked, list_entry_items
from protocol.contracts.bank.references import KINDS, NUMBER_MAX, format_reference
from protocol.contracts.bank.targets import HANDLERS
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.mandates import find_employer
from protocol.contracts.members.records import find_by_account, get_member
from protocol.contracts.treasury.records import LINES
from protocol.vm.view import View

SUSPENSE: Final = Target(TargetKind.SUSPENSE)
MEMBER_KINDS: Final = (TargetKind.MEMBER, TargetKind.SHARES, TargetKind.LOAN, TargetKind.SAVINGS)
_LETTERS: Final[dict[int, str]] = {kind: letter for letter, kind in KINDS.items()}
_TEXTS: Final = {
    TargetKind.MEMBER: _("member {member}"),
    TargetKind.SHARES: _("shares of member {member}"),
    TargetKind.LOAN: _("loan {number} of member {member}"),
    TargetKind.SAVINGS: _("savings account {number} of member {member}"),
    TargetKind.PAYOUT: _("pay-out {number}"),
    TargetKind.PAYOUT_BATCH: _("pay-out batch {number}"),
}


def find_holder(view: View, asset: int, target: Target) -> int | None:
    """Return the member whom a reference concerns, or 0 for none; None if no money can come in for it."""
    if target.kind == TargetKind.EMPLOYER:
        employer = find_employer(view, target.number)
        return 0 if employer is not None and employer.terms.asset == asset else None
    if target.kind not in MEMBER_KINDS:
        return None
    member = HANDLERS[target.kind].find_member(view, target)
    return member if member and find_by_account(view, get_member(view, member).account) == member else None


def find_member_of(view: View, account: int, target: Target) -> int:
    """Return the member whom any target concerns, or 0."""
    if target.kind != TargetKind.REVERSAL:
        return HANDLERS[target.kind].find_member(view, target) if target.kind in HANDLERS else 0
    if target.sub:
        return find_member_of(view, account, Target(target.sub, target.number))
    return next((item.member for __, item in list_entry_items(view, account, target.original)), 0)


def write_reference(target: Target) -> str | None:
    """Return the payment reference that names a target, if one does."""
    letter = _LETTERS.get(target.kind)
    return None if letter is None or target.number > NUMBER_MAX else format_reference(letter, target.number)


def describe_target(view: View, account: int, target: Target, amount: int, tr: Translator) -> str:
    """Say where a signed amount goes."""
    member = find_member_of(view, account, target)
    if target.kind in _TEXTS:
        return tr(_TEXTS[target.kind], member=member, number=target.number)
    match target.kind:
        case TargetKind.SUSPENSE:
            return _name(Chart.UNIDENTIFIED_RECEIPTS if amount > 0 else Chart.UNEXPLAINED_DEBITS, tr)
        case TargetKind.GENERAL if target.sub:
            name = name_general(view, get_linked(view, account).terms.asset, target.number, target.sub, tr)
            return f"{target.number}.{target.sub} {name}"
        case TargetKind.GENERAL:
            return _name(target.number, tr)
        case TargetKind.TRANSIT if ITEMS.get(view, ITEMS.key(target.number)) is not None:
            return tr("clears item {n} in transit", n=target.number)
        case TargetKind.TRANSIT:
            return _name(Chart.IN_TRANSIT, tr)
        case TargetKind.BUDGET_LINE:
            line = LINES.get(view, LINES.key(target.number))
            return tr("budget line {name}", name=target.number if line is None else line.name)
        case TargetKind.EMPLOYER if employer := find_employer(view, target.number):
            return tr("payroll of {name}", name=employer.terms.name)
        case TargetKind.REVERSAL if member:
            return tr("reversal of a payment of member {member}", member=member)
        case TargetKind.REVERSAL:
            return tr("reversal of an earlier entry")
    return write_reference(target) or TargetKind.words()[target.kind]


def _name(account_class: int, tr: Translator) -> str:
    return f"{account_class} {name_class(account_class, tr)}"
