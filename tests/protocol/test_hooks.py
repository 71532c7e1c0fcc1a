"""An item of a block hook that faults is parked, the others go on, and it is made up after a fix."""

from contextlib import contextmanager

import pytest

from protocol import hooks
from protocol.contracts import auth
from protocol.contracts.ledger.accounts import HoldState
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.holds import get_hold
from protocol.contracts.members.headcounts import HEADCOUNTS
from protocol.contracts.members.records import SUSPENSION_SECONDS, MemberStatus
from protocol.contracts.parked import Hook, Item, Parking, list_parked
from protocol.params import PARKED_RETRY_SECONDS
from protocol.vm.view import View
from tests.planted_faults import TRACES, Planted, Trace
from tests.protocol.calls import ledger, members
from tests.protocol.contracts.coop_world import BOARD1, DAY, HASH, Coop, check_books
from tests.protocol.contracts.test_member_roles import define, grant, holds, revoke
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP


@contextmanager
def planted(name, *chosen, owner=hooks, error=Planted):
    """Let a hook's function do its work and then raise, if its arguments include all of `chosen`."""
    work = getattr(owner, name)

    def buggy(*arguments):
        work(*arguments)
        if all(one in arguments[-max(1, len(chosen)) :] for one in chosen):
            raise error

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(owner, name, buggy)
        yield


def parked(coop):
    return [item for item, _ in list_parked(View(coop.state))]


@pytest.fixture
def coop():
    coop = Coop()
    for who in (ALICE, BOB, CAROL):
        coop.join(who)
    return coop


def place_holds(coop, count):
    alice, bob = [(0, who.address, Chart.FREE_BALANCE, COOP, 0) for who in (ALICE, BOB)]
    hold = ledger.hold(alice, bob, 1, at_most=0, closing=0, expires=coop.time + 5, code=9, ref=b"")
    return coop.gov(*[hold] * count)


def states(coop, numbers):
    return [get_hold(View(coop.state), number).state for number in numbers]


def test_a_parked_hold_blocks_no_other_and_expires_after_the_fix(coop, monkeypatch):
    monkeypatch.setattr(hooks, "HOLDS_EXPIRED_PER_BLOCK_MAX", 1)
    numbers = place_holds(coop, 2)
    with planted("expire_hold", numbers[0]):
        execution, since = coop.run(coop.pay(ALICE, BOB, 1), seconds=10), coop.height
        assert execution.receipts[0].is_ok and [one.place for one in execution.faults] == ["hold expiry 1"]
        waiting = Parking(since, coop.time - 1 + PARKED_RETRY_SECONDS)
        assert not coop.run().faults and states(coop, numbers) == [HoldState.PENDING, HoldState.EXPIRED]
        assert list_parked(View(coop.state)) == [(Item(Hook.HOLD_EXPIRY, 1), waiting)]
        assert not coop.run(seconds=PARKED_RETRY_SECONDS).faults, "the operator is told once"
        ((_, again),) = list_parked(View(coop.state))
        assert again == Parking(since, coop.time - 1 + PARKED_RETRY_SECONDS)
    check_books(coop)
    coop.run(seconds=PARKED_RETRY_SECONDS - 1)
    assert parked(coop)
    coop.run()
    assert not parked(coop) and states(coop, numbers) == [HoldState.EXPIRED] * 2
    check_books(coop)


def test_a_parked_suspension_blocks_no_other(coop):
    coop.do(BOARD1, members.suspend(1, HASH), members.suspend(2, HASH))
    with planted("settle_member", 1):
        coop.run(seconds=SUSPENSION_SECONDS)
    assert [coop.member(n).status for n in (1, 2)] == [MemberStatus.SUSPENDED, MemberStatus.ACTIVE]
    assert parked(coop) == [Item(Hook.MEMBER_TERM, 1)]
    coop.run(seconds=PARKED_RETRY_SECONDS)
    assert not parked(coop) and coop.member(1).status == MemberStatus.ACTIVE


def test_a_parked_office_blocks_no_other_and_is_forgotten_once_it_is_revoked(coop):
    coop.gov(define("clerk", term=DAY))
    coop.do(BOARD1, grant(ALICE, "clerk", DAY - 1), grant(BOB, "clerk", DAY))
    with planted("settle_office", ALICE.address, "clerk"):
        coop.run(seconds=DAY)
        assert holds(coop, ALICE, "clerk") and not holds(coop, BOB, "clerk")
        assert parked(coop) == [Item(Hook.OFFICE_TERM, 0, ALICE.address, "clerk")]
        coop.do(BOARD1, revoke(ALICE, "clerk"))
        coop.run()
    assert not parked(coop)


@pytest.mark.parametrize(
    ("owner", "name", "hook"),
    [
        (auth, "prune_seen", Hook.NONCE_EXPIRY),
        (hooks, "settle_board", Hook.BOARD_REVIEW),
        (hooks, "list_beginning", Hook.MODULE_START),
        (hooks, "note_headcount", Hook.HEADCOUNT),
    ],
)
def test_a_whole_hook_is_parked_and_the_later_ones_run(coop, owner, name, hook):
    numbers = place_holds(coop, 1)
    with planted(name, owner=owner):
        coop.ok(coop.pay(ALICE, BOB, 1), seconds=10)
    assert parked(coop) == [Item(hook)] and states(coop, numbers) == [HoldState.EXPIRED]
    coop.run(seconds=PARKED_RETRY_SECONDS)
    assert not parked(coop)


def test_a_headcount_that_was_skipped_is_made_up(coop):
    def count():
        return [row.count for _, row in HEADCOUNTS.scan(View(coop.state))]

    coop.run()
    with planted("note_headcount"):
        coop.do(BOARD1, members.suspend(1, HASH))
    assert count() == [3]
    coop.run(seconds=PARKED_RETRY_SECONDS)
    assert count() == [2]


def test_a_parked_module_blocks_no_other(coop, monkeypatch):
    def begin(view, registry, environment, number):
        TRACES.put(view, TRACES.key(number), Trace())
        if number == 1:
            raise Planted

    monkeypatch.setattr(hooks, "list_beginning", lambda _: [1, 2])
    monkeypatch.setattr(hooks, "begin_module", begin)
    coop.run()
    assert [key for key, _ in TRACES.scan(View(coop.state))] == [TRACES.key(2)]
    assert parked(coop) == [Item(Hook.MODULE_START, 1)]


def test_a_failure_of_the_machine_in_a_hook_makes_no_block(coop):
    place_holds(coop, 1)
    with planted("expire_hold", error=MemoryError), pytest.raises(MemoryError):
        coop.run(seconds=10)
