"""Modules as members type and read them, and as programs ask for them."""

import json
import random
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from node.cli.coop import _keep_help
from node.cli.member.module_arguments import OFFERED_MAX
from node.cli.member.module_pages import list_required
from node.localnet.demo_coop import NAMES
from node.localnet.demo_genesis import demo_address
from node.modules.schema import list_commands, list_newest
from node.plugins.conformance import check
from node.plugins.loading import load
from node.plugins.trial import open_source
from protocol.modules.campaigns.first import PAGE
from tests.cluster.transcript import ROOT, TRANSCRIPTS
from tests.module_sample import campaigns_2
from tests.node.cli.member.test_every_command import BAD_TEXTS
from tests.node.cli.member.typed_transcript import DAY, check_transcript, install, meet_everybody
from tests.node.cli.member.typing_member import Village, open_village
from tests.node.rpc.test_read_permissions import ask, proof_of
from tests.protocol.calls import voting

SAMPLE = ROOT / "tests" / "module_sample"
KITTY_LINES_MAX = 60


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
            calls = [
                f"registry.upgrade {m.id} 1 0x{m.compute_fingerprint().hex()} - 0"
                for m in list_newest().values()
            ]
            typed.ok(f"--as dan -y multisig propose board '{'; '.join(calls)}'")
            for who in ("eve", "fay"):
                typed.ok(f"--as {who} -y multisig approve 1")
            typed.daemon.commit(*typed.chain.say_installed())
            for _ in range(10):
                typed.advance(DAY)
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


def test_an_amount_is_read_and_shown_in_the_currency_of_its_object(coop: Village) -> None:
    coop.ok("--as ada -y campaigns open hedge 40 50 +9d --asset HRS")
    assert "takes 50 HRS more, not 51 HRS" in coop("--as bo -y campaigns pledge hedge 51").text
    assert "takes 50 HRS more, not 51 HRS" in coop("--as bo -y call campaigns pledge hedge 51").text
    assert coop("--as bo -y campaigns pledge hedge 1.50").code == 2
    assert "40 HRS" in coop.ok("--as bo query campaigns campaign hedge")
    assert "cannot be told" in coop("--as bo -y campaigns pledge 999 1").text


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
        ("campaigns pledge", "it takes 2 arguments, 0 were typed"),
        ("campaigns open a 1 1 +1d --parts", "lacks its value"),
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
    assert _keep_help(["--as", "ada", "circles", "pay", "--help"]) == [
        "--as",
        "ada",
        "help",
        "circles",
        "pay",
    ]
    assert _keep_help(["--as", "ada", "pay", "--help"]) == ["--as", "ada", "pay", "--help"]
