"""Random histories of the approvals queue: it stays consistent, and in the end it is empty."""

from collections import Counter
from random import Random

from protocol.contracts import sched
from protocol.contracts.controls.contract import CONTRACT
from protocol.contracts.controls.events import Executed, Expired, Rejected
from protocol.contracts.controls.records import ITEM_REQUESTS, NEEDS, PROGRAMS, REQUESTS, VOTES_AGAINST
from protocol.contracts.restrictions import STOPS
from protocol.vm.view import View
from tests.protocol.contracts.controls.examples import prepare_examples
from tests.protocol.founded import DAY, c

STEPS = 300


def check_queue(coop):
    """Check that each request and each temporary stop has its own job, and that nothing else is left."""
    view = View(coop.state)
    requests = {REQUESTS.parts(key)[0]: row for key, row in REQUESTS.scan(view)}
    for table in (NEEDS, PROGRAMS):
        assert {table.parts(key)[0] for key, _ in table.scan(view)} == set(requests)
    for table in (ITEM_REQUESTS, VOTES_AGAINST):
        assert {table.parts(key)[0] for key, _ in table.scan(view)} <= set(requests)
    jobs = {
        sched.JOBS.parts(key)[0]: job for key, job in sched.JOBS.scan(view) if job.contract == CONTRACT.id
    }
    owners = [*requests.values(), *[stop for _, stop in STOPS.scan(view) if stop.until]]
    assert sorted(jobs) == sorted(owner.job for owner in owners)
    assert [job for job in jobs.values() if job.tries] == []
    return requests


def live(seed):
    """Run a random history; returns how often each event occurred."""
    prepared, list_calls = prepare_examples()
    coop, draw, seen = prepared.fork(), Random(seed), Counter()
    officers = [*coop.directors, *coop.members[:15], coop.till, coop.bank, coop.registrar]
    for _ in range(STEPS):
        requests, who, action = check_queue(coop), draw.choice(officers), draw.random()
        if action < 0.45 or not requests:
            calls = draw.sample(sorted(list_calls(who).items()), draw.choice((1, 1, 1, 2)))
            calls.append(
                ("members.revoke_role", (draw.choice(officers), draw.choice(("credit", "treasurer"))))
            )
            calls.append(("members.grant_role", (draw.choice(coop.members), "valuer", 0)))
            chosen = draw.sample(calls, draw.choice((1, 1, 2)))
            receipt = coop.request(who, *[c(name, *arguments) for name, arguments in chosen])
        elif action < 0.8:
            receipt = coop.approve(draw.choice([who, *coop.directors]), draw.choice(list(requests)))
        elif action < 0.97:
            method = draw.choice(("controls.withdraw", "controls.reject", "controls.execute"))
            receipt = coop.send(who, c(method, draw.choice(list(requests))))
        else:
            jobs = coop.run(seconds=draw.choice((DAY, 3 * DAY, 15 * DAY))).job_receipts
            seen.update((event.contract, event.event) for job in jobs for event in job.events)
            continue
        seen.update((event.contract, event.event) for event in receipt.events)
    coop.wait(40 * DAY)
    assert check_queue(coop) == {}
    return seen


def test_the_queue_stays_consistent_and_empties_itself():
    seen = sum(map(live, range(4)), Counter())
    assert [event for event in (Executed, Rejected, Expired) if not seen[CONTRACT.id, event.TYPE.id]] == []
