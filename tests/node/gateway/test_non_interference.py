"""Two co-ops that differ only in Bo's private data give everybody else the same answers and simulations."""

import dataclasses
import itertools
import re
import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, NamedTuple

import msgspec
import pytest

from node.client.json_values import camel, kind_json, to_hex
from node.client.signers import sign_proof
from node.client.transactions import build_transaction
from node.devtools.localnet.demo_coop import CREDIT, YUAN
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.gateway.methods.table import build_methods
from protocol import codec, crypto
from protocol.addresses import HRP_TEST
from protocol.builtins import REGISTRY
from protocol.chain.receipt import decode_receipt
from protocol.codec import Value
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.registry.upgrades import get_versions
from protocol.vm.contract import Method, Owner
from protocol.vm.kinds import Field, Integer
from protocol.vm.program import NO_ACTOR, literal
from protocol.vm.view import View
from tests.node.cli.member.member_shell import Village, open_village
from tests.node.operators import make_operators
from tests.protocol.calls import assets, lending, savings, shares
from tests.released.schemas import make_value

DAY = 86_400
BO, BO_MEMBER = demo_address("bo"), 2
RUNNING_LOAN, APPLICATION = 1, 2
BO_SAVINGS, ADA_SAVINGS = 1, 2
OF_BO = (
    ("address", BO),
    ("member", BO_MEMBER),
    ("loan", RUNNING_LOAN),
    ("loan", APPLICATION),
    ("savings account", BO_SAVINGS),
)
PUBLISHED_TOTALS = {
    "ledger_totals",
    "loan_getRisk",
    "shares_class",
    "shares_classes",
    "treasury_report",
    "treasury_year",
}
NOT_ABOUT_A_MEMBER = {
    "audit_putEnvelope",
    "chain_signRestart",
    "chain_submitEvidence",
    "claim_offer",
    "gov_castSecret",
    "notify_exchange",
    "notify_exchangeClicks",
    "notify_getAnswer",
    "notify_handOver",
    "staff_exportList",
    "tx_explainFailure",
    "tx_getSignBytes",
    "tx_submit",
    "tx_submitAndWait",
    "util_formatAmount",
    "util_parseUri",
}
"""Methods that only take or decode what the caller sends, for which no valid parameters are made."""
OWN = {one.name for one in build_methods(REGISTRY) if one.access.owner or one.access.names_officer}
OPERATORS = make_operators(3)


class Secrets(NamedTuple):
    saved: int
    shares: int
    borrowed: int
    asked: int
    income: int
    repaid: int
    paid: int
    purpose: str


ONE = Secrets(9_000 * YUAN, 2, 800 * YUAN, 600 * YUAN, 8_000 * YUAN, 10 * YUAN, 5 * YUAN, "seeds")
OTHER = Secrets(7_000 * YUAN, 5, 1_200 * YUAN, 500 * YUAN, 20_000 * YUAN, 150 * YUAN, 70 * YUAN, "debts")


def act(village: Village, who: str, call: Value) -> str:
    signed = village.chain.act(who, call)
    village.daemon.commit(signed)
    receipt = decode_receipt(village.chain.store.receipt(signed.id)[2])
    assert receipt.is_ok, receipt.reason
    return to_hex(signed.id)


def live(village: Village, secrets: Secrets) -> str:
    """Give Bo savings, shares, a loan in arrears and an application; returns the ID of his last transaction.

    Ada saves the same in both co-ops.
    """
    act(village, "bo", savings.open(BO, 1, secrets.saved))
    act(village, "ada", savings.open(demo_address("ada"), 1, 5_000 * YUAN))
    act(village, "bo", shares.buy(BO, 1, secrets.shares))
    act(village, "bo", assets.transfer(BO, demo_address("cy"), 1, secrets.paid, secrets.purpose.encode()))
    village.advance(200 * DAY)
    act(village, "bo", lending.apply(BO, 1, secrets.borrowed, 12, secrets.income, secrets.purpose))
    for name in CREDIT[:2]:
        act(village, name, lending.approve(RUNNING_LOAN))
    village.ok(f"--as bo -y loan accept {RUNNING_LOAN}")
    act(village, "bo", lending.repay(BO, RUNNING_LOAN, secrets.repaid))
    village.advance(40 * DAY)
    return act(village, "bo", lending.apply(BO, 1, secrets.asked, 12, secrets.income, secrets.purpose))


def ask(village: Village, caller: str | None, method: str, params: dict[str, Any]) -> str:
    """Return an answer as text, without the hashes and signatures, which differ between any two chains."""
    headers = {}
    if caller:
        terms = {
            "genesis_hash": village.chain.genesis_hash,
            "host": "localhost",
            "expires": int(time.time()) + 600,
        }
        headers["authorization"] = (
            f"Member {sign_proof(demo_key(caller), address=demo_address(caller), **terms)}"
        )
    answer = village.gateway.post(
        {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}, headers=headers
    )
    text = msgspec.json.encode(answer.get("result", answer.get("error"))).decode()
    assert "rpc.rate" not in text
    return re.sub(r"0x[0-9a-f]{64,}|tx1[0-9a-z]{20,}", "hash", text)


def make_params(village: Village, tx_id: str) -> dict[str, dict[str, Any]]:
    """Return parameters about Bo for the methods that need more than an address or a number."""
    bo, key = village.address("bo"), demo_key("bo")
    day = datetime.fromtimestamp(village.chain.executor.head.time_ms / 1_000, UTC).date() - timedelta(days=1)
    digest = bytes(32)
    payment = build_transaction(
        village.chain.genesis, BO, (assets.transfer(BO, demo_address("cy"), 1, 8_000, None),), 9_000
    )
    write_off = lending.write_off(RUNNING_LOAN, digest, actor=NO_ACTOR)
    return {
        "audit_explain": {"id": tx_id},
        "audit_listHoldings": {"of": "loans", "day": day.isoformat()},
        "backup_findAccounts": {"officer": bo, "members": [BO_MEMBER]},
        "backup_findErased": {"officer": bo, "registrar": bo, "commitments": [to_hex(digest)]},
        "bank_checkStatement": {"request": 1, "files": [to_hex(digest)]},
        "bank_compareStatement": {"account": 1, "files": [to_hex(digest)]},
        "bank_findConnectorEntries": {"address": bo, "name": "paybill", "entries": []},
        "bank_getTokenWork": {"address": bo, "name": "usdc", "senders": []},
        "bank_previewAssignment": {"item": 1, "targets": [{"to": f"M{BO_MEMBER}"}]},
        "bank_previewStatement": {"account": 1, "files": [to_hex(digest)]},
        "claim_prepare": {"key": to_hex(key.public_key), "member": BO_MEMBER},
        "controls_listExceptions": {"year": day.year, "month": day.month},
        "coop_getEvents": {"topic": f"account:{bo}"},
        "coop_subscribe": {"topic": f"account:{bo}"},
        "counter_listSlips": {"cashier": village.address("till")},
        "counter_share": {"officer": bo, "tx": to_hex(payment.encode())},
        "counter_simulate": {"officer": bo, "tx": to_hex(payment.encode())},
        "directory_computeTags": {"numbers": ["1"]},
        "directory_checkPayees": {"payees": [{"member": BO_MEMBER, "name": "Bo"}]},
        "directory_findPayee": {"text": str(BO_MEMBER)},
        "directory_getDocument": {"commitment": to_hex(digest)},
        "directory_getOwnEntry": {"account": bo, "kind": "nominees"},
        "directory_getRecord": {"account": bo},
        "directory_putOwnEntry": {"kind": "nominees", "content": ""},
        "directory_putRecord": {"account": bo, "details": {"name": "Bo"}},
        "directory_putRegister": {"people": [{"member": BO_MEMBER}]},
        "directory_putRecords": {"records": []},
        "staff_previewDeposit": {"officer": bo, "member": BO_MEMBER, "amount": "100"},
        "gov_rehearse": {"program": to_hex(codec.encode(((), (write_off,))))},
        "loan_quote": {"product": 1, "principal": "50000", "rows": 12, "address": bo},
        "member_findKey": {
            "address": bo,
            "digest": to_hex(digest),
            "signature": to_hex(crypto.sign(key, digest)),
        },
        "member_getPeriod": {"member": BO_MEMBER, "fromDay": "2000-01-01", "toDay": day.isoformat()},
        "member_getAccounts": {"members": [BO_MEMBER]},
        "notify_listDue": {"readers": [{"address": bo}]},
        "payout_checkFile": {"batch": 1, "data": ""},
        "payroll_exportList": {"employer": 1, "month": 202703, "format": "csv"},
        "payroll_getPart": {"employer": 1, "month": 202703},
        "payroll_previewSchedule": {"employer": 1, "month": 202703, "file": to_hex(digest)},
        "proof_get": {"key": to_hex(account_key(BO, Chart.FREE_BALANCE, 1))},
        **make_staff_params(bo, day, digest),
        "terms_getForm": {"form": "loan", "changes": "1"},
        "terms_prepare": {"form": "loan", "changes": "1", "values": {"rate": "14 %"}},
        "tx_get": {"id": tx_id},
        "tx_getReceipt": {"id": tx_id},
        "tx_simulate": {"tx": to_hex(payment.encode())},
    }


def make_staff_params(bo, day, digest):
    return {
        "staff_getApproval": {"officer": bo, "item": f"loan-{APPLICATION}"},
        "staff_checkBatch": {"officer": bo, "name": "a.csv", "content": "", "reference": "a"},
        "staff_drawSample": {"engagement": 1, "secret": to_hex(digest)},
        "staff_exportReport": {"report": "statement", "member": BO_MEMBER},
        "staff_findOfferedKey": {"address": bo, "check": "123456"},
        "staff_getReport": {"report": "statement", "member": BO_MEMBER},
        "staff_getVouchers": {"digests": [to_hex(digest)]},
        "staff_listAccess": {"day": day.isoformat(), "member": BO_MEMBER},
        "staff_listOverrides": {"fromDay": "2000-01-01", "toDay": day.isoformat()},
        "staff_offerKey": {"address": bo, "key": to_hex(b"\x02" + digest)},
        "staff_previewPlan": {"year": day.year, "lines": []},
    }


def list_questions(village: Village, tx_id: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """List a call of every gateway method, about Bo wherever a parameter can name him or his objects."""
    contracts = (*REGISTRY.contracts, *REGISTRY.newer)
    queries = {f"{one.name}_{camel(query.name)}": query for one in contracts for query in one.queries}
    made = make_params(village, tx_id)
    for method in build_methods(REGISTRY):
        if method.name in made:
            yield method.name, made[method.name]
            continue
        if query := queries.get(method.name):
            yield method.name, {camel(one.name): choose_argument(one) for one in query.arguments}
            continue
        fields = msgspec.inspect.type_info(method.params).fields
        given = [one for one in fields if one.required or one.name in ("address", "member", "loan")]
        yield method.name, {one.encode_name: choose_param(village, one) for one in given}


def choose_argument(field: Field) -> Any:
    kind = getattr(field.kind, "kind", field.kind)
    value = next((value for name, value in OF_BO if name == kind.name), make_value(field.kind, 1))
    if field.name == "after":  # the first page
        value = None if field.kind.holds(None) else make_value(field.kind, 0)
    return kind_json(field.kind, value, HRP_TEST)


def choose_param(village: Village, field: msgspec.inspect.Field) -> Any:
    types = {type(getattr(one, "type", one)) for one in getattr(field.type, "types", [field.type])}
    if field.name == "after":
        return None
    if msgspec.inspect.IntType in types:
        return BO_MEMBER if field.name == "member" else 1
    return village.address("bo") if msgspec.inspect.StrType in types else None


def list_values(method: Method, field: Field) -> list[Value]:
    """List what Ada tries as an argument: Bo's objects, and a small and a large amount."""
    if Owner(field.name) in method.capabilities:
        return [demo_address("ada")]
    kind = getattr(field.kind, "kind", field.kind)
    named = {
        "address": [BO],
        "member": [BO_MEMBER],
        "loan": [RUNNING_LOAN, APPLICATION],
        "savings account": [BO_SAVINGS, ADA_SAVINGS],
    }
    if kind.name in named:
        return named[kind.name]
    if "amount" in kind.name and isinstance(kind, Integer):
        return [1, 1_000 * YUAN]
    return [make_value(field.kind, 1)]


def list_calls(village: Village) -> Iterator[tuple[str, Value, bool]]:
    """List calls of every contract method, and whether each names Bo or one of his objects."""
    with village.chain.store.view() as state:
        registry = REGISTRY.at(get_versions(View(state)))
    for contract, method in registry.methods.values():
        tried = itertools.product(*[list_values(method, field) for field in method.arguments])
        for at, arguments in enumerate(itertools.islice(tried, 8)):
            call = (contract.id, method.id, 0, tuple(map(literal, arguments)))
            named = zip(
                [getattr(f.kind, "kind", f.kind).name for f in method.arguments], arguments, strict=True
            )
            yield f"{contract.name}.{method.name} {at}", call, any(one in OF_BO for one in named)


class Seen(NamedTuple):
    by_others: dict[tuple[str | None, str], str]
    by_bo: dict[str, str]
    simulated: dict[str, str]


def observe(folder: Path, secrets: Secrets) -> Seen:
    seen = Seen({}, {}, {})
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("tests.node.small_chain.make_operators", lambda _: OPERATORS)
        for village in open_village(folder, patch, is_private=True, has_controls=True):
            for name, params in list_questions(village, live(village, secrets)):
                for caller in (None, "ada"):
                    seen.by_others[caller, name] = ask(village, caller, name, params)
                if name in OWN:
                    seen.by_bo[name] = ask(village, "bo", name, params)
            for name, call, is_about_bo in list_calls(village):
                tx = build_transaction(village.chain.genesis, demo_address("ada"), (call,), 200_000)
                tx = dataclasses.replace(tx, sequence=1)  # the length of a random nonce changes the gas
                answer = ask(village, "ada", "tx_simulate", {"tx": to_hex(tx.encode())})
                # The gas of Ada's own business depends on how much of a product's totals is left to settle.
                seen.simulated[name] = answer if is_about_bo else re.sub(r'"gas":\d+', "", answer)
    return seen


@pytest.fixture(scope="module")
def worlds(tmp_path_factory: pytest.TempPathFactory) -> tuple[Seen, Seen]:
    return observe(tmp_path_factory.mktemp("one"), ONE), observe(tmp_path_factory.mktemp("other"), OTHER)


def list_differences(one: dict[Any, str], other: dict[Any, str]) -> dict[Any, tuple[str, str]]:
    assert one.keys() == other.keys()
    return {key: (one[key], other[key]) for key in one if one[key] != other[key]}


def test_bo_sees_the_difference(worlds: tuple[Seen, Seen]) -> None:
    different = list_differences(worlds[0].by_bo, worlds[1].by_bo)
    assert {"assets_balances", "loan_get", "savings_account", "shares_holdings"} <= different.keys()


def test_others_get_the_same_answers_apart_from_published_totals(worlds: tuple[Seen, Seen]) -> None:
    different = list_differences(worlds[0].by_others, worlds[1].by_others)
    assert {name for _, name in different} == PUBLISHED_TOTALS
    assert [key for key, answer in worlds[0].by_others.items() if "program.type" in answer] == []


def test_every_method_that_can_name_a_member_was_asked_with_valid_parameters(
    worlds: tuple[Seen, Seen],
) -> None:
    malformed = re.compile('{"code":[^{]*{"slug":"(rpc.bad_params|tx.not_canonical|chain.no_topic)"')
    assert {
        name for (_, name), text in worlds[0].by_others.items() if malformed.match(text)
    } == NOT_ABOUT_A_MEMBER


def test_no_published_total_shows_the_savings_of_two_savers(worlds: tuple[Seen, Seen]) -> None:
    shown = [
        name for name in PUBLISHED_TOTALS if f'"class":{Chart.SAVINGS},' in worlds[0].by_others["ada", name]
    ]
    assert shown == []
    assert f'"class":{Chart.LOANS},' in worlds[0].by_others["ada", "treasury_year"]


def test_simulations_on_his_objects_are_the_same(worlds: tuple[Seen, Seen]) -> None:
    assert list_differences(worlds[0].simulated, worlds[1].simulated) == {}
    assert '"ok":true' in worlds[0].simulated["lending.repay 0"]


def test_no_simulation_on_a_loan_names_its_borrower(worlds: tuple[Seen, Seen]) -> None:
    on_loans = {
        name: text for name, text in worlds[0].simulated.items() if name.startswith(("lending.", "security."))
    }
    naming = rf'"(member|borrower|limit)":{BO_MEMBER}\b'
    assert {name: text for name, text in on_loans.items() if re.search(naming, text)} == {}
