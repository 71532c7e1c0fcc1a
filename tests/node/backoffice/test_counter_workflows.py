"""Enrolment, activation and the counter, as a program without the command line runs them."""

from pathlib import Path

import pytest

from node.backoffice import enrolment, teller
from node.backoffice.register import Register
from node.client import Client, Failure, OutcomeUnknown
from node.client.activation import open_letter, request_activation
from node.client.sender import Sender
from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.wallet.member_register import Entry
from protocol.contracts.assets import payments

NIA = Entry("Nia", "ID 77")
PAGE = "https://coop.example"
PHONE = demo_key("phone")


@pytest.fixture
def client(typed):
    with Client.connect(typed.home.connection().url, profile=typed.home.path) as connected:
        yield connected


def open_officer(client, name, *, dry_run=False):
    sender = Sender(client.account(demo_key(name)), dry_run=dry_run)
    return sender, Register(client.context.profile.path, demo_address(name), lambda: iter([demo_key(name)]))


def enrol(client, name="ren", *, dry_run=False):
    return enrolment.enrol_person(
        *open_officer(client, name, dry_run=dry_run), NIA, Path("letter.html"), PAGE
    )


def count_records(client):
    return len(open_officer(client, "ren")[1].open_vault().commitments())


def test_an_enrolled_member_activates_a_device_and_pays_with_it(typed, client, capsys):
    issued = enrol(client)
    code = request_activation(
        client, open_letter(client, issued.letter.code), PHONE.public_key
    ).verification_code
    sender, register = open_officer(client, "till")
    request = teller.find_activation(sender.account, register, code)
    assert sender.countersign(teller.prepare_activation(sender, register, request, NIA))["proven"]
    assert capsys.readouterr() == ("", "")

    typed.home.keyring.save("till", demo_key("till"), None)
    typed.ok(f"--as till -y cash in {request['address']} 100 R-1")
    before = typed.balance("bo")
    payment = payments.transfer.instruction(issued.account, demo_address("bo"), 1, 500, None)
    client.account(PHONE, address=issued.account).prepare(payment).submit()
    assert typed.balance("bo") == before + 500


def test_a_teller_does_not_countersign_a_key_that_the_gateway_has_swapped(client):
    letter, (sender, register) = open_letter(client, enrol(client).letter.code), open_officer(client, "till")
    code = request_activation(client, letter, PHONE.public_key).verification_code
    request = teller.find_activation(sender.account, register, code)
    other_code = request_activation(client, letter, demo_key("other").public_key).verification_code
    swapped = request | {"tx": teller.find_activation(sender.account, register, other_code)["tx"]}
    with pytest.raises(Failure) as refused:
        teller.prepare_activation(sender, register, swapped, NIA)
    assert refused.value.label == "desk.no_claim"


def test_the_letter_and_the_entry_survive_a_lost_answer(typed, client):
    typed.is_lost = lambda method: method == "tx_submitAndWait"
    with pytest.raises(OutcomeUnknown):
        enrol(client)
    assert "Nia" in Path("letter.html").read_text() and count_records(client) == 1


def test_a_dry_run_saves_and_sends_nothing(typed, client):
    assert enrol(client, dry_run=True) is None
    assert not Path("letter.html").exists() and count_records(client) == 0 and not typed.daemon.submitted
