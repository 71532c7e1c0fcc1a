"""The SACCO that 5fc1b821 stopped in the middle of a working day goes on, and all its files still open."""

import pytest

from tests.released.stored_books import DAILY_WORK
from tests.released.stored_coop import StoredCoop, assert_pays, assert_reports_kept, assert_sound

BO = "coop124dhcmyqtwpmd80gvu6xnpemvsfmf7hd56hr4v"

pytestmark = pytest.mark.cluster


@pytest.fixture(scope="module")
def sacco(tmp_path_factory):
    with StoredCoop(DAILY_WORK, tmp_path_factory.mktemp("stored") / "sacco").running() as coop:
        yield coop


def read_balance(sacco, name):
    (balance,) = sacco.read(f"coop --home people/{name} --json me")["balances"]
    return int(balance["posted"])


def test_the_recorded_reports_are_unchanged(sacco):
    """They also read the directory, the lists of batches, and the notifier's and connector's databases."""
    assert_reports_kept(sacco, 22)


def test_the_pending_reversal_runs_once_it_is_approved(sacco):
    before = read_balance(sacco, "cy")
    sacco.run("coop --home people/wema --yes approvals approve 7")
    assert read_balance(sacco, "cy") == before - 500_00
    assert [one["number"] for one in sacco.read("coop --home people/wema --json approvals")] == [8, 9]


def test_the_pending_deposit_is_credited_after_its_second_count(sacco):
    before = read_balance(sacco, "ada")
    sacco.run("coop --home people/baraka --yes cash confirm 5")
    assert read_balance(sacco, "ada") == before + 30_000_00


def test_a_member_pays(sacco):
    assert_pays(sacco, "--home people/ada", BO)
    assert_sound(sacco)


def test_the_attachment_in_the_directory_opens(sacco):
    sacco.run("coop --home people/salma kyc show 1 shown.txt")
    assert (sacco.home / "shown.txt").read_bytes() == (sacco.home / "files" / "id.txt").read_bytes()


def test_the_sealed_backup_restores_the_directory_and_the_services(sacco):
    coopd = "coopd --home restored"
    restored = sacco.read(f"{coopd} --json backup restore backup --keys-passphrase passphrase.txt")
    assert restored["height"] == sacco.height
    sacco.run(f"{coopd} backup unseal", (sacco.home / "recovery-key.txt").read_text())
    sacco.run(f"{coopd} export csv --report balances --names --out names.csv")
    assert "Cy Example" in (sacco.home / "names.csv").read_text(encoding="utf-8")
    for name in ("notify/notifier.key", "connector-keys/connector.json"):
        assert (sacco.home / "restored" / name).read_bytes() == (sacco.home / "node" / name).read_bytes()
