"""Headings, totals, members and the choice among tables."""

import re
from datetime import date

import pytest

from node.backoffice.directory.details import PHONES_MAX
from node.backoffice.importer.source_data import OldDeposit, OldStanding, Particulars
from node.common.errors import OperationError
from node.common.spreadsheets.headings import HEAD_ROWS_MAX
from tests.node.backoffice.importer.parsing.folders import MEMBERS, found, is_open, write_xlsx

SWAHILI = """
Orodha ya wanachama
Namba,Jina,Tarehe,Hisa,Akiba
1,Ada Karimbu,14/03/2019,10,"5,000"
2,Bo Talusi,19/06/2020,5,"2,000"
3,Cy Oduvari,25/01/2021,1,300
,Jumla,,16,"7,300"
"""
FIELDS = ("member.number", "member.name", "member.joined", "shares.count", "savings.balance")


def test_a_table_in_an_unknown_language_asks_for_all_columns_and_its_last_row_at_once(folder):
    assert is_open(folder.read("members", m=SWAHILI)) == [
        *(f"column.meaning {one}2" for one in "ABCDE"),
        "row.total 6",
    ]
    reading = folder.answer(*FIELDS, "total")
    assert (is_open(reading), len(reading.members), reading.totals["savings"]) == ([], 3, 730000)
    assert reading.members[0].joined == date(2019, 3, 14)


def test_a_co_op_adds_its_own_words(folder):
    words = zip(FIELDS, ["Namba", "Jina", "Tarehe", "Hisa", "Akiba"], strict=True)
    lines = [
        "[headings]",
        *(f'{field} = ["{word}"]' for field, word in words),
        "[words]",
        'total = ["jumla"]',
    ]
    (folder.path / "headings.toml").write_text("\n".join(lines))
    assert is_open(folder.read("members", m=SWAHILI)) == []
    (folder.path / "headings.toml").write_text('[headings]\n"member.nmber" = ["Namba"]')
    with pytest.raises(OperationError, match=r"member\.nmber"):
        folder.read()


def test_unknown_text_is_listed_and_unknown_amounts_are_asked_for(folder):
    text = "Nr.;Name;Wohnort;Telefon;Guthaben\n7;Ada;Ulm;0731 123456;1.250,00\n8;Bo;Aue;0377 123456;3,10\n"
    reading = folder.read("members", m=text)
    assert found(reading.notes)[:2] == ["column.ignored C1", "column.ignored D1"]
    assert is_open(reading) == ["column.meaning A1", "column.meaning E1"]


def test_a_table_without_headings_asks_for_its_columns(folder):
    assert len(folder.read("members", m="1,Ada,5.50\n2,Bo,7\n").questions) == 3
    assert folder.answer("member.number", "member.name", "savings.balance").totals["savings"] == 1250


def test_the_meanings_of_a_column_are_offered_in_words(folder):
    question, *_ = folder.read("members", m="1,Ada,5.50\n2,Bo,7\n").questions
    offered = {choice.value: (choice.text, choice.text.render("zh")) for choice in question.choices}
    assert offered["member.joined"] == ("date joined", "入社日期")


def test_a_second_column_of_amounts_is_never_dropped(folder):
    assert is_open(folder.read("members", m="No,Name,Savings 2025,Savings 2026\n1,Ada,5,7\n")) == [
        "column.meaning D1"
    ]


def test_amounts_of_nobody_are_refused(folder):
    assert is_open(folder.read("members", m="Shares,Savings\n1,5\n")) == ["table.kind 1"]


def test_two_rows_of_headings_over_products(folder):
    folder.give(savings_products=("Regular Savings", "Holiday Savings"))
    reading = folder.read(
        "members", m="No,Name,Savings,,Total\n,,Regular,Holiday,\n1,Ada,5,7,12\n2,Bo,1,2,4\n"
    )
    assert reading.members[0].deposits == (
        OldDeposit("Holiday Savings", 700),
        OldDeposit("Regular Savings", 500),
    )
    assert is_open(reading) == ["sum.differs E4"]


def test_subtotals_repeated_headings_rules_and_signatures_are_no_data(folder):
    text = """
No,Name,Shares,Savings
-----,-----,-----,-----
1,Sumaya Total,1,10
2,Sum Yee,2,20
,Hill village total,3,30
No,Name,Shares,Savings
3,Total Kenya Ltd,4,40
,小计,4,40
,Grand Total,7,70
Prepared by: Ada,,Checked by: Bo
"""
    reading = folder.read("members", m=text)
    assert (is_open(reading), len(reading.members)) == ([], 3)
    assert found(reading.skipped) == ["total 5,8,9", "footer 2,6,10"]
    assert is_open(folder.read(m=text.replace("7,70", "7,71"))) == ["sum.differs D9"]


def test_two_tables_below_each_other(folder):
    balance = "\nTrial balance\nAccount,Debit,Credit\nCash,8900.50,\nShares,,1600\nSavings,,7300.50\n"
    reading = folder.read(books=MEMBERS + balance)
    assert ([table.kind for table in reading.tables], is_open(reading)) == (["members", "accounts"], [])


def test_the_headings_may_follow_as_long_a_title_as_in_any_other_table(folder):
    reading = folder.read("members", m="A title\n" * (HEAD_ROWS_MAX - 1) + MEMBERS)
    assert (is_open(reading), reading.totals["savings"]) == ([], 730_050)


@pytest.mark.parametrize("count", [25, 40])
def test_a_table_is_not_the_title_of_one_with_more_known_headings(folder, count):
    savings = "Name,Savings\n" + "".join(f"Member {'a' * n}x,1\n" for n in range(count))
    reading = folder.read(
        books=f"{savings}\nCode,Account,Debit,Credit\n1,Cash,{count},\n2,Savings,,{count}\n"
    )
    assert [table.kind for table in reading.tables] == ["savings", "accounts"]


def test_a_table_of_another_day_is_left_out_and_a_hidden_one_is_read(folder):
    def table(title, amount):
        return [[title], ["No", "Name", "Savings"], [1, "Ada", amount]]

    sheets = {
        "Oct": table("As at 31 October 2026", 5),
        "Nov": table("As at 30/11/2026, printed 2 Dec 2026", 7),
    }
    sheets = {"Cover": [["Our books"]], **sheets}
    write_xlsx(folder.path / "m.xlsx", sheets, lambda book: setattr(book["Nov"], "sheet_state", "hidden"))
    reading = folder.read("members")
    assert (reading.totals["savings"], found(reading.notes)[:2]) == (700, ["day.other", "sheet.hidden"])


def test_of_two_sheets_of_one_kind_one_counts(folder):
    head = ["No", "Name", "Savings"]
    write_xlsx(folder.path / "m.xlsx", {"Draft": [head, [1, "Ada", 5]], "Final": [head, [1, "Ada", 7]]})
    (question,) = folder.read("members").questions
    assert (question.id, question.shown) == ("sheet.which m.xlsx!Draft,Final", "C2 5 / 7")
    assert [choice.value for choice in question.choices] == ["Draft", "Final"]
    assert folder.answer("Final").totals["savings"] == 700


def test_the_registers_of_two_branches_can_both_count(folder):
    assert is_open(folder.read("members", hill=MEMBERS, lake=re.sub(r"M(\d)", r"L\1", MEMBERS))) == [
        "sheet.which"
    ]
    assert len(folder.answer("all").members) == 6


def test_a_file_for_each_product(folder):
    folder.give(savings_products=("Regular Savings", "Holiday Savings"))
    rows = "Member No,Balance\nM1,5\n"
    reading = folder.read("members", regular=rows, holiday=rows, members="Member No,Name\nM1,Ada\n")
    assert (is_open(reading), [one.product for one in reading.members[0].deposits]) == (
        [],
        ["Holiday Savings", "Regular Savings"],
    )


def test_a_product_that_the_co_op_has_not_is_asked_for(folder):
    folder.give(savings_products=("Regular", "Holiday"))
    assert is_open(folder.read("members", m=MEMBERS)) == ["product.which E1"]
    assert folder.answer("Holiday").members[0].deposits == (OldDeposit("Holiday", 500000),)


def test_term_deposits(folder):
    folder.give(savings_products=("Savings", "Fixed Deposit"))
    deposits = """
Member No,Product,Amount,Date opened,Maturity date,Interest rate,Accrued interest
M1,Fixed Deposit,"10,000",2026-06-15,2027-06-15,7.125%,327.95
"""
    reading = folder.read("members", m=MEMBERS, fixed=deposits)
    assert is_open(reading) == []
    assert reading.members[0].deposits[0] == (
        "Fixed Deposit",
        1_000_000,
        32795,
        date(2026, 6, 15),
        date(2027, 6, 15),
        71250,
    )


def test_part_of_a_share_is_never_cut_off(folder):
    assert is_open(folder.read("members", m="No,Name,Share capital\n1,Ada,250\n")) == ["shares.part C2"]
    member = folder.answer("instalment").members[0]
    assert (member.shares, member.share_instalment) == (2, 5000)
    assert is_open(folder.read(m="No,Name,Shares,Share capital\n1,Ada,3,200\n")) == ["shares.differ D2"]


def test_zeros_that_the_register_lost_come_back_from_another_file(folder):
    reading = folder.read(
        "members", m="Member No,Name,Status\n7.0,Ada,Dormant\n", s="Member No,Savings\n007,5\n"
    )
    assert (reading.members[0].number, reading.members[0].standing) == ("007", OldStanding.DORMANT)
    assert (is_open(reading), found(reading.notes)[0]) == ([], "number.zeros A2")


def test_a_standing_that_is_not_known_is_asked_for_once(folder):
    assert is_open(folder.read("members", m="No,Name,Status\n1,Ada,Amefariki\n2,Bo,Amefariki\n")) == [
        "member.standing C2"
    ]
    assert {one.standing for one in folder.answer("deceased").members} == {OldStanding.DECEASED}


def test_rows_are_matched_by_name_only_where_that_is_certain(folder):
    register = (
        "Member No,Name,Joined\n1,Ada Karimbu,2019-03-14\n2,Bo Talusi,2019-03-14\n3,Bo Talusi,2019-03-14\n"
    )
    savings = 'Name,Savings\n"KARIMBU, Ada",1\nBo Talusi,2\nAda Karimbo,4\nZed Unknown,8\n'
    assert is_open(folder.read("members", m=register, s=savings)) == [
        "member.unknown A5",
        "member.match A3",
        "member.match A4",
    ]
    assert [sum(one.balance for one in member.deposits) for member in folder.answer("3", "1").members] == [
        500,
        0,
        200,
    ]


def test_a_number_beside_the_name_of_another_member_is_asked_for(folder):
    folder.read(
        "members",
        m="Member No,Name\n1,Ada Karimbu\n2,Bo Talusi\n",
        s="Member No,Name,Savings\n1,Bo Talusi,5\n",
    )
    assert [choice.value for choice in folder.read().questions[0].choices] == ["1", "2"]


def test_a_column_that_counts_rows_is_no_member_number(folder):
    reading = folder.read(
        "members", m="Member No,Name\n1,Ada Karimbu\n2,Bo Talusi\n", s="No,Name,Savings\n1,Bo Talusi,5\n"
    )
    assert (is_open(reading), [len(one.deposits) for one in reading.members]) == ([], [0, 1])


def test_two_people_with_one_number_keep_their_own_rows_in_other_files(folder):
    folder.read("members", m="Member No,Name\nM-09,Ada\nM-09,Bo\n", s="Member No,Name,Savings\nM-09,Bo,5\n")
    assert [(one.number, len(one.deposits)) for one in folder.answer("two").members] == [
        ("M-09", 0),
        ("M-10", 1),
    ]


def test_the_person_of_a_founding_card_is_asked_for(folder):
    folder.give(cards=("ada", "till1"))
    balance = "Account,Debit,Credit\nCash,8900.50,\nShares,,1600\nSavings,,7300.50\n"
    questions = folder.read(m=MEMBERS, b=balance).questions
    assert [[choice.value for choice in one.choices] for one in questions] == [["M1", "none"], ["none"]]
    assert [one.card for one in folder.answer("M1", "M3").books.members] == ["ada", "", "till1"]


def test_a_register_stays_one_when_another_table_gives_its_savings(folder):
    assert is_open(folder.read("members", m=MEMBERS, s="Member,Balance\nM1,7\n")) == ["sheet.which"]
    reading = folder.answer("s.csv")
    assert (len(reading.members), reading.totals["savings"], reading.totals["shares"]) == (3, 700, 160000)


@pytest.mark.parametrize("heading", ["Opening balance", "Total", "Akiba"])
def test_amounts_far_down_under_any_heading_are_asked_for(folder, heading):
    rows = "".join(f"{n},Ada,-\n" for n in range(1, 300))
    assert is_open(folder.read("members", m=f"No,Name,{heading}\n{rows}300,Bo,5\n")) == ["column.meaning C1"]


def test_an_answer_that_does_not_fit_its_table_drops_no_amounts(folder):
    folder.read("members", m="No,Name,Akiba\n1,Ada,5\n")
    assert found(folder.answer("row.interest").problems) == ["column.meaning C1"]


def test_a_title_with_one_known_word_is_no_row_of_headings(folder):
    reading = folder.read("members", m="Member,Report\nNamba,Jina,Akiba\n1,Ada,10\n")
    assert is_open(reading) == ["column.meaning A2", "column.meaning B2", "column.meaning C2"]


def test_savings_are_a_credit(folder):
    reading = folder.read("members", m="ACCT,SHORT NAME,BALANCE\n1,ADA,100.00 CR\n2,BO,1.00 DR\n")
    assert (reading.totals["savings"], is_open(reading)) == (10000, ["balance.sign C3"])


@pytest.mark.parametrize("count", [PHONES_MAX, PHONES_MAX + 1])
def test_phone_numbers_that_are_not_kept_are_noted(folder, count):
    phones = [f"070000000{n}" for n in range(count)]
    reading = folder.read("members", m=f"Member No,Name,Phone,Savings\n1,Ada,{'/'.join(phones)},5\n")
    assert reading.members[0].particulars.phones == tuple(phones[:PHONES_MAX])
    assert ("cell.contact C2" in found(reading.notes)) == (count > PHONES_MAX)


def test_contact_details_are_read_for_the_directory_and_never_stop_an_import(folder):
    text = (
        "Member No,Name,Phone,Mobile,Email,Branch,Date of birth,Savings\n"
        "1,Ada,0700 000001 / 0711 000001,700000002.0,ada@mail.test,Lakeside,25/03/1984,5\n"
        "2,Bo,none,7.0E+08,bo at home,,04/03/1991,7\n"
    )
    reading = folder.read("members", m=text)
    assert is_open(reading) == [] and found(reading.notes)[:3] == [f"cell.contact {one}3" for one in "CDE"]
    phones = ("0700 000001", "0711 000001", "700000002")
    assert [one.particulars for one in reading.members] == [
        Particulars(phones, "ada@mail.test", "", "Lakeside", "1984-03-25"),
        Particulars(born="1991-03-04"),
    ]
