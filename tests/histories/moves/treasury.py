"""Funds, budgets, payments, journal entries and the closing of a year."""

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.treasury.general import GeneralClass
from protocol.contracts.treasury.records import FUNDS, LINES, PAYMENTS, PaymentState
from protocol.money import date_from_days
from tests.histories.authority import BY_VOTE, list_holders
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("treasury", weight=3)
moves.add_drawn("contribute", weight=2)
moves.add_drawn("transfer", "lapse", "claim_stream", "stop_stream", weight=0.5)
moves.add_drawn("create_fund", "pay", "post_booking", weight=0.2)
moves.add_drawn("set_year_month", weight=0.03)


@moves.invariant
def check_budgets(world):
    lines = world.rows(LINES).values()
    assert all(line.spent + line.committed <= line.amount for line in lines)
    for (number,), fund in world.rows(FUNDS).items():
        assert fund.allotted == sum(line.amount - line.spent for line in lines if line.fund == number)
    assert world.coop.ask("treasury", "report", 1).is_balanced


@moves.add("allot", at_first=1)
def allot(history):
    year, *_ = date_from_days(history.today)
    amount, is_voted = history.pick(2, 20) * history.coop.share, history.chance(0.3)
    history.call("treasury.contribute", from_=history.member(), fund=1, amount=amount)
    by = BY_VOTE if is_voted else history.officer("board")
    history.call("treasury.allot", by=by, fund=1, amount=amount, year=year, owner="", deficit=is_voted)


@moves.add("appropriate", "change_line")
def change_budget(history):
    history.call(history.pick("treasury.appropriate", "treasury.change_line"), deficit=False)


@moves.add("request", "approve", "reject", weight=3)
def pay_a_bill(history):
    amount = history.pick(history.amount(), 11 * history.coop.share)
    payment = history.call(
        "treasury.request", by=history.officer("treasurer"), payee=history.member(), amount=amount
    )
    while (
        payment and history.rows(PAYMENTS)[payment,].state == PaymentState.REQUESTED and history.chance(0.9)
    ):
        method = "treasury.reject" if history.chance(0.1) else "treasury.approve"
        history.call(method, by=history.officer("treasurer"), payment=payment)
        yield history.pick(0, 0, DAY)


@moves.add("open_stream")
def open_stream(history):
    history.call(
        "treasury.open_stream",
        payee=history.member(),
        rate_numerator=history.pick(1, 7),
        rate_denominator=DAY,
        from_time=history.time + 10 * DAY,
        until=history.time + history.pick(30, 200) * DAY,
    )


@moves.add("book", "book_dated", "approve_booking", "reject_booking", weight=3)
def book(history):
    pick, (year, *_) = history.pick, date_from_days(history.today)
    debit, credit = [(pick(*GeneralClass.words()), 0, None) for _ in range(2)]
    income, to_member = (GeneralClass.OTHER_INCOME, 0, None), (Chart.FREE_BALANCE, 0, history.member())
    bank, till = (Chart.BANK, 0, history.coop.bank.address), history.coop.till.address
    held = pick(bank, (Chart.CASH, 0, till), (Chart.OTHER_CLAIMS, 0, till))
    method, when = pick(
        ("treasury.book", {"year": pick(0, 0, year - 1)}),
        ("treasury.book_dated", {"day": history.today - pick(0, 3, 40, 200)}),
    )
    booking = history.call(
        method,
        by=history.officer("treasurer"),
        asset=1,
        **when,
        debit=pick(debit, (GeneralClass.OTHER_CLAIMS, 0, None), bank),
        credit=pick(credit, income, income, to_member, held),
    )
    for _ in range(3 if booking else 0):
        method = "treasury.reject_booking" if history.chance(0.05) else "treasury.approve_booking"
        history.call(method, by=history.officer("treasurer"), booking=booking)


@moves.add("book", "approve_booking", weight=0, at_first=1)
def earn_every_year(history):
    """Book other income, so that most years have a surplus."""
    sides = {"debit": (GeneralClass.OTHER_CLAIMS, 0, None), "credit": (GeneralClass.OTHER_INCOME, 0, None)}
    while True:
        by, amount = history.officer("treasurer"), 40 * history.coop.share
        booking = history.call("treasury.book", by=by, asset=1, amount=amount, year=0, **sides)
        for approver in list_holders(history, "treasurer") if booking else ():
            history.call("treasury.approve_booking", by=approver, booking=booking)
        yield 120 * DAY


@moves.add("name_account", weight=0.2)
def name_account(history):
    pick = history.pick
    history.call(
        "treasury.name_account", asset=1, class_=pick(4090, 5020), sub=pick(0, 1), name=pick("Rent", "Audit")
    )


@moves.add("close_year")
def close_year(history):
    year, *_ = date_from_days(history.today)
    history.call("treasury.close_year", asset=1, year=year - history.pick(0, 1, 1, 1, 2))


@moves.add("set_tiers", weight=0.1)
def set_tiers(history):
    share = history.coop.share
    history.call(
        "treasury.set_tiers", asset=1, first=share, second=3 * share, delay_seconds=history.pick(0, 7 * DAY)
    )
