"""A vote freezes a current account for a while."""

from protocol.contracts.ledger.chart import Chart
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("ledger", weight=0.02)
moves.leave_out(
    "open",
    "leg",
    "hold",
    "capture",
    "release",
    "close",
    reason="a vote that posts past a contract may break that contract's sums; scripts/programs calls it",
)


@moves.add("freeze", "unfreeze")
def freeze_for_a_while(history):
    terms = {"account": (history.member(), Chart.FREE_BALANCE, 1, 0), "flags": history.pick(4, 8, 12)}
    history.call("ledger.freeze", **terms)
    yield history.pick(20, 200) * DAY
    history.call("ledger.unfreeze", **terms)
