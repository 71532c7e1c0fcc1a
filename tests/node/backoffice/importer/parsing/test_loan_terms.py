"""Loan terms are understood in full and agree with each other, or the treasurer is asked."""

from datetime import date

import pytest

from node.backoffice.importer.parsing.json_form import to_json
from node.backoffice.importer.parsing.loan_columns import SHORT_TERM_MAX
from node.backoffice.importer.parsing.loan_lines import YEARS_MAX
from node.backoffice.importer.parsing.result_summary import LOANS_SHOWN, describe_reading
from node.backoffice.importer.parsing.typed_table import LOW_RATE_MAX_PPM
from node.backoffice.importer.source_data import ProductTerms
from tests.node.backoffice.importer.parsing.folders import is_open

BASE = "Loan No,Member No,Loan Amount,Date Granted"
TERMS = "Term,Interest Rate,Repayment Method,Balance"


def read(folder, headings, *rows, **files):
    lines = "".join(f"L{n},M{n},{row}\n" for n, row in enumerate(rows, 1))
    return folder.read("loans", loans=f"{BASE},{headings}\n{lines}", **files)


def summarise(reading, at=0):
    """Return the number of open instalments, the first one's day and amount, and all their interest."""
    assert is_open(reading) == []
    rows = reading.loans[at].rows
    interest = sum(row.interest - row.interest_paid for row in rows)
    return len(rows), str(rows[0].due), rows[0].principal + rows[0].interest, interest


def list_choices(reading):
    (question,) = reading.questions
    return question.code, [choice.value for choice in question.choices]


def test_an_instalment_that_includes_interest(folder):
    reading = read(
        folder,
        "Term,Interest Rate,Repayment Method,Instalment,Next Due,Balance",
        "120000.00,2026-07-15,12,12,Equal instalment,10661.85,2026-12-15,81581.10",
        "360000.00,2026-07-15,36,12,Equal instalment,11957.15,2026-12-15,326066.62",
    )
    assert summarise(reading)[:3] == (8, "2026-12-15", 1066185)
    assert summarise(reading, 1)[:3] == (32, "2026-12-15", 1195715)
    assert {row.principal + row.interest for row in reading.loans[1].rows[:-1]} == {1195715}


def test_an_instalment_that_the_rate_does_not_explain(folder):
    reading = read(folder, f"{TERMS},Instalment", "1200,2026-11-15,12,6,Flat,1200,172")
    code, choices = list_choices(reading)
    assert (code, choices[:3]) == ("loan.instalment", ["rate per month", "terms", "instalment"])
    assert "12 to pay, the first 172.00 on 2026-12-15" in describe_reading(reading)
    assert summarise(folder.answer("rate per month")) == (12, "2026-12-15", 17200, 86400)


def test_an_answer_that_a_column_holds_the_principal_of_an_instalment_keeps_its_meaning(folder):
    read(folder, "Interest Rate,Balance,Next Due,Tilgung", "1200,2026-07-15,12,800,2026-12-15,100")
    (folder.path / "answers.toml").write_text('"column.meaning loans.csv!H1" = "loan.instalment"\n')
    assert summarise(folder.read()) == (8, "2026-12-15", 10800, 3600)


@pytest.mark.parametrize(("heading", "cell"), [("Term (yrs)", "2"), ("Term", "2 yrs"), ("期限（年）", "2")])
def test_a_term_in_years(folder, heading, cell):
    headings = TERMS.replace("Term", heading)
    reading = read(folder, headings, f"48000.00,2026-05-15,{cell},12,Equal principal,36000.00")
    assert summarise(reading)[:3] == (18, "2026-12-15", 236000)


@pytest.mark.parametrize(("heading", "cell"), [("Term (seasons)", "12"), ("Term", "12 moons"), ("Term", "5")])
def test_a_term_whose_unit_is_not_understood(folder, heading, cell):
    reading = read(folder, TERMS.replace("Term", heading), f"1200,2026-11-15,{cell},12,Flat,1200")
    assert is_open(reading) == ["loan.term_unit E2"]
    assert summarise(folder.answer("quarter"))[:2] == (int(cell.split()[0]), "2027-02-15")


def test_a_bare_term_at_the_limit_of_short_ones_and_one_above(folder):
    assert is_open(read(folder, TERMS, f"1200,2026-11-15,{SHORT_TERM_MAX},12,Flat,1200")) == [
        "loan.term_unit E2"
    ]
    reading = read(folder, TERMS, f"1200,2026-11-15,{SHORT_TERM_MAX + 1},12,Flat,1200")
    assert summarise(reading)[:2] == (SHORT_TERM_MAX + 1, "2026-12-15")


def test_a_bare_rate_at_the_limit_of_low_ones_and_one_above(folder):
    low, above = (
        f"1200,2026-11-15,12,{ppm / 10_000:.4f}" for ppm in (LOW_RATE_MAX_PPM, LOW_RATE_MAX_PPM + 1)
    )
    assert is_open(read(folder, "Term,Rate", low)) == ["rate.period F2"]
    assert read(folder, "Term,Rate", above).loans[0].rate_ppm == LOW_RATE_MAX_PPM + 1


def test_the_longest_term_and_one_year_more(folder):
    headings = "Instalments,Frequency,Rate,Method"
    assert summarise(read(folder, headings, f"1200,2026-11-15,{YEARS_MAX},Yearly,12,Flat"))[0] == YEARS_MAX
    assert is_open(read(folder, headings, f"1200,2026-11-15,{YEARS_MAX + 1},Yearly,12,Flat")) == [
        "loan.terms E2"
    ]


def test_frequencies(folder):
    rows = [
        f"120000.00,{day},4,{every},12,Equal principal,120000.00"
        for day, every in (
            ("2026-11-15", "Semi-annual"),
            ("2026-11-15", "Every 3 months"),
            ("2026-11-25", "W"),
        )
    ]
    reading = read(folder, "Instalments,Frequency,Interest Rate,Repayment Method,Balance", *rows)
    assert [summarise(reading, at)[1] for at in range(3)] == ["2027-05-15", "2027-02-15", "2026-12-02"]
    assert summarise(reading)[3] == 1800000


@pytest.mark.parametrize("every", ["Bi-monthly", "Twice a month", "Biannual", "At harvest", "2"])
def test_a_frequency_that_is_not_understood_is_asked_about_once(folder, every):
    row = f"1200,2026-11-15,4,{every},12,Flat"
    assert is_open(read(folder, "Instalments,Frequency,Rate,Method", row, row)) == ["loan.frequency F2"]
    assert summarise(folder.answer("two months"), 1)[:2] == (4, "2027-01-15")


def test_frequencies_under_an_unknown_heading_are_not_ignored(folder):
    reading = read(folder, "Instalments,Rhythm,Rate,Method", "1200,2026-11-25,4,Weekly,12,Flat")
    assert is_open(reading) == ["column.meaning F1"]
    assert summarise(folder.answer("loan.every"))[:2] == (4, "2026-12-02")


def test_the_answer_that_no_reading_is_right_is_a_problem(folder):
    read(folder, "Instalments,Frequency,Rate,Method", "1200,2026-11-15,4,Twice a month,12,Flat")
    assert [one.code for one in folder.answer("wrong").problems] == ["loan.frequency"]


def test_a_rate_per_week(folder):
    headings = "Term (weeks),Interest Rate (per week),Interest Method,Balance"
    assert summarise(read(folder, headings, "12000.00,2026-11-25,4,2.5,Flat,12000.00"))[3] == 120000


@pytest.mark.parametrize(
    ("heading", "cell"), [("Rate (per cycle)", "10"), ("Rate", "10% a moon"), ("Rate", "5")]
)
def test_a_rate_whose_period_is_not_understood(folder, heading, cell):
    assert is_open(read(folder, f"Term,{heading}", f"1200,2026-11-15,12,{cell}")) == ["rate.period F2"]
    assert folder.answer("month").loans[0].rate_ppm == int(cell[:2]) * 120_000


def test_the_product_tells_whether_a_bare_rate_needs_a_question(folder):
    folder.give(loan_terms=(ProductTerms("Normal Loan", 40_000), ProductTerms("Other", 1_200_000)))
    assert is_open(read(folder, "Term,Rate", "1200,2026-11-15,12,4")) == []
    assert is_open(read(folder, "Term,Rate", "1200,2026-11-15,12,10")) == ["rate.period F2"]


@pytest.mark.parametrize(
    ("bracket", "is_asked"),
    [("incl. interest", True), ("USD", True), ("KES", False), ("Ksh", False), ("30/11/2026", False)],
)
def test_brackets_in_the_heading_of_an_amount(folder, bracket, is_asked):
    reading = read(folder, f"{TERMS} ({bracket})", "1200,2026-07-15,12,12,Flat,800")
    assert is_open(reading) == ["column.bracket H1"] * is_asked
    assert summarise(folder.answer(*["plain"] * is_asked))[0] == 8


def test_a_method_that_is_not_understood(folder):
    assert is_open(read(folder, TERMS, "1200,2026-11-15,12,12,Reducing,1200")) == ["loan.repayment_method G2"]
    assert summarise(folder.answer("equal_instalment"))[2] == 10662


def test_a_maturity_date_without_term_or_method(folder):
    reading = read(
        folder, "Maturity Date,Interest Rate,Balance", "120000.00,2026-07-15,2027-07-15,12,80000.00"
    )
    assert is_open(reading) == ["loan.no_term E2"]
    assert summarise(folder.answer("equal_principal")) == (8, "2026-12-15", 1080000, 360000)


def test_a_due_date_that_is_the_last_one(folder):
    reading = read(
        folder, f"{TERMS},Due Date", "120000.00,2026-07-15,12,12,Equal principal,80000.00,2027-07-15"
    )
    assert list_choices(reading) == ("loan.due_day", ["last", "next", "wrong"])
    assert summarise(folder.answer("last")) == (8, "2026-12-15", 1080000, 360000)


@pytest.mark.parametrize(
    ("answer", "count", "first"), [("next", 8, "2026-12-15"), ("balance", 11, "2026-09-15")]
)
def test_a_next_due_day_that_the_balance_contradicts(folder, answer, count, first):
    reading = read(folder, f"{TERMS},Next Due,Interest Due", "1200,2026-07-15,12,12,Flat,1100,2026-12-15,0")
    assert is_open(reading) == ["loan.due_day I2"]
    assert summarise(folder.answer(answer))[:2] == (count, first)


@pytest.mark.parametrize(
    ("answer", "count", "first"),
    [("term", 8, "2026-12-15"), ("maturity", 24, "2026-12-15"), ("quarter", 8, "2027-02-15")],
)
def test_a_term_that_does_not_end_at_maturity(folder, answer, count, first):
    reading = read(folder, f"{TERMS},Maturity", "1200,2026-11-15,8,12,Flat,1200,2028-11-15")
    assert list_choices(reading) == ("loan.maturity", ["term", "maturity", "quarter", "wrong"])
    assert summarise(folder.answer(answer))[:2] == (count, first)


@pytest.mark.parametrize(("answer", "interest"), [("repayable", 30000), ("terms", 14400)])
def test_a_total_repayable_that_the_rate_does_not_explain(folder, answer, interest):
    reading = read(folder, f"{TERMS},Total repayable", "1200,2026-11-15,12,12,Flat,1200,1500")
    assert is_open(reading) == ["loan.repayable I2"]
    assert summarise(folder.answer(answer))[3] == interest


@pytest.mark.parametrize(("answer", "next_interest"), [("claim", 960000), ("forgive", 240000)])
def test_the_interest_of_overdue_instalments_in_books_on_a_cash_basis(folder, answer, next_interest):
    reading = read(folder, TERMS, "120000.00,2026-07-15,12,24,Flat,110000.00")
    assert list_choices(reading) == ("loan.overdue_interest", ["claim", "forgive"])
    assert "7,200.00" in describe_reading(reading)
    (loan,) = folder.answer(answer).loans
    assert (loan.rows[3].due, loan.rows[3].interest) == (date(2026, 12, 15), next_interest)
    assert loan.compute_receivable(folder.given.cut_over) == 0


def write_schedule(*interests):
    days = ("2026-12-15", "2027-01-15", "2027-02-15")
    return "Loan No,Due date,Principal,Interest\n" + "".join(
        f"L1,{day},100,{interest}\n" for day, interest in zip(days, interests, strict=True)
    )


@pytest.mark.parametrize("interests", [(0, 0, 0), (0.3, 0.2, 0.1), (36, 24, 12)])
def test_a_schedule_whose_interest_does_not_fit_the_rate(folder, interests):
    assert (
        summarise(read(folder, "Rate,Balance", "300,2026-11-15,12,300", s=write_schedule(3, 2, 1)))[3] == 600
    )
    assert is_open(folder.read(s=write_schedule(*interests))) == ["loan.schedule_interest E2"]
    assert summarise(folder.answer("rate"))[3] == 612


def test_a_schedule_that_does_not_end_at_maturity(folder):
    reading = read(folder, "Maturity,Balance", "300,2026-11-15,2027-11-15,300", s=write_schedule(3, 2, 1))
    assert is_open(reading) == ["loan.schedule_end E2"]
    assert summarise(folder.answer("schedule"))[0] == 3


def test_the_preview_lists_unusual_loans_first_and_any_loan_on_request(folder):
    usual = ["1200,2026-07-15,12,12,Flat,800"] * LOANS_SHOWN
    reading = read(folder, TERMS, *usual, "120,2026-07-15,12,24,Flat,80")
    form = to_json(reading)
    assert form["future_interest"] == LOANS_SHOWN * 9600 + 1920
    assert form["preview"][0] == {
        "number": "L11", "next_instalment": 1240, "next_due": "2026-12-15", "last_due": "2027-07-15",
        "days_late": 0, "future_interest": 1920, "rate_ppm": 240_000, "flags": ["rate"],
    }  # fmt: skip
    text = " ".join(describe_reading(reading).split())
    assert "future interest 979.20" in text and "L10" not in text and "and 1 more" in text
    assert "L11 12.40 2026-12-15 2027-07-15 0 19.20 24 % unusual rate L1 " in text
    named = " ".join(describe_reading(reading, loans=["l10", "L99"]).split())
    assert "L10 112.00" in named and "L11" not in named and "L99: no such running loan" in named


@pytest.mark.parametrize(
    ("granted", "due", "days"),
    [
        ("2026-08-06", "2026-12-28", ["2026-12-28", "2027-01-28", "2027-02-28"]),
        ("2026-07-10", "2026-12-28", ["2026-12-28", "2027-01-28", "2027-02-28"]),
        ("2026-07-20", "2026-12-05", ["2026-12-05", "2027-01-05", "2027-02-05"]),
        ("2026-08-12", "2026-12-31", ["2026-12-31", "2027-01-31", "2027-02-28"]),
    ],
)
def test_a_loan_keeps_its_fixed_due_day(folder, granted, due, days):
    reading = read(folder, f"{TERMS},Next Due Date", f"1200,{granted},12,12%,equal principal,800,{due}")
    assert is_open(reading) == []
    rows = reading.loans[0].rows
    assert [str(row.due) for row in rows[:3]] == days and [row.principal for row in rows] == [100_00] * 8
