"""`coop audit`: findings from raising to closing. Their words go sealed to who must know, by the gateways."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final, Literal

from node.backoffice.audit.finding_text import read_words, salt_words
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Account, open_actor
from node.cli.member.decrypt import try_envelope
from node.cli.member.formatting import format_choice, format_role, name_of
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.client.json_values import from_hex, to_hex
from node.client.queries import query_all
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_whole
from node.common.i18n.columns import line_up
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from node.common.parsing import read_number
from node.wallet.envelopes import seal_envelope
from node.wallet.memo import derive_view_key
from protocol.addresses import parse_address
from protocol.codec import Value
from protocol.contracts.audit import methods
from protocol.contracts.audit.records import FindingState, Weight
from protocol.contracts.treasury.records import TREASURER
from protocol.crypto import sha256
from protocol.params import ROLE_NAME_BYTES_MAX, UINT32_MAX
from protocol.types import PublicKey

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
    actor, salted = open_actor(), salt_words(text)
    engagement = max(_list_engagements(actor), default=0)
    role = owner.encode()[: ROLE_NAME_BYTES_MAX + 1].decode(errors="ignore")
    ends = actor.words.last_second(due) if due else 0
    call = methods.raise_.instruction(
        actor.address, engagement, getattr(Weight, weight.upper()), role, ends, sha256(salted)
    )
    receipt = _send_encrypted(actor, call, salted, dry_run)
    if not dry_run:
        _hand_out(actor, int(receipt["results"][0]))


def answer_finding(finding: int, text: str, /, *, dry_run: bool = False) -> None:
    """Respond to a finding, as an officer in the role responsible for it.

    Args:
        finding: Finding number; see coop audit findings.
        text: Description of the action taken. Only its hash goes on the chain.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, salted, number = open_actor(), salt_words(text), _read_finding(finding)
    _send_encrypted(actor, methods.answer.instruction(actor.address, number, sha256(salted)), salted, dry_run)
    if not dry_run:
        _hand_out(actor, number)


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
    found, known = _fetch(actor, _read_finding(finding))
    row = found["finding"]
    said = {part: read_words(known[row[part]]) if row[part] in known else None for part in _PARTS}
    missing = tr("not encrypted for you; anyone who has the text can run: coop audit share {n}", n=finding)
    lines = [line_up([_describe(row, actor.words)])]
    for part, label in _PARTS.items():
        if row[part] is not None:
            lines += [
                tr(label) + tr(":"),
                *["  " + format_line(one) for one in (said[part] or missing).splitlines()],
            ]
    session.terminal.show({**row, "words": said}, "\n".join(lines))


def share_words(finding: int, /) -> None:
    """Re-encrypt the text of a finding for everyone who now needs it, such as a new treasurer.

    Args:
        finding: Finding number; see coop audit findings.
    """
    count = _hand_out(open_actor(), _read_finding(finding))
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


def walk_findings(actor: Account) -> Iterator[dict[str, Any]]:
    """Walk the findings that concern who acts."""
    after = 0
    while after is not None:
        page = actor.client.call("audit_listFindings", address=actor.account, after=after)
        yield from page["items"]
        after = page["next"]


def _read_finding(number: int) -> int:
    return read_number(number, 1, UINT32_MAX, "FINDING")


def _list_engagements(actor: Account) -> list[int]:
    return [
        row["engagement"]
        for row in query_all(actor.client, "audit_engagements", "engagement")
        if row["terms"]["reader"] == actor.account
        and not row["ended"]
        and row["terms"]["until"] >= actor.words.now
    ]


def _settle(finding: int, state: int, dry_run: bool) -> None:
    actor = open_actor()
    call = methods.settle.instruction(actor.address, _read_finding(finding), state)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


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


def _find_copy(digest: str) -> Path:
    return session.home.path / "findings" / f"{from_hex(digest).hex()}.sealed"


def _send_encrypted(actor: Account, call: Value, salted: bytes, dry_run: bool) -> dict[str, Any]:
    """Send a call that has the digest of words; they are kept here first, so no lost answer loses them."""

    def keep() -> None:
        copy, own_key = _find_copy(to_hex(sha256(salted))), derive_view_key(session.load_key(actor.name))
        with disk_errors("finding.disk", _("save the text")):
            copy.parent.mkdir(mode=0o700, exist_ok=True)
            write_whole(copy, seal_envelope(salted, own_key.public_key))

    receipt = act(actor, (call,), dry_run=dry_run, keep=keep)
    show_receipt(receipt, actor.words)
    return receipt


def _fetch(actor: Account, finding: int) -> tuple[dict[str, Any], dict[str, bytes]]:
    """Return a finding, and the salted words that who acts can open, by their digests."""
    params = {"address": actor.account, "finding": finding}
    found = actor.client.call("audit_getFinding", **params)
    answers = [answer for _, answer in session.query_each_node("audit_getFinding", **params)]
    envelopes = [from_hex(one) for answer in answers for one in answer["envelopes"]]
    copies = [_find_copy(digest) for part in _PARTS if (digest := found["finding"][part])]
    envelopes += [copy.read_bytes() for copy in copies if copy.exists()]
    return found, {to_hex(sha256(salted)): salted for salted in map(try_envelope, envelopes) if salted}


def _hand_out(actor: Account, finding: int) -> int:
    """Seal the words that who acts has for all who must know; returns how many envelopes that were."""
    count, again = 0, f"coop audit share {finding}"
    try:
        found, known = _fetch(actor, finding)
        digests = [found["finding"][part] for part in _PARTS if found["finding"][part] in known]
        for one in found["recipients"]:
            if one["viewKey"] is None and one["address"] != actor.account:
                warning = tr(
                    "{who} cannot read it yet. Once they have run coop memo publish, run: ",
                    who=name_of(parse_address(one["address"])[1]),
                )
                session.terminal.warn(warning + again)
            for digest in digests if one["viewKey"] else ():
                envelope = to_hex(seal_envelope(known[digest], PublicKey(from_hex(one["viewKey"]))))
                params = {
                    "address": actor.account,
                    "finding": finding,
                    "to": one["address"],
                    "digest": digest,
                }
                count += bool(session.query_each_node("audit_putEnvelope", **params, envelope=envelope))
    except Failure as failure:
        if session.has_sent:
            failure.do = _("it is recorded on the ledger; send its text with: ") + again
            failure.is_applied_unknown = True
        raise
    return count
