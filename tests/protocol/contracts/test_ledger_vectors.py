"""Two-phase transfers as TigerBeetle's own state machine tests have them, run as programs of the ledger.

The adapter: an account is a ledger account of class 2010, a transfer a `leg`, `hold`, `capture` or `release`,
a linked chain one program, a tick a new block. What our schema cannot say at all is left out: transfer ids (a
transaction has its own), user data, and voids or posts that repeat fields of the hold. Binding are the
results created, exceeds_*, already_*, expired, closed and linked_event_failed, every balance and every
amount.
"""

import json
from pathlib import Path
from typing import Any

import pytest

from protocol.builtins import REGISTRY
from protocol.codec import Value
from protocol.contracts.ledger import accounts as ledger
from protocol.contracts.ledger.accounts import TOTAL
from protocol.contracts.ledger.chart import Chart
from protocol.errors import Code
from protocol.params import AMOUNT_MAX
from protocol.types import Address, Height, Seconds
from protocol.vm.context import Environment
from protocol.vm.execute import Outcome, run_program
from protocol.vm.program import parse_program
from protocol.vm.records import replace
from protocol.vm.view import MemoryState, View
from tests.protocol import calls
from tests.protocol.ledger_world import expire_holds

CASES = json.loads((Path(__file__).parents[2] / "vectors/ledger/two_phase_ledger.json").read_text())["cases"]
ASSET = 1
START = 1_000_000

CODES = {
    "created": Code.OK,
    "exceeds_credits": Code.FUNDS,
    "exceeds_debits": Code.EXCEEDS_DEBITS,
    "exceeds_pending_transfer_amount": Code.EXCEEDS_HOLD,
    "pending_transfer_not_found": Code.HOLD_STATE,
    "pending_transfer_already_posted": Code.HOLD_STATE,
    "pending_transfer_already_voided": Code.HOLD_STATE,
    "pending_transfer_expired": Code.HOLD_EXPIRED,
    "debit_account_already_closed": Code.CLOSED,
    "credit_account_already_closed": Code.CLOSED,
}
AT_MOST = {"BDR": ledger.DEBIT_AT_MOST, "BCR": ledger.CREDIT_AT_MOST}
CLOSING = {"CDR": ledger.CLOSE_DEBIT, "CCR": ledger.CLOSE_CREDIT}
FLAGS = {"D<C": ledger.NONNEG_CREDIT, "C<D": ledger.NONNEG_DEBIT}


def owner(name: str) -> Address:
    return Address(name.encode().rjust(20, b"\0"))


def amount_of(text: str) -> int:
    return AMOUNT_MAX if text == "MAX" else AMOUNT_MAX - 1 if text == "MAX-1" else int(text)


class Ledger:
    """One case: a view that lives through all its blocks."""

    def __init__(self) -> None:
        self.view = View(MemoryState())
        self.time = START
        self.holds: dict[str, int] = {}
        self.amounts: dict[str, int] = {}
        self.checked = 0

    def run(self, *instructions: Value) -> Outcome:
        environment = Environment(Seconds(self.time), 0, Height(1), 0, bytes(32), (), "gov")
        return run_program(self.view, REGISTRY, environment, parse_program(((), instructions), REGISTRY, 0))

    def account(self, step: dict[str, Any]) -> None:
        flags = sum(FLAGS[flag] for flag in step["flags"])
        name = (owner(step["id"]), Chart.FREE_BALANCE, ASSET, 0)
        assert self.run(calls.ledger.open(account=(0, *name), flags=flags)).code == Code.OK

    def setup(self, step: dict[str, Any]) -> None:
        key = ledger.ACCOUNT.key(owner(step["id"]), Chart.FREE_BALANCE, ASSET, 0)
        row = ledger.ACCOUNT.peek(self.view, key)
        assert row is not None
        counters = {f.name: int(step[f.name]) for f in TOTAL.fields}
        self.view.put(key, ledger.ACCOUNT.write(replace(row, **counters)))

    def tick(self, step: dict[str, Any]) -> None:
        self.time += step["seconds"]
        expire_holds(self.view, self.time)

    def lookup_account(self, step: dict[str, Any]) -> None:
        row = ledger.get_account(self.view, ledger.account_key(owner(step["id"]), Chart.FREE_BALANCE, ASSET))
        assert row is not None
        for counter in TOTAL.fields:
            assert getattr(row, counter.name) == int(step[counter.name]), step
        assert bool(row.flags & ledger.CLOSED) == step["closed"], step

    def lookup_transfer(self, step: dict[str, Any]) -> None:
        if "exists" in step:
            assert (step["id"] in self.amounts) == (step["exists"] == "true"), step
        if "amount" in step:
            assert self.amounts[step["id"]] == int(step["amount"]), step

    def instruction(self, step: dict[str, Any], chain: list[dict[str, Any]]) -> Value:
        """Return the call that a transfer is, or None when our schema cannot say it."""
        flags = set(step["flags"])
        mark = sum(AT_MOST.get(flag, 0) for flag in step["flags"])
        closing = sum(CLOSING.get(flag, 0) for flag in step["flags"])
        amount = amount_of(step["amount"])
        if flags & {"POS", "VOI"}:
            earlier = [other["id"] for other in chain]
            pending: Value = self.holds.get(step["pending_id"], 999_999)
            if step["pending_id"] in earlier:
                pending = (1, earlier.index(step["pending_id"]))
            if "VOI" in flags:
                return calls.ledger.release(pending)
            return calls.ledger.capture(pending, amount=None if step["amount"] == "MAX" else amount)
        asset = 0 if step["ledger"] == "L0" else ASSET
        names: list[Value] = [
            (0, owner(step[side]), Chart.FREE_BALANCE, asset, 0) for side in ("debit", "credit")
        ]
        if "PEN" in flags:
            expires = self.time + step["timeout"] if step["timeout"] else 0
            return calls.ledger.hold(*names, amount, mark, closing, expires, code=1, ref=b"")
        return None if closing else calls.ledger.leg(*names, amount, mark, code=1, ref=b"")

    def transfers(self, chain: list[dict[str, Any]]) -> None:
        """Run one transfer, or a linked chain, as one program."""
        results = [step["result"] for step in chain]
        is_sayable = all(
            r in CODES or r in ("linked_event_failed", "ledger_must_not_be_zero") for r in results
        )
        if any("VOI" in s["flags"] and s["result"].startswith("exceeds") for s in chain):
            is_sayable = False  # a release names no amount
        calls = [self.instruction(step, chain) for step in chain]
        if not is_sayable or None in calls:
            assert len(chain) == 1, chain
            return
        outcome = self.run(*calls)
        self.checked += len(chain)
        if "linked_event_failed" in results:
            at = next(i for i, r in enumerate(results) if r not in ("created", "linked_event_failed"))
            assert outcome.failed_instruction == at, (outcome.reason, chain)
            assert outcome.code == CODES.get(results[at], Code.NO_ACCOUNT)
            return
        expected = next((CODES[r] for r in results if r != "created"), Code.OK)
        assert outcome.code == expected, (outcome.reason, chain)
        for step, result in zip(chain, outcome.results, strict=False):
            assert type(result) is int
            if "PEN" in step["flags"]:
                self.holds[step["id"]] = result
                row = ledger.HOLDS.peek(self.view, ledger.HOLDS.key(result))
                assert row is not None
                result = row.amount
            self.amounts[step["id"]] = result


@pytest.mark.parametrize("case", CASES, ids=lambda case: str(case["id"]))
def test_case(case: dict[str, Any]) -> None:
    run = Ledger()
    chain: list[dict[str, Any]] = []
    for step in case["steps"]:
        match step["op"]:
            case "transfer":
                chain.append(step)
                if "LNK" not in step["flags"]:
                    run.transfers(chain)
                    chain = []
            case "commit":
                pass
            case other:
                getattr(run, other)(step)
    assert run.checked, "the adapter has left everything out"
    totals = [row for _, row in ledger.TOTAL.scan(run.view, ASSET)]
    if not any(step["op"] == "setup" for step in case["steps"]):
        assert sum(r.debits_pending for r in totals) == sum(r.credits_pending for r in totals)
        assert sum(r.debits_posted for r in totals) == sum(r.credits_posted for r in totals)


def test_the_adapter_leaves_out_only_what_cannot_be_said() -> None:
    said = {s["result"] for case in CASES for s in case["steps"] if s["op"] == "transfer"}
    left_out = said - set(CODES) - {"linked_event_failed"}
    assert all(
        r.startswith(
            ("exists", "id_", "flags_", "pending_id_", "pending_transfer_has_different", "timestamp")
        )
        or r.endswith(("_must_not_be_zero", "_as_accounts", "_must_be_pending", "_not_pending"))
        or r == "timeout_reserved_for_pending_transfer"
        for r in left_out
    ), left_out
