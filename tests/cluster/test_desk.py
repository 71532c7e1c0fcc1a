"""Letters, claims, devices and members without a phone, by the commands of docs/staff/enrol.md."""

import json
import stat
import textwrap

import pytest

from tests.cluster.real_cluster import coop, wait_served
from tests.protocol.browser_keys import PASSKEY
from tests.web.village import Village, at

pytestmark = pytest.mark.cluster


@pytest.fixture(scope="module")
def village(tmp_path_factory):
    running = Village(tmp_path_factory.mktemp("desk") / "ln", nodes=1, has_controls=True)
    yield running
    running.net.stop()


def refusal(home, *words, typed=""):
    return json.loads(coop("--yes", "--json", *map(str, words), home=home, check=False, typed=typed).stdout)[
        "error"
    ]["label"]


def check_register(village, folder):
    """While member 51 waits: the desk learns the name from a copy, and forgets it with the next."""
    office, copy = village.net.member_home, folder / "register"

    def shown():
        return coop("--as", "till", "teller", "activate", home=office).stdout

    assert "has no name" in shown()
    assert refusal(office, "--as", "ren", "kyc", "share", "till", copy) == "papers.no_view_key"
    village.coop("till", "memo", "publish")
    assert village.coop("ren", "kyc", "share", "till", copy)["entries"] == 1
    assert refusal(office, "--as", "ada", "kyc", "import", copy) == "E0226 papers.copy"
    village.coop("till", "kyc", "import", copy)
    assert "name: Nia <b>   ID documents: ID card 2345678" in shown()
    assert not [file for file in office.rglob("*") if file.is_file() and b"ID card" in file.read_bytes()]
    coop("--as", "ren", "--yes", "kyc", "erase", "51", home=office)
    village.coop("ren", "kyc", "share", "till", folder / "later")
    village.coop("till", "kyc", "import", folder / "later")
    assert "has no name" in shown()


def activate(office, code, *words):
    arguments = ("teller", "activate", *words, "--witness", "desk")
    coop("--as", "till", "--yes", *arguments, home=office, typed=code)


def take_cash(village, *words):
    """Deposit cash for an applicant whose identity is not verified, which takes a second teller."""
    village.coop("till", "cash", "in", *words)
    (pending,) = village.ask("assets_waiting", address=at("till"), asset=1)["items"]
    village.coop("desk", "cash", "confirm", pending["hold"])


def test_a_letter_serves_at_the_counter_is_claimed_and_is_replaced(village, tmp_path):
    office, own, file = village.net.member_home, tmp_path / "own", tmp_path / "letter.html"
    assert village.coop("ren", "teller", "enrol", "Nia", file, "--dry-run")["ok"] and not file.exists()
    letter = village.coop("ren", "teller", "enrol", "Nia <b>", file, "--id-document", "ID card 2345678")
    assert letter["code"] in file.read_text() and "Nia &lt;b&gt;" in file.read_text()
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert refusal(office, "--as", "ren", "teller", "enrol", "Nia", file) == "desk.file"
    assert refusal(office, "--as", "till", "teller", "enrol", "Nia", tmp_path / "other") == "desk.draws_code"

    take_cash(village, letter["address"], 1_000, "R-1")
    for words in (
        ("call", "members.pay_fee", "shares.buy 1 5"),
        ("pay", "mei", "9", "--dry-run"),
        ("pay", "mei", "25"),
    ):
        coop("--as", "till", "--yes", "desk", *words, home=office, typed=letter["code"])
    assert refusal(office, "--as", "ada", "teller", "pay", "mei", 1, typed=letter["code"]) == "desk.office"
    served = {"member": 51, "address": letter["address"], "officer": at("till"), "times": 2}
    assert village.coop("dan", "teller", "audit") == [served]
    assert (
        "51 号社员只经 till 办理"
        in coop("--as", "dan", "--lang", "zh", "teller", "audit", home=office).stdout
    )
    assert refusal(office, "--as", "till", "teller", "audit").endswith("rpc.not_yours")

    def claim(*words):
        check = json.loads(coop("--json", "claim", "--plain", *words, home=own).stdout)["check"]
        assert "51 号社员" in coop("--as", "till", "--lang", "zh", "teller", "activate", home=office).stdout
        activate(office, words[0], check)

    coop("connect", village.page, home=own)
    assert refusal(own, "claim", letter["code"][1:]) == "claim.code"
    assert refusal(office, "--as", "till", "teller", "activate", "123456") == "desk.no_claim"
    sent = tmp_path / "claim.txt"
    check = json.loads(
        coop("--json", "claim", "--plain", letter["code"], "--out", str(sent), home=own).stdout
    )["check"]
    assert refusal(own, "claim", letter["code"], "--out", sent) == "claim.file"
    check_register(village, tmp_path)
    village.coopd("localnet", "restart", "n1", "--gateway")  # which forgets the claim
    wait_served(village.net.node("n1"))
    assert refusal(office, "--as", "till", "teller", "activate", check) == "desk.no_claim"
    assert refusal(office, "--as", "till", "teller", "activate", check, "--file", file) == "claim.file"
    sent.write_text(textwrap.fill(sent.read_text()), encoding="utf-16", newline="\r\n")
    assert not village.coop("till", "teller", "activate", check, "--file", sent, "--dry-run")["proven"]
    activate(office, letter["code"], check, "--file", str(sent))
    coop("--yes", "pay", at("mei"), "5", home=own)
    assert "450.00 CNY" in coop("me", home=own).stdout
    assert village.coop("dan", "teller", "audit") == []

    second = village.coop("dan", "teller", "reissue", 51, "Nia", tmp_path / "second.html")
    village.coop("eve", "teller", "confirm", 51)
    village.advance("169h")
    assert refusal(own, "claim", letter["code"]) == "E1920 claim.dead"
    claim(second["code"], "--member", "51", "--name", "new", "--no-keep-letter")
    coop("--as", "new", "--yes", "pay", at("mei"), "5", home=own)
    assert village.balance("mei") == 203_500


def test_a_group_joins_with_the_cards_of_its_key_holders_and_two_of_three_sign(village, tmp_path):
    office = village.net.member_home
    coop("key", "new", "wema", "--plain", home=office)
    for name in ("wema", "bo"):
        village.coop(name, "found", "card", "--for", "officer", "--out", tmp_path)
    holders = [
        *tmp_path.glob("*.toml"),
        village.ask("members_byAccount", account=at("ada"))["member"],
    ]
    for wrong in (holders[:1], [*holders, holders[0]]):
        assert refusal(office, "--as", "ren", "teller", "enrol-group", "Weavers", *wrong) == "desk.holders"
    assert village.coop("ren", "teller", "enrol-group", "Weavers", *holders, "--dry-run")["ok"]
    group = village.coop("ren", "teller", "enrol-group", "Weavers", *holders)["address"]
    take_cash(village, group, 100, "R-2")
    before = village.balance("cy")
    ((pending, *_),) = village.coop("wema", "multisig", "propose", group, "assets.transfer cy CNY 7 -")[
        "results"
    ]
    assert village.balance("cy") == before
    village.coop("ada", "multisig", "approve", pending)
    assert village.balance("cy") == before + 700


def test_a_device_is_added_and_removed(village):
    assert village.coop("ada", "device", "link") == {"link": f"{village.page}#link/{at('ada')}"}
    village.coop("ada", "device", "add", "0x" + PASSKEY.public_key.hex())
    own, added = village.coop("ada", "device", "ls")
    for words in (("remove", own["check"]), ("add", added["key"][:-2])):
        assert refusal(village.net.member_home, "--as", "ada", "device", *words) == "cli.device"
    village.coop("ada", "device", "remove", added["check"])
    assert village.coop("ada", "device", "ls") == [own]


def test_a_proposal_pins_the_version_that_runs_and_is_told_by_name(village):
    village.coop("ada", "propose", "bylaw", "A fee", "auth.set_fee CNY 5")
    village.coop("ada", "propose", "products", "More interest", "savings.set_rates 2 [32000]")
    fee, rates = (village.ask("gov_get", proposal=number)["calls"][0]["arguments"] for number in (1, 2))
    assert (fee, rates) == ({"asset": 1, "price": 5}, {"product": 2, "rates": [32_000]})
