"""The co-op of a reference year: its chain, its people, and how they sign."""

from node.common.error_catalog import by_code, fill
from node.common.rpc_errors import failure_of_receipt
from protocol.builtins import REGISTRY
from protocol.contracts.controls.counter_records import CounterError
from protocol.contracts.letters import letter_policy
from protocol.contracts.policies import compute_address
from protocol.errors import Rejected
from protocol.money import compute_midnight
from protocol.transition import apply_genesis, check_admission, rules_of
from protocol.vm.program import acted_by
from protocol.vm.view import MemoryState, View
from tests.node.cli.member.founded_shell import StoredCoop
from tests.protocol.founded import HELD_BACK, c
from tests.protocol.ledger_world import person

ASSET = 1
OPENING_HOUR = 9
_COUNTER_GAS = 300_000
_APPROVERS = ("manager", "treasurer", "cashier", "board")
"""Who is asked first for a signature."""


class Refused(Exception):
    """An event could not be entered."""


class Names(dict):
    """What the folder's names stand for on the chain."""

    def __init__(self, what):
        super().__init__()
        self._what = what

    def __missing__(self, name):
        raise Refused(f"There is no {self._what} {name}.")


def name_card(who):
    """Return the name on the key card of a member's number or an employee's name."""
    return f"member{who}" if isinstance(who, int) else who


def check(receipt):
    """Return the results of a transaction, or raise `Refused` with what its sender would read."""
    if receipt.code:
        failure = failure_of_receipt(receipt, REGISTRY)
        raise Refused(f"{fill(failure.entry, 'en', failure.params).what} ({receipt.reason})")
    return receipt.results


class Office(StoredCoop):
    """A co-op that begins without members. Only signed transactions and time change it."""

    def __init__(self, path, founding, staff):
        self.path, self.chain, self.on_block = path, None, lambda height: None
        self.genesis, self.rules, self.state = founding.genesis, rules_of(founding.genesis), MemoryState()
        self.state.apply(apply_genesis(self.genesis).writes)
        self.height, self.time_ms, self.journal, self._nonce = 0, self.genesis.time_ms, {}, 0
        self.board = compute_address(founding.people.board_policy(founding.plan))
        self.staff = {role: [person(name_card(one)) for one in held] for role, held in staff.items()}
        self.officers = [one for role in (*_APPROVERS, *staff) for one in self.staff.get(role, ())]
        self.directors = self.staff["board"]
        self.till, self.bank, self.registrar, self.bookkeeper = (
            self.staff[role][0] for role in ("cashier", "custodian", "registrar", "bookkeeper")
        )
        self.people, self.number = Names("member"), Names("member")
        self.loans, self.loan_products = Names("loan"), Names("loan product")
        self.savings_products, self.accounts = Names("savings product"), Names("named account")
        self.savings, self.without_phone, self.filed = {}, set(), set()
        self.run()

    @property
    def view(self):
        return View(self.state)

    def open_next_day(self):
        """Let the night's jobs run."""
        midnight = compute_midnight(self.today + 1, self.genesis.utc_offset_seconds)
        self.wait(midnight + OPENING_HOUR * 3_600 - self.time)

    def run(self, *transactions, seconds=1):
        """Make a block of the transactions that a node would admit."""
        for signed in transactions:
            try:
                check_admission(self.state, self.rules, self.time, signed)
            except Rejected as rejected:
                raise Refused(str(rejected)) from None
        return super().run(*transactions, seconds=seconds)

    def do(self, who, *calls):
        return check(self.send(who, *calls))[0]

    # --- officers

    def act(self, maker, *calls, interested=()):
        """Make an officer's calls, and file them for approval if the controls ask for that."""
        receipt = self.send(maker, *calls)
        check(self.request(maker, *calls) if receipt.code in HELD_BACK else receipt)
        self._approve_new(interested)

    def act_as_board(self, *calls):
        """Pass a resolution of the founding directors."""
        check(self.request(self.directors[0], *calls, as_founding_board=True))
        self._approve_new(())

    def list_requests(self):
        return {one.request for one in self.ask("controls", "requests", None)}

    def _approve_new(self, interested):
        """Sign each new request until it has run or its waiting period has begun."""
        officers = sorted(self.officers, key=lambda one: one.address in interested)
        for number in sorted(self.list_requests() - self.filed):
            self.filed.add(number)
            while (row := self.check_request(number)) and not row.ready_at:
                needs = [one for one in self.ask("controls", "needs", number) if not one.is_signed]
                able = [one for need in needs for one in officers if one.address in need.eligible]
                if not able:
                    raise Refused("No other officer can sign the request.")
                check(self.approve(able[0], number))

    def check_request(self, number):
        """Return a request that is still open, or raise `Refused` if its calls have failed."""
        row = self.ask("controls", "request", number)
        if row and row.code not in HELD_BACK:
            raise Refused(f"Request {number} has failed: {fill(by_code(row.code), 'en', {}).what}")
        return row

    # --- members

    def serve(self, member, *calls):
        """Make a member's calls by phone, or else at the counter; returns the first result."""
        if member in self.without_phone:
            return self.serve_at_counter(member, calls)[0]
        return self.do(member, *calls)

    def serve_at_counter(self, member, calls, tellers_calls=()):
        """Run a member's and the teller's calls together, with witnesses if the ledger asks for them."""
        others = [one for one in dict.fromkeys(self.officers) if one not in (member, self.till)]
        for count in range(3):
            receipt = self._send_together(member, calls, tellers_calls, others[:count])
            if receipt.code not in (CounterError.WITNESS, CounterError.SCRUTINEER):
                break
        return check(receipt)

    def _send_together(self, member, calls, tellers_calls, witnesses):
        people = sorted({member, self.till, *witnesses}, key=lambda one: one.address)
        own, teller, policy = people.index(member), people.index(self.till), letter_policy(member.key)
        program = [*[acted_by(own, one) for one in calls], *[acted_by(teller, one) for one in tellers_calls]]
        body = self.tx(*program, actors=people, payer=teller, gas=_COUNTER_GAS).tx
        reveals = ((own, policy),) if compute_address(policy) == member.address else ()
        return self.run(self.sign(body, *enumerate(one.key for one in people), reveals=reveals)).receipts[0]

    def find_savings(self, name, product):
        """Return a member's account of a savings product. A member who has none opens it."""
        if (name, product) not in self.savings:
            member = self.people[name]
            opening = c("savings.open", member, self.savings_products[product], 0)
            self.savings[name, product] = self.serve(member, opening)
        return self.savings[name, product]
