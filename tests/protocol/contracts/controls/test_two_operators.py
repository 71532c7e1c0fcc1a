"""The two-operator rule: no act of several officers passes with the keys of one operator's page."""

from functools import cache

import pytest

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.sites import SITES_MAX, SiteError
from protocol.contracts.lending.records import LoanStatus, get_loan
from protocol.contracts.policies import address_of_key
from protocol.errors import Code
from protocol.vm.records import replace, to_value
from protocol.vm.view import View
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import controls
from tests.protocol.contracts.bank import banked
from tests.protocol.contracts.controls.jobs import apply_for_loan, give_reason
from tests.protocol.contracts.controls.office import TILL2, current_account, enter, read_shillings, sign
from tests.protocol.contracts.controls.two_operators import (
    BOOKKEEPER,
    LENDER,
    LENDER2,
    MEMBER,
    NORTH,
    SOUTH,
    SUPERVISOR,
    A,
    B,
    C,
    T,
    U,
    assign_sites,
    begin_rule,
    passkey_of,
    send_from,
    staff_board_of_three,
)
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import Person, person
from tests.protocol.officer_keys import any_of, set_keys, with_key

SIGNATURES, WAIT = ControlsError.SIGNATURES, ControlsError.WAIT
BEGIN, MOVE = c("controls.begin_operator_rule"), c("controls.move_officers", "South", NORTH)
RESOLUTION = c("controls.set_site", "https://east.example", "East")


@cache
def found(has_rule):
    if has_rule:
        return begin_rule(found(False).fork())
    coop = staff_board_of_three(Founded(members=12, board=3))
    set_keys(coop, C, any_of(C, passkey_of(C)))
    return coop


@pytest.fixture
def coop():
    return found(True).fork()


def waits_for(coop, number):
    """Return how many approvals a request lacks, and who can give them."""
    need = max(coop.ask("controls", "needs", number), key=lambda need: need.missing)
    return need.missing, {one for one in coop.members if one.address in need.eligible}


def approve(coop, officer, number):
    receipt = coop.approve(officer, number)
    assert receipt.code == 0, receipt.reason
    return receipt.results[0]


def is_in_force(coop):
    return coop.ask("controls", "operator_rule").is_in_force


def test_a_payment_by_one_operators_officers_passes_only_without_the_rule(coop):
    waived, had = found(False).fork(), read_shillings(coop, MEMBER)
    assert sign(waived, enter(waived, BOOKKEEPER, current_account(MEMBER), 9_000), T) == [True]
    entry = enter(coop, BOOKKEEPER, current_account(MEMBER), 9_000)
    assert (sign(coop, entry, T, A, B), read_shillings(coop, MEMBER)) == ([False] * 3, had)
    assert (sign(coop, entry, U), read_shillings(coop, MEMBER)) == ([True], had + 9_000)


def test_new_keys_wait_for_the_other_operator(coop):
    policy = any_of(person("new"))
    number, code = coop.file(A, (B, T), c("controls.change_keys", A, policy))
    assert (code, waits_for(coop, number)) == (SIGNATURES, (1, {C, U}))
    assert approve(coop, U, number) == 0
    assert coop.ask("controls", "keys", A.address).policy == policy


def test_a_passkey_approves_only_at_its_own_site(coop):
    number, _ = coop.file(A, (B,), RESOLUTION)
    call = c("controls.approve", number, coop.ask("controls", "request", number).hash)
    for origin in (NORTH, f"{SOUTH}.north.example", f"{SOUTH}:8443"):
        receipt = send_from(coop, origin, passkey_of(C), call)
        assert (receipt.code, receipt.reason.limit) == (SiteError.OTHER_SITE, SOUTH)
    assert send_from(coop, SOUTH, passkey_of(C), call).results == (0,)


def test_at_another_site_a_passkey_pays_but_lends_no_authority(coop):
    key, program = passkey_of(C), coop.stored(RESOLUTION)
    for call in (
        c("auth.set_policy", C, any_of(person("north"))),
        c("members.revoke_role", C, "board"),
        c("multisig.propose", C, C, program, coop.time + DAY),
    ):
        assert send_from(coop, NORTH, key, call).code == SiteError.OTHER_SITE
    assert send_from(coop, NORTH, A, RESOLUTION, beside=(key,)).code == SiteError.OTHER_SITE
    alias = Person(key.key, address_of_key(key.key))
    coop.do(coop.registrar, c("auth.open", alias))
    proposal = c("multisig.propose", alias, C, program, coop.time + DAY)
    assert send_from(coop, NORTH, alias, proposal).code == SiteError.OTHER_SITE
    assert send_from(coop, NORTH, key, *[c("assets.transfer", C, MEMBER, 1, 100_00, None)] * 2).code == 0


def test_a_majority_at_one_operator_waits_for_the_other_and_then_two_days(coop):
    terms = banked.get_linked(View(coop.state), 1).terms
    terms = replace(terms, entry_maximum=70_000_00, daily_maximum=500_000_00)
    number, code = coop.file(A, (B,), c("bank.change_account", 1, *to_value(terms)))
    coop.wait(3 * DAY)
    assert (code, waits_for(coop, number)) == (SIGNATURES, (1, {C}))
    assert approve(coop, C, number) == WAIT
    coop.wait(2 * DAY + 5)
    assert banked.get_linked(View(coop.state), 1).terms == terms


def test_the_founding_account_is_no_second_operator(coop):
    assert found(False).fork().by_founders(RESOLUTION) == 0
    assert coop.by_founders(RESOLUTION) == SIGNATURES


@pytest.mark.parametrize("amount", [40_000_00, -500_00])
def test_a_statement_waits_for_the_other_operator(coop, amount):
    statement, _ = banked.make_statement(coop, [banked.row(coop, amount)])
    number, code = coop.file(BOOKKEEPER, (T,), banked.import_call(statement))
    assert (code, waits_for(coop, number)) == (SIGNATURES, (1, {C, U}))
    assert approve(coop, U, number) == 0


def test_the_counter_and_the_records_go_on_without_the_other_operator(coop):
    had, till = read_shillings(coop, MEMBER), coop.till
    hold = coop.do(till, c("assets.cash_in", till, MEMBER, 1, 80_000_00, coop.ref()))
    coop.do(TILL2, c("assets.confirm_cash", hold))
    assert hold and read_shillings(coop, MEMBER) == had + 80_000
    coop.do(till, c("assets.hand_over", till, TILL2, 1, 5_000_00), beside=(TILL2,))
    assert sign(coop, enter(coop, BOOKKEEPER, (1010, 0, coop.bank.address), 30_000), T) == [True]


def test_the_loan_committee_needs_the_other_operator(coop):
    loan = apply_for_loan(coop, MEMBER)
    give_reason(coop, LENDER, loan)
    coop.do(LENDER, call := c("lending.approve", loan))
    assert coop.send(LENDER2, call).reason.rule == "controls.second_operator"
    assert coop.file(LENDER2, (C,), call)[1] == 0
    assert get_loan(View(coop.state), loan).status == LoanStatus.APPROVED


def test_a_recovery_is_confirmed_at_the_other_operator(coop):
    coop.do(A, c("recovery.attest", MEMBER, any_of(person("new")), DOC))
    assert coop.send(B, c("recovery.confirm", MEMBER)).code == SiteError.ONE_OPERATOR
    coop.do(C, c("recovery.confirm", MEMBER))


def test_another_officer_stands_in_for_a_director_who_is_a_party(coop):
    number, _ = coop.file(A, (B,), c("recovery.attest", C, any_of(person("new")), DOC))
    assert waits_for(coop, number) == (1, {U})
    assert approve(coop, U, number) == 0
    coop.do(B, c("recovery.confirm", C))
    coop.wait(7 * DAY + 5)
    assert coop.file(A, (with_key(C, "new"),), RESOLUTION)[1] == 0


def test_the_officers_of_a_lost_operator_move_after_seven_days(coop):
    pending, _ = coop.file(A, (B,), RESOLUTION)
    assert coop.send(A, MOVE, beside=(B,)).code == WAIT
    number, _ = coop.file(A, (B,), MOVE)
    assert coop.send(U, c("controls.reject", number)).code == Code.ROLE
    for officer in (C, SUPERVISOR):
        vetoed = coop.fork()
        vetoed.do(officer, c("controls.reject", number))
        vetoed.wait(8 * DAY)
        assert is_in_force(vetoed)
    coop.wait(7 * DAY - 60)
    assert is_in_force(coop)
    coop.wait(120)
    assert not is_in_force(coop)
    assert {one.site for one in coop.ask("controls", "officer_sites", None)} == {NORTH}
    assert coop.do(A, c("controls.execute", pending)) == 0


def test_a_minority_of_the_board_can_replace_a_lost_operator(coop):
    assert coop.file(C, (U,), c("controls.move_officers", "north", SOUTH))[1] == WAIT


def test_the_rule_outlasts_the_other_operators_officers(coop):
    coop.do(C, c("members.revoke_role", C, "board"))
    coop.do(U, c("members.revoke_role", U, "treasurer"))
    assert coop.request(A, RESOLUTION).reason.rule == "controls.no_second_operator"
    assert coop.checked(A, MOVE) == (1, 7)
    coop.do(A, RESOLUTION, beside=(B,))


def test_it_begins_with_two_operators_on_the_board_and_ends_by_a_vote():
    coop = found(False).fork()
    assign_sites(coop, (U,))
    assert coop.send(A, BEGIN, beside=(B,)).code == SiteError.ONE_OPERATOR
    coop.checked(A, c("controls.assign_site", C, ""), c("controls.assign_site", C, SOUTH), BEGIN)
    for call, code in (
        (c("controls.end_operator_rule"), Code.ROLE),
        (c("controls.assign_site", C, NORTH), SiteError.ONE_OPERATOR),
        (c("controls.set_site", SOUTH, "NORTH "), SiteError.ONE_OPERATOR),
        (c("controls.set_site", SOUTH, ""), SiteError.SITE),
        (c("controls.assign_site", T, "https://east.example"), SiteError.SITE),
    ):
        assert coop.send(A, call, beside=(B, C)).code == code
    keep_gas_case(coop, gov(controls.set_site(SOUTH, "South")))
    keep_gas_case(coop, gov(controls.set_domain("hillside.example", 2)))
    keep_gas_case(coop, gov(controls.assign_site(T, SOUTH)))
    keep_gas_case(coop, gov(controls.begin_operator_rule()))
    keep_gas_case(coop, gov(controls.end_operator_rule()))
    keep_gas_case(coop, gov(controls.move_officers("South", NORTH)))
    coop.pass_bylaw(c("controls.end_operator_rule"))
    assert not is_in_force(coop)


@pytest.mark.parametrize(
    "site", ["a.example", "https://A.example", "https://a.example/", "https://a.example:443"]
)
def test_a_site_is_written_as_browsers_write_it(coop, site):
    assert coop.request(A, c("controls.set_site", site, "East")).code == SiteError.SITE


def test_an_officer_who_moves_counts_once_the_keys_are_replaced(coop):
    coop.checked(A, c("controls.assign_site", B, SOUTH))
    assert coop.send(A, RESOLUTION, beside=(B,)).code == SIGNATURES
    assert coop.file(B, (A, C), c("controls.change_keys", B, any_of(person("new"))))[1] == 0
    coop.do(A, RESOLUTION, beside=(with_key(B, "new"),))


def test_each_installed_officer_is_independent_and_one_without_a_site_is_not():
    coop = found(False).fork()
    coop.checked(A, *[c("controls.assign_site", one, "installed") for one in (A, C)], BEGIN)
    assert coop.send(A, RESOLUTION, beside=(B,)).code == SIGNATURES
    assert send_from(coop, SOUTH, passkey_of(C), RESOLUTION, beside=(A,)).reason.limit == "installed"
    coop.do(A, RESOLUTION, beside=(C,))


def test_the_list_of_sites_has_a_limit(coop):
    coop.checked(A, *[c("controls.set_site", f"https://{n}.example", "East") for n in range(SITES_MAX - 2)])
    assert coop.request(A, RESOLUTION).code == Code.LIMIT
