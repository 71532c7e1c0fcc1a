"""multisig: a pending program runs once, when those whom the policy names have approved those very bytes."""

from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from protocol import crypto
from protocol.chain.receipt import Receipt
from protocol.codec import Value, encode
from protocol.contracts.multisig import methods
from protocol.contracts.multisig.errors import MultisigError
from protocol.contracts.multisig.queries import query_settings
from protocol.contracts.multisig.records import PendingState, Settings
from protocol.contracts.policies import compute_address
from protocol.errors import Code, Rejected
from protocol.params import (
    PENDING_APPROVALS_MAX,
    PENDING_DELAY_SECONDS_MAX,
    PENDING_SECONDS_MAX,
    POLICY_LEAVES_MAX,
    PROGRAM_NESTING_MAX,
)
from protocol.transition import simulate
from protocol.types import Address, PublicKey
from tests.protocol import calls
from tests.protocol.calls import Call, assets, auth
from tests.protocol.ledger_world import (
    ALICE,
    BOB,
    CAROL,
    COOP,
    NONE,
    STRANGER,
    TILL,
    Person,
    World,
    founding,
    person,
    program,
)

TWO_OF_THREE: Value = (2, ((0, ALICE.key, 1), (0, BOB.key, 1), (0, CAROL.key, 1)))
CLUB = Person(PublicKey(b""), compute_address(TWO_OF_THREE))
PINS: Value = ((assets.id, 1),)
HOUR = 3_600


def tagged(policy: Value) -> Value:
    """Return a policy as an argument."""
    if type(policy) is not tuple:
        return policy
    return (0, *[tagged(item) for item in policy])


def world_of(*accounts: Value, more: tuple[Value, ...] = ()) -> World:
    """Found a world with accounts of these policies, revealed, with 1,000 each."""
    addresses = [compute_address(policy) for policy in accounts]
    opened = program(*[auth.open(a, actor=NONE) for a in (*addresses, STRANGER.address)])
    world = World((*founding(), opened, *more))
    for policy, address in zip(accounts, addresses, strict=True):
        world.ok(world.tx(calls.multisig.reveal(address, tagged(policy))))
        world.ok(world.cash_in(Person(PublicKey(b""), address), 1_000))
    return world


def club_world() -> World:
    return world_of(TWO_OF_THREE)


def stored(*calls: Value, pins: Value = PINS) -> bytes:
    return encode((pins, calls))


def pay(amount: int = 100, to: Person = CAROL, source: Address = CLUB.address) -> Value:
    return assets.transfer(source, to.address, COOP, amount, memo=None)


PAY = stored(pay())


def propose(
    world: World, raw: bytes = PAY, by: Person = ALICE, account: Address = CLUB.address, lasts: int = HOUR
) -> Any:
    return world.tx(calls.multisig.propose(by, account, raw, expires=world.time + lasts), actors=(by,))


def approve(world: World, by: Person, number: int = 1, raw: bytes = PAY) -> Any:
    return world.tx(calls.multisig.approve(by, number, crypto.sha256(raw)), actors=(by,))


def simple(world: World, method: Call, by: Person, number: int = 1) -> Any:
    return world.tx(method(by, number), actors=(by,))


def configure(world: World, veto: bool = False, needs_another: bool = False, delay: int = 0) -> None:
    tx = world.tx(calls.multisig.configure(CLUB, veto, needs_another, delay), actors=(CLUB,))
    world.ok(world.sign(tx.tx, (0, ALICE.key), (0, BOB.key)))


def result(receipts: tuple[Receipt, ...]) -> Value:
    (receipt,) = receipts
    return receipt.results[0]


def balance(world: World, address: Address) -> int:
    answer = world.ask("assets", "balance", address, COOP)
    assert type(answer.posted) is int
    return answer.posted


def state_of(world: World, number: int = 1) -> Value:
    answer = world.ask("multisig", "pending", number)
    return answer.state


# --- the usual way


def test_the_last_approval_runs_it() -> None:
    world = club_world()
    assert result(world.ok(propose(world))) == (1, PendingState.OPEN, 0)
    assert world.ask("multisig", "open", CLUB.address) == (1,)
    assert world.ask("multisig", "program", 1) == PAY
    (receipt,) = world.ok(approve(world, BOB))
    assert receipt.results == ((PendingState.EXECUTED, 0),)
    events = {(c.id, e.id): f"{c.name}.{e.name}" for c in world.running.contracts for e in c.events}
    names = [events[e.contract, e.event] for e in receipt.events]
    assert names == ["multisig.approved", "multisig.met", "assets.transferred", "multisig.closed"]
    assert (balance(world, CLUB.address), balance(world, CAROL.address)) == (900, 100)
    assert world.ask("multisig", "open", CLUB.address) == ()
    assert world.ask("multisig", "program", 1) is None
    for tx in (
        approve(world, CAROL),
        simple(world, calls.multisig.execute, ALICE),
        simple(world, calls.multisig.revoke, ALICE),
        simple(world, calls.multisig.cancel, ALICE),
    ):
        assert world.failed(tx).code == MultisigError.NOT_OPEN
    assert balance(world, CLUB.address) == 900


def test_one_signature_can_be_enough() -> None:
    one = (1, ((0, ALICE.key, 1), (0, BOB.key, 1)))
    world = world_of(one)
    address = compute_address(one)
    raw = stored(pay(source=address))
    assert result(world.ok(propose(world, raw, account=address))) == (1, PendingState.EXECUTED, 0)
    assert balance(world, CAROL.address) == 100


def test_accounts_and_roles_sign_too() -> None:
    body: Value = (2, ((1, BOB.address, 1), (2, "board", 1)))
    address = compute_address(body)
    world = world_of(body, more=(program(auth.grant_role(CAROL, "board")),))
    raw = stored(pay(source=address))
    assert world.failed(propose(world, raw, by=ALICE, account=address)).code == MultisigError.NOT_SIGNER
    world.ok(propose(world, raw, by=BOB, account=address))
    assert result(world.ok(approve(world, CAROL, raw=raw))) == (PendingState.EXECUTED, 0)


def test_trees_inside_count_as_one() -> None:
    inner: Value = (3, 2, ((0, BOB.key, 1), (0, CAROL.key, 1)), 1)
    body: Value = (2, ((0, ALICE.key, 1), inner))
    address = compute_address(body)
    world = world_of(body)
    raw = stored(pay(source=address))
    world.ok(propose(world, raw, account=address))
    assert result(world.ok(approve(world, CAROL, raw=raw))) == (PendingState.OPEN, 0)
    assert result(world.ok(approve(world, BOB, raw=raw))) == (PendingState.EXECUTED, 0)


def test_simulation_is_execution() -> None:
    world = club_world()
    world.ok(propose(world))
    tx = approve(world, BOB)
    expected = simulate(world.state, world.rules, world.next_context(), tx)
    assert world.run(tx).receipts == (expected,)


# --- who and what


def test_strangers_sign_nothing() -> None:
    world = club_world()
    assert world.failed(propose(world, by=STRANGER)).code == MultisigError.NOT_SIGNER
    world.ok(propose(world))
    assert world.failed(approve(world, STRANGER)).code == MultisigError.NOT_SIGNER
    assert world.failed(simple(world, calls.multisig.execute, STRANGER)).code == MultisigError.NOT_SIGNER
    call = calls.multisig.approve(BOB, pending=1, hash=crypto.sha256(PAY))
    assert world.failed(world.tx(call, actors=(CAROL,))).code == Code.POLICY_UNMET


def test_an_approval_is_bound_to_the_bytes() -> None:
    world = club_world()
    world.ok(propose(world))
    assert world.failed(approve(world, BOB, raw=stored(pay(101)))).code == MultisigError.OTHER_PROGRAM


def test_nobody_counts_twice() -> None:
    world = club_world()
    world.ok(propose(world))
    assert world.failed(approve(world, ALICE)).code == MultisigError.APPROVED_ALREADY


def test_approvals_are_not_given_by_grant() -> None:
    world = club_world()
    methods: Value = (0, *[(0, calls.multisig.id, n) for n in range(1, 7)])
    terms = (ALICE.address, STRANGER.address, methods, (0,), (0,), None, 0, (0, 0, 1, 0), 0)
    world.ok(world.tx((6, 1, 0, terms)), propose(world, by=BOB))
    digest = crypto.sha256(PAY)
    for call, code in (
        (
            calls.multisig.propose(ALICE, CLUB, PAY, expires=world.time + 9, actor=(0, 1)),
            MultisigError.NOT_SIGNER,
        ),
        (calls.multisig.approve(ALICE, pending=1, hash=digest, actor=(0, 1)), MultisigError.NOT_SIGNER),
        (calls.multisig.revoke(ALICE, pending=1, actor=(0, 1)), MultisigError.NOT_APPROVED),
        (calls.multisig.cancel(ALICE, pending=1, actor=(0, 1)), MultisigError.NOT_SIGNER),
        (
            calls.multisig.configure(ALICE, veto=True, needs_another=True, delay=0, actor=(0, 1)),
            MultisigError.NOT_SIGNER,
        ),
    ):
        assert world.failed(world.tx(call, actors=(STRANGER,))).code == code


def test_what_is_not_there() -> None:
    world = club_world()
    for tx in (approve(world, BOB, 9), simple(world, calls.multisig.revoke, BOB, 9)):
        assert world.failed(tx).code == MultisigError.NO_PENDING
    assert world.failed(propose(world, account=TILL.address)).code == MultisigError.POLICY_UNKNOWN
    assert world.failed(propose(world, account=person("nobody").address)).code == Code.NO_ACCOUNT
    assert world.ask("multisig", "pending", 9) is None


def test_programs_that_are_refused_at_once() -> None:
    world = club_world()
    for raw, code in (
        (stored(pay(), pins=()), Code.VERSION_PIN),
        (stored((*assets.transfer.key, 0, ())), Code.TYPE),
        (stored((*assets.transfer.key, 1, ())), Code.TYPE),
        (stored(pay((2, 0))), MultisigError.TERMS),  # type: ignore[arg-type]
        (b"\xc1", Code.MALFORMED),
    ):
        receipt = world.failed(propose(world, raw))
        assert receipt.code in (code, Code.MALFORMED)


def test_time_to_expire_at_the_limit_and_one_beyond() -> None:
    world = club_world()
    for lasts, is_fine in (
        (0, False),
        (1, True),
        (PENDING_SECONDS_MAX, True),
        (PENDING_SECONDS_MAX + 1, False),
    ):
        (receipt,) = world.run(propose(world, lasts=lasts)).receipts
        assert receipt.code == (Code.OK if is_fine else MultisigError.TERMS)


# --- ends


def test_revoked_approvals_do_not_count() -> None:
    world = club_world()
    world.ok(propose(world))
    assert world.failed(simple(world, calls.multisig.revoke, BOB)).code == MultisigError.NOT_APPROVED
    assert result(world.ok(simple(world, calls.multisig.revoke, ALICE))) == (PendingState.OPEN, 0)
    assert result(world.ok(approve(world, BOB))) == (PendingState.OPEN, 0)
    assert result(world.ok(approve(world, ALICE))) == (PendingState.EXECUTED, 0)


def test_expiry_at_the_limit_and_one_beyond() -> None:
    for seconds, state in ((9, PendingState.EXECUTED), (10, PendingState.EXPIRED)):
        world = club_world()
        world.ok(propose(world, lasts=9))
        tx = approve(world, BOB)
        assert result(world.ok(tx, seconds=seconds)) == (state, 0)
        assert state_of(world) == state
        assert world.ask("multisig", "program", 1) is None


@pytest.mark.parametrize(
    "method", [calls.multisig.approve, calls.multisig.revoke, calls.multisig.cancel, calls.multisig.execute]
)
def test_a_change_of_policy_makes_it_void(method: Call) -> None:
    world = club_world()
    world.ok(propose(world))
    change = world.tx(auth.set_policy(CLUB, tagged(TWO_OF_THREE)), actors=(CLUB,))
    world.ok(world.sign(change.tx, (0, BOB.key), (0, CAROL.key)))
    tx = approve(world, BOB) if method == calls.multisig.approve else simple(world, method, ALICE)
    assert result(world.ok(tx)) == (PendingState.VOID, 0)
    assert state_of(world) == PendingState.VOID and balance(world, CLUB.address) == 1_000


def test_cancelling() -> None:
    world = club_world()
    world.ok(propose(world), propose(world), propose(world))
    assert world.failed(simple(world, calls.multisig.cancel, BOB)).code == MultisigError.NOT_SIGNER
    assert result(world.ok(simple(world, calls.multisig.cancel, ALICE))) == (PendingState.CANCELLED, 0)
    own = world.tx(calls.multisig.cancel(CLUB, pending=2), actors=(CLUB,))
    assert result(world.ok(world.sign(own.tx, (0, BOB.key), (0, CAROL.key)))) == (PendingState.CANCELLED, 0)
    configure(world, veto=True)
    assert world.failed(simple(world, calls.multisig.cancel, STRANGER, 3)).code == MultisigError.NOT_SIGNER
    assert result(world.ok(simple(world, calls.multisig.cancel, CAROL, 3))) == (PendingState.CANCELLED, 0)


# --- settings


def test_the_author_alone_is_not_enough_where_the_account_says_so() -> None:
    one = (1, ((0, ALICE.key, 1), (0, BOB.key, 1)))
    address = compute_address(one)
    world = world_of(one)
    tx = world.tx(
        calls.multisig.configure(address, veto=False, needs_another=True, delay=0),
        actors=(Person(PublicKey(b""), address),),
    )
    world.ok(world.sign(tx.tx, (0, BOB.key)))
    raw = stored(pay(source=address))
    assert result(world.ok(propose(world, raw, account=address))) == (1, PendingState.OPEN, 0)
    assert world.failed(simple(world, calls.multisig.execute, ALICE)).code == MultisigError.NOT_READY
    assert result(world.ok(approve(world, BOB, raw=raw))) == (PendingState.EXECUTED, 0)


def test_the_delay_at_the_limit_and_one_below() -> None:
    world = club_world()
    configure(world, delay=100)
    assert world.read(query_settings.question(CLUB.address)) == Settings(
        veto=False, needs_another=False, delay=100
    )
    world.ok(propose(world))
    assert result(world.ok(approve(world, BOB))) == (PendingState.OPEN, 0)
    early = world.failed(simple(world, calls.multisig.execute, CAROL), seconds=99)
    assert early.code == MultisigError.NOT_READY
    assert result(world.ok(simple(world, calls.multisig.execute, CAROL))) == (PendingState.EXECUTED, 0)


def test_an_approval_taken_back_starts_the_delay_again() -> None:
    world = club_world()
    configure(world, delay=100)
    world.ok(propose(world))
    world.ok(approve(world, BOB))
    world.ok(simple(world, calls.multisig.revoke, BOB), seconds=90)
    world.ok(approve(world, CAROL))
    assert (
        world.failed(simple(world, calls.multisig.execute, CAROL), seconds=20).code == MultisigError.NOT_READY
    )


def test_settings_need_the_account_and_stay_in_bounds() -> None:
    world = club_world()
    call = calls.multisig.configure(CLUB, veto=True, needs_another=True, delay=0)
    assert world.failed(world.tx(call)).code == Code.POLICY_UNMET
    configure(world, delay=PENDING_DELAY_SECONDS_MAX)
    with pytest.raises(Rejected):
        configure(world, delay=PENDING_DELAY_SECONDS_MAX + 1)


def test_only_the_policy_of_the_address_is_revealed() -> None:
    world = World((*founding(), program(auth.open(CLUB, actor=NONE))))
    other: Value = (1, ((0, ALICE.key, 1), (0, BOB.key, 1)))
    broken: Value = (9, ((0, ALICE.key, 1),))
    assert world.failed(world.tx(calls.multisig.reveal(CLUB, tagged(other)))).code == Code.POLICY_UNMET
    assert world.failed(world.tx(calls.multisig.reveal(CLUB, tagged(broken)))).code == Code.MALFORMED
    nobody = compute_address(other)
    assert world.failed(world.tx(calls.multisig.reveal(nobody, tagged(other)))).code == Code.NO_ACCOUNT
    world.ok(world.tx(calls.multisig.reveal(CLUB, tagged(TWO_OF_THREE))))
    answer = world.ask("auth", "account", CLUB.address)
    assert answer.policy == TWO_OF_THREE


# --- runs that fail, runs inside runs


def test_a_failed_run_leaves_no_trace_and_can_be_tried_again() -> None:
    world = club_world()
    raw = stored(pay(600), pay(600))
    world.ok(propose(world, raw))
    (receipt,) = world.ok(approve(world, BOB, raw=raw))
    assert receipt.results == ((PendingState.OPEN, int(Code.FUNDS)),)
    assert methods.RunFailed.find_all(receipt.events[-1:]) == [
        methods.RunFailed(pending=1, account=CLUB.address, code=51, failed_instruction=1)
    ]
    assert not any(e.contract == assets.id for e in receipt.events)
    assert (balance(world, CLUB.address), state_of(world)) == (1_000, PendingState.OPEN)
    world.ok(world.cash_in(CLUB, 500))
    assert result(world.ok(simple(world, calls.multisig.execute, CAROL))) == (PendingState.EXECUTED, 0)
    assert balance(world, CLUB.address) == 300


def test_a_run_without_gas_takes_the_approval_back_too() -> None:
    world = club_world()
    world.ok(propose(world))
    call = calls.multisig.approve(BOB, pending=1, hash=crypto.sha256(PAY))
    used = simulate(world.state, world.rules, world.next_context(), world.tx(call, actors=(BOB,))).gas
    receipt = world.failed(world.tx(call, actors=(BOB,), gas=used - 200))
    assert receipt.code == Code.GAS
    pending = world.ask("multisig", "pending", 1)
    assert pending.approvals == (ALICE.address,)
    world.ok(world.tx(call, actors=(BOB,), gas=used))


def nested_world(levels: int) -> tuple[World, list[Address]]:
    """Found accounts each of which is the only signer of the next; the first is signed by Alice alone."""
    chain: list[Value] = [(1, ((0, ALICE.key, 1), (0, BOB.key, 1)))]
    for _ in range(levels - 1):
        chain.append((1, ((1, compute_address(chain[-1]), 1),)))
    return world_of(*chain), [compute_address(policy) for policy in chain]


@pytest.mark.parametrize("levels", [1, PROGRAM_NESTING_MAX, PROGRAM_NESTING_MAX + 1])
def test_nesting_at_the_limit_and_one_beyond(levels: int) -> None:
    world, addresses = nested_world(levels)
    raw, signer = stored(pay(source=addresses[-1])), addresses[-1]
    for below in reversed(addresses[:-1]):
        call = calls.multisig.propose(below, signer, raw, expires=world.time + HOUR)
        raw, signer = stored(call, pins=((calls.multisig.id, 1),)), below
    (receipt,) = world.run(propose(world, raw, account=signer)).receipts
    paid = balance(world, CAROL.address)
    if levels > PROGRAM_NESTING_MAX:
        assert receipt.is_ok and paid == 0
        assert Code.LIMIT in [failed.code for failed in methods.RunFailed.find_all(receipt.events)]
    else:
        assert receipt.results == ((1, PendingState.EXECUTED, 0),) and paid == 100


def test_a_program_that_approves_itself_runs_once() -> None:
    both: Value = (2, ((0, ALICE.key, 1), (0, BOB.key, 1)))
    address = compute_address(both)
    world = world_of(both)
    again = calls.multisig.execute(address, pending=1)
    raw = stored(pay(source=address), again, pins=((assets.id, 1), (calls.multisig.id, 1)))
    world.ok(propose(world, raw, account=address))
    assert result(world.ok(approve(world, BOB, raw=raw))) == (PendingState.OPEN, MultisigError.NOT_OPEN)
    assert balance(world, CAROL.address) == 0


def test_approvals_at_the_limit_and_one_beyond(monkeypatch: pytest.MonkeyPatch) -> None:
    assert PENDING_APPROVALS_MAX == 2 * POLICY_LEAVES_MAX
    monkeypatch.setattr(methods, "PENDING_APPROVALS_MAX", 2)
    body: Value = (3, ((0, ALICE.key, 1), (0, BOB.key, 1), (0, CAROL.key, 1)))
    address = compute_address(body)
    world = world_of(body)
    raw = stored(pay(source=address))
    world.ok(propose(world, raw, account=address))
    world.ok(approve(world, BOB, raw=raw))
    assert world.failed(approve(world, CAROL, raw=raw)).code == Code.LIMIT


# --- whatever is tried

people = st.sampled_from([ALICE, BOB, CAROL, STRANGER])
steps = st.lists(
    st.tuples(
        st.sampled_from(
            [
                calls.multisig.propose,
                calls.multisig.approve,
                calls.multisig.approve,
                calls.multisig.approve,
                calls.multisig.revoke,
                calls.multisig.cancel,
                calls.multisig.execute,
            ]
        ),
        people,
        st.integers(1, 2),
    ),
    max_size=12,
)


@settings(max_examples=40)
@given(steps, st.sampled_from([0, 30]), st.booleans())
def test_a_program_runs_at_most_once_and_never_without_two_signers(
    history: list[tuple[Call, Person, int]], delay: int, veto: bool
) -> None:
    world = club_world()
    configure(world, veto=veto, delay=delay)
    signed: dict[int, set[Address]] = {}
    proposed = 0
    for method, who, number in history:
        if method == calls.multisig.propose:
            tx = propose(world, by=who)
        else:
            tx = (
                approve(world, who, number)
                if method == calls.multisig.approve
                else simple(world, method, who, number)
            )
        expected = simulate(world.state, world.rules, world.next_context(7), tx)
        before = balance(world, CLUB.address)
        (receipt,) = world.run(tx, seconds=7).receipts
        assert receipt == expected
        if receipt.is_ok and method == calls.multisig.propose:
            proposed += 1
            signed[proposed] = {who.address}
        elif receipt.is_ok and method == calls.multisig.approve:
            signed[number].add(who.address)
        elif receipt.is_ok and method == calls.multisig.revoke:
            signed[number].discard(who.address)
        spent = before - balance(world, CLUB.address)
        assert spent in (0, 100)
        if spent:
            assert method in (calls.multisig.approve, calls.multisig.execute) and len(signed[number]) >= 2
            assert STRANGER.address not in signed[number]
    executed = [n for n in range(1, proposed + 1) if state_of(world, n) == PendingState.EXECUTED]
    assert balance(world, CLUB.address) == 1_000 - 100 * len(executed)


# --- rules for a method

ALL_THREE: Value = (3, ((0, ALICE.key, 1), (0, BOB.key, 1), (0, CAROL.key, 1)))
STRICT = compute_address(ALL_THREE)
ANY: Value = (1, ((0, ALICE.key, 1), (0, BOB.key, 1), (0, CAROL.key, 1)))
DAY = 24 * HOUR


def set_rule(world: World, tier: int, most: int, delay: int, policy: Value) -> Any:
    call = calls.multisig.set_rule(
        STRICT, *assets.transfer.key, tier=tier, most=most, delay=delay, policy=tagged(policy)
    )
    tx = world.tx(call, actors=(Person(PublicKey(b""), STRICT),), gas=200_000)
    return world.sign(tx.tx, (0, ALICE.key), (0, BOB.key), (0, CAROL.key))


def strict_world() -> World:
    """All three for everything; one up to 10, two and a day up to 100, of what `assets.transfer` moves."""
    world = world_of(ALL_THREE)
    world.ok(set_rule(world, 1, 10, 0, ANY))
    world.ok(set_rule(world, 2, 100, DAY, TWO_OF_THREE))
    return world


def spend(*amounts: int) -> bytes:
    return stored(*[pay(amount, STRANGER, STRICT) for amount in amounts])


@pytest.mark.parametrize(
    ("amounts", "state"),
    [
        ((10,), PendingState.EXECUTED),
        ((4, 6), PendingState.EXECUTED),
        ((11,), PendingState.OPEN),
        ((5, 6), PendingState.OPEN),
    ],
)
def test_a_small_amount_needs_one_signer(amounts: tuple[int, ...], state: int) -> None:
    world = strict_world()
    assert result(world.ok(propose(world, spend(*amounts), account=STRICT))) == (1, state, 0)
    assert (
        balance(world, STRANGER.address)
        if state == PendingState.EXECUTED
        else state_of(world) == PendingState.OPEN
    )


def test_a_larger_one_needs_two_and_a_day() -> None:
    world = strict_world()
    raw = spend(100)
    world.ok(propose(world, raw, account=STRICT, lasts=3 * DAY))
    assert result(world.ok(approve(world, BOB, raw=raw))) == (PendingState.OPEN, 0)
    world.run(seconds=DAY - 2)
    assert world.failed(simple(world, calls.multisig.execute, ALICE)).code == MultisigError.NOT_READY
    assert result(world.ok(simple(world, calls.multisig.execute, ALICE))) == (PendingState.EXECUTED, 0)


@pytest.mark.parametrize(
    "raw",
    [
        spend(101),
        stored(
            pay(1, STRANGER, STRICT), assets.transfer_many(STRICT, COOP, payments=(0, (0, BOB.address, 1)))
        ),
    ],
)
def test_beyond_every_tier_and_with_other_calls_the_own_policy_counts(raw: bytes) -> None:
    world = strict_world()
    world.ok(propose(world, raw, account=STRICT))
    assert result(world.ok(approve(world, BOB, raw=raw))) == (PendingState.OPEN, 0)
    assert result(world.ok(approve(world, CAROL, raw=raw))) == (PendingState.EXECUTED, 0)


def test_another_rule_voids_what_is_open_and_only_the_own_policy_sets_one() -> None:
    world = strict_world()
    raw = spend(100)
    world.ok(propose(world, raw, account=STRICT))
    world.ok(set_rule(world, 2, 100, 0, ANY))
    assert result(world.ok(approve(world, BOB, raw=raw))) == (PendingState.VOID, 0)
    rules = world.ask("multisig", "rules", STRICT, *assets.transfer.key)
    assert rules == ((1, 10, 0, ANY), (2, 100, 0, ANY))
    world.ok(set_rule(world, 1, 0, 0, None))
    assert result(world.ok(propose(world, spend(100), account=STRICT))) == (2, PendingState.EXECUTED, 0)
    lone = world.tx(
        calls.multisig.set_rule(STRICT, *assets.transfer.key, tier=1, most=999, delay=0, policy=tagged(ANY))
    )
    assert world.failed(lone).code == Code.POLICY_UNMET
    unmet: Value = (9, ((0, ALICE.key, 1),))
    assert world.failed(set_rule(world, 1, 9, 0, unmet)).code == Code.MALFORMED
