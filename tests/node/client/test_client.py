"""The public client, in this process, at gateways that show records only to their member."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

import node.client
from node.client import Account, Client, Duplicate, Failure, Fork, OutcomeUnknown, Refused
from node.client.profile import Profile
from node.client.rpc import RpcClient
from node.client.signers import SIGNED_IN_SECONDS
from node.client.transactions import EXPIRY_SECONDS
from node.client.verify.epochs import parse_proof
from node.devtools.localnet.demo_genesis import demo_address, demo_key, demo_policy
from protocol import crypto
from protocol.contracts.assets import payments
from protocol.contracts.policies import compute_address
from tests.node.cli.member.member_shell import FOUNDED_MS, Village
from tests.node.client.verify.test_epochs import twin_of
from tests.node.gateway.conftest import open_gateway
from tests.node.small_chain import SmallChain
from tests.released.surface import OPEN, python_client

URL, OTHER_URL = "http://localhost:1", "http://localhost:2"
BO, CY = demo_address("bo"), demo_address("cy")
PAGE = Path(__file__).parents[3] / "docs" / "developers" / "python-client.md"


@pytest.fixture(params=["profile", "memory"])
def client(typed: Village, tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Client]:
    with Client.connect(URL, profile=tmp_path / "own" if request.param == "profile" else None) as client:
        yield client


def pay(payer: Account, payee: bytes, amount: int) -> Any:
    return payments.transfer.instruction(payer.address, payee, 1, amount, None)


def balance(account: Account) -> int:
    return int(account.query("assets_balance", address=account.address, asset=1)["available"])


def lose_answer(typed: Village, payer: Account) -> OutcomeUnknown:
    typed.is_lost = lambda method: method == "tx_submitAndWait"
    with pytest.raises(OutcomeUnknown) as pending:
        payer.prepare(pay(payer, CY, 400)).submit()
    typed.is_lost = lambda method: False
    return pending.value


def test_an_account_that_does_not_exist_has_an_empty_statement_before_the_switch_to_salts(
    client: Client,
) -> None:
    newcomer = client.account(demo_key("a newcomer"))
    assert newcomer.verify_statement(newcomer.address, 1).postings == ()


def test_a_payment_is_described_submitted_and_verified_in_silence(
    client: Client, typed: Village, capsys: pytest.CaptureFixture[str]
) -> None:
    ada = client.account(demo_key("ada"))
    before, prepared = balance(ada), ada.prepare(pay(ada, BO, 2_500))
    assert "25.00 CNY" in prepared.describe() and prepared.describe("zh").startswith("将")
    assert prepared.fee == 0 and balance(ada) == before
    receipt = prepared.submit()
    assert receipt.is_ok and len(receipt.signers) == 2 and client.list_pending() == []
    typed.advance(EXPIRY_SECONDS + 1)
    assert prepared.submit().height == client.resend(receipt.tx_id).height == receipt.height
    assert ada.verify_receipt(receipt.tx_id).ref == receipt.ref and balance(ada) == before - 2_500
    assert ada.verify_statement(ada.address, 1).postings[-1].signed == -2_500
    assert capsys.readouterr() == ("", "")


def test_a_refusal_has_its_code_limit_and_actual_value(client: Client, typed: Village) -> None:
    ada = client.account(demo_key("ada"))
    available = balance(ada)
    with pytest.raises(Refused) as simulated:
        ada.prepare(pay(ada, BO, available + 1))
    assert not typed.daemon.submitted
    with pytest.raises(Refused) as executed:
        ada.prepare(pay(ada, BO, available + 1), gas_limit=20_000).submit()
    for refusal in (simulated.value, executed.value):
        assert (refusal.rule, refusal.limit, refusal.actual) == (
            "ledger.nonneg_credit",
            available,
            available + 1,
        )
        assert refusal.label == f"E{refusal.code} {refusal.slug}" and not refusal.is_applied_unknown
    assert client.list_pending() == []


def test_after_a_lost_answer_only_the_same_transaction_is_sent(client: Client, typed: Village) -> None:
    ada = client.account(demo_key("ada"))
    before, pending = balance(ada), lose_answer(typed, ada)
    assert client.list_pending() == [pending.tx_id]
    with pytest.raises(Duplicate) as duplicate:
        ada.prepare(pay(ada, CY, 400)).submit()
    assert duplicate.value.tx_id == pending.tx_id == client.resend(pending.tx_id).tx_id
    assert balance(ada) == before - 400 and len(typed.daemon.submitted) == 1 and client.list_pending() == []


def test_an_internal_error_after_a_submission_leaves_the_outcome_unknown(
    client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada, post = client.account(demo_key("ada")), RpcClient._post
    before = balance(ada)

    def fail_after_sending(rpc: RpcClient, body: bytes, *, sends: bool) -> object:
        answer = post(rpc, body, sends=sends)
        return (
            {"error": {"code": -32603, "message": "", "data": {"slug": "rpc.internal"}}} if sends else answer
        )

    with monkeypatch.context() as patch, pytest.raises(OutcomeUnknown):
        patch.setattr(RpcClient, "_post", fail_after_sending)
        ada.prepare(pay(ada, CY, 400)).submit()
    with pytest.raises(Duplicate):
        ada.prepare(pay(ada, CY, 400)).submit()
    assert balance(ada) == before - 400


def test_an_anonymous_client_does_not_mistake_a_committed_transaction_for_an_expired_one(
    typed: Village, tmp_path: Path
) -> None:
    pending = lose_answer(typed, Client.connect(URL, profile=tmp_path / "own").account(demo_key("ada")))
    typed.advance(EXPIRY_SECONDS + 1)
    restarted = Client.connect(URL, profile=tmp_path / "own")
    with pytest.raises(OutcomeUnknown):
        restarted.resend(pending.tx_id)
    restarted.account(demo_key("ada"))
    assert [restarted.resend(tx_id).is_ok for tx_id in restarted.list_pending()] == [True]


def test_coop_finishes_a_transaction_that_a_program_left_in_its_directory(typed: Village) -> None:
    lose_answer(typed, Client.connect(URL, profile=typed.home.path).account(demo_key("ada")))
    assert "was processed once" in typed.ok("tx resend") and len(typed.daemon.submitted) == 1


def test_a_gateway_cannot_report_a_failed_payment_as_successful(
    client: Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    ada = client.account(demo_key("ada"))
    prepared, honest = ada.prepare(pay(ada, BO, balance(ada) + 1), gas_limit=20_000), ada.context.rpc.call
    monkeypatch.setattr(
        ada.context.rpc, "call", lambda method, **params: honest(method, **params) | {"ok": True}
    )
    with pytest.raises(Refused):
        prepared.submit()


def test_the_evidence_of_a_fork_is_saved(typed: Village, tmp_path: Path) -> None:
    client = Client.connect(URL, profile=tmp_path / "own")
    ada = client.account(demo_key("ada"))
    bundle = json.loads(ada.prepare(pay(ada, BO, 1)).submit().file.read_text())
    header, certificate = twin_of(typed.chain, parse_proof(bundle["header"], bundle["certificate"]))
    (tmp_path / "twin.json").write_text(json.dumps(bundle | {"header": header, "certificate": certificate}))
    with pytest.raises(Fork) as fork:
        client.verify_receipt(tmp_path / "twin.json")
    [evidence] = fork.value.evidence
    assert Profile(tmp_path / "own").evidence() == ["0x" + evidence.encode().hex()]


def test_two_co_ops_in_one_process(typed: Village, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "other").mkdir()
    chain = SmallChain(tmp_path / "other" / "store", FOUNDED_MS, operators=1, is_village=True)
    chain.commit()
    for gateway in open_gateway(chain, trusts_machine=False):
        villages = {URL: typed, OTHER_URL: Village(gateway, tmp_path / "other" / "home", monkeypatch)}
        monkeypatch.setattr(
            RpcClient, "_request", lambda rpc, *given, to=villages, **_: to[rpc.url]._carry(rpc, *given)
        )
        here = Client.connect(URL, profile=tmp_path / "here").account(demo_key("ada"))
        there = Client.connect(OTHER_URL, profile=tmp_path / "there", language="zh").account(demo_key("ada"))
        before, first, second = (
            balance(here),
            here.prepare(pay(here, BO, 100)),
            there.prepare(pay(there, BO, 7)),
        )
        assert second.describe().startswith("将") and first.describe().isascii()
        receipt = first.submit()
        second.submit()
        assert (balance(here), balance(there)) == (before - 100, before - 7)
        with pytest.raises(Failure) as refused:
            there.verify_receipt(receipt.file)
        assert refused.value.label.endswith("wrong_chain")
        with pytest.raises(Failure) as refused:
            Client.connect(OTHER_URL, profile=tmp_path / "here")
        assert refused.value.label == "member.other_chain"


class Device:
    """A signer that never reveals its key."""

    def __init__(self, name: str) -> None:
        self.public_key = demo_key(name).public_key
        self.sign = lambda digest: crypto.sign(demo_key(name), digest)


def test_a_foreign_signer_signs_in_and_pays_and_a_faulty_one_sends_nothing(
    client: Client, typed: Village
) -> None:
    device = Device("ada")
    ada = client.account(device)
    assert ada.prepare(pay(ada, BO, 1)).submit().is_ok
    device.sign = lambda digest: b"a DER signature"
    with pytest.raises(Failure) as refused:
        ada.prepare(pay(ada, BO, 2)).submit()
    assert refused.value.label == "member.bad_signer"
    assert len(typed.daemon.submitted) == 1 and client.list_pending() == []


def test_an_account_signs_in_again_when_its_proof_has_expired(client: Client, typed: Village) -> None:
    ada = client.account(demo_key("ada"))
    before = balance(ada)
    typed.advance(SIGNED_IN_SECONDS + 1)
    assert balance(ada) == before


def test_an_account_of_several_keys_reveals_its_policy_once(client: Client, typed: Village) -> None:
    policy = demo_policy(2, ("x", "y", "z"))
    typed.home.keyring.save("till", demo_key("till"), None)
    typed.ok(f"--as till -y cash in {typed.home.format_address(compute_address(policy))} 0.10 slip")
    keys = demo_key("x"), Device("z")
    first, group = (one.account(*keys, policy=policy) for one in (Client.connect(URL, token="token"), client))
    signed = [account.prepare(pay(group, BO, 3)).submit().proof.signed for account in (first, group)]
    assert [(len(one.signatures), len(one.reveals)) for one in signed] == [(2, 1), (2, 0)]
    assert balance(group) == 4
    mixed = client.account(demo_key("x"), demo_key("ada"), policy=policy)
    with pytest.raises(Refused) as refused:
        mixed.prepare(pay(mixed, BO, 3))
    assert refused.value.slug == "member.other_key"


@pytest.mark.parametrize(("sender", "other"), [("ada", "bo"), ("bo", "ada")])
def test_two_accounts_sign_one_transaction(typed: Village, sender: str, other: str) -> None:
    client = Client.connect(URL)
    first, second = client.account(demo_key(sender)), client.account(demo_key(other))
    before = balance(first)
    calls = pay(first, second.address, 5), second.authorise(pay(second, first.address, 8))
    tx = first.prepare(*calls, gas_limit=50_000).submit().proof.signed.tx
    assert balance(first) == before + 3 and tx.nonce_holder == first.address


def test_a_token_reads_all_records_and_lists_come_page_by_page(
    typed: Village, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(Failure) as refused:
        Client.connect(URL).query("assets_balance", address=BO, asset=1)
    assert refused.value.label.endswith("rpc.not_yours")
    operator = Client.connect(URL, token="token", genesis=typed.chain.genesis, verify=False)
    monkeypatch.setattr("node.client.queries.QUERY_ITEMS_MAX", 1)
    assert [row["asset"] for row in operator.query_all("assets_balances", "asset", address=BO)] == [1]
    ada = operator.account(demo_key("ada"))
    receipt = ada.prepare(pay(ada, BO, 1)).submit()
    assert receipt.is_ok and receipt.signers == () and operator.resend(receipt.tx_id).height == receipt.height


@pytest.mark.parametrize(
    ("language", "expected"),
    [("en", "Available balance after this payment: {} CNY"), ("zh", "付款后可用余额 {} 元")],
)
def test_coop_pay_shows_the_balance_after_the_payment(typed: Village, language: str, expected: str) -> None:
    left = typed.balance("ada") - 400
    assert expected.format(f"{left // 100:,}.{left % 100:02}") in typed.ok(
        f"--lang {language} --as ada -y pay cy 4"
    )


def test_coop_describes_a_call_even_when_it_does_not_ask(typed: Village) -> None:
    text = typed.ok("--as ada -y shares buy 1")
    assert text.index("The shares cost") < text.index("waiting")


def test_the_public_names_are_released_and_the_manual_lists_the_public_modules() -> None:
    released = python_client()
    assert {name.split()[1].split(".")[2] for name in released} == set(node.client.__all__)
    assert released["python node.client.Client.resend"][1] == ["tx_id", "POSITIONAL_ONLY", False]
    assert "python node.client.Refused.limit" in released
    table = PAGE.read_text().partition("| purpose |")[2]
    plugins = {"protocol.plugin.v1", "protocol.plugin.v2", "node.plugins.kit"}
    assert set(re.findall(r"`(\w+\.[\w.]+)`", table)) == {"node.client", "node.testing", *plugins, *OPEN}
