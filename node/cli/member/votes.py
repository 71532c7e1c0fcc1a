"""`coop vote`: cast a ballot, stand for an office, see how a vote stands."""

import json
from collections.abc import Iterable, Iterator
from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor, open_words
from node.cli.member.member_session import session, tr
from node.cli.member.rankings import read_ranking
from node.cli.member.sealed_ballots import open_ballot, seal
from node.cli.member.secret_voting import count_secret, serve_as_clerk, vote_secretly
from node.cli.member.vote_output import (
    STATES,
    describe_proposal,
    describe_right,
    describe_state,
    describe_tally,
    describe_times,
)
from node.client.arguments import NOTHING, CallParser
from node.client.ballots import parse_choice
from node.client.json_values import camel
from node.client.lookups import check_list_length
from node.client.queries import run_query
from node.client.rows import decode_row
from node.client.rpc import RpcClient
from node.client.verify.statements import check_record_proof
from node.common.failure import Exit, Failure, failure_of_rejection, slug_of
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import NONE
from node.common.journal.memo_text import format_line
from node.common.parsing import find_name, read_number
from protocol.contracts.voting.records import TALLIES, CastWeights
from protocol.errors import Code, Rejected

vote_app = App(
    name="vote",
    help="Cast open or sealed ballots, elect officers, rank options, raise objections and follow votes.",
)

vote_app.command(seal)
vote_app.command(open_ballot, name="reveal")
vote_app.command(vote_secretly, name="secret")
vote_app.command(serve_as_clerk, name="clerk")
vote_app.command(count_secret, name="recount")

UNDECIDED: Final = ("draft", "open", "counting", "passed")


@vote_app.command(name="list")
def list_proposals(*, every: Annotated[bool, Parameter(name="--all")] = False) -> None:
    """List the open proposals and the deadlines for members to act on them.

    Args:
        every: Include finished proposals.
    """
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    rows = [row for state in (STATES if every else UNDECIDED) for row in fetch_proposals(client, state)]
    rows.sort(key=lambda row: row["proposal"])

    def write() -> Iterator[str]:
        for row in rows:
            yield f"{row['proposal']:>4}  {format_line(row['title'])}   {describe_state(row, words.now)}"
            if row["state"] in UNDECIDED:
                times = describe_times(client.call("gov_get", proposal=row["proposal"]), words)
                yield from (f"      {line}" for line in times)

    session.terminal.show(rows, lambda: "\n".join(write()) or tr("there are no proposals to vote on"))


def fetch_proposals(client: RpcClient, state: str) -> list[dict[str, Any]]:
    page = client.call("gov_list", state=state)
    rows: list[dict[str, Any]] = page["items"]
    while page["next"] is not None and page["items"]:
        page = client.call("gov_list", state=state, after=page["next"], at=page["height"])
        rows += page["items"]
        check_list_length("voting_byState", rows)
    return rows


@vote_app.default
def cast(proposal: int, choice: str, /, *, dry_run: bool = False) -> None:
    """Vote.

    Args:
        proposal: Its number.
        choice: yes, no or abstain.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("voting.vote", [str(proposal), parse_choice(choice)])], dry_run=dry_run)


@vote_app.command
def show(proposal: int, /, *, prove: bool = False) -> None:
    """Show a proposal: what it would do, its status and how many more yes votes it needs.

    Args:
        proposal: Its number.
        prove: Verify the tally on this machine, with a proof that starts from genesis.
    """
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    row = run_query(client, "voting_proposal", proposal=proposal)
    counts = run_query(client, "voting_tally", proposal=proposal)
    found = client.call("gov_get", proposal=proposal)
    lines = describe_proposal(found, words)
    lines += _describe_desks(proposal, words)
    if prove:
        lines.append(_prove_tally(found, words))
    session.terminal.show({"proposal": row, "tally": counts}, "\n".join(lines))


def _describe_desks(proposal: int, words: CallParser) -> list[str]:
    """Say how many ballots each desk has taken. Only a member who can be signed in is told."""
    try:
        desks = run_query(words.client, "controls_ballotDesks", proposal=proposal)
    except Failure as failure:
        if failure.exit_code != Exit.REFUSED and slug_of(failure) not in (
            "member.which_key",
            "member.no_key",
        ):
            raise
        return []
    home = session.home
    return [
        tr(
            "  ballots taken at the desk of {teller}: {n}",
            teller=home.name_of(home.find_address(desk["teller"])),
            n=desk["ballots"],
        )
        for desk in desks
    ]


def _prove_tally(found: dict[str, Any], words: CallParser) -> str:
    """Ask for what was cast with its proof, check that, and say what it proves."""
    proposal = found["proposal"]
    answer = words.client.call("gov_getTally", proposal=proposal, prove=True)
    try:
        header, value, signers = check_record_proof(
            answer["proof"], TALLIES.key(proposal), session.home.epochs()
        )
    except Rejected as rejected:
        raise failure_of_rejection(rejected, session.terminal.language) from None
    told = CastWeights(**{field.name: answer[camel(field.name)] for field in TALLIES.fields})
    if told != (CastWeights() if value is None else decode_row(TALLIES, value)):
        wrong = Rejected(Code.BAD_PROOF, _("the figures do not match the record"))
        raise failure_of_rejection(wrong, session.terminal.language)
    return tr(
        "  verified at block {height:,}: {tally}; signed by {signers}",
        height=header.height,
        tally=describe_tally(found, answer, header.time_ms // 1_000),
        signers=tr(", ").join(signers),
    )


@vote_app.command
def stand(election: int, /, *, dry_run: bool = False) -> None:
    """Stand for election, before the vote starts.

    Args:
        election: Number of the proposal.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("voting.stand", [str(election)])], dry_run=dry_run)


@vote_app.command
def stand_down(election: int, /, *, dry_run: bool = False) -> None:
    """Withdraw from an election; ballots that rank you transfer to their next preference.

    Args:
        election: Number of the proposal.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("voting.stand_down", [str(election)])], dry_run=dry_run)


@vote_app.command
def rank(election: int, /, *candidates: str, dry_run: bool = False) -> None:
    """Cast a ranked ballot in an election.

    Args:
        election: Number of the proposal.
        candidates: Candidates in order of preference; with approval voting, in any order.
        dry_run: Show what would happen, without signing or sending anything.
    """
    paper = read_ranking(open_actor(), election, candidates)
    said = _describe_ranked_ballot(election, candidates)
    act_and_show([("voting.rank", [str(election), str(paper)])], dry_run=dry_run, said=said)


def _describe_ranked_ballot(proposal: int, chosen: Iterable[str]) -> str:
    """Say by name what the call says by number."""
    names = tr(", ").join(map(format_line, chosen))
    return tr("Your ranked ballot on proposal {n}: {names}", n=proposal, names=names)


@vote_app.command(name="allocate")
def spread(proposal: int, /, *credits_of: str, dry_run: bool = False) -> None:
    """Allocate your credits to the options of a ranking proposal; n votes for one option cost n * n credits.

    Args:
        proposal: Its number.
        credits_of: OPTION=CREDITS, at most once for each option.
        dry_run: Show what would happen, without signing or sending anything.
    """
    rows = session.client().call("voting_ranking", proposal=proposal)["value"]
    options = {row["name"]: row["option"] for row in rows}
    parts = [part.replace("＝", "=").rpartition("=") for part in credits_of]
    wanted = [(find_name(name, options) or "", amount) for name, _, amount in parts]
    if not wanted or any(name not in options for name, _ in wanted):
        raise Failure(
            _("No credits were allocated."),
            _("the options are {names}.", names=join_messages(options) or NONE),
            _("enter OPTION=CREDITS for each option that you want"),
            "cli.usage",
            Exit.USAGE,
        )
    spread_over = [{"option": options[name], "credits": read_number(amount)} for name, amount in wanted]
    said = _describe_ranked_ballot(proposal, [tr("{name} {n}", name=name, n=n) for name, n in wanted])
    act_and_show([("voting.spread", [str(proposal), json.dumps(spread_over)])], dry_run=dry_run, said=said)


@vote_app.command(name="object")
def object_to(proposal: int, /, *, dry_run: bool = False) -> None:
    """Object to a passed proposal before it runs, if its type allows members or your role to veto it.

    Args:
        proposal: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("voting.veto", [str(proposal)])], dry_run=dry_run)


@vote_app.command
def leave(proposal: int, /, *, dry_run: bool = False) -> None:
    """Leave the co-op and redeem your unpledged shares after being outvoted, if the proposal type allows.

    Args:
        proposal: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("voting.leave", [str(proposal)])], dry_run=dry_run)


@vote_app.command(name="eligibility")
def may(proposal: int, who: str = NOTHING, /) -> None:
    """Show whether a member may vote on a proposal (or why not), with what weight, and how they voted.

    Args:
        proposal: Its number.
        who: Contact or address. Default: your own account.
    """
    client = session.client()
    name, account = session.me() if who == NOTHING else (who, session.home.find_address(who))
    address = session.home.format_address(account)
    right = client.call("gov_getEligibility", proposal=proposal, address=address)
    ballot = client.call("gov_getVote", proposal=proposal, address=address)
    session.terminal.show({"right": right, "ballot": ballot}, describe_right(name, proposal, right, ballot))
