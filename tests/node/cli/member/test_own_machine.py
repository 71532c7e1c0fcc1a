"""What `coop` tells somebody on their own machine, who has no token and perhaps several keys."""

import pytest

from node.client.rpc import RpcClient
from node.common.failure import Exit
from node.common.fingerprint import compute_founding_number
from tests.node.cli.member.founded_shell import Town, key_of


def test_a_member_is_shown_the_fingerprint_that_the_founders_compared(town: Town) -> None:
    number = compute_founding_number(town.chain.genesis_hash)
    assert f"fingerprint {number} " in town.ok("m4", "connect http://localhost:1")


@pytest.mark.parametrize("other", ["a", "z"])
def test_a_transaction_is_tracked_without_choosing_a_key(town: Town, other: str) -> None:
    own, foreign = (town.json(who, f"-y pay {town.address('m6')} 1")["id"] for who in ("m4", "m5"))
    town.open_home("m4").keyring.save(other, key_of(other), None)
    for command in ("wait", "show"):
        assert town.ok("m4", f"tx {command} {own}").startswith("committed")
    assert "rpc.not_yours" in town.run("m4", f"tx wait {foreign}").text
    assert "rpc.not_yours" in town.run("m4", f"--as {other} tx wait {own}").text


@pytest.mark.parametrize("command", ["statement", "export csv", "export-data mine.json"])
def test_a_gateway_that_is_too_old_for_a_statement_is_named(
    town: Town, monkeypatch: pytest.MonkeyPatch, command: str
) -> None:
    call = RpcClient.call

    def answer_as_the_first_release(client: RpcClient, method: str, **params):
        answer = call(client, method, **params)
        if method == "member_getStatement":
            return {name: answer[name] for name in answer.keys() - {"firstRow", "lastRow", "assetProof"}}
        return answer | {"version": "0.1.0"} if method == "node_getInfo" else answer

    monkeypatch.setattr(RpcClient, "call", answer_as_the_first_release)
    code, text = town.run("m4", command)
    assert code == Exit.UNREACHABLE and "runs coopd 0.1.0" in text and "cli.older_node" in text, text


def test_an_export_for_accounting_software_warns_of_changed_references(town: Town) -> None:
    assert "would post them twice" in town.ok("m4", "export camt.053 --out statement.xml")
    assert "twice" not in town.ok("m4", "export ofx --out statement.ofx")


def test_an_ofx_file_has_its_text_in_utf_8(town: Town) -> None:
    town.ok("m4", f"-y pay {town.address('m6')} 1 --memo 种子")
    town.ok("m4", "export ofx --out statement.ofx")
    assert "种子" in (town.folder / "statement.ofx").read_text(encoding="utf-8")


def test_whoever_holds_the_boards_key_is_told_to_use_it(town: Town) -> None:
    line = "--as m4 -y approvals request 'registry.set_parameter jobs_block_gas 8000000 0'"
    text = town.run("m4", line).text
    assert "auth.role" in text and "--as board" not in text
    town.open_home("m4").keyring.save("board", key_of("board"), None)
    assert "again with --as board" in town.run("m4", line).text
