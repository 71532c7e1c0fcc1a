"""The source of every module keeps the rules for plugins, and a released version never changes."""

from pathlib import Path

import pytest

from node.common.plugins.lint import lint
from protocol import modules
from protocol.modules import MODULES
from protocol.params import MODULE_IDS
from tests.protocol.modules.released import compute_digest, read_sources

FOLDER = Path(modules.__file__).parent
VERSIONS = {f"{module.name} {module.version}": module for module in MODULES}
RELEASED = dict(line.rsplit(" ", 1) for line in (FOLDER / "released.txt").read_text().splitlines())
SAMPLE_PLUGIN = 1_048


@pytest.mark.parametrize("name", VERSIONS)
def test_a_version_keeps_the_rules_for_sources(name):
    sources = read_sources(VERSIONS[name])
    assert [str(breach) for breach in lint(sources)] == []


def test_every_folder_is_listed_with_a_number_of_the_product():
    assert {path.parent.name for path in FOLDER.glob("*/first.py")} == {module.name for module in MODULES}
    assert all(module.id in MODULE_IDS and module.id != SAMPLE_PLUGIN for module in MODULES)
    assert len(VERSIONS) == len(MODULES) == len({(module.id, module.version) for module in MODULES})


@pytest.mark.parametrize("name", RELEASED)
def test_a_released_version_is_as_it_was(name):
    found = compute_digest(VERSIONS[name], read_sources(VERSIONS[name]))
    assert found == RELEASED[name], "chains replay: a change is the next version, in a file of its own"


@pytest.mark.parametrize(
    ("old", "new", "counts"),
    [
        ("> known.backers", ">= known.backers", True),
        ("PAID_A_RUN: Final = 200", "PAID_A_RUN: Final = 0", True),
        ("Return a campaign.", "Show one.", False),
        ("# --- queries", "\n\n# questions", False),
        ("Pledge less.", "Give less.", False),
    ],
)
def test_the_digest_sees_code_and_not_words(old, new, counts):
    module = VERSIONS["campaigns 1"]
    sources = read_sources(module)
    changed = {name: text.replace(old, new) for name, text in sources.items()}
    assert changed != sources
    assert (compute_digest(module, changed) != compute_digest(module, sources)) == counts
