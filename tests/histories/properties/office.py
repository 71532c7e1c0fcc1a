"""A SACCO in which Ada borrows and saves and Bo guarantees, with every channel by which money reaches her."""

import tempfile
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from node.backoffice.terms.products import LOAN, SAVINGS
from protocol import codec
from protocol.contracts import allocation
from protocol.contracts.assets.receipts import count_receipts
from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.records import AccountKind, Row, Target, TargetKind
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import get_lien
from protocol.contracts.lending.records import EVENTS
from protocol.contracts.members.records import MemberKind, MemberStatus
from protocol.merkle.proof import list_root
from protocol.money import add_months
from protocol.vm.program import NO_ACTOR
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.histories.world import Finding
from tests.node.cli.member.founded_shell import StoredCoop
from tests.protocol.contracts.bank import banked as bank
from tests.protocol.contracts.bank import payroll_coop as payroll
from tests.protocol.contracts.loan_coop import PLAIN, day_of, go_to
from tests.protocol.contracts.settlement import leavers
from tests.protocol.founded import DAY, DOC, add_officers, c
from tests.protocol.ledger_world import person

CHANNELS = ("statement", "suspense", "connector", "counter")
CONNECTOR, PAYBILL = person("connector"), 2
PRINCIPAL = 30_000_00
IMPORT_DAYS = 20
"""From the cut-over until the members have voted and the books are loaded."""
YEAR_END = day_of("2026-12-31")


@dataclass(frozen=True, order=True)
class Payment:
    """Money that reaches the co-op for Ada. The target is LOAN, SAVINGS, SHARES or MEMBER."""

    day: int
    channel: str
    target: str
    amount: int


def _prepare(coop):
    coop.ada, coop.bo, coop.shop = coop.members[20:23]
    limits = {"entry_maximum": 50_000_00, "daily_maximum": 150_000_00}
    bank.link(coop, name="paybill", kind=AccountKind.MPESA, **limits)
    coop.checked(coop.directors[-1], c("bank.appoint_connector", PAYBILL, CONNECTOR))
    coop.checked(coop.directors[-1], c("bank.add_employer", "Schools", 1, 28))
    coop.no_interest = leavers.offer(coop, SAVINGS, like="book", name="Plain", rate="0 %")
    bank.import_rows(coop, [bank.row(coop, 100_000_00, bank.to_member(coop, coop.shop))])
    go_to(coop, "2026-08-25")
    coop.review()
    return coop


@cache
def _found_in_memory():
    return _prepare(bank.banked())


@cache
def _found_in_store():
    folder = tempfile.TemporaryDirectory()
    coop = _prepare(bank.add_bank(add_officers(StoredCoop(Path(folder.name, "store")))))
    coop.chain.store.close()
    return coop, folder


def draw_terms(random):
    """Draw the keys of a loan product and of a savings product, the day of the loan and its instalments.

    An `imported` loan has four monthly instalments left, and `set_off` then describes its old contract.
    """
    pick = lambda *choices: random.choice(choices)  # noqa: E731
    rows, method = pick(
        (4, {}),
        (3, {"due_day": "last", "rest_days": "next"}),
        (4, {"method": "equal instalment", "day_count": "act/365"}),
        (4, {"daily_interest": True, "day_count": "act/365"}),
        (3, {"method": "flat", "paid_early": "next instalments", "rate": "60 %"}),
        (1, {"method": "at the end", "instalments": [1, 1], "every": "2 months"}),
        (12, {"every": "1 week", "day_count": "act/364"}),
        (4, {"imported": True}),
        (4, {"imported": True, "set_off": False}),
        (4, {"set_off": False}),
    )
    loan = {
        "penalty": pick("0", "100"),
        "enforced_after": pick("35 days", "95 days", "95 days"),
        **pick({}, {"fee_rate": "1 %"}, {"fee_rate": "1 %", "fee_spread": True}),
        **method,
    }
    savings = {
        "like": pick("book", "book", "notice", "deposits", "monthly"),
        "rate": "6 %",
        "tax": pick("0 %", "15 %"),
    }
    if savings["like"] == "book":
        savings["basis"] = pick("daily", "lowest", "average")
    return loan, savings, day_of("2026-09-15") + random.randrange(45), rows


class Office:
    """Opens on the day of the loan, which Ada spends. With a folder, the blocks go into a store."""

    def __init__(self, terms, folder=None):
        loan, savings, self.first_day, rows = terms
        self.coop = coop = _found_in_store()[0].copy_to(folder) if folder else _found_in_memory().fork()
        product = leavers.offer(coop, LOAN, **PLAIN | {key: loan[key] for key in loan if key != "imported"})
        savings = leavers.offer(coop, SAVINGS, name="Drawn", **savings)
        if "imported" in loan:
            self._import(product, savings, loan.get("set_off", True))
        else:
            self._lend(product, savings, rows)
        payroll.join(coop, coop.ada)
        self._entries = {}

    def _lend(self, product, savings, rows):
        coop = self.coop
        go_to(coop, self.first_day)
        self.savings = leavers.save(coop, coop.ada, 500_00, savings)
        self.pledged = leavers.save(coop, coop.bo, PRINCIPAL, coop.no_interest)
        self.loan = leavers.borrow(
            coop, coop.ada, PRINCIPAL, product, rows, [(coop.bo, self.pledged, PRINCIPAL)]
        )
        leavers.set_balance(coop, coop.ada, 0)

    def _import(self, product, savings, has_set_off):
        """Let Ada and Bo come from old books, in which she has paid the first of five instalments."""
        coop, self.loan, self.savings, self.pledged = self.coop, 101, 101, 102
        go_to(coop, self.first_day - IMPORT_DAYS)
        coop.ada, coop.bo, cut_over = person("old ada"), person("old bo"), coop.today
        joined, start, calls = cut_over - 900, add_months(self.first_day + 5, -2), []
        for number, one, account, balance in (
            (101, coop.ada, savings, 500_00),
            (102, coop.bo, coop.no_interest, PRINCIPAL),
        ):
            coop.number[one] = number
            calls += [
                c(
                    "members.take_over",
                    number,
                    MemberKind.PERSON,
                    one,
                    joined,
                    MemberStatus.ACTIVE,
                    DOC,
                    None,
                ),
                c("shares.take_over", number, 1, 5, 0, joined),
                c("savings.take_over", number, number, account, balance, 0, joined, 0, None),
            ]
        left = [(add_months(start, 2 + n), PRINCIPAL // 4, 75_00 * (4 - n)) for n in range(4)]
        rows, granted = ((add_months(start, 1), 0, 0), *left), PRINCIPAL * 5 // 4
        security = (((102, self.pledged, granted),), ())
        calls.append(
            c(
                "lending.take_over",
                self.loan,
                101,
                product,
                granted,
                start,
                None,
                rows,
                0,
                0,
                0,
                False,
                *security,
            )
        )
        calls += [c("lending.take_over_lien", self.loan)] if has_set_off else []
        totals = {
            Chart.LOANS: PRINCIPAL,
            Chart.SAVINGS: -PRINCIPAL - 500_00,
            Chart.SHARE_CAPITAL: -10 * coop.share,
        }
        totals[Chart.SURPLUS] = rest = -sum(totals.values())
        calls.append(c("treasury.take_over_account", Chart.SURPLUS, 0, rest))
        part = codec.encode(((), tuple((*one[:2], NO_ACTOR, one[3]) for one in calls)))
        book = (list_root([part]), 1, 1, cut_over, tuple(sorted(totals.items())), ((101, 102),) * 3)
        coop.decide("books", c("opening.begin", *book, coop.time + 25 * DAY), days=IMPORT_DAYS - 2)
        coop.do(coop.bookkeeper, c("opening.put", 1, 0, part, ()), c("opening.finish", 1))
        go_to(coop, self.first_day)

    @property
    def view(self):
        return View(self.coop.state)

    @property
    def state(self):
        return self.coop.ask("lending", "state", self.loan)

    @property
    def current(self):
        return leavers.balance(self.coop, self.coop.ada)

    @property
    def lien(self):
        return get_lien(self.view, account_key(self.coop.ada.address, Chart.FREE_BALANCE, 1))

    @property
    def guarantors_loss(self):
        coop = self.coop
        return (
            PRINCIPAL - coop.ask("savings", "account", self.pledged).balance - leavers.balance(coop, coop.bo)
        )

    def go_to(self, day):
        go_to(self.coop, day)

    def enter(self, payment):
        """Record a payment today, with its own day as the value date."""
        coop, amount = self.coop, payment.amount
        number = {"LOAN": self.loan, "SAVINGS": self.savings}.get(payment.target)
        target = Target(getattr(TargetKind, payment.target), number or coop.number[coop.ada])
        match payment.channel:
            case "statement":
                entry = self._post(bank.row(coop, amount, target, payment.day, coop.height))
            case "suspense":
                entry = self._post(bank.row(coop, amount, bank.SUSPENSE, payment.day, coop.height))
                (item,) = bank.items_of(coop, entry)
                coop.checked(coop.bookkeeper, bank.assign_call(item, target, amount))
            case "connector":
                entry = Row(key_by_receipt(f"R{coop.height}", amount), payment.day, amount, target)
                if not coop.do(CONNECTOR, c("bank.post_confirmed", PAYBILL, to_value(entry))):
                    coop.checked(coop.bookkeeper, c("bank.release_entry", PAYBILL, to_value(entry)))
            case "payroll":
                entry = payroll.pay(coop, amount, day=payment.day, n=coop.height)
            case "counter":
                entry = self._take_cash(payment, number or 1)
        self._entries[payment] = entry

    def _post(self, row, account=1):
        bank.import_rows(self.coop, [row], account)
        return row

    def _take_cash(self, payment, number):
        coop, kind = self.coop, getattr(allocation.Target, payment.target, None)
        if payment.target == "LOAN" and self._was_repaid(payment.day):
            kind = None  # A teller cannot name a loan that is closed.
        parts = ((kind, number, payment.amount),) if kind else ()
        receipt = (coop.till, coop.ada, 1, payment.amount, coop.ref(), parts)
        if payment.day < coop.today:
            coop.checked(coop.till, c("teller.enter_paper_deposit", *receipt, payment.day))
        elif hold := coop.do(coop.till, c("teller.deposit", *receipt)):
            coop.checked(coop.till, c("teller.confirm", hold))
        return count_receipts(self.view, coop.till.address, 1)

    def list_events(self):
        return [one for _, one in EVENTS.scan(self.view, self.loan) if not one.is_reversed]

    def _was_repaid(self, day):
        return not self.state.payoff and all(one.day <= day for one in self.list_events())

    def reverse(self, payment):
        coop, entry = self.coop, self._entries[payment]
        if payment.channel == "counter":
            coop.checked(coop.till, c("teller.reverse", coop.till, 1, entry, "A mistake"))
        else:
            self._post(
                bank.reversal_of(coop, entry, n=coop.height), PAYBILL if payment.channel == "connector" else 1
            )
            payroll.run_jobs(coop)

    def reconcile(self, day):
        for account in (1, PAYBILL):
            bank.import_rows(self.coop, [], account, last_day=day)

    def read_year(self):
        """Return debits less credits of each general ledger account at the end of 2026, without memoranda."""
        return {
            one.class_: one.closing
            for one in self.coop.ask("treasury", "year", 1, 2026).classes
            if one.class_ < 9_000
        }

    def check_recourse(self):
        """Check that Ada owes what Bo has lost, and cannot spend the money that would repay him."""
        coop, loss = self.coop, self.guarantors_loss
        if (
            loss < 0
            or self.lien.owed < loss
            or (not self.state.payoff and self.lien.owed > loss + bank.total(coop, Chart.OWED_BY_MEMBERS))
        ):
            raise Finding("the borrower does not owe what the guarantor has paid", loss, self.lien)
        too_much = c("assets.transfer", coop.ada, coop.shop, 1, max(self.current - loss, 0) + 1, None)
        if loss and self.current and coop.send(coop.ada, too_much).is_ok:
            raise Finding("a borrower takes out money that the guarantor is owed", loss)
