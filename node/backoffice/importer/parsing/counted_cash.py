"""Books without a trial balance: make one from the rows, the cash that was counted, and the funds."""

from collections import Counter
from collections.abc import Mapping
from typing import Final

from node.backoffice.importer.parsing.account_classes import AccountClasses
from node.backoffice.importer.parsing.answers_file import CONFIRM
from node.backoffice.importer.parsing.controls import TOTALS, Amounts
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.product_names import match_name
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.table_rows import SortedRows
from node.backoffice.importer.parsing.trial_balance import name_class
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldAccount
from node.common.i18n.message import _
from node.common.spreadsheets.cell_refs import CellRef
from node.common.spreadsheets.sheets import name_cell
from protocol.contracts.ledger.chart import Chart

_MONEY: Final = {"cash": Chart.CASH, "bank": Chart.BANK}
_FUND: Final = "fund:"


def make_trial_balance(
    inquiry: Findings, tables: Mapping[Table, SortedRows], amounts: Amounts, funds: Mapping[str, int]
) -> list[OldAccount]:
    """Ask for cash and funds; return the accounts that follow, or none while that is open.

    Args:
        funds: balances that a table of funds gives.
    """
    place, counted = _find_counted(inquiry, tables)
    suggested = {name: counted[name] for name in _MONEY}
    suggested |= {
        _FUND + name: funds.get(name, counted[_FUND + name]) for name in (*inquiry.given.funds, *funds)
    }
    surplus, money = -_list_accounts(amounts, suggested)[-1].balance, inquiry.money
    text = _(
        "there is no trial balance. With cash of {cash}, {bank} at the bank and funds of {funds}, the "
        "surplus is {surplus}. Are these amounts correct?",
        cash=money(suggested["cash"]),
        bank=money(suggested["bank"]),
        funds=money(sum(amount for name, amount in suggested.items() if name not in _MONEY)),
        surplus=money(surplus),
    )
    finding = Finding("books.missing", place, text, facts={"surplus": surplus})
    choices = [Choice(CONFIRM, _("these amounts are correct"))]
    answer = inquiry.ask(finding, choices, (suggested, surplus, inquiry.given.cut_over), amounts=suggested)
    if not isinstance(answer, dict):
        return []
    accounts = _list_accounts(amounts, answer)
    text = _(
        "the trial balance was built from your answer; its surplus is {surplus}",
        surplus=money(-accounts[-1].balance),
    )
    inquiry.note("books.made_up", place, text, surplus=-accounts[-1].balance)
    return accounts


def name_amount(name: str) -> str:
    """Say what one of the amounts is that are asked for."""
    return name_class(_MONEY[name]) if name in _MONEY else name.removeprefix(_FUND)


def _find_counted(inquiry: Findings, tables: Mapping[Table, SortedRows]) -> tuple[CellRef, Counter[str]]:
    """Return the cash, bank and funds that stand below the tables, and where."""
    classes, names = (
        AccountClasses(inquiry.vocabulary, inquiry.given),
        {number: name for name, number in _MONEY.items()},
    )
    place, counted = CellRef(), Counter[str]()
    for table, rows in tables.items():
        cells = []
        for number, label, index in rows.remarks:
            amount, fund = table.read_lone_amount(number, index), match_name(label, inquiry.given.funds)
            keys = [*filter(None, (names.get(classes.find_money(label) or 0), fund and _FUND + fund))]
            if keys and amount is not None and amount >= 0:
                counted.update(dict.fromkeys(keys, amount))
                cells.append(name_cell(index, number))
        if cells and not place.cells:
            place = CellRef(table.sheet.file, table.sheet.name, tuple(cells))
    return place, counted


def _list_accounts(amounts: Amounts, said: Mapping[str, int]) -> list[OldAccount]:
    """Return the accounts by their class; the surplus is the last, and takes what is left."""
    balances = {number: said.get(name, 0) for name, number in _MONEY.items()}
    balances |= {total.classes[0]: total.sign * sum(amounts[of].values()) for of, total in TOTALS.items()}
    balances[Chart.OTHER_CLAIMS] = sum(amounts["savings.owed"].values())
    accounts = [
        OldAccount(str(one), str(name_class(one)), one, balance)
        for one, balance in sorted(balances.items())
        if balance
    ]
    funds = [
        (name.removeprefix(_FUND), amount) for name, amount in said.items() if name not in _MONEY and amount
    ]
    for count, (name, amount) in enumerate(funds, 1):
        accounts.append(
            OldAccount(
                f"{Chart.FUNDS}-{count}" if count > 1 else str(Chart.FUNDS), name, Chart.FUNDS, -amount, name
            )
        )
    rest = -sum(account.balance for account in accounts)
    return [*accounts, OldAccount(str(Chart.SURPLUS), str(name_class(Chart.SURPLUS)), Chart.SURPLUS, rest)]
