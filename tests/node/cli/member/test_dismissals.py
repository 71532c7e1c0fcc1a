"""One command ends all of a person's roles, and an appointment records the membership of a staff account."""

import pytest

from tests.node.cli.member.founded_shell import found, open_town
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person


@pytest.fixture(scope="module")
def staffed_coop(tmp_path_factory):
    return found(tmp_path_factory.mktemp("dismissals") / "store", is_staffed=True)


@pytest.fixture
def town(staffed_coop, tmp_path, monkeypatch):
    yield from open_town(staffed_coop, tmp_path, monkeypatch)


def resolve(town, number):
    for director in town.coop.directors[1:3]:
        assert town.coop.approve(director, number).code == 0


def read_till(coop, name):
    row = coop.ask("assets", "cashier", person(name).address, 1)
    return row.float_limit > 0, row.float


def test_a_teller_loses_till_and_desk_at_once_and_a_colleague_takes_the_cash(town):
    coop, line = town.coop, f"officers dismiss {town.address('till')}"
    coop.bring_cash(coop.till, person("m4"), 84_350_00)
    code, text = town.run("d0", f"-y {line}")
    assert code == 2 and "The till holds 84,350.00 KES" in text and "--cash-to" in text
    assert coop.ask("controls", "requests", None) == ()
    number = town.file("d0", f"{line} --cash-to {town.address('till2')}")
    resolve(town, number)
    assert (coop.offices(coop.till), read_till(coop, "till")) == ((), (False, 84_350_00))
    coop.approve(person("m1"), number + 1)
    assert read_till(coop, "till2") == (True, 0), "nobody signs for the receiver"
    coop.approve(person("till2"), number + 1)
    assert (read_till(coop, "till"), read_till(coop, "till2")) == ((False, 0), (True, 84_350_00))


def test_a_registrar_cannot_ask_for_a_hand_over(town):
    coop = town.coop
    coop.bring_cash(coop.till, person("m4"), 1_000_00)
    refused = coop.request(coop.registrar, c("assets.hand_over", coop.till, person("till2"), 1, 1_000_00))
    assert refused.reason.rule == "assets.cashier"


def test_a_dismissal_names_only_the_duties_that_it_leaves_without_staff(town):
    def preview(name, role=""):
        return town.run("d0", f"officers dismiss {town.address(name)} {role} --dry-run").text

    assert "appointed: admission; report of death or suspension; change of a member's record." in preview(
        "reg"
    )
    assert "appointed: banking of cash or cash shortage." in preview("bank")
    assert "cannot be staffed" not in preview("m1", "treasurer")
    assert "keeps these roles" in preview("till", "cashier")
    assert "no role of this person that the board can end" in preview("d1")


def test_an_appointment_links_the_membership_and_a_dismissal_by_that_number_ends_it(town):
    coop, limits = town.coop, "--till 100000 --daily 100000 --alone 25000"
    resolve(town, town.file("d0", f"officers appoint-cashier {town.address('new')} {limits} --member 10"))
    coop.wait(2 * DAY + 60)
    hold = coop.do(person("new"), c("teller.deposit", person("new"), person("m4"), 1, 500_00, b"", ()))
    before = coop.free(person("m4"))
    town.ok("m1", f"-y cash confirm {hold}")
    assert coop.free(person("m4")) == before + 1
    resolve(town, town.file("d0", "officers dismiss 10 --cash-to bank"))
    assert read_till(coop, "new") == (False, 500_00)
