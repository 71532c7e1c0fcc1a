"""Whatever a gateway answers, `coop` refuses or does exactly what it showed."""

import copy
import shutil
from functools import partial
from pathlib import Path

import pytest

from protocol.contracts.ledger.chart import Chart
from protocol.contracts.privacy import is_switching
from protocol.contracts.treasury.bookings import Entry, Side, book
from tests.node.cli.member.founded_shell import found, open_town
from tests.node.cli.member.lying_gateway import changing, falsify, list_fields, lying
from tests.node.cli.member.payout_town import IBAN, found_paying, open_paying
from tests.protocol.contracts.bank.banked import NUMBER
from tests.protocol.contracts.controls.jobs import apply_for_loan, give_reason
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import person

AMINA, FRIEND, TREASURER = person("m4"), person("m5"), person("m1")
WRITE = f"bank payout write 1 --from {NUMBER} --out a.xml"
UNVERIFIED = "could not be verified"


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found_paying(tmp_path_factory.mktemp("lies"))


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    with open_paying(founded, tmp_path, monkeypatch) as opened:
        opened.coop.do(person("node"), c("privacy.contribute", person("node"), DOC))
        while is_switching(opened.coop.state):
            opened.coop.run()
        yield opened


# Each job prepares a ledger, and returns who types which command, and what they must be shown.


def payment(town):
    town.coop.do(AMINA, c("treasury.request", 1, AMINA, 6_000_00, DOC))
    town.coop.do(FRIEND, c("treasury.request", 1, FRIEND, 18_000_00, DOC))
    return "m1", "approvals approve payment-1", [f"is for 6,000.00 KES, to {town.address('m4')}"]


def journal_entry(town):
    for payee, amount in ((AMINA, 600_00), (FRIEND, 900_00)):
        credit = Side(Chart.FREE_BALANCE, holder=payee.address)
        town.coop.do(TREASURER, book.instruction(Entry(1, Side(Chart.INVESTMENTS), credit, amount, DOC, 0)))
    return "m2", "approvals approve journal-1", [f"is for 600.00 KES, to {town.address('m4')}"]


def loan(town):
    coop, committee = town.coop, [person("m5"), person("m6")]
    coop.checked(coop.directors[-1], *[c("members.grant_role", one, "credit", 0) for one in committee])
    for borrower in (AMINA, person("m3")):
        give_reason(coop, FRIEND, apply_for_loan(coop, borrower))
    return "m5", "approvals approve loan-1", [f"is for 2,500.00 KES, to {town.address('m4')}"]


def request(town):
    coop = town.coop
    hold = coop.do(coop.till, c("assets.cash_in", coop.till, AMINA, 1, 30_000_00, coop.ref()))
    number, _ = coop.file(coop.till, (), c("assets.confirm_cash", hold))
    return "m1", f"approvals approve {number}", [f"hold {hold}", "of 30,000.00 KES"]


def cash(town):
    coop = town.coop
    hold = coop.do(coop.till, c("assets.cash_in", coop.till, AMINA, 1, 30_000_00, coop.ref()))
    return "till2", f"cash confirm {hold}", [f"is for 30,000.00 KES, to {town.address('m4')}"]


def program(town):
    coop, first = town.coop, town.coop.directors[0]
    raw = coop.stored(c("assets.transfer", coop.board, AMINA, 1, 700_00, None))
    number, *_ = coop.do(first, c("multisig.propose", first, coop.board, raw, coop.time + DAY))
    return "d1", f"multisig approve {number}", ["700.00 KES"]


def recovery(town):
    said = town.ok("d0", f"--yes recover start {town.address('m4')} 0x{person('new').key.hex()}")
    code = said.partition("verification code ")[2].partition(" will")[0]
    return "d1", f"recover confirm {town.address('m4')}", [f"verification code {code} takes effect"]


def pay_by_number(town):
    facts = ["Pay 1,000.00 KES", f"member 10 ({town.address('m4')})", "only the gateway's word"]
    return "m3", "pay 10 1000", facts


def new_batch(town):
    town.ok("m4", f"--yes bank destination add {IBAN} --name 'Amina Otieno'")
    town.coop.wait(2 * DAY)
    town.ok("m4", "--yes withdraw 400 --to 1014")
    return "m6", "bank payout make main", ["of 400.00 KES from main", f"{IBAN} (Amina Otieno)"]


def batch(town):
    name, line, facts = new_batch(town)
    town.ok(name, f"--yes {line}")
    return "m1", "bank payout approve 1", facts


def bank_file(town):
    name, line, _ = batch(town)
    town.ok(name, f"--yes {line}")
    town.ok("m6", f"--yes {WRITE}")
    return "m6", WRITE, ["sent before", "pay-outs: 1"]


JOBS = (
    payment,
    journal_entry,
    loan,
    request,
    cash,
    program,
    recovery,
    pay_by_number,
    new_batch,
    batch,
    bank_file,
)
ASKED_BY_ALL = (
    "approvals_listOfficers",
    "auth_",
    "chain_",
    "node_",
    "proof_getCurrencies",
    "registry_",
    "tx_",
)
"""All commands read these answers with the same code, so three jobs stand for the others."""


def attempt(town, name, line, lie):
    """Return what a command shows, and the programs that it signs or the file that it writes."""
    done, file = [], Path("a.xml")
    file.unlink(missing_ok=True)
    shutil.rmtree(town.folder / name / "outbox", ignore_errors=True)  # It has what earlier attempts signed.
    with lying(town, lie, done):
        _, text = town.run(name, f"--yes {line}")
    if file.exists():
        payer = text.partition("The payer's name is ")[2].partition(".\n")[0]
        done.append(file.read_text().replace(f">{payer}<", "><"))
    return text, done


@pytest.mark.parametrize("job", JOBS)
def test_an_honest_gateway_lets_the_job_through(town, job):
    name, line, facts = job(town)
    Path("a.xml").unlink(missing_ok=True)
    text = town.ok(name, f"--yes {line}")
    assert all(fact in text for fact in facts), text


@pytest.mark.slow
@pytest.mark.parametrize("job", JOBS)
def test_each_field_of_each_answer_is_changed_in_turn(town, job):
    (name, line, facts), answers = job(town), {}

    def record(method, result):
        answers.setdefault(method, copy.deepcopy(result))
        return result

    _, honest = attempt(town, name, line, record)
    change, refused = partial(falsify, other_address=town.address("m5")), 0
    for method, answer in answers.items():
        if method.startswith(ASKED_BY_ALL) and job not in (payment, pay_by_number, bank_file):
            continue
        for path in list_fields(answer):
            text, done = attempt(town, name, line, changing(method, path, change))
            # Two methods confirm the same cash, and the command shows which of them it signs.
            is_plain = text.startswith("assets.confirm_cash: hold 1\n")
            shown = [((), (c("assets.confirm_cash", 1),))] if is_plain else honest
            assert not done or (done == shown and all(fact in text for fact in facts)), (method, path, text)
            refused += not done
    assert refused and honest and attempt(town, name, line, record)[1] == honest


def test_a_payment_is_not_approved_under_the_description_of_another(town):
    payment(town)
    had = town.coop.free(FRIEND)
    (shown,) = town.sign_in("m1").call("approvals_list", address=town.address("m1"), item="payment-1")[
        "items"
    ]
    for typed in ("payment-1", "payment-2"):
        page = {"items": [shown | {"number": 2, "item": typed}], "next": None}
        with lying(town, changing("approvals_list", (), lambda _, page=page: page)):
            for name in ("m1", "m2", "m3"):
                assert UNVERIFIED in town.run(name, f"--yes approvals approve {typed}")[1]
    town.coop.wait(4 * DAY)
    assert town.coop.free(FRIEND) == had


def test_a_member_number_never_pays_another_member(town):
    coop, had = town.coop, town.coop.free(FRIEND)
    friend = town.sign_in("m3").call("directory_findPayee", text="11", prove=True)
    assert [one["value"] for one in friend["proofs"]] == ["0x9101"], "it tells nothing else of the member"
    for answer in (friend, friend | {"member": 10}, friend | {"member": 10, "proofs": []}):
        with lying(town, changing("directory_findPayee", (), lambda _, answer=answer: answer)):
            assert UNVERIFIED in town.run("m3", "--yes pay 10 1000")[1]
    with lying(town, changing("directory_findPayee", (), lambda _: friend)):
        assert "Only the gateway says that M-0010" in town.ok("m3", "pay M-0010 1000 --dry-run")
    town.ok("m3", "--yes pay 10 1000")
    assert (coop.free(AMINA), coop.free(FRIEND)) == (had + 2, had)


def test_without_private_proofs_a_payee_is_not_proven(tmp_path, monkeypatch):
    for town in open_town(found(tmp_path / "old", is_staffed=False, form=1), tmp_path, monkeypatch):
        assert "proofs" not in town.sign_in("m3").call("directory_findPayee", text="10", prove=True)
        assert "Only the gateway says that this is the payee's account" in town.ok("m3", "--yes pay 10 1000")


def test_the_file_is_not_the_gateways(town):
    name, line, _ = batch(town)
    town.ok(name, f"--yes {line}")
    with lying(town, changing("payout_writeFile", ("content",), lambda _: "<Document>another</Document>")):
        town.ok("m6", f"--yes {WRITE}")
    true = town.sign_in("m6").call("payout_writeFile", batch=1, ownNumber=NUMBER)["content"]
    assert Path("a.xml").read_text() == true and IBAN in true


def test_proofs_from_before_a_verified_block_are_refused(town):
    name, line, _ = recovery(town)
    earlier = town.sign_in(name).call("proof_getRecovery", account=town.address("m4"))
    town.ok("m4", "--yes recover stop")
    town.ok("d0", f"--yes recover start {town.address('m4')} 0x{person('thief').key.hex()}")
    with lying(town, changing("proof_getRecovery", (), lambda _: earlier)):
        assert "old state" in town.run(name, f"--yes {line}")[1]
    assert not town.coop.ask("recovery", "recovery", AMINA.address).confirmed


@pytest.mark.parametrize("job", [payment, pay_by_number])
def test_a_gateway_without_proofs_is_named_and_an_address_can_still_be_paid(town, job, monkeypatch):
    (name, line, _), carry, height = job(town), town._carry, town.coop.height

    def carry_to_older(client, verb, path, body):
        return carry(client, verb, path, body.replace(b'"proof_get', b'"unknown_get'))

    monkeypatch.setattr(town, "_carry", carry_to_older)
    code, text = town.run(name, f"--yes {line}")
    assert code and "runs an older release" in text and "ask its operator to upgrade" in text, text
    assert town.coop.height == height
    town.ok("m3", f"--yes pay {town.address('m4')} 1000")


def test_a_loan_is_proven_although_its_product_has_no_options(tmp_path, monkeypatch):
    for town in open_town(found(tmp_path / "old", is_staffed=False, form=1), tmp_path, monkeypatch):
        town.coop.elect("board", town.coop.directors)
        town.coop.do(town.coop.directors[0], c("members.grant_role", FRIEND, "credit", 0))
        apply_for_loan(town.coop, AMINA)
        assert "Verified in the ledger: loan 1 is for 2,500.00 KES" in town.ok("m5", "--yes loan approve 1")
