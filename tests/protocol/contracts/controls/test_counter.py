"""What a teller can do with a member's activation code, alone and with a witness."""

import pytest

from protocol import crypto
from protocol.builtins import LATEST
from protocol.contracts.controls.counter import DEBITS, OWN_BUSINESS
from protocol.contracts.controls.counter_records import CounterError, ServedAtCounter
from protocol.contracts.controls.counter_sums import scan_unchecked_slips
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Waived
from protocol.contracts.letters import letter_policy
from protocol.contracts.policies import single_key_policy
from protocol.contracts.recovery import RecoveryError
from protocol.errors import Rejected
from protocol.transition import BlockContext, simulate
from protocol.vm.view import View
from tests.bench.gas_cases import by, gov, keep_gas_case
from tests.protocol.calls import controls
from tests.protocol.contracts.controls.letters import admit, enrol, give_letter, serve, sign_at_counter
from tests.protocol.contracts.controls.office import TILL2, open_office, read_shillings
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import Person, person

WITNESS = CounterError.WITNESS
BOTH_RULES = pytest.mark.parametrize("form", [2, 3], ids=["earlier rules", "counter rules"])


def pay(member, payee, shillings):
    return c("assets.transfer", member, payee, 1, shillings * 100, None)


def list_events(receipt, kind):
    return [
        one.fields
        for one in receipt.events
        if (one.contract, one.event) == (kind.TYPE.contract, kind.TYPE.id)
    ]


def apply_for_loan(coop, member):
    """Have one teller apply for an automatic loan of 5,000; returns it with the call that accepts it."""
    assert serve(coop, member, c("savings.open", member, 3, 5_000_00)).code == 0
    (loan,) = serve(coop, member, c("lending.apply", member, 1, 5_000_00, 6, 600_000_00, "")).results
    assert serve(coop, member, c("lending.decide", loan)).code == 0
    offer = coop.ask("lending", "offer", loan, coop.today)
    return loan, c("lending.accept", member, loan, offer.terms_hash, offer.annual_ppm)


def test_the_lists_name_methods_that_exist():
    names = {f"{contract.name}.{method.name}" for contract, method in LATEST.methods.values()}
    assert {*OWN_BUSINESS, *DEBITS} <= names


@BOTH_RULES
def test_one_teller_neither_borrows_nor_names_nominees_nor_locks_the_member_out(form):
    coop = open_office(form)
    member = give_letter(coop, coop.members[20])
    calls = [
        apply_for_loan(coop, member)[1],
        c("settlement.nominate", member, DOC),
        c("recovery.set_guardian", member, None, False),
        c("auth.rotate", member, person("thief").key),
    ]
    assert {serve(coop.fork(), member, call).code for call in calls} == {0 if form == 2 else WITNESS}
    assert serve(coop, member, *calls, witnesses=[coop.manager]).code == 0
    assert read_shillings(coop, member) == 9_950


def test_who_can_be_a_witness(office):
    member = give_letter(office, office.members[20])
    nominate = c("settlement.nominate", member, DOC)
    for witness in (TILL2, office.supervisor, office.manager, office.treasurers[0], office.directors[0]):
        (event,) = list_events(serve(office, member, nominate, witnesses=[witness]), ServedAtCounter)
        assert event[:3] == (member.address, office.till.address, (witness.address,))
    office.do(office.directors[0], c("controls.stop", TILL2, False))
    others = [
        TILL2,
        office.bookkeeper,
        office.registrar,
        office.bank,
        office.committee[0],
        office.members[21],
    ]
    assert serve(office, member, nominate, witnesses=others).code == WITNESS


def test_a_phone_beside_a_teller_makes_no_counter_transaction(office):
    owner = office.members[20]
    give_letter(office, owner)
    receipt = serve(office, owner, c("settlement.nominate", owner, DOC))
    assert (receipt.code, list_events(receipt, ServedAtCounter)) == (0, [])


def test_only_the_members_own_loan_is_repaid_with_one_teller(office):
    borrower, other = (give_letter(office, one) for one in office.members[20:22])
    loan, accept = apply_for_loan(office, borrower)
    assert serve(office, borrower, accept, witnesses=[TILL2]).code == 0
    assert serve(office, other, c("lending.repay", other, loan, 1_000_00)).code == WITNESS
    assert serve(office, other, c("savings.deposit", other, 1, 1_000_00)).code == WITNESS
    assert serve(office, borrower, c("lending.repay", borrower, loan, 1_000_00)).code == 0
    assert read_shillings(office, other) == 10_000


def test_a_members_debits_add_up_over_a_day_whichever_teller_serves(office):
    member, friend = admit(office, "nia", 90_000_00), office.members[20]
    assert serve(office, member, pay(member, friend, 20_000)).code == 0
    refused = serve(office, member, pay(member, friend, 3_000), pay(member, friend, 3_000), teller=TILL2)
    assert (refused.code, refused.reason.limit, refused.reason.actual) == (WITNESS, 25_000_00, 26_000_00)
    assert serve(office, member, pay(member, friend, 30_000), witnesses=[TILL2]).code == 0
    assert serve(office, member, pay(member, friend, 5_000)).code == 0
    office.wait(DAY)
    assert serve(office, member, pay(member, friend, 25_000)).code == 0
    assert read_shillings(office, friend) == 90_000


def test_a_tellers_debits_add_up_until_a_count_clears_those_made_before_it(office):
    members, friend = [admit(office, name, 200_000_00) for name in ("nia", "oti")], office.members[20]
    for day in range(5):
        if day == 4:
            count, _ = office.file(office.till, (), c("assets.count_cash", office.till, 1, 0, 0))
        assert [serve(office, one, pay(one, friend, 25_000)).code for one in members] == [0, 0]
        office.wait(DAY)
    one_more = members[0], pay(members[0], friend, 1)
    assert serve(office, *one_more).reason.rule == "controls.counter_till"
    office.approve(TILL2, count)
    assert serve(office, *one_more).code == 0
    slips = scan_unchecked_slips(View(office.state), office.till.address, 1)
    assert [slip.amount for _, slip in slips] == [25_000_00, 25_000_00, 1_00]


def test_a_payee_counts_neither_as_teller_nor_as_witness(office):
    member, own = admit(office, "nia", 90_000_00), office.members[20]
    assert office.resolve(c("controls.link_membership", office.till, office.number[own]))[1] == 0
    assert [serve(office, member, pay(member, payee, 100)).code for payee in (office.till, own)] == [
        WITNESS
    ] * 2
    assert serve(office, member, pay(member, own, 100), witnesses=[office.manager]).code == 0
    large = pay(member, office.manager, 30_000)
    assert serve(office, member, large, witnesses=[office.manager]).code == WITNESS
    assert serve(office, member, large, witnesses=[TILL2]).code == 0


@BOTH_RULES
def test_a_letter_does_not_refute_a_death(form):
    coop = open_office(form)
    member, friend = give_letter(coop, coop.members[20]), coop.members[21]
    coop.checked(coop.registrar, c("members.report_death", 21, DOC))
    taking = c("members.refute_death", member), pay(member, friend, 10_000)
    code = serve(coop, member, *taking, witnesses=[TILL2]).code
    assert (code, read_shillings(coop, member)) == (
        (0, 0) if form == 2 else (CounterError.REPORTED_DEAD, 10_000)
    )


def test_a_letter_rests_from_the_report_of_a_death_until_the_board_cancels_it(office):
    member = give_letter(office, office.members[20])
    nominate = c("settlement.nominate", member, DOC)
    report, _ = office.file(office.registrar, (), c("members.report_death", 21, DOC))
    for call in (nominate, c("controls.reject", report)):
        assert serve(office, member, call, witnesses=[TILL2]).code == CounterError.REPORTED_DEAD
    office.approve(office.directors[0], report)
    office.fork().do(office.members[20], c("members.refute_death", member))
    keep_gas_case(office, gov(controls.cancel_death(21)))
    assert office.send(office.directors[0], c("controls.cancel_death", 21)).code == ControlsError.SIGNATURES
    assert office.resolve(c("controls.cancel_death", 21))[1] == 0
    assert serve(office, member, pay(member, office.members[21], 100)).code == 0


def test_keys_that_a_guardian_installs_after_a_death_do_not_refute_it(office):
    member, guardian = office.members[20:22]
    office.do(member, c("recovery.set_guardian", member, guardian, True))
    office.checked(office.registrar, c("members.report_death", 21, DOC))
    office.do(guardian, c("recovery.start", guardian, member, single_key_policy(guardian.key), DOC))
    office.wait(8 * DAY)
    receipt = office.send(Person(guardian.key, member.address), c("members.refute_death", member))
    assert receipt.code == CounterError.REPORTED_DEAD


def test_after_the_adoption_an_officers_letter_serves_only_their_own_money():
    coop = open_office(2)
    member, director, supervisor, teller = (
        give_letter(coop, one) for one in (coop.members[20], coop.directors[1], coop.supervisor, TILL2)
    )
    count = c("assets.count_cash", coop.till, 1, 0, 0)
    coop.do(coop.till, count, beside=[director])
    coop.adopt_newest()
    assert coop.send(coop.till, count, beside=[director, teller]).code == ControlsError.SIGNATURES
    request, _ = coop.file(coop.till, (), count)
    acts = [
        (director, c("controls.approve", request, coop.ask("controls", "request", request).hash)),
        (director, c("controls.stop", coop.bank, False)),
        (supervisor, c("controls.reject", request)),
        (teller, c("assets.cash_in", teller, member, 1, 100_00, b"slip")),
    ]
    assert {serve(coop, *act, witnesses=[coop.manager]).code for act in acts} == {
        CounterError.LETTER_IN_OFFICE
    }
    assert (
        serve(coop, member, c("settlement.nominate", member, DOC), witnesses=[director, teller]).code
        == WITNESS
    )
    with pytest.raises(Rejected):
        serve(coop.fork(), member, pay(member, director, 100), teller=teller)
    assert serve(coop, director, pay(director, member, 100)).code == 0
    assert coop.approve(coop.directors[1], request).results == (0,)


def test_an_account_that_a_letter_signs_for_is_at_the_counter_too(office):
    holder, group = give_letter(office, office.members[20]), office.members[21]
    office.do(group, c("auth.set_policy", group, (1, ((1, holder.address, 1),))))
    signed = sign_at_counter(office, group, c("settlement.nominate", group, DOC), witnesses=[holder])
    keys = [(one.actor, one.public_key) for one in signed.signatures if one.public_key != group.key]
    assert office.run(office.sign(signed.tx, *keys)).receipts[0].code == WITNESS


@BOTH_RULES
def test_the_account_of_a_letters_key_does_not_sign_through_multisig(form):
    coop = open_office(form)
    member, key_account = admit(coop, "nia", 90_000_00), person("nia")
    coop.do(coop.registrar, c("auth.open", key_account))
    raw = coop.stored(pay(member, coop.till, 90_000))
    number, *_ = coop.do(key_account, c("multisig.propose", key_account, member, raw, coop.time + DAY))
    coop.do(coop.till, c("multisig.approve", coop.till, number, crypto.sha256(raw)))
    assert read_shillings(coop, member) == (0 if form == 2 else 90_000)


def replace_letter(coop, member):
    new = Person(person("new letter").key, member.address)
    coop.do(coop.directors[0], c("recovery.attest", member, letter_policy(new.key), DOC))
    coop.do(coop.directors[1], c("recovery.confirm", member))
    return new


@BOTH_RULES
def test_a_lost_letter_does_not_cancel_its_replacement(form):
    coop = open_office(form)
    lost, finder = enrol(coop, "nia"), person("nia")
    new = replace_letter(coop, lost)
    serve(coop, lost, c("members.stay_active", lost))
    coop.do(coop.registrar, c("auth.open", finder))
    cancelled = coop.fork().send(finder, c("recovery.cancel", finder, lost))
    assert cancelled.code == (0 if form == 2 else RecoveryError.NOT_OLD_KEY)
    coop.wait(8 * DAY)
    assert coop.ask("auth", "account", lost.address).policy == letter_policy((lost if form == 2 else new).key)


def test_one_teller_stops_a_letter_until_it_is_restored_or_replaced(office):
    lost = enrol(office, "nia")
    office.bring_cash(office.till, lost, 5_000_00)
    payment = pay(lost, office.members[20], 100)
    assert office.send(TILL2, c("controls.stop_letter", office.board)).code == CounterError.NO_LETTER
    keep_gas_case(office, by(TILL2, controls.stop_letter(lost)))
    assert [office.do(TILL2, c("controls.stop_letter", lost)) for _ in range(2)] == [True, False]
    new = replace_letter(office, lost)
    for call in (payment, payment, c("recovery.cancel", lost, lost)):
        assert serve(office, lost, call, witnesses=[TILL2]).code == CounterError.LETTER_STOPPED
    found = office.fork()
    keep_gas_case(found, gov(controls.restore_letter(lost)))
    assert found.checked(TILL2, c("controls.restore_letter", lost)) == (1, 0)
    assert serve(found, lost, payment).code == 0
    office.wait(8 * DAY)
    assert serve(office, new, payment).code == 0


def test_a_stop_leaves_the_phone_working_and_outlasts_a_change_of_phones(office):
    owner = office.members[20]
    letter = give_letter(office, owner)
    office.do(TILL2, c("controls.stop_letter", owner))
    policy = (1, ((0, person("new phone").key, 1), (3, *letter_policy(letter.key), 1)))
    office.do(owner, c("auth.set_policy", owner, policy))
    assert serve(office, letter, c("members.stay_active", owner)).code == CounterError.LETTER_STOPPED


def test_a_simulation_without_signatures_asks_for_the_same_witness(office):
    member = admit(office, "nia", 1_000_00)
    epoch = office.genesis.epoch
    context = BlockContext(
        office.height + 1, office.time_ms + 1_000, DOC, epoch, epoch.validators[0].consensus_key
    )
    for witnesses, code in (([], WITNESS), ([TILL2], 0)):
        signed = sign_at_counter(office, member, c("settlement.nominate", member, DOC), witnesses=witnesses)
        unsigned = type(signed)(signed.id, signed.tx, (), (), signed.raw)
        assert simulate(office.state, office.rules, context, unsigned).code == code


def test_a_single_founder_is_her_own_witness_and_that_is_reported():
    coop = Founded("village", 3, 1, {role: ["d0"] for role in ("cashier", "custodian", "registrar", "desk")})
    member = give_letter(coop, coop.members[1])
    receipt = serve(coop, member, c("settlement.nominate", member, DOC))
    assert (receipt.code, len(list_events(receipt, Waived))) == (0, 1)


def test_a_single_founder_stays_single_once_the_boards_key_is_revealed():
    coop = Founded("village", 3, 1, {role: ["d0"] for role in ("cashier", "custodian", "registrar", "desk")})
    founder, member = coop.members[0], give_letter(coop, coop.members[1])
    coop.do(founder, c("multisig.reveal", coop.board, single_key_policy(person("board key").key)))
    nominate = c("settlement.nominate", member, DOC)
    assert serve(coop.fork(), member, nominate).code == 0
    appointment = c("members.grant_role", coop.members[2], "treasurer", 365 * DAY)
    assert coop.file(founder, [], appointment, as_founding_board=True)[1] == 0
    coop.wait(3 * DAY)
    assert serve(coop, member, nominate).code == WITNESS
