"""Sealed ballots: commit to a choice, and reveal it after voting has ended.

The choice and its salt are saved in the profile before anything is sent. So is a reminder, by which a later
run reveals the ballot in time: the member agrees to that when casting it.
"""

import re
import secrets
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from node.client.account import Account
from node.client.arguments import CallParser
from node.client.describe.labels import say_choice
from node.client.describe.values import say_title
from node.client.exports.schedule import format_appointment
from node.client.profile import REMINDERS, Profile
from node.client.sender import Sender
from node.client.transactions import read_time
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure, slug_of
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.parsing import fold_name, read_json_file, read_text_file
from protocol.contracts.voting import ballots as voting
from protocol.contracts.voting.records import Vote

VOTES: Final = {"yes": Vote.YES, "no": Vote.NO, "abstain": Vote.ABSTAIN}
_BALLOT: Final = r"(yes|no|abstain)\s+([0-9a-f]{64})"


class Reminder(msgspec.Struct, frozen=True):
    """Which key is to reveal the ballot of which account, and from what time, in Unix seconds."""

    key: str
    account: str
    proposal: int
    opens: int


class RevealPeriod(NamedTuple):
    """When a sealed ballot must be revealed, in Unix seconds, and the calendar file that says so."""

    opens: int
    closes: int
    calendar: Path


def parse_choice(text: str) -> str:
    """Return yes, no or abstain for the name of a choice in any language, or for its number.

    Raises:
        Failure: it is none of them.
    """
    for choice, number in VOTES.items():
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


def compute_closing(proposal: dict[str, Any]) -> int:
    """Return until when the sealed ballots of a proposal can be revealed, in Unix seconds."""
    return int(proposal["ends"] + proposal["policy"]["quiet"])


def fetch_member_number(account: Account) -> int:
    """Return the member number of an account.

    Raises:
        NoMember: it has none.
    """
    context = account.context
    parser = CallParser(context.rpc, context.profile, 0, 0)  # No time is parsed.
    return parser.member(context.profile.format_address(account.address))


def cast_sealed_ballot(sender: Sender, key: str, proposal: int, choice: str) -> RevealPeriod:
    """Commit to a choice, which is a key of `VOTES`.

    Args:
        key: The name of the key in the profile that is to reveal the ballot.
    """
    account, context, salt = sender.account, sender.account.context, secrets.token_bytes(32)
    genesis, found = context.genesis, account.call("gov_get", proposal=proposal)
    member, file = fetch_member_number(account), _locate_ballots(account, proposal)
    commitment = voting.compute_commitment(genesis.compute_hash(), proposal, member, VOTES[choice], salt)
    period = RevealPeriod(found["ends"], compute_closing(found), file.with_suffix(".ics"))
    title, now = say_title(found["title"]), read_time(context.rpc, genesis)

    def save() -> None:
        ballots = [*_load_ballots(file), (choice, salt.hex())]
        task = _("Reveal your ballot on {title}: coop vote reveal {n}", title=title, n=proposal)
        appointment = format_appointment(
            f"{file.name}@{genesis.name}", task.render(context.language), period.opens, period.closes, now
        )
        reminder = Reminder(key, context.profile.format_address(account.address), proposal, period.opens)
        with disk_errors("member.disk", _("save the file")):
            write_whole(file, "".join(f"{' '.join(ballot)}\n" for ballot in ballots).encode())
            write_whole(period.calendar, appointment.encode())
            _locate_reminder(file).parent.mkdir(exist_ok=True)
            write_whole(_locate_reminder(file), msgspec.json.encode(reminder))

    summary = _(
        "Cast a sealed ballot ({choice}) on proposal {n} {title}. After voting ends, this machine reveals it "
        "for all to see.",
        choice=say_choice("vote", choice),
        n=proposal,
        title=title,
    )
    sender.send(voting.commit.instruction(account.address, proposal, commitment), save=save, summary=summary)
    return period


def reveal_ballot(sender: Sender, proposal: int) -> None:
    """Reveal the ballot that was cast from this profile, and save the receipt for `find_reveal_receipt`.

    Raises:
        Failure: no ballot of this profile is the one on the chain, or the chain refuses the reveal.
    """
    address, file = sender.account.address, _locate_ballots(sender.account, proposal)
    refusal = Failure(
        _("Your ballot cannot be revealed here."),
        _("no sealed ballot on proposal {proposal} was cast from this machine.", proposal=proposal),
        _("reveal it on the machine where you cast it"),
        "cli.nothing",
    )
    for choice, salt in reversed(_load_ballots(file)):  # The newest may never have reached the chain.
        try:
            receipt = sender.send(
                voting.reveal.instruction(address, proposal, VOTES[choice], bytes.fromhex(salt))
            )
        except Failure as failure:
            if slug_of(failure) != "voting.other_ballot":
                raise
            refusal = failure
            continue
        if receipt is not None:
            write_whole(file.with_suffix(".opened"), msgspec.json.encode(receipt))
            _locate_reminder(file).unlink(missing_ok=True)
        return
    raise refusal


def find_reveal_receipt(account: Account, proposal: int) -> dict[str, Any] | None:
    """Return the receipt, as JSON-RPC writes it, if this profile has revealed the ballot already."""
    file = _locate_ballots(account, proposal).with_suffix(".opened")
    return read_json_file(file, dict[str, Any]) if file.exists() else None


def list_reminder_files(profile: Profile) -> list[Path]:
    """List the files of the ballots that are still to be revealed. Each holds a `Reminder`."""
    return sorted((profile.path / REMINDERS).glob("*.json"))


def is_reveal_over(proposal: dict[str, Any], now: int) -> bool:
    """Return whether it is too late to reveal a ballot on a proposal, as `gov_get` returns it."""
    return proposal["state"] != "open" or now >= compute_closing(proposal)


def reveal_if_sealed(sender: Sender, proposal: int) -> bool:
    """Reveal a ballot if the chain still has it sealed, and return whether it had."""
    account = sender.account
    is_sealed = bool(account.call("gov_getVote", proposal=proposal, address=account.address)["isSealed"])
    if is_sealed:
        reveal_ballot(sender, proposal)
    return is_sealed


def _locate_ballots(account: Account, proposal: int) -> Path:
    return account.context.profile.path / f"ballot-{account.address.hex()[:16]}-{proposal}"


def _locate_reminder(ballots: Path) -> Path:
    return ballots.parent / REMINDERS / f"{ballots.name}.json"


def _load_ballots(file: Path) -> list[tuple[str, str]]:
    """Return the choice and the salt of each ballot that was sealed, oldest first."""
    return re.findall(_BALLOT, read_text_file(file)) if file.exists() else []
