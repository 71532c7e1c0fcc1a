"""Matching and the building of batches, each posted on a founded co-op."""

import random
from datetime import date, timedelta
from decimal import Decimal

import pytest

from node.backoffice.bank.batches import build_batch
from node.backoffice.bank.downloads import Expected, join_files
from node.backoffice.bank.matching import TRANSIT_DAYS_MAX
from node.backoffice.bank.payers import Payers
from node.client.statements.model import Entry, Part, Reading, Statement
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.records import AccountKind, Rule, get_linked
from protocol.contracts.bank.references import format_reference
from protocol.vm.view import View
from tests.protocol.contracts.bank.banked import banked, books, import_call, link, post_parts, total
from tests.protocol.founded import DAY, c

A, B = format_reference("M", 20), format_reference("M", 21)


class Bank:
    """Writes the statements of an account. Days count from its start day."""

    def __init__(self, coop, account=1, form="camt.053"):
        self.coop, self.account, self.form = coop, account, form
        self.terms = get_linked(View(coop.state), account).terms
        self.opening = Decimal(books(coop, account)) / 100

    def entry(self, day, amount, *references, parts=(), **said):
        fields = {"reversal": False, "bank_ref": None, "party": None, "party_account": None, "text": ""}
        fields |= {"balance": None, "linked_ref": None, "charge": False, **said}
        split = tuple(Part(Decimal(one), tuple(named), None, None, "") for one, *named in parts)
        booked = date(1970, 1, 1) + timedelta(self.terms.start_day + day)
        return Entry(day=booked, amount=Decimal(amount), references=references, parts=split, **fields)

    def file(self, *entries, before=(), form=None, **stated):
        opening = self.opening + sum(one.amount for one in before)
        closing = opening + sum(one.amount for one in entries)
        known = {"account": None, "currency": "KES", "skipped": 0, "balanced": True, "closing_day": None}
        known |= stated
        return Reading(
            form or self.form, (), (Statement(opening=opening, closing=closing, entries=entries, **known),)
        )

    def build(self, *files, payers=None):
        download = join_files(files, Expected("main", self.terms.kind, (), "KES", 2))
        tomorrow = self.coop.today + 1  # so that today's entries count too
        return build_batch(View(self.coop.state), self.account, download, payers or Payers(), tomorrow)

    def post(self, *files):
        coop, draft = self.coop, self.build(*files)
        assert (
            coop.file(coop.bookkeeper, coop.treasurers[:1], import_call(draft.statement, self.account))[1]
            == 0
        )
        post_parts(coop, get_linked(View(coop.state), self.account).batch, draft.parts)
        return [line.match.rule for line in draft.lines]


@pytest.fixture
def bank():
    return Bank(banked())


def balances(coop):
    return [coop.ask("assets", "balance", one.address, 1).posted for one in coop.members[19:21]]


def gains(coop, before):
    return [(now - then) // 100 for now, then in zip(balances(coop), before, strict=True)]


def open_other(coop, form, **terms):
    number = link(coop, name="other", start_day=coop.today - 10, **terms)
    return Bank(coop, number, form)


def test_only_a_credit_with_one_reference_of_something_that_exists_is_allocated(bank):
    nothing, before = format_reference("L", 99), balances(bank.coop)
    entries = [
        bank.entry(1, 1, A, B),
        bank.entry(1, 2, nothing),
        bank.entry(1, 3, nothing, A),
        bank.entry(1, -4, A),
    ]
    assert bank.post(bank.file(*entries)) == ["none", "none", "none", "reference"]
    assert gains(bank.coop, before) == [3, 0]


def test_a_reversal_takes_back_one_original_of_its_amount_and_reference(bank):
    first, before = [bank.entry(1, 10, A), bank.entry(1, 10, B)], balances(bank.coop)
    bank.post(bank.file(*first))
    back = bank.entry(2, -10, B, reversal=True)
    rules = bank.post(bank.file(back, back, back, bank.entry(2, 10, B), before=first))
    assert rules == ["reference", "reversal", "reversal", "none"]
    assert gains(bank.coop, before) == [10, 0] and total(bank.coop, 1620) == 10_00


def test_a_reversal_without_a_reference_debits_no_member(bank):
    entries, before = [bank.entry(1, 10, A), bank.entry(1, 7)], balances(bank.coop)
    bank.post(bank.file(*entries, bank.entry(2, -10, reversal=True), bank.entry(2, -7, reversal=True)))
    assert (gains(bank.coop, before), total(bank.coop, 1620), total(bank.coop, 2180)) == (
        [10, 0],
        17_00,
        7_00,
    )


@pytest.mark.parametrize(
    ("evidence", "gain", "unidentified", "unexplained"),
    [
        ({"bank_ref": "B1001"}, 0, 500_00, 0),
        ({"bank_ref": "B1002"}, 500, 0, 0),
        ({"party": "A stranger"}, 500, 0, 0),
        ({"party": "Ada"}, 500, 500_00, 500_00),
        ({"bank_ref": "NONREF"}, 500, 500_00, 500_00),
    ],
)
def test_a_reversal_without_a_payment_reference_is_matched_only_on_evidence(
    bank, evidence, gain, unidentified, unexplained
):
    coop, before = bank.coop, balances(bank.coop)
    own = bank.entry(1, 500, A, bank_ref="B1001", party="Ada")
    other = bank.entry(2, 500, bank_ref="B1002", party="A stranger")
    bank.post(bank.file(own, other, bank.entry(3, -500, reversal=True, **evidence)))
    assert (gains(coop, before), total(coop, 2180), total(coop, 1620)) == (
        [gain, 0],
        unidentified,
        unexplained,
    )


def test_a_bank_reference_that_two_payments_share_is_no_evidence(bank):
    paid = [bank.entry(1, 500, one, bank_ref="BATCH7") for one in (A, B)]
    assert bank.post(bank.file(*paid, bank.entry(2, -500, reversal=True, bank_ref="BATCH7")))[-1] == "none"


def test_a_debit_with_the_amount_and_reference_of_an_earlier_credit_takes_it_back_once(bank):
    cheque, before = bank.entry(1, 900, A), balances(bank.coop)
    bank.post(bank.file(cheque))
    unpaid = bank.entry(3, -900, A)
    rules = bank.post(bank.file(unpaid, unpaid, bank.entry(3, -35, A), before=[cheque]))
    assert (rules, gains(bank.coop, before)) == (["reversal", "none", "none"], [0, 0])


def test_an_entry_that_cannot_be_split_does_not_follow_the_reference_of_one_part(bank):
    mixed = bank.entry(1, 5_095, A, parts=[(100, A), (5_000,), (-5,)])
    shared = bank.entry(2, 95, B, parts=[(100, B), (-5, B)])
    before = balances(bank.coop)
    assert bank.post(bank.file(mixed, shared)) == ["none", "reference"]
    assert (gains(bank.coop, before), total(bank.coop, 2180)) == ([0, 95], 5_095_00)


@pytest.mark.parametrize("later", [[], [(2, 50, A), (2, -50)]])
def test_overlapping_downloads_of_a_swept_account_credit_each_payment_once(bank, later):
    days = [
        [bank.entry(day, amount, named), bank.entry(day, -amount)]
        for day, amount, named in ((1, 100, A), (2, 700, B), (3, 300, A))
    ]
    first, second = (
        bank.file(*days[0], *days[1]),
        bank.file(*days[1], *[bank.entry(*one) for one in later], *days[2]),
    )
    before = balances(bank.coop)
    assert bank.build(second, first).statement == bank.build(first, second).statement
    bank.post(first, second)
    assert gains(bank.coop, before) == [450 if later else 400, 700]


def test_the_parts_of_an_entry_are_matched_each_and_may_come_from_a_notification(bank):
    split, before = bank.entry(1, 60, parts=[(10, A), (20, B), (30,)]), balances(bank.coop)
    notification = bank.file(split, form="camt.054")
    with pytest.raises(RpcFailure):
        bank.build(notification)
    assert (
        bank.build(bank.file(split)).statement
        == bank.build(notification, bank.file(bank.entry(1, 60))).statement
    )
    assert bank.post(bank.file(split, bank.entry(2, -20, B, reversal=True)))[0] == "parts"
    assert (gains(bank.coop, before), total(bank.coop, 2180), total(bank.coop, 1620)) == ([10, 0], 30_00, 0)


@pytest.mark.parametrize(
    ("age", "rules"), [(TRANSIT_DAYS_MAX, ["transit", "none"]), (TRANSIT_DAYS_MAX + 1, ["none"] * 2)]
)
def test_banked_cash_is_cleared_once_and_for_seven_days(bank, age, rules):
    coop = bank.coop
    coop.bring_cash(coop.till, coop.members[22], 100_00)
    coop.checked(coop.bank, c("assets.settle", coop.bank, coop.till, 1, 100_00, coop.ref()))
    coop.wait(age * DAY)
    deposit = bank.entry(coop.today - bank.terms.start_day, 100)
    assert bank.post(bank.file(deposit, deposit)) == rules


def test_a_rule_needs_its_text_side_and_maximum_and_a_transfer_clears_on_the_other_account(bank):
    rules = (Rule("Account  fee", False, 5_00, 5020), Rule("to main", False, 500_00, 1030))
    other = open_other(bank.coop, "mt940", rules=rules)
    entries = [other.entry(day, amount, text="ACCOUNT F EE") for day, amount in ((1, -5), (2, -6), (3, 5))]
    assert other.post(other.file(*entries, other.entry(4, -70, text="To main"))) == [
        "rule",
        "none",
        "none",
        "rule",
    ]
    assert total(bank.coop, 1030) == 70_00
    assert bank.post(bank.file(bank.entry(5, 70))) == ["transit"] and total(bank.coop, 1030) == 0


def test_mobile_money_is_known_by_receipt_and_its_charges_are_expenses(bank):
    till, before = open_other(bank.coop, "mpesa", kind=AccountKind.MPESA), balances(bank.coop)
    paid = [till.entry(1, 10, A, bank_ref="qa1"), till.entry(1, 10, B, bank_ref="QA2")]
    till.post(till.file(*paid))
    later = [till.entry(2, -10, bank_ref="QA3", linked_ref="QA1", reversal=True)]
    later += [till.entry(2, -1, bank_ref="QA3", charge=True)]
    assert till.post(till.file(*paid, *later)) == ["charge", "reversal"]
    assert gains(bank.coop, before) == [0, 10]
    for refused in (till.file(paid[0], paid[0]), till.file(*paid, form="table")):
        with pytest.raises(RpcFailure):
            till.build(refused)


def test_the_pages_of_one_day_add_up_in_either_order(bank):
    paid = bank.entry(1, 10, A)
    pages = [bank.file(paid, number=7, page=1), bank.file(paid, before=[paid], number=7, page=2)]
    with pytest.raises(RpcFailure, match="overlap"):  # Nothing says that these are pages.
        bank.build(bank.file(paid), bank.file(paid, before=[paid]))
    for files in (pages, pages[::-1], pages * 2):
        draft = bank.build(*files)
        assert (len(draft.lines), draft.gap) == (2, None)


def test_a_gap_names_the_first_missing_day_also_between_two_files(bank):
    entries = [bank.entry(day, day, A) for day in (1, 2, 3, 5)]
    gap = bank.build(bank.file(*entries[:2]), bank.file(entries[3], before=entries[:3])).gap
    assert gap == (bank.terms.start_day + 3, 3_00)


def test_an_amount_is_never_rounded(bank):
    with pytest.raises(RpcFailure, match="damaged"):
        bank.build(bank.file(bank.entry(1, "1.005")))


@pytest.mark.parametrize("seed", range(5))
def test_random_overlapping_downloads_credit_each_entry_once(bank, seed):
    draw, before = random.Random(seed), balances(bank.coop)
    days = sorted(draw.choices(range(1, 6), k=30))
    entries, end = [bank.entry(day, draw.choice((1, 2)), draw.choice((A, B))) for day in days], 0
    while end < len(entries):
        # A download begins with a whole day, ends at any time, and has its own order within a day.
        start, end = days.index(days[draw.randint(0, end)]), min(len(entries), end + draw.randint(1, 12))
        shuffled = sorted(entries[start:end], key=lambda one: (one.day, draw.random()))
        files = [bank.file(*some, before=entries[:start]) for some in (entries[start:end], shuffled)]
        assert bank.build(files[0]).statement == bank.build(files[1]).statement
        bank.post(files[1])
    assert gains(bank.coop, before) == [
        sum(one.amount for one in entries if ref in one.references) for ref in (A, B)
    ]
