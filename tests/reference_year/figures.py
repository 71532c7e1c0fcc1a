"""Takes the closing figures of a reference year from the back office's reports."""

from collections import Counter
from decimal import Decimal
from itertools import dropwhile, takewhile

from node.backoffice.accounting.formats import TABLES
from node.backoffice.accounting.source import Options, open_source
from node.common.i18n.message import Translator
from node.common.journal.model import Days
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import LOANS, STATES
from protocol.contracts.surplus.records import PLANS, PlanState
from tests.reference_year.office import ASSET

_MEMORANDA = 9000
_NAMED = "of it: "
_BALANCES = {"current": "free_balance", "savings": "savings", "shares": "shares", "loan_principal": "loans"}


def sum_penalties(office):
    """Return the penalties that have been paid on each member's loans."""
    view, paid = office.view, Counter()
    for key, stored in STATES.scan(view):
        paid[LOANS.get(view, LOANS.key(*STATES.parts(key))).member] += stored.state.penalty_paid
    return paid


def read_figures(office, year, penalties):
    """Return the figures in the shape of expected.json."""
    period = office.ask("treasury", "year", ASSET, year)
    days, options = Days(period.first_day, period.last_day), Options(find_name=lambda _: "")

    def write(minor):
        return str(Decimal(minor).scaleb(-office.facts.currency.decimals))

    def report(name):
        with open_source(office.chain.store, Translator("en"), lambda _: days, options) as source:
            table = TABLES[name](source)
            return [dict(zip([one.key for one in table.columns], row, strict=True)) for row in table.rows]

    is_paid = any(plan.state == PlanState.PAID for _, plan in PLANS.scan(office.view))
    dividends = {row["member"]: row["paid"].minor for row in (report("plan") if is_paid else ())}
    balances = {row["member"]: row for row in report("balances")}

    def read_member(number):
        held = {
            key: balances[number][column].minor for key, column in _BALANCES.items() if number in balances
        }
        held |= {"penalties_paid": penalties[number], "dividend": dividends.get(number, 0)}
        return {key: write(amount) for key, amount in held.items()}

    accounts = [row for row in report("trial-balance") if row["class"] and row["class"] < _MEMORANDA]
    return {
        "trial_balance": {str(row["class"]): write(row["closing"].minor) for row in accounts},
        "expenses": {name: write(amount) for name, amount in _list_expenses(report("results"))},
        "result": write(period.closed_with or 0),
        "members": {name: read_member(number) for name, number in office.number.items()},
    }


def _list_expenses(rows):
    below = list(dropwhile(lambda row: row["class"] != Chart.EXPENSES, rows))[1:]
    named = takewhile(lambda row: row["name"].startswith(_NAMED), below)
    return [(row["name"].removeprefix(_NAMED), row["amount"].minor) for row in named]
