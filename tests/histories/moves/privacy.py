"""The validator's contribution, which begins the switch to salted rows."""

from tests.histories.declare import Moves
from tests.protocol.ledger_world import person

moves = Moves("privacy", weight=0.05)


@moves.add("contribute")
def contribute(history):
    history.call("privacy.contribute", node=person("node").address)
