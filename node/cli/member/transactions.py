"""`coop tx`: show the status of a transaction, wait for it, or resend it."""

import os
import re
from pathlib import Path
from typing import Any, Final

from cyclopts import App

from node.cli.member.actions import describe_calls
from node.cli.member.actor import open_words
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.client.json_values import from_hex
from node.client.outbox import FOLDER, Outbox, TxStatus, Unanswered
from node.client.rpc import NOT_YOURS
from node.client.submit import unknown_outcome
from node.client.transactions import fetch_or_send
from node.client.verify.receipts import load_bundle
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SENT
from node.common.parsing import normalise
from protocol.addresses import parse_tx_id
from protocol.chain.transaction import SignedTransaction, decode_signed
from protocol.types import Address, TxId

NOTHING_WAITS: Final = _("No transactions are awaiting a result.")

tx_app = App(name="tx", help="Track and resend transactions.")

_STATUS: Final = {
    "pending": _("pending   ", "status of a transaction"),
    "committed": _("committed ", "status of a transaction"),
    "failed": _("failed    ", "status of a transaction"),
    "expired": _("expired   ", "status of a transaction"),
}


@tx_app.command(name="show")
def tx_show(tx_id: str, /) -> None:
    """Show the status of a transaction.

    Args:
        tx_id: ID of the transaction.
    """
    _show_state(_fetch_state(tx_id))


@tx_app.command(name="wait")
def tx_wait(tx_id: str, /, *, seconds: int = 20) -> None:
    """Wait until a transaction is committed.

    Args:
        tx_id: Transaction ID: tx1... or 0x...
        seconds: Number of seconds to wait, up to 30.
    """
    wait_ms = 1_000 * min(30, max(1, seconds))
    state = _fetch_state(tx_id, waitMs=wait_ms)
    _show_state(state)
    if state["status"] == "pending":
        raise SystemExit(Exit.UNKNOWN)


@tx_app.command(name="list")
def tx_list() -> None:
    """List the transactions signed here that have no result yet, newest first."""
    waiting = _load_unanswered(_named_account())

    def text() -> str:
        if not waiting:
            return session.terminal.translate(NOTHING_WAITS)
        words = _open_words()
        return "\n".join(f"{one.ref}\n{_describe(one.signed, words)}" for one in waiting)

    session.terminal.show(
        [{"id": one.ref, "key": one.record.key, "account": one.record.account} for one in waiting], text
    )


@tx_app.command(name="resend")
def tx_resend(receipt: str = "", /) -> None:
    """Resend a transaction exactly as it was signed; it is never executed twice.

    Args:
        receipt: Transaction ID or saved receipt. Default: the latest transaction with no result.
    """
    tx_id, account = _parse_id(receipt), None if receipt else _named_account()
    waiting = [one for one in _load_unanswered(account) if not receipt or one.signed.id == tx_id]
    if waiting:
        signed, found = waiting[0].signed, _resend(waiting[0])
    else:
        signed = _load_answered(session.home.receipt_file(tx_id) if tx_id else receipt, account)
        if not receipt:
            session.terminal.note(session.terminal.translate(NOTHING_WAITS) + tr(" The latest receipt:"))
        found = fetch_or_send(session.client(), signed)
    done = tr("{ref} was processed once, in block {height:,}", **found)
    if not found["ok"]:
        done = tr("{ref} failed in block {height:,}", **found)
    session.terminal.show(found, lambda: done if waiting else f"{done}\n{_describe(signed, _open_words())}")
    if more := len(waiting[1:]):
        session.terminal.note(tr("{n} more without a result: coop tx resend", n=more))


def _fetch_state(tx_id: str, **options: int) -> dict[str, Any]:
    """Ask for a transaction. A gateway shows it only to its parties, so each key is tried unless one is
    named.
    """

    def ask() -> dict[str, Any]:
        return dict(session.client().call("tx_get", id=normalise(tx_id).lower(), **options))

    try:
        return ask()
    except Failure as failure:
        if slug_of(failure) != "member.which_key" or session.account:
            raise
    *others, last = session.home.keyring.names()
    for name in others:
        session.switch_key(name)
        try:
            return ask()
        except Failure as failure:
            if slug_of(failure) != NOT_YOURS:
                raise
    session.switch_key(last)
    return ask()


def _resend(one: Unanswered) -> dict[str, Any]:
    """Bring a transaction to its end; one that is in a block is not sent, since it may have expired since."""
    session.acts_as, session.account = one.record.key or session.acts_as, one.record.account
    try:
        client, again = session.connect(), tr("No result so far: {ref}", ref=one.ref)
        session.terminal.note(f"{again}\n{_describe(one.signed, _open_words())}")
    except Failure as failure:
        raise unknown_outcome(session.home, failure, one) from None
    return client.resend(one.signed.id).json


def _named_account() -> Address | None:
    """Return the account that the flags name; without them, what any key of this folder signed is meant."""
    return session.me().address if session.acts_as or session.account else None


def _load_unanswered(account: Address | None) -> list[Unanswered]:
    return Outbox(session.home).load(account) if (session.home.path / FOLDER).exists() else []


def _load_answered(named: Path | str, account: Address | None) -> SignedTransaction:
    """Return the transaction of a receipt: of the file that is named, or the newest of an account."""
    for path in filter(os.path.isfile, [Path(named)] if named else session.home.list_receipts()):
        bundle = load_bundle(path)
        if bundle.job is None:
            signed = decode_signed(from_hex(bundle.transaction), session.home.chain().genesis.compute_hash())
            if account is None or account in signed.tx.actors:
                return signed
    raise Failure(
        NOTHING_SENT,
        _("{named!r} is not a file.", named=str(named)[-80:]) if named else NOTHING_WAITS,
        _("look in {path}", path=session.home.path / "receipts"),
        "cli.no_receipt",
        Exit.USAGE,
    )


def _parse_id(text: str) -> TxId | None:
    plain = normalise(text).lower()
    if re.fullmatch(r"(0x)?[0-9a-f]{64}", plain):
        return TxId(bytes.fromhex(plain[-64:]))
    return parse_tx_id(plain) if re.fullmatch(r"tx1[0-9a-z]{20,}", plain) else None


def _open_words() -> CallParser:
    return open_words(session.client(), session.home.chain().genesis)


def _describe(signed: SignedTransaction, words: CallParser) -> str:
    return "\n".join(f"  {line}" for line in describe_calls(signed.tx, words))


def _show_state(state: dict[str, Any]) -> None:
    def text() -> str:
        status = state["status"]
        line = (tr(_STATUS[status]) if status in _STATUS else f"{status:<10}") + str(state["id"])
        if state["height"] is not None:
            line += tr("   height {height:,}, position {index}", **state)
        if state.get("job") is not None:
            line += tr("   run of job {job:,}", **state)
        if not state.get("transaction") or not session.home.is_connected():
            return line
        raw, genesis_hash = from_hex(state["transaction"]["raw"]), session.home.chain().genesis.compute_hash()
        return f"{line}\n{_describe(decode_signed(raw, genesis_hash), _open_words())}"

    session.terminal.show(state, text)
    if state["status"] in (TxStatus.COMMITTED, TxStatus.FAILED):
        for one in _load_unanswered(None):
            if one.signed.id == from_hex(state["id"]):
                Outbox(session.home).mark_told(one)
