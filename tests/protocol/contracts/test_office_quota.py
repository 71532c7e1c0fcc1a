"""On default settings, the free gas and the till of a teller suffice for a busy counter."""

import pytest

from protocol.contracts import auth
from protocol.contracts.assets.errors import AssetsError
from protocol.errors import Code, Rejected
from protocol.params import QUOTA_GAS_PER_DAY, TX_GAS_MAX
from protocol.vm.view import View
from tests.protocol.founded import DAY, DOC, Founded, c, staffed
from tests.protocol.ledger_world import person

HOUR = 3_600
OF_AN_OFFICER = (1 + auth.OFFICE_QUOTA_MULTIPLE) * auth.QUOTA_CAPACITY
CUSTOMERS = [person(f"customer {n}") for n in range(1_000)]


def free_gas(coop, who):
    view = View(coop.state)
    row = auth.ACCOUNT.peek(view, auth.ACCOUNT.key(who.address))
    return auth.available_gas(view, who.address, row, coop.time_ms // 1_000)


def use_up(coop, who):
    view = View(coop.state)
    auth.take_gas(view, who.address, 10 * OF_AN_OFFICER, coop.time_ms // 1_000)
    coop.write(view.collect_writes())


def deposit(coop, customer, amount):
    return c("assets.cash_in", coop.till, customer, 1, amount, b"%d" % coop._nonce)


def serve(coop, customers):
    """Take one share price from each customer in a transaction of its own, 50 in every 24 minutes."""
    for first in range(0, len(customers), 50):
        coop.wait(24 * 60)
        batch = [
            coop.tx(deposit(coop, one, coop.share), actors=(coop.till,), gas=9_000)
            for one in customers[first : first + 50]
        ]
        coop.ok(*batch)


def bank_the_cash(coop):
    held = coop.ask("assets", "cashier", coop.till.address, 1).float
    coop.do(coop.bank, c("assets.settle", coop.bank, coop.till, 1, held, coop.ref()))


def work_for(coop, days, customers=CUSTOMERS):
    coop.wait(20 * HOUR)  # the founders' own deposits count for the first day
    for _ in range(days):
        coop.wait((8 * HOUR - coop.time - coop.genesis.utc_offset_seconds) % DAY)
        coop.review()
        for half in (customers[:500], customers[500:]):
            serve(coop, half)
            bank_the_cash(coop)


@pytest.mark.parametrize("days", [1, pytest.param(31, marks=pytest.mark.slow)])
def test_a_teller_serves_1000_customers_a_day(days):
    coop = Founded(members=20)
    before = [coop.free(one) for one in coop.members]
    work_for(coop, days, coop.members * 50)
    assert [coop.free(one) - 50 * days for one in coop.members] == before
    coop.wait(15 * HOUR)
    assert free_gas(coop, coop.till) > OF_AN_OFFICER - auth.QUOTA_CAPACITY, "a night restores a day's work"


def test_under_form_1_the_teller_has_only_the_quota_of_a_member():
    coop = Founded(members=5, form=1, cashiers={"most_in_a_day": "1,000 shares"})
    with pytest.raises(Rejected) as refusal:
        work_for(coop, 1)
    assert refusal.value.code == Code.NO_QUOTA


def test_a_teller_alone_still_cannot_credit_more_than_the_till_holds():
    coop = Founded(members=5)
    coop.wait(DAY)
    for one in CUSTOMERS[:10]:
        coop.do(coop.till, deposit(coop, one, 50 * coop.share))
    for _ in range(2):
        assert coop.send(coop.till, deposit(coop, CUSTOMERS[10], 1)).code == AssetsError.FLOAT_LIMIT
        coop.wait(DAY)


def test_officers_and_cashiers_have_the_larger_quota_and_members_do_not():
    coop = staffed()
    coop.wait(DAY)
    officers = (person("till2"), coop.registrar, coop.treasurers[0], coop.directors[0])
    assert {free_gas(coop, one) for one in officers} == {OF_AN_OFFICER}
    assert free_gas(coop, coop.members[20]) == auth.QUOTA_CAPACITY
    assert coop.ask("auth", "account", coop.registrar.address).free_gas == TX_GAS_MAX, "a valid gas limit"


def test_the_larger_quota_is_used_up_and_refills_like_the_other():
    coop, teller = staffed(), person("till2")
    use_up(coop, teller)
    assert free_gas(coop, teller) == 0
    with pytest.raises(Rejected) as refusal:
        coop.run(coop.tx(c("docs.register", teller, DOC, "a file", 0), actors=(teller,)))
    assert refusal.value.code == Code.NO_QUOTA
    coop.run(seconds=DAY - 1)
    coop.run()
    assert free_gas(coop, teller) == (1 + auth.OFFICE_QUOTA_MULTIPLE) * QUOTA_GAS_PER_DAY


def test_a_day_of_an_officer_covers_1000_registrations_or_a_payroll_of_5000():
    coop, newcomer = staffed(), person("newcomer")
    applied = coop.send(coop.registrar, c("members.apply", 1, newcomer, DOC, None))
    verified = coop.send(coop.registrar, c("members.attest_kyc", applied.results[0], 1, 1 << 30, DOC, DOC))
    payer, payees = coop.treasurers[0], tuple((one.address, 1) for one in coop.members[10:30])
    paid = coop.send(payer, c("assets.transfer_many", payer, 1, payees))
    assert applied.code == verified.code == paid.code == 0
    a_day = auth.OFFICE_QUOTA_MULTIPLE * QUOTA_GAS_PER_DAY
    assert 1_000 * (applied.gas + verified.gas) < a_day and 5_000 * paid.gas // len(payees) < a_day


def test_the_larger_quota_ends_with_the_office_and_rests_during_a_stop():
    coop, teller = staffed(), person("till2")
    coop.wait(DAY)
    coop.do(coop.supervisor, c("controls.stop", coop.treasurers[0], False))
    assert coop.resolve(c("assets.set_cashier", teller, 1, 0, 0, 0))[1] == 0
    assert free_gas(coop, teller) == free_gas(coop, coop.treasurers[0]) == auth.QUOTA_CAPACITY
