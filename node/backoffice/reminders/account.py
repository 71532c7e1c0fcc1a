"""What is due for one account alone: its keys, loans, guarantees, savings and standing orders."""

from collections.abc import Iterable, Iterator
from typing import Final, NamedTuple

from node.backoffice.loan_standing import open_loan
from node.backoffice.reminders.bank import find_account_to_tell, list_bank_notices
from node.backoffice.reminders.cash import list_paper_withdrawals, list_undone
from node.backoffice.reminders.counter import list_counter_notices
from node.backoffice.reminders.debts import list_debts
from node.backoffice.reminders.guarantee_requests import find_member_to_tell, list_guarantee_requests
from node.backoffice.reminders.leaving import list_exit
from node.backoffice.reminders.records import find_change_time, list_record_change
from node.backoffice.reminders.reminder import Reminder, StateAtTime
from node.common.i18n.dates import say_day
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from protocol.contracts import auth, recovery, sched
from protocol.contracts.activity import ACTIVITY, find_activity
from protocol.contracts.assets.receipts import RECEIPTS, ReceiptState
from protocol.contracts.charging.records import MONTHS_OF, get_charge, list_in_force
from protocol.contracts.controls.counter_records import RECENT_CALLS, STOPPED_LETTERS
from protocol.contracts.directory.records import ENTRIES, EntryKind
from protocol.contracts.job_recovery import list_quarantined
from protocol.contracts.lending import records as lending
from protocol.contracts.members.records import MEMBERS, MemberStatus, get_member
from protocol.contracts.policies import compute_address
from protocol.contracts.restrictions import STOPS
from protocol.contracts.savings import records as savings
from protocol.contracts.security.records import list_given, list_guarantees
from protocol.contracts.security.requests import REQUESTS
from protocol.contracts.surplus import records as surplus
from protocol.contracts.teller.records import PAPER_RECEIPTS
from protocol.contracts.voting.deposits import DEPOSIT_CLAIMS
from protocol.contracts.voting.secret_records import ASKERS
from protocol.types import Address
from protocol.vm.view import View

INSTALMENT_DAYS: Final = 3
"""So long before its day an instalment is told."""
SAVINGS_DAYS: Final = 7
"""So long before and after its day the end of a term or of a notice is listed."""
_TERM_ENDS: Final = _("Savings {n}: the term ends on {day}")
_NOTICE_ENDS: Final = _("Savings {n}: the amount you gave notice for is available from {day}")


class Owner(NamedTuple):
    """Whose matters are read.

    Args:
        member: None for an account without a membership.
        key_version: of the key policy that the reader knows; None: no change of keys is listed.
    """

    account: Address
    member: int | None
    key_version: int | None = None


def list_own(at: StateAtTime, owner: Owner) -> list[Reminder]:
    """List the matters of an account. Cost: its own rows."""
    return [matter for source in _SOURCES for matter in source(at, owner)]


def list_owners(view: View, changed: Iterable[bytes]) -> Iterator[Address]:
    """List the accounts for which a change of these state keys can be a matter to tell at once."""
    for key in changed:
        for table in (auth.POLICIES, recovery.RECOVERIES, RECENT_CALLS, STOPS):
            if key.startswith(table.prefix):
                yield Address(key.removeprefix(table.prefix))
        if key.startswith(sched.JOBS.prefix):
            if (job := sched.JOBS.get(view, key)) and not job.is_waiting:
                yield job.owner
        elif key.startswith(MEMBERS.prefix):
            row = MEMBERS.get(view, key)
            if row is not None and row.status in (MemberStatus.DECEASED, MemberStatus.SUSPENDED):
                yield row.account
        elif key.startswith(ACTIVITY.prefix):
            if (activity := ACTIVITY.get(view, key)) and activity.has_notice:
                yield ACTIVITY.parts(key)[0]
        elif key.startswith(RECEIPTS.prefix):
            if (receipt := RECEIPTS.get(view, key)) and receipt.state >= ReceiptState.REFUNDED:
                yield receipt.member
        elif key.startswith(PAPER_RECEIPTS.prefix):
            if paper := PAPER_RECEIPTS.get(view, key):
                yield paper.member
        elif key.startswith(ENTRIES.prefix):
            owner, kind, __ = ENTRIES.parts(key)
            if kind == EntryKind.RECORD and find_change_time(view, owner):
                yield owner
        elif key.startswith(STOPPED_LETTERS.prefix):
            yield STOPPED_LETTERS.parts(key)[0]
        elif key.startswith(ASKERS.prefix):
            yield get_member(view, ASKERS.parts(key)[1]).account
        elif key.startswith(REQUESTS.prefix):
            if member := find_member_to_tell(view, key):
                yield get_member(view, member).account
        elif key.startswith(surplus.CLAIMS.prefix):
            yield Address(key.removeprefix(surplus.CLAIMS.prefix)[:20])
        elif key.startswith(DEPOSIT_CLAIMS.prefix):
            yield DEPOSIT_CLAIMS.parts(key)[0]
        elif key.startswith(lending.STATES.prefix):
            (number,) = lending.STATES.parts(key)
            if (stored := lending.STATES.get(view, key)) and stored.state.notices:
                borrower = lending.get_loan(view, number).member
                for member in (borrower, *dict(list_guarantees(view, number))):
                    yield get_member(view, member).account
        elif account := find_account_to_tell(view, key):
            yield account


def get_key_version(view: View, account: Address) -> int:
    """Return how often the keys of an account have changed."""
    row = auth.ACCOUNT.get(view, auth.ACCOUNT.key(account))
    return 0 if row is None else row.policy_version


def _list_key_changes(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    if row := recovery.RECOVERIES.get(at.view, recovery.RECOVERIES.key(owner.account)):
        text = _(
            "Another key takes over this account on {time}. If you did not ask for it",
            time=at.format_time(row.ready_at),
        )
        yield Reminder("recovery", str(row.job), "begun", text, "coop recover stop", row.ready_at, True)
    version = get_key_version(at.view, owner.account)
    stored = auth.POLICIES.get(at.view, auth.POLICIES.key(owner.account))
    is_only_revealed = version == 1 and stored is not None and compute_address(stored.policy) == owner.account
    if owner.key_version is not None and version > owner.key_version and not is_only_revealed:
        text = _("The keys of this account were changed. If that was not you, tell a teller at once")
        yield Reminder("key", str(version), "changed", text, is_urgent=True)


def _list_record_change(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    return list_record_change(at, owner.account)


def _list_restrictions(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    """Warn of a recorded death until the estate is opened, of a suspension, and of a stop while it runs."""
    row = None if owner.member is None else get_member(at.view, owner.member)
    if row is not None and row.status == MemberStatus.DECEASED and row.until:
        text = _(
            "You are recorded as deceased, and your account is frozen. An executor can be given it from "
            "{time}. "
            "Refute the report",
            time=at.format_time(row.estate_from),
        )
        command = "coop call members refute_death"
        yield Reminder("death", str(row.until), f"day {at.today}", text, command, row.estate_from, True)
    elif row is not None and row.status == MemberStatus.SUSPENDED:
        text = _("Your membership is suspended. Ask the board or a supervisor why")
        yield Reminder("suspension", str(row.until), "begun", text, is_urgent=True)
    if (stop := STOPS.get(at.view, STOPS.key(owner.account))) and stop.until:
        text = _("You are suspended from duty until {time}", time=at.format_time(stop.until))
        yield Reminder("stop", str(stop.since), "begun", text, time=stop.until, is_urgent=True)


def _list_dormancy(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    """Give the notice of dormancy, and then say that the account is dormant."""
    row = find_activity(at.view, owner.account)
    if row is None or not row.has_notice:
        return
    day = at.format_day_of(row.dormant_from)
    if row.is_dormant(at.now):
        stage, time = "dormant", 0
        text = _(
            "Your account has been dormant since {day}. Your money is safe; signing anything reactivates it",
            day=day,
        )
    else:
        stage, time = "notice", row.dormant_from
        text = _(
            "Your account becomes dormant on {day} unless you sign something or pay money in before then",
            day=day,
        )
    facts = {"status": stage, "day": str(day)}
    yield Reminder("dormancy", str(row.noticed_at), stage, text, "coop stay-active", time, facts=facts)


def _list_instalments(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    """List of each running loan what is due now, and its next instalment if nothing is or that is near."""
    if owner.member is None:
        return
    view = at.view
    for __, number in lending.LOANS.scan_index(view, lending.BY_MEMBER, owner.member):
        loan = lending.get_loan(view, number)
        if loan.status != lending.LoanStatus.ACTIVE:
            continue
        book = open_loan(view, number, at.today)
        product, notices = book.product, book.state.notices
        rows = map(book.row, range(book.state.unpaid_n, loan.rows))
        unpaid = [row for row in rows if row.owed]
        due = book.count_due()
        if due and unpaid:
            yield _make_due(at, number, product.asset, due, [row.due_day for row in unpaid], notices)
        coming = next((row for row in unpaid if row.due_day > at.today), None)
        is_near = coming is not None and coming.due_day - at.today <= INSTALMENT_DAYS
        lacking = 0 if coming is None else coming.owed - book.state.advance
        if coming is not None and lacking > 0 and (is_near or not due):
            text = _(
                "Loan {loan}: next instalment {sum} on {day}",
                loan=number,
                sum=at.format_amount(lacking, product.asset),
                day=say_day(coming.due_day),
            )
            subject, time = f"{number}.{coming.due_day}", at.begin_of(coming.due_day)
            facts = _name_loan(number, lacking, coming.due_day)
            yield Reminder("instalment", subject, "near" if is_near else "", text, time=time, facts=facts)


def _make_due(
    at: StateAtTime, number: int, asset: int, due: int, unpaid_days: list[int], notices: int
) -> Reminder:
    """Return what a loan is owed now: told on the day of each instalment, and with each notice."""
    oldest = unpaid_days[0]
    text = _(
        "Loan {loan}: {sum} due since {day}",
        loan=number,
        sum=at.format_amount(due, asset),
        day=say_day(oldest),
    )
    command = _("coop loan repay {loan} AMOUNT", loan=number)
    facts = _name_loan(number, due, oldest)
    newest = max([day for day in unpaid_days if day <= at.today], default=oldest)
    if notices:
        return Reminder("late", f"{number}.{newest}", f"notice {notices}", text, command, facts=facts)
    return Reminder("instalment", f"{number}.{newest}", "due", text, command, facts=facts)


def _name_loan(number: int, minor: int, day: int) -> dict[str, int | str]:
    return {"loan": number, "amount": str(minor), "day": str(say_day(day))}


def _list_debts(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    return list_debts(at, owner.account, owner.member)


def _list_guarantees(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    for number, guarantee in () if owner.member is None else list_given(at.view, owner.member):
        stored = lending.STATES.get(at.view, lending.STATES.key(number))
        if not (guarantee.is_active and stored and stored.state.notices):
            continue
        if lending.get_loan(at.view, number).status == lending.LoanStatus.ACTIVE:
            text = _(
                "Loan {loan} of member {member}, which you guarantee, is overdue",
                loan=number,
                member=guarantee.borrower,
            )
            subject, stage = f"{number}.{stored.state.unpaid_n}", f"notice {stored.state.notices}"
            yield Reminder("guarantee", subject, stage, text, facts={"loan": number})


def _list_guarantee_requests(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    return list_guarantee_requests(at, owner.member)


def _list_savings(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    if owner.member is None:
        return
    for __, number in savings.ACCOUNTS.scan_index(at.view, savings.BY_MEMBER, owner.member):
        account = savings.ACCOUNTS.get(at.view, savings.ACCOUNTS.key(number))
        assert account is not None, "the index names it"
        notice_day = account.notice_day if account.notice else 0
        for kind, day, words in (("term", account.matures, _TERM_ENDS), ("notice", notice_day, _NOTICE_ENDS)):
            if abs(day - at.today) <= SAVINGS_DAYS:
                text, time = words(n=number, day=say_day(day)), at.begin_of(day)
                yield Reminder(kind, f"{number}.{day}", "near", text, time=time, facts={"account": number})


def _list_orders(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    for number, job in list_quarantined(at.view, owner.account):
        text = _("Standing order {n} has failed and stopped", n=number)
        command = f"coop standing-order retry {number}"
        yield Reminder("order", f"{number}.{job.runs}", "stopped", text, command, facts={"job": number})


def _list_claims(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    for key, claim in surplus.CLAIMS.scan(at.view, owner.account):
        __, asset, plan = surplus.CLAIMS.parts(key)
        text = _(
            "{sum} of the surplus is waiting for you to collect", sum=at.format_amount(claim.amount, asset)
        )
        yield Reminder("claim", str(plan), "waits", text, "coop surplus claim", facts={"plan": plan})


def _list_deposits(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    for key, deposit in DEPOSIT_CLAIMS.scan(at.view, owner.account):
        __, number = DEPOSIT_CLAIMS.parts(key)
        text = _(
            "Your deposit of {sum} for proposal {n} is waiting for you to collect",
            sum=at.format_amount(deposit.amount, deposit.asset),
            n=number,
        )
        command = f"coop call voting claim_deposit {number}"
        yield Reminder("deposit", str(number), "waits", text, command, facts={"proposal": number})


def _list_cash_notices(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    yield from list_undone(at, owner.account)
    yield from list_paper_withdrawals(at, owner.account)


def _list_counter_notices(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    return list_counter_notices(at, owner.account)


def _list_outside_money(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    return list_bank_notices(at, owner.account, owner.member)


def _list_exit(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    return list_exit(at, owner.member)


def _list_new_charges(at: StateAtTime, owner: Owner) -> Iterator[Reminder]:
    """Announce the periodic charges whose new price has not begun yet."""
    for listed in () if owner.member is None else list_in_force(at.view):
        if listed.on in MONTHS_OF and at.today < (stored := get_charge(at.view, listed.charge)).price_from:
            name, day = format_line(stored.terms.name), stored.price_from
            text = _("{name}: a new charge or price applies from {day}", name=name, day=say_day(day))
            subject, time = f"{listed.charge}.{day}", at.begin_of(day)
            yield Reminder(
                "charges", subject, "decided", text, "coop charges", time, facts={"charge": listed.charge}
            )


_SOURCES: Final = (
    _list_key_changes,
    _list_record_change,
    _list_restrictions,
    _list_dormancy,
    _list_cash_notices,
    _list_counter_notices,
    _list_outside_money,
    _list_instalments,
    _list_debts,
    _list_guarantees,
    _list_guarantee_requests,
    _list_savings,
    _list_exit,
    _list_new_charges,
    _list_orders,
    _list_claims,
    _list_deposits,
)
