"""Stories of campaigns."""

from typing import Final

from node.devtools.testkit.kit import CNY, Coop, Scenario, days, expect, story
from protocol.errors import Code
from protocol.modules.campaigns import first as campaigns
from protocol.modules.campaigns.first import CAMPAIGNS, PLEDGES, Part, State, Terms
from protocol.modules.campaigns.words import Error
from protocol.vm.records import replace

WELL: Final = 1
HALVES: Final = (Part(5_000, days=0), Part(5_000, days=30))


def check(coop: Coop) -> None:
    """Check that a campaign counts its pledges, and holds nothing once it is paid."""
    for (number,), campaign in coop.records(CAMPAIGNS).items():
        pledges = coop.records(PLEDGES, number).values()
        expect((campaign.pledged, campaign.backers), (sum(one.amount for one in pledges), len(pledges)))
        expect(campaign.matchable, sum(min(one.amount, campaign.match_each) for one in pledges))
        expect(campaign.objections, sum(one.objects for one in pledges))
        if campaign.state == State.PAID or (pledges and all(one.is_repaid for one in pledges)):
            expect(campaign.held, 0)


def make_terms(coop: Coop) -> Terms:
    """Return the terms of a well: 5,000.00 within ten days, paid in halves."""
    return Terms("well", CNY, goal=500_000, most=600_000, ends=coop.in_days(10), parts=HALVES)


def open_the_well(coop: Coop) -> None:
    """Ana opens a campaign for a well."""
    ana = coop.member("ana")
    expect(coop.call(ana, campaigns.open_, ana, make_terms(coop)), WELL)


def pledge(coop: Coop, name: str, amount: int) -> int:
    """Let a member pledge to the well."""
    who = coop.member(name)
    return coop.call(who, campaigns.pledge, who, WELL, amount)


def two_pledge_too_little(coop: Coop) -> None:
    """Bo and Cy pledge 1,000.00 each; Di pledges and takes it back."""
    for name in ("bo", "cy", "di"):
        pledge(coop, name, 100_000)
    di = coop.member("di")
    expect(coop.call(di, campaigns.withdraw, di, WELL), 100_000)
    with coop.refuses(Error.NO_PLEDGE):
        coop.call(di, campaigns.withdraw, di, WELL)


def three_reach_the_goal(coop: Coop) -> None:
    """Bo, Cy and Di pledge 5,000.00 together, and none can take it back."""
    for name, amount in (("bo", 300_000), ("cy", 150_000), ("di", 50_000)):
        pledge(coop, name, amount)
    bo = coop.member("bo")
    with coop.refuses(Error.BOUND):
        coop.call(bo, campaigns.withdraw, bo, WELL)
    with coop.refuses(Error.FULL):
        pledge(coop, "bo", 100_001)
    with coop.refuses(Error.OWN_CAMPAIGN):
        pledge(coop, "ana", 1)


def all_have_their_money_back(coop: Coop) -> None:
    """Everybody has what he had before."""
    expect([coop.gained(who) for who in coop.members("ana", "bo", "cy", "di")], [0, 0, 0, 0])
    expect(coop.record(CAMPAIGNS, WELL).state, State.FAILED)
    with coop.refuses(Error.ENDED):
        pledge(coop, "bo", 1)


def ana_gets_both_halves(coop: Coop) -> None:
    """Ana has one half at the end, and the other one 30 days later."""
    ana = coop.member("ana")
    expect(coop.gained(ana), 250_000)
    with coop.refuses(Error.TOO_EARLY):
        coop.call(ana, campaigns.part, WELL)
    coop.wait(days=30)
    expect((coop.gained(ana), coop.record(CAMPAIGNS, WELL).state), (500_000, State.PAID))
    with coop.refuses(Error.NOT_PAYING):
        coop.call(ana, campaigns.part, WELL)


def two_of_three_object(coop: Coop) -> None:
    """Cy and Di object, so the second half goes back by pledge: also to Bo, who gave most."""
    ana, bo, cy, di = coop.members("ana", "bo", "cy", "di")
    expect(coop.call(cy, campaigns.object_, cy, WELL), False)
    with coop.refuses(Error.OBJECTED):
        coop.call(cy, campaigns.object_, cy, WELL)
    expect(coop.call(di, campaigns.object_, di, WELL), True)
    coop.wait(days=40)
    expect([coop.gained(who) for who in (ana, bo, cy, di)], [250_000, -150_000, -75_000, -25_000])


def bo_is_paid_back_later(coop: Coop) -> None:
    """Bo's account takes no money when the campaign fails. Cy is paid at once, and Bo by hand later."""
    bo, cy = coop.members("bo", "cy")
    coop.freeze(bo)
    coop.wait(days=11)
    expect((coop.gained(bo), coop.gained(cy)), (-100_000, 0))
    coop.freeze(bo, on=False)
    expect(coop.call(cy, campaigns.refund, WELL, bo), 100_000)
    with coop.refuses(Error.NOTHING_BACK):
        coop.call(cy, campaigns.refund, WELL, bo)


@story
def matched(coop: Coop) -> None:
    """The co-op raises money for a fund, and doubles the first 1,500.00 of each pledge out of another one."""
    roof, reserve = coop.fund(), coop.fund(400_000)
    coop.vote(campaigns.open_for_coop, roof, replace(make_terms(coop), parts=()))
    pledge(coop, "bo", 200_000)
    with coop.refuses(Error.OTHER_ASSET):
        coop.vote(campaigns.match, WELL, coop.fund(asset=coop.currency("EUR")), 400_000, 150_000)
    expect(coop.vote(campaigns.match, WELL, reserve, 400_000, 150_000), 350_000)
    with coop.refuses(Error.MATCHED):
        coop.vote(campaigns.match, WELL, reserve, 1, 1)
    expect(pledge(coop, "cy", 100_000), 550_000)
    coop.wait(days=10)
    expect((coop.fund_balance(roof), coop.fund_balance(reserve)), (550_000, 150_000))


@story
def wrong_terms(coop: Coop) -> None:
    """Terms that cannot hold are refused, and so is somebody who is no member."""
    ana, stranger, terms = coop.member("ana"), coop.stranger("zed"), make_terms(coop)
    coop.set_parameter(campaigns.MODULE, campaigns.LONGEST, 10)
    for error, wrong in (
        (Error.GOAL, replace(terms, goal=terms.most + 1)),
        (Error.END, replace(terms, ends=terms.ends + 1)),
        (Error.PARTS, replace(terms, parts=HALVES[:1])),
        (Error.PARTS, replace(terms, parts=HALVES[::-1])),
    ):
        with coop.refuses(error):
            coop.call(ana, campaigns.open_, ana, wrong)
    with coop.refuses(Code.ROLE):
        coop.call(stranger, campaigns.open_, stranger, terms)
    with coop.refuses(Error.NO_CAMPAIGN):
        pledge(coop, "bo", 1)
    open_the_well(coop)


def a_thousand_are_repaid(coop: Coop) -> None:
    """A campaign takes 1,000 backers and no more. It repays them in five runs while one of them is frozen."""
    backers = coop.members(*[f"backer {n}" for n in range(campaigns.BACKERS_MAX)])
    coop.block(*[coop.sign(who, campaigns.pledge.instruction(who, WELL, 7)) for who in backers])
    with coop.refuses(Error.BACKERS):
        pledge(coop, "bo", 1)
    coop.freeze(min(backers))
    coop.wait(days=11)
    expect([receipt.results[0] for receipt in coop.jobs[1:]], [199, 200, 200, 200, 200])
    expect([who for who in backers if coop.gained(who)], [min(backers)])


STORIES: Final = (
    Scenario("A campaign fails.", open_the_well, two_pledge_too_little, days(11), all_have_their_money_back),
    Scenario("A campaign succeeds.", open_the_well, three_reach_the_goal, days(10), ana_gets_both_halves),
    Scenario("Backers stop a project.", open_the_well, three_reach_the_goal, days(10), two_of_three_object),
    Scenario(
        "A frozen account holds up nobody.", open_the_well, two_pledge_too_little, bo_is_paid_back_later
    ),
    Scenario("The whole village pledges.", open_the_well, a_thousand_are_repaid),
    matched,
    wrong_terms,
)
