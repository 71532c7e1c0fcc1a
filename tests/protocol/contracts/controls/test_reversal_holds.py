"""A mistyped deposit of 15,000 is held from the filing of its reversal until that request ends."""

import pytest

from protocol.contracts.allocation import Target
from protocol.contracts.assets.receipts import count_receipts
from protocol.contracts.controls.records import Source
from protocol.contracts.controls.reversal_holds import ReversalError
from protocol.contracts.member_claims import count_claim
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.records import PRODUCTS
from protocol.errors import Code
from protocol.vm.view import View
from tests.protocol.contracts.controls.office import TILL2, list_requests, read_shillings
from tests.protocol.founded import DAY, c, staffed


class Mistake:
    """Of the deposit, 12,000 went to a savings account that held 1,000, and 3,000 to the current account."""

    def __init__(self, coop):
        self.coop, self.member = coop, coop.members[20]
        (book,) = next(
            PRODUCTS.parts(key) for key, row in PRODUCTS.scan(View(coop.state)) if row.name == "Savings Book"
        )
        self.savings = coop.do(self.member, c("savings.open", self.member, book, 1_000_00))
        self.own = int(read_shillings(coop, self.member))
        parts = ((Target.SAVINGS, self.savings, 12_000_00),)
        coop.do(coop.till, c("teller.deposit", coop.till, self.member, 1, 15_000_00, b"", parts))
        receipt = count_receipts(View(coop.state), coop.till.address, 1)
        self.reversal = c("teller.reverse", coop.till, 1, receipt, "It was 1,500")

    def file(self):
        return self.coop.file(self.coop.till, (), self.reversal)[0]

    def withdraw(self, shillings):
        return self.coop.send(
            self.member, c("savings.withdraw", self.member, self.savings, shillings * 100)
        ).code

    def spend(self, shillings):
        return self.coop.send(self.member, c("treasury.contribute", self.member, 1, shillings * 100)).code

    def count_owed(self):
        return count_claim(View(self.coop.state), self.member.address, 1) / 100


def test_under_version_1_the_member_spends_it_meanwhile():
    mistake = Mistake(coop := staffed(form=2))
    number = mistake.file()
    assert (mistake.withdraw(12_000), mistake.spend(mistake.own + 15_000)) == (0, 0)
    coop.approve(coop.treasurers[0], number)
    assert mistake.count_owed() == 14_000


def test_only_the_members_own_money_is_available_and_nothing_is_owed_afterwards(office):
    mistake = Mistake(office)
    number = mistake.file()
    office.do(mistake.member, c("controls.execute", number))
    assert (mistake.withdraw(1_001), mistake.spend(mistake.own + 1)) == (SavingsError.NOT_FREE, Code.FUNDS)
    assert (mistake.withdraw(1_000), mistake.spend(mistake.own + 1_000)) == (0, 0)
    office.approve(office.manager, number)
    assert (list_requests(office), mistake.count_owed(), read_shillings(office, mistake.member)) == ([], 0, 0)


ENDINGS = {
    "withdrawn": lambda coop, number: coop.do(coop.till, c("controls.reject", number)),
    "vetoed": lambda coop, number: coop.do(coop.supervisor, c("controls.reject", number)),
    "declined": lambda coop, number: coop.do(
        coop.manager, c("controls.decline", Source.REQUEST, number, "No")
    ),
    "expired": lambda coop, _: coop.wait(15 * DAY),
}


@pytest.mark.parametrize("ending", ENDINGS)
def test_the_money_is_free_however_the_request_ends(office, ending):
    mistake = Mistake(office)
    ENDINGS[ending](office, mistake.file())
    assert (mistake.withdraw(12_000), mistake.spend(mistake.own + 15_000)) == (0, 0)


def test_it_stays_held_while_the_till_is_too_short_to_reverse_it(office):
    mistake = Mistake(office)
    number = mistake.file()
    office.do(office.bank, c("assets.settle", office.bank, office.till, 1, 15_000_00, office.ref()))
    office.approve(office.manager, number)
    assert list_requests(office) == [number] and mistake.withdraw(12_000) == SavingsError.NOT_FREE


def test_a_second_reversal_is_refused_and_names_the_first(office):
    mistake = Mistake(office)
    number = mistake.file()
    filed = office.request(TILL2, mistake.reversal)
    direct = office.send(office.till, mistake.reversal, beside=[office.manager])
    assert {(one.code, one.reason.actual) for one in (filed, direct)} == {
        (ReversalError.REVERSAL_FILED, number)
    }


def test_what_is_left_is_held_when_a_part_was_spent(office):
    mistake = Mistake(office)
    assert (mistake.withdraw(13_000), mistake.spend(mistake.own + 6_000)) == (0, 0)
    number = mistake.file()
    assert mistake.spend(1) == Code.FUNDS
    office.approve(office.manager, number)
    assert mistake.count_owed() == 5_000


def test_a_reversal_that_was_filed_before_the_adoption_still_runs():
    mistake = Mistake(coop := staffed(form=2))
    number = mistake.file()
    coop.adopt_newest()
    coop.do(coop.till, c("controls.execute", number))
    assert mistake.withdraw(12_000) == SavingsError.NOT_FREE
    assert coop.approve(coop.treasurers[0], number).results == (0,)
    assert (mistake.count_owed(), read_shillings(coop, mistake.member)) == (0, mistake.own)
