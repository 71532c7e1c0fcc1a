"""Overdue interest that books on a cash basis did not show is owed on the chain once it is claimed."""

from dataclasses import replace

from node.backoffice.accounting.invariants import find_money_faults
from node.backoffice.importer.parsing.reader import read_books
from node.store.integrity import check_store
from tests.node.backoffice.importer.generated_records import GIVEN
from tests.node.backoffice.importer.imported_coop import local_chain
from tests.node.backoffice.importer.parsing.folders import Folder

MEMBERS = "Member No,Name,Joined,Shares\nM1,Ada Karimbu,2019-03-14,10\nM2,Bo Talusi,2020-06-19,5\n"
LOANS = """
Loan No,Member No,Loan Amount,Date Granted,Term,Interest Rate,Interest Method,Balance
L1,M1,1200,2026-07-15,12,24,Flat,1100
L2,M2,1200,2025-10-15,12,24,Flat,200
"""
LEDGER = "Account name,Dr,Cr\nCash in hand,6200,\nLoans to members,1300,\nShare capital,,7500\n"


def test_claimed_interest_is_loaded_also_for_a_loan_past_maturity(tmp_path):
    (files := tmp_path / "books").mkdir()
    folder = Folder(files)
    folder.given = replace(GIVEN, funds=())
    folder.read(members=MEMBERS, loans=LOANS, ledger=LEDGER)
    folder.answer("claim")
    with local_chain(tmp_path, folder.given, days_after=0) as chain:
        chain.move_in(files, read_books(files, folder.given).books)
        schedules = [chain.call("loan_getSchedule", loan=loan.number)["rows"] for loan in chain.book.loans]
        assert check_store(chain.store, find_money_faults, books=True).is_sound
    assert [sum(int(row["interest"]) for row in rows) for rows in schedules] == [11 * 2400, 2 * 2400]
