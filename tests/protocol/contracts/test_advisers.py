"""An adviser gets no grant, office or place in a key policy, and what it had from earlier is of no use."""

import pytest

from protocol.codec import encode
from protocol.contracts.advisers import AuthError
from protocol.contracts.policies import LeafTag
from protocol.errors import Rejected
from protocol.transition import check_admission
from protocol.vm.program import literal
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import assets, auth, multisig
from tests.protocol.contracts.test_grants import grant_call, granted, pull
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, NONE, World, founding, program

BY_KEY = (1, ((LeafTag.KEY, ALICE.key, 1), (LeafTag.KEY, BOB.key, 1)))
BY_ACCOUNT = (1, ((LeafTag.KEY, ALICE.key, 1), (LeafTag.TREE, 1, ((LeafTag.ACCOUNT, BOB.address, 1),), 1)))


def mark_bob(world: World) -> None:
    world.ok(world.tx(auth.become_adviser(BOB), actors=(BOB,)))


def admit(world: World, signed: object) -> None:
    check_admission(world.state, world.rules, world.time, signed)


def test_a_grant_is_neither_given_nor_used() -> None:
    world = granted()
    world.ok(pull(world, 1))
    mark_bob(world)
    keep_gas_case(world, by(ALICE, auth.become_adviser(ALICE)))
    assert world.failed(pull(world, 1)).code == AuthError.ADVISER
    assert world.failed(world.tx(grant_call())).code == AuthError.ADVISER
    world.ok(world.tx(grant_call(grantee=CAROL)), world.tx(grant_call(methods=(), caps=(), gas=1_000)))
    world.ok(world.pay(BOB, CAROL, 5))


@pytest.mark.parametrize("policy", [BY_KEY, BY_ACCOUNT], ids=["key", "account"])
def test_no_policy_takes_an_adviser(policy: tuple) -> None:
    world = granted()
    mark_bob(world)
    assert world.failed(world.tx(auth.set_policy(ALICE, literal(policy)))).code == AuthError.ADVISER


@pytest.mark.parametrize("policy", [BY_KEY, BY_ACCOUNT], ids=["key", "account"])
def test_an_earlier_policy_counts_the_others_alone(policy: tuple) -> None:
    world = granted()
    world.ok(world.tx(auth.set_policy(ALICE, literal(policy))))
    actors = (ALICE,) if policy is BY_KEY else tuple(sorted((ALICE, BOB), key=lambda one: one.address))
    call = assets.transfer(ALICE, CAROL, COOP, 1, memo=None, actor=actors.index(ALICE))
    by_bob = world.sign(
        world.tx(call, actors=actors).tx, (0 if policy is BY_KEY else actors.index(BOB), BOB.key)
    )
    admit(world, by_bob)
    mark_bob(world)
    with pytest.raises(Rejected):
        admit(world, by_bob)
    proposed = multisig.propose(
        BOB, ALICE.address, encode((((assets.id, 1),), ((*call[:2], 0, call[3]),))), world.time + 60
    )
    assert world.failed(world.tx(proposed, actors=(BOB,))).code == AuthError.ADVISER
    world.ok(world.pay(ALICE, CAROL, 1))


def test_who_holds_an_office_lays_it_down_first() -> None:
    world = World((*founding(), program(auth.grant_role(BOB, "board", actor=NONE))))
    assert world.failed(world.tx(auth.become_adviser(BOB), actors=(BOB,))).code == AuthError.ADVISER
