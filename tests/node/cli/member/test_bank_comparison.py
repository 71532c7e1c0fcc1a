"""`coop bank import --correct`, `coop bank compare`, and the comparison in the monthly review."""

import json

from node.gateway.methods.staff import bank_comparison
from protocol.contracts.audit.records import ReaderKind, Scope
from tests.node.cli.member.bank_town import (  # noqa: F401
    CLERK,
    TREASURER,
    bank_coop,
    day_of,
    go_to,
    member,
    name_of,
    town,
)
from tests.node.cli.member.test_bank import M12, M13, april, free, post, refusal, write_table  # noqa: F401
from tests.node.cli.member.test_value_dates import approve
from tests.protocol.founded import DAY, c

# ruff: noqa: F811

MOVED = ((16, "100.00", M12), (17, "500.00", M12), (18, "500.00", M13))


def post_first(town):
    post(town, write_table("first.csv", MOVED[0], (17, "500.00", M13)))
    return write_table("second.csv", *MOVED)


def test_nothing_is_signed_until_the_moved_entry_is_corrected(april):
    second = post_first(april)
    said = refusal(april, CLERK, f"bank import main {second}")
    assert "the bank lists it on another day: 2027-03-18 500.00" in said and "--correct" in said
    assert "statement.differs" in refusal(april, CLERK, f"bank import main {second} --accept-difference 0")
    assert "is pending" in april.ok(CLERK, f"--yes bank import main {second} --correct")
    assert "2027-03-18" in approve(april)
    assert "leave out --correct" in refusal(april, CLERK, f"bank import main {second} --correct")
    assert (post(april, second)["new"], free(april, 12), free(april, 13)) == (1, 900_00, 500_00)


def test_an_approver_whose_download_shows_a_changed_entry_cannot_approve(april):
    second = post_first(april)
    short = write_table("short.csv", MOVED[2], opening="20600.00")
    batch = april.json(CLERK, f"--yes bank import main {short}")["batch"]
    said = refusal(april, TREASURER, f"bank approve {batch} {second}")
    assert "another day" in said and "Your copy agrees" not in said and free(april, 13) == 500_00


def test_today_is_imported_only_on_request(town):
    go_to(town.coop, "2027-03-18")
    file = write_table("noon.csv", *MOVED)
    assert town.json(CLERK, f"bank import main {file} --dry-run")["leftOut"] == 1
    batch = town.json(CLERK, f"--yes bank import main {file} --until 2027-03-18")["batch"]
    assert town.json(TREASURER, f"--yes bank approve {batch} {file}")["new"] == 3


def test_a_director_compares_a_period_and_does_not_sign_a_review_that_disagrees(april, monkeypatch):
    second = post_first(april)
    assert "The books agree" in april.ok("d0", "bank compare main first.csv")
    code, text = april.run("d0", f"bank compare main {second}")
    assert code == 1 and "another day" in text and "Not in the books: 2027-03-17 500.00" in text
    assert "The books agree" in april.ok("d0", f"bank compare main {second} --until 2027-03-16")
    assert "rpc.not_yours" in refusal(april, name_of(12), "bank compare main first.csv")
    monkeypatch.setattr(bank_comparison, "LINES_MAX", 1)
    other = write_table("other.csv", (16, "1.00", "a"), (17, "2.00", "b"), (17, "3.00", "c"))
    found = json.loads(april.run("d0", f"--json bank compare main {other}").text)
    assert (len(found["discrepancies"]), len(found["unposted"])) == (2, 3)

    assert "--statement 1=FILE" in april.ok("d0", "controls review")
    assert "do not agree" in refusal(april, "d0", f"controls review --sign --statement main={second}")
    said = april.ok("d0", "controls review --statement main=first.csv")
    assert "The books agree" in said and "The days after 2027-03-17 were not compared" in said
    later = write_table("later.csv", (18, "1.00", "a"))
    assert "go back to 2027-03-16" in april.run("d0", f"controls review --statement main={later}").text


def test_an_auditor_compares_only_the_days_of_the_engagement(april):
    post_first(april)
    coop, days = april.coop, (day_of("2027-03-01"), day_of("2027-03-20"))
    coop.elect("supervisors", [member(14)])
    terms = (member(15), ReaderKind.EXTERNAL, Scope.BOOKS | Scope.ACCOUNTS, *days, coop.time + 30 * DAY)
    coop.checked(member(14), c("audit.engage", *terms))
    line = "bank compare main first.csv --since 2027-03-01"
    assert "The books agree" in april.ok(name_of(15), f"{line} --until 2027-03-20")
    for rest in ("", "--until 2027-03-21"):
        assert "reader.outside" in refusal(april, name_of(15), f"{line} {rest}")
