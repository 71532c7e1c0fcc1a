"""What people type for an amount, a rate or a time is read as it is meant, or refused with what is right."""

from typing import Any

import pytest

from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.governance import VOTE
from node.backoffice.terms.notation import (
    DAYS,
    MONTHS,
    SECONDS,
    Choice,
    Count,
    Each,
    Money,
    Notation,
    Percent,
    Period,
    Range,
    Span,
    Steps,
    Unreadable,
    Words,
    YesNo,
)
from node.common.i18n.percent import BP, PPM
from protocol.elections.decision import DENOMINATOR_MAX

QUORUM, APPROVAL = (key.notation for key in VOTE.keys if key.name in ("quorum", "approval"))
KES = Coop("sacco", (Currency(1, "KES", 2),), 500_00)
YEN = Coop("sacco", (Currency(1, "JPY", 0),), 500)
UNITS = {"day": 1, "week": 2, "month": 3}


@pytest.mark.parametrize(
    ("notation", "written", "value", "again"),
    [
        (Money(), "500,000.00", 50_000_000, "500,000.00"),
        (APPROVAL, "At least ４／６", 6_666, "at least 2/3"),
        (APPROVAL, "more than 2/3", 6_667, "more than 2/3"),
        (APPROVAL, "at least 3/4", 7_499, "at least 3/4"),
        (APPROVAL, "more than 1/2", 5_000, "50 %"),
        (APPROVAL, "66.7 %", 6_670, "66.7 %"),
        (QUORUM, "1/3", 3_333, "1/3"),
        (QUORUM, f"1/{DENOMINATOR_MAX}", 1_000, "10 %"),
        (Money(), "10,000", 1_000_000, "10,000.00"),
        (Money(), "KES 12.5", 1_250, "12.50"),
        (Money(), "12.50 kes", 1_250, "12.50"),
        (Money(), "１２．５０", 1_250, "12.50"),
        (Money(), "250 000.00", 25_000_000, "250,000.00"),
        (Money(), "250\u202f000", 25_000_000, "250,000.00"),
        (Money(), 300, 30_000, "300.00"),
        (Money(), "0.00", 0, "0.00"),
        (Money(), "3 shares", 150_000, "1,500.00"),
        (Money(), "smallest unit", 1, "0.01"),
        (Percent(PPM), "4.5 %", 45_000, "4.5 %"),
        (Percent(PPM), "0.0001%", 1, "0.0001 %"),
        (Percent(BP), "３３．３％", 3_330, "33.3 %"),
        (Percent(BP, True), "300 %", 30_000, "3 times"),
        (Percent(BP, True), "1 time", 10_000, "1 time"),
        (Percent(BP, True), "150 %", 15_000, "150 %"),
        (Span(DAYS), "2 weeks", 14, "14 days"),
        (Span(DAYS), "1 day", 1, "1 day"),
        (Span(MONTHS), "1 year", 12, "12 months"),
        (Span(MONTHS), "6 个月", 6, "6 months"),
        (Span(SECONDS), "36 hours", 129_600, "36 hours"),
        (Span(SECONDS), "3d", 259_200, "3 days"),
        (Count(), "1,200", 1_200, 1_200),
        (YesNo(), "yes", True, True),
        (Choice({"equal principal": 3}), "Equal_Principal", 3, "equal principal"),
        (Words(), " School\u00a0 Fees ", "School Fees", "School Fees"),
        (Each(Count()), "1, 2", (1, 2), [1, 2]),
    ],
)
def test_a_value_is_read_and_written(notation: Notation, written: Any, value: Any, again: Any) -> None:
    assert notation.read(written, KES) == (value,)
    assert notation.write((value,), KES) == again
    assert notation.read(again, KES) == (value,)


@pytest.mark.parametrize(
    ("notation", "written", "values", "again"),
    [
        (Range(), "1 to 48", (1, 48), [1, 48]),
        (Range(), 12, (12, 12), [12, 12]),
        (Period(UNITS), "2 weeks", (2, 2), "2 weeks"),
        (Steps(Money(), Percent(PPM)), "4 %", ((40_000,), (0,)), "4 %"),
        (
            Steps(Money(), Percent(PPM)),
            {"0": "2 %", "10,000": "2.5 %"},
            ((20_000, 25_000), (0, 1_000_000)),
            {"0.00": "2 %", "10,000.00": "2.5 %"},
        ),
    ],
)
def test_a_key_of_two_fields_is_read_and_written(
    notation: Notation, written: Any, values: Any, again: Any
) -> None:
    assert notation.read(written, KES) == values
    assert notation.write(values, KES) == again


@pytest.mark.parametrize(
    ("notation", "written", "right"),
    [
        (Money(), "250.000,00", '"250000.00"'),
        (APPROVAL, "2/3", '"at least 2/3", "more than 2/3"'),
        (QUORUM, f"1/{DENOMINATOR_MAX + 1}", "a denominator of at most 10"),
        (QUORUM, "0/0", "a fraction"),
        (Money(), "2,50", '"2.50"'),
        (Money(), "1.234.567", '"1234567"'),
        (Money(), "1.234", "with at most 2 decimal places"),
        (Money(), "5 USD", "an amount in KES"),
        (Money(), "-5", "an amount in KES"),
        (Money(), True, "a text"),
        (Percent(PPM), "4", '"4 %"'),
        (Percent(PPM), 4, '"4 %"'),
        (Percent(PPM), "9,5 %", '"9.5 %"'),
        (Span(DAYS), "1,5 days", "a duration in weeks or days"),
        (Count(), "1,5", "a whole number"),
        (Percent(PPM), "0.12", '"12 %" or "0.12 %"'),
        (Percent(BP), "0,5", '"50 %" or "0.5 %"'),
        (Percent(BP), "0.001 %", "at most 2 decimal places"),
        (Percent(BP), "many", "a rate such as"),
        (Span(DAYS), "6 months", "a duration in weeks or days"),
        (Span(MONTHS), "30 days", "a duration in years or months"),
        (Count(), "1.5", "a whole number"),
        (YesNo(), "perhaps", "true or false"),
        (Choice({"flat": 1}), "flatt", "one of: flat"),
        (Words(True), "  ", "a text"),
        (Range(), [1, 2, 3], "a minimum and a maximum"),
        (Period(UNITS), "2 years", "a period in days or weeks or months"),
    ],
)
def test_what_cannot_be_read_is_refused_with_what_would_be_right(
    notation: Notation, written: Any, right: str
) -> None:
    with pytest.raises(Unreadable) as refused:
        notation.read(written, KES)
    assert right in str(refused.value)


def test_a_currency_without_decimals_takes_whole_amounts() -> None:
    assert Money().read("1,500", YEN) == (1_500,)
    assert Money().write((1_500,), YEN) == "1,500"
    with pytest.raises(Unreadable, match="whole"):
        Money().read("1,500.50", YEN)
