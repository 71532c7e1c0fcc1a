"""A product that asks for a course lends to those alone whose certificate counts, up to the payout."""

from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.product_records import get_product
from protocol.vm.view import View
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import lending, members
from tests.protocol.contracts.lending_world import Lender, product
from tests.protocol.ledger_world import ALICE, BOB

COURSE, OTHER = bytes([1]) * 32, bytes([2]) * 32


def test_a_certificate_counts_for_its_member_course_and_time() -> None:
    bank = Lender()
    name = get_product(View(bank.state), 1).name

    def ask(who, number=1) -> int:
        return bank.code(who, lending.apply(who, number, 120_000, 12, 10_000_000, "seed"))

    keep_gas_case(bank, gov(lending.require_course(name, COURSE)))
    keep_gas_case(bank, gov(members.certify(1, COURSE, bank.time + 1_000)))
    bank.gov(lending.require_course(name, COURSE), members.certify(1, OTHER, bank.time + 1_000), product())
    assert ask(ALICE) == ask(ALICE, 2) == LendingError.NO_CERTIFICATE, "its successor asks for it, too"
    bank.gov(members.certify(1, COURSE, bank.time + 1_000))
    assert ask(BOB) == LendingError.NO_CERTIFICATE
    loan = bank.ask_for(ALICE)
    bank.do(ALICE, lending.decide(loan))
    bank.run(seconds=1_000)
    assert bank.code(ALICE, lending.accept(ALICE, loan, *bank.terms(loan))) == LendingError.NO_CERTIFICATE
    bank.gov(lending.require_course(name, None))
    assert ask(BOB) == 0
