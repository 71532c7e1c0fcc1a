"""Plans and rules are read as boards write them, and each problem is named with its line."""

import pytest

from node.backoffice.terms.context import Coop, Currency, Existing
from node.backoffice.terms.form import BadTerms
from node.backoffice.terms.surplus_files import read_plan, read_rules
from node.common.toml_file import TomlFile
from protocol.contracts.surplus.records import (
    FUNDS_MAX,
    LINES_MAX,
    MEASURE_BYTES_MAX,
    FundShare,
    Line,
    Measure,
    Recipient,
    Reserve,
    Rules,
    Sample,
    Source,
    Terms,
)

SHOP = bytes(range(20))
COOP = Coop(
    "sacco",
    (Currency(1, "KES", 2), Currency(2, "UGX", 0)),
    share_price=100,
    funds={"Education": 3, **{f"f{n}": n for n in range(4, 30)}},
    find_address=lambda name: SHOP,
    find_existing=lambda form, name: Existing(2, "Holiday", ()) if name in ("2", "Holiday") else None,
)
LINE = '[[line]]\nname = "One"\npoints = "{points}"\n{more}\n'


def read(points: str = "loan interest", more: str = 'rate = "1 %"', head: str = "year = 2026\n") -> Terms:
    return read_plan(TomlFile("plan.toml", head + LINE.format(points=points, more=more)), COOP)


def list_problems(**given: str) -> list[tuple[str, str]]:
    with pytest.raises(BadTerms) as raised:
        read(**given)
    assert all(not problem.describe().render("zh").isascii() for problem in raised.value.problems)
    return [(problem.where.removeprefix("plan.toml, "), problem.key) for problem in raised.value.problems]


def test_every_key_of_a_line() -> None:
    more = 'pool = 65000.5\ntax = "１５ ％"\ntax_by = "Tax"\nkept = "65%"\ncost = "yes"\nstay = true\n'
    terms = read("paid to shop", more + 'outside = "2,000"\n[funds]\neducation = "1,500.00"\nreserve = 1')
    points = Measure(Source.PAID_TO, account=SHOP)
    line = Line("One", points, 0, 6_500_050, 1_500, "tax", 6_500, cost=True, stay=True, outside=200_000)
    assert terms == Terms(1, 2026, (line,), (FundShare(3, 150_000), FundShare(0, 100)))


@pytest.mark.parametrize(
    ("written", "measure"),
    [
        ("shares 1, month end", Measure(Source.SHARES, 1, Sample.MONTH_END)),
        ("Shares Member Share: daily", Measure(Source.SHARES, 1, Sample.DAILY)),
        ("savings，lowest of month", Measure(Source.SAVINGS, 0, Sample.LOWEST_OF_MONTH)),
        ("savings Holiday, month-end", Measure(Source.SAVINGS, 2, Sample.MONTH_END)),
        ("paid by shop", Measure(Source.PAID_BY, account=SHOP)),
        ("noted  KG of Maize", Measure(Source.NOTED, name="kg of maize")),
        ("noted " + "x" * MEASURE_BYTES_MAX, Measure(Source.NOTED, name="x" * MEASURE_BYTES_MAX)),
    ],
)
def test_measures_in_words(written: str, measure: Measure) -> None:
    assert read(written).lines[0].points == measure


@pytest.mark.parametrize(
    "written",
    ["savings", "savings 9, daily", "shares 7, daily", "hours", "noted " + "x" * (MEASURE_BYTES_MAX + 1)],
)
def test_a_measure_is_never_guessed(written: str) -> None:
    assert list_problems(points=written) == [("line 4", "points")]


def test_amounts_are_in_the_currency_of_the_plan_and_noted_points_in_none() -> None:
    terms = read("noted hours", "pool = 500\noutside = 7", 'year = 2026\ncurrency = "ugx"\n')
    assert (terms.asset, terms.lines[0].pool) == (2, 500)
    assert read("noted hours", "pool = 500\noutside = 7").lines[0].outside == 7


def test_all_problems_are_named_at_once() -> None:
    more = 'rate = 11.25\ntax = "100.01 %"\nkeep = "1 %"\npool = "1.500,00"\n[funds]\nRoof = 1'
    keys = ["year", "rate", "tax", "keep", "pool", "pool", "Roof"]
    lines = [f"line {n}" for n in (1, 5, 6, 7, 8, 8, 10)]
    assert list_problems(head="year = 26\n", more=more) == list(zip(lines, keys, strict=True))
    assert list_problems(more='rate = "0 %"') == [("line 5", "rate")]
    assert list_problems(more="") == [("line 2", "rate")]


def test_lines_and_funds_at_their_limits_and_one_above() -> None:
    def lines(count: int) -> str:
        return "year = 2026\n" + LINE.format(points="loan interest", more="pool = 1") * (count - 1)

    def funds(count: int) -> str:
        return "pool = 1\n[funds]\n" + "".join(f"f{n} = 1\n" for n in range(4, 4 + count))

    terms = read(head=lines(LINES_MAX), more=funds(FUNDS_MAX))
    assert (len(terms.lines), len(terms.funds)) == (LINES_MAX, FUNDS_MAX)
    problems = list_problems(head=lines(LINES_MAX + 1), more=funds(FUNDS_MAX + 1))
    assert problems == [("line 50", "line"), ("line 54", "funds")]


def test_rules() -> None:
    text = """in_money = "20 %"\nclaims_wait_months = 24\nunclaimed_to_fund = "Education"
        [[reserve]]\npart = "10 %"\n[[reserve]]\nfund = "Education"\npart = "5 %"\nuntil = "150 %" """
    reserves = (Reserve(0, 1_000), Reserve(3, 500, 15_000))
    assert read_rules(TomlFile("rules.toml", text), COOP) == (1, Rules(reserves, 0, 2_000, 24, Recipient(3)))


def test_only_a_file_that_says_so_ends_all_rules() -> None:
    assert read_rules(TomlFile("rules.toml", 'by_use = "0 %"'), COOP) == (1, Rules())
    with pytest.raises(BadTerms):
        read_rules(TomlFile("rules.toml", "# nothing"), COOP)
