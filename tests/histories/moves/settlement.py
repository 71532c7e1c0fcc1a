"""Exits and estates, and the rules that locked savings and held shares of estates are all accounted for."""

from collections import Counter

from protocol.contracts.controls.reversal_holds import REVERSAL_HOLDS
from protocol.contracts.ledger.accounts import get_account
from protocol.contracts.lending.own_savings import OWN_SAVINGS
from protocol.contracts.lending.records import LOANS, LoanStatus
from protocol.contracts.savings.records import ACCOUNTS
from protocol.contracts.security.records import GUARANTEE
from protocol.contracts.settlement.plan import query_plan
from protocol.contracts.settlement.records import HELD, Nominee, compute_list_digest, held_key
from protocol.errors import CallFailed, Code
from protocol.vm.records import to_value
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("settlement", weight=0.7)


@moves.invariant
def check_locks_belong_to_guarantees_running_loans_and_reversals(world):
    locked, loans = Counter(), world.rows(LOANS)
    for guarantee in world.rows(GUARANTEE).values():
        locked[guarantee.account] += guarantee.held
    for key, own in world.rows(OWN_SAVINGS).items():
        assert not own.parts or loans[key].status == LoanStatus.ACTIVE, key
        locked.update({part.account: part.amount for part in own.parts})
    for reversal in world.rows(REVERSAL_HOLDS).values():
        for lock in reversal.locks:
            locked[lock.account] += lock.amount
    assert +locked == {number: row.locked for (number,), row in world.rows(ACCOUNTS).items() if row.locked}


@moves.invariant
def check_what_is_held_for_nominees_is_in_the_books(world):
    held = Counter()
    for (member, _, asset), row in world.rows(HELD).items():
        held[held_key(member, asset)] += row.amount
    assert held == {key: get_account(world.view, key).credit_balance for key in held}


def _choose_leaver(history):
    """Return a member who saves, if there is one, and otherwise any."""
    found = history.pick_row(ACCOUNTS)
    return history.account_of(found[-1].member) if found else history.member()


@moves.add("settle")
def leave(history):
    account = _choose_leaver(history)
    member = history.number_of(account)
    history.call("members.exit", account=account)
    for days in (history.pick(0, 60, 60), 3, 40) if member else ():
        yield days * DAY
        try:
            statements = history.coop.read(query_plan.question(member)).statements
        except CallFailed as refusal:  # Drawn charges may add up to more than an amount can be.
            assert refusal.code == Code.OVERFLOW
            continue
        charges = tuple((one.asset, one.exit_charge) for one in statements)
        history.call("settlement.settle", account=account, charges=charges)


@moves.add("nominate", "settle_estate", "pay_nominee")
def bequeath(history):
    account = _choose_leaver(history)
    member = history.number_of(account)
    payees = (history.member(), history.pick(history.anyone(), history.add_person()), None)
    shares = history.pick((5_000, 3_000, 2_000), (3_333, 3_333, 3_334))
    nominees = tuple(Nominee(bytes([at]) * 32, shares[at], payee) for at, payee in enumerate(payees))
    history.call("settlement.nominate", account=account, digest=compute_list_digest(member, nominees))
    history.call("members.report_death", member=member)
    for days in (history.pick(20, 40, 40), 20):
        yield days * DAY
        history.call("settlement.settle_estate", member=member, nominees=tuple(map(to_value, nominees)))
    yield 3 * DAY
    history.call("settlement.pay_nominee", member=member, person=nominees[-1].person, payee=history.member())
