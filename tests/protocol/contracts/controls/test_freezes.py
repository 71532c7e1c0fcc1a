"""How many accounts compliance officers freeze, and who lifts a freeze."""

from protocol.contracts.assets import freezes
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.voting.records import POLICIES
from protocol.errors import Code
from protocol.vm.records import replace, to_value
from protocol.vm.view import View
from tests.protocol.founded import DAY, DOC, FORM, STAFF, Founded, c
from tests.protocol.ledger_world import person


def appoint(form=FORM):
    coop = Founded(members=23, offices={**STAFF, "compliance": ["lex", "lex2"]}, form=form)
    coop.elect("board", coop.directors)
    return coop, person("lex"), person("lex2")


def freeze(coop, member, days=29):
    return c("assets.freeze", member, 1, DOC, coop.time + days * DAY)


def is_frozen(coop, member):
    return coop.fork().send(member, c("shares.buy", member, 1, 1)).code == Code.FROZEN


def test_under_version_1_one_officer_freezes_everybody_and_the_board_cannot_undo_it():
    coop, officer, _ = appoint(form=2)
    coop.do(officer, *[freeze(coop, one) for one in coop.members])
    assert coop.request(coop.directors[0], c("assets.lift_freeze", coop.members[20], 1)).code == Code.ROLE


def test_the_third_freeze_takes_the_board_whoever_orders_it():
    coop, first, second = appoint()
    *two, third = coop.members[20:23]
    coop.do(first, *[freeze(coop, one) for one in two])
    assert coop.send(second, freeze(coop, third)).code == ControlsError.SIGNATURES
    assert [is_frozen(coop, one) for one in (*two, third)] == [True, True, False]
    assert coop.checked(second, freeze(coop, third)) == (3, 0) and is_frozen(coop, third)
    coop.wait(30 * DAY)
    assert not any(is_frozen(coop, one) for one in (*two, third))


def test_a_resolution_lifts_a_freeze_and_the_officer_cannot_repeat_it():
    coop, officer, _ = appoint()
    member = coop.members[20]
    coop.do(officer, freeze(coop, member))
    lift = c("assets.lift_freeze", member, 1)
    assert coop.send(coop.directors[0], lift).code == ControlsError.SIGNATURES and is_frozen(coop, member)
    coop.resolve(lift)
    assert coop.send(officer, freeze(coop, member)).reason.rule == "assets.freeze_again"
    assert not is_frozen(coop, member)


def test_the_board_does_not_lift_what_the_members_have_frozen(sacco):
    type_ = sacco.types["parameter"]
    policy = POLICIES.get(View(sacco.state), POLICIES.key(type_))
    allowed = replace(policy.methods[0], contract=freezes.freeze.contract, method=freezes.freeze.id)
    sacco.pass_bylaw(c("voting.set_policy", type_, *to_value(replace(policy, methods=(allowed,)))[:-1]))
    member, until = sacco.members[20], sacco.time + 25 * DAY
    sacco.decide("parameter", c("assets.freeze", member, 1, DOC, until))
    assert is_frozen(sacco, member)
    refused = sacco.request(sacco.directors[0], c("assets.lift_freeze", member, 1))
    assert refused.reason.rule == "controls.voted_freeze"
