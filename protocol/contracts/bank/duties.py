"""The duty of each posting that officers make in `bank`, whichever method makes it.

*Source*: docs/internals/bank.md#who-signs.
"""

from dataclasses import replace

from protocol.contracts.acts import Act, DutyKind, Step
from protocol.contracts.allocation import describe_reclaim
from protocol.contracts.bank.own_rows import Share, list_shares, list_signers_above_limit
from protocol.contracts.bank.records import ITEMS, MOVES, Item, Target, TargetKind, get_item, get_linked
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.members.records import get_member
from protocol.types import Address
from protocol.vm.context import Context


def describe_credit(asset: int, amount: int, parties: tuple[Address, ...] = ()) -> Act:
    """Describe money that is credited on officers' word."""
    return Act(DutyKind.BANK_CREDIT, parties, amount, asset, least_step=Step.TWO)


def describe_record(asset: int, amount: int, parties: tuple[Address, ...] = ()) -> Act:
    """Describe what the bank has already paid, or what pays nobody."""
    return Act(DutyKind.RECORD, parties, amount, asset, least_step=Step.TWO)


def describe_write_off(asset: int, amount: int, parties: tuple[Address, ...] = ()) -> Act:
    """Describe giving up a difference or an item in transit."""
    return Act(DutyKind.PAYMENT, parties, amount, asset, least_step=Step.TWO)


def describe_assignment(ctx: Context, item: Item, target: Target, amount: int) -> Act:
    """Describe the move of a positive amount from an open item to a target.

    A credit to a member counts although its statement has counted it too. Otherwise two officers could take
    any receipt that others have approved.
    """
    shares = list_shares(ctx.view, item.account, target, amount)
    parties = _list_parties(ctx, item.asset, shares)
    if item.open_class == Chart.IN_TRANSIT and target.kind != TargetKind.TRANSIT:
        # The custodian answers for money that should have reached the bank.
        custodian = get_linked(ctx.view, item.account).terms.custodian if item.amount < 0 else None
        return describe_write_off(item.asset, amount, parties if custodian is None else (*parties, custodian))
    is_credit = item.amount > 0 and (shares or target.kind == TargetKind.EMPLOYER)
    return (describe_credit if is_credit else describe_record)(item.asset, amount, parties)


def describe_reopening(ctx: Context, number: int, item: Item) -> Act:
    """Describe taking an item back into suspense, which credits the target of a debit.

    The money of a credit to a member is on hold while the request waits.
    """
    target, amount, is_debit = item.target, abs(item.left), item.amount < 0
    if is_debit and (target.kind, target.number) == (TargetKind.GENERAL, Chart.INVESTMENTS):
        return Act(DutyKind.RESOLUTION, (), amount, item.asset)  # Two could then write the investment off.
    if target.kind == TargetKind.REVERSAL:
        target = get_item(ctx.view, item.other).target
    shares = list_shares(ctx.view, item.account, target, amount)
    parties = _list_parties(ctx, item.asset, shares)
    act = (describe_credit if is_debit and shares else describe_record)(item.asset, amount, parties)
    if is_debit or not item.member:
        return act
    stored = MOVES.get(ctx.view, MOVES.key(number))
    moves, code = () if stored is None else stored.moves, PostingCode.BANK_REVERSED
    owner = get_member(ctx.view, item.member).account
    return replace(
        act, reclaim=describe_reclaim(ctx, ITEMS.key(number), owner, item.asset, moves, amount, code)
    )


def describe_correction(ctx: Context, item: Item, amount: int, *, is_credit: bool) -> Act:
    """Describe withdrawing or moving an item's entry, which counts like a statement with the same lines."""
    shares = list_shares(ctx.view, item.account, Target(TargetKind.REVERSAL, original=item.key), amount)
    describe = describe_credit if is_credit else describe_record
    return describe(item.asset, amount, _list_parties(ctx, item.asset, shares))


def _list_parties(ctx: Context, asset: int, shares: list[Share]) -> tuple[Address, ...]:
    """Name the one person whom a posting concerns. Of several, name the signers who have much at stake."""
    persons = tuple(dict.fromkeys([share.person for share in shares]))
    return persons if len(persons) < 2 else list_signers_above_limit(ctx, asset, shares)
