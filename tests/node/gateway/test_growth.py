"""What a call reads follows what it shows, and no bound on its work shortens its answer without saying so."""

import asyncio
import threading
from contextlib import AsyncExitStack

import pytest
import websockets

from node.backoffice.bank import payer_notes
from node.backoffice.bank.payer_notes import PayerNote, draft_notes
from node.backoffice.counter.journal import search_from_newest
from node.client.lists.checks import ENTRIES_SEARCHED_MAX
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from node.devtools.localnet.demo_genesis import demo_address
from node.gateway import server
from node.gateway.methods import claims, officers
from node.gateway.methods.staff import till
from node.gateway.report_worker import REPORTS_KEPT_MAX
from node.store import history
from node.store.store import Store
from protocol.contracts.bank.records import FILES_MAX
from protocol.vm.program import acted_by
from tests.node.busy_books import save
from tests.node.counter_scene import deposit
from tests.node.gateway.test_live import ask as ask_socket
from tests.node.gateway.test_live import live
from tests.node.gateway.test_office_permissions import at, read
from tests.node.gateway.test_read_permissions import ask, proof_of
from tests.node.gateway.test_staff_books import check_list, founded, report, town  # noqa: F401
from tests.node.gateway.test_teller import LETTER, as_officer, hall  # noqa: F401
from tests.node.staffed_office import who
from tests.protocol.calls import make_call
from tests.protocol.founded import DAY, c

# ruff: noqa: F811


@pytest.fixture
def journal_reads(monkeypatch):
    """The number of rows of each search in the journal of an account."""
    counts, real = [], history.find_journal

    def find_journal(*arguments):
        counts.append(len(rows := real(*arguments)))
        return rows

    monkeypatch.setattr(history, "find_journal", find_journal)
    return counts


def take_deposits(coop, count):
    for amount in range(1, count + 1):
        deposit(coop, "tumaini", amount)


def list_entries(town, **params):
    teller = at(town, "teller")
    return read(town, "teller", "staff_listTillEntries", officer=teller, teller=teller, **params)


def test_the_state_of_a_till_is_read_from_its_newest_entry_alone(town, journal_reads):
    def count_rows():
        journal_reads.clear()
        assert read(town, "treasurer", "staff_listEntries")["tills"]
        return sum(journal_reads)

    take_deposits(town.coop, 1)
    before = count_rows()
    take_deposits(town.coop, 12)
    assert count_rows() == before


def test_a_page_of_a_till_describes_only_its_own_entries(town, monkeypatch):
    take_deposits(town.coop, 7)
    shown, real = [], till.label_posting
    monkeypatch.setattr(till, "label_posting", lambda *given: shown.append(given) or real(*given))
    pages = [list_entries(town, skip=skip, limit=3) for skip in (0, 3, 6, 9)]
    assert [[int(one["amount"]) for one in page["items"]] for page in pages] == [
        [7, 6, 5],
        [4, 3, 2],
        [1],
        [],
    ]
    assert [(page["total"], page["leftOut"]) for page in pages] == [(7, 4), (7, 1), (7, 0), (7, 0)]
    assert len(shown) == 7 and len(list_entries(town)["items"]) == 7
    assert list_entries(town, limit=till.ENTRIES_MAX + 1) == "rpc.bad_params"


def test_a_recent_point_is_found_in_as_many_steps_behind_any_history():
    def search(newest, point):
        asked = []
        assert search_from_newest(newest, lambda number: asked.append(number) or number >= point) == point
        assert all(1 <= number <= newest for number in asked)
        return len(asked)

    assert all(search(newest, point) <= 9 for newest in range(30) for point in range(1, newest + 2))
    assert search(1_000, 1_000 - 20) == search(10**9, 10**9 - 20)


def test_transfers_are_paged_with_the_cash_of_their_day(town):
    coop, teller, tumaini = town.coop, who("teller"), who("tumaini")
    people = sorted((teller, tumaini), key=lambda one: one.address)

    def transfer(amount):
        payment = c("assets.transfer", tumaini, who("rehema"), 1, amount, None)
        numbering = c("teller.issue_receipt", teller, tumaini, 1)
        calls = acted_by(people.index(tumaini), payment), acted_by(people.index(teller), numbering)
        assert coop.run(coop.tx(*calls, actors=people, gas=100_000)).receipts[0].is_ok

    def describe(page):
        return [int(one["amount"]) for one in page["items"]], [
            one["debit"]["amount"] for one in page["transfers"]
        ]

    transfer(9)
    deposit(coop, "tumaini", 9)
    yesterday = town.coop.today
    coop.wait(DAY)
    transfer(1)
    deposit(coop, "tumaini", 2)
    transfer(3)
    pages = [list_entries(town, skip=skip, limit=1) for skip in range(3)]
    assert list(map(describe, pages)) == [([], ["3"]), ([2], []), ([], ["1"])] and pages[0]["total"] == 3
    assert describe(list_entries(town, day=format_day(yesterday))) == ([9], ["9"])
    assert read(town, "teller", "staff_getCounter", officer=at(town, "teller"))["till"]["receiptsToday"] == 3


def test_past_balances_search_the_journal_of_no_members_account(town, monkeypatch):
    save(town.coop, "tumaini")
    day, searched, real = format_day(town.coop.today), [], Store.journal
    then = report(town, "balances")["rows"]
    town.coop.wait(DAY)
    take_deposits(town.coop, 2)
    monkeypatch.setattr(Store, "journal", lambda *given: searched.append(given) or real(*given))
    assert report(town, "balances", toDay=day)["rows"] == then != report(town, "balances")["rows"]
    held = read(town, "supervisor", "audit_listHoldings", of="balances", day=day)["items"]
    assert [[one["member"], one["amount"]] for one in held] == [row[:2] for row in then if row[1] != "0"]
    assert not searched


def test_a_trial_balance_does_not_wait_behind_long_reports(town):
    worker, is_released = town.gateway.service.report_worker, threading.Event()

    async def fill_queue():
        for key in range(REPORTS_KEPT_MAX):
            assert await worker.make_report(key, is_released.wait, 0) is None

    try:
        asyncio.run(fill_queue())
        assert report(town, "balances") == "report.busy"
        assert report(town, "trial-balance")["total"] > 0
    finally:
        is_released.set()


def test_a_paid_list_is_recognised_behind_any_number_of_entries(town, journal_reads):
    payer, rows = who("treasurer"), "member no,amount\n6,10\n5,20\n"
    town.coop.do(payer, c("assets.pay_list", payer, 1, ((who("tumaini").address, 1_000),), b"wages", 0))
    tumaini, payments = who("tumaini"), ((payer.address, 1),) * (ENTRIES_SEARCHED_MAX // 2)
    for ref in (b"one", b"two"):
        sales = c("assets.pay_list", tumaini, 1, payments, ref, 0)
        assert town.coop.run(town.coop.tx(sales, actors=(tumaini,), gas=300_000)).receipts[0].is_ok
    assert (check_list(town, rows)["paid"], check_list(town, rows)["left"]) == (1, 1)
    journal_reads.clear()
    assert check_list(town, rows, "new")["left"] == 2 and not journal_reads


def test_the_details_of_unmatched_entries_are_kept_whole_or_refused(monkeypatch):
    monkeypatch.setattr(payer_notes, "ATTACHMENT_BYTES_MAX", 60)
    most, note = FILES_MAX - payer_notes.STATEMENT_FILES_MAX, PayerNote(bytes(16), 5, "Ada", "", "")
    assert len(draft_notes([note] * most).items) == most
    with pytest.raises(RpcFailure, match=r"statement\.refused"):
        draft_notes([note] * (most + 1))


def test_a_letter_is_offered_to_every_teller_or_refused(hall, monkeypatch):
    def prepare():
        return ask(hall, "claim_prepare", key="0x" + LETTER.public_key.hex())

    desks = [bytes([n]) * 20 for n in range(50)]
    monkeypatch.setattr(claims, "_list_officers", lambda view: desks)
    assert len(prepare()["officers"]) == 50
    monkeypatch.setattr(claims, "OFFICERS_MAX", 50)
    assert len(prepare()["officers"]) == 50
    desks.append(bytes([50]) * 20)
    assert prepare() == "claim.too_many_desks"


def test_a_teller_gets_all_cash_and_a_registrar_pages_of_applicants(hall, monkeypatch):
    monkeypatch.setattr(officers, "TASKS_MAX", 2)
    cash = make_call("assets.cash_out", demo_address("ada"), demo_address("till"), 1, 5, b"x")
    hall.chain.commit(*[hall.chain.act("ada", cash) for _ in range(3)])
    assert len(as_officer(hall, "till", "desk_getWork")["cash"]) == 3
    for number, following in ((1, None), (2, 2)):
        hall.chain.commit(
            hall.chain.act("ren", make_call("members.apply", 1, bytes([number]) * 20, bytes(32), None))
        )
        first = as_officer(hall, "ren", "desk_getWork")
        assert (len(first["applicants"]), first["applicantCount"], first["next"]) == (
            2,
            number + 1,
            following,
        )
    last = as_officer(hall, "ren", "desk_getWork", skip=2)
    assert ([one["member"] for one in last["applicants"]], last["next"]) == ([51], None)


def test_colleagues_at_one_address_keep_their_sockets_when_others_crowd_in(hall, monkeypatch):
    monkeypatch.setattr(server, "WEBSOCKETS_MAX", 3)

    async def use(host, port):
        async with AsyncExitStack() as stack:
            sockets = []
            for name in ("till", "desk", "ren"):
                sockets.append(await stack.enter_async_context(websockets.connect(f"ws://{host}/ws")))
                proof = proof_of(hall, name, host="127.0.0.1")
                assert await ask_socket(sockets[-1], "coop_signIn", proof=proof) is True
            elsewhere = {"X-Forwarded-For": "192.0.2.7"}
            with pytest.raises(websockets.InvalidStatus, match="503"):
                await websockets.connect(f"ws://{host}/ws", additional_headers=elsewhere)
            assert all(["height" in await ask_socket(one, "node_getStatus") for one in sockets])

    live(hall, use)
