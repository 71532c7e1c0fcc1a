"""assets beyond cash and transfers: custodians and their attestations, escrow, orders of freezing."""

import pytest

from protocol.codec import Value
from protocol.contracts.assets import records as assets
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import AssetStatus
from protocol.contracts.ledger.accounts import (
    COMPLIANCE,
    FROZEN_BY_ORDER,
    FROZEN_OUT,
    account_key,
    get_account,
)
from protocol.errors import Code
from protocol.params import HOLD_SECONDS_MAX
from protocol.vm.view import View
from tests.protocol import calls
from tests.protocol.calls import auth, ledger
from tests.protocol.contracts.coop_world import Coop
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

BANK, OTHER_BANK, AUDITOR, OFFICER = (person(name) for name in ("bank", "other bank", "auditor", "officer"))
PAPER, PAPER2 = bytes(32), bytes(range(32))
DAY = 86_400


@pytest.fixture
def world() -> World:
    made = World(
        (
            *founding(),
            program(
                calls.assets.set_custodian(BANK, COOP, tolerance=10),
                auth.grant_role(AUDITOR, assets.AUDITOR),
                auth.grant_role(OFFICER, COMPLIANCE),
                auth.open(AUDITOR, actor=NONE),
                auth.open(OFFICER, actor=NONE),
            ),
        )
    )
    made.ok(made.cash_in(ALICE, 1_000))
    return made


def refused(world: World, who: Person, code: int, call: Value, rule: str = "") -> None:
    receipt = world.failed(world.tx(call, actors=(who,)))
    assert receipt.code == code
    assert not rule or (receipt.reason is not None and receipt.reason.rule == rule)


def done(world: World, who: Person, call: Value, seconds: int = 1) -> Value:
    (receipt,) = world.ok(world.tx(call, actors=(who,)), seconds=seconds)
    return receipt.results[0]


def status(world: World) -> Value:
    row = world.ask("assets", "asset", COOP)
    return row.status


def balance(world: World, who: Person) -> Value:
    row = world.ask("assets", "balance", who.address, COOP)
    return (row.posted, row.available)


def settle(world: World, amount: int = 600, ref: bytes = b"s1") -> None:
    assert done(world, BANK, calls.assets.settle(BANK, TILL, COOP, amount, ref)) == amount


# --- custody


def test_cash_goes_to_the_custodian_and_comes_back(world: World) -> None:
    settle(world)
    (bank,) = world.ask("assets", "custodians", COOP)
    assert (bank.tolerance, bank.books) == (10, 600)
    assert done(world, TILL, calls.assets.draw(TILL, BANK, COOP, amount=100, ref=b"d1")) == 100
    cashier = world.ask("assets", "cashier", TILL.address, COOP)
    assert cashier.float == 500
    assert world.ask("assets", "custodians", COOP)[0].books == 500


def test_a_custodian_cannot_receive_what_no_cashier_has(world: World) -> None:
    refused(world, BANK, Code.EXCEEDS_DEBITS, calls.assets.settle(BANK, TILL, COOP, amount=1_001, ref=b"s"))
    refused(world, TILL, Code.EXCEEDS_DEBITS, calls.assets.draw(TILL, BANK, COOP, amount=1, ref=b"d"))


def test_a_reference_counts_once_and_only_custodians_receive(world: World) -> None:
    settle(world)
    refused(world, BANK, AssetsError.REF_USED, calls.assets.settle(BANK, TILL, COOP, amount=1, ref=b"s1"))
    refused(world, BOB, AssetsError.NO_CUSTODIAN, calls.assets.settle(BOB, TILL, COOP, amount=1, ref=b"s2"))


def test_an_asset_has_so_many_custodians_and_not_one_more() -> None:
    appointed = [
        program(calls.assets.set_custodian(person(f"bank {n}").address, COOP, tolerance=0))
        for n in range(assets.CUSTODIANS_MAX)
    ]
    World((*founding(), *appointed))
    with pytest.raises(Exception, match="LIMIT"):
        World((*founding(), *appointed, program(calls.assets.set_custodian(BANK, COOP, tolerance=0))))


def test_a_short_attestation_stops_issuing_at_once_and_nothing_else(world: World) -> None:
    settle(world)
    now = world.time
    assert (
        done(world, BANK, calls.assets.attest(BANK, COOP, amount=590, statement=PAPER, as_of=now - 1)) is True
    )
    assert status(world) == AssetStatus.ACTIVE
    assert (
        done(world, BANK, calls.assets.attest(BANK, COOP, amount=589, statement=PAPER2, as_of=now)) is False
    )
    assert status(world) == AssetStatus.NOTHING_COMES_IN
    receipt = world.failed(world.cash_in(BOB, 5))
    assert receipt.code == AssetsError.MINTING_PAUSED
    world.ok(world.pay(ALICE, BOB, 5))
    assert done(world, ALICE, calls.assets.cash_out(ALICE, TILL, COOP, amount=5, ref=b"out"))


def test_issuing_goes_on_when_an_auditor_has_seen_enough(world: World) -> None:
    settle(world)
    done(world, BANK, calls.assets.attest(BANK, COOP, amount=0, statement=PAPER, as_of=world.time))
    confirm = (AUDITOR.address, BANK.address, COOP)
    assert done(world, AUDITOR, calls.assets.confirm_attestation(*confirm, PAPER)) is False
    refused(world, AUDITOR, AssetsError.NO_ATTESTATION, calls.assets.confirm_attestation(*confirm, PAPER))
    assert (
        done(world, BANK, calls.assets.attest(BANK, COOP, amount=600, statement=PAPER2, as_of=world.time))
        is True
    )
    assert status(world) == AssetStatus.NOTHING_COMES_IN
    refused(world, BOB, Code.ROLE, calls.assets.confirm_attestation(BOB, BANK, COOP, PAPER2))
    refused(world, AUDITOR, AssetsError.NO_ATTESTATION, calls.assets.confirm_attestation(*confirm, PAPER))
    assert done(world, AUDITOR, calls.assets.confirm_attestation(*confirm, PAPER2)) is True
    assert status(world) == AssetStatus.ACTIVE


def test_one_short_custodian_is_enough_to_stop() -> None:
    both = [calls.assets.set_custodian(bank.address, COOP, tolerance=0) for bank in (BANK, OTHER_BANK)]
    auditor = [auth.grant_role(AUDITOR, assets.AUDITOR), auth.open(AUDITOR, actor=NONE)]
    world = World((*founding(), program(*both, *auditor)))
    world.ok(world.cash_in(ALICE, 1_000))
    for n, bank in enumerate((BANK, OTHER_BANK)):
        assert done(world, bank, calls.assets.settle(bank.address, TILL, COOP, amount=100, ref=b"s%d" % n))
        assert (
            done(
                world,
                bank,
                calls.assets.attest(bank.address, COOP, amount=99, statement=PAPER, as_of=world.time),
            )
            is False
        )
        assert (
            done(
                world,
                bank,
                calls.assets.attest(bank.address, COOP, amount=100, statement=PAPER2, as_of=world.time),
            )
            is True
        )
    for bank, may_issue in ((BANK, False), (OTHER_BANK, True)):
        assert (
            done(world, AUDITOR, calls.assets.confirm_attestation(AUDITOR, bank.address, COOP, PAPER2))
            is may_issue
        )


def test_a_pause_by_the_members_outlasts_any_attestation() -> None:
    auditor = [auth.grant_role(AUDITOR, assets.AUDITOR), auth.open(AUDITOR, actor=NONE)]
    paused = program(
        calls.assets.set_custodian(BANK, COOP, tolerance=0), *auditor, calls.assets.set_status(COOP, status=2)
    )
    world = World((*founding(), paused))
    assert (
        done(world, BANK, calls.assets.attest(BANK, COOP, amount=0, statement=PAPER, as_of=world.time))
        is True
    )
    assert done(world, AUDITOR, calls.assets.confirm_attestation(AUDITOR, BANK, COOP, PAPER)) is False
    assert status(world) == AssetStatus.PAUSED


def test_a_statement_is_newer_than_the_last_and_not_of_the_future(world: World) -> None:
    now = world.time
    refused(
        world,
        BANK,
        AssetsError.NOT_NEWER,
        calls.assets.attest(BANK, COOP, amount=0, statement=PAPER, as_of=now + 1),
    )
    assert (
        done(world, BANK, calls.assets.attest(BANK, COOP, amount=0, statement=PAPER, as_of=now + 1)) is True
    )
    refused(
        world,
        BANK,
        AssetsError.NOT_NEWER,
        calls.assets.attest(BANK, COOP, amount=0, statement=PAPER, as_of=now + 1),
    )


def test_nobody_confirms_his_own_attestation() -> None:
    roles = program(
        calls.assets.set_custodian(BANK, COOP, tolerance=0), auth.grant_role(BANK, assets.AUDITOR)
    )
    world = World((*founding(), roles))
    done(world, BANK, calls.assets.attest(BANK, COOP, amount=0, statement=PAPER, as_of=world.time))
    refused(world, BANK, AssetsError.NOT_PARTY, calls.assets.confirm_attestation(BANK, BANK, COOP, PAPER))


# --- escrow


def escrow(world: World, amount: int = 100, seconds: int = 50) -> Value:
    terms = (ALICE.address, BOB.address, COOP, amount, CAROL.address, world.time + seconds, PAPER)
    return done(world, ALICE, calls.assets.escrow(*terms))


def test_payer_or_arbiter_releases(world: World) -> None:
    for who in (ALICE, CAROL):
        number = escrow(world)
        refused(world, BOB, AssetsError.NOT_PARTY, calls.assets.release_escrow(BOB, number))
        assert done(world, who, calls.assets.release_escrow(who, number)) == 100
    assert balance(world, BOB) == (200, 200) and balance(world, ALICE) == (800, 800)


def test_payee_or_arbiter_gives_back(world: World) -> None:
    for who in (BOB, CAROL):
        number = escrow(world)
        assert balance(world, ALICE) == (1_000, 900)
        refused(world, ALICE, AssetsError.NOT_PARTY, calls.assets.refund_escrow(ALICE, number))
        assert done(world, who, calls.assets.refund_escrow(who, number)) == 100
    assert balance(world, ALICE) == (1_000, 1_000)


def test_the_deadline_gives_back_by_itself(world: World) -> None:
    number = escrow(world, seconds=3)
    world.run(seconds=3)
    assert balance(world, ALICE) == (1_000, 1_000)
    refused(world, ALICE, Code.HOLD_EXPIRED, calls.assets.release_escrow(ALICE, number))
    assert world.ask("assets", "escrow", number) == (ALICE.address, BOB.address, CAROL.address, PAPER)


def test_an_escrow_is_not_cash_that_its_payee_could_confirm(world: World) -> None:
    number = escrow(world)
    refused(world, BOB, Code.HOLD_STATE, calls.assets.confirm_cash(number))
    refused(world, ALICE, AssetsError.NO_ESCROW, calls.assets.release_escrow(ALICE, hold=number + 1))  # type: ignore[operator]


@pytest.mark.parametrize("arbiter", [ALICE, BOB])
def test_an_arbiter_is_a_third_person(world: World, arbiter: Person) -> None:
    terms = (ALICE.address, BOB.address, COOP, 1, arbiter.address, world.time + 9, PAPER)
    refused(world, ALICE, AssetsError.TERMS, calls.assets.escrow(*terms))


@pytest.mark.parametrize(("seconds", "code"), [(HOLD_SECONDS_MAX, 0), (HOLD_SECONDS_MAX + 1, Code.LIMIT)])
def test_a_deadline_at_the_limit_and_one_beyond(world: World, seconds: int, code: int) -> None:
    terms = (ALICE.address, BOB.address, COOP, 1, CAROL.address, world.time + seconds, PAPER)
    assert world.run(world.tx(calls.assets.escrow(*terms))).receipts[0].code == code


def test_a_payee_has_to_exist(world: World) -> None:
    terms = (ALICE.address, STRANGER.address, COOP, 1, CAROL.address, world.time + 9, PAPER)
    refused(world, ALICE, Code.NO_ACCOUNT, calls.assets.escrow(*terms))


# --- orders


def flags(world: World, who: Person) -> int:
    row = get_account(View(world.state), account_key(who.address, 2010, COOP))
    assert row is not None
    return row.flags


def test_an_order_stops_what_leaves_and_ends_by_itself(world: World) -> None:
    done(world, OFFICER, calls.assets.freeze(ALICE, COOP, PAPER, until=world.time + 10))
    receipt = world.failed(world.pay(ALICE, BOB, 5))
    assert receipt.code == Code.FROZEN
    assert receipt.reason is not None and receipt.reason.rule == "ledger.frozen_by_order"
    world.ok(world.cash_in(ALICE, 7))
    world.run(seconds=10)
    world.ok(world.pay(ALICE, BOB, 5))
    assert not flags(world, ALICE) & FROZEN_BY_ORDER


def test_the_end_of_an_order_leaves_other_freezes_alone() -> None:
    name: Value = (0, ALICE.address, 2010, COOP, 0)
    frozen = program(ledger.open(name, flags=None), ledger.freeze(name, FROZEN_OUT))
    officer = program(auth.grant_role(OFFICER, COMPLIANCE), auth.open(OFFICER, actor=NONE))
    world = World((*founding(), frozen, officer))
    done(world, OFFICER, calls.assets.freeze(ALICE, COOP, PAPER, until=world.time + 2))
    assert flags(world, ALICE) & FROZEN_BY_ORDER
    world.run(seconds=9)
    assert flags(world, ALICE) & (FROZEN_OUT | FROZEN_BY_ORDER) == FROZEN_OUT


def test_the_role_orders_at_most_thirty_days_and_pauses_as_long(world: World) -> None:
    most = assets.FREEZE_SECONDS_MAX
    order = (ALICE.address, COOP, PAPER)
    refused(
        world,
        OFFICER,
        AssetsError.TERMS,
        calls.assets.freeze(*order, world.time + most + 1),
        rule="assets.freeze_until",
    )
    refused(
        world, OFFICER, AssetsError.TERMS, calls.assets.freeze(*order, world.time), rule="assets.freeze_until"
    )
    until = world.time + most
    done(world, OFFICER, calls.assets.freeze(*order, until))
    world.run(seconds=most)
    again = (ALICE.address, COOP, PAPER2)
    refused(
        world,
        OFFICER,
        AssetsError.TERMS,
        calls.assets.freeze(*again, until=world.time + 9),
        rule="assets.freeze_again",
    )
    world.run(seconds=until + most - int(world.time) - 1)
    refused(
        world,
        OFFICER,
        AssetsError.TERMS,
        calls.assets.freeze(*again, until=world.time + 9),
        rule="assets.freeze_again",
    )
    done(world, OFFICER, calls.assets.freeze(*again, until=world.time + 9))


def test_nobody_lifts_an_order_but_the_chain_and_the_members(world: World) -> None:
    done(world, OFFICER, calls.assets.freeze(ALICE, COOP, PAPER, until=world.time + DAY))
    for who in (ALICE, OFFICER):
        refused(world, who, Code.ROLE, calls.assets.lift_freeze(ALICE, COOP))
    refused(world, ALICE, Code.ROLE, calls.assets.freeze(ALICE, COOP, PAPER, until=world.time + 5))


def test_what_no_order_has_frozen_is_not_lifted() -> None:
    outcome = Coop().gov_outcome(calls.assets.lift_freeze(ALICE, COOP))
    assert outcome.code == AssetsError.NOT_FROZEN
