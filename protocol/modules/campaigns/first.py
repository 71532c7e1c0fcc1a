"""Campaigns, version 1: members raise money for a purpose, all or nothing.

A pledge is paid at once into the purse of its campaign, so what is counted is there. It can be taken back
until the goal is reached. A campaign that fails pays back by itself. One that succeeds pays its owner in
parts, and more than half of its backers can stop the parts that are left.
"""

from typing import Annotated, Final, TypeAlias

from protocol.modules.campaigns.words import WORDS, Error, Why
from protocol.plugin.v2 import (
    CHAIN,
    MEMBERS,
    OWN,
    SECONDS_PER_DAY,
    TRUSTED,
    VOTE,
    WHOLE_BP,
    Address,
    After,
    AssetId,
    AtMost,
    BasisPoints,
    Choice,
    ContractId,
    Ctx,
    Days,
    EventRecord,
    FundId,
    Inline,
    JobId,
    Lookup,
    Money,
    Number,
    Object,
    Owner,
    Page,
    Parameter,
    Purse,
    QueryCtx,
    Record,
    Signed,
    Table,
    Time,
    Title,
    Uint8,
    Uint16,
    Uint32,
    address_key,
    event,
    method,
    module,
    query,
    replace,
    require,
    split,
    uint_key,
)

ID: Final = ContractId(1_047)
PARTS_MAX: Final = 5
BACKERS_MAX: Final = 1_000
PAID_A_RUN: Final = 200
PAGE: Final = 50
LONGEST: Final = Parameter(1, "longest_days", "days", 1, 1_098, 366, "Longest time until a campaign ends.")

CampaignId: TypeAlias = Annotated[int, Number("campaign")]
Sum: TypeAlias = Annotated[int, Money(of="asset")]
Goal: TypeAlias = Annotated[int, Money(of="asset", low=1)]
InCampaign: TypeAlias = Annotated[int, Money(of="campaign")]
Given: TypeAlias = Annotated[int, Money(of="campaign", low=1)]


class State(Choice):
    """How far a campaign has come."""

    OPEN: Final = 1
    PAYING: Final = 2
    PAID: Final = 3
    FAILED: Final = 4
    STOPPED: Final = 5


class Part(Record):
    """A part of what was raised, and when the owner gets it."""

    share: BasisPoints
    days: Annotated[Days, "after the end"]


class Terms(Record):
    """What is fixed when a campaign opens."""

    title: Title
    asset: AssetId
    goal: Goal
    most: Annotated[Goal, "that members may pledge in all"]
    ends: Time
    parts: Annotated[tuple[Part, ...], AtMost(PARTS_MAX), "none: all at the end"]


class Campaign(Record):
    """Campaigns."""

    owner: Annotated[Address | None, "none: the co-op"]
    fund: Annotated[FundId, "that gets the money of a campaign of the co-op"]
    terms: Inline[Terms]
    state: Annotated[Uint8, State] = State.OPEN
    next: Annotated[Time, "of the end, or of the next part"] = 0
    held: Sum = 0
    pledged: Sum = 0
    backers: Uint16 = 0
    places: Annotated[Uint32, "backers who ever came"] = 0
    match_fund: FundId = 0
    match: Annotated[Sum, "that the co-op has put in"] = 0
    match_each: Annotated[Sum, "of each pledge that the co-op doubles"] = 0
    matchable: Annotated[Sum, "what it would double if the match had no end"] = 0
    parts_paid: Uint8 = 0
    objections: Uint16 = 0
    job: JobId = 0


class Pledge(Record):
    """What members have pledged."""

    amount: Given
    place: Annotated[Uint32, "in the order in which backers came"]
    objects: bool = False
    back: Annotated[InCampaign | None, "what goes back of it once the campaign is stopped"] = None
    is_repaid: bool = False


KEY: Final = uint_key("campaign", 32)
NEWEST: Final = Lookup(2, "newest", newest=True)
BY_MEMBER: Final = Lookup(4, "by_member", ("member",), newest=True)
CAMPAIGNS: Final = Table(ID, 1, "campaign", (KEY,), Campaign, lookups=(NEWEST,), purses=(Purse(),))
PLEDGES: Final = Table(ID, 3, "pledge", (KEY, address_key("member")), Pledge, lookups=(BY_MEMBER,))


@event(ID, 1)
class Changed(EventRecord):
    """A campaign is in another state."""

    campaign: CampaignId
    state: Annotated[Uint8, State]


@event(ID, 2)
class Pledged(EventRecord):
    """A member has pledged."""

    campaign: CampaignId
    member: Address
    amount: Given


@event(ID, 3)
class GivenBack(EventRecord):
    """A backer has money back."""

    campaign: CampaignId
    member: Address
    amount: InCampaign


@event(ID, 4)
class PartPaid(EventRecord):
    """The owner has got a part."""

    campaign: CampaignId
    part: Uint8
    amount: InCampaign


# --- raising


@method(ID, 1, Owner("owner"), gas=200)
def open_(ctx: Ctx, owner: Address, terms: Inline[Terms]) -> CampaignId:
    """Open a campaign whose proceeds go to you; returns its number."""
    ctx.need_member(owner)
    return _open(ctx, Campaign(owner, 0, terms))


@method(ID, 2, VOTE, gas=200)
def open_for_coop(ctx: Ctx, fund: FundId, terms: Inline[Terms]) -> CampaignId:
    """Open a campaign whose proceeds go to one of the co-op's funds; returns its number."""
    require(ctx.fund_asset(fund) == terms.asset, Error.OTHER_ASSET)
    return _open(ctx, Campaign(None, fund, terms))


def _open(ctx: Ctx, new: Campaign) -> int:
    terms, latest = new.terms, ctx.time + ctx.parameter(LONGEST) * SECONDS_PER_DAY
    require(terms.goal <= terms.most, Error.GOAL, terms.most, terms.goal, asset=terms.asset)
    require(ctx.time < terms.ends <= latest, Error.END, latest, terms.ends)
    shares, days = [one.share for one in _parts(terms)], [one.days for one in _parts(terms)]
    require(sum(shares) == WHOLE_BP and min(shares) > 0 and days == sorted(days), Error.PARTS)
    campaign = ctx.add(CAMPAIGNS, new)
    ctx.open(terms.asset, campaign)
    ctx.change(CAMPAIGNS, campaign, next=terms.ends, job=ctx.at(terms.ends, close, campaign))
    ctx.emit(Changed(campaign, State.OPEN))
    return campaign


@method(ID, 3, Owner("member"), gas=200)
def pledge(ctx: Ctx, member: Address, campaign: CampaignId, amount: Given) -> InCampaign:
    """Make or increase a pledge; returns the total raised, including the co-op's matched funding."""
    ctx.need_member(member)
    known = _running(ctx, campaign)
    asset, room = known.terms.asset, known.terms.most - known.pledged
    require(member != known.owner, Error.OWN_CAMPAIGN)
    require(amount <= room, Error.FULL, room, amount, asset=asset)
    before = ctx.get(PLEDGES, campaign, member)
    if before is None:
        require(known.backers < BACKERS_MAX, Error.BACKERS, BACKERS_MAX)
        known = replace(known, backers=known.backers + 1, places=known.places + 1)
    old, place = (0, known.places) if before is None else (before.amount, before.place)
    ctx.collect(member, asset, amount, campaign, Why.PLEDGE)
    ctx.save(PLEDGES, (campaign, member), Pledge(old + amount, place))
    ctx.emit(Pledged(campaign, member, amount))
    return _raised(ctx.save(CAMPAIGNS, campaign, _count(known, old, old + amount)))


@method(ID, 4, Owner("member"), gas=200, pause=0)
def withdraw(ctx: Ctx, member: Address, campaign: CampaignId) -> InCampaign:
    """Withdraw your pledge before the goal is reached; returns its amount."""
    known = _running(ctx, campaign)
    amount = ctx.need(PLEDGES, Error.NO_PLEDGE, campaign, member).amount
    require(_raised(known) < known.terms.goal, Error.BOUND, known.terms.goal, asset=known.terms.asset)
    ctx.pay(member, known.terms.asset, amount, campaign, Why.BACK)
    ctx.delete(PLEDGES, campaign, member)
    ctx.save(CAMPAIGNS, campaign, replace(_count(known, amount, 0), backers=known.backers - 1))
    ctx.emit(GivenBack(campaign, member, amount))
    return amount


@method(ID, 5, VOTE, gas=200)
def match(ctx: Ctx, campaign: CampaignId, fund: FundId, amount: Given, each: Given) -> InCampaign:
    """Match the first part of each pledge from a fund, up to a total; returns the total raised."""
    known = _running(ctx, campaign)
    require(known.match == 0, Error.MATCHED)
    require(ctx.fund_asset(fund) == known.terms.asset, Error.OTHER_ASSET)
    ctx.from_fund(fund, known.terms.asset, amount, campaign, Why.MATCH)
    matchable = sum([min(one.amount, each) for _, one in ctx.list(PLEDGES, campaign, limit=BACKERS_MAX)])
    matched = replace(known, match_fund=fund, match=amount, match_each=each, matchable=matchable)
    return _raised(ctx.save(CAMPAIGNS, campaign, replace(matched, held=known.held + amount)))


def _running(ctx: Ctx, campaign: int) -> Campaign:
    known = ctx.need(CAMPAIGNS, Error.NO_CAMPAIGN, campaign)
    require(known.state == State.OPEN and ctx.time < known.terms.ends, Error.ENDED, known.terms.ends)
    return known


def _count(known: Campaign, old: int, new: int) -> Campaign:
    """Return a campaign in which one pledge has another amount."""
    matchable = known.matchable + min(new, known.match_each) - min(old, known.match_each)
    return replace(known, held=known.held + new - old, pledged=known.pledged + new - old, matchable=matchable)


def _matched(known: Campaign) -> int:
    return min(known.match, known.matchable)


def _raised(known: Campaign) -> int:
    return known.pledged + _matched(known)


def _parts(terms: Terms) -> tuple[Part, ...]:
    return terms.parts or (Part(WHOLE_BP, 0),)


# --- paying the owner


@method(ID, 6, CHAIN, gas=200, pause=0)
def close(ctx: Ctx, campaign: CampaignId) -> bool:
    """End a campaign whose deadline has passed; returns whether it reached its goal."""
    known = ctx.need(CAMPAIGNS, Error.NO_CAMPAIGN, campaign)
    is_reached = _raised(known) >= known.terms.goal
    unused = known.match - _matched(known) if is_reached else known.match
    ctx.to_fund(known.match_fund, known.terms.asset, unused, campaign, Why.MATCH_BACK)
    known = replace(known, held=known.held - unused)
    if is_reached:
        ctx.emit(Changed(campaign, State.PAYING))
        _pay_parts(ctx, campaign, replace(known, state=State.PAYING))
    else:
        _end(ctx, campaign, known, State.FAILED)
    return is_reached


@method(ID, 7, Signed(), gas=200, pause=0)
def part(ctx: Ctx, campaign: CampaignId) -> InCampaign:
    """Pay the owner the instalments that are due; returns the amount paid. Open to anyone."""
    known = ctx.need(CAMPAIGNS, Error.NO_CAMPAIGN, campaign)
    require(known.state == State.PAYING, Error.NOT_PAYING)
    due = _due(known, known.parts_paid)
    require(ctx.time >= due, Error.TOO_EARLY, due)
    ctx.cancel(known.job)
    return known.held - _pay_parts(ctx, campaign, known).held


def _due(known: Campaign, index: int) -> int:
    return known.terms.ends + _parts(known.terms)[index].days * SECONDS_PER_DAY


def _pay_owner(ctx: Ctx, campaign: int, known: Campaign, amount: int) -> bool:
    if known.owner is not None:
        return ctx.try_pay(known.owner, known.terms.asset, amount, campaign, Why.PART)
    ctx.to_fund(known.fund, known.terms.asset, amount, campaign, Why.PART)
    return True


def _pay_parts(ctx: Ctx, campaign: int, known: Campaign) -> Campaign:
    """Pay what is due and schedule the rest; an owner who can take no money is tried again each day."""
    amounts = split(_raised(known), tuple([one.share for one in _parts(known.terms)]))
    for amount in amounts[known.parts_paid :]:
        due = _due(known, known.parts_paid)
        if ctx.time < due or not _pay_owner(ctx, campaign, known, amount):
            again = due if ctx.time < due else ctx.time + SECONDS_PER_DAY
            job = ctx.at(again, part, campaign)
            return ctx.save(CAMPAIGNS, campaign, replace(known, next=again, job=job))
        known = replace(known, held=known.held - amount, parts_paid=known.parts_paid + 1)
        ctx.emit(PartPaid(campaign, known.parts_paid, amount))
    ctx.emit(Changed(campaign, State.PAID))
    return ctx.save(CAMPAIGNS, campaign, replace(known, state=State.PAID, next=0, job=0))


# --- paying back


@method(ID, 8, Owner("member"), gas=100, pause=0)
def object_(ctx: Ctx, member: Address, campaign: CampaignId) -> bool:
    """Object to the instalments not yet paid; returns whether that stopped the campaign."""
    known = ctx.need(CAMPAIGNS, Error.NO_CAMPAIGN, campaign)
    require(known.state == State.PAYING, Error.NOT_PAYING)
    require(not ctx.need(PLEDGES, Error.NO_PLEDGE, campaign, member).objects, Error.OBJECTED)
    ctx.change(PLEDGES, campaign, member, objects=True)
    known = ctx.change(CAMPAIGNS, campaign, objections=known.objections + 1)
    is_stopped = 2 * known.objections > known.backers
    if is_stopped:
        ctx.cancel(known.job)
        _end(ctx, campaign, known, State.STOPPED)
    return is_stopped


def _end(ctx: Ctx, campaign: int, known: Campaign, state: int) -> None:
    ctx.save(CAMPAIGNS, campaign, replace(known, state=state, next=0, job=0))
    ctx.emit(Changed(campaign, state))
    if known.backers:
        ctx.at(ctx.time, repay, campaign, None)


@method(ID, 9, CHAIN, gas=20_000, pause=0)
def repay(ctx: Ctx, campaign: CampaignId, after: After[Address]) -> Uint16:
    """Refund the next 200 backers of a failed or stopped campaign; returns how many were paid."""
    known = ctx.need(CAMPAIGNS, Error.NO_CAMPAIGN, campaign)
    if known.state == State.STOPPED and after is None:
        known = _divide(ctx, campaign, known)
    page, count = ctx.list(PLEDGES, campaign, after=after, limit=PAID_A_RUN + 1), 0
    for (_, member), one in page[:PAID_A_RUN]:
        amount = one.amount if one.back is None else one.back
        if not one.is_repaid and ctx.try_pay(member, known.terms.asset, amount, campaign, Why.BACK):
            known, count = _note_repaid(ctx, campaign, known, member, amount), count + 1
    ctx.save(CAMPAIGNS, campaign, known)
    if len(page) > PAID_A_RUN:
        ctx.at(ctx.time, repay, campaign, page[PAID_A_RUN - 1][0][1])
    return count


def _divide(ctx: Ctx, campaign: int, known: Campaign) -> Campaign:
    """Write what each backer gets of the rest, and pay the fund its part."""
    pledges = sorted(ctx.list(PLEDGES, campaign, limit=BACKERS_MAX), key=lambda found: found[1].place)
    shares = split(known.held, (*[one.amount for _, one in pledges], _matched(known)))
    for (key, one), share in zip(pledges, shares, strict=False):
        ctx.save(PLEDGES, key, replace(one, back=share))
    ctx.to_fund(known.match_fund, known.terms.asset, shares[-1], campaign, Why.MATCH_BACK)
    return replace(known, held=known.held - shares[-1])


@method(ID, 10, Signed(), gas=200, pause=0)
def refund(ctx: Ctx, campaign: CampaignId, member: Address) -> InCampaign:
    """Refund one backer; returns the amount. Open to anyone."""
    known = ctx.need(CAMPAIGNS, Error.NO_CAMPAIGN, campaign)
    one = ctx.need(PLEDGES, Error.NO_PLEDGE, campaign, member)
    require(not one.is_repaid and (known.state == State.FAILED or one.back is not None), Error.NOTHING_BACK)
    amount = one.amount if one.back is None else one.back
    ctx.pay(member, known.terms.asset, amount, campaign, Why.BACK)
    ctx.save(CAMPAIGNS, campaign, _note_repaid(ctx, campaign, known, member, amount))
    return amount


def _note_repaid(ctx: Ctx, campaign: int, known: Campaign, member: Address, amount: int) -> Campaign:
    ctx.change(PLEDGES, campaign, member, is_repaid=True)
    ctx.emit(GivenBack(campaign, member, amount))
    return replace(known, held=known.held - amount)


# --- queries


class CampaignAnswer(Record):
    """A campaign with its number."""

    campaign: CampaignId
    record: Inline[Campaign]
    raised: Annotated[Sum, "pledges, and what the co-op adds"]


class PledgeAnswer(Record):
    """A pledge with its campaign."""

    campaign: CampaignId
    record: Inline[Pledge]


class Backer(Record):
    """A pledge with its member."""

    member: Address
    record: Inline[Pledge]


@query(ID, reads=MEMBERS)
def query_campaign(ctx: QueryCtx, campaign: CampaignId) -> CampaignAnswer | None:
    """Return a campaign."""
    known = ctx.get(CAMPAIGNS, campaign)
    return None if known is None else CampaignAnswer(campaign, known, _raised(known))


@query(ID, reads=MEMBERS, pages=PAGE)
def query_campaigns(ctx: QueryCtx, after: After[CampaignId]) -> Page[CampaignAnswer]:
    """List the campaigns, newest first."""
    page = ctx.found(CAMPAIGNS, NEWEST, after=after)
    return tuple([CampaignAnswer(campaign, known, _raised(known)) for (campaign,), known in page])


@query(ID, reads=OWN("member"))
def query_pledge(ctx: QueryCtx, campaign: CampaignId, member: Address) -> PledgeAnswer | None:
    """Return a member's pledge to a campaign."""
    one = ctx.get(PLEDGES, campaign, member)
    return None if one is None else PledgeAnswer(campaign, one)


@query(ID, reads=OWN("member"), pages=PAGE)
def query_pledges(ctx: QueryCtx, member: Address, after: After[CampaignId]) -> Page[PledgeAnswer]:
    """List a member's pledges, newest campaign first."""
    page = ctx.found(PLEDGES, BY_MEMBER, member, after=None if after is None else (after, member))
    return tuple([PledgeAnswer(campaign, one) for (campaign, _), one in page])


@query(ID, reads=TRUSTED, pages=PAGE)
def query_backers(ctx: QueryCtx, campaign: CampaignId, after: After[Address]) -> Page[Backer]:
    """List the pledges to a campaign."""
    return tuple([Backer(member, one) for (_, member), one in ctx.list(PLEDGES, campaign, after=after)])


ACTIONS: Final = (
    (State.OPEN, (pledge, withdraw)),
    (State.PAYING, (object_, part)),
    (State.FAILED, (refund,)),
    (State.STOPPED, (refund,)),
)

MODULE: Final = module(
    ID,
    "campaigns",
    1,
    WORDS,
    tables=(CAMPAIGNS, PLEDGES),
    methods=(open_, open_for_coop, pledge, withdraw, match, close, part, object_, repay, refund),
    queries=(query_campaign, query_campaigns, query_pledge, query_pledges, query_backers),
    events=(Changed, Pledged, GivenBack, PartPaid),
    errors=Error,
    movements=Why,
    objects=(Object("campaign", query_campaign, query_campaigns, query_pledge, ACTIONS),),
    parameters=(LONGEST,),
)
