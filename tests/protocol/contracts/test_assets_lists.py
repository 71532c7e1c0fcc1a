"""`assets.pay_list`: one debit and many credits, under every rule that holds for a single payment."""

import itertools

import pytest

from node.common.journal.postings import check_statement, read_record
from protocol.contracts.assets import pay_list as assets
from protocol.contracts.assets.errors import AssetsError, ListError
from protocol.contracts.assets.payments import Payment
from protocol.contracts.assets.records import AssetStatus
from protocol.contracts.ledger import accounts
from protocol.contracts.ledger.accounts import ACCOUNT, TOTAL, account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.liens import Lien, LienError, put_lien
from protocol.contracts.ledger.lists import CREDIT_GAS
from protocol.errors import Code, Rejected
from protocol.params import AMOUNT_MAX, ARGUMENT_LIST_ITEMS_MAX
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol import calls
from tests.protocol.contracts.test_grants import grant_call
from tests.protocol.founded import Founded, c
from tests.protocol.ledger_world import (
    ALICE,
    BOB,
    CAROL,
    COOP,
    NONE,
    STRANGER,
    World,
    create_asset,
    founding,
    program,
)


@pytest.fixture
def world():
    made = World((*founding(), create_asset("PTS")))
    made.ok(made.cash_in(ALICE, 10_000), made.cash_in(BOB, 100))
    return made


def listed(*payments, actor=0, ref=b"wages", paid_before=0):
    rows = tuple(Payment(who.address, amount) for who, amount in payments)
    contract, method, _, arguments = assets.pay_list.instruction(ALICE.address, COOP, rows, ref, paid_before)
    return contract, method, actor, arguments


def free(who):
    return account_key(who.address, Chart.FREE_BALANCE, COOP)


def balances(world):
    rows = [get_account(View(world.state), free(who)) for who in (ALICE, BOB, CAROL)]
    return [row.credit_balance if row else None for row in rows]


def statement(world, who):
    """Return the postings of a current account, verified against its record."""
    record = read_record(free(who), world.state.get(ACCOUNT.prefix + free(who)))
    return check_statement(free(who), [row.raw for row in world.journal[free(who)]], record)


def change(world, account, **fields):
    view = View(world.state)
    accounts.open_account(view, account)
    ACCOUNT.put(view, ACCOUNT.prefix + account, replace(get_account(view, account), **fields))
    world.write(view.collect_writes())


def place_lien(world, who, amount):
    view = View(world.state)
    put_lien(view, free(who), Lien(amount, amount))
    world.write(view.collect_writes())


@pytest.mark.parametrize("clearing_flags", [None, accounts.NONNEG_CREDIT])
def test_the_payer_is_debited_once_and_each_payee_has_a_row_that_names_the_payer(world, clearing_flags):
    clearing = account_key(ALICE.address, Chart.CLEARING, COOP)
    if clearing_flags:
        change(world, clearing, flags=clearing_flags)
    (receipt,) = world.ok(world.tx(listed((BOB, 5), (CAROL, 70), (BOB, 900))))
    assert receipt.results == (975,) and balances(world) == [9_025, 1_005, 70]
    assert list(assets.ListPaid.find_all(receipt.events)) == [assets.ListPaid(ALICE.address, COOP, 975, 3)]
    assert [(one.signed, one.is_list_total) for one in statement(world, ALICE)[1:]] == [(-975, True)]
    rows = [(one.signed, one.contra, one.ref) for one in statement(world, BOB)[1:]]
    assert rows == [(5, clearing, b"wages"), (900, clearing, b"wages")]
    assert (clearing in world.journal) == bool(clearing_flags)
    view = View(world.state)
    for one in (get_account(view, clearing), TOTAL.get(view, TOTAL.key(COOP, Chart.CLEARING))):
        assert (one.debits_posted, one.credits_posted) == (975, 975)
    total = TOTAL.get(view, TOTAL.key(COOP, Chart.FREE_BALANCE))
    assert (total.debits_posted, total.credits_posted) == (975, 10_100 + 975)


def test_the_longest_list_is_paid_at_one_price_a_payment_and_a_longer_one_is_refused(world):
    world.ok(world.tx(listed((BOB, 1))))
    keep_gas_case(world, by(ALICE, calls.assets.pay_list(ALICE, COOP, listed(*[(BOB, 1)] * 8)[3][2], b"", 0)))
    world.run(seconds=5 * 86_400)
    (receipt,) = world.ok(world.tx(listed(*[(BOB, 1)] * ARGUMENT_LIST_ITEMS_MAX, paid_before=1), gas=300_000))
    assert CREDIT_GAS < receipt.gas / ARGUMENT_LIST_ITEMS_MAX < CREDIT_GAS + 10
    for count in (0, ARGUMENT_LIST_ITEMS_MAX + 1):
        rows = (0, *[(0, BOB.address, 1)] * count)
        with pytest.raises(Rejected):
            world.run(world.tx(calls.assets.pay_list(ALICE, COOP, rows, b"", 0)))


def test_each_part_of_a_list_is_paid_once_under_its_reference(world):
    world.ok(world.tx(listed((BOB, 5), (CAROL, 7))))
    for paid_before in (0, 1, 3):
        assert world.failed(world.tx(listed((BOB, 5), paid_before=paid_before))).code == ListError.LIST_PAID
    assert balances(world) == [9_988, 105, 7]
    world.ok(world.tx(listed((BOB, 5), paid_before=2)))
    world.ok(world.tx(listed((BOB, 5), ref=b"bonus")))
    own = calls.assets.pay_list(BOB, COOP, (0, (0, CAROL.address, 1)), b"wages", 0)
    world.ok(world.tx(own, actors=(BOB,)))
    assert balances(world) == [9_978, 114, 8]


TROUBLES = {
    "payer lacks funds": (Code.FUNDS, lambda w: change(w, free(ALICE), debits_pending=9_990)),
    "payer is frozen": (Code.FROZEN, lambda w: change(w, free(ALICE), flags=1 | accounts.FROZEN_BY_ORDER)),
    "payer is under a lien": (LienError.UNDER_LIEN, lambda w: place_lien(w, ALICE, 9_990)),
    "payee is frozen": (Code.FROZEN, lambda w: change(w, free(BOB), flags=1 | accounts.FROZEN_IN)),
    "payee is closed": (Code.CLOSED, lambda w: change(w, free(BOB), flags=1 | accounts.CLOSED)),
    "payee is full": (Code.OVERFLOW, lambda w: change(w, free(BOB), credits_posted=AMOUNT_MAX - 5)),
}


@pytest.mark.parametrize("trouble", TROUBLES)
def test_what_stops_a_transfer_stops_the_whole_list(world, trouble):
    code, cause = TROUBLES[trouble]
    cause(world)
    before = balances(world)
    assert world.failed(world.pay(ALICE, BOB, 20)).code == code
    assert world.failed(world.tx(listed((CAROL, 1), (BOB, 20)))).code == code
    assert balances(world) == before


def test_unknown_payees_the_payer_a_sum_beyond_all_bounds_and_a_paused_currency_are_refused(world):
    assert world.failed(world.tx(listed((BOB, 1), (STRANGER, 1)))).code == Code.NO_ACCOUNT
    assert world.failed(world.tx(listed((BOB, 1), (ALICE, 1)))).code == Code.SAME_ACCOUNT
    assert world.failed(world.tx(listed((BOB, AMOUNT_MAX), (CAROL, 1)))).code == Code.OVERFLOW
    assert world.failed(world.tx(listed((CAROL, 1)), actors=(BOB,))).code == Code.POLICY_UNMET
    paused = World((*founding(), program(calls.assets.set_status(COOP, AssetStatus.PAUSED, actor=NONE))))
    assert paused.failed(paused.tx(listed((BOB, 1)))).code == AssetsError.ASSET_PAUSED


def test_gas_does_not_tell_the_payer_that_a_payee_is_in_debt(world):
    world.ok(world.tx(listed((BOB, 1))))
    (before,) = world.ok(world.tx(listed((BOB, 1), paid_before=1)))
    place_lien(world, BOB, 500)
    assert world.ok(world.tx(listed((BOB, 1), paid_before=2)))[0].gas == before.gas


def test_a_grant_is_checked_against_every_payee_and_charged_with_the_total(world):
    refs = (b"%d" % number for number in itertools.count())

    def use(*payments):
        return world.tx(listed(*payments, actor=(0, 1), ref=next(refs)), actors=(BOB,))

    world.ok(world.tx(grant_call(methods=(calls.assets.pay_list.key,), parties=(CAROL.address,))))
    assert world.failed(use((CAROL, 1), (BOB, 1))).reason.rule == "grants.counterparty"
    assert world.failed(use((CAROL, 50), (CAROL, 51))).reason.rule == "grants.per_call"
    world.ok(use((CAROL, 50), (CAROL, 50)))
    world.ok(use((CAROL, 100)))
    assert world.failed(use((CAROL, 50), (CAROL, 1))).reason.rule == "grants.per_period"
    place_lien(world, ALICE, 10_000)
    assert world.failed(use((CAROL, 1))).code == Code.FUNDS, "the grantee learns of no debt"


def test_on_a_founded_coop_a_member_pays_a_list_and_no_officer_pays_one_for_a_member():
    coop = Founded(members=7)
    payer, *payees = coop.members[4:]
    before = [coop.free(one) for one in payees]
    call = c("assets.pay_list", payer, 1, tuple((one.address, coop.share) for one in payees), b"", 0)
    for officer in (coop.till, coop.bank, coop.directors[0]):
        assert coop.send(officer, call).code == Code.POLICY_UNMET
    assert coop.do(payer, call) == 2 * coop.share
    assert [coop.free(one) for one in payees] == [one + 1 for one in before]
