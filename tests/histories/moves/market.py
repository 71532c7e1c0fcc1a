"""The module for auctions between two assets."""

from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("market", weight=0.4)
moves.add_drawn("cancel", "claim")


@moves.add("open", weight=0.3)
def open_pair(history):
    history.call("market.open", base=2, quote=1, lot=10, every=7 * DAY)


@moves.add("place", weight=4)
def place(history):
    member = history.member()
    history.fund(member, 100, asset=2)
    history.call(
        "market.place",
        member=member,
        limit=history.random.randint(8, 12),
        lots=history.pick(1, 5),
        until=None,
    )
