"""Tumaini Wambiro of `staffed_office.py` with savings and a loan in arrears, for the tests of the counter."""

from tests.node.staffed_office import who
from tests.protocol.founded import DAY, c

NOTICE_SAVINGS, SAVINGS_BOOK = 1, 3
EMERGENCY_LOAN = 1
DAYS_LATE = 41


def deposit(coop, handle, amount, parts=(), teller="teller"):
    """Take cash as a teller; returns the hold of a pending deposit, or 0."""
    return coop.do(who(teller), c("teller.deposit", who(teller), who(handle), 1, amount, b"", parts))


def fall_behind(coop):
    """Let Tumaini save, borrow 5,000.00 and miss two instalments. Returns her savings book and her loan."""
    tumaini = who("tumaini")
    book = coop.do(tumaini, c("savings.open", tumaini, SAVINGS_BOOK, 5_500_00))
    coop.do(tumaini, c("savings.open", tumaini, NOTICE_SAVINGS, 4_500_00))
    deposit(coop, "tumaini", 18_000_00, ((2, book, 18_000_00),))
    loan = coop.do(tumaini, c("lending.apply", tumaini, EMERGENCY_LOAN, 5_000_00, 6, 600_000_00, "a roof"))
    coop.do(tumaini, c("lending.decide", loan))
    offer = coop.ask("lending", "offer", loan, coop.today)
    coop.do(tumaini, c("lending.accept", tumaini, loan, offer.terms_hash, offer.annual_ppm))
    paid_out = coop.ask("assets", "balance", tumaini.address, 1).posted
    coop.do(tumaini, c("assets.transfer", tumaini, who("rehema"), 1, paid_out, b"Roof"))
    first_due = offer.rows[0].due_day
    coop.wait((first_due + DAYS_LATE - coop.today) * DAY)
    return book, loan
