"""The village on a moved clock, in a real store: members save, borrow, pay, and fall behind."""

import shutil
from contextlib import contextmanager
from dataclasses import replace
from datetime import date

from node.backoffice.risk.day_balances import Books
from node.backoffice.terms.products import LOAN
from node.client.transactions import build_transaction, sign_transaction
from node.common.config import Config
from node.common.journal.postings import format_day
from node.devtools.localnet.demo_coop import COOP, CREDIT, NAMES, SMALL_LOAN, YUAN, decide
from node.devtools.localnet.demo_genesis import UTC_OFFSET_SECONDS, demo_address, demo_key
from protocol import codec
from protocol.builtins import LATEST, NEWEST
from protocol.chain.receipt import decode_receipt
from protocol.contracts.lending.product_records import get_terms
from protocol.contracts.lending.records import LoanStatus, get_loan
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.lending.terms import compute_rate, compute_terms_hash, make_rows
from protocol.contracts.voting.records import Vote
from protocol.money import compute_day, compute_midnight
from tests.node.small_chain import SmallChain
from tests.protocol.calls import as_vote, assets, lending, savings, treasury, voting

EASY_LOAN = {
    **SMALL_LOAN,
    "name": "harvest loan",
    "most": "100,000",
    "rate": "18 %",
    "equity_part": "0 %",
    "member_for": "0 months",
    "savings_multiple": "0 %",
    "income_part": "0 %",
    "enforced_after": "0 days",
    "written_off_after": "900 days",
    "set_off": False,
}
"""It uses neither security nor set-off, which would pay late loans from their borrowers' unspent money."""
EASY = 3
PAPER = bytes(range(32))
PAYERS = ("abel", "bela", "gao", "tao", "zoe", "eve")
"""Eve is on the board."""
LOST = ("nils", "oya", "pia", "qiu", "rosa")
"""Borrow 500 each on 2025-02-03 and never pay: the first row is due on 2025-03-03."""
SLOW = ("uma", "vera", "wen", "xia", "yan")
"""Borrow 600 each on 2026-06-03 and never pay: the first row is due on 2026-07-03."""
NOON = 12 * 3_600


def day_of(text):
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


def noon_of(text):
    return compute_midnight(day_of(text), UTC_OFFSET_SECONDS) + NOON


class Village(SmallChain):
    def __init__(self, path, founded, *calls):
        self.path = path
        product = decide(LOAN, EASY_LOAN, replace(COOP, registry=LATEST, versions=dict(NEWEST)))
        programs = (((), (product, *as_vote(*calls)), ()),)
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
        return self.do_all({who: calls})[0]

    def do_all(self, calls_by_member):
        """Let several members act in one block."""
        now = self.executor.head.time_ms // 1_000
        block = self.commit(
            *[
                sign_transaction(
                    self.genesis,
                    build_transaction(self.genesis, demo_address(who), calls, 200_000, now),
                    demo_key(who),
                )
                for who, calls in calls_by_member.items()
            ]
        )
        receipts = [decode_receipt(raw) for raw in self.store.receipts(block.height)]
        assert all(one.is_ok for one in receipts), [(one.code, one.reason) for one in receipts]
        return [one.results[-1] for one in receipts]

    def vote(self, kind, title, *calls, choice=Vote.YES):
        """Propose, let ten members vote, and let the days pass until it has run."""
        pins = tuple(sorted({(call[0], dict(NEWEST).get(call[0], 1)) for call in calls}))
        program = codec.encode((pins, as_vote(*calls))) if calls else b""
        number = self.do("ada", voting.propose(demo_address("ada"), COOP.votes[kind], title, PAPER, program))
        self.go_to(format_day(self.today + 2))
        self.do_all({who: (voting.vote(demo_address(who), number, choice),) for who in NAMES[:10]})
        self.go_to(format_day(self.today + 16), step_days=4)

    def borrow(self, who, yuan, rows):
        address = demo_address(who)
        loan = self.do(who, lending.apply(address, EASY, yuan * YUAN, rows, income=1 << 30, purpose="Seeds"))
        for approver in CREDIT:
            with self.books() as books:
                record = get_loan(books.view, loan)
                terms = get_terms(books.view, record)
            if record.status == LoanStatus.APPLIED:
                self.do(approver, lending.approve(loan))
        made = make_rows(terms, record.principal, rows, self.today, LendingRules.at(2))
        terms_hash = compute_terms_hash(loan, terms, record.principal, self.today, made)
        self.do(
            who, lending.accept(address, loan, terms_hash, compute_rate(terms, record.principal, made, 0))
        )
        return loan

    def pay_due(self, loans):
        self.do_all(
            {who: (lending.pay_due(demo_address(who), loan, 1 << 40),) for who, loan in loans.items()}
        )

    def spend(self, line, yuan):
        payment = self.do("dan", treasury.request(line, demo_address("zara"), yuan * YUAN, PAPER))
        self.do("eve", treasury.approve(payment))

    def copy_home(self, home):
        """Return the settings of a node with these books, which a command can open beside this chain."""
        config = Config(home)
        shutil.copytree(self.path, config.store_path)
        return config

    @contextmanager
    def books(self):
        with self.store.view() as state:
            yield Books(self.store, state)


def live_two_years(village, events=()):
    """From the founding on 2025-01-06 to 2027-01-03. Payers borrow for twelve months each February."""
    saved = {who: 40_000 if who in ("ada", "bo", "cy") else 1_500 for who in NAMES[:8]}
    village.do_all({who: (savings.open(demo_address(who), 1, yuan * YUAN),) for who, yuan in saved.items()})
    for giver, who in zip(("ada", "bo", "cy") * 2, PAYERS, strict=True):
        village.do(giver, assets.transfer(demo_address(giver), demo_address(who), 1, 4_000 * YUAN, None))
    loans = {}
    for months in range(1, 25):
        year, month = 2025 + months // 12, months % 12 + 1
        village.go_to(f"{year}-{month:02}-03", step_days=16)
        if loans:
            village.pay_due(loans)
        if month == 2:
            loans = {who: village.borrow(who, 12_000 if year == 2025 else 15_000, 12) for who in PAYERS}
        for who in {(2025, 2): LOST, (2026, 6): SLOW}.get((year, month), ()):
            village.borrow(who, 500 if who in LOST else 600, 12)
        if month in (4, 10):
            village.spend(2, 90)
        if (year, month) in events:
            events[year, month]()
