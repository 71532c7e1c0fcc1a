"""Functions of `credit` that `lending` calls: notes after each event of a loan, the score and the limit.

Once for each event: `note_loan` with the loan as it stands, `note_row` for what was due and is now paid in
full (or was charged off), `note_guarantee` as a loan ends or is 90 days late. `score` and `limit` answer.
"""

from dataclasses import dataclass

from protocol.contracts.credit.errors import CreditError
from protocol.contracts.credit.parts import (
    Facts,
    Part,
    compute_limit,
    compute_mark,
    compute_parts,
    compute_score,
    find_band,
)
from protocol.contracts.credit.records import (
    ATTESTED,
    DEFAULT_BANDS,
    LOANS,
    LOANS_MAX,
    MARK_MONTHS_MAX,
    MARKS,
    RELIEF,
    STOOD,
    TABLE,
    TERM_DAYS_MIN,
    BandTable,
    Mark,
    OpenLoan,
    Outcomes,
    ScorePart,
)
from protocol.contracts.members.records import find_member
from protocol.contracts.savings.records import count_deposit_months, count_months, list_saved, sum_savings
from protocol.vm.context import Context, fail
from protocol.vm.view import View


@dataclass(frozen=True, slots=True)
class Score:
    """A score, its parts in the order of their numbers, and the day for which it holds."""

    score: int
    parts: tuple[Part, ...]
    as_of: int


@dataclass(frozen=True, slots=True)
class Offer:
    """How much a score and savings carry, what is added to the rate, and the score."""

    amount: int
    addon_ppm: int
    score: int


# --- notes


def note_loan(
    ctx: Context,
    member: int,
    loan: int,
    asset: int,
    lent: int,
    owed: int,
    term_days: int,
    overdue: int = 0,
    due_day: int = 0,
) -> None:
    """Note a loan as it stands after an event.

    Args:
        owed: principal that is out; 0: the loan is over.
        overdue: principal of the rows that are overdue.
        due_day: of the oldest of them. How late it is follows from the day on which it is asked.
    """
    key = LOANS.key(member, loan)
    if not owed:
        LOANS.delete(ctx.view, key)
        return
    if LOANS.get(ctx.view, key) is None:
        count = sum([1 for _ in LOANS.scan(ctx.view, member)])
        if count >= LOANS_MAX:
            fail(CreditError.TOO_MANY, "credit.loans", LOANS_MAX, count + 1)
    LOANS.put(ctx.view, key, OpenLoan(asset, lent, owed, overdue, due_day, term_days))


def note_row(
    ctx: Context, member: int, due_day: int, principal: int, days_late: int, term_days: int, fresh: bool
) -> None:
    """Note what was due and has been paid, in the month in which it was due.

    Rules: 1. a loan of less than 30 days, or what was paid with a fresh loan, counts nothing.

    Args:
        days_late: below 0: before it was due.
        fresh: paid with money that was lent for it.
    """
    if term_days < TERM_DAYS_MIN or fresh or not principal:
        return
    _add_mark(ctx.view, member, due_day, principal, days_late, term_days, 1)
    _forget(ctx.view, member, count_months(ctx.environment.day))


def undo_row(
    ctx: Context, member: int, due_day: int, principal: int, days_late: int, term_days: int, fresh: bool
) -> None:
    """Take back what `note_row` has noted: the payment was reversed."""
    if term_days < TERM_DAYS_MIN or fresh or not principal:
        return
    if MARKS.get(ctx.view, MARKS.key(member, count_months(due_day))) is not None:
        _add_mark(ctx.view, member, due_day, principal, days_late, term_days, -1)


def _add_mark(
    view: View, member: int, due_day: int, principal: int, days_late: int, term_days: int, sign: int
) -> None:
    key = MARKS.key(member, count_months(due_day))
    old, more = MARKS.get(view, key) or Mark(), compute_mark(principal, days_late, term_days)
    new = Mark(old.weight + sign * more.weight, old.points + sign * more.points, old.rows + sign)
    if new.rows:
        MARKS.put(view, key, new)
    else:
        MARKS.delete(view, key)


def note_guarantee(ctx: Context, guarantor: int, is_good: bool, in_ring: bool) -> None:
    """Note that a loan for which a member stood has ended well, or is 90 days late; half of it in a ring."""
    month = count_months(ctx.environment.day)
    key = STOOD.key(guarantor, month)
    old = STOOD.get(ctx.view, key) or Outcomes()
    halves = 1 if in_ring else 2
    STOOD.put(ctx.view, key, Outcomes(old.good + halves * is_good, old.bad + halves * (not is_good)))


def _forget(view: View, member: int, month: int) -> None:
    """Forget a month that counts nothing any more, if there is one."""
    for key, _ in MARKS.scan(view, member):
        _, first = MARKS.parts(key)
        if month - first >= MARK_MONTHS_MAX:
            MARKS.delete(view, key)
        return


# --- score and limit


def score(ctx: Context, member: int) -> Score:
    """Return the score of a member today."""
    return compute_for(ctx.view, member, ctx.environment.day)


def limit(
    ctx: Context, member: int, asset: int, product_max: int, debt_service_max: int, exposure_max: int
) -> Offer:
    """Return how much can be lent to a member in an asset, and what is added to the rate."""
    view, today = ctx.view, ctx.environment.day
    found = compute_for(view, member, today).score
    table = get_table(view, asset)
    band = find_band(table.bands, found)
    saved = sum_savings(view, member, asset)
    amount = compute_limit(band, found, saved, table.starter, product_max, debt_service_max, exposure_max)
    return Offer(amount, band.addon_ppm, found)


def compute_for(view: View, member: int, today: int) -> Score:
    """Compute the score of a member on a day."""
    parts = compute_parts(collect_facts(view, member, today))
    return Score(compute_score(parts), parts, today)


def get_table(view: View, asset: int) -> BandTable:
    """Return what a score is worth in an asset."""
    return TABLE.get(view, TABLE.key(asset)) or BandTable(DEFAULT_BANDS, starter=0)


def collect_facts(view: View, member: int, today: int) -> Facts:
    """Collect all that the score of a member comes from."""
    month = count_months(today)
    found = find_member(view, member)
    joined = found.joined_day if found is not None and found.joined_day else today
    marks = _list_marks(view, member, month)
    saved = list_saved(view, member)
    owed: dict[int, int] = {}
    in_use = 0
    for _, loan in LOANS.scan(view, member):
        owed[loan.asset] = owed.get(loan.asset, 0) + loan.owed
        in_use = max(in_use, -(-loan.owed * 1_000 // max(loan.lent, 1)))
        if loan.overdue and loan.term_days >= TERM_DAYS_MIN:
            mark = compute_mark(loan.overdue, max(today - loan.due_day, 0), loan.term_days)
            marks.append((max(month - count_months(loan.due_day), 0), mark))
    savings = dict(saved)
    ratios = [savings.get(asset, 0) * 1_000 // amount for asset, amount in owed.items()]
    stood = []
    for key, outcomes in STOOD.scan(view, member):
        _, noted = STOOD.parts(key)
        stood.append((month - noted, outcomes))
    return Facts(
        marks=tuple(marks),
        deposits=count_deposit_months(view, member, today),
        months=max(month - count_months(joined), 0),
        saves=any(amount for _, amount in saved),
        has_borrowed=bool(marks or owed),
        saved_for_debt=min(ratios, default=0),
        in_use=in_use,
        stood=tuple(stood),
        attested=sum([1 for _, row in ATTESTED.scan(view, member) if row.until_day >= today]),
        relief=_list_relief(view, member, today),
    )


def _list_marks(view: View, member: int, month: int) -> list[tuple[int, Mark]]:
    found = []
    for key, mark in MARKS.scan(view, member):
        _, due = MARKS.parts(key)
        found.append((max(month - due, 0), mark))
    return found


def _list_relief(view: View, member: int, today: int) -> tuple[int, ...]:
    rows = [RELIEF.get(view, RELIEF.key(member, part)) for part in ScorePart.words()]
    return tuple([row.points if row is not None and row.until_day >= today else 0 for row in rows])
