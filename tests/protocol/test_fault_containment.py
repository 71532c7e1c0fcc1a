"""An exception in contract code refuses a transaction or quarantines a job, and blocks go on."""

import pytest

from protocol import transition
from protocol.builtins import NEWEST, REGISTRY
from protocol.chain.receipt import Event, decode_receipt
from protocol.contracts import auth, sched
from protocol.contracts.assets.payments import transfer
from protocol.contracts.lending import daily_job
from protocol.contracts.lending.events import PutOff
from protocol.contracts.periods import Unit
from protocol.contracts.sched import Quarantined
from protocol.errors import CallFailed, Code, MachineFailure, Reason, Rejected
from protocol.params import BLOCK_BYTES_MAX, BLOCK_GAS_MAX, BLOCK_TXS_MAX, SENDER_FAULT_GAS_MAX
from protocol.plugin import schema as plugin
from protocol.transition import build_block, check_admissions, execute_block, simulate
from protocol.vm import context
from protocol.vm.context import Context, Environment, JobRun, fail
from protocol.vm.contract import System
from protocol.vm.faults import FAULT_RULE, Faulted
from protocol.vm.kinds import U8
from protocol.vm.program import literal
from protocol.vm.view import MemoryState, View
from tests.planted_faults import TRACES, Planted, Trace, UnplantedFault, expecting, planting, replacing
from tests.protocol import calls
from tests.protocol.contracts.coop_world import Coop, check_books
from tests.protocol.contracts.lending_world import Lender
from tests.protocol.contracts.test_sched import GAS, START, at, balance, create, only, saver_world
from tests.protocol.contracts.test_sched import transfer as standing_transfer
from tests.protocol.founded import DAY, c, staffed
from tests.protocol.ledger_world import ALICE, BOB, CAROL, COOP, CURRENT, FIRST_RELEASE, World
from tests.protocol.sample_values import example

LIMITS = (BLOCK_TXS_MAX, BLOCK_BYTES_MAX, BLOCK_GAS_MAX)
PLANTED_KEY = TRACES.key(1)
VERSIONS = pytest.mark.parametrize("versions", [FIRST_RELEASE, CURRENT], ids=["first", "newest"])


def build(world, *transactions):
    return build_block(world.state, world.rules, world.next_context(), transactions, (), *LIMITS)


def write_and_raise(ctx, *_):
    TRACES.put(ctx.view, PLANTED_KEY, Trace())
    ctx.view.emit(Event(1, 1, ()))
    ctx.view.touched[CAROL.address] = None
    raise Planted


def call_of(contract, method):
    return (contract.id, method.id, 0, tuple(literal(example(field.kind)) for field in method.arguments))


def pay_twice(world, **options):
    """Return a payment of Alice that takes no shortcut."""
    call = calls.assets.transfer(ALICE, BOB, COOP, 1, memo=None)
    return world.tx(call, call, **options)


def running(world, name, method):
    contract = world.running.by_name[name]
    return next(
        one for (other, one) in world.running.methods.values() if (other, one.name) == (contract, method)
    )


@pytest.fixture
def versions():
    return CURRENT


@pytest.fixture
def world(versions):
    world = World(versions=versions)
    world.ok(*[world.cash_in(who, 10_000) for who in (ALICE, BOB, CAROL)])
    return world


# --- transactions


@VERSIONS
def test_a_fault_in_any_method_refuses_its_transaction_alone(world, versions, monkeypatch):
    monkeypatch.setattr(context, "check_capability", lambda *_: None)
    if versions is CURRENT:
        world.upgrade("controls")
    assert world.running is REGISTRY.at(NEWEST if versions is CURRENT else ())
    honest = (world.pay(ALICE, CAROL, 5), world.pay(BOB, CAROL, 7))
    without, taken_without, _ = build(world, *honest)
    assert [receipt.code for receipt in without.receipts] == [0, 0]
    for contract, method in world.running.methods.values():
        faulting = world.tx(call_of(contract, method))
        with replacing(method, write_and_raise):
            execution, taken, ((tx_id, refusal),) = build(world, faulting, *honest)
        assert (execution, taken, tx_id) == (without, taken_without, faulting.id)
        assert (refusal.code, refusal.retry, refusal.detail) == (Code.FAULT, False, "")
        assert refusal.fault.error.__notes__ == [f"{contract.name}.{method.name}"]


def test_a_fault_takes_back_the_fee_and_the_nonce():
    coop = Coop()
    coop.ok(coop.cash_in(ALICE, 1_000_000))
    coop.gov(calls.auth.set_fee(COOP, 100))
    faulting = pay_twice(coop, gas=2_000_000, price=100, lane=0, sequence=1)
    with planting(transfer):
        execution, _, ((_, refusal),) = build(coop, faulting)
    assert refusal.code == Code.FAULT and execution == build(coop)[0]
    coop.ok(faulting)
    assert coop.free(ALICE) < 1_000_000 - 2, "it pays a fee when it runs"


@pytest.mark.parametrize("place", ["admit", "transfer_plainly", "auth.settle"])
def test_a_fault_of_the_kernel_around_a_plain_transfer_is_contained(world, place, monkeypatch):
    owner, name = (auth, "settle") if place == "auth.settle" else (transition, place)
    work, payment, empty = getattr(owner, name), world.pay(ALICE, BOB, 1), build(world)[0]

    def raising(*arguments):
        work(*arguments)
        raise Planted

    monkeypatch.setattr(owner, name, raising)
    execution, taken, ((_, refusal),) = build(world, payment)
    assert (execution, taken, refusal.code) == (empty, (), Code.FAULT)
    (admission,) = check_admissions(world.state, world.rules, world.time, [payment])
    assert isinstance(admission, Faulted) == (place == "admit")


def test_a_block_and_a_simulation_that_meet_a_fault_are_refused(world):
    faulting = pay_twice(world)
    with planting(transfer):
        with pytest.raises(Faulted):
            execute_block(world.state, world.rules, world.next_context(), (faulting,), ())
        with pytest.raises(Faulted):
            simulate(world.state, world.rules, world.next_context(), faulting)
    world.ok(faulting)


def test_faults_of_one_sender_use_a_bounded_part_of_the_builders_time(world):
    def burn(ctx, *_):
        ctx.view.charge(SENDER_FAULT_GAS_MAX // 2)
        raise Planted

    faulting, honest = (
        [pay_twice(world, gas=SENDER_FAULT_GAS_MAX) for _ in range(5)],
        world.pay(BOB, CAROL, 1),
    )
    with replacing(transfer, burn):
        _, taken, dropped = build(world, *faulting, honest)
    assert taken == (honest,) and len(dropped) == 2


@pytest.mark.parametrize(
    ("run", "kind"),
    [
        (lambda ctx, *_: "no amount", AssertionError),
        (lambda ctx, *_: TRACES.put(ctx.view, PLANTED_KEY, Trace(object())) or 1, TypeError),
        (lambda ctx, *_: ctx.view.emit(Event(1, 1, (0.5,))) or 1, Rejected),
        (lambda ctx, *_: fail(Code.LIMIT, "r" * 129), Rejected),
        (lambda ctx, *_: fail(Code.LIMIT, "rule", {"a": 1}), Rejected),
        (lambda ctx, *_: fail(Code.LIMIT, "rule", "\ud800"), AssertionError),
    ],
    ids=["result", "row", "event", "rule", "map", "text"],
)
def test_what_cannot_be_stored_or_read_again_is_a_fault(run, kind):
    world = saver_world()
    world.ok(world.tx(create(ALICE, standing_transfer(ALICE), due=START + 100)))
    with replacing(transfer, run), expecting(kind):
        _, taken, ((_, refusal),) = build(world, pay_twice(world))
        assert not taken and refusal.code == Code.FAULT
        assert only(at(world, START + 100)).code == Code.FAULT


@pytest.mark.parametrize(("given", "read"), [(True, True), ([1, [b"a"]], (1, (b"a",)))])
def test_a_reason_may_hold_a_boolean_or_a_list(world, given, read):
    with replacing(transfer, lambda *_: fail(Code.LIMIT, "rule", False, given)):
        execution, _, _ = build(world, pay_twice(world))
    assert decode_receipt(execution.receipt_bytes[0]).reason == Reason("rule", False, read)


def test_a_fault_that_no_test_planted_fails_the_test(world):
    with planting(transfer, KeyError), pytest.raises(UnplantedFault, match="contained in transaction"):
        build(world, pay_twice(world))


# --- jobs


def assert_quarantined(world, execution, job):
    """Check the one run of a block: it faulted, and nothing of the exception is in its receipt."""
    receipt, row = only(execution), sched.get_job(View(world.state), job)
    assert (receipt.code, receipt.gas, receipt.reason) == (Code.FAULT, row.gas, Reason(FAULT_RULE))
    assert (receipt.results, receipt.failed_instruction, len(receipt.events)) == ((), None, 1)
    assert list(Quarantined.find_all(receipt.events)) == [Quarantined(job, row.owner, 1)]
    assert not row.is_waiting and execution.job_touched == ((row.owner,),)
    assert [(fault.id, fault.place) for fault in execution.faults] == [(receipt.tx_id, f"job {job}")]
    assert world.state.get(PLANTED_KEY) is None


@VERSIONS
def test_a_fault_in_any_job_of_a_contract_quarantines_it(world, versions, monkeypatch):
    monkeypatch.setattr(context, "check_capability", lambda *_: None)
    if versions is CURRENT:
        world.upgrade("controls")
    scheduled = [
        (contract, method)
        for contract, method in world.running.methods.values()
        if System(f"sched:{contract.name}") in method.capabilities
    ]
    assert len(scheduled) >= 5
    for contract, method in scheduled:
        view = View(world.state)
        ctx = Context(view, world.running, Environment(world.time, 0, 1, 0, bytes(32), ()), contract, None)
        job = sched.schedule(ctx, ((), (call_of(contract, method),)), (), world.time + 1)
        world.write(view.collect_writes())
        with replacing(method, write_and_raise):
            execution = world.run(world.pay(ALICE, BOB, 1), seconds=2)
        assert_quarantined(world, execution, job)
        assert execution.receipts[0].is_ok


def test_a_standing_order_that_faults_stops_neither_other_jobs_nor_payments():
    world = saver_world()
    world.ok(world.tx(create(ALICE, standing_transfer(ALICE, 777), due=START + 100, unit=Unit.DAYS)))
    world.ok(world.tx(create(BOB, standing_transfer(BOB, grant=2), due=START + 100), actors=(BOB,)))
    free_gas, run = world.ask("auth", "account", ALICE.address).free_gas, transfer.run

    def buggy(ctx, *arguments):
        paid = run(ctx, *arguments)
        return write_and_raise(ctx) if paid == 777 else paid

    with replacing(transfer, buggy):
        execution = world.run(world.pay(BOB, CAROL, 1), seconds=START + 100 - world.time + 1)
    assert [receipt.code for receipt in (*execution.job_receipts, *execution.receipts)] == [Code.FAULT, 0, 0]
    assert (balance(world, ALICE), balance(world, CAROL)) == (10_000, 11)
    assert world.ask("auth", "account", ALICE.address).free_gas < free_gas - GAS // 2
    assert world.run(seconds=2 * DAY).job_receipts == ()
    world.ok(world.tx(calls.sched.retry(ALICE, 1)))
    assert only(world.run()).is_ok


@pytest.mark.parametrize(("owner", "name"), [(sched, "finish_run"), (auth, "take_gas")])
def test_a_fault_after_the_program_of_a_job_takes_the_whole_run_back(owner, name, monkeypatch):
    world = saver_world()
    world.ok(world.tx(create(ALICE, standing_transfer(ALICE), due=START + 100)))
    monkeypatch.setattr(owner, name, lambda *_: (_ for _ in ()).throw(Planted))
    assert only(at(world, START + 100)).code == Code.FAULT and balance(world, ALICE) == 10_000


def test_the_receipt_and_the_state_do_not_depend_on_the_exception():
    class Other(Planted):
        pass

    world = saver_world()
    world.ok(world.tx(create(ALICE, standing_transfer(ALICE), due=START + 100)))
    block = (world.state, world.rules, world.next_context(100), (), ())
    with planting(transfer, Other):
        late = execute_block(*block)
    with replacing(transfer, write_and_raise):
        assert execute_block(*block) == late and only(late).code == Code.FAULT


def list_quarantined(coop):
    rows = sched.JOBS.scan(View(coop.state))
    return [(coop.running.by_id[row.contract].name, row.tries) for _, row in rows if not row.is_waiting]


def test_a_passed_proposal_and_a_waiting_request_fault_with_their_job():
    coop = staffed()
    appointed, teller = coop.members[20:22]
    request, _ = coop.resolve(c("members.grant_role", appointed, "credit", 0))
    with planting(running(coop, "members", "grant_role")), planting(running(coop, "assets", "set_cashier")):
        coop.decide("ordinary", c("assets.set_cashier", teller, 1, *[10 * coop.share] * 3))
    assert list_quarantined(coop) == [("controls", 1), ("voting", 1)]
    assert coop.offices(appointed) == () and coop.ask("controls", "request", request)
    coop.do(teller, c("assets.transfer", teller, appointed, 1, 1, None))


def test_a_fault_in_the_last_approval_of_a_request_refuses_that_approval():
    coop = staffed()
    *approvers, maker = coop.directors[-3:]
    request, _ = coop.file(maker, approvers[:1], c("members.revoke_role", coop.valuer, "valuer"))
    with planting(running(coop, "members", "revoke_role")), pytest.raises(Faulted):
        coop.approve(approvers[1], request)
    assert coop.approve(approvers[1], request).is_ok and coop.offices(coop.valuer) == ()


def test_a_fault_in_one_loan_puts_it_off_and_the_others_are_aged(monkeypatch):
    world = Lender()
    first, bad, last = [world.borrow(who) for who in (ALICE, BOB, CAROL)]
    touch = daily_job.touch

    def buggy(ctx, loan, *earlier):
        touch(ctx, loan, *earlier)
        if loan == bad:
            write_and_raise(ctx)

    monkeypatch.setattr(daily_job, "touch", buggy)
    execution = world.run(seconds=40 * DAY)
    receipt = only(execution)
    assert receipt.is_ok and [type(fault.error) for fault in execution.faults] == [Planted]
    assert [(one.loan, one.code) for one in PutOff.find_all(receipt.events)] == [(bad, Code.FAULT)]
    assert [world.stored(loan).due_n for loan in (first, bad, last)] == [1, 0, 1]
    assert world.state.get(PLANTED_KEY) is None
    check_books(world)


def step_context(job):
    environment = Environment(0, 0, 1, 0, bytes(32), (), job=job)
    ctx = Context(View(MemoryState()), REGISTRY, environment, sched.CONTRACT, None)
    ctx.view.gas_limit, ctx.view.touched = 1_000, {ALICE.address: None}
    return ctx


def test_a_step_that_faults_leaves_nothing_and_costs_its_whole_limit():
    ctx = step_context(JobRun())
    failure, view = ctx.attempt(300, lambda: write_and_raise(ctx)), ctx.view
    assert isinstance(failure, CallFailed) and (failure.code, failure.reason) == (
        Code.FAULT,
        Reason(FAULT_RULE),
    )
    assert (view.gas_used, view.gas_limit, view.events, view.collect_writes()) == (300, 1_000, [], {})
    assert list(view.touched) == [ALICE.address] and len(ctx.environment.job.faults) == 1


@pytest.mark.parametrize(("job", "gas_max"), [(None, 300), (JobRun(), 1_000)], ids=["transaction", "all gas"])
def test_a_step_faults_with_its_transaction_or_with_a_job_that_has_no_gas_left(job, gas_max):
    ctx = step_context(job)
    with pytest.raises(Planted):
        ctx.attempt(gas_max, lambda: write_and_raise(ctx))


# --- what is not contained


@pytest.mark.parametrize("error", [MemoryError, RecursionError, OSError, MachineFailure])
def test_a_failure_of_the_machine_makes_no_block(error):
    world = saver_world()
    world.ok(world.tx(create(ALICE, standing_transfer(ALICE), due=START + 100)))
    with planting(transfer, error):
        with pytest.raises(error):
            build(world, pay_twice(world))
        with pytest.raises(error):
            at(world, START + 100)
    ctx = step_context(JobRun())
    with pytest.raises(error):
        ctx.attempt(300, lambda: (_ for _ in ()).throw(error))


@pytest.mark.parametrize("damage", [b"\xc1", b"\x01"])
@pytest.mark.parametrize("read", [View.get, lambda view, key: list(view.scan(key))], ids=["get", "scan"])
def test_a_damaged_row_makes_no_block_whatever_the_contract_makes_of_it(damage, read):
    def disguise(ctx, *_):
        try:
            read(ctx.view, PLANTED_KEY)
        except AssertionError:
            raise Planted from None

    world = saver_world()
    world.ok(world.tx(create(ALICE, standing_transfer(ALICE), due=START + 100)))
    world.write({PLANTED_KEY: damage})
    with replacing(transfer, disguise):
        with pytest.raises(Planted):
            build(world, pay_twice(world))
        with pytest.raises(Planted):
            at(world, START + 100)


# --- plugins, whose exceptions chains already hold as `plugin.bug`


def run_in_plugin(ctx, work):
    method = plugin.Method(1, "work", (), U8, (), 1, lambda inner: work(inner) or 1, "Work.")
    return plugin._guard_method(method, lambda inner: inner).run(ctx)


def test_an_exception_in_a_step_of_a_plugin_keeps_its_receipt():
    ctx = step_context(JobRun())
    with pytest.raises(CallFailed) as caught:
        run_in_plugin(ctx, lambda inner: inner.attempt(300, lambda: write_and_raise(inner)))
    assert (caught.value.code, caught.value.reason.rule) == (Code.INVARIANT, plugin.BUG)
    assert ctx.attempt(300, lambda: write_and_raise(ctx)).code == Code.FAULT


def test_a_damaged_row_is_no_bug_of_the_plugin_that_reads_it():
    ctx = step_context(None)
    ctx.view = View(MemoryState({PLANTED_KEY: b"\xc1"}))
    with pytest.raises(AssertionError, match="not bytes of our own"):
        run_in_plugin(ctx, lambda inner: inner.view.get(PLANTED_KEY))
