"""Days in a row: since when, acceptances, the verdict, and the files that keep them."""

import csv
from datetime import date, timedelta
from pathlib import Path

import pytest

from node.backoffice.importer.reconcile.balances import Crediting, Item
from node.backoffice.importer.reconcile.day_report import (
    SHOWN_LINES_MAX,
    Report,
    list_remarks,
    list_rows,
    write_json,
)
from node.backoffice.importer.reconcile.differences import Difference, Holder, Total
from node.backoffice.importer.reconcile.exit_criteria import (
    CLEAN_DAYS_NEEDED,
    DAYS_NEEDED,
    Acceptance,
    ComparedDay,
    Verdict,
    compute_verdict,
    follow_days,
    list_skipped,
)
from node.backoffice.importer.reconcile.run_log import RunLog
from node.common.errors import OperationError

FIRST = date(2040, 3, 10)


def gap(amount, number="M-1"):
    return Difference(Holder.MEMBER, number, Item.SHARES, "", 1_000 + amount, 1_000)


def on(offset, amount=0, *, accepted=0, **more):
    acceptances = [Acceptance(gap(accepted), "=omari", "rounding")] if accepted else []
    differences = [gap(amount)] if amount else []
    return ComparedDay(
        FIRST + timedelta(offset), differences, {Item.BANK: Total(-5, 7)}, acceptances=acceptances, **more
    )


def summaries(days):
    return [summary for summary, _ in follow_days(days)]


def test_a_difference_is_open_since_its_first_day_also_over_a_skipped_one():
    days = summaries([on(0), on(1, 5), on(3, 9), on(4), on(5, 9)])
    assert [one.open_since and (one.open_since - FIRST).days for one in days] == [None, 1, 1, None, 5]
    assert list_skipped(days) == [FIRST + timedelta(2)]


@pytest.mark.parametrize(
    ("amounts", "open_"),
    [
        ((5, 5, 4), [0, 0, 0]),
        ((5, 6, 5), [0, 1, 1]),
        ((5, 2, 3), [0, 0, 1]),
        ((5, -1, -1), [0, 1, 1]),
        ((5, 0, 5), [0, 0, 1]),
        ((6, 5, 5), [1, 1, 1]),
    ],
)
def test_an_acceptance_holds_until_the_difference_grows_turns_or_closes(amounts, open_):
    days = [on(at, amount, accepted=5 * (at == 0)) for at, amount in enumerate(amounts)]
    assert [one.open for one in summaries(days)] == open_


def test_the_verdict_names_each_thing_that_is_missing():
    def judge(days):
        return compute_verdict(summaries(days))

    clean = [on(at) for at in range(DAYS_NEEDED)]
    assert judge(clean).is_ready and judge(clean[1:]) == Verdict(1, 0, None, None)
    for spoilt in (lambda at: on(at, 5), lambda at: on(at, faults=1)):
        for back, missing in ((CLEAN_DAYS_NEEDED + 1, 0), (CLEAN_DAYS_NEEDED, 1), (1, CLEAN_DAYS_NEEDED)):
            days = [spoilt(at) if at == DAYS_NEEDED - back else on(at) for at in range(DAYS_NEEDED)]
            assert judge(days) == Verdict(0, missing, None, None)
    march = [on(at) for at in range(-9, 22)]
    assert judge(march) == Verdict(0, 0, date(2040, 3, 31), None)
    for credited, missing in ((FIRST, date(2040, 7, 1)), (date(2040, 4, 1), None)):
        last = on(DAYS_NEEDED, crediting=Crediting(credited, date(2040, 7, 1)))
        assert judge([*clean, last]) == Verdict(0, 0, None, missing)


def test_the_log_keeps_a_day_once_and_writes_no_formula(tmp_path):
    log = RunLog(tmp_path)
    for day in (on(2, 5), on(0, 9), on(0, 5, accepted=5)):
        log.save_day(day)
    assert list(log.walk_days()) == [on(0, 5, accepted=5), on(2, 5)]
    log.save_csv(summaries(log.walk_days()), 2)
    rows = list(csv.DictReader(log.csv_path.read_text("utf-8-sig").splitlines()))
    assert [(row["result"], row["accepted"]) for row in rows] == [
        ("clean", "1"),
        ("not compared", ""),
        ("clean", "1"),
    ]
    assert (rows[0]["bank_old"], rows[0]["bank_chain"], rows[0]["accepted_by"]) == (
        "'-0.05",
        "0.07",
        "'=omari: rounding",
    )
    (tmp_path / "parallel" / f"{FIRST}.json").write_text("{")
    with pytest.raises(OperationError, match="has been modified"):
        list(log.walk_days())


@pytest.mark.parametrize("count", [SHOWN_LINES_MAX, SHOWN_LINES_MAX + 1])
def test_a_long_report_shows_open_lines_first_and_says_what_it_leaves_out(count):
    differences = [gap(1, f"M\x1b{number}") for number in range(count)]
    ((summary, lines),) = follow_days(
        [ComparedDay(FIRST, differences, {}, acceptances=[Acceptance(differences[0], "a", "b")])]
    )
    report = Report(1, summary, lines, [], True, [], False, True, [], compute_verdict([summary]), 2, "")
    assert len(list_rows(report)) == SHOWN_LINES_MAX and list_rows(report)[0][0] == "M 1"
    assert ("and 1 more" in list_remarks(report, Path())[0]) == (count > SHOWN_LINES_MAX)
    assert len(write_json(report, "en")["differences"]) == count
