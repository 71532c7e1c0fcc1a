"""Invariants: each can be broken, and whoever breaks one loses the program, not the chain."""

from typing import Any

import pytest

from protocol.codec import Value
from protocol.contracts.ledger.accounts import (
    ACCOUNT,
    HOLDS,
    NONNEG_CREDIT,
    NONNEG_DEBIT,
    Account,
    Hold,
    HoldState,
    account_key,
)
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.invariants import (
    are_books_balanced,
    are_flags_kept,
    are_holds_resolved_once,
    are_journals_gapless,
)
from protocol.errors import Code
from protocol.params import AMOUNT_MAX
from protocol.types import Address, ContractId
from protocol.vm.context import Context
from protocol.vm.contract import Contract, Method, Signed
from protocol.vm.kinds import ADDRESS, AMOUNT, BOOL, Field
from protocol.vm.records import replace
from tests.protocol.calls import Calls, assets
from tests.protocol.ledger_world import ALICE, BOB, COOP, World, install_contracts

THIEF = ContractId(901)


def _print_money(ctx: Context, owner: Address, amount: int) -> Value:
    key = ACCOUNT.prefix + account_key(owner, Chart.FREE_BALANCE, COOP)
    row: Any = ACCOUNT.get(ctx.view, key)
    ACCOUNT.put(ctx.view, key, replace(row, credits_posted=row.credits_posted + amount))
    return True


def _erase(ctx: Context, owner: Address, amount: int) -> Value:
    ACCOUNT.delete(ctx.view, ACCOUNT.prefix + account_key(owner, Chart.FREE_BALANCE, COOP))
    return True


ARGUMENTS = (Field("owner", ADDRESS), Field("amount", AMOUNT))
THIEVES = Contract(
    THIEF,
    "thief",
    3,
    1,
    "",
    methods=(
        Method(1, "print", ARGUMENTS, BOOL, (Signed(),), 1, _print_money, ""),
        Method(2, "erase", ARGUMENTS, BOOL, (Signed(),), 1, _erase, ""),
    ),
)


@pytest.mark.parametrize("method, rule", [("print", "ledger.balance"), ("erase", "ledger.flags")])
def test_a_contract_with_a_mistake_loses_its_program(
    monkeypatch: pytest.MonkeyPatch, method: str, rule: str
) -> None:
    install_contracts(monkeypatch, THIEVES)
    world = World()
    world.ok(world.cash_in(ALICE, 1_000))
    pay = assets.transfer(ALICE, BOB, COOP, amount=5, memo=None)
    receipt = world.failed(world.tx(pay, getattr(Calls(THIEVES), method)(ALICE, 7)))
    assert (receipt.code, receipt.failed_instruction, receipt.events) == (Code.INVARIANT, None, ())
    assert receipt.reason is not None and receipt.reason.rule == rule
    assert world.ask("assets", "balance", ALICE.address, COOP) == (1_000, 1_000, 0, 0)
    world.ok(world.pay(ALICE, BOB, 5))


def account(
    flags: int = 0, dp: int = 0, d: int = 0, cp: int = 0, c: int = 0, n: int = 1, h: bytes = b"h"
) -> Any:
    return Account(
        flags,
        debits_pending=dp,
        debits_posted=d,
        credits_pending=cp,
        credits_posted=c,
        sequence=n,
        journal_hash=h,
    )


KEY = ACCOUNT.prefix + account_key(ALICE.address, Chart.FREE_BALANCE, COOP)
OTHER = ACCOUNT.prefix + account_key(BOB.address, Chart.FREE_BALANCE, COOP)
FOREIGN = ACCOUNT.prefix + account_key(BOB.address, Chart.FREE_BALANCE, 2)


@pytest.mark.parametrize(
    "row, holds",
    [
        (account(NONNEG_CREDIT, dp=2, d=3, c=5), True),
        (account(NONNEG_CREDIT, dp=2, d=4, c=5), False),
        (account(NONNEG_DEBIT, cp=2, c=3, d=5), True),
        (account(NONNEG_DEBIT, cp=3, c=3, d=5), False),
        (account(dp=1, d=AMOUNT_MAX - 1), True),
        (account(dp=1, d=AMOUNT_MAX), False),
        (account(cp=1, c=AMOUNT_MAX), False),
        (account(dp=-1), False),
        (account(cp=-1), False),
        (None, False),
    ],
)
def test_flags_and_bounds(row: Any, holds: bool) -> None:
    assert are_flags_kept([(KEY, None, row)]) is holds


@pytest.mark.parametrize(
    "key, row, holds",
    [
        (OTHER, account(c=5), True),
        (OTHER, account(c=4), False),
        (FOREIGN, account(c=5), False),
        (OTHER, account(c=5, cp=1), False),
    ],
)
def test_books(key: bytes, row: Any, holds: bool) -> None:
    assert are_books_balanced([(KEY, account(d=2), account(d=7)), (key, None, row)]) is holds


@pytest.mark.parametrize(
    "new, holds",
    [
        (account(n=1, h=b"h"), True),
        (account(n=2, h=b"i"), True),
        (account(n=1, h=b"i"), False),
        (account(n=2, h=b"h"), False),
        (account(n=0, h=b"i"), False),
        (None, True),
    ],
)
def test_journals(new: Any, holds: bool) -> None:
    assert are_journals_gapless([(KEY, account(), new)]) is holds


def hold(state: int, amount: int = 9) -> Any:
    return Hold(assets.id, b"d", b"c", amount, closing=0, state=state, expires=0, code=1, ref=b"")


@pytest.mark.parametrize(
    "old, new, holds",
    [
        (None, hold(HoldState.PENDING), True),
        (hold(HoldState.PENDING), hold(HoldState.CAPTURED), True),
        (hold(HoldState.CAPTURED), hold(HoldState.CAPTURED), True),
        (hold(HoldState.CAPTURED), hold(HoldState.RELEASED), False),
        (hold(HoldState.RELEASED), hold(HoldState.PENDING), False),
        (hold(HoldState.PENDING), hold(HoldState.CAPTURED, 8), False),
        (hold(HoldState.PENDING), None, False),
    ],
)
def test_holds(old: Any, new: Any, holds: bool) -> None:
    assert are_holds_resolved_once([(HOLDS.key(1), old, new)]) is holds


def test_the_books_of_more_assets_than_the_stack_has_frames_are_checked() -> None:
    changes = [(KEY[:25] + n.to_bytes(4, "big") + KEY[29:], None, account()) for n in range(1_100)]
    assert are_books_balanced(changes)
    assert not are_books_balanced([*changes, (changes[-1][0], None, account(d=1))])
