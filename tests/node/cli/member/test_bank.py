"""`coop bank` in a founded co-op: the worked example, and each entry posted exactly once."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from node.backoffice.accounting.checklist import list_missing
from node.backoffice.accounting.month_end import check_month
from node.backoffice.bank import payers, suggestions
from node.backoffice.bank.assignments import TARGETS_MAX
from node.backoffice.bank.list_files import ListFiles
from node.backoffice.bank.payer_notes import FIELD_CHARS_MAX, PayerNote
from node.backoffice.bank.suggestions import SUGGESTIONS_MAX
from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.search import SearchIndex
from node.backoffice.risk.day_balances import Books
from node.backoffice.risk.tables import tabulate_indicators
from node.cli.member import bank_output
from node.cli.member.bank_output import TEXT_CHARS_MAX
from node.client import Failure, bank
from node.common.i18n.message import Translator
from node.daemon.jobs.bank_posting import HELP_SECONDS, PartSchedule
from node.gateway import statement_uploads
from node.gateway.methods.staff import bank_items, bank_statements
from node.gateway.request_resources import Work
from protocol.addresses import format_address
from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.lists import PART_ROWS
from protocol.contracts.bank.records import Rule, get_linked
from protocol.contracts.bank.references import format_reference
from protocol.vm.view import View
from tests.node.cli.member.bank_town import (  # noqa: F401
    CASE,
    CLERK,
    CLERK2,
    MONTH,
    TREASURER,
    TREASURER2,
    bank_cash,
    bank_coop,
    cents,
    day_of,
    go_to,
    member,
    name_of,
    total,
    town,
)
from tests.protocol.contracts.bank.paying_out import add_destination, money, request, send_batch, states
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import person

# ruff: noqa: F811

FIRST, SECOND = MONTH / "march-01-15.xml", MONTH / "march-10-31.sta"
M11, M12, M13 = (format_reference("M", number) for number in (11, 12, 13))


def write_table(name, *entries, opening="20000.00"):
    """Write a bank's CSV file of entries: day of March, amount, text."""
    balance, lines = cents(opening), ["Date,Description,Amount,Balance"]
    for day, amount, text in entries:
        balance += cents(amount)
        lines.append(f"2027-03-{day:02},{text},{amount},{balance // 100}.{balance % 100:02}")
    Path(name).write_text("\n".join(lines))
    return name


def post(town, *files, by=CLERK, options=""):
    """Import files and have a treasurer approve them; returns what the approver is told."""
    named = " ".join(map(str, files))
    filed = town.json(by, f"--yes bank import main {named} {options}")
    assert filed["status"] == "pending"
    return town.json(TREASURER, f"--yes bank approve {filed['batch']} {named} {options}")


def assign(town, item, targets):
    town.ok(CLERK, f"--yes bank assign {item} {targets}")
    (waiting,) = town.json(TREASURER, "approvals list --mine")
    town.ok(TREASURER, f"--yes approvals approve {waiting['item']}")


def free(town, number):
    return town.coop.ask("assets", "balance", member(number).address, 1).posted


def open_items(town):
    return town.json(CLERK, "bank open")["items"]


def refusal(town, name, line):
    code, text = town.run(name, f"--yes {line}")
    assert code not in (0, 5), text
    return " ".join(text.split())


@pytest.fixture
def april(town):
    go_to(town.coop, "2027-04-01")
    return town


# --- the worked example


def _check_reconciliation(found, expected):
    assert found["day"] == day_of(expected["day"])
    for name in ("bank", "books", "difference"):
        assert int(found[name]) == cents(expected[name]), name
    assert int(found["payouts"]) == cents(expected["payouts_under_way"])
    names = {"in_transit": "inTransit", "owed_by_members": "owedByMembers"}
    for name in ("in_transit", "unidentified", "unexplained", "owed_by_members"):
        assert int(found[names.get(name, name)]["amount"]) == cents(expected[name]), name


def _take_step(town, step):
    expected = step.get("expect", {})
    match step["do"]:
        case "the teller banks cash":
            bank_cash(town.coop, cents(step["amount"]))
        case "import and approve":
            posted = post(town, MONTH / step["file"])
            assert (posted["new"], posted["known"]) == (expected["new"], expected["known"])
            _check_reconciliation(posted["reconciliation"], expected["reconciliation"])
        case "assign and approve":
            day, amount = step["entry"].split()
            (item,) = [
                one
                for one in open_items(town)
                if (one["day"], int(one["amount"])) == (day_of(day), cents(amount))
            ]
            if step["to"].startswith("RF"):
                assert item["suggestions"][0]["target"] == step["to"]
            assign(town, item["item"], step["to"])
        case "withdraw":
            number = request(town.coop, member(step["member"]), cents(step["amount"]))
            assert format_reference("P", number) == step["payout"]
        case "make, approve and write the pay-out batch":
            number = send_batch(town.coop, *range(1, expected["count"] + 1))
            assert format_reference("B", number) == step["batch"]
            assert town.coop.ask("bank", "payout_batch", number).total == cents(expected["sum"])
        case "another clerk imports both files at another node":
            found = town.json(CLERK2, f"--yes bank import main {SECOND} {FIRST}")
            assert (found["new"], found["isNeeded"]) == (expected["new"], False)
        case other:
            raise AssertionError(other)


def check_end(coop, end):
    for number, balance in end["free"].items():
        assert money(coop, member(number)) == (cents(balance), cents(end["on_hold"].get(number, "0"))), number
    for number, balance in end["savings"].items():
        assert coop.ask("savings", "account", int(number)).balance == cents(balance)
    for number, held in end["shares"].items():
        (holding,) = coop.ask("shares", "holdings", int(number), None)
        assert (holding.count, holding.instalment) == (held["count"], cents(held["instalment"]))
    for number, loan in end["loans"].items():
        state = coop.ask("lending", "state", int(number))
        paid = [state.interest_paid, state.penalty_paid]
        expected = [cents(loan[name]) for name in ("principal", "interest_paid", "penalties_paid")]
        assert ([state.principal_out, *paid], state.days_late) == (expected, loan["days_late"])
    assert states(coop, *map(int, end["payouts"])) == list(end["payouts"].values())
    assert {one: total(coop, int(one)) for one in end["classes"]} == {
        one: cents(balance) for one, balance in end["classes"].items()
    }


def test_the_worked_example_ends_with_every_figure_of_its_case(town):
    coop = town.coop
    coop.bookkeeper, coop.treasurers = person(CLERK), [person(TREASURER)]
    assert [add_destination(coop, member(number)).code for number in (12, 14)] == [0, 0]
    for step in CASE["steps"]:
        go_to(coop, step["day"])
        _take_step(town, step)
    check_end(coop, CASE["end"])
    shown = town.ok(name_of(15), "bank status")
    assert "reconciled up to 2027-03-31" in shown and "22,107.81" in shown and "Verified" in shown


def test_no_payer_reaches_the_chain_or_a_file_and_staff_still_see_who_paid(april):
    post(april, FIRST, SECOND)
    parties = {(one["party"], one["text"]) for one in open_items(april)}
    assert any(party == "UNKNOWN PAYER" and "thanks" in text for party, text in parties)
    stored = b"".join(path.read_bytes() for path in april.folder.rglob("*") if path.is_file()).upper()
    assert b"MAIN" in stored
    for secret in (b"UNKNOWN PAYER", b"THIRTEEN", b"EXAMPLE TELECOM", b"DE12000000000000001014"):
        assert secret not in stored
    assert "rpc.not_yours" in refusal(april, name_of(12), "bank open")
    assert "rpc.not_yours" in refusal(april, "till", f"bank import main {FIRST}")


# --- exactly once


def test_overlapping_files_give_one_root_in_any_order(april):
    roots = {
        april.json(CLERK, f"bank import main {files} --dry-run")["root"]
        for files in (f"{FIRST} {SECOND}", f"{SECOND} {FIRST}", f"{SECOND} {FIRST} {SECOND}")
    }
    assert len(roots) == 1
    assert post(april, SECOND, FIRST)["new"] == len(CASE["entries"])
    older = april.json(CLERK2, f"--yes bank import main {FIRST}")
    assert (older["new"], older["leftOut"], older["isNeeded"]) == (0, 1, False)
    assert total(april.coop, 1010) == 22_107_81


def test_two_equal_payments_are_both_credited_and_a_third_is_told_apart(april):
    paid = [(2, "30.00", M11), (2, "30.00", M11)]
    post(april, write_table("noon.csv", *paid))
    evening = post(april, write_table("evening.csv", (2, "30.00", M13), *paid))
    assert (evening["new"], evening["known"], free(april, 13)) == (1, 2, 30_00)
    assert total(april.coop, 1010) == 20_090_00 and total(april.coop, 2180) == 0


def test_a_new_entry_that_cannot_be_told_from_a_known_one_waits_in_suspense(april):
    post(april, write_table("bare.csv", (2, "30.00", "transfer")))
    later = post(april, write_table("full.csv", (2, "30.00", M12), (2, "30.00", M13)))
    assert [line["rule"] for line in later["lines"]] == ["undecided"]
    assert (free(april, 12), free(april, 13), total(april.coop, 2180)) == (300_00, 0, 60_00)


def test_a_missing_day_is_a_gap_that_both_officers_must_accept(april):
    post(april, write_table("first.csv", (2, "10.00", M13)))
    write_table("late.csv", (9, "5.00", M13), opening="20050.00")
    said = refusal(april, CLERK, "bank import main late.csv")
    assert "bank.gap" in said and "40.00" in said and "2027-03-03" in said
    assert "bank.gap" in refusal(april, CLERK, "bank import main late.csv --accept-difference 41")
    batch = april.json(CLERK, "--yes bank import main late.csv --accept-difference 40")["batch"]
    assert "bank.gap" in refusal(april, TREASURER, f"bank approve {batch} late.csv")
    posted = april.json(TREASURER, f"--yes bank approve {batch} late.csv --accept-difference 40")
    assert posted["reconciliation"]["difference"] == "4000"


def test_a_batch_needs_another_officer_with_an_agreeing_copy(april):
    forged, real = write_table("forged.csv", (2, "10.00", M12)), write_table("real.csv", (2, "10.00", M13))
    batch = april.json(CLERK, f"--yes bank import main {forged}")["batch"]
    assert "statement.pending" in refusal(april, CLERK2, f"bank import main {real}")
    assert "controls." in refusal(april, CLERK, f"bank approve {batch} {forged}")
    assert "statement.needs_copy" in refusal(april, TREASURER, f"approvals approve {batch}")
    assert "another day, amount or target" in refusal(april, TREASURER, f"bank approve {batch} {real}")
    assert total(april.coop, 1010) == 20_000_00
    april.ok(CLERK, f"--yes bank reject {batch}")
    batch = april.json(CLERK2, f"--yes bank import main {real}")["batch"]
    longer = write_table("longer.csv", (2, "10.00", M13), (3, "7.00", M12))
    assert april.json(TREASURER, f"--yes bank approve {batch} {longer}")["leftOut"] == 1
    assert (free(april, 12), free(april, 13)) == (300_00, 10_00)


def test_the_approver_s_command_does_not_trust_the_gateway(april, monkeypatch):
    real = write_table("real.csv", (2, "10.00", M13))
    upload = bank.upload_file
    for entry, said in (((2, "99.00", M13), "your own computer"), ((2, "10.00", M12), "does not go where")):
        forged = Path(write_table("forged.csv", entry)).read_bytes()
        batch = april.json(CLERK, "--yes bank import main forged.csv")["batch"]
        with monkeypatch.context() as patch:
            patch.setattr(bank, "upload_file", lambda officer, data, forged=forged: upload(officer, forged))
            assert said in april.run(TREASURER, f"bank approve {batch} {real} --dry-run").text
        april.ok(CLERK, f"--yes bank reject {batch}")


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        ("DE02", "DE03", "not among the numbers"),
        ("EUR", "USD", "kept in EUR"),
        ("22107,81", "22107,82", "File 2"),
    ],
)
def test_a_file_of_another_account_or_with_a_problem_refuses_all(april, old, new, cause):
    Path("other.sta").write_text(SECOND.read_text().replace(old, new))
    assert cause in refusal(april, CLERK, f"bank import main {FIRST} other.sta")


def test_a_file_without_a_balance_needs_the_closing_balance(april):
    Path("plain.csv").write_text(f"Date,Description,Amount\n2027-02-27,old,5.00\n2027-03-02,{M13},10.00\n")
    assert "no balance" in refusal(april, CLERK, "bank import main plain.csv")
    posted = post(april, "plain.csv", options="--closing 20,010")
    assert (posted["new"], posted["leftOut"], free(april, 13)) == (1, 1, 10_00)


def _interrupt(town, monkeypatch):
    """Approve a batch of three parts, and stop after the first."""
    name = write_table("long.csv", *[(2, "1.00", M13)] * (2 * PART_ROWS + 1))
    batch, post_parts = town.json(CLERK, f"--yes bank import main {name}")["batch"], bank.post_parts

    def stop(done, rows):
        if done:
            raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr(bank, "post_parts", lambda officer, account, note: post_parts(officer, account, stop))
        assert town.run(TREASURER, f"--yes bank approve {batch} {name}").code != 0
    assert 0 < free(town, 13) <= PART_ROWS * 100
    return batch


def test_after_an_interruption_anybody_posts_the_rest(april, monkeypatch):
    batch = _interrupt(april, monkeypatch)
    assert "is posted" in april.ok(CLERK2, f"--yes bank approve {batch} long.csv")
    assert free(april, 13) == total(april.coop, 1010) - 20_000_00 == 201_00
    assert "statement.no_request" in refusal(april, CLERK2, f"bank approve {batch} long.csv")


def test_a_batch_whose_list_is_damaged_is_finished_by_a_new_import(april, monkeypatch):
    batch = _interrupt(april, monkeypatch)
    (path,) = april.folder.rglob("batch-*.list")
    path.write_bytes(path.read_bytes()[:500])
    assert "statement.no_list" in refusal(april, CLERK2, f"bank approve {batch}")
    assert post(april, "long.csv", by=CLERK2)["known"] > 0
    assert free(april, 13) == 201_00


def test_a_node_posts_a_batch_that_stands_still(april, monkeypatch):
    _interrupt(april, monkeypatch)
    schedule = PartSchedule(ListFiles(next(april.folder.rglob("batch-*.list")).parent))
    assert schedule.take_due(View(april.coop.state), 0) == []
    while calls := schedule.take_due(View(april.coop.state), HELP_SECONDS):
        assert schedule.take_due(View(april.coop.state), HELP_SECONDS) == []
        april.coop.do(person("node"), *calls)
    assert free(april, 13) == 201_00 and not schedule.batches


# --- open items


def test_an_item_is_split_and_a_wrong_part_is_corrected(april):
    post(april, write_table("one.csv", (2, "100.00", "from member 13")))
    (item,) = open_items(april)
    assert [(one["target"], one["reason"]) for one in item["suggestions"]] == [(M13, "number")]
    for targets, cause in (
        ("m99", "does not exist"),
        ("M12=101", "cannot exceed"),
        ("1010", "not a payment"),
    ):
        assert cause in refusal(april, CLERK, f"bank assign {item['item']} {targets}")
    assign(april, item["item"], f"M12=60 {M13}")
    assert (free(april, 12), free(april, 13), open_items(april)) == (360_00, 40_00, [])
    assign(april, item["item"], "4090=15 2180")
    assert (free(april, 13), total(april.coop, 4090), total(april.coop, 2180)) == (0, 15_00, 25_00)


def test_an_officer_alone_assigns_nothing(april):
    post(april, write_table("one.csv", (2, "100.00", "gift")))
    april.run(CLERK, f"--yes bank assign {open_items(april)[0]['item']} M13")
    (item,) = open_items(april)
    assert item["request"] and free(april, 13) == 0
    assert "controls." in refusal(april, CLERK, f"approvals approve {item['request']}")


def test_payers_are_found_by_phone_and_suggested_by_a_masked_one(town):
    town.ok(CLERK, "bank open")
    directory, view = town.gateway.service.directory, View(town.coop.state)
    known = payers.Payers(directory.open_files(view), directory.index)
    assert (known.list_by_phone("254711000013"), known.list_by_phone("2547****013")) == ([13], [])
    assert [dict(known.walk_by_masked_phone(one)) for one in ("2547****013", "0722***013")] == [
        {13: False},
        {},
    ]
    single = payers.Payers(directory.open_files(view), directory.index, is_bulk=False)
    assert (single.list_by_phone("254711000013"), single.list_by_phone("254722000013")) == ([13], [])


def test_a_payer_is_suggested_however_many_phone_numbers_end_alike(monkeypatch):
    index, people = SearchIndex(), {bytes([n]) * 20: n for n in range(1, 151)}
    for account, n in people.items():
        index.add(account, Details(f"Ada Name{n:03}"), Contacts((f"0711{n:03}013",)))
    files = SimpleNamespace(view=None, find_contacts=lambda one: Contacts((f"0711{people[one]:03}013",)))
    monkeypatch.setattr(payers, "find_by_account", lambda view, account: people[account])

    def list_first(name, text=""):
        note = PayerNote(b"", 1, name, "2547*****013", text)
        found = suggestions._walk_members(note, payers.Payers(files, index))
        return [(target.number, reason) for target, reason in found][:1]

    assert list_first("ADA NAME150") == [(150, "phone")]
    assert list_first("A Relative", "member 77") == [(77, "number")]
    assert list_first("A Relative") == [(1, "phone")]


def test_a_page_of_open_items_pays_only_for_its_rows_and_lets_others_work_between_them(april, monkeypatch):
    post(april, write_table("open.csv", *[(2, f"{n}.00", f"gift {n}") for n in range(1, 6)]))
    clerk, steps, suggest, turn = april.sign_in(CLERK), [], bank_items.suggest, Work.turn
    every = clerk.call("bank_listOpenItems", asset=1)["items"]
    monkeypatch.setattr(bank_items, "suggest", lambda *given: steps.append("suggest") or suggest(*given))
    monkeypatch.setattr(Work, "turn", lambda work: steps.append("turn") or turn(work))
    page = clerk.call("bank_listOpenItems", asset=1, offset=1, limit=2)
    assert (page["total"], page["items"]) == (5, every[1:3])
    assert steps.count("suggest") == 2 and "suggest turn suggest" in " ".join(steps)
    assert clerk.call("bank_listOpenItems", asset=1, item=every[4]["item"])["items"] == every[4:]


# --- limits


def test_long_lists_come_in_pages_and_long_texts_are_cut(april, monkeypatch):
    monkeypatch.setattr(bank_statements, "LINES_MAX", 2)
    monkeypatch.setattr(bank_items, "ITEMS_MAX", 2)
    monkeypatch.setattr(bank_output, "MATCHED_SHOWN_MAX", 1)
    numbers = " ".join(f"member {n}" for n in range(1, SUGGESTIONS_MAX + 2))
    texts = [M12, M13, "a" * TEXT_CHARS_MAX, "b" * (FIELD_CHARS_MAX + 1), numbers]
    name = write_table("long.csv", *[(2, f"{at}.00", text) for at, text in enumerate(texts, 1)])
    shown = april.ok(CLERK, f"bank import main {name} --dry-run")
    assert "--json lists: 1" in shown and texts[2] in shown and "b" * (TEXT_CHARS_MAX - 1) + "…" in shown
    assert len(post(april, name)["lines"]) == len(texts)
    items = open_items(april)
    assert (len(items[1]["text"]), len(items[2]["suggestions"])) == (FIELD_CHARS_MAX, SUGGESTIONS_MAX)
    for count, is_taken in ((TARGETS_MAX, True), (TARGETS_MAX + 1, False)):
        line = f"bank assign {items[0]['item']} {'M13=0.01 ' * count} --dry-run"
        assert (april.run(CLERK, line).code == 0) == is_taken


def test_uploads_are_limited_and_only_for_the_officer_who_sent_them(april, monkeypatch):
    clerk, data = april.sign_in(CLERK), FIRST.read_bytes()
    first = bank.upload_file(clerk, data)
    with pytest.raises(Failure, match="no longer has"):
        april.sign_in(CLERK2).call("bank_previewStatement", account=1, files=[first])
    monkeypatch.setattr(statement_uploads, "KEPT_BYTES_MAX", len(data) + 1)
    bank.upload_file(clerk, b"a")
    assert clerk.call("bank_previewStatement", account=1, files=[first])["preview"]["new"] == 7
    bank.upload_file(clerk, b"b")
    with pytest.raises(Failure, match="no longer has"):
        clerk.call("bank_previewStatement", account=1, files=[first])


# --- linking, members and reports


def test_the_board_links_an_account_from_a_file_and_changes_its_rules(town):
    def resolve(line):
        town.ok("d1", f"--yes approvals approve {town.file('d0', f'approvals request {line}')}")

    rule = "debit up to 1,000.00 to 5020: FEE, MONTHLY"
    given = f"--name Till --kind mpesa --numbers 600100 --start-day 2027-02-27 --rules '{rule}'"
    Path("till.toml").write_text(town.ok("d0", f"product new account {given}"))
    resolve("--file till.toml")
    resolve(f"--change 'account Till' --rules '{rule}; credit up to 5 to 4090: INTEREST'")
    terms = get_linked(View(town.coop.state), 2).terms
    assert (terms.numbers, terms.start_day, terms.custodian) == (
        (digest_number("600100"),),
        day_of("2027-02-27"),
        None,
    )
    assert terms.rules == (Rule("FEE, MONTHLY", False, 1_000_00, 5020), Rule("INTEREST", True, 5_00, 4090))
    holder = format_address(get_linked(View(town.coop.state), 2).holder, town.gateway.service.facts.hrp)
    assert town.sign_in(TREASURER).call("staff_getPeople", accounts=[holder])["items"][0]["name"] == "Till"
    assert "ACCOUNT FEE" in refusal(
        town, "d0", "product new account --name B --start-day 2027-02-27 --rules fee"
    )


def test_a_closed_account_takes_no_payments_and_needs_statements_until_it_is_empty(april):
    coop = april.coop
    assert add_destination(coop, member(12)).code == 0
    coop.wait(3 * DAY)
    closing = april.file("d0", "approvals request --change 'account main' --closed true")
    april.ok("d1", f"--yes approvals approve {closing}")
    assert april.json(name_of(12), "bank pay-in")["accounts"] == []
    with pytest.raises(AssertionError, match=r"bank\.channel"):
        request(coop, member(12), 10_00)
    go_to(coop, "2027-06-01")
    post(april, write_table("fee.csv", (30, "-1.00", "fee")))
    assert "Warning" in april.ok(name_of(12), "bank status")
    post(april, write_table("last.csv", (31, "-19999.00", "to the new bank"), opening="19999.00"))
    assert "Warning" not in april.ok(name_of(12), "bank status")


def test_indicators_and_checklists_show_the_reconciliation_and_count_cash_in_transit(april):
    def look():
        with april.chain.store.view() as state:
            books = Books(april.chain.store, state)
            missing = {one.kind for one in list_missing(books, 1, 2027)} & {"unreconciled", "unassigned"}
            left = dict(check_month(books, 1, ()).checks)["bank"]
        (tables,) = tabulate_indicators(
            april.chain.store, april.folder, "", Translator("en"), is_private=True
        )
        return missing, left, tables.value

    before = look()
    assert before[:2] == ({"unreconciled"}, 1) and before[2]["reconciliations"][0]["day"] is None
    bank_cash(april.coop, 3_000_00)
    liquidity = [[one for one in found[2]["indicators"] if one["name"] == "L1"] for found in (before, look())]
    assert liquidity[0] and liquidity[0] == liquidity[1]
    post(april, FIRST, SECOND)
    missing, left, value = look()
    assert (missing, left, value["reconciliations"][0]["bank"]) == (
        {"unreconciled", "unassigned"},
        1,
        "2210781",
    )


def test_cash_that_a_teller_has_banked_stays_cash_in_the_cash_flow_statement(april):
    before = april.coop.ask("treasury", "cash_flow", 1, 202704, 202704)
    bank_cash(april.coop, 3_000_00)
    assert total(april.coop, 1030) == 3_000_00
    assert april.coop.ask("treasury", "cash_flow", 1, 202704, 202704).assets == before.assets


def test_a_member_sees_their_own_references_and_a_warning_when_nothing_is_reconciled(town):
    assert [one["reference"] for one in town.json(name_of(11), "bank pay-in")["references"]] == [
        format_reference(*one) for one in (("M", 11), ("C", 11), ("L", 1))
    ]
    assert "RF42S0000001  savings account 1" in town.ok(name_of(12), "bank pay-in")
    go_to(town.coop, "2027-04-04")
    assert "Warning" not in town.ok(name_of(12), "bank status")
    go_to(town.coop, "2027-04-05")
    assert "Warning" in town.ok(name_of(12), "bank status")
