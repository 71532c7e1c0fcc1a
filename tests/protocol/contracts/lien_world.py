"""A founded SACCO with a plain loan product, for the tests of the lien and of loan decisions."""

from functools import cache

from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import get_lien, put_lien
from protocol.contracts.savings import records as savings
from protocol.vm.view import View
from tests.protocol.contracts import savings_world
from tests.protocol.contracts.controls.jobs import accept
from tests.protocol.contracts.lending_world import PRODUCT
from tests.protocol.founded import DAY, c, staffed

LOAN = 300_000
TERMS = {
    **PRODUCT,
    "asset": 1,
    "auto_max": 2 * LOAN,
    "grace_days": 3,
    "enforce_days": 30,
    "charge_off_days": 70,
}
SAVINGS = {"rates": (0,), **savings_world.PRODUCT, "asset": 1}


def create(coop, contract, terms):
    """Have the board create a product; returns its number."""
    coop.checked(coop.directors[-1], c(f"{contract}.create_product", *terms.values()))
    return coop.ask(contract, "products")[-1].product


@cache
def _found(changes):
    coop = staffed()
    coop.product = create(coop, "lending", TERMS | dict(changes))
    coop.on_demand = create(coop, "savings", SAVINGS)
    coop.lin, coop.bo, coop.friend = coop.members[20:23]
    return coop


def found(**changes):
    """Return a co-op with a loan `product`, savings `on_demand`, and members `lin`, `bo` and `friend`."""
    return _found(tuple(changes.items())).fork()


def apply(coop, who, principal=LOAN):
    return coop.do(who, c("lending.apply", who, coop.product, principal, 12, 100 * LOAN, "roof"))


def save(coop, who, amount, product=None):
    return coop.do(who, c("savings.open", who, product or coop.on_demand, amount))


def borrow(coop, who, guarantor=None, principal=LOAN):
    """Return a loan that the policy has approved, and for all of which the guarantor stands."""
    loan = apply(coop, who, principal)
    if guarantor is not None:
        account = save(coop, guarantor, principal)
        coop.do(guarantor, c("security.offer_guarantee", guarantor, loan, account, principal))
    coop.do(who, c("lending.decide", loan))
    assert accept(coop, who, loan).code == 0
    return loan


def wait_until_late(coop, loan, days):
    """Let time pass until the first instalment is so many days overdue."""
    coop.wait((coop.ask("lending", "rows", loan)[0].due_day + days - coop.today) * DAY)


def balance(coop, who):
    return coop.ask("assets", "balance", who.address, 1)


def pay(who, to, amount):
    return c("assets.transfer", who, to, 1, amount, None)


def keep_only(coop, who, amount=0):
    """Pay all of a current account to the friend, except an amount."""
    coop.do(who, pay(who, coop.friend, balance(coop, who).available - amount))


def saved(coop, who):
    return savings.sum_savings(View(coop.state), coop.number[who], 1)


def lien_of(coop, who):
    return get_lien(View(coop.state), account_key(who.address, Chart.FREE_BALANCE, 1))


def plant_lien(state, address, lien):
    """Put a lien on a current account past every rule, in a world that has no loans."""
    view = View(state)
    put_lien(view, account_key(address, Chart.FREE_BALANCE, 1), lien)
    state.apply(view.collect_writes())
