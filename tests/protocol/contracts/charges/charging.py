"""Deciding charges in a staffed co-op, and reading what they did."""

from protocol.contracts.charging.records import Charge, Destination, Occasion, Price
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.protocol.founded import DAY, c

PER_CENT = 10_000
PAY_OUT_PRICE = Price(rate_ppm=PER_CENT, minimum=30_00, tax_bp=1_500)
MONTHLY = Price(amount=50_00)


def make(on=Occasion.MONTH, price=MONTHLY, *, name="Charge", to=Destination.INCOME, fund=0, products=()):
    """Return the call that creates a charge."""
    return c("charges.create_charge", *to_value(Charge(name, 1, on, price, to, fund, products)))


def decide(coop, *terms, **named):
    """Have the board create a charge; returns its number."""
    coop.checked(coop.directors[-1], make(*terms, **named))
    return coop.ask("charges", "in_force")[-1].charge


def change(coop, charge, price):
    coop.checked(coop.directors[-1], c("charges.set_price", charge, *to_value(price)))


def balance(coop, member):
    return coop.ask("assets", "balance", member.address, 1).posted


def set_balance(coop, member, amount):
    """Leave a member with an amount, by a payment to or from the last director."""
    other, more = coop.directors[-1], amount - balance(coop, member)
    payer, payee = (other, member) if more > 0 else (member, other)
    if more:
        coop.do(payer, c("assets.transfer", payer, payee, 1, abs(more), None))


def owed(coop, member):
    return sum(one.total for one in coop.ask("charges", "owed", member.address))


def total_of(coop, account_class):
    return find_balance(list_balances(View(coop.state), 1), account_class)


def wait_until_due(coop, charge):
    """Wait until the daily job has run on the next due day of a charge."""
    coop.wait((coop.ask("charges", "charge", charge).next_day - coop.today + 1) * DAY)
