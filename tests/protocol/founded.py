"""A co-op as the founding ceremony makes it. Only signed transactions and time change it.

Test rules of authority here. The other worlds grant roles at will and run votes directly, which hides what
one officer can do alone. `Founded(form=1)` has the rules of the first founding form, without `controls`.
"""

from copy import copy
from datetime import datetime
from functools import cache

from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card
from node.backoffice.founding.genesis import make_document
from node.backoffice.founding.plan import read_plan
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.programs import People, call
from node.backoffice.founding.sections import FORM
from node.backoffice.terms.templates import list_usual
from node.common.i18n.rule_changes import make_upgrade
from node.common.toml_file import TomlFile
from protocol import codec, crypto
from protocol.builtins import NEWEST, REGISTRY
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.policies import compute_address
from protocol.contracts.registry.upgrades import UPGRADE_RETRY_SECONDS
from protocol.money import compute_day
from protocol.transition import apply_genesis, next_due_time, rules_of
from protocol.vm.program import NO_ACTOR, acted_by
from protocol.vm.view import MemoryState
from tests.protocol.ledger_world import World, person

DAY, DOC = 86_400, bytes(range(32))
TERM = 700 * DAY
STAFF = {"cashier": ["till", "till2"], "custodian": ["bank"], "registrar": ["reg"], "desk": ["till"]}
HELD_BACK = (ControlsError.SIGNATURES, ControlsError.WAIT)


def c(name, *arguments):
    """Return the first actor's call of `contract.method`; a person stands for their address."""
    return call(name, *[getattr(one, "address", one) for one in arguments], actor=0)


class Founded(World):
    """A co-op whose founders `directors` are its first members; they are not elected yet.

    Args:
        board: how many founders sign for the board, of whom a majority decides.
        offices: the names of the staff for each role. A founder is `d0`, `d1` and so on.
        said: further keys of founding.toml.
    """

    def __init__(self, kind="sacco", members=30, board=5, offices=STAFF, **said):
        names = [f"d{n}" for n in range(board)]
        said = {
            "kind": kind,
            "name": "Test",
            "chain": "test-1",
            "begins": datetime.fromisoformat("2026-01-05T06:00:00+03:00"),
            "currency": {"symbol": "KES", "decimals": 2},
            "calendar": {"zone": "Africa/Nairobi"},
            "board": {"threshold": board // 2 + 1, "members": names},
            "operators": {"validators": ["north"]},
            "offices": offices,
            **said,
        }
        day, node = "2026-01-01", person("node").key
        cards = [Card("north", OPERATOR, node, day, person("validator").key, "h", 1)]
        cards += [Card(n, BOARD, person(n if board > 1 else "board key").key, day) for n in names]
        cards += [
            Card(n, OFFICER, person(n).key, day)
            for held in offices.values()
            for n in held
            if n not in names or board == 1
        ]
        people, faults = People({(card.purpose, card.name): card for card in cards}), []
        plan = read_plan(TomlFile("founding.toml", format_founding(said)), faults)
        self.genesis = make_document(plan, people, 1 << 60, faults).genesis
        self.rules, self.state = rules_of(self.genesis), MemoryState()
        self.state.apply(apply_genesis(self.genesis).writes)
        self.height, self.time_ms, self.journal, self._nonce = 0, self.genesis.time_ms, {}, 0
        self.kind, self.share = kind, plan.coop.share_price
        self.board = compute_address(people.board_policy(plan))
        self.types = {name: n for n, name in enumerate(list_usual("vote", kind), 1)}
        self.till, self.bank, self.registrar = (
            person(offices[role][0]) for role in ("cashier", "custodian", "registrar")
        )
        self.directors, self.number = [person(n) for n in names], {}
        self.members = self.directors + [person(f"m{n}") for n in range(members - board)]
        for one in self.members:
            self.join(one)

    def fork(self):
        """Return a co-op with the same past, which a test may change."""
        other = copy(self)
        other.state, other.number = MemoryState(self.state.items()), dict(self.number)
        other.members, other.journal = (
            list(self.members),
            {key: list(rows) for key, rows in self.journal.items()},
        )
        return other

    @property
    def today(self):
        """Return the day of the next block in the co-op's calendar."""
        return compute_day(self.time, self.genesis.utc_offset_seconds)

    # --- transactions

    def send(self, who, *calls, beside=()):
        """Send calls as one person, in a transaction that those beside them sign too; returns the receipt."""
        at = sorted([one.address for one in (who, *beside)]).index(who.address)
        gas = min(self.ask("auth", "account", who.address).free_gas, 900_000)
        calls = [(*one[:2], at, one[3]) if one[2] == 0 else one for one in calls]
        return self.run(self.tx(*calls, actors=(who, *beside), gas=gas, payer=at)).receipts[0]

    def do(self, who, *calls, beside=()):
        """Send calls that must succeed; returns the first result."""
        receipt = self.send(who, *calls, beside=beside)
        assert receipt.code == 0, (receipt.code, receipt.reason)
        return receipt.results[0]

    def stored(self, *calls):
        """Return calls as the bytes of a stored program."""
        pins = sorted({(one[0], self.running.by_id[one[0]].version) for one in calls})
        return codec.encode((tuple(pins), calls))

    def ref(self):
        """Return a reference that no cash receipt has had."""
        return b"%d" % self._nonce

    def wait(self, seconds):
        """Let time pass, with a block whenever a job is due."""
        end = self.time_ms // 1_000 + seconds
        while (now := self.time_ms // 1_000) < end:
            self.run(seconds=max(1, min(end, next_due_time(self.state) or end) - now))

    # --- approvals

    def request(self, maker, *calls, as_founding_board=False):
        """File a request; returns the receipt."""
        return self.send(maker, c("controls.request", self.stored(*calls), as_founding_board))

    def approve(self, approver, number):
        """Approve an open request; returns the receipt."""
        return self.send(
            approver, c("controls.approve", number, self.ask("controls", "request", number).hash)
        )

    def file(self, maker, approvers, *calls, as_founding_board=False):
        """File a request and have it approved; returns its number, and 0 if it has run or else why it has
        not.
        """
        number = self.do(maker, c("controls.request", self.stored(*calls), as_founding_board))
        for one in approvers:
            if self.ask("controls", "request", number):
                receipt = self.approve(one, number)
                assert receipt.code == 0, receipt.reason
        row = self.ask("controls", "request", number)
        return number, row.code if row else 0

    def resolve(self, *calls):
        """Have a majority of the elected directors, the last ones, resolve on calls; returns as `file`."""
        *others, maker = self.directors[-(len(self.directors) // 2 + 1) :]
        return self.file(maker, others, *calls)

    def by_founders(self, *calls):
        """Have the founding account run calls by `multisig`; returns the code of the run."""
        if len(self.directors) == 1:
            return self.send(person("board key"), *calls).code
        raw, (first, *others) = self.stored(*calls), self.directors[: len(self.directors) // 2 + 1]
        number, *_ = self.do(first, c("multisig.propose", first, self.board, raw, self.time + DAY))
        return [self.do(one, c("multisig.approve", one, number, crypto.sha256(raw))) for one in others][-1][1]

    def checked(self, maker, *calls):
        """Make calls. If they need more people, as many as needed approve, and the waiting period passes.

        Returns how many approved, and how many days the calls waited.
        """
        receipt = self.send(maker, *calls)
        if receipt.code not in HELD_BACK:
            assert receipt.code == 0, receipt.reason
            return 0, 0
        (number, _), approvals, filed = self.file(maker, (), *calls), 0, self.time
        while row := self.ask("controls", "request", number):
            assert row.code in HELD_BACK, row.code
            if row.ready_at:
                self.wait(row.ready_at - self.time + 2)
            else:
                need = next(need for need in self.ask("controls", "needs", number) if not need.is_signed)
                assert self.approve(self._find(need.eligible[0]), number).code == 0
                approvals += 1
        return approvals, (self.time - filed) // DAY

    def review(self):
        """Have the directors hold the review that restarts the sums, if the co-op's rules have one."""
        if ControlsRules.of(self.running).imprest_limits:
            self.checked(self.directors[0], c("controls.review", self.height, DOC))

    def adopt_newest(self):
        """Have the board adopt the newest version of every contract, and let these take effect."""
        running = {one.id: one.version for one in self.running.contracts}
        newer = [REGISTRY.find(*pin) for pin in NEWEST if pin[1] > running.get(pin[0], 0)]
        self.checked(self.directors[0], *[acted_by(0, make_upgrade(one)) for one in newer])
        node = person("node")
        for one in newer:
            self.do(
                node, c("registry.installed", node, node.key, one.id, one.version, one.compute_fingerprint())
            )
        self.run(seconds=UPGRADE_RETRY_SECONDS)  # The last declarations come after the first try.
        assert all(self.running.by_id[one.id].version == one.version for one in newer)

    def _find(self, address):
        staff = [person(name) for name in ("till", "till2", "bank", "reg")]
        return next(one for one in (*self.members, *staff) if one.address == address)

    # --- members

    def bring_cash(self, teller, one, amount):
        """Deposit cash, and have it confirmed if it is pending; returns as `checked` does for that."""
        hold = self.do(teller, c("assets.cash_in", teller, one, 1, amount, self.ref()))
        return self.checked(teller, c("assets.confirm_cash", hold)) if hold else (0, 0)

    def join(self, one, cash_shares=25):
        """Admit a member, who brings cash worth so many shares and buys five."""
        self.number[one] = number = self.do(self.registrar, c("members.apply", 1, one, DOC, None))
        attest = c("members.attest_kyc", number, 1, 1 << 30, DOC, crypto.sha256(one.address))
        if one != self.registrar:
            self.checked(self.registrar, attest)
        elif "controls" in self.running.by_name:
            assert self.by_founders(attest) == 0
        if number % 8 == 0:
            self.wait(DAY)
        cash = cash_shares * self.share
        self.bring_cash(self.till, one, cash)
        self.checked(self.bank, c("assets.settle", self.bank, self.till, 1, cash, self.ref()))
        self.do(one, c("shares.buy", one, 1, 5))
        if self.kind == "producers":
            admit = c("members.admit", number)
            director = next((other for other in self.members if "board" in self.offices(other)), None)
            assert (self.by_founders(admit) if director is None else self.send(director, admit).code) == 0

    def elect(self, office, winners):
        """Hold an election that these members win."""
        caller, type_ = self.members[-1], self.types["election"]
        number = self.do(
            caller, c("voting.call_election", caller, type_, "Election", DOC, office, len(winners), TERM, 1)
        )
        for one in winners:
            self.do(one, c("voting.stand", one, number))
        self.wait(7 * DAY + 5)
        for at, one in enumerate(self.members):
            self.do(one, c("voting.rank", one, number, (at % len(winners),)))
        self.wait(11 * DAY)
        assert all(office in self.offices(one) for one in winners)

    def decide(self, type_, *calls, discussion=1, days=20):
        """Have all members vote for calls, and let the days pass; returns the proposal."""
        raw, proposer = self.stored(*[(*one[:2], NO_ACTOR, one[3]) for one in calls]), self.members[-1]
        number = self.do(proposer, c("voting.propose", proposer, self.types[type_], "A title", DOC, raw))
        self.wait(discussion * DAY + 5)
        for one in self.members:
            self.do(one, c("voting.vote", one, number, 1))
        self.wait(days * DAY)
        return number

    def pass_bylaw(self, *calls):
        """Have all members vote for calls in both readings of a bylaw, and let its waiting period pass."""
        second_reading = self.decide("bylaw", *calls, discussion=7, days=14) + 1
        while self.ask("voting", "proposal", second_reading) is None:
            self.wait(DAY)
        self.wait(7 * DAY + 5)
        for one in self.members:
            self.do(one, c("voting.vote", one, second_reading, 1))
        self.wait(48 * DAY)

    def offices(self, one):
        """Return the roles of a person."""
        return tuple(self.ask("auth", "roles", one.address, None))

    def free(self, one):
        """Return the balance of a current account, in share prices."""
        row = self.ask("assets", "balance", one.address, 1)
        return row.posted / self.share if row else 0


@cache
def _staff(kind, form, size):
    return add_officers(Founded(kind, size, form=form))


def add_officers(coop):
    """Elect and appoint the officers that `staffed` describes; returns the co-op."""
    members = coop.members
    coop.supervisor, coop.treasurers, coop.committee = members[5], members[6:9], members[9:12]
    coop.loan_officers, coop.valuer = members[12:14], members[14]
    coop.elect("board", coop.directors)
    coop.elect("supervisors", [coop.supervisor])
    for one in members[5:]:
        coop.do(one, c("treasury.contribute", one, 1, 10 * coop.share))
    coop.checked(
        coop.directors[-1],
        *[c("members.grant_role", one, "treasurer", TERM) for one in coop.treasurers],
        *[c("members.grant_role", one, "credit", 0) for one in coop.committee],
        *[c("members.grant_role", one, "loan_officer", 0) for one in coop.loan_officers],
        c("members.grant_role", coop.valuer, "valuer", 0),
        c("treasury.allot", 1, "office", 250 * coop.share, 2026, True, "", False),
    )
    coop.wait(31 * DAY)  # so that no sum of the founding weeks still counts
    coop.review()
    return coop


def staffed(kind="sacco", form=FORM, size=30):
    """Return a co-op that has elected its founders and appointed its officers.

    It has `directors` (5), a `supervisor`, `treasurers` (3), a loan `committee` (3), `loan_officers` (2), a
    `valuer` and a budget line of 250 shares. The members from the 15th on hold no role.
    """
    return _staff(kind, form, size).fork()
