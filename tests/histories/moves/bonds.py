"""The module for members' bonds."""

from protocol.contracts.members.records import MEMBERS, MemberKind
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("bonds", weight=0.4)
moves.add_drawn("send", "offer", "buy", "fund", "claim")


@moves.add("open", "open_for_coop", "approve", "ask")
def issue(history):
    method = "bonds.open_for_coop" if history.chance(0.1) else "bonds.open"
    organisation = history.pick_row(MEMBERS, where=lambda member: member.kind == MemberKind.ORGANISATION)
    bond = history.call(
        method,
        issuer=history.account_of(organisation[0]) if organisation else history.member(),
        asset=1,
        nominal=1_000,
        least=2,
        most=20,
        rate=history.pick(0, 50_000),
        months=history.pick(1, 6),
        closes=history.time + 20 * DAY,
        matures=history.today + history.pick(100, 400),
    )
    if bond:
        history.call("bonds.approve", bond=bond)
        yield 6 * DAY
        for member in history.some_members(5):
            history.call("bonds.ask", member=member, bond=bond, units=history.pick(1, 3, 9))
