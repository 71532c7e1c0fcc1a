"""Look up the name and the currency of a fund, product or loan that a call or an event refers to.

The node is believed here, so a name is always shown beside its number. What it does not tell is left out.
"""

from collections.abc import Sequence
from typing import Any, Final

from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import _
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.kinds import Field

LIST_ROWS_MAX: Final = 100 * QUERY_ITEMS_MAX
"""Rows of one list that are fetched: a node that never ends it fills no memory."""

_RECORDS: Final = {
    "charge": ("charges_charge", "charge"),
    "employer": ("bank_employer", "employer"),
    "fund": ("treasury_fund", "fund"),
    "line": ("treasury_line", "line"),
    "loan": ("lending_loan", "loan"),
    "loan product": ("lending_product", "product"),
    "proposal": ("voting_proposal", "proposal"),
    "proposal type": ("voting_policy", "type"),
    "savings account": ("savings_account", "account"),
    "savings product": ("savings_product", "product"),
    "share class": ("shares_class", "class"),
}
"""By the name of a kind: the query for its record, and the parameter of that."""
_PARENTS: Final = {"line": "fund", "loan": "loan product", "savings account": "savings product"}
"""Whose record has the currency of one that has none."""
_NAMELESS: Final = ("loan", "savings account")


def try_asking(client: RpcClient, method: str, **params: Any) -> dict[str, Any]:
    """Return an answer, or an empty one: what is done must be told also when the node says no more."""
    try:
        return dict(client.call(method, **params))
    except Failure:
        return {}


def find_title(client: RpcClient, kind: str, number: int) -> str:
    """Return what the thing of a number is called; empty when it has no name."""
    record = {} if kind in _NAMELESS else _find_record(client, kind, number)
    return str(record.get("name") or record.get("title") or "")


def find_currency(client: RpcClient, fields: Sequence[Field], values: dict[str, Any]) -> int | None:
    """Return the asset of the first account, loan, product or fund among the values of a record."""
    is_piece = all(isinstance(values.get(name), int) for name in ("loan", "piece"))
    if is_piece and any(field.name == "amount" for field in fields):  # so much of a collateral
        pieces = try_asking(client, "security_collateral", loan=values["loan"]).get("value", ())
        return next((int(row["asset"]) for row in pieces if row["piece"] == values["piece"]), None)
    for field in fields:
        record = _find_record(client, field.kind.name, values.get(field.name))
        if record and (parent := _PARENTS.get(field.kind.name)):
            record = _find_record(client, parent, record[_RECORDS[parent][1]])
        if "asset" in record:
            return int(record["asset"])
    return None


def _find_record(client: RpcClient, kind: str, number: object) -> dict[str, Any]:
    if kind not in _RECORDS or not isinstance(number, int):
        return {}
    query, parameter = _RECORDS[kind]
    return try_asking(client, query, **{parameter: number}).get("value") or {}


def check_list_length(method: str, rows: list[Any]) -> None:
    """Check that a list which comes page by page is not beyond the limit.

    Raises:
        Failure: cli.list_too_long.
    """
    if len(rows) > LIST_ROWS_MAX:
        raise Failure(
            _("The list is too long to be shown in full."),
            _("{method}: more than the limit of {most:,} entries.", method=method, most=LIST_ROWS_MAX),
            _("ask for it page by page: coop query {method}", method=method.replace("_", " ", 1)),
            "cli.list_too_long",
        )
