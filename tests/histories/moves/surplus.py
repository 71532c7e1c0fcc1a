"""The distribution of a year's surplus."""

from protocol.contracts.members.records import MEMBERS
from protocol.contracts.savings.records import ACCOUNTS
from protocol.contracts.surplus.records import CLAIMS, PLANS, Line, Measure, PlanState, Sample, Source, Where
from protocol.contracts.surplus.rows import compute_payout
from protocol.money import date_from_days
from protocol.vm.records import to_value
from tests.histories.declare import Moves
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import person

moves = Moves("surplus", weight=0.6)
moves.add_drawn("note")


@moves.add("choose")
def choose_destination(history):
    if found := history.pick_row(ACCOUNTS):
        account, savings = found
        where, number = history.pick((Where.FREE_BALANCE, 0), (Where.SAVINGS, account), (Where.SHARES, 1))
        history.call("surplus.choose", from_=history.account_of(savings.member), where=where, number=number)


@moves.add("plan", "confirm", "declare", "pay", weight=2)
def distribute(history):
    pick, node = history.pick, person("node")
    year = date_from_days(history.today)[0] - 1
    measure = pick(Measure(Source.SHARES, 1, Sample.DAILY), Measure(Source.LOAN_INTEREST))
    rate_ppm, pool = pick((20_000, 0), (0, 900))
    line = Line(
        "dividend",
        measure,
        rate_ppm,
        pool,
        tax_bp=pick(0, 500),
        kept_bp=pick(0, 0, 5_000),
        cost=history.chance(0.3),
    )
    history.call("treasury.close_year", asset=1, year=year)
    yield 2 * DAY
    before = history.rows(PLANS)
    history.call(
        "surplus.plan",
        by=history.officer("board"),
        asset=1,
        year=year,
        lines=(to_value(line),),
        funds=pick((), ((1, 10),)),
    )
    yield 6 * DAY
    for (plan,) in [key for key in history.rows(PLANS) if key not in before]:
        points = {number: history.random.randrange(1_000) for (number,) in history.rows(MEMBERS)}
        payout = compute_payout((line,), 365, [points], {}, ())
        sums = tuple(map(to_value, payout.summary.sums))
        history.call(
            "surplus.confirm",
            node=node.address,
            node_key=node.key,
            plan=plan,
            root=payout.summary.root,
            sums=sums,
        )
        history.call("surplus.declare", plan=plan, kept=1)
        yield 12 * DAY
        for part in payout.parts if history.rows(PLANS)[plan,].state == PlanState.DECLARED else ():
            history.call(
                "surplus.pay",
                plan=plan,
                part=part.number,
                rows=tuple(map(to_value, part.rows)),
                proof=part.proof,
            )


@moves.add("claim", "lapse")
def settle_claim(history):
    if found := history.pick_row(CLAIMS):
        account, asset, _, claim = found
        history.call(
            history.pick("surplus.claim", "surplus.lapse"), from_=account, asset=asset, member=claim.member
        )


@moves.add("set_rules", weight=0.1)
def set_rules(history):
    history.call(
        "surplus.set_rules",
        asset=1,
        reserves=history.pick((), ((0, 1_000, 0),)),
        by_use_bp=0,
        money_bp=0,
        wait_months=history.pick(0, 1),
        then=(1, None),
    )
