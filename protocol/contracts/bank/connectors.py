"""Connectors: their appointment, the entries that they post, and those that wait for a treasurer.

A connector holds no role, so it can neither file nor approve a request, and reads nobody's file. Its entries
have the keys that a statement gives them, so the statement finds them known.

*Source*: docs/internals/bank.md#connectors.
"""

from typing import Annotated, Any, Final

from protocol.contracts import auth
from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.assets import custody
from protocol.contracts.bank.accounts import check_rules
from protocol.contracts.bank.connector_records import (
    CONNECTORS,
    HELD_ENTRIES,
    HELD_ENTRIES_MAX,
    SENT_PAYOUTS,
    Connector,
    ConnectorAppointed,
    ConnectorError,
    ConnectorRevoked,
    EntryHeld,
    HeldEntry,
)
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.events import Assigned
from protocol.contracts.bank.payout_debits import compute_first_day
from protocol.contracts.bank.payout_entries import list_fitting
from protocol.contracts.bank.payout_records import AWAITING_BANK
from protocol.contracts.bank.placing import assign_item, check_day, post_entry
from protocol.contracts.bank.records import (
    BOOKKEEPER,
    ENTRIES,
    ID,
    RECONCILIATIONS,
    AccountId,
    AccountKind,
    Row,
    Target,
    TargetKind,
    get_linked,
    list_entry_items,
)
from protocol.contracts.bank.references import KINDS
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.bank.targets import get_handler
from protocol.contracts.bank.unreconciled import use_room
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import BOARD, find_by_account, get_member
from protocol.contracts.treasury.records import BY_BOARD, TREASURER
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Role, Signed
from protocol.vm.declare import method
from protocol.vm.records import replace
from protocol.vm.view import View

REFUNDED_CALLS_MAX: Final = 20_000
"""So many calls a day get their gas back. Further ones use the key's ordinary free gas."""
_TRANSACTION_GAS: Final = 2_000
"""Covers what a connector's transaction costs besides its call."""
BY_CONNECTOR: Final = Control(DutyKind.ROUTINE, lambda *_: Act(DutyKind.ROUTINE))
"""A connector acts alone, within the limits that the board has set."""
_CREDIT_KINDS: Final = (TargetKind.SUSPENSE, *[KINDS[letter] for letter in "MCLSE" if letter in KINDS])
"""A connector may follow a payer's reference. Any other target would be an assignment."""


# --- appointment


def _describe_appointment(ctx: Context, _account: int, key: Address) -> Act:
    duty = DutyKind.APPOINTMENT if ControlsRules.of(ctx).bank_duties else DutyKind.RESOLUTION
    return Act(duty, (key,), checkers=(BOARD,))


@method(
    ID,
    55,
    *BY_BOARD,
    gas=200,
    control=Control(DutyKind.RESOLUTION, _describe_appointment),
    voted_like=custody.set_custodian,
    zh="任命{key}为{account}号银行账户的连接器",
)
def appoint_connector(
    ctx: Context, account: AccountId, key: Annotated[Address, "of the connector's own key"]
) -> bool:
    """Let a key post entries and send pay-outs of a linked account, within the limits of that account.

    It replaces an earlier connector, whose waiting entries are discarded.
    """
    view, terms = ctx.view, get_linked(ctx.view, account).terms
    check_rules(ctx)
    if terms.kind == AccountKind.BANK:
        fail(BankError.TERMS, "bank.connector_kind", None, account)  # its entries have no receipts
    _check_is_nobody(view, key)
    if CONNECTORS.get(view, CONNECTORS.key(account)) is not None:
        revoke_connector(ctx, account)
    auth.open_account(view, key)
    CONNECTORS.put(view, CONNECTORS.key(account), Connector(key))
    ctx.emit(ConnectorAppointed(account, key))
    return True


@method(
    ID,
    56,
    Role(BOARD),
    Role(TREASURER),
    GOV,
    gas=100,
    pause_seconds_max=0,
    control=Control(DutyKind.ROUTINE),
    voted_like=custody.set_custodian,
    zh="撤销{account}号银行账户的连接器",
)
def revoke_connector(ctx: Context, account: AccountId) -> bool:
    """Stop the connector of a linked account at once, and discard the entries that wait for a treasurer."""
    view, key = ctx.view, CONNECTORS.key(account)
    connector = CONNECTORS.need(view, key, ConnectorError.NOT_CONNECTOR, "bank.connector", account)
    CONNECTORS.delete(view, key)
    for held_key, _ in list(HELD_ENTRIES.scan(view, account)):
        HELD_ENTRIES.delete(view, held_key)
    ctx.emit(ConnectorRevoked(account, connector.key))
    return True


def _check_is_nobody(view: View, key: Address) -> None:
    if find_by_account(view, key) is not None or Officers(view).is_officer(key):
        fail(ConnectorError.CONNECTOR_KEY, "bank.connector_key", None, key)


def check_connector(ctx: Context, account: int) -> Connector:
    """Return the record of the calling connector, with today's sums.

    Raises:
        CallFailed: NOT_CONNECTOR; CONNECTOR_KEY if its account has become a member's or an officer's.
    """
    connector, today = CONNECTORS.get(ctx.view, CONNECTORS.key(account)), ctx.environment.day
    if connector is None or connector.key != ctx.actor:
        fail(ConnectorError.NOT_CONNECTOR, "bank.connector", account, ctx.actor)
    _check_is_nobody(ctx.view, connector.key)
    return connector if connector.day == today else Connector(connector.key, today)


def count_call(ctx: Context, account: int, connector: Connector, gas_before: int) -> None:
    """Store a connector's sums after a call that has had an effect, and give it the gas back."""
    view = ctx.view
    CONNECTORS.put(view, CONNECTORS.key(account), replace(connector, calls=connector.calls + 1))
    if connector.calls < REFUNDED_CALLS_MAX:
        auth.refund_gas(view, connector.key, view.gas_used - gas_before + _TRANSACTION_GAS)


# --- entries


@method(ID, 57, Signed(), gas=100, control=BY_CONNECTOR, zh="以连接器身份登记{account}号银行账户的一笔流水")
def post_confirmed(ctx: Context, account: AccountId, row: Row) -> bool:
    """Post an entry that the provider has confirmed, as the connector; returns false if it must wait.

    *Rule*: it waits for a treasurer if it exceeds the limit by entry or by day, or would change a day before
    the reconciled one. The debit of one of the connector's own pay-outs was counted when that was sent. From
    version 2 on, it also waits beyond the review limit, counted since officers last reconciled the account,
    and the debit of one of its own pay-outs is assigned if a statement has left it unexplained.
    """
    view, gas_before = ctx.view, ctx.view.gas_used
    connector, linked = check_connector(ctx, account), get_linked(view, account)
    if get_rules(ctx).payout_debits and _settle_open_debit(ctx, account, row):
        count_call(ctx, account, connector, gas_before)
        return True
    is_held = HELD_ENTRIES.get(view, HELD_ENTRIES.key(account, row.key)) is not None
    if is_held or _is_posted(view, account, row):
        fail(ConnectorError.ENTRY_KNOWN, "bank.entry_key", None, row.key)
    check_day(ctx, linked, row.day)
    _check_row(view, row)
    is_own_payout = row.target.kind == TargetKind.PAYOUT and list_fitting(
        view, account, row.target, row.amount
    )
    amount, terms = 0 if is_own_payout else abs(row.amount), linked.terms
    reconciled = RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    is_within = amount <= min(terms.entry_maximum, terms.daily_maximum - connector.posted) or not amount
    may_post = is_within and (reconciled is None or row.day >= reconciled.day)
    if may_post and amount and get_rules(ctx).officers_reconcile:
        may_post = use_room(view, connector.key, account, row.day, row.amount)
    if may_post:
        post_entry(ctx, account, row)
        connector = replace(connector, posted=connector.posted + amount)
    else:
        _hold(ctx, account, row)
        ctx.emit(EntryHeld(account, terms.asset, abs(row.amount)))
    count_call(ctx, account, connector, gas_before)
    return may_post


def _settle_open_debit(ctx: Context, account: int, row: Row) -> bool:
    """Pay a connector's pay-out with the untouched open debit that has its receipt; returns whether it did.

    No statement can show that the receipt is another payment's. So the pay-out must still be on hold, and
    the debit no older than it.
    """
    view, target = ctx.view, row.target
    if row.amount >= 0 or target != Target(TargetKind.PAYOUT, target.number):
        return False
    fitting, items = list_fitting(view, account, target, row.amount), list_entry_items(view, account, row.key)
    if not fitting or len(items) != 1 or SENT_PAYOUTS.get(view, SENT_PAYOUTS.key(target.number)) is None:
        return False
    ((number, item),), ((_, payout),) = items, fitting
    is_untouched = item.target.kind == TargetKind.SUSPENSE and item.amount == item.left == row.amount
    if not is_untouched or payout.state not in AWAITING_BANK or item.day < compute_first_day(view, payout):
        return False
    assign_item(ctx, number, -row.amount, target)
    ctx.emit(Assigned(number, number, item.asset, -row.amount))
    return True


def _check_row(view: View, row: Row) -> None:
    """Check that an entry takes money from nobody but the owner of a pay-out that a connector has sent."""
    target = row.target
    if not row.amount or row.is_part or target != Target(target.kind, target.number):
        fail(BankError.ROW, "bank.entry", None, row.key)
    if row.amount > 0:
        is_allowed = target.kind in _CREDIT_KINDS
    elif target.kind == TargetKind.PAYOUT:
        is_allowed = (
            target.number < 1 << 32 and SENT_PAYOUTS.get(view, SENT_PAYOUTS.key(target.number)) is not None
        )
    else:
        is_allowed = target.kind == TargetKind.SUSPENSE
    if not is_allowed:
        fail(ConnectorError.CONNECTOR_LIMIT, "bank.connector_target", None, TargetKind.words()[target.kind])


def _is_posted(view: View, account: int, row: Row) -> bool:
    return ENTRIES.get(view, ENTRIES.key(account, row.key)) is not None


def list_held(view: View, account: int) -> list[HeldEntry]:
    """List the entries that wait for a treasurer, without those that a statement has posted meanwhile."""
    waiting = [
        held for _, held in HELD_ENTRIES.scan(view, account) if not _is_posted(view, account, held.row)
    ]
    return sorted(waiting, key=lambda held: held.reported)


def _hold(ctx: Context, account: int, row: Row) -> None:
    view, waiting = ctx.view, 0
    for key, held in list(HELD_ENTRIES.scan(view, account)):
        if _is_posted(view, account, held.row):
            HELD_ENTRIES.delete(view, key)
        else:
            waiting += 1
    if waiting >= HELD_ENTRIES_MAX:
        fail(ConnectorError.CONNECTOR_LIMIT, "bank.held_entries", HELD_ENTRIES_MAX, waiting + 1)
    HELD_ENTRIES.put(view, HELD_ENTRIES.key(account, row.key), HeldEntry(row, int(ctx.environment.time)))


def _describe_release(ctx: Context, account: int, plain_row: Any) -> Act:
    """Ask for the two people of a statement, since the chain cannot know who holds the connector's key."""
    view, (_, _, amount, plain_target, *_) = ctx.view, plain_row  # the gate passes plain values
    target = Target(*plain_target)
    member = get_handler(target).find_member(view, target)
    parties = (get_member(view, member).account,) if member else ()
    asset = get_linked(view, account).terms.asset
    duty = DutyKind.REVIEW
    if ControlsRules.of(ctx).bank_duties:
        duty = DutyKind.BANK_CREDIT if amount > 0 else DutyKind.RECORD
    return Act(duty, parties, abs(amount), asset, checkers=(TREASURER, BOOKKEEPER))


@method(
    ID,
    59,
    Role(TREASURER),
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_release),
    zh="将{account}号银行账户中一笔超出连接器限额的流水入账",
)
def release_entry(
    ctx: Context, account: AccountId, row: Annotated[Row, "as the connector has reported it"]
) -> bool:
    """Post an entry that is beyond its connector's limits, as a treasurer with a second officer."""
    view, key = ctx.view, HELD_ENTRIES.key(account, row.key)
    check_rules(ctx)
    held = HELD_ENTRIES.get(view, key)
    if held is None or held.row != row:
        fail(ConnectorError.NOT_HELD, "bank.held_entry", None, row.key)
    HELD_ENTRIES.delete(view, key)
    return post_entry(ctx, account, row)
