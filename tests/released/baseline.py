"""Replay the blocks that each release executed in its own tests, and compare the results.

    python -m tests.released.baseline check [-k TEXT] [RELEASE...]

The steps of a file form a tree, because tests that begin alike share those steps. `recorder.py` imports this
module in checkouts of older releases, so it imports only `protocol`.
"""

import argparse
import hashlib
import lzma
import sys
from collections import Counter
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache
from itertools import starmap
from pathlib import Path
from typing import NamedTuple
from unittest import mock

import msgpack

from protocol.builtins import REGISTRY
from protocol.chain.evidence import decode_evidence
from protocol.chain.genesis import decode_genesis
from protocol.chain.receipt import Receipt
from protocol.chain.transaction import decode_signed
from protocol.chain.validators import EngineKind, EpochRecord, Validator
from protocol.contracts.registry.upgrades import get_versions
from protocol.errors import Rejected
from protocol.transition import BlockContext, ChainRules, apply_genesis, execute_block
from protocol.vm import context, declare, execute
from protocol.vm.execute import run_program
from protocol.vm.program import parse_program
from protocol.vm.view import MemoryState, View

HERE = Path(__file__).parent
FILES = "*.baseline.xz"
RELEASES = sorted({path.parent.name for path in HERE.glob(f"*/{FILES}")})
DIGEST_BYTES = 4
"""Enough to notice an accident. Digests do not compress, so they decide the size of the files."""


class Result(NamedTuple):
    """The error code that refused a step as a whole, or its gas and the digests of what it did."""

    refusal: int
    gas: int = 0
    writes: bytes = b""
    receipts: bytes = b""
    journal: bytes = b""


@dataclass(frozen=True, eq=False, repr=False, slots=True)
class Step:
    """A genesis, a block, or a program that a test ran between two blocks.

    Args:
        parent: the step that left the state on which this one runs, or None for the empty state.
        planted: the rows that the test wrote directly before this step.
        inputs: the arguments of the kind's function in `RUNNERS`.
        reached: the methods that ran to their end in the release, and whose gas is part of the result.
    """

    parent: "Step | None"
    planted: dict
    kind: str
    inputs: tuple
    result: Result
    reached: tuple = ()


@dataclass(frozen=True, eq=False)
class Recording:
    """The steps that a test was the first to execute."""

    name: str
    steps: list[Step]


@dataclass(frozen=True)
class Difference:
    """The first step of a recording whose result has changed."""

    name: str
    step: Step
    actual: Result | Exception
    calls: list[str]

    def __str__(self):
        kind, height = self.step.kind, self.step.inputs[0]
        place = {"genesis": "the genesis", "block": "block {}", "program": "the program before block {}"}[
            kind
        ]
        calls = [name if count == 1 else f"{name} ({count}x)" for name, count in Counter(self.calls).items()]
        return (
            f"{self.name}: {place.format(height)} differs: {self._describe_change()}. "
            f"It calls {', '.join(calls) or 'no method'}."
        )

    def _describe_change(self):
        if isinstance(self.actual, Exception):
            return f"it raises {self.actual!r}"
        return ", ".join(
            f"{name} {new} instead of {old}" if type(old) is int else f"changed {name}"
            for name, old, new in zip(Result._fields, self.step.result, self.actual, strict=True)
            if old != new
        )


def digest(value):
    return hashlib.sha256(msgpack.packb(value)).digest()[:DIGEST_BYTES] if value else b""


def _summarise(writes, gas, receipts, journal):
    rows = [(row.account, row.sequence, row.raw) for row in journal]
    return writes, Result(0, gas, digest(sorted(writes.items())), digest(receipts), digest(rows))


def _summarise_block(execution):
    gas = execution.gas + sum(receipt.gas for receipt in execution.job_receipts)
    seal = [] if execution.next_record is None else [execution.next_record.to_value()]
    receipts = [*execution.receipt_bytes, *execution.job_receipt_bytes, *seal]
    return _summarise(execution.writes, gas, receipts, execution.journal)


@cache
def _read_epoch(value):
    """Unlike a node, accept the BFT epochs with fewer than four validators that some tests make."""
    number, engine, first_height, validators, *hashes = value
    return EpochRecord(
        number, EngineKind(engine), first_height, tuple(Validator(*v) for v in validators), *hashes
    )


def _run_genesis(_state, raw):
    return _summarise_block(apply_genesis(decode_genesis(raw)))


def _run_block(state, height, time_ms, parent_id, chain, transactions, evidence):
    rules, proposer, epochs = ChainRules(*chain[0]), chain[1], [_read_epoch(epoch) for epoch in chain[2]]
    find_epoch = {epoch.number: epoch for epoch in epochs}.get
    block = BlockContext(height, time_ms, parent_id, epochs[0], proposer, find_epoch)
    signed = tuple(decode_signed(raw, rules.genesis_hash) for raw in transactions)
    return _summarise_block(execute_block(state, rules, block, signed, tuple(map(decode_evidence, evidence))))


def _run_program(state, height, epoch, fields, program):
    view = View(state)
    registry = REGISTRY.at(get_versions(view))
    environment = context.Environment(height=height, epoch=epoch and _read_epoch(epoch), **fields)
    ran = run_program(view, registry, environment, parse_program(program, registry, len(environment.actors)))
    outcome = ran.code, view.gas_used, ran.results, tuple(view.events), ran.failed_instruction, ran.reason
    receipt = Receipt(environment.program_id, height, 0, *outcome)
    return _summarise(view.collect_writes(), view.gas_used, [receipt.encode()], view.journal)


RUNNERS = {"genesis": _run_genesis, "block": _run_block, "program": _run_program}


@contextmanager
def watching_calls():
    """Collect the methods that the VM enters and those that return, each as `contract@version.method`."""
    entered, returned, run_method = [], set(), context.run_method

    def watch(ctx, method, arguments):
        entered.append(name := f"{ctx.contract.name}@{ctx.contract.version}.{method.name}")
        result = run_method(ctx, method, arguments)
        returned.add(name)
        return result

    context.run_method = declare.run_method = execute.run_method = watch
    try:
        yield entered, returned
    finally:
        context.run_method = declare.run_method = execute.run_method = run_method


class Replay:
    """Runs each step once, however many recordings share it. Make a new one after patching the code."""

    def __init__(self):
        self._changes = {}
        self._last, self._state = None, MemoryState()

    def run(self, step):
        """Return the result of a step whose parent has been run, or the exception that it raises."""
        self.prepare(step)
        return self.execute(step)

    def prepare(self, step):
        """Go to the state on which a step runs, and return it."""
        if step.parent is not self._last or step.parent is None:
            rows = {}
            for earlier in list_path(step.parent):
                rows |= self._changes[earlier]
            self._state = MemoryState({key: row for key, row in rows.items() if row is not None})
        if step.planted:
            self._state.apply(step.planted)
        return self._state

    def execute(self, step):
        try:
            writes, result = RUNNERS[step.kind](self._state, *step.inputs)
        except Rejected as rejected:
            writes, result = {}, Result(int(rejected.code))
        except Exception as error:
            writes, result = {}, error
        self._state.apply(writes)
        self._last, self._changes[step] = step, step.planted | writes
        return result

    def find_difference(self, recording):
        """Return the first difference in a recording or in the steps that lead to it, or None."""
        for own in recording.steps:
            for step in list_path(own, self._changes):
                if difference := self.check(recording.name, step):
                    return difference
        return None

    def check(self, name, step):
        """Run a step whose parent has been run, and return its difference or None."""
        if (actual := self.run(step)) == step.result:
            return None
        no_shortcut = mock.patch("protocol.transition.transfer_plainly", return_value=None)
        with no_shortcut, watching_calls() as (entered, _):
            self.run(step)
        del self._changes[step]
        return Difference(name, step, actual, entered)


def list_path(step, known=()):
    """List the steps that lead to a step and end with it, leaving out those that are known."""
    path = []
    while step is not None and step not in known:
        path.append(step)
        step = step.parent
    return path[::-1]


def find_difference(recording):
    """Replay one recording from the empty state, and return its first difference or None."""
    return Replay().find_difference(recording)


def find_differences(recordings):
    """Yield the first difference of each recording that has one. Shared steps run only once."""
    return filter(None, map(Replay().find_difference, recordings))


def write_recordings(path, recordings):
    """Write a file of the baseline. Results are kept apart from inputs, which then compress better."""
    places, tests, results = {}, [], []
    for recording in recordings:
        rows = []
        for step in recording.steps:
            places[step] = len(places)
            distance = 0 if step.parent is None else places[step] - places[step.parent]
            rows.append((distance, step.planted, step.kind, step.inputs, step.reached))
            results.append(step.result)
        tests.append((recording.name, rows))
    path.write_bytes(lzma.compress(msgpack.packb((tests, list(zip(*results, strict=True))))))


def read_recordings(path):
    tests, columns = msgpack.unpackb(lzma.decompress(path.read_bytes()), use_list=False)
    results, steps = starmap(Result, zip(*columns, strict=True)), []
    for name, rows in tests:
        for distance, *fields, reached in rows:
            steps.append(Step(steps[-distance] if distance else None, *fields, next(results), reached))
        yield Recording(name, steps[-len(rows) :])


def load_recordings(release):
    """Return the recordings in all files of a release's baseline."""
    assert release in RELEASES, f"{release} has no baseline; these have one: {', '.join(RELEASES)}"
    return [one for path in sorted((HERE / release).glob(FILES)) for one in read_recordings(path)]


def main():
    parser = argparse.ArgumentParser(description="Replay the baseline and print what differs.")
    parser.add_argument("action", choices=["check"])
    parser.add_argument("releases", nargs="*", default=RELEASES)
    parser.add_argument("-k", default="", metavar="TEXT", help="only recordings with this text in their name")
    options, checked, differing = parser.parse_intermixed_args(), 0, 0
    for release in options.releases:
        recordings = [one for one in load_recordings(release) if options.k in one.name]
        checked += len(recordings)
        for difference in find_differences(recordings):
            differing += 1
            print(release, difference, flush=True)
    print(f"{differing} of {checked} recordings differ.")
    return int(differing > 0 or checked == 0)


if __name__ == "__main__":
    sys.exit(main())
