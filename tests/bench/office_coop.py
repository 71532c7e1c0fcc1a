"""The SACCO of `scripts/bench office`: one node at the end of a working day, after months of business.

Members are written into the first state, and everything later is signed and executed. Every third member
borrows each year, and one borrower in seven never repays. Each month every member deposits at a till and
makes a transfer. Every fourth member has a payroll mandate.

It also runs on the code of 5fc1b821, so it imports only what that release has.
"""

import json
import time
from dataclasses import asdict, dataclass
from datetime import date
from pathlib import Path

from node.backoffice.directory.drafts import draft_new_record, draft_own_entry
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.backoffice.founding.programs import call
from node.backoffice.payroll.staff_numbers import write_entry
from node.client.transactions import build_transaction, sign_transaction
from node.devtools.localnet.demo_genesis import Operator
from node.store.executor import Executor
from node.store.store import Store
from protocol import codec
from protocol.builtins import NEWEST
from protocol.contracts.allocation import Part
from protocol.contracts.assets.till_work import count_cash
from protocol.contracts.bank.payroll.deduction_lists import make_deduction_list
from protocol.contracts.bank.records import AccountKind, AccountTerms
from protocol.contracts.bank.references import format_reference
from protocol.contracts.directory.records import DIRECTORY, EntryKind
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.queries import query_offer
from protocol.contracts.policies import address_of_key
from protocol.contracts.teller.deposits import deposit
from protocol.crypto import SecretKey
from protocol.money import compute_day
from protocol.vm.records import to_value
from tests.bench.bench_directory import invent
from tests.bench.large_coop import LargeCoop
from tests.node.backoffice.surplus.year_chain import ASSET, CLERK, LIMIT, address_of, day_of, key_of
from tests.protocol.calls import as_vote, make_call, shares

SUPERVISOR, TELLER = "supervisor", "teller0"
WORKING_DAYS, BLOCK_DEPOSITS = 20, 10


def write_program(*calls):
    return codec.encode((tuple(NEWEST), calls))


@dataclass(frozen=True)
class Size:
    """How large the co-op is.

    Args:
        pending: loan applications that wait. Each teller's cash count waits too.
        entries: deposits at the first till on the last day.
    """

    members: int
    tellers: int
    pending: int
    months: int
    entries: int

    def find_day(self, months_back=0, day=28):
        """Return a day of the last month of business, or of an earlier one. The first is February 2040."""
        year, month = divmod(self.months - months_back, 12)
        return date(2040 + year, month + 1, day)


class Sacco(LargeCoop):
    nodes = 1

    def __init__(self, folder: Path, size: Size):
        """Open the co-op that a folder keeps, or found it there."""
        self.size, self.tellers = size, [f"teller{n}" for n in range(size.tellers)]
        self._note, self.is_new = folder / "office.json", not (folder / "store").exists()
        if self.is_new:
            super().__init__(folder / "store", size.members)
            DirectoryVault(folder, derive_vault_key(self.operators[0].node_key)).store(self._items)
            return
        kept = json.loads(self._note.read_text()) if self._note.exists() else {"size": "an unfinished run"}
        if kept["size"] != asdict(size):
            raise SystemExit(f"{folder} keeps another co-op: {kept['size']}")
        self.operators = (
            Operator("n1", **{name: SecretKey(bytes.fromhex(key)) for name, key in kept["keys"]}),
        )
        self.members, self.home, self.store = range(1, size.members + 1), folder, Store.open(folder / "store")
        self.genesis, self.executor = self.store.genesis(), Executor(self.store)
        self.genesis_hash = self.genesis.compute_hash()
        self._by_key = {one.consensus_key.public_key: one.consensus_key for one in self.operators}

    def mark_finished(self):
        keys = [
            (name, getattr(self.operators[0], name).reveal().hex()) for name in ("node_key", "consensus_key")
        ]
        self._note.write_text(json.dumps({"size": asdict(self.size), "keys": keys}))

    def list_further_programs(self):
        bank = AccountTerms("main", AccountKind.BANK, ASSET, None, (), day_of("2039-12-31"))
        rules = (
            call("auth.grant_role", address_of_key(self.operators[0].node_key.public_key), DIRECTORY),
            call("auth.grant_role", address_of(CLERK), "registrar"),
            call("auth.open", address_of(SUPERVISOR)),
            call("auth.grant_role", address_of(SUPERVISOR), "supervisors"),
            call("treasury.set_tiers", ASSET, 0, 10**12, 0),  # Two officers can then approve a statement.
            call("bank.add_employer", "Schools", ASSET, 28),
            call("bank.link_account", *to_value(bank)),
        )
        programs, self._items = [((), rules)], []
        for one in map(address_of, self.tellers):
            till = call("assets.set_cashier", one, ASSET, LIMIT, LIMIT, LIMIT)
            programs.append(((), (call("auth.open", one), till)))
        for number in self.members:
            programs += self._enter_member(number)
        return programs

    def _enter_member(self, number):
        one = address_of(number)
        record, own = draft_new_record(one, *invent(number)), [make_call("shares.buy", one, 1, 500)]
        self._items += record.items
        if number % 4 == 0:
            staff = draft_own_entry(
                one, EntryKind.STAFF_NUMBERS, None, write_entry({1: f"T-{number}"}).encode()
            )
            self._items += staff.items
            mandate = call("bank.join_payroll", one, 1, True, ((number, 2_000),), 1, 500, 0, actor=0)
            own += [staff.calls[0].to_instruction(), mandate]
        calls = tuple(entry.to_instruction() for entry in record.calls)
        return [((), calls, (address_of(CLERK),)), ((), tuple(own), (one,))]

    def begin_day(self, day):
        self.go_to(str(day))
        self.finish_jobs()

    def play_history(self):
        size, began = self.size, time.process_time()
        self.begin_day("2040-01-28")
        self._lend(self.members[::3])
        for back in reversed(range(size.months)):
            for day in range(WORKING_DAYS):
                self.begin_day(size.find_day(back, 8 + day))
                self._serve(self.members[day::WORKING_DAYS])
            if back and size.find_day(back).month == 1:
                self._lend([n for n in self.members[::3] if n % 7])
            if size.find_day(back).month == 12 or not back:
                print(f"{size.find_day(back):%Y-%m}: {time.process_time() - began:.0f} s of CPU", flush=True)
        self.begin_day(size.find_day())

    def play_last_day(self):
        """The first teller serves a queue, members apply for loans, and every teller files a count."""
        self._serve([1 + n % len(self.members) for n in range(self.size.entries)], TELLER)
        self._apply(self.members[1::3][: self.size.pending])
        self.run(self.sign(CLERK, make_deduction_list.instruction(1, int(f"{self.size.find_day():%Y%m}"))))
        self.book(5020, 2110, 5_000, is_approved=False)
        new_class = shares.create_class("third", ASSET, 1, False, 0, 10**9, 0, 10_000, 0, 0)
        self.own(1, "voting.propose", 1, "New shares", bytes(32), write_program(*as_vote(new_class)))
        self.finish_jobs()
        self.run_all(list(map(self._sign_count, self.tellers)))

    def write_statement(self):
        """Half of the members have paid in, and one in twenty of them gave no reference."""
        lines, balance = ["Date,Description,Counterparty,Counterparty account,Amount,Balance"], 0
        for n in self.members[::2]:
            balance += 1_000 + n
            text = "savings" if n % 40 == 1 else format_reference("M", n)
            payer = f"{invent(n)[0].name},2547*****{n % 1000:03}"
            lines.append(
                f"{self.size.find_day(day=27)},{text},{payer},{(1_000 + n) / 100:.2f},{balance / 100:.2f}"
            )
        return "\n".join(lines).encode()

    def sign(self, who, *calls, gas=400_000):
        tx = build_transaction(self.genesis, address_of(who), calls, gas, self.now)
        return sign_transaction(self.genesis, tx, key_of(who))

    def sign_request(self, who, *calls):
        return self.sign(who, make_call("controls.request", write_program(*calls), False))

    def _apply(self, members):
        calls = {n: make_call("lending.apply", address_of(n), 1, 120_000, 12, LIMIT, "seed") for n in members}
        return dict(zip(members, self.run_all([self.sign(*one) for one in calls.items()]), strict=True))

    def _lend(self, members):
        loans, today = self._apply(members), compute_day(self.now, self.genesis.utc_offset_seconds)
        self.run_all([self.sign(n, make_call("lending.decide", loan)) for n, loan in loans.items()])
        with self.executor.queries() as head:
            offers = {n: head.query(query_offer.question(loan, today)) for n, loan in loans.items()}
        terms = {n: (loans[n], offer.terms_hash, offer.annual_ppm) for n, offer in offers.items()}
        self.run_all([self.sign(n, make_call("lending.accept", address_of(n), *terms[n])) for n in members])

    def _serve(self, members, teller=None):
        for first in range(0, len(members), BLOCK_DEPOSITS):
            signed = []
            for n in members[first : first + BLOCK_DEPOSITS]:
                who, one = teller or self.tellers[n // WORKING_DAYS % len(self.tellers)], address_of(n)
                amount, parts = 20_000 if n % 3 == 1 and n % 7 else 3_000, (Part(2, n, 3_000),)
                signed.append(
                    self.sign(who, deposit.instruction(address_of(who), one, ASSET, amount, b"", parts))
                )
                payee = address_of(n % len(self.members) + 1)
                signed.append(self.sign(n, make_call("assets.transfer", one, payee, ASSET, 50, None)))
            self.run_all(signed)

    def _sign_count(self, teller):
        till = self.read(ACCOUNT, address_of(teller), Chart.CASH, ASSET, 0)
        cash = till.debit_balance if till else 0
        return self.sign_request(teller, count_cash.instruction(address_of(teller), ASSET, cash, cash))
