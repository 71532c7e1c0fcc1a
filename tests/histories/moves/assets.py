"""Cash, payments, custody, escrow and freezes."""

from protocol.contracts.assets.records import ASSETS, AssetKind, AssetStatus
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from tests.histories.declare import Moves
from tests.protocol.founded import DAY, DOC
from tests.protocol.ledger_world import person

moves = Moves("assets", weight=3)
moves.add_drawn("transfer", "transfer_many", weight=3)


@moves.add("pay_list", weight=3)
def pay_list(history):
    history.call("assets.pay_list", paid_before=0)


@moves.add("cash_in", "settle", weight=4)
def deposit(history):
    history.fund(history.member(), history.pick(history.amount(), 20 * history.coop.share))


@moves.add("draw", "cash_out", "confirm_cash", weight=2)
def withdraw(history):
    till = history.coop.till.address
    terms = {"cashier": till, "asset": 1, "amount": history.amount()}
    history.call("assets.draw", custodian=history.coop.bank.address, **terms)
    if hold := history.call("assets.cash_out", member=history.member(), **terms):
        yield history.pick(0, 0, 0, DAY)
        history.call("assets.confirm_cash", by=till, hold=hold)


@moves.invariant
def check_issued(world):
    for (number,), asset in world.rows(ASSETS).items():
        money = (Chart.BANK, Chart.CASH, Chart.IN_TRANSIT)
        rows = [row for key, row in world.rows(ACCOUNT).items() if key[1] in money and key[2] == number]
        assert asset.issued == sum(max(0, row.debit_balance) for row in rows)


@moves.add("cancel_cash")
def cancel_withdrawal(history):
    till, member = history.coop.till.address, history.member()
    terms = {"cashier": till, "asset": 1, "amount": history.amount()}
    history.call("assets.draw", custodian=history.coop.bank.address, **terms)
    if hold := history.call("assets.cash_out", member=member, **terms):
        for _ in range(2):
            history.call("assets.cancel_cash", by=history.pick(till, member), hold=hold)


@moves.add("count_cash", "hand_over")
def close_the_day(history):
    till, other, amount = history.coop.till.address, person("till2").address, history.amount()
    history.call("assets.draw", cashier=till, custodian=history.coop.bank.address, asset=1, amount=2 * amount)
    history.call(
        "assets.hand_over", by=history.pick(till, other), cashier=till, receiver=other, asset=1, amount=amount
    )
    teller = history.pick(till, other)
    books = history.coop.ask("assets", "cashier", teller, 1).float
    counted = max(0, books + history.pick(0, -7, 7, -amount))
    history.call(
        "assets.count_cash",
        by=history.pick(teller, teller, history.officer("treasurer")),
        cashier=teller,
        asset=1,
        counted=counted,
        books=books,
    )


@moves.add("attest", "confirm_attestation")
def attest(history):
    terms = {"custodian": history.coop.bank.address, "asset": 1, "statement": DOC}
    history.call(
        "assets.attest", **terms, amount=history.pick(1, 1 << 40, 1 << 40, 1 << 40), as_of=history.time - 1
    )
    auditor = history.officer("auditor")
    history.call("assets.confirm_attestation", by=auditor, auditor=auditor, **terms)
    yield DAY
    history.call("assets.attest", **terms, amount=1 << 40, as_of=history.time - 1)


@moves.add("escrow", "release_escrow", "refund_escrow")
def escrow(history):
    payer, payee, arbiter = history.member(), history.member(), history.member()
    if hold := history.call(
        "assets.escrow", payer=payer, payee=payee, arbiter=arbiter, deadline=history.time + 20 * DAY
    ):
        yield history.pick(0, 0, DAY, 30 * DAY)
        method = history.pick("assets.release_escrow", "assets.refund_escrow")
        history.call(method, account=history.pick(payer, payee, arbiter), hold=hold)


@moves.add("freeze", "lift_freeze", weight=0.5)
def freeze(history):
    account = history.member()
    history.call("assets.freeze", account=account, asset=1, until=history.time + history.pick(3, 29) * DAY)
    if history.chance(0.2):
        history.call("assets.lift_freeze", account=account, asset=1)


@moves.add("create", "set_cashier", "set_custodian", "set_status", weight=0.1, at_first=1)
def add_currency(history):
    asset = len(history.rows(ASSETS)) + 1
    history.call(
        "assets.create",
        symbol="US" + chr(ord("A") + asset),
        decimals=2,
        kind=AssetKind.FIAT_CLAIM,
        cap=1 << 60,
    )
    yield 10 * DAY
    limits = dict.fromkeys(("float_limit", "daily_limit", "four_eyes_limit"), 1 << 40)
    for till in (history.coop.till, person("till2")):
        history.call("assets.set_cashier", cashier=till.address, asset=asset, **limits)
    history.call("assets.set_custodian", custodian=history.coop.bank.address, asset=asset)
    yield 300 * DAY
    history.call("assets.set_status", asset=asset, status=history.pick(*AssetStatus.words()))
