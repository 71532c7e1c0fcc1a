"""The worked example bank-month: a bookkeeper and a treasurer do all of their steps in the browser."""

import pytest

from tests.node.backoffice.payouts.test_payout_files import find
from tests.node.cli.member.bank_town import (  # noqa: F401
    CASE,
    CLERK,
    CLERK2,
    MONTH,
    START,
    TREASURER,
    bank_cash,
    bank_coop,
    cents,
    go_to,
    name_of,
    town,
)
from tests.node.cli.member.test_bank import check_end
from tests.web.staff import bank_steps as steps
from tests.web.staff.office import open_office

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

DESTINATIONS = {12: "DE89370400440532013000", 14: "DE12000000000000001014"}
LABELS = {
    "bank": "Balance at the bank",
    "books": "Balance in the books",
    "difference": "Difference",
    "in_transit": "In transit",
    "unidentified": "Unidentified receipts",
    "unexplained": "Unexplained debits",
    "owed_by_members": "Owed by members",
    "payouts_under_way": "Pay-outs under way",
}
FACTS = """[...document.querySelectorAll('main dl.facts > div')]
  .map((one) => [one.firstChild.firstChild.data, one.lastChild.innerText])"""


def post_statement(clerk, treasurer, step):
    path, expected = MONTH / step["file"], step["expect"]
    steps.choose_statement(clerk, path)
    assert steps.read_counts(clerk) == {name: expected[name] for name in ("new", "known")}
    clerk.click("Choose other files")
    steps.import_statement(clerk, path)
    steps.approve_statement(treasurer, path)
    treasurer.go("bank/reconciliation")
    shown = {label: cents(figure.replace(",", "")) for label, figure in treasurer.run(FACTS)}
    assert shown == {label: cents(expected["reconciliation"][name]) for name, label in LABELS.items()}


def pay_out(clerk, treasurer, step):
    clerk.go("bank/payouts")
    clerk.click("Make a batch")
    clerk.sign(f"{step['expect']['count']} pay-outs of {step['expect']['sum']}")
    treasurer.go("approvals")
    treasurer.click("Check the pay-outs")
    treasurer.see("DE89 3704 0044", "DE12 0000 0000")
    treasurer.click("Approve the batch")
    treasurer.sign(step["batch"])
    clerk.click("Download the file")
    clerk.fill("The co-op’s own account number", START["account"]["number"])
    clerk.click("Continue")
    written = clerk.download("Confirm", f"{step['batch']}.xml").read_bytes()
    assert find(written, "CdtrAcct/Id/IBAN") == [DESTINATIONS[14], DESTINATIONS[12]]


def take_step(office, step):
    clerk, treasurer = office.laptop(CLERK), office.laptop(TREASURER)
    match step["do"]:
        case "the teller banks cash":
            bank_cash(office.town.coop, cents(step["amount"]))
        case "withdraw":
            ending = DESTINATIONS[step["member"]][-4:]
            office.town.ok(name_of(step["member"]), f"--yes withdraw {step['amount']} --to {ending}")
        case "import and approve":
            post_statement(clerk, treasurer, step)
        case "assign and approve":
            steps.assign(clerk, step["entry"].split()[1].lstrip("+-"), step["to"])
            steps.approve_next(treasurer)
        case "make, approve and write the pay-out batch":
            pay_out(clerk, treasurer, step)
        case "another clerk imports both files at another node":
            other = office.laptop(CLERK2)
            steps.choose_statement(other, MONTH / "march-10-31.sta", MONTH / "march-01-15.xml")
            other.see("There is nothing to import.")
            assert steps.read_counts(other)["new"] == step["expect"]["new"]
        case other:
            raise AssertionError(other)


def test_the_month_ends_with_every_figure_of_its_case(town, browser):  # noqa: F811
    for number, iban in DESTINATIONS.items():
        town.ok(name_of(number), f"--yes bank destination add {iban} --name Member")
    with open_office(town, browser) as office:
        day = None
        for step in CASE["steps"]:
            if step["day"] != day:
                go_to(town.coop, day := step["day"])
                for handle in (CLERK, TREASURER):
                    office.laptop(handle).reload()  # a sign-in does not last until another day
            take_step(office, step)
    check_end(town.coop, CASE["end"])
