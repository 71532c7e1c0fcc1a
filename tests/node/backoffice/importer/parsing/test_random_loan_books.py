"""Random loan books in many spellings give the schedules from which they were made, after truthful answers.

The schedules are calculated here from the textbook formulas, with nothing of the importer.
"""

import random
from calendar import monthrange
from collections import Counter
from dataclasses import dataclass
from datetime import date, timedelta
from fractions import Fraction
from math import floor

import pytest

from tests.node.backoffice.importer.parsing.folders import GIVEN, Folder, is_open, write_csv

TODAY = GIVEN.cut_over
# By the answer that names it: months, days, periods in a year, and spellings as a frequency.
PERIODS = {
    "week": (0, 7, 52, ["Weekly", "W", "every week", "7 days", "1 wk", "每周", "kila wiki"]),
    "fortnight": (0, 14, 26, ["Fortnightly", "Bi-weekly", "Every 2 weeks", "14 days", "every other week"]),
    "month": (1, 0, 12, ["Monthly", "M", "per month", "1 Month", "MTHLY", "按月", "payday", "12"]),
    "two months": (2, 0, 6, ["Bi-monthly", "every 2 months", "2 mths", "every second month"]),
    "quarter": (3, 0, 4, ["Quarterly", "Q", "Every 3 months", "3-monthly", "每季度", "4 times a year"]),
    "half year": (6, 0, 2, ["Semi-annual", "Half-yearly", "Biannual", "6 months", "twice a year", "每半年"]),
    "year": (12, 0, 1, ["Annually", "Yearly", "12 months", "once a year", "每年", "at harvest"]),
}
METHODS = {
    "flat": ("Flat", "FLAT RATE", "等本等息", "Straight line", "Add-on"),
    "equal_principal": ("Equal principal", "等额本金", "Reducing balance", "Declining"),
    "equal_instalment": ("Equal instalments", "Annuity", "Amortized", "等额本息", "EMI"),
    "interest_only": ("Interest only", "先息后本", "Balloon"),
}
# Pairs of a heading and what follows the number in a cell.
TERMS = {
    "instalments": (
        ("Instalments", ""),
        ("No. of installments", ""),
        ("期数", ""),
        ("Term", " payments"),
        ("Term", ""),
    ),
    "week": (("Term (weeks)", ""), ("Period [wks]", ""), ("Duration", " weeks"), ("Term (wiki)", "")),
    "month": (
        ("Term (months)", ""),
        ("Tenor", " mo"),
        ("期限（月）", ""),
        ("Loan term (mths)", ""),
        ("Term (Mon.)", ""),
    ),
    "year": (
        ("Term (yrs)", ""),
        ("Term", " years"),
        ("Tenure (Y)", ""),
        ("期限", "年"),
        ("Term (Jahre)", ""),
    ),
}
RATES = {
    "year": (
        ("Interest Rate", ""),
        ("Rate (% p.a.)", ""),
        ("年利率", "%"),
        ("Rate", "% per annum"),
        ("Rate (APR)", ""),
    ),
    "month": (
        ("Monthly rate", ""),
        ("Rate", "% p.m."),
        ("Rate (per mth)", ""),
        ("Interest Rate", ""),
        ("Rate (mensuel)", ""),
    ),
    "week": (("Interest Rate (per week)", ""), ("Rate", "%/wk"), ("Weekly rate", "%"), ("Rate (p.w.)", "")),
    "quarter": (("Rate (quarterly)", ""), ("Rate", "% per quarter"), ("Rate (per season)", "%")),
}
PERCENTAGES = {
    "year": (9, 12, 18, 24),
    "month": (1, 1.5, 2, 3),
    "week": (0.5, 1, 2.5),
    "quarter": (3, 4.5, 6),
}


def round_half_up(amount):
    return floor(amount + Fraction(1, 2))


def add_periods(day, period, count):
    months, days = PERIODS[period][:2]
    year, month = divmod(day.year * 12 + day.month - 1 + months * count, 12)
    return date(year, month + 1, min(day.day, monthrange(year, month + 1)[1])) + timedelta(days * count)


@dataclass
class Contract:
    granted: int
    start: date
    count: int
    period: str
    percent: float
    rate_period: str
    method: str
    paid: int

    def list_rows(self):
        """Return the day, principal and interest of every instalment."""
        rate = Fraction(str(self.percent)) / 100 * PERIODS[self.rate_period][2] / PERIODS[self.period][2]
        annuity = round_half_up(self.granted * rate / (1 - (1 + rate) ** -self.count))
        balance, rows = self.granted, []
        for n in range(1, self.count + 1):
            interest = round_half_up((self.granted if self.method == "flat" else balance) * rate)
            principal = {"equal_instalment": annuity - interest, "interest_only": 0}.get(
                self.method, round_half_up(Fraction(self.granted, self.count))
            )
            if n == self.count:
                principal = balance
                if self.method == "flat":
                    interest = round_half_up(self.granted * rate * n) - interest * (n - 1)
            rows.append((add_periods(self.start, self.period, n), principal, interest))
            balance -= principal
        return rows


def invent_contract(draw, period, rate_period):
    count = draw.choice(
        {"week": (13, 26, 52), "fortnight": (13, 26), "month": (6, 12, 18, 36)}.get(period, (4, 6))
    )
    method, age = draw.choice(list(METHODS)), draw.randrange(count - 1)
    start = add_periods(TODAY - timedelta(draw.randint(3, 6)), period, -age)
    missed = 0 if method == "interest_only" else min(draw.choice((0, 0, 1, 3)), age)
    percent = draw.choice(PERCENTAGES[rate_period])
    return Contract(
        draw.randint(50, 5000) * 10_000, start, count, period, percent, rate_period, method, age - missed
    )


class Book:
    """A loan book, and the treasurer who knows what its cells mean."""

    def __init__(self, seed):
        draw = self.draw = random.Random(seed)
        self.period, self.rate_period = draw.choice([*PERIODS, "month", "month"]), draw.choice(list(RATES))
        self.loans = [invent_contract(draw, self.period, self.rate_period) for _ in range(4)]
        self.term_unit = draw.choice(["instalments", "week" if PERIODS[self.period][1] else "month", "year"])
        self.is_due_last, self.is_principal_only = draw.random() < 0.3, draw.random() < 0.3
        self.method_words = {method: draw.choice(words) for method, words in METHODS.items()}

    def write(self, path):
        draw, columns = self.draw, {}
        term_heading, term_word = draw.choice(TERMS[self.term_unit])
        rate_heading, rate_word = draw.choice(RATES[self.rate_period])
        every, currency = (
            draw.choice(PERIODS[self.period][3]),
            draw.choice(["", " (KES)", " (Ksh)", " (net)"]),
        )
        extras = {name for name in ("instalment", "due", "maturity", "late") if draw.random() < 0.5}
        has_term = "maturity" not in extras or draw.random() < 0.7
        has_frequency = self.period != "month" or draw.random() < 0.5
        payment_heading = draw.choice(["Instalment", "Installment amount", "每期还款额"])
        for n, loan in enumerate(self.loans, 1):
            whole = loan.list_rows()
            rows = whole[loan.paid :]
            is_part = self.is_principal_only and loan.method in ("flat", "equal_principal")
            cells = {
                "Loan No": f"L{n}",
                "Member No": f"M{n}",
                "Loan Amount": f"{loan.granted / 100:,.2f}",
                "Date Granted": loan.start,
                term_heading: has_term and f"{self.measure(loan):g}{term_word}",
                "Frequency": has_frequency and every,
                rate_heading: f"{loan.percent}{rate_word}",
                "Repayment Method": self.method_words[loan.method],
                f"Balance{currency}": f"{sum(row[1] for row in rows) / 100:.2f}",
                "Interest Due": f"{sum(row[2] for row in rows if row[0] <= TODAY) / 100:.2f}",
                payment_heading: "instalment" in extras
                and f"{sum(rows[0][1 : 2 if is_part else 3]) / 100:.2f}",
                "Due Date": "due" in extras and rows[-1 if self.is_due_last else 0][0],
                "Maturity Date": "maturity" in extras and rows[-1][0],
                "Days Overdue": "late" in extras and str(max((TODAY - rows[0][0]).days, 0)),
            }
            for heading, cell in cells.items():
                if cell:
                    columns.setdefault(heading, [heading]).append(cell)
        write_csv(path, zip(*draw.sample(list(columns.values()), len(columns)), strict=True))

    def measure(self, loan):
        if self.term_unit == "instalments":
            return loan.count
        return loan.count * PERIODS[self.term_unit][2] / PERIODS[loan.period][2]

    def answer(self, question):
        if question.code == "loan.repayment_method":
            return next(method for method, word in self.method_words.items() if word == question.shown)
        if question.code == "loan.due_day":
            assert self.is_due_last, "a true next due day needs no question"
            return "last"
        answers = {
            "loan.frequency": self.period,
            "loan.term_unit": self.term_unit,
            "rate.period": self.rate_period,
        }
        return (answers | {"rate.unit": "percent", "column.bracket": "plain"})[question.code]


def check_book(seed, path):
    """Return the codes of the questions that were asked."""
    path.mkdir()
    book, folder, asked = Book(seed), Folder(path), []
    book.write(path / "loans.csv")
    reading = folder.read("loans")
    while reading.questions:
        asked += [question.code for question in reading.questions]
        reading = folder.answer(*map(book.answer, reading.questions))
    assert is_open(reading) == []
    for loan, contract in zip(reading.loans, book.loans, strict=True):
        owed = [
            (row.due, row.principal - row.principal_paid, row.interest - row.interest_paid)
            for row in loan.rows
        ]
        assert owed == contract.list_rows()[contract.paid :], contract
    return asked


@pytest.mark.parametrize("seeds", [range(150), pytest.param(range(150, 600), marks=pytest.mark.slow)])
def test_each_loan_gets_the_schedule_from_which_it_was_made(seeds, tmp_path):
    asked, unasked = Counter(), 0
    for seed in seeds:
        try:
            codes = check_book(seed, tmp_path / str(seed))
        except Exception as error:
            error.add_note(
                f"seed {seed}:\n{(tmp_path / str(seed) / 'loans.csv').read_text(encoding='utf-8')}"
            )
            raise
        asked.update(codes)
        unasked += not codes
    assert unasked, "books that say everything need no question"
    assert {"loan.frequency", "loan.term_unit", "rate.period", "loan.due_day"} <= asked.keys()
