"""Version 2 of the interface: what it holds a module to, on small modules made for that."""

from typing import Annotated

import pytest

from node.devtools.testkit.kit import CNY, Coop, Refused, ScenarioFailed
from protocol.builtins import REGISTRY
from protocol.contracts import grants, sched
from protocol.contracts.ledger.liens import Lien
from protocol.contracts.periods import Period, Unit
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.upgrades import upgrade
from protocol.errors import Code
from protocol.params import UPGRADE_DELAY_BLOCKS
from protocol.plugin import v2
from protocol.plugin.v2 import Address, Ctx, Lookup, Owner, Record, Signed, Table, Uint8, Uint32, method
from protocol.plugin.v2.tables import NUMBER_MAX
from protocol.plugin.v2.writing import RENEWED_A_RUN
from protocol.vm.program import acted_by
from tests.protocol.contracts.lien_world import plant_lien

ID, ABOVE = 3_100, 3_101
WORDS = v2.Words(("Jars", "罐子"), ("Jars.", "罐子。"))
KEY = (v2.uint_key("jar", 32),)
Sum = Annotated[int, v2.Money()]
SIZE = v2.Parameter(1, "size", "jars", 2, 9, 5, "A number.")


class Why(v2.Movement):
    ANY = (1, "jar {number}", "罐子 {number}")


class Jar(Record):
    """Jars."""

    asset: v2.AssetId
    held: Sum


JARS = Table(ID, 1, "jar", KEY, Jar, purses=(v2.Purse(),), always=lambda jar: jar.held != 13)


@v2.event(ID, 1)
class Unlisted(v2.EventRecord):
    """An event that the module does not list."""


@method(ID, 1, Owner("member"), gas=1)
def fill(ctx: Ctx, member: Address, paid: Sum, said: Sum | None) -> Uint32:
    """Pay one amount and write another, or nothing."""
    jar = 999 if said is None else ctx.add(JARS, Jar(CNY, said))
    ctx.collect(member, CNY, paid, jar, Why.ANY)
    return jar


@method(ID, 2, Signed(), gas=1)
def forget(ctx: Ctx, jar: Uint32) -> bool:
    """Delete a record."""
    ctx.delete(JARS, jar)
    return True


@method(ID, 3, Owner("member"), gas=1)
def allow(ctx: Ctx, member: Address, each: Sum, most: Sum) -> v2.Mandate:
    """Give a mandate."""
    return ctx.mandate(member, CNY, each, most, 0)


@method(ID, 4, Signed(), gas=1)
def draw(ctx: Ctx, mandate: v2.Mandate, amount: Sum, partly: bool) -> Sum:
    """Collect by a mandate into a new jar."""
    jar = ctx.add(JARS, Jar(CNY, 0))
    collect = ctx.collect_up_to if partly else ctx.try_collect
    got = collect(mandate, CNY, amount, jar, Why.ANY) * (1 if partly else amount)
    return ctx.change(JARS, jar, held=got).held


@method(ID, 5, Signed(), v2.VOTE, gas=1)
def grab(ctx: Ctx, way: Uint8, victim: Address) -> bool:
    """Try to get money without its owner."""
    jar = ctx.add(JARS, Jar(CNY, 1))
    (
        lambda: ctx.collect(victim, CNY, 1, jar, Why.ANY),
        lambda: ctx.mandate(victim, CNY, 1, 1, 0, allow.id),
        lambda: ctx.from_fund(1, CNY, 1, jar, Why.ANY),
        lambda: ctx.allow_interest(CNY, 1),
        lambda: (ctx.open(CNY, jar), ctx.from_coop(CNY, 0, 1, jar, Why.ANY)),
        lambda: (
            ctx.open(CNY, jar),
            ctx.to_coop(CNY, 0, jar, Why.ANY),
            ctx.from_coop(CNY, 1, 0, jar, Why.ANY),
        ),
        lambda: 1 // 0,
        lambda: ctx.emit(Unlisted()),
    )[way]()
    return True


@method(ID, 6, Owner("member"), gas=1)
def reserve(ctx: Ctx, member: Address, said: Sum) -> bool:
    """Hold 10 and capture 7 of them."""
    jar = ctx.add(JARS, Jar(CNY, said))
    ctx.capture(ctx.hold(member, CNY, 10, jar, Why.ANY, 0), 7)
    return ctx.has_signed(member)


@v2.query(ID)
def query_size(ctx: v2.QueryCtx, more: Uint8) -> Uint8:
    """Return the parameter."""
    return ctx.parameter(SIZE) + more


class Facts(Record):
    """What the core knows."""

    is_member: bool
    is_on_board: bool
    status: Uint8 | None
    has_score: bool
    lent: Sum


@v2.query(ID)
def query_facts(ctx: v2.QueryCtx, who: Address) -> Facts:
    """Return what the core knows."""
    standing, has_score = ctx.standing(who), ctx.score(who) is not None
    return Facts(
        ctx.is_member(who),
        ctx.has_role(who, v2.BOARD),
        standing and standing.status,
        has_score,
        ctx.lent(who, CNY),
    )


METHODS = (fill, forget, allow, draw, grab, reserve)
FIRST = v2.module(
    ID,
    "jars",
    1,
    WORDS,
    tables=(JARS,),
    methods=METHODS,
    queries=(query_size, query_facts),
    parameters=(SIZE,),
)


class MarkedJar(Record):
    """Jars that say whether they are empty."""

    asset: v2.AssetId
    held: Sum
    is_empty: bool


BY_EMPTY = Lookup(2, "by_empty", ("is_empty",), newest=True)
MARKED = Table(
    ID,
    1,
    "jar",
    KEY,
    MarkedJar,
    lookups=(BY_EMPTY,),
    was=JARS,
    upgrade=lambda old: MarkedJar(old.asset, old.held, not old.held),
)


@v2.query(ID)
def query_empty(ctx: v2.QueryCtx) -> Uint32:
    """Count the empty jars that the lookup finds."""
    return len(ctx.found(MARKED, BY_EMPTY, True, limit=1_000))


SECOND = v2.module(
    ID,
    "jars",
    2,
    WORDS,
    tables=(MARKED,),
    queries=(query_empty,),
    begin=lambda ctx, after: ctx.renew(MARKED, after)[1],
)


@method(ABOVE, 1, Signed(), gas=1)
def look_down(ctx: Ctx) -> Uint8:
    """Ask and call the module below."""
    return ctx.ask(query_size, 10) + ctx.call(forget, jar=1)


UPPER = v2.module(ABOVE, "upper", 1, WORDS, methods=(look_down,), layer=5, needs=("jars",))


@pytest.fixture
def coop(monkeypatch):
    monkeypatch.setattr(REGISTRY, "newer", REGISTRY.newer)
    made = Coop(FIRST)
    yield made
    made.check_books()


def rule_of(call, *arguments):
    with pytest.raises(Refused) as refused:
        call(*arguments)
    return refused.value.reason.rule


def test_money_and_record_cannot_part(coop):
    ana = coop.member("ana")
    for paid, said in ((5, 4), (4, 5), (0, 1), (1, None)):
        assert rule_of(coop.call, ana, fill, ana, paid, said) == "module.purse"
    assert rule_of(coop.call, ana, forget, coop.call(ana, fill, ana, 5, 5)) == "module.purse"
    assert rule_of(coop.call, ana, reserve, ana, 10) == "module.purse"
    assert rule_of(coop.call, ana, fill, ana, 13, 13) == "module.always"
    assert coop.call(ana, reserve, ana, 7) and coop.gained(ana) == -12
    assert coop.records(FIRST.kept.filled).keys() == coop.purses(FIRST).keys()


def test_a_mandate_is_a_grant_with_its_limits_that_its_giver_can_take_back(coop):
    ana, bo = coop.member("ana", money=100), coop.member("bo")
    mandate = coop.call(ana, allow, ana, 30, 50)
    assert coop.ask(grants.query_by_grantor, ana, None) == (mandate,)
    tries = ((31, False), (30, False), (21, False), (25, True), (1, True))
    assert [coop.call(bo, draw, mandate, *one) for one in tries] == [0, 30, 0, 20, 0]
    wide = coop.call(ana, allow, ana, 500, 500)
    assert [coop.call(bo, draw, wide, 60, partly) for partly in (False, True)] == [0, 50]
    coop.give(ana, 9)
    coop.call(ana, grants.revoke, ana, wide)
    assert [coop.call(bo, draw, number, 1, False) for number in (wide, 0)] == [0, 0]


def test_a_mandate_does_not_reach_what_a_lien_holds(coop):
    ana, bo = coop.member("ana", money=100), coop.member("bo")
    mandate = coop.call(ana, allow, ana, 500, 500)
    plant_lien(coop.state, ana, Lien(owed=70, granted=70))
    assert [coop.call(bo, draw, mandate, 31, partly) for partly in (False, True)] == [0, 30]


def test_a_grant_to_somebody_else_is_no_mandate_and_gives_none(coop):
    ana, bo = coop.members("ana", "bo")
    allowed, caps = (grants.GrantedMethod(ID, allow.id),), (grants.Cap(CNY, 9, 9),)
    terms = grants.Terms(ana, bo, allowed, caps, (), None, 0, Period(Unit.ONCE, 1, coop.day), 0)
    grant = coop.call(ana, grants.create, terms)
    assert coop.call(bo, draw, grant, 1, False) == 0
    assert rule_of(coop.run, bo, acted_by((0, grant), allow.instruction(ana, 99, 99))) == "module.mandate"


def test_a_module_gets_no_money_without_its_owner(coop):
    ana, bo = coop.members("ana", "bo")
    coop.fund(10)
    assert [rule_of(coop.call, bo, grab, way, ana) for way in range(6)] == [
        "plugin.owner",
        "module.mandate",
        "module.vote",
        "module.vote",
        "module.interest",
        "ledger.nonneg_credit",
    ]
    assert [rule_of(coop.vote, grab, way, ana) for way in range(2)] == ["plugin.owner", "module.mandate"]


def test_an_event_that_nobody_could_read_is_refused(coop):
    assert rule_of(coop.vote, grab, 7, coop.officer) == "module.event"


def test_the_kit_shows_what_a_bug_has_raised(coop):
    for act in (
        lambda: coop.call(coop.officer, grab, 6, coop.officer),
        lambda: coop.vote(grab, 6, coop.officer),
    ):
        with pytest.raises(ScenarioFailed, match="ZeroDivisionError"):
            act()


def test_a_parameter_is_set_by_a_vote_inside_its_bounds(coop):
    assert coop.ask(query_size, 0) == SIZE.default
    for value in (SIZE.low - 1, SIZE.high + 1):
        with coop.refuses(RegistryError.OUT_OF_BOUNDS):
            coop.set_parameter(FIRST, SIZE, value)
    coop.set_parameter(FIRST, SIZE, SIZE.high)
    assert coop.ask(query_size, 0) == SIZE.high


def test_a_module_asks_and_calls_the_one_below_while_that_is_on(coop):
    coop.switch_on(UPPER)
    assert coop.call(coop.officer, look_down) == 16
    coop.vote(upgrade, ID, 0, bytes(32), "", 0)
    for _ in range(UPGRADE_DELAY_BLOCKS):
        coop.block()
    with coop.refuses(Code.UNKNOWN_METHOD):
        coop.call(coop.officer, look_down)


def test_what_the_core_knows_of_people(coop):
    assert coop.ask(query_facts, coop.member("ana")) == Facts(True, False, v2.MemberStatus.ACTIVE, True, 0)
    assert coop.ask(query_facts, coop.officer) == Facts(False, True, None, False, 0)


def test_a_new_version_reads_old_records_at_once_and_begins_in_parts_once(coop):
    ana, count = coop.member("ana"), 2 * RENEWED_A_RUN + 50
    for _ in range(count // 50):
        coop.run(ana, *[fill.instruction(ana, 0, 0)] * 50)
    full = coop.call(ana, fill, ana, 5, 5)
    coop.switch_on(SECOND)
    assert (coop.record(MARKED, full), coop.ask(query_empty)) == (MarkedJar(CNY, 5, is_empty=False), 0)
    (receipt,) = coop.block(coop.sign(coop.officer, sched.cancel.instruction(coop.officer, 99)))
    assert receipt.events == (), "the block's own work is in nobody's receipt"
    found = []
    for _ in range(5):
        coop.wait(seconds=1)
        coop.block()
        found.append(coop.ask(query_empty))
    assert (found, len(coop.jobs)) == ([RENEWED_A_RUN, 2 * RENEWED_A_RUN, count, count, count], 3)


def test_what_cannot_be_declared():
    def go(ctx: Ctx) -> bool:
        """Go."""

    v2.module(ID, "jars", 1, WORDS, methods=(method(ID, NUMBER_MAX, gas=1)(go),))
    for message, declare in (
        ("above", lambda: v2.module(ID, "jars", 1, WORDS, methods=(method(ID, NUMBER_MAX + 1, gas=1)(go),))),
        (
            "twice",
            lambda: v2.module(ID, "jars", 1, WORDS, tables=(Table(ID, NUMBER_MAX + 1, "j", KEY, Jar),)),
        ),
        ("another contract", lambda: v2.module(ABOVE, "jars", 1, WORDS, methods=(fill,))),
        ("no field", lambda: Table(ID, 1, "jar", KEY, Jar, lookups=(Lookup(2, "by", ("colour",)),))),
        ("one number", lambda: Table(ID, 1, "jar", (), Jar, purses=(v2.Purse(),))),
        ("no argument", lambda: v2.query(ID, reads=v2.OWN("member"))(go)),
    ):
        with pytest.raises(ValueError, match=message):
            declare()
