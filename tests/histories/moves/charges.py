"""Charges on accounts and actions, their waivers, and the rule that no charge is applied twice."""

from collections import Counter

from protocol.contracts.assets.cash import CashedOut
from protocol.contracts.charges.daily_job import FellDue
from protocol.contracts.charges.waivers import Waived
from protocol.contracts.charging.actions import Charged, quote_charges
from protocol.contracts.charging.owed import UNPAID
from protocol.contracts.charging.records import (
    CHARGES,
    MONTHS_OF,
    Destination,
    Occasion,
    Price,
    list_in_force,
    sum_items,
)
from protocol.contracts.lending.events import Disbursed
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.savings import records as savings
from protocol.vm.records import to_value
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("charges", weight=2)
moves.add_drawn("end_charge", weight=0.2)

ACTIONS = {Occasion.CASH_OUT: CashedOut, Occasion.DISBURSEMENT: Disbursed}
"""The event of the action that carries a charge."""


@moves.invariant
def check_no_period_is_charged_twice(world):
    """A period falls due once for an account, and what is paid, waived and owed is at most what fell due."""
    events = [event for receipt in world.receipts for event in receipt.events]
    terms = {number: row.terms for (number,), row in world.rows(CHARGES).items()}
    members = world.rows(MEMBERS)
    accounts = (*world.rows(savings.ACCOUNTS).values(), *world.rows(savings.CLOSED).values())
    held = Counter(members[(account.member,)].account for account in accounts)
    fell_due, left = FellDue.find_all(events), Counter()
    for (member, charge, day), times in Counter(
        (one.member, one.charge, one.day) for one in fell_due
    ).items():
        assert times <= (held[member] if terms[charge].products else 1), (charge, day)
    for one in fell_due:
        left[one.member, one.charge] += one.amount
    for one in Waived.find_all(events):
        left[one.member, one.charge] -= one.amount
    for one in Charged.find_all(events):
        left[one.member, one.charge] -= (one.amount + one.tax) * (terms[one.charge].on in MONTHS_OF)
    for (member, _, charge), row in world.rows(UNPAID).items():
        left[member, charge] -= sum(period.amount + period.tax for period in row.periods)
    assert min(left.values(), default=0) >= 0


@moves.invariant
def check_no_action_is_charged_twice(world):
    occasions = {number: row.terms.on for (number,), row in world.rows(CHARGES).items()}
    for receipt in world.receipts:
        for charge, times in Counter(one.charge for one in Charged.find_all(receipt.events)).items():
            if action := ACTIONS.get(occasions[charge]):
                assert times <= len(action.find_all(receipt.events)), charge


def _draw_price(history):
    share, tax = history.coop.share, history.pick(0, 1_500)
    price = history.pick(
        Price(amount=history.pick(7, share // 10, share), tax_bp=tax),
        Price(rate_ppm=10_000, minimum=share // 100, maximum=share, tax_bp=tax),
        Price(bands=(share // 10, 0), floors=(0, 3 * share), tax_bp=tax),
    )
    return dict(zip(Price.__struct_fields__, to_value(price), strict=True))


@moves.add("create_charge", at_first=2)
def create(history):
    on, to = history.pick(Occasion.MONTH, *Occasion.words()), history.pick(*Destination.words())
    found = history.pick_row(savings.PRODUCTS) if on in MONTHS_OF and history.chance(0.4) else None
    history.call(
        "charges.create_charge",
        name=f"Charge {history.random.randrange(99)}",
        asset=1,
        on=on,
        to=to,
        fund=int(to == Destination.FUND),
        products=(found[-1].name,) if found else (),
        **_draw_price(history),
    )


@moves.add("set_price")
def change_price(history):
    if in_force := list_in_force(history.view):
        history.call("charges.set_price", charge=history.pick(*in_force).charge, **_draw_price(history))


@moves.add("waive", weight=2)
def waive(history):
    if found := history.pick_row(UNPAID):
        member, _, charge, row = found
        history.call(
            "charges.waive", member=member, charge=charge, amount=history.pick(1, row.periods[0].amount or 1)
        )


@moves.add("assets.cash_out_with_charges", weight=3)
def withdraw(history):
    till = history.coop.till.address
    terms = {"cashier": till, "asset": 1, "amount": history.amount()}
    history.call("assets.draw", custodian=history.coop.bank.address, **terms)
    charges = sum_items(quote_charges(history.view, Occasion.CASH_OUT, 1, terms["amount"]))
    if hold := history.call(
        "assets.cash_out_with_charges", member=history.member(), charges=charges, **terms
    ):
        for _ in range(2):
            yield history.pick(0, 0, 0, DAY)
            history.call("assets.confirm_cash", by=till, hold=hold)
