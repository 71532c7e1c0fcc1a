"""Limits, findings, stopped jobs and the surplus reach their mailboxes once."""

import asyncio
from pathlib import Path

import pytest

from node.backoffice.founding.programs import call
from node.backoffice.notifier.database import Source
from node.backoffice.notifier.notifier import BULK_SECONDS
from node.backoffice.reminders.officers import list_shared
from node.backoffice.reminders.reminder import OPERATORS, StateAtTime
from node.backoffice.risk.indicators import Limit
from node.cli.operator.notify_commands import PAUSE_SECONDS
from node.devtools.localnet.demo_coop import BOARD, NAMES
from node.devtools.localnet.demo_genesis import demo_address
from node.gateway.report_worker import SCRAPE_WAIT_SECONDS
from node.wallet.subscription import Contact
from protocol.builtins import LATEST
from protocol.contracts import sched
from protocol.contracts.ledger.accounts import FROZEN_IN
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.savings.records import ADDRESS_OF as SAVINGS
from protocol.contracts.surplus.records import Line, Terms
from protocol.params import JOB_RETRY_SECONDS
from protocol.vm.records import replace
from protocol.vm.view import View
from tests.node.backoffice.notifier.conftest import DAY, Post, open_post
from tests.node.backoffice.notifier.test_notifier import count_rows, pass_days
from tests.node.backoffice.surplus.year_chain import (
    ASSET,
    YearChain,
    address_of,
    confirm,
    key_of,
    pay,
    vote_for,
)
from tests.node.cli.member.member_shell import Village
from tests.node.gateway.conftest import open_gateway
from tests.patience import PATIENCE_SECONDS
from tests.protocol.calls import audit
from tests.protocol.contracts.coop_world import HASH
from tests.protocol.contracts.surplus_world import HOURS


def test_a_limit_crossed_by_one_unit_reaches_the_board_in_the_next_round_and_then_weekly(
    post: Post, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("node.gateway.report_worker.SCRAPE_WAIT_SECONDS", PATIENCE_SECONDS)
    post.subscribe("ada", "dan")
    (watch,) = asyncio.run(post.village.gateway.service.report_worker.look()).watches.values()
    deposits, assets = watch.reading.ratios["E5"].part, watch.reading.ratios["E5"].whole
    limit = deposits * 10_000 // assets + 1
    room = (limit * assets - deposits * 10_000) // (10_000 - limit)
    monkeypatch.setattr("node.backoffice.risk.limits.load_limits", lambda view: {"E5": Limit(high_bp=limit)})
    post.act(f"till cash in ada {room // 100}.{room % 100:02} slip-1")
    assert post.work() == []
    post.act("till cash in ada 0.01 slip-2")
    post.notifier.run_round()
    assert count_rows(post.box.take(), "E5") == {("dan", "E5"): 1}
    post.act("till cash in ada 5 slip-3")
    assert post.work() + post.work(6 * DAY) == []
    assert count_rows(pass_days(post, 2), "E5.*2040-07-19") == {("dan", "E5.*2040-07-19"): 1}


def test_a_warning_reaches_the_whole_board_within_a_minute_behind_any_queue(
    post: Post, monkeypatch: pytest.MonkeyPatch
) -> None:
    """With the default rate, at the worst moment: it has just been used up."""
    monkeypatch.setattr("node.gateway.report_worker.SCRAPE_WAIT_SECONDS", PATIENCE_SECONDS)
    with post.book.db:
        for name in NAMES:
            contact = Contact("mail", f"{name}@members.test", has_detail=True)
            account = post.village.home.format_address(demo_address(name))
            post.book.put_contact(account, contact, 0, 0, Source.REGISTRAR)
    post.act("ada propose budget Courses 'treasury.transfer 1 2 5'")
    assert len(post.work(DAY + 60) + post.work(BULK_SECONDS)) == 20
    post.act("ada loan apply 1 600 12 480000 shed")
    assert post.work() == []
    monkeypatch.setattr("node.backoffice.risk.limits.load_limits", lambda view: {"E5": Limit(high_bp=1)})
    assert post.work(1) == []
    mails = post.work(BULK_SECONDS - 1)
    assert sorted(to for to, text in mails[: len(BOARD)] if "E5" in text) == sorted(BOARD)
    later = [mail for _ in range(4) for mail in post.work(BULK_SECONDS)]
    assert later and not any("E5" in text for _, text in later)
    # The look that finds the limit, the wait for room, and the pause before each.
    assert SCRAPE_WAIT_SECONDS + BULK_SECONDS + 2 * PAUSE_SECONDS < 60


@pytest.mark.slow
def test_a_finding_is_told_to_its_owner_and_an_overdue_one_to_the_board(post: Post) -> None:
    chain = post.village.chain
    post.subscribe("ada", "dan", "eve")
    post.village.daemon.commit(
        chain.act("ada", getattr(audit, "raise")(demo_address("ada"), 0, 1, "treasurer", 0, HASH))
    )
    assert count_rows(pass_days(post, 1), "Answer finding 1") == {("eve", "Answer finding 1"): 2}
    assert count_rows(post.work(14 * DAY), "overdue") == {
        (name, "overdue"): 1 for name in ("ada", "dan", "eve")
    }
    post.village.daemon.commit(chain.act("eve", audit.answer(demo_address("eve"), 1, HASH)))
    assert count_rows(pass_days(post, 1), "has been answered") == {("ada", "has been answered"): 1}


@pytest.mark.slow
def test_a_job_in_quarantine_is_told_to_its_owner_and_that_of_a_contract_to_operators(post: Post) -> None:
    post.subscribe("ada")
    post.act("ada savings open 1 300", "ada order create bo 60000 +1h")
    mails = [mail for seconds in (3_700, *JOB_RETRY_SECONDS, 60) for mail in post.work(seconds)]
    assert count_rows(mails, "coop standing-order retry") == {("ada", "coop standing-order retry"): 1}
    with post.village.chain.store.view() as state:
        view = View(state)
        key, job = next((key, job) for key, job in sched.JOBS.scan(view) if job.owner == SAVINGS)
        sched.JOBS.put(view, key, replace(job, state=sched.JobState.QUARANTINED))
        (shared,) = list_shared(StateAtTime(view, LATEST, job.due, 0, lambda *_: "", bytes.hex), (), ())
    assert "daily run of" in shared.matter.text and OPERATORS in shared.accounts


@pytest.mark.slow
def test_a_surplus_that_is_paid_and_a_claim_that_waits(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    frozen = call("ledger.freeze", (address_of(2), Chart.FREE_BALANCE, ASSET, 0), FROZEN_IN)
    chain = YearChain(tmp_path / "store", "2040-12-01", more=[frozen])
    chain.commit()
    for gateway in open_gateway(chain):
        village = Village(gateway, tmp_path / "home", monkeypatch)
        chain.go_to("2041-01-10")
        chain.close_year(2040, 100_000)
        chain.note("hours", 2040, {1: 100, 2: 250})
        number = chain.plan(Terms(ASSET, 2040, (Line("By hours", HOURS, rate_ppm=1_000_000),)))
        file = confirm(chain, tmp_path, number)
        chain.commit_later(vote_for(chain, number) - chain.now)
        with open_post(village, tmp_path, monkeypatch) as post:
            for member in (1, 2):
                village.home.keyring.save(f"m{member}", key_of(member), None)
            post.subscribe("m1", "m2")
            assert post.work() == []
            pay(chain, file, number)
            paid, waits = "surplus of 2040 has been paid", "2.50 CNY of the surplus is waiting"
            assert count_rows(pass_days(post, 1), paid, waits) == {
                ("m1", paid): 1,
                ("m2", paid): 1,
                ("m2", waits): 1,
            }
