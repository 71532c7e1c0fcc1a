"""Stalled work as the board and the operators see it, and the board's retry from a director's own machine."""

import pytest

from node.backoffice.jobs import stalled
from node.backoffice.jobs.stalled import (
    DEFERRED,
    NAMED_MAX,
    PARKED,
    QUARANTINED,
    STATES,
    list_stalled,
    say_rest,
)
from node.backoffice.reminders.account import Owner, list_own, list_owners
from node.backoffice.reminders.reminder import StateAtTime
from node.common.failure import Exit
from node.daemon.monitoring.stalled_work import StalledWork
from protocol.contracts import deferrals, parked
from protocol.contracts.lending import daily_job
from protocol.contracts.members.records import SUSPENSION_SECONDS
from protocol.contracts.parked import Hook, Item, Parking
from protocol.params import PARKED_RETRY_SECONDS
from protocol.vm.view import View
from tests.node.cli.member.founded_shell import Town, found, open_town
from tests.planted_faults import planting
from tests.protocol.contracts.controls.jobs import lend, quarantine_journal_entry
from tests.protocol.contracts.test_voting_obstacles import end_vote_of_frozen_proposer
from tests.protocol.founded import DAY, DOC, c
from tests.protocol.ledger_world import ALICE, person
from tests.protocol.test_hooks import planted


def look(town: Town) -> StalledWork:
    """Return the watcher of a node that has just started."""
    watcher = StalledWork(town.chain.store)
    watcher.look()
    return watcher


def test_a_director_sees_a_quarantined_job_and_the_board_retries_it(town: Town) -> None:
    coop, member, watcher = town.coop, person("m4"), look(town)
    assert town.ok("d0", "jobs") == "No job has stalled.\n" and not watcher.warnings
    job = quarantine_journal_entry(coop, member, [person(f"m{n}") for n in (1, 2, 3)])
    text = f"Job {job}, journal entry 1, is quarantined"
    watcher.look()
    assert watcher.warnings == look(town).warnings == [f"{text}: coopd jobs"]
    assert [watcher.count(state) for state in STATES] == [1, 0, 0]
    assert town.json("d0", "jobs") == [
        {"state": QUARANTINED, "text": text, "job": job, "error": "ledger.funds"}
    ]
    assert f"{text}: coop jobs retry {job}" in town.ok("d0", "due") and text not in town.ok("m5", "due")
    assert f"{job} 号定时任务（1 号记账申请入账）因出错停用" in town.ok("d0", "--lang zh jobs")
    code, refusal = town.run("m5", "jobs")
    assert code and "rpc.not_yours" in refusal

    coop.do(person("d0"), c("assets.transfer", person("d0"), member, 1, coop.share, None))
    request = town.file("d0", f"jobs retry {job}")
    town.ok("d1", f"--yes approvals approve {request}")
    assert text in town.ok("m0", "jobs")
    town.ok("d2", f"--yes approvals approve {request}")
    coop.run()
    watcher.look()
    assert coop.free(member) == 0 and not watcher.warnings and text not in town.ok("d0", "due")


def test_founders_retry_a_daily_run_that_has_faulted(new_town: Town) -> None:
    town, coop, saver = new_town, new_town.coop, person("m4")
    coop.do(saver, c("savings.open", saver, 1, coop.share))
    savings = coop.running.by_name["savings"]
    with planting(next(one for one in savings.methods if one.name == "run_day")):
        coop.wait(DAY)
    (item,) = town.json("d0", "jobs")
    assert f"daily run of {coop.ask('savings', 'product', 1).name}, is quarantined" in item["text"]
    assert f"coop jobs retry {item['job']}" in town.ok("d1", "due")
    request = town.file("d0", f"jobs retry {item['job']}")
    for name in ("d1", "d2"):
        town.ok(name, f"--yes approvals approve {request}")
    assert coop.run().job_receipts[0].is_ok and town.json("d0", "jobs") == []


def test_a_warning_names_a_deferred_loan_until_it_has_been_processed(town: Town) -> None:
    coop, borrower, officer = town.coop, person("m4"), person("m5")
    committee = [officer, person("m6"), person("m1")][: coop.ask("lending", "product", 1).approvals]
    coop.committee = committee
    coop.checked(coop.directors[-1], *[c("members.grant_role", one, "credit", 0) for one in committee])
    coop.do(borrower, c("savings.open", borrower, 1, 5 * coop.share))
    coop.run(seconds=190 * DAY)
    loan = lend(coop, borrower, 2)
    with planted("touch", owner=daily_job):
        coop.wait(35 * DAY)
    (warning,) = look(town).warnings
    assert warning.startswith(f"Loan {loan} has been deferred by the daily run since ")
    assert [(one["state"], one["error"]) for one in town.json("d0", "jobs")] == [(DEFERRED, "tx.fault")]
    coop.wait(DAY)
    assert not look(town).warnings


def test_a_parked_item_is_told_to_the_board_and_the_public_warning_names_no_member(town: Town) -> None:
    coop, number = town.coop, town.coop.number[person("m4")]
    coop.checked(coop.directors[-1], c("members.suspend", number, DOC))
    with planted("settle_member", number):
        coop.run(seconds=SUSPENSION_SECONDS)
    watcher = look(town)
    assert watcher.warnings == ["A scheduled change of member status is parked after a fault: coopd jobs"]
    assert f"The change of status of member {number} is parked after a fault: coop jobs" in town.ok(
        "d0", "due"
    )
    coop.run(seconds=PARKED_RETRY_SECONDS)
    watcher.look()
    assert not watcher.warnings


@pytest.fixture
def old_town(tmp_path, monkeypatch):
    yield from open_town(found(tmp_path / "old", is_staffed=False, form=1), tmp_path, monkeypatch)


def test_under_the_first_rules_a_retry_says_what_to_adopt(old_town: Town) -> None:
    code, text = old_town.run("d0", "--yes jobs retry 1")
    assert code == Exit.REFUSED and "coop upgrades propose" in text


def test_every_hook_and_every_kind_of_deferred_item_has_a_name(new_coop, monkeypatch) -> None:
    view = View(new_coop.state)
    for hook in Hook.words():
        parked.FAULTS.put(view, parked.key_of(Item(hook)), Parking(1, 1))
    for kind in deferrals.KINDS:
        kind.table.put(view, kind.table.key(1, 17), deferrals.Deferral(new_coop.today, 1))
    items = list_stalled(view, new_coop.running)
    assert len({one.text for one in items}) == len(Hook.words()) + len(deferrals.KINDS)
    assert say_rest(items[:NAMED_MAX]) is None and "(1)" in say_rest(items[: NAMED_MAX + 1])
    monkeypatch.setattr(stalled, "ITEMS_MAX", 2)
    assert [one.state for one in list_stalled(view, new_coop.running)] == [PARKED] * 2 + [DEFERRED] * 2
    for most, is_cut in ((len(Hook.words()), False), (len(Hook.words()) - 1, True)):
        monkeypatch.setattr(stalled, "ITEMS_MAX", most)
        items = [one for one in list_stalled(view, new_coop.running) if one.state == PARKED]
        assert ("Only the first" in items[-1].text, "more than" in say_rest(items * 2)) == (is_cut, is_cut)


def test_a_proposer_is_reminded_of_a_deposit_that_waits() -> None:
    hall, number = end_vote_of_frozen_proposer()
    at = StateAtTime(View(hall.state), hall.running, hall.time, 0, lambda minor, _: str(minor), bytes.hex)
    (reminder,) = list_own(at, Owner(ALICE.address, None))
    assert (reminder.kind, reminder.command) == ("deposit", f"coop call voting claim_deposit {number}")
    assert ALICE.address in list_owners(at.view, hall.state.items())
