"""`coopd export`: the whole books, and parts of them, add up to what the state says."""

import csv
import datetime
import io
import time
from collections.abc import Iterator
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

from node.cli.operator.export import export_books, write_books
from node.common.errors import OperationError
from node.common.parsing import BadInput
from node.store.backup.create import write_backup
from node.store.backup.folder import BackupFolder
from node.store.backup.restore import make_store, open_backup
from node.store.snapshot_files import SnapshotFolder
from node.store.snapshots import create_snapshot, open_snapshot, restore_store
from node.store.store import Store
from tests.node.job_chain import make_job_chain
from tests.node.small_chain import SmallChain
from tests.released.stored_books import ARCHIVES, unpack_books

ABOVE = 150


@pytest.fixture
def chain(tmp_path: Path) -> Iterator[SmallChain]:
    made = make_job_chain(tmp_path / "store", int(time.time() * 1_000) - 60_000)
    yield made
    made.store.close()


def read_csv(text: str) -> list[dict[str, Any]]:
    return list(csv.DictReader(io.StringIO(text)))


def test_the_journal_is_in_the_order_of_time(chain: SmallChain) -> None:
    text, rows = write_books(chain.store, "csv")
    found = read_csv(text)
    assert len(found) == rows and [int(row["height"]) for row in found] == [0, 0, 0, 4, 4, 4, 6]
    assert sum(Decimal(row["amount"]) for row in found[3:]) == Decimal("3.15")


def test_days_cut_the_books(chain: SmallChain) -> None:
    whole, rows = write_books(chain.store, "csv")
    days = sorted({row["date"] for row in read_csv(whole)})
    assert write_books(chain.store, "csv", days[0], days[-1]) == (whole, rows)
    assert write_books(chain.store, "csv", to_day="1999-12-31")[1] == 0
    assert write_books(chain.store, "csv", "2199-12-31")[1] == 0


@pytest.mark.parametrize(
    "days", [("", ""), ("2199-12-31", ""), ("", "2199-12-31"), ("2000-01-01", "2199-12-31")]
)
def test_beancount_agrees_with_the_state(chain: SmallChain, days: tuple[str, str]) -> None:
    loader = pytest.importorskip("beancount.loader")
    text, rows = write_books(chain.store, "beancount", *days)
    entries, errors, _ = loader.load_string(text)
    assert errors == [] and text.count(" balance ") > 3
    assert sum(type(entry).__name__ == "Transaction" and "height" in entry.meta for entry in entries) == rows


def test_books_are_exported_to_a_file(tmp_path: Path) -> None:
    chain = make_job_chain(tmp_path / "store", int(time.time() * 1_000) - 60_000)
    text = write_books(chain.store, "csv")[0]
    chain.store.close()
    export_books(tmp_path / "store", "csv", tmp_path / "books.csv", "", "")
    assert (tmp_path / "books.csv").read_bytes() == text.encode()
    with pytest.raises(BadInput):
        export_books(tmp_path / "store", "camt053", tmp_path / "books.xml", "", "")


def test_a_day_is_read_as_people_type_it(chain: SmallChain) -> None:
    day = datetime.date.fromisoformat(read_csv(write_books(chain.store, "csv")[0])[-1]["date"])
    typed = f"{day.day}.{day.month}.{day.year}", f"{day.year}年{day.month}月{day.day}日"
    assert write_books(chain.store, "csv", *typed) == write_books(chain.store, "csv", str(day), str(day))
    for days in (("2026-13-01", ""), ("", "2026-02-30"), ("01/04/2026", ""), ("2026-04-02", "2026-04-01")):
        with pytest.raises(BadInput):
            write_books(chain.store, "csv", *days)


def test_movements_have_words_and_memos(chain: SmallChain) -> None:
    chain.commit(chain.pay("ada", "bo", 5, "种子"))
    row = read_csv(write_books(chain.store, "csv")[0])[-1]
    assert (row["description"], row["memo"]) == ("payment", "种子")
    assert '"种子"' in write_books(chain.store, "beancount")[0]


def test_balances_are_asserted_after_the_last_day_of_the_period(chain: SmallChain) -> None:
    text = write_books(chain.store, "beancount", "1999-12-01", "1999-12-31")[0]
    assert {line[:10] for line in text.splitlines() if " balance " in line} == {"2000-01-01"}


def test_books_that_begin_with_a_snapshot_say_where(tmp_path: Path) -> None:
    """The first days are refused; later ones are as on a node that has everything."""
    archive = ARCHIVES[0]
    store_path = Path(unpack_books(archive, tmp_path / "ln", 27_800).state.nodes[0].home) / "store"
    store, snapshots = Store.open(store_path), SnapshotFolder(tmp_path / "snapshots")
    genesis = store.genesis()
    create_snapshot(store, snapshots, ABOVE)
    restore_store(open_snapshot(snapshots, ABOVE, genesis), snapshots, tmp_path / "young")
    backup = BackupFolder(tmp_path / "backup")
    write_backup(store, backup)
    make_store(backup, genesis, open_backup(backup, genesis), tmp_path / "young")

    out = tmp_path / "books.csv"
    for first in ("", "2000-01-01"):
        with pytest.raises(OperationError) as caught:
            export_books(tmp_path / "young", "csv", out, first, "")
        assert caught.value.slug == "export.incomplete" and not out.exists()
    day = caught.value.do[-10:]
    export_books(tmp_path / "young", "csv", out, day, "")
    assert read_csv(out.read_text())[0]["date"] >= day
    young = Store.open(tmp_path / "young")
    for form in ("csv", "beancount", "saf-t"):
        assert write_books(young, form, day) == write_books(store, form, day)
    young.close()
    store.close()
