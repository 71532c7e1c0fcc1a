"""Credit scores, attestations and disputes."""

from tests.histories.declare import Moves

moves = Moves("credit", weight=0.4)
moves.add_drawn("attest", "dispute", "answer")


@moves.add("set_table", weight=0.3)
def set_table(history):
    history.call("credit.set_table", asset=1, bands=((0, 10_000, history.pick(0, 20_000)), (500, 30_000, 0)))
