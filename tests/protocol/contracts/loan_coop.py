"""A founded co-op that lends under products which a test describes by the keys of a product file."""

from datetime import date

from node.backoffice.founding.sections import FORM, VERSIONS_BY_FORM
from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.form import read_terms
from node.backoffice.terms.products import LOAN
from tests.protocol.founded import DAY, c, staffed

PLAIN = {
    "like": "equal principal",
    "name": "Plain",
    "automatic": "1,000 shares",
    "savings_multiple": "0 %",
    "equity_part": "0 %",
    "reserve": "0 %",
    "covered": "0 %",
    "fee_rate": "0 %",
    "due_day": "disbursement",
    "rest_days": "same",
    "top_up_after": "100 %",
    "top_up_fee": "0 %",
    "multiple_of": [],
    "lock_savings": False,
}
"""12 % a year in equal parts of the principal, by 30E/360, approved automatically and without a fee."""


def day_of(text):
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


def make_product_call(coop, form=FORM, **keys):
    facts = Coop(coop.kind, (Currency(1, "KES", 2),), coop.share, versions=VERSIONS_BY_FORM[form])
    return read_terms(LOAN, {**PLAIN, **keys}, facts).make_call(0)


def offer_product(coop, **keys):
    """Have the board create a product; returns its number."""
    coop.checked(coop.directors[-1], make_product_call(coop, **keys))
    return coop.ask("lending", "products")[-1].product


def open_lender(day=None, **keys):
    """Return a staffed co-op, on a day if one is given, with a `borrower` and a `product` without set-off."""
    coop = staffed()
    coop.product, coop.borrower = offer_product(coop, **{"set_off": False} | keys), coop.members[20]
    if day:
        go_to(coop, day)
    return coop


def go_to(coop, day):
    """Let time pass until noon of a day."""
    day = day_of(day) if isinstance(day, str) else day
    coop.wait(day * DAY + DAY // 2 - coop.genesis.utc_offset_seconds - coop.time)


def apply(coop, principal, rows=12, income=10**9):
    who = coop.borrower
    return coop.do(who, c("lending.apply", who, coop.product, principal, rows, income, ""))


def make_acceptance(coop, loan):
    offer = coop.ask("lending", "offer", loan, coop.today)
    return c("lending.accept", coop.borrower, loan, offer.terms_hash, offer.annual_ppm)


def borrow(coop, principal, rows=12, income=10**9):
    loan = apply(coop, principal, rows, income)
    coop.do(coop.borrower, c("lending.decide", loan), make_acceptance(coop, loan))
    return loan
