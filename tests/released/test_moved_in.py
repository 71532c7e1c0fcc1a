"""The co-op that 84b5006b founded and filled with imported books goes on, and all its files still open."""

import re
from collections.abc import Iterator

import pytest

from tests.node.backoffice.importer.test_activation_letters import open_file
from tests.released.stored_books import MOVED_IN
from tests.released.stored_coop import (
    StoredCoop,
    adopt_controls,
    assert_pays,
    assert_reports_kept,
    assert_sound,
)

PASSPHRASE = "sample passphrase\n"
PRINT_KEY = "E7BH-3TGD-LG7F-DC6K-SUSR-ZAQ6"
ARCHIVE_KEY = "CK6A-SWDL-BYKB-JNWX-95VE-D5ZJ"
UNUSED_CODE = "7KKD-2GBN-7LTX-P5VD-DTCZ-7V8E"
"""The activation code in the letter of member 3."""
UNANSWERED = "tx19gyr0jqxcza8ep9l447z57sca2kkf9wv9njtnqs0lntygudf5rkqpdsk22"
WORKBOOK = "SACCO books Nov 2026 FINAL.xlsx"
REHEMA = "coop1uuket2e0uf4gnakv0d4tl5h9zraj998ckg9p8e"
MEMBER = "--home member"
FOUNDER = "--home node/coop --as wema"

pytestmark = pytest.mark.cluster


@pytest.fixture(scope="module")
def sacco(tmp_path_factory: pytest.TempPathFactory) -> Iterator[StoredCoop]:
    with StoredCoop(MOVED_IN, tmp_path_factory.mktemp("stored") / "sacco").running() as coop:
        yield coop


def test_the_recorded_reports_are_unchanged(sacco: StoredCoop) -> None:
    assert_reports_kept(sacco, 9)


def test_the_member_pays_with_her_sealed_key(sacco: StoredCoop) -> None:
    assert_pays(sacco, MEMBER, "wema", PASSPHRASE)
    assert_sound(sacco)


def test_the_unanswered_payment_is_not_made_twice(sacco: StoredCoop) -> None:
    """The payment in her outbox is in the last stored block. Resending it fetches its receipt."""
    before = sacco.read(f"coop {MEMBER} --json me", PASSPHRASE)["balances"]
    receipt = sacco.read(f"coop {MEMBER} --json tx resend", PASSPHRASE)
    assert (receipt["ref"], receipt["ok"], receipt["height"]) == (UNANSWERED, True, sacco.height)
    assert sacco.read(f"coop {MEMBER} --json tx list") == []
    verified = sacco.read(f"coop {MEMBER} --json verify receipt")
    assert (verified["id"], verified["valid"]) == (UNANSWERED, True)
    assert sacco.read(f"coop {MEMBER} --json me", PASSPHRASE)["balances"] == before != []


def test_the_sealed_register_opens(sacco: StoredCoop) -> None:
    entries = sacco.read(f"coop {FOUNDER} --json papers list")
    assert len({entry["member"] for entry in entries}) == 37
    sacco.run(f"coop {FOUNDER} papers show 2 entry.txt")
    assert (sacco.home / "entry.txt").read_text() == "Rehema Cherupai\n"


def test_the_letters_open_with_the_print_key(sacco: StoredCoop) -> None:
    letters = open_file(sacco.home / "letters" / "letters-001.html", PRINT_KEY)
    assert UNUSED_CODE in letters
    assert len(set(re.findall(r"(?:[0-9A-Z]{4}-){5}[0-9A-Z]{4}", letters))) == 35


def test_an_unused_code_activates_its_account(sacco: StoredCoop) -> None:
    sacco.run(f"coop --home third --yes connect {sacco.client.url}")
    claim = sacco.read(f"coop --home third --json claim {UNUSED_CODE} --plain")
    (waiting,) = sacco.read(f"coop {FOUNDER} --json desk claim")
    assert (waiting["member"], waiting["name"], waiting["address"]) == (3, "Baraka Oduvari", claim["address"])
    sacco.run(f"coop {FOUNDER} --yes desk claim {claim['check']}")
    assert_pays(sacco, MEMBER, claim["address"], PASSPHRASE)  # He has savings, but no free balance yet.
    assert_pays(sacco, "--home third", REHEMA)


def test_the_sealed_archive_holds_the_old_books(sacco: StoredCoop) -> None:
    archive = "books/opening-c8261dfb/old-books-f927359d.sealed"
    opened = sacco.read(f"coopd --home node --json books unseal {archive} --out unsealed", ARCHIVE_KEY)
    assert len(opened["files"]) == 5
    for name in (WORKBOOK, "answers.toml", "opening-c8261dfb/opening.book"):
        assert (sacco.home / "unsealed" / name).read_bytes() == (sacco.home / "books" / name).read_bytes()


def test_the_backup_restores_the_chain_and_the_node_keys(sacco: StoredCoop) -> None:
    restored = sacco.read(
        "coopd --home restored --json backup restore backup --keys-passphrase passphrase.txt"
    )
    assert (restored["height"], restored["isSealed"]) == (sacco.height, False)
    assert (sacco.home / "restored" / "gateway.token").exists()
    report = sacco.read("coopd --home restored --json db check --books")
    assert (report["sound"], report["base"], report["height"]) == (True, 0, sacco.height)
    assert sacco.read("coopd --home restored --json keys show") == sacco.read(
        "coopd --home node --json keys show"
    )


def test_a_new_backup_restores_the_imported_names(sacco: StoredCoop) -> None:
    paper = sacco.read("coop --json recovery-key new recovery.pub")["recoveryKey"]
    sacco.run("coopd --home node backup key recovery.pub")
    assert sacco.read("coopd --home node --json backup run backup")["missing"] == []
    sacco.run("coopd --home again backup restore backup --keys-passphrase passphrase.txt")
    sacco.run("coopd --home again backup unseal", paper)
    sacco.run("coopd --home again export csv --report balances --names --out names.csv")
    assert "Rehema Cherupai" in (sacco.home / "names.csv").read_text(encoding="utf-8")


def test_the_founder_adopts_internal_control_and_the_chain_goes_on(sacco: StoredCoop) -> None:
    adopt_controls(sacco, "node", lambda: assert_pays(sacco, MEMBER, "wema", PASSPHRASE))
    assert_pays(sacco, MEMBER, "wema", PASSPHRASE)
    assert_sound(sacco)
