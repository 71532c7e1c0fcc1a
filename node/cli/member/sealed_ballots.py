"""Sealed ballots: commit to one, and reveal it in time.

Choice and salt are on disk before anything is sent. Beside them lies a reminder, by which any later command
opens the ballot once the vote has ended: the member agrees to that when he seals it.
"""

import re
import secrets
import sys
import time
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

import msgspec

from node.cli.member.actions import act, describe_receipt, show_receipt
from node.cli.member.actor import Account, open_actor, open_words
from node.cli.member.formatting import format_choice, quote
from node.cli.member.member_session import session, tr
from node.cli.member.vote_output import compute_closing
from node.client.describe.contract_words import say_choice
from node.client.exports.schedule import format_appointment
from node.client.profile import REMINDERS
from node.common.errors import OperationError, disk_errors
from node.common.failure import Exit, Failure, slug_of
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.parsing import fold_name, read_json_file, read_text_file
from protocol.contracts.voting import ballots as voting
from protocol.contracts.voting.ballots import compute_commitment
from protocol.contracts.voting.records import Vote

_NUMBERS: Final = {"yes": Vote.YES, "no": Vote.NO, "abstain": Vote.ABSTAIN}
_BALLOT: Final = r"(yes|no|abstain)\s+([0-9a-f]{64})"


class Reminder(msgspec.Struct, frozen=True):
    """Which key shall open the ballot of which account, and from when on, in Unix seconds."""

    key: str
    account: str
    proposal: int
    opens: int


def parse_choice(text: str) -> str:
    """Return yes, no or abstain for what was typed in any language, or as the number of the choice.

    Raises:
        Failure: it is none of them.
    """
    for choice, number in _NUMBERS.items():
        names = say_choice("vote", choice).render_all().values()
        if fold_name(text) in (*map(fold_name, names), str(number)):
            return choice
    raise Failure(
        _("This is not a valid ballot."),
        _("{text!r}.", text=text[:20]),
        _("enter yes, no or abstain"),
        "cli.usage",
        Exit.USAGE,
    )


def seal(proposal: int, choice: str, /, *, dry_run: bool = False) -> None:
    """Cast a sealed ballot. Any command run here after the vote reveals it; a calendar file shows when.

    Args:
        proposal: Its number.
        choice: yes, no or abstain.
        dry_run: Show what would happen, without signing or sending anything.
    """
    choice, actor, salt = parse_choice(choice), open_actor(), secrets.token_bytes(32)
    words, found = actor.words, actor.client.call("gov_get", proposal=proposal)
    member, file = words.member(actor.account), _ballot_file(actor, proposal)
    commitment = compute_commitment(actor.genesis.compute_hash(), proposal, member, _NUMBERS[choice], salt)
    opens, closes, calendar = found["ends"], compute_closing(found), file.with_suffix(".ics")
    told = {"n": proposal, "title": quote(found["title"]), "choice": format_choice("vote", choice)}

    def keep() -> None:
        ballots = [*_load_ballots(file), (choice, salt.hex())]
        task = tr("Reveal your ballot on {title}: coop vote reveal {n}", **told)
        appointment = format_appointment(f"{file.name}@{actor.genesis.name}", task, opens, closes, words.now)
        with disk_errors("member.disk", _("save the file")):
            write_whole(file, "".join(f"{' '.join(ballot)}\n" for ballot in ballots).encode())
            write_whole(calendar, appointment.encode())
            _reminder_of(file).parent.mkdir(exist_ok=True)
            write_whole(
                _reminder_of(file), msgspec.json.encode(Reminder(actor.name, actor.account, proposal, opens))
            )

    said = tr(
        "Cast a sealed ballot ({choice}) on proposal {n} {title}. After voting ends, this machine reveals it "
        "for all to see.",
        **told,
    )
    call = voting.commit.instruction(actor.address, proposal, commitment)
    receipt = act(actor, (call,), dry_run=dry_run, keep=keep, said=said)
    if dry_run:
        show_receipt(receipt, words)
        return
    then = tr(
        "It counts only if it is revealed between {opens} and {closes}.\n  Any coop command on this machine "
        "reveals it during that time, or run: coop vote reveal {n}\n  For your calendar: {file}",
        opens=words.format_time(opens),
        closes=words.format_time(closes),
        file=calendar,
        n=proposal,
    )
    session.terminal.show(
        {**receipt, "openFrom": opens, "openUntil": closes, "calendar": str(calendar)},
        lambda: "\n".join([*describe_receipt(receipt, words), then]),
    )


def open_ballot(proposal: int, /, *, dry_run: bool = False) -> None:
    """Reveal your sealed ballot after voting has ended.

    Args:
        proposal: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    opened = _ballot_file(actor, proposal).with_suffix(".opened")
    if opened.exists():
        session.terminal.note(tr("Your ballot has already been revealed."))
        show_receipt(read_json_file(opened, dict[str, Any]), actor.words)
    else:
        show_receipt(_reveal(actor, proposal, dry_run=dry_run), actor.words)


def _reveal(actor: Account, proposal: int, *, dry_run: bool = False) -> dict[str, Any]:
    """Open a ballot, and keep the receipt for whoever asks to open it later."""
    file = _ballot_file(actor, proposal)
    refused = Failure(
        _("Your ballot cannot be revealed here."),
        _("no sealed ballot on proposal {proposal} was cast from this machine.", proposal=proposal),
        _("reveal it on the machine where you cast it"),
        "cli.nothing",
    )
    for choice, salt in reversed(_load_ballots(file)):  # The newest may never have reached the chain.
        call = voting.reveal.instruction(actor.address, proposal, _NUMBERS[choice], bytes.fromhex(salt))
        try:
            receipt = act(actor, (call,), dry_run=dry_run)
        except Failure as failure:
            if slug_of(failure) != "voting.other_ballot":
                raise
            refused = failure
        else:
            if not dry_run:
                write_whole(file.with_suffix(".opened"), msgspec.json.encode(receipt))
                _reminder_of(file).unlink(missing_ok=True)
            return receipt
    raise refused


def open_due_ballots() -> None:
    """Open the ballots of this folder whose vote has ended. It never makes the command fail that it joins."""
    now = None
    for path in sorted((session.home.path / REMINDERS).glob("*.json")):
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
            if isinstance(failure, Failure) and failure.code in (Exit.UNREACHABLE, Exit.UNKNOWN):
                return


def _read_now() -> int:
    genesis = session.home.chain().genesis
    return open_words(session.client(), genesis).now if genesis.is_dev else int(time.time())


def _follow(reminder: Reminder, path: Path) -> str:
    """Open one ballot if that can be done; returns what the member should know."""
    client, number, key = session.client(), reminder.proposal, _choose_key(reminder)
    words, found = open_words(client, session.home.chain().genesis), client.call("gov_get", proposal=number)
    told = {"n": number, "key": key, "closes": words.format_time(compute_closing(found))}
    if found["state"] != "open" or words.now >= compute_closing(found):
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
        actor = open_actor()
        if not actor.client.call("gov_getVote", proposal=number, address=actor.account)["isSealed"]:
            path.unlink(missing_ok=True)
            return ""
        _reveal(actor, number)
    return tr("Revealed the sealed ballot of {key} on proposal {n}.", **told)


def _choose_key(reminder: Reminder) -> str:
    """Return the key that sealed a ballot, unless the member acts with another one of that account now."""
    with suppress(Failure):  # No key is named, and there are several.
        key, address = session.me()
        if session.home.format_address(address) == reminder.account:
            return key
    return reminder.key


def _ballot_file(actor: Account, proposal: int) -> Path:
    return session.home.path / f"ballot-{actor.address.hex()[:16]}-{proposal}"


def _reminder_of(ballot: Path) -> Path:
    return ballot.parent / REMINDERS / f"{ballot.name}.json"


def _load_ballots(file: Path) -> list[tuple[str, str]]:
    """Return choice and salt of each ballot that was sealed, the oldest first."""
    return re.findall(_BALLOT, read_text_file(file)) if file.exists() else []
