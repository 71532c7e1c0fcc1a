"""Changing a loan's history (version 4): one replay, and one posting of the difference.

Later events shrink to what the loan still needed, and the rest goes back to where it came from. A replay
corrects arithmetic and takes no decision again, so no event ever grows.

*Source*: docs/internals/loan-history.md#replay.
"""

from collections.abc import Callable

from protocol.contracts.ledger.accounts import account_key, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.lending import checkpoints, cover, year_end
from protocol.contracts.lending.book import Book
from protocol.contracts.lending.checkpoints import CHECKPOINT_EVENTS, Position
from protocol.contracts.lending.clearing import CLEARING_DAYS
from protocol.contracts.lending.early_payments import Excess, put_excess
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.events import Backdated, Repaid
from protocol.contracts.lending.guarantee_calls import CallRevision
from protocol.contracts.lending.job_start import start_daily_job
from protocol.contracts.lending.payments import (
    FROM_OUTSIDE,
    PAYMENTS,
    Payment,
    Source,
    count_due_soon,
    count_left,
    get_payment,
    locate,
    note_clearing,
    pay_today,
    reduce_entry,
)
from protocol.contracts.lending.posting import (
    Split,
    catch_up_year,
    count_loan,
    save_book,
    save_state,
    settle_total,
    write_rows,
)
from protocol.contracts.lending.product_records import guarantors_key
from protocol.contracts.lending.records import EVENTS, ID, Entry, EntryKind, LoanStatus, put_loan
from protocol.contracts.lending.replay import History, Replay, Start, Step, end_of
from protocol.contracts.lending.restitution import Spare, find_source, give_back, make_spare
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import OPEN_STATUSES, get_member
from protocol.contracts.treasury import cut_off
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.records import replace


def act_for(ctx: Context, borrower: Address) -> Context:
    """Return a context of `lending` that may debit a borrower. The caller answers for the authority."""
    return Context(ctx.view, ctx.registry, ctx.environment, ctx.registry.by_id[ID], borrower, ctx.depth)


def pay_as_of(
    ctx: Context, loan: int, at_most: int, day: int, count: Callable[[Book], int], source: int
) -> tuple[int, int]:
    """Pay from the borrower's current account what `count` finds in the book of a day, up to an amount.

    Returns the amount and its event, or zeros if nothing was needed. No lien stops the payment.

    Raises:
        CallFailed: NOT_REVERSIBLE if the day lies before `replay.find_first_day`; FUNDS, FROZEN.
    """
    view, today, history = ctx.view, ctx.environment.day, History(ctx.view, loan)
    start, owner = (
        _check_start(history.find_start(day), loan, day),
        get_member(view, history.loan.member).account,
    )
    ctx, event, payment = act_for(ctx, owner), history.stored.events + 1, Payment(source, today)
    position = locate(event, day, payment)
    book = Replay(history, start, LendingRules.of(ctx), today).run(position)
    amount = min(at_most, count(book))
    if amount <= 0:
        return 0, 0
    if day == today:
        pay_today(ctx, loan, book, amount, owner, source, Excess.WAITS)
        save_book(
            ctx,
            loan,
            book,
            history.stored,
            account_key(owner, Chart.FREE_BALANCE, book.product.asset),
            amount,
        )
    else:
        revision = Revision(ctx, history, start, position)
        EVENTS.put(view, EVENTS.key(loan, event), Entry(EntryKind.PAID, day, amount, owner))
        left = count_left(view, history.loan.member, book.product.asset, amount)
        PAYMENTS.put(view, PAYMENTS.key(loan, event), replace(payment, left=left))
        put_excess(view, book.product, loan, event, Excess.WAITS)
        note_clearing(ctx, loan, book, event, amount, owner, source)
        # A payoff uses up an advance, so the rest of the money makes good a later refund of that advance.
        book = revision.post(amount, refunded_max=at_most - amount if source in FROM_OUTSIDE else 0)
    if history.loan.status == LoanStatus.CLOSED:
        start_daily_job(ctx, history.loan.product)  # which sees the payment clear
    ctx.emit(Repaid(loan, history.loan.member, event, amount, book.count_payoff()))
    if day < today and source in FROM_OUTSIDE:
        ctx.emit(Backdated(loan, history.loan.member, event, today - day))
    return amount, event


def move_payment(ctx: Context, loan: int, event: int, entry: Entry, day: int) -> Book:
    """Let a payment count from an earlier day; returns today's book.

    Raises:
        CallFailed: NOT_REVERSIBLE.
    """
    view, payment = ctx.view, get_payment(ctx.view, loan, event)
    revision = revise(ctx, History(view, loan), Position(day, False, event))
    EVENTS.put(view, EVENTS.key(loan, event), replace(entry, day=day))
    if payment is not None:  # Its amount no longer depends on what was due on its day.
        source = Source.OUTSIDE if payment.source in FROM_OUTSIDE else Source.TRANSFER
        PAYMENTS.put(view, PAYMENTS.key(loan, event), replace(payment, source=source))
    return revision.post(0, entry.payer)


def restate(ctx: Context, loan: int, day: int, change: Callable[[], None]) -> None:
    """Make a change that affects a running or closed loan from a day on, as far back as a replay reaches."""
    history = History(ctx.view, loan)
    start = history.find_start(day - 1)
    revision = Revision(ctx, history, start, Position(max(day, start.first_day), False, 0))
    change()
    revision.post(0)


def revise(ctx: Context, history: History, position: Position) -> "Revision":
    """Begin a change of a stored event, which affects the loan from a position on.

    Raises:
        CallFailed: NOT_REVERSIBLE if no replay reaches the event.
    """
    start = history.find_earlier_start(position.day) if position.event > history.stored.sealed else None
    return Revision(ctx, history, _check_start(start, history.number, position.day), position)


def _check_start(start: Start | None, number: int, day: int) -> Start:
    if start is None or start.first_day > day:
        fail(LendingError.NOT_REVERSIBLE, "lending.replay", None, number)
    return start


def reopen(ctx: Context, number: int, book: Book) -> None:
    """Let a closed loan run again if its book owes something.

    Raises:
        CallFailed: NOT_REVERSIBLE if the borrower has left.
    """
    if book.loan.status != LoanStatus.CLOSED or book.is_settled():
        return
    if get_member(ctx.view, book.loan.member).status not in OPEN_STATUSES:
        fail(LendingError.NOT_REVERSIBLE, "lending.replay", None, number)
    book.loan = replace(book.loan, status=LoanStatus.ACTIVE)
    put_loan(ctx.view, number, book.loan)
    start_daily_job(ctx, book.loan.product)
    count_loan(ctx, book.loan.product, 1)
    cover.restore(ctx, number, book.loan, book.product)


class Revision:
    """One change of a loan's history. Make it before the change is written, and call `post` afterwards."""

    def __init__(self, ctx: Context, history: History, start: Start, position: Position) -> None:
        self._owner = get_member(ctx.view, history.loan.member).account
        self._ctx = ctx = act_for(ctx, self._owner)
        self._history, self._start, self._position = history, start, position
        self._spare: list[Spare] = []
        self._enforceable: dict[int, bool] = {}
        self._calls = CallRevision(ctx.view, history.number)
        settle_total(ctx, history.loan.product, history.product)
        catch_up_year(ctx, history.number, history.loan, history.stored)
        self._year_ends = []
        if last_days := year_end.list_last_days(ctx, history.product.asset, position.day):
            old = Replay(history, start, LendingRules.of(ctx), ctx.environment.day)
            self._year_ends = [replace(old.run(end_of(day)).state) for day in last_days]

    def post(self, amount: int, payer: Address | None = None, refunded_max: int = 0) -> Book:
        """Replay the loan as its history is now, and post the difference; returns today's book.

        Args:
            amount: that the change adds to the payments; negative if it takes some out.
            payer: whose current account that concerns, if not the borrower's.
            refunded_max: how much of the later refunds may turn out to have had no ground.

        Raises:
            CallFailed: NOT_REVERSIBLE if more than that was refunded.
        """
        ctx, history, number = self._ctx, self._history, self._history.number
        account = account_key(payer or self._owner, Chart.FREE_BALANCE, history.product.asset)
        open_account(ctx.view, account)
        book = self._replay(account)
        if sum([-one.amount for one in self._spare if one.amount < 0]) > refunded_max:
            fail(LendingError.NOT_REVERSIBLE, "lending.replay_event", None, self._position.event)
        amount -= sum([one.amount for one in self._spare if one.account == account])
        others = [one for one in self._spare if one.account != account]
        self._save(book, account, amount, [(one.account, one.split) for one in others])
        for one in reversed(others):
            give_back(ctx, number, book, one, account)
            entry = one.step.entry
            if entry.kind == EntryKind.INTEREST_FORGIVEN or one.account == guarantors_key(book.product):
                year_end.note_returned_interest(
                    ctx, number, book.product.asset, entry.day, one.split.interest
                )
        if others:
            cover.fit(ctx, number, book.loan, book.product, book.state.principal_out, may_grow=True)
            cover.follow(ctx, number, book)
        return book

    def _replay(self, account: bytes) -> Book:
        ctx, history, today = self._ctx, self._history, self._ctx.environment.day
        if not self._start.is_stored:
            checkpoints.delete_after(ctx.view, history.number, self._start.position)
        added = int(self._position.event > history.stored.events)
        replay = Replay(history, self._start, LendingRules.of(ctx), today, added)
        for old in self._year_ends:
            for step in replay.walk(end_of(old.as_of)):
                self._repeat(replay, step)
            year_end.note_change(ctx, history.number, old, replay.book, account)
        for step in replay.walk(end_of(today)):
            self._repeat(replay, step)
        return replay.book

    def _repeat(self, replay: Replay, step: Step) -> None:
        ctx, number, book, event = self._ctx, self._history.number, replay.book, step.position.event
        if event % CHECKPOINT_EVENTS == 0 and book.rules.value_dates and step.position > self._start.position:
            checkpoints.store(ctx, number, book, step.position, replay.find_first_event())
        amount = replay.count_possible(step.entry)
        if step.entry.kind == EntryKind.TAKEN_FROM_SECURITY:
            # The steps of one night were decided together, before the first of them paid anything.
            is_late = book.days_in_default() >= book.product.enforce_days
            self._enforceable.setdefault(
                step.entry.day, is_late or step.entry.day == self._start.position.day
            )
        if step.position > self._position:
            amount = min(amount, self._count_needed(book, step))
            if step.payment is not None and step.payment.source == Source.GUARANTORS:
                has_cleared = self._position.day + CLEARING_DAYS <= step.entry.day
                amount = self._calls.revise(event, book, step.entry.amount, amount, has_cleared=has_cleared)
        payment = replay.repeat(step, amount)
        if payment is not None and payment != step.payment:
            PAYMENTS.put(ctx.view, PAYMENTS.key(number, event), payment)
        if spare := step.entry.amount - amount:
            reduce_entry(ctx.view, number, event, step.entry, spare)
            self._spare.append(make_spare(book, step, payment, spare))

    def _count_needed(self, book: Book, step: Step) -> int:
        """Return the most that a later event would have paid, had the change been known in time."""
        match find_source(self._ctx.view, self._history.number, step):
            case Source.OUTSIDE:
                return book.count_payoff()
            case Source.OUTSIDE_FOR_DUE:
                return count_due_soon(book)
            case Source.STANDING_ORDER | Source.SET_OFF:
                return book.count_collectable()
            case Source.CURRENT_ACCOUNT | Source.SAVINGS | Source.GUARANTORS:
                return book.count_collectable() if self._enforceable[step.entry.day] else 0
        return step.entry.amount

    def _save(self, book: Book, account: bytes, amount: int, returned: list[tuple[bytes, Split]]) -> None:
        ctx, number, start = self._ctx, self._history.number, self._start
        rows = (
            sorted(book.changed)
            if start.is_stored
            else range(start.checkpoint.state.unpaid_n, book.loan.rows)
        )
        write_rows(ctx, number, book, rows)
        reopen(ctx, number, book)
        if book.days_in_default() and not start.is_stored:
            book.state.next_day = (
                ctx.environment.day + 1
            )  # the days on which collection was due may have passed
        row = get_account(ctx.view, account)
        is_itemised = (
            not start.is_stored and account[:20] == self._owner and row is not None and not row.is_frozen
        )
        with cut_off.stamped(ctx, self._position.day, PostingCode.LOAN_MOVED):
            save_state(ctx, number, book, self._history.stored, account, amount, returned, is_itemised)
