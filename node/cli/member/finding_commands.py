"""`coop audit`: raise, answer, close and read findings."""

from collections.abc import Iterator
from typing import Any, Final, Literal

from node.backoffice.audit import findings as audit
from node.cli.member.actor import Actor, open_actor
from node.cli.member.formatting import format_choice, format_role, name_of
from node.cli.member.member_session import session, tr
from node.cli.member.workflows import TerminalSender, open_keys
from node.client.arguments import CallParser
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.parsing import read_number
from protocol.addresses import parse_address
from protocol.contracts.audit.records import FindingState, Weight
from protocol.contracts.treasury.records import TREASURER
from protocol.params import UINT32_MAX
from protocol.types import Address

_PARTS: Final = {"text": _("Found", "part of a finding"), "answer": _("Answer", "part of a finding")}


def raise_finding(
    text: str,
    /,
    *,
    weight: Literal["remark", "minor", "major"] = "minor",
    owner: str = TREASURER,
    due: str = "",
    dry_run: bool = False,
) -> None:
    """Record an audit finding, as an auditor or as a member about your own records.

    Args:
        text: Description of the problem. Only its hash goes on the chain.
        weight: Severity of the finding.
        owner: Role that must respond; for auditors only.
        due: Deadline for the response; for auditors only. Default: in 14 days.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    ends = sender.actor.words.last_second(due) if due else 0
    audit.raise_finding(sender, _open_mailbox(), text, getattr(Weight, weight.upper()), owner, ends)


def answer_finding(finding: int, text: str, /, *, dry_run: bool = False) -> None:
    """Respond to a finding, as an officer in the role responsible for it.

    Args:
        finding: Finding number; see coop audit findings.
        text: Description of the action taken. Only its hash goes on the chain.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    audit.answer_finding(sender, _open_mailbox(), _read_finding(finding), text)


def close_finding(finding: int, /, *, dry_run: bool = False) -> None:
    """Close an answered finding, as an auditor or as the member who raised it.

    Args:
        finding: Finding number; see coop audit findings.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _settle(finding, FindingState.CLOSED, dry_run)


def reopen_finding(finding: int, /, *, dry_run: bool = False) -> None:
    """Reopen a finding whose response is not sufficient.

    Args:
        finding: Finding number; see coop audit findings.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _settle(finding, FindingState.OPEN, dry_run)


def findings() -> None:
    """List the findings that concern you; the board, supervisors and auditors see all findings."""
    actor = open_actor()
    rows = list(walk_findings(actor))
    lines = [_describe(row, actor.words) for row in rows]
    session.terminal.show(rows, line_up(lines) or tr("No finding concerns you."))


def show_finding(finding: int, /) -> None:
    """Show a finding and its text, verified against the hashes on the chain.

    Args:
        finding: Finding number; see coop audit findings.
    """
    actor = open_actor()
    row, texts = audit.read_finding(actor.signer, _open_mailbox(), _read_finding(finding))
    missing = tr("not encrypted for you; anyone who has the text can run: coop audit share {n}", n=finding)
    lines = [line_up([_describe(row, actor.words)])]
    for part, label in _PARTS.items():
        if row[part] is not None:
            lines += [
                tr(label) + tr(":"),
                *["  " + format_line(one) for one in (texts[part] or missing).splitlines()],
            ]
    session.terminal.show({**row, "words": texts}, "\n".join(lines))


def share_words(finding: int, /) -> None:
    """Re-encrypt the text of a finding for everyone who now needs it, such as a new treasurer.

    Args:
        finding: Finding number; see coop audit findings.
    """
    count = audit.share_texts(open_actor().signer, _open_mailbox(), _read_finding(finding))
    session.terminal.show({"envelopes": count}, tr("Encrypted copies sent: {n}", n=count))


COMMANDS: Final = (
    raise_finding,
    answer_finding,
    close_finding,
    reopen_finding,
    findings,
    show_finding,
    share_words,
)
"""Each is typed by the first word of its name."""


def walk_findings(actor: Actor) -> Iterator[dict[str, Any]]:
    """List the findings that concern the account that acts."""
    return audit.list_findings(actor.signer)


def _read_finding(number: int) -> int:
    return read_number(number, 1, UINT32_MAX, "FINDING")


def _settle(finding: int, state: int, dry_run: bool) -> None:
    audit.settle_finding(TerminalSender(dry_run=dry_run, shows_receipts=True), _read_finding(finding), state)


def _describe(row: dict[str, Any], words: CallParser) -> tuple[str, ...]:
    return (
        str(row["finding"]),
        format_choice("weight", row["weight"]),
        tr("by {who}", who=name_of(parse_address(row["raisedBy"])[1])),
        tr(
            "for {owner} to answer by {due}",
            owner=format_role(row["owner"]),
            due=words.format_time(row["due"]),
        ),
        tr("OVERDUE") if row["isOverdue"] else format_choice("finding state", row["state"]),
    )


def _open_mailbox() -> audit.Mailbox:
    def call_each(method: str, **params: Any) -> list[Any]:
        return [answer for _client, answer in session.query_each_node(method, **params)]

    def warn(recipient: Address, finding: int) -> None:
        warning = tr(
            "{who} cannot read it yet. Once they have run coop memo publish, run: ", who=name_of(recipient)
        )
        session.terminal.warn(f"{warning}coop audit share {finding}")

    return audit.Mailbox(open_keys, call_each, warn)
