"""Auditors' engagements and findings."""

from protocol.contracts.audit.records import ENGAGEMENTS, FINDINGS, FindingState
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("audit", weight=0.7)
moves.add_drawn("reply", weight=0.5)


@moves.add("engage", at_first=1)
def engage(history):
    reader = history.add_person()
    history.call("auth.open", by=history.officer("registrar"), address=reader)
    history.call(
        "audit.engage",
        reader=reader,
        scope=history.pick(1, 15),
        first_day=history.today - 365,
        last_day=history.today,
        until=history.time + history.pick(25, 80) * DAY,
    )
    for _ in range(2):
        yield 10 * DAY
        act_as_auditor(history)
        follow_up(history)


@moves.add("raise", "end", weight=2)
def act_as_auditor(history):
    if found := history.pick_row(ENGAGEMENTS, where=lambda engagement: engagement.terms.until > history.time):
        number, engagement = found
        method, reader = "audit.end" if history.chance(0.2) else "audit.raise", engagement.terms.reader
        history.call(method, by=reader, from_=reader, engagement=number, owner="treasurer")


@moves.add("answer", "settle", weight=2)
def follow_up(history):
    if found := history.pick_row(FINDINGS, where=lambda finding: finding.state <= FindingState.ANSWERED):
        number, finding = found
        history.call("audit.answer", from_=history.officer(finding.owner), finding=number)
        history.call("audit.settle", from_=finding.raised_by, finding=number)


@moves.add("set_limit", weight=0.2)
def set_limit(history):
    history.call("audit.set_limit", name="P6", low_bp=history.pick(None, 11_000), high_bp=None)
