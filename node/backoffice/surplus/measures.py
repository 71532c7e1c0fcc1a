"""Measures: what each member contributed in a year, read from the journal and the state.

The result depends on no moment after the year's closing, so all nodes get the same points whenever they
compute them. The accounts of a source are walked once, which keeps a number a member; the lowest balance
of a month keeps 16 bytes for each change, too, since it is that of a member's accounts together.
"""

from array import array
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import chain
from typing import Any, Final, NamedTuple, Protocol, TypeAlias

from node.backoffice.surplus.balances import Change, Year, sum_days, sum_month_ends, sum_month_lows
from node.common.journal.postings import asset_of, class_of
from protocol import codec
from protocol.contracts.ledger.accounts import AccountName, Side, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending import records as lending
from protocol.contracts.lending.product_records import get_stored, guarantors_key
from protocol.contracts.lending.year_end import RETURNED_INTEREST
from protocol.contracts.members.records import HEIGHT_LAST, MEMBERS, get_member
from protocol.contracts.savings import records as savings
from protocol.contracts.shares import records as shares
from protocol.contracts.surplus.notes import scan_noted
from protocol.contracts.surplus.records import Measure, Sample, Source
from protocol.contracts.treasury.cut_off import CUT_OFF
from protocol.contracts.treasury.value_dates import DATED_ROWS, DatedRow
from protocol.money import compute_day
from protocol.vm.records import replace
from protocol.vm.view import StateReader, View

LIABILITIES: Final = range(2_000, 3_000)
_SUB_BYTES: Final = 4
_INTEREST_CLASSES: Final = (Chart.INTEREST_RECEIVABLE, Chart.INTEREST_INCOME)
_OTHER_DEBTS: Final = (Chart.LOANS, Chart.PENALTIES_RECEIVABLE)

Points: TypeAlias = dict[int, int]
"""By member."""
Holdings: TypeAlias = Iterable[tuple[int, list[Change]]]
"""A member and the changes of one of the member's balances."""


class Row(NamedTuple):
    """A journal row as it is stored; a tenth of the cost of a `Posting`."""

    time: int
    height: int
    index_: int
    contra: bytes
    side: int
    amount: int
    code: int
    ref: bytes
    balance: int
    sequence: int = 0

    @classmethod
    def decode(cls, raw: bytes, sequence: int) -> "Row":
        """Decode a row of this node's own, or one that was checked."""
        fields: Any = codec.decode_own(raw)
        return cls._make((*fields, sequence))

    @property
    def credited(self) -> int:
        """Return the amount, below 0 when it was debited."""
        return self.amount if self.side == Side.CREDIT else -self.amount

    @property
    def contra_class(self) -> int:
        """Return the class of the other account."""
        return int.from_bytes(self.contra[20:22], "big")


class Journal(Protocol):
    """Where the rows of a year come from."""

    def walk(self, prefix: bytes) -> Iterator[tuple[bytes, Iterable[Row]]]:
        """Walk the accounts under a prefix, with at least their opening balance and rows of the year."""
        ...

    def walk_all(self, prefix: bytes) -> Iterator[tuple[bytes, Iterable[Row]]]:
        """Walk them with all their rows."""
        ...


_CLASSES: Final[dict[int, tuple[bytes, tuple[int, ...]]]] = {
    Source.SHARES: (shares.ADDRESS_OF, (Chart.SHARE_CAPITAL,)),
    Source.SAVINGS: (savings.ADDRESS_OF, (Chart.SAVINGS, Chart.TERM_DEPOSITS)),
    Source.LOAN_INTEREST: (lending.ADDRESS_OF, (Chart.INTEREST_RECEIVABLE,)),
}
"""Owner and classes of the accounts that a source reads."""

PAYERS: Final = (Chart.FREE_BALANCE, Chart.CLEARING)
"""The classes from which one account pays another: directly, or in a list."""
ALL_ACCOUNTS: Final = b""
"""The prefix to walk when the measured account has paid lists, since only the payees' rows say who got what.
"""


def list_prefixes(measure: Measure, asset: int) -> tuple[bytes, ...]:
    """Return how the keys of the accounts begin whose rows a measure reads."""
    if measure.account is not None:
        return (account_key(measure.account, Chart.FREE_BALANCE, asset),)
    owner, classes = _CLASSES.get(measure.source, (b"", ()))
    return tuple(account_key(owner, one, asset)[:-_SUB_BYTES] for one in classes)


class Measures:
    """Compute the measures of one year and currency."""

    def __init__(self, journal: Journal, state: StateReader, year: Year, asset: int) -> None:
        self._journal, self._view, self._asset = journal, View(state), asset
        self._year, self._times = year, year.times

    def count(self, measures: Iterable[Measure]) -> dict[Measure, Points]:
        """Return the points of all members; they may be 0, or below it when more came back than was paid."""
        samples: dict[Measure, set[int]] = defaultdict(set)
        for measure in measures:
            samples[replace(measure, sample=Sample.ONCE)].add(measure.sample)
        return {
            replace(source, sample=sample): points
            for source, wanted in samples.items()
            for sample, points in self._count_source(source, wanted).items()
        }

    def _count_source(self, measure: Measure, samples: set[int]) -> dict[int, Points]:
        """Return the points by sample, from one walk."""
        match measure.source:
            case Source.SHARES:
                return self._sum_holdings(self._walk_shares(measure), samples)
            case Source.SAVINGS:
                return self._sum_holdings(self._walk_savings(measure), samples)
            case Source.LOAN_INTEREST:
                points = self._sum_loan_interest(measure)
            case Source.PAID_TO:
                points = self._sum_paid_to(measure)
            case Source.PAID_BY:
                points = {member: -paid for member, paid in self._sum_paid_to(measure).items()}
            case _:
                points = self.read_noted(measure.name)
        return {Sample.ONCE: points}

    def read_noted(self, name: str) -> Points:
        """Return what a recorder has noted under a name."""
        return dict(scan_noted(self._view, name, self._year.name))

    def _sum_holdings(self, holdings: Holdings, samples: set[int]) -> dict[int, Points]:
        points: dict[int, Points] = {sample: defaultdict(int) for sample in samples}
        joined: dict[int, array[int]] = defaultdict(lambda: array("q"))
        for member, changes in holdings:
            for sample in samples:
                if sample == Sample.LOWEST_OF_MONTH:
                    joined[member].extend(chain.from_iterable(changes))
                else:
                    add_up = sum_days if sample == Sample.DAILY else sum_month_ends
                    points[sample][member] += add_up(changes, self._year)
        for member, flat in joined.items():
            changes = list(zip(flat[::2], flat[1::2], strict=True))
            points[Sample.LOWEST_OF_MONTH][member] = sum_month_lows(changes, self._year)
        return points

    def _walk_shares(self, measure: Measure) -> Holdings:
        """Walk the capital in one class.

        A member has one ledger account for all classes: its rows tell the days, the state the shares.
        """
        share_class = measure.number
        par = shares.get_class(self._view, share_class).par
        for account, walked in self._walk(measure):
            member, rows = AccountName.from_key(account).sub, list(walked)
            held = self._list_held(member, share_class, rows.copy())
            changes = self._list_changes((time, par * count) for time, count in held)
            for row, dated in self._list_dated(account, rows):
                if dated.share_class == share_class and row.code != PostingCode.BROUGHT_IN:
                    changes += self._move(row, row.credited, dated.value_day)
            imported = self._list_imported(account, rows)
            for __, count in self._list_held(member, share_class, imported[-1:]):
                changes += self._move(imported[-1], par * count, get_member(self._view, member).joined_day)
            yield member, changes

    def _list_held(self, member: int, share_class: int, rows: list[Row]) -> list[tuple[int, int]]:
        """List, by one seek, the time of each row and the shares after its block, from the first share on."""
        table, held = shares.HELD_AT, list[tuple[int, int]]()
        if rows:
            start = table.key(member, share_class, HEIGHT_LAST - rows[-1].height)
            for key, record in table.scan(self._view, member, share_class, start=start):
                since = HEIGHT_LAST - table.parts(key)[2]
                while rows and rows[-1].height >= since:
                    held.append((rows.pop().time, record.shares))
                if not rows:
                    break
        return held[::-1]

    def _walk_savings(self, measure: Measure) -> Holdings:
        """Walk the savings in one product; 0: in all."""
        for account, walked in self._walk(measure):
            rows = list(walked)
            changes = self._list_changes((row.time, row.balance) for row in rows)
            for row, dated in self._list_dated(account, rows):
                if row.code != PostingCode.BROUGHT_IN:
                    changes += self._move(row, row.credited, dated.value_day)
            imported = self._list_imported(account, rows)
            saver = self._find_saver(account) if changes or imported else None
            if saver is not None and measure.number in (0, saver.product):
                for row in imported:
                    changes += self._move(row, row.credited, get_member(self._view, saver.member).joined_day)
                yield saver.member, changes

    def _find_dated(self, account: bytes, row: Row) -> DatedRow | None:
        """Return the value date of a row. What is posted after the year's closing never changes the year."""
        if not self._year.is_dated or row.time < self._times.start:
            return None
        dated = DATED_ROWS.peek(self._view, DATED_ROWS.key(account, row.sequence))
        is_too_late = dated is not None and dated.is_year_closed and row.time >= self._times.stop
        return None if is_too_late else dated

    def _list_dated(self, account: bytes, rows: list[Row]) -> list[tuple[Row, DatedRow]]:
        return [(row, dated) for row in rows if (dated := self._find_dated(account, row))]

    def _list_imported(self, account: bytes, rows: list[Row]) -> list[Row]:
        """List the opening balances that were posted in the year, or later with a cut-over in it."""
        imported = [row for row in rows if row.code == PostingCode.BROUGHT_IN and self._year.is_dated]
        return [row for row in imported if row.time in self._times or self._is_of_year(account, row)]

    def _is_of_year(self, account: bytes, row: Row) -> bool:
        dated = self._find_dated(account, row)
        if dated is None or dated.is_year_closed:
            return row.time in self._times
        return self._year.first_day <= dated.value_day <= self._year.last_day

    def _move(self, row: Row, amount: int, day: int) -> list[Change]:
        """Return the changes that let an amount count from a day, instead of from the posting of its row."""
        changes = ((day, amount), (compute_day(row.time, self._year.utc_offset_seconds), -amount))
        return [change for change in changes if change[0] <= self._year.last_day]

    def _sum_loan_interest(self, measure: Measure) -> Points:
        """Sum the interest that was paid on each member's loans; what was waived or written off was not.

        With value dates, what guarantors have paid is not the borrower's patronage either. One row may
        then hold the difference of a replay across a year's end, so the cut-off divides it between the years.
        """
        paid = Counter[int]()
        for account, rows in self._walk(measure):
            product = get_stored(self._view, AccountName.from_key(account).sub).terms
            of_guarantors = guarantors_key(product) if self._year.is_dated else None
            for row in rows:
                if row.time in self._times and row.contra != of_guarantors and self._is_paid(account, row):
                    paid[int.from_bytes(row.ref, "big")] += row.credited
        if self._year.is_dated:
            paid.update(self._sum_late_interest(self._year.name))
            paid.subtract(self._sum_late_interest(self._year.name - 1))
        points: Points = defaultdict(int)
        for loan, amount in paid.items():
            points[lending.get_loan(self._view, loan).member] += amount
        return points

    def _is_paid(self, account: bytes, row: Row) -> bool:
        """Return whether a row pays interest, or corrects how a payment was split after its value date."""
        return row.code == PostingCode.LOAN_MOVED and (
            row.contra_class in LIABILITIES
            or (row.contra_class in _OTHER_DEBTS and self._find_dated(account, row) is not None)
        )

    def _sum_late_interest(self, year: int) -> Counter[int]:
        """Sum by loan the interest that its borrower had paid by a year's end, but that was posted later.

        What the cut-off adds to a loan's interest income and not to its receivable has been paid. Both tables
        stop changing for a loan when the year is closed.
        """
        paid = Counter[int]()
        for key, late in CUT_OFF.scan(self._view, year):
            __, account, loan, __ = CUT_OFF.parts(key)
            if loan and class_of(account) in _INTEREST_CLASSES and asset_of(account) == self._asset:
                paid[loan] -= late.balance
        for key, returned in RETURNED_INTEREST.scan(self._view, year):
            __, loan = RETURNED_INTEREST.parts(key)
            if get_stored(self._view, lending.get_loan(self._view, loan).product).terms.asset == self._asset:
                paid[loan] += returned.amount
        return paid

    def _sum_paid_to(self, measure: Measure) -> Points:
        """Sum what went from each member's free balance to that of an address, less what came back."""
        points: Points = defaultdict(int)
        own_list = b""
        for _, rows in self._walk(measure):
            for row in rows:
                if row.time not in self._times or row.contra_class not in PAYERS:
                    continue
                if row.contra_class == Chart.CLEARING and row.side == Side.DEBIT:
                    own_list = row.contra
                elif member := self._members.get(row.contra[:20]):
                    points[member] += row.credited
        for account, rows in self._journal.walk(ALL_ACCOUNTS) if own_list else ():
            if class_of(account) == Chart.FREE_BALANCE and (member := self._members.get(account[:20])):
                listed = [row for row in rows if row.contra == own_list and row.time in self._times]
                points[member] -= sum(row.amount for row in listed if row.side == Side.CREDIT)
        return points

    def _walk(self, measure: Measure) -> Iterator[tuple[bytes, Iterable[Row]]]:
        for prefix in list_prefixes(measure, self._asset):
            yield from self._journal.walk(prefix)

    def _list_changes(self, balances: Iterable[tuple[int, int]]) -> list[Change]:
        """List how a balance changed from day to day; all that was before the year counts for its eve."""
        ends: dict[int, int] = {}
        eve, offset = self._year.first_day - 1, self._year.utc_offset_seconds
        for time, balance in balances:
            if time < self._times.stop:
                ends[max(eve, compute_day(time, offset))] = balance
        steps = zip(ends.items(), (0, *ends.values()), strict=False)
        return [(day, balance - before) for (day, balance), before in steps if balance != before]

    def _find_saver(self, account: bytes) -> savings.Closed | None:
        number, view = AccountName.from_key(account).sub, self._view
        if found := savings.ACCOUNTS.get(view, savings.ACCOUNTS.key(number)):
            return savings.Closed(found.member, found.product)
        return savings.CLOSED.get(view, savings.CLOSED.key(number)) or self._forgotten_savers.get(account)

    @cached_property
    def _forgotten_savers(self) -> dict[bytes, savings.Closed]:
        """Version 1 of savings forgets a closed account: payments tell its owner, interest its product."""
        found = {}
        for prefix in list_prefixes(Measure(Source.SAVINGS), self._asset):
            for account, rows in self._journal.walk_all(prefix):
                others = {row.contra_class: row.contra for row in rows}
                if member := self._members.get(others.get(Chart.FREE_BALANCE, b"")[:20]):
                    interest = others.get(Chart.INTEREST_PAYABLE)
                    found[account] = savings.Closed(
                        member, AccountName.from_key(interest).sub if interest else 0
                    )
        return found

    @cached_property
    def _members(self) -> dict[bytes, int]:
        """Return by address the newest membership that began by the end of the year."""
        return {
            member.account: int(MEMBERS.parts(key)[0])
            for key, member in MEMBERS.scan(self._view)
            if 0 < member.joined_day <= self._year.last_day
        }
