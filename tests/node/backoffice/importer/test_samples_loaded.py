"""The samples from their files to the chain: its books, its loans, and what outsiders can see."""

import json
from collections import Counter
from datetime import date, timedelta

import pytest

from node.backoffice.accounting.invariants import find_money_faults
from node.backoffice.importer.opening_balances import Note
from node.backoffice.importer.parsing.product_names import match_name
from node.backoffice.importer.parsing.reader import read_books
from node.gateway.methods.table import build_methods
from node.store.integrity import check_store
from protocol.builtins import REGISTRY
from protocol.contracts.assets.cash import cash_in, confirm_cash
from protocol.contracts.lending.repayments import repay
from tests.node.backoffice.importer.imported_coop import (
    SACCO,
    copy_sample,
    given_of,
    local_chain,
    read_expected,
)

READY = ("01-village-group", SACCO, "03-fineract-templates", "04-chinese-mutual", "08-quickbooks-balance")
ACCRUED = {1120: 4010, 1190: 5030}
"""What the chain reckons otherwise on the very day, and against which class: interest not due, allowances."""


def read_and_load(chain, tmp_path, sample):
    files = copy_sample(tmp_path / "books", sample)
    chain.move_in(files, read_books(files, given_of(sample)).books)


def day_of(number):
    return date(1970, 1, 1) + timedelta(number)


@pytest.mark.parametrize("sample", READY)
def test_the_trial_balance_of_the_chain_is_that_of_the_files(tmp_path, sample):
    expected, old = read_expected(sample), Counter()
    for account in {**expected, **expected.get("after", {})}["trial_balance"]["accounts"].values():
        old[account["class"]] += account["balance"]
    with local_chain(tmp_path, given_of(sample), days_after=0) as chain:
        read_and_load(chain, tmp_path, sample)
        totals = chain.call("ledger_totals", asset=1)["value"]
        new = Counter({row["class"]: int(row["debitsPosted"]) - int(row["creditsPosted"]) for row in totals})
        assert check_store(chain.store, find_money_faults, books=True).is_sound
        named = chain.call("treasury_accountNames", asset=1, **{"class": 5020})["value"]
    assert sample != SACCO or {"Salaries", "Office rent"} <= {row["name"] for row in named}
    assert any(row["class"] == 3990 for row in totals) and new[3990] == 0
    assert new[1120] >= old[1120]
    for books in (old, new):
        for accrued, result in ACCRUED.items():
            books[result] += books.pop(accrued, 0)
    assert {c: total for c, total in new.items() if total and c < 9000} == {c: t for c, t in old.items() if t}


def test_each_loan_goes_on_as_in_the_old_system(tmp_path):
    expected, given = read_expected()["loans"], given_of()
    lenient = {"approvals": 1, "penalty_rate": "0 %", "enforced_after": "300 days"}
    products = [{"name": name, **lenient} for name in given.loan_products]
    cashiers = dict.fromkeys(("most_cash", "most_in_a_day", "second_person_above"), "9,000 shares")
    controls = dict.fromkeys(("cash_ceiling", "daily_cash_ceiling"), "9,000 shares")
    with local_chain(
        tmp_path, given, days_after=0, loans=products, cashiers=cashiers, controls=controls
    ) as chain:
        read_and_load(chain, tmp_path, SACCO)
        payer, rows = chain.registrar.address, {loan.number: loan.rows for loan in chain.books.loans}
        numbers = {loan.old_number: loan.number for loan in chain.book.loans}
        assert numbers.keys() == expected.keys() and Note.COLLECTED not in chain.book.notes
        (hold,) = chain.do(cash_in.instruction(payer, payer, 1, 100_000_000, b"1")).results
        assert chain.do(confirm_cash.instruction(hold)).is_ok

        def look(name):
            loan = chain.call("loan_get", loan=numbers[name])["loan"]
            ahead = [
                row for row in chain.call("loan_getSchedule", loan=numbers[name])["rows"] if not row["isDue"]
            ]
            next_due = day_of(ahead[0]["dueDay"]) if ahead else None
            return (
                int(loan["principalOut"]),
                int(loan["due"]),
                loan["daysLate"],
                next_due,
                int(loan["payoff"]),
            )

        for name, old in expected.items():
            *stands, payoff = look(name)
            next_due = date.fromisoformat(old["next_due"])
            assert stands == [
                old["principal"],
                old["overdue"] + old["interest_due"],
                old["days_late"],
                next_due,
            ]
            running = next(row.interest for row in rows[name] if row.due == next_due)
            assert 0 < payoff - old["principal"] - old["interest_due"] < running, (
                "a part of a month's interest"
            )

        today = given.cut_over
        for name, old in sorted(expected.items(), key=lambda one: one[1]["next_due"]):
            days = (date.fromisoformat(old["next_due"]) - today).days
            chain.pass_days(days)
            today += timedelta(days)
            due = [row for row in rows[name] if row.due <= today]
            principal, interest = sum(row.principal for row in due), sum(row.interest for row in due)
            following = next((row.due for row in rows[name] if row.due > today), None)
            late = old["days_late"] and old["days_late"] + (today - given.cut_over).days
            owed = (old["principal"], principal + interest, late, following, old["principal"] + interest)
            assert look(name) == owed, name
            assert chain.do(repay.instruction(payer, numbers[name], principal + interest)).is_ok
            left = old["principal"] - principal
            assert look(name) == (left, 0, 0, following, left), name
        assert check_store(chain.store, find_money_faults, books=True).is_sound


def test_the_loans_that_the_chain_will_collect_are_named_ahead(tmp_path):
    with local_chain(tmp_path, given_of()) as chain:
        read_and_load(chain, tmp_path, SACCO)
        chain.pass_days(1)
        owed = {
            one: chain.call("loan_get", loan=one.number)["loan"]["principalOut"] for one in chain.book.loans
        }
    collected = [one.old_number for one, principal in owed.items() if int(principal) < one.principal]
    assert chain.book.notes[Note.COLLECTED] == collected == ["LN2025/008", "LN2024/011"]


def test_outsiders_see_no_name_and_no_balance_of_a_member(tmp_path):
    with local_chain(tmp_path, given_of()) as chain:
        read_and_load(chain, tmp_path, SACCO)
        head, stranger = chain.executor.head.height, {"client": "192.0.2.1"}
        values = {"asset": 1, "product": 1, "after": 0, "class": 1, "book": 1, "fund": 1, "height": head}
        answers, public = [], {one.name for one in build_methods(REGISTRY) if one.access.is_public}
        for method in chain.call("rpc.discover")["methods"]:
            params = {one["name"]: values[one["name"]] for one in method["params"] if one["name"] in values}
            asked = {"jsonrpc": "2.0", "method": method["name"], "params": params, "id": 1}
            if "result" in (answer := chain.gateway.post(asked, **stranger)):
                assert method["name"] in public
                answers.append(json.dumps(answer))
        seen, stored = "\n".join(answers), (tmp_path / "store" / "data.mdb").read_bytes()
    assert len(answers) > 30 and "79730600" in seen, "totals are public"
    telling = [
        one.balance for member in chain.books.members for one in member.deposits if one.balance % 1_000
    ]
    assert telling and all(balance.to_bytes(4, "big").lstrip(b"\0") in stored for balance in telling)
    for balance in telling:
        assert f'"{balance}"' not in seen and balance.to_bytes(4, "big").hex() not in seen
    for word in {word for member in chain.books.members for word in member.name.split() if len(word) > 5}:
        assert word not in seen and word.encode() not in stored


def test_deposits_come_in_locked_for_old_guarantees_first_and_then_for_own_loans(tmp_path):
    given = given_of()
    deposits = [{"like": "deposits", "name": name} for name in given.savings_products]

    def load(folder, is_locking):
        loans = [{"name": name, "approvals": 1, "lock_savings": is_locking} for name in given.loan_products]
        folder.mkdir()
        with local_chain(folder, given, days_after=0, savings=deposits, loans=loans) as chain:
            read_and_load(chain, folder, SACCO)
            assert chain.call("savings_listArrears")["items"] == []
            numbers = [loan.number for loan in chain.book.loans]
            held = [chain.call("security_guarantees", loan=number)["value"] for number in numbers]
            parts = [chain.call("lending_ownSavings", loan=number)["value"]["parts"] for number in numbers]
            owed = [int(chain.call("lending_state", loan=n)["value"]["principalOut"]) for n in numbers]
            return held, [sum(int(part["amount"]) for part in own) for own in parts], owed

    (held, locked, owed), (held_without, unlocked, _) = (
        load(tmp_path / "a", True),
        load(tmp_path / "b", False),
    )
    assert held == held_without and any(held) and not any(unlocked)
    thirds = [-(-principal // 3) for principal in owed]
    assert all(one <= third for one, third in zip(locked, thirds, strict=True))
    assert any(one == third > 0 for one, third in zip(locked, thirds, strict=True))


def test_a_column_of_deposits_finds_its_product_and_one_of_shares_does_not():
    names = ("Savings Book", "One Year Deposit", "Share Deposits")
    assert [match_name(text, names) for text in ("Deposits", "Share", "Shares")] == [
        "Share Deposits",
        None,
        None,
    ]
