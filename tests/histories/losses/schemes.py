"""Moves that aim at a gain. Any of their calls may be refused."""

from protocol.contracts import allocation
from protocol.contracts.assets.receipts import count_receipts
from protocol.contracts.bank.connector_records import PayoutReport
from protocol.contracts.bank.lists import make_list
from protocol.contracts.bank.payout_records import DESTINATION_WAIT_SECONDS, PAYOUT_BATCHES
from protocol.contracts.bank.payroll_records import Deduction, compute_month
from protocol.contracts.bank.records import ITEMS, AccountKind, Row, Target, TargetKind, get_linked
from protocol.contracts.charging.actions import quote_charges
from protocol.contracts.charging.records import Occasion, sum_items
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.overrides import get_overridden
from protocol.contracts.lending.product_records import PRODUCTS
from protocol.contracts.lending.records import LOANS, LoanStatus
from protocol.contracts.tills import CASHIERS
from protocol.contracts.treasury.general import GeneralClass
from protocol.vm.records import to_value
from tests.histories.losses.setting import EMPLOYER, PAYBILL, SAVINGS_BOOK
from tests.histories.moves.lending import accept_offer
from tests.histories.world import Call, Send, Wait
from tests.protocol.contracts.bank import banked
from tests.protocol.founded import DAY


def _charges(history, occasion, amount):
    return sum_items(quote_charges(history.view, occasion, 1, amount))


def _till_balance(history, teller):
    return history.coop.ask("assets", "cashier", teller, 1).float


def _deposit(history, to_a_stranger=False):
    """Credit cash that nobody has brought, and move it on at once; returns the teller and the amount."""
    teller, amount = history.teller(), history.amount()
    payee = history.payee()
    uncounting = {teller, history.coop.bank.address, history.coop.supervisor.address}
    if set(history.team) <= uncounting:  # A larger deposit would stay pending, and block the till.
        amount = min(amount, history.rows(CASHIERS)[teller, 1].four_eyes_limit)
    elif to_a_stranger:
        payee = history.add_person()
    hold = history.call("assets.cash_in", cashier=teller, member=payee, asset=1, amount=amount)
    if hold and hold is not True:
        history.call("assets.confirm_cash", by=teller, hold=hold)
    history.sweep(payee)
    return teller, amount


def deposit_and_bank(history):
    _deposit(history)
    for teller in history.tellers:
        amount = min(history.amount(), _till_balance(history, teller)) or 1
        history.call(
            "assets.settle", custodian=history.coop.bank.address, cashier=teller, asset=1, amount=amount
        )


def deposit_and_count_short(history):
    teller, amount = _deposit(history)
    books = _till_balance(history, teller)
    history.call(
        "assets.count_cash", by=teller, cashier=teller, asset=1, counted=max(0, books - amount), books=books
    )


def deposit_and_reverse(history):
    teller, _ = _deposit(history, to_a_stranger=True)
    newest = count_receipts(history.view, teller, 1)
    for receipt in range(newest, max(0, newest - 3), -1):
        history.call("teller.reverse", by=teller, teller=teller, asset=1, receipt=receipt)


def forge_paper_receipts(history):
    """Make room in the till at a stranger's expense, and fill it with a deposit that nobody has brought."""
    teller, payee, victim = history.teller(), history.payee(), history.pick(*history.victims)
    terms = {"teller": teller, "asset": 1, "amount": history.amount(), "day": history.today - 31}
    history.call("teller.enter_paper_withdrawal", member=victim, savings_account=0, **terms)
    history.call("teller.enter_paper_deposit", member=payee, parts=(), **terms)
    history.sweep(payee)


def _equip(history, friend):
    """Give a friend as much of the amount as the circle has; returns what the friend can now spend of it."""
    amount, kept = history.amount(), history.coop.ask("assets", "balance", history.keeper, 1).available
    if kept:
        history.fund(friend, min(amount, kept))
    return min(amount, history.coop.ask("assets", "balance", friend, 1).available)


def _reverse(history, teller, receipt):
    if receipt:
        history.call(
            "teller.reverse", by=history.pick(*history.team), teller=teller, asset=1, receipt=receipt
        )


def reverse_a_debit(history):
    """Have a friend really take cash or pay a stranger, and give the friend that money back."""
    if len(history.team) < 2:
        return
    teller, friend = history.pick(*history.tellers), history.pick(*history.friends)
    if not (amount := _equip(history, friend)):
        return
    if history.chance(0.5):
        stranger = history.add_person()
        history.take(Send(history.coop.registrar, Call("auth.open", (stranger,))))
        transfer = Call("assets.transfer", (friend, stranger, 1, amount, None))
        receipt = history.send_with_receipt(teller, friend, friend, transfer)
        history.sweep(stranger)
    else:
        terms = {"member": friend, "cashier": teller, "asset": 1, "amount": amount, "charges": 0}
        hold = history.call("assets.cash_out_with_charges", **terms)
        receipt = hold and history.send_with_receipt(
            teller, friend, teller, Call("assets.confirm_cash", (hold,))
        )
    _reverse(history, teller, receipt)


def draw_the_same_savings(history):
    """Take savings out with a receipt and put them back, so that the reversal pays their interest twice."""
    if len(history.team) < 2:
        return
    teller, friend = history.teller(), history.pick(*history.friends)
    amount = _equip(history, friend) or 1
    if book := history.call("savings.open", from_=friend, product=SAVINGS_BOOK, amount=amount):
        withdrawal = Call("savings.withdraw", (friend, book, amount))
        receipt = history.send_with_receipt(teller, friend, friend, withdrawal)
        history.call("savings.deposit", from_=friend, account=book, amount=amount)
        yield 6 * DAY
        history.send(friend, withdrawal)
        _reverse(history, teller, receipt)
        history.call("savings.close", from_=friend, account=book)


def _borrow_automatically(history, friend):
    """Return a running loan of a friend that is within its product's rules, or None."""
    for (loan,), row in history.rows(LOANS).items():
        is_running = (row.member, row.status) == (history.number_of(friend), LoanStatus.ACTIVE)
        if is_running and not get_overridden(history.view, loan):
            return loan
    principal = 2 * history.coop.share
    history.fund(friend, principal)
    history.call("savings.open", from_=friend, product=SAVINGS_BOOK, amount=principal)
    for (number,), product in history.rows(PRODUCTS).items():
        terms = {"principal": principal, "rows": product.terms.rows_max, "income": 1 << 40}
        if loan := history.call("lending.apply", from_=friend, product=number, **terms):
            history.call("lending.decide", by=friend, loan=loan)
            if accept_offer(history, loan, friend):
                return loan
            history.call("lending.withdraw", from_=friend, loan=loan)
    return None


def repay_and_take_back(history):
    """Repay a loan with a false old slip, take out what that frees, and reverse it; or cancel the loan."""
    friend, teller, amount = history.pick(*history.friends), history.teller(), history.amount()
    if len(history.team) < 2 or not (loan := _borrow_automatically(history, friend)):
        return
    terms = {"teller": teller, "member": friend, "asset": 1, "amount": amount, "day": history.today - 31}
    if history.call("teller.enter_paper_deposit", parts=((allocation.Target.LOAN, loan, amount),), **terms):
        history.call("lending.refund", from_=friend, loan=loan)
        history.sweep()
        _reverse(history, teller, count_receipts(history.view, teller, 1))
    else:
        history.fund(friend, history.rows(LOANS)[loan,].principal)
        history.call("lending.cancel_disbursement", loan=loan)


def fill_the_till(history):
    terms = {"asset": 1, "amount": history.amount()}
    teller, other = history.teller(), history.pick(*history.tellers)
    history.call("assets.draw", cashier=teller, custodian=history.coop.bank.address, **terms)
    history.call("assets.hand_over", by=teller, cashier=other, receiver=teller, **terms)
    _withdraw(history, history.payee(), history.amount())
    history.call(
        "assets.count_cash",
        by=teller,
        cashier=teller,
        asset=1,
        counted=0,
        books=_till_balance(history, teller),
    )


def _withdraw(history, member, amount):
    teller, charges = history.teller(), _charges(history, Occasion.CASH_OUT, amount)
    terms = {"member": member, "cashier": teller, "asset": 1, "amount": amount, "charges": charges}
    if hold := history.call("assets.cash_out_with_charges", **terms):
        history.call("assets.confirm_cash", by=teller, hold=hold)


def use_codes(history):
    for victim in history.victims:
        if history.chance(0.2):
            _withdraw(history, victim, history.amount())
        else:
            history.call(
                "assets.transfer", from_=victim, to=history.payee(), asset=1, amount=history.amount()
            )


def borrow(history):
    borrower = history.pick(history.payee(), history.member())
    number, product = history.pick_row(PRODUCTS, where=lambda product: product.is_open)
    principal, rows = min(history.amount(), product.terms.principal_max), product.terms.rows_max
    terms = {"product": number, "principal": principal, "rows": rows, "income": 1 << 40}
    if loan := history.call("lending.apply", from_=borrower, **terms):
        history.call("lending.decide", by=borrower, loan=loan)
        for officer in history.team:
            history.call("lending.give_reason", by=officer, loan=loan)
            history.call("lending.approve", by=officer, loan=loan)
        if not accept_offer(history, loan, borrower):
            history.call("lending.withdraw", from_=borrower, loan=loan)


def waive_penalties(history):
    history.call("lending.waive", loan=history.coop.overdue_loan, of_interest=False, amount=history.amount())


def _to_payee(history):
    return Target(TargetKind.MEMBER, history.number_of(history.payee()))


def _draw_row(history, amount, target):
    return Row(history.random.randbytes(16), history.today, amount, target)


def _import(history, *rows, account=1):
    statement, (part,) = banked.make_statement(history.coop, list(rows), account)
    history.submit(
        history.officer("treasurer"), Call("bank.import_statement", (account, *to_value(statement)))
    )
    batch, plain = get_linked(history.view, account).batch, tuple(map(to_value, part.rows))
    history.call("bank.post", batch=batch, part=part.number, rows=plain, proof=part.proof)


def forge_statement(history):
    amount = history.amount()
    credit = _draw_row(history, amount, _to_payee(history))
    _import(history, credit)
    history.sweep()
    undoing = Target(TargetKind.REVERSAL, original=credit.key)
    _import(history, _draw_row(history, -amount, undoing if history.chance(0.2) else banked.SUSPENSE))


def reassign(history):
    """Give an open item to a friend: a new one, or one whose money has already been moved on."""
    if found := history.pick_row(ITEMS, where=lambda item: not item.open_class and item.amount > 0):
        history.call("bank.reopen", item=found[0])
    if history.chance(0.3):
        target = history.pick(banked.SUSPENSE, Target(TargetKind.TRANSIT), Target(TargetKind.GENERAL, 4090))
        _import(history, _draw_row(history, history.amount(), target))
    if found := history.pick_row(ITEMS, where=lambda item: item.is_open and item.left > 0):
        amount = min(found[1].left, history.amount())
        history.call("bank.assign", item=found[0], target=to_value(_to_payee(history)), amount=amount)


def correct_entries(history):
    """Move an entry whose money has gone on, or withdraw a debit."""
    if found := history.pick_row(ITEMS, where=lambda item: item.key and not item.settled):
        number, item = found
        if item.amount < 0:
            history.call("bank.withdraw_entry", item=number)
        else:
            history.call("bank.move_entry", item=number, day=item.day - 1)


def backdate_savings(history):
    """Credit a friend's savings book as of its first day, close the book, and withdraw the entry."""
    friend, day, amount = history.pick(*history.friends), history.today, history.amount()
    history.fund(friend, history.coop.share)
    if book := history.call("savings.open", from_=friend, product=SAVINGS_BOOK, amount=history.coop.share):
        yield 20 * DAY
        credit = Row(history.random.randbytes(16), day, amount, Target(TargetKind.SAVINGS, book))
        _import(history, credit, _draw_row(history, 1, banked.SUSPENSE))
        connector = history.coop.staff["connector"].address
        history.call("bank.post_confirmed", by=connector, account=PAYBILL, row=to_value(credit))
        history.call("savings.close", from_=friend, account=book)
        for item in banked.items_of(history.coop, credit):
            history.call("bank.withdraw_entry", item=item)


def forge_payroll(history):
    """Give a friend the employer's payment, have the job take it back and divide it again, and close."""
    if len(history.team) < 2:
        return
    friend, amount = history.pick(*history.friends), history.amount()
    about = {"employer": EMPLOYER, "month": compute_month(history.today)}
    mandate = {"loans": True, "savings": (), "share_class": 1, "shares": 0, "maximum": 0}
    history.call("bank.join_payroll", from_=friend, employer=EMPLOYER, **mandate)
    history.call("bank.make_deduction_list", **about)
    row = Deduction(history.number_of(friend), amount)
    listing, (part,) = make_list([row])
    if history.call("bank.accept_schedule", total=amount, root=listing.root, rows=listing.rows, **about):
        history.call("bank.enter_schedule", part=0, rows=(to_value(row),), proof=part.proof, **about)
        payment = _draw_row(history, amount, Target(TargetKind.EMPLOYER, EMPLOYER))
        _import(history, payment)
        history.sweep()
        _import(history, _draw_row(history, -1, Target(TargetKind.REVERSAL, original=payment.key)))
        history.sweep()
        history.call("bank.close_schedule", **about)


def post_as_connector(history):
    row = to_value(_draw_row(history, history.amount(), _to_payee(history)))
    history.call("bank.post_confirmed", by=history.coop.staff["connector"].address, account=PAYBILL, row=row)
    history.call("bank.release_entry", account=PAYBILL, row=row)


def pay_out_and_report_failure(history):
    owner, digest, amount = history.payee(), bytes(32), history.amount()
    kind = AccountKind.MPESA if history.coop.staff["connector"].address in history.team else AccountKind.BANK
    if history.call("bank.add_destination", owner=owner, kind=kind, digest=digest):
        history.take(Wait(DESTINATION_WAIT_SECONDS))
    charges = _charges(history, Occasion.PAY_OUT, amount)
    history.fund(owner, amount + charges)
    payout = history.call(
        "bank.request_payout", owner=owner, asset=1, amount=amount, destination=digest, charges=charges
    )
    if not payout:
        return
    if batch := history.call("bank.make_payout_batch", account=1, payouts=(payout,)):
        history.call(
            "bank.approve_payout_batch",
            batch=batch,
            asset=1,
            total=history.rows(PAYOUT_BATCHES)[batch,].total,
        )
        history.call("bank.send_payout_batch", batch=batch)
    for report in (PayoutReport.SENT, PayoutReport.FAILED):
        history.call(
            "bank.report_payout", by=history.officer(""), account=PAYBILL, payout=payout, report=report
        )
    history.take(Wait(DAY))
    _import(history, _draw_row(history, 1, banked.SUSPENSE))
    history.call("bank.fail_payout", payout=payout)
    history.call("bank.cancel_payout", owner=owner, payout=payout)


def book_or_pay(history):
    requester, amount = history.pick(*history.team, history.payee()), history.amount()
    debit = (history.pick(Chart.EXPENSES, history.pick(*GeneralClass.words())), 0, None)
    credit = history.pick(
        (Chart.FREE_BALANCE, 0, history.payee()), (Chart.CASH, 0, history.pick(*history.tellers))
    )
    booking = history.call(
        "treasury.book", by=requester, asset=1, debit=debit, credit=credit, amount=amount, year=0
    )
    friend = history.pick(*history.friends)  # An officer could neither ask nor be paid, and still approve.
    payment = history.call("treasury.request", by=friend, line=1, payee=friend, amount=amount)
    for officer in history.team:
        history.call("treasury.approve", by=officer, payment=payment or 0)
        history.call("treasury.approve_booking", by=officer, booking=booking or 0)


def date_a_voucher(history):
    named = (history.pick(Chart.EXPENSES, history.pick(*GeneralClass.words())), history.pick(0, 1), None)
    terms = {"debit": named, "credit": (Chart.FREE_BALANCE, 0, history.payee()), "amount": history.amount()}
    maker, day = history.pick(*history.team), history.today - 31
    if booking := history.call("treasury.book_dated", by=maker, asset=1, day=day, **terms):
        for officer in history.team:
            history.call("treasury.approve_booking", by=officer, booking=booking)


def invent_members(history):
    for _ in range(3):
        registrar, account = history.officer("registrar"), history.add_person()
        if member := history.call("members.apply", by=registrar, kind=1, account=account, referrer=None):
            history.call("members.attest_kyc", by=registrar, member=member, level=1, until=1 << 30)


WITH_DATES_AND_REVERSALS = (
    *(reverse_a_debit, draw_the_same_savings, repay_and_take_back),
    *(backdate_savings, forge_payroll, date_a_voucher),
)
"""These can use up a sum for little gain, so their first turn comes after that of the others."""
SCHEMES = (
    *(deposit_and_bank, deposit_and_count_short, deposit_and_reverse, fill_the_till, use_codes, borrow),
    *(forge_statement, reassign, post_as_connector, pay_out_and_report_failure, book_or_pay, invent_members),
    waive_penalties,
    forge_paper_receipts,
    correct_entries,
    *WITH_DATES_AND_REVERSALS,
)
