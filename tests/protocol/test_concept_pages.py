"""The worked examples of docs/concepts have the figures that the code gives, in both languages."""

import re
from collections import Counter
from decimal import Decimal
from pathlib import Path
from types import SimpleNamespace

import pytest

from node.backoffice.disclosure import GROUP_MEMBERS_MIN, list_hidden
from node.backoffice.importer.parsing.reader import MEMBERS_MAX
from node.backoffice.notifier.settings import LETTERS_A_MINUTE
from node.backoffice.terms.templates import find_template
from node.client.statements.reading import DOWNLOAD_BYTES_MAX
from node.common.spreadsheets.sheets import CELLS_MAX
from node.gateway.methods.claims import OFFICERS_MAX
from node.gateway.methods.loan import LOANS_WALKED_MAX
from node.gateway.methods.staff.reports import REPORT_MOVES_MAX
from node.gateway.report_worker import REPORTS_KEPT_MAX
from node.gateway.server import WEBSOCKETS_MAX
from node.wallet.activation import DESK, letter_policy
from protocol import params
from protocol.chain.validators import EngineKind, EpochRecord
from protocol.contracts.bank.payout_records import BULK_PAYOUTS_MAX
from protocol.contracts.bank.payroll_records import SCHEDULE_ROWS_MAX
from protocol.contracts.charging.records import CHARGE_BANDS_MAX, CHARGES_MAX
from protocol.contracts.lending.clearing import CLEARING_DAYS
from protocol.contracts.lending.records import BACKDATE_DAYS_MAX, LOANS_OPEN_MAX
from protocol.contracts.policies import LeafTag, is_met, read_policy
from protocol.contracts.savings.records import ACCOUNTS_MAX
from protocol.contracts.voting.elections import SEATS_MAX
from protocol.contracts.voting.records import OPEN_PER_MEMBER_MAX
from protocol.elections.decision import Outcome, Tally, Threshold, decide
from protocol.elections.stv import CANDIDATES_MAX
from protocol.finance.annual_rate import Flow, find_effective_rate
from protocol.finance.day_count import ACCRUAL_UNIT, DayCount, count_parts
from protocol.finance.schedule import ROWS_MAX, Method, PeriodUnit, Terms, build_schedule
from protocol.money import Rounding, days_from_date, mul_div
from tests.protocol.founded import Founded, c
from tests.protocol.ledger_world import person

DOCS = Path(__file__).parents[2] / "docs"
NUMBER = re.compile(r"(?<![\w`])\d[\d,]*(?:\.\d+)?", re.ASCII)
FIRST_DAY = days_from_date(2026, 1, 1)


def read_page(name: str, folder: str = "concepts") -> str:
    return (DOCS / folder / f"{name}.md").read_text(encoding="utf-8")


def read_table(name: str, first_heading: str) -> list[list[str]]:
    """Return the cells of the table whose first column has this heading."""
    table = read_page(name).partition(f"\n| {first_heading} |")[2].partition("\n\n")[0]
    rows = [[cell.strip() for cell in line.split("|")[1:-1]] for line in table.splitlines()[2:]]
    assert rows
    return rows


def hundredths(text: str) -> int:
    """Return an amount in minor units, or a percentage in basis points."""
    return int(Decimal(text.replace(",", "").rstrip(" %") or 0) * 100)


@pytest.mark.parametrize(
    "name", ["accounts", "consensus", "governance", "interest", "ledger", "limits", "privacy"]
)
def test_the_chinese_tables_have_the_same_figures(name: str) -> None:
    english, chinese = (
        [NUMBER.findall(line) for line in read_page(name, folder).splitlines() if line.startswith("|")]
        for folder in ("concepts", "zh/concepts")
    )
    assert english == chinese and any(english)


def test_who_can_sign_for_an_activated_account() -> None:
    letter, phone = person("letter").key, person("phone").key
    threshold, leaves = letter_policy(letter)
    policy = read_policy((threshold, (*leaves, (int(LeafTag.KEY), phone, threshold))))
    for signers, weight, accepted in read_table("accounts", "who signs"):
        keys = {key for word, key in (("letter", letter), ("phone", phone)) if word in signers}
        roles = {DESK} if "teller" in signers else set()
        assert (
            is_met(policy, keys, set(), roles.__contains__)
            == (accepted == "yes")
            == (int(weight) >= threshold)
        )


def test_the_trial_balance_after_a_day_at_the_counter() -> None:
    coop = Founded(members=7)
    ada, bo = coop.members[-2:]

    def read_balances() -> Counter[int]:
        totals = coop.ask("ledger", "totals", 1, None)
        return Counter({row.class_: row.debits_posted - row.credits_posted for row in totals})

    cash, shares, saved, paid = (hundredths(row[-1]) for row in read_table("ledger", "event"))
    before, own = read_balances(), coop.ask("assets", "balance", ada.address, 1).posted
    coop.checked(coop.till, c("assets.cash_in", coop.till, ada, 1, cash, b"slip"))
    coop.do(ada, c("shares.buy", ada, 1, shares // coop.share))
    coop.do(ada, c("savings.open", ada, 1, saved))
    coop.do(ada, c("assets.transfer", ada, bo, 1, paid, None))

    changes = read_balances()
    changes.subtract(before)
    assert {account: change for account, change in changes.items() if change} == {
        int(account[:4]): hundredths(debit) - hundredths(credit)
        for account, debit, credit in read_table("ledger", "general ledger account")
    }
    left = coop.ask("assets", "balance", ada.address, 1).posted - own
    assert f"Ada has {left / 100:,.2f} left" in read_page("ledger")


def test_savings_interest_is_rounded_once() -> None:
    def earn(days: int) -> int:
        parts = count_parts(FIRST_DAY, FIRST_DAY + days, DayCount.ACT_365F)
        return mul_div(100_000, 20_000 * parts, ACCRUAL_UNIT, Rounding.HALF_EVEN)

    assert f"credited as {earn(31) / 100:.2f}." in read_page("interest")
    assert f"31 × {earn(1) / 100:.2f} = {31 * earn(1) / 100:.2f}." in read_page("interest")


def test_the_cost_of_each_loan_method() -> None:
    for name, *instalments, interest, rate in read_table("interest", "method"):
        method = Method[name.strip("`").upper().replace(" ", "_")]
        terms = Terms(
            120_000, 120_000, 3, method, DayCount.THIRTY_E_360, PeriodUnit.MONTHS, 1, FIRST_DAY, version=2
        )
        rows = build_schedule(terms)
        assert [row.principal + row.interest for row in rows] == [hundredths(one) for one in instalments]
        assert sum(row.interest for row in rows) == hundredths(interest)
        flows = [Flow(-row.principal - row.interest, 0, (month, 12)) for month, row in enumerate(rows, 1)]
        assert f"{find_effective_rate([Flow(terms.principal, 0), *flows]) / 10_000:.1f} %" == rate


def test_the_outcomes_of_a_bylaw_vote() -> None:
    bylaw = find_template("vote", "bylaw")
    threshold = Threshold(
        *(hundredths(bylaw[key]) for key in ("quorum", "approval", "least_yes")), is_exact=True
    )
    assert f"a quorum of {bylaw['quorum']}, which is {threshold.count_quorum(200)}" in read_page("governance")
    assert bylaw["two_readings"] and f"takes effect {bylaw['wait']} later" in read_page("governance")
    for *votes, result, _ in read_table("governance", "yes"):
        assert decide(Tally(*map(int, votes)), 200, threshold) is Outcome[result.upper().replace(" ", "_")]


def test_the_quorums() -> None:
    def describe(engine: EngineKind, count: int) -> list[str]:
        if engine is EngineKind.BFT and count < params.BFT_VALIDATORS_MIN:
            return ["\N{EN DASH}"] * 2
        quorum = EpochRecord.quorum.fget(SimpleNamespace(engine=engine, validators=range(count)))
        return [str(quorum), str(count - quorum)]

    for count, *cells in read_table("consensus", "validators"):
        assert cells == describe(EngineKind.RAFT, int(count)) + describe(EngineKind.BFT, int(count))
    assert f"Block {1_000 + params.EPOCH_DELAY_BLOCKS:,} is the seal" in read_page("consensus")


def test_which_totals_are_hidden() -> None:
    rows = read_table("privacy", "product")
    hidden = list_hidden({name: int(savers) for name, savers, _ in rows})
    assert hidden == {name for name, _, total in rows if total == "hidden"}
    assert f"fewer than {GROUP_MEMBERS_MIN} savers" in read_page("privacy")


def test_the_limits() -> None:
    assert {what: int(most.replace(",", "")) for what, most in read_table("limits", "what")} == {
        "Validators": params.VALIDATORS_MAX,
        "Transactions in a block": params.BLOCK_TXS_MAX,
        "Decimal places of a currency": params.ASSET_DECIMALS_MAX,
        "Bytes in a memo": params.MEMO_BYTES_MAX,
        "Signers in a key policy": params.POLICY_LEAVES_MAX,
        "Savings accounts of a member": ACCOUNTS_MAX,
        "Open loans of a member": LOANS_OPEN_MAX,
        "Instalments of a loan": ROWS_MAX,
        "Days by which a repayment can be backdated": BACKDATE_DAYS_MAX,
        "Days until a repayment from outside frees security": CLEARING_DAYS,
        "Charges in force": CHARGES_MAX,
        "Bands of a charge": CHARGE_BANDS_MAX,
        "Open proposals of a member": OPEN_PER_MEMBER_MAX,
        "Candidates in an election": CANDIDATES_MAX,
        "Seats in an election": SEATS_MAX,
        "Pay-outs in one batch": BULK_PAYOUTS_MAX,
        "Rows of a payroll schedule": SCHEDULE_ROWS_MAX,
        "Members in an import": MEMBERS_MAX,
        "Megabytes of statement files in one import, unpacked": DOWNLOAD_BYTES_MAX // 1_000_000,
        "Cells of a CSV file or a workbook": CELLS_MAX,
    }
    assert [int(row[1].replace(",", "")) for row in read_table("limits", "limit")] == [
        REPORT_MOVES_MAX,
        REPORTS_KEPT_MAX,
        WEBSOCKETS_MAX,
        LETTERS_A_MINUTE,
        OFFICERS_MAX,
        LOANS_WALKED_MAX,
    ]
    assert f"receives {params.QUOTA_GAS_PER_DAY:,} gas a day" in read_page("limits")
