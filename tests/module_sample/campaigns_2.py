"""A second version of campaigns, for tests of an upgrade: an owner can thank the backers."""

from dataclasses import replace
from typing import Annotated, Final

from protocol.modules.campaigns import first
from protocol.modules.campaigns.first import CAMPAIGNS, ID, CampaignId, State
from protocol.modules.campaigns.words import WORDS, Error, Why
from protocol.plugin.v2 import Address, Ctx, EventRecord, Owner, Text, event, method, module, require

Note = Annotated[str, Text("note", 200)]


@event(ID, 20)
class Thanked(EventRecord):
    """The owner has thanked the backers."""

    campaign: CampaignId
    note: Note


@method(ID, 20, Owner("owner"), gas=50)
def thank(ctx: Ctx, owner: Address, campaign: CampaignId, note: Note) -> bool:
    """Thank the backers of your campaign."""
    known = ctx.need(CAMPAIGNS, Error.NO_CAMPAIGN, campaign)
    require(known.owner == owner and known.state in (State.PAYING, State.PAID), Error.NO_CAMPAIGN)
    ctx.emit(Thanked(campaign, note))
    return True


_FIRST: Final = first.MODULE
MODULE: Final = module(
    ID,
    "campaigns",
    2,
    replace(
        WORDS,
        calls={
            **WORDS.calls,
            "thank": ("Thank the backers of {campaign}: {note}.", "感谢 {campaign} 的出资人：{note}。"),
        },
        events={**WORDS.events, "thanked": ("{campaign} says thanks: {note}.", "{campaign} 致谢：{note}。")},
        names={**WORDS.names, "note": "留言"},
    ),
    tables=_FIRST.records,
    methods=(*[one for one in vars(first).values() if isinstance(one, type(thank))], thank),
    queries=tuple(one for one in vars(first).values() if isinstance(one, type(first.query_campaign))),
    events=(first.Changed, first.Pledged, first.GivenBack, first.PartPaid, Thanked),
    errors=Error,
    movements=Why,
    objects=_FIRST.objects,
    parameters=_FIRST.parameters,
)
