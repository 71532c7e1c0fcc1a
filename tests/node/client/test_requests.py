"""A program files and decides requests, and a workflow whose call is only filed has saved what it must."""

from pathlib import Path

import pytest

from node.backoffice import enrolment
from node.client import Account, Client, Refused
from node.client.errors import RequestFiled
from node.client.json_values import to_hex
from node.client.sender import Sender
from protocol import codec
from protocol.contracts.members.roles import grant_role
from tests.node.cli.member.founded_shell import Town, key_of
from tests.protocol.ledger_world import person

APPOINTMENT = grant_role.instruction(person("m4").address, "loan_officer", 0)


def open_account(name: str) -> Account:
    return Client.connect("http://localhost:1").account(key_of(name))


def test_a_program_files_approves_withdraws_and_rejects(town: Town) -> None:
    maker, approver, supervisor = map(open_account, ("d0", "d1", "m0"))
    with pytest.raises(Refused, match="approval of more officers") as refused:
        maker.prepare(APPOINTMENT)
    assert refused.value.slug == "controls.signatures" and "a majority of the directors" in refused.value.why
    (number,) = maker.prepare_request(APPOINTMENT).submit().results
    (item,) = approver.list_approvals()
    assert (item["number"], item["missing"]) == (number, 2)
    with pytest.raises(Refused) as refused:
        approver.prepare_decision(item | {"program": to_hex(codec.encode(((), ())))}, "approve")
    assert refused.value.slug == "controls.other_program"
    for decision, missing in (("approve", 1), ("withdraw", 2)):
        approver.prepare_decision(item, decision).submit()
        assert maker.list_approvals()[0]["missing"] == missing
    supervisor.prepare_decision(item, "reject").submit()
    assert maker.list_approvals() == []


def test_a_workflow_files_only_if_it_is_asked_to(town: Town) -> None:
    director, letter = open_account("d0"), Path("letter.html")
    with pytest.raises(Refused):
        enrolment.reissue_letter(Sender(director), 7, "Ann", letter, "https://coop.example")
    assert not letter.exists() and director.list_approvals() == []
    with pytest.raises(RequestFiled) as filed:
        enrolment.reissue_letter(
            Sender(director, files_requests=True), 7, "Ann", letter, "https://coop.example"
        )
    assert letter.exists() and [one["number"] for one in director.list_approvals()] == [filed.value.request]


def test_the_gateway_explains_a_refusal_in_a_sentence(town: Town) -> None:
    receipt = town.coop.send(person("d0"), APPOINTMENT)
    error = town.gateway.call("tx_explainFailure", receipt=to_hex(receipt.encode()))
    assert (
        "a majority of the directors who have no interest in it; approvals missing: 2" in error["data"]["why"]
    )
