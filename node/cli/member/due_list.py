"""`coop due`: what is due for an account, as the gateway lists it."""

from pathlib import Path
from typing import Any

from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.common.files import write_whole
from node.common.journal.memo_text import format_line


def show_due() -> None:
    """List what is due: instalments, votes, ballots to reveal and the tasks of your roles."""
    actor = open_actor()
    file = session.home.path / f"key-version-{actor.account}"
    seen = _load_version(file)
    answer = actor.client.call("member_getDue", address=actor.account, keyVersion=seen)
    lines = "\n".join(map(format_reminder, answer["items"]))
    session.terminal.show(answer["items"], lines or tr("Nothing is due."))
    if answer["keyVersion"] != seen:
        write_whole(file, str(int(answer["keyVersion"])).encode())


def fetch_reminders(actor: Actor) -> list[dict[str, Any]]:
    """Ask what is due."""
    return list(actor.client.call("member_getDue", address=actor.account)["items"])


def format_reminder(item: dict[str, Any]) -> str:
    """Write a matter as one line, with its command last."""
    return format_line(tr(": ").join(filter(None, (item["text"], item["command"]))))


def _load_version(file: Path) -> int:
    """Return the version of the account's keys that was shown here last; without a note, the first."""
    text = file.read_bytes()[:9] if file.exists() else b""
    return int(text) if text.isdigit() else 0
