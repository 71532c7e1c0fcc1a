"""The methods behind the screens Accounting, Dashboard, Reports, Audit and System."""

import asyncio
import base64
import datetime
import io
import threading
from typing import get_args

import pytest
from openpyxl import load_workbook

from node.backoffice.accounting import payment_lists
from node.backoffice.accounting.formats import REPORTS
from node.backoffice.accounting.month_end import CLOSING_DAYS
from node.backoffice.audit import sampling
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from node.gateway.methods.staff import accounting, reports
from node.gateway.methods.staff.audit import LOG_PAGE_ROWS_MAX
from node.gateway.permissions import callers
from node.gateway.report_worker import REPORTS_KEPT_MAX
from node.store.state import StateView
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.savings.records import ACCOUNTS
from protocol.errors import Code
from tests.node.busy_books import AUDITOR, engage, go_to, post_entry, save
from tests.node.cli.member.founded_shell import open_town
from tests.node.gateway.test_office_permissions import NOT_YOURS, at, list_logged, list_readers, read
from tests.node.gateway.test_read_permissions import ask
from tests.node.staffed_office import PEOPLE, enter_people, found_office, who
from tests.protocol.founded import c

YEAR = {"fromDay": "2026-01-01", "toDay": "2026-12-31"}
READ_ALL = {"director", "supervisor", "manager"}
OUTSIDE = "reader.outside"


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found_office(tmp_path_factory.mktemp("office") / "store")


@pytest.fixture
def town(founded, tmp_path, monkeypatch):
    for one in open_town(founded, tmp_path, monkeypatch):
        enter_people(one)
        yield one


def report(town, name, handle="treasurer", **params):
    answer = read(town, handle, "staff_getReport", report=name, **params)
    while isinstance(answer, dict) and answer["table"] is None:
        answer = read(town, handle, "staff_getReport", report=name, ticket=answer["ticket"], **params)
    return answer["table"] if isinstance(answer, dict) else answer


def workbook(town, name, handle="treasurer", **params):
    answer = read(town, handle, "staff_exportReport", report=name, **params)
    while answer["content"] is None:
        answer = read(town, handle, "staff_exportReport", report=name, ticket=answer["ticket"], **params)
    sheet = load_workbook(io.BytesIO(base64.b64decode(answer["content"]))).active
    return [[cell.value for cell in row] for row in sheet]


def file_note(town, handle, text, *calls, topic="finding"):
    """Put a note on file, beside calls that are made of its digest."""
    stored = read(town, handle, "directory_putNote", text=text, topic=topic)
    digest = bytes.fromhex(stored["commitment"][2:])
    attach = c("directory.attach", None, EntryKind.NOTE, digest)
    town.coop.do(who(handle), *[call(digest) for call in calls], attach)
    return stored["commitment"]


def test_each_office_reads_only_its_screens(town):
    books = {"treasurer", *READ_ALL}
    for method in ("staff_getDashboard", "staff_getChecklists", "staff_listEntries", "staff_getExposures"):
        assert list_readers(town, method) == books, method
    assert list_readers(town, "staff_getReport", report="trial-balance") == books
    assert list_readers(town, "staff_listBankAccounts") == {"custodian", *books}
    assert list_readers(town, "staff_getSystem") == READ_ALL
    assert list_readers(town, "staff_listOverrides", **YEAR) == {"supervisor"}
    assert list_readers(town, "staff_listAccess", day="2026-01-01") == {"supervisor"}
    assert "tumaini" not in list_readers(town, "staff_listFindings")
    assert read(town, "treasurer", "staff_getDashboard", asset=9) == "report.refused"


def test_the_dashboard_walks_no_members(town, monkeypatch):
    save(town.coop, "tumaini", "subira")
    scanned, scan = [], StateView.scan
    monkeypatch.setattr(
        StateView,
        "scan",
        lambda self, prefix, *more, **named: scanned.append(prefix) or scan(self, prefix, *more, **named),
    )
    dashboard = read(town, "manager", "staff_getDashboard")
    assert (dashboard["members"], dashboard["months"][-1]["savings"]) == (19, str(5 * town.coop.share))
    assert scanned and not {MEMBERS.prefix, ACCOUNT.prefix, ACCOUNTS.prefix} & set(scanned)


def test_every_report_of_the_command_is_shown_without_addresses_and_exported_with_names(town):
    assert {*get_args(reports.ReportName)} == {*REPORTS, "entries"}
    save(town.coop, "tumaini")
    post_entry(town.coop, 5020, 2110, 60_000)
    for name in REPORTS.keys() - {"plan"}:
        params = {"member": 6} if name == "statement" else {}
        table = report(town, name, **params)
        texts = [cell for row in table["rows"] for cell in row if isinstance(cell, str)]
        assert not [text for text in texts if "coop1" in text], name
        assert len(workbook(town, name, **params)) == 1 + table["total"] + bool(table["foot"]), name
    assert report(town, "plan") == "report.refused"

    balances = report(town, "balances", sort="savings", isDescending=True, limit=2)
    assert balances["rows"][0][:3] == [6, "900000", "100000"] and balances["total"] == 19
    assert list_logged(town)[-1] == (at(town, "treasurer"), "staff_getReport", (1, 6))
    assert workbook(town, "balances", names=True)[6][:2] == [6, "Tumaini Wambiro"]
    assert list_logged(town)[-1] == (at(town, "treasurer"), "staff_exportReport", tuple(range(1, 20)))
    assert workbook(town, "balances")[6][:2] == [6, None]


def test_a_report_that_cannot_be_made_says_so(town, monkeypatch):
    assert report(town, "journal", fromDay="2026-03-01", toDay="2026-02-01") == "report.refused"
    assert report(town, "statement", member=9_999) == "report.refused"
    for params in ({"member": 6}, {"accountClass": 1010}, {"closedYear": 2026}):
        assert report(town, "journal", **params) == "rpc.bad_params"
    assert report(town, "statement") == report(town, "entries") == "rpc.bad_params"
    assert report(town, "journal", limit=reports.REPORT_PAGE_ROWS_MAX + 1) == "rpc.bad_params"
    moves = report(town, "journal")["total"]
    assert moves < reports.REPORT_MOVES_MAX
    monkeypatch.setattr(reports, "REPORT_MOVES_MAX", moves - 1)
    assert report(town, "journal", **YEAR) == "report.refused"
    monkeypatch.setattr(reports, "REPORT_MOVES_MAX", moves)
    assert report(town, "journal", **YEAR)["total"] == moves


def test_each_line_of_a_trial_balance_agrees_with_its_entries_across_a_closing(town):
    coop = town.coop
    post_entry(coop, 1010, 4090, 90_000)
    go_to(coop, 2027, 1, CLOSING_DAYS)
    post_entry(coop, 5020, 2110, 60_000, year=2026)
    post_entry(coop, 5020, 1010, 7_000)
    checklists = read(town, "treasurer", "staff_getChecklists")
    assert format_day(checklists["month"]["lastDay"]) == "2026-12-31"
    assert checklists["year"]["missing"] == [{"kind": "statements", "values": {"n": "1"}}]
    assert read(town, "treasurer", "staff_listEntries")["openYear"] == 2026
    coop.checked(who("director"), c("treasury.close_year", 1, 2026))
    assert read(town, "treasurer", "staff_listEntries")["openYear"] is None
    for days in (YEAR, {"fromDay": "2027-01-01", "toDay": "2027-12-31"}):
        lines = report(town, "trial-balance", **days)["rows"]
        for code, _, opening, *sums in lines:
            entries = report(town, "entries", accountClass=code, **days)
            assert (entries["rows"][0][-1], entries["foot"][-3:]) == (opening, sums), code
        assert {1010, 2110, 5020} <= {line[0] for line in lines}
    closed = {line[0]: line[-1] for line in report(town, "trial-balance", closedYear=2026)["rows"]}
    assert closed[5020] == "0"
    go_to(coop, 2027, 1, CLOSING_DAYS + 1)
    assert format_day(read(town, "treasurer", "staff_getChecklists")["month"]["lastDay"]) == "2027-01-31"


def test_only_the_newest_entries_are_listed_with_the_vouchers_of_the_co_op(town, monkeypatch):
    numbers = [post_entry(town.coop, 5020, 2110, amount) for amount in (100, 200)]
    assert numbers[-1] < accounting.ENTRIES_LISTED_MAX
    monkeypatch.setattr(accounting, "ENTRIES_LISTED_MAX", 1)
    listed = read(town, "treasurer", "staff_listEntries")
    assert [one["number"] for one in listed["entries"]] == numbers[-1:] and not listed["isComplete"]
    digests = [file_note(town, "treasurer", "Rent", topic=topic) for topic in ("", "finding")]
    assert read(town, "manager", "staff_getVouchers", digests=digests) == [
        {"digest": digests[0], "description": "Rent", "name": ""}
    ]
    too_many = digests[:1] * (accounting.VOUCHERS_MAX + 1)
    assert read(town, "manager", "staff_getVouchers", digests=too_many) == "rpc.bad_params"


def check_list(town, text, reference="wages"):
    content = base64.b64encode(text.encode()).decode()
    params = {
        "officer": at(town, "treasurer"),
        "name": "wages.csv",
        "content": content,
        "reference": reference,
    }
    answer = read(town, "treasurer", "staff_checkBatch", **params)
    while isinstance(answer, dict) and answer["batch"] is None:
        answer = read(town, "treasurer", "staff_checkBatch", ticket=answer["ticket"], **params)
    return answer["batch"] if isinstance(answer, dict) else answer


def test_a_payment_list_names_its_bad_rows_and_pays_nobody_twice(town, monkeypatch):
    bad = check_list(town, "Name,Member no.,Amount\nTumaini,6,10\nB,99,10\nC,x,10\n,11,10\nE,5,-1\n")
    assert [one["row"] for one in bad["problems"]] == [3, 4, 5, 6] and bad["next"] == []
    rows, payer = "member no,amount\n6,10\n6,10\n5,20\n", who("treasurer")
    assert [one["row"] for one in check_list(town, rows)["next"]] == [2, 3, 4]
    town.coop.do(payer, c("assets.pay_list", payer, 1, ((who("tumaini").address, 1_000),), b"wages", 0))
    rest = check_list(town, rows)
    assert ([one["row"] for one in rest["next"]], rest["paidAmount"], rest["leftAmount"]) == (
        [3, 4],
        "1000",
        "3000",
    )
    other = check_list(town, "member no,amount\n5,20\n")
    assert (other["others"], other["next"]) == (1, [])
    assert check_list(town, rows, "bonus")["left"] == 3
    assert check_list(town, "member no,amount\n") == check_list(town, "a,b\n1,2\n") == "list.unreadable"
    assert check_list(town, "x" * (accounting.BATCH_FILE_BYTES_MAX + 3)) == "rpc.bad_params"
    assert payment_lists.BATCH_ROWS_MAX == 10_000
    monkeypatch.setattr(payment_lists, "BATCH_ROWS_MAX", 2)
    assert check_list(town, rows, "other") == "list.unreadable"
    params = {"name": "a.csv", "content": "", "reference": "wages"}
    assert read(town, "treasurer2", "staff_checkBatch", officer=at(town, "treasurer"), **params) == NOT_YOURS


def test_an_auditor_gets_only_the_reports_and_days_of_the_engagement(town):
    assert report(town, "trial-balance", AUDITOR, **YEAR) == NOT_YOURS
    last = town.coop.today - 1
    engagement, days = engage(town.coop, 1 | 2, last), {"fromDay": "2026-01-01", "toDay": format_day(last)}
    assert report(town, "trial-balance", AUDITOR, **days)["total"] > 0
    assert report(town, "balance-sheet", AUDITOR, toDay=days["toDay"])["total"] > 0
    assert report(town, "entries", AUDITOR, accountClass=1110, **days) == OUTSIDE
    assert report(town, "journal", AUDITOR, **days) == OUTSIDE
    assert report(town, "trial-balance", AUDITOR, **YEAR) == report(town, "trial-balance", AUDITOR) == OUTSIDE
    assert read(town, AUDITOR, "staff_listEntries") == OUTSIDE
    assert read(town, AUDITOR, "staff_exportReport", report="tax", names=True, **days) == OUTSIDE
    assert (
        read(town, AUDITOR, "staff_getMember", member=6)
        == read(town, AUDITOR, "staff_listArrears")
        == OUTSIDE
    )
    assert read(town, AUDITOR, "member_getPeriod", member=6, **days) == OUTSIDE
    assert read(town, AUDITOR, "staff_getDashboard") == NOT_YOURS
    report(town, "entries", AUDITOR, accountClass=3010, **days)
    today = format_day(town.coop.today)
    own, newest = read(town, "supervisor", "staff_listAccess", day=today, member=6)["items"]
    assert (own["reader"], own["members"]) == (at(town, "supervisor"), [6])
    assert (newest["reader"], newest["engagement"], newest["count"]) == (at(town, AUDITOR), engagement, 19)
    assert (
        read(town, "supervisor", "staff_listAccess", day=today, limit=LOG_PAGE_ROWS_MAX + 1)
        == "rpc.bad_params"
    )


def test_an_auditor_gets_a_members_statement_only_for_the_days_of_the_engagement(town):
    engage(town.coop)
    statement = {"member": 6, "toDay": format_day(town.coop.today)}
    assert isinstance(read(town, AUDITOR, "member_getPeriod", fromDay="2026-01-01", **statement), dict)
    assert read(town, AUDITOR, "member_getPeriod", fromDay="2025-12-31", **statement) == OUTSIDE


def test_the_text_of_a_finding_is_for_its_readers_and_not_for_the_board(town):
    coop, auditor = town.coop, who(AUDITOR)
    assert coop.send(auditor, c("directory.attach", None, EntryKind.NOTE, bytes(32))).code == Code.ROLE
    engagement = engage(coop)
    about_member = c("directory.attach", who("tumaini"), EntryKind.NOTE, bytes(32))
    assert coop.send(auditor, about_member).code == Code.ROLE

    def raise_(digest):
        return c("audit.raise", auditor, engagement, 2, "treasurer", 0, digest)

    digest = file_note(town, AUDITOR, "No voucher.", raise_)
    coop.do(auditor, raise_(bytes.fromhex(file_note(town, "teller", "Private.", topic="")[2:])))
    texts = {
        handle: [one["text"] for one in read(town, handle, "staff_listFindings")]
        for handle in (AUDITOR, "supervisor", "treasurer", "director", "teller")
    }
    readers = {handle: [None, "No voucher."] for handle in (AUDITOR, "supervisor", "treasurer")}
    assert texts == {**readers, "director": [None, None], "teller": []}
    assert read(town, "director", "directory_getDocument", commitment=digest) == NOT_YOURS


def test_an_item_of_the_approvals_queue_does_not_show_the_finding_that_it_names(town):
    coop, engagement = town.coop, engage(town.coop)

    def show(handle, item):
        return read(
            town, handle, "staff_getApproval", officer=town.address(PEOPLE[handle].key_name), item=item
        )

    def raise_(digest):
        return c("audit.raise", who(AUDITOR), engagement, 2, "treasurer", 0, digest)

    notes = file_note(town, AUDITOR, "No voucher.", raise_), file_note(town, "treasurer", "Rent.", topic="")
    for note, texts in zip(notes, ([], ["Rent."]), strict=True):
        digest = bytes.fromhex(note[2:])
        request, _ = coop.file(who("registrar"), [], c("members.report_death", 8 + len(texts), digest))
        assert [one["text"] for one in show("registrar", str(request))["documents"]] == texts
        entry = c("treasury.book", 1, (5020, 0, None), (2110, 0, None), 100_00, digest, 0)
        journal = show("director", f"journal-{coop.do(who('treasurer'), entry)}")
        assert journal["found"]["purpose"] == next(iter(texts), None)


def test_the_general_ledger_describes_payments_and_never_quotes_a_finding(town):
    def pay(digest):
        return c("treasury.request", 1, who("tumaini"), 250_00, digest)

    def book(digest):
        return c("treasury.book", 1, (5020, 0, None), (2110, 0, None), 100_00, digest, 0)

    file_note(town, "treasurer", "Cleaning", pay, topic="")
    file_note(town, "treasurer", "No voucher.", book)
    town.coop.do(who("treasurer2"), c("treasury.approve", 1))
    town.coop.do(who("treasurer2"), c("treasury.approve_booking", 1))
    _, payment, entry = report(town, "entries", accountClass=5020, **YEAR)["rows"]
    assert payment[1].endswith(": Cleaning") and entry[1] == "journal entry no. 1"


def test_a_sample_is_drawn_from_its_secret_within_the_engagement(town):
    coop, auditor, secret = town.coop, who(AUDITOR), bytes(range(32))
    engagement, day = engage(coop, 2), datetime.date(2026, 3, 1).isoformat()

    def record_and_draw(secret, of):
        kind = sampling.Draw(engagement, of, 4, False, day).write()
        coop.do(auditor, c("docs.register", auditor, sampling.compute_commitment(secret), kind, 0))
        return read(town, AUDITOR, "staff_drawSample", engagement=engagement, secret="0x" + secret.hex())

    assert record_and_draw(secret, "shares") == "report.refused"  # No block has followed yet.
    assert record_and_draw(secret[::-1], "loans") == OUTSIDE
    sample = read(town, AUDITOR, "staff_drawSample", engagement=engagement, secret="0x" + secret.hex())[
        "sample"
    ]
    block = read(town, AUDITOR, "audit_listSeeds", engagement=engagement)[0]["nextBlock"]
    expected = sampling.sample_by_number(
        sampling.compute_seed(secret, bytes.fromhex(block[2:])), range(1, 20), 4
    )
    assert [one["member"] for one in sample["rows"]] == expected and sample["population"] == 19
    assert list_logged(town)[-1] == (at(town, AUDITOR), "staff_drawSample", tuple(expected))


def test_long_reports_wait_in_turn_and_never_hold_up_the_indicators(gateway):
    worker, is_released, runs = gateway.service.report_worker, threading.Event(), []

    def work():
        runs.append(is_released.wait())
        return len(runs)

    async def ask():
        assert [await worker.make_report(n, work, 0) for n in range(REPORTS_KEPT_MAX)] == [
            None
        ] * REPORTS_KEPT_MAX
        with pytest.raises(RpcFailure, match=r"report\.busy"):
            await worker.make_report("another", work, 0)
        assert (await worker.look()).watches
        is_released.set()
        return [await worker.make_report(key, work, 600) for key in (0, 0, "another")]

    try:
        assert asyncio.run(ask()) == [1, 1, REPORTS_KEPT_MAX + 1]
    finally:
        is_released.set()


def test_naming_a_note_in_the_approvals_queue_shows_it_only_to_those_who_may_read_it(town):
    coop, custodian = town.coop, who("custodian")
    coop.join(custodian)

    def show(handle, item):
        return read(town, handle, "staff_getApproval", officer=at(town, handle), item=item)

    for author, texts in (("teller", []), ("custodian", ["Private."])):
        digest = bytes.fromhex(file_note(town, author, "Private.", topic="")[2:])
        number = coop.do(custodian, c("treasury.request", 1, who("rehema"), 100_00, digest))
        own = show("custodian", f"payment-{number}")
        assert [one["text"] for one in own["documents"]] == texts
        assert own["found"]["purpose"] == next(iter(texts), None)
        assert show("treasurer", f"payment-{number}")["found"]["purpose"] == "Private."
        assert show("custodian", f"payment-{number}")["found"]["purpose"] == next(iter(texts), None)


def test_findings_are_read_with_coop_and_in_the_back_office_wherever_they_were_written(town):
    auditor, engagement = who(AUDITOR), engage(town.coop)

    def show(handle, finding):
        return town.json(PEOPLE[handle].key_name, f"audit show {finding}")["words"]

    def list_texts(handle):
        return [(one["text"], one["answer"]) for one in read(town, handle, "staff_listFindings")]

    file_note(
        town,
        AUDITOR,
        "No voucher.",
        lambda text: c("audit.raise", auditor, engagement, 2, "treasurer", 0, text),
    )
    assert show("treasurer", 1)["text"] == show("supervisor", 1)["text"] == "No voucher."
    assert show("director", 1)["text"] is None
    town.ok(PEOPLE["treasurer"].key_name, "--yes audit answer 1 'It is filed now.'")
    town.ok(PEOPLE["tumaini"].key_name, "--yes audit raise 'My balance is wrong.'")
    assert list_texts(AUDITOR) == [("My balance is wrong.", None), ("No voucher.", "It is filed now.")]
    assert list_texts("director") == [(None, None)] * 2
    file_note(town, "treasurer", "Corrected.", lambda text: c("audit.answer", who("treasurer"), 2, text))
    assert show("tumaini", 2) == {"text": "My balance is wrong.", "answer": "Corrected."}
    kept = [file.read_bytes() for file in (town.gateway.service.home / "findings").glob("*/*")]
    assert kept and not any(b"balance" in one for one in kept)


def test_public_books_do_not_open_the_text_of_a_finding(town, monkeypatch):
    auditor, engagement = who(AUDITOR), engage(town.coop)
    file_note(
        town,
        AUDITOR,
        "No voucher.",
        lambda text: c("audit.raise", auditor, engagement, 2, "treasurer", 0, text),
    )
    monkeypatch.setattr(callers, "_are_books_public", lambda call: True)
    params = {"address": at(town, AUDITOR), "finding": 1}
    assert len(read(town, AUDITOR, "audit_getFinding", **params)["notes"]) == 1
    assert read(town, "subira", "audit_getFinding", **params)["notes"] == []
    assert ask(town.gateway, "audit_getFinding", **params)["notes"] == []


def test_reading_the_directory_with_the_token_is_logged_and_the_member_sees_it(town):
    def call(method, **params):
        body = {"jsonrpc": "2.0", "method": method, "params": params, "id": 1}
        return town.gateway.post(body, headers={"authorization": "Bearer token"})["result"]

    call("directory_getStatus")
    call("members_member", member=6)
    assert list_logged(town) == []
    for _ in range(2):
        call("directory_getRecord", member=6)
    call("directory_search", text="tum")
    call("directory_getNames", members=[5], accounts=[at(town, "rehema")])
    call("staff_getMember", member=7)
    call("notify_listContacts")
    assert [entry[1:] for entry in list_logged(town)] == [
        ("directory_getRecord", (6,)),
        ("directory_search", ()),
        ("directory_getNames", (5, 7)),
        ("staff_getMember", (7,)),
        ("notify_listContacts", tuple(range(1, 20))),
    ]
    assert "a program with the gateway token" in town.ok(PEOPLE["tumaini"].key_name, "audit access-log")
    entries = read(town, "supervisor", "staff_listAccess", day=format_day(town.coop.today))["items"]
    assert [one["isToken"] for one in entries] == [False] + [True] * 5
