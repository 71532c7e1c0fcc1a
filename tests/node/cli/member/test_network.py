"""Directors and members decide on the network from their own machines: one key, no node and no token."""

import re
from pathlib import Path
from types import SimpleNamespace

import pytest

from node.backoffice.founding.cards import OPERATOR, Card, format_card
from node.cli.member.network import CONTRACT_NUMBER_MAX
from node.cli.operator import consensus, contract, params, year_close
from node.cli.operator.target_node import TargetNode
from node.cli.session import session
from node.cli.terminal import Terminal
from node.client.describe.validators import SHOWN_TIME_MAX, explain_change
from node.client.rpc import RpcClient
from node.common.config import Config
from node.common.failure import Exit, Failure
from protocol.contracts.privacy import ID as PRIVACY_ID
from protocol.contracts.registry import epochs
from protocol.contracts.restrictions import CONTROLS_ID
from tests.node.cli.member.founded_shell import Town, declare_ready, found, key_of, open_town
from tests.protocol.founded import c

NEWCOMERS = ("east", "south", "west")
HEX_KEY = re.compile("[0-9a-f]{16}")


def write_card(name: str, node: str = "") -> str:
    keys = key_of(node or f"node-{name}"), key_of(f"consensus {node or name}")
    card = Card(name, OPERATOR, keys[0].public_key, "2026-01-01", keys[1].public_key, "host", 9400)
    Path(file := f"{node or name}.operator.toml").write_text(format_card(card, keys))
    return file


def let_join(town: Town, name: str, node: str = "") -> None:
    town.ok("reg", f"-y open-account {write_card(name, node)}")
    declare_ready(town.coop, name, node or f"node-{name}", f"consensus {node or name}")


def get_pending(town: Town):
    return town.json("m4", "network")["pending"]


def get_coming(town: Town, name: str):
    return next(row["next"] for row in town.json("m4", "network")["parameters"] if row["name"] == name)


def test_filer_and_approvers_are_warned_of_a_validator_that_is_not_connected(town):
    let_join(town, "east")
    declare_ready(town.coop, "north", "node", "validator")
    warning = "not connected to east. If too few validators"
    filed = town.run("d0", "-y network change --add east").text
    assert warning in filed
    number = town.json("d1", "approvals")[0]["item"]
    assert warning in town.ok("d1", f"-y approvals approve {number}")
    assert {one["operator"]: one["isConnected"] for one in town.json("m4", "network")["ready"]} == {
        "east": False,
        "north": True,
    }


def test_one_director_only_files_a_parameter_and_a_majority_decides_it(town):
    number = town.file("d0", "network parameter ready_blocks 2000")
    assert town.run("d0", f"-y approvals approve {number}").code == Exit.REFUSED
    assert town.run("m1", f"-y approvals approve {number}").code == Exit.REFUSED, "a treasurer"
    town.ok("d1", f"-y approvals approve {number}")
    assert get_coming(town, "ready_blocks") is None
    town.ok("d2", f"-y approvals approve {number}")
    assert int(get_coming(town, "ready_blocks")["value"]) == 2000


def test_founders_decide_the_same_way_before_the_first_election(new_town):
    number = new_town.file("d0", "network parameter ready_blocks 2000")
    for founder in ("d1", "d2"):
        assert get_coming(new_town, "ready_blocks") is None
        new_town.ok(founder, f"-y approvals approve {number}")
    assert int(get_coming(new_town, "ready_blocks")["value"]) == 2000


def test_a_member_proposes_and_so_does_a_director_where_only_members_decide(town):
    assert '"parameter"' in town.ok("m4", "-y network parameter ready_blocks 2000")
    text = town.ok("d0", "-y network parameter books_public 1")
    assert "Only the members can decide this" in text and "voting.proposed" in text
    assert town.json("d1", "approvals") == [] and get_coming(town, "books_public") is None
    code, text = town.run("m4", "-y network parameter ready_blocks 5")
    assert code == Exit.USAGE and "100 to 1000000" in text and "registry.out_of_bounds" in text


def test_the_board_adds_a_validator_by_name_and_all_who_are_not_ready_are_listed(town):
    assert "registry.no_operator" in town.run("d0", "-y network change --add west").text
    let_join(town, "west")
    let_join(town, "east")
    town.coop.resolve(c("registry.set_parameter", "ready_blocks", 100, 0))
    for _ in range(101):
        town.coop.run()
    code, text = town.run("d0", "-y network change --add west --add east")
    assert code == Exit.REFUSED and "east, north, west are not ready" in text and "north has never" in text
    declare_ready(town.coop, "north", "node", "validator")
    declare_ready(town.coop, "west", "node-west", "consensus west")
    number = town.file("d0", "network change --add west --delay 1h")
    shown = town.ok("d1", f"approvals show {number}")
    assert "The validators under Raft will be north, west." in shown and not HEX_KEY.search(shown)
    assert f"Joining: west, whose node has the account {town.address('node-west')}." in shown
    assert "加入：west" in town.ok("d1", f"--lang zh approvals show {number}")
    for director in ("d1", "d2"):
        assert get_pending(town) is None
        town.ok(director, f"-y approvals approve {number}")
    assert {one["operator"] for one in get_pending(town)["validators"]} == {"north", "west"}
    number = town.file("d3", "network cancel")
    for director in ("d1", "d2"):
        town.ok(director, f"-y approvals approve {number}")
    assert get_pending(town) is None


def test_a_node_that_claims_the_name_of_another_is_not_taken_for_it(town):
    declare_ready(town.coop, "north", "node", "validator")
    let_join(town, "west")
    let_join(town, "west", "stranger")
    let_join(town, "north", "other-stranger")
    assert "registry.which" in town.run("d0", "-y network change --add west").text
    number = town.file("d0", "network change --add west.operator.toml")
    assert town.address("node-west") in town.ok("d1", f"approvals show {number}")
    assert "north has no new consensus key" in town.run("d0", "-y network change --new-key north").text
    number = town.file("d0", "network change --remove north --add north")
    shown = town.ok("d1", f"approvals show {number}")
    assert town.address("other-stranger") in shown and "Leaving: north." in shown


def test_a_change_that_cannot_be_put_into_words_is_left_to_its_raw_form(town):
    answer = town.gateway.call("chain_getMigration")
    keys = [answer["epoch"]["validators"][0]["consensusKey"]]
    values = {"engine": 1, "consensusKeys": keys, "sealHeight": 0, "notBefore": SHOWN_TIME_MAX}
    assert explain_change(values, answer, "coop", 0)[-1].startswith("It waits until")
    for odd in (
        {"notBefore": SHOWN_TIME_MAX + 1},
        {"consensusKeys": [*keys, "0x" + "02" * 33]},
        {"engine": 3},
    ):
        assert explain_change(values | odd, answer, "coop", 0) == []
    answer["epoch"]["validators"][0]["operator"] = "north, south"
    assert explain_change(values, answer, "coop", 0)[0].endswith("will be 'north, south'.")


def test_a_rotated_key_is_approved_by_the_name_of_its_operator(town):
    declare_ready(town.coop, "north", "node", "new key")
    number = town.file("d0", "network change --new-key north")
    assert "The node of north gets a new consensus key." in town.ok("d1", f"-y approvals approve {number}")
    town.ok("d2", f"-y approvals approve {number}")
    [validator] = get_pending(town)["validators"]
    assert validator["consensusKey"] == "0x" + key_of("new key").public_key.hex()


def test_members_vote_on_bft_by_names_under_the_type_that_allows_it(town):
    assert "registry.too_few" in town.run("m4", "-y network change --engine bft").text
    for name in NEWCOMERS:
        let_join(town, name)
    line = "-y network change --engine bft --add east --add south --add west"
    [number] = town.json("d0", f"{line} --vote")["results"]
    proposal = town.gateway.call("gov_get", proposal=int(number))
    said = "The co-op moves from Raft to BFT, with the validators east, north, south, west."
    assert proposal["type"] == "upgrade" and proposal["changes"][0][0]["en"] == said
    shown = town.ok("m5", f"vote show {number}")
    assert said in shown and not HEX_KEY.search(shown)


def test_what_the_members_have_taken_over_goes_to_a_vote_without_a_request(town):
    town.coop.pass_bylaw(c("registry.take_over", epochs.propose.id))
    let_join(town, "west")
    text = town.ok("d0", "-y network change --add west")
    assert "Only the members can decide this" in text and '"upgrade"' in text


def test_the_board_and_the_members_take_upgrades_by_name(tmp_path, monkeypatch):
    for town in open_town(found(tmp_path / "old", is_staffed=False, form=1), tmp_path, monkeypatch):
        founder = town.open_home("d0")
        founder.save_contacts({"board": founder.format_address(town.coop.board)})
        text = town.ok("d0", "-y network upgrade controls")
        assert "approvals approve program-" in text
        item = text.split()[-1]
        for name in ("d1", "d2"):
            assert town.gateway.call("registry_upgrades")["value"] == []
            assert "Internal control" in town.ok(name, f"-y approvals approve {item}")
        assert [one["contract"] for one in town.gateway.call("registry_upgrades")["value"]] == [CONTROLS_ID]
        assert "registry.cancel_upgrade" in town.ok("d0", "network cancel-upgrade controls --dry-run")
        assert '"upgrade"' in town.ok("m4", "-y network upgrade")
        assert town.run("m4", f"network cancel-upgrade {CONTRACT_NUMBER_MAX} --dry-run").code == 0
        assert town.run("m4", f"network cancel-upgrade {CONTRACT_NUMBER_MAX + 1}").code == Exit.USAGE
        assert town.run("m4", "-y network upgrade lending 99").code == Exit.USAGE


def test_coopd_without_the_boards_keys_prints_the_line_that_a_director_runs(town, tmp_path, monkeypatch):
    config = Config(tmp_path / "node")
    config.home.mkdir()
    config.genesis_path.write_bytes(town.chain.genesis.encode())
    monkeypatch.setenv("COOP_HOME", str(tmp_path / "no wallet"))
    monkeypatch.setattr(TargetNode, "client", lambda _: RpcClient("http://localhost:1", "token"))
    for module in (params, consensus, contract, year_close):
        monkeypatch.setattr(module, "find_place", lambda: TargetNode((config,), tmp_path / "board"))
    declare_ready(town.coop, "north", "node", "validator")
    let_join(town, "west")

    def refer(command, *arguments, **options) -> str:
        with pytest.raises(Failure) as refused:
            command(*arguments, **options)
        assert refused.value.exit_code == Exit.MORE_SIGNATURES
        return refused.value.do.removeprefix("ask a director to run: coop ")

    line = refer(params.params_set, "ready_blocks", 2000)
    assert line == "network parameter ready_blocks 2000" and town.file("d0", line)
    line = refer(consensus.migrate_propose, engine="raft", add=("west",), delay="2h")
    assert line == "network change --add west --delay 2h" and town.file("d0", line)
    line = refer(contract.contract_decide, PRIVACY_ID, 1)
    assert line == "network upgrade privacy 1"
    assert refer(contract.contract_cancel, PRIVACY_ID) == "network cancel-upgrade privacy"
    monkeypatch.setattr(session, "terminal", Terminal(yes=True))
    standing = SimpleNamespace(asset=1, symbol="KES", describe=lambda translator: "")
    monkeypatch.setattr(year_close, "load_standing", lambda *_: standing)
    assert refer(year_close.close, 2025) == "approvals request 'treasury.close_year KES 2025'"
