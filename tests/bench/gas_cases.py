"""A program for each method, on a world in which it succeeds: what `scripts/calibrate_gas` measures.

A method that needs another one before it (a hold to capture) is measured together with it. The contracts of
the co-op itself have a world of their own, `coop_gas_cases.py`. Random histories begin from these cases, too.
A new method needs none here: its own test calls `keep_gas_case`.
"""

from collections.abc import Collection
from copy import deepcopy
from dataclasses import dataclass, replace
from typing import Final

from protocol import crypto
from protocol.builtins import NEWEST, REGISTRY
from protocol.chain.validators import EngineKind
from protocol.codec import Value, encode
from protocol.contracts import sched
from protocol.contracts.assets.records import AUDITOR
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.policies import compute_address
from protocol.contracts.registry.conduct import CONVICTIONS, StoredConviction
from protocol.contracts.registry.epochs import compute_ready_digest
from protocol.contracts.registry.records import COUNCIL
from protocol.crypto import SecretKey, sha256, sign
from protocol.money import compute_day
from protocol.types import Address, Height, PublicKey, Seconds
from protocol.vm.context import Environment
from protocol.vm.contract import Registry
from protocol.vm.execute import Outcome, run_program
from protocol.vm.program import literal, parse_program
from protocol.vm.view import MemoryState, View
from tests.protocol import calls
from tests.protocol.calls import (
    as_vote,
    assets,
    auth,
    docs,
    grants,
    ledger,
    multisig,
    recovery,
    registry,
    result_of,
)
from tests.protocol.ledger_world import (
    ALICE,
    BOB,
    CAROL,
    COOP,
    FIRST_RELEASE,
    NONE,
    STRANGER,
    TILL,
    Person,
    World,
    founding,
    person,
    program,
)

NODE = person("gas node")
BANK = person("gas bank")
NORTH = person("node")
TWO: Value = (2, ((0, ALICE.key, 1), (0, BOB.key, 1), (0, CAROL.key, 1)))
HIDDEN: Value = (1, ((0, ALICE.key, 1), (0, TILL.key, 1)))
CLUB = Person(PublicKey(b""), compute_address(TWO))
SHY = Person(PublicKey(b""), compute_address(HIDDEN))
PINS: Value = ((assets.id, 1),)


@dataclass(frozen=True, slots=True)
class Case:
    """One program, the authority that it has, and how many seconds after its world it runs."""

    calls: tuple[Value, ...]
    actors: tuple[Address, ...] = (ALICE.address,)
    system: str | None = None
    after: int = 0
    engine: EngineKind = EngineKind.RAFT
    contracts: Registry = REGISTRY


Prepared = tuple[MemoryState, Registry, Environment, Value]
KEPT: dict[tuple[int, int], Prepared] = {}
"""What the tests of this process have kept, by (contract, method)."""


def by(who: Person, *calls: Value, after: int = 0) -> Case:
    return Case(calls, (who.address,), None, after)


def by_both(first: Person, second: Person, *calls: Value) -> Case:
    return Case(calls, (first.address, second.address))


def gov(*calls: Value) -> Case:
    return Case(as_vote(*calls), (), "gov")


def index_by_method(*cases: Case) -> dict[tuple[int, int], Case]:
    """Return the cases by (contract, method) of their last call, which is what each one measures."""
    return {case.calls[-1][:2]: case for case in cases}


def tagged(value: Value) -> Value:
    return (0, *[tagged(item) for item in value]) if type(value) is tuple else value


def account(who: Person, account_class: int, sub: int = 0) -> Value:
    return (0, who.address, account_class, COOP, sub)


def make_world() -> World:
    """Found the world in which every case succeeds."""
    roles = [auth.grant_role(ALICE, role) for role in (COUNCIL, sched.SCHEDULER)]
    opened = [auth.open(who, actor=NONE) for who in (CLUB, SHY, NODE)]
    custody = ledger.open(account(ALICE, Chart.BANK), flags=None)
    bank = assets.set_custodian(BANK, COOP, tolerance=5)
    auditor = auth.grant_role(CAROL, AUDITOR)
    board = [auth.grant_role(who, "board") for who in (BOB, CAROL)]
    world = World((*founding(), program(*roles, *opened, custody, bank, auditor, *board)), FIRST_RELEASE)
    world.ok(*[world.cash_in(who, 10_000) for who in (ALICE, BOB, CLUB)])
    world.ok(world.tx(multisig.reveal(CLUB, tagged(TWO))))
    slow = world.tx(multisig.configure(CLUB, veto=True, needs_another=False, delay=2), actors=(CLUB,))
    world.ok(world.sign(slow.tx, (0, ALICE.key), (0, BOB.key)))
    world.ok(
        world.tx(propose(int(world.time)), actors=(ALICE,)),
        world.tx(propose(int(world.time)), actors=(ALICE,)),
    )
    approve = multisig.approve(BOB, pending=1, hash=crypto.sha256(PAY_OUT))
    world.ok(world.tx(approve, actors=(BOB,)))
    raw = encode((PINS, ((0, 0, 0, 1, 2, 3),)))
    failing = calls.sched.create(
        ALICE,
        raw,
        parameters=encode(()),
        due=int(world.time) + 1,
        unit=0,
        every=1,
        ends=0,
        catches_up=True,
        gas=1_000,
    )
    world.ok(world.tx(failing))
    for seconds in (1, 1, 2, 4, 8, 3_600, 6 * 3_600, 24 * 3_600):
        world.run(seconds=seconds)
    lost = recovery.attest(TILL, tagged(TWO), document=bytes(32))
    world.ok(world.tx(lost, actors=(BOB,)))
    convict_south(world)
    return world


def convict_south(world: World) -> None:
    row = StoredConviction("south", STRANGER.key, height=1, view=0, recorded=1, evidence=bytes(32), lifted=0)
    world.write({CONVICTIONS.key(STRANGER.key, 0, 1): encode(CONVICTIONS.write(row))})


PAY_OUT: Final = encode((PINS, (assets.transfer(CLUB, CAROL, COOP, amount=1, memo=None),)))


def propose(time: int) -> Value:
    return multisig.propose(ALICE, CLUB, PAY_OUT, expires=time + 20 * 86_400)


def _ledger_cases() -> list[Case]:
    alice, bob = account(ALICE, Chart.FREE_BALANCE), account(BOB, Chart.FREE_BALANCE)
    new = account(ALICE, 2030, 1)
    hold = ledger.hold(alice, bob, amount=10, at_most=0, closing=0, expires=0, code=1, ref=b"ref")
    programs = [
        (ledger.open(new, flags=None),),
        (ledger.leg(alice, bob, amount=10, at_most=0, code=1, ref=b"ref"),),
        (hold,),
        (hold, ledger.capture(hold=result_of(0), amount=None)),
        (hold, ledger.release(hold=result_of(0))),
        (ledger.freeze(alice, flags=4),),
        (ledger.unfreeze(alice, flags=4),),
        (ledger.open(new, flags=None), ledger.close(new)),
    ]
    return [gov(*program) for program in programs]


def _auth_cases() -> list[Case]:
    give = auth.grant_role(BOB, "board")
    return [
        gov(auth.open(STRANGER)),
        Case((auth.set_policy(ALICE, tagged(TWO)),)),
        Case((auth.rotate(ALICE, BOB.key),)),
        gov(give),
        gov(give, auth.revoke_role(BOB, "board")),
        gov(auth.set_fee(COOP, price=5)),
    ]


def _kernel_cases(time: int) -> list[Case]:
    pay = assets.transfer(ALICE, BOB, COOP, amount=5, memo=None, actor=(0, 1))
    job = (ALICE.address, encode((PINS, (pay,))), encode(()), time + 1_000, 3, 1, 0, True, 20_000)
    create = calls.sched.create(*job)
    terms: tuple[Value, ...] = ((assets.transfer.key,), ((COOP, 10, 10),), (), None, 0, (3, 1, 20_000), 0)
    grant = grants.create(ALICE, BOB, *[literal(t) for t in terms])
    fresh = SecretKey(sha256(b"gas consensus key"))
    proof = sign(fresh, compute_ready_digest(NODE.key, fresh.public_key))
    ready = registry.ready(
        NODE, NODE.key, fresh.public_key, proof, "north", "1.0", engines=3, synced_height=0
    )
    change = registry.propose(
        engine=1, consensus_keys=(0, fresh.public_key), seal_height=0, not_before=0, actor=1
    )
    back = registry.return_to_raft(consensus_keys=(0, fresh.public_key), seal_height=0, not_before=0, actor=1)
    both = (NODE.address, ALICE.address)
    pause = registry.pause(*assets.transfer.key, seconds=60)
    upgrade = registry.upgrade(assets.id, version=2, fingerprint=bytes(32), package="", first_height=0)
    installed = (NORTH.address, NORTH.key, assets.id, 2, bytes(32))
    return [
        Case((create,)),
        Case((create, calls.sched.cancel(ALICE, job=result_of(0)))),
        Case((calls.sched.retry(ALICE, job=1),)),
        Case((ready,), both),
        Case((ready, change), both),
        Case((ready, change, registry.cancel(actor=1)), both),
        Case((ready, back), both, engine=EngineKind.BFT),
        Case((ready, back, registry.cancel_return(actor=1)), both, engine=EngineKind.BFT),
        gov(registry.take_over(method=registry.propose.id)),
        Case((pause,)),
        Case((pause, registry.resume(*assets.transfer.key))),
        Case((registry.set_parameter("block_gas", value=20_000_000, from_height=0),)),
        Case((upgrade,)),
        Case((upgrade, registry.cancel_upgrade(assets.id))),
        Case(as_vote(registry.adopt(1_047, 1, bytes(32), type=3)), (), "gov", contracts=REGISTRY.at(NEWEST)),
        Case((registry.lift("south"),)),
        Case((upgrade, registry.installed(*installed, actor=1)), (ALICE.address, NORTH.address)),
        Case((grant,)),
        Case((grant, grants.revoke(ALICE, grant=result_of(0)))),
    ]


def _assets_cases(time: int) -> list[Case]:
    till = (TILL.address,)
    out = assets.cash_out(ALICE, TILL, COOP, amount=10, ref=b"gas")
    many = tagged(tuple((who.address, 5) for who in (BOB, CAROL) * 4))
    return [
        gov(assets.create("GAS", "Gas", decimals=2, kind=1, cap=1_000)),
        gov(assets.set_status(COOP, status=2)),
        gov(assets.set_cashier(BOB, COOP, float_limit=10, daily_limit=10, four_eyes_limit=10)),
        Case((assets.cash_in(TILL, BOB, COOP, amount=10, ref=b"gas"),), till),
        Case((out,)),
        Case((out, assets.confirm_cash(hold=result_of(0), actor=1)), (ALICE.address, TILL.address)),
        Case((assets.transfer(ALICE, BOB, COOP, amount=10, memo=None),)),
        Case((assets.transfer_many(ALICE, COOP, many),)),
        *_custody_cases(time),
    ]


def _custody_cases(time: int) -> list[Case]:
    bank, alice, bob, later = BANK.address, ALICE.address, BOB.address, time + 1_000
    hold = assets.escrow(alice, bob, COOP, amount=5, arbiter=CAROL, deadline=later, terms=bytes(32))
    attest = assets.attest(bank, COOP, amount=1_000, statement=bytes(32), as_of=1)
    freeze = assets.freeze(bob, COOP, document=bytes(32), until=later, actor=NONE)
    return [
        gov(assets.set_custodian(bob, COOP, tolerance=5)),
        Case((assets.settle(bank, TILL, COOP, amount=5, ref=b"gas"),), (bank,)),
        Case(
            (
                assets.settle(bank, TILL, COOP, amount=5, ref=b"gas"),
                assets.draw(TILL, bank, COOP, amount=5, ref=b"gas2", actor=1),
            ),
            (bank, TILL.address),
        ),
        Case((attest,), (bank,)),
        Case(
            (attest, assets.confirm_attestation(CAROL, bank, COOP, statement=bytes(32), actor=1)),
            (bank, CAROL.address),
        ),
        Case((hold,)),
        Case((hold, assets.release_escrow(alice, hold=result_of(0)))),
        Case((hold, assets.refund_escrow(bob, hold=result_of(0), actor=1)), (alice, bob)),
        gov(freeze),
        gov(freeze, assets.lift_freeze(bob, COOP)),
    ]


def _multisig_cases(time: int) -> list[Case]:
    digest = crypto.sha256(PAY_OUT)
    shy = tagged(HIDDEN)
    return [
        Case((propose(time),)),
        by(BOB, multisig.approve(BOB, pending=2, hash=digest)),
        by(BOB, multisig.revoke(BOB, pending=1)),
        by(CAROL, multisig.cancel(CAROL, pending=1)),
        by(CAROL, multisig.execute(CAROL, pending=1)),
        by(CLUB, multisig.configure(CLUB, veto=True, needs_another=True, delay=9)),
        Case((multisig.reveal(SHY, shy),)),
        Case(
            (multisig.set_rule(CLUB, *assets.transfer.key, tier=1, most=10, delay=60, policy=tagged(TWO)),),
            (CLUB.address,),
        ),
    ]


def _recovery_cases() -> list[Case]:
    alice, both = ALICE.address, (ALICE.address, BOB.address)
    policy = tagged(TWO)
    guard = recovery.set_guardian(alice, BOB, board=True)
    start = recovery.start(BOB, alice, policy, document=bytes(32), actor=1)
    attest = recovery.attest(alice, policy, document=bytes(32), actor=1)
    return [
        Case((guard,)),
        Case((guard, start), both),
        Case((attest,), both),
        Case((attest, recovery.confirm(alice, actor=2)), (*both, CAROL.address)),
        Case((attest, recovery.cancel(alice, alice)), both),
        Case((recovery.finish(TILL),), after=8 * 86_400),
    ]


def _documents_cases() -> list[Case]:
    owner = ALICE.address
    register = docs.register(owner, commitment=bytes(32), kind="bylaws", keep_until=0)
    return [
        Case((register,)),
        Case((register, docs.keep_longer(owner, document=result_of(0), keep_until=9))),
        Case((register, docs.erase(owner, document=result_of(0)))),
        Case((docs.set_view_key(owner, ALICE.key),)),
    ]


def make_cases(time: int) -> dict[tuple[int, int], Case]:
    """Return the case of each (contract, method) for a block of this time."""
    return index_by_method(
        *_kernel_cases(time),
        *_ledger_cases(),
        *_auth_cases(),
        *_assets_cases(time),
        *_multisig_cases(time),
        *_documents_cases(),
        *_recovery_cases(),
    )


def list_missing(cases: Collection[tuple[int, int]]) -> list[str]:
    """List the methods that have no case, those of later versions included."""
    methods = REGISTRY.at(NEWEST).methods
    return [
        f"{contract.name}.{method.name}" for key, (contract, method) in methods.items() if key not in cases
    ]


def prepare(case: Case, world: World) -> Prepared:
    """Return the arguments of `run_case`."""
    time = Seconds(world.time + case.after)
    environment = Environment(
        time,
        compute_day(time, 0),
        Height(world.height + 1),
        0,
        bytes(32),
        case.actors,
        case.system,
        epoch=replace(world.genesis.epoch, engine=case.engine),
        genesis_hash=world.genesis.compute_hash(),
    )
    return world.state, case.contracts, environment, ((), case.calls)


def run_case(
    state: MemoryState, contracts: Registry, environment: Environment, value: Value
) -> tuple[Outcome, int]:
    """Type and run a case and pack what it wrote; returns outcome and gas."""
    view = View(state)
    typed = parse_program(value, contracts, len(environment.actors))
    outcome = run_program(view, contracts, environment, typed)
    view.collect_writes()
    return outcome, view.gas_used


def keep_gas_case(world: World, case: Case) -> None:
    """Check that a case would succeed now, and keep it for `scripts/calibrate_gas`; the world stays as it is.

    Write its last call in place and by name, as in `by(ALICE, treasury.lapse(line=1))`: so it is found.
    """
    state, *rest = prepare(replace(case, contracts=world.running), world)
    outcome, _ = run_case(state, *rest)
    assert (outcome.code, outcome.reason) == (0, None)
    KEPT[case.calls[-1][:2]] = deepcopy(state), *rest
