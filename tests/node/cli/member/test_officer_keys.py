"""Officers' keys at the terminal: one request, the spare code, and the way back."""

import re

import pytest

from node.backoffice.founding.cards import Card, read_card
from node.backoffice.founding.problems import FoundingRefused
from node.common.failure import Failure, slug_of
from node.common.toml_file import TomlFile
from node.gateway.methods.staff.linking import OFFERS_MAX
from node.wallet.activation import compute_check_number
from node.wallet.officer_codes import derive_spare_key, generate_spare_code
from tests.node.cli.member.founded_shell import found, open_town
from tests.protocol.founded import STAFF, Founded, c
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of, set_keys

BROWSER_KEY = bytes.fromhex("236b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296")


@pytest.fixture(scope="module")
def stored(tmp_path_factory):
    return found(tmp_path_factory.mktemp("keys") / "store", is_staffed=True)


@pytest.fixture
def town(stored, tmp_path, monkeypatch):
    yield from open_town(stored, tmp_path, monkeypatch)


@pytest.fixture
def next_code(monkeypatch):
    """The spare code that the next command will show."""
    code = generate_spare_code()
    monkeypatch.setattr("node.cli.spare_code.generate_spare_code", lambda: code)
    return code


def keys_of(town, name):
    return town.coop.ask("controls", "keys", person(name).address)


def approve(town, filed):
    """Have two directors compare the code that the officer was shown, and approve."""
    exit_code, text = filed
    assert exit_code == 5, text
    code, command = re.search(r"new keys is (\d{6})", text)[1], re.search(r"approvals approve \d+", text)[0]
    for director in ("d0", "d1"):
        assert f"verification code {code}" in town.run(director, f"--yes {command}")[1]


def test_a_computer_is_added_by_its_code_and_works_once_two_others_approve(town):
    stranger, check = town.sign_in("stranger"), compute_check_number(BROWSER_KEY)
    assert stranger.call("staff_findOfficer", member=12) == {"address": None}, "that member holds no office"
    assert "no device with" in town.run("m1", f"--yes device add {check}")[1]
    stranger.call(
        "staff_offerKey", **stranger.call("staff_findOfficer", member=7), key=f"0x{BROWSER_KEY.hex()}"
    )
    filed = town.run("m1", f"--yes device add {check}")
    assert keys_of(town, "m1").policy is None
    approve(town, filed)
    assert keys_of(town, "m1").confirmed.policy == any_of(person("m1"), BROWSER_KEY)


def test_the_oldest_offered_key_gives_way(town):
    client, address = town.sign_in("m1"), town.address("m1")
    keys = [BROWSER_KEY[:-1] + bytes([at]) for at in range(OFFERS_MAX + 1)]
    for count, key in enumerate(keys, 1):
        client.call("staff_offerKey", address=address, key=f"0x{key.hex()}")
        first = client.call("staff_findOfferedKey", address=address, check=compute_check_number(keys[0]))
        assert bool(first["key"]) == (count <= OFFERS_MAX)


def test_a_spare_code_must_be_typed_back(town, next_code):
    assert "No spare code" in town.run("m1", "--yes device spare")[1]
    filed = town.run(
        "m1", "--yes device spare", f"\nwrong\n\n{next_code.lower()}\n".encode(), is_terminal=True
    )
    assert "That is not the code" in filed[1]
    approve(town, filed)
    assert keys_of(town, "m1").has_spare


def test_a_spare_code_replaces_a_lost_computer_and_itself(town, next_code):
    old_code = generate_spare_code()
    set_keys(town.coop, person("m1"), any_of(person("m1"), derive_spare_key(old_code).public_key))
    town.ok("laptop", "key recover paper --spare --plain", old_code.encode())
    town.ok("laptop", "--as paper key use 7")
    line = "--as paper --yes key rotate laptop --alone --spare"
    approve(town, town.run("laptop", line, f"\n{next_code}\n".encode(), is_terminal=True))
    assert keys_of(town, "m1").confirmed.policy == any_of(
        person("laptop"), derive_spare_key(next_code).public_key
    )
    town.ok("laptop", "key default laptop")
    assert len(town.json("laptop", "device ls")) == 2


def test_officers_who_used_an_old_client_are_told_and_go_back_or_are_confirmed(town):
    for name in ("d3", "d4"):
        town.ok(name, "key new second --plain")
        key = town.json(name, "key show second")[0]["publicKey"]
        town.run(name, f"--as {name} --yes call auth rotate {town.address(name)} {key}")
        town.ok(name, "key default second")
        due = town.sign_in("m0").call("member_getDue", address=town.address("m0"))
        assert "nobody has confirmed" in str(due) and "coop device restore" in town.ok(name, "due")
    assert "coop device restore" in town.run("d3", f"--yes officers stop {town.address('till')}")[1]
    town.ok("d3", "--yes device restore")
    assert keys_of(town, "d3").is_confirmed
    code = re.search(r"verification code (\d{6})", town.ok("d4", "device ls"))[1]
    assert "not the verification code" in town.run("d3", f"--yes device confirm 5 {code}0")[1]
    number = town.file("d3", f"device confirm 5 {code}")
    for director in town.coop.directors[:2]:
        town.coop.approve(director, number)
    assert keys_of(town, "d4").is_confirmed


def test_a_supervisor_with_unconfirmed_keys_reads_no_request(town):
    supervisor, client = person("m0"), town.sign_in("m0")
    number, _ = town.coop.file(person("d0"), [], c("controls.stop", town.coop.till, True))
    assert client.call("controls_program", request=number)["value"]
    town.coop.do(supervisor, c("auth.set_policy", supervisor, any_of(supervisor, BROWSER_KEY)))
    with pytest.raises(Failure) as refused:
        client.call("controls_program", request=number)
    assert slug_of(refused.value) == "rpc.not_yours"


def test_the_founding_confirms_the_spare_key_of_a_card(town, next_code, tmp_path, monkeypatch):
    home = f"--home {tmp_path / 'founder'}"
    town(f"{home} key new till --plain")
    town(f"{home} found card --for officer", f"\n{next_code}\n".encode(), is_terminal=True)
    text, spare = (tmp_path / "till.officer.toml").read_text(), derive_spare_key(next_code).public_key
    assert read_card(TomlFile("card", text)).spare == spare
    with pytest.raises(FoundingRefused):
        read_card(TomlFile("card", text.replace(spare.hex(), person("collector").key.hex())))

    def make_card(name, *fields):
        return Card(name, *fields, spare=spare if name == "till" else None)

    monkeypatch.setattr("tests.protocol.founded.Card", make_card)
    coop = Founded(members=3, board=3)
    assert coop.ask("controls", "keys", coop.till.address).confirmed.policy == any_of(coop.till, spare)


def test_a_single_founders_spare_key_needs_an_account_of_her_own(monkeypatch):
    spare = person("paper").key

    def make_card(name, purpose, *fields):
        return Card(name, purpose, *fields, spare=spare if purpose == "board" else None)

    monkeypatch.setattr("tests.protocol.founded.Card", make_card)
    with pytest.raises(FoundingRefused) as refused:
        Founded(members=0, board=1)
    assert "found card --for officer --name d0" in str(refused.value.faults)
    coop = Founded(members=1, board=1, offices={role: ["d0"] for role in STAFF})
    assert coop.ask("controls", "keys", person("d0").address).confirmed.policy == any_of(person("d0"), spare)
