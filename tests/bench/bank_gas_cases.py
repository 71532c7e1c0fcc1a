"""Calibration cases of what stands behind loans. They run in the hall of `coop_gas_cases.py`.

Alice stands for the first loan of Dan, Bob has offered to; the papers behind his second loan are for sale.
"""

from protocol.contracts.credit.records import ASSESSOR, DEFAULT_BANDS
from protocol.contracts.security import api
from protocol.contracts.security.records import PAPER, VALUER
from protocol.vm.program import literal
from protocol.vm.records import to_value
from tests.bench.gas_cases import Case, by, gov
from tests.protocol.calls import credit, members, savings, security
from tests.protocol.contracts.coop_world import BOARD2, HASH
from tests.protocol.contracts.test_elections import Assembly
from tests.protocol.contracts.test_security import offer, worth
from tests.protocol.contracts.voting_world import PEOPLE
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP

DAN = PEOPLE[3]


def found_security(hall: Assembly) -> None:
    hall.gov(
        security.set_kind(COOP, haircut_bp=1_000, margin_bp=9_000),
        security.set_kind(PAPER, haircut_bp=1_000, margin_bp=9_000),
    )
    hall.gov(
        members.define_role(
            VALUER,
            admin="",
            guardian="",
            delay_seconds=0,
            term_seconds_max=0,
            holders_max=5,
            members_only=False,
        ),
        members.grant_role(BOARD2, VALUER, term_seconds=0),
    )
    accounts = [int(str(hall.do(who, savings.open(who, product=1, amount=100))[0])) for who in (ALICE, BOB)]
    with hall.open_context() as ctx:
        for loan in (1, 2):
            api.register(ctx, loan, hall.numbers[DAN], COOP, 5)
    hall.do(ALICE, offer(ALICE, accounts[0], 10, 1))
    hall.do(
        DAN,
        security.pledge(DAN, loan=1, asset=COOP, amount=10),
        security.pledge_document(DAN, loan=2, document=HASH),
    )
    hall.do(BOARD2, worth(2, 1, 20))
    with hall.open_context() as ctx:
        api.bind(ctx, 1, 5)
        api.auction(ctx, 2, 15)
    hall.do(BOB, offer(BOB, accounts[1], 10, 1))


def found_credit(hall: Assembly) -> None:
    """Alice has said that a part of her score is wrong."""
    roles = (
        members.define_role(
            ASSESSOR,
            admin="",
            guardian="",
            delay_seconds=0,
            term_seconds_max=0,
            holders_max=5,
            members_only=False,
        ),
    )
    hall.gov(*roles, members.grant_role(BOARD2, ASSESSOR, term_seconds=0))
    hall.do(ALICE, credit.dispute(ALICE, part=1, document=HASH))


def credit_cases(hall: Assembly) -> list[Case]:
    return [
        gov(credit.set_table(COOP, literal(tuple(map(to_value, DEFAULT_BANDS))), starter=100)),
        by(BOARD2, credit.attest(hall.numbers[ALICE], kind=1, until_day=1 << 31, document=HASH)),
        by(ALICE, credit.dispute(ALICE, part=1, document=HASH)),
        by(BOARD2, credit.answer(dispute=1, document=HASH, relief=50, days=100)),
    ]


def security_cases(hall: Assembly) -> list[Case]:
    return [
        gov(
            security.set_limits(
                guarantees_max=5,
                factor_bp=10_000,
                ring_length=3,
                start_bp=12_000,
                floor_bp=6_000,
                step_seconds=3_600,
                steps=48,
            )
        ),
        gov(security.set_kind(asset=9, haircut_bp=1_000, margin_bp=9_000)),
        by(CAROL, security.offer_guarantee(CAROL, loan=2, account=1, amount=10)),
        by(BOB, security.withdraw_guarantee(BOB, loan=1)),
        by(DAN, security.decline_guarantee(DAN, loan=1, guarantor=hall.numbers[BOB])),
        by(ALICE, security.substitute(ALICE, loan=1, by=hall.numbers[BOB])),
        by(DAN, security.pledge(DAN, loan=1, asset=COOP, amount=5)),
        by(DAN, security.pledge_document(DAN, loan=1, document=HASH)),
        by(DAN, security.top_up(DAN, loan=1, piece=1, amount=5)),
        by(DAN, security.take_back(DAN, loan=1, piece=1, amount=1)),
        by(BOARD2, worth(2, 1, 30)),
        by(CAROL, security.bid(CAROL, loan=2, piece=1, price_most=50)),
    ]
