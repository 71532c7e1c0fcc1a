"""Split deposits, pending cash, reversals and write-offs; no cash is lost, nothing corrected twice."""

from collections import Counter, defaultdict

from protocol import codec
from protocol.contracts.allocation import Target
from protocol.contracts.assets.deposits import CashRefunded, pending_key
from protocol.contracts.assets.receipts import RECEIPT_COUNTERS, RECEIPTS, ReceiptState
from protocol.contracts.ledger.accounts import AccountName, Side, get_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.holds import get_hold
from protocol.contracts.lending import events as lending
from protocol.contracts.lending.records import LOANS
from protocol.contracts.member_claims import DEBTORS, count_claim
from protocol.contracts.savings.records import ACCOUNTS
from protocol.contracts.teller.records import DEBITS, PAPER_RECEIPTS, SPLITS
from protocol.contracts.teller.reversals import Reversed
from tests.histories.declare import Moves
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import person

moves = Moves("teller", weight=2)
moves.leave_out(
    "issue_receipt", reason="it ends a transaction of several calls; paper withdrawals run its code"
)

_RECEIVED = (PostingCode.CASH_IN, PostingCode.CASH_PENDING)
_UNDONE = {PostingCode.CASH_REFUNDED: ReceiptState.REFUNDED, PostingCode.CASH_REVERSED: ReceiptState.REVERSED}


def _sum_till_journals(world):
    """Sum what the journals of the tills say was received, refunded and reversed."""
    sums = Counter()
    for account, rows in world.coop.journal.items():
        name = AccountName.from_key(account)
        for row in rows if name.class_ == Chart.CASH else ():
            _, _, _, _, side, amount, code, _, _ = codec.decode_own(row.raw)
            if code in _UNDONE:
                sums[name.owner, name.asset, _UNDONE[code]] += amount
            elif code in _RECEIVED and side == Side.DEBIT:
                sums[name.owner, name.asset, "received"] += amount
    return sums


def _list_deposits(world):
    debits = world.rows(DEBITS)
    return [(key, row) for key, row in world.rows(RECEIPTS).items() if key not in debits]


@moves.invariant
def check_cash_never_drops_out_of_the_books(world):
    """Receipts have no gaps, each is in its till's journal, and class 2180 holds exactly the pending ones."""
    receipts, journals, received, pending = (
        world.rows(RECEIPTS),
        _sum_till_journals(world),
        Counter(),
        Counter(),
    )
    counts = {till: row.receipts for till, row in world.rows(RECEIPT_COUNTERS).items()}
    assert list(receipts) == [(*till, n) for till, count in counts.items() for n in range(1, count + 1)]
    for (teller, asset, _), row in _list_deposits(world):
        received[teller, asset] += row.amount
        pending[asset] += row.amount if row.state == ReceiptState.PENDING else 0
        assert not row.hold or get_hold(world.view, row.hold).is_pending == (
            row.state == ReceiptState.PENDING
        )
    for till, amount in received.items():
        # A co-op that has adopted receipts later also has deposits without them.
        in_journal = journals[*till, "received"]
        assert in_journal == amount if world.setup.form > 1 else in_journal >= amount
    for asset, amount in pending.items():
        account = get_account(world.view, pending_key(asset))
        assert (account.credit_balance if account else 0) == amount
    assert all(
        not split.moves or sum(move.amount for move in split.moves) == receipts[key].amount
        for key, split in world.rows(SPLITS).items()
    )


@moves.invariant
def check_no_correction_is_applied_twice(world):
    """Cash leaves a till once for each receipt that was undone, and no loan payment is reversed twice."""
    events = [event for receipt in world.receipts for event in receipt.events]
    undone = [
        (one.teller, one.asset, one.receipt)
        for kind in (Reversed, CashRefunded)
        for one in kind.find_all(events)
    ]
    assert len(set(undone)) == len(undone)
    paid, parts = (
        {(one.loan, one.event): one.amount for one in lending.Repaid.find_all(events)},
        defaultdict(list),
    )
    for one in lending.Reversed.find_all(events):
        parts[one.loan, one.event].append(one.amount)
    # Reversals that follow money through the current account may each take a part of one payment.
    assert all(len(amounts) == 1 or sum(amounts) <= paid[payment] for payment, amounts in parts.items()), (
        parts
    )
    expected = Counter()
    for (teller, asset, _), row in _list_deposits(world):
        if row.state in _UNDONE.values():
            expected[teller, asset, row.state] += row.amount
    assert {
        key: amount for key, amount in _sum_till_journals(world).items() if key[2] != "received"
    } == expected


def _pick_teller(history):
    return history.pick(history.coop.till.address, person("till2").address)


def _draw_parts(history, member):
    number = history.number_of(member)
    targets = [(Target.SHARES, 1), (Target.CURRENT_ACCOUNT, 0)]
    for target, table in ((Target.LOAN, LOANS), (Target.SAVINGS, ACCOUNTS)):
        targets += 2 * [(target, key) for (key,), row in history.rows(table).items() if row.member == number]
    return tuple((*history.pick(*targets), history.amount()) for _ in range(history.pick(0, 1, 1, 3)))


@moves.add("deposit", "confirm", "reverse", "assets.refund_cash", weight=8)
def deposit(history):
    """Take a deposit, most often of a borrower. Some wait for a count, and some are undone, even twice."""
    borrowed = history.pick_row(LOANS, where=lambda loan: loan.is_open)
    member = history.account_of(borrowed[1].member) if borrowed and history.chance(0.6) else history.member()
    teller, parts = _pick_teller(history), _draw_parts(history, member)
    amount = sum(part[2] for part in parts) + history.pick(0, history.amount(), 60 * history.coop.share)
    terms = {"teller": teller, "asset": 1}
    hold = history.call("teller.deposit", member=member, amount=amount or 1, parts=parts, **terms)
    if not hold or (teller, 1) not in history.rows(RECEIPT_COUNTERS):
        return
    receipt = history.rows(RECEIPT_COUNTERS)[teller, 1].receipts
    for _ in range(0 if hold is True else history.pick(1, 2)):
        yield history.pick(0, 0, DAY, 40 * DAY)
        method = history.pick("teller.confirm", "teller.confirm", "assets.confirm_cash", "assets.refund_cash")
        history.call(method, by=_pick_teller(history), hold=hold)
    if history.chance(0.5):
        history.call("assets.transfer", from_=member, asset=1, amount=_count_available(history, member) or 1)
        for _ in range(history.pick(1, 2)):
            yield history.pick(0, 0, DAY, 8 * DAY)
            history.call("teller.reverse", by=teller, receipt=receipt, **terms)
        yield 2 * DAY
    history.call(
        "assets.settle", custodian=history.coop.bank.address, cashier=teller, asset=1, amount=amount or 1
    )


def _count_available(history, member):
    """Return all of a current account now and then, so that a reversal leaves a claim."""
    return history.coop.ask("assets", "balance", member, 1).available if history.chance(0.4) else 1


@moves.add("enter_paper_deposit", "enter_paper_withdrawal", weight=3)
def enter_paper_receipts(history):
    """Enter a member's deposit and withdrawal after an outage, and sometimes reverse either."""
    teller, member = _pick_teller(history), history.member()
    parts = _draw_parts(history, member)
    terms = {"teller": teller, "asset": 1, "member": member, "day": history.today - history.pick(0, 2, 2, 31)}
    amount = sum(part[2] for part in parts) or history.amount()
    history.call("teller.enter_paper_deposit", amount=amount, parts=parts, **terms)
    source = history.pick(0, *[number for target, number, _ in parts if target == Target.SAVINGS])
    history.call("teller.enter_paper_withdrawal", amount=amount // 4 or 1, savings_account=source, **terms)
    yield history.pick(0, DAY, 3 * DAY)
    if history.chance(0.5) and (
        found := history.pick_row(PAPER_RECEIPTS, teller, where=lambda row: row.member == member)
    ):
        history.call("teller.reverse", by=teller, receipt=found[-2], **terms)


@moves.add("write_off")
def write_off(history):
    if found := history.pick_row(DEBTORS):
        asset, member, _ = found
        amount = history.pick(1, count_claim(history.view, member, asset) or 1)
        history.call("teller.write_off", member=member, asset=asset, amount=amount)
