"""`coop export-data`: one file with all that is kept of a member, who has read it, and what can be erased."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import msgspec

from node.cli.member.actor import Actor, open_actor
from node.cli.member.audit import walk_readings
from node.cli.member.decrypt import open_own_envelope
from node.cli.member.finding_commands import walk_findings
from node.cli.member.member_session import session, tr
from node.cli.member.notices import fetch_holding
from node.client.json_values import from_hex
from node.client.lookups import try_asking
from node.client.queries import query_all
from node.client.verify.statements import PAGE_ROWS, fetch_page
from node.common.errors import disk_errors
from node.common.failure import Failure, slug_of
from node.common.files import write_new
from node.common.i18n.message import _
from node.common.journal.postings import decode_posting
from node.common.parsing import decode_json, decode_text
from protocol.contracts.audit import records as audit
from protocol.contracts.ledger.accounts import ACCOUNT_BYTES
from protocol.contracts.lending import records as lending

_NOTES: Final = {
    "public": _(
        "Anyone can see rules, proposals and totals that cover five or more members, but none of your "
        "records, unless the members have voted to make the books public. Node operators can see all "
        "records, without names."
    ),
    "encrypted": _(
        "Your name and ID documents held by the registrar, your address held by a notifier, private memos, "
        "and the text of findings."
    ),
    "erasable": _(
        "Your address at a notifier can be erased at once: coop notify off. ID documents can be erased after "
        "their keepUntil date: ask the registrar. Ledger entries can never be erased, but without the ID "
        "documents nothing in them identifies you."
    ),
}


def export_data(file: Path, /, *, registrar: Path | None = None) -> None:
    """Export all your records to one file, showing who has read them and what can be erased.

    Args:
        file: File to write; it must not already exist.
        registrar: File that the registrar encrypted for you with coop kyc export-member.
    """
    actor = open_actor()
    held = registrar and decode_json(
        decode_text(open_own_envelope(registrar), registrar.name), dict, registrar.name
    )
    has_audit = audit.ID in dict(session.fetch_versions())
    data = {
        "account": actor.account,
        "notes": {name: tr(note) for name, note in _NOTES.items()},
        **_gather_rows(actor),
        "findings": [one for one in walk_findings(actor) if one["raisedBy"] == actor.account]
        if has_audit
        else [],
        "readBy": list(walk_readings()),
        "registrar": held,
        "notifier": _query_notifier(actor),
    }
    with disk_errors("export.disk", _("write the export")):
        write_new(file, msgspec.json.format(msgspec.json.encode(data)))
    lines = [tr("Your data was written to {file}", file=file)]
    if held is None:
        lines.append(
            tr(
                "To include your KYC records, ask the registrar to run coop kyc export-member; then add "
                "--registrar FILE."
            )
        )
    session.terminal.show({"file": str(file)}, "\n".join(lines))


def _gather_rows(actor: Actor) -> dict[str, Any]:
    client, address = actor.client, actor.account
    member, saved = actor.words.member(address), client.call("savings_get", address=address)["accounts"]
    statements = [
        _read_statement(actor, "member_getStatement", address=address, asset=one["asset"])
        for one in client.call("assets_assets", after=0)["value"]
    ]
    statements += [_read_statement(actor, "savings_getStatement", account=one["account"]) for one in saved]
    # A loan that is over is in no list of the member's; the statement still names it.
    raws = [
        from_hex(row["raw"]) for one in statements for row in one["rows"] if row["code"] // 100 == lending.ID
    ]
    named = {int.from_bytes(decode_posting(bytes(ACCOUNT_BYTES), 0, raw).ref, "big") for raw in raws}
    named |= {one["loan"] for one in client.call("loan_list", address=address)["items"]}
    return {
        "member": client.call("members_member", member=member)["value"],
        "keys": client.call("auth_account", address=address)["value"],
        "offices": client.call("auth_roles", address=address)["value"],
        "shares": client.call("shares_holdings", member=member)["value"],
        "savings": saved,
        "loans": list(_walk_loans(actor, sorted(named))),
        "guarantees": client.call("security_given", member=member)["value"],
        "guaranteeRequests": try_asking(client, "loan_listGuarantees", address=address).get("requests", []),
        "credit": client.call("member_getCredit", address=address),
        "nomination": try_asking(client, "settlement_nomination", member=member).get("value"),
        "documents": query_all(client, "docs_byOwner", "document", after=0, owner=address),
        "statements": statements,
        "transactions": list(_walk_transactions(actor)),
    }


def _read_statement(actor: Actor, method: str, **params: Any) -> dict[str, Any]:
    """Read all rows of an account that the node has."""
    page = fetch_page(actor.client, method, first=(1 << 48) - 1, **params)
    rows, first = [], page["firstRow"]
    while first is not None:
        page = actor.client.call(method, first=first, limit=PAGE_ROWS, **params)
        rows += page["rows"]
        first = page["next"]
    return {
        "account": page["account"],
        "currency": page["currency"],
        "decimals": page["decimals"],
        "rows": rows,
    }


def _walk_loans(actor: Actor, numbers: list[int]) -> Iterator[dict[str, Any]]:
    for loan in numbers:
        try:
            found = actor.client.call("loan_get", loan=loan)["loan"]
        except Failure as failure:
            if slug_of(failure) not in ("rpc.not_yours", "reader.outside"):
                raise
            continue  # he has paid on somebody else's
        if found["address"] == actor.account:
            yield {**found, "schedule": actor.client.call("lending_rows", loan=loan)["value"]}


def _walk_transactions(actor: Actor) -> Iterator[dict[str, Any]]:
    cursor = None
    while True:
        page = actor.client.call("tx_list", address=actor.account, limit=PAGE_ROWS, cursor=cursor)
        yield from page["items"]
        if (cursor := page["cursor"]) is None:
            return


def _query_notifier(actor: Actor) -> Any:
    """Return what the node's notifier holds; None where there is none."""
    try:
        return fetch_holding(actor)
    except Failure as failure:
        if slug_of(failure) == "notify.no_notifier":
            return None
        session.terminal.warn(session.terminal.translate(failure.what))
        return {"error": slug_of(failure)}
