"""A seeded month of the simulated bank on a founded co-op, and the check of who has the money.

python -m tests.node.backoffice.bank.simulated.months [COUNT [FIRST_SEED]]
"""

import random
import sys
import time
from collections import Counter
from contextlib import nullcontext
from functools import cache

from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.records import AccountKind, Rule
from protocol.contracts.bank.references import format_reference
from protocol.contracts.ledger.chart import Chart
from tests.node.backoffice.bank.simulated.downloads import NUMBER
from tests.node.backoffice.bank.simulated.model import (
    AMOUNTS,
    CHARGE,
    FEE_TEXT,
    SWEEP_TEXT,
    Payment,
    SimulatedBank,
    name_of,
)
from tests.node.backoffice.bank.simulated.office import Office
from tests.protocol.contracts.bank.banked import link
from tests.protocol.contracts.bank.paying_out import add_destination, money, paying, request, send_batch
from tests.protocol.founded import DAY

DAYS = 30
FORMATS = (("csv",), ("mt940",), ("camt",), ("ofx",), ("mpesa",), ("csv", "xlsx", "mt940", "camt", "ofx"))
"""What the officers of a month download, by the remainder of its seed."""
PROVIDERS = {"mpesa": AccountKind.MPESA, "wechat": AccountKind.WECHAT, "alipay": AccountKind.ALIPAY}


@cache
def _prepare(kind):
    """Return a co-op with a new account, four members, and pay-outs that were sent to its bank."""
    coop = paying()
    people = coop.payees[:4]
    for one in people:
        assert add_destination(coop, one, kind, n=1).code == 0
    coop.wait(2 * DAY)
    rules = (
        Rule(FEE_TEXT, False, CHARGE, Chart.EXPENSES),
        Rule(SWEEP_TEXT, False, 1 << 40, Chart.IN_TRANSIT),
    )
    rules += (Rule(SWEEP_TEXT, True, 1 << 40, Chart.IN_TRANSIT),)
    account = link(coop, name="collections", kind=kind, numbers=(digest_number(NUMBER),), rules=rules)
    orders = [
        (one, amount, request(coop, one, amount, n=1))
        for one, amount in zip(people, AMOUNTS[1:] * 2, strict=True)
    ]
    send_batch(coop, *[number for *_, number in orders], account=account)
    payouts = [Payment(coop.number[one], -amount, format_reference("P", n)) for one, amount, n in orders]
    return coop, account, {coop.number[one]: one for one in people}, payouts


def open_office(draw, formats, *, is_swept=False):
    """Return the officers of a new account, whose bank has had no day yet."""
    is_mobile = formats[0] in PROVIDERS
    prepared, account, people, payouts = _prepare(PROVIDERS.get(formats[0], AccountKind.BANK))
    coop = prepared.fork()
    bank = SimulatedBank(draw, list(people), coop.today - 1, payouts, is_swept=is_swept, is_mobile=is_mobile)
    office, before = (
        Office(coop, account, bank, formats),
        {n: money(coop, one)[0] for n, one in people.items()},
    )
    office.count_gains = lambda: {n: money(coop, one)[0] - before[n] for n, one in people.items()}
    return office


def play_month(seed):
    """Play and check a month; returns how often the officers met each kind of trouble."""
    draw, formats = random.Random(seed), FORMATS[seed % len(FORMATS)]
    office = open_office(draw, formats, is_swept=draw.random() < 0.5)
    for day in range(DAYS + 1):
        # Nothing happens after the month, or an entry could move to a day that the check does not count.
        (office.bank.play_day if day < DAYS else office.bank.end_day)()
        if day == DAYS or (day and draw.random() < 0.25):
            office.catch_up()
            office.import_days()
            office.assign_open_items()
    office.review()
    check_members(office.bank, office.count_gains(), office.list_open(), can_split=formats == ("camt",))
    return office.seen


def check_members(bank, gains, open_items, *, can_split):
    """Check that each member has what they paid, but for open items that name their entries."""
    totals = bank.sum_by_member(bank.today - 1)
    lacking = {member: totals[member] - gain for member, gain in gains.items()}
    choices = [list(_walk_explanations(bank, item, notes, can_split)) for _, item, notes in open_items]
    assert _explains(choices, lacking, set()), (
        f"Members lack {lacking}, and these items are open: {open_items}"
    )


def _walk_explanations(bank, item, notes, can_split):
    """Yield each entry of the bank that an open item can be, with the payments that then wait in it."""
    said = " ".join(f"{note.party} {note.text} {note.receipt}" for note in notes)
    for one in bank.list_bookings(item.day, item.day):
        unreferenced = [payment for payment in one.payments if not payment.reference]
        if one.kind == "batch":
            is_whole = one.amount == sum(payment.amount for payment in one.payments)
            waiting = unreferenced if is_whole and item.left != one.amount else one.payments
            fits = item.left in (one.amount, sum(payment.amount for payment in waiting))
            is_named = all(name_of(payment.member) in said for payment in waiting) if can_split else notes
            if fits and is_named and not (can_split and is_whole and len(waiting) > len(unreferenced)):
                yield one, waiting
        elif one.amount == item.left and one.payments and (one.party or one.text) in said:
            may_wait = unreferenced or one.kind == "return"  # unlike a plainly referenced payment
            yield from [(one, one.payments)] if may_wait else []


def _explains(choices, lacking, used):
    if not choices:
        return not any(lacking.values())
    for booking, payments in choices[0]:
        rest = dict(lacking)
        for payment in payments:
            rest[payment.member] -= payment.amount
        if booking not in used and _explains(choices[1:], rest, used | {booking}):
            return True
    return False


def main(count=1_000, first=0, *, play=play_month):
    seen, failed, began = Counter(), [], time.process_time()
    for seed in range(first, first + count):
        try:
            seen += play(seed)
        except AssertionError as failure:
            failed.append(seed)
            print(f"seed {seed}: {str(failure)[:300]}")
    print(f"{count:,} months, {len(failed)} failed, {time.process_time() - began:.0f} s of CPU")
    print(", ".join(f"{name} {times:,}" for name, times in seen.most_common()))
    return bool(failed)


if __name__ == "__main__":
    # It needs the tests' clusters, which the copy in which mutants are planted lacks.
    from tests.node.backoffice.bank.simulated.mpesa_months import open_player

    numbers = [int(word) for word in sys.argv[1:] if word != "--mpesa"]
    with open_player() if "--mpesa" in sys.argv else nullcontext(play_month) as player:
        sys.exit(main(*numbers, play=player))
