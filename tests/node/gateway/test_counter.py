"""A member's file, receipts and the entries of a till: their figures, their cost, and who may read them."""

import pytest

from node.backoffice.counter.transactions import POSTINGS_READ_MAX, TRANSACTIONS_MAX
from node.gateway.methods.staff import till
from node.gateway.methods.staff.till import ENTRIES_MAX
from node.store.store import Store
from protocol.contracts.ledger.liens import LienError
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import open_town
from tests.node.counter_scene import DAYS_LATE, deposit, fall_behind
from tests.node.gateway.test_office_permissions import NOT_YOURS, at, list_readers, read
from tests.node.staffed_office import enter_people, found_office, who
from tests.protocol.founded import DAY, c

TUMAINI = 6


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found_office(tmp_path_factory.mktemp("office") / "store")


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    yield from open_town(founded, tmp_path, monkeypatch)


def open_file(town, member=TUMAINI):
    return read(town, "teller", "staff_getMember", member=member)


def list_amounts(items):
    return {one["name"] or one["kind"]: int(one["amount"]) for one in items}


def read_newest_receipt(town):
    teller = at(town, "teller")
    number = read(town, "teller", "staff_getCounter", officer=teller)["till"]["receipts"]
    return number, read(
        town, "teller", "staff_getDepositReceipt", member=TUMAINI, teller=teller, receipt=number
    )


def test_p10_a_teller_reads_a_file_in_one_logged_call_and_a_copy_of_a_receipt_keeps_its_figures(town):
    book, loan = fall_behind(town.coop)
    enter_people(town)
    file = open_file(town)
    (owed,) = file["loans"]
    assert (file["record"]["details"]["name"], owed["daysLate"]) == ("Tumaini Wambiro", DAYS_LATE)
    assert owed["due"] == read(town, "tumaini", "loan_get", loan=loan)["loan"]["due"]
    assert [one["available"] for one in file["accounts"] if one["name"] == "Notice Savings"] == ["0"]
    log = town.gateway.service.read_log
    assert [(one.method, one.members) for one in log.walk(log.list_days()[-1])] == [("staff_getMember", (6,))]

    due = int(owed["due"])
    deposit(town.coop, "tumaini", due + 1_000_00, ((2, book, 300_00), (3, 1, 600_00)))
    number, receipt = read_newest_receipt(town)
    (line,) = receipt["lines"]
    parts = {"Savings Book": 300_00, "shares": 600_00, "Emergency Loan": due, "current": 100_00}
    assert list_amounts(line["parts"]) == parts and open_file(town)["transactions"][0] == line
    balances = list_amounts(receipt["balances"])
    assert (balances["shares"], balances["current"]) == (3_100_00, 100_00)
    assert balances["Emergency Loan"] == int(open_file(town)["loans"][0]["payoff"])
    deposit(town.coop, "tumaini", 70_00)
    asked = {"teller": at(town, "teller"), "receipt": number}
    assert read(town, "teller2", "staff_getDepositReceipt", member=TUMAINI, **asked) == receipt
    assert read(town, "teller", "staff_getDepositReceipt", member=7, **asked) == "rpc.bad_params"


def test_a_deposit_keeps_its_receipt_number_through_its_second_count_and_its_reversal(town, monkeypatch):
    coop, teller = town.coop, at(town, "teller")
    hold = deposit(coop, "tumaini", 30_000_00)
    number, pending = read_newest_receipt(town)
    assert (pending["deposit"]["state"], pending["lines"], pending["balances"]) == ("pending", [], [])
    coop.wait(DAY)
    coop.checked(who("teller2"), c("teller.confirm", hold))
    credited = read_newest_receipt(town)[1]
    assert (credited["time"], list_amounts(credited["balances"])) == (pending["time"], {"current": 40_000_00})
    coop.do(who("tumaini"), c("assets.transfer", who("tumaini"), who("rehema"), 1, 15_000_00, None))
    coop.checked(who("teller"), c("teller.reverse", who("teller"), 1, number, "wrong member"))

    file = open_file(town)
    reversal, payment, original = file["transactions"][:3]
    assert (reversal["kind"], reversal["amount"], file["owed"]) == ("reversal", "-3000000", "500000")
    assert (payment["member"], payment["amount"]) == (7, "-1500000")
    place = {"height": payment["height"], "index": payment["index"]}
    paid = read(town, "teller", "staff_getReceiptAt", member=TUMAINI, **place)
    assert (paid["teller"], list_amounts(paid["balances"])) == (None, {"current": 25_000_00})
    assert reversal["deposit"] == original["deposit"]
    assert (original["deposit"]["receipt"], original["deposit"]["state"]) == (number, "reversed")
    entries = read(town, "manager", "staff_listTillEntries", officer=at(town, "manager"), teller=teller)
    assert [(one["amount"], one["member"]) for one in entries["items"]] == [("-3000000", 6)]
    assert len(entries["items"]) < ENTRIES_MAX and entries["leftOut"] == 0
    monkeypatch.setattr(till, "ENTRIES_MAX", 1)
    entries = read(town, "teller", "staff_listTillEntries", officer=teller, teller=teller)
    assert ([one["amount"] for one in entries["items"]], entries["leftOut"]) == (["-3000000"], 1)
    assert read(town, "teller", "staff_listTillEntries", officer=teller, teller=teller, skip=1)["items"] == []


def test_files_are_for_staff_and_a_till_for_its_teller_and_those_who_check_it(town):
    staff = list_readers(town, "staff_getMember", member=TUMAINI)
    assert "teller" in staff and not staff & {"tumaini", "rehema", "custodian"}
    assert list_readers(town, "staff_exportMember", member=TUMAINI) == {"registrar"}
    assert read(town, "teller", "staff_getMember", member=9999) == "members.unknown_member"
    for handle, may_read in (("teller", True), ("teller2", False), ("custodian", False), ("treasurer", True)):
        entries = read(
            town, handle, "staff_listTillEntries", officer=at(town, handle), teller=at(town, "teller")
        )
        assert (entries != NOT_YOURS) == may_read
    for handle, balance in (("teller2", None), ("custodian", "0")):
        tills = read(town, handle, "staff_getCounter", officer=at(town, handle))["tills"]
        assert [one["balance"] for one in tills] == [balance] * 2
    assert read(town, "teller", "staff_getCounter", officer=at(town, "teller2")) == NOT_YOURS


def test_a_file_costs_the_same_however_many_members_and_transactions_there_are(town, monkeypatch):
    coop, tumaini, reads = town.coop, who("tumaini"), []

    def count_calls(owner, name):
        real = getattr(owner, name)
        monkeypatch.setattr(owner, name, lambda *given, **named: reads.append(name) or real(*given, **named))

    def count_reads():
        reads.clear()
        assert len(open_file(town)["transactions"]) == TRANSACTIONS_MAX
        return len(reads)

    def pay_often():
        for _ in range(POSTINGS_READ_MAX // 3):
            coop.do(tumaini, *[c("savings.deposit", tumaini, book, 1)] * 3)

    book = coop.do(tumaini, c("savings.open", tumaini, 3, 1_000_00))
    for owner, name in ((View, "get"), (View, "scan"), (Store, "journal")):
        count_calls(owner, name)
    pay_often()
    count_reads()
    before = count_reads()
    pay_often()
    coop.do(
        who("registrar"), *[c("members.apply", 1, bytes([n]) * 20, bytes(32), None) for n in range(1, 41)]
    )
    count_reads()
    assert count_reads() == before


def test_what_is_available_of_savings_leaves_out_locks_and_what_a_lien_would_hold(town):
    coop, tumaini, (book, _) = town.coop, who("tumaini"), fall_behind(town.coop)
    (account,) = [one for one in open_file(town)["accounts"] if one["name"] == "Savings Book"]
    free = int(account["balance"]) - int(account["locked"])

    def take_out(amount):
        payment = c("assets.transfer", tumaini, who("rehema"), 1, amount, None)
        return coop.send(tumaini, c("savings.withdraw", tumaini, book, free), payment).code

    available = int(account["available"])
    assert (take_out(available + 1), take_out(available)) == (LienError.UNDER_LIEN, 0)
    assert int(account["underLien"]) == free - available > 0


def test_coop_says_that_the_till_lacks_the_cash(town):
    code, text = town.run("m2", f"--yes cash out {at(town, 'teller')} 100 R1")
    assert code and "ledger.exceeds_debits" in text
    assert "till" in text and "It holds 0.00 KES; you asked for 100.00 KES" in text and "repay" not in text
