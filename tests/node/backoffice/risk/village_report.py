"""Two years of the village with all that an annual report tells of."""

from node.client.transactions import build_transaction, sign_transaction
from node.devtools.localnet.demo_coop import NAMES, SUPERVISOR, YUAN
from node.devtools.localnet.demo_genesis import demo_address
from protocol.contracts import documents
from protocol.contracts.audit.records import NO_TEXT, FindingState, ReaderKind, Scope, Weight
from protocol.contracts.policies import address_of_key
from protocol.contracts.surplus import plans
from protocol.contracts.surplus.records import FundShare, Line, Measure, Reserve, Rules, Sample, Source, Terms
from protocol.contracts.surplus.rows import compute_payout
from protocol.contracts.voting.records import Vote
from protocol.crypto import public_key_of, sha256
from tests.node.backoffice.risk.village_years import PAPER, Village, day_of, live_two_years, noon_of
from tests.protocol.calls import audit, surplus, treasury

SHARES = Measure(Source.SHARES, 1, Sample.MONTH_END)
DIVIDEND = Line("Dividend on shares", SHARES, rate_ppm=20_000, tax_bp=500)
BONUS = Line("Bonus on savings", Measure(Source.SAVINGS, 0, Sample.MONTH_END), pool=1_000 * YUAN, cost=True)
BUDGET = b'year = 2026\n[income]\n4010 = "9,000.00"\n4090 = "250.00"\n'
TITLE = 'A roof for the <b>store</b> & "shed"'


def share_out(village, year, *lines):
    """Close a year, and let members decide on a plan; 50 have shares for 1,000.00, and three savings."""
    village.do("dan", treasury.close_year(1, year))
    plan = village.do("dan", plans.plan.instruction(Terms(1, year, lines, (FundShare(2, 200 * YUAN),))))
    points = [
        dict.fromkeys(range(1, len(NAMES) + 1), 12_000 * YUAN)
        if line.points == SHARES
        else {1: 1, 2: 1, 3: 1}
        for line in lines
    ]
    summary = compute_payout(lines, 365, points, {}, ()).summary
    for operator in village.operators[:2]:
        key, now = public_key_of(operator.node_key), village.executor.head.time_ms // 1_000
        call = plans.confirm.instruction(address_of_key(key), key, plan, summary)
        tx = build_transaction(village.genesis, address_of_key(key), (call,), 100_000, now)
        village.commit(sign_transaction(village.genesis, tx, operator.node_key))
    village.vote("surplus", f"The surplus of {year}", surplus.declare(plan, 0))


def hold_audit(village):
    """One finding is put right, one is left, and ada objects to her account."""
    reader, days = demo_address("audit"), (day_of("2026-01-01"), day_of("2026-12-31"))
    village.do(
        SUPERVISOR, audit.engage(reader, ReaderKind.EXTERNAL, Scope.BOOKS, *days, noon_of("2027-03-01"))
    )
    for weight, owner in ((Weight.MINOR, "treasurer"), (Weight.MAJOR, "board")):
        village.do("audit", getattr(audit, "raise")(reader, 1, weight, owner, noon_of("2026-12-01"), PAPER))
    village.do("eve", audit.answer(demo_address("eve"), 1, PAPER))
    village.do("audit", audit.settle(reader, 1, FindingState.CLOSED))
    village.do("ada", getattr(audit, "raise")(demo_address("ada"), 0, Weight.MINOR, "treasurer", 0, NO_TEXT))


def make_reported_village(path):
    """Return the village in January 2027, after the vote on the surplus of 2026."""
    village = Village(path, "2025-01-06", plans.set_rules.instruction(1, Rules((Reserve(0, 2_000),))))

    def plan_and_spend():
        village.do("eve", documents.register.instruction(demo_address("eve"), sha256(BUDGET), "budget", 0))
        for name, planned, spent in (("office", 150, 95), ("seeds", 100, 80)):
            line = village.do("dan", treasury.allot(1, name, planned * YUAN, 2026, False, "", False))
            village.spend(line, spent)

    events = {
        (2026, 1): lambda: share_out(village, 2025, DIVIDEND),
        (2026, 3): plan_and_spend,
        (2026, 5): lambda: village.vote("advisory", TITLE, choice=Vote.NO),
        (2026, 11): lambda: hold_audit(village),
    }
    live_two_years(village, events)
    share_out(village, 2026, BONUS, DIVIDEND)
    return village
