"""`coop exit`, `coop nominate`, `coop estate` and `coop savings arrears` on a founded co-op."""

import json
from pathlib import Path

import pytest

from node.client import Client, Nominee, NomineeList
from node.client.nominees import NOMINEE_TEXT_BYTES_MAX, parse_nominee
from node.common.parsing import BadInput
from node.gateway.methods import savings_accounts
from protocol.contracts.charging.records import Occasion, Price
from tests.node.cli.member.founded_shell import found, key_of, open_town
from tests.protocol.contracts.charges.charging import decide
from tests.protocol.contracts.settlement.leavers import DEPOSITS, balance
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found(tmp_path_factory.mktemp("leaving") / "store", is_staffed=True)


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    yield from open_town(founded, tmp_path, monkeypatch)


def open_account(town, name):
    return Client.connect("http://localhost:1", profile=town.open_home(name).path).account(key_of(name))


def test_a_member_sees_the_settlement_resigns_and_is_reminded_to_settle(town):
    town.ok("m4", f"--yes savings open {DEPOSITS} 1000")
    assert "only when you leave" in town.run("m4", "--yes savings withdraw 1 5").text
    shown = town.ok("m4", "exit")
    assert "If you resign today" in shown and "5,000.00 KES" in shown
    assert "status does not allow" in town.run("m4", "--yes exit settle").text
    assert "You resign for good" in town.ok("m4", "--yes exit resign")
    assert "notice period" in town.run("m4", "--yes exit settle").text
    assert "Your exit can be settled from" in town.ok("m4", "due")
    town.coop.wait(60 * DAY)
    assert "coop exit settle" in town.ok("m4", "due")
    free = int(town.json("m4", "exit")["statements"][0]["free"])
    town.ok("m4", "--yes exit settle")
    assert balance(town.coop, person("m4")) == free > 5_000_00
    assert "coop exit" not in town.ok("m4", "due")
    town.coop.wait(2 * DAY)
    assert "coop exit settle" in town.ok("m4", "due")
    assert "exited" in town.ok("m4", "--yes exit settle")


def test_an_estate_is_paid_by_the_file_and_no_name_reaches_the_chain(town):
    coop, heir = town.coop, town.address("m5")
    town.ok("m4", f"--yes nominate '60% Amina Otieno, daughter = {heir}' '40 % 王小梅'")
    assert "The file is that list" in town.ok("m4", "nominate")
    assert "exists" in town.run("m4", "--yes nominate '100% Juma'").text
    assert town.run("d0", "estate show nominees.json").code == 1  # the member is alive
    coop.checked(coop.registrar, c("members.report_death", 10, DOC))
    coop.wait(30 * DAY)
    assert town.run("m5", "estate show nominees.json").code == 1

    text = Path("nominees.json").read_text(encoding="utf-8")
    Path("forged.json").write_text(text.replace(heir, town.address("d0")), encoding="utf-8")
    assert "is not that list" in town.ok("d0", "estate show forged.json")
    assert "not the newest list" in town.run("d0", "--yes estate settle forged.json").text
    request, before = town.file("d0", "estate settle nominees.json"), balance(coop, person("m5"))
    state = b"".join(coop.state.items().values())
    assert not any(one.encode() in state for one in ("Amina", "daughter", "王小梅"))
    assert bytes.fromhex(json.loads(text)["salt"][2:]) not in state
    town.ok("d1", f"--yes approvals approve {request}")
    assert balance(coop, person("m5")) - before == 3_000_00
    assert "2,000.00 KES is held for nominee 2" in town.ok("d0", "estate show nominees.json")

    pay = f"estate pay nominees.json 2 {town.address('m6')} --document @nominees.json"
    assert "no nominee 3" in town.run("d0", f"--yes {pay.replace(' 2 ', ' 3 ')}").text
    request, before = town.file("d0", pay), balance(coop, person("m6"))
    for director in ("d1", "d2"):
        town.ok(director, f"--yes approvals approve {request}")
    assert balance(coop, person("m6")) - before == 2_000_00


def test_staff_list_who_is_behind_and_other_members_cannot(town):
    for who, amount in (("m4", 500), ("m5", 4_000), ("m6", 100)):
        town.ok(who, f"--yes savings open {DEPOSITS} {amount}")
    town.coop.do(person("m6"), c("members.exit", person("m6")))
    town.coop.wait(62 * DAY)
    (row,) = town.json("m1", "savings arrears")
    assert (row["member"], row["arrears"]) == (10, "50000")
    assert "500.00 KES behind" in town.ok("d0", "savings arrears")
    assert "behind   500.00 KES" in town.ok("m4", "savings show")
    assert town.run("m5", "savings arrears").code == 1
    treasurer = open_account(town, "m1")
    assert treasurer.call("savings_listArrears", limit=2)["next"] == 2
    assert (
        treasurer.call("savings_listArrears", after=2, limit=savings_accounts.ARREARS_ACCOUNTS_MAX)["next"]
        is None
    )


def test_the_python_client_nominates_and_settles(town):
    account = open_account(town, "m4")
    listed = NomineeList.make("test-1", 10, [Nominee("Amina Otieno", 10_000)])
    account.prepare_nomination(listed).submit()
    assert town.coop.ask("settlement", "nomination", 10).digest == listed.compute_digest()
    with pytest.raises(BadInput, match="member 11"):
        account.prepare_nomination(NomineeList.make("test-1", 11, listed.nominees))
    town.ok("m4", "--yes exit resign")
    account.prepare_settlement(account.fetch_exit_plan()).submit()
    assert town.coop.ask("shares", "holdings", 10, None)[0].queued == 5


@pytest.mark.parametrize(
    ("typed", "read"),
    [
        ("33.3%Amina  Otieno", Nominee("Amina Otieno", 3_330)),
        ("５０％ 王小梅，女儿, 138 0000 0000", Nominee("王小梅", 5_000, "女儿, 138 0000 0000")),
        (" 5 % Juma, son = juma ", Nominee("Juma", 500, "son", "JUMA")),
    ],
)
def test_a_nominee_is_read_as_people_type_it(typed, read):
    assert parse_nominee(typed, str.upper) == read


@pytest.mark.parametrize(
    ("typed", "why"),
    [
        (["Amina 100%"], "does not begin with a share"),
        (["33,3% Amina"], "does not begin with a share"),
        (["60% Amina", "39.99% Juma"], "99.99 %"),
        (["100%"], "needs a name"),
        (["100% " + "a" * (NOMINEE_TEXT_BYTES_MAX + 1)], "needs a name"),
        (["100% Amina", "0% Juma"], "above 0"),
        (["100% Amina = nowhere"], "not a valid address"),
        (["10% Amina"] * 10, "1 to 8 nominees"),
    ],
)
def test_a_list_that_could_not_be_paid_is_refused(typed, why):
    with pytest.raises(BadInput, match=why):
        NomineeList.make("test-1", 1, [parse_nominee(one, str) for one in typed])


def test_the_digest_follows_the_values_of_a_list_and_not_the_bytes_of_its_file(tmp_path):
    listed = NomineeList(
        "coopd/nominees/1", "test-1", 7, "0x" + "ab" * 32, (Nominee("José O", 10_000, "son"),)
    )
    listed.save(tmp_path / "saved.json")
    values = json.loads((tmp_path / "saved.json").read_text(encoding="utf-8").replace("é ", "e\u0301\xa0 "))
    (tmp_path / "mailed.json").write_text(json.dumps(values, sort_keys=True), encoding="utf-16")
    assert NomineeList.load(tmp_path / "mailed.json").compute_digest() == listed.compute_digest()
    assert NomineeList.make("test-1", 7, listed.nominees).compute_digest() != listed.compute_digest()


def test_an_executor_settles_with_the_exit_charge(town):
    coop = town.coop
    town.ok("m4", f"--yes savings open {DEPOSITS} 1000")
    decide(coop, Occasion.EXIT, Price(amount=500_00))
    coop.checked(coop.registrar, c("members.report_death", 10, DOC))
    coop.wait(30 * DAY)
    coop.checked(coop.directors[-1], c("members.open_estate", 10, person("m5"), DOC))
    assert town.run("m6", "--yes estate execute 10").code == 1
    assert "-500.00 KES" in town.ok("m5", "--yes estate execute 10")
    assert balance(coop, person("m4")) // 100_00 == 45
