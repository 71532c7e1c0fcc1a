"""The module for savings circles."""

from protocol.modules.circles.first import Order
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("circles", weight=0.3)
moves.add_drawn("leave", "make_good", "forgive", "claim", "hand_over", "take_over", weight=0.3)


@moves.add("open", "join", "pay", "bid")
def run_circle(history):
    members, order = history.some_members(3), history.pick(Order.SEAT, Order.BID)
    circle = history.call(
        "circles.open",
        member=history.member(),
        asset=1,
        seats=3,
        days=14,
        order=order,
        deposits=history.pick(0, 1),
        members=(),
    )
    for member in members if circle else ():
        history.call("circles.join", member=member, circle=circle, seal=None)
    for _ in members if circle else ():
        for member in members:
            history.call(
                history.pick("circles.pay", "circles.pay", "circles.bid", "circles.make_good"),
                member=member,
                circle=circle,
            )
        yield 14 * DAY
