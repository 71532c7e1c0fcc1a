"""The co-op of the worked example bank-month on 1 March 2027, with its linked account `main`.

Members are numbered from 1 in the order d0, d1, d2, m0, m1 and so on, so member 11 is m7. `CLERK` and
`CLERK2` are bookkeepers, and `TREASURER` and `TREASURER2` treasurers.
"""

import json
from datetime import date, datetime
from decimal import Decimal

import pytest

from node.backoffice.directory.details import Contacts, Details
from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.records import AccountKind, AccountTerms, Rule
from protocol.contracts.directory.entries import find_entry
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.vm.records import to_value
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.node.client.statements.samples import SAMPLES
from tests.node.gateway.filled_directory import fill_directory
from tests.protocol.founded import DAY, TERM, c
from tests.protocol.ledger_world import person

MONTH = SAMPLES / "bank-month"
CASE = json.loads((MONTH / "case.json").read_text())
START = CASE["start"]
CLERK, CLERK2, TREASURER, TREASURER2, RICH = "m0", "m1", "m2", "m3", "m6"
COMMITTEE = ("m4", "m5")
NAMES = {11: "Eleven", 12: "Twelve", 13: "Thirteen", 14: "Fourteen", 15: "Fifteen"}
_LOAN = {
    **START["loan_product"],
    "savings_multiple": "0 %",
    "equity_part": "0 %",
    "covered": "0 %",
    "due_day": "disbursement",
}


def cents(text):
    return int(Decimal(text) * 100)


def day_of(text):
    return (date.fromisoformat(text) - date(1970, 1, 1)).days


def name_of(member):
    """Return the name of a member's key and home."""
    return f"m{int(member) - 4}"


def member(number):
    return person(name_of(number))


def go_to(coop, day):
    """Let time pass until the morning of a day."""
    coop.wait(max(0, day_of(day) * DAY + 6 * 3_600 - coop.time))


def total(coop, account_class):
    return find_balance(list_balances(View(coop.state), 1), account_class)


def bank_cash(coop, amount):
    coop.checked(coop.bank, c("assets.settle", coop.bank, coop.till, 1, amount, coop.ref()))


def _bring_money(coop):
    """Fill bank and till through one member, within the teller's daily limit."""
    bank, till = cents(START["account"]["balance"]), cents(START["till"])
    while lacking := bank + till - total(coop, 1010) - total(coop, 1020):
        coop.wait(DAY)
        coop.bring_cash(coop.till, person(RICH), min(lacking, 1_500_00))
        if banked := min(total(coop, 1020), bank - total(coop, 1010)):
            bank_cash(coop, banked)


def _lend(coop):
    for terms in START["loans"].values():
        go_to(coop, terms["paid_out"])
        one = member(terms["member"])
        asked = (cents(terms["principal"]), terms["instalments"], 100_000_00, "a roof")
        loan = coop.do(one, c("lending.apply", one, 1, *asked))
        for officer in COMMITTEE:
            coop.do(person(officer), c("lending.approve", loan))
        offer = coop.ask("lending", "offer", loan, coop.today)
        coop.do(one, c("lending.accept", one, loan, offer.terms_hash, offer.annual_ppm))


def _save(coop):
    for number in START["members"]:
        coop.do(person(RICH), c("assets.transfer", person(RICH), member(number), 1, 2_000_00, b""))
    coop.do(member(12), c("savings.open", member(12), 1, cents(START["savings"]["1"]["balance"])))
    coop.do(person(RICH), c("savings.open", person(RICH), 1, 5_000_00))  # from which loans are made


def _set_balances(coop):
    coop.do(member(13), c("shares.buy", member(13), 1, START["members"]["13"]["shares"] - 5))
    for number, start in START["members"].items():
        one = member(number)
        spare = coop.ask("assets", "balance", one.address, 1).posted - cents(start["free"])
        coop.do(one, c("assets.transfer", one, person(RICH), 1, spare, b""))


def found_bank_month(path):
    coop = StoredCoop(
        path,
        members=15,
        board=3,
        begins=datetime.fromisoformat("2026-12-01T06:00:00+03:00"),
        currency={"symbol": CASE["currency"], "decimals": 2},
        shares={"price": START["share_price"]},
        savings=[{"like": "book", "rate": START["savings_rate"], "daily_free": "1,000"}],
        loans=[_LOAN],
        directory={"nodes": ["north"]},
    )
    coop.elect("board", coop.directors)
    grants = [c("members.grant_role", person(one), "bookkeeper", 0) for one in (CLERK, CLERK2)]
    grants += [c("members.grant_role", person(one), "treasurer", TERM) for one in (TREASURER, TREASURER2)]
    grants += [c("members.grant_role", person(one), "credit", 0) for one in COMMITTEE]
    coop.checked(coop.directors[-1], *grants)
    _bring_money(coop)
    _save(coop)
    _lend(coop)
    _set_balances(coop)
    go_to(coop, "2027-03-01")
    account = START["account"]
    rules = tuple(
        Rule(one["text"], one["side"] == "credit", cents(one["most"]), int(one["to"]))
        for one in account["rules"]
    )
    numbers = (digest_number(account["number"]),)
    terms = AccountTerms(
        account["name"], AccountKind.BANK, 1, coop.bank.address, numbers, day_of(START["day"]), rules=rules
    )
    assert coop.resolve(c("bank.link_account", *to_value(terms)))[1] == 0
    coop.chain.store.close()
    return coop


def sign_contacts(coop, one):
    """Have two officers sign a member's contact details as they are, so that they identify a payer."""
    commitment = find_entry(View(coop.state), one.address, EntryKind.CONTACTS).commitment
    calls = (
        c("directory.propose_contacts", one, commitment),
        c("directory.set_contacts", one, commitment, commitment),
    )
    coop.do(coop.registrar, *calls, beside=coop.directors[:1])


def enter_members(town):
    """Give the members of the example a record. Member 14 has a known account, and all have a phone."""
    people = {}
    for number, name in NAMES.items():
        known = START["members"][str(number)].get("known_account")
        contacts = Contacts((f"0711 0000{number}",), accounts=(known,) if known else ())
        people[member(number)] = (Details(f"Member {name}"), contacts)
    town.keeper = fill_directory(town.gateway, town.coop, people)
    sign_contacts(town.coop, member(14))
    return town


@pytest.fixture(scope="session")
def bank_coop(tmp_path_factory):
    return found_bank_month(tmp_path_factory.mktemp("bank") / "store")


@pytest.fixture
def town(bank_coop, tmp_path, monkeypatch):
    yield from map(enter_members, open_town(bank_coop, tmp_path, monkeypatch))
