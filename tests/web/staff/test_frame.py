"""The frame of the back office: signing in, the menu, the search, lists, printing and the lock."""

import datetime
import io
import re

import pytest
from openpyxl import load_workbook

from tests.protocol.founded import c
from tests.web.staff.inspection import inspect, take_picture

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

SHOW_LIST = """(m) => {
  const rows = Array.from({ length: 120 }, (_, at) => ({
    at, member: (at % 19) + 1, sum: String(at * 1050), day: 20454 + at, note: at ? `Call ${at}` : '=1+1',
  }));
  const columns = [
    { key: 'member', label: 'Member', kind: 'person' }, { key: 'day', label: 'Date', kind: 'day' },
    { key: 'note', label: 'Note' }, { key: 'sum', label: 'Amount', kind: 'amount' },
  ];
  const spec = { id: 'calls', title: 'Calls: 1/2', columns, rows, key: (row) => row.at };
  m.openSheet('Calls', () => m.list(spec));
}"""
MOVE_ROWS = """(m) => {
  const rows = (...keys) => m.h('ul', keys.map((key) => m.h('li', { key }, m.h('button', `row ${key}`))));
  const shown = document.body.appendChild(rows(0, 1, 2, 3, 4));
  shown.querySelectorAll('button')[3].focus();
  return [[1, 2, 3, 4], [3, 5, 1], [1, 3]].map((keys) => {
    m.show(shown, rows(...keys));
    return [shown.textContent.replaceAll('row ', ''), document.activeElement.textContent];
  });
}"""
SHOW_PICKER = "(m) => m.openSheet('Payee', () => m.memberPicker({ name: 'payee', label: 'Member' }))"
KEEP_UNSETTLED = """(m) => m.keep({
  unsettled: { tx: '0x00', id: 'a', until: 1, said: ['Pay Tumaini Wambiro'], saidDone: ['Paid Tumaini'] },
})"""
IDLE_FOR = """{
  const now = Date.now;
  Date.now = () => now() + %d;
  document.dispatchEvent(new Event('visibilitychange'));
}"""


def test_a_list_sorts_pages_prints_and_exports_and_p20_rows_keep_the_focus(office):
    teller = office.laptop("teller")
    teller.call("controls staff/list", SHOW_LIST)
    teller.see("=1+1", "1–50 of 120")
    teller.click("Next", "Next")
    teller.see("101–120 of 120", "Call 119")
    teller.click("Amount", "Amount")
    teller.see("1–50 of 120")
    assert teller.text("dialog tbody tr").endswith("Call 119 1,249.50")
    assert teller.text("dialog tbody td") == "Tumaini Wambiro no. 6"
    inspect(teller, "list")
    teller.click("Print")
    printed = teller.printed()
    assert printed.startswith("Lakeside SACCO Calls: 1/2") and printed.count("Call ") == 119
    day = datetime.date(1970, 1, 1) + datetime.timedelta(office.coop.today)
    sheet = load_workbook(io.BytesIO(teller.download("Export", f"calls-{day}.xlsx").read_bytes())).active
    assert [cell.value for cell in sheet[2]] == [
        "Tumaini Wambiro",
        6,
        datetime.datetime(2026, 4, 30),
        "Call 119",
        1249.5,
    ]
    assert (sheet["D121"].value, sheet["D121"].data_type) == ("=1+1", "s")
    log = office.town.gateway.service.read_log
    exports = [one.members for one in log.walk(str(day)) if one.method == "staff_exportList"]
    assert exports == [tuple(range(1, 20))]
    teller.call("controls", "(m) => m.closeSheet()")
    assert teller.call("dom", MOVE_ROWS) == [["1234", "row 3"], ["351", "row 3"], ["13", "row 3"]]


def test_staff_link_a_laptop_sign_in_and_are_locked_out_when_idle_or_revoked(office):
    laptop = office.make_laptop().open(f"{office.page}staff")
    inspect(laptop, "sign-in")
    laptop.click("Link this computer")
    assert "Browser key" not in laptop.text()
    laptop.fill("Your member number or account address", office.address("loan_officer"))
    laptop.click("Create the key")
    inspect(laptop, "link")
    office.add_key("loan_officer", laptop)
    laptop.sign_in()
    laptop.see("Online", "Yusra Talusi · Loan officer")
    assert laptop.menu() == ["members", "loans", "approvals", "actions"]
    laptop.find_member("M-0006", 6)
    laptop.see("Tumaini Wambiro")
    laptop.run(IDLE_FOR % 570_000)
    laptop.see("Loan officer")
    laptop.run(IDLE_FOR % 30_000)
    laptop.see("Sign in to the back office")
    assert (
        re.findall("Yusra|Tumaini|/6", laptop.run("document.documentElement.textContent + location.hash"))
        == []
    )
    laptop.sign_in()
    laptop.click("Lock")
    laptop.see("Sign in to the back office")
    laptop.click("Sign in as somebody else")
    laptop.see("Loan officer")
    take_picture(laptop, "frame")
    office.coop.checked(
        office.who("director"), c("members.revoke_role", office.who("loan_officer"), "loan_officer")
    )
    laptop.see("This account holds no office")
    assert laptop.menu() == [] and laptop.run("navigator.serviceWorker.controller") is None


def test_enter_never_picks_one_of_two_members_with_the_same_name_and_no_name_is_stored(office):
    teller = office.laptop("teller")
    teller.call("controls staff/people", SHOW_PICKER)
    teller.type("nakileba far")
    teller.keys("Enter")
    teller.see(
        "Faraji Nakileba no. 8 0700 000012 · born 1978", "Faraji Nakileba no. 9 0700 000013 · born 1979"
    )
    teller.keys("Enter")
    inspect(teller, "picker")
    assert "Change" not in teller.text()
    teller.keys("ArrowDown", "ArrowDown", "Enter")
    teller.see("Faraji Nakileba no. 9 Change")
    for typed, found in (
        ("+254 700 000010", "Tumaini Wambiro no. 6"),
        ("秀英", "王秀英 no. 10"),
        ("1", "no. 1"),
    ):
        teller.click("Change")
        teller.type(typed)
        teller.keys("Enter")
        teller.see(f"{found} Change")
    teller.click("Change")
    teller.type("<b>%")
    teller.see("No member matches.")
    teller.call("me", KEEP_UNSETTLED)
    assert '"unsettled' in teller.stored().replace("\\", "")
    assert re.findall("Tumaini|Faraji|Gatoni|0700 ", teller.stored()) == []


def test_without_a_directory_members_are_found_and_shown_by_number(office_without_names):
    teller = office_without_names.laptop("teller")
    teller.call("controls staff/people", SHOW_PICKER)
    teller.type("999")
    teller.see("No member has this number.")
    teller.keys("Escape")
    teller.type("6")
    teller.keys("Enter")
    teller.see("Member 6 Change")
