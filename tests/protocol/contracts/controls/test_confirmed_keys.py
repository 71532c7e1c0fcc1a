"""An office belongs to confirmed keys."""

from functools import cache

import pytest

from node.wallet.activation import letter_policy
from protocol import crypto
from protocol.chain.receipt import Event
from protocol.chain.transaction import TxSignature, assemble
from protocol.contracts.acts import DutyKind
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.events import Waived
from protocol.contracts.controls.key_records import OfficerKeyError
from protocol.contracts.policies import LeafTag, compute_address
from protocol.errors import Code
from protocol.vm.program import literal
from tests.bench.gas_cases import by, gov, keep_gas_case
from tests.protocol.calls import controls
from tests.protocol.contracts.controls.office import (
    current_account,
    enter,
    found_group,
    read_shillings,
    sign,
)
from tests.protocol.founded import DAY, DOC, TERM, Founded, c
from tests.protocol.ledger_world import Person, person
from tests.protocol.officer_keys import any_of, set_keys, with_key

LETTER = letter_policy(person("letter").key)
_found_group = cache(found_group)


@pytest.fixture
def group():
    return _found_group().fork()


def with_letter(one):
    return (1, (*any_of(one)[1], (LeafTag.TREE, *LETTER, 1)))


def rotate(coop, one, name):
    """Change keys as an old client or a false page does; returns who signs with the new one."""
    new = with_key(one, name)
    coop.do(one, c("auth.rotate", one, new.key))
    return new


def keys_of(coop, one):
    return coop.ask("controls", "keys", one.address)


def appoint(one):
    return c("members.grant_role", one, "loan_officer", TERM)


def can_file(coop, director):
    return coop.fork().request(director, appoint(coop.members[-1])).code == 0


@pytest.mark.parametrize(("form", "is_taken_over"), [(2, True), (3, False)])
def test_replacing_the_keys_of_directors_no_longer_takes_over_the_board(form, is_taken_over):
    coop = Founded(members=6, board=3, form=form)
    coop.elect("board", coop.directors)
    first, second = (rotate(coop, one, "operator") for one in coop.directors[:2])
    dismissal = c("controls.stop", coop.till, True)
    assert (coop.send(first, dismissal, beside=[second]).code == 0) == is_taken_over
    assert bool(coop.ask("controls", "stop", coop.till.address)) == is_taken_over


def test_one_key_does_not_sign_as_two_treasurers_but_keeps_the_owners_money(office):
    (first, second), payee = office.treasurers, office.members[20]
    before, twin = read_shillings(office, payee), rotate(office, second, "m2")
    assert twin.key == first.key
    number = enter(office, first, current_account(payee), 20_000)
    assert office.send(twin, c("treasury.approve_booking", number)).code != 0
    office.do(twin, c("assets.transfer", twin, payee, 1, 100_00, None))
    assert read_shillings(office, payee) == before + 100
    confirmation = c("controls.confirm_keys", second, any_of(first))
    assert office.request(office.directors[0], confirmation).code == OfficerKeyError.SHARED
    office.do(twin, c("auth.rotate", twin, second.key))
    assert sign(office, number, second) == [True]
    assert read_shillings(office, payee) == before + 20_100


def test_an_unconfirmed_key_cannot_go_back_act_and_return_in_one_transaction(group):
    director = group.directors[0]
    thief = rotate(group, director, "thief")
    back, again = (c("auth.rotate", director, one.key) for one in (director, thief))
    filing = c("controls.request", group.stored(appoint(group.members[9])), False)
    assert group.send(thief, back, filing, again).code == OfficerKeyError.UNCONFIRMED


def test_an_approval_rule_brings_no_other_signer_into_an_office(group):
    director, thief = group.directors[0], group.members[9]
    set_keys(group, director, any_of(director, person("spare")))
    filing = c("controls.request", group.stored(appoint(thief)), False)
    group.do(director, c("multisig.set_rule", director, *filing[:2], 1, 0, 0, any_of(thief)))
    for signer, code in ((thief, OfficerKeyError.UNCONFIRMED), (director, 0)):
        program = group.stored(filing if code else c("assets.transfer", director, thief, 1, 100, None))
        assert (
            group.send(signer, c("multisig.propose", signer, director, program, group.time + DAY)).code
            == code
        )


def test_a_founder_with_unconfirmed_keys_does_not_sign_for_the_founding_account():
    coop = Founded(members=4, board=3)
    first, second, third = coop.directors
    raw, new = coop.stored(c("controls.stop", coop.till, True)), rotate(coop, first, "new")
    number, *_ = coop.do(second, c("multisig.propose", second, coop.board, raw, coop.time + DAY))
    approval = c("multisig.approve", new, number, crypto.sha256(raw))
    assert coop.send(new, approval).code == OfficerKeyError.UNCONFIRMED
    coop.file(second, [third], c("controls.confirm_keys", new, any_of(new)), as_founding_board=True)
    coop.do(new, approval)
    assert coop.ask("controls", "stop", coop.till.address)


def test_a_treasurer_replaces_a_lost_phone_with_her_spare_key_on_the_same_day(office):
    (other, treasurer), day = office.treasurers, office.today
    spare, phone = with_key(treasurer, "spare"), with_key(treasurer, "phone")
    assert not keys_of(office, treasurer).has_spare
    set_keys(office, treasurer, any_of(treasurer, spare))
    change = c("controls.change_keys", treasurer, any_of(phone, person("next spare")))
    number, code = office.file(spare, [other, office.manager], change)
    assert code == ControlsError.SIGNATURES, "one of the three is elected"
    assert keys_of(office, treasurer).policy == any_of(treasurer, spare)
    office.approve(office.directors[0], number)
    assert sign(office, enter(office, other, current_account(office.members[20]), 9_000), phone) == [True]
    assert keys_of(office, treasurer).has_spare and office.today == day


def test_only_ones_own_policy_of_unshared_keys_can_be_requested(office):
    teller, other = office.till, office.directors[0]
    for maker, policy, code in (
        (teller, with_letter(teller), OfficerKeyError.NOT_KEYS),
        (teller, (1, ((LeafTag.ACCOUNT, other.address, 1),)), OfficerKeyError.NOT_KEYS),
        (teller, any_of(teller, other), OfficerKeyError.SHARED),
        (teller, (2, any_of(teller)[1]), Code.MALFORMED),
        (other, any_of(person("new")), Code.ROLE),
    ):
        assert office.request(maker, c("controls.change_keys", teller, policy)).code == code
    assert keys_of(office, teller).policy is None


def test_a_forgotten_request_does_not_bring_back_older_keys(group):
    first, second, third = group.directors
    number, _ = group.file(first, [second], c("controls.change_keys", first, any_of(person("lost"))))
    set_keys(group, first, any_of(first, person("spare")))
    assert group.approve(third, number).results == (OfficerKeyError.CHANGED,)
    assert can_file(group, first)


def test_three_officers_replace_their_one_laptop_with_nine_signatures(group):
    signers = [with_key(one, f"spare {at}") for at, one in enumerate(group.directors)]
    for one, spare in zip(group.directors, signers, strict=True):
        set_keys(group, one, any_of(one, spare))
    height, day = group.height, group.today
    for at in range(3):
        new = with_key(signers[at], f"laptop {at}")
        change = c("controls.change_keys", new, any_of(new, person(f"next spare {at}")))
        number, code = group.file(signers[at], [signers[at - 1]], change)
        assert code == ControlsError.SIGNATURES, "although two of them are a majority"
        assert group.approve(signers[at - 2], number).results == (0,)
        signers[at] = new
    assert (group.height - height, group.today) == (9, day)
    assert all(can_file(group, one) for one in signers)


def test_two_founders_without_staff_confirm_each_other():
    offices = {"cashier": ["till"], "custodian": ["bank"], "registrar": ["reg"]}
    coop = Founded(members=2, board=2, offices=offices)
    first, second = coop.directors
    assert coop.file(first, [second], c("controls.change_keys", first, any_of(person("new"))))[1] == 0


def test_two_of_three_with_an_old_client_go_back_or_have_the_members_confirm(group):
    first, second = (rotate(group, one, f"new {at}") for at, one in enumerate(group.directors[:2]))
    group.members[:2] = first, second
    for one in (first, second):
        assert group.request(one, appoint(group.members[9])).code == OfficerKeyError.UNCONFIRMED
        assert "board" in group.offices(one)
    confirmation = c("controls.confirm_keys", second, any_of(second))
    assert group.file(group.directors[2], [], confirmation)[1] == ControlsError.SIGNATURES
    keep_gas_case(group, gov(controls.confirm_keys(second, literal(any_of(second)))))
    group.decide("election", confirmation, discussion=7)
    group.do(first, c("auth.rotate", first, group.directors[0].key))
    assert can_file(group, group.directors[0]) and can_file(group, second)


def test_only_a_resolution_confirms_other_keys_and_only_those_that_it_names(office):
    teller, (first, second, third) = with_key(office.till, "phone"), office.directors[:3]
    office.do(office.till, c("auth.set_policy", teller, with_letter(teller)))
    office.checked(first, c("assets.set_cashier", teller, 1, 100_000_00, 100_000_00, 10_000_00))
    number, _ = office.file(first, [second], c("controls.confirm_keys", teller, with_letter(teller)))
    assert office.approve(office.manager, number).code == ControlsError.NOT_APPROVER
    assert not keys_of(office, teller).is_confirmed
    overtaken = office.fork()
    rotate(overtaken, teller, "thief")
    assert overtaken.approve(third, number).results == (OfficerKeyError.CHANGED,)
    office.approve(third, number)
    assert keys_of(office, teller).policy == any_of(teller)
    assert office.bring_cash(teller, office.members[20], 500_00) == (0, 0)


def test_an_appointment_removes_the_letter_and_confirms_no_later_keys(office):
    honest, hijacked, without_key = office.members[20:23]
    office.do(honest, c("auth.set_policy", honest, with_letter(honest)))
    office.do(without_key, c("auth.set_policy", without_key, LETTER))
    assert office.request(office.directors[0], appoint(without_key)).code == OfficerKeyError.NOT_KEYS
    office.resolve(appoint(honest), appoint(hijacked))
    rotate(office, hijacked, "thief")
    office.wait(5 * DAY)
    assert keys_of(office, honest).is_confirmed and keys_of(office, honest).policy == any_of(honest)
    assert office.offices(hijacked) and not keys_of(office, hijacked).is_confirmed


def test_an_appointed_address_that_hides_another_officer_is_not_confirmed():
    coop = Founded(members=4, board=3)
    policy = (1, ((LeafTag.ACCOUNT, coop.till.address, 1),))
    puppet, (first, second, _) = compute_address(policy), coop.directors
    appointment = c("assets.set_cashier", puppet, 1, 100_000_00, 100_000_00, 10_000_00)
    coop.file(first, [second], appointment, as_founding_board=True)
    coop.wait(3 * DAY)
    coop.do(coop.till, c("multisig.reveal", puppet, policy))
    assert not coop.ask("controls", "keys", puppet).is_confirmed


def test_an_election_confirms_what_the_candidates_had_when_they_stood(group):
    honest, hijacked, caller = group.members[-3:]
    terms = (group.types["election"], "Election", DOC, "supervisors", 2, TERM, 1)
    number = group.do(caller, c("voting.call_election", caller, *terms))
    group.do(honest, c("auth.set_policy", honest, with_letter(honest)))
    stand = c("voting.stand", caller, number)
    assert group.send(caller, c("auth.set_policy", caller, LETTER), stand).code == OfficerKeyError.NOT_KEYS
    for one in (honest, hijacked):
        group.do(one, c("voting.stand", one, number))
    new = rotate(group, hijacked, "new")
    group.wait(7 * DAY + 5)
    for at, one in enumerate(group.members[:-3]):
        group.do(one, c("voting.rank", one, number, (at % 2,)))
    group.wait(11 * DAY)
    assert keys_of(group, honest).is_confirmed and keys_of(group, honest).policy == any_of(honest)
    assert not keys_of(group, hijacked).is_confirmed
    group.do(new, c("auth.rotate", new, hijacked.key))
    assert keys_of(group, hijacked).is_confirmed


@pytest.mark.parametrize("is_by_board", [True, False])
def test_the_boards_recovery_confirms_and_a_guardians_does_not(group, is_by_board):
    (lost, second, third), guardian = group.directors, group.members[9]
    new = with_key(lost, "new")
    if is_by_board:
        group.checked(second, c("recovery.attest", lost, any_of(new), DOC))
        group.do(third, c("recovery.confirm", lost))
    else:
        group.do(lost, c("recovery.set_guardian", lost, guardian, True))
        group.do(guardian, c("recovery.start", guardian, lost, any_of(new), DOC))
    group.wait(8 * DAY)
    assert keys_of(group, lost).policy == any_of(new) and can_file(group, new) == is_by_board


def test_lifting_a_dismissal_confirms_no_keys(office):
    office.resolve(c("controls.stop", office.till, True))
    rotate(office, office.till, "thief")
    office.resolve(c("controls.lift", office.till))
    assert not keys_of(office, office.till).is_confirmed


def test_a_directory_node_and_the_founding_account_change_keys_as_before():
    coop = Founded(members=4, board=3, directory={"nodes": ["north"]})
    node = rotate(coop, person("node"), "new node")
    assert coop.offices(node) == ("directory",) and keys_of(coop, node) is None
    assert coop.by_founders(c("auth.set_policy", coop.board, (2, any_of(*coop.directors[:2])[1]))) == 0
    assert coop.by_founders(c("controls.stop", coop.till, True)) == 0


def test_adoption_keeps_the_present_keys_and_names_shared_ones():
    coop = Founded(members=6, board=3, form=2)
    coop.elect("board", coop.directors)
    director = coop.directors[0]
    coop.do(director, c("auth.set_policy", director, with_letter(director)))
    twin = rotate(coop, person("till2"), "till")
    coop.adopt_newest()
    assert can_file(coop, director) and not keys_of(coop, director).has_spare
    sharing = {one.officer for one in coop.ask("controls", "all_keys", None) if one.shares_key}
    assert sharing == {twin.address, coop.till.address}
    new = rotate(coop, director, "new")
    assert not can_file(coop, new)
    coop.do(new, c("auth.set_policy", new, keys_of(coop, new).confirmed.policy))
    assert can_file(coop, director)


def test_a_single_founder_confirms_her_own_keys_and_her_spare_decides_for_the_board():
    offices = {role: ["d0"] for role in ("cashier", "custodian", "registrar", "desk")}
    coop = Founded(members=3, board=1, offices=offices)
    founder, member, _ = coop.members
    spare = with_key(founder, "spare")
    change = c("controls.change_keys", founder, any_of(founder, spare))
    keep_gas_case(coop, by(founder, controls.change_keys(founder, literal(any_of(spare)))))
    events = coop.send(founder, change).events
    assert Event(Waived.TYPE.contract, Waived.TYPE.id, (founder.address, DutyKind.KEY_CHANGE)) in events
    assert coop.file(spare, [], appoint(member), as_founding_board=True)[1] == 0
    thief = rotate(coop, founder, "thief")
    dismissal = c("members.revoke_role", member, "loan_officer")
    assert coop.request(thief, dismissal, as_founding_board=True).code == OfficerKeyError.UNCONFIRMED


@pytest.mark.parametrize("keeps_first_key", [True, False])
def test_keys_that_directors_have_replaced_no_longer_sign_for_the_founding_account(keeps_first_key):
    coop = Founded(members=6, board=3)
    coop.elect("board", coop.directors)
    coop.checked(coop.directors[0], appoint(coop.members[-1]))
    first, second, third = coop.directors
    kept = [first] if keeps_first_key else []
    new = with_key(first, "new laptop")
    coop.do(first, c("controls.change_keys", first, any_of(new, *kept)), beside=(second, third))
    stop = c("controls.stop", coop.till, True)
    body = coop.tx(stop, actors=(Person(first.key, coop.board),), gas=50_000).tx
    signatures = tuple(TxSignature(0, key, 0, bytes(64)) for key in sorted((first.key, second.key)))
    receipt = coop.fork().run(assemble(body, coop.rules.genesis_hash, signatures, ())).receipts[0]
    assert (receipt.code == 0) == keeps_first_key, receipt.reason
    assert coop.file(new, [second], stop)[1] == 0
