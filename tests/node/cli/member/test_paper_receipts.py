"""Paper receipts and reversals as staff type them, and what the till and the member's statements then say."""

import csv
import re

from node.common.journal.postings import format_day
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

HOLDER, MEMBER = person("m4"), 10
SAVINGS_BOOK = 3


def approve(town, line):
    """File a teller's command, and return what its approver reads."""
    return town.ok("m1", f"--yes approvals approve {town.file('till', line)}")


def read_day(town):
    return {
        one["label"]: (one["entries"], int(one["amount"])) for one in town.json("till", "cash day")["sums"]
    }


def test_m12_a_late_receipt_has_its_value_date_and_its_true_split_in_every_statement(town):
    coop = town.coop
    coop.do(HOLDER, c("savings.open", HOLDER, SAVINGS_BOOK, 5_000_00))
    town.ok("m4", "--yes loan apply 1 5000 5 600000 roof")
    town.ok("m4", "--yes loan accept 1")
    coop.do(HOLDER, c("assets.transfer", HOLDER, person("m5"), 1, 4_950_00, None))
    first = coop.ask("lending", "rows", 1)[0]
    coop.wait((first.due_day + 20 - coop.today) * DAY)
    paid, day, today = first.due_day + 10, format_day(first.due_day + 10), format_day(coop.today)
    # The grace would end on Sunday 19 April, and so ends on Monday. Five more days cost 0.05 % of 1,000 each.
    approve(town, f"cash in {MEMBER} {(1_002_50 + first.interest) / 100} P-1 --day {day}")

    statement = town.sign_in("m4").call("member_getPeriod", member=MEMBER, fromDay=day, toDay=today)
    assert [
        (row["label"], int(row["amount"]), row["valueDay"]) for row in statement["accounts"][0]["rows"][1:]
    ] == [
        ("loan 1: penalty paid", -2_50, paid),
        ("loan 1: interest paid", -first.interest, paid),
        ("loan 1: principal paid", -1_000_00, paid),
    ]
    (loan,) = statement["loans"]
    (entry,) = loan["entries"]
    assert (loan["opening"], entry["balance"], loan["closing"]) == ("500000", "400000", "400000")
    assert entry["split"] == {"principal": "100000", "interest": str(first.interest), "penalty": "250"}

    def export(form):
        return town.json("m4", f"export {form} --from-day {today}")["text"]

    assert {(row["date"], row["value_date"]) for row in csv.DictReader(export("csv").splitlines())} == {
        (today, day)
    }
    assert re.findall(r"<ValDt>\s*<DtTm>(.{10})", export("camt053")) == [day] * 4
    assert export("ofx").count(f"<DTAVAIL>{day.replace('-', '')}") == 4
    assert export("beancount").count(f"value_date: {day}") == 4
    assert f"value date {day}" in town.ok("m4", "statement")


def test_s13_withdrawals_share_the_tills_numbers_and_the_day_counts_receipts(town):
    yesterday = format_day(town.coop.today - 1)
    assert "posted twice" not in town.ok("till", f"--yes cash in {MEMBER} 9000")
    assert "Receipt 13 of" in town.ok("till2", f"--yes cash in {MEMBER} 9000 --dry-run")
    approve(town, f"cash enter-withdrawal {MEMBER} 700 P-2 --day {yesterday}")
    assert f"700.00 KES on {yesterday} was entered from a paper slip" in town.ok("m4", "due")
    (hold,) = town.json("m4", f"--yes cash out {town.address('till')} 2100 W-1")["results"]
    town.ok("till", f"--yes cash confirm {hold}")
    every = town.json("till", "cash receipts --all-kinds")
    assert [(one["receipt"], one["kind"]) for one in every] == [
        (13, "deposit"),
        (14, "withdrawal"),
        (15, "withdrawal"),
    ]
    assert town.json("till", "cash receipts") == every[:1]
    assert "current account: 11,200.00 KES now, 13,300.00 KES afterwards" in approve(
        town, "cash reverse 15 --reason typo"
    )
    town.ok("till", "--yes cash in 11 700")
    town.coop.do(HOLDER, c("assets.transfer", HOLDER, person("m5"), 1, 10_000_00, None))
    approve(town, "cash reverse 13 --reason typo")
    till = town.address("till")
    entries = town.sign_in("till").call("staff_listTillEntries", officer=till, teller=till)
    assert [(one["deposit"] or one["debit"])["receipt"] for one in entries["items"]] == [
        13,
        16,
        15,
        15,
        14,
        13,
    ]
    assert entries["transfers"] == []
    assert read_day(town) == {
        "cash paid in": (1, 700_00),
        "cash paid in, since reversed": (1, 9_000_00),
        "cash deposit reversed": (1, -9_000_00),
        "cash paid out earlier, on paper": (1, -700_00),
        "cash paid out, since reversed": (1, -2_100_00),
        "cash withdrawal reversed": (1, 2_100_00),
    }


def test_s7_maker_and_approver_see_what_a_reversal_cannot_take_back(town):
    coop = town.coop
    book = coop.do(HOLDER, c("savings.open", HOLDER, SAVINGS_BOOK, 5_000_00))
    town.ok("till", f"--yes cash in {MEMBER} 15000 --savings 15000")
    coop.do(
        HOLDER,
        c("savings.withdraw", HOLDER, book, 12_000_00),
        c("assets.transfer", HOLDER, person("m5"), 1, 12_000_00, None),
    )
    line = "cash reverse 13 --reason typo"
    for shown in (town.run("till", f"{line} --dry-run").text, approve(town, line)):
        assert "savings account 1: 8,000.00 KES now, 0.00 KES afterwards" in shown
        assert "savings account 1: 7,000.00 KES cannot be reversed" in shown
        assert "owed for a reversal: 0.00 KES now, 7,000.00 KES afterwards" in shown
