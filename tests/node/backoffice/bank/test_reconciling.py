"""Reconciliation in both directions and by whole days, in each format in which a fault can occur."""

import random

import pytest

from node.backoffice.bank import corrections
from node.backoffice.bank.audit import compare_period
from node.backoffice.bank.comparison import MOVED_DAYS_MAX
from node.backoffice.bank.downloads import Expected, read_files
from node.backoffice.bank.matching import EQUAL_DAYS_MAX
from node.backoffice.bank.payers import Payers
from node.backoffice.bank.suggestions import AwaitedDebits, suggest
from node.client.statements.model import Options
from node.common.journal.postings import format_day
from node.common.rpc_errors import RpcFailure
from protocol.contracts.bank.keys import key_by_position, key_by_receipt
from protocol.contracts.bank.records import REVERSAL_DAYS_MAX, Row, Target, TargetKind
from protocol.contracts.bank.references import format_reference
from protocol.contracts.ledger.chart import Chart
from protocol.vm.records import replace, to_value
from tests.node.backoffice.bank.simulated.downloads import NUMBER, WRITERS, Cut, cut_days
from tests.node.backoffice.bank.simulated.model import Payment, name_of
from tests.node.backoffice.bank.simulated.months import PROVIDERS, open_office
from tests.node.client.statements.written import write_workbook
from tests.protocol.contracts.bank.banked import import_rows
from tests.protocol.founded import DAY, c
from tests.protocol.ledger_world import person

RARE = ("xls", "wechat", "alipay")
"""These share most of their code with another format, so they are in the long tier."""


def in_formats(*, without=()):
    forms = [one for one in WRITERS if one not in without]
    marked = [pytest.param(one, marks=[pytest.mark.slow] * (one in RARE)) for one in forms]
    return pytest.mark.parametrize("form", marked)


in_banks, in_all = in_formats(without=PROVIDERS), in_formats()


class Scene:
    """An account whose entries a test writes. Days count from its start day, and members from 0."""

    def __init__(self, form, today=12):
        self.form, self.office = form, open_office(random.Random(0), (form,))
        self.bank, self.coop, self.start = self.office.bank, self.office.coop, self.office.bank.start_day
        self.bank.today = self.start + today
        self.office.catch_up()

    def book(self, day, kind, amount, *payments, **more):
        booking = self.bank.book(kind, amount * 100, *payments, **more)
        booking.day = self.start + day
        return booking

    def pay(self, day, member, amount, *, is_referenced=True, is_swept=False):
        number = self.bank.members[member]
        payment = Payment(number, amount * 100, format_reference("M", number) if is_referenced else "")
        booking = self.book(day, "payment", amount, payment)
        if is_swept:
            self.book(day, "sweep", -amount)
        return booking

    def give_back(self, day, original, **more):
        back = original.payments[0]._replace(amount=-original.amount)
        return self.book(day, "return", back.amount // 100, back, original=original, **more)

    def cut(self, first, last):
        bookings = self.bank.list_bookings(self.start + first, self.start + last)
        cut = cut_days(self.bank, self.start + first, self.start + last)
        return cut._replace(bookings=bookings, balance_now=self.bank.compute_balance(self.bank.today))

    def read(self, *periods):
        return self.office.read(self.form, *[self.cut(*one) for one in periods])

    def build(self, *periods, until=None):
        return self.office.build(self.read(*periods), until and self.start + until)

    def post(self, *periods):
        self.office.post(draft := self.build(*periods))
        return draft

    def correct_and_post(self, *periods):
        """Return the kind and the day of each entry that had to be corrected first."""
        found = self.build(*periods).to_correct
        self.office.correct(found)
        self.post(*periods)
        return [(one.kind, one.posted.entry.day - self.start) for one in found]

    def compare(self, first, last, posted_since=None):
        office, period = self.office, (self.start + first, self.start + last, posted_since)
        download = self.read((first, last))
        return compare_period(
            office.view, office.account, download, Payers(), office.notes, self.coop.today, *period
        )

    @property
    def gains(self):
        return [gain // 100 for gain in self.office.count_gains().values()][:3]


# --- whole days


@in_all
def test_overlapping_downloads_of_a_swept_account_credit_each_payment_once(form, monkeypatch):
    # An MT940 file has one statement of the whole period here, since equal daily ones are simply dropped.
    monkeypatch.setattr(Cut, "split_days", lambda cut: [cut])
    scene = Scene(form)
    for day, amount in enumerate((100, 700, 300)):
        scene.pay(day + 1, day, amount, is_swept=True)
    assert len(scene.post((1, 2), (2, 3)).lines) == 6 and scene.gains == [100, 700, 300]


@in_all
def test_downloads_that_contradict_each_other_are_refused(form):
    scene = Scene(form)
    scene.pay(1, 2, 100)
    moved = scene.pay(2, 0, 500)
    old = scene.cut(1, 2)
    old = old._replace(bookings=[old.bookings[0], scene.pay(2, 0, 500)])
    old.bookings[1].number = moved.number
    scene.bank.bookings.pop()
    moved.day += 1
    scene.pay(2, 1, 500)
    with pytest.raises(RpcFailure, match="overlap"):
        scene.office.read(form, old, scene.cut(1, 3))


@in_all
@pytest.mark.parametrize("is_one_import", [True, False])
def test_a_missing_day_of_a_swept_account_is_noticed(form, is_one_import):
    scene = Scene(form)
    for day in range(3):
        scene.pay(day + 1, day, 100, is_swept=True)
    if not is_one_import:
        scene.post((1, 1))
    with pytest.raises(RpcFailure, match="A statement is missing"):
        scene.build(*[(1, 1)] * is_one_import, (3, 3))
    scene.post((1, 3))
    assert scene.gains == [100, 100, 100]


def test_an_officer_can_say_that_days_without_entries_were_downloaded():
    scene = Scene("csv")
    scene.pay(3, 0, 100, is_swept=True)
    with pytest.raises(RpcFailure, match="--since"):
        scene.build((1, 3))
    scene.office.post(scene.office.build(scene.read((1, 3)).cover_since(scene.start + 1)))


def test_a_skipped_statement_number_is_a_warning_where_the_balances_vouch_for_the_day():
    scene = Scene("mt940")
    scene.pay(1, 0, 100)
    scene.pay(3, 0, 100)
    (warning,) = scene.build((1, 1), (3, 3)).warnings
    assert "A statement may be missing" in warning and scene.build((1, 2), (3, 3)).warnings == []


@in_all
def test_a_batch_ends_yesterday_so_that_a_later_download_agrees(form):
    scene = Scene(form, today=2)
    scene.pay(1, 0, 100)
    scene.pay(2, 1, 50)
    earlier = scene.build((1, 2))
    scene.pay(2, 2, 60)
    assert earlier.statement == scene.build((1, 2)).statement
    assert (earlier.statement.last_day, earlier.statement.closing) == (scene.start + 1, 100_00)
    assert scene.build((1, 2), until=2).statement.closing == 210_00
    with pytest.raises(RpcFailure, match="--until"):
        scene.build((2, 2))


def test_an_ofx_balance_of_a_later_day_is_no_closing_balance():
    scene = Scene("ofx")
    scene.pay(1, 0, 300)
    scene.pay(5, 1, 450)
    account = Expected("main", scene.office.terms.kind, (), "KES", 2)
    with pytest.raises(RpcFailure, match="only that of a later day"):
        read_files([WRITERS["ofx"](scene.cut(1, 3))], Options(), account, None)
    assert scene.post((1, 3)).statement.closing == 300_00


@in_formats(without=("mt940", "wechat", "alipay"))  # These have only booked entries.
def test_an_entry_that_is_not_booked_is_not_credited(form):
    scene = Scene(form)
    scene.pay(1, 0, 100)
    cheque = scene.pay(2, 1, 900)
    scene.bank.bookings.remove(cheque)
    scene.office.post(scene.office.build(scene.office.read(form, scene.cut(1, 2)._replace(pending=[cheque]))))
    assert scene.gains == [100, 0, 0]


@pytest.mark.parametrize("form", ["mt940", "camt", "ofx"])
def test_the_statements_of_other_accounts_in_a_file_are_left_out_and_named(form):
    scene = Scene(form, today=2)
    scene.pay(1, 0, 100)
    own = WRITERS[form](scene.cut(1, 2)).decode()
    other = own.replace(NUMBER, "0000002000").replace("KES", "USD").replace("100.", "200.", 1)
    start, end = {"mt940": (":20:", ""), "camt": ("<Stmt>", "</BkTo"), "ofx": ("<STMTRS>", "</OFX>")}[form]
    both = (other[: other.index(end)] if end else other) + own[own.index(start) :]
    account = Expected("main", scene.office.terms.kind, scene.office.terms.numbers, "KES", 2)
    draft = scene.office.build(read_files([both.encode()], Options("KES"), account, None))
    assert draft.statement.credits == 100_00 and "0000002000" in draft.warnings[0]
    with pytest.raises(RpcFailure, match="several accounts"):
        data = both.replace("USD", "KES").replace("200.", "100.").encode()
        read_files([data], Options(), account._replace(numbers=()), None)


@pytest.mark.parametrize("kind", ["xlsx", "csv"])
def test_a_table_of_several_accounts_is_never_posted_to_one(kind):
    scene = Scene(kind, today=2)
    head = ("Account number", "Date", "Amount", "Balance")
    own, other = ((one, format_day(scene.start + 1), n, n) for one, n in ((NUMBER, 100), ("0000002000", 200)))
    account = Expected("main", scene.office.terms.kind, scene.office.terms.numbers, "KES", 2)
    if kind == "xlsx":
        book = write_workbook(Other=[head, other], Own=[head, own])
        draft = scene.office.build(read_files([book], Options(), account, None))
        assert draft.statement.credits == 100_00 and "0000002000" in draft.warnings[0]
    else:
        text = "".join(",".join(map(str, row)) + "\n" for row in (head, own, other))
        with pytest.raises(RpcFailure, match="Download each account separately"):
            read_files([text.encode()], Options(), account, None)


# --- entries with several payers


@pytest.mark.parametrize("message", ["053", "052", "054"])
def test_a_batch_less_a_charge_does_not_go_to_the_only_payer_with_a_reference(message):
    scene = Scene("camt")
    first, second, third = scene.bank.members[:3]
    quoted = Payment(first, 100_00, format_reference("M", first))
    batch = scene.book(1, "batch", 5_095, quoted, Payment(second, 2_000_00), Payment(third, 3_000_00))
    files = [WRITERS["camt"](scene.cut(1, 1))]
    if message != "053":
        names = {"052": (b"AcctRpt", b"Rpt"), "054": (b"DbtCdtNtfctn", b"Ntfctn")}[message]
        files = [files[0].replace(b"CstmrStmt", b"Cstmr" + names[0]).replace(b"Stmt>", names[1] + b">")]
    if message == "054":  # The statement itself has no details.
        batch.payments = ()
        files.append(WRITERS["mt940"](scene.cut(1, 1)))
    account = Expected("main", scene.office.terms.kind, scene.office.terms.numbers, "KES", 2)
    scene.office.post(scene.office.build(read_files(files, Options(), account, None)))
    ((_, item, (note,)),) = scene.office.list_open()
    assert (scene.gains, item.amount) == ([0, 0, 0], 5_095_00)
    assert f"100.00 {name_of(first)} {quoted.reference}" in note.text


# --- entries that the bank has changed


@in_all
@pytest.mark.parametrize("is_referenced", [True, False])
@pytest.mark.parametrize("other", [None, "with a reference", "without one"])
def test_an_entry_whose_date_changes_is_moved_and_not_credited_again(form, is_referenced, other):
    scene = Scene(form)
    scene.pay(1, 2, 100)
    moved = scene.pay(2, 0, 500, is_referenced=is_referenced)
    scene.post((1, 2))
    moved.day += 1
    if other:
        scene.pay(2, 1, 500, is_referenced=other == "with a reference")
    assert scene.correct_and_post((1, 3)) == [("day", 2)]
    assert scene.gains == [500 * is_referenced, 500 * (other == "with a reference"), 100]
    waiting = {item.day - scene.start: notes[0].party for _, item, notes in scene.office.list_open()}
    assert (
        waiting.pop(3, None) == (None if is_referenced else moved.party)
        and moved.party not in waiting.values()
    )


@pytest.mark.parametrize(("days", "kind"), [(MOVED_DAYS_MAX, "day"), (MOVED_DAYS_MAX + 1, "missing")])
def test_an_entry_that_has_moved_far_is_withdrawn_and_posted_again(days, kind):
    scene = Scene("camt")
    moved = scene.pay(1, 0, 500)
    scene.post((1, 1))
    moved.day += days
    assert (scene.correct_and_post((1, 8)), scene.gains) == ([(kind, 1)], [500, 0, 0])


@in_all
def test_an_entry_with_another_amount_or_payer_or_none_is_withdrawn(form):
    scene = Scene(form)
    changed, replaced, dropped = (scene.pay(day, 0, 100 * day) for day in (1, 2, 3))
    scene.pay(1, 2, 7), scene.pay(4, 2, 7)
    scene.post((1, 4))
    changed.amount, replaced.payments = 90_00, scene.pay(9, 1, 200).payments
    scene.bank.bookings.remove(dropped)
    assert scene.correct_and_post((1, 4)) == [("amount", 1), ("payer", 2), ("missing", 3)]
    assert scene.gains == [90, 200, 14]


def test_an_entry_that_was_reversed_is_corrected_with_its_reversal_and_many_in_turns(monkeypatch):
    scene = Scene("mt940")
    first, second = scene.pay(1, 0, 500), scene.pay(2, 0, 500)
    scene.give_back(3, first)
    other = scene.pay(1, 1, 100)
    scene.post((1, 3))  # Of two equal payments, the newer one is taken back.
    second.day, other.day = scene.start + 4, scene.start + 2
    monkeypatch.setattr(corrections, "CORRECTIONS_MAX", 1)
    scene.office.correct(scene.build((1, 4)).to_correct)
    assert scene.correct_and_post((1, 4)) == [("day", 2)]
    scene.office.assign_open_items()
    assert (scene.gains, scene.office.list_open()) == ([500, 100, 0], [])


def test_a_download_that_was_made_during_its_last_day_withdraws_nothing():
    scene = Scene("csv")
    scene.pay(1, 0, 100), scene.pay(2, 0, 100)
    noon = scene.read((1, 2))
    scene.pay(2, 1, 200)
    scene.post((1, 2))
    draft = scene.office.build(noon)
    assert not (draft.to_correct or draft.is_needed) and "--until" in draft.warnings[0]
    assert [one.kind for one in scene.office.build(noon, scene.start + 2).to_correct] == ["missing"]


def test_an_entry_that_is_too_old_to_correct_is_shown_and_stops_nothing():
    scene = Scene("camt")
    moved = scene.pay(1, 0, 500)
    scene.post((1, 1))
    moved.day += 1
    scene.coop.run(seconds=REVERSAL_DAYS_MAX * DAY)
    draft = scene.post((1, 3))
    assert ([one.kind for one in draft.discrepancies], scene.gains) == (["day"], [500, 0, 0])


# --- entries that the bank never had


@in_banks
def test_a_false_credit_and_an_equal_debit_are_found_by_the_next_import_and_by_a_supervisor(form):
    scene = Scene(form)
    scene.pay(1, 0, 100), scene.pay(2, 0, 100)
    scene.post((1, 2))
    assert scene.compare(1, 2).agrees
    day, friend = scene.start + 2, Target(TargetKind.MEMBER, scene.bank.members[1])
    rows = [(5_000_00, friend), (-5_000_00, Target(TargetKind.GENERAL, int(Chart.INVESTMENTS)))]
    import_rows(
        scene.coop,
        [Row(key_by_position(day, one, 9), day, one, to) for one, to in rows],
        scene.office.account,
    )
    found = scene.compare(1, 2)
    assert not found.agrees and found.bank == found.books and len(found.discrepancies) == 2
    assert scene.compare(1, 1).agrees
    assert (scene.correct_and_post((1, 2)), scene.gains) == ([("missing", 2)] * 2, [200, 0, 0])


def test_the_statement_corrects_the_amounts_and_days_of_a_connector():
    scene, key = Scene("mpesa", today=1), person("connector")
    coop, account, members = scene.coop, scene.office.account, scene.bank.members
    terms = replace(scene.office.terms, entry_maximum=1_000_00, daily_maximum=5_000_00)
    coop.checked(coop.directors[0], c("bank.change_account", account, *to_value(terms)))
    coop.checked(coop.directors[0], c("bank.appoint_connector", account, key))
    scene.bank.today = scene.start + 9
    scene.office.catch_up()
    real, evening = scene.pay(1, 0, 600), scene.pay(1, 2, 50)
    scene.pay(3, 2, 1)
    for receipt, day, amount, member in (
        (real.receipt, 1, 10, 0),
        ("XB9", 1, 590, 1),
        (evening.receipt, 2, 50, 2),
    ):
        row = Row(
            key_by_receipt(receipt, 1),
            scene.start + day,
            amount * 100,
            Target(TargetKind.MEMBER, members[member]),
        )
        assert coop.do(key, c("bank.post_confirmed", account, to_value(row)))
    assert sorted(scene.correct_and_post((1, 3))) == [("amount", 1), ("day", 2), ("missing", 1)]
    assert scene.gains == [600, 0, 51]


def test_a_review_names_the_day_to_which_false_entries_were_back_dated():
    scene = Scene("mt940")
    scene.pay(2, 0, 100), scene.pay(5, 0, 100)
    scene.post((1, 5))
    scene.bank.today += 3
    scene.office.catch_up()
    scene.pay(7, 0, 100)
    scene.post((6, 8))
    assert not scene.compare(6, 8, scene.coop.today).warnings
    day, friend = scene.start + 3, Target(TargetKind.MEMBER, scene.bank.members[1])
    rows = [(5_000_00, friend), (-5_000_00, Target(TargetKind.GENERAL, int(Chart.INVESTMENTS)))]
    rows = [Row(key_by_position(day, one, 9), day, one, to) for one, to in rows]
    import_rows(scene.coop, rows, scene.office.account)
    (warning,) = scene.compare(6, 8, scene.coop.today).warnings
    assert f"go back to {format_day(day)}, and 2 of them" in warning.render("en")
    found = scene.compare(3, 8, scene.coop.today)
    assert (found.agrees, found.warnings) == (False, [])


def test_a_supervisor_sees_what_only_the_bank_has_and_credits_that_it_does_not_confirm():
    scene = Scene("csv")
    paid = scene.pay(1, 0, 100)
    scene.post((1, 1))
    paid.payments = scene.pay(2, 1, 100, is_referenced=False).payments
    found = scene.compare(1, 2)
    assert [one.kind for one in found.discrepancies] == ["unconfirmed"] and len(found.unposted) == 1
    assert not found.agrees and scene.build((1, 2)).to_correct == []


def test_a_comparison_reads_as_much_whatever_was_posted_before_its_period():
    def count_gas(earlier):
        scene = Scene("camt")
        for day in (*[1, 2, 3] * earlier, 5, 6):
            scene.pay(day, 0, 100, is_referenced=day != 2)
        scene.post((1, 6))
        office, view = scene.office, scene.office.view
        found = compare_period(
            view, office.account, scene.read((5, 6)), Payers(), office.notes, scene.coop.today
        )
        assert found.agrees and found.known == 2
        return view.gas_used

    assert count_gas(1) == count_gas(20) > 0


# --- reversals


def list_suggested(scene):
    ((_, item, notes),) = [one for one in scene.office.list_open() if one[1].amount < 0]
    view = scene.office.view
    return [
        (one.reason, one.target.number)
        for one in suggest(view, item, notes, Payers(), [], AwaitedDebits(view))
    ]


@in_formats(without=("wechat", "alipay"))  # Their bills mark no entry as a reversal.
@pytest.mark.parametrize("first", [None, 1, 3])
@pytest.mark.parametrize("whose", [0, 1])
def test_a_reversal_never_takes_back_the_equal_payment_of_a_stranger(form, first, whose):
    """`first` is where the second download begins, if there are two. Member 1 has quoted no reference."""
    scene = Scene(form)
    paid = [scene.pay(1, 0, 500), scene.pay(2, 1, 500, is_referenced=False)]
    scene.give_back(3, paid[whose], is_anonymous=True)
    if first:
        scene.post((1, 2))
    scene.post((first or 1, 3))
    if form == "ofx" or (form != "mpesa" and (first, whose) == (3, 0)):  # Nothing that is at hand tells.
        assert list_suggested(scene)[-2:] == [("reversal", 0), ("reversal", scene.bank.members[0])]
        assert scene.gains == [500, 0, 0] and len(scene.office.list_open()) == 2
    else:
        scene.office.draw.random = lambda: 1  # The officers only take the suggestion.
        scene.office.assign_open_items()
        assert (scene.gains, len(scene.office.list_open())) == ([500 * whose, 0, 0], 1 - whose)


@pytest.mark.parametrize(("days", "count"), [(EQUAL_DAYS_MAX, 1), (EQUAL_DAYS_MAX + 1, 0)])
def test_a_credit_that_has_only_the_same_amount_is_suggested_for_a_month(days, count):
    scene = Scene("ofx", today=40)
    scene.give_back(1 + days, scene.pay(1, 0, 700), is_anonymous=True)
    scene.post((1, 39))
    assert len(list_suggested(scene)) == count


@in_all
def test_an_unpaid_cheque_is_taken_back_even_after_its_date_has_changed(form):
    scene = Scene(form)
    scene.pay(1, 2, 100)
    cheque = scene.pay(1, 0, 900)
    scene.post((1, 1))
    cheque.day += 1
    scene.give_back(3, cheque)
    scene.correct_and_post((1, 3))
    assert (scene.gains, scene.office.list_open()) == ([0, 0, 100], [])


@in_all
@pytest.mark.parametrize("is_posted", [False, True])
def test_an_ordinary_debit_takes_back_the_credit_whose_reference_it_quotes_and_no_other(form, is_posted):
    scene = Scene(form)
    cheque = scene.pay(1, 0, 900)
    scene.pay(1, 1, 900), scene.pay(1, 2, 900, is_referenced=False)
    if is_posted:
        scene.post((1, 1))
    scene.book(3, "payment", -900, cheque.payments[0]._replace(amount=-900_00))
    scene.book(3, "payment", -900, Payment(scene.bank.members[3], -900_00))
    scene.post((1, 3))
    assert scene.gains == [0, 900, 0]
    assert sorted(item.left for _, item, _ in scene.office.list_open()) == [-900_00, 900_00]
