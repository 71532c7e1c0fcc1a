"""A staffed SACCO with a bookkeeper and a linked bank account, and the steps of importing a statement."""

from functools import cache

from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.bank.keys import digest_number, key_by_position
from protocol.contracts.bank.lists import PART_ROWS, make_list
from protocol.contracts.bank.records import (
    BATCHES,
    COUNTER,
    ENTRIES,
    ITEMS,
    AccountKind,
    AccountTerms,
    BatchState,
    Row,
    Statement,
    Target,
    TargetKind,
    get_linked,
    list_entry_items,
)
from protocol.contracts.ledger.books import find_balance, list_balances
from protocol.vm.records import replace, to_value
from protocol.vm.view import View
from tests.bench.gas_cases import Case
from tests.protocol.founded import DAY, DOC, c, staffed

SUSPENSE = Target(TargetKind.SUSPENSE)
NUMBER = "DE02000000000000001000"


@cache
def _bank(kind):
    return add_bank(staffed(kind))


def add_bank(coop):
    """Appoint a bookkeeper and link an account, as `banked` describes; returns the co-op."""
    coop.bookkeeper = coop.members[15]
    coop.checked(coop.directors[-1], c("members.grant_role", coop.bookkeeper, "bookkeeper", 0))
    link(coop, start_day=coop.today - 1)
    coop.wait(10 * DAY)
    return coop


def banked(kind="sacco"):
    """Return `staffed()` with a `bookkeeper` and account 1, whose start day was eleven days ago."""
    return _bank(kind).fork()


def terms_of(coop, **changes):
    usual = AccountTerms(
        "main", AccountKind.BANK, 1, coop.bank.address, (digest_number(NUMBER),), coop.today - 1
    )
    return replace(usual, **changes)


def link(coop, **changes):
    """Have the board link an account; returns its number. A second one needs a name, and no custodian."""
    if COUNTER.get_count(View(coop.state), "accounts"):
        changes = {"custodian": None, "numbers": (), **changes}
    assert coop.resolve(c("bank.link_account", *to_value(terms_of(coop, **changes))))[1] == 0
    return COUNTER.get_count(View(coop.state), "accounts")


def to_member(coop, one):
    return Target(TargetKind.MEMBER, coop.number[one])


def row(coop, amount, target=SUSPENSE, day=None, n=1):
    day = coop.today if day is None else day
    return Row(key_by_position(day, amount, n), day, amount, target)


def reversal_of(coop, original, amount=None, **given):
    target = Target(TargetKind.REVERSAL, original=original.key)
    return row(coop, amount or -original.amount, target, **given)


def books(coop, account=1, day=None):
    view = View(coop.state)
    linked = get_linked(view, account)
    return compute_books_on(view, linked.terms.asset, linked.holder, coop.today + 1 if day is None else day)


def make_statement(coop, rows, account=1, **changes):
    """Return the statement of a bank that agrees with the books once the rows are posted, and its parts."""
    view, (listing, parts) = View(coop.state), make_list(rows)
    entries = {one.key: one.amount for one in reversed(rows) if not one.is_part}
    new = [amount for key, amount in entries.items() if ENTRIES.get(view, ENTRIES.key(account, key)) is None]
    credits, debits = sum(max(one, 0) for one in new), sum(max(-one, 0) for one in new)
    last_day = changes.get("last_day", max([one.day for one in rows], default=coop.today))
    closing = books(coop, account, last_day) + credits - debits
    return replace(Statement(listing, (DOC,), credits, debits, last_day, closing), **changes), parts


def import_call(statement, account=1):
    return c("bank.import_statement", account, *to_value(statement))


def approve_statement(coop, rows, account=1, **changes):
    """Have the bookkeeper file a statement and officers approve it; returns its batch and its parts."""
    statement, parts = make_statement(coop, rows, account, **changes)
    is_large = statement.credits >= 500_000_00  # the SACCO's review limit
    approvers = coop.treasurers[:1] + (coop.directors[:1] if is_large else [])
    assert coop.file(coop.bookkeeper, approvers, import_call(statement, account))[1] == 0
    return get_linked(View(coop.state), account).batch, parts


def post_call(batch, part):
    return c("bank.post", batch, part.number, tuple(map(to_value, part.rows)), part.proof)


def batch_of(coop, number):
    return BATCHES.get(View(coop.state), BATCHES.key(number))


def post_parts(coop, batch, parts, sender=None):
    while (found := batch_of(coop, batch)).state == BatchState.POSTING:
        coop.do(sender or coop.treasurers[0], post_call(batch, parts[found.done // PART_ROWS]))


def import_rows(coop, rows, account=1, **changes):
    """Approve and post a statement; returns its batch."""
    batch, parts = approve_statement(coop, rows, account, **changes)
    post_parts(coop, batch, parts)
    return batch


def draw_cash(coop, amount):
    coop.do(coop.till, c("assets.draw", coop.till, coop.bank, 1, amount, coop.ref()))


def assign_call(item, target, amount):
    return c("bank.assign", item, to_value(target), amount)


def by_two(coop, *calls):
    """Have the bookkeeper file calls and a treasurer approve them; returns 0, or why they have not run."""
    receipt = coop.request(coop.bookkeeper, *calls)
    return receipt.code or coop.approve(coop.treasurers[0], receipt.results[0]).results[0]


def assign(coop, item, target, amount):
    assert by_two(coop, assign_call(item, target, amount)) == 0


def items_of(coop, entry, account=1):
    """Return the items of a row's entry by their numbers."""
    return dict(list_entry_items(View(coop.state), account, entry.key))


def open_items(coop):
    """Return the class and the signed amount of each open item, by its number."""
    rows = [(ITEMS.parts(key)[0], item) for key, item in ITEMS.scan(View(coop.state))]
    return {number: (item.open_class, item.left) for number, item in rows if item.is_open}


def total(coop, account_class):
    return find_balance(list_balances(View(coop.state), 1), account_class)


def as_job(call):
    """Return the gas case of a call that the chain makes."""
    return Case((call,), system="sched:bank")
