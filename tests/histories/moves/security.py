"""Guarantees, collateral and auctions."""

from protocol.contracts.savings.records import ACCOUNTS
from protocol.contracts.security.records import CASES, COLLATERAL, GUARANTEE, CollateralState
from protocol.contracts.security.requests import REQUESTS
from tests.histories.declare import Moves
from tests.protocol.founded import DAY

moves = Moves("security", weight=2)


def offer_guarantee(history, loan, amount):
    """Have a saver guarantee a loan; returns the saver's membership number."""
    if not (found := history.pick_row(ACCOUNTS)):
        return None
    number, account = found
    owner = history.account_of(account.member)
    history.call("security.offer_guarantee", owner=owner, loan=loan, account=number, amount=amount)
    return account.member


def secure(history, loan, borrower, amount):
    """Add a guarantee or a piece of collateral to a loan."""
    if history.chance(0.5):
        offer_guarantee(history, loan, amount)
    elif history.chance(0.5):
        asset = history.pick(1, 1, 2)
        history.fund(borrower, amount, asset)
        history.call("security.pledge", owner=borrower, loan=loan, asset=asset, amount=amount)
    elif piece := history.call("security.pledge_document", owner=borrower, loan=loan):
        for _ in range(2):
            history.call("security.value", loan=loan, piece=piece, value=2 * amount)


@moves.add("offer_guarantee", "pledge", "pledge_document", "value", weight=2)
def add_security(history):
    if found := history.pick_row(CASES):
        loan, case = found
        secure(history, loan, history.account_of(case.borrower), history.amount())


@moves.add("request_guarantee", "decline_request", "cancel_request")
def ask_guarantor(history):
    if (found := history.pick_row(REQUESTS)) and history.chance(0.6):
        loan, guarantor, _ = found
        if history.chance(0.5):
            history.call("security.decline_request", owner=history.account_of(guarantor), loan=loan)
        else:
            borrower = history.account_of(history.coop.ask("security", "case", loan).borrower)
            history.call("security.cancel_request", owner=borrower, loan=loan, guarantor=guarantor)
    elif (found := history.pick_row(CASES, where=lambda case: not case.is_bound)) and (
        saver := history.pick_row(ACCOUNTS)
    ):
        (loan, case), guarantor = found, saver[1].member
        borrower = history.account_of(case.borrower)
        history.call(
            "security.request_guarantee",
            owner=borrower,
            loan=loan,
            guarantor=guarantor,
            amount=history.amount(),
        )


@moves.add("withdraw_guarantee", "decline_guarantee", "substitute", weight=2)
def change_guarantor(history):
    if not (found := history.pick_row(GUARANTEE)):
        return
    loan, guarantor, guarantee = found
    if history.chance(0.5) and (other := offer_guarantee(history, loan, guarantee.amount)):
        history.call("security.substitute", owner=history.account_of(guarantor), loan=loan, by_=other)
    elif history.chance(0.5):
        history.call("security.withdraw_guarantee", owner=history.account_of(guarantor), loan=loan)
    else:
        history.call(
            "security.decline_guarantee",
            owner=history.account_of(guarantee.borrower),
            loan=loan,
            guarantor=guarantor,
        )


@moves.add("top_up", "take_back", "bid", weight=4)
def handle_collateral(history):
    for_sale = history.pick_row(COLLATERAL, where=lambda piece: piece.state == CollateralState.FOR_SALE)
    if for_sale:
        (loan, number, piece), buyer = for_sale, history.member()
        history.fund(buyer, piece.start_price + 1)
        history.call("security.bid", buyer=buyer, loan=loan, piece=number, price_most=piece.start_price)
        history.call("lending.collect", by=history.officer("loan_officer"), loan=loan)
    elif found := history.pick_row(COLLATERAL):
        loan, number, piece = found
        method = history.pick("security.top_up", "security.take_back") if piece.asset else "security.value"
        history.fund(piece.owner, history.coop.share, piece.asset or 1)
        history.call(method, owner=piece.owner, loan=loan, piece=number)


@moves.add("set_kind", at_first=4)
def accept_collateral(history):
    history.call(
        "security.set_kind",
        asset=history.pick(0, 0, 1, 2),
        haircut_bp=history.pick(0, 3_000),
        margin_bp=history.pick(0, 9_000),
    )


@moves.add("set_limits", weight=0.3, at_first=1)
def set_limits(history):
    history.call(
        "security.set_limits",
        guarantees_max=history.pick(2, 5),
        factor_bp=10_000,
        start_bp=12_000,
        floor_bp=6_000,
        step_seconds=DAY,
        steps=history.pick(2, 60),
    )
