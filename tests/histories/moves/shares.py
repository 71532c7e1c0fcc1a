"""Share capital, pledges and the redemption queue."""

from protocol.contracts.members.records import find_by_account
from protocol.contracts.shares.records import CLASSES, HOLDINGS, PLEDGES, REQUESTS
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("shares", weight=1.5)
moves.add_drawn("pay_instalment", "return_instalment", "pledge", "redeem", "refund", "claim")
moves.add_drawn("redeem_all", weight=0.05)


@moves.invariant
def check_holdings(world):
    holdings, requests = world.rows(HOLDINGS), world.rows(REQUESTS)
    for (number,), share in world.rows(CLASSES).items():
        held = [holding for (_, of_class), holding in holdings.items() if of_class == number]
        queued = sum(request.shares for (of_class, _), request in requests.items() if of_class == number)
        assert share.count == sum(holding.count for holding in held)
        assert share.queued == queued == sum(holding.queued for holding in held)
        assert all(holding.pledged + holding.queued <= holding.count for holding in held)


@moves.add("buy", "request", weight=4)
def trade(history):
    history.call(
        history.pick("shares.buy", "shares.request"), from_=history.member(), shares=history.pick(1, 1, 2, 5)
    )


@moves.add("cancel_request")
def cancel_request(history):
    history.call("shares.request", class_=1, shares=1)
    if found := history.pick_row(REQUESTS):
        share_class, number, request = found
        history.call(
            "shares.cancel_request",
            from_=history.account_of(request.member),
            class_=share_class,
            request=number,
        )


@moves.add("request_transfer", "cancel_transfer", "approve_transfer", "decline_transfer", weight=2)
def transfer(history):
    holder, receiver = history.member(), history.member()
    member, to = (find_by_account(history.view, one) for one in (holder, receiver))
    terms = {"from_": holder, "member": member, "class_": 1, "shares": history.pick(1, 2), "receiver": to}
    history.call("shares.buy", **terms)
    if history.call("shares.request_transfer", **terms):
        yield history.pick(0, 0, 40 * DAY)
        ends = ("approve_transfer", "approve_transfer", "cancel_transfer", "decline_transfer")
        history.call(f"shares.{history.pick(*ends)}", **terms)


@moves.add("release_pledge")
def release_pledge(history):
    if found := history.pick_row(PLEDGES):
        member, share_class, keeper, pledge = found
        history.call(
            "shares.release_pledge", keeper=keeper, member=member, class_=share_class, shares=pledge.shares
        )


@moves.add("create_class", "set_terms", weight=0.2)
def change_terms(history):
    pick = history.pick
    history.call(
        pick("shares.create_class", "shares.set_terms"),
        asset=1,
        par=pick(1, history.coop.share),
        membership=False,
        minimum=1,
        maximum=10**6,
        redeem_after_days=pick(0, 30),
        yearly_cap_bp=pick(1_000, 10_000),
        solvency_bp=pick(0, 10_000),
        dividend_cap_ppm=500_000,
    )
