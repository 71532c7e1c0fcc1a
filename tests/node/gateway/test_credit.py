"""`member_getCredit`: a score with its parts, and the words that a client has for them."""

import asyncio
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from node.cli.member.credit import PARTS, explain_part
from node.cli.member.member_session import session
from node.devtools.localnet.demo_genesis import demo_address
from node.gateway.methods import credit_score
from node.gateway.request_resources import Work
from node.gateway.service import Call
from protocol.addresses import HRP_TEST, format_address
from protocol.contracts.credit.records import PART_POINTS, ScorePart
from protocol.contracts.members.errors import MembersError
from tests.node.gateway.conftest import Caller, open_gateway
from tests.node.job_chain import make_job_chain
from tests.protocol.answers import pick
from tests.protocol.contracts.coop_world import DAY, Coop
from tests.protocol.contracts.test_credit import Bureau
from tests.protocol.ledger_world import ALICE


@pytest.fixture
def gateway(tmp_path: Path) -> Iterator[Caller]:
    yield from open_gateway(make_job_chain(tmp_path / "store", int(time.time() * 1_000) - 60_000))


def part(name: str, **changes: Any) -> dict[str, Any]:
    return {"part": name, "value": 900, "evidence": 500, "relief": 0, "count": 3, "beside": 7, **changes}


def test_parts_have_one_name_everywhere() -> None:
    assert tuple(PARTS) == tuple(ScorePart.words().values()) and len(PARTS) == len(PART_POINTS)


def test_who_is_no_member_has_no_score(gateway: Caller) -> None:
    nobody = format_address(demo_address("nobody"), HRP_TEST)
    assert gateway.call("member_getCredit", address=nobody)["code"] == MembersError.UNKNOWN_MEMBER


class StateOnly:
    """As much of a call as the method asks for, over a state in memory."""

    member_of = Call.member_of

    def __init__(self, bureau: Coop) -> None:
        self.bureau = bureau
        self.work = Work()
        self.facts = SimpleNamespace(hrp=HRP_TEST, genesis=bureau.genesis)

    def state_height_of(self, at: Any) -> int:
        return self.bureau.height

    def time_ms_of(self, height: int) -> int:
        return int(self.bureau.time) * 1_000

    @contextmanager
    def state(self, height: int) -> Iterator[Any]:
        yield self.bureau.state


def test_the_score_is_that_of_the_contract_with_its_parts() -> None:
    bureau = Bureau()
    bureau.pays(ALICE, 0)
    address = format_address(ALICE.address, HRP_TEST)
    call: Any = StateOnly(bureau)
    shown = asyncio.run(credit_score.get_credit(call, credit_score.CreditParams(address)))
    score, points = pick(bureau.score(ALICE), "score", "parts")
    assert (shown.score, tuple(one.points for one in shown.parts)) == (score, points)
    first = shown.parts[0]
    assert (first.part, first.most, first.count, first.value) == ("punctuality", 350, 1, 1_000)


def test_a_score_is_asked_for_by_the_calendar_of_the_co_op() -> None:
    bureau = Bureau()
    call: Any = StateOnly(bureau)
    params = credit_score.CreditParams(format_address(ALICE.address, HRP_TEST))
    midnight = (int(bureau.time) // DAY + 1) * DAY
    for offset in (0, 28_800):
        call.facts.genesis = SimpleNamespace(utc_offset_seconds=offset)
        for time_before, day in ((1, midnight // DAY - 1), (0, midnight // DAY)):
            call.time_ms_of = lambda height, at=midnight - offset - time_before: at * 1_000
            assert asyncio.run(credit_score.get_credit(call, params)).as_of == day


def test_a_part_is_explained_in_two_languages(monkeypatch: pytest.MonkeyPatch) -> None:
    assert explain_part(part("punctuality")).startswith("3 instalments counted")
    assert explain_part(part("punctuality", evidence=0)).startswith("no record yet")
    assert explain_part(part("depth", count=0, value=1_000)) == "nothing is owed"
    assert explain_part(part("depth", count=0, value=0)) == "0 saved for each 1,000 owed"
    assert explain_part(part("use", count=0)) == "nothing is owed"
    assert explain_part(part("tenure", relief=9)).endswith("; +9")
    monkeypatch.setattr(session.terminal, "language", "zh")
    assert explain_part(part("regularity")) == "近 24 个月中有 3 个月存入；入社 7 个月"
