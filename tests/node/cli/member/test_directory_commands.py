"""`coop directory`, and the commands of registrars, tellers and estates where there is a member directory."""

from pathlib import Path

import pytest

from node.backoffice.directory import papers
from node.backoffice.directory.details import Details
from node.backoffice.founding.problems import FoundingRefused
from node.client import Client, Failure
from node.client.json_values import to_hex
from node.daemon.monitoring.version_announcer import make_announcement
from node.wallet.home import find_vault
from node.wallet.kyc_vault import KycRecord, Vault
from node.wallet.member_register import Entry
from protocol.builtins import LATEST
from protocol.contracts.registry.upgrades import UPGRADE_DELAY_BLOCKS
from tests.node.cli.member.directory_town import bare_town, directory_coop, serve, town  # noqa: F401
from tests.node.cli.member.founded_shell import StoredCoop, key_of, open_town
from tests.node.gateway.filled_directory import NODE
from tests.protocol.founded import DAY, DOC, Founded, c
from tests.protocol.ledger_world import person

# ruff: noqa: F811

SCAN = bytes(range(256)) * 10
SALT = bytes(range(32))


def open_vault(town):
    return Vault(find_vault(town.open_home("reg").path, person("reg").address), key_of("reg"))


def commit_to(town, name, record):
    town.coop.do(person(name), c("members.update_kyc", person(name), record.compute_commitment()))


def test_a_founding_names_its_directory_nodes_or_leaves_the_decision_to_the_members(directory_coop):
    assert directory_coop.ask("auth", "roles", NODE, None) == ("directory",)
    assert Founded(members=5).ask("members", "role", "directory") is None
    with pytest.raises(FoundingRefused, match="south is not one of the operators"):
        Founded(members=5, directory={"nodes": ["south"]})


def test_a_bank_account_counts_after_a_second_officer_and_is_then_found(town):
    town.ok("reg", "--yes directory edit 4 --bank-account 'de12 0000 0000 0000 0010 14'")
    town.coop.wait(2 * DAY + 60)
    assert "Matches: 0" in town.ok("till", "directory search DE12000000000000001014")
    town.ok("till", "--yes approvals approve 1")
    assert "member 4" in town.ok("till", "directory search DE12000000000000001014")
    assert "bank accounts DE12000000000000001014" in town.ok("m0", "directory show")


def test_staff_search_show_and_edit_and_a_member_sees_only_their_own_record(town):
    assert "member 4   Tumaini Wambiro   0700 000010" in town.ok("till", "directory search wambiro tum")
    assert "north" in town.ok("d0", "directory") and "Matches: 0" in town.ok("till", "directory search zz")
    assert town.run("m1", "directory search wambiro").code == town.run("m1", "directory show 4").code == 1
    edited = town.ok("reg", "--yes directory edit 4 --address 'Mill Lane 3' --phone '0700 000011'")
    assert "same phone number: member 5" in edited and "verified again" not in edited
    shown = town.ok("m0", "directory show")
    assert "waits for a second officer" in shown
    approval = town.ok("till", "--yes approvals approve 1")
    assert (
        'address: from "" to "Mill Lane 3"' in approval and 'email: still "tumaini@members.test"' in approval
    )
    assert 'Salma Kiptavo changed address from "" to "Mill Lane 3"' in town.ok("m0", "directory show")
    assert town.json("till", "directory show 4")["contacts"]["phones"] == ["0700 000011"]
    for line, refusal in (
        ("4 --address 'Mill Lane 3'", "directory.unchanged"),
        ("5 --id-number 1234-5678", "directory.duplicate_id"),
        ("6 --born 1984-03-14", "directory.bad_field"),
    ):
        assert refusal in town.run("reg", f"--yes directory edit {line}").text
    assert "directory.in_use" in town.run("reg", "--yes directory erase 4").text


def test_the_python_client_enters_finds_and_erases_a_person(town):
    registrar = Client.connect("http://localhost:1", profile=town.open_home("reg").path).account(
        key_of("reg")
    )
    visitor = person("visitor").address
    town.coop.do(town.coop.registrar, c("auth.open", visitor))
    registrar.prepare_record(visitor, name="Zuri Oduvari", phones=["0711 222333"]).submit()
    assert [one["name"] for one in registrar.search_directory("+254711222333")["items"]] == ["Zuri Oduvari"]
    with pytest.raises(Failure, match="not changed") as refusal:
        registrar.prepare_record(visitor, phone="1")
    assert "no field phone" in refusal.value.why
    town.coop.run(seconds=1_828 * DAY)
    registrar.prepare_erasure(visitor).submit()
    assert registrar.fetch_record(visitor)["state"] == "erased"


def test_enrolment_and_kyc_commands_leave_nothing_on_the_registrars_machine(town):
    enrolled = town.json(
        "reg", "--yes teller enrol 'Amani Talusi' letter.html --id-document 'ID card 2345678'"
    )
    assert town.json("till", f"directory show {enrolled['member']}")["details"]["idNumber"] == "2345678"
    town.ok("reg", f"--yes kyc verify {enrolled['member']}", b"2345678\n")
    assert town.ok("d0", "kyc hash", b"1\n").startswith("0x"), "who is no registrar uses their own secret"
    deposit = f"cash in {enrolled['member']} 100 --dry-run"
    assert "Amani Talusi" in town.ok("till", deposit)
    assert "duplicate_id" in town.run("reg", "--yes teller enrol Twin other.html --id-document 2345678").text
    Path("scan.tiff").write_bytes(SCAN)
    commit_to(town, "m0", KycRecord(4, "", SALT, SCAN))
    town.ok("reg", f"--yes kyc store 4 scan.tiff --salt {to_hex(SALT)} --keep-until +10d")
    town.ok("reg", "kyc show 4 back.tiff")
    assert Path("back.tiff").read_bytes() == SCAN
    assert (open_vault(town).commitments(), open_vault(town).has_pepper()) == ((), False)

    assert "member 4   scan.tiff, 2,560 bytes, kept until" in town.ok("reg", "kyc list")
    assert "docs.retained" in town.run("reg", "--yes kyc erase 4").text
    town.coop.wait(11 * DAY)
    assert "Request 1 is pending" in town.ok("reg", "--yes kyc erase 4")
    town.ok("d0", "--yes approvals approve 1")
    assert town.json("reg", "kyc list") == [] and "Tumaini Wambiro" in town.ok("m0", "directory show")


def test_the_register_moves_once_without_loss(bare_town, monkeypatch):
    town, vault = bare_town, open_vault(bare_town)
    member = town.json("reg", "--yes teller enrol 王秀英 letter.html --id-document 身份证11010519491231002X")[
        "member"
    ]
    town.ok("reg", f"--yes kyc verify {member}", b"11010519491231002X\n")
    row = town.coop.ask("members", "member", member)
    commit_to(town, "m0", scan := KycRecord(4, "scan.tiff", SALT, SCAN))
    vault.keep(scan)
    vault.keep(Entry("Never Confirmed", "").make_record())
    assert "directory.not_here" in town.run("reg", "--yes directory upload").text

    serve(town, {})
    monkeypatch.setattr(papers, "ATTACHMENT_BYTES_MAX", 1_000)
    first = town.json("reg", "--yes directory upload --erase-local")
    assert first == {"uploaded": 2, "filed": 0, "erased": 0, "left": [0], "pepperWaits": False}
    height = town.coop.height
    assert town.json("reg", "--yes directory upload --erase-local") == first | {
        "uploaded": 0,
        "filed": 2,
        "erased": 2,
    }
    assert town.coop.height == height and len(vault.commitments()) == 1

    assert town.coop.ask("members", "member", member) == row and row.kyc_level == 1
    details = town.json("till", f"directory show {member}")["details"]
    assert (details["name"], details["idType"], details["idNumber"]) == (
        "王秀英",
        "身份证",
        "11010519491231002X",
    )
    assert town.sign_in("reg").call("directory_computeTags", numbers=["1"]) == [
        to_hex(vault.compute_tag("1"))
    ]
    town.ok("reg", "kyc show 4 back.tiff")
    town.ok("reg", f"kyc show {member} entry.txt")
    assert Path("back.tiff").read_bytes() == SCAN
    assert Path("entry.txt").read_text(encoding="utf-8") == "王秀英\n身份证11010519491231002X"


def test_erasing_respects_a_documents_date_and_removes_the_registrars_copy_too(town):
    coop, leaver = town.coop, person("applicant")
    record = KycRecord(9, "scan.tiff", SALT, SCAN)
    coop.do(coop.registrar, c("members.apply", 1, leaver, record.compute_commitment(), None))
    Path("scan.tiff").write_bytes(SCAN)
    town.ok("reg", f"--yes kyc store 9 scan.tiff --salt {to_hex(SALT)} --keep-until +2000d")
    open_vault(town).keep(record)
    coop.do(leaver, c("members.decline", 9))
    assert "directory.retained" in town.run("reg", "--yes directory erase 9").text
    coop.run(seconds=1_828 * DAY)
    assert "docs.retained" in town.run("reg", "--yes directory erase 9").text
    coop.run(seconds=200 * DAY)
    town.ok("reg", "--yes kyc erase 9")
    assert "has been erased" in town.ok("reg", "directory show 9")
    assert open_vault(town).commitments() == () and town.keeper.vault.list_filed(leaver.address) == set()


def test_directors_find_the_nominees_of_an_estate_by_member_number(town):
    heir = town.address("m1")
    town.ok("m0", "--yes nominate '100% Juma' --file first.json")
    town.ok("m0", "--yes nominate --withdraw")
    assert (
        town.sign_in("m0").call("directory_getOwnEntry", account=town.address("m0"), kind="nominees") is None
    )
    assert "directory keeps the list" in town.ok("m0", f"--yes nominate '100% Amina Otieno = {heir}'")
    Path("nominees.json").unlink()
    assert "Amina Otieno" in town.ok("m0", "nominate")
    assert "only after a death" in town.run("d0", "estate show 4").text
    assert "Give a copy" in town.ok("m2", "--yes nominate '100% Juma'"), "a member without a record"
    town.coop.checked(town.coop.registrar, c("members.report_death", 4, DOC))
    town.coop.wait(30 * DAY)
    assert "Amina Otieno" in town.ok("d0", "estate show 4")
    before, request = town.coop.free(person("m1")), town.file("d0", "estate settle 4")
    town.ok("d1", f"--yes approvals approve {request}")
    assert town.coop.free(person("m1")) > before


@pytest.fixture
def old_town(tmp_path, monkeypatch):
    """A co-op that was founded with the rules of release 0.2.0."""
    founded = StoredCoop(tmp_path / "founded", members=5, board=3, form=1)
    founded.elect("board", founded.directors)
    founded.chain.store.close()
    yield from open_town(founded, tmp_path, monkeypatch)


def carry(town, line, wait_days, readings=1):
    """Let a member propose, everybody vote yes in each reading, and the waiting period pass."""
    coop, proposal = town.coop, int(town.json("m0", f"--yes {line}")["results"][0])
    for _ in range(readings):
        while coop.ask("voting", "proposal", proposal) is None:
            coop.wait(DAY)
        coop.wait(7 * DAY + 60)
        for one in coop.members:
            coop.do(one, c("voting.vote", one, proposal, 1))
        coop.wait(17 * DAY)
        proposal += 1
    coop.wait(wait_days * DAY)


def test_a_coop_with_the_released_rules_adopts_the_directory_by_its_members_votes(old_town):
    town, coop = old_town, old_town.coop
    assert "coop upgrades propose" in town.ok("d0", "directory")
    assert "coop upgrades propose" in town.run("m0", "--yes directory adopt").text
    carry(town, "upgrades propose", 15)
    coop.run(make_announcement(town.chain.executor, key_of("node"), coop.time))
    for _ in range(UPGRADE_DELAY_BLOCKS + 1):
        coop.run(seconds=DAY)
    assert LATEST.by_name["directory"].id in coop.running.by_id
    assert "coop directory adopt" in town.run("d0", "--yes directory appoint north").text
    carry(town, "directory adopt", 31, readings=2)
    assert "already decided" in town.run("m0", "--yes directory adopt").text
    town.ok("d1", f"--yes approvals approve {town.file('d0', 'directory appoint north')}")
    coop.wait(2 * DAY + 60)
    serve(town, {})
    town.ok("reg", "--yes directory edit 4 --name 'Tumaini Wambiro'")
    assert "Tumaini Wambiro" in town.ok("till", "directory search tum")
    refused = town.run("d0", "--yes directory dismiss north")
    assert refused.code == 2 and "--last" in refused.text
    assert "the last directory node" in town.run("d0", "--yes directory dismiss north --last").text
    assert "the last directory node" in town.ok("d1", "--yes approvals approve 2")
    assert "directory.not_here" in town.run("till", "directory search tum").text


@pytest.mark.parametrize(
    ("typed", "kind", "number"),
    [
        ("ID card 2345678", "ID card", "2345678"),
        ("passport: AK 0123", "passport: AK", "0123"),
        ("passport A1234 567", "passport", "A1234 567"),
        ("X1234", "", "X1234"),
        ("known to the chief", "known to the chief", ""),
    ],
)
def test_an_id_document_is_read_as_a_type_and_a_number(typed, kind, number):
    assert papers.make_details(Entry("Ada", typed)) == Details("Ada", kind, number)
