"""Read a co-op's current currencies, funds, products and types of votes from the chain."""

from collections.abc import Callable
from functools import cache, partial
from typing import Any, Final, NamedTuple

from node.backoffice.terms.all_forms import FORMS
from node.backoffice.terms.context import Coop, Currency, Existing
from node.client.arguments import CallParser, find_method
from node.client.charges import list_charges
from node.client.json_values import camel, kind_value
from node.client.profile import Profile
from node.client.queries import query_all, run_query
from node.common.failure import Failure
from node.common.i18n.message import _
from protocol.addresses import format_address
from protocol.contracts.lending.product_options import OPTIONS_VERSION
from protocol.contracts.lending.records import ID as LENDING
from protocol.contracts.members.records import ID as MEMBERS
from protocol.contracts.members.watching import DORMANCY_VERSION
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.contracts.voting.secret_records import BallotKind
from protocol.types import Address

KIND: Final = "sacco"
"""Whose templates count where none is named: a chain does not say of what kind its co-op is."""

Row = dict[str, Any]


class List(NamedTuple):
    """A query that lists things of a form.

    Args:
        key: field with the number of a thing.
        is_paged: the query takes the number after which it begins.
    """

    query: str
    key: str
    is_paged: bool = False


LISTS: Final = {
    "shares": List("shares_classes", "class", True),
    "savings": List("savings_products", "product"),
    "loan": List("lending_products", "product"),
    "charge": List("charges_inForce", "charge"),
    "vote": List("voting_policies", "type"),
    "fund": List("treasury_funds", "fund", True),
}
"""Forms of which a co-op has several things, each with a name and a number."""


def open_coop(words: CallParser) -> Coop:
    """Return what a table can name in the co-op of this chain."""

    @cache
    def list_rows(form: str) -> list[Row]:
        return list_existing(form, words) if form in LISTS else []

    def number(form: str) -> dict[str, int]:
        return {str(row["name"]): int(row[LISTS[form].key]) for row in list_rows(form)}

    assets, classes = query_all(words.client, "assets_assets", "asset", 0), list_rows("shares")
    versions = words.contracts.fetch_versions()
    return Coop(
        KIND,
        tuple([Currency(int(row["asset"]), str(row["symbol"]), int(row["decimals"])) for row in assets]),
        share_price=int(classes[0]["par"]) if classes else 0,
        funds=number("fund"),
        share_classes=number("shares"),
        votes=number("vote"),
        find_address=partial(_find_address, words.home),
        name_of=partial(_name_address, words.home),
        find_existing=lambda form, name: _find_existing(form, name, list_rows(form), words),
        list_existing=lambda form: tuple(number(form)),
        registry=words.contracts.load_registry(),
        has_controls=CONTROLS_ID in versions,
        savings=number("savings"),
        versions=tuple(sorted(versions.items())),
    )


def list_existing(form: str, words: CallParser) -> list[Row]:
    """List what the co-op has of a form, as the chain answers it."""
    listed = LISTS[form]
    if form == "charge":
        return list_charges(words.client)
    if listed.is_paged:
        return query_all(words.client, listed.query, listed.key, 0 if form == "fund" else None)
    rows: list[Row] = words.client.call(listed.query)["value"]
    return rows


def _find_existing(form: str, wanted: str, rows: list[Row], words: CallParser) -> Existing | None:
    """Return what the co-op has of a form by name or number; None: nothing of that name."""
    if form in LISTS:
        key = LISTS[form].key
        same = [row for row in rows if wanted.casefold() in (str(row["name"]).casefold(), str(row[key]))]
        if not same:
            return None
        # A product that was replaced has the name of the new one, and is closed.
        row = max(same, key=lambda row: (row.get("isOpen", True), row[key]))
        return _read(form, int(row[key]), str(row["name"]), {**row, **_find_rest(form, row, words)}, words)
    query = _SINGLE.get(form)
    found = None if query is None else query(words, wanted)
    return (
        None if found is None else _read(form, 0, "" if FORMS[form].known_by == "" else wanted, found, words)
    )


def _find_rest(form: str, row: Row, words: CallParser) -> Row:
    """Return what the list of a form does not say."""
    if form == "savings":
        return {"rates": run_query(words.client, "savings_rates", product=row["product"])[0]["rates"]}
    if form == "loan" and words.contracts.fetch_versions().get(LENDING, 1) >= OPTIONS_VERSION:
        options: Row = run_query(words.client, "lending_options", product=row["product"])
        return options
    if form == "vote":
        rest: Row = run_query(words.client, "voting_policy", type=row["type"])
        return rest
    return {}


def _read(form: str, number: int, name: str, row: Row, words: CallParser) -> Existing:
    """Return a row of the chain as the arguments that would make it."""
    is_extended = any(key.off is not None and camel(key.fields[0]) in row for key in FORMS[form].keys)
    called = FORMS[form].extended_by if is_extended else FORMS[form].method
    method, hrp = find_method(called, words.contracts).method, words.home.chain().hrp
    values = [kind_value(f.kind, row[camel(f.name)], hrp, f.name) for f in method.arguments]
    return Existing(number, name, tuple(values))


def _fetch_office(words: CallParser, name: str) -> Row | None:
    row = words.client.call("members_role", role=name)["value"]
    return None if row is None else {**row, "role": name}


def _fetch_cashier(words: CallParser, name: str) -> Row | None:
    asset, hrp = words.asset().number, words.home.chain().hrp
    cashier = format_address(words.home.find_address(name), hrp)
    row = words.client.call("assets_cashier", cashier=cashier, asset=asset)["value"]
    return None if row is None else {**row, "cashier": cashier, "asset": asset}


def _fetch_payments(words: CallParser, _: str) -> Row | None:
    asset = words.asset().number
    row = words.client.call("treasury_tiers", asset=asset)["value"]
    return None if row is None else {**row, "asset": asset}


def _fetch_ballot(words: CallParser, name: str) -> Row | None:
    found = _find_existing("vote", name, list_existing("vote", words), words)
    if found is None:
        return None
    row = words.client.call("voting_secrecy", type=found.number)["value"]
    kind = BallotKind.NAMED if row is None else BallotKind.SECRET
    return {"type": found.number, "ballot": int(kind), "clerks": row["clerks"] if row else ""}


def _fetch_dormancy(words: CallParser, _: str) -> Row | None:
    if words.contracts.fetch_versions().get(MEMBERS, 1) < DORMANCY_VERSION:
        return None
    rule: Row = run_query(words.client, "members_dormancyRule")
    return rule


_SINGLE: Final[dict[str, Callable[[CallParser, str], Row | None]]] = {
    "office": _fetch_office,
    "ballot": _fetch_ballot,
    "cashier": _fetch_cashier,
    "payments": _fetch_payments,
    "admission": lambda words, _: words.client.call("members_rules")["value"],
    "dormancy": _fetch_dormancy,
    "security": lambda words, _: words.client.call("security_limits")["value"],
}
"""Queries of what a co-op has once, or for each name."""


def _find_address(home: Profile, name: str) -> Address:
    try:
        return home.find_address(name)
    except Failure as nobody:
        raise ValueError(_("a contact or an address: {what}", what=nobody.what)) from None


def _name_address(home: Profile, address: Address) -> str:
    """Return a contact's name, or the whole address, which can be read again."""
    text = home.format_address(address)
    return next((name for name, known in home.contacts().items() if known == text), text)
