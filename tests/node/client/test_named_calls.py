"""Calls that are built by name equal those of the contracts' own declarations."""

from node.client import Client
from node.client.known_contracts import INSTALLED
from node.devtools.localnet.demo_genesis import demo_key
from protocol import codec
from protocol.contracts.assets import issue, payments
from protocol.contracts.assets.records import AssetStatus
from protocol.params import MEMO_BYTES_MAX
from protocol.vm.program import NO_ACTOR, acted_by
from tests.node.client.test_client import BO, CY, URL
from tests.node.client.test_payments import connect, refusal_of


def test_text_records_and_defaults_become_the_declared_values(typed):
    ada, bo = connect(), typed.address("bo")
    transfer = payments.transfer.instruction
    for memo in ("七月", "0x41", "m" * MEMO_BYTES_MAX):
        call = ada.build_call("assets.transfer", to=bo, asset=1, amount=5, memo=memo)
        assert call == transfer(ada.address, BO, 1, 5, memo.encode())
    assert ada.build_call("assets.transfer", from_=CY, to=BO, asset=1, amount=5) == transfer(
        CY, BO, 1, 5, None
    )
    many = ada.build_call("assets.transfer_many", asset=1, payments=[{"to": bo, "amount": 5}])
    assert many == payments.transfer_many.instruction(ada.address, 1, (payments.Payment(BO, 5),))
    assert ada.prepare(many).submit().results == (5,)


def test_a_proposal_takes_a_list_of_calls(typed):
    ada = connect()
    pause = ada.build_call("assets.set_status", asset=1, status="paused")
    assert pause == issue.set_status.instruction(1, AssetStatus.PAUSED)
    arguments = {"type": 1, "title": "Pause", "document": "0x" + "00" * 32}
    program = ada.build_call("voting.propose", **arguments, program=[pause])[3][-1]
    assert codec.decode(program, len(program))[1] == (acted_by(NO_ACTOR, pause),)


def test_every_method_is_found_and_says_what_it_needs(typed):
    ada = connect()
    for contract in INSTALLED.load_registry().contracts:
        for method in contract.methods:
            why = str(refusal_of(lambda: ada.build_call(f"{contract.name}.{method.name}", nonsense=1)).why)  # noqa: B023
            assert why.endswith(", ".join(field.name for field in method.arguments) + "."), why


def test_a_wrong_name_or_argument_is_refused_with_its_place(typed):
    ada, good = connect(), {"to": BO, "asset": 1, "amount": 5}
    for name in ("asset.transfer", "assets.pay", "assets"):
        assert refusal_of(lambda: ada.build_call(name)).slug == "cli.usage"  # noqa: B023
    for method, arguments, place in (
        ("transfer", good | {"amount": 5.0}, "assets.transfer.amount: 5.0"),
        ("transfer", good | {"memo": "m" * (MEMO_BYTES_MAX + 1)}, f"0 to {MEMO_BYTES_MAX} bytes"),
        ("transfer", good | {"to": "bo"}, "assets.transfer.to: "),
        ("transfer", {"to": BO}, "asset, amount"),
        ("transfer_many", {"asset": 1, "payments": [{"to": BO, "amount": 0}]}, "payments[0].amount"),
        ("set_status", {"asset": 1, "status": "asleep"}, "status: 'asleep'"),
    ):
        refusal = refusal_of(lambda: ada.build_call(f"assets.{method}", **arguments))  # noqa: B023
        assert refusal.slug == "call.bad_argument" and place in str(refusal.why)


def test_every_failure_of_a_call_has_a_slug(typed):
    client = Client.connect(URL)
    assert refusal_of(lambda: client.call("assets_balance", address=BO, asset=1)).slug == "rpc.not_yours"
    assert refusal_of(lambda: client.account(demo_key("ada")).call("nothing")).slug == "rpc.no_method"
    typed.is_lost = lambda method: True
    assert refusal_of(lambda: client.call("node_getInfo")).slug == "rpc.unusable"
