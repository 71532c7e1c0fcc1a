"""savings 3: an estate or an expelled member takes out all savings, so that no obligation is left."""

import pytest

from protocol.contracts.members.records import MemberStatus
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.records import ProductKind
from protocol.errors import Code, Rejected
from tests.protocol.calls import members, savings
from tests.protocol.contracts.savings_world import Bank, product
from tests.protocol.founded import DAY, DOC, HELD_BACK, c, staffed
from tests.protocol.ledger_world import ALICE

NOTICE, TERM, BOOK = 1, 2, 3


def open_savings(coop, member):
    return [coop.do(member, c("savings.open", member, kind, coop.share)) for kind in (BOOK, NOTICE, TERM)]


def act_for(coop, executor, estate, *calls):
    """Send calls of an estate's account, for which only its executor signs; returns the receipt."""
    actors = sorted([executor.address, estate.address])
    calls = [(*one[:2], actors.index(estate.address), one[3]) for one in calls]
    body = coop.tx(*calls, actors=(executor, estate), payer=actors.index(executor.address)).tx
    return coop.run(coop.sign(body, (actors.index(executor.address), executor.key))).receipts[0]


def open_estate(coop, member, executor):
    coop.checked(coop.registrar, c("members.report_death", coop.number[member], DOC))
    coop.wait(31 * DAY)
    coop.checked(coop.directors[-1], c("members.open_estate", coop.number[member], executor, DOC))


def test_an_executor_closes_all_savings_and_the_membership_ends():
    coop = staffed()
    member, executor = coop.members[20:22]
    (book, notice, term), before = open_savings(coop, member), coop.free(member)
    open_estate(coop, member, executor)

    def do(name, *arguments):
        receipt = act_for(coop, executor, member, c(name, member, *arguments))
        assert receipt.code == 0, (name, receipt.reason)

    assert (
        act_for(coop, executor, member, c("savings.deposit", member, book, 1)).code == SavingsError.STANDING
    )
    do("savings.withdraw", book, 1)
    do("savings.close", book)
    do("savings.end_term", term)
    do("savings.give_notice", notice, 2 * coop.share)
    do("shares.request", 1, 5)
    coop.wait(31 * DAY)
    do("savings.close", notice)
    assert coop.free(member) > before + 8, "the savings, their interest and the shares"
    assert coop.do(coop.registrar, c("members.leave", coop.number[member])) == MemberStatus.EXITED


def test_an_expelled_member_closes_all_savings_from_version_3_on_and_no_obligation_is_left():
    bank = Bank(versions={"savings": 2})
    bank.gov(product(kind=ProductKind.FOR_A_TERM, term_days=365))
    book, term, member = bank.open(ALICE, 1_000), bank.open(ALICE, 1_000, 2), bank.numbers[ALICE]
    bank.gov(members.announce_expulsion(member, DOC))
    bank.days(15)
    bank.gov(members.expel(member))
    assert bank.code(ALICE, savings.withdraw(ALICE, book, 1)) == SavingsError.STANDING
    bank.upgrade("savings")
    before = bank.free(ALICE)
    assert bank.code(ALICE, savings.deposit(ALICE, book, 1)) == SavingsError.STANDING
    bank.do(
        ALICE, savings.withdraw(ALICE, book, 1), savings.close(ALICE, book), savings.end_term(ALICE, term)
    )
    assert bank.free(ALICE) >= before + 2_000 and bank.ask("shares", "exit_plan", member, None) == ()


def test_version_2_refuses_the_executor():
    coop = staffed(form=1)
    member, executor = coop.members[20:22]
    book, _, _ = open_savings(coop, member)
    open_estate(coop, member, executor)
    assert act_for(coop, executor, member, c("savings.close", member, book)).reason.rule == "savings.owner"


def test_a_registrar_alone_neither_reaches_nor_blocks_the_savings():
    coop = staffed()
    member, registrar = coop.members[20], coop.registrar
    number, (book, _, _) = coop.number[member], open_savings(coop, member)
    report = c("members.report_death", number, DOC)
    assert coop.send(registrar, report).code in HELD_BACK
    coop.do(member, c("savings.withdraw", member, book, 1))
    coop.checked(registrar, report)
    assert coop.send(member, c("savings.withdraw", member, book, 1)).code == SavingsError.STANDING
    coop.wait(31 * DAY)
    assert coop.send(registrar, c("members.open_estate", number, registrar, DOC)).code == Code.ROLE
    assert coop.send(registrar, c("savings.close", member, book)).code == Code.POLICY_UNMET
    assert coop.send(registrar, c("members.leave", number)).code != 0
    with pytest.raises(Rejected) as refusal:
        act_for(coop, registrar, member, c("savings.close", member, book))
    assert refusal.value.code == Code.POLICY_UNMET
