"""The warning before a transaction that would void a till's waiting count."""

from collections.abc import Collection
from typing import Any, Final

from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.common.failure import Failure, slug_of
from node.common.journal.memo_text import format_line

_MOVES: Final = {
    "assets": ("receiptIssued", "cashedOut", "cashRefunded", "cashHandedOver", "settled", "drawn"),
    "teller": ("reversed",),
}
"""The events of cash that enters or leaves a till."""


def fetch_counter(actor: Actor, asset: int) -> dict[str, Any]:
    """Return the answer of `staff_getCounter`, or an empty one for somebody who may not read it."""
    try:
        return dict(actor.client.call("staff_getCounter", officer=actor.account, asset=asset))
    except Failure as failure:
        if slug_of(failure) not in ("rpc.not_yours", "rpc.no_method"):
            raise
        return {"tills": [], "pending": []}


def numbers_debits(actor: Actor, asset: int) -> bool:
    """Return whether the user has a till whose withdrawals and transfers get receipt numbers."""
    counter = fetch_counter(actor, asset)
    return bool(counter.get("till") and counter.get("numbersDebits"))


def list_till_requests(actor: Actor, asset: int, tellers: Collection[str]) -> list[dict[str, Any]]:
    """List what waits for some tills."""
    tills = [till for till in fetch_counter(actor, asset)["tills"] if till["teller"] in tellers]
    return [request for till in tills for request in till.get("requests", ())]


def warn_of_counts(actor: Actor, asset: int, tellers: Collection[str]) -> None:
    """Warn of each count that waits for one of some tills."""
    for request in list_till_requests(actor, asset, tellers):
        if request["kind"] == "count":
            text = tr("This voids the count of the till. {count}", count=format_line(request["text"]))
            session.terminal.warn(text)


def warn_of_moves(actor: Actor, events: list[dict[str, Any]]) -> None:
    """Warn if the events of a test run move the cash of a till whose count waits."""
    moves = [one["fields"] for one in events if one["event"] in _MOVES.get(one["contract"], ())]
    tellers = {move[name] for move in moves for name in ("teller", "cashier", "receiver") if name in move}
    assets = {one["fields"].get("asset") for one in events if tellers and one["contract"] in _MOVES}
    for asset in filter(None, assets):
        warn_of_counts(actor, asset, tellers)
