"""The trial balance: classes, accounts that are sums, control totals, funds, and books without one."""

from pathlib import Path

import pytest

from node.backoffice.importer.parsing.account_classes import AccountClasses
from node.backoffice.importer.parsing.synonyms import Vocabulary
from tests.node.backoffice.importer.parsing.folders import GIVEN, MEMBERS, found, is_open

BALANCE = "Account,Debit,Credit\nCash in hand,8900.50,\nShare capital,,1600\nSavings,,7300.50\n"
DEBITS = {
    1010: "Central deposit; Co-op Bank current account; Cash at bank; 银行存款",
    1020: "Cash on hand; Cash in vault; 库存现金",
    1110: "Loans to members; Loans receivable; Normal Loan; 社员借款",
    1120: "Accrued interest on loans; Loan interest receivable; 应收借款利息",
    1130: "Penalties; Penalties receivable",
    1410: "Investments; Shares in the union",
    1510: "Buildings; Office equipment; Transport equipment; Equipment at cost; 固定资产",
    1610: "Prepaid rent; Other receivables; Salary advances; Rent deposit; Accrued bank charges; 待摊费用",
    3050: "Retained earnings",
    5010: "Interest on deposits; Interest expense; Dividend expense",
    5020: (
        "Equipment repairs; Compensation; Bank charges; Audit fees; Depreciation; Depreciation expense; "
        "管理费用"
    ),
    5030: "Provision for loan losses; Loan loss expense",
    None: "Suspense; Interest on loans; Members deposits; Old system clearing; Cash shortage; "
    "Income tax; Capital expenditure; Preliminary expenses; Loans to staff; Telephone equipment",
}
CREDITS = {
    1190: "Allowance for loan losses; Loan loss reserve; 贷款损失准备",
    1510: "Accumulated depreciation; 累计折旧",
    2010: "Current accounts",
    2030: "Term deposits; Fixed deposits",
    2060: "Interest payable; Dividends payable; Accrued interest on deposits; 应付利息",
    2110: "Salaries payable; Accrued expenses; Provision for audit fees; Provision for dividends; 应付工资",
    2090: "Income tax payable; Provision for income tax; Withholding tax payable; 应交税金",
    2120: "Borrowings; Bank loan; Loan from Co-op Bank; 长期借款",
    3020: "Statutory reserve fund; Regular reserves; 盈余公积",
    3030: "Education fund; 专项基金",
    3050: "Undivided earnings; Surplus; Net income; 本年盈余",
    4010: "Interest on loans; Income from interest; 利息收入",
    4020: "Entrance fees; Loan fees; Fee income",
    4090: "Other income; Investment income; Fines; Interest on fixed deposits; 其他收入",
    None: "Cash at bank; Loans to members; Provisions; Provision for gratuity; Rent deposit; Pension fund; "
    "Outstanding expenses; Share application money",
}


@pytest.mark.parametrize(("names", "side"), [(DEBITS, 1), (CREDITS, -1)])
def test_accounts_are_known_by_their_words_and_their_side(names, side):
    classes = AccountClasses(Vocabulary(Path(__file__).parent), GIVEN)
    expected = {name: number for number, listed in names.items() for name in listed.split("; ")}
    assert {name: classes.find(name, side) for name in expected} == expected


def test_an_unknown_account_is_asked_for_and_keeps_back_only_the_total_that_it_may_explain(folder):
    balance = BALANCE.replace("Savings", "Akiba").replace("1600", "1601").replace("8900", "8901")
    reading = folder.read(members=MEMBERS, balance=balance)
    assert (is_open(reading), reading.problems[0].facts["of"]) == (
        ["control.differs", "account.class A4"],
        "shares",
    )
    (folder.path / "accounts.toml").write_text('[classes]\n2020 = ["akiba"]')
    assert is_open(folder.read()) == ["control.differs"]


def test_a_difference_comes_with_what_to_look_at(folder):
    def hint(savings):
        balance = BALANCE.replace("7300.50", str(savings)).replace("8900.50", str(savings + 1600))
        return folder.read(members=MEMBERS, balance=balance).problems[0].text

    assert "M3 has exactly that" in hint(7000)
    assert "two transposed digits" in hint(3700.5)


def test_debits_must_be_credits(folder):
    (problem,) = folder.read(members=MEMBERS, balance=BALANCE.replace("8900.50", "8900.51")).problems
    assert (problem.code, problem.facts["difference"]) == ("books.unbalanced", 1)


def test_a_cell_that_cannot_be_read_gives_no_further_problem(folder):
    assert is_open(folder.read(members=MEMBERS, balance=BALANCE.replace("1600", "16OO"))) == [
        "cell.number C3"
    ]
    assert is_open(folder.read(members=MEMBERS.replace("300.50", "3OO"), balance=BALANCE)) == [
        "cell.number E4"
    ]


FRAPPE = """
Account,Opening (Dr),Opening (Cr),Debit,Credit,Closing (Dr),Closing (Cr)
Application of Funds (Assets),1,0,8,0,8800.50,0
    Bank Accounts,1,0,8,0,8800.50,0
        Lakeside branch - LH,1,0,8,0,8800.50,0
Source of Funds (Liabilities),0,1,0,8,0,7300.50
    Savings - LH,0,1,0,8,0,7300.50
Equity,0,0,0,0,0,1600
    Share capital - LH,0,0,0,0,0,1600
Expenses,0,0,0,0,100,0
    Tea - LH,0,0,0,0,100,0
Total,1,1,8,8,8900.50,8900.50
"""


def test_indented_accounts_take_their_class_from_those_above(folder):
    reading = folder.read(members=MEMBERS, balance=FRAPPE)
    assert (is_open(reading), [one.ledger_class for one in reading.accounts]) == (
        [],
        [1010, 2020, 3010, 5020],
    )
    assert is_open(folder.read(balance=FRAPPE.replace("Expenses,0,0,0,0,100", "Expenses,0,0,0,0,101"))) == [
        "sum.differs A9"
    ]


@pytest.mark.parametrize(
    "balance",
    [
        "Code,Name,Balance\n1000,Money,8900.50\n1010,Cash,900.50\n1020,Bank,8000\n"
        "2000,Savings,-7300.50\n3000,Shares,-1600",
        "Account,Balance\nCash,900.50 Dr\nBank,8000 Dr\nSavings,7300.50 Cr\nShares,1600 Cr",
        "科目编码,科目名称,方向,期末余额\n101,库存现金,借,900.50\n102,银行存款,借,8000\n212,互助金,贷,7300.50\n301,股金,贷,1600",
        "Account,Debit,Credit\nAssets\nCash,900.50\n  Bank,8000\nTotal assets,8900.50\n"
        "Savings,,7300.50\nShares,,1600",
    ],
)
def test_other_forms_of_a_trial_balance(folder, balance):
    reading = folder.read(members=MEMBERS, balance=balance)
    assert is_open(reading) == []
    assert [one[2:4] for one in reading.accounts] == [
        (1020, 90050),
        (1010, 800000),
        (2020, -730050),
        (3010, -160000),
    ]


def test_savings_below_zero_move_to_the_claims(folder):
    balance = BALANCE.replace("7300.50", "6699.50").replace("8900.50", "8299.50")
    folder.read(members=MEMBERS.replace("300.50", "-300.50"), balance=balance)
    assert {one.ledger_class: one.balance for one in folder.answer("owed").books.accounts} == {
        1020: 829950, 3010: -160000, 2020: -700000, 1610: 30050,
    }  # fmt: skip


@pytest.mark.parametrize(("answer", "left"), [("paid", []), ("due", ["control.differs"])])
def test_interest_that_no_account_holds(folder, answer, left):
    balance = BALANCE.replace("8900.50,", "8800.50,\nLoans to members,100,")
    assert is_open(folder.read(m=MEMBERS, b=balance, l="Loan No,M/No,Balance,Interest due\nL1,M1,100,3")) == [
        "books.interest"
    ]
    assert is_open(folder.answer(answer)) == left


def test_funds_and_budget_lines(folder):
    folder.give(funds=("Education", "Welfare"))
    balance = BALANCE.replace("8900.50", "9000.50") + "Education fund,,70\nBurial fund,,30\n"
    budget = "Fund,Budget line,Budget,Spent\nEducation,Training,50,20\n,Books,9,0\n"
    funds = "Fund,Balance\nEducation,70\nWelfare,30\n"
    assert is_open(folder.read(m=MEMBERS, b=balance, budget=budget, funds=funds)) == ["product.which A6"]
    books = folder.answer("Welfare").books
    assert [one.fund for one in books.accounts[-2:]] == ["Education", "Welfare"]
    assert books.budget_lines == (("Education", "Training", 5000, 2000), ("Education", "Books", 900, 0))
    reading = folder.read(funds=funds.replace("70", "70.01"), budget=budget.replace("20", "51"))
    assert is_open(reading) == ["control.differs", "line.over D2"]


def test_without_a_trial_balance_the_surplus_is_shown_and_confirmed(folder):
    (question,) = folder.read(m=MEMBERS + "\n,Cash in the box,,,900\n,Money at the bank,,,8100\n").questions
    assert (found([question]), question.amounts) == (["books.missing E6,E7"], {"cash": 90000, "bank": 810000})
    assert "surplus is 99.50" in question.text
    assert folder.answer("confirm").books.accounts[-1][2:4] == (3050, -9950)
    assert is_open(folder.read(m=MEMBERS + "\n,Cash in the box,,,901\n,Money at the bank,,,8100\n")) == [
        "books.missing E6,E7"
    ]


def test_an_account_that_has_the_sum_of_the_next_ones_by_chance_stays(folder):
    balance = "Code,Account,Balance\n1000,Bank,20\n3000,Shares,-10\n3100,Reserve,-7\n3200,Surplus,-3\n"
    assert len(folder.read("accounts", b=balance).accounts) == 4


@pytest.mark.parametrize(("names", "side"), [(DEBITS, 1), (CREDITS, -1)])
def test_one_unknown_word_makes_a_question_of_any_name(names, side):
    classes = AccountClasses(Vocabulary(Path(__file__).parent), GIVEN)
    known = [name for listed in names.values() for name in listed.split("; ")]
    changed = [form.format(name) for name in known for form in ("{} disputed", "Disputed {}", "{}差额")]
    assert [name for name in changed if classes.find(name, side)] == []


@pytest.mark.parametrize(
    ("name", "side", "above", "expected"),
    [
        ("Tea", 1, "Expenses", 5020),
        ("Interest on the Apex facility", 1, "Expenses", None),
        ("Audit fees", -1, "Accrued expenses", 2110),
        ("Insurance", 1, "Prepaid expenses", 1610),
        ("Lakeside Bank", 1, "Bank accounts", 1010),
        ("Cash shortage", 1, "Cash", None),
        ("Cash shortage", 1, "Assets", None),
    ],
)
def test_a_heading_decides_unless_the_name_contradicts_it(name, side, above, expected):
    assert AccountClasses(Vocabulary(Path(__file__).parent), GIVEN).find(name, side, [above]) == expected


RELEASED_ANSWERS = """
"account.class b.csv!A3" = "2110"

[subjects]
"account.class b.csv!A3" = "#aabb8e084e1a.dc937b598926"
"""


def test_an_answer_of_an_earlier_release_overrules_a_name_that_is_understood_now(folder):
    balance = "Account,Debit,Credit\nCash,5,\nVAT,,5\n"
    assert folder.read("accounts", b=balance).accounts[1].ledger_class == 2090
    (folder.path / "answers.toml").write_text(RELEASED_ANSWERS)
    assert folder.read(b=balance.replace("Cash,5,", "Cash,2,\nBank,3,")).accounts[2].ledger_class == 2110
