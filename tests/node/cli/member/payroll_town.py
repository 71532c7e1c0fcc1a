"""The co-op of the worked example payroll on 15 March 2027, before anybody has signed a mandate."""

import json
from datetime import datetime

import pytest

from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.records import AccountKind, AccountTerms
from protocol.contracts.lending.records import INSTALMENTS
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.node.cli.member.bank_town import (
    CLERK,
    RICH,
    TREASURER,
    bank_cash,
    cents,
    day_of,
    go_to,
    member,
    total,
)
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.node.client.statements.samples import SAMPLES
from tests.node.gateway.filled_directory import fill_directory
from tests.protocol.founded import DAY, TERM, c
from tests.protocol.ledger_world import person

PAYROLL = SAMPLES / "payroll"
CASE = json.loads((PAYROLL / "case.json").read_text())
START = CASE["start"]
SCHEDULE = PAYROLL / "remittance.xlsx"
_LOAN = {
    **START["loan_product"],
    "most": "200,000",
    "automatic": "200,000",
    "savings_multiple": "0 %",
    "equity_part": "0 %",
    "covered": "0 %",
    "due_day": "disbursement",
    "rest_days": "same",
    "lock_savings": False,
}


def _open_accounts(coop):
    rich = person(RICH)
    while lacking := cents(START["account"]["balance"]) - total(coop, 1010):
        coop.wait(DAY)
        coop.bring_cash(coop.till, rich, amount := min(lacking, 100_000_00))
        bank_cash(coop, amount)
    for number, start in START["members"].items():
        coop.do(rich, c("assets.transfer", rich, member(number), 1, cents(start["savings"]), b""))
        coop.do(member(number), c("savings.open", member(number), 1, cents(start["savings"])))
    coop.do(rich, c("treasury.contribute", rich, 1, current(coop, rich)))
    for terms in START["loans"].values():
        go_to(coop, terms["paid_out"])
        one, asked = member(terms["member"]), (cents(terms["principal"]), terms["instalments"], 10**9, "")
        loan = coop.do(one, c("lending.apply", one, 1, *asked))
        coop.do(one, c("lending.decide", loan))
        offer = coop.ask("lending", "offer", loan, coop.today)
        coop.do(one, c("lending.accept", one, loan, offer.terms_hash, offer.annual_ppm))
    for one in map(member, START["members"]):
        coop.do(one, c("assets.transfer", one, rich, 1, current(coop, one), b""))


def found_payroll(path):
    coop = StoredCoop(
        path,
        members=25,
        board=3,
        begins=datetime.fromisoformat("2026-11-02T06:00:00+03:00"),
        shares={"price": START["share_price"]},
        cashiers=dict.fromkeys(("most_cash", "most_in_a_day", "second_person_above"), "100,000"),
        savings=[{"like": "book", "rate": START["savings_rate"]}],
        loans=[_LOAN],
        employers=[{"name": "Schools Board", "pay_day": START["employer"]["pay_day"]}],
        directory={"nodes": ["north"]},
    )
    coop.elect("board", coop.directors)
    clerk = c("members.grant_role", person(CLERK), "bookkeeper", 0)
    coop.checked(coop.directors[-1], clerk, c("members.grant_role", person(TREASURER), "treasurer", TERM))
    _open_accounts(coop)
    go_to(coop, "2027-03-15")
    account, numbers = START["account"], (digest_number(START["account"]["number"]),)
    terms = AccountTerms(
        account["name"], AccountKind.BANK, 1, coop.bank.address, numbers, day_of(START["day"])
    )
    assert coop.resolve(c("bank.link_account", *to_value(terms)))[1] == 0
    coop.chain.store.close()
    return coop


def current(coop, one):
    return coop.ask("assets", "balance", one.address, 1).posted


def read_allocations(coop):
    """Return for each member what loans, savings, shares and the current account have got from the start."""
    found = {}
    for number, start in START["members"].items():
        loans = [int(loan) for loan, terms in START["loans"].items() if terms["member"] == int(number)]
        (holding,) = coop.ask("shares", "holdings", int(number))
        found[number] = {
            "loan": sum(_count_repaid(coop, loan) for loan in loans),
            "savings": coop.ask("savings", "account", start["savings_account"]).balance
            - cents(start["savings"]),
            "shares": (holding.count - start["shares"]) * coop.share + holding.instalment,
            "free": current(coop, member(number)),
        }
    return found | {"T-0999": {"unidentified": total(coop, 2180)}}


def _count_repaid(coop, loan):
    rows = [row for _, row in INSTALMENTS.scan(View(coop.state), loan)]
    return (
        sum(row.principal_paid + row.interest_paid for row in rows)
        + coop.ask("lending", "state", loan).penalty_paid
    )


def check_allocation(coop, before, step):
    after = read_allocations(coop)
    moved = {
        who: {to: n - before[who][to] for to, n in sums.items() if n != before[who][to]}
        for who, sums in after.items()
    }
    expected = {
        who: {to: cents(n) for to, n in sums.items()} for who, sums in step["expect"]["allocation"].items()
    }
    assert {who: sums for who, sums in moved.items() if sums} == expected


def check_end(coop):
    end = CASE["end"]
    assert coop.today == day_of(end["day"])
    assert {n: current(coop, member(n)) for n in end["free"]} == {
        n: cents(one) for n, one in end["free"].items()
    }
    for number, balance in end["savings"].items():
        assert coop.ask("savings", "account", int(number)).balance == cents(balance)
    for number, shares in end["shares"].items():
        (holding,) = coop.ask("shares", "holdings", int(number))
        assert (holding.count, holding.instalment) == (shares["count"], cents(shares["instalment"]))
    fields = {"principal": "principal_out", "penalties_paid": "penalty_paid"}
    for number, loan in end["loans"].items():
        state = coop.ask("lending", "state", int(number))
        expected = {name: one if name == "days_late" else cents(one) for name, one in loan.items()}
        assert {name: getattr(state, fields.get(name, name)) for name in loan} == expected
    assert {n: total(coop, int(n)) for n in end["classes"]} == {
        n: cents(one) for n, one in end["classes"].items()
    }


def _enter_members(town):
    town.keeper = fill_directory(
        town.gateway, town.coop, {member(n): f"Member {n}" for n in START["members"]}
    )
    return town


def sign_mandate(town, number):
    start = START["members"][str(number)]
    mandate = start["mandate"]
    shares = f"--shares {mandate['shares']}" if cents(mandate["shares"]) else ""
    terms = f"--loans --savings {start['savings_account']}={mandate['savings']} {shares}"
    return town.ok(
        f"m{int(number) - 4}", f"--yes payroll join 1 --staff-number {start['staff_number']} {terms}"
    )


@pytest.fixture(scope="session")
def payroll_coop(tmp_path_factory):
    return found_payroll(tmp_path_factory.mktemp("payroll") / "store")


@pytest.fixture
def town(payroll_coop, tmp_path, monkeypatch):
    yield from map(_enter_members, open_town(payroll_coop, tmp_path, monkeypatch))
