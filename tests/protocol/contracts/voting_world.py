"""A co-op of five members with one type of votes: the world of the tests of voting."""

from typing import Any

from protocol.codec import Value, encode
from protocol.contracts import auth
from protocol.contracts.voting.queries import query_proposal
from protocol.contracts.voting.records import Proposal, Vote, Weight
from protocol.vm.program import literal
from protocol.vm.view import View
from tests.protocol import calls
from tests.protocol.calls import voting
from tests.protocol.contracts.coop_world import HASH, Coop
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, Person, person

TYPE = 1
PEOPLE = (ALICE, BOB, CAROL, person("dan"), person("eve"))
DAN, EVE = PEOPLE[3:]
YES, NO, ABSTAIN = Vote.YES, Vote.NO, Vote.ABSTAIN
SECRET = b"a salt of sixteen"

POLICY: dict[str, Any] = {
    "name": "ordinary",
    "weight": Weight.A_MEMBER_ONE_VOTE,
    "share_class": 0,
    "cap_bp": 10_000,
    "quorum_bp": 4_000,
    "approval_bp": 5_000,
    "least_yes_bp": 0,
    "member_days": 0,
    "sponsors": 0,
    "discussion": 0,
    "voting": 1_000,
    "quiet": 0,
    "timelock": 100,
    "window": 10_000,
    "cooldown": 5_000,
    "deposit_asset": COOP,
    "deposit": 0,
    "early": False,
    "replace": True,
    "sealed": False,
    "two_readings": False,
    "veto_role": "",
    "veto_bp": 0,
    "notice": 0,
    "methods": (calls.auth.grant_role.key,),
}


def set_policy(proposal_type: int = TYPE, **changes: Any) -> Value:
    terms = {**POLICY, **changes}
    return voting.set_policy(proposal_type, *[literal(term) for term in terms.values()])


def stored(*calls: Value) -> bytes:
    """Return a program with its pins, as a proposal takes it."""
    contracts = sorted({call[0] for call in calls if isinstance(call, tuple) and type(call[0]) is int})
    return encode((tuple((contract, 1) for contract in contracts), calls))


def make_auditor(who: Person = BOB, role: str = "auditor") -> bytes:
    return stored(calls.auth.grant_role(who, role))


class Hall(Coop):
    """A co-op of five members with one type of proposals."""

    def __init__(self, versions: dict[str, int] = CURRENT, **changes: Any) -> None:
        super().__init__(versions=versions)
        self.numbers = {who: self.join(who, 1_000) for who in PEOPLE}
        self.gov(set_policy(**changes))
        self.run()

    def propose(self, who: Person = ALICE, program: bytes | None = None, proposal_type: int = TYPE) -> int:
        raw = make_auditor() if program is None else program
        (number,) = self.do(who, propose(who, raw, proposal_type))
        assert type(number) is int
        return number

    def vote(self, number: int, *votes: tuple[Person, int]) -> None:
        for who, choice in votes:
            self.do(who, vote(who, number, choice))

    def state_of(self, number: int) -> Value:
        return self.proposal(number).state

    def proposal(self, number: int) -> Proposal:
        answer = self.read(query_proposal.question(number))
        assert answer is not None
        return answer.record

    def tally(self, number: int) -> Value:
        row = self.ask("voting", "tally", number)
        return (row.yes, row.no, row.abstain)

    def has_role(self, who: Person = BOB, role: str = "auditor") -> bool:
        return auth.has_role(View(self.state), who.address, role)


def propose(who: Person, program: bytes, proposal_type: int = TYPE) -> Value:
    return voting.propose(who, proposal_type, "a proposal", HASH, program)


def vote(who: Person, number: int, choice: int) -> Value:
    return voting.vote(who, number, choice)


def delegate(who: Person, to: Person) -> Value:
    return voting.delegate(who, TYPE, to.address)
