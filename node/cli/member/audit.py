"""`coop audit`: engage and dismiss auditors, see who has read your records, and confirm a balance."""

import datetime
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated, Any, Final, Literal

from cyclopts import App, Parameter

from node.cli.member import finding_commands
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor, open_words
from node.cli.member.decrypt import open_own_envelope
from node.cli.member.formatting import format_choice, format_day, name_of
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser, pin_program
from node.client.queries import query_all
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_new
from node.common.i18n.columns import line_up
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.parsing import normalise, parse_date, read_number
from protocol.addresses import parse_address
from protocol.codec import Value
from protocol.contracts.audit import methods
from protocol.contracts.audit.records import FindingState, ReaderKind, Scope, Terms
from protocol.money import days_from_date
from protocol.params import UINT32_MAX
from protocol.vm.program import NO_ACTOR, acted_by

SCOPES: Final = {
    "books": (Scope.BOOKS, _("books", "audit scope")),
    "accounts": (Scope.ACCOUNTS, _("accounts", "audit scope")),
    "loans": (Scope.LOANS, _("loans", "audit scope")),
    "votes": (Scope.VOTES, _("votes", "audit scope")),
    "names": (Scope.NAMES, _("names", "audit scope")),
}

audit_app = App(
    name="audit", help="Manage audit engagements and findings, and see who has read your records."
)
for command in finding_commands.COMMANDS:
    audit_app.command(command, name=command.__name__.partition("_")[0])


@audit_app.command
def engage(
    reader: Annotated[str, Parameter(name="AUDITOR")],
    /,
    *,
    scope: str,
    from_day: str,
    to_day: str,
    until: str,
    kind: Literal["external", "internal", "regulator"] = "external",
    propose: bool = False,
    dry_run: bool = False,
) -> None:
    """Give an auditor temporary access to part of the books, as a supervisor.

    Args:
        reader: Contact or address.
        scope: Comma-separated list of any of: books, accounts, loans, votes, names.
        from_day: First day of the records that may be read.
        to_day: Last day of the records that may be read.
        until: Last day of access, as a date or such as +60d; at most 400 days from now.
        kind: Kind of auditor, according to who employs them.
        propose: Put the decision to a members' vote instead.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    first, last = (_parse_day(text, actor.words) for text in (from_day, to_day))
    address, ends = session.home.find_address(reader), actor.words.last_second(until)
    terms = Terms(address, getattr(ReaderKind, kind.upper()), _parse_scope(scope), first, last, ends)
    _decide(actor, methods.engage.instruction(terms), _("Engage a reader"), propose, dry_run)


@audit_app.command
def end(engagement: int, /, *, propose: bool = False, dry_run: bool = False) -> None:
    """End an audit engagement, as a supervisor or as its auditor.

    Args:
        engagement: Engagement number; see coop audit engagements.
        propose: Put the decision to a members' vote instead.
        dry_run: Show what would happen, without signing or sending anything.
    """
    call = methods.end.instruction(read_number(engagement, 1, UINT32_MAX, "ENGAGEMENT"))
    _decide(open_actor(), call, _("End an engagement"), propose, dry_run)


@audit_app.command
def accept(finding: int, /, *, dry_run: bool = False) -> None:
    """Propose accepting a finding without remedy, which only a members' vote can decide.

    Args:
        finding: Finding number; see coop audit findings.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, number = open_actor(), read_number(finding, 1, UINT32_MAX, "FINDING")
    call = methods.settle.instruction(actor.address, number, FindingState.ACCEPTED)
    _decide(actor, call, _("Live with a finding"), True, dry_run)


def _decide(actor: Actor, call: tuple[Value, ...], title: Message, by_vote: bool, dry_run: bool) -> None:
    if by_vote:
        from node.backoffice.terms.proposals import find_vote_for
        from protocol.contracts.voting.hearings import NO_DOCUMENT
        from protocol.contracts.voting.proposals import propose

        contract, method = session.contracts().methods[call[:2]]  # type: ignore[index]
        kind = int(find_vote_for(actor.words, {(contract.id, method.id): f"{contract.name}.{method.name}"}))
        program = pin_program((acted_by(NO_ACTOR, call),), actor.words.contracts)
        call = propose.instruction(actor.address, kind, tr(title), NO_DOCUMENT, program)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


def _parse_day(text: str, words: CallParser) -> int:
    date = parse_date(text, datetime.datetime.fromtimestamp(words.now, words.zone).date())
    return max(0, days_from_date(date.year, date.month, date.day))


def _parse_scope(text: str) -> int:
    names = set(normalise(text).lower().replace(",", " ").split())
    if not names or not names <= SCOPES.keys():
        raise Failure(
            NOTHING_SIGNED,
            _("{text!r} is not a scope.", text=text[:60]),
            _("choose from: {names}", names=",".join(SCOPES)),
            "cli.usage",
            Exit.USAGE,
        )
    return sum(SCOPES[name][0] for name in names)


@audit_app.command
def engagements() -> None:
    """List current and past audit engagements."""
    client = session.client()
    words, rows = (
        open_words(client, session.home.chain().genesis),
        query_all(client, "audit_engagements", "engagement"),
    )
    lines = []
    for row in rows:
        terms = row["terms"]
        scope = tr(", ").join(tr(name) for bit, name in SCOPES.values() if terms["scope"] & bit)
        last = row["ended"] or terms["until"]
        state = _("until {time}")
        if row["ended"] or last < words.now:
            state = _("ended {time}")
        lines.append(
            (
                str(row["engagement"]),
                name_of(parse_address(terms["reader"])[1]),
                format_choice("reader kind", ReaderKind.words()[terms["kind"]]),
                scope,
                f"{format_day(terms['firstDay'])} - {format_day(terms['lastDay'])}",
                tr(state, time=words.format_time(last)),
            )
        )
    session.terminal.show(rows, line_up(lines) or tr("No auditor has been engaged."))


@audit_app.command(name="access-log")
def readers() -> None:
    """Show which auditors and officers have read your records, on each node that you know."""
    rows = list(walk_readings())
    lines = [
        (
            row["day"],
            *_describe_reader(row),
            tr("{method}, {calls:,} x", **row),
            row["node"],
        )
        for row in rows
    ]
    session.terminal.show(rows, line_up(lines) or tr("No auditor or officer has accessed your records."))


def _describe_reader(row: dict[str, Any]) -> tuple[str, str]:
    if row.get("isToken"):  # An older gateway does not say.
        return tr("a program with the gateway token"), ""
    role = tr("engagement {engagement}", **row) if row["engagement"] else tr("officer")
    return name_of(parse_address(row["reader"])[1]), role


def walk_readings() -> Iterator[dict[str, Any]]:
    """Walk the readings of the rows of who acts; each node has a log of its own."""
    address = session.home.format_address(session.me().address)
    for client, page in session.query_each_node("audit_listReadings", address=address):
        while page is not None:
            yield from ({**row, "node": client.url} for row in page["items"])
            page = page["next"] and client.call("audit_listReadings", address=address, before=page["next"])


@audit_app.command(name="confirm")
def agree(code: str, /, *, dry_run: bool = False) -> None:
    """Confirm to the auditor that the balances in a confirmation request are correct.

    Args:
        code: Code given in the balance confirmation request.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _reply(code, agrees=True, dry_run=dry_run)


@audit_app.command(name="dispute")
def differ(code: str, /, *, dry_run: bool = False) -> None:
    """Dispute the balances in a confirmation request; a treasurer must answer this finding within 14 days.

    Args:
        code: Code given in the balance confirmation request.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _reply(code, agrees=False, dry_run=dry_run)


def _reply(text: str, *, agrees: bool, dry_run: bool) -> None:
    from node.backoffice.audit.reply_codes import ReplyCode

    actor = open_actor()
    code = ReplyCode.read(text, actor.words.member(actor.account))
    call = methods.reply.instruction(actor.address, code.engagement, code.letter, agrees)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


@audit_app.command(name="open")
def open_pack(file: Path, out: Path, /) -> None:
    """Decrypt the reports that `coopd audit pack` encrypted for you, and save them as a ZIP file.

    Args:
        file: The encrypted file that you received.
        out: File to write; it must not already exist.
    """
    content = open_own_envelope(file)
    with disk_errors("export.disk", _("write the export")):
        write_new(out, content)
    session.terminal.show({"file": str(out)}, tr("The reports are in {file}", file=out))
