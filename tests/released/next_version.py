"""A database version after the present one, for tests of the way there: one table more.

As a program it is `coopd` of that version: python -m tests.released.next_version run --home FOLDER
"""

import pytest

from node.__main__ import main as run_coopd
from node.store import bootstrap, derived_data, migrations, store
from node.store.environment import Environment, Txn
from node.store.migrations import Step
from node.store.tables import HEADERS, SCHEMA, Schema

MARKS = "marks"
NEXT = Schema(SCHEMA.version + 1, (*SCHEMA.tables, MARKS), SCHEMA.optional)


def mark_headers(env: Environment) -> None:
    """Write a row for each header, in several writes."""
    with env.read() as txn:
        keys = list(txn.ascend_keys(HEADERS))

    def write(part: list[bytes]) -> None:
        def work(txn: Txn) -> None:
            txn.put_many(MARKS, [(key, b"seen") for key in part])

        env.write(work)

    for at in range(0, len(keys), 100):
        write(keys[at : at + 100])


STEP = Step(NEXT, mark_headers)


def raise_version(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let this process, and those that it forks, be of the next version."""
    monkeypatch.setattr(store, "SCHEMA", NEXT)
    monkeypatch.setattr(derived_data, "SCHEMA", NEXT)
    monkeypatch.setattr(bootstrap, "convert_store", lambda path: migrations.convert_store(path, (STEP,)))


def main() -> None:
    raise_version(pytest.MonkeyPatch())
    run_coopd()


if __name__ == "__main__":
    main()
