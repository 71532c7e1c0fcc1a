"""Read the paper of an election as a member types it."""

from collections.abc import Sequence

from node.cli.member.actor import Actor
from node.cli.member.member_session import session
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.parsing import read_number


def read_ranking(actor: Actor, election: int, candidates: Sequence[str]) -> list[int]:
    """Return the numbers under which some members stand.

    Raises:
        Failure: one of them does not.
    """
    standing = actor.client.call("voting_candidates", proposal=election)["value"]
    numbers: dict[int | None, int] = {row["member"]: row["candidate"] for row in standing}
    paper = [numbers.get(_number_of(actor, who), -1) for who in candidates]
    if not paper or -1 in paper:
        raise Failure(
            _("This is not a valid ranked ballot for the election."),
            _("a ranked ballot must name members who are candidates."),
            _("see: coop query voting candidates {election}", election=election),
            "cli.nothing",
        )
    return paper


def _number_of(actor: Actor, who: str) -> int | None:
    """Return the number of another member, whose membership a gateway keeps private."""
    if who.strip().isdecimal():
        return read_number(who)
    address = session.home.format_address(session.home.find_address(who))
    number: int | None = actor.client.call("member_getPayee", address=address)["member"]
    return number
