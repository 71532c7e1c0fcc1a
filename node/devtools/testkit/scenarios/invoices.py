"""Stories of invoices."""

from collections import Counter
from typing import Final

from node.devtools.testkit.kit import CNY, Coop, Scenario, days, expect, story
from protocol.contracts.assets.payments import transfer
from protocol.modules.invoices import first as invoices
from protocol.modules.invoices.first import CONDUCT, INVOICES, Bill, State, Terms
from protocol.modules.invoices.words import Error
from protocol.plugin.v2 import WHOLE_BP, Address, replace

MILK: Final = 1
TERMS: Final = Terms(advance_bp=8_500, rate=145_000)


def check(coop: Coop) -> None:
    """Check that no invoice is there twice, and that what funders are shown sums up the invoices."""
    every = list(coop.records(INVOICES).values())
    expect(len({one.identity for one in every}), len(every))
    advanced, debt = Counter[tuple[Address, int]](), Counter[tuple[Address, int]]()
    for one in every:
        expect((one.debt > 0, one.for_funder <= one.held), (one.state == State.DEBT, True))
        debt[one.seller, one.bill.asset] += one.debt
        if one.state == State.FINANCED and one.terms:
            expect(one.job > 0, True)
            advanced[one.bill.buyer, one.bill.asset] += one.bill.amount * one.terms.advance_bp // WHOLE_BP
    shown = coop.records(CONDUCT)
    expect({key: one.advanced for key, one in shown.items() if one.advanced}, dict(+advanced))
    expect({key: one.debt for key, one in shown.items() if one.debt}, dict(+debt))


def make_bill(coop: Coop, number: str = "2026-041") -> Bill:
    """Return an invoice to the shop: 10,000.00, due in 47 days."""
    return Bill(coop.member("shop"), number, CNY, 1_000_000, coop.day + 47, bytes(32))


def register(coop: Coop, bill: Bill) -> int:
    """Let the farm register an invoice."""
    return coop.call(coop.member("farm"), invoices.register, coop.member("farm"), bill)


def offer(coop: Coop, bill: Bill, *, mandate: bool = False) -> int:
    """Let an invoice be registered, accepted with or without a mandate, and offered."""
    farm, invoice = coop.member("farm"), register(coop, bill)
    coop.call(bill.buyer, invoices.accept, bill.buyer, invoice, mandate)
    coop.call(farm, invoices.offer, farm, invoice, TERMS, True)
    return invoice


def ana_advances(coop: Coop) -> None:
    """The farm offers an invoice that the shop has accepted, and Ana advances 85 % less the discount."""
    ana = coop.member("ana")
    expect(coop.call(ana, invoices.buy, ana, offer(coop, make_bill(coop)), TERMS), 834_129)
    with coop.refuses(Error.STATE):
        coop.call(coop.member("bo"), invoices.buy, coop.member("bo"), MILK, TERMS)


def the_shop_pays_six_days_late(coop: Coop) -> None:
    """The late days come out of the farm's rest. Ana's account is frozen, so her money waits for her."""
    farm, shop, ana = coop.members("farm", "shop", "ana")
    coop.freeze(ana)
    expect(coop.call(shop, invoices.pay, shop, MILK), 150_000 - 2_026)
    with coop.refuses(Error.NOTHING_PASSED):
        coop.call(ana, invoices.pass_on, MILK)
    coop.freeze(ana, on=False)
    expect(coop.call(ana, invoices.pass_on, MILK), 852_026)
    expect([coop.gained(who) for who in (farm, shop, ana)], [982_103, -1_000_000, 17_897])


def the_shop_never_pays(coop: Coop) -> None:
    """After 45 days the farm has only 3,000.00. The rest is its debt, and it can offer nothing more."""
    farm, ana = coop.members("farm", "ana")
    coop.call(farm, transfer, farm, coop.member("bo"), CNY, coop.balance(farm) - 300_000, None)
    coop.wait(days=47 + 45)
    expect((coop.balance(farm), coop.record(INVOICES, MILK).debt), (0, 865_195 - 300_000))
    with coop.refuses(Error.SELLER_DEBT):
        offer(coop, make_bill(coop, "2026-042"))
    coop.give(farm, 600_000)
    with coop.refuses(Error.ABOVE_DEBT):
        coop.call(farm, invoices.repay, farm, MILK, 565_196)
    expect(coop.call(farm, invoices.repay, farm, MILK, 565_000), 195)
    with coop.refuses(Error.NOT_YOURS):
        coop.call(farm, invoices.forgive, MILK)
    expect(coop.call(ana, invoices.forgive, MILK), 195)
    expect((coop.gained(ana), coop.record(INVOICES, MILK).state), (865_000 - 834_129, State.TAKEN_BACK))


@story
def the_coop_advances(coop: Coop) -> None:
    """A fund of the co-op advances the money, and the shop's mandate pays on the day."""
    fund = coop.fund(900_000)
    coop.vote(invoices.buy_for_coop, fund, offer(coop, make_bill(coop), mandate=True), TERMS)
    coop.wait(days=47)
    expect((coop.fund_balance(fund), coop.gained(coop.member("farm"))), (915_871, 984_129))


@story
def twice(coop: Coop) -> None:
    """The same invoice with another dash is refused, until the first record is struck out."""
    farm, first = coop.member("farm"), register(coop, make_bill(coop, "re-2026-41"))
    expect(coop.ask(invoices.query_known, coop.record(INVOICES, first).identity), True)
    for number in ("RE 2026/41", "RE202641", "RE–2026–41", "ＲＥ２０２６４１"):
        with coop.refuses(Error.TWICE):
            register(coop, make_bill(coop, number))
    coop.call(farm, invoices.withdraw, farm, first)
    register(coop, make_bill(coop, "RE202641"))


@story
def what_is_not_funded(coop: Coop) -> None:
    """Nothing is advanced on what is not accepted, overdue, or above the most for one buyer."""
    (farm, shop, ana), bill = coop.members("farm", "shop", "ana"), make_bill(coop)
    for error, wrong in (
        (Error.BUYER, replace(bill, buyer=farm)),
        (Error.DUE, replace(bill, due=coop.day - 1)),
        (Error.NUMBER, replace(bill, number="--")),
    ):
        with coop.refuses(error):
            register(coop, wrong)
    with coop.refuses(Error.NO_INVOICE):
        coop.call(ana, invoices.buy, ana, MILK, TERMS)
    with coop.refuses(Error.NOT_ACCEPTED):
        coop.call(ana, invoices.buy, ana, register(coop, bill), TERMS)
    one, other = offer(coop, replace(bill, number="2")), offer(coop, replace(bill, number="3"))
    with coop.refuses(Error.FUNDER):
        coop.call(shop, invoices.buy, shop, one, TERMS)
    with coop.refuses(Error.TERMS):
        coop.call(ana, invoices.buy, ana, one, replace(TERMS, rate=145_001))
    coop.set_parameter(invoices.MODULE, invoices.BUYER_MOST, 850_000)
    coop.call(ana, invoices.buy, ana, one, TERMS)
    with coop.refuses(Error.BUYER_MOST):
        coop.call(ana, invoices.buy, ana, other, TERMS)
    coop.set_parameter(invoices.MODULE, invoices.BUYER_MOST, invoices.BUYER_MOST.default)
    coop.wait(days=47)
    expect(coop.ask(invoices.query_offers, None), ())
    with coop.refuses(Error.OVERDUE):
        coop.call(farm, invoices.offer, farm, other, TERMS, False)
    coop.call(farm, invoices.withdraw, farm, other)


STORIES: Final = (
    Scenario("An invoice is paid late.", ana_advances, days(53), the_shop_pays_six_days_late),
    Scenario("A buyer never pays.", ana_advances, the_shop_never_pays),
    the_coop_advances,
    twice,
    what_is_not_funded,
)
