"""Migrate a database of an older schema version before the node opens it.

A step leads from one version of the schema to the next. All steps run in a copy, which takes the place of the
old database when it is whole: a stop at any moment leaves one that opens. The old one is kept until the node
has gone on with the new one (`previous_database.py`).
"""

import shutil
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from node.common.errors import OperationError
from node.common.files import sync
from node.common.i18n.message import _
from node.common.log import get_logger
from node.store.blocks import load_head
from node.store.environment import DATA_FILE, DISK_FREE_BYTES_MIN, Environment, free_disk_bytes, locked
from node.store.previous_database import PreviousDatabase, finish_replacing, replace_store
from node.store.tables import Schema

COPIED_BYTES: Final = 64 << 20
"""How much is copied between two looks at the clock."""

TOLD_SECONDS: Final = 10.0
"""How often the log tells how far the copy is."""


class Step(NamedTuple):
    """Lead a database from the version before to the one of a schema.

    Args:
        convert: changes the rows, in as many writes as it likes: the database is not used before it is whole.
            Old and new tables are there; those that the schema has no more go afterwards.
    """

    schema: Schema
    convert: Callable[[Environment], None]


STEPS: Final[tuple[Step, ...]] = ()
"""From version 3, the first that was released, to `SCHEMA`: a new version adds its step here."""


def convert_store(
    path: Path, steps: Sequence[Step] = STEPS, disk_free: Callable[[Path], int] = free_disk_bytes
) -> None:
    """Bring a database to the newest version; nothing happens when it has that, or when no step leads there.

    Raises:
        OperationError: store.locked, store.disk_low; what was there stays as it was.
    """
    with locked(path):
        finish_replacing(path)
        if not (path / DATA_FILE).exists():
            return
        found = Environment.read_version(path)
        due = [step for step in steps if step.schema.version > found]
        if due and due[0].schema.version == found + 1:
            _check_space(path, disk_free)
            _convert(path, due)


def _convert(path: Path, steps: Sequence[Step]) -> None:
    log, began = get_logger("store"), time.monotonic()
    draft = path.with_name(path.name + ".converted")
    shutil.rmtree(draft, ignore_errors=True)
    draft.mkdir(mode=0o700)
    _copy(path / DATA_FILE, draft / DATA_FILE)
    for step in steps:
        log.warning("store.converting", to_version=step.schema.version, do="wait; the old one is kept")
        Environment.convert(draft, step.schema, step.convert)
    env = Environment.open(draft, steps[-1].schema, readonly=True)
    with env.read() as txn:
        height = load_head(txn).height
    env.close()
    sync(draft / DATA_FILE)
    replace_store(path, draft, PreviousDatabase(height))
    log.warning("store.converted", height=height, seconds=round(time.monotonic() - began, 1))


def _copy(source: Path, target: Path) -> None:
    """Copy the file of a database without a writer, and tell the log how far it is."""
    size, told = source.stat().st_size, time.monotonic()
    target.touch(mode=0o600)
    with source.open("rb") as old, target.open("wb") as new:
        while data := old.read(COPIED_BYTES):
            new.write(data)
            if time.monotonic() - told >= TOLD_SECONDS:
                told = time.monotonic()
                get_logger("store").warning("store.copying", mib=new.tell() >> 20, of_mib=size >> 20)


def _check_space(path: Path, disk_free: Callable[[Path], int]) -> None:
    free, needed = disk_free(path), (path / DATA_FILE).stat().st_size + DISK_FREE_BYTES_MIN
    if free < needed:
        raise OperationError(
            "store.disk_low",
            _("Node did not start: there is not enough disk space to convert its database."),
            _(
                "{free} MiB are free for {path}, but {needed} MiB are needed.",
                free=free >> 20,
                path=path,
                needed=needed >> 20,
            ),
            _("free some space and start the node again; until then, you can still run the older version"),
        )
