"""The commands show both days of a date that cannot be honoured, and correct posted entries."""

from node.gateway import moved_dates
from protocol.contracts.bank.records import COUNTER
from protocol.contracts.bank.references import format_reference
from protocol.vm.view import View
from tests.node.cli.member.bank_town import CLERK, TREASURER, bank_coop, go_to, member, town  # noqa: F401
from tests.node.cli.member.test_bank import M13, free, open_items, post, write_table
from tests.protocol.founded import c

# ruff: noqa: F811

MOVED = "for member 12 is dated 2027-03-05 but counts from 2027-03-10, because the account"


def open_late_account(coop):
    """Open a savings account on 10 March, and go on to April; returns its payment reference."""
    go_to(coop, "2027-03-10")
    coop.do(member(12), c("savings.withdraw", member(12), 1, 1_00))
    account = coop.do(member(12), c("savings.open", member(12), 1, 1_00))
    coop.checked(coop.directors[-1], c("savings.set_rates", 1, (73_000,)))
    go_to(coop, "2027-04-01")
    return format_reference("S", account)


def say(town, name, line):
    return " ".join(town.ok(name, f"--yes {line}").split())


def approve(town):
    (waiting,) = town.json(TREASURER, "approvals list --mine")
    return say(town, TREASURER, f"approvals approve {waiting['item']}")


def test_both_officers_and_the_exceptions_report_see_both_days(town, monkeypatch):
    reference = open_late_account(town.coop)
    file = write_table("march.csv", (5, "500.00", reference), (5, "70.00", "unknown"))
    assert f"500.00 {MOVED}" in say(town, CLERK, f"bank import main {file} --dry-run")
    (moved,) = post(town, file)["movedDates"]["items"]
    assert (moved["effectiveDay"] - moved["valueDay"], moved["member"]) == (5, 12)
    assert f"70.00 {MOVED}" in say(town, CLERK, f"bank assign {open_items(town)[0]['item']} {reference}")
    assert f"70.00 {MOVED}" in approve(town)
    report = say(town, TREASURER, "controls review")
    assert report.count(MOVED) == 2
    monkeypatch.setattr(moved_dates, "MOVED_DATES_MAX", 1)
    listed = say(town, CLERK, "bank open")
    assert f"70.00 {MOVED}" in listed and "Further value dates that are not honoured: 1" in listed


def test_the_next_download_agrees_with_a_moved_and_a_withdrawn_entry(town):
    go_to(town.coop, "2027-04-01")
    before = free(town, 13)
    post(town, write_table("first.csv", (17, "500.00", M13), (18, "900.00", M13)))
    last = COUNTER.get_count(View(town.coop.state), "items")
    for command in (f"move-entry {last - 1} 2027-03-18", f"withdraw-entry {last}"):
        assert "Filed as request" in town.run(CLERK, f"--yes bank {command}").text
        assert ("2027-03-18" in approve(town)) == command.startswith("move")
    posted = post(town, write_table("second.csv", (18, "500.00", M13)))
    assert (posted["new"], posted["known"], free(town, 13) - before) == (0, 1, 500_00)
    posted = post(town, write_table("third.csv", (18, "500.00", M13), (18, "900.00", M13)))
    assert (posted["new"], posted["known"], free(town, 13) - before) == (1, 1, 1_400_00)
