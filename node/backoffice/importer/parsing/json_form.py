"""A reading as JSON: amounts in minor units, debits above zero, days in ISO form."""

from collections import Counter
from datetime import date
from typing import Any, Final

from node.backoffice.importer.parsing.findings import Finding, Question
from node.backoffice.importer.parsing.loan_preview import LoanPreview, preview_loans, sum_future_interest
from node.backoffice.importer.parsing.result import ParseResult, TableRead
from node.backoffice.importer.source_data import ImportOptions, OldLoan, OldMember, OldStanding
from node.common.i18n.translation import translate

_ALWAYS_LISTS: Final = ("books.missing", "member.no_number", "guarantee.no_amount")
_OF_FILES: Final = ("value", "name", "heading", "accounts")
"""Facts that hold the content of cells."""


def to_json(
    reading: ParseResult, language: str = "en", *, private: bool = False, rows: bool = True
) -> dict[str, Any]:
    """Return a reading as plain data.

    Args:
        private: without names and the content of cells.
        rows: with each member and each loan.
    """

    def write(finding: Finding, key: str = "code") -> dict[str, Any]:
        return _write_finding(finding, key, language, private)

    form = {
        "outcome": reading.outcome.value,
        "given": _write_given(reading.given, reading.only),
        "tables": [_write_table(table) for table in reading.tables],
        "members": len(reading.members),
        "totals": dict(reading.totals),
        "controls": [
            {"of": one.of, "class": one.ledger_class, "rows": one.rows, "books": one.books}
            for one in reading.controls
        ],
        "questions": [write(one) for one in reading.questions],
        "answered": [write(one) for one in reading.answered],
        "optional": [write(one) for one in reading.optional],
        "problems": [write(one) for one in reading.problems],
        "notes": [write(one) for one in reading.notes],
        "skipped": [write(one, "why") for one in reading.skipped],
    }
    if texts := [table for table in reading.tables if table.encoding]:
        telling = next((table for table in texts if table.encoding != "utf-8"), texts[0])
        form |= {"encoding": telling.encoding, "separator": telling.separator}
    if previews := preview_loans(reading.loans, reading.given):
        form["future_interest"] = sum_future_interest(previews)
    if reading.accounts:
        form["trial_balance"] = _write_accounts(reading, private)
    if reading.budget_lines:
        form["budget_lines"] = [
            line._replace(name="")._asdict() if private else line._asdict() for line in reading.budget_lines
        ]
    if rows:
        form["rows"] = {member.number: _write_member(member, private) for member in reading.members}
        form["loans"] = {
            loan.number: _write_loan(loan, reading.given.cut_over, private) for loan in reading.loans
        }
        form["preview"] = list(map(_write_preview, previews))
    return form


def _write_preview(preview: LoanPreview) -> dict[str, Any]:
    days = {"next_due": preview.next_due.isoformat(), "last_due": preview.last_due.isoformat()}
    return preview._asdict() | days | {"flags": list(preview.flags)}


def _write_given(given: ImportOptions, only: str | None) -> dict[str, Any]:
    return {
        "cut_over": given.cut_over.isoformat(),
        "asset": given.asset,
        "decimals": given.decimals,
        "share_par": given.share_par,
        "products": {"savings": list(given.savings_products), "loans": list(given.loan_products)},
        "funds": list(given.funds),
        **({"only": only} if only else {}),
    }


def _write_table(table: TableRead) -> dict[str, Any]:
    said = {
        "file": table.place.file,
        "sheet": table.place.sheet,
        "encoding": table.encoding,
        "separator": table.separator,
    }
    return {key: text for key, text in said.items() if text} | {
        "kind": table.kind,
        "header_row": table.heading_row,
        "rows": table.rows,
    }


def _write_finding(finding: Finding, key: str, language: str, private: bool) -> dict[str, Any]:
    place = finding.place
    form: dict[str, Any] = {key: finding.code}
    form |= {name: text for name, text in (("file", place.file), ("sheet", place.sheet)) if text}
    for name, parts in (("cell", place.cells), ("row", place.rows)):
        if len(parts) == 1 and finding.code not in _ALWAYS_LISTS:
            form[name] = parts[0]
        elif parts:
            form[f"{name}s"] = list(parts)
    form |= {name: fact for name, fact in finding.facts.items() if not (private and name in _OF_FILES)}
    form["text"] = translate(finding.describe(private=private), language)
    if isinstance(finding, Question):
        form |= {"id": finding.id, "choices": [choice.value for choice in finding.choices]}
        form |= {"amounts": dict(finding.amounts)} if finding.amounts else {}
        form |= {"answer": finding.answer} if finding.answer is not None else {}
    return form


def _write_accounts(reading: ParseResult, private: bool) -> dict[str, Any]:
    accounts = {}
    for count, account in enumerate(reading.accounts, 1):
        code = f"#{count}" if private and not account.code.isdigit() else account.code
        accounts[code] = {"class": account.ledger_class, "balance": account.balance}
        accounts[code] |= {} if private else {"name": account.name}  # type: ignore[dict-item]
    debit = sum(account.balance for account in reading.accounts if account.balance > 0)
    credit = -sum(account.balance for account in reading.accounts if account.balance < 0)
    return {"debit": debit, "credit": credit, "accounts": accounts}


def _write_member(member: OldMember, private: bool) -> dict[str, Any]:
    savings: Counter[str] = Counter()
    for deposit in member.deposits:
        savings[deposit.product] += deposit.balance
    is_dormant = member.standing is OldStanding.DORMANT  # On a chain it is no standing.
    more = {
        "share_instalment": member.share_instalment,
        "savings_interest": sum(deposit.interest for deposit in member.deposits),
        "free_balance": member.free_balance,
        "owed": member.owed,
    }
    return {
        **({} if private else {"name": member.name}),
        "joined": member.joined.isoformat(),
        "standing": (OldStanding.ACTIVE if is_dormant else member.standing).value,
        **({"dormant": True} if is_dormant else {}),
        "shares": member.shares,
        "savings": dict(savings),
        **{name: amount for name, amount in more.items() if amount},
    }


def _write_loan(loan: OldLoan, cut_over: date, private: bool) -> dict[str, Any]:
    coming = next((row for row in loan.rows if row.due > cut_over), loan.rows[-1])
    return {
        "member": loan.member,
        "product": loan.product,
        "granted": loan.granted,
        "start": loan.start.isoformat(),
        "rate_ppm": loan.rate_ppm,
        "method": loan.method and loan.method.value,
        "principal": loan.principal,
        "overdue": sum(row.principal - row.principal_paid for row in loan.rows if row.due <= cut_over),
        "interest_due": loan.compute_receivable(cut_over),
        "penalties": loan.penalties,
        "days_late": loan.count_days_late(cut_over),
        "open_rows": len(loan.rows),
        "next_due": coming.due.isoformat(),
        "charged_off": loan.is_charged_off,
        "guarantors": [guarantee.guarantor for guarantee in loan.guarantees],
        "guarantees": {one.guarantor: one.amount for one in loan.guarantees if one.amount},
        "collateral": [{"value": one.value} if private else one._asdict() for one in loan.collateral],
    }
