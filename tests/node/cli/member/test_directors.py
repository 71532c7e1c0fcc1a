"""The board changes by key cards until it is elected, and whoever sits on it then can ratify a restart."""

import shutil
from dataclasses import replace
from itertools import combinations
from pathlib import Path

import pytest

from node.backoffice.founding.cards import BOARD, OFFICER
from node.cli.operator.restart_outlook import judge_restart, read_signers
from node.client.restart_file import describe_restart, read_restart, sign_restart
from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Exit
from node.daemon.admin import restart as restarting
from protocol.chain.validators import EngineKind
from protocol.p256 import SCHEME_DEVICE, SCHEME_PASSKEY
from protocol.params import POLICY_LEAVES_MAX
from tests.node.backoffice.founding.folders import person_card
from tests.node.cli.member.founded_shell import StoredCoop, Town, found, key_of, open_town
from tests.node.cli.operator.test_board_signing import _KeptOpen
from tests.protocol.browser_keys import BrowserKey
from tests.protocol.founded import DAY, TERM, c
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of, set_keys


def write_card(name: str, purpose: str = BOARD) -> str:
    Path(file := f"{name}.{purpose}.toml").write_text(person_card(name, purpose, key_of(name)))
    return file


def replace_founder(town: Town) -> None:
    """Dalia takes the seat of d4, who is member 5."""
    town.ok("reg", f"-y open-account {write_card('dalia')}")
    item = town.ok("d0", "-y board change --add dalia.board.toml --remove 5").split()[-1]
    for name in ("d1", "d2"):
        town.ok(name, f"-y approvals approve {item}")


@pytest.fixture
def propose_restart(tmp_path, monkeypatch):
    """Write the record as an operator does, who has no file of the board's."""

    def propose(town: Town) -> Path:
        monkeypatch.setattr(restarting, "open_store", lambda _: _KeptOpen(town.chain.store))
        config = Config(tmp_path / "node")
        record, _ = restarting.propose_restart(
            tmp_path / "board", config, restarting.Choice(EngineKind.RAFT, ("north",))
        )
        (file := tmp_path / "restart.bin").write_bytes(record.encode())
        return file

    return propose


def is_applied(town: Town, record) -> bool:
    try:
        restarting.check_fits(record, town.chain.store)
    except OperationError as refused:
        assert "sign-restart" in refused.do or "signature" in refused.why
        return False
    return True


def list_ratifying(town: Town, file: Path, names: tuple[str, ...]) -> set[tuple[str, ...]]:
    """Return the smallest groups that ratify a record, and check that file and node agree on each."""
    record, groups = read_restart(file), set()
    for group in [one for size in (1, 2, 3) for one in combinations(names, size)]:
        signed = sign_restart(record, map(key_of, group))
        is_ratified = describe_restart(signed)["ratified"]
        assert is_applied(town, signed) or not is_ratified, group
        if is_applied(town, signed) and not any(set(one) < set(group) for one in groups):
            groups.add(group)
            assert is_ratified, group
    return groups


def test_founders_replace_one_of_them_by_card_and_see_who_comes_and_goes(new_town):
    town = new_town
    town.ok("reg", f"-y open-account {write_card('dalia')}")
    text = town.ok("d0", "-y board change --add dalia.board.toml --remove 5")
    assert "any 3 of whom decide together. Joining: dalia. Leaving: member 5." in text
    item = text.split()[-1]
    assert f"Joining: {town.address('dalia')} (not in your contacts)." in town.ok(
        "d1", f"approvals show {item}"
    )
    town.ok("d1", "contacts add dalia dalia.board.toml")
    assert "Joining: dalia. Leaving: member 5." in town.ok("d1", f"-y approvals approve {item}")
    assert town.address("d4") in town.json("d0", "board")["founders"], "two of five decide nothing"
    town.ok("d2", f"-y approvals approve {item}")
    assert "dalia, member 2, member 3, member 4. Any 3" in town.ok("d0", "board")
    number = town.file("dalia", "network parameter ready_blocks 2000")
    assert town.run("d4", f"-y approvals approve {number}").code == Exit.REFUSED


def test_a_change_that_makes_no_sound_board_is_refused(new_town):
    many = " ".join(f"--add {write_card(f'n{n}')}" for n in range(POLICY_LEAVES_MAX - 4))
    Path("changed.board.toml").write_text(Path(write_card("dalia")).read_text().replace("dalia", "dana"))
    for who, options, said in (
        ("m0", "--remove 5", "board.not_founder"),
        ("d0", "", "it would change nothing"),
        ("d0", "--threshold 2", "this would be 2 of 5"),
        ("d0", "--remove 2 --remove 3 --remove 4 --remove 5", "this would be 1 of 1"),
        ("d0", many, f"2 to {POLICY_LEAVES_MAX} directors"),
        ("d0", "--remove 9", "9 is not a founding director"),
        ("d0", f"--add {write_card('d1')}", "would sit on the board twice"),
        ("d0", f"--add {write_card('dalia', OFFICER)}", "is for the purpose officer"),
        ("d0", "--add changed.board.toml", "found.card_signature"),
    ):
        code, text = new_town.run(who, f"-y board change {options}")
        assert code and said in text, text


def test_a_single_founder_forms_a_board_and_then_decides_nothing_alone(tmp_path, monkeypatch):
    offices = {role: ["d0"] for role in ("cashier", "custodian", "registrar")}
    coop = StoredCoop(tmp_path / "alone", members=1, board=1, offices=offices)
    coop.chain.store.close()
    for town in open_town(coop, tmp_path, monkeypatch):
        home = town.open_home("d0")
        home.keyring.save("board", key_of("board key"), None)
        town.ok("d0", f"--as d0 -y open-account {write_card('dalia')}")
        line = f"--as board -y board change --add dalia.board.toml --add {write_card('d0')}"
        assert "--remove board" in town.run("d0", line).text
        assert "will be d0, dalia, any 2 of whom" in town.ok("d0", f"{line} --remove board")
        number = town.file("d0", "--as d0 network parameter ready_blocks 2000")
        assert "has run" in town.ok("dalia", f"-y approvals approve {number}")


def test_after_the_hand_over_only_an_election_changes_the_board(town):
    code, text = town.run("d0", f"-y board change --add {write_card('dalia')}")
    assert code == Exit.REFUSED and "board.elected" in text and "coop call-election" in text
    assert "A resolution needs 3 approvals" in town.ok("m4", "board")


def test_a_director_who_is_elected_again_begins_a_new_term_beside_the_newcomers(town):
    coop, winners = town.coop, [person("d0"), person("m4")]
    coop.elect("board", winners)
    coop.wait((TERM // DAY - 30) * DAY)
    assert set(town.json("m5", "board")["directors"]) == {town.address("d0"), town.address("m4")}


@pytest.mark.parametrize("form", [1, 2])
def test_the_founders_of_today_ratify_a_restart(form, tmp_path, monkeypatch, propose_restart):
    for town in open_town(found(tmp_path / "new", is_staffed=False, form=form), tmp_path, monkeypatch):
        home = town.open_home("d0")
        home.save_contacts({"board": home.format_address(town.coop.board)})
        replace_founder(town)
        file = propose_restart(town)
        assert list_ratifying(town, file, ("d0", "d1", "d4", "dalia")) == {("d0", "d1", "dalia")}
        assert "restart.no_key" in town.run("d4", f"-y board sign-restart {file}").text
        town.is_lost = lambda method: pytest.fail("signing needs no node")
        ratified = [
            town.json(name, f"-y board sign-restart {file}")["ratified"] for name in ("dalia", "d0", "d1")
        ]
        assert ratified == [False, False, True] and is_applied(town, read_restart(file))


def test_a_stopped_director_and_a_replaced_key_ratify_nothing(town, propose_restart):
    coop, phone = town.coop, key_of("phone").public_key
    coop.checked(person("m0"), c("controls.stop", person("d0"), False))
    two_keys = (1, ((0, phone, 1), (0, key_of("laptop").public_key, 1)))
    set_keys(coop, person("d1"), two_keys)
    file = propose_restart(town)
    groups = list_ratifying(town, file, ("d0", "d1", "d2", "d3", "phone", "laptop", "m0"))
    assert groups == {("d2", "d3", "phone"), ("d2", "d3", "laptop")}
    good = sign_restart(read_restart(file), map(key_of, ("d2", "d3", "d4")))
    forged = replace(good, signatures=(*good.signatures, (phone, bytes(64))))
    assert not describe_restart(forged)["ratified"] and not is_applied(town, forged)
    assert is_applied(town, sign_restart(forged, [])), "the next signer drops it"


def test_a_last_director_needs_a_second_officer(town, propose_restart):
    for director in town.coop.directors[1:]:
        town.coop.do(director, c("members.revoke_role", director, "board"))
    groups = list_ratifying(town, propose_restart(town), ("d0", "d1", "m0", "till", "m4"))
    assert groups == {("d0", "m0"), ("d0", "till")}


def test_without_directors_the_supervisors_ratify_and_without_them_the_staff(town, propose_restart):
    coop = town.coop
    coop.elect("supervisors", [person("m4"), person("m5")])
    for director in coop.directors:
        coop.do(director, c("members.revoke_role", director, "board"))
    assert "No director is in office" in town.ok("m6", "board")
    groups = list_ratifying(town, propose_restart(town), ("d0", "d1", "d2", "m0", "m4", "till", "reg"))
    assert groups == {("m0", "m4")}
    for name, role in (
        *[(n, "supervisors") for n in ("m0", "m4", "m5")],
        *[(f"m{n}", "treasurer") for n in (1, 2, 3)],
    ):
        coop.do(person(name), c("members.revoke_role", person(name), role))
    groups = list_ratifying(town, propose_restart(town), ("d0", "m0", "m4", "till", "reg", "bank"))
    assert groups == {("till", "reg", "bank")}, "three of the four who remain"


def test_a_board_on_passkeys_and_browser_keys_ratifies_through_a_gateway(town, propose_restart):
    keys = [BrowserKey(scheme, n) for n, scheme in enumerate([SCHEME_PASSKEY] * 2 + [SCHEME_DEVICE], 1)]
    for director, key in zip(town.coop.directors, keys, strict=False):
        set_keys(town.coop, director, any_of(key.public_key))
    file, call = propose_restart(town), town.gateway.call
    digest = read_restart(file).compute_digest()

    def send(signature):
        answer = call("chain_signRestart", signature="0x" + signature.hex())
        return answer["approvals"] if "approvals" in answer else answer["data"]["slug"]

    assert call("chain_getRestart") is None and send(keys[0].sign(digest)) == "restart.not_asked"
    town.gateway.service.restart_file, town.daemon.is_up = file, False
    for unfit in (
        BrowserKey(SCHEME_PASSKEY).sign(digest),
        keys[0].sign(bytes(32)),
        keys[0].sign(digest, flags=0x01),
        keys[0].sign(digest, rest=b'https://a.example","crossOrigin":true}'),
        b"",
    ):
        assert send(unfit) == "restart.not_asked"
    assert [send(key.sign(digest)) for key in (keys[0], keys[0], keys[1])] == [1, 1, 2]
    assert not is_applied(town, read_restart(file))
    assert send(keys[2].sign(digest)) == 3 and call("chain_getRestart")["isRatified"]
    assert is_applied(town, read_restart(file))


def test_caretakers_ratify_for_directors_who_have_only_their_letters(tmp_path, monkeypatch, propose_restart):
    for town in open_town(found(tmp_path / "new", is_staffed=True, form=2), tmp_path, monkeypatch):
        coop = town.coop
        coop.elect("supervisors", [person("m4"), person("m5")])
        for director in coop.directors[:3]:
            set_keys(coop, director, (2, ((0, key_of(f"{director}").public_key, 1), (2, "desk", 1))))
        groups = list_ratifying(town, propose_restart(town), ("d3", "d4", "m4", "m5"))
        assert groups == {("m4", "m5")}


def test_a_backup_is_reported_once_todays_board_could_not_restart_from_it(town, tmp_path):
    coop, config = town.coop, Config(tmp_path / "node")
    signers = read_signers(town.chain.store)

    def judge():
        config.home.mkdir(exist_ok=True)
        shutil.copytree(town.chain.path, config.store_path, dirs_exist_ok=True)
        finding = judge_restart(config, 7, signers)
        return finding.level.value, finding.what

    assert "It is not known" in judge_restart(config, 7).what
    set_keys(coop, person("d0"), any_of(person("d0"), person("second device")))
    for name in ("d1", "d2"):
        set_keys(coop, person(name), any_of(person(f"new phone of {name}")))
        coop.members = [one for one in coop.members if one != person(name)]
    assert judge() == ("fine", "Today's board could restart the co-op from this backup.")
    coop.do(person("d3"), c("members.revoke_role", person("d3"), "board"))
    assert judge() == ("warning", "This backup and today's board could not bring the co-op back.")
    signers = read_signers(town.chain.store)
    assert judge()[0] == "fine"
