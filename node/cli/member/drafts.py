"""`coop draft`: calls that somebody else wrote, put into words, tried, and signed whole or not at all.

A draft is text: one call a line as `coop call` takes it, such as `savings.open 1 300`, and comments after #.
Comments are never shown, so nothing but the calls can speak for a draft.
"""

import hashlib
from pathlib import Path
from typing import Any, Final

from cyclopts import App

from node.cli.member.actions import act, describe_receipt, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client.arguments import split_call
from node.client.describe.calls import describe_call, describe_sums
from node.client.lookups import try_asking
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE
from node.common.journal.memo_text import format_line
from node.common.parsing import decode_text, read_file
from protocol.codec import Value
from protocol.params import PROGRAM_INSTRUCTIONS_MAX

DRAFT_BYTES_MAX: Final = 64 * 1_024

draft_app = App(
    name="draft", help="Review a draft that an adviser has prepared for you, and sign it if you agree."
)


@draft_app.command(name="show")
def show_draft(file: Path, /) -> None:
    """Describe a draft and simulate it against the current ledger; nothing is signed.

    Args:
        file: File with one call per line, such as: savings.open 1 300
    """
    actor = open_actor()
    calls, digest = _read_draft(actor, file)
    said = _describe(actor, calls, digest)
    trial = _act(actor, calls, said, dry_run=True)
    session.terminal.show(
        {**trial, "digest": digest, "calls": [describe_call(call, actor.words) for call in calls]},
        lambda: "\n".join(describe_receipt(trial, actor.words)),
    )


@draft_app.command(name="sign")
def sign_draft(file: Path, /) -> None:
    """Show a draft again, and sign all of it as one transaction.

    Args:
        file: File with one call per line, such as: savings.open 1 300
    """
    actor = open_actor()
    calls, digest = _read_draft(actor, file)
    show_receipt(_act(actor, calls, _describe(actor, calls, digest), dry_run=False), actor.words)


def _act(actor: Actor, calls: tuple[Value, ...], said: str, *, dry_run: bool) -> dict[str, Any]:
    """Say the calls whatever the flags are, and also when the trial fails: the member has not typed them."""
    session.terminal.warn(said)
    events = [] if dry_run else actor.simulate(*calls)["events"]
    lines = [
        *describe_sums(events, actor.words),
        tr("Either all of these succeed, or none does."),
    ]
    return act(actor, calls, dry_run=dry_run, said="\n".join(lines))


def _read_draft(actor: Actor, file: Path) -> tuple[tuple[Value, ...], str]:
    """Return the calls of a draft, and the digest of its file.

    Raises:
        Failure: it has no call or too many, or a line cannot be read.
    """
    raw = read_file(file, DRAFT_BYTES_MAX)
    lines = [(n, line.strip()) for n, line in enumerate(decode_text(raw, file.name).splitlines(), 1)]
    lines = [(number, line) for number, line in lines if line and not line.startswith("#")]
    if not 0 < len(lines) <= PROGRAM_INSTRUCTIONS_MAX:
        why = _(
            "a draft must have 1 to {most} calls; this one has {count}",
            most=PROGRAM_INSTRUCTIONS_MAX,
            count=len(lines),
        )
        raise _refused(why)
    calls = []
    for number, line in lines:
        try:
            calls.append(_parse_call(actor, line))
        except Failure as bad:
            why = _("line {number}: ", number=number) + bad.why
            raise Failure(bad.what, why, bad.do, bad.label, bad.exit_code) from None
    return tuple(calls), "0x" + hashlib.sha256(raw).hexdigest()


def _parse_call(actor: Actor, line: str) -> Value:
    if "@" in line:
        raise _refused(_("a draft cannot refer to your files, so it cannot use @"))
    name, *texts = split_call(line)
    return actor.words.parse_call(name, texts, actor.address)


def _describe(actor: Actor, calls: tuple[Value, ...], digest: str) -> str:
    found = try_asking(actor.client, "docs_find", commitment=digest).get("value")
    origin = tr("Draft {digest}", digest=digest)
    if found:
        who = session.home.name_of(session.home.find_address(found["owner"]))
        origin += tr(", recorded on the ledger by {who}", who=who)
    said = [format_line(describe_call(call, actor.words, actor.address)) for call in calls]
    return "\n".join([origin, *[f"{number:>3}. {line}" for number, line in enumerate(said, 1)]])


def _refused(why: Message) -> Failure:
    do = _("ask its author for another one")
    return Failure(NOTHING_SIGNED, SENTENCE(text=why), do, "cli.bad_draft", Exit.USAGE)
