"""A gas case for each method of audit, in the hall: Gil supervises, Fay reads, a treasurer answers."""

from dataclasses import replace

from protocol.builtins import LATEST
from protocol.contracts.audit.records import SUPERVISORS, FindingState, ReaderKind, Weight
from protocol.contracts.treasury.records import TREASURER
from tests.bench.coop_gas_cases import FAY, GIL, T1
from tests.bench.gas_cases import Case, gov, index_by_method
from tests.protocol.calls import audit, auth, result_of
from tests.protocol.contracts.coop_world import DAY, HASH, Coop
from tests.protocol.ledger_world import ALICE


def found_audit(hall: Coop) -> None:
    hall.gov(auth.grant_role(GIL, SUPERVISORS))


def make_audit_cases(hall: Coop) -> dict[tuple[int, int], Case]:
    actors = GIL.address, FAY.address, T1.address, ALICE.address
    engagement, finding = result_of(0), result_of(1)
    engage = audit.engage(FAY, ReaderKind.EXTERNAL, 7, 0, 30_000, until=int(hall.time) + 30 * DAY)
    found = getattr(audit, "raise")(FAY, engagement, Weight.MAJOR, TREASURER, 0, HASH, actor=1)
    answer = audit.answer(T1, finding, HASH, actor=2)
    programs = (
        (engage,),
        (engage, audit.end(engagement)),
        (engage, found),
        (engage, found, answer),
        (engage, found, answer, audit.settle(FAY, finding, FindingState.CLOSED, actor=1)),
        (engage, audit.reply(ALICE, engagement, letter=7, agrees=False, actor=3)),
    )
    cases = *[Case(calls, actors) for calls in programs], gov(audit.set_limit("E5", 7_000, 8_000))
    return index_by_method(*[replace(case, contracts=LATEST) for case in cases])
