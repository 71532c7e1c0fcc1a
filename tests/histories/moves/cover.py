"""The module for index insurance."""

from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("cover", weight=0.4)
moves.add_drawn("give", "join", weight=3)
moves.add_drawn("claim", "carry")
moves.add_drawn("fill", "release", weight=0.1)


@moves.add("open")
def open_season(history):
    begins = history.time + 60 * DAY
    history.call(
        "cover.open",
        asset=1,
        premium=100,
        benefit=1_000,
        least=1,
        trigger=history.pick(50, 200),
        begins=begins,
        ends=begins + 30 * DAY,
    )
