"""The module for reported values."""

from protocol.modules.feeds.first import FEEDS
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("feeds", weight=0.4)
moves.add_drawn("appoint", weight=0.1)


@moves.add("open")
def open_feed(history):
    history.call(
        "feeds.open",
        least=3,
        every=7 * DAY,
        age=60 * DAY,
        move_bp=5_000,
        reporters=tuple(history.some_members(4)),
    )


@moves.add("report", weight=3)
def report(history):
    for (number,), feed in history.module_rows(FEEDS).items():
        for reporter in feed.reporters:
            history.call(
                "feeds.report", reporter=reporter, feed=number, value=history.random.randint(90, 130)
            )
