"""`coop payroll` in a founded co-op: the worked example, and what officers and members can get wrong."""

import re
from pathlib import Path

import openpyxl
import pytest

from node.backoffice.bank.list_files import ListFiles
from node.daemon.jobs.bank_posting import HELP_SECONDS, PartSchedule
from node.gateway.methods.staff.payroll import PROBLEMS_SHOWN_MAX
from protocol.vm.view import View
from tests.node.cli.member.bank_town import CLERK, TREASURER, cents, go_to, name_of, total
from tests.node.cli.member.payroll_town import (  # noqa: F401
    CASE,
    PAYROLL,
    SCHEDULE,
    START,
    check_allocation,
    check_end,
    payroll_coop,
    read_allocations,
    sign_mandate,
    town,
)
from tests.protocol.contracts.bank.payroll_coop import run_jobs
from tests.protocol.ledger_world import person

# ruff: noqa: F811

PAGE = Path(__file__).parents[4] / "docs/staff/payroll.md"
LIST, REMIT, FIRST, SECOND, NEXT_LIST = CASE["steps"]


@pytest.fixture
def listed(town, monkeypatch):
    """The town with all mandates and the list of March. A command that waits lets the chain's jobs run."""
    monkeypatch.setattr("time.sleep", lambda _: run_jobs(town.coop))
    for number in START["members"]:
        sign_mandate(town, number)
    town.made = town.json(CLERK, "--yes payroll list 'schools board' 2027-03 --out march.csv")
    return town


def write_schedule(*rows, name="schedule.csv"):
    Path(name).write_text("\n".join(["Staff No,Name,Amount", *rows]))
    return name


def post_statement(town, file):
    filed = town.json(CLERK, f"--yes bank import main {file}")
    town.ok(TREASURER, f"--yes bank approve {filed['batch']} {file}")
    run_jobs(town.coop)
    return filed


def owes(town):
    return int(town.json(TREASURER, "payroll status")[0]["owed"])


def refusal(town, name, line):
    code, text = town.run(name, f"--yes {line}")
    assert code, text
    return " ".join(text.split())


def test_the_worked_example_ends_with_every_figure(listed):
    town, coop = listed, listed.coop
    assert Path("march.csv").read_text().split() == (PAYROLL / LIST["expect"]["file"]).read_text().split()
    assert (int(town.made["asked"]), town.made["reference"]) == (
        cents(LIST["expect"]["total"]),
        "RF58E0000001",
    )

    go_to(coop, REMIT["day"])
    before, expect = read_allocations(coop), REMIT["expect"]
    filed = town.json(CLERK, f"--yes payroll remit 1 2027-03 {SCHEDULE}")
    found = {
        one["kind"]: {str(one["member"] or one["staffNumber"]): abs(int(one["asked"]) - int(one["deducted"]))}
        for one in filed["findings"]
    }
    kinds = {"unknown": "unknown", "absent": "absent", "short": "short", "excess": "over"}
    assert found == {kind: {who: cents(n) for who, n in expect[key].items()} for kind, key in kinds.items()}
    assert (len(filed["findings"]), int(filed["total"]), owes(town)) == (4, cents(expect["total"]), 0)
    town.ok(TREASURER, f"--yes payroll approve 1 2027-03 {SCHEDULE}")
    run_jobs(coop)
    assert (read_allocations(coop), owes(town)) == (before, cents(expect["employer_owes"]))

    for step in (FIRST, SECOND):
        go_to(coop, step["day"])
        before, expect = read_allocations(coop), step["expect"]
        filed = post_statement(town, PAYROLL / step["file"])
        assert (filed["new"], filed["known"]) == (expect["new"], expect["known"])
        check_allocation(coop, before, step)
        assert owes(town) == cents(expect["employer_owes"])

    go_to(coop, NEXT_LIST["day"])
    made = town.json(CLERK, "--yes payroll list 1 2027-04 --out april.xlsx")
    rows = list(openpyxl.load_workbook("april.xlsx").worksheets[0].values)[1:]
    asked = {row[1].removeprefix("Member "): f"{row[-1]:.2f}" for row in rows}
    assert (asked, int(made["asked"])) == (NEXT_LIST["expect"]["rows"], cents(NEXT_LIST["expect"]["total"]))
    check_end(coop)
    unknown = {(one["party"], "2027-03" in one["text"]) for one in town.json(CLERK, "bank open")["items"]}
    assert unknown == {("Schools Board", True)}
    assert "2027-03  27,740.00 KES asked, 23,200.00 KES deducted and paid" in town.ok(CLERK, "payroll status")
    assert not any(b"T-010" in repr(row).encode() for row in coop.state.items()), (
        "no staff number is on the chain"
    )


def test_a_schedule_is_approved_only_by_another_officer_with_a_copy_that_agrees(listed):
    town, rows = listed, ("T-0101,Member 21,100.00", "T-0102,Member 22,200.00")
    request = town.json(CLERK, f"--yes payroll remit 1 2027-03 {write_schedule(*rows)}")["request"]
    assert "coop payroll approve" in refusal(town, TREASURER, f"approvals approve {request}")
    refusal(town, CLERK, "payroll approve 1 2027-03 schedule.csv")
    swapped = write_schedule("T-0101,,200", "T-0102,,100", name="other.csv")
    assert "The totals agree, but a row" in refusal(town, TREASURER, f"payroll approve 1 2027-03 {swapped}")
    short = write_schedule(rows[0], name="other.csv")
    assert "your file has 1 with 100.00" in refusal(town, TREASURER, f"payroll approve 1 2027-03 {short}")
    assert "rpc.not_yours" in refusal(town, name_of(21), "payroll remit 1 2027-03 schedule.csv")
    assert owes(town) == 0
    saved_again = write_schedule("t 0102,,200", "t 0101,,100", "Total,,300", name="other.csv")
    assert town.json(TREASURER, f"--yes payroll approve 1 2027-03 {saved_again}")["status"] == "owed"
    assert town.json(CLERK, "--yes payroll remit 1 2027-03 schedule.csv")["status"] == "owed"
    assert owes(town) == 300_00
    town.ok(TREASURER, f"--yes approvals approve {town.file(CLERK, 'payroll close 1 2027-03')}")
    assert owes(town) == 0


def test_a_node_records_the_rows_of_a_schedule_whose_approver_was_interrupted(listed):
    town = listed
    town.ok(CLERK, f"--yes payroll remit 1 2027-03 {SCHEDULE}")
    town.is_lost = lambda method: method == "payroll_getPart"
    refusal(town, TREASURER, f"payroll approve 1 2027-03 {SCHEDULE}")
    service = town.gateway.service
    node, view = PartSchedule(ListFiles(service.lists or service.home / "lists")), View(town.coop.state)
    assert node.take_due(view, 0) == []
    town.coop.do(person("node"), *node.take_due(view, HELP_SECONDS))
    assert town.json(CLERK, "payroll status")[0]["months"][0]["state"] == "owed"


def test_a_bad_schedule_is_refused_whole_with_its_rows(listed):
    file = write_schedule("T-0101,,5", "T-0101,,6", "T-0102,,")
    text = refusal(listed, CLERK, f"payroll remit 1 2027-03 {file}")
    assert "row 3: the staff number 'T-0101' is also in row 2, and no column tells the two apart" in text
    file = write_schedule("T-0101,,5", "TOTAL,,6")
    assert "6.00 is not the total" in refusal(listed, CLERK, f"payroll remit 1 2027-03 {file}")
    assert "coop payroll list" in refusal(listed, CLERK, f"payroll remit 1 2027-02 {file}")
    for more in (0, 1):
        bad = write_schedule(*[f"T-{n}" for n in range(PROBLEMS_SHOWN_MAX + more)], name="bad.csv")
        text = refusal(listed, CLERK, f"payroll remit 1 2027-03 {bad}")
        assert (text.count("is missing"), text.count("further bad rows: 1")) == (PROBLEMS_SHOWN_MAX, more)
    assert "is not a month" in refusal(listed, CLERK, f"payroll remit 1 03/2027 {file}")


def test_taking_a_colleagues_staff_number_gets_nobody_their_pay(listed):
    town = listed
    town.ok(name_of(25), "--yes payroll join 1 --loans --staff-number t0101")
    town.ok(name_of(24), "--yes payroll join 1 --loans --staff-number =T-0999")
    assert town.json(CLERK, "payroll list 1 2027-03 --out again.csv")["unmatchable"] == [21, 25]
    assert "'=T-0999,Member 24" in Path("again.csv").read_text()
    file = write_schedule("T-0101,Member 21,13700", "T-0999,Wanjiru Otieno,4360")
    findings = town.json(CLERK, f"payroll remit 1 2027-03 {file} --dry-run")["findings"]
    assert [(one["kind"], one["member"]) for one in findings[:2]] == [("ambiguous", None), ("name", 24)]


def test_a_payment_that_comes_before_its_schedule_is_listed_under_its_employer(listed):
    go_to(listed.coop, "2027-03-31")
    post_statement(listed, PAYROLL / "bank-03-30.csv")
    (item,) = listed.json(CLERK, "bank open")["items"]
    assert (item["party"], item["text"]) == ("Schools Board", "It waits for a payroll schedule.")


def test_a_reversal_on_a_statement_finds_the_employers_payment(listed):
    town, coop = listed, listed.coop
    town.ok(CLERK, f"--yes payroll remit 1 2027-03 {SCHEDULE}")
    town.ok(TREASURER, f"--yes payroll approve 1 2027-03 {SCHEDULE}")
    go_to(coop, "2027-03-31")
    before = read_allocations(coop)
    post_statement(town, PAYROLL / "bank-03-30.csv")
    go_to(coop, "2027-04-02")
    Path("reversal.sta").write_text(
        ":20:1\n:25:0000000002000\n:28C:1\n:60F:C270331KES515000,00\n:61:2704010401RC15000,00NTRFNONREF\n"
        ":86:RF58E0000001\n:62F:C270401KES500000,00\n"
    )
    post_statement(town, "reversal.sta")
    assert (read_allocations(coop), owes(town), total(coop, 1620)) == (before, 23_200_00, 0)


def test_a_member_joins_with_a_staff_number_sees_the_mandate_and_leaves(town):
    who = name_of(21)
    assert "--staff-number" in refusal(town, who, "payroll join 1 --loans")
    assert "1=2000" in refusal(town, who, "payroll join 1 --staff-number T-1 --savings 2000")
    assert "Schools Board" in refusal(town, who, "payroll join mill --loans")
    sign_mandate(town, 21)
    assert "Your staff number is T-0101." in town.ok(who, "--yes payroll join 1 --savings 1=50 --maximum 900")
    assert "50.00 KES for savings account 1\n  at most 900.00 KES in all" in town.ok(who, "payroll")
    assert "rpc.not_yours" in refusal(town, name_of(22), "query bank mandate 21")
    town.ok(who, "--yes payroll leave")
    assert town.json(who, "payroll")["mandate"] is None


def test_the_board_adds_and_changes_an_employer(town):
    for asked in ('--new employer --name "Tea Estate"', '--change "employer Tea Estate" --pay-day 25'):
        town.ok("d1", f"--yes approvals approve {town.file('d0', f'approvals request {asked}')}")
    assert "Tea Estate, pay day: day 25 of the month" in town.ok(name_of(21), "payroll")


def test_the_manual_shows_what_the_commands_print(listed):
    town = listed
    join, list_, remit, status = re.findall(r"```text\n\$ coop (.*?)\n(.*?)```", PAGE.read_text(), re.DOTALL)
    Path(SCHEDULE.name).write_bytes(SCHEDULE.read_bytes())
    for who, (line, shown) in ((name_of(21), join), (CLERK, list_), (CLERK, remit)):
        assert shown in town.ok(who, f"--yes {line}")
    town.ok(TREASURER, f"--yes payroll approve 1 2027-03 {SCHEDULE}")
    go_to(town.coop, FIRST["day"])
    post_statement(town, PAYROLL / FIRST["file"])
    assert town.ok(CLERK, status[0]).strip() == status[1].strip()


def test_a_name_with_an_accent_adds_no_byte_order_mark(listed, monkeypatch):
    monkeypatch.setattr("node.gateway.methods.staff.payroll.format_table", lambda table: "name\r\nZoé\r\n")
    for option, encoding in (("", "utf-8"), ("--bom", "utf-8-sig")):
        listed.ok(CLERK, f"payroll list 1 2027-03 --out list.csv {option}")
        assert Path("list.csv").read_bytes() == "name\r\nZoé\r\n".encode(encoding)


def test_both_officers_name_the_columns_of_a_schedule_and_a_relatives_name_is_shown(listed):
    Path("own.csv").write_text("Namba,Jina,Mkopo,Akiba\nT-0101,Member 22,13000.00,700.00\n")
    line = "1 2027-03 own.csv --columns staff,name,amount,amount"
    assert "--columns" in listed.run(CLERK, "--yes payroll remit 1 2027-03 own.csv").text
    filed = listed.json(CLERK, f"--yes payroll remit {line}")
    assert (filed["total"], filed["findings"][0]["kind"]) == ("1370000", "name")
    listed.ok(TREASURER, f"--yes payroll approve {line}")
    assert owes(listed) == 13_700_00
