"""Ahead of an advance on an invoice: show its parties, and ask other co-ops whether they know it."""

from contextlib import closing
from typing import Final

from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.cli.member.module_pages import list_lines
from node.client.describe.module_context import list_rows, open_speaker
from node.client.describe.schema import flatten
from node.client.failover import LOOK_SECONDS
from node.client.instructions import name_call
from node.client.json_values import to_hex
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from protocol.codec import Value
from protocol.plugin.v2 import Module

_FUNDING: Final = ("invoices.buy", "invoices.buy_for_coop")


def check_funding(actor: Actor, calls: tuple[Value, ...]) -> None:
    """Show the offer of each invoice that the calls advance money on.

    Raises:
        Failure: invoice.known_elsewhere.
    """
    for call in [name_call(one, actor.words.contracts) for one in calls]:
        if call is None or call.name not in _FUNDING or not isinstance(call.contract, Module):
            continue
        module, kind = call.contract, call.contract.objects[0]
        rows = map(flatten, list_rows(actor.words, module, kind.one, call.arguments[kind.name]))
        for offer in [row for row in rows if "identity" in row]:
            told = (kind.title, kind.state, kind.next, "identity")
            session.terminal.note("\n".join(list_lines(open_speaker(module, actor.words), offer, told)))
            _query_other_coops(offer["identity"].value)


def _query_other_coops(identity: Value) -> None:
    """Ask as a stranger: they get the digest, and neither a token nor a proof of who asks."""
    assert isinstance(identity, bytes), "it has been read as a digest"
    terminal, coops = session.terminal, session.home.other_coops()
    if not coops:
        hint = tr("No other co-op was asked about it. To add one: coop contacts add NAME https://...")
        terminal.note(hint)
    for name, url in sorted(coops.items()):
        with closing(RpcClient(url, timeout=LOOK_SECONDS)) as client:
            is_known = _query_gateway(client, identity)
        if is_known:
            raise Failure(
                NOTHING_SIGNED,
                _("the co-op {name} also has a record of this invoice: it may be sold twice.", name=name),
                _("ask the seller to withdraw it there"),
                "invoice.known_elsewhere",
            )
        if is_known is None:
            said = tr("Warning: {name} did not say whether it has a record of this invoice.", name=name)
            terminal.warn(said)
        else:
            terminal.note(tr("{name} has no record of this invoice.", name=name))


def _query_gateway(client: RpcClient, identity: bytes) -> bool | None:
    """Return None when the gateway is away, has no invoices, or answers neither yes nor no."""
    try:
        answer = client.call("invoices_known", identity=to_hex(identity))
    except Failure:
        return None
    match answer:
        case {"value": bool(is_known)}:
            return is_known
    return None
