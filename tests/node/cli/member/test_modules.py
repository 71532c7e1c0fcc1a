"""Modules as members type and read them, and as programs ask for them."""

import json
import random
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.cli.coop import _forward_help
from node.cli.member.module_pages import list_required
from node.client.describe.schema import list_commands
from node.client.module_arguments import OFFERED_MAX
from node.client.module_versions import list_newest
from node.client.rpc import RpcClient
from node.common.plugins.loading import load
from node.devtools.localnet.demo_coop import NAMES
from node.devtools.localnet.demo_genesis import demo_address
from node.devtools.testkit.conformance import check
from node.devtools.testkit.fuzz import open_source
from protocol.modules.campaigns.first import PAGE
from tests.cluster.transcript import ROOT, TRANSCRIPTS
from tests.module_sample import campaigns_2
from tests.node.cli.member import member_shell
from tests.node.cli.member.member_shell import Village, open_village
from tests.node.cli.member.test_every_command import BAD_TEXTS
from tests.node.cli.member.typed_transcript import DAY, check_transcript, install, meet_everybody
from tests.node.gateway.test_read_permissions import ask, proof_of
from tests.protocol.calls import voting

SAMPLE = ROOT / "tests" / "module_sample"
KITTY_LINES_MAX = 60


def switch_on(typed: Village, *modules) -> None:
    calls = [f"registry.upgrade {m.id} 1 0x{m.compute_fingerprint().hex()} - 0" for m in modules]
    typed.ok(f"--as dan -y multisig propose board '{'; '.join(calls)}'")
    for who in ("eve", "fay"):
        typed.ok(f"--as {who} -y multisig approve 1")
    typed.daemon.commit(*typed.chain.say_installed())
    for _ in range(10):
        typed.advance(DAY)


def read_and_decline(coop: Village, line: str) -> str:
    """Return what a member reads ahead of the question; he answers no."""
    code, text = coop(line, b"n\n", is_terminal=True)
    assert code and "cli.not_confirmed" in text, text
    return text


@pytest.fixture(scope="module")
def coop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Village]:
    """A village with every module on, the sample plugin too, and a second currency without decimals."""
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(str(SAMPLE))
        install(patch, *load(open_source(str(SAMPLE))))
        for typed in open_village(tmp_path_factory.mktemp("village"), patch, is_private=True):
            meet_everybody(typed)
            typed.ok("--as ada -y propose ordinary Hours 'assets.create HRS Hours 0 1 1000000'")
            typed.advance(2 * DAY)
            votes = [(who, voting.vote(demo_address(who), 1, 1)) for who in NAMES[:8]]
            typed.daemon.commit(*[typed.chain.act(*vote) for vote in votes])
            switch_on(typed, *list_newest().values())
            yield typed
    for name in [name for name in sys.modules if name.startswith("coop_kitty")]:
        del sys.modules[name]


def test_campaigns_are_switched_on_used_in_both_languages_and_taken_out(typed: Village) -> None:
    check_transcript(typed, TRANSCRIPTS / "campaigns.txt")


@pytest.mark.slow
def test_a_year_with_three_modules_an_upgrade_and_an_end(typed: Village, monkeypatch) -> None:
    next_release = {"python3 coopd-next.pyz": lambda: install(monkeypatch, campaigns_2.MODULE)}
    check_transcript(typed, TRANSCRIPTS / "module_year.txt", next_release)
    assert typed.json("--as ada treasury report")["isBalanced"]


@pytest.mark.slow
def test_the_first_module_of_the_authors_page_conforms() -> None:
    assert check(str(SAMPLE), programs=50).problems == ()


def test_the_first_module_has_its_commands_from_its_schema(coop: Village) -> None:
    assert len((SAMPLE / "coop_kitty" / "first.py").read_text().splitlines()) <= KITTY_LINES_MAX
    before = coop.balance("cy")
    coop.ok("--as ada -y kitty start wedding cy")
    assert "将向 1 号礼金“wedding”交 20.00 CNY。" in coop.ok("--as bo -y --lang zh kitty give wedding 20")
    assert coop.json("--as bo kitty show wedding")["actions"] == ["give", "hand_over"]
    coop.ok("--as bo -y kitty hand-over wedding")
    assert coop.balance("cy") == before + 2_000
    assert "kitty 1" in coop.ok("--as cy statement")
    assert "it is a plugin" in coop("--as ada -y propose module off kitty").text


def test_a_missing_amount_is_null_in_json(coop: Village) -> None:
    coop.ok("--as ada -y campaigns open fence 40 50 +9d")
    coop.ok("--as bo -y campaigns pledge fence 10")
    assert coop.json("--as bo campaigns show fence")["mine"][0]["back"] is None


def test_an_amount_is_read_and_shown_in_the_currency_of_its_object(coop: Village) -> None:
    coop.ok("--as ada -y campaigns open hedge 40 50 +9d --asset HRS")
    assert "can accept only 50 HRS more, not 51 HRS" in coop("--as bo -y campaigns pledge hedge 51").text
    assert "can accept only 50 HRS more, not 51 HRS" in coop("--as bo -y call campaigns pledge hedge 51").text
    assert coop("--as bo -y campaigns pledge hedge 1.50").code == 2
    assert "40 HRS" in coop.ok("--as bo query campaigns campaign hedge")
    assert "cannot be determined" in coop("--as bo -y campaigns pledge 999 1").text


def test_a_title_that_two_have_is_never_guessed_on_whatever_page_they_stand(coop: Village) -> None:
    Path("many").write_text(
        "".join(f"campaigns.open 'roof {n % PAGE}' CNY 5 5 +9d -\n" for n in range(PAGE + 1))
    )
    numbers = json.loads(coop.ok("--as dan -y --json draft sign many").splitlines()[-1])["results"]
    refused = coop("--as bo -y campaigns pledge 'roof 0' 1").text
    assert coop("--as bo -y campaigns pledge roof 1").text.count('"roof ') == OFFERED_MAX
    assert f'{numbers[-1]} "roof 0", {numbers[0]} "roof 0"' in refused
    assert (
        coop.json("--as bo -y campaigns pledge 'ROOF 1' 1")["events"][-1]["fields"]["campaign"] == numbers[1]
    )


def test_a_member_reads_what_he_pays_risks_and_allows_ahead_of_his_signature(coop: Village) -> None:
    coop.ok("--as ada -y circles open mondays 20 12 7 bid 2")
    Path("advice").write_text("circles.join mondays yes -")
    for line in ("circles join mondays --mandate", "call circles join mondays yes -", "draft sign advice"):
        english, chinese = [read_and_decline(coop, f"--as bo --lang {one} {line}") for one in ("en", "zh")]
        for said in (
            "goes down by 40.00 CNY",
            "lose 220.00 CNY",
            "20.00 CNY each time and 240.00 CNY in total",
        ):
            assert said in english
        assert "每次最多 20.00 CNY，合计最多 240.00 CNY" in chinese


def test_a_mandate_is_shown_with_its_object_until_it_is_taken_back(coop: Village) -> None:
    coop.ok("--as ada -y circles open fridays 20 3 7 seat 0")
    coop.ok("--as bo -y circles join fridays --mandate")
    shown = coop.ok("--as bo circles show fridays")
    assert "up to 20.00 CNY each time; 60.00 CNY may still be collected" in shown
    coop.ok("--as bo -y " + re.search(r"coop (call grants revoke \d+)", shown)[1])
    assert "mandate" not in coop.ok("--as bo circles show fridays")


def test_the_secret_for_lots_stays_on_the_machine_until_it_is_opened(coop: Village) -> None:
    coop.ok("--as ada -y circles open lots 20 2 7 lot 0")
    assert "at most 64 bytes" in coop(f"--as ada -y circles join lots --seal {'a' * 65}").text
    for who, secret in (("ada", "a" * 64), ("bo", "cafe\u0301")):
        coop.ok(f"--as {who} -y circles join lots --seal {secret}")
        assert secret[:3].encode() not in coop.daemon.submitted[-1]
    coop.ok(f"--as ada -y circles reveal lots {'a' * 64}")
    assert "is now: running" in coop.ok("--as bo -y circles reveal lots caf\u00e9")
    actions = [coop.json(f"--as {who} circles show lots")["actions"] for who in ("bo", "cy")]
    assert actions == [["pay", "hand_over", "take_over"], ["hand_over", "take_over"]]


def accept_invoice(typed: Village, number: str, due: str = "+47d") -> None:
    typed.ok(f"--as ada -y invoices register bo {number} 1000 {due} 0x{'11' * 32}")
    assert "owes ada 1,000.00 CNY" in typed.ok(f"--as bo -y invoices accept {number}")


def test_a_funder_lists_offers_and_reads_who_paid_late_ahead_of_his_signature(coop: Village) -> None:
    accept_invoice(coop, "20400001", "+1d")
    coop.advance(2 * DAY)
    coop.ok("--as bo -y invoices pay 20400001")
    accept_invoice(coop, "20400002")
    assert "pays the seller 834.13 CNY" in coop.ok("--as ada -y invoices offer 20400002 85 14.5")
    (offer,) = coop.json("--as cy invoices offers")
    assert (offer["buyer"], offer["price"], offer["buyerLate"]) == (coop.address("bo"), "83413", 1)
    text = read_and_decline(coop, "--as cy invoices buy 20400002 85 14.5")
    for said in ("paid late 1, amount late 1,000.00 CNY", "goes down by 834.13 CNY", "No other co-op"):
        assert said in text
    coop.ok("--as ada -y invoices withdraw 20400002")


@pytest.mark.slow
def test_the_co_ops_among_the_contacts_are_asked_ahead_of_an_advance(coop: Village, tmp_path, monkeypatch):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(member_shell, "FOUNDED_MS", member_shell.FOUNDED_MS + 1_000)
        opened = open_village(tmp_path, patch, is_private=True)
        valley = next(opened)
        meet_everybody(valley)
        switch_on(valley, list_newest()["invoices"])
        accept_invoice(valley, "RE/7")
    heard = []

    def carry(client, *request, **_):
        if client.url != "http://localhost:2":
            return coop._carry(client, *request)
        heard.append(client._headers.get("Authorization"))
        return valley._carry(client, *request)

    monkeypatch.setattr(RpcClient, "_request", carry)
    assert "your own co-op" in coop("contacts add valley http://localhost:1").text
    assert "cannot be both a person and a co-op" in coop("contacts add bo http://localhost:2").text
    coop.ok("contacts add valley http://localhost:2")
    assert coop.json("contacts ls")["valley"] == "http://localhost:2"
    for number in ("re-7", "re-8"):
        accept_invoice(coop, number)
        coop.ok(f"--as ada -y invoices offer {number} 10 5")
    sent = len(coop.daemon.submitted)
    for line in ("invoices buy", "call invoices buy", "invoices buy-for-coop running"):
        assert "invoice.known_elsewhere" in coop(f"--as cy -y {line} re-7 10 5").text
    assert len(coop.daemon.submitted) == sent
    assert "valley has no record of this invoice" in coop.ok("--as cy -y invoices buy re-8 10 5")
    valley.is_lost = lambda method: True
    assert "Warning: valley did not say" in read_and_decline(coop, "--as cy invoices buy re-7 10 5")
    coop.ok("contacts rm valley")
    coop.ok("--as cy -y invoices buy re-7 10 5")
    assert set(heard) == {None}, "another co-op is not told who asks"
    next(opened, None)


def test_explain_says_call_authority_and_event(coop: Village) -> None:
    coop.ok("--as ada -y campaigns open pump 5 5 +9d")
    done = coop.json("--as bo -y campaigns pledge pump 2.50")
    told = coop.ok(f"--as bo explain {done['ref']}")
    assert all(one in told for one in ("Pledge 2.50 CNY to campaign", "owner of member", "bo pledged 2.50"))


def test_queries_have_their_readers_and_states_their_names(coop: Village) -> None:
    number = coop.json("--as ada -y campaigns open mill 5 5 +9d")["results"][0]

    def read(who: str, method: str, **params: object):
        answer = ask(
            coop.gateway, f"campaigns_{method}", proof_of(coop.gateway, who) if who else None, **params
        )
        return answer if answer == "rpc.not_yours" else answer["value"]

    assert read("", "parameters")[0]["name"] == "longest_days"
    assert read("bo", "campaign", campaign=number)["state"] == "open"
    assert read("bo", "pledge", campaign=number, member=coop.address("bo")) is None
    refused = [read(who, "campaign", campaign=number) for who in ("", "till")]
    refused += [read("cy", "pledge", campaign=number, member=coop.address("bo"))]
    assert {*refused, read("ada", "backers", campaign=number)} == {"rpc.not_yours"}


def test_every_module_is_listed_and_described_in_both_languages(coop: Village) -> None:
    assert [row["name"] for row in coop.json("modules") if row["isOn"]] == sorted(list_newest())
    for name, module in list_newest().items():
        assert module.words.purpose[0] in coop.ok(f"--as ada {name}")
        assert module.words.title[1] in coop.ok(f"--lang zh help {name}")
        described = coop.gateway.call("module_describe", name=name)
        assert "'other'" not in str(described), "the page has no control for a kind"


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("campaigns pledge", "it takes 2 arguments, but 0 were given"),
        ("campaigns open a 1 1 +1d --parts", "is missing its value"),
        ("campaigns open a 1 1 +1d --parts 50", "parts cannot be '50'"),
        (f"campaigns open {'a' * 81} 1 1 +1d", "at most 80 bytes"),
        ("campaigns close 1", "has no command close"),
        ("campaigns show 999", "there is no campaign 999"),
        ("propose module on nothing", "there is no module nothing"),
        ("propose module upgrade campaigns", "no newer version"),
    ],
)
def test_a_wrong_command_is_told_what_is_wrong(coop: Village, line: str, said: str) -> None:
    code, text = coop(f"--as ada -y {line}")
    assert code and said in text, text


@pytest.mark.slow
def test_no_command_of_a_module_meets_a_fault_for_what_was_typed(coop: Village) -> None:
    lines = []
    for name, module in list_newest().items():
        for method in list_commands(module):
            good = {f.name: "bo" if f.kind.name == "address" else "1" for f in list_required(module, method)}
            for field in method.arguments:
                given = [good | {field.name: bad} for bad in (*BAD_TEXTS, "1:2", "5%,", "0")]
                lines += [
                    [name, method.name, *[f"--{key}={text}" for key, text in one.items()]] for one in given
                ]
    for at, line in enumerate(random.Random(1).sample(lines, 100)):
        text = coop(["--as", "ada", "--lang", ("en", "zh")[at % 2], *line, "--dry-run"]).text
        assert "cli.bug" not in text and "rpc.internal" not in text, (line, text)


def test_help_after_the_name_of_a_module_reaches_it() -> None:
    assert _forward_help(["--as", "ada", "circles", "pay", "--help"]) == [
        "--as",
        "ada",
        "help",
        "circles",
        "pay",
    ]
    assert _forward_help(["--as", "ada", "pay", "--help"]) == ["--as", "ada", "pay", "--help"]
