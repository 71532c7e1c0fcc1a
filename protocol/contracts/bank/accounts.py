"""Linking accounts, which the board decides, and the checks that every officer's method begins with."""

from typing import Final

from protocol.codec import Value
from protocol.contracts.acts import Act, Control, DutyKind, is_gated
from protocol.contracts.assets import custody
from protocol.contracts.assets.bank_accounts import (
    BANK_DAYS,
    change_issued,
    compute_books_on,
    count_money,
    list_days_after,
)
from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.assets.records import CUSTODIANS
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.auth import REGISTRAR
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.events import AccountSet
from protocol.contracts.bank.records import (
    ACCOUNTS,
    BOOKKEEPER,
    COUNTER,
    ID,
    AccountId,
    AccountKind,
    AccountTerms,
    LinkedAccount,
    get_linked,
)
from protocol.contracts.bank.targets import BOOKABLE_CLASSES
from protocol.contracts.bank_links import LINKS, Link, open_transit_item, waiting_key
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.ledger.accounts import ACCOUNT, NONNEG_DEBIT, get_account, open_account
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.legs import post
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members.records import BOARD, ROLES, RoleTerms
from protocol.contracts.members.roles import define_role
from protocol.contracts.registry.records import DECIDERS
from protocol.contracts.teller.records import ID as TELLER_ID
from protocol.contracts.treasury import cut_off
from protocol.contracts.treasury.records import TREASURER, holds_any
from protocol.errors import Code
from protocol.money import check_amount
from protocol.vm.context import Context, fail
from protocol.vm.contract import Role, compute_contract_address
from protocol.vm.declare import method
from protocol.vm.records import Inline, from_value, replace
from protocol.vm.view import View

PREPARERS: Final = (Role(BOOKKEEPER), Role(TREASURER))
"""A treasurer may prepare too, in a co-op without a bookkeeper. Somebody else approves in either case."""

_BOOKKEEPERS: Final = RoleTerms(BOARD, "", 0, term_seconds_max=0, holders_max=3, members_only=False)
_BY_RESOLUTION: Final = Control(DutyKind.RESOLUTION, lambda *_: Act(DutyKind.RESOLUTION))
"""A custodian who is a director has no interest in a link, which only takes powers from that office."""


def check_rules(ctx: Context) -> None:
    """Check that the contracts on which this one builds are running: OLD_RULES."""
    registry = ctx.registry
    has_versions = AssetsRules.of(registry).books_by_day and LendingRules.of(ctx).early_money_waits
    if not (has_versions and TELLER_ID in registry.by_id and is_gated(registry)):
        fail(BankError.OLD_RULES, "bank.versions")


def check_preparer(ctx: Context) -> None:
    """Check that `controls` is running, and that a bookkeeper, a treasurer or a vote calls.

    Where `controls` admits further preparers, its guard has checked the caller.
    """
    if not ControlsRules.of(ctx).bank_duties and not holds_any(ctx, BOOKKEEPER, TREASURER):
        fail(Code.ROLE, "bank.preparer", BOOKKEEPER, ctx.actor)
    check_rules(ctx)


@method(
    ID,
    1,
    *DECIDERS,
    gas=200,
    control=_BY_RESOLUTION,
    voted_like=custody.set_custodian,
    zh="关联银行账户{name}，今后只按其对账单记账",
)
def link_account(ctx: Context, terms: Inline[AccountTerms]) -> AccountId:
    """Link a bank account, so that only its statements move it from now on; returns its number.

    *Rule*: what the books have recorded after the start day moves to class 1030, since the bank will report
    it. So does the amount by which the books of that day differ from the opening balance.
    """
    if terms.kind == AccountKind.TOKEN:
        fail(BankError.TOKEN, "bank.token")
    return create_account(ctx, terms)


def create_account(ctx: Context, terms: AccountTerms) -> int:
    """Link an account of any kind, for a method that has checked the authority; returns its number."""
    view, asset = ctx.view, terms.asset
    check_rules(ctx)
    number = COUNTER.count_up(view, "accounts")
    _check_terms(ctx, number, terms)
    holder = terms.custodian or compute_contract_address(f"bank account {number}")
    if terms.custodian is None:
        custody.set_custodian(ctx, holder, asset, 0)
    CUSTODIANS.need(view, CUSTODIANS.key(asset, holder), AssetsError.NO_CUSTODIAN, "assets.custodian", holder)
    linked = LinkedAccount(terms, holder)
    LINKS.put(view, LINKS.key(asset, holder), Link(number, has_keys=terms.custodian is not None))
    _open_ledger_accounts(view, linked)
    for day, moved in list_days_after(view, asset, holder, terms.start_day):
        BANK_DAYS.delete(view, BANK_DAYS.key(asset, holder, day))
        _move_to_transit(ctx, number, linked, day, moved.net)
    _define_bookkeeper(ctx)
    return _save(ctx, number, linked)


def _list_connector_limits(terms: AccountTerms) -> tuple[int, int, int]:
    return terms.entry_maximum, terms.daily_maximum, terms.automatic_up_to


def _describe_change(ctx: Context, account: int, *fields: Value) -> Act:
    """Let a change of a connector's limits wait as its appointment does."""
    linked = ACCOUNTS.get(ctx.view, ACCOUNTS.key(account)) if ControlsRules.of(ctx).bank_duties else None
    limits = _list_connector_limits(from_value(AccountTerms, fields))
    has_new_limits = linked is not None and limits != _list_connector_limits(linked.terms)
    return Act(DutyKind.APPOINTMENT if has_new_limits else DutyKind.RESOLUTION)


@method(
    ID,
    2,
    *DECIDERS,
    gas=200,
    control=Control(DutyKind.RESOLUTION, _describe_change),
    voted_like=custody.set_custodian,
    zh="修改{account}号银行账户{name}的条款",
)
def change_account(ctx: Context, account: AccountId, terms: Inline[AccountTerms]) -> AccountId:
    """Change the name, numbers, opening balance, rules or limits of a linked account, or close it.

    Returns its number.
    """
    linked = get_linked(ctx.view, account)
    old = linked.terms
    fixed = replace(terms, kind=old.kind, asset=old.asset, custodian=old.custodian, start_day=old.start_day)
    if terms != fixed:
        fail(BankError.FIXED, "bank.fixed_terms", None, account)
    _check_terms(ctx, account, terms)
    return _save(ctx, account, replace(linked, terms=terms))


def _check_terms(ctx: Context, number: int, terms: AccountTerms) -> None:
    if not terms.name.strip():
        fail(BankError.TERMS, "bank.name")
    if terms.start_day >= ctx.environment.day:
        fail(BankError.TERMS, "bank.start_day", ctx.environment.day - 1, terms.start_day)
    for rule in terms.rules:
        if not rule.text.strip() or rule.class_ not in (Chart.IN_TRANSIT, *BOOKABLE_CLASSES):
            fail(BankError.TERMS, "bank.rule", rule.text, rule.class_)
    for other in [row.terms for key, row in ACCOUNTS.scan(ctx.view) if key != ACCOUNTS.key(number)]:
        shares_number = any(digest in other.numbers for digest in terms.numbers)
        shares_custodian = terms.custodian is not None and terms.custodian == other.custodian
        if other.name == terms.name or (other.asset == terms.asset and (shares_number or shares_custodian)):
            fail(BankError.TAKEN, "bank.taken", None, other.name)


def _open_ledger_accounts(view: View, linked: LinkedAccount) -> None:
    """Open the classes of open items, and allow an overdraft, since the books must follow the bank."""
    asset, row = linked.terms.asset, get_account(view, linked.ledger_key)
    assert row is not None, "every custodian has one"
    ACCOUNT.put(view, ACCOUNT.prefix + linked.ledger_key, replace(row, flags=row.flags & ~NONNEG_DEBIT))
    open_account(view, waiting_key(Chart.IN_TRANSIT, asset), flags=0)
    open_account(view, waiting_key(Chart.UNEXPLAINED_DEBITS, asset))
    open_account(view, waiting_key(Chart.UNIDENTIFIED_RECEIPTS, asset))


def _save(ctx: Context, number: int, linked: LinkedAccount) -> int:
    """Store an account, and bring the books of its start day to its opening balance."""
    view, terms = ctx.view, linked.terms
    if terms.opening is not None:
        books = compute_books_on(view, terms.asset, linked.holder, terms.start_day)
        _move_to_transit(ctx, number, linked, terms.start_day, books - terms.opening)
    ACCOUNTS.put(view, ACCOUNTS.key(number), linked)
    ctx.emit(AccountSet(number))
    return number


def _move_to_transit(ctx: Context, number: int, linked: LinkedAccount, day: int, amount: int) -> None:
    """Move a signed amount from class 1010 to an open item in class 1030."""
    if not amount:
        return
    view, asset, size = ctx.view, linked.terms.asset, check_amount(abs(amount))
    sides = (waiting_key(Chart.IN_TRANSIT, asset), linked.ledger_key)
    (debit, credit), before = sides if amount > 0 else sides[::-1], count_money(view, *sides)
    item = open_transit_item(view, number, asset, day, -amount)
    with cut_off.dated(ctx, day, PostingCode.BANK_OPENING):
        post(view, ctx.environment, debit, credit, size, PostingCode.BANK_OPENING, b"#%d" % item)
    change_issued(view, asset, count_money(view, *sides) - before)


def _define_bookkeeper(ctx: Context) -> None:
    """Give a co-op that was founded without it the office of bookkeeper, on the terms of its registrars."""
    view = ctx.view
    if ROLES.get(view, ROLES.key(BOOKKEEPER)) is None:
        registrars = ROLES.get(view, ROLES.key(REGISTRAR))
        define_role(ctx, BOOKKEEPER, _BOOKKEEPERS if registrars is None else registrars.terms)
