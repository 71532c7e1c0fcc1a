"""The module for financing invoices."""

from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("invoices", weight=0.4)
moves.add_drawn("pay", "repay", "forgive", "pass_on", "withdraw", weight=0.5)


@moves.add("register", "accept", "offer", "buy", "buy_for_coop", weight=2)
def finance(history):
    parties = {"seller": history.member(), "buyer": history.member()}
    invoice = history.call(
        "invoices.register", **parties, number=str(history.time), asset=1, due=history.today + 30
    )
    if not invoice:
        return
    terms = {"invoice": invoice, "advance_bp": 8_000, "rate": 60_000, **parties}
    for method in ("accept", "offer", "buy_for_coop" if history.chance(0.1) else "buy"):
        history.call(f"invoices.{method}", **terms)
    yield history.pick(10, 40, 90) * DAY
    history.call(history.pick("invoices.pay", "invoices.repay"), **terms)
