"""A co-op as the founding ceremony makes it. Only signed transactions and time change it."""

from datetime import datetime

from node.backoffice.founding.cards import BOARD, OFFICER, OPERATOR, Card
from node.backoffice.founding.genesis import make_document
from node.backoffice.founding.plan import read_plan
from node.backoffice.founding.plan_writer import format_founding
from node.backoffice.founding.programs import People, call
from node.backoffice.terms.templates import list_usual
from node.common.toml_file import TomlFile
from protocol import codec, crypto
from protocol.contracts.policies import compute_address
from protocol.transition import apply_genesis, next_due_time, rules_of
from protocol.vm.program import NO_ACTOR
from protocol.vm.view import MemoryState
from tests.protocol.ledger_world import World, person

DAY, DOC = 86_400, bytes(range(32))
STAFF = {"cashier": ["till", "till2"], "custodian": ["bank"], "registrar": ["reg"], "desk": ["till"]}


def c(name, *arguments):
    return call(name, *[getattr(one, "address", one) for one in arguments], actor=0)


class Founded(World):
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
        self.kind, self.share, self.board = (
            kind,
            plan.coop.share_price,
            compute_address(people.board_policy(plan)),
        )
        self.types = {name: n for n, name in enumerate(list_usual("vote", kind), 1)}
        self.till, self.bank, self.registrar = (
            person(offices[o][0]) for o in ("cashier", "custodian", "registrar")
        )
        self.directors, self.number = [person(n) for n in names], {}
        self.members = self.directors + [person(f"m{n}") for n in range(members - board)]
        for one in self.members:
            self.join(one)

    def send(self, who, *calls):
        gas = min(self.ask("auth", "account", who.address).free_gas, 400_000)
        return self.run(self.tx(*calls, actors=(who,), gas=gas)).receipts[0]

    def do(self, who, *calls):
        receipt = self.send(who, *calls)
        assert receipt.code == 0, (receipt.code, receipt.reason)
        return receipt.results[0]

    def stored(self, *calls):
        pins = sorted({(one[0], self.running.by_id[one[0]].version) for one in calls})
        return codec.encode((tuple(pins), calls))

    def file(self, maker, approvers, *calls):
        """File a request and sign it; returns its number, and 0 when it has run or else why it waits."""
        raw = self.stored(*calls)
        number = self.do(maker, c("controls.request", raw))
        for one in approvers:
            if self.ask("controls", "request", number):
                self.do(one, c("controls.approve", number, crypto.sha256(raw)))
        row = self.ask("controls", "request", number)
        return number, row.code if row else 0

    def resolve(self, *calls):
        """Have the last three directors resolve on calls; returns as `file`."""
        return self.file(self.directors[-1], self.directors[-3:-1], *calls)

    def by_founders(self, *calls):
        """Have the founding account run calls by `multisig`; returns the code of the run."""
        raw, (first, *others) = self.stored(*calls), self.directors[: len(self.directors) // 2 + 1]
        number, *_ = self.do(first, c("multisig.propose", first, self.board, raw, self.time + DAY))
        return [self.do(one, c("multisig.approve", one, number, crypto.sha256(raw))) for one in others][-1][1]

    def checked(self, maker, one_call):
        """Make a call; when it asks for a second person, a director gives that."""
        receipt = self.send(maker, one_call)
        if receipt.code == 5201:
            assert self.file(maker, [d for d in self.directors if d != maker][-1:], one_call)[1] == 0
        else:
            assert receipt.code == 0, receipt.reason

    def ref(self):
        return b"%d" % self._nonce

    def join(self, one):
        self.number[one] = number = self.do(self.registrar, c("members.apply", 1, one, DOC, None))
        if one != self.registrar:
            tag = crypto.sha256(one.address)
            self.checked(self.registrar, c("members.attest_kyc", number, 1, 1 << 30, DOC, tag))
        if number % 8 == 0:
            self.wait(DAY)
        self.checked(self.till, c("assets.cash_in", self.till, one, 1, 25 * self.share, self.ref()))
        self.checked(self.bank, c("assets.settle", self.bank, self.till, 1, 25 * self.share, self.ref()))
        self.do(one, c("shares.buy", one, 1, 5))
        if self.kind == "producers":
            assert self.by_founders(c("members.admit", number)) == 0

    def wait(self, seconds):
        end = self.time_ms // 1_000 + seconds
        while (now := self.time_ms // 1_000) < end:
            self.run(seconds=max(1, min(end, next_due_time(self.state) or end) - now))

    def elect(self, office, winners):
        caller, type_ = self.members[-1], self.types["election"]
        number = self.do(
            caller,
            c("voting.call_election", caller, type_, "Election", DOC, office, len(winners), 700 * DAY, 1),
        )
        for one in winners:
            self.do(one, c("voting.stand", one, number))
        self.wait(7 * DAY + 5)
        for at, one in enumerate(self.members):
            self.do(one, c("voting.rank", one, number, (at % len(winners),)))
        self.wait(11 * DAY)
        assert all(office in self.offices(one) for one in winners)

    def decide(self, type_, *calls, discussion=1, days=20):
        raw, proposer = self.stored(*[(*one[:2], NO_ACTOR, one[3]) for one in calls]), self.members[-1]
        number = self.do(proposer, c("voting.propose", proposer, self.types[type_], "A title", DOC, raw))
        self.wait(discussion * DAY + 5)
        for one in self.members:
            self.do(one, c("voting.vote", one, number, 1))
        self.wait(days * DAY)

    def offices(self, one):
        return tuple(self.ask("auth", "roles", one.address, None))

    def free(self, one):
        """Return a free balance in share prices."""
        row = self.ask("assets", "balance", one.address, 1)
        return row.posted / self.share if row else 0
