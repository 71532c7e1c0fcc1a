"""The module for notes that follow a feed."""

from tests.histories.declare import Moves

moves = Moves("tracker", weight=0.3)
moves.add_drawn("mint", "burn", "claim", weight=2)
moves.add_drawn("close", weight=0.1)


@moves.add("open", weight=0.5)
def open_tracker(history):
    history.call("tracker.open", asset=1, spread=100, fund=1, reserve=history.coop.share)
