"""The accounts of a trial balance, each with its class; and the funds and budget lines beside it."""

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from node.backoffice.importer.parsing.account_classes import AccountClasses
from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.product_names import choose_product, read_products
from node.backoffice.importer.parsing.table_rows import SortedRows, compare_totals
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldAccount, OldBudgetLine
from node.client.exports.class_names import CLASS_NAMES
from node.common.i18n.message import Message, _
from node.common.spreadsheets.numbers import split_number
from node.common.spreadsheets.sheets import get_cell
from protocol.contracts.ledger.chart import Chart

UNCLASSED: Final = 0
"""The class of an account while it is asked for."""

_CREDIT: Final = re.compile(r"(?i)c|贷")
_NOT_OFFERED: Final = (
    Chart.ESCROW,
    Chart.DUE_TO_MEMBERS,
    Chart.UNEARNED_FEES,
    Chart.OPENING_BALANCE,
    Chart.PENALTY_INCOME,
    Chart.RECOVERIES,
    Chart.INCOME_CLOSED,
    Chart.COST_CLOSED,
    Chart.GUARANTEES,
    Chart.GUARANTEES_CONTRA,
)
_CLASS_NAMES: Final = {number: name for number, name in CLASS_NAMES.items() if number not in _NOT_OFFERED}


@dataclass(slots=True)
class _Line:
    """A row of a trial balance, with the rows that stand under it by code or indent."""

    at: int
    code: str
    name: str
    indent: int
    balance: int
    above: list[str] = field(default_factory=list)
    below: list["_Line"] = field(default_factory=list)
    sum_below: int = 0
    is_sum: bool = False

    def add_up(self) -> None:
        self.sum_below = sum(one.sum_below + (0 if one.is_sum else one.balance) for one in self.below)


def name_class(ledger_class: int) -> Message:
    """Return what a class holds."""
    return _CLASS_NAMES.get(ledger_class, _("not known yet"))


def read_accounts(table: Table, rows: SortedRows) -> list[OldAccount]:
    """Return the accounts of a trial balance, without those that only hold the sum of others."""
    inquiry, name_column = table.inquiry, table.find("account.name")
    raw = [str(get_cell(row, name_column.index) or "") if name_column else "" for row in table.rows]
    codes, names, balances = (
        table.texts(table.find("account.code")),
        table.texts(name_column),
        _read_balances(table),
    )
    lines = [
        _Line(at, codes[at], names[at], _measure_indent(raw[at]), balances[at]) for at in range(len(raw))
    ]
    _link(lines, rows)
    _find_sums(table, lines)
    parents = [line.at for line in lines if line.is_sum]
    if parents:
        text = _("sum of the accounts below")
        inquiry.skip("sum of the accounts below", table.place(None, *parents), text)
    compare_totals(table, rows, parents)
    classes, types = (
        AccountClasses(inquiry.vocabulary, inquiry.given),
        table.texts(table.find("account.type")),
    )
    seen: Counter[str] = Counter()
    accounts, suffix = [], _find_suffix([line.name for line in lines if not line.below])
    for line in lines:
        above = [one.removesuffix(suffix) for one in (types[line.at], *line.above) if one]
        ledger_class = classes.find(line.name.removesuffix(suffix), line.balance, above)
        if not line.is_sum and (line.balance or ledger_class):
            seen[code := line.code or line.name] += 1
            code = code if seen[code] == 1 else f"{code} ({seen[code]})"
            accounts.append(_settle_class(table, line, code, ledger_class))
    return accounts


def read_funds(table: Table) -> Counter[str]:
    """Return the balances of a table of funds."""
    amounts, funds = table.amounts(table.find("fund.balance")), Counter[str]()
    names = read_products(
        table, "fund.name", "fund.balance", table.inquiry.given.funds, [*map(bool, amounts)]
    )
    for name, amount in zip(names, amounts, strict=True):
        if name:
            funds[name] += amount or 0
    return funds


def read_budget(table: Table) -> list[OldBudgetLine]:
    """Return the lines of the running year's budget."""
    amounts, spent = table.amounts(table.find("line.amount")), table.amounts(table.find("line.spent"))
    texts = table.texts(table.find("fund.name"))
    is_named = [bool(text) or not at for at, text in enumerate(texts)]
    named = read_products(table, "fund.name", "line.amount", table.inquiry.given.funds, is_named)
    lines, fund = [], ""
    for at, name in enumerate(table.texts(table.find("line.name"))):
        fund = named[at] or fund  # Often only its first line names a fund.
        lines.append(OldBudgetLine(fund, name, amounts[at] or 0, spent[at] or 0))
        if not 0 <= lines[-1].spent <= lines[-1].amount and at not in table.faulty:
            text = _("spending exceeds the budget, or an amount is negative")
            table.inquiry.refuse("line.over", table.place(table.find("line.spent"), at), text)
    return lines


def _read_balances(table: Table) -> list[int]:
    """Return debits less credits; beside an opening balance they are movements, and the balance counts."""
    debit, credit, balance = (table.find(f"account.{name}") for name in ("debit", "credit", "balance"))
    is_closing = debit is not None and re.match("(?i)closing|期末", debit.heading) is not None
    if balance and not is_closing and (not (debit and credit) or table.find("account.earlier")):
        sides, written = table.texts(table.find("account.side")), map(split_number, table.texts(balance))
        return [
            (amount or 0) * (-1 if _CREDIT.match(side) and not (number and number.has_side) else 1)
            for amount, side, number in zip(table.amounts(balance), sides, written, strict=True)
        ]
    balances = [
        (one or 0) - (other or 0)
        for one, other in zip(table.amounts(debit), table.amounts(credit), strict=True)
    ]
    for at, amount in enumerate(table.amounts(balance)):
        if balance and amount is not None and abs(amount) != abs(balances[at]) and at not in table.faulty:
            text = _("the adjacent debit and credit net to {sum}", sum=table.inquiry.money(balances[at]))
            table.refuse_cell("sum.differs", balance, at, text)
    return balances


def _find_suffix(names: list[str]) -> str:
    """Return the short name of the company, as in "Cash - LH", that some systems add to every account."""
    ends = {"".join(name.rpartition(" - ")[1:]) for name in names}
    return ends.pop() if len(ends) == 1 and len(names) > 2 and min(ends).startswith(" - ") else ""


def _measure_indent(text: str) -> int:
    return len(text) - len(text.lstrip())


def _link(lines: list[_Line], rows: SortedRows) -> None:
    """Put each line under its heading, and under the line that begins its code or is less indented."""
    headings, ends = dict(rows.headings), set(rows.totals.values())
    stack: list[_Line] = []
    section: list[str] = []
    for line in lines:
        if line.at in headings or line.at in ends:
            section = [headings[line.at].strip()] if line.at in headings else []
        while stack and not _is_under(line, stack[-1]):
            stack.pop()
        if stack:
            stack[-1].below.append(line)
        line.above = [*(one.name for one in reversed(stack)), *section]
        stack = [*stack[-20:], line]


def _is_under(line: _Line, other: _Line) -> bool:
    if other.code and line.code.startswith(other.code) and line.code != other.code and len(other.code) > 2:
        return True
    return line.indent > other.indent


def _find_sums(table: Table, lines: list[_Line]) -> None:
    """Mark the accounts that hold the sum of those below them."""
    for line in reversed(lines):
        line.add_up()
        line.is_sum = bool(line.below) and line.balance in (0, line.sum_below)
    _find_round_sums(lines)
    doubtful = [line for line in lines if line.below and not line.is_sum]
    rest = _sum_accounts(lines)
    if not doubtful or abs(rest) <= abs(rest - sum(line.balance for line in doubtful)):
        return  # They have balances of their own, beside those of their parts.
    column = table.find("account.name") or table.find("account.code")
    for line in reversed([line for line in lines if line.below]):
        line.add_up()
        line.is_sum = True
        if line.balance not in (0, line.sum_below) and "accounts" not in table.inquiry.unsure:
            money = table.inquiry.money
            text = _(
                "it shows {total}, but the accounts below it total {rows}",
                total=money(line.balance),
                rows=money(line.sum_below),
            )
            table.inquiry.refuse("sum.differs", table.place(column, line.at), text, line.name)


def _find_round_sums(lines: list[_Line]) -> None:
    """Mark an account such as 1000 that has the sum of several after it, such as 1010 and 1020."""
    before, marked = _sum_accounts(lines), []
    for line in reversed(lines):
        stem = line.code.rstrip("0")
        if line.below or stem == line.code or not stem:
            continue
        end = line.at + 1
        while end < len(lines) and lines[end].code.startswith(stem) and lines[end].code != line.code:
            end += 1
        parts = [one for one in lines[line.at + 1 : end] if not one.is_sum]
        if len(parts) > 1 and line.balance and line.balance == sum(one.balance for one in parts):
            line.is_sum = True
            marked.append((line, parts))
    for line, parts in marked:
        line.is_sum = before != 0  # Where the accounts balance with it, it has that sum by chance.
        for one in parts if line.is_sum else ():
            one.above.append(line.name)


def _sum_accounts(lines: list[_Line]) -> int:
    return sum(line.balance for line in lines if not line.is_sum)


def _settle_class(table: Table, line: _Line, code: str, ledger_class: int | None) -> OldAccount:
    inquiry = table.inquiry
    place = table.place(table.find("account.name") or table.find("account.code"), line.at)
    text = _(
        "which general ledger account does this account (balance {balance}) map to?",
        balance=inquiry.money(line.balance),
    )
    choices = [Choice(str(number), name) for number, name in _CLASS_NAMES.items()]
    finding = Finding(
        "account.class", place, text, line.name or code, {"name": line.name, "balance": line.balance}
    )
    # An answer also overrules a name that is understood.
    answer = (inquiry.recall if ledger_class else inquiry.ask)(finding, choices, (line.code, line.name))
    ledger_class = int(str(answer or ledger_class or UNCLASSED))
    fund = ""
    if ledger_class == Chart.FUNDS and line.balance:
        reserve = Choice("reserve", name_class(Chart.RESERVES))
        fund = (
            choose_product(inquiry, place, line.name, inquiry.given.funds, is_alone=False, extra=[reserve])
            or ""
        )
        if fund == reserve.value:
            ledger_class, fund = Chart.RESERVES, ""
    return OldAccount(code, line.name, ledger_class, line.balance, fund)


def check_balanced(tables: Sequence[Table], accounts: Sequence[OldAccount]) -> None:
    """Refuse a trial balance whose debits are not its credits."""
    inquiry = tables[0].inquiry
    debit = sum(account.balance for account in accounts if account.balance > 0)
    credit = debit - sum(account.balance for account in accounts)
    if debit != credit and "accounts" not in inquiry.unsure:
        text = _(
            "debits are {debit}, credits {credit}: they differ by {difference}",
            debit=inquiry.money(debit),
            credit=inquiry.money(credit),
            difference=inquiry.money(abs(debit - credit)),
        )
        inquiry.refuse(
            "books.unbalanced",
            tables[0].sheet.place(),
            text,
            debit=debit,
            credit=credit,
            difference=debit - credit,
        )
