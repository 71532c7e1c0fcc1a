"""A rate is written with all its digits, and with the space that each language has."""

import pytest

from node.common.i18n.percent import BP, PPM, write_percent


@pytest.mark.parametrize(
    ("value", "unit", "decimals", "number"),
    [
        (950, BP, 2, "9.50"),
        (-5, BP, 2, "-0.05"),
        (123_456_00, BP, 2, "123,456.00"),
        (10_001, PPM, 2, "1.0001"),
        (95_000, PPM, 0, "9.5"),
        (100_000, PPM, 0, "10"),
        (0, BP, 0, "0"),
    ],
)
def test_a_rate_in_both_languages(value, unit, decimals, number):
    written = write_percent(value, unit, decimals=decimals)
    assert (written, written.render("zh")) == (f"{number} %", f"{number}%")
