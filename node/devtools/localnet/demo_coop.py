"""The demo co-operative of fifty members: shares, a budget, cashiers with limits, a board, rules of voting.

It writes founding programs; who runs nodes, and how keys are made, is `demo_genesis.py`. Every key is public:
see there. Amounts are minor units; money that was brought in lies with the bank, so the books balance.
"""

import hashlib
from collections.abc import Mapping
from dataclasses import replace
from typing import Any, Final

from node.backoffice.founding.programs import call
from node.backoffice.terms.context import Coop, Currency
from node.backoffice.terms.form import Form, read_terms
from node.backoffice.terms.governance import LEAVING, OFFICE, TIERS, VOTE
from node.backoffice.terms.products import LOAN
from node.backoffice.terms.products import SAVINGS as SAVINGS_PRODUCT
from node.backoffice.terms.templates import find_template, list_usual, number_votes
from node.devtools.localnet.demo_genesis import (
    UTC_OFFSET_SECONDS,
    Operator,
    assemble_genesis,
    demo_address,
    demo_policy,
    find_contracts,
    load_openings,
    operator_programs,
)
from protocol.chain.genesis import Genesis
from protocol.chain.validators import EngineKind
from protocol.codec import Value
from protocol.contracts.assets.records import AssetKind
from protocol.contracts.audit.records import SUPERVISORS
from protocol.contracts.lending.records import LOAN_OFFICER
from protocol.contracts.members.records import MemberKind
from protocol.contracts.policies import compute_address
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.surplus.records import RECORDER
from protocol.money import compute_day, date_from_days
from protocol.params import PROGRAM_INSTRUCTIONS_MAX
from protocol.types import Address, Seconds
from protocol.vm.contract import Registry, Versions

NAMES: Final = (
    *("ada", "bo", "cy", "dan", "eve", "fay", "gus", "hana", "ivo", "jun"),
    *("kai", "lin", "mei", "nils", "oya", "pia", "qiu", "rosa", "sol", "tao"),
    *("uma", "vera", "wen", "xia", "yan", "zoe", "abel", "bela", "chen", "dina"),
    *("emil", "fatou", "gao", "hugo", "ines", "jana", "karl", "leila", "milo", "nora"),
    *("omar", "petra", "ravi", "sana", "theo", "ulla", "viet", "wanda", "yusuf", "zara"),
)
"""The members, by number from 1 on."""
MEMBERS_ON_DISK: Final = 20
"""So many of them have a wallet in the folder of the demo; the others are made from their phrases."""
BOARD: Final = ("dan", "eve", "fay", "gus", "hana")
BOARD_THRESHOLD: Final = 3
TREASURERS: Final = ("eve", "fay", "gus")
CREDIT: Final = ("ivo", "jun", "kai")
"""The committee that decides on loans beyond what the policy decides."""
SUPERVISOR: Final = "sol"
SECOND_SUPERVISOR: Final = "tao"
"""Only under internal control; the demo of form 1 has one supervisor."""
STAFF: Final = ("till", "desk", "ren", "bank", "audit", "lex", "lou")
"""Two cashiers, the registrar, the custodian, the auditor, the officers of compliance and of loans."""
NEWCOMERS: Final = ("nia", "otto", "pim", "liv")
"""Have keys, but are no members."""

CHAIN_NAME: Final = "riverbend-village"
YUAN: Final = 100
DAY: Final = 86_400
TERM: Final = 2 * 365 * DAY
CURRENCY: Final = 1
VAULT: Final = "vault"
"""The cashier who took what founders brought, and handed it on to the bank."""
OPENING: Final = {"ada": 50_000, "bo": 50_000, "cy": 50_000}
OPENING_OTHERS: Final = 2_000
SHARES: Final = 10
PAR: Final = 100 * YUAN
ENTRY_FEE: Final = 20 * YUAN
SHARES_LEAST: Final = 5
GIFT_RUNNING: Final = 120 * YUAN
GIFT_EDUCATION: Final = 40 * YUAN
CASHIER_FLOAT: Final = 50_000 * YUAN
CASHIER_DAILY: Final = 20_000 * YUAN
CASH_CEILING: Final = 2_500 * PAR
DAILY_CASH_CEILING: Final = 1_000 * PAR
FOUR_EYES: Final = 5_000 * YUAN
CASHIER_START: Final = 10_000 * YUAN
CAP: Final = 1 << 62
STEP: Final = 8
"""Members that one founding program takes in."""

BYLAWS: Final = hashlib.sha256(b"The bylaws of the village: one member, one vote.\n").digest()

RUNNING, EDUCATION = 1, 2
LINES: Final = (
    (RUNNING, "seeds", 2_500 * YUAN, ""),
    (RUNNING, "office", 1_200 * YUAN, ""),
    (RUNNING, "repairs", 2_000 * YUAN, "board"),
    (EDUCATION, "courses", 1_500 * YUAN, ""),
)

_VOTES: Final = {name: number for name, number in number_votes().items() if name != "books"}
"""The village brings in no old books."""
COOP: Final = Coop("sacco", (Currency(CURRENCY, "CNY", 2),), PAR, votes=_VOTES)
OFFICES: Final = (
    "board",
    "treasurer",
    "registrar",
    "auditor",
    "compliance",
    "credit",
    LOAN_OFFICER,
    "desk",
    SUPERVISORS,
    RECORDER,
)
SAVINGS: Final = (
    {"like": "book", "name": "savings book", "rate": {"0": "2 %", "10,000": "2.5 %"}},
    {"like": "notice", "name": "thirty days"},
    {"like": "term", "name": "one year"},
    {"like": "monthly", "name": "every month"},
    {
        "like": "book",
        "name": "by the quarter",
        "rate": "2.8 %",
        "credited_every": "3 months",
        "basis": "lowest",
    },
)
SMALL_LOAN: Final = {
    "like": "equal instalment",
    "name": "small loan",
    "least": "500",
    "most": "10,000",
    "instalments": [1, 24],
    "rate": "12 %",
    "day_count": "30e/360",
    "paid_early": "next instalments",
    "grace": "0 days",
    "member_for": "6 months",
    "shares": "500",
    "automatic": "10,000",
    "income_part": "33.3 %",
    "guarantors": 3,
    "written_off_after": "120 days",
    "forgive_penalty": "50",
}
"""The policy decides by itself when the score is in the band and savings carry the debt."""
BACKED_LOAN: Final = {
    **SMALL_LOAN,
    "name": "loan with guarantors",
    "rate": "10 %",
    "savings_multiple": "0 %",
    "covered": "50 %",
}
"""Members stand for half of it, at most three."""
LOANS: Final = (SMALL_LOAN, BACKED_LOAN)


def board_policy() -> Value:
    """Return the key policy of the board's account: three of five members."""
    return demo_policy(BOARD_THRESHOLD, BOARD)


def make_village(
    operators: tuple[Operator, ...],
    time_ms: int,
    load_members: int = 0,
    *,
    spare: tuple[Operator, ...] = (),
    engine: EngineKind = EngineKind.RAFT,
    versions: Versions | None = None,
) -> Genesis:
    """Found the village; the arguments are those of `demo_genesis.make_genesis`."""
    programs = (
        *_village_programs(time_ms, load_members, find_contracts(versions)),
        *operator_programs((*operators, *spare)),
    )
    return assemble_genesis(operators, time_ms, CHAIN_NAME, engine, programs, versions)


def _village_programs(time_ms: int, load_members: int, contracts: Registry) -> list[Value]:
    day = compute_day(Seconds(time_ms // 1_000), UTC_OFFSET_SECONDS)
    brought = [(name, OPENING.get(name, OPENING_OTHERS) * YUAN) for name in NAMES]
    more = load_openings(load_members)
    extra = SHARES * PAR + ENTRY_FEE + GIFT_RUNNING + GIFT_EDUCATION
    programs = [_rules(), _treasury_shape()]
    for first in range(0, len(NAMES), STEP):
        programs.append(_joining(brought[first : first + STEP], extra, first, day))
    cash = [_cash_in(address, amount, b"more%d" % at) for at, (address, amount) in enumerate(more)]
    programs += [
        _program((), *cash[at : at + PROGRAM_INSTRUCTIONS_MAX])
        for at in range(0, len(cash), PROGRAM_INSTRUCTIONS_MAX)
    ]
    total = sum(amount + extra for _, amount in brought) + sum(amount for _, amount in more)
    programs += [_budget(day), _money(total), _offices(), *_voting(contracts), _savings(), _loans()]
    return [*programs, _controls()] if "controls" in contracts.by_name else programs


def _rules() -> Value:
    """Currency, where its cash lies, the share class, and what admission asks for."""
    return _program(
        (),
        call("assets.create", "CNY", "Yuan", decimals=2, kind=AssetKind.FIAT_CLAIM, cap=CAP),
        call("assets.set_cashier", demo_address(VAULT), CURRENCY, CAP, CAP, CAP),
        call("assets.set_custodian", demo_address("bank"), CURRENCY, 100 * YUAN),
        call(
            "members.set_rules",
            CURRENCY,
            ENTRY_FEE,
            SHARES_LEAST * PAR,
            kyc_level=1,
            probation_days=0,
            by_itself=True,
        ),
        call(
            "shares.create_class",
            "member share",
            CURRENCY,
            PAR,
            membership=True,
            minimum=SHARES_LEAST,
            maximum=200,
            redeem_after_days=30,
            yearly_cap_bp=1_000,
            solvency_bp=10_000,
            dividend_cap_ppm=50_000,
        ),
        *(call("auth.open", demo_address(name)) for name in (VAULT, *STAFF)),
    )


def _treasury_shape() -> Value:
    return _program(
        (),
        call("treasury.create_fund", "running", "what the co-op does every day", CURRENCY, restricted=False),
        call("treasury.create_fund", "education", "courses for members", CURRENCY, restricted=True),
        decide(TIERS, {}),
    )


def _joining(people: list[tuple[str, int]], extra: int, first: int, day: int) -> Value:
    """Take members in: applied, attested, cash brought, fee and shares paid, a gift to each fund."""
    founders = sorted(demo_address(name) for name, _ in people)
    calls: list[Value] = []
    for at, (name, amount) in enumerate(people):
        address = demo_address(name)
        actor = founders.index(address)
        calls += [
            call(
                "members.apply",
                kind=MemberKind.PERSON,
                account=address,
                kyc_commit=_digest("personal data", name),
                referrer=None,
            ),
            call(
                "members.attest_kyc",
                first + at + 1,
                level=1,
                until=day + 3 * 366,
                evidence=_digest("papers", name),
                tag=_digest("tag", name),
            ),
            _cash_in(address, amount + extra, b"found%d" % (first + at)),
            call("members.pay_fee", address, actor=actor),
            call("shares.buy", address, 1, SHARES, actor=actor),
            call("treasury.contribute", address, RUNNING, GIFT_RUNNING, actor=actor),
            call("treasury.contribute", address, EDUCATION, GIFT_EDUCATION, actor=actor),
        ]
    return _program(tuple(founders), *calls)


def _budget(day: int) -> Value:
    year = date_from_days(day)[0]
    return _program(
        (),
        *(
            call("treasury.allot", fund, name, amount, year, carry=True, owner=owner, deficit=False)
            for fund, name, amount, owner in LINES
        ),
    )


def _money(total: int) -> Value:
    """Bring everything to the bank; let the two cashiers fetch what they begin with; set their limits."""
    bank, vault, till, desk = (demo_address(name) for name in ("bank", VAULT, "till", "desk"))
    founders = tuple(sorted((bank, till, desk)))
    calls = [
        call("assets.settle", bank, vault, CURRENCY, total, b"founding", actor=founders.index(bank)),
        call("assets.set_cashier", vault, CURRENCY, float_limit=0, daily_limit=0, four_eyes_limit=0),
    ]
    for cashier in (till, desk):
        calls += [
            call("assets.set_cashier", cashier, CURRENCY, CASHIER_FLOAT, CASHIER_DAILY, FOUR_EYES),
            call(
                "assets.draw",
                cashier,
                bank,
                CURRENCY,
                CASHIER_START,
                b"founding",
                actor=founders.index(cashier),
            ),
        ]
    return _program(founders, *calls)


def _offices() -> Value:
    board = compute_address(board_policy())
    dan = demo_address(BOARD[0])
    founders = tuple(sorted((board, dan)))
    return _program(
        founders,
        *(decide(OFFICE, {"name": office}) for office in OFFICES),
        *(call("members.grant_role", demo_address(name), "board", TERM) for name in BOARD),
        *(call("members.grant_role", demo_address(name), "treasurer", TERM) for name in TREASURERS),
        *(call("members.grant_role", demo_address(name), "credit", term_seconds=0) for name in CREDIT),
        call("members.grant_role", demo_address("lou"), LOAN_OFFICER, term_seconds=0),
        call("members.grant_role", demo_address("ren"), "registrar", term_seconds=0),
        *(
            call("members.grant_role", demo_address(name), "desk", term_seconds=0)
            for name in ("till", "desk")
        ),
        call("members.grant_role", demo_address("audit"), "auditor", term_seconds=0),
        call("members.grant_role", demo_address(SUPERVISOR), SUPERVISORS, TERM),
        call("members.grant_role", demo_address("ren"), RECORDER, term_seconds=0),
        call("members.grant_role", demo_address("lex"), "compliance", term_seconds=0),
        call("auth.open", board),
        call("auth.grant_role", board, COUNCIL),
        call("multisig.reveal", board, board_policy(), actor=founders.index(dan)),
        call("docs.register", board, BYLAWS, "bylaws", keep_until=0, actor=founders.index(board)),
    )


def _controls() -> Value:
    """The cash ceiling, and a second supervisor, since two must agree to stop a director."""
    return _program(
        (),
        call("controls.set_cash_ceiling", CURRENCY, held=CASH_CEILING, daily=DAILY_CASH_CEILING),
        call("members.grant_role", demo_address(SECOND_SUPERVISOR), SUPERVISORS, TERM),
    )


def _voting(contracts: Registry) -> list[Value]:
    """The types of votes, each in a program of its own, and over which of them members may leave."""
    coop = replace(COOP, has_controls="controls" in contracts.by_name)
    types = [
        decide(VOTE, {"name": name, "number": number, "decides": _list_running(name, contracts)}, coop)
        for name, number in COOP.votes.items()
    ]
    terms = [decide(LEAVING, {"like": like}) for like in list_usual(LEAVING.name, COOP.kind)]
    return [*(_program((), one) for one in types), _program((), *terms)]


def _list_running(vote: str, contracts: Registry) -> list[str]:
    """List those methods of a type of votes that the village begins with."""
    running = {f"{one.name}.{method.name}" for one in contracts.contracts for method in one.methods}
    return [name for name in find_template(VOTE.name, vote)["decides"] if name in running]


def _savings() -> Value:
    """What members can save in; nothing of it costs a job before somebody does."""
    return _program((), *(decide(SAVINGS_PRODUCT, product) for product in SAVINGS))


def _loans() -> Value:
    """What members can borrow, from what is liquid of all savings."""
    return _program((), *(decide(LOAN, product) for product in LOANS))


def _cash_in(member: Address, amount: int, ref: bytes) -> Value:
    return call("assets.cash_in", demo_address(VAULT), member, CURRENCY, amount, ref)


def decide(form: Form, table: Mapping[str, Any], coop: Coop = COOP) -> Value:
    """Return the instruction that a table of named values makes; what it leaves out is usual."""
    return read_terms(form, table, coop).make_call()


def _program(founders: tuple[Address, ...], *calls: Value) -> Value:
    return ((), calls, founders)


def _digest(what: str, name: str) -> bytes:
    return hashlib.sha256(f"public demo {what} of {name}".encode()).digest()
