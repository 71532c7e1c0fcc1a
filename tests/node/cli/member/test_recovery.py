"""After a recovery or a rotation the member goes on with the same account."""

from node.devtools.localnet.demo_genesis import demo_phrase
from protocol.contracts.recovery import DELAY_SECONDS
from tests.cluster.transcript import TRANSCRIPTS, check_page, read_steps
from tests.node.cli.member.member_shell import Village

BROWSER = "0x136b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296"


def make_key_elsewhere(typed: Village) -> str:
    typed.ok("--home new connect http://localhost:1")
    return str(typed.json("--home new key new fresh --plain")["publicKey"])


def test_a_guardian_gives_the_account_to_a_key_on_another_machine(typed: Village) -> None:
    key, cy = make_key_elsewhere(typed), typed.address("cy")
    typed.ok("--as cy -y recover guardian bo --no-board")
    for stranger in ("ada", "dan"):
        assert "recovery.not_guardian" in typed(f"--as {stranger} -y recover start cy {key}").text
    typed.ok(f"--as bo -y recover start cy {key}")
    for early in ("key use", "recover finish"):
        assert "member.other_key" in typed(f"--home new {early} {cy}").text
    typed.advance(DELAY_SECONDS)
    assert "coop key use" in typed.ok("--home new me")
    assert typed.json(f"--home new --account {cy} member")
    typed.ok(f"--home new recover finish {cy}")
    assert typed.json("--home new me")["address"] == cy
    typed.ok(f"--home new -y pay {typed.address('bo')} 1")
    assert typed("--as cy -y pay bo 1").code == 1


def test_two_of_the_board_recover_and_the_owner_sees_and_stops_it(typed: Village) -> None:
    typed.ok("key new cynew --plain")
    assert "coop recover confirm" in typed.ok("--as dan -y recover start cy cynew")
    assert "coop recover stop" in typed.ok("--as cy me")
    typed.ok("--as cy -y recover stop")
    assert "No recovery is pending" in typed.ok("--as cy recover show")
    typed.ok("--as dan -y call recovery attest cy cynew -")
    typed.ok("--as eve -y recover confirm cy")
    typed.advance(DELAY_SECONDS)
    typed.ok("--as cynew -y shares buy 1")
    assert "member.other_key" in typed("--as cy -y pay bo 1").text


def test_a_key_with_an_account_of_its_own_keeps_it(typed: Village) -> None:
    assert "already in use" in typed("--as cy -y key rotate bo").text
    typed.ok("--as dan -y recover start cy bo")
    assert typed.json("--as bo me")["address"] == typed.address("bo")


def test_a_rotation_keeps_account_and_devices_unless_told(typed: Village) -> None:
    typed.ok(f"--as cy -y device add {BROWSER}")
    for old, new, option, devices in (("cy", "second", "", 2), ("second", "third", "--alone", 1)):
        typed.ok(f"key new {new} --plain")
        typed.ok(f"--as {old} key rotate {new} --dry-run")
        assert typed.json(f"--as {new} me")["address"] != typed.address("cy")
        typed.ok(f"--as {old} -y key rotate {new} {option}")
        assert len(typed.json(f"--as {new} device list")) == devices
        assert typed.json(f"--as {new} me")["address"] == typed.address("cy")


def test_a_rotation_to_another_machine_ends_although_the_old_key_reads_no_receipt(typed: Village) -> None:
    text = typed.ok(f"--as cy -y key rotate {make_key_elsewhere(typed)}")
    assert f"coop key use {typed.address('cy')}" in text and typed.json("tx list") == []
    typed.ok(f"--home new key use {typed.address('cy')}")
    typed.ok("--home new key new next --plain")
    typed.ok("--home new -y key rotate next")
    assert typed.json("--home new me")["name"] == "next"


def test_what_the_old_key_sealed_opens_after_a_rotation(typed_at_node: Village) -> None:
    typed = typed_at_node
    typed.ok("--as cy -y memo publish")
    paid = typed.json("--as ada -y pay cy 1 --memo seeds --private")
    pepper = typed.ok("--as cy kyc secret")
    typed.ok("key new next --plain")
    typed.ok("--as cy -y key rotate next")
    assert typed.ok(f"--as next memo read {paid['id']}") == "seeds\n"
    assert typed.ok("--as next kyc secret") == pepper


def test_the_transcript_shows_what_its_commands_show(typed_at_node: Village) -> None:
    def run(command: str) -> str:
        if command.startswith("coopd localnet advance 7d"):
            typed_at_node.advance(DELAY_SECONDS)
            return ""
        line, _, file = command.removeprefix("coop ").partition(" < ")
        return typed_at_node(line, demo_phrase(file).reveal().encode()).text

    page = TRANSCRIPTS / "keys.txt"
    check_page(page, {step.line: run(step.command) for step in read_steps(page.read_text(encoding="utf-8"))})
