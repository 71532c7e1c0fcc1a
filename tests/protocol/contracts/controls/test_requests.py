"""The approvals queue: filing, approving, withdrawing, rejecting, waiting and expiring."""

from protocol import crypto
from protocol.contracts import auth, sched
from protocol.contracts.acts import DutyKind, Step
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.records import COUNTER
from protocol.contracts.controls.requests import OPEN_REQUESTS_MAX, OPEN_SECONDS
from protocol.contracts.treasury.errors import TreasuryError
from protocol.errors import Code
from protocol.params import PROGRAM_INSTRUCTIONS_MAX
from protocol.vm.program import TAG_ENVIRONMENT
from protocol.vm.view import View
from tests.bench.gas_cases import by, keep_gas_case
from tests.protocol.calls import controls, result_of
from tests.protocol.founded import DAY, DOC, c

SIGNATURES, WAIT = ControlsError.SIGNATURES, ControlsError.WAIT
NEW_FUND = c("treasury.create_fund", "roof", "a roof", 1, False)


def appoint(coop):
    return c("members.grant_role", coop.members[20], "valuer", 0)


def list_rows(coop):
    """Return the state without nonces, free gas, counters and the history of jobs."""
    bookkeeping = (auth.ACCOUNT, auth.SEEN, sched.COUNTER, sched.HISTORY, COUNTER)
    prefixes = tuple(table.prefix for table in bookkeeping)
    return {key: value for key, value in coop.state.items().items() if not key.startswith(prefixes)}


def test_a_refusal_says_what_is_missing_and_a_request_says_who_can_supply_it(sacco):
    maker, *others = sacco.directors
    reason = sacco.send(maker, NEW_FUND).reason
    assert (reason.rule, reason.limit, reason.actual) == ("controls.resolution", "board", 2)
    number, _ = sacco.file(maker, others[:1], NEW_FUND, appoint(sacco))
    fund, appointment = sacco.ask("controls", "needs", number)
    assert (fund.duty, fund.step, fund.missing, fund.wait_days) == (DutyKind.RESOLUTION, Step.BOARD, 1, 0)
    assert sorted(fund.eligible) == sorted(one.address for one in others[1:])
    assert (appointment.parties, appointment.wait_days) == ((sacco.members[20].address,), 2)


def test_a_request_that_no_approvals_would_help_is_refused_at_once(sacco):
    maker = sacco.directors[0]
    too_much = c("treasury.allot", 1, "line", 10_000 * sacco.share, 2026, True, "", False)
    assert sacco.request(maker, NEW_FUND, too_much).code == sacco.send(maker, too_much).code != SIGNATURES
    assert sacco.request(sacco.till, NEW_FUND).code == Code.ROLE
    assert sacco.request(sacco.members[20], NEW_FUND).reason.rule == "controls.officer"
    assert sacco.ask("controls", "requests", None) == ()


def test_a_request_that_nobody_is_left_to_approve_is_for_the_members(sacco):
    for director in sacco.directors:
        sacco.do(director, c("members.revoke_role", director, "board"))
    refused = sacco.request(sacco.valuer, c("members.revoke_role", sacco.till, "desk"))
    assert refused.code == Code.ROLE
    death = c("members.report_death", sacco.number[sacco.supervisor], DOC)
    assert sacco.request(sacco.registrar, death).reason.rule == "controls.too_few_officers"


def test_approvers_can_read_every_amount_and_time(sacco):
    maker = sacco.directors[0]
    *stream, arguments = c("treasury.open_stream", 1, sacco.members[20], 1, 1, 0, sacco.time + 9 * DAY)
    from_now = (*stream, (*arguments[:4], (TAG_ENVIRONMENT, "time"), arguments[5]))
    assert sacco.request(maker, from_now).code == ControlsError.NOT_REQUESTABLE
    *move, arguments = c("treasury.change_line", 1, 1, False)
    of_a_result = (c("treasury.stop_stream", 1), (*move, (1, result_of(0), False)))
    assert sacco.request(maker, *of_a_result).code == ControlsError.NOT_REQUESTABLE
    assert sacco.request(maker, *[NEW_FUND] * PROGRAM_INSTRUCTIONS_MAX).code == 0
    assert sacco.request(maker, *[NEW_FUND] * (PROGRAM_INSTRUCTIONS_MAX + 1)).code == Code.LIMIT


def test_an_approval_is_bound_to_the_hash_and_counts_once(sacco):
    maker, second, third, *_ = sacco.directors
    program = sacco.stored(NEW_FUND)
    keep_gas_case(sacco, by(maker, controls.request(program, False)))
    number, _ = sacco.file(maker, [second], NEW_FUND)
    assert sacco.ask("controls", "program", number) == program
    assert sacco.send(third, c("controls.approve", number, DOC)).code == ControlsError.OTHER_PROGRAM
    assert [sacco.approve(one, number).code for one in (maker, second)] == [ControlsError.NOT_APPROVER] * 2
    keep_gas_case(sacco, by(third, controls.approve(number, crypto.sha256(program))))
    keep_gas_case(sacco, by(second, controls.withdraw(number)))
    keep_gas_case(sacco, by(maker, controls.reject(number)))
    keep_gas_case(sacco, by(maker, controls.execute(number)))
    assert sacco.approve(third, number).results == (0,)
    assert sacco.send(maker, c("controls.execute", number)).code == ControlsError.NO_REQUEST


def test_approvers_lend_no_authority(sacco):
    maker, second, *_ = sacco.directors
    theirs = c("assets.transfer", second, maker, 1, 1, None)
    assert sacco.request(maker, NEW_FUND, theirs).code == Code.POLICY_UNMET


def test_a_request_does_not_run_itself_twice(sacco):
    again = c("controls.execute", COUNTER.get_count(View(sacco.state), "requests") + 1)
    assert sacco.request(sacco.directors[0], NEW_FUND, again).code == ControlsError.NO_REQUEST


def test_roles_are_checked_when_the_call_runs(sacco):
    number, _ = sacco.resolve(appoint(sacco))
    for approver in sacco.directors[2:4]:
        sacco.do(approver, c("members.revoke_role", approver, "board"))
    sacco.wait(3 * DAY)
    assert (sacco.offices(sacco.members[20]), sacco.ask("controls", "request", number).code) == (
        (),
        SIGNATURES,
    )


def test_a_withdrawn_approval_restarts_the_waiting_period(sacco):
    number, _ = sacco.resolve(appoint(sacco))
    sacco.wait(DAY)
    assert sacco.send(sacco.directors[0], c("controls.withdraw", number)).code == ControlsError.NOT_APPROVER
    assert sacco.do(sacco.directors[2], c("controls.withdraw", number)) == SIGNATURES
    assert sacco.approve(sacco.directors[0], number).results == (WAIT,)
    sacco.wait(2 * DAY - 60)
    assert sacco.do(sacco.members[21], c("controls.execute", number)) == WAIT
    sacco.wait(120)
    assert sacco.offices(sacco.members[20]) == ("valuer",)


def test_a_request_that_fails_when_it_is_ready_can_be_attempted_again(sacco):
    start, line = sacco.time + 30 * DAY, 250 * sacco.share
    number, _ = sacco.resolve(c("treasury.open_stream", 1, sacco.members[20], line, 1, start, start + 1))
    sacco.resolve(c("treasury.change_line", 1, line - 1, False))
    sacco.wait(4 * DAY)
    assert sacco.ask("controls", "request", number).code == TreasuryError.BUDGET
    sacco.resolve(c("treasury.change_line", 1, line, False))
    assert sacco.do(sacco.members[20], c("controls.execute", number)) == 0


def test_a_request_may_schedule_jobs_when_the_chain_runs_it(sacco):
    stops = [c("controls.stop", one, False) for one in (sacco.till, sacco.bank)]
    sacco.resolve(appoint(sacco), *stops)
    sacco.wait(3 * DAY)
    assert len(sacco.ask("controls", "stops", None)) == 2


def test_a_request_that_is_rejected_or_expires_leaves_no_change(sacco):
    member, treasurer = sacco.members[20], sacco.treasurers[0]
    sacco.do(member, *[c("treasury.request", 1, member, 2 * sacco.share, DOC)] * 2)
    undisturbed, end = sacco.fork(), sacco.time + OPEN_SECONDS + DAY
    for rejecter in (sacco.directors[-1], sacco.supervisor):
        number, _ = sacco.resolve(NEW_FUND, appoint(sacco))
        assert sacco.send(sacco.directors[0], c("controls.reject", number)).code == Code.ROLE
        sacco.do(rejecter, c("controls.reject", number))
    number, _ = sacco.file(treasurer, [], c("treasury.approve", 1), c("treasury.approve", 2))
    sacco.wait(OPEN_SECONDS - 60)
    assert sacco.ask("controls", "request", number) is not None
    for coop in (sacco, undisturbed):
        coop.wait(end - coop.time)
    assert list_rows(sacco) == list_rows(undisturbed)


def test_a_supervisor_has_no_veto_in_their_own_case(sacco):
    number, _ = sacco.file(sacco.directors[0], [], c("controls.stop", sacco.supervisor, False))
    assert sacco.send(sacco.supervisor, c("controls.reject", number)).code == Code.ROLE
    assert sacco.approve(sacco.supervisor, number).code == ControlsError.NOT_APPROVER


def test_an_officer_has_so_many_open_requests(sacco):
    maker = sacco.directors[0]
    numbers = [sacco.file(maker, [], NEW_FUND)[0] for _ in range(OPEN_REQUESTS_MAX)]
    assert sacco.request(maker, NEW_FUND).code == ControlsError.TOO_MANY
    assert sacco.request(sacco.directors[1], NEW_FUND).code == 0
    sacco.do(maker, c("controls.reject", numbers[0]))
    assert sacco.request(maker, NEW_FUND).code == 0
