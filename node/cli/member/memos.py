"""Private memos: publish the key with which others seal them for you, and read those that you may."""

from itertools import chain
from typing import Any

from cyclopts import App

from node.cli.member.actions import act, describe_receipt
from node.cli.member.actor import open_actor
from node.cli.member.member_session import session
from node.client.json_values import from_hex
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line, format_memo
from node.wallet.memo import derive_view_key, is_private, open_memo, seal
from protocol import crypto
from protocol.addresses import parse_address
from protocol.contracts import documents
from protocol.contracts.assets.payments import Transferred
from protocol.types import Address, PublicKey

memo_app = App(name="memo", help="Receive and read private payment memos.")


@memo_app.command
def publish(*, dry_run: bool = False) -> None:
    """Let others encrypt memos for you, by publishing a key that can read memos but not make payments.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    key = crypto.public_key_of(derive_view_key(session.load_key(actor.name)))
    call = documents.set_view_key.instruction(actor.address, key)
    receipt = act(actor, (call,), dry_run=dry_run)
    session.terminal.show(receipt, lambda: "\n".join(describe_receipt(receipt, actor.words)))


@memo_app.command
def read(tx_id: str, /) -> None:
    """Read a transaction's public memos, and the private ones addressed to you.

    Args:
        tx_id: Transaction ID of the payment.
    """
    name, __ = session.me()
    answer = session.client().call("tx_getReceipt", id=tx_id)
    found = [text for paid in _list_payments(answer["receipt"]) if (text := _open(paid, name)) is not None]
    if not found:
        raise Failure(
            _("There is no private memo for you."),
            _("none of its payments has a memo that this key can decrypt."),
            _("use the key of the payer, the payee or the auditor: coop --as NAME memo read"),
            "memo.not_for_you",
        )
    session.terminal.show({"memos": found}, "\n".join(map(format_line, found)))


def _list_payments(receipt: dict[str, Any]) -> list[Transferred]:
    """List the payments of a receipt by its events: of one that concerns others there are no bytes."""
    return [
        Transferred(
            parse_address(fields["from"])[1],
            parse_address(fields["to"])[1],
            fields["asset"],
            int(fields["amount"]),
            fields["memo"] and from_hex(fields["memo"]),
        )
        for event in receipt["events"]
        if (event["contract"], event["event"]) == ("assets", Transferred.TYPE.name)
        and (fields := event["fields"])
    ]


def _open(paid: Transferred, name: str) -> str | None:
    if not (memo := paid.memo):
        return None
    if not is_private(memo):
        return format_memo(memo, "")
    views = map(derive_view_key, chain([session.load_key(name)], session.load_other_keys()))
    texts = (open_memo(memo, one, paid.from_, paid.to) for one in views)
    return next((text for text in texts if text is not None), None)


def seal_for(client: RpcClient, name: str, text: str, payer: Address, payee: Address, auditor: str) -> bytes:
    """Seal a memo for payee, an auditor if one is named, and the payer, whose key has the name.

    Raises:
        Failure: somebody has published no view key.
    """
    readers = [crypto.public_key_of(derive_view_key(session.load_key(name))), _find_view_key(client, payee)]
    if auditor:
        readers.append(_find_view_key(client, session.home.find_address(auditor)))
    return seal(text, payer, payee, tuple(readers))


def fetch_view_key(client: RpcClient, owner: Address) -> PublicKey | None:
    """Ask for the view key that an account has published."""
    key = client.call("docs_viewKey", owner=session.home.format_address(owner))["value"]
    return None if key is None else PublicKey(from_hex(key))


def _find_view_key(client: RpcClient, owner: Address) -> PublicKey:
    if (key := fetch_view_key(client, owner)) is None:
        raise Failure(
            _("The memo cannot be encrypted."),
            _("{who} has not published a view key.", who=session.home.name_of(owner)),
            _("ask them to run: coop memo publish; or leave out --private"),
            "memo.no_view_key",
        )
    return key
