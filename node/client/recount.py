"""Recount the ballots of a secret vote, and compare the result with the ledger's."""

from collections import Counter
from collections.abc import Iterator
from typing import Any, NamedTuple

from node.client.account import Account
from node.client.ballots import VOTES
from node.client.json_values import from_hex
from node.client.reader import Reader
from node.client.secret_ballots import fetch_poll, load_tokens
from protocol.contracts.voting import elections
from protocol.contracts.voting.counting import go_on
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.view import MemoryState, View

Marks = tuple[int, ...]


class Recount(NamedTuple):
    """The result of a recount.

    Args:
        requests: How many members have requested a token.
        votes: The number of ballots for yes, no and abstain. It is empty in an election.
        elected: The member numbers of those elected, or None if the vote is not an election.
        has_own: A ballot that the account has cast from this profile is among the ballots.
        is_sound: The result agrees with the ledger, and there are no more ballots than requests.
    """

    requests: int
    ballots: int
    votes: dict[str, int]
    elected: list[int] | None
    has_own: bool
    is_sound: bool


def recount(account: Account, proposal: int) -> Recount:
    """Fetch all ballots of a secret vote at one height, and count them."""
    at = account.call("voting_poll", proposal=proposal)["height"]
    poll = fetch_poll(account, proposal, at=at)
    ballots = dict(_list_ballots(account, proposal, at, poll["ballots"]))
    tally = account.query("voting_tally", proposal=proposal, at=at)
    election = account.query("voting_election", proposal=proposal, at=at)
    votes, elected = {}, None
    if election is None:
        sums = Counter(ballots.values())
        votes = {name: sums[number,] for name, number in VOTES.items()}
        agrees = all(int(tally[name]) == count for name, count in votes.items())
    else:
        candidates = account.query("voting_candidates", proposal=proposal, at=at)
        winners = _elect(proposal, election, candidates, list(ballots.values()))
        agrees = not election["termEnd"] or sorted(winners) == sorted(election["elected"])
        elected = [candidates[winner]["member"] for winner in winners]
    is_sound = agrees and len(ballots) == poll["ballots"] <= poll["askers"]
    has_own = any(ballots.get(own.token) == own.marks for own in load_tokens(account, proposal))
    return Recount(poll["askers"], len(ballots), votes, elected, has_own, is_sound)


def _list_ballots(reader: Reader, proposal: int, at: int, count: int) -> Iterator[tuple[bytes, Marks]]:
    """List all ballots, because asking for one token would tell the node whose it is."""
    after = None
    for _page in range(count // QUERY_ITEMS_MAX + 1):
        rows = reader.query("voting_secretBallots", proposal=proposal, after=after, at=at)
        yield from ((from_hex(row["token"]), tuple(row["marks"])) for row in rows)
        after = rows[-1]["token"] if rows else after


def _elect(
    proposal: int, row: dict[str, Any], candidates: list[Any], ballots: list[Marks]
) -> tuple[int, ...]:
    """Count ranked ballots with the contract's own code, in a state that holds nothing else."""
    view = View(MemoryState())
    terms = elections.ElectionTerms(row["role"], row["seats"], int(row["term"]), row["method"])
    election = elections.Election(terms, len(candidates))
    elections.ELECTIONS.put(view, elections.ELECTIONS.key(proposal), election)
    for candidate in candidates:
        key = elections.CANDIDATES.key(proposal, candidate["candidate"])
        elections.CANDIDATES.put(view, key, elections.Candidate(candidate["member"], candidate["hasLeft"]))
    for marks, count in Counter(ballots).items():
        elections.add_papers(view, proposal, elections.read_paper(election, marks), count)
    while (elected := go_on(view, proposal)) is None:
        pass
    return elected
