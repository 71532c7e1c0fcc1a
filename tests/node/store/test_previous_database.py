"""A database that was replaced stays beside the new one until that has passed it."""

from pathlib import Path

import pytest

from node.store.environment import Environment
from node.store.previous_database import (
    PreviousDatabase,
    drop_passed,
    former_path,
    load_former,
    replace_store,
    set_aside,
)
from node.store.tables import META, SCHEMA


@pytest.fixture
def store(tmp_path: Path) -> Path:
    make(tmp_path / "store", b"first")
    return tmp_path / "store"


def make(path: Path, name: bytes) -> None:
    Environment.create(path, SCHEMA, lambda txn: txn.put(META, b"name", name))


def name_of(path: Path) -> bytes | None:
    env = Environment.open(path, SCHEMA)
    with env.read() as txn:
        found = txn.get(META, b"name")
    env.close()
    return found


def test_it_is_kept_until_the_new_one_has_passed_it(store: Path) -> None:
    set_aside(store, PreviousDatabase(7, wants_all_blocks=True))
    make(store, b"second")
    assert not drop_passed(store, 7) and name_of(former_path(store)) == b"first"
    assert load_former(store) == PreviousDatabase(7, wants_all_blocks=True)
    assert drop_passed(store, 8) and load_former(store) is None
    assert not drop_passed(store, 9) and name_of(store) == b"second"
    assert {path.name for path in store.parent.iterdir()} == {"store", "store.lock", "store.before.lock"}


def test_the_one_that_went_further_stays(store: Path) -> None:
    set_aside(store, PreviousDatabase(7))
    make(store, b"second")
    set_aside(store, PreviousDatabase(3, wants_all_blocks=True))
    assert not store.exists() and name_of(former_path(store)) == b"first"
    assert load_former(store) == PreviousDatabase(7, wants_all_blocks=True)


def test_what_is_wanted_is_remembered_without_a_database(tmp_path: Path) -> None:
    set_aside(tmp_path / "store", PreviousDatabase(0, wants_all_blocks=True))
    assert load_former(tmp_path / "store") == PreviousDatabase(0, wants_all_blocks=True)
    assert drop_passed(tmp_path / "store", 1)


def test_a_new_one_takes_the_place_of_the_old(store: Path, tmp_path: Path) -> None:
    make(tmp_path / "made", b"second")
    replace_store(store, tmp_path / "made", PreviousDatabase(7))
    assert (name_of(store), name_of(former_path(store))) == (b"second", b"first")
    assert load_former(store) == PreviousDatabase(7)
