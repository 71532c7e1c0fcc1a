"""Standing orders."""

from protocol import codec
from protocol.contracts import sched
from protocol.contracts.periods import Unit
from tests.histories.declare import Moves
from tests.histories.moves.grants import allow_transfers
from tests.protocol.founded import DAY

moves = Moves("sched", weight=0.4)


@moves.add("create")
def create_standing_order(history):
    owner = history.member()
    if not (grant := allow_transfers(history, owner, owner)):
        return
    transfer = history.draw_call("assets.transfer", {"from": owner, "memo": None})
    program = history.coop.stored(transfer.to_instruction(actor=(0, grant)))
    history.call(
        "sched.create",
        owner=owner,
        program=program,
        parameters=codec.encode(()),
        unit=history.pick(Unit.ONCE, Unit.WEEKS, Unit.MONTHS),
        every=history.pick(1, 2),
        due=history.time + DAY,
        ends=history.time + 400 * DAY,
        gas=20_000,
    )


@moves.add("cancel", "retry")
def tend_order(history):
    if found := history.pick_row(sched.JOBS, where=lambda job: not job.contract):
        number, job = found
        history.call("sched.cancel" if job.is_waiting else "sched.retry", owner=job.owner, job=number)


@moves.add("retry_any", weight=0.5)
def retry_as_the_board(history):
    if found := history.pick_row(sched.JOBS, where=lambda job: not job.is_waiting):
        number, _ = found
        history.call("sched.retry_any", job=number)
