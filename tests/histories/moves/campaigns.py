"""The module for crowdfunding."""

from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("campaigns", weight=0.4)
moves.add_drawn("withdraw", "part", "object", "refund")
moves.add_drawn("pledge", weight=2)
moves.add_drawn("match", weight=0.1)


@moves.add("open", "open_for_coop")
def open_campaign(history):
    goal = history.amount()
    campaign = history.call(
        "campaigns.open_for_coop" if history.chance(0.1) else "campaigns.open",
        asset=1,
        goal=goal,
        most=9 * goal,
        ends=history.time + 60 * DAY,
        parts=history.pick((), ((5_000, 0), (5_000, 30))),
    )
    for member in history.some_members(3) if campaign else ():
        history.call("campaigns.pledge", member=member, campaign=campaign, amount=goal // 2 + 1)
