"""The village on a moved clock, in a real store: members save, borrow, pay, and fall behind."""

from contextlib import contextmanager
from datetime import date

from node.cli.payments import build_transaction, sign_transaction
from node.localnet.demo_coop import CREDIT, SMALL_LOAN, YUAN, decide
from node.localnet.demo_genesis import UTC_OFFSET_SECONDS, demo_address, demo_key
from node.oversight.balances import Books
from node.terms.products import LOAN
from protocol.chain.receipt import decode_receipt
from protocol.contracts.lending.product_records import get_terms
from protocol.contracts.lending.records import LoanStatus, get_loan
from protocol.contracts.lending.terms import compute_rate, compute_terms_hash, make_rows
from protocol.money import compute_day, compute_midnight
from tests.node.small_chain import SmallChain
from tests.protocol.calls import lending

EASY_LOAN = {
    **SMALL_LOAN,
    "name": "harvest loan",
    "most": "100,000",
    "member_for": "0 months",
    "savings_multiple": "0 %",
    "income_part": "0 %",
    "written_off_after": "900 days",
}
EASY = 3
NOON = 12 * 3_600


def day_of(text):
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


def noon_of(text):
    return compute_midnight(day_of(text), UTC_OFFSET_SECONDS) + NOON


class Village(SmallChain):
    def __init__(self, path, founded, *calls):
        programs = (((), (decide(LOAN, EASY_LOAN), *calls), ()),)
        super().__init__(path, noon_of(founded) * 1_000, is_village=True, more_programs=programs)

    @property
    def today(self):
        return compute_day(self.executor.head.time_ms // 1_000, UTC_OFFSET_SECONDS)

    def go_to(self, text, step_days=10):
        """Let days pass, with a block every so often, in which the jobs run."""
        while self.today < day_of(text):
            self.commit_later(min(step_days, day_of(text) - self.today) * 86_400)
            self.commit()

    def do(self, who, *calls):
        """Do calls that must succeed; returns the result of the last."""
        now = self.executor.head.time_ms // 1_000
        tx = build_transaction(self.genesis, demo_address(who), calls, 200_000, now)
        block = self.commit(sign_transaction(self.genesis, tx, demo_key(who)))
        receipt = decode_receipt(self.store.receipts(block.height)[0])
        assert receipt.is_ok, (receipt.code, receipt.reason)
        return receipt.results[-1]

    def borrow(self, who, yuan, rows):
        address = demo_address(who)
        loan = self.do(who, lending.apply(address, EASY, yuan * YUAN, rows, income=1 << 30, purpose="Seeds"))
        for approver in CREDIT:
            with self.books() as books:
                record = get_loan(books.view, loan)
                terms = get_terms(books.view, record)
            if record.status == LoanStatus.APPLIED:
                self.do(approver, lending.approve(loan))
        made = make_rows(terms, record.principal, rows, self.today, 2)
        terms_hash = compute_terms_hash(loan, terms, record.principal, self.today, made)
        self.do(who, lending.accept(address, loan, terms_hash, compute_rate(terms, record.principal, made)))
        return loan

    def pay_due(self, who, loan):
        self.do(who, lending.pay_due(demo_address(who), loan, 1 << 40))

    @contextmanager
    def books(self):
        with self.store.view() as state:
            yield Books(self.store, state)
