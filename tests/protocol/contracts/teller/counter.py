"""Calls and figures of the counter in a staffed SACCO, whose share costs 500.00."""

from protocol.builtins import LATEST
from protocol.contracts.allocation import Target
from protocol.contracts.assets.receipts import ReceiptId, count_receipts, get_receipt
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.posting import open_book
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import get_loan, get_state
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.member_claims import count_claim
from protocol.contracts.savings.records import PRODUCTS, ProductKind
from protocol.contracts.teller.deposits import Allocated
from protocol.vm.view import View
from tests.bench.gas_cases import Case
from tests.protocol.founded import c
from tests.protocol.ledger_world import person

TILL2 = person("till2")
LOAN, SAVINGS, SHARES, CURRENT = Target.LOAN, Target.SAVINGS, Target.SHARES, Target.CURRENT_ACCOUNT
LARGE = 30_000_00
"""Above the 25,000.00 that one teller takes alone."""


def deposit(coop, member, amount, *parts, slip=b"", teller=None):
    return c("teller.deposit", teller or coop.till, member, 1, amount, slip, parts)


def take(coop, member, amount, *parts):
    """Post a deposit that needs no second count; returns its receipt number and where it went."""
    receipt = coop.send(coop.till, deposit(coop, member, amount, *parts))
    assert (receipt.code, receipt.results) == (0, (0,)), receipt.reason
    return newest(coop), list_moves(receipt)


def list_moves(receipt):
    return [(one.target, one.number, one.amount) for one in Allocated.find_all(receipt.events)]


def reversal(coop, number, reason="typing error"):
    return c("teller.reverse", coop.till, 1, number, reason)


def reverse(coop, number):
    """Have the teller ask for a reversal, and a treasurer approve it."""
    assert coop.file(coop.till, coop.treasurers[:1], reversal(coop, number))[1] == 0


def newest(coop, teller=None):
    return count_receipts(View(coop.state), (teller or coop.till).address, 1)


def receipt_of(coop, number):
    return get_receipt(View(coop.state), ReceiptId(coop.till.address, 1, number))


def current(coop, member):
    return coop.ask("assets", "balance", member.address, 1).posted


def till(coop):
    return get_account(View(coop.state), account_key(coop.till.address, Chart.CASH, 1)).debit_balance


def total(coop, account_class):
    return find_balance(list_balances(View(coop.state), 1), account_class)


def owed(coop, member):
    return count_claim(View(coop.state), member.address, 1)


def spend(coop, member, amount=None):
    """Pay somebody else, by default everything."""
    amount = amount or current(coop, member)
    coop.do(member, c("assets.transfer", member, coop.members[29], 1, amount, b""))


def book_of(coop, loan):
    view = View(coop.state)
    row = get_loan(view, loan)
    rules = LendingRules.at(coop.versions["lending"])
    return open_book(
        view, loan, row, get_product(view, row.product), get_state(view, loan), coop.today, rules
    )


def open_savings(coop, member, amount):
    """Open an account of the product from which money can be withdrawn at any time."""
    view = View(coop.state)
    product = next(
        PRODUCTS.parts(key)[0] for key, row in PRODUCTS.scan(view) if row.kind == ProductKind.ON_DEMAND
    )
    return coop.do(member, c("savings.open", member, product, amount))


def saved(coop, account):
    return coop.ask("savings", "account", account).balance


def assert_refused(coop, sender, call, code):
    """Check that a call fails with a code, and that no account, receipt or loan changes."""
    before = _list_records(coop)
    assert coop.send(sender, call).code == code
    assert _list_records(coop) == before


def _list_records(coop):
    names = ("ledger", "assets", "teller", "lending", "savings", "shares")
    return [list(coop.state.scan(LATEST.by_name[name].id.to_bytes(2, "big"))) for name in names]


def by_two(maker, second, call):
    """Return the gas case of a call that two officers sign."""
    return Case((call,), (maker.address, second.address), None)
