"""Existing records of any size, with everything that the parser can find in files."""

import csv
from collections import Counter
from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path

from node.backoffice.importer.source_data import (
    ImportOptions,
    OldAccount,
    OldDeposit,
    OldGuarantee,
    OldLoan,
    OldMember,
    OldRow,
    SourceData,
)

CUT_OVER = date(2026, 11, 30)
GIVEN = ImportOptions(CUT_OVER, "KES", 2, 50_000, ("Regular Savings",), ("Normal Loan",), ("Education",))
NAMES = {
    1010: "Cash at bank",
    1110: "Loans to members",
    1120: "Interest receivable on loans",
    2020: "Members deposits",
    3010: "Share capital",
    3050: "Retained earnings",
}


def invent_member(number: int, **changes) -> OldMember:
    deposits = (OldDeposit("Regular Savings", 1_000_000 + number),)
    joined = date(2012, 1, 1) + timedelta(number % 4_000)
    member = OldMember(
        f"M-{number:04}",
        f"Zawadi Kisheto{number}",
        joined,
        national_number=f"99{number:07}",
        shares=5,
        deposits=deposits,
    )
    return replace(member, **changes)


def invent_loan(number: int, member: str, rows: int = 18, **changes) -> OldLoan:
    """Return a loan whose first open row fell due two weeks before the cut-over."""
    due = [date(2026 + (10 + n) // 12, (10 + n) % 12 + 1, 15) for n in range(rows)]
    schedule = tuple(OldRow(day, 100_000, 1_000 * (rows - n)) for n, day in enumerate(due))
    loan = OldLoan(
        f"LN/{number}", member, "Normal Loan", 100_000 * (rows + 6), date(2026, 4, 15), 120_000, schedule
    )
    return replace(loan, **changes)


def balance_books(members, loans=(), accounts=(), given=GIVEN) -> SourceData:
    """Add the accounts that the rows sum to, cash for all of it, and a surplus that takes the rest."""
    totals = Counter()
    for member in members:
        totals[3010] -= member.shares * given.share_par
        totals[3010] -= member.share_instalment
        totals[2010] -= member.free_balance
        totals[2020] -= sum(deposit.balance for deposit in member.deposits)
        totals[2060] -= sum(deposit.interest for deposit in member.deposits)
    totals[1010] = -totals.total()
    for loan in loans:
        if not loan.is_charged_off:
            totals[1110] += sum(row.principal - row.principal_paid for row in loan.rows)
            totals[1120] += sum(
                row.interest - row.interest_paid for row in loan.rows if row.due <= given.cut_over
            )
            totals[1130] += loan.penalties
            totals[2040] -= loan.advance
    totals[3050] = -totals.total() - sum(account.balance for account in accounts)
    summed = [OldAccount(str(number), f"class {number}", number, total) for number, total in totals.items()]
    return SourceData(given, tuple(members), tuple(loans), (*summed, *accounts))


def invent_books(count: int) -> SourceData:
    """Return books in which every fourth member has a loan, for which the next one stands."""
    members = [invent_member(number) for number in range(1, count + 1)]
    loans = [
        invent_loan(at, members[at].number, 11, guarantees=(OldGuarantee(members[at + 1].number, 300_000),))
        for at in range(0, count - 1, 4)
    ]
    return balance_books(members, loans)


def write_files(books: SourceData, folder: Path) -> None:
    """Write what `invent_books` returns as the CSV files of a treasurer."""

    def write(name, headings, rows):
        with (folder / f"{name}.csv").open("w", newline="") as file:
            csv.writer(file).writerows([[f"As at {CUT_OVER}"], headings.split(","), *rows])

    def money(amount):
        return f"{amount // 100}.{amount % 100:02}"

    folder.mkdir()
    write(
        "members",
        "Member No,Name,National ID,Date Joined,No of Shares,Regular Savings",
        [
            (m.number, m.name, m.national_number, m.joined, m.shares, money(m.deposits[0].balance))
            for m in books.members
        ],
    )
    write(
        "loans",
        "Loan No,Member No,Loan Type,Amount Granted,Date Granted,Interest % pa,Principal Balance,"
        "Interest Due,Guarantor,Amount Guaranteed",
        [
            (
                *(loan.number, loan.member, loan.product, money(loan.granted), loan.start, 12),
                *(money(sum(row.principal for row in loan.rows)), money(loan.rows[0].interest)),
                *(loan.guarantees[0].guarantor, money(loan.guarantees[0].amount)),
            )
            for loan in books.loans
        ],
    )
    write(
        "instalments",
        "Loan No,Due Date,Principal,Interest",
        [
            (loan.number, row.due, money(row.principal), money(row.interest))
            for loan in books.loans
            for row in loan.rows
        ],
    )
    write(
        "trial balance",
        "GL Code,Account Name,Debit,Credit",
        [
            (one.code, NAMES[one.ledger_class], money(max(one.balance, 0)), money(max(-one.balance, 0)))
            for one in books.accounts
            if one.balance
        ],
    )
