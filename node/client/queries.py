"""Queries of a gateway: one record, or a whole list page by page. The answers are not verified."""

from contextlib import suppress
from typing import Any

from node.client.lookups import check_list_length
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import _
from protocol.params import QUERY_ITEMS_MAX


def call_unredacted(client: RpcClient, method: str, **params: Any) -> Any:
    """Call a method; where totals of few members are hidden, once more as who acts: an officer sees them."""
    answer = client.call(method, **params)
    if "hidden" in answer:
        with suppress(Failure):  # Who has no key here sees what is public.
            client.sign_in()
            return client.call(method, **params)
    return answer


def run_query(client: RpcClient, method: str, **params: Any) -> Any:
    """Ask a query; returns its value, or fails when the thing does not exist.

    Raises:
        Failure: there is none, or the node refused.
    """
    value = client.call(method, **params)["value"]
    if value is None:
        shown = ", ".join(f"{name} {given}" for name, given in params.items())
        raise Failure(
            _("There is no item with that number or name."),
            _("{method}: {shown}.", method=method, shown=shown),
            _("check it"),
            "cli.nothing",
        )
    return value


def query_all(
    client: RpcClient, method: str, key: str | tuple[str, ...] = "", after: Any = None, **params: Any
) -> list[Any]:
    """List what a query answers, page by page to its end, all from the height of the first page.

    Args:
        key: field or fields of a row after which the next page begins; empty: the row itself says it.
        after: what the first page begins after.

    Raises:
        Failure: cli.list_too_long; or the node refused.
    """
    return query_all_at(client, method, key, after, **params)[1]


def query_all_at(
    client: RpcClient, method: str, key: str | tuple[str, ...] = "", after: Any = None, **params: Any
) -> tuple[int, list[Any]]:
    """As `query_all`, with the height at which all of it holds."""
    answer = client.call(method, after=after, **params)
    height, page = int(answer["height"]), answer["value"]
    rows: list[Any] = list(page)
    while len(page) >= QUERY_ITEMS_MAX:
        page = client.call(method, after=_find_position(page[-1], key), at=height, **params)["value"]
        rows += page
        check_list_length(method, rows)
    return height, rows


def _find_position(row: Any, key: str | tuple[str, ...]) -> Any:
    if isinstance(key, tuple):
        return {name: row[name] for name in key}
    return row[key] if key else row
