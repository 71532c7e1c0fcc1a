"""One environment: made whole or not at all, one writer, growth, a full disk, versions, other processes."""

import subprocess
import sys
from pathlib import Path

import pytest

from node.common.errors import OperationError
from node.store import environment as module
from node.store.environment import (
    DISK_FREE_BYTES_MIN,
    MAP_BYTES,
    READERS_MAX,
    Environment,
    StorageBroken,
    Txn,
)
from node.store.tables import META, SCHEMA, STATE, Schema


def create(path: Path) -> None:
    Environment.create(path, SCHEMA, lambda txn: txn.put(META, b"made", b"yes"))


def opened(path: Path, **options: object) -> Environment:
    return Environment.open(path, SCHEMA, **options)  # type: ignore[arg-type]


def fill(env: Environment, count: int, size_bytes: int = 2_000) -> None:
    rows = [(n.to_bytes(8, "big"), bytes(size_bytes)) for n in range(count)]
    env.write(lambda txn: txn.put_many(STATE, rows))


def test_creation_is_there_after_opening(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    with env.read() as txn:
        assert txn.get(META, b"made") == b"yes"
    env.close()
    assert {p.name for p in tmp_path.iterdir()} == {"chain", "chain.lock"}


def test_its_owner_can_enter_it_without_being_root(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    assert (tmp_path / "chain").stat().st_mode & 0o777 == 0o700
    (tmp_path / "chain").chmod(0o600)
    opened(tmp_path / "chain", readonly=True).close()
    assert (tmp_path / "chain").stat().st_mode & 0o777 == 0o700


def test_creation_refuses_to_overwrite(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    with pytest.raises(OperationError) as caught:
        create(tmp_path / "chain")
    assert caught.value.slug == "store.exists"


def test_interrupted_creation_leaves_nothing_in_place(tmp_path: Path) -> None:
    def die(txn: Txn) -> None:
        txn.put(META, b"half", b"done")
        raise KeyboardInterrupt

    with pytest.raises(KeyboardInterrupt):
        Environment.create(tmp_path / "chain", SCHEMA, die)
    with pytest.raises(OperationError) as caught:
        opened(tmp_path / "chain")
    assert caught.value.slug == "store.missing"
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    with env.read() as txn:
        assert txn.get(META, b"half") is None
    env.close()


def test_killed_creation_leaves_nothing_in_place(tmp_path: Path) -> None:
    script = (
        "import os, signal, sys; from pathlib import Path\n"
        "from node.store.environment import Environment; from node.store.tables import SCHEMA\n"
        "Environment.create(Path(sys.argv[1]), SCHEMA, lambda txn: os.kill(os.getpid(), signal.SIGKILL))\n"
    )
    done = subprocess.run([sys.executable, "-c", script, str(tmp_path / "chain")], check=False)
    assert done.returncode == -9
    assert not (tmp_path / "chain").exists()
    create(tmp_path / "chain")
    opened(tmp_path / "chain").close()


def test_two_writers_are_refused(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    with pytest.raises(OperationError) as caught:
        opened(tmp_path / "chain")
    assert caught.value.slug == "store.locked"
    env.close()
    opened(tmp_path / "chain").close()


def test_a_second_process_may_not_write(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    script = (
        "import sys; from pathlib import Path\n"
        "from node.store.environment import Environment; from node.store.tables import SCHEMA\n"
        "Environment.open(Path(sys.argv[1]), SCHEMA)\n"
    )
    done = subprocess.run(
        [sys.executable, "-c", script, str(tmp_path / "chain")], check=False, capture_output=True, text=True
    )
    assert done.returncode == 1 and "Another process is using" in done.stderr
    env.close()


def test_an_exception_undoes_the_whole_transaction(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")

    def fail(txn: Txn) -> None:
        txn.put(META, b"made", b"no")
        raise ValueError

    with pytest.raises(ValueError):
        env.write(fail)
    with env.read() as txn:
        assert txn.get(META, b"made") == b"yes"
    env.close()


def test_a_map_costs_no_disk(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    assert env.map_bytes() == MAP_BYTES
    assert (tmp_path / "chain" / "data.mdb").stat().st_size < 1 << 20
    env.close()


def test_what_outlives_a_reader_keeps_no_slot_of_it(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    kept: list[object] = []
    for _ in range(READERS_MAX + 10):
        try:
            with env.read() as txn, env.peek() as peek:
                kept += [txn, txn.getter(STATE), peek]
                raise ValueError
        except ValueError as failure:
            kept.append(failure)
    with pytest.raises(AttributeError):
        txn.get(STATE, b"key")
    env.close()


def test_a_full_database_goes_on_with_a_higher_limit(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = Environment.open(tmp_path / "chain", SCHEMA, limit_bytes=1 << 21)
    fill(env, 100)
    with pytest.raises(StorageBroken) as caught:
        fill(env, 1_000)
    assert caught.value.slug == "store.map_full" and "double database_limit_gib" in caught.value.do
    with env.read() as txn:
        assert txn.count(STATE) == 100
    env.close()
    env = Environment.open(tmp_path / "chain", SCHEMA, limit_bytes=1 << 24)
    fill(env, 1_000)
    assert 1 << 21 < env.used_bytes() == (tmp_path / "chain" / "data.mdb").stat().st_size
    env.close()


def test_a_command_opens_a_database_above_the_default_limit(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    fill(env, 1_000)
    env.close()
    monkeypatch.setattr(module, "MAP_BYTES", 1 << 21)
    env = Environment.open(tmp_path / "chain", SCHEMA, readonly=True)
    assert env.map_bytes() == 2 * env.used_bytes() > 1 << 21
    env.close()


def test_a_limit_beyond_the_address_space_is_explained(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    with pytest.raises(OperationError) as caught:
        Environment.open(tmp_path / "chain", SCHEMA, limit_bytes=1 << 60)
    assert caught.value.slug == "store.address_space"
    opened(tmp_path / "chain").close()


def test_a_low_disk_refuses_before_it_writes(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    free = [DISK_FREE_BYTES_MIN]
    env = opened(tmp_path / "chain", disk_free=lambda path: free[0])
    fill(env, 1)
    free[0] = DISK_FREE_BYTES_MIN - 1
    with pytest.raises(OperationError) as caught:
        fill(env, 2)
    assert caught.value.slug == "store.disk_low" and not isinstance(caught.value, StorageBroken)
    with env.read() as txn:
        assert txn.count(STATE) == 1
    free[0] = DISK_FREE_BYTES_MIN
    fill(env, 2)
    env.close()


@pytest.mark.parametrize(("written", "known", "slug"), [(2, 1, "store.newer"), (1, 2, "store.older")])
def test_another_schema_is_refused(tmp_path: Path, written: int, known: int, slug: str) -> None:
    Environment.create(tmp_path / "chain", Schema(written, SCHEMA.tables), lambda txn: None)
    with pytest.raises(OperationError) as caught:
        Environment.open(tmp_path / "chain", Schema(known, SCHEMA.tables))
    assert caught.value.slug == slug
    # The lock is free again.
    Environment.open(tmp_path / "chain", Schema(written, SCHEMA.tables)).close()


def test_a_file_that_is_no_database_is_broken(tmp_path: Path) -> None:
    (tmp_path / "chain").mkdir()
    (tmp_path / "chain" / "data.mdb").write_bytes(b"nothing of the sort" * 1_000)
    with pytest.raises(StorageBroken):
        opened(tmp_path / "chain")


def test_append_out_of_order_is_our_bug(tmp_path: Path) -> None:
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain")
    env.write(lambda txn: txn.append(STATE, b"b", b""))
    with pytest.raises(AssertionError):
        env.write(lambda txn: txn.append(STATE, b"a", b""))
    env.close()


WRITER = """
import sys
from pathlib import Path
from node.store.environment import Environment
from node.store.tables import SCHEMA, STATE
env = Environment.open(Path(sys.argv[1]), SCHEMA)
rows = [(n.to_bytes(8, "big"), bytes(2_000)) for n in range(5_000)]
env.write(lambda txn: txn.put_many(STATE, rows))
"""


def test_readers_go_on_while_another_process_lets_the_database_grow(tmp_path: Path) -> None:
    """A reader that holds one view may begin another, however much was written in between."""
    create(tmp_path / "chain")
    env = opened(tmp_path / "chain", readonly=True)
    with env.read() as old:
        subprocess.run([sys.executable, "-c", WRITER, str(tmp_path / "chain")], check=True)
        with env.read() as young, env.peek() as peek:
            assert (old.count(STATE), young.count(STATE)) == (0, 5_000)
            assert peek.get(STATE, bytes(8)) is not None
    env.close()
