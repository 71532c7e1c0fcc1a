"""A secret ballot as a member hands it in, and the checks that gateway and node both make of it."""

from typing import Final

from protocol import codec
from protocol.contracts.voting import secret_records as s
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import ProposalId, get_proposal
from protocol.contracts.voting.secret_ballots import check_ballot
from protocol.contracts.voting.tallies import check_open
from protocol.errors import Code, Rejected
from protocol.types import Hash32
from protocol.vm.context import fail
from protocol.vm.records import Record, from_value, shape_of
from protocol.vm.view import View

CLOSING_SECONDS: Final = 60
"""So long before the end, a node takes none: it could not promise to cast it."""
BALLOT_BYTES: Final = 2_048
"""Above what a ballot with all signatures takes."""


class HandedBallot(Record):
    """A ballot with its vote."""

    proposal: ProposalId
    ballot: s.SecretBallot


def decode_ballot(raw: bytes) -> HandedBallot:
    """Read a ballot with its vote.

    Raises:
        Rejected: it is none.
    """
    value = codec.decode(raw, BALLOT_BYTES)
    if not shape_of(HandedBallot).kind.holds(value):
        raise Rejected(Code.MALFORMED, "no secret ballot")
    return from_value(HandedBallot, value)


def check_handed(
    view: View, genesis_hash: Hash32, handed: HandedBallot, now: int, closing_seconds: int = CLOSING_SECONDS
) -> None:
    """Check that a node can take a ballot now, and that the chain will.

    Raises:
        CallFailed: as `voting.cast_secret` would.
    """
    proposal, poll = get_proposal(view, handed.proposal), s.get_poll(view, handed.proposal)
    check_open(proposal, now)
    if now >= proposal.ends - closing_seconds:
        fail(VotingError.STATE, "voting.ends", proposal.ends - closing_seconds, now)
    check_ballot(view, genesis_hash, handed.proposal, poll, handed.ballot)
