"""The score of a member with where each part comes from. The plain records are there as `credit_*`.

What the numbers mean in words is the client's (`node/cli/member/credit.py`); how they are computed is
`contracts/credit/parts.py`.
"""

from typing import Any

from node.gateway.dispatch import Method
from node.gateway.method_access import Access
from node.gateway.methods.param_types import AddressParam, At, Params
from node.gateway.permissions import owners
from node.gateway.permissions.offices import LENDING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.credit.api import collect_facts
from protocol.contracts.credit.parts import compute_parts, compute_score, count_facts
from protocol.contracts.credit.records import ScorePart
from protocol.money import compute_day
from protocol.types import Seconds
from protocol.vm.view import View


class CreditParams(Params):
    """A member's account."""

    address: AddressParam
    at: At = None


class CreditPart(Form):
    """A part of a score; `count` and `beside` are what it is computed from, `relief` what an answer gave."""

    part: str
    points: int
    most: int
    value: int
    evidence: int
    relief: int
    count: int
    beside: int


class MemberCredit(Form):
    """A score, its parts, and the day (of the co-op's calendar, from 1970) for which it holds."""

    height: int
    member: int
    score: int
    as_of: int
    parts: list[CreditPart]


async def get_credit(call: Call, params: CreditParams) -> MemberCredit:
    """Show the score of a member, and what it comes from."""
    height = call.state_height_of(params.at)
    seconds = Seconds(call.time_ms_of(height) // 1_000)
    today = compute_day(seconds, call.facts.genesis.utc_offset_seconds)
    with call.state(height) as state:
        view = View(state)
        member = call.member_of(view, params.address)
        facts = collect_facts(view, member, today)
    parts = compute_parts(facts)
    shown = [
        CreditPart(name, part.points, part.most, part.value, part.evidence, part.relief, *counts)
        for name, part, counts in zip(ScorePart.words().values(), parts, count_facts(facts), strict=True)
    ]
    return MemberCredit(height, member, compute_score(parts), today, shown)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "member_getCredit",
        CreditParams,
        MemberCredit,
        "The score of a member, and what each part of it comes from.",
        get_credit,
        ("members.unknown_member", "chain.pruned"),
        access=Access(owner=owners.ADDRESS, offices=LENDING, if_books_public=True),
    ),
)
