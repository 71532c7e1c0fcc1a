"""Paying a member and asking for a guarantee by member number or phone, on a co-op with a directory."""

import json

import pytest

from node.backoffice.reminders.account import list_owners
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import Town, open_town
from tests.node.gateway.filled_directory import fill_directory
from tests.node.gateway.test_directory import PEOPLE, TUMAINI, TWIN, WANG, adopted
from tests.protocol.founded import c
from tests.protocol.ledger_world import person

__all__ = ["adopted"]


@pytest.fixture
def town(adopted, tmp_path, monkeypatch):
    for opened in open_town(adopted, tmp_path, monkeypatch):
        fill_directory(opened.gateway, opened.coop, {person(name): one for name, one in PEOPLE.items()})
        yield opened


def label(town: Town, who: str, line: str) -> str:
    code, text = town.run(who, f"--json --yes {line}")
    assert code, text
    return json.loads(text.splitlines()[-1])["error"]["label"].split()[-1]


def apply_for_loan(coop, name: str) -> int:
    borrower = person(name)
    coop.do(borrower, c("savings.open", borrower, 4, coop.share))
    return coop.do(
        borrower, c("lending.apply", borrower, 1, 2 * coop.share, 6, 10_000 * coop.share, "a loom")
    )


def test_p12_coop_pays_a_member_number_an_old_number_or_a_phone(town: Town) -> None:
    before = town.coop.free(person(TUMAINI))
    for typed in ("10", "LS/0077", "'+254 700 000010'"):
        assert "Pay 500.00 KES to Tumaini W., member 10 (" in town.ok(WANG, f"--yes pay {typed} 500")
    assert town.coop.free(person(TUMAINI)) == before + 3
    refused = [label(town, WANG, f"pay {typed} 1") for typed in ("99", "0711222333", "m10", "shop-2")]
    assert refused == ["directory.no_payee", "directory.ambiguous_payee", *["member.no_contact"] * 2]
    town.ok(WANG, f"contacts add 10 {town.address(TWIN)}")
    assert town.address(TWIN) in town.ok(WANG, "pay 10 1 --dry-run")


def list_told(town: Town) -> list[bytes]:
    """List whom the notifier looks at after the newest block."""
    return list(list_owners(View(town.coop.state), town.chain.execution.writes))


def test_p11_a_guarantor_is_told_sees_the_loan_and_answers(town: Town) -> None:
    coop, guarantor = town.coop, person(WANG)
    loan, savings = apply_for_loan(coop, TUMAINI), coop.do(guarantor, c("savings.open", guarantor, 1, 900_00))
    assert label(town, TUMAINI, f"loan ask-guarantor {loan} 12") == "cli.usage"
    assert "Guarantor: *小明, member 12" in town.ok(TUMAINI, f"--yes loan ask-guarantor {loan} 12 600")
    assert list_told(town) == [guarantor.address]
    assert f"Member 10 asks you to guarantee 600.00 KES of loan {loan}" in town.ok(WANG, "due")
    assert "guarantor member 12: 600.00 KES, awaiting an answer" in town.ok(TUMAINI, "loan guarantees")
    request = f"Request from Tumaini Wambiro, member 10: guarantee 600.00 KES of loan {loan}"
    assert request in town.ok(WANG, "loan guarantees") and "no guarantees" in town.ok(TWIN, "loan guarantees")

    assert request in town.ok(WANG, f"--yes loan decline-request {loan}")
    assert list_told(town) == [person(TUMAINI).address]
    assert "Member 12 has declined" in town.ok(TUMAINI, "due") and "asks you" not in town.ok(WANG, "due")
    town.ok(TUMAINI, f"--yes loan ask-guarantor {loan} 12 --cancel")
    assert "declined" not in town.ok(TUMAINI, "due")

    town.ok(TUMAINI, f"--yes loan ask-guarantor {loan} 12 600")
    said = town.ok(WANG, f"--yes loan guarantee {loan} {savings} 500")
    assert request in said and "1,000.00 KES over 6 months, purpose: a loom" in said
    assert "guarantor 王小明, member 12: 500.00 KES, accepted" in town.ok(TUMAINI, "loan guarantees")
    assert f"loan {loan} of Tumaini Wambiro, member 10" in town.ok(WANG, "loan guarantees")


def test_an_offer_that_nobody_asked_for_shows_no_name(town: Town) -> None:
    loan, stranger = apply_for_loan(town.coop, TUMAINI), person(WANG)
    savings = town.coop.do(stranger, c("savings.open", stranger, 1, 900_00))
    said = town.ok(WANG, f"--yes loan guarantee {loan} {savings} 1") + town.ok(WANG, "loan guarantees")
    assert f"You guarantee loan {loan}" in said and "Tumaini" not in said
