"""What an operator types for an audit: the pack for a regulator, the check of the log, forgetting a year."""

import zipfile

import pytest

from node.backoffice.disclosure import load_year_secret
from node.common.config import CONFIG_FILE
from node.common.errors import OperationError
from node.daemon.jobs.access_log import make_record
from node.store.store import Store


@pytest.fixture
def node(village, tmp_path, monkeypatch):
    """Let `coopd` take the village's folder for a node's; one process opens a database once."""
    (tmp_path / CONFIG_FILE).write_text('operator = "n1"\n')
    with monkeypatch.context() as patch:
        patch.setattr(Store, "open", lambda *_, **__: village.chain.store)
        patch.setattr(Store, "close", lambda _: None)
        yield f"--home {tmp_path}"


def test_a_pack_has_the_quarter_as_far_as_the_engagement_opens_it(village, node):
    village.chain.go_to("2040-04-02", 46)
    village.ok("--as ada -y pay bo 12.34")
    village.chain.go_to("2040-07-01", 46)
    village.ok("--as ada -y pay bo 56.78")
    village.engage("books")
    village.engage(days=("2040-04-01", "2040-06-30"))

    def pack(engagement, until):
        return village.coopd(f"{node} audit pack {engagement} --until {until} --out pack.bin")

    assert "has not published a view key" in pack(1, "2040-06-30")[1]
    village.ok("--as audit -y memo publish")
    assert all(
        "pack.refused" in pack(*asked)[1]
        for asked in ((2, "2040-03-31"), (2, "2040-07-01"), (3, "2040-06-30"))
    )
    assert pack(1, "2040-06-30")[0] == 0 and village.json("--as ada audit access-log") == []
    assert "envelope.not_for_you" in village("--as ada audit open pack.bin mine.zip").text
    village.ok("--as audit audit open pack.bin books.zip")
    assert pack(2, "2040-06-30")[0] == 0 and village.json("--as ada audit access-log")[0]["method"] == "pack"
    village.ok("--as audit audit open pack.bin all.zip")
    with zipfile.ZipFile("books.zip") as books, zipfile.ZipFile("all.zip") as whole:
        assert {name.partition(".")[0] for name in books.namelist()} == {
            "trial-balance",
            "results",
            "balance-sheet",
            "control-accounts",
        }
        journal = whole.read("journal.csv").decode()
        assert len(whole.namelist()) == 20 and "12.34" in journal and "56.78" not in journal


def test_a_log_that_was_changed_is_not_on_record(village, node, tmp_path):
    village.engage()
    village.ask("audit", "savings_get", address=village.address("ada"))
    chain = village.chain
    chain.commit_later(86_400)
    log, now = village.gateway.service.read_log, chain.executor.head.time_ms // 1_000
    chain.commit(make_record(log, chain.executor, chain.operators[0].node_key, now))
    assert village.coopd_json(f"{node} audit log") == [{"day": "2040-01-01", "calls": 1, "isOnRecord": True}]
    file = log.find_file("2040-01-01")
    file.write_bytes(file.read_bytes().partition(b"\n")[0])
    assert village.coopd_json(f"{node} audit log") == [{"day": "2040-01-01", "calls": 0, "isOnRecord": False}]


def test_the_secret_of_a_year_is_destroyed_for_good(village, node, tmp_path):
    assert "cli.nothing" in village.coopd(f"{node} --yes audit erase-pseudonyms 2040")[1]
    load_year_secret(tmp_path, 2040)
    assert village.coopd(f"{node} --yes audit erase-pseudonyms 2040")[0] == 0
    with pytest.raises(OperationError, match="destroyed"):
        load_year_secret(tmp_path, 2040)
