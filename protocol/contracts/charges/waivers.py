"""Waiving periodic charges that a member owes, within the same limits as the charges of a loan."""

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.charging.errors import ChargesError
from protocol.contracts.charging.owed import list_owed, reduce_owed
from protocol.contracts.charging.records import ID, ChargeId, get_charge
from protocol.contracts.lending.products import create_product
from protocol.contracts.lending.records import BY_OFFICER
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.declare import method
from protocol.vm.events import EventRecord, event
from protocol.vm.values import Amount, AssetId, Positive


@event(ID, 5, zh="已为{member}减免{charge} {amount}")
class Waived(EventRecord):
    """A member no longer owes a charge, or a part of it."""

    member: Address
    charge: ChargeId
    asset: AssetId
    amount: Amount


def _describe(ctx: Context, member: Address, charge: int, amount: int) -> Act:
    return Act(DutyKind.WAIVER, (member,), amount, get_charge(ctx.view, charge).terms.asset, member)


@method(
    ID,
    4,
    *BY_OFFICER,
    gas=100,
    control=Control(DutyKind.WAIVER, _describe),
    voted_like=create_product,
    zh="为{member}减免所欠的{charge} {amount}",
)
def waive(ctx: Context, member: Address, charge: ChargeId, amount: Positive) -> Amount:
    """Waive what a member owes of a periodic charge, oldest period first; returns what is left of it.

    Raises:
        CallFailed: NO_CHARGE, OWN_CHARGE, NOT_OWED.
    """
    view, asset = ctx.view, get_charge(ctx.view, charge).terms.asset
    if ctx.actor == member:
        fail(ChargesError.OWN_CHARGE, "charges.own", None, member)
    debts = list_owed(view, member, ctx.environment.day, asset)
    owed = next((one for one in debts if one.charge == charge), None)
    if owed is None or amount > owed.total:
        fail(ChargesError.NOT_OWED, "charges.owed", 0 if owed is None else owed.total, amount)
    reduce_owed(view, owed, amount)
    ctx.emit(Waived(member, charge, asset, amount))
    return owed.total - amount
