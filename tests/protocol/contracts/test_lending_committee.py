"""lending: a credit committee whose office acts with a delay."""

from protocol.codec import encode
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.policies import single_key_policy
from protocol.errors import Code
from protocol.vm.program import literal
from tests.protocol import calls
from tests.protocol.calls import auth, lending, members
from tests.protocol.contracts.coop_world import DAY
from tests.protocol.contracts.lending_world import COMMITTEE1, Lender
from tests.protocol.ledger_world import ALICE, BOB


def found_slow() -> Lender:
    """Found a lender whose committee, Alice among them, acts with a delay of a day."""
    bank = Lender(approvals=1, auto_max=119_999)
    bank.gov(
        members.define_role(
            "credit",
            admin="",
            guardian="registrar",
            delay_seconds=0,
            term_seconds_max=0,
            holders_max=3,
            members_only=False,
        ),
        auth.grant_role(ALICE, "credit"),
        members.delay_role("credit", DAY),
    )
    return bank


def test_a_committee_with_a_delay_decides_by_what_has_waited() -> None:
    bank, who = found_slow(), COMMITTEE1.address
    bank.ok(bank.tx(calls.multisig.reveal(who, literal(single_key_policy(COMMITTEE1.key)))))
    loan = bank.ask_for(BOB)
    assert bank.code(COMMITTEE1, lending.approve(loan)) == LendingError.COMMITTEE
    raw = encode((((lending.id, 1),), (lending.approve(loan),)))
    proposed = bank.do(COMMITTEE1, calls.multisig.propose(who, who, raw, expires=bank.time + 5 * DAY))
    assert proposed == ((1, PendingState.OPEN, LendingError.COMMITTEE),)
    bank.wait(DAY)
    assert bank.do(COMMITTEE1, calls.multisig.execute(who, pending=1)) == ((PendingState.EXECUTED, Code.OK),)
    assert bank.loan(loan).status == LoanStatus.APPROVED


def test_who_decides_with_a_delay_is_an_insider_all_the_same() -> None:
    bank = found_slow()
    loan = bank.ask_for(ALICE, 2_000)
    assert bank.code(ALICE, lending.decide(loan)) == LendingError.COMMITTEE
    bank.gov(auth.revoke_role(ALICE, "credit"))
    assert bank.do(ALICE, lending.decide(loan)) == (LoanStatus.APPROVED,)
