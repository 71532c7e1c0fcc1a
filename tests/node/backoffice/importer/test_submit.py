"""An opening book on its way into a chain: tried first, stopped anywhere, and never twice."""

import json
import shlex
from contextlib import closing
from datetime import date

import pytest

from node.backoffice.founding.single_founder import OFFICES
from node.backoffice.importer import submit
from node.backoffice.importer.dry_run import try_book
from node.backoffice.importer.opening_balances import OpeningBook
from node.backoffice.importer.opening_limits import list_offices
from node.backoffice.importer.opening_parts import TakeOver, cut_parts
from node.backoffice.importer.ports import Step
from node.backoffice.importer.source_data import OldAccount, OldDeposit
from node.backoffice.importer.submit import Stage, find_state, load_book
from node.common.errors import OperationError
from node.common.i18n.message import computed, verbatim
from protocol.contracts import opening
from protocol.contracts.members.take_over import take_office
from protocol.contracts.opening_limits import OFFICES_MAX
from tests.node.backoffice.importer.generated_records import (
    GIVEN,
    balance_books,
    invent_books,
    invent_loan,
    invent_member,
)
from tests.node.backoffice.importer.imported_coop import FOUNDER, local_chain
from tests.node.backoffice.importer.test_build import refusal

THREE_PARTS = invent_books(90)


@pytest.fixture
def chain(tmp_path, monkeypatch):
    monkeypatch.setattr(submit, "PAUSE_SECONDS", 0)
    with local_chain(tmp_path, GIVEN) as founded:
        yield founded


class Killed(Exception):
    pass


class Disturbed:
    """A chain whose gateway does something else at some of the calls."""

    def __init__(self, chain, disturb):
        self.genesis, self.read_clock, self._chain = chain.genesis, chain.read_clock, chain
        self._disturb, self.calls = disturb, 0

    def call(self, method, **params):
        self.calls += 1
        return self._disturb(self.calls, lambda: self._chain.call(method, **params))


def report(chain):
    return {
        row["class"]: int(row["balance"])
        for row in chain.call("treasury_report", asset=1)["value"]["classes"]
    }


def find_root_of_next_day(chain):
    """Until a transaction expires, the state keeps the time at which it was signed."""
    chain.pass_days(1)
    return chain.store.header(chain.executor.head.height).state_root


def test_a_trial_sends_nothing_and_foretells_the_books(chain, tmp_path):
    book, height = chain.make(tmp_path / "books", THREE_PARTS), chain.executor.head.height
    trial = try_book(chain, book, chain.registrar.address)
    assert trial.is_first and chain.executor.head.height == height
    refusal("books.refused", try_book, chain, book, bytes(20))
    refusal("books.stalled", load_book, chain, book, chain.registrar)
    chain.begin(book)
    seen = []
    load_book(chain, book, chain.registrar, lambda *told: seen.append(told))
    assert seen == [(Step.PARTS, done, 3) for done in range(4)]
    assert report(chain) == trial.balances and trial.balances[3990] == 0

    branch = chain.make(tmp_path / "branch", balance_books([invent_member(5, national_number="")]))
    assert branch.members[0].number == 91 and not try_book(chain, branch, chain.registrar.address).is_first


@pytest.mark.parametrize(
    ("row", "members", "loans"),
    [
        ("member M-0002", {"joined": date(2026, 12, 1)}, {}),
        ("member M-0002", {"deposits": (OldDeposit("Regular Savings", 5),) * 17}, {}),
        ("loan LN/7", {}, {"granted": 1}),
    ],
)
def test_a_trial_names_the_row_that_the_chain_would_refuse(chain, tmp_path, row, members, loans):
    books = balance_books(
        [invent_member(1), invent_member(2, **members)], [invent_loan(7, "M-0001", **loans)]
    )
    book = chain.make(tmp_path / "books", books)
    error = refusal("books.refused", try_book, chain, book, chain.registrar.address)
    assert error.what == f"The chain rejected {row}."
    chain.begin(book)
    assert "part 1 of 1" in refusal("books.refused", load_book, chain, book, chain.registrar).what


def test_a_load_that_is_killed_after_each_call_goes_on_to_the_same_books(chain, tmp_path, monkeypatch):
    monkeypatch.setattr(submit, "PARTS_UNDER_WAY", 2)
    book = chain.make(tmp_path / "books", THREE_PARTS)
    foretold = try_book(chain, book, chain.registrar.address).balances
    chain.begin(book)
    height, stages = chain.executor.head.height, set()
    with closing(chain.fork(tmp_path / "undisturbed")) as undisturbed:
        load_book(undisturbed, book, chain.registrar)
        root = find_root_of_next_day(undisturbed)

    def kill_once_a_block_is_made(calls, call):
        before, answer = chain.executor.head.height, call()
        if chain.executor.head.height > before:
            raise Killed
        return answer

    while (state := find_state(chain, book)).stage is Stage.BEGUN:
        stages.add(state.parts_done)
        with pytest.raises(Killed):
            load_book(Disturbed(chain, kill_once_a_block_is_made), book, chain.registrar)
    load_book(chain, book, chain.registrar)
    assert stages == {0, 1, 2, 3} and chain.executor.head.height == height + 4
    assert report(chain) == foretold and find_root_of_next_day(chain) == root


@pytest.mark.parametrize("is_applied", [False, True])
def test_a_load_outlasts_lost_requests_and_lost_answers(chain, tmp_path, is_applied):
    book = chain.make(tmp_path / "books", THREE_PARTS)
    foretold = try_book(chain, book, chain.registrar.address).balances
    chain.begin(book)

    def lose_some(calls, call):
        if calls not in (2, 5, 9, 13, 14, 20):
            return call()
        if is_applied:
            call()
        raise OperationError("rpc.unreachable", *[verbatim("lost")] * 3)

    load_book(Disturbed(chain, lose_some), book, chain.registrar)
    assert find_state(chain, book).stage is Stage.FINISHED and report(chain) == foretold


def test_a_load_gives_up_when_nothing_moves(chain, tmp_path, monkeypatch):
    book = chain.make(tmp_path / "books", invent_books(2))
    chain.begin(book)
    monkeypatch.setattr(submit, "STALL_SECONDS", -1)

    def fail_after_the_start(calls, call):
        if calls > 1:
            raise OperationError(
                "node.not_ready", *[computed(lambda language: f"no quorum ({language})")] * 3
            )
        return call()

    error = refusal("books.stalled", load_book, Disturbed(chain, fail_after_the_start), book, chain.registrar)
    assert error.why == "no quorum (en)"


def test_a_book_that_was_stopped_is_begun_anew_or_resumed(chain, tmp_path):
    book, board = chain.make(tmp_path / "books", THREE_PARTS), chain.sitting.board
    chain.begin(book)
    assert chain.do(opening.stop.instruction(1), key=board).is_ok
    assert find_state(chain, book).stage is Stage.NOT_BEGUN
    chain.begin(book)

    def stop_after_a_part(calls, call):
        answer = call()
        if find_state(chain, book) == (Stage.BEGUN, 2, 1):
            assert chain.do(opening.stop.instruction(2), key=board).is_ok
        return answer

    refusal("books.stalled", load_book, Disturbed(chain, stop_after_a_part), book, chain.registrar)
    assert find_state(chain, book) == (Stage.STOPPED, 2, 1)
    foretold = try_book(chain, book, chain.registrar.address).balances
    chain.begin(book)
    load_book(chain, book, chain.registrar)
    assert report(chain) == foretold


@pytest.mark.parametrize("form", [1, 2])
def test_offices_and_both_sides_of_a_class_are_loaded_under_either_version(tmp_path, form):
    offices = {office: [FOUNDER] for office in (*OFFICES, "board")}
    equipment = (OldAccount("151", "Safe", 1510, 900), OldAccount("152", "Depreciation", 1510, -300))
    with local_chain(tmp_path, GIVEN, offices=offices, form=form) as chain:
        books = balance_books([invent_member(1, card=FOUNDER)], accounts=equipment)
        book = chain.make(tmp_path / "books", books)
        method, *arguments = shlex.split(submit.format_call(submit.make_begin(chain, book)))
        lines = [int(line["balance"]) for line in json.loads(arguments[4]) if line["class"] == 1510]
        assert (method, lines) == (
            ("opening.begin", [600]) if form == 1 else ("opening.begin_with_offices", [-300, 900])
        )
        trial = try_book(chain, book, chain.registrar.address)
        chain.begin(book)
        load_book(chain, book, chain.registrar)
        assert report(chain) == trial.balances and trial.balances[1510] == 600


def test_a_decision_names_a_limited_number_of_offices():
    def make_book(count):
        calls = [TakeOver(take_office.instruction(bytes([n]) * 20, "board", 0), 1) for n in range(count)]
        return OpeningBook(GIVEN.cut_over, 1, "KES", 2, 100, (), (), (), cut_parts(calls))

    assert len(list_offices(make_book(OFFICES_MAX))) == OFFICES_MAX
    refusal("books.chain", list_offices, make_book(OFFICES_MAX + 1))
