"""A gas case for each method of secret ballots, in a hall with two clerks."""

from dataclasses import replace

from protocol.builtins import LATEST
from protocol.contracts.voting.secret_ballots import TokenNumber, ask_token, sign_tokens
from protocol.contracts.voting.secret_records import BallotKind
from tests.bench.gas_cases import Case, by, gov, index_by_method
from tests.protocol.calls import voting
from tests.protocol.contracts.secret_world import CLERK, SecretHall, be_clerk, cast, key_of
from tests.protocol.contracts.voting_world import TYPE, YES
from tests.protocol.ledger_world import ALICE, BOB, CAROL


def make_secret_cases() -> tuple[SecretHall, dict[tuple[int, int], Case]]:
    hall = SecretHall()
    number = hall.seat(hall.propose(), 2)
    _, blinded = hall.draw(number, YES)
    signed = (TokenNumber(hall.numbers[ALICE], key_of(0).sign(blinded[0])),)
    ask = ask_token.instruction(ALICE.address, number, blinded)
    cases = (
        gov(voting.set_ballot(TYPE, BallotKind.SECRET, CLERK)),
        by(CAROL, be_clerk(CAROL, number, 2)),
        by(ALICE, ask),
        by(ALICE, ask, sign_tokens.instruction(ALICE.address, number, signed)),
        by(BOB, cast(number, hall.make_ballot(number, None, YES))),
    )
    return hall, index_by_method(*[replace(case, contracts=LATEST) for case in cases])
