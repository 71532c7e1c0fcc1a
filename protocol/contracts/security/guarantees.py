"""Guarantees: offered, taken back, replaced, made smaller as the loan is repaid, and called.

A promise is locked in the guarantor's savings as it is made, so nothing has to be looked for when it is
called. The books keep what is promised as a memorandum, Dr 9010, Cr 9011.
"""

from typing import Annotated

from protocol.contracts.ledger.accounts import account_key, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import leg
from protocol.contracts.ledger.liens import LienError, count_owed
from protocol.contracts.members.records import (
    MemberId,
    MemberStatus,
    get_by_account,
    get_member,
)
from protocol.contracts.members.status import bind, unbind
from protocol.contracts.savings.errors import SavingsError
from protocol.contracts.savings.methods import lock, seize, unlock
from protocol.contracts.savings.records import ACCOUNTS, AccountId, get_product, get_savings, sum_savings
from protocol.contracts.savings.reversals import count_free_savings
from protocol.contracts.security.errors import SecurityError
from protocol.contracts.security.events import Called, Holds, Replaced, Stood
from protocol.contracts.security.records import (
    ADDRESS_OF,
    GUARANTEE,
    GUARANTEES_MAX,
    ID,
    LOANS_MAX,
    SUB_MAX,
    Case,
    Guarantee,
    GuaranteeState,
    LoanId,
    check_borrower,
    get_case,
    get_guarantee,
    get_limits,
    list_cases,
    list_given,
    list_guarantees,
    put_guarantee,
)
from protocol.contracts.security.replaced_loans import list_replaced
from protocol.contracts.security.rules import SecurityRules
from protocol.elections.decision import WHOLE_BP
from protocol.errors import CallFailed
from protocol.money import Rounding, mul_div, split_by_weight
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import Owner
from protocol.vm.declare import method
from protocol.vm.records import replace
from protocol.vm.values import Amount, Positive
from protocol.vm.view import View

# --- methods


@method(ID, 3, Owner("owner"), gas=200, zh="用{account}中的{amount}为{loan}担保。借款人不还，就从这笔钱里扣")
def offer_guarantee(
    ctx: Context, owner: Address, loan: LoanId, account: AccountId, amount: Positive
) -> Amount:
    """Offer to guarantee a loan with part of one's own savings; returns the amount.

    Rules: 1. an active member, not the borrower, once for a loan. 2. as many as the loan takes, and as the
        co-op lets a member give. 3. all that a member promises is at most its part of what he saves. 4. no
        loan of his own is long overdue, and he is under no lien. 5. it closes no ring. 6. from version 3 on,
        for a top-up, the guarantees that it will end count towards no limit, and what they lock in the same
        account is not locked twice.
    """
    view = ctx.view
    case = get_case(view, loan)
    guarantor, record = get_by_account(view, owner)
    if record.status != MemberStatus.ACTIVE:
        fail(SecurityError.STANDING, "security.guarantor", MemberStatus.ACTIVE, record.status)
    if guarantor == case.borrower:
        fail(SecurityError.TERMS, "security.other_member", None, guarantor)
    if GUARANTEE.get(view, GUARANTEE.key(loan, guarantor)) is not None:
        fail(SecurityError.STATE, "security.once", 1, 2)
    ending = _list_ending(ctx, loan, case, guarantor)
    _check_count(view, loan, case, guarantor, len(ending))
    _check_own_loans(view, guarantor)
    if owed := count_owed(view, owner, case.asset):  # a guarantee would put savings beyond set-off
        fail(LienError.UNDER_LIEN, "lending.lien", owed, 0)
    savings = get_savings(view, account)
    if savings.member != guarantor:
        fail(SavingsError.NO_ACCOUNT, "security.account_of_member", None, account)
    if get_product(view, savings.product).asset != case.asset:
        fail(SecurityError.TERMS, "security.asset", case.asset, get_product(view, savings.product).asset)
    _check_sum(view, guarantor, case.asset, amount, sum([old.held for old in ending]))
    check_ring(view, guarantor, case.borrower)
    held = max(amount - sum([old.held for old in ending if old.account == account]), 0)
    lock(ctx, account, held)
    put_guarantee(view, loan, guarantor, Guarantee(case.borrower, account, amount, held))
    bind(view, guarantor, ID)
    ctx.emit(Stood(loan, guarantor, amount))
    return amount


@method(ID, 4, Owner("owner"), gas=60, pause_seconds_max=0, zh="撤回对{loan}的担保")
def withdraw_guarantee(ctx: Context, owner: Address, loan: LoanId) -> Amount:
    """Withdraw a guarantee offer, unless the loan is disbursed; returns the amount released.

    An offer made later, which was not needed, can be taken back as well.
    """
    guarantor, _ = get_by_account(ctx.view, owner)
    return _end_offer(ctx, loan, guarantor)


@method(ID, 5, Owner("owner"), gas=60, zh="谢绝{guarantor}为{loan}担保")
def decline_guarantee(ctx: Context, owner: Address, loan: LoanId, guarantor: MemberId) -> Amount:
    """Decline a guarantee offer, as the borrower; returns the amount released."""
    case = get_case(ctx.view, loan)
    check_borrower(ctx, case, owner)
    return _end_offer(ctx, loan, guarantor)


def _end_offer(ctx: Context, loan: int, guarantor: int) -> int:
    guarantee = get_guarantee(ctx.view, loan, guarantor)
    if guarantee.state != GuaranteeState.OFFERED:
        fail(SecurityError.STATE, "security.offered", GuaranteeState.OFFERED, guarantee.state)
    end_guarantee(ctx, loan, guarantor, guarantee)
    return guarantee.held


@method(ID, 6, Owner("owner"), gas=120, zh="让{by}接替对{loan}的担保")
def substitute(
    ctx: Context, owner: Address, loan: LoanId, by: Annotated[MemberId, "who has offered as much"]
) -> Amount:
    """Transfer one's own guarantee to another member; returns the amount that they guarantee.

    Rules: 1. he has offered at least as much, which is his consent. 2. what he offered beyond it is free.
        3. the old guarantor keeps his claim to what he has paid.
    """
    view = ctx.view
    case = get_case(view, loan)
    guarantor, _ = get_by_account(view, owner)
    old, new = get_guarantee(view, loan, guarantor), get_guarantee(view, loan, by)
    if not old.is_active or new.state != GuaranteeState.OFFERED:
        fail(SecurityError.STATE, "security.substitute", GuaranteeState.OFFERED, new.state)
    if new.held < old.held:
        fail(SecurityError.TOO_MUCH, "security.substitute", old.held, new.held)
    _check_own_loans(view, by)
    unlock(ctx, new.account, new.held - old.held)
    put_guarantee(view, loan, by, replace(old, account=new.account, called=0))
    _note(ctx, case, loan, old.held)
    if old.called and SecurityRules.of(ctx).replaced_keep_claims:
        unlock(ctx, old.account, old.held)
        _note(ctx, case, loan, -old.held)
        put_guarantee(view, loan, guarantor, replace(old, held=0, state=GuaranteeState.REPLACED))
        ctx.emit(Holds(loan, guarantor, held=0))
    else:
        end_guarantee(ctx, loan, guarantor, old)
    ctx.emit(Replaced(loan, guarantor, by))
    return old.held


# --- limits


def _list_ending(ctx: Context, loan: int, case: Case, guarantor: int) -> list[Guarantee]:
    """List a member's guarantees that end when an application is disbursed, because it is a top-up."""
    if not SecurityRules.of(ctx).top_up_guarantees or case.is_bound:
        return []
    found = [GUARANTEE.get(ctx.view, GUARANTEE.key(old, guarantor)) for old in list_replaced(ctx.view, loan)]
    return [guarantee for guarantee in found if guarantee is not None]


def _check_count(view: View, loan: int, case: Case, guarantor: int, ending: int) -> None:
    others = list_guarantees(view, loan)
    most = GUARANTEES_MAX if case.is_bound else min(case.guarantors_max, GUARANTEES_MAX)
    if len(others) >= most:
        fail(SecurityError.TOO_MANY, "security.guarantors", most, len(others) + 1)
    given, limit = len(list_given(view, guarantor)), get_limits(view).guarantees_max
    if given - ending >= limit or (ending and given >= LOANS_MAX):
        fail(SecurityError.TOO_MANY, "security.guarantees", limit, given + 1)


def _check_own_loans(view: View, guarantor: int) -> None:
    for loan, case in list_cases(view, guarantor):
        if case.is_late:
            fail(SecurityError.LATE, "security.own_loan", None, loan)


def _check_sum(view: View, guarantor: int, asset: int, more: int, ending: int) -> None:
    """Check that all that a member promises in an asset is at most its part of what he saves in it."""
    promised = sum([g.held for loan, g in list_given(view, guarantor) if get_case(view, loan).asset == asset])
    promised -= ending
    most = sum_savings(view, guarantor, asset) * get_limits(view).factor_bp // WHOLE_BP
    if promised + more > most:
        fail(SecurityError.TOO_MUCH, "security.savings", max(most - promised, 0), more)


def list_neighbours(view: View, member: int) -> tuple[int, ...]:
    """List whom a member stands for and who stands for him, ascending."""
    found = [guarantee.borrower for _, guarantee in list_given(view, member)]
    for loan, _ in list_cases(view, member):
        found += [guarantor for guarantor, _ in list_guarantees(view, loan)]
    return tuple(sorted(dict.fromkeys(found)))


def find_ring(view: View, guarantor: int, borrower: int) -> int:
    """Return the length of the ring that a promise is part of, or would close; 0: none of up to three.

    Rules: 1. two members who stand for each other. 2. three of whom each two are tied, whichever way: what
        one cannot pay falls on the others.
    """
    if any(g.borrower == guarantor for _, g in list_given(view, borrower)):
        return 2
    mine, theirs = list_neighbours(view, guarantor), list_neighbours(view, borrower)
    return 3 if any(third in theirs for third in mine if third not in (guarantor, borrower)) else 0


def check_ring(view: View, guarantor: int, borrower: int) -> None:
    """Check that a promise closes no ring that the co-op refuses.

    Raises:
        CallFailed: RING.
    """
    limit = get_limits(view).ring_length
    length = find_ring(view, guarantor, borrower) if limit else 0
    if length and length <= limit:
        fail(SecurityError.RING, "security.ring", limit, length)


# --- for `api.py`


def begin(ctx: Context, loan: int, case: Case) -> None:
    """Let the offers for a loan count from now on."""
    for guarantor, guarantee in list_guarantees(ctx.view, loan):
        put_guarantee(ctx.view, loan, guarantor, replace(guarantee, state=GuaranteeState.ACTIVE))
        _note(ctx, case, loan, guarantee.held)


def lock_rest(ctx: Context, loan: int, case: Case) -> None:
    """Lock what the guarantors of a top-up have promised out of savings that the replaced loans held.

    Raises:
        CallFailed: STATE when a guarantor has used that money since. The borrower does not learn the balance.
    """
    view = ctx.view
    for guarantor, guarantee in list_guarantees(view, loan):
        if rest := guarantee.amount - guarantee.held:
            try:
                lock(ctx, guarantee.account, rest)
            except CallFailed as failed:
                if failed.code not in (SavingsError.NOT_FREE, SavingsError.NO_ACCOUNT):
                    raise
                fail(SecurityError.STATE, "security.savings_withdrawn", None, guarantor)
            put_guarantee(view, loan, guarantor, replace(guarantee, held=guarantee.amount))
            _note(ctx, case, loan, rest)


def restore_guarantee(ctx: Context, loan: int, guarantor: int, guarantee: Guarantee) -> bool:
    """Let a guarantee that has ended bind again, with nothing locked; returns whether there was room."""
    view = ctx.view
    others = dict(list_guarantees(view, loan))
    if guarantor in others or len(others) >= GUARANTEES_MAX or len(list_given(view, guarantor)) >= LOANS_MAX:
        return False
    put_guarantee(view, loan, guarantor, replace(guarantee, held=0))
    bind(view, guarantor, ID)
    return True


def lock_again(ctx: Context, loan: int, guarantor: int, guarantee: Guarantee, at_most: int) -> None:
    """Lock more for a guarantee, as far as its savings account still exists and has free money."""
    if ACCOUNTS.get(ctx.view, ACCOUNTS.key(guarantee.account)) is None:
        return
    more = min(at_most, count_free_savings(ctx.view, guarantee.account))
    if more > 0:
        lock(ctx, guarantee.account, more)
        _note(ctx, get_case(ctx.view, loan), loan, more)
        put_guarantee(ctx.view, loan, guarantor, replace(guarantee, held=guarantee.held + more))
        ctx.emit(Holds(loan, guarantor, guarantee.held + more))


def shrink_guarantees(ctx: Context, loan: int, case: Case, out: int, whole: int, spare: int) -> int:
    """Free what guarantees hold beyond their part of the principal that is out; returns the sum.

    Rules: 1. no more than the loan can spare; if that is less, each frees his part of it.
    """
    active = [(n, g) for n, g in list_guarantees(ctx.view, loan) if g.is_active]
    needed = [mul_div(g.amount, out, whole, Rounding.CEIL) for _, g in active]
    more = tuple([max(g.held - left, 0) for (_, g), left in zip(active, needed, strict=True)])
    freed = min(sum(more), spare)
    if not freed:
        return 0
    for (guarantor, guarantee), part in zip(active, split_by_weight(freed, more), strict=True):
        if part:
            unlock(ctx, guarantee.account, part)
            _note(ctx, case, loan, -part)
            put_guarantee(ctx.view, loan, guarantor, replace(guarantee, held=guarantee.held - part))
            ctx.emit(Holds(loan, guarantor, guarantee.held - part))
    return freed


def call_guarantees(ctx: Context, loan: int, amount: int, target: bytes) -> int:
    """Let the guarantors of a loan pay an amount, each by what he holds; returns what was paid.

    Rules: 1. by largest remainder, ties to the smaller number. 2. each pays at most what he holds.
    """
    active = [(n, g) for n, g in list_guarantees(ctx.view, loan) if g.is_active and g.held]
    amount = min(amount, sum([g.held for _, g in active]))
    if not amount:
        return 0
    parts = split_by_weight(amount, tuple([g.held for _, g in active]))
    for (guarantor, guarantee), part in zip(active, parts, strict=True):
        if not part:
            continue
        seize(ctx, guarantee.account, part, target, PostingCode.GUARANTEE_CALLED)
        _note(ctx, get_case(ctx.view, loan), loan, -part)
        paid = replace(guarantee, held=guarantee.held - part, called=guarantee.called + part)
        put_guarantee(ctx.view, loan, guarantor, paid)
        ctx.emit(Called(loan, guarantor, amount=part))
    return amount


def pay_back_guarantors(ctx: Context, loan: int, case: Case, source: bytes, amount: int) -> int:
    """Give guarantors back what they have paid, each his part of what is left of it; returns the sum.

    Rules: 1. by largest remainder, ties to the smaller number. 2. each gets at most what he has paid.
    """
    called = [(n, g) for n, g in list_guarantees(ctx.view, loan) if g.called]
    amount = min(amount, sum([g.called for _, g in called]))
    if not amount:
        return 0
    parts = split_by_weight(amount, tuple([g.called for _, g in called]))
    for (guarantor, guarantee), part in zip(called, parts, strict=True):
        if part:
            target = account_key(get_member(ctx.view, guarantor).account, Chart.FREE_BALANCE, case.asset)
            open_account(ctx.view, target)
            leg(
                ctx,
                source,
                target,
                part,
                PostingCode.GUARANTOR_REPAID,
                loan.to_bytes(5, "big"),
                past_lien=True,
            )
            put_guarantee(ctx.view, loan, guarantor, replace(guarantee, called=guarantee.called - part))
    return amount


def end_guarantee(ctx: Context, loan: int, guarantor: int, guarantee: Guarantee) -> None:
    """Free what a guarantee holds, and forget it."""
    view = ctx.view
    if (
        guarantee.held or not SecurityRules.of(ctx).skips_empty_locks
    ):  # an account in which nothing is locked may be closed
        unlock(ctx, guarantee.account, guarantee.held)
    if guarantee.is_active:
        _note(ctx, get_case(view, loan), loan, -guarantee.held)
    GUARANTEE.delete(view, GUARANTEE.key(loan, guarantor))
    unbind(view, guarantor, ID)
    ctx.emit(Holds(loan, guarantor, held=0))


def _note(ctx: Context, case: Case, loan: int, more: int) -> None:
    """Keep the memorandum of what is promised."""
    given, contra = (
        account_key(ADDRESS_OF, number, case.asset, loan & SUB_MAX)
        for number in (Chart.GUARANTEES, Chart.GUARANTEES_CONTRA)
    )
    for name in (given, contra):
        open_account(ctx.view, name)
    if more > 0:
        leg(ctx.enter(ID), given, contra, more, PostingCode.GUARANTEE_GIVEN)
    elif more < 0:
        leg(ctx.enter(ID), contra, given, -more, PostingCode.GUARANTEE_ENDED)
