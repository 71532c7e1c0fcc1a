"""Every recorded block gives the gas, writes, receipts and journal that it gave in its release."""

import json
import re
from contextlib import contextmanager

import pytest

from protocol.builtins import REGISTRY
from protocol.contracts.registry.upgrades import get_versions
from protocol.vm.view import View
from tests.released import baseline
from tests.released.baseline import Recording, Replay, find_difference, find_differences, load_recordings
from tests.released.stored_books import VERSIONS

FILES = sorted(baseline.HERE.glob(f"*/{baseline.FILES}"))
NOT_REACHED = {}
"""The released methods that no recorded step runs to their end, each with the reason."""


def load_everything():
    return [recording for release in baseline.RELEASES for recording in load_recordings(release)]


def list_released_methods():
    for path in baseline.HERE.glob("*/surface.json"):
        for name in json.loads(path.read_bytes()):
            if found := re.fullmatch(r"contract (\w+)(?: version (\d+))? method (\w+)", name):
                yield f"{found[1]}@{found[2] or 1}.{found[3]}"


@contextmanager
def costing_one_more(registry, name):
    (method,) = [m for c, m in registry.methods.values() if f"{c.name}@{c.version}.{m.name}" == name]
    object.__setattr__(method, "call_gas", method.call_gas + 1)
    try:
        yield
    finally:
        object.__setattr__(method, "call_gas", method.call_gas - 1)


@pytest.mark.essential
@pytest.mark.parametrize("path", FILES, ids=lambda path: f"{path.parent.name}-{path.name.partition('.')[0]}")
def test_the_recorded_blocks_give_the_same_results(path):
    recordings = list(baseline.read_recordings(path))
    assert recordings
    if differences := [str(difference) for difference in find_differences(recordings)]:
        advice = f"{len(differences)} recordings differ. A changed rule needs a new contract version."
        pytest.fail("\n".join([advice, *differences[:10]]), pytrace=False)


@pytest.mark.essential
def test_the_baseline_reaches_every_released_method_that_is_not_listed():
    assert set(baseline.RELEASES) == VERSIONS.keys() - {"798e143"}
    reached = {name for one in load_everything() for step in one.steps for name in step.reached}
    assert set(list_released_methods()) - reached == set(NOT_REACHED)


def test_a_difference_names_the_test_the_first_block_and_its_calls():
    name = "lending@1.waive"
    steps = [(one, step) for one in load_recordings("84b5006b") for step in one.steps]
    recording, step = next(pair for pair in steps if pair[1].kind == "block" and pair[1].reached == (name,))
    with costing_one_more(REGISTRY, name):
        text = str(find_difference(recording))
    height, gas = step.inputs[0], step.result.gas
    assert text.startswith(f"{recording.name}: block {height} differs: gas {gas + 1} instead of {gas}, ")
    assert text.endswith("changed receipts. It calls lending@1.waive.")
    assert find_difference(recording) is None


@pytest.mark.slow
def test_one_more_unit_of_gas_in_any_reached_method_is_a_difference():
    replay, left = Replay(), set(list_released_methods()) - set(NOT_REACHED)
    for recording in load_everything():
        for step in recording.steps:
            for name in left.intersection(step.reached):
                assert replay.find_difference(Recording(recording.name, [step.parent])) is None
                assert replay.run(step) == step.result
                with costing_one_more(REGISTRY.at(get_versions(View(replay.prepare(step)))), name):
                    difference = replay.check(recording.name, step)
                if difference and name in difference.calls:
                    left.remove(name)
    assert left == set()
