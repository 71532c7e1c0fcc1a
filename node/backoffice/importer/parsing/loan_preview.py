"""What members will be asked to pay after the import, with the loans that look unusual first."""

from collections.abc import Sequence
from datetime import date
from statistics import median_low
from typing import Final, NamedTuple

from node.backoffice.importer.source_data import ImportOptions, OldLoan, OldRow
from node.common.amounts import format_amount
from node.common.i18n.message import Message, _, join_messages
from node.common.spreadsheets.cell_refs import printable

RATE_FACTOR: Final = 2
"""A rate is unusual if it is this many times more, or less, than its product's."""
LONG_OVERDUE_DAYS: Final = 90
FLAGS: Final = {
    "rate": _("unusual rate"),
    "no_interest": _("no future interest"),
    "matured": _("past maturity"),
    "long_overdue": _("long overdue"),
    "one_payment": _("all due at once"),
}
"""Why a loan is listed early, the gravest first."""
TITLE: Final = _("What members will pay, unusual loans first")
FUTURE_INTEREST: Final = _("future interest")
HEADS: Final = (
    _("loan", "preview of loans"),
    _("next instalment", "preview of loans"),
    _("due on", "preview of loans"),
    _("last day", "preview of loans"),
    _("days overdue", "preview of loans"),
    FUTURE_INTEREST,
    _("yearly rate", "preview of loans"),
    _("look at", "preview of loans"),
)


class LoanPreview(NamedTuple):
    """What a loan asks for. Its next instalment is the first after the cut-over day, else the last one."""

    number: str
    next_instalment: int
    next_due: date
    last_due: date
    days_late: int
    future_interest: int
    rate_ppm: int | None
    flags: tuple[str, ...]

    def list_cells(self, decimals: int) -> list[str]:
        """Return the texts under `HEADS`."""
        rate = "-" if self.rate_ppm is None else f"{self.rate_ppm / 10_000:g} %"
        return [
            *(printable(self.number), format_amount(self.next_instalment, decimals)),
            *(self.next_due.isoformat(), self.last_due.isoformat(), str(self.days_late)),
            *(format_amount(self.future_interest, decimals), rate),
            join_messages(FLAGS[flag] for flag in self.flags),
        ]


def preview_loans(loans: Sequence[OldLoan], given: ImportOptions) -> list[LoanPreview]:
    """Return the loans that are not charged off: by their flags, then by their future interest."""
    running = [loan for loan in loans if not loan.is_charged_off]
    usual = {
        product: median_low(
            [one.rate_ppm for one in running if one.product == product and one.rate_ppm] or [0]
        )
        for product in {loan.product for loan in running}
    }
    of_products = {terms.product: terms.rate_ppm for terms in given.loan_terms}
    usual |= of_products
    previews = [
        _preview(loan, given.cut_over, usual[loan.product], of_products.get(loan.product)) for loan in running
    ]
    return sorted(previews, key=lambda one: ([flag not in one.flags for flag in FLAGS], -one.future_interest))


def sum_future_interest(previews: Sequence[LoanPreview]) -> int:
    """Return the interest of all instalments after the cut-over day."""
    return sum(one.future_interest for one in previews)


def describe_rows(label: Message, rows: Sequence[OldRow], given: ImportOptions) -> Message:
    """Return a reading of a loan with the instalments that it gives."""
    return _(
        "{label}: {count} to pay, the first {amount} on {first}, the last on {last}, interest {interest}",
        label=label,
        count=len(rows),
        amount=format_amount(_sum_owed(rows[0]), given.decimals),
        first=rows[0].due,
        last=rows[-1].due,
        interest=format_amount(sum(row.interest - row.interest_paid for row in rows), given.decimals),
    )


def _preview(loan: OldLoan, today: date, usual_rate: int, product_rate: int | None) -> LoanPreview:
    coming = [row for row in loan.rows if row.due > today]
    interest, late = sum(row.interest - row.interest_paid for row in coming), loan.count_days_late(today)
    rate = product_rate if loan.rate_ppm is None else loan.rate_ppm
    is_flagged = {
        "rate": rate is not None
        and rate != usual_rate
        and max(rate, usual_rate) >= RATE_FACTOR * min(rate, usual_rate),
        "no_interest": bool(coming) and not interest,
        "matured": not coming,
        "long_overdue": late > LONG_OVERDUE_DAYS,
        "one_payment": len(coming) == 1 and loan.method is None and coming[0].principal * 2 > loan.granted,
    }
    row, flags = coming[0] if coming else loan.rows[-1], tuple(flag for flag in FLAGS if is_flagged[flag])
    return LoanPreview(loan.number, _sum_owed(row), row.due, loan.rows[-1].due, late, interest, rate, flags)


def _sum_owed(row: OldRow) -> int:
    return row.principal + row.interest - row.principal_paid - row.interest_paid
