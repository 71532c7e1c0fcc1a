"""What the exit settlement needs of members (version 3): the day of leaving, and no way around a debt."""

from typing import Annotated, Final

from protocol.contracts.charging.records import Occasion, list_in_force
from protocol.contracts.member_claims import has_claim
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import ID, MemberStatus
from protocol.contracts.members.rules import MembersRules
from protocol.types import Address, ContractId
from protocol.vm.context import Context, fail
from protocol.vm.keys import uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint32
from protocol.vm.view import View

TELLER_ID: Final = ContractId(34)
SETTLEMENT_ID: Final = ContractId(35)


class Departure(Record):
    """Members who have resigned or were expelled."""

    day: Annotated[Uint32, "from which periods of notice count"]


DEPARTURES: Final = Table(ID, 25, "departure", (uint_key("member", 32),), Departure)


def note_departure(ctx: Context, member: int, status: int) -> None:
    """Record the first day of a status that begins an exit. A mistaken report of death does not move it."""
    is_leaving = status in (MemberStatus.EXITING, MemberStatus.EXPELLED)
    if is_leaving and MembersRules.of(ctx).records_departures:
        key = DEPARTURES.key(member)
        if DEPARTURES.get(ctx.view, key) is None:
            DEPARTURES.put(ctx.view, key, Departure(ctx.environment.day))


def find_departure_day(view: View, member: int) -> int | None:
    """Return the day of a resignation or expulsion, or None if none was recorded."""
    row = DEPARTURES.get(view, DEPARTURES.key(member))
    return None if row is None else row.day


def check_no_exit_charge(ctx: Context) -> None:
    """Refuse to let members end their own membership without the settlement that takes a charge: OBLIGED."""
    is_checked = MembersRules.of(ctx).enforces_exit_charge
    if is_checked and any(listed.on == Occasion.EXIT for listed in list_in_force(ctx.view)):
        fail(MembersError.OBLIGED, "members.obligation", 0, SETTLEMENT_ID)


def check_no_claim(view: View, account: Address) -> None:
    """Refuse to end the membership of somebody who owes for a reversed payment: OBLIGED."""
    if has_claim(view, account):
        fail(MembersError.OBLIGED, "members.obligation", 0, TELLER_ID)
