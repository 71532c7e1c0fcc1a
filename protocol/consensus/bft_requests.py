"""Status exchange in BFT: which peer to ask for proposals and blocks, and which peers were served.

Each validator regularly sends its position and what it has; the others send what it lacks (`bft_height.py`).
Votes go to any validator that lacks them, proposals and blocks only to one that asks us by name, once between
two statuses of ours.

*Source*: docs/internals/consensus.md#bft, #timers.
"""

from protocol.consensus.bft_height import BftHeight
from protocol.consensus.bft_rounds import to_bitmap
from protocol.consensus.bft_state import BftState
from protocol.consensus.messages import BftStatus, Phase, PolkaShown, VoteBundle
from protocol.types import EpochNumber, Height, View


class BftRequests:
    """Take turns in asking, and give each validator its share."""

    __slots__ = ("_asked", "_epoch", "_helped", "_n", "_own")

    def __init__(self, epoch: EpochNumber, n: int, own: int) -> None:
        self._epoch = epoch
        self._n = n
        self._own = own
        self._asked = own
        self._helped = 0

    def begin_turn(self) -> None:
        """Ask the next validator from now on, and help everybody anew."""
        self._asked = (self._asked + 1) % self._n
        if self._asked == self._own:
            self._asked = (self._asked + 1) % self._n
        self._helped = 0

    def make_status(
        self, height: Height, view: View, phase: Phase, heard: BftHeight, promises: BftState
    ) -> BftStatus:
        """Say where we are and what we have."""
        votes, valid = heard.rounds.get(view), promises.valid
        return BftStatus(
            self._epoch,
            height,
            view,
            phase,
            to_bitmap(votes.prevotes),
            to_bitmap(votes.precommits),
            view in heard.proposals,
            None if valid is None else valid[0].view,
            self._asked,
        )

    def list_help(
        self, sender: int, status: BftStatus, view: View, heard: BftHeight
    ) -> list[PolkaShown | VoteBundle]:
        """List what to send a validator at our height, who is there in a round as it says."""
        is_asked = status.asked == self._own and not self._helped >> sender & 1
        self._helped |= is_asked << sender
        return heard.list_help(status, view, is_asked)
