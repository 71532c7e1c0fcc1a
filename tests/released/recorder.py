"""Record a release's baseline. Run this file in a checkout of that release, with that checkout's Python.

    recorder.py tests CAPTURE PYTEST_ARGUMENT...    capture what tests execute
    recorder.py histories CAPTURE SEED...           capture long histories
    recorder.py pack FILE CAPTURE...                write a file of the baseline

Tests may patch the code, so `pack` executes everything again in a process of its own and stores those
results. It drops each step that writes something else than it did in its test, with all that build on it.
"""

import gzip
import hashlib
import sys
from dataclasses import astuple, replace
from pathlib import Path

sys.path.insert(0, str(Path.cwd()))

import baseline  # the file beside this one, which an older checkout lacks
import msgpack
import pytest

from protocol import transition
from protocol.errors import Rejected
from protocol.vm import execute, program
from protocol.vm.view import MemoryState

EXAMPLES_MAX = 8
STEPS_PER_TEST_MAX = 1_500
ROWS_MAX = 20_000
ENVIRONMENT = ("time", "day", "index", "program_id", "actors", "system", "utc_offset_seconds", "waited")


def subtract(new, old):
    """Return the writes that turn one state into another."""
    return dict(sorted((dict.fromkeys(old.keys() - new.keys()) | dict(new.items() - old.items())).items()))


def read_view(view):
    state = MemoryState(view._reader.items())
    state.apply(view.collect_writes())
    return state.items()


class Capture:
    """Writes each new step to a file, with the step that left the state on which it ran."""

    def __init__(self, file, steps_max):
        self.file, self.steps_max = file, steps_max
        self.name, self.count = "collection", 0
        self.seen, self.by_checksum = set(), {0: None}
        self.last, self.rows, self.checksum = None, {}, 0

    def begin(self, name):
        self.name, self.count = name, 0

    def add(self, rows, kind, inputs, writes):
        """Add a step that ran on these rows. `writes` is None if it was refused."""
        if self.count >= self.steps_max or len(rows) > ROWS_MAX:
            return
        parent, planted = self._find_parent(rows)
        step = (
            parent,
            planted,
            kind,
            inputs,
            None if writes is None else baseline.digest(sorted(writes.items())),
        )
        try:
            self.last = hashlib.sha256(msgpack.packb(step)).digest()
        except (OverflowError, TypeError):  # no chain could hold this input
            self.last, self.rows, self.checksum = None, {}, 0
            return
        self._apply(writes or {})
        self.by_checksum.setdefault(self.checksum, self.last)
        if self.last not in self.seen:
            self.seen.add(self.last)
            self.count += 1
            self.file.write(msgpack.packb((self.name, self.last, *step)))

    def _find_parent(self, rows):
        if rows and rows == self.rows:
            return self.last, {}
        planted = subtract(rows, self.rows)
        self._apply(planted)
        if self.checksum in self.by_checksum:
            return self.by_checksum[self.checksum], {}
        is_continued = self.count > 0 or None not in planted.values()
        return (
            (self.last, planted) if is_continued and len(planted) < len(rows) else (None, subtract(rows, {}))
        )

    def _apply(self, writes):
        for key, row in writes.items():
            if key in self.rows:
                self.checksum ^= hash(key + self.rows.pop(key))
            if row is not None:
                self.rows[key] = row
                self.checksum ^= hash(key + row)

    def pytest_runtest_logstart(self, nodeid):
        self.begin(nodeid)

    def pytest_collection_modifyitems(self, items):
        """Limit the examples of all property tests, including those that set their own number."""
        for test in [item.function for item in items]:
            if own := getattr(test, "_hypothesis_internal_use_settings", None):
                few = type(own)(own, max_examples=EXAMPLES_MAX, derandomize=True, database=None)
                getattr(test, "__func__", test)._hypothesis_internal_use_settings = few


def capture_blocks(capture):
    apply_genesis, execute_block = transition.apply_genesis, transition.execute_block
    build_block = transition.build_block

    def add(state, rules, block, transactions, evidence, writes):
        if type(state) is MemoryState:
            past = map(block.find_epoch, range(block.record.number)) if evidence and block.find_epoch else ()
            epochs = [epoch.to_value() for epoch in (block.record, *past) if epoch]
            header = block.height, block.time_ms, block.parent_id, (astuple(rules), block.proposer, epochs)
            body = [tx.raw for tx in transactions], [piece.encode() for piece in evidence]
            capture.add(state.items(), "block", (*header, *body), writes)

    def founding(genesis):
        execution = apply_genesis(genesis)
        capture.add({}, "genesis", (genesis.encode(),), execution.writes)
        return execution

    def executing(*arguments):
        try:
            execution = execute_block(*arguments)
        except Rejected:
            add(*arguments, None)
            raise
        add(*arguments, execution.writes)
        return execution

    def building(state, rules, block, candidates, evidence, *limits, **named):
        execution, taken, dropped = build_block(state, rules, block, candidates, evidence, *limits, **named)
        add(state, rules, block, taken, evidence, execution.writes)
        return execution, taken, dropped

    transition.apply_genesis, transition.execute_block, transition.build_block = founding, executing, building


def capture_programs(capture):
    """Capture what tests parse and run outside a block. `protocol` has already imported the originals."""
    parse_program, run_program = program.parse_program, execute.run_program
    source = parsed = None

    def parsing(value, *arguments, **named):
        nonlocal source, parsed
        source, parsed = value, parse_program(value, *arguments, **named)
        return parsed

    def running(view, registry, environment, typed):
        if typed is not parsed or type(view._reader) is not MemoryState:
            return run_program(view, registry, environment, typed)
        fields = {name: getattr(environment, name) for name in ENVIRONMENT}
        inputs = environment.height, environment.epoch and environment.epoch.to_value(), fields, source
        rows = read_view(view)
        outcome = run_program(view, registry, environment, typed)
        capture.add(rows, "program", inputs, subtract(read_view(view), rows))
        return outcome

    program.parse_program, execute.run_program = parsing, running


def run_histories(capture, seeds):
    from tests.histories.history import History

    for seed in seeds:
        capture.begin(f"scripts/histories --only {seed}")
        History(int(seed)).run()


def read_captures(paths):
    for path in paths:
        with gzip.open(path) as file:
            yield from msgpack.Unpacker(file, use_list=False)


def pack(target, captures):
    replay, ran, kept, recordings, cut = baseline.Replay(), {None: None}, {None: None}, [], set()
    for name, key, parent, planted, kind, inputs, writes in read_captures(captures):
        if key in kept:
            continue
        step = baseline.Step(ran.get(parent), planted, kind, inputs, None)
        with baseline.watching_calls() as (_, returned):
            result = replay.run(step) if parent in kept else None
        if not isinstance(result, baseline.Result) or writes != (None if result.refusal else result.writes):
            cut.add(name)
            continue
        reached = sorted(returned) if result.gas else ()
        ran[key], kept[key] = step, replace(step, parent=kept[parent], result=result, reached=reached)
        if not recordings or recordings[-1].name != name:
            recordings.append(baseline.Recording(name, []))
        recordings[-1].steps.append(kept[key])
    baseline.write_recordings(target, recordings)
    for name in sorted(cut):
        print("Not repeated in full:", name)
    print(f"{target} has {len(recordings)} recordings with {len(kept) - 1} steps.")


def main(action=None, target=None, *arguments):
    if action not in ("tests", "histories", "pack") or not arguments:
        return __doc__
    if Path(target).exists():
        return f"{target} exists. A recording is never replaced, so choose another name."
    if action == "pack":
        return pack(Path(target), arguments)
    with gzip.open(target, "wb", 1) as file:
        capture = Capture(file, STEPS_PER_TEST_MAX if action == "tests" else sys.maxsize)
        capture_blocks(capture)
        capture_programs(capture)
        if action == "histories":
            return run_histories(capture, arguments)
        return pytest.main(["-c", "pyproject.toml", "-p", "no:cacheprovider", *arguments], [capture])


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
