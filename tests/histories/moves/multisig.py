"""Programs that wait for a signature, and an account's own limits."""

from protocol import crypto
from protocol.contracts.policies import single_key_policy
from tests.histories.declare import Moves
from tests.histories.world import METHODS
from tests.protocol.founded import DAY

moves = Moves("multisig", weight=0.3)


@moves.add("propose", "approve", "revoke", "cancel", "execute", weight=3)
def propose_a_payment(history):
    coop, signers = history.coop, [one.address for one in history.coop.directors]
    account = history.pick(coop.board, history.member())
    signers = signers if account == coop.board else [account]
    program = coop.stored(history.draw_call("assets.transfer", {"from": account}).to_instruction())
    terms = {"account": account, "program": program, "expires": history.time + 5 * DAY}
    if proposed := history.call("multisig.propose", proposer=signers[0], **terms):
        pending, *_ = proposed
        for _ in range(3):
            method = history.pick("approve", "approve", "revoke", "cancel", "execute")
            history.call(
                f"multisig.{method}",
                signer=history.pick(*signers),
                pending=pending,
                hash=crypto.sha256(program),
            )
            yield history.pick(0, 0, DAY)


@moves.add("configure", "reveal", "set_rule")
def guard_account(history):
    account, (contract, method) = history.member(), METHODS["assets.transfer"]
    policy = single_key_policy(history.people[account].key)
    history.call("multisig.reveal", account=account, policy=policy)
    history.call("multisig.configure", account=account, needs_another=False, delay=history.pick(0, 3_600))
    history.call(
        "multisig.set_rule", account=account, contract=contract.id, method=method.id, tier=1, policy=policy
    )
