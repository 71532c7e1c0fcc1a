"""A secret vote in the hall of five members, with real keys and real blinding."""

from functools import cache
from typing import Any

from node.wallet.ballot_tokens import BlindedBallot, ClerkKey
from protocol.codec import Value
from protocol.contracts.voting import secret_ballots
from protocol.contracts.voting.secret_records import KEY_BYTES, BallotKind, SecretBallot
from tests.protocol.calls import auth, voting
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.voting_world import PEOPLE, TYPE, Hall
from tests.protocol.ledger_world import Person

CLERK = "clerk"


@cache
def key_of(place: int) -> ClerkKey:
    return ClerkKey.draw()


def be_clerk(who: Person, number: int, place: int) -> Value:
    return voting.be_clerk(who, number, key_of(place).modulus.to_bytes(KEY_BYTES))


def cast(number: int, *ballots: SecretBallot) -> Value:
    return secret_ballots.cast_secret.instruction(number, tuple(sorted(ballots, key=lambda one: one.token)))


class SecretHall(Hall):
    """All five hold the office of clerks; the first ones of them serve."""

    def __init__(self, **changes: Any) -> None:
        super().__init__(voting=3 * DAY, **changes)
        self.gov(*[auth.grant_role(who, CLERK) for who in PEOPLE])
        self.gov(voting.set_ballot(TYPE, BallotKind.SECRET, CLERK))
        self.moduli: list[int] = []

    def code(self, who: Person, *calls: Value, seconds: int = 1) -> int:
        return self.run(self.tx(*calls, actors=(who,), gas=450_000), seconds=seconds).receipts[0].code

    def seat(self, number: int, clerks: int) -> int:
        for place in range(clerks):
            self.do(PEOPLE[place], be_clerk(PEOPLE[place], number, place))
        self.moduli = [key_of(place).modulus for place in range(clerks)]
        return number

    def draw(self, number: int, *marks: int) -> tuple[BlindedBallot, tuple[bytes, ...]]:
        kept = BlindedBallot.draw(number, 0, marks, self.moduli)
        return kept, kept.blind(self.rules.genesis_hash, self.moduli)

    def make_ballot(self, number: int, who: Person | None, *marks: int) -> SecretBallot:
        """Ask and have it signed; without a member the clerks sign it among themselves."""
        kept, blinded = self.draw(number, *marks)
        signed = [key_of(place).sign(one) for place, one in enumerate(blinded)]
        if who is not None:
            self.do(who, secret_ballots.ask_token.instruction(who.address, number, blinded))
            for clerk, one in zip(PEOPLE, signed, strict=False):
                told = (secret_ballots.TokenNumber(self.numbers[who], one),)
                self.do(clerk, secret_ballots.sign_tokens.instruction(clerk.address, number, told))
        return kept.unblind(self.rules.genesis_hash, self.moduli, signed)
