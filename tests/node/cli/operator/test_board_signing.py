"""An election changes who acts as the council, for a restart too, and the founders never return."""

import json
from dataclasses import replace

import pytest

from node.cli.operator import params, restart
from node.cli.operator.board_access import send_as_board
from node.cli.operator.target_node import TargetNode
from node.cli.session import session
from node.cli.terminal import Terminal
from node.client import restart_file
from node.client.parameters import find_row
from node.client.rpc import RpcClient
from node.common.config import Config
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.daemon.admin import restart as restarting
from node.devtools.localnet.cluster import write_board
from node.devtools.localnet.demo_coop import COOP, DAY, NAMES, TERM
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.devtools.localnet.scenarios import SCENARIOS
from node.wallet.keyring import Keyring
from protocol import codec, crypto
from protocol.chain.receipt import decode_receipt
from protocol.chain.validators import EngineKind
from protocol.contracts.policies import compute_address, single_key_policy
from tests.node.cli.member.member_shell import open_village
from tests.protocol.calls import make_call, members, treasury, voting

FOUNDERS, ELECTED = ("dan", "eve", "fay"), ("ada", "bo", "cy")


class Office:
    """An operator's machine beside the demo's gateway, with the founders' folder and any wallets."""

    def __init__(self, village, folder, monkeypatch, capsys):
        self.village, self.chain, self.folder, self.capsys = village, village.chain, folder, capsys
        self.founders, self.config = folder / "board", Config(folder / "node")
        write_board(self.founders, SCENARIOS["village"])
        self.config.home.mkdir()
        self.config.genesis_path.write_bytes(self.chain.genesis.encode())
        self.place = TargetNode((self.config,), self.founders)
        monkeypatch.setattr(TargetNode, "client", lambda _: RpcClient("http://localhost:1"))
        monkeypatch.setattr(params, "find_place", lambda: self.place)
        monkeypatch.setattr(restarting, "open_store", lambda _: _KeptOpen(self.chain.store))
        monkeypatch.setattr(session, "terminal", Terminal(json=True, yes=True))

    def wallet(self, *names):
        folder = self.folder / "-".join(("wallet", *names))
        for name in () if folder.exists() else names:
            Keyring(folder / "keys").save(name, demo_key(name), None)
        return folder

    def do(self, who, call):
        block = self.chain.commit(self.chain.act(who, call))
        self.village.gateway.service.on_committed(block.height)
        receipt = decode_receipt(self.chain.store.receipts(block.height)[0])
        assert receipt.is_ok, receipt.reason
        return receipt.results[0]

    def ask(self, method, **named):
        return self.village.gateway.call(method, **named)["value"]

    def replace_founders(self):
        """Three of the five founders resign, and the members elect three others."""
        for name in FOUNDERS:
            self.do(name, members.revoke_role(demo_address(name), "board"))
        terms = (COOP.votes["election"], "Board", bytes(32), "board", 3, TERM, 1)
        number = self.do("ada", voting.call_election(demo_address("ada"), *terms))
        for name in ELECTED:
            self.do(name, voting.stand(demo_address(name), number))
        self.village.advance(7 * DAY + 5)
        for at, name in enumerate(NAMES[:9]):
            self.do(name, make_call("voting.rank", demo_address(name), number, (at % 3,)))
        for _ in range(4):
            self.village.advance(3 * DAY)
        board = self.ask("controls_board")
        assert board["isHandedOver"] and board["founding"] is None and len(board["directors"]) == 5

    def set_parameter(self, folder, value):
        """Run `coopd params set`; returns its exit code and what it shows."""
        self.capsys.readouterr()
        try:
            params.params_set("ready_blocks", value, board=folder)
        except SystemExit as ended:
            return ended.code, json.loads(self.capsys.readouterr().out)
        return 0, json.loads(self.capsys.readouterr().out)

    def get_parameter(self):
        for _ in range(4):
            self.village.advance(1)
        return int(find_row(self.ask("registry_parameters"), "ready_blocks")["value"])

    def propose_restart(self, board):
        keep = (self.chain.executor.record.validators[0].operator,)
        return restarting.propose_restart(board, self.config, restarting.Choice(EngineKind.RAFT, keep))[0]

    def sign_restart(self, record, *folders):
        file = self.folder / "restart"
        file.write_bytes(record.encode())
        for folder in folders:
            restart.sign(file, board=folder)
        return restart_file.read_restart(file)

    def accepts(self, record):
        try:
            restarting.check_fits(record, self.chain.store)
        except OperationError as refused:
            assert refused.why == "it was not signed by the board."
            return False
        return True


class _KeptOpen:
    """The chain's store, which a command may not close."""

    def __init__(self, store):
        self._store = store

    def __getattr__(self, name):
        return (lambda: None) if name == "close" else getattr(self._store, name)


@pytest.fixture
def office(tmp_path, monkeypatch, capsys):
    for village in open_village(tmp_path, monkeypatch, is_private=False, has_controls=True):
        yield Office(village, tmp_path, monkeypatch, capsys)


def test_before_the_hand_over_founders_and_directors_both_decide(office):
    assert office.set_parameter(None, 500)[0] == 0 and office.get_parameter() == 500
    assert not office.ask("controls_board")["isHandedOver"]
    assert office.set_parameter(office.wallet("dan", "gus", "hana", "ada"), 600)[0] == 0
    assert office.get_parameter() == 600


def test_after_an_election_only_a_majority_of_the_directors_decides(office):
    office.replace_founders()
    with pytest.raises(Failure) as refused:
        office.set_parameter(office.wallet(*FOUNDERS), 400)
    assert refused.value.exit_code is Exit.MORE_SIGNATURES and "sitting directors" in refused.value.why
    assert office.set_parameter(office.wallet(*ELECTED), 500)[0] == 0
    assert office.get_parameter() == 500


def test_too_few_keys_file_a_request_that_another_director_completes(office):
    office.replace_founders()
    code, filed = office.set_parameter(None, 500)  # Of the founders' five keys, two are still directors'.
    assert (code, filed["approvalsMissing"]) == (Exit.MORE_SIGNATURES, 1)
    assert sorted(filed["eligible"]) == sorted(map(office.village.address, ELECTED))
    assert office.get_parameter() == 1_000
    digest = bytes.fromhex(office.ask("controls_request", request=filed["request"])["hash"][2:])
    assert office.do("cy", make_call("controls.approve", filed["request"], digest)) == 0
    assert office.get_parameter() == 500


def test_a_call_of_the_board_takes_the_directors_when_the_founding_account_is_only_the_council(office):
    call = treasury.create_fund("roof", "a new roof", 1, False)
    assert send_as_board(office.place, None, None, call)["results"] == [3]
    with pytest.raises(SystemExit) as ended:
        send_as_board(
            office.place, office.wallet(*FOUNDERS), "dan", treasury.create_fund("well", "", 1, False)
        )
    assert ended.value.code == Exit.MORE_SIGNATURES
    assert json.loads(office.capsys.readouterr().out)["approvalsMissing"] == 2


def test_a_restart_takes_a_majority_of_the_directors_of_the_last_state(office):
    of_founders = office.propose_restart(office.founders)
    assert office.accepts(office.sign_restart(of_founders, office.wallet(*FOUNDERS)))
    office.replace_founders()
    record = office.propose_restart(office.founders)
    two = office.sign_restart(record, office.wallet("ada"), office.wallet("gus"))
    assert not restart_file.describe_restart(two)["ratified"] and not office.accepts(two)
    three = office.sign_restart(two, office.wallet("bo"))
    shown = restart_file.describe_restart(three)
    assert shown["ratified"] and (len(shown["signed"]), len(shown["missing"]), shown["unsound"]) == (3, 2, [])
    assert office.accepts(three)

    with pytest.raises(OperationError, match="none of the keys here"):
        office.sign_restart(record, office.wallet(*FOUNDERS))
    policy = of_founders.policy
    as_founders = replace(record, council=compute_address(policy), policy=policy)
    assert not office.accepts(office.sign_restart(as_founders, office.founders))


def test_a_director_signs_a_restart_with_the_present_key_only(office):
    office.replace_founders()
    new = demo_key("phone")
    change = make_call("controls.change_keys", demo_address("ada"), single_key_policy(new.public_key))
    program = codec.encode((((change[0], 2),), (change,)))
    number = office.do("ada", make_call("controls.request", program, False))
    for name in ("bo", "cy"):
        office.do(name, make_call("controls.approve", number, crypto.sha256(program)))
    record = office.sign_restart(office.propose_restart(office.founders), office.wallet("bo", "cy"))
    assert not office.accepts(restart_file.sign_restart(record, [demo_key("ada")]))
    assert office.accepts(office.sign_restart(record, office.wallet("phone")))
