"""The worked example mobile-money-day: its co-op on the evening before, and the steps of its connector.

Members are numbered from 1 in the order d0, d1, d2, m0, m1 and so on, so member 31 is m27.
"""

import json
from contextlib import contextmanager
from datetime import date, datetime
from decimal import Decimal

from node.backoffice.directory.details import Contacts, Details
from node.client.destinations import Destination, write_destinations
from node.client.directory_calls import read_calls
from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.payout_records import PayoutState
from protocol.contracts.bank.records import AccountKind, AccountTerms, Rule
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.contracts.lending.records import INSTALMENTS
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.node.backoffice.connectors.daraja import Plan, serve_daraja
from tests.node.backoffice.connectors.machine import make_mpesa_machine
from tests.node.cli.member.founded_shell import StoredCoop
from tests.node.client.statements.samples import SAMPLES
from tests.node.gateway.filled_directory import fill_directory
from tests.protocol.founded import TERM, c
from tests.protocol.ledger_world import person

FOLDER = SAMPLES / "mobile-money-day"
CASE = json.loads((FOLDER / "case.json").read_text())
START, END = CASE["start"], CASE["end"]
BOOKKEEPER, TREASURER, TREASURER2, RICH = "m0", "m1", "m2", "m3"
COMMITTEE, PAYBILL = ("m4", "m5"), 1
_PLANS = {
    "RF87P0000001": Plan(),
    "RF60P0000002": Plan(answer="breaks", callback=None),
    "RF33P0000003": Plan(2040),
    "RF06P0000004": Plan(None, callback="timeout", answers_status=False),
}
"""What the column `operator` says of each pay-out."""


def cents(text):
    return int(Decimal(text) * 100)


def day_of(text):
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


def name_of(number):
    return f"m{int(number) - 4}"


def member(number):
    return person(name_of(number))


def phone_of(number):
    return f"2547000000{number}"


def destination_of(number):
    return Destination("mpesa", phone_of(number), f"Member {number}", "", "0x" + 32 * f"{number}")


def go_to(coop, day, time="08:00:00"):
    coop.wait(max(0, int(datetime.fromisoformat(f"{day}T{time}+03:00").timestamp()) - coop.time))


def free(coop, number):
    """Return a member's current account, including what is on hold."""
    return coop.ask("assets", "balance", member(number).address, 1).posted


def total(coop, account_class):
    return find_balance(list_balances(View(coop.state), 1), account_class)


def state_of(coop, payout):
    return PayoutState.words()[coop.ask("bank", "payout", payout).state]


def withdraw(coop, number, amount):
    """Have a member ask for a pay-out to their phone; returns its number."""
    one = member(number)
    digest = destination_of(number).compute_digest(one.address)
    return coop.do(one, c("bank.request_payout", one, 1, cents(amount), digest, 0))


class _Coop(StoredCoop):
    def join(self, one, cash_shares=5):
        """Admit a member who brings no more than the price of the first shares."""
        super().join(one, cash_shares)


def _set_balances(coop):
    rich, loan = person(RICH), START["loans"]["1"]
    saved = cents(START["savings"]["1"]["balance"])
    coop.bring_cash(coop.till, member(32), saved)
    coop.do(member(32), c("savings.open", member(32), 1, saved))
    coop.bring_cash(coop.till, rich, 20_000_00)
    coop.do(rich, c("savings.open", rich, 1, 20_000_00))  # Loans are made from savings.
    go_to(coop, loan["paid_out"])
    one, asked = (
        member(loan["member"]),
        (cents(loan["principal"]), loan["instalments"], 1_000_000_00, "a roof"),
    )
    number = coop.do(one, c("lending.apply", one, 1, *asked))
    for officer in COMMITTEE:
        coop.do(person(officer), c("lending.approve", number))
    offer = coop.ask("lending", "offer", number, coop.today)
    coop.do(one, c("lending.accept", one, number, offer.terms_hash, offer.annual_ppm))
    coop.do(one, c("assets.transfer", one, rich, 1, free(coop, loan["member"]), b""))
    for number, start in START["members"].items():
        one = member(number)
        if cents(start["free"]):
            coop.do(rich, c("assets.transfer", rich, one, 1, cents(start["free"]), b""))
        digest = destination_of(number).compute_digest(one.address)
        coop.do(one, c("bank.add_destination", one, AccountKind.MPESA, digest))


def _link_paybill(coop):
    """Draw all but the paybill's balance into the till, and link the custodian's account."""
    account, limits = START["account"], START["connector"]
    spare = total(coop, 1010) - cents(account["balance"])
    coop.checked(person("till2"), c("assets.draw", person("till2"), coop.bank, 1, spare, coop.ref()))
    go_to(coop, "2027-03-08", "07:00:00")
    terms = AccountTerms(
        account["name"],
        AccountKind.MPESA,
        1,
        coop.bank.address,
        (digest_number(account["number"]),),
        coop.today - 1,
        rules=tuple(Rule(one["text"], False, cents(one["most"]), int(one["to"])) for one in account["rules"]),
        entry_maximum=cents(limits["most_an_entry"]),
        daily_maximum=cents(limits["most_a_day"]),
        automatic_up_to=cents(limits["automatic_up_to"]),
    )
    assert coop.resolve(c("bank.link_account", *to_value(terms)))[1] == 0


def found_mobile_money_day(path):
    """Found the co-op, and close its store on 8 March, so that a connector can begin at 07:00 on the 10th."""
    loan = START["loan_product"] | {
        "savings_multiple": "0 %",
        "equity_part": "0 %",
        "covered": "0 %",
        "due_day": "disbursement",
    }
    coop = _Coop(
        path,
        members=35,
        board=3,
        begins=datetime.fromisoformat("2026-12-01T06:00:00+03:00"),
        savings=[{"like": "book", "rate": START["savings_rate"]}],
        loans=[loan],
        directory={"nodes": ["north"]},
    )
    coop.elect("board", coop.directors)
    grants = [c("members.grant_role", person(one), "treasurer", TERM) for one in (TREASURER, TREASURER2)]
    grants += [c("members.grant_role", person(one), "credit", 0) for one in COMMITTEE]
    coop.checked(coop.directors[-1], c("members.grant_role", person(BOOKKEEPER), "bookkeeper", 0), *grants)
    _set_balances(coop)
    _link_paybill(coop)
    coop.chain.store.close()
    return coop


def enter_members(town):
    """Give the members of the example a record with a phone, and keep their destinations in the directory."""
    people = {member(n): (Details(f"Member {n}"), Contacts((f"0700 0000{n}",))) for n in START["members"]}
    town.keeper = fill_directory(town.gateway, town.coop, people)
    for number in START["members"]:
        content = write_destinations([destination_of(number)])
        upload = town.sign_in(name_of(number)).call(
            "directory_putOwnEntry", kind="destinations", content=content
        )
        town.coop.do(member(number), *read_calls(upload["calls"], town.gateway.service.facts.hrp))
    return town


@contextmanager
def open_paybill(town):
    """Yield a running connector that is appointed and registered; its mock of Daraja is `daraja`."""
    with serve_daraja() as daraja, make_mpesa_machine(town, town.folder / "connector", daraja) as machine:
        machine.daraja = daraja
        machine.appoint(PAYBILL)
        assert machine.coopd("bank register").code == 0
        machine.round()
        yield machine


def settle(machine):
    """Let Daraja and the connector answer each other until neither has anything to say."""
    while True:
        machine.round()
        machine.round()
        if not machine.daraja.deliver():
            return


def run_connector_steps(machine):
    """Do the steps of 10 March, and yield each when it is done. Afterwards it is the next morning."""
    coop, daraja = machine.town.coop, machine.daraja
    daraja.receipts = iter(["XCA0000005", "XCA0000006"])
    for step in [one for one in CASE["steps"] if "time" in one]:
        go_to(coop, "2027-03-10", step["time"])
        if step["do"] == "withdraw":
            daraja.plans.append(_PLANS[step["payout"]])
            withdraw(coop, step["member"], step["amount"])
        else:
            payment = [step["body"][key] for key in ("TransID", "TransAmount", "BillRefNumber")]
            assert daraja.pay_in(*payment, callbacks=step["times"], is_real=step["listed_by_pull"])
        settle(machine)
        yield step
    go_to(coop, END["day"])


def check_end(coop):
    """Check every figure of the example's reconciliation and end."""
    found = coop.ask("bank", "reconciliation", PAYBILL)
    figures = dict(CASE["steps"][-1]["expect"]["reconciliation"])
    assert found.day == day_of(figures.pop("day"))
    assert found.payouts == cents(figures.pop("payouts_under_way"))
    amounts = {name: getattr(getattr(found, name), "amount", getattr(found, name)) for name in figures}
    assert amounts == {name: cents(amount) for name, amount in figures.items()}
    loan = END["loans"]["1"]
    balances = {number: coop.ask("assets", "balance", member(number).address, 1) for number in END["free"]}
    assert {n: one.posted for n, one in balances.items()} == {n: cents(one) for n, one in END["free"].items()}
    held = {
        number: one.posted - one.available for number, one in balances.items() if one.posted != one.available
    }
    assert held == {number: cents(amount) for number, amount in END["on_hold"].items()}
    assert {number: state_of(coop, int(number)) for number in END["payouts"]} == END["payouts"]
    assert {name: total(coop, int(name)) for name in END["classes"]} == {
        name: cents(amount) for name, amount in END["classes"].items()
    }
    assert coop.ask("savings", "account", 1).balance == cents(END["savings"]["1"])
    rows, state = [row for _, row in INSTALMENTS.scan(View(coop.state), 1)], coop.ask("lending", "state", 1)
    assert sum(row.principal - row.principal_paid for row in rows) == cents(loan["principal"])
    assert sum(row.interest_paid for row in rows) == cents(loan["interest_paid"])
    assert state.penalty_paid == cents(loan["penalties_paid"])
    oldest_unpaid = min(row.due_day for row in rows if row.principal_paid < row.principal)
    assert max(0, coop.today - oldest_unpaid) == loan["days_late"]
