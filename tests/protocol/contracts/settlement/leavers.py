"""Members of a staffed SACCO who save, borrow against their deposits, and leave."""

from functools import cache

from node.backoffice.founding.sections import FORM, VERSIONS_BY_FORM
from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.form import read_terms
from node.backoffice.terms.products import LOAN, SAVINGS
from tests.protocol.contracts.loan_coop import PLAIN
from tests.protocol.founded import c, staffed

NOTICE_BOOK, TERM_DEPOSIT, BOOK, DEPOSITS, PLAIN_DEPOSITS = range(1, 6)
"""The savings products: four of the templates, and deposits without interest."""
EMERGENCY, NORMAL, BULLET = range(1, 4)
"""The loan products: two of the templates, and a year's loan without interest, of three times the deposits.
"""


def offer(coop, form, **keys):
    """Have the board create a product from the keys of a product file; returns its number."""
    savings = {one.name: one.product for one in coop.ask("savings", "products")}
    facts = Coop(
        "sacco", (Currency(1, "KES", 2),), coop.share, savings=savings, versions=VERSIONS_BY_FORM[FORM]
    )
    terms = read_terms(form, keys, facts)
    coop.checked(coop.directors[-1], terms.make_call(0))
    return coop.ask(terms.contract.name, "products")[-1].product


def offer_loan(coop, **keys):
    locking = {"savings_multiple": "3 times", "multiple_of": ["Plain Deposits"], "lock_savings": True}
    return offer(coop, LOAN, **{**PLAIN, **locking, **keys})


@cache
def _open_sacco():
    coop = staffed()
    assert offer(coop, SAVINGS, like="deposits", name="Plain Deposits", rate="0 %") == PLAIN_DEPOSITS
    bullet = {"method": "at the end", "instalments": [1, 1], "every": "12 months", "rate": "0 %"}
    assert offer_loan(coop, **bullet) == BULLET
    return coop


def open_sacco():
    """Return the co-op, and three members without a role."""
    coop = _open_sacco().fork()
    return coop, *coop.members[20:23]


def balance(coop, who):
    row = coop.ask("assets", "balance", who.address, 1)
    return row.posted if row else 0


def set_balance(coop, who, amount):
    """Leave somebody with an amount, by payments to or from the members up to the 20th."""
    for other in coop.members[:20]:
        more = min(amount - balance(coop, who), balance(coop, other))
        payer, payee = (other, who) if more > 0 else (who, other)
        if more:
            coop.do(payer, c("assets.transfer", payer, payee, 1, abs(more), None))
    assert balance(coop, who) == amount


def save(coop, who, amount, product=PLAIN_DEPOSITS):
    """Open an account, which leaves the member's current account empty; returns its number."""
    set_balance(coop, who, amount)
    return coop.do(who, c("savings.open", who, product, amount))


def apply(coop, who, principal, product=BULLET, rows=1):
    return coop.do(who, c("lending.apply", who, product, principal, rows, 10**9, ""))


def accept(coop, who, loan):
    """Send the acceptance of an approved loan; returns the receipt."""
    terms = coop.ask("lending", "offer", loan, coop.today)
    return coop.send(who, c("lending.accept", who, loan, terms.terms_hash, terms.annual_ppm))


def borrow(coop, who, principal, product=BULLET, rows=1, guarantees=()):
    """Take an automatic loan, with guarantees as (member, account, amount); returns its number."""
    loan = apply(coop, who, principal, product, rows)
    for guarantor, account, amount in guarantees:
        coop.do(guarantor, c("security.offer_guarantee", guarantor, loan, account, amount))
    coop.do(who, c("lending.decide", loan))
    assert accept(coop, who, loan).code == 0
    return loan


def pay_off(coop, who, loan):
    owed = plan(coop, who).loans
    set_balance(coop, who, owed)
    assert coop.do(who, c("lending.repay", who, loan, owed)) == 0


def locked(coop, account):
    return coop.ask("savings", "account", account).locked


def plan(coop, who):
    """Return the statement of a member's settlement in the co-op's currency."""
    (statement,) = coop.ask("settlement", "plan", coop.number[who]).statements
    return statement


def status(coop, who):
    return coop.ask("members", "member", coop.number[who]).status
