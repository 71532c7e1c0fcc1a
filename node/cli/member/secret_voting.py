"""`coop vote secret`, `clerk` and `recount`: the steps of a secret ballot, for voters and for clerks."""

from node.cli.member.actor import Actor, open_actor
from node.cli.member.formatting import format_choice
from node.cli.member.member_session import session, tr
from node.cli.member.rankings import read_ranking
from node.cli.member.workflows import TerminalSender
from node.client import ballot_clerk, secret_ballots
from node.client.ballot_clerk import Duty
from node.client.ballots import VOTES, parse_choice
from node.client.profile import Connection
from node.client.recount import recount
from node.common.failure import Exit
from protocol.contracts.voting.secret_records import SecretBallot


def vote_secretly(proposal: int, /, *choice: str, dry_run: bool = False) -> None:
    """Cast a secret ballot: run this with your choice to request a token, then with no choice once it is
    signed.

    Args:
        proposal: Its number.
        choice: yes, no or abstain; in an election, the candidates in order of preference.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    moduli = secret_ballots.fetch_clerk_keys(sender.account, proposal)
    if not choice:
        return _cast(
            proposal, secret_ballots.unblind_ballot(sender.account, proposal, moduli), dry_run=dry_run
        )
    marks = _parse_marks(sender.actor, proposal, choice)
    secret_ballots.request_token(sender, proposal, moduli, marks, " ".join(choice))
    session.terminal.note(
        tr(
            "You have not voted yet. Once the clerks have signed, run on this machine: coop vote secret {n}",
            n=proposal,
        )
    )


def serve_as_clerk(proposal: int, /, *, dry_run: bool = False) -> None:
    """Serve as clerk of a secret vote: first publish a key, then sign pending tokens, and finally erase the
    key.

    Args:
        proposal: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    duty, count = ballot_clerk.serve_as_clerk(sender, proposal)
    if duty is Duty.PUBLISH_KEY:
        sender.show_receipt()
    elif duty is Duty.ERASE_KEY:
        session.terminal.show({"signed": 0}, tr("The vote is over, and its key is no longer needed."))
    elif dry_run:
        session.terminal.show({"signed": 0}, tr("Tokens awaiting signature: {n}", n=count))
    else:
        session.terminal.show({"signed": count}, tr("Tokens signed: {n}", n=count))


def count_secret(proposal: int, /) -> None:
    """Recount the ballots of a secret vote on this machine, and check that yours is among them.

    Args:
        proposal: Its number.
    """
    result = recount(open_actor().signer, proposal)
    if result.elected is None:
        counts = [f"{format_choice('vote', name)} {count:,}" for name, count in result.votes.items()]
        outcome = tr(", ", "between clauses").join(counts)
    else:
        outcome = tr("these ballots elect members {who}", who=", ".join(map(str, result.elected)) or "-")
    lines = [
        tr(
            "{askers:,} requested a token, {n:,} ballots have been cast",
            n=result.ballots,
            askers=result.requests,
        ),
        outcome,
        tr("Your ballot is among them.") if result.has_own else tr("No ballot of yours is among them."),
        tr("This agrees with the ledger.")
        if result.is_sound
        else tr("This does not agree with the ledger, or ballots were added."),
    ]
    shown = {
        "askers": result.requests,
        "ballots": result.ballots,
        **(result.votes if result.elected is None else {"elected": result.elected}),
        "hasOwn": result.has_own,
        "isSound": result.is_sound,
    }
    session.terminal.show(shown, "\n".join(lines))
    if not result.is_sound:
        raise SystemExit(Exit.REFUSED)


def _parse_marks(actor: Actor, proposal: int, choice: tuple[str, ...]) -> tuple[int, ...]:
    if actor.client.call("voting_election", proposal=proposal)["value"] is None:
        return (VOTES[parse_choice(" ".join(choice))],)
    return tuple(read_ranking(actor, proposal, choice))


def _cast(proposal: int, ballot: SecretBallot, *, dry_run: bool) -> None:
    connection, used = (
        Connection(session.rpc) if session.rpc else session.home.connection(),
        session.client().url,
    )
    url = secret_ballots.choose_gateway((connection.url, *connection.others), used)
    if url == used:
        warning = tr(
            "Warning: this node could log who connects. If you are connected to several nodes, the ballot "
            "goes to another one."
        )
        session.terminal.note(warning)
    if dry_run:
        text = tr("{url} would receive your ballot.", url=url)
    else:
        secret_ballots.cast_ballot(url, proposal, ballot, session.terminal.language)
        text = tr(
            "{url} has your ballot, and will cast it together with others. To check that it is counted: coop "
            "vote recount {n}",
            url=url,
            n=proposal,
        )
    session.terminal.show({"node": url, "isHandedIn": not dry_run}, text)
