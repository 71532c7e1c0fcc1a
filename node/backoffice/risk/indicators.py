"""The indicators of a co-op as pure functions of its books, and whether they cross their limits.

*Source*: World Council of Credit Unions, "PEARLS Monitoring System", whose names and goals they have; TOP and
INSIDERS are what regulators add.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final, Literal, NamedTuple, TypeAlias

from protocol.contracts.ledger.chart import Chart
from protocol.finance.provisioning import FLOOR_BP, WHOLE_BP

CASH: Final = (Chart.BANK, Chart.CASH, Chart.IN_TRANSIT)
DEPOSITS: Final = (Chart.FREE_BALANCE, Chart.SAVINGS, Chart.TERM_DEPOSITS)
NOT_EARNING: Final = (
    Chart.CASH,
    Chart.IN_TRANSIT,
    Chart.EQUIPMENT,
    Chart.OTHER_CLAIMS,
    Chart.UNEXPLAINED_DEBITS,
    Chart.OWED_BY_MEMBERS,
)
OWN: Final = (Chart.RESERVES, Chart.FUNDS, Chart.SURPLUS)

Side: TypeAlias = Literal["below", "above"]


class Ratio(NamedTuple):
    """A part of a whole, exact."""

    part: int
    whole: int

    @property
    def bp(self) -> int | None:
        """Return it in hundredths of a per cent, half-even; None when there is nothing to divide by."""
        if self.whole <= 0:
            return None
        floor, rest = divmod(self.part * WHOLE_BP, self.whole)
        return floor + ((2 * rest, floor % 2) > (self.whole, 0))


class Limit(NamedTuple):
    """The least and the most that an indicator may be, in basis points; None: there is no such end."""

    low_bp: int | None = None
    high_bp: int | None = None

    def find_crossed(self, ratio: Ratio) -> tuple[Side, int] | None:
        """Return the end that a ratio is beyond, by as little as one minor unit."""
        if self.low_bp is not None and ratio.part * WHOLE_BP < self.low_bp * ratio.whole:
            return "below", self.low_bp
        if self.high_bp is not None and ratio.part * WHOLE_BP > self.high_bp * ratio.whole:
            return "above", self.high_bp
        return None


DEFAULT_LIMITS: Final = {
    "P1": Limit(low_bp=10_000),
    "P2": Limit(low_bp=10_000),
    "P6": Limit(low_bp=11_100),
    "E5": Limit(7_000, 8_000),
    "E6": Limit(high_bp=500),
    "E7": Limit(high_bp=2_000),
    "E8": Limit(low_bp=1_000),
    "A1": Limit(high_bp=500),
    "A2": Limit(high_bp=500),
    "R9": Limit(high_bp=500),
    "L1": Limit(low_bp=1_500),
    "TOP": Limit(high_bp=1_000),
    "INSIDERS": Limit(high_bp=2_000),
}
"""What holds until members vote otherwise."""


@dataclass(frozen=True, slots=True)
class Facts:
    """What the indicators are made of, in minor units at the end of a day.

    Args:
        balances: by class, 1190 below 0; income and cost that are not closed yet are the running result.
        year_before: the balances of twelve months earlier.
        operating_cost: of those twelve months.
        late_months: principal of the loans that are 31 to 365 days late; `late_year`: of those later still.
        largest_debt: of one member.
    """

    balances: Mapping[int, int]
    year_before: Mapping[int, int]
    operating_cost: int
    late_months: int
    late_year: int
    largest_debt: int
    insiders_debt: int


def sum_classes(balances: Mapping[int, int], *classes: int) -> int:
    """Add up the balances of classes."""
    return sum(balances.get(account_class, 0) for account_class in classes)


def sum_kind(balances: Mapping[int, int], digit: int) -> int:
    """Add up the classes that begin with a digit: 1 assets, 2 debts, 3 equity, 4 income, 5 cost."""
    return sum(balance for account_class, balance in balances.items() if account_class // 1_000 == digit)


def compute_own(balances: Mapping[int, int]) -> int:
    """Compute what belongs to no single member: reserves, funds, surplus and the running result."""
    return sum_classes(balances, *OWN) + sum_kind(balances, 4) - sum_kind(balances, 5)


def compute_capital(balances: Mapping[int, int]) -> int:
    """Compute what a debt is held against: own capital and shares."""
    return compute_own(balances) + sum_classes(balances, Chart.SHARE_CAPITAL)


def compute_ratios(facts: Facts) -> dict[str, Ratio]:
    """Compute all indicators, in the order in which they are shown."""
    balances = facts.balances
    assets, assets_before = sum_kind(balances, 1), sum_kind(facts.year_before, 1)
    loans, allowance = sum_classes(balances, Chart.LOANS), -sum_classes(balances, Chart.LOSS_ALLOWANCE)
    deposits, shares = sum_classes(balances, *DEPOSITS), sum_classes(balances, Chart.SHARE_CAPITAL)
    own, capital = compute_own(balances), compute_capital(balances)
    # What has 35 % in it is counted in ten-thousandths of a minor unit, so that nothing is rounded.
    left_for_months = (allowance - facts.late_year) * WHOLE_BP
    spare = left_for_months - facts.late_months * FLOOR_BP
    for_members = assets - sum_kind(balances, 2) + deposits
    return {
        "P1": Ratio(min(allowance, facts.late_year), facts.late_year),
        "P2": Ratio(left_for_months, facts.late_months * FLOOR_BP),
        "P6": Ratio(for_members * WHOLE_BP + spare, (deposits + shares) * WHOLE_BP),
        "E1": Ratio(loans - allowance, assets),
        "E5": Ratio(deposits, assets),
        "E6": Ratio(sum_classes(balances, Chart.BORROWINGS), assets),
        "E7": Ratio(shares, assets),
        "E8": Ratio(own, assets),
        "E9": Ratio(own * WHOLE_BP + spare, assets * WHOLE_BP),
        "A1": Ratio(facts.late_months + facts.late_year, loans),
        "A2": Ratio(sum_classes(balances, *NOT_EARNING), assets),
        "R9": Ratio(2 * facts.operating_cost, assets + assets_before),
        "L1": Ratio(sum_classes(balances, *CASH) - sum_classes(balances, Chart.PAYABLES), deposits),
        "S11": Ratio(assets - assets_before, assets_before),
        "TOP": Ratio(facts.largest_debt, capital),
        "INSIDERS": Ratio(facts.insiders_debt, capital),
    }


def list_large(owed: Mapping[int, int], capital: int, limit_bp: int) -> list[tuple[int, int]]:
    """List member and debt of all who owe more than a part of the capital, the largest first."""
    limit = Limit(high_bp=limit_bp)
    large = [
        (member, debt) for member, debt in owed.items() if debt and limit.find_crossed(Ratio(debt, capital))
    ]
    return sorted(large, key=lambda pair: (-pair[1], pair[0]))
