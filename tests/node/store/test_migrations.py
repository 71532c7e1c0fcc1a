"""A database of an older version is converted whole, or stays as it was: whenever it is stopped."""

import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from node.common.errors import OperationError
from node.store.environment import DISK_FREE_BYTES_MIN, Environment
from node.store.migrations import STEPS, convert_store
from node.store.previous_database import former_path, load_former
from node.store.tables import HEADERS, META, SCHEMA, Schema
from tests.released.next_version import MARKS, NEXT, STEP
from tests.released.stored_books import ARCHIVES, unpack_books

RELEASED_VERSION = 3


@pytest.fixture(scope="module")
def books(tmp_path_factory: pytest.TempPathFactory) -> Path:
    net = unpack_books(ARCHIVES[0], tmp_path_factory.mktemp("books") / "ln", 27_600)
    return Path(net.state.nodes[0].home) / "store"


@pytest.fixture
def store(books: Path, tmp_path: Path) -> Path:
    shutil.copytree(books, tmp_path / "store")
    return tmp_path / "store"


def assert_converted(store: Path) -> None:
    env = Environment.open(store, NEXT)
    with env.read() as txn:
        assert txn.count(MARKS) == txn.count(HEADERS) > 100
    env.close()
    assert Environment.read_version(former_path(store)) == SCHEMA.version
    assert {path.name for path in store.parent.iterdir() if path.is_dir()} == {"store", "store.before"}


def test_every_version_since_the_release_has_a_way_to_this_one() -> None:
    assert [step.schema.version for step in STEPS] == list(range(RELEASED_VERSION + 1, SCHEMA.version + 1))
    assert not STEPS or STEPS[-1].schema == SCHEMA


def test_the_old_one_stays_beside_the_new_one(store: Path) -> None:
    with pytest.raises(OperationError) as caught:
        Environment.open(store, NEXT)
    assert caught.value.slug == "store.older"
    convert_store(store, (STEP,))
    assert_converted(store)
    former = load_former(store)
    assert former is not None and former.height > 100
    convert_store(store, (STEP,))
    assert_converted(store)


def test_steps_follow_each_other(store: Path) -> None:
    """The second one drops a table; where the first is missing, nothing is changed."""

    def check_marks(env: Environment) -> None:
        env.write(lambda txn: txn.put(META, b"marks", txn.count(MARKS).to_bytes(4, "big")))

    last = Schema(NEXT.version + 1, SCHEMA.tables)
    convert_store(store, (STEP._replace(schema=last, convert=check_marks),))
    assert Environment.read_version(store) == SCHEMA.version
    convert_store(store, (STEP, STEP._replace(schema=last, convert=check_marks)))
    env = Environment.open(store, last)
    with env.read() as txn:
        assert txn.get(META, b"marks") == txn.count(HEADERS).to_bytes(4, "big")
    env.close()


def test_a_step_that_fails_changes_nothing(store: Path) -> None:
    def fail(env: Environment) -> None:
        env.write(lambda txn: txn.clear(HEADERS))
        raise ZeroDivisionError

    with pytest.raises(ZeroDivisionError):
        convert_store(store, (STEP._replace(convert=fail),))
    assert Environment.read_version(store) == SCHEMA.version and not former_path(store).exists()
    convert_store(store, (STEP,))
    assert_converted(store)


def test_room_for_a_copy_is_looked_for_first(store: Path) -> None:
    needed = (store / "data.mdb").stat().st_size + DISK_FREE_BYTES_MIN
    with pytest.raises(OperationError) as caught:
        convert_store(store, (STEP,), disk_free=lambda path: needed - 1)
    assert caught.value.slug == "store.disk_low" and not former_path(store).exists()
    convert_store(store, (STEP,), disk_free=lambda path: needed)
    assert_converted(store)


KILLED = """
import os, signal, sys
from pathlib import Path
from node.store.migrations import convert_store
from tests.released.next_version import STEP

left = [int(sys.argv[2])]
rename = Path.rename

def count(self, target):
    left[0] -= 1
    if left[0] == 0:
        os.kill(os.getpid(), signal.SIGKILL)
    return rename(self, target)

def convert(env):
    STEP.convert(env)
    if left[0] == 0:
        os.kill(os.getpid(), signal.SIGKILL)

Path.rename = count
convert_store(Path(sys.argv[1]), (STEP._replace(convert=convert),))
"""


@pytest.mark.parametrize("renames", [0, 1, 2, 3])
def test_a_stop_at_any_moment_leaves_a_database_that_opens(store: Path, renames: int) -> None:
    """Killed in its step, and before each of the three renames."""
    command = [sys.executable, "-c", KILLED, str(store), str(renames)]
    assert subprocess.run(command, check=False).returncode == -9
    convert_store(store, (STEP,))
    assert_converted(store)
