"""Pauses, parameters, upgrades and modules."""

from protocol.builtins import LATEST
from tests.histories.declare import Moves
from tests.histories.upgrades import adopt
from tests.histories.world import CONTRACTS, METHODS
from tests.protocol.founded import DAY

moves = Moves("registry", weight=0.5)
moves.leave_out(
    "ready",
    "propose",
    "cancel",
    "return_to_raft",
    "cancel_return",
    "lift",
    reason="a history has one validator and one epoch; scripts/sim and scripts/programs change validators",
)
moves.add_drawn("take_over", weight=0.1)
PAUSED = (
    "lending.run_day",
    "lending.repay",
    "savings.run_day",
    "savings.credit_some",
    "assets.transfer",
    "treasury.pay_due",
    "treasury.post_booking",
    "shares.redeem_daily",
    "voting.close",
)


@moves.add("pause", "resume")
def pause(history):
    contract, method = METHODS[history.pick(*PAUSED)]
    paused = {"contract": contract.id, "method": method.id}
    seconds = min(history.pick(3_600, 2 * DAY, 7 * DAY), method.pause_seconds_max) or 1
    history.call("registry.pause", **paused, seconds=seconds)
    if history.chance(0.3):
        yield 1_800
        history.call("registry.resume", **paused)


@moves.add("set_parameter", weight=0.3)
def set_quota(history):
    history.call(
        "registry.set_parameter",
        name="quota_gas_per_day",
        value=history.pick(200_000, 2_000_000),
        from_height=0,
    )


@moves.add("upgrade", "installed", "adopt", weight=2)
def upgrade(history):
    running = history.coop.running.by_name
    behind = [one.name for one in LATEST.contracts if running.get(one.name, one).version < one.version]
    yield from adopt(
        history, history.pick(*behind or [name for name in CONTRACTS if name not in running] or ["bridge"])
    )


@moves.add("cancel_upgrade", weight=0.3)
def announce_an_upgrade_that_never_comes(history):
    contract = history.pick(*history.coop.running.contracts)
    history.call(
        "registry.upgrade", contract=contract.id, version=contract.version + 100, package="", first_height=0
    )
    yield 3 * DAY
    history.call("registry.cancel_upgrade", contract=contract.id)
