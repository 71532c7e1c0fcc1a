"""Control totals: the rows of members and loans against the accounts that a contract will keep."""

import re
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.findings import Choice, Finding
from node.backoffice.importer.parsing.loans import Loan
from node.backoffice.importer.parsing.member_list import Person
from node.backoffice.importer.parsing.questions import Findings
from node.backoffice.importer.parsing.result import Control
from node.backoffice.importer.parsing.trial_balance import UNCLASSED
from node.backoffice.importer.parsing.typed_table import Table
from node.backoffice.importer.source_data import OldAccount
from node.common.i18n.message import Message, _, join_messages
from node.common.spreadsheets.cell_refs import CellRef, list_some, printable
from protocol.contracts.ledger.chart import Chart
from protocol.params import AMOUNT_MAX

Amounts = Mapping[str, Mapping[str, int]]
"""For each total, the amounts that make it by the number of their member or loan."""


class Total(NamedTuple):
    """What a control total compares; `sign` is that of its accounts."""

    classes: tuple[int, ...]
    sign: int
    label: Message


TOTALS: Final = {
    "shares": Total((Chart.SHARE_CAPITAL,), -1, _("shares")),
    "savings": Total((Chart.SAVINGS, Chart.TERM_DEPOSITS), -1, _("savings")),
    "savings.interest": Total((Chart.INTEREST_PAYABLE,), -1, _("savings, interest")),
    "savings.free": Total((Chart.FREE_BALANCE,), -1, _("current accounts")),
    "loans.principal": Total((Chart.LOANS,), 1, _("loans, principal")),
    "loans.interest": Total((Chart.INTEREST_RECEIVABLE,), 1, _("loans, interest")),
    "loans.penalties": Total((Chart.PENALTIES_RECEIVABLE,), 1, _("loans, penalties")),
}
_OPEN_ACCOUNTS: Final = 12
"""So many accounts without a class are tried as the cause of a difference."""


def list_amounts(people: Sequence[Person], loans: Sequence[Loan], share_par: int) -> Amounts:
    """Return what each member and each loan adds to each total."""

    def by_member(amount: Callable[[Person], int]) -> dict[str, int]:
        amounts: Counter[str] = Counter()
        for person in people:
            if one := amount(person):
                amounts[person.number] += one
        return amounts

    booked = [loan for loan in loans if loan.line.status != "charged_off"]
    return {
        "shares": by_member(lambda one: one.shares * share_par + one.share_instalment),
        "savings": by_member(lambda one: one.savings),
        "savings.interest": by_member(lambda one: sum(deposit.interest for deposit in one.deposits)),
        "savings.free": by_member(lambda one: one.free_balance),
        "savings.owed": by_member(lambda one: one.owed),
        "loans.principal": {loan.line.number: loan.principal for loan in booked},
        "loans.interest": {loan.line.number: loan.interest for loan in booked},
        "loans.penalties": {loan.line.number: loan.line.penalty or 0 for loan in booked},
    }


def check_sizes(inquiry: Findings, amounts: Amounts, accounts: Sequence[OldAccount]) -> None:
    """Refuse sums that no account can hold."""
    sums = [*(sum(rows.values()) for rows in amounts.values()), sum(max(one.balance, 0) for one in accounts)]
    if max(sums) > AMOUNT_MAX:
        text = _("the total of the amounts is more than the ledger can hold")
        inquiry.refuse("books.size", CellRef(), text)


def move_owed(inquiry: Findings, amounts: Amounts, accounts: list[OldAccount]) -> None:
    """Where the old books took savings below zero off the others, make them claims, as the rows are."""
    owed, savings = sum(amounts["savings.owed"].values()), sum(amounts["savings"].values())
    kept = [at for at, account in enumerate(accounts) if account.ledger_class in TOTALS["savings"].classes]
    if not owed or "savings" in inquiry.unsure:
        return
    claims = sum(account.balance for account in accounts if account.ledger_class == Chart.OTHER_CLAIMS)
    if kept and (-sum(accounts[at].balance for at in kept) != savings or claims < owed):
        first = accounts[kept[0]]
        accounts[kept[0]] = first._replace(balance=first.balance - owed)
        accounts.append(OldAccount(f"{first.code} owed", first.name, Chart.OTHER_CLAIMS, owed))
        text = _(
            "{owed} of overdrawn savings is reclassified from savings to receivables, general ledger account "
            "1610",
            owed=inquiry.money(owed),
        )
        inquiry.note("balance.moved", CellRef(), text)


def compare_controls(inquiry: Findings, amounts: Amounts, accounts: Sequence[OldAccount]) -> list[Control]:
    """Return the control totals, and refuse each that differs for no reason that is known already."""
    open_sums = {0}
    unclassed = [account.balance for account in accounts if account.ledger_class == UNCLASSED]
    for balance in unclassed[:_OPEN_ACCOUNTS]:
        open_sums |= {one + balance for one in open_sums}
    controls = []
    for of, total in TOTALS.items():
        kept = [account for account in accounts if account.ledger_class in total.classes]
        rows, books = sum(amounts[of].values()), total.sign * sum(account.balance for account in kept)
        if of == "loans.interest" and rows and not kept and not unclassed and _is_cash_basis(inquiry, rows):
            continue
        if rows or books or of != "savings.free":
            controls.append(
                Control(of, total.classes[0], rows, books, tuple(account.code for account in kept))
            )
        is_explained = total.sign * (rows - books) in open_sums or len(unclassed) > _OPEN_ACCOUNTS
        is_unsure = (
            of.partition(".")[0] in inquiry.unsure
            or inquiry.is_undecided
            or (inquiry.has_gaps and rows < books)
        )
        if rows != books and not is_explained and not is_unsure:
            _refuse(inquiry, controls[-1], amounts[of])
    return controls


def _is_cash_basis(inquiry: Findings, interest: int) -> bool:
    """Ask about interest that loans owe and no account holds; return whether there is nothing to compare."""
    text = _(
        "the loans have {interest} of interest due, but no account records it; when did the previous system "
        "recognise interest?",
        interest=inquiry.money(interest),
    )
    choices = [
        Choice("paid", _("when it is paid; the interest remains owed")),
        Choice(
            "due",
            _("when it falls due, so an account is missing or is mapped to the wrong general ledger account"),
        ),
    ]
    return inquiry.ask(Finding("books.interest", CellRef(), text), choices, None) != "due"


def _list_hints(control: Control, amounts: Mapping[str, int]) -> list[Message]:
    """Return what often lies behind such a difference."""
    difference, hints = control.rows - control.books, []
    if exact := [number for number, amount in amounts.items() if amount == difference]:
        hints.append(_("{who} has exactly that amount (counted twice?)", who=list_some(exact)))
    if abs(difference) == 1:
        hints.append(_("a rounded cell"))
    elif control.rows == 2 * control.books:
        hints.append(_("the rows total twice as much (listed in two tables?)"))
    elif not control.rows:
        hints.append(
            _(
                "a missing file or column, or an account mapped to the wrong general ledger account "
                "(accounts.toml)"
            )
        )
    elif not control.accounts:
        hints.append(_("no account is mapped to this general ledger account (accounts.toml)"))
    elif difference % 9 == 0:
        hints.append(_("two transposed digits, since the difference is divisible by 9"))
    return hints


def _refuse(inquiry: Findings, control: Control, amounts: Mapping[str, int]) -> None:
    money, difference = inquiry.money, control.rows - control.books
    text = _(
        "{label}: the rows total {rows}, but the trial balance shows {books} (accounts {accounts}); "
        "difference {difference}",
        label=TOTALS[control.of].label,
        rows=money(control.rows),
        books=money(control.books),
        accounts=list_some([code for code in control.accounts if re.fullmatch(r"\S*\d", code)]) or "-",
        difference=money(difference),
    )
    if hints := _list_hints(control, amounts):
        text += _(". Possible causes: {hints}", hints=join_messages(hints, _("; ", "separator")))
    facts = {"class": control.ledger_class, "accounts": list(control.accounts)}
    inquiry.refuse(
        "control.differs",
        CellRef(),
        text,
        "",
        of=control.of,
        rows=control.rows,
        books=control.books,
        difference=difference,
        **facts,
    )


def compare_funds(
    inquiry: Findings, tables: Sequence[Table], listed: Mapping[str, int], accounts: Sequence[OldAccount]
) -> None:
    """Refuse a table of funds that the accounts contradict; tell where members paid in another sum."""
    money, books = inquiry.money, Counter[str]()
    for account in accounts:
        books[account.fund] -= account.balance
    is_sure = accounts and not inquiry.questions and "accounts" not in inquiry.unsure
    for name, balance in listed.items() if is_sure else ():
        if balance != books[name]:
            text = _(
                "fund {name}: its table shows {rows}, but the trial balance shows {books}",
                name=printable(name),
                rows=money(balance),
                books=money(books[name]),
            )
            facts = {
                "class": Chart.FUNDS,
                "rows": balance,
                "books": books[name],
                "difference": balance - books[name],
            }
            inquiry.refuse("control.differs", CellRef(), text, "", of="funds", **facts)
    for table in tables:
        for column in table.list_columns("fund.paid"):
            paid = sum(filter(None, table.amounts(column)))
            held = books[column.name] if column.name else sum(books[name] for name in books if name)
            if accounts and paid != held:
                text = _(
                    "members paid in {paid} and the fund holds {held}; the fund belongs to the co-op, not to "
                    "individual members",
                    paid=money(paid),
                    held=money(held),
                )
                inquiry.note("fund.differs", table.place_heading(column), text, column.heading)
