"""Loan products, and loans from application to repayment or charge-off."""

from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.outages import OUTAGES
from protocol.contracts.lending.posting import open_book
from protocol.contracts.lending.product_options import OPTIONS
from protocol.contracts.lending.product_records import PRODUCTS, EarlyRule, get_product
from protocol.contracts.lending.queries import query_offer
from protocol.contracts.lending.records import CLAIMS, LOANS, PLANS, LoanStatus, get_state
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.periods import Unit
from protocol.contracts.security.records import list_guarantees
from protocol.finance.schedule import Method
from tests.histories.authority import list_holders
from tests.histories.declare import Moves
from tests.histories.moves.savings import find_savings_book
from tests.histories.moves.security import secure
from tests.histories.world import Ask, Wait
from tests.protocol.contracts.lending_world import PRODUCT, check_sums
from tests.protocol.founded import DAY

moves = Moves("lending", weight=7)
moves.add_drawn("close_product", "require_course", weight=0.05)
_STRICT = PRODUCT | {
    "name": "strict",
    "asset": 1,
    "principal_max": 1 << 40,
    "auto_max": 1 << 40,
    "period_unit": Unit.DAYS,
    "enforce_days": 30,
}


@moves.invariant
def check_products(world):
    for (number,), product in world.rows(PRODUCTS).items():
        if product.terms.asset == 1:
            check_sums(world.coop, number)


@moves.add(
    "apply", "pledge_savings", "decide", "give_reason", "approve", "reject", "withdraw", "accept", weight=5
)
def borrow(history):
    if not (found := history.pick_row(PRODUCTS, where=lambda product: product.is_open)):
        return
    (number, stored), borrower, share = found, history.member(), history.coop.share
    product = stored.terms
    principal = max(
        history.pick(share, 2 * share, history.random.randint(1, 9 * share)), product.principal_min
    )
    rows = min(max(history.pick(1, 2, 3, 6, 12, 24), product.rows_min), product.rows_max)
    history.fund(borrower, principal)
    history.call("savings.open", from_=borrower, product=find_savings_book(history), amount=principal)
    loan = history.call(
        "lending.apply", from_=borrower, product=number, principal=principal, rows=rows, income=1 << 40
    )
    if not loan:
        return
    for _ in range(history.pick(0, 1, 3)):
        secure(history, loan, borrower, principal)
    if history.chance(0.3):
        history.call(
            "lending.pledge_savings", from_=borrower, loan=loan, amount=principal // history.pick(1, 2)
        )
    yield from _conclude(history, loan, borrower)


def _conclude(history, loan, borrower):
    history.call("lending.decide", by=borrower, loan=loan)
    for approver in list_holders(history, "credit"):
        if _get_status(history, loan) == LoanStatus.APPLIED:
            if history.chance(0.6):
                history.call("lending.give_reason", by=approver, loan=loan)
            history.call(
                "lending.reject" if history.chance(0.03) else "lending.approve", by=approver, loan=loan
            )
    yield history.pick(0, 0, DAY, 4 * DAY)
    if not accept_offer(history, loan, borrower) and history.chance(0.7):
        history.call("lending.withdraw", from_=borrower, loan=loan)


@moves.add("apply_for_top_up", weight=2)
def top_up(history):
    if not (found := _pick_loan(history, LoanStatus.ACTIVE)):
        return
    old, loan, borrower = found
    number, _ = history.pick_row(OPTIONS, where=lambda one: not one.top_up_after_bp) or (loan.product, None)
    product = get_product(history.view, number)
    principal = max(loan.principal + history.pick(0, 1, 1) * history.coop.share, product.principal_min)
    rows = min(max(loan.rows, product.rows_min), product.rows_max)
    terms = {"product": number, "principal": principal, "rows": rows, "income": 1 << 40}
    if not (new := history.call("lending.apply_for_top_up", from_=borrower, replaces=(old,), **terms)):
        return
    for member, guarantee in list_guarantees(history.view, old):
        owner, amount = history.account_of(member), guarantee.amount
        history.call(
            "security.offer_guarantee", owner=owner, loan=new, account=guarantee.account, amount=amount
        )
    yield from _conclude(history, new, borrower)


def _get_status(history, loan):
    return LOANS.get(history.view, LOANS.key(loan)).status


def accept_offer(history, loan, borrower):
    question = query_offer.question(loan, history.today)
    answer = history.take(Ask("lending", question.name, question.arguments))
    if _get_status(history, loan) != LoanStatus.APPROVED or answer is None:
        return None
    offer = question.read(answer)
    return history.call(
        "lending.accept",
        from_=borrower,
        loan=loan,
        terms_hash=offer.terms_hash,
        annual_ppm=offer.annual_ppm or 0,
    )


def _pick_loan(history, *statuses):
    """Return the number, the record and the borrower's address of a loan, or None."""
    found = history.pick_row(LOANS, where=lambda loan: loan.status in statuses)
    return found and (*found, history.account_of(found[-1].member))


def _open_book(history, number, loan):
    view, rules = history.view, LendingRules.of(history.coop.running)
    return open_book(
        view, number, loan, get_product(view, loan.product), get_state(view, number), history.today, rules
    )


@moves.add("repay", "prepay", "pay_due", "backdate", "reverse", weight=8)
def repay(history):
    if found := _pick_loan(history, LoanStatus.ACTIVE):
        number, loan, borrower = found
        book = _open_book(history, number, loan)
        due, payoff = book.count_due(), book.count_payoff()
        coming = book.row(min(book.state.due_n, loan.rows - 1)).owed
        amounts = (
            due + coming,
            due + coming,
            due + 2 * coming,
            due,
            due,
            due,
            due // 2,
            due + 1,
            payoff,
            payoff - 1,
            payoff + 500,
            payoff // 2,
            book.count_penalty(),
        )
        amount = max(history.pick(*amounts), 1)
        history.fund(borrower, amount)
        method = history.pick("lending.repay", "lending.repay", "lending.prepay", "lending.pay_due")
        is_paid = history.call(method, from_=borrower, loan=number, amount=amount, at_most=amount)
        if is_paid and history.chance(0.3):
            event, day = get_state(history.view, number).events, history.today - history.pick(1, 3, 10)
            history.call(
                history.pick("lending.backdate", "lending.reverse"), loan=number, event=event, day=day
            )


@moves.add("start_autopay", "cancel_autopay", weight=2)
def repay_automatically(history):
    if found := _pick_loan(history, LoanStatus.ACTIVE):
        number, _, borrower = found
        history.call("lending.start_autopay", from_=borrower, loan=number)
        yield history.pick(1, 40, 200) * DAY
        history.call("lending.cancel_autopay", from_=borrower, loan=number)


@moves.add("waive", weight=2)
def waive(history):
    if found := _pick_loan(history, LoanStatus.ACTIVE):
        number, loan, _ = found
        book, of_interest = _open_book(history, number, loan), history.chance(0.5)
        owed = book.count_interest() if of_interest else book.count_penalty()
        history.call(
            "lending.waive", loan=number, of_interest=of_interest, amount=max(owed // history.pick(1, 2), 1)
        )


@moves.add("reverse", "backdate", "refund", "call_in", weight=4)
def correct(history):
    if found := _pick_loan(history, LoanStatus.ACTIVE, history.pick(LoanStatus.ACTIVE, LoanStatus.CLOSED)):
        number, _, borrower = found
        event = max(get_state(history.view, number).events - history.pick(0, 0, 0, 1, 2), 1)
        method = history.pick("reverse", "reverse", "backdate", "backdate", "refund", "call_in")
        history.call(
            f"lending.{method}",
            from_=borrower,
            loan=number,
            event=event,
            day=history.today - history.pick(1, 3, 10, 31),
        )


@moves.add("ask_plan", "reschedule", "grant_plan")
def reschedule(history):
    if found := _pick_loan(history, LoanStatus.ACTIVE):
        number, _, borrower = found
        rows = history.pick(1, 2, 4, 12)
        history.call("lending.ask_plan", from_=borrower, loan=number, rows=rows)
        for approver in list_holders(history, "credit"):
            if (number,) not in history.rows(PLANS, number):
                break
            if rows > 2 and history.has_method("lending.grant_plan"):
                history.call("lending.grant_plan", by=approver, loan=number, rows=rows)
            else:
                history.call("lending.reschedule", by=approver, loan=number)


@moves.add("collect", "recover", weight=2)
def collect(history):
    if found := _pick_loan(history, LoanStatus.ACTIVE, LoanStatus.CHARGED_OFF):
        number, loan, borrower = found
        is_recovery = loan.status == LoanStatus.CHARGED_OFF and history.chance(0.7)
        if is_recovery:
            history.call("lending.recover", from_=borrower, loan=number)
        else:
            history.call("lending.collect", by=history.officer("loan_officer"), loan=number)


@moves.add("assets.transfer", "savings.open", "security.offer_guarantee", weight=1.5)
def default(history):
    """Let a member borrow with a guarantor, keep only a little money, and pay nothing."""
    found = history.pick_row(PRODUCTS, where=lambda row: row.is_open and row.terms.name == _STRICT["name"])
    if not found:
        create_strict_product(history)
        return
    borrower, guarantor, principal = history.member(), history.member(), 40 * history.coop.share
    book = find_savings_book(history)
    history.fund(guarantor, principal)
    account = history.call("savings.open", from_=guarantor, product=book, amount=principal)
    loan = history.call(
        "lending.apply", from_=borrower, product=found[0], principal=principal, rows=1, income=1
    )
    if not (account and loan):
        return
    history.call("security.offer_guarantee", owner=guarantor, loan=loan, account=account, amount=principal)
    history.call("lending.decide", by=borrower, loan=loan)
    if not accept_offer(history, loan, borrower):
        history.call("lending.withdraw", from_=borrower, loan=loan)
        return
    history.call("savings.open", from_=borrower, product=book, amount=history.coop.share)
    row = get_account(history.view, account_key(borrower, Chart.FREE_BALANCE, 1))
    amount = max(row.available - history.pick(1, 7, 100), 1)
    history.call("assets.transfer", from_=borrower, to=guarantor, asset=1, amount=amount)
    history.take(Wait(history.pick(5, 33, 33) * DAY))  # with no other move, since most would repay the loan


@moves.add("create_product", weight=0.01, at_first=2)
def create_strict_product(history):
    """Create a product for `default`, which calls on guarantors a month after its only instalment."""
    history.call("lending.create_product", **_STRICT)


@moves.add("write_off", weight=0.5)
def write_off(history):
    if found := _pick_loan(history, LoanStatus.ACTIVE):
        number, loan, _ = found
        if _open_book(history, number, loan).days_late():
            history.call("lending.write_off", by=history.officer("credit"), loan=number)


@moves.add("cancel_disbursement", weight=0.4)
def cancel_disbursement(history):
    if found := history.pick_row(LOANS, where=lambda loan: loan.is_open and history.today - loan.start < 40):
        number, loan = found
        history.fund(history.account_of(loan.member), loan.principal)
        history.call("lending.cancel_disbursement", loan=number)


@moves.add("release_claim", weight=0.3)
def release_claim(history):
    if found := history.pick_row(CLAIMS, where=lambda claim: claim.left):
        number, claim = found
        history.call("lending.release_claim", loan=number, amount=history.pick(1, claim.left))


@moves.add("waive_outage", weight=0.1)
def waive_outage(history):
    history.take(Wait(history.pick(3, 25) * DAY, is_down=True))
    if found := history.pick_row(OUTAGES, where=lambda outage: outage.last_day >= history.today):
        *_, outage = found
        history.call("lending.waive_outage", first_day=outage.first_day, last_day=outage.last_day)


@moves.add("create_product", at_first=3)
def create_product(history):
    history.call(
        "lending.create_product",
        **_draw_schedule(history),
        **_draw_arrears(history),
        **_draw_approval(history),
    )


@moves.add("create_product_with_options", "create_product_with_set_off", at_first=2)
def create_product_with_options(history):
    pick, schedule, locks = history.pick, _draw_schedule(history), history.chance(0.5)
    is_stated = history.has_method("lending.create_product_with_set_off") and history.chance(0.5)
    history.call(
        "lending.create_product_with_set_off" if is_stated else "lending.create_product_with_options",
        **schedule,
        **_draw_arrears(history),
        **_draw_approval(history) | ({"savings_multiple_bp": pick(10_000, 30_000)} if locks else {}),
        due_day=pick(0, 1, 15, 28, 31) if schedule["period_unit"] == Unit.MONTHS else 0,
        first_after_days=pick(1, 15, 45),
        skips_rest_days=history.chance(0.5),
        top_up_after_bp=pick(0, 0, 2_500),
        top_up_fee_bp=pick(0, 200),
        multiple_of=pick((), (find_savings_book(history),)),
        lock_savings=locks,
    )


def _draw_schedule(history):
    pick, method = history.pick, history.pick(*Method)
    unit, every = pick(
        (Unit.MONTHS, 1), (Unit.MONTHS, 1), (Unit.MONTHS, 3), (Unit.WEEKS, 2), (Unit.DAYS, 1), (Unit.DAYS, 30)
    )
    is_custom, is_flat = method == Method.CUSTOM, method == Method.FLAT
    return {
        "name": f"loan {history.time}",
        "asset": 1,
        "principal_min": 1_000,
        "principal_max": 1 << 40,
        "rows_min": 4 if is_custom else 1,
        "rows_max": 4 if is_custom else 60,
        "custom_bp": (0, 5_000, 0, 5_000) if is_custom else (),
        "rate_ppm": pick(0, 95_000, 120_000, 600_000, 2_400_000),
        "method": int(method),
        "day_count": history.random.randint(1, 6),
        "period_unit": unit,
        "every": every,
        "instalment_unit": pick(1, 1, 100),
        "grace_principal": pick(0, 0, 1, 6),
        "grace_interest": pick(0, 0, 1, 6),
        "interest_free": pick(0, 0, 0, 2),
        "balloon_bp": 3_000 if method == Method.BALLOON else 0,
        "early_rule": EarlyRule.KEPT_FOR_THE_NEXT_ROWS if is_flat else pick(*EarlyRule.words()),
        "is_daily": history.chance(0.05 if is_flat else 0.5),
        "fee_flat": 0,
        "fee_bp": pick(0, 100),
    }


def _draw_arrears(history):
    pick, suspend_days = history.pick, history.pick(20, 61, 91)
    due_buckets = history.random.sample(range(8), 8) if history.chance(0.3) else range(8)
    return {
        "order": (*due_buckets, 8, 9, 10, 11),
        "grace_days": pick(0, 3, 14),
        "penalty_flat": pick(0, 500),
        "penalty_ppm": pick(0, 500, 10_000),
        "cap_bp": pick(0, 2_000, 5_000, 10_000),
        "class_days": (0, 31, 61, 91, 181),
        "class_bp": (100, 500, 2_500, 5_000, 10_000),
        "floor_bp": pick(0, 3_500),
        "suspend_days": suspend_days,
        "enforce_days": pick(0, 30, 95),
        "charge_off_days": pick(suspend_days, 120, 366),
        "waive_max": 10**9,
        "forgive_max": 10**9,
        "fund": pick(0, 1),
    }


def _draw_approval(history):
    unlimited = (
        "months_min",
        "shares_min",
        "savings_multiple_bp",
        "dsr_bp",
        "exposure_bp",
        "reserve_bp",
        "coverage_bp",
        "score_min",
        "guarantors_min",
        "decided_by",
    )
    return dict.fromkeys(unlimited, 0) | {
        "loans_max": 5,
        "auto_max": history.pick(0, 1 << 40),
        "committee": "credit",
        "approvals": history.pick(1, 2),
        "guarantors_max": 5,
        "by_score": history.chance(0.2),
        "collateral": (),
    }
