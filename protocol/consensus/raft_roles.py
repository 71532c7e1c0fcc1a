"""The volatile state of a Raft node: as a leader, as a follower, and of the current height.

`raft.py` decides what to do with it; what must survive a crash is in `raft_state.py`.

Rules:
    1. A leader resends only after an answer to a heartbeat that left after the last resend, so nothing large
       is sent twice without need.
    2. A follower's doubt about its leader ends with the height, a refusal with the term. The proof of an
       election holds for one term.

*Source*: docs/internals/consensus.md#raft; Ongaro's thesis 6.2.
"""

from typing import Final

from protocol.chain.block import Block
from protocol.chain.certificate import Certificate, Vote, VoteKind
from protocol.chain.validators import EpochRecord
from protocol.consensus.election import Election, HandOverState
from protocol.consensus.inputs import Verdict
from protocol.consensus.messages import Proposal, Status
from protocol.consensus.raft_state import NO_TERM
from protocol.consensus.votes import VoteSet
from protocol.types import BlockId, Height, View

STUCK_PERIODS_MAX: Final = 3
"""Longest election timeouts in which a leader that is heard gets no quorum for its block; then a new term
asks everybody anew, also those who refused this one."""


class LeaderState:
    """Count for the leader of a term. Beats are counted on over terms, so an old answer stays old.

    Attributes:
        election: the proof that we lead; None before we first did.
        hand_over: how far we are with giving the office away.
    """

    __slots__ = (
        "_announced_at",
        "_beat_counter",
        "_heard",
        "_own",
        "_proposed_at",
        "_quorum",
        "_served_at",
        "_stuck_periods",
        "election",
        "hand_over",
    )

    def __init__(self, record: EpochRecord, own: int) -> None:
        self._own = own
        self._quorum = record.quorum
        self._heard = 0
        self._stuck_periods = 0
        self._beat_counter = 0
        self._announced_at = 0
        self._proposed_at: dict[int, int] = {}
        self._served_at: dict[int, int] = {}
        self.election: Election | None = None
        self.hand_over = HandOverState.NONE

    def enter(self, election: Election) -> None:
        """Begin with what proves that we lead."""
        self.election = election
        self.hand_over = HandOverState.NONE
        self._heard = 0
        self._proposed_at.clear()
        self._served_at.clear()

    def begin_height(self) -> None:
        """Forget what was about the height below."""
        self._stuck_periods = 0
        self._proposed_at.clear()

    def hear(self, sender: int) -> None:
        """Note a sign of life."""
        self._heard |= 1 << sender

    def is_tenable(self, *, has_block: bool) -> bool:
        """End a period (CheckQuorum) and return whether to stay: a quorum was heard, and it agrees in time.

        Args:
            has_block: one of ours waits for a quorum.
        """
        self._stuck_periods = self._stuck_periods + 1 if has_block else 0
        is_heard = (self._heard | 1 << self._own).bit_count() >= self._quorum
        self._heard = 0
        return is_heard and self._stuck_periods <= STUCK_PERIODS_MAX

    def count_beat(self) -> int:
        """Return the number of the beat that leaves now."""
        self._beat_counter += 1
        return self._beat_counter

    def announce(self) -> None:
        """Note that a proposal leaves for everybody."""
        self._announced_at = self._beat_counter

    def needs_decision(self, sender: int, status: Status) -> bool:
        """Return whether a follower that lags is to be sent a block, and note that it is."""
        return self._note(self._served_at, sender, status, since=0)

    def needs_proposal(self, sender: int, status: Status) -> bool:
        """Return whether a follower that is idle is to be sent the proposal again, and note that it is."""
        return self._note(self._proposed_at, sender, status, since=self._announced_at)

    def _note(self, sent_at: dict[int, int], sender: int, status: Status, *, since: int) -> bool:
        if status.beat_counter <= sent_at.get(sender, since):
            return False
        sent_at[sender] = self._beat_counter
        return True


class LeaderTrust:
    """Remember by term, so that nothing has to be forgotten when a term ends."""

    __slots__ = ("_doubted_term", "_proof", "_refused_term")

    def __init__(self) -> None:
        self._proof: Election | None = None
        # Its leader proposed what cannot be; its beats no longer keep us from an election.
        self._refused_term = NO_TERM
        # Likewise, at this height only: its leader's block is unwelcome.
        self._doubted_term = NO_TERM

    def prove(self, election: Election) -> None:
        """Take the election of a leader, which holds."""
        self._proof = election

    def is_proven(self, term: View, leader: int) -> bool:
        """Return whether a validator was elected in a term."""
        proof = self._proof
        return proof is not None and (proof.claim.term, proof.claim.candidate) == (term, leader)

    def is_backed(self, height: Height, block_id: BlockId) -> bool:
        """Return whether the leader was elected with this block: then a majority may stand behind it."""
        proof = self._proof
        return proof is not None and (proof.claim.height, proof.claim.accepted_id) == (height, block_id)

    def is_broken(self, height: Height, block_id: BlockId) -> bool:
        """Return whether the leader was elected with another block than this one."""
        proof = self._proof
        has_block = proof is not None and proof.claim.height == height and proof.claim.accepted_id is not None
        return has_block and not self.is_backed(height, block_id)

    def refuse(self, term: View) -> None:
        """Have no patience with a leader in its term, and nothing to do with what it proposes."""
        self._refused_term = term

    def is_refused(self, term: View) -> bool:
        """Return whether the leader of a term was refused."""
        return term == self._refused_term

    def doubt(self, term: View) -> bool:
        """Have no patience with a leader at this height; return whether that is new."""
        is_new = self._doubted_term != term
        self._doubted_term = term
        return is_new

    def begin_height(self) -> None:
        """End the doubt: others acknowledged what was unwelcome here, or another leader came."""
        self._doubted_term = NO_TERM

    def has_patience(self, term: View) -> bool:
        """Return whether the leader's signs of life keep us from an election."""
        return term not in (self._refused_term, self._doubted_term)


class RaftHeight:
    """Keep what was said at a height.

    Attributes:
        checking: the proposal that is executed, or that is unwelcome and waits for a better verdict.
        is_unwelcome: the latter.
    """

    __slots__ = ("_acks", "checking", "is_unwelcome")

    def __init__(self, record: EpochRecord, height: Height) -> None:
        self._acks = VoteSet(record, VoteKind.ACK, height)
        self.checking: Proposal | None = None
        self.is_unwelcome = False

    def find_certificate(self, block_id: BlockId) -> Certificate | None:
        """Return a certificate of a block if a quorum acknowledged it."""
        return self._acks.find_certificate(block_id)

    def add_ack(self, vote: Vote, accepted: Block | None) -> tuple[Block, Certificate] | None:
        """Count an acknowledgement and return what it decides, if we have that block.

        Args:
            accepted: the block that we stand behind.
        """
        certificate = self._acks.add(vote)
        checking = None if self.checking is None else self.checking.block
        for block in (accepted, checking):
            if certificate is not None and block is not None and block.id == certificate.block_id:
                return block, certificate
        return None

    def is_checking(self, term: View) -> bool:
        """Return whether a proposal of a term is under execution."""
        return self.checking is not None and self.checking.view == term

    def take_up(self, proposal: Proposal) -> bool:
        """Have a proposal executed instead of one of an earlier term; return whether that is to be asked for.

        The same block is executed once, whoever proposes it again.
        """
        known = self.checking
        if known is not None and known.block.id != proposal.block.id and known.view >= proposal.view:
            return False
        is_new = known is None or known.block.id != proposal.block.id
        self.checking = proposal
        if is_new:
            self.is_unwelcome = False
        return is_new

    def judge(self, block_id: BlockId, verdict: Verdict) -> Proposal | None:
        """Take a verdict and return the proposal that it is about, if there is still one."""
        proposal = self.checking
        if proposal is None or proposal.block.id != block_id:
            return None
        self.is_unwelcome = verdict is Verdict.NOT_YET
        return proposal

    def put_away(self) -> None:
        """End the execution of a proposal."""
        self.checking = None
