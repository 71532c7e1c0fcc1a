"""A registrar on her own machine feeds her register into a node's backup, and takes it back after a loss."""

import json
import shutil
from base64 import b64encode
from contextlib import closing
from pathlib import Path

import pytest

from node.backoffice import register_backup
from node.common.config import NODE_KEY, Config
from node.gateway.methods import register_backup as methods
from node.store.backup import private_files
from node.store.backup.folder import BackupFolder
from node.store.backup.last_backup import LastBackup, save_last_backup
from node.store.backup.omissions import REGISTER_AGE_DAYS_MAX, list_omissions
from node.store.backup.sealed_folder import SEALED_DAYS_MAX
from node.store.store import Store
from node.wallet.home import find_vault
from node.wallet.keyring import Keyring
from node.wallet.kyc_vault import KycRecord, Vault
from node.wallet.recovery_key import derive_recovery_key
from node.wallet.sealed_file import (
    REGISTER_BYTES_MAX,
    REGISTER_LOOKUPS_MAX,
    REGISTER_PART_BYTES_MAX,
    Header,
    Pepper,
    PersonalRecord,
    read_sealed,
    write_sealed,
)
from protocol.params import PROGRAM_INSTRUCTIONS_MAX
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.founded import DAY, TERM, c
from tests.protocol.ledger_world import person

TOKEN = {"authorization": "Bearer token"}


class Office:
    """The registrar `reg` has enrolled Nia and Juma, and the node has the board's recovery key."""

    def __init__(self, town: Town) -> None:
        self.town, self.registers = town, town.folder / "registers"
        made = town.json("d0", "recovery-key new recovery-key.pub")
        self.paper, self.fingerprint = made["recoveryKey"].encode(), made["fingerprint"]
        self.secret = derive_recovery_key(made["recoveryKey"])
        self.nia, self.juma = (
            town.json("reg", f"-y teller enrol {name} {name}.html --id-document 'ID {name}'")
            for name in ("Nia", "Juma")
        )

    def send(self) -> Path:
        self.town.ok("reg", f"kyc backup --fingerprint {self.fingerprint}")
        (file,) = self.registers.iterdir()
        return file

    def vault(self, name: str = "reg") -> Vault:
        return Vault(find_vault(self.town.folder / name, person(name).address), key_of(name))

    def names(self, name: str = "reg") -> set[bytes]:
        vault = self.vault(name)
        return {vault.open(one).content.split(b"\n")[0] for one in vault.commitments()}

    def lose_machine(self) -> None:
        shutil.rmtree(self.town.folder / "reg")

    def call(self, method: str, officer: str = "reg", **params):
        """Call with the node's token, and return the result or the slug of the refusal."""
        params["officer"] = self.town.address(officer)
        answer = self.town.gateway.post(
            {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}, headers=TOKEN
        )
        return answer["result"] if "result" in answer else answer["error"]["data"]["slug"]

    def put(self, data: bytes, size: int, offset: int = 0):
        return self.call("backup_putRegister", size=size, offset=offset, data=b64encode(data).decode())

    def copy_node(self, name: str, *folders: str) -> Config:
        """Return a data directory with the node's ledger, because a process can open a database only once."""
        config = Config(self.town.folder / name)
        for folder in ("store", *folders):
            shutil.copytree(self.town.folder / folder, config.home / folder)
        Keyring(config.keys_path).save(NODE_KEY, key_of("node"), None)
        shutil.copy("recovery-key.pub", config.home)
        return config

    def back_up(self, config: Config) -> BackupFolder:
        backup = BackupFolder(self.town.folder / "backup")
        backup.path.mkdir(exist_ok=True)
        sealed = private_files.save_private_files(config, backup, self.town.chain.genesis_hash)
        save_last_backup(config, LastBackup(0, 0, str(backup.path), sealed_since=sealed.since))
        return backup

    def unseal(self, config: Config, backup: BackupFolder) -> private_files.Unsealed:
        private_files.fetch_sealed_files(config, backup)
        with closing(Store.open(config.store_path, readonly=True)) as store:
            return private_files.unseal(config, store, config.home / "unopened.sealed", self.secret)


@pytest.fixture
def office(town: Town) -> Office:
    return Office(town)


def test_names_scans_and_findings_survive_the_loss_of_node_and_registrar(office: Office) -> None:
    town, scan = (
        office.town,
        KycRecord(office.nia["member"], "id.png", b"s" * 32, b"x" * REGISTER_PART_BYTES_MAX),
    )
    office.vault().keep(scan)
    tag = town.ok("reg", "kyc hash", b"ID 77")
    town.ok("m1", "-y memo publish")
    town.ok("m0", "-y audit raise 'Entry 1 has no voucher.'")
    sent = office.send()
    assert b"Nia" not in sent.read_bytes()
    entries = list(read_sealed(sent, town.chain.genesis_hash, office.secret))
    nia = town.open_home("reg").find_address(office.nia["address"])
    kinds = [one.kind for one in entries if isinstance(one, PersonalRecord) and one.account == nia]
    assert sorted(kinds) == ["attachment", "record"]
    backup = office.back_up(office.copy_node("node", "registers", "findings"))

    for folder in ("reg", "m0", "m1", "registers", "findings"):
        shutil.rmtree(town.folder / folder)
    assert "backup.no_register" in town.run("reg", "kyc restore", office.paper).text
    assert "voucher" not in town.ok("m1", "audit show 1")
    new = office.copy_node("new")
    office.unseal(new, backup)
    for folder in ("registers", "findings"):
        (new.home / folder).rename(town.folder / folder)
    assert "Entry 1 has no voucher." in town.ok("m1", "audit show 1")
    assert json.loads(town.ok("reg", "--json kyc restore", office.paper)) == {"records": 3, "erased": 0}
    assert {b"Nia", b"Juma"} < office.names() and office.vault().open(scan.compute_commitment()) == scan
    assert town.ok("reg", "kyc hash", b"ID 77") == tag
    assert town.json("reg", "kyc backup") == {"records": 3, "fingerprint": office.fingerprint}


def test_an_operators_own_key_is_never_used_without_its_fingerprint(office: Office) -> None:
    town = office.town
    assert town.ok("d1", "recovery-key check", office.paper).split()[-1] == office.fingerprint
    assert town.run("d0", "recovery-key new recovery-key.pub").code != 0, "a key file is not overwritten"
    code, text = town.run("reg", "-y kyc backup")
    assert code != 0 and "backup.fingerprint" in text and office.fingerprint not in text
    before = office.send().read_bytes()
    Path("recovery-key.pub").unlink()
    assert "this node has no recovery key" in town.run("reg", "kyc backup").text
    assert office.put(b"x", 1) == "backup.no_recovery_key"
    other = town.json("operator", "recovery-key new recovery-key.pub")["fingerprint"]
    for option in ("", "--replace", f"--fingerprint {office.fingerprint}", f"--fingerprint {other[:-2]}"):
        text = town.run("reg", f"-y kyc backup {option}").text
        assert "backup.fingerprint" in text and other not in text
    assert [file.read_bytes() for file in office.registers.iterdir()] == [before]
    assert town.json("reg", f"kyc backup --fingerprint {other}")["fingerprint"] == other


def test_only_a_registrar_sends_or_fetches_a_register(office: Office) -> None:
    town, reg = office.town, office.town.address("reg")
    before = office.send().read_bytes()
    for name in ("till", "d0", "m4"):
        assert "auth.role" in town.run(name, f"kyc backup --fingerprint {office.fingerprint}").text
        assert "auth.role" in town.run(name, f"kyc restore --from {reg}", office.paper).text
    assert office.call("backup_findAccounts", "m4", members=[1]) == "auth.role"
    assert office.call("backup_findErased", "m4", registrar=reg, commitments=[]) == "auth.role"
    assert town.gateway.call("backup_listRegisters", officer=reg)["data"]["slug"] == "rpc.not_yours"
    header = Header(town.chain.genesis_hash, person("reg").address, office.secret.public_key)
    for one, signer, slug in (
        (header, None, "backup.bad_upload"),
        (header, key_of("m4"), "signin.wrong_key"),
        (header._replace(recovery_key=key_of("m4").public_key), key_of("reg"), "backup.bad_upload"),
    ):
        write_sealed(Path("upload"), one, [], signer)
        assert office.put(Path("upload").read_bytes(), Path("upload").stat().st_size) == slug
    assert [file.read_bytes() for file in office.registers.iterdir()] == [before]


def test_a_successor_takes_the_register_over_and_a_forged_one_is_not_taken(office: Office) -> None:
    town, sent = office.town, office.send()
    town.coop.checked(town.coop.directors[-1], c("members.grant_role", person("m4"), "registrar", TERM))
    town.coop.wait(10 * DAY)
    header = Header(town.chain.genesis_hash, person("m4").address, office.secret.public_key)
    for signer, slug in ((None, "backup.sealed"), (key_of("operator"), "cli.not_confirmed")):
        write_sealed(Path("forged"), header, [Pepper(bytes(32))], signer)
        assert slug in town.run("m4", "kyc restore --file forged", office.paper).text
    assert not office.vault("m4").has_pepper()
    for source in (f"--from {town.address('reg')}", f"--file {sent}"):
        town.ok("m4", f"kyc restore {source}", office.paper)
        assert office.names("m4") == {b"Nia", b"Juma"}


def test_an_empty_register_on_a_new_machine_does_not_replace_the_copy(office: Office) -> None:
    office.send()
    office.lose_machine()
    line = f"kyc backup --fingerprint {office.fingerprint}"
    assert "backup.other_register" in office.town.run("reg", line).text
    assert office.town.json("reg", f"{line} --replace")["records"] == 0


def test_a_restore_applies_the_erasures_that_a_registrar_has_recorded(office: Office) -> None:
    town = office.town
    office.send()
    shutil.copytree(town.folder / "reg", town.folder / "coop")  # as a single founder has it
    backup = office.back_up(office.copy_node("node", "coop"))
    town.ok("reg", f"-y kyc erase {office.nia['member']}")
    (juma,) = office.vault().commitments()
    stranger = person("m4")
    town.coop.do(stranger, c("docs.register", stranger, juma, "papers", 0))
    number = town.json("reg", f"query docs find 0x{juma.hex()}")["value"]["document"]
    town.coop.do(stranger, c("docs.erase", stranger, int(number)))
    office.lose_machine()
    assert json.loads(town.ok("reg", "--json kyc restore", office.paper)) == {"records": 1, "erased": 1}
    assert office.names() == {b"Juma"}
    for config in (office.copy_node("new"), office.copy_node("unsealed-early", "coop")):
        assert office.unseal(config, backup).erased == 1
        (vault,) = (config.home / "coop").glob("papers-*")
        assert {path.stem for path in vault.iterdir()} == {juma.hex(), "recovery-key"}


def test_a_successor_erases_many_records_after_the_retention_that_her_predecessor_set(office: Office) -> None:
    town, reg, number = office.town, person("reg"), office.nia["member"]
    scans = [
        KycRecord(number, "scan", bytes([at]) * 32, b"scan") for at in range(PROGRAM_INSTRUCTIONS_MAX // 2)
    ]
    office.vault().save_all(scans)
    until = town.coop.time_ms // 1_000 + 15 * DAY
    town.coop.do(reg, c("docs.register", reg, scans[0].compute_commitment(), "papers", until))
    sent = office.send()
    town.coop.checked(town.coop.directors[-1], c("members.grant_role", person("m4"), "registrar", TERM))
    town.coop.wait(10 * DAY)
    town.ok("m4", f"kyc restore --file {sent}", office.paper)
    assert "docs.retained" in town.run("m4", f"-y kyc erase {number}").text and b"Nia" in office.names("m4")
    town.coop.wait(10 * DAY)
    town.ok("m4", f"-y kyc erase {number}")
    assert f"erased: {len(scans) + 1}." in town.ok("m4", f"kyc restore --file {sent}", office.paper)
    assert office.names("m4") == {b"Juma"}


def test_a_register_is_reported_when_it_is_old_and_its_last_copy_is_kept(office: Office) -> None:
    office.send()
    config, start = office.copy_node("node", "registers"), office.town.coop.time_ms // 1_000
    last = LastBackup(0, 0, "", True, office.fingerprint)
    for days, count, why in (
        (REGISTER_AGE_DAYS_MAX, 2, ""),
        (REGISTER_AGE_DAYS_MAX + 1, 2, "its copy is 8 days old."),
        (SEALED_DAYS_MAX - 1, 2, "its copy is 29 days old."),
        (SEALED_DAYS_MAX, 2, "its copy is 30 days old."),
    ):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr("time.time", lambda days=days: start + days * DAY)
            backup = office.back_up(config)
            assert "".join([one.why for one in list_omissions(config, last)]) == why
        assert len([*backup.path.rglob("*-register-*"), *config.home.rglob("*-register-*")]) == count


def test_only_an_intact_successor_lets_a_register_expire(office: Office) -> None:
    office.send()
    (first,) = office.back_up(office.copy_node("first", "registers")).path.rglob("*-register-*")
    office.town.coop.run(seconds=SEALED_DAYS_MAX * DAY)
    sent, config = office.send(), office.copy_node("later", "registers")
    (config.home / "registers" / sent.name).write_bytes(sent.read_bytes()[:-200])
    assert list(office.back_up(config).path.rglob("*-register-*")) == [first]
    assert any("cut short" in one.why for one in list_omissions(config, LastBackup(0, 0, "")))
    shutil.copy(sent, config.home / "registers")
    assert list(office.back_up(config).path.rglob("*-register-*")) == [first.with_name(sent.name)]


def test_the_limits_of_an_upload(office: Office, monkeypatch: pytest.MonkeyPatch) -> None:
    size = office.send().stat().st_size
    monkeypatch.setattr(
        methods, "free_disk_bytes", lambda path: methods.DISK_RESERVE_BYTES + REGISTER_BYTES_MAX
    )
    part = bytes(REGISTER_PART_BYTES_MAX)
    assert office.put(part, REGISTER_BYTES_MAX) is False
    assert office.put(part, REGISTER_BYTES_MAX + 1) == office.put(part + b"x", 1 << 20) == "rpc.too_large"
    assert office.put(b"x", 1 << 20, len(part) + 1) == office.put(b"xy", 1) == "backup.bad_upload"
    assert office.call("backup_putRegister", size=1, offset=0, data="钱") == "backup.bad_upload"
    monkeypatch.setattr(methods, "free_disk_bytes", lambda path: methods.DISK_RESERVE_BYTES + size)
    assert office.put(b"x", size + 1) == "backup.no_space"
    assert (
        office.call("backup_findAccounts", members=[99] * REGISTER_LOOKUPS_MAX)
        == [None] * REGISTER_LOOKUPS_MAX
    )
    assert office.call("backup_findAccounts", members=[99] * (REGISTER_LOOKUPS_MAX + 1)) == "rpc.bad_params"
    monkeypatch.setattr(register_backup, "REGISTER_LOOKUPS_MAX", 1)
    monkeypatch.setattr(register_backup, "REGISTER_BYTES_MAX", size)
    office.send()
    monkeypatch.setattr(register_backup, "REGISTER_BYTES_MAX", size - 1)
    for line in ("kyc backup", "kyc restore"):
        assert "backup.too_large" in office.town.run("reg", line).text


def test_one_of_several_keys_becomes_the_default(town: Town) -> None:
    town.open_home("reg").keyring.save("board", key_of("d0"), None)
    assert "coop key default NAME" in town.run("reg", "me").text
    assert "key.missing" in town.run("reg", "key default nobody").text
    assert town.json("reg", "key default REG") == town.json("reg", "key default") == {"name": "reg"}
    assert town.address("reg") in town.ok("reg", "me")
