"""The summary of a founding in words that a treasurer understands, before anything is made."""

from typing import Any

from node.backoffice.founding import sections
from node.backoffice.founding.genesis import Founding
from node.backoffice.founding.plan import Plan
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.sections import VERSIONS
from node.backoffice.founding.texts import KINDS, tr
from node.backoffice.terms.form import Terms, write_terms
from node.backoffice.terms.notation import Money
from node.backoffice.terms.products import LOAN, SAVINGS
from node.common.amounts import format_amount
from node.common.toml_file import TomlFile
from protocol.chain.validators import EngineKind
from protocol.contracts.lending.product_records import Product
from protocol.contracts.lending.records import ID as LENDING
from protocol.contracts.lending.terms import compute_fee, make_rows
from protocol.money import compute_day
from protocol.types import Seconds
from protocol.vm.records import from_value

EXAMPLE_SHARES = 20
"""The example of a loan is so many shares, in so many instalments, as far as the product allows it."""
EXAMPLE_ROWS = 12


def describe_founding(founding: Founding, language: str) -> list[str]:
    """Say in words what will be founded, a line for each thing."""
    plan = founding.plan
    table = plan.file.table
    shares, cash = table["shares"], table["cashiers"]
    lines = [tr(language, "begins", plan.name, _format_time(plan, language), _format_place(plan))]
    lines += [tr(language, "trial")] if plan.trial else []
    lines += [_describe_operators(founding, language), _describe_board(plan, language)]
    counts = [f"{shares[name]:,}" for name in ("least", "most")]
    lines.append(tr(language, "shares", *counts, shares["price"]))
    entry_fee = table["admission"]["entry_fee"]
    if any(Money().read(entry_fee, plan.coop)):
        lines.append(tr(language, "entry_fee", entry_fee))
    for terms in founding.products:
        if terms.form is SAVINGS:
            written = write_terms(SAVINGS, terms.arguments, plan.coop)
            lines.append(tr(language, "savings", written["name"], _format_rate(written["rate"], language)))
        elif terms.form is LOAN:
            lines.append(_describe_loan(plan, terms, language))
    limits = [cash[name] for name in ("most_cash", "most_in_a_day", "second_person_above")]
    lines.append(tr(language, "cashiers", *limits))
    kind = KINDS[plan.kind][language == "zh"]
    return lines + [tr(language, "unusual", kind, *one) for one in list_unusual(plan)]


def list_unusual(plan: Plan) -> list[tuple[str, str, str]]:
    """List what differs from the usual values of this kind: key, what stands there, what is usual.

    Products are left out: they are described one by one.
    """
    found = []
    usual_file = TomlFile(
        "", format_founding({**_select_asked(plan), "shares": {"price": plan.file.table["shares"]["price"]}})
    )
    for section in (*[one.name for one in sections.OWN], *sections.TABLES):
        usual = usual_file.table[section]
        for key, value in plan.file.table[section].items():
            if key in usual and usual[key] != value:
                found.append((f"{section}.{key}", str(value), str(usual[key])))
    return found


def _select_asked(plan: Plan) -> dict[str, Any]:
    """Return what has no usual value."""
    table = plan.file.table
    asked = {"kind": table["kind"], "currency": table["currency"], "board": table["board"]}
    return {**asked, "operators": table["operators"], "calendar": table["calendar"]}


def _describe_operators(founding: Founding, language: str) -> str:
    record = founding.genesis.epoch
    names, count = ", ".join(founding.plan.operators.validators), len(record.validators)
    if count == 1:
        return tr(language, "one_operator", names)
    spare = count - record.quorum
    lying = (
        tr(language, "may_lie", (count - 1) // 3)
        if record.engine is EngineKind.BFT
        else tr(language, "none_may_lie")
    )
    return (
        tr(language, "operators", count, names, record.quorum, spare)
        + (" " if language != "zh" else "")
        + lying
    )


def _describe_board(plan: Plan, language: str) -> str:
    names = plan.board.members
    if len(names) == 1:
        return tr(language, "one_on_board", names[0])
    return tr(language, "board", len(names), plan.board.threshold, ", ".join(names))


def _describe_loan(plan: Plan, terms: Terms, language: str) -> str:
    """Say what a borrower pays, by the schedule that the contract itself will make."""
    product = from_value(Product, terms.arguments)
    principal = min(max(EXAMPLE_SHARES * plan.coop.share_price, product.principal_min), product.principal_max)
    count = min(max(EXAMPLE_ROWS, product.rows_min), product.rows_max)
    day = compute_day(Seconds(int(plan.begins.timestamp())), plan.utc_offset_seconds)
    rows = make_rows(product, principal, count, day, dict(VERSIONS)[LENDING])
    sums = (sum([row.interest for row in rows]), compute_fee(product, principal))
    ends = [row.principal + row.interest for row in (rows[0], rows[-1])]
    shown: list[Any] = [
        format_amount(minor, plan.coop.currency.decimals) for minor in (principal, *sums, *ends)
    ]
    return tr(language, "loan", shown[0], count, product.name, *shown[1:])


def _format_rate(rate: Any, language: str) -> str:
    """Write a rate, or the first and the last one of those that follow the balance."""
    ends = [rate] if isinstance(rate, str) else [*rate.values()][:: max(len(rate) - 1, 1)]
    return " – ".join(ends) if language != "zh" else "至".join(ends).replace(" ", "")


def _format_time(plan: Plan, language: str) -> str:
    begins = plan.begins
    if language == "zh":
        return f"{begins.year}年{begins.month}月{begins.day}日 {begins:%H:%M}"
    months = "January February March April May June July August September October November December"
    return f"{begins.day} {months.split()[begins.month - 1]} {begins.year}, {begins:%H:%M}"


def _format_place(plan: Plan) -> str:
    return plan.calendar.zone.rpartition("/")[2].replace("_", " ")
