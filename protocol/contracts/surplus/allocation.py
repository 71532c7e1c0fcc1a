"""The way of a year's result to reserves, members and funds, and the rules on it. Reads no state."""

from collections.abc import Sequence
from typing import Annotated, Final

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.surplus.errors import SurplusError
from protocol.contracts.surplus.records import (
    LINES_MAX,
    RESERVES_MAX,
    FundShare,
    Line,
    Rules,
    Source,
    Steps,
    Sums,
    Terms,
)
from protocol.contracts.surplus.rows import WHOLE_PPM, count_samples
from protocol.contracts.treasury.general import GeneralClass
from protocol.elections.decision import WHOLE_BP
from protocol.money import Rounding, check_amount, mul_div
from protocol.vm.context import fail
from protocol.vm.records import AtMost, Record
from protocol.vm.values import Amount, Balance, Uint16, Uint32

INTEREST_COST: Final = GeneralClass.INTEREST_COST


class Books(Record):
    """What the chain says of the year of a plan."""

    days: Annotated[Uint16, "of the business year"]
    result: Balance
    carried: Annotated[Balance, "what earlier years left; below 0: their losses"]
    capital: Annotated[Amount, "class 3010 at the end of the year"]
    rules: Rules
    reserves: Annotated[tuple[Balance, ...], AtMost(RESERVES_MAX), "what each reserve of the rules has"]
    caps_ppm: Annotated[tuple[Uint32, ...], AtMost(LINES_MAX), "of each line that is on shares; else 0"]


class Entry(Record):
    """A leg that declaring a plan makes, by classes."""

    debit: Uint16
    credit: Uint16
    amount: Amount
    fund: Annotated[Uint32, "that class 3030 is of"] = 0


def compute_amount(line: Line, sums: Sums) -> int:
    """Compute what a line takes: its pool with the rest, or what its rate gives."""
    return line.pool or sums.gross


def compute_steps(terms: Terms, sums: Sequence[Sums], books: Books) -> Steps:
    """Compute the way of the money, whether or not the rules allow it."""
    amounts = [(line, compute_amount(line, of_line)) for line, of_line in zip(terms.lines, sums, strict=True)]
    cost = sum([amount for line, amount in amounts if line.cost])
    members = sum([amount for line, amount in amounts if not line.cost])
    funds = sum([share.amount for share in terms.funds])
    check_amount(cost + members + funds + abs(books.result) + abs(books.carried))
    net = books.result - cost
    base = max(net + min(books.carried, 0), 0)
    reserves = _compute_reserves(base, books)
    free = net + books.carried - sum([share.amount for share in reserves])
    left = free - members - funds
    return Steps(books.result, cost, net, books.carried, base, reserves, free, members, funds, left)


def _compute_reserves(base: int, books: Books) -> tuple[FundShare, ...]:
    shares, rest = [], base
    for reserve, balance in zip(books.rules.reserves, books.reserves, strict=True):
        amount = min(mul_div(base, reserve.bp, WHOLE_BP, Rounding.CEIL), rest)
        if reserve.until_bp:
            full = mul_div(books.capital, reserve.until_bp, WHOLE_BP, Rounding.FLOOR)
            amount = min(amount, max(full - balance, 0))
        shares.append(FundShare(reserve.fund, amount))
        rest -= amount
    return tuple(shares)


def check_allocation(terms: Terms, sums: Sequence[Sums], books: Books) -> Steps:
    """Check a plan against the rules; returns the way of the money.

    Raises:
        CallFailed: line by line what `check_line` raises, then REFUND, then SURPLUS; each with the limit and
            the actual value.
    """
    steps, by_use = compute_steps(terms, sums, books), 0
    for line, of_line, cap_ppm in zip(terms.lines, sums, books.caps_ppm, strict=True):
        check_line(line, of_line, cap_ppm, books, steps.base)
        by_use += 0 if line.points.source == Source.SHARES else compute_amount(line, of_line)
    reserves = sum([share.amount for share in steps.reserves])
    least = mul_div(steps.base - reserves, books.rules.by_use_bp, WHOLE_BP, Rounding.CEIL)
    if by_use < least:
        fail(SurplusError.REFUND, "surplus.by_use", least, by_use)
    most, given = max(steps.free + steps.cost, 0), steps.cost + steps.members + steps.funds
    if given > most:
        fail(SurplusError.SURPLUS, "surplus.free", most, given)
    return steps


def check_line(line: Line, sums: Sums, cap_ppm: int, books: Books, base: int) -> None:
    """Check the rules on one line: CAP, CASH, BUSINESS."""
    if line.points.source == Source.SHARES:
        if line.rate_ppm > cap_ppm:
            fail(SurplusError.CAP, "surplus.cap_ppm", cap_ppm, line.rate_ppm)
        most = mul_div(sums.points, cap_ppm, count_samples(line, books.days) * WHOLE_PPM, Rounding.FLOOR)
        if line.pool > most:
            fail(SurplusError.CAP, "surplus.cap_of_pool", most, line.pool)
    elif line.kept_bp > WHOLE_BP - books.rules.money_bp:
        fail(SurplusError.CASH, "surplus.kept_bp", WHOLE_BP - books.rules.money_bp, line.kept_bp)
    if line.outside is not None:
        most = mul_div(base, sums.points, max(sums.points + line.outside, 1), Rounding.FLOOR)
        if compute_amount(line, sums) > most:
            fail(SurplusError.BUSINESS, "surplus.business", most, compute_amount(line, sums))


def list_entries(terms: Terms, sums: Sequence[Sums], steps: Steps) -> tuple[Entry, ...]:
    """List the legs that declaring a plan makes, the reserves first."""
    entries = [_to_fund(share) for share in steps.reserves]
    for line, of_line in zip(terms.lines, sums, strict=True):
        if line.cost:
            entries.append(Entry(INTEREST_COST, Chart.DUE_TO_MEMBERS, of_line.gross))
        entries.append(
            Entry(Chart.SURPLUS, Chart.COST_CLOSED if line.cost else Chart.DUE_TO_MEMBERS, of_line.gross)
        )
        entries.append(_to_fund(FundShare(0, compute_amount(line, of_line) - of_line.gross)))
    entries += [_to_fund(share) for share in terms.funds]
    return tuple([entry for entry in entries if entry.amount])


def _to_fund(share: FundShare) -> Entry:
    return Entry(
        Chart.SURPLUS, Chart.FUNDS if share.fund else GeneralClass.RESERVES, share.amount, share.fund
    )
