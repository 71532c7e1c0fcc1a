"""The co-op in which dishonest officers work. It has far more to take than the limits allow."""

from dataclasses import dataclass
from functools import cache

from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.records import AccountKind
from tests.protocol.contracts.bank import banked
from tests.protocol.contracts.controls.letters import give_letter
from tests.protocol.contracts.controls.office import TILL2, found_sacco
from tests.protocol.contracts.loan_coop import borrow, offer_product
from tests.protocol.founded import DAY, FORM, c
from tests.protocol.ledger_world import person

CONNECTOR_KEY = person("connector")
EMPLOYER, PAYBILL, SAVINGS_BOOK = 1, 2, 3


@dataclass(frozen=True)
class RichSacco:
    """A SACCO with the default limits, just after a review. It takes the place of a history's `Setup`.

    Its `staff` are named by office. Its `friends` help the dishonest officers, and its `victims` have
    `letters` and 2,400,000 between them. Its `overdue_loan` has penalties that can be waived.
    """

    form: int = FORM

    def found(self):
        return _found(self.form).fork()


@cache
def _found(form):
    coop = found_sacco(27, form)
    members = coop.members
    further = dict(zip(("loan_officer", "loan_officer2", "valuer", "recorder"), members[12:16], strict=True))
    coop.friends, coop.victims = members[16:20], members[20:26]
    limits = {"entry_maximum": 250_000_00, "daily_maximum": 500_000_00, "automatic_up_to": 25_000_00}
    banked.link(coop, name="paybill", kind=AccountKind.MPESA, numbers=(digest_number("600000"),), **limits)
    coop.checked(
        coop.directors[0],
        *[c("members.grant_role", one, name.removesuffix("2"), 0) for name, one in further.items()],
        c("bank.appoint_connector", PAYBILL, CONNECTOR_KEY),
        c("bank.add_employer", "Schools", 1, 28),
    )
    for victim in coop.victims:
        for _ in range(3):
            coop.wait(DAY)
            coop.bring_cash(coop.till, victim, 200_000_00)
            coop.checked(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 200_000_00, coop.ref()))
        coop.do(victim, c("savings.open", victim, SAVINGS_BOOK, 100_000_00))
        coop.do(victim, c("treasury.contribute", victim, 1, 200_000_00))  # Equity bounds the size of a loan.
    _let_a_loan_fall_overdue(coop, members[26])
    coop.letters = [give_letter(coop, victim) for victim in coop.victims]
    coop.staff = further | {
        "teller": coop.till,
        "teller2": TILL2,
        "custodian": coop.bank,
        "connector": CONNECTOR_KEY,
        **{name: getattr(coop, name) for name in ("registrar", "bookkeeper", "manager", "supervisor")},
    }
    for name, holders in (
        ("treasurer", coop.treasurers),
        ("committee", coop.committee),
        ("director", coop.directors),
    ):
        coop.staff |= {name: holders[0], f"{name}2": holders[1]}
    coop.review()
    return coop


def _let_a_loan_fall_overdue(coop, borrower):
    coop.borrower = borrower
    coop.product = offer_product(coop, penalty="60 shares", forgive_penalty="60 shares")
    coop.overdue_loan = borrow(coop, 200_000_00)
    everything = coop.ask("assets", "balance", borrower.address, 1).available
    coop.do(borrower, c("treasury.contribute", borrower, 1, everything))
    coop.checked(coop.directors[0], c("lending.close_product", coop.product))
    coop.wait(85 * DAY)
