"""Statements, assignments and reversals; the books follow the bank, and every open amount has its item."""

from collections import Counter

from node.backoffice.payouts.bulk import encode_selection
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.bank.connector_records import CONNECTORS, HELD_ENTRIES, SENT_PAYOUTS, PayoutReport
from protocol.contracts.bank.keys import key_by_position
from protocol.contracts.bank.lists import PART_ROWS, make_list
from protocol.contracts.bank.payout_records import (
    DESTINATION_WAIT_SECONDS,
    DESTINATIONS,
    PAYOUT_BATCHES,
    PAYOUTS,
    REQUEST_SECONDS,
    PayoutBatchState,
    PayoutState,
    clearing_key,
)
from protocol.contracts.bank.records import (
    ACCOUNTS,
    BATCHES,
    ENTRIES,
    ITEMS,
    AccountKind,
    BatchState,
    Row,
    Target,
    TargetKind,
)
from protocol.contracts.bank.tokens import SENDERS, TOKENS
from protocol.contracts.bank_links import waiting_key
from protocol.contracts.charging.actions import quote_charges
from protocol.contracts.charging.records import Occasion, sum_items
from protocol.contracts.ledger.accounts import get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.ledger.holds import get_hold
from protocol.contracts.lending.records import LOANS
from protocol.contracts.mandates import EMPLOYERS
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.savings.records import ACCOUNTS as SAVINGS_ACCOUNTS
from protocol.vm.records import to_value
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("bank", weight=2)

_NO_LIMITS = {"rules": (), "entry_maximum": 0, "daily_maximum": 0, "automatic_up_to": 0}


@moves.invariant
def check_items_make_up_their_entries(world):
    sums = Counter()
    for item in world.rows(ITEMS).values():
        sums[item.account, item.key] += item.amount
        assert item.settled <= abs(item.amount)
    assert {key: amount for key, amount in sums.items() if key[1]} == {
        key: entry.amount for key, entry in world.rows(ENTRIES).items()
    }


@moves.invariant
def check_open_items_make_up_their_classes(world):
    sums = Counter()
    for item in world.rows(ITEMS).values():
        sums[item.asset, item.open_class] += item.left
    for linked in world.rows(ACCOUNTS).values():
        for class_ in (Chart.IN_TRANSIT, Chart.UNEXPLAINED_DEBITS, Chart.UNIDENTIFIED_RECEIPTS):
            account = get_account(world.view, waiting_key(class_, linked.terms.asset))
            assert account.credit_balance == sums[linked.terms.asset, class_]


@moves.invariant
def check_only_entries_move_a_linked_account(world):
    for (number,), linked in world.rows(ACCOUNTS).items():
        terms, entries = linked.terms, world.rows(ENTRIES, number).values()
        opening = compute_books_on(world.view, terms.asset, linked.holder, terms.start_day)
        balance = get_account(world.view, linked.ledger_key).debit_balance
        assert balance == opening + sum(entry.amount for entry in entries)


@moves.add("link_account", at_first=1, weight=0.5)
def link(history):
    history.call(
        "bank.link_account",
        name=f"account {len(history.rows(ACCOUNTS))}",
        kind=AccountKind.BANK,
        asset=1,
        custodian=history.pick(history.coop.bank.address, None),
        numbers=(),
        start_day=history.today - history.pick(1, 30),
        opening=history.pick(None, None, history.amount()),
        **_NO_LIMITS,
    )


@moves.add("change_account", weight=0.3)
def change(history):
    if found := history.pick_row(ACCOUNTS):
        terms = found[1].terms
        fixed = {name: getattr(terms, name) for name in ("kind", "asset", "custodian", "start_day")}
        history.call("bank.change_account", account=found[0], numbers=(), **fixed, **_NO_LIMITS)


def _draw_target(history, account):
    """Return a target, and a signed amount that it would take."""
    member, amount = history.number_of(history.member()), history.amount()
    choices = [
        (Target(TargetKind.SUSPENSE), history.pick(amount, -amount)),
        (Target(TargetKind.TRANSIT), history.pick(amount, -amount)),
        (Target(TargetKind.GENERAL, Chart.EXPENSES), -amount),
        (Target(TargetKind.BUDGET_LINE, 1), -amount),
        (Target(TargetKind.MEMBER, member), amount),
        (Target(TargetKind.SHARES, member), amount),
    ]
    tables = {TargetKind.LOAN: LOANS, TargetKind.SAVINGS: SAVINGS_ACCOUNTS, TargetKind.EMPLOYER: EMPLOYERS}
    for kind, table in tables.items():
        if found := history.pick_row(table):
            choices += 2 * [(Target(kind, found[0]), amount)]
    if found := history.pick_row(PAYOUTS, where=lambda payout: payout.sent):
        amount = found[1].amount
        choices += 6 * [(Target(TargetKind.PAYOUT, found[0]), history.pick(-amount, -amount, amount))]
    if found := history.pick_row(PAYOUT_BATCHES, where=lambda batch: batch.total):
        choices += 4 * [(Target(TargetKind.PAYOUT_BATCH, found[0]), -found[1].total)]
    if found := history.pick_row(ITEMS, where=lambda item: item.is_open):
        choices.append((Target(TargetKind.TRANSIT, found[0]), -found[1].left))
    if found := history.pick_row(ENTRIES, account):
        whole = -found[2].amount
        choices += 2 * [
            (Target(TargetKind.REVERSAL, original=found[1]), history.pick(whole, whole // 2 or 1))
        ]
    return history.pick(*choices)


@moves.add("import_statement", "post", weight=6)
def import_statement(history):
    """Import a statement. Some entries are known, and some batches wait until another replaces them."""
    if not (found := history.pick_row(ACCOUNTS)):
        return
    account, linked = found
    rows, today, known = {}, history.today, history.rows(ENTRIES, account)
    for _ in range(history.pick(0, 1, 3, 8)):
        target, amount = _draw_target(history, account)
        day = max(linked.terms.start_day + 1, today - history.pick(0, 0, 1, 9))
        key = key_by_position(day, amount, 1)
        rows[key] = Row(key, day, amount, target)
    new = [row.amount for key, row in rows.items() if (account, key) not in known]
    listing, parts = make_list(list(rows.values()))
    history.call(
        "bank.import_statement",
        by=history.officer("treasurer"),
        account=account,
        root=listing.root,
        rows=listing.rows,
        credits=sum(max(amount, 0) for amount in new),
        debits=sum(max(-amount, 0) for amount in new),
        last_day=today,
        closing=compute_books_on(history.view, linked.terms.asset, linked.holder, today) + sum(new),
        difference=0,
    )
    for _ in range(2 if parts else 0):
        yield history.pick(0, 0, DAY)
        if found := history.pick_row(BATCHES, where=lambda batch: batch.listing == listing):
            part = parts[found[1].done // PART_ROWS if found[1].state == BatchState.POSTING else 0]
            plain = tuple(map(to_value, part.rows))
            history.call("bank.post", batch=found[0], part=part.number, rows=plain, proof=part.proof)


@moves.add("assign", weight=3)
def assign(history):
    if found := history.pick_row(ITEMS, where=lambda item: item.is_open):
        number, item = found
        target, amount = _draw_target(history, item.account)
        amount = min(abs(item.left), history.pick(abs(amount), abs(item.left)))
        by = history.officer("treasurer")
        history.call("bank.assign", by=by, item=number, target=to_value(target), amount=amount)


@moves.add("reopen")
def reopen(history):
    if found := history.pick_row(ITEMS, where=lambda item: not item.open_class):
        history.call("bank.reopen", by=history.officer("treasurer"), item=found[0])


@moves.add("withdraw_entry", "move_entry")
def correct_entry(history):
    if found := history.pick_row(ITEMS, where=lambda item: item.key and not item.settled):
        (number, item), by = found, history.officer("treasurer")
        if history.chance(0.5):
            history.call("bank.withdraw_entry", by=by, item=number)
        else:
            history.call("bank.move_entry", by=by, item=number, day=item.day + history.pick(-9, -1, 1))


# --- connectors


@moves.add("appoint_connector", "revoke_connector", at_first=1)
def appoint_connector(history):
    """Link a paybill if there is none, and give it a connector, which works for a while."""
    if not history.pick_row(ACCOUNTS, where=lambda linked: linked.terms.kind == AccountKind.MPESA):
        limits = {
            name: 10 * history.amount() for name in ("entry_maximum", "daily_maximum", "automatic_up_to")
        }
        terms = {"name": "paybill", "kind": AccountKind.MPESA, "asset": 1, "custodian": None, "opening": None}
        history.call(
            "bank.link_account", numbers=(), start_day=history.today - 1, rules=(), **terms, **limits
        )
        yield DAY
    if found := history.pick_row(ACCOUNTS, where=lambda linked: linked.terms.kind == AccountKind.MPESA):
        history.call("bank.appoint_connector", account=found[0], key=history.add_person())
        yield from run_connector(history)
        if history.chance(0.2):
            history.call("bank.revoke_connector", by=history.officer("treasurer"), account=found[0])


@moves.add("post_confirmed", "report_payout", "release_entry", weight=2)
def run_connector(history):
    owner, digest = history.member(), history.random.randbytes(32)
    history.call("bank.add_destination", owner=owner, kind=AccountKind.MPESA, digest=digest)
    yield DESTINATION_WAIT_SECONDS
    if not (found := history.pick_row(CONNECTORS)):
        return
    given, amount = {"by": found[1].key, "account": found[0]}, history.amount()
    charges = sum_items(quote_charges(history.view, Occasion.PAY_OUT, 1, amount))
    asked = {"owner": owner, "asset": 1, "amount": amount, "destination": digest, "charges": charges}
    if payout := history.call("bank.request_payout", **asked):
        for report in (PayoutReport.SENT, history.pick(PayoutReport.UNKNOWN, PayoutReport.FAILED)):
            history.call("bank.report_payout", payout=payout, report=report, **given)
    entries = [_draw_target(history, found[0]) for _ in range(4)]
    if history.rows(SENT_PAYOUTS) and payout:
        entries.append((Target(TargetKind.PAYOUT, payout), -amount))
    for target, signed in entries:
        row = Row(history.random.randbytes(16), history.today, signed, target)
        history.call("bank.post_confirmed", row=to_value(row), **given)
    if held := history.pick_row(HELD_ENTRIES):
        by = history.officer("treasurer")
        history.call("bank.release_entry", by=by, account=held[0], row=to_value(held[2].row))


# --- pay-outs


@moves.add("link_token_account", "add_sender", "remove_sender", weight=0.3)
def accept_tokens(history):
    if not history.rows(TOKENS):
        addresses = {"token_contract": "0x" + "7" * 40, "deposit_address": "0x" + "a" * 40}
        history.call("bank.link_token_account", name="tokens", asset=1, token_decimals=18, **addresses)
    history.call("bank.add_sender")
    if found := history.pick_row(SENDERS):
        member, sender, _ = found
        owner = history.rows(MEMBERS)[member,].account
        history.call("bank.remove_sender", owner=owner, sender=sender)


@moves.add("reconcile_token_account", weight=0.3)
def reconcile_tokens(history):
    if found := history.pick_row(ACCOUNTS, where=lambda linked: linked.terms.kind == AccountKind.TOKEN):
        balance = max(0, compute_books_on(history.view, 1, found[1].holder, history.today))
        given = {"account": found[0], "day": history.today, "asset": 1, "balance": balance}
        history.call("bank.reconcile_token_account", by=history.officer("treasurer"), **given)


@moves.add("set_reading_options", weight=0.2)
def set_reading_options(history):
    dates = history.pick("", "dmy", "mdy")
    history.call("bank.set_reading_options", by=history.officer("treasurer"), account=1, dates=dates)


@moves.add("approve_payee", weight=0.3)
def approve_payee(history):
    history.call("bank.approve_payee", by=history.officer("treasurer"))


moves.leave_out(
    "confirm_balance", reason="only the connector of a token account calls it; see test_tokens.py"
)
moves.leave_out("expire_payout", reason="the chain runs it")


@moves.invariant
def check_exactly_the_payouts_under_way_are_on_hold(world):
    held = Counter()
    for payout in world.rows(PAYOUTS).values():
        assert get_hold(world.view, payout.hold).is_pending == payout.is_under_way
        assert bool(payout.job) == (payout.state == PayoutState.REQUESTED)
        assert bool(payout.sent) == (PayoutState.SENT <= payout.state <= PayoutState.RETURNED)
        held[clearing_key(payout.asset, payout.kind)] += payout.amount * payout.is_under_way
    for key, amount in held.items():
        account = get_account(world.view, key)
        assert (account.credits_pending, account.credit_balance) == (amount, 0)


@moves.invariant
def check_no_payout_is_in_two_files(world):
    sent = [number for batch in world.rows(PAYOUT_BATCHES).values() if batch.sent for number in batch.payouts]
    assert len(sent) == len(set(sent))


@moves.add("add_destination", "request_payout", "cancel_payout", weight=4, at_first=2)
def request_payouts(history):
    owner, digest = history.member(), history.random.randbytes(32)
    history.call("bank.add_destination", owner=owner, kind=AccountKind.BANK, digest=digest)
    yield DESTINATION_WAIT_SECONDS
    for _ in range(3):
        amount = history.amount()
        charges = sum_items(quote_charges(history.view, Occasion.PAY_OUT, 1, amount))
        number = history.call(
            "bank.request_payout", owner=owner, asset=1, amount=amount, destination=digest, charges=charges
        )
        if number and history.chance(0.2):
            history.call("bank.cancel_payout", owner=owner, payout=number)
    yield history.pick(0, 0, DAY, REQUEST_SECONDS)
    yield from pay_out(history)


@moves.add("remove_destination", weight=0.5)
def remove_destination(history):
    if found := history.pick_row(DESTINATIONS):
        history.call("bank.remove_destination", owner=found[0], digest=found[1])


@moves.add("make_payout_batch", "make_bulk_payout_batch", "approve_payout_batch", "send_payout_batch")
def pay_out(history):
    wanted = tuple(number for (number,), row in history.rows(PAYOUTS).items() if row.job)
    by, linked = history.officer("treasurer"), history.pick_row(ACCOUNTS)
    if linked and wanted and history.chance(0.3):
        first, selection = encode_selection(wanted)
        history.call(
            "bank.make_bulk_payout_batch", by=by, account=linked[0], first=first, selection=selection
        )
    elif linked and wanted:
        history.call("bank.make_payout_batch", by=by, account=linked[0], payouts=wanted[:8])
    if found := history.pick_row(PAYOUT_BATCHES, where=lambda batch: batch.state == PayoutBatchState.MADE):
        history.call("bank.approve_payout_batch", by=by, batch=found[0], asset=1, total=found[1].total)
    yield history.pick(0, DAY, 3 * DAY)
    if found := history.pick_row(
        PAYOUT_BATCHES, where=lambda batch: batch.state == PayoutBatchState.APPROVED
    ):
        history.call("bank.send_payout_batch", by=by, batch=found[0])


@moves.add("fail_payout")
def fail_payout(history):
    if found := history.pick_row(PAYOUTS, where=lambda payout: payout.is_under_way and not payout.job):
        history.call("bank.fail_payout", by=history.officer("treasurer"), payout=found[0])
