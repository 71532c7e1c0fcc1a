"""What is due for several accounts: votes, the work of officers, and what operators must know."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import islice
from typing import Final

from node.backoffice.jobs.failed_proposals import list_failed_proposals
from node.backoffice.jobs.stalled import NAMED_MAX, list_stalled, say_rest
from node.backoffice.reminders.account import Owner
from node.backoffice.reminders.cash import list_pending_cash
from node.backoffice.reminders.officer_keys import list_unconfirmed_keys
from node.backoffice.reminders.reminder import OPERATORS, Reminder, SharedReminder, StateAtTime
from node.backoffice.reminders.requests import NEEDS_RETRY, list_recoveries, list_requests
from node.backoffice.reminders.standing import judge_spending, list_spending, read_sum
from node.backoffice.reminders.votes import list_votes
from node.backoffice.risk.descriptions import describe_alarm
from node.backoffice.risk.limits import Watch
from node.common.i18n.message import Message, _
from node.common.journal.memo_text import format_line
from protocol.contracts import auth, policies, sched
from protocol.contracts.audit import records as audit
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.roles import SUPERVISORS
from protocol.contracts.lending.decisions import is_for_members
from protocol.contracts.lending.outage_waiver import list_open_outages
from protocol.contracts.lending.product_records import get_product
from protocol.contracts.lending.records import APPROVALS, Loan, get_loan
from protocol.contracts.members.records import BOARD, OFFICES, find_by_account, get_member
from protocol.contracts.multisig import records as multisig
from protocol.contracts.multisig.signers import find_rule, get_policy
from protocol.contracts.restrictions import is_stopped
from protocol.contracts.shares.transfers import TRANSFERS
from protocol.contracts.surplus import records as surplus
from protocol.contracts.treasury import records as treasury
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.view import View

OFFICE_SECONDS: Final = 30 * SECONDS_PER_DAY
"""So long before its end an office is told."""
APPLICANTS_MAX: Final = 20
"""Only the newest applicants are named, since some never come to be verified. One reminder has the rest."""
SURPLUS_DAYS: Final = 30
"""So long after its declaration a surplus that is paid is listed."""


def list_shared(
    at: StateAtTime,
    applications: Iterable[int],
    missing_operators: Iterable[str],
    applicants: Sequence[int] = (),
) -> list[SharedReminder]:
    """List the shared matters. Cost: what is open, whatever the number of members.

    Args:
        applications: numbers of the loans that are applied for.
        missing_operators: whose nodes this one does not reach.
        applicants: member numbers of those who have applied for membership, oldest first.
    """
    return [
        *[shared for source in _SOURCES for shared in source(at)],
        *_list_unverified(at, applicants),
        *_list_applications(at, applications),
        *_list_missing(at, missing_operators),
    ]


def list_limits(at: StateAtTime, watches: Mapping[int, Watch]) -> list[SharedReminder]:
    """List for the board the limits that are crossed, from the indicators of each asset: told once a week."""
    return [
        SharedReminder(
            Reminder(
                "limit",
                f"{asset}.{name}.{alarm.since}",
                f"week {(at.today - alarm.since) // 7}",
                describe_alarm(watch, name).without_stop(),
                facts={"indicator": name},
            ),
            at.list_holders(BOARD),
        )
        for asset, watch in watches.items()
        for name, alarm in watch.alarms.items()
    ]


def select_shared(view: View, shared: Iterable[SharedReminder], owner: Owner) -> list[Reminder]:
    """Return those of the shared matters that concern an account."""
    return [
        matter
        for matter, accounts, concerns in shared
        if owner.account in accounts or (concerns and owner.member and concerns(view, owner.member))
    ]


def may_decide(view: View, officer: Address, loan: Loan) -> bool:
    """Return whether an officer is one of those who decide on an application."""
    product, borrower = get_product(view, loan.product), get_member(view, loan.member)
    decides = auth.holds_role(view, officer, product.committee) and borrower.account != officer
    return decides and not is_for_members(view, product, borrower)


def _make_work(
    at: StateAtTime,
    kind: str,
    number: int,
    text: Message,
    command: str,
    officers: Iterable[Address],
    source: str = "",
) -> SharedReminder:
    """Return work that waits: its stage is the day, so it is told at once, and then once a day.

    Args:
        source: of the item in the approvals queue, if it is one.
    """
    facts: dict[str, int | str] = {kind: number, "item": f"{source}-{number}"} if source else {kind: number}
    matter = Reminder(kind, str(number), f"day {at.today}", text, command, facts=facts)
    return SharedReminder(matter, frozenset(officers))


def _list_spending(at: StateAtTime) -> Iterator[SharedReminder]:
    """List payments and journal entries for their approvers, and for the supervisors while they can veto."""
    for item in list_spending(at.view):
        row, standing, number = item.read(at.view), judge_spending(at, item), item.number
        amount = at.format_amount(*read_sum(at.view, row))
        if isinstance(row, treasury.Payment):
            kind, command = "payment", f"coop treasury approve {number}"
            text = _("Payment {n} of {sum} is awaiting your approval", n=number, sum=amount)
        else:
            kind, command = "journal", f"coop approvals show journal-{number}"
            text = _("Journal entry {n} of {sum} is awaiting your approval", n=number, sum=amount)
        name, told = f"{kind}-{number}", standing.undecided
        if standing.needs_retry:
            text, command, told = (
                NEEDS_RETRY(n=name),
                f"coop approvals retry {name}",
                frozenset(standing.signed),
            )
        elif row.due and at.signers.rules.one_queue:
            text = _(
                "{item} of {sum} is approved; you can veto it until {time}",
                item=name,
                sum=amount,
                time=at.format_time(row.due),
            )
            command, told = f"coop approvals show {name}", at.list_holders(SUPERVISORS)
        yield _make_work(at, kind, number, text, command, told, kind)


def _list_unverified(at: StateAtTime, applicants: Sequence[int]) -> Iterator[SharedReminder]:
    """List for the registrars the applicants whose identity nobody has verified; each is told once."""
    rows = ((number, get_member(at.view, number)) for number in reversed(applicants))
    unverified = (one for one in rows if not one[1].kyc_level)
    for number, row in islice(unverified, APPLICANTS_MAX):
        text = _("Applicant {n} is awaiting identity verification", n=number)
        command = f"coop kyc verify {number}"
        matter = Reminder("applicant", str(number), "applied", text, command, facts={"member": number})
        yield SharedReminder(matter, at.list_holders(auth.REGISTRAR) - {row.account})
    if older := next(unverified, None):
        text = _("Applicant {n} and perhaps earlier ones are also awaiting identity verification", n=older[0])
        matter = Reminder("applicant", "rest", "applied", text, f"coop kyc verify {older[0]}")
        yield SharedReminder(matter, at.list_holders(auth.REGISTRAR))


def _list_applications(at: StateAtTime, numbers: Iterable[int]) -> Iterator[SharedReminder]:
    view = at.view
    for number in numbers:
        loan = get_loan(view, number)
        text = _("Loan {n} is awaiting your decision", n=number)
        officers = [
            one
            for one in at.list_holders(get_product(view, loan.product).committee)
            if may_decide(view, one, loan) and not APPROVALS.get(view, APPROVALS.key(number, one))
        ]
        yield _make_work(at, "loan", number, text, f"coop loan approve {number}", officers, "loan")


def _list_transfers(at: StateAtTime) -> Iterator[SharedReminder]:
    """List transfers of shares for the directors, or the founders, who neither give nor receive them."""
    transfers = list(TRANSFERS.scan(at.view))
    founders = (
        {one for one in Officers(at.view).founders if not is_stopped(at.view, one)} if transfers else set()
    )
    for key, row in transfers:
        member, class_ = TRANSFERS.parts(key)
        text = _(
            "Member {n} asks to transfer {shares} shares to member {receiver}",
            n=member,
            shares=row.shares,
            receiver=row.receiver,
        )
        command = f"coop shares approve-transfer {member}" + (
            "" if class_ == 1 else f" --share-class {class_}"
        )
        reminder = Reminder(
            "transfer", f"{member}.{class_}", f"day {at.today}", text, command, facts={"member": member}
        )
        parties = {get_member(at.view, one).account for one in (member, row.receiver)}
        yield SharedReminder(reminder, (at.list_holders(BOARD) | founders) - parties)


def _list_pending(at: StateAtTime) -> Iterator[SharedReminder]:
    view, table = at.view, multisig.PENDINGS
    for __, number in table.scan_index(view, multisig.BY_ACCOUNT):
        pending = table.get(view, table.key(number))
        assert pending is not None, "the index names it"
        if pending.ready_at or pending.expires < at.now:
            continue
        policy, version = get_policy(view, pending.account)
        if version == pending.policy_version:
            rule = find_rule(view, number, pending.account)
            signers = at.list_signers(policies.read_policy(rule.policy) if rule else policy)
            if Officers(view).is_founding(pending.account):
                source = "program"
                text = _("Board resolution {n} is awaiting your approval", n=number)
            else:
                source = ""
                text = _("Program {n} is awaiting your signature", n=number)
            command = f"coop multisig show {number}"
            yield _make_work(at, "pending", number, text, command, signers - set(pending.approvals), source)


def _list_findings(at: StateAtTime) -> Iterator[SharedReminder]:
    """List an open finding for its owner, an answered one for who raised it, an overdue one for all."""
    for *__, number in audit.FINDINGS.scan_index(at.view, audit.UNSETTLED):
        finding = audit.FINDINGS.get(at.view, audit.FINDINGS.key(number))
        assert finding is not None, "the index names it"
        command, day = f"coop audit show {number}", at.format_day_of(finding.due)
        if finding.state == audit.FindingState.ANSWERED:
            text = _("Finding {n} has been answered", n=number)
            stage = f"answered {finding.changed}"
            matter = Reminder("finding", str(number), stage, text, command, facts={"finding": number})
            yield SharedReminder(matter, frozenset({finding.raised_by}))
        elif finding.is_overdue(at.now):
            text = _("Finding {n} has been overdue since {day}", n=number, day=day)
            told = at.list_holders(finding.owner, BOARD) | {finding.raised_by}
            yield _make_work(at, "overdue", number, text, command, told)
        else:
            text = _("Answer finding {n} by {day}", n=number, day=day)
            yield _make_work(at, "finding", number, text, command, at.list_holders(finding.owner))


def _list_offices(at: StateAtTime) -> Iterator[SharedReminder]:
    for key, office in OFFICES.scan(at.view):
        if office.in_effect and at.now < office.term_end <= at.now + OFFICE_SECONDS:
            holder, role = OFFICES.parts(key)
            assert isinstance(holder, bytes) and isinstance(role, str)
            member = find_by_account(at.view, Address(holder))
            text = _(
                "The role {role}{whose} ends on {day}",
                role=format_line(role),
                whose=_(" of member {n}", n=member) if member else "",
                day=at.format_day_of(office.term_end),
            )
            subject = f"{holder.hex()}.{role}.{office.term_end}"
            matter = Reminder("office", subject, "near", text, time=office.term_end, facts={"role": role})
            yield SharedReminder(matter, at.list_holders(BOARD) | {Address(holder)})


def _list_outages(at: StateAtTime) -> Iterator[SharedReminder]:
    """Tell the board, once a day, by when it can waive the penalties of an outage."""
    ends = [one.record.last_day for one in list_open_outages(at.view, at.today) if not one.record.is_waived]
    if ends:
        text = _(
            "Decide by {day} whether to waive the loan penalties of the outage",
            day=at.format_day_of(at.begin_of(min(ends))),
        )
        yield _make_work(at, "outage", min(ends), text, "coop loan waive-outage", at.list_holders(BOARD))


def _list_paid(at: StateAtTime) -> Iterator[SharedReminder]:
    for __, declaration in surplus.DECLARATIONS.scan(at.view):
        plan = surplus.get_plan(at.view, declaration.plan)
        if plan.state == surplus.PlanState.PAID and at.today <= plan.declared_day + SURPLUS_DAYS:
            text = _("The surplus of {year} has been paid; see your part", year=plan.terms.year)
            time, facts = at.begin_of(plan.declared_day), {"plan": declaration.plan}
            matter = Reminder(
                "surplus", str(declaration.plan), "paid", text, "coop surplus", time, facts=facts
            )
            yield SharedReminder(matter, concerns=lambda view, member: True)


def _list_jobs(at: StateAtTime) -> Iterator[SharedReminder]:
    """List stalled work for the operators and the board, which is the founders until they hand over."""
    stalled = list_stalled(at.view, at.registry)
    if not stalled:
        return
    told = at.list_holders(BOARD, sched.SCHEDULER) | {*Officers(at.view).founders, OPERATORS}
    for one in stalled[:NAMED_MAX]:
        command, facts = (f"coop jobs retry {one.job}", {"job": one.job}) if one.job else ("coop jobs", {})
        yield SharedReminder(Reminder("job", one.subject, "stopped", one.text, command, facts=facts), told)
    if rest := say_rest(stalled):
        yield SharedReminder(Reminder("job", "rest", f"day {at.today}", rest, "coop jobs"), told)


def _list_failed_proposals(at: StateAtTime) -> Iterator[SharedReminder]:
    """List a passed proposal that has failed for its proposer, the board, the supervisors and operators."""
    for one in list_failed_proposals(at.view, at.registry, at.now):
        proposer, facts = get_member(at.view, one.proposer).account, {"proposal": one.number}
        told = at.list_holders(BOARD, SUPERVISORS) | {*Officers(at.view).founders, proposer, OPERATORS}
        matter = Reminder("proposal", str(one.number), "failed", one.text, one.command, facts=facts)
        yield SharedReminder(matter, told)


def _list_missing(at: StateAtTime, operators: Iterable[str]) -> Iterator[SharedReminder]:
    for name in operators:
        text = _("The node of {name} is unreachable", name=format_line(name))
        matter = Reminder("operator", name, f"day {at.today}", text, "coopd status", is_urgent=True)
        yield SharedReminder(matter, frozenset({OPERATORS}))


_SOURCES: Final = (
    list_votes,
    list_requests,
    list_recoveries,
    list_unconfirmed_keys,
    list_pending_cash,
    _list_spending,
    _list_transfers,
    _list_pending,
    _list_findings,
    _list_offices,
    _list_outages,
    _list_paid,
    _list_jobs,
    _list_failed_proposals,
)
