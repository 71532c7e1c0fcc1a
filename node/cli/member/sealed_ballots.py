"""`coop vote seal` and `reveal`, and the reveal that any command performs once a ballot is due."""

import sys
import time
from contextlib import suppress
from pathlib import Path

from node.cli.member.actions import describe_receipt, show_receipt
from node.cli.member.actor import open_words
from node.cli.member.member_session import session, tr
from node.cli.member.workflows import TerminalSender
from node.client import ballots
from node.client.ballots import Reminder, compute_closing, parse_choice
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.parsing import read_json_file


def seal(proposal: int, choice: str, /, *, dry_run: bool = False) -> None:
    """Cast a sealed ballot. Any command run here after the vote reveals it; a calendar file shows when.

    Args:
        proposal: Its number.
        choice: yes, no or abstain.
        dry_run: Show what would happen, without signing or sending anything.
    """
    choice, sender = parse_choice(choice), TerminalSender(dry_run=dry_run)
    period = ballots.cast_sealed_ballot(sender, sender.actor.name, proposal, choice)
    if dry_run:
        return sender.show_receipt()
    words, receipt = sender.actor.words, sender.receipt
    then = tr(
        "It counts only if it is revealed between {opens} and {closes}.\n  Any coop command on this machine "
        "reveals it during that time, or run: coop vote reveal {n}\n  For your calendar: {file}",
        opens=words.format_time(period.opens),
        closes=words.format_time(period.closes),
        file=period.calendar,
        n=proposal,
    )
    session.terminal.show(
        {**receipt, "openFrom": period.opens, "openUntil": period.closes, "calendar": str(period.calendar)},
        lambda: "\n".join([*describe_receipt(receipt, words), then]),
    )


def open_ballot(proposal: int, /, *, dry_run: bool = False) -> None:
    """Reveal your sealed ballot after voting has ended.

    Args:
        proposal: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    if (receipt := ballots.find_reveal_receipt(sender.account, proposal)) is not None:
        session.terminal.note(tr("Your ballot has already been revealed."))
        return show_receipt(receipt, sender.actor.words)
    ballots.reveal_ballot(sender, proposal)
    sender.show_receipt()


def open_due_ballots() -> None:
    """Reveal the ballots whose vote has ended. An error here never fails the command that was entered."""
    now = None
    for path in ballots.list_reminder_files(session.home):
        try:
            reminder = read_json_file(path, Reminder)
            now = now or _read_now()
            if reminder.opens <= now and (said := _follow(reminder, path)):
                session.terminal.note(said)
        except (Failure, OperationError, OSError) as failure:
            session.terminal.note(
                tr(
                    "A sealed ballot is waiting to be revealed ({name}): {why}",
                    name=path.stem,
                    why=session.terminal.translate(getattr(failure, "what", str(failure))),
                )
            )
            if isinstance(failure, Failure) and failure.exit_code in (Exit.UNREACHABLE, Exit.UNKNOWN):
                return


def _read_now() -> int:
    genesis = session.home.chain().genesis
    return open_words(session.client(), genesis).now if genesis.is_dev else int(time.time())


def _follow(reminder: Reminder, path: Path) -> str:
    """Reveal one ballot if that is possible, and return what the member should be told."""
    client, number, key = session.client(), reminder.proposal, _choose_key(reminder)
    words, found = open_words(client, session.home.chain().genesis), client.call("gov_get", proposal=number)
    told = {"n": number, "key": key, "closes": words.format_time(compute_closing(found))}
    # The reminder is gone for good, so this machine's clock alone does not decide.
    if ballots.is_reveal_over(found, int(client.call("chain_getHeader", block="latest")["time"]) // 1_000):
        path.unlink(missing_ok=True)
        return tr(
            "This machine did not reveal the ballot of {key} on proposal {n}; the deadline was {closes}.",
            **told,
        )
    if session.home.keyring.entry(key).encrypted:
        task = tr(
            "The sealed ballot of {key} must be revealed before {closes}: coop --as {key} vote reveal {n}",
            **told,
        )
        if not sys.stdin.isatty() or session.acts_as not in (None, key) or session.terminal.json:
            return task
        session.terminal.note(task)  # It says why a passphrase is asked for.
    with session.aside(key, reminder.account):
        if not ballots.reveal_if_sealed(TerminalSender(dry_run=False), number):
            path.unlink(missing_ok=True)
            return ""
    return tr("Revealed the sealed ballot of {key} on proposal {n}.", **told)


def _choose_key(reminder: Reminder) -> str:
    """Return the key that sealed a ballot, unless the member acts with another one of that account now."""
    with suppress(Failure):  # No key is named, and there are several.
        key, address = session.me()
        if session.home.format_address(address) == reminder.account:
            return key
    return reminder.key
