"""A co-op in a real store whose members deposit, buy, borrow and pay on a clock that the test moves."""

import secrets
from contextlib import closing
from datetime import date
from pathlib import Path

from node.backoffice.founding.programs import call
from node.backoffice.surplus.allocation_file import ListFile
from node.backoffice.surplus.balances import Year
from node.backoffice.surplus.worker import make_list
from node.backoffice.terms.governance import VOTE
from node.client.transactions import build_transaction, sign_transaction
from node.common.config import Config
from node.daemon.mempool.own_transactions import sign_as_node
from node.devtools.localnet.demo_coop import decide
from node.devtools.localnet.demo_genesis import UTC_OFFSET_SECONDS, assemble_genesis, operator_programs
from node.store import history
from node.store.blocks import height_key
from node.store.bootstrap import found_store
from node.store.executor import Executor
from node.store.packing import pack_list
from node.store.store import Store
from node.store.tables import JOURNAL
from protocol import codec, crypto
from protocol.builtins import LATEST, WITHOUT_CONTROLS
from protocol.chain.receipt import decode_receipt
from protocol.chain.validators import EngineKind
from protocol.contracts.ledger.accounts import ACCOUNT, TOTAL
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.queries import query_offer
from protocol.contracts.policies import address_of_key
from protocol.contracts.surplus import notes, paying, plans
from protocol.contracts.surplus.records import PLANS, Terms
from protocol.contracts.treasury import bookings
from protocol.contracts.treasury.years import list_results
from protocol.contracts.voting.records import PROPOSALS
from protocol.crypto import SecretKey
from protocol.money import compute_day, compute_midnight
from protocol.vm.view import View
from tests.node.operators import make_operators
from tests.node.small_chain import SmallChain
from tests.protocol.calls import make_call, result_of, shares, surplus
from tests.protocol.contracts import lending_world, savings_world

ASSET = 1
MONEY = 10**11
"""That each member begins with."""
CLERK, SHOP, TILL = "clerk", "shop", "till"
"""The clerk holds every office."""
OFFICES = ("board", "recorder", "loan_officer", "treasurer", "credit")
NOON = 12 * 3_600
LIMIT = 1 << 50


def key_of(who: int | str) -> SecretKey:
    return SecretKey(crypto.sha256(f"year test {who}".encode()))


def address_of(who: int | str):
    return address_of_key(key_of(who).public_key)


def day_of(text: str) -> int:
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


def year_from(first: str) -> Year:
    return Year(day_of(first), UTC_OFFSET_SECONDS)


def _found(members: int, cap_ppm: int, more) -> list:
    till = address_of(TILL)
    borrowed = (till, 2120, ASSET, 0)
    terms = {
        "minimum": 0,
        "maximum": 10**9,
        "redeem_after_days": 0,
        "yearly_cap_bp": 10_000,
        "solvency_bp": 0,
    }
    loan = {"principal_max": LIMIT, "auto_max": LIMIT, "forgive_max": LIMIT, "rate_ppm": 1_000_000}
    rules = [
        call("assets.create", "CNY", "Yuan", decimals=2, kind=2, cap=1 << 62),
        call("assets.set_cashier", till, ASSET, LIMIT, LIMIT, LIMIT),
        call(
            "members.set_rules", ASSET, entry_fee=0, shares=0, kyc_level=0, probation_days=0, by_itself=False
        ),
        *(call("auth.open", address_of(who)) for who in (CLERK, SHOP, TILL)),
        *(call("auth.grant_role", address_of(CLERK), role) for role in OFFICES),
        call("assets.cash_in", till, address_of(SHOP), ASSET, MONEY, b"shop"),
        call("ledger.open", borrowed, flags=None),
        call("ledger.leg", (till, 1020, ASSET, 0), borrowed, MONEY, at_most=0, code=1, ref=b""),
        call("shares.create_class", "first", ASSET, 1, False, **terms, dividend_cap_ppm=cap_ppm),
        call("shares.create_class", "second", ASSET, 100, False, **terms, dividend_cap_ppm=cap_ppm),
        *(call("treasury.create_fund", f"fund {n}", "", ASSET, restricted=False) for n in (1, 2, 3)),
        savings_world.product((0,), name="book"),
        savings_world.product((0,), name="second book"),
        savings_world.product((36_500,), name="with interest", posting_months=1),
        lending_world.without_set_off(**loan, charge_off_days=3_000, suspend_days=2_000),
    ]
    rules += [
        call("auth.grant_role", till, "treasurer"),
        call("treasury.set_tiers", ASSET, LIMIT, LIMIT, 0),
        decide(VOTE, {"name": "surplus", "number": 1, "quorum": "0 %"}),
    ]
    programs = [((), tuple(rules))]
    for number in range(1, members + 1):
        account = address_of(number)
        joining = (
            call("members.apply", kind=1, account=account, kyc_commit=bytes(32), referrer=None),
            call("assets.cash_in", till, account, ASSET, MONEY, b"%d" % number),
            call("members.admit", number),
        )
        programs.append(((), joining))
    return [*programs, *[((), (one,)) for one in more]]


class YearChain(SmallChain):
    """Members are their numbers; shares of class 1 cost one unit, and savings 1 and 2 earn nothing.

    Args:
        more: calls of the founding.
    """

    versions = WITHOUT_CONTROLS
    nodes = 3

    def __init__(self, path: Path, founded: str, members: int = 4, cap_ppm: int = 1_000_000, more=()) -> None:
        self.operators = make_operators(self.nodes)
        programs = (*_found(members, cap_ppm, more), *operator_programs(self.operators))
        time_ms = compute_midnight(day_of(founded), UTC_OFFSET_SECONDS) * 1_000
        self.genesis = assemble_genesis(
            self.operators, time_ms, "year-1", EngineKind.RAFT, programs, self.versions
        )
        self.genesis_hash = self.genesis.compute_hash()
        self.found(path)
        self.path, self.home, self.store = path, path.parent, Store.open(path)
        self.executor = Executor(self.store)
        self._by_key = {one.consensus_key.public_key: one.consensus_key for one in self.operators}

    def found(self, path: Path) -> None:
        found_store(path, self.genesis)

    @property
    def now(self) -> int:
        return self.executor.head.time_ms // 1_000

    def go_to(self, day: str, second: int = NOON) -> None:
        """Move the clock, unless it is there; the next block is a second later."""
        time = compute_midnight(day_of(day), UTC_OFFSET_SECONDS) + second
        if time > self.now:
            self.commit_later(time - self.now)

    def sign(self, who: int | str, *calls):
        tx = build_transaction(self.genesis, address_of(who), calls, 400_000, self.now)
        return sign_transaction(self.genesis, tx, key_of(who))

    def do(self, who: int | str, name: str, *arguments):
        """Call a method in a block of its own; returns its result."""
        return self.run(self.sign(who, make_call(name, *arguments)))

    def run(self, signed):
        self.commit(signed)
        receipt = decode_receipt(self.store.receipt(signed.id)[2])
        assert receipt.is_ok, (receipt.code, receipt.reason)
        return receipt.results[-1]

    def own(self, member: int | str, name: str, *arguments):
        """Call a method whose first argument is the account that acts."""
        return self.do(member, name, address_of(member), *arguments)

    def transfer(self, payer: int | str, payee: int | str, amount: int) -> None:
        self.own(payer, "assets.transfer", address_of(payee), ASSET, amount, None)

    def pay_list(self, payer: int | str, amounts: dict[int | str, int]) -> None:
        payments = tuple((address_of(payee), amount) for payee, amount in amounts.items())
        self.own(payer, "assets.pay_list", ASSET, payments, secrets.token_bytes(8), 0)

    def sell_shares(self, member: int, count: int) -> None:
        self.own(member, "shares.request", 1, count)
        self.do(CLERK, "shares.redeem", 1, 10)

    def borrow(self, member: int, principal: int, rows: int = 1) -> int:
        loan = self.own(member, "lending.apply", 1, principal, rows, LIMIT, "seed")
        self.do(member, "lending.decide", loan)
        with self.executor.queries() as head:
            offer = head.query(query_offer.question(loan, compute_day(self.now, UTC_OFFSET_SECONDS)))
        self.own(member, "lending.accept", loan, offer.terms_hash, offer.annual_ppm)
        return loan

    def leave(self, member: int) -> None:
        self.own(member, "members.exit")
        self.do(CLERK, "members.leave", member)

    def read(self, table, *key):
        with self.store.view() as state:
            return table.get(View(state), table.key(*key))

    def balances(self) -> dict[int, int]:
        """Return credits less debits by class."""
        with self.store.view() as state:
            rows = TOTAL.scan(View(state), ASSET)
            return {TOTAL.parts(key)[1]: row.credits_posted - row.debits_posted for key, row in rows}

    def free(self, member: int) -> int:
        return self.read(ACCOUNT, address_of(member), Chart.FREE_BALANCE, ASSET, 0).credit_balance

    def close_year(self, year: int, result: int) -> None:
        self.book_result(year, result)
        assert self.do(CLERK, "treasury.close_year", ASSET, year) == result

    def book_result(self, year: int, result: int) -> None:
        """Book other income or cost for last year until it has a result."""
        with self.store.view() as state:
            has = sum(n if one < 5_000 else -n for one, n in list_results(View(state), ASSET, year, year))
        if result != has:
            sides = (1610, 4090) if result > has else (5020, 2110)
            self.book(*sides, abs(result - has), year)

    def book(self, debit: int, credit: int, amount: int, year: int = 0, is_approved: bool = True) -> None:
        entry = bookings.Entry(ASSET, bookings.Side(debit), bookings.Side(credit), amount, bytes(32), year)
        booking = self.run(self.sign(CLERK, bookings.book.instruction(entry)))
        if is_approved:
            self.do(TILL, "treasury.approve_booking", booking)

    def note(self, measure: str, year: int, points: dict[int, int]) -> None:
        noted = tuple(notes.MemberPoints(*one) for one in points.items())
        self.run(self.sign(CLERK, notes.note.instruction(measure, year, noted)))

    def plan(self, terms: Terms) -> int:
        return self.run(self.sign(CLERK, plans.plan.instruction(terms)))


def confirm(chain: SmallChain, folder: Path, number: int) -> ListFile:
    """Make the list of a plan and confirm it, as two of three nodes would."""
    make_list(chain.store, folder, number)
    with chain.store.view() as state:
        file = ListFile(folder, number, PLANS.get(View(state), PLANS.key(number)))
    send_confirmations(chain, file, number)
    return file


def send_confirmations(chain: SmallChain, file: ListFile, number: int) -> None:
    for operator in chain.operators[:2]:
        key = operator.node_key.public_key
        _send(
            chain,
            operator.node_key,
            plans.confirm.instruction(address_of_key(key), key, number, file.load_summary()),
        )


def pay(chain: SmallChain, file: ListFile, number: int) -> list[int]:
    """Pay all parts of a declared plan, as a node would; returns the gas of each."""
    summary, key = file.load_summary(), chain.operators[0].node_key
    parts = (file.load_part(summary, part) for part in range(summary.parts))
    return [_send(chain, key, paying.pay.instruction(number, *part)) for part in parts]


def _send(chain: SmallChain, key: SecretKey, call) -> int:
    signed = sign_as_node(
        chain.executor.rules, key, (call,), paying.PART_GAS, chain.executor.head.time_ms // 1_000
    )
    chain.commit(signed)
    receipt = decode_receipt(chain.store.receipt(signed.id)[2])
    assert receipt.is_ok, (receipt.code, receipt.reason)
    return receipt.gas


def vote_for(chain: YearChain, number: int, voter: int = 1) -> int:
    """Pass a vote that makes a class for kept shares and declares a plan; returns when it runs."""
    new = shares.create_class("kept", ASSET, 1, False, 0, 10**9, 0, 10_000, 0, 0)
    pins = tuple((one.id, LATEST.by_id[one.id].version) for one in (shares, surplus))
    program = codec.encode((pins, (new, surplus.declare(number, result_of(0)))))
    proposal = chain.own(voter, "voting.propose", 1, "Surplus", bytes(32), program)
    chain.commit_later(chain.read(PROPOSALS, proposal).starts - chain.now)
    chain.own(voter, "voting.vote", proposal, 1)
    chain.commit_later(chain.read(PROPOSALS, proposal).ends - chain.now + 1)
    chain.commit()
    return chain.read(PROPOSALS, proposal).ready


def change_purchase(config: Config, height: int) -> None:
    """Let the rows of a block say twice their amount, under a digest that fits."""
    with closing(Store.open(config.store_path)) as store:
        decoded = map(codec.decode_own, store.journal_rows(height))
        rows, key = [codec.encode((*row[:5], 2 * row[5], *row[6:])) for row in decoded], height_key(height)
        packed = pack_list([*rows, history._digest_journal(key, rows)])
        store.environment.write(lambda txn: txn.put(JOURNAL, key, packed))
