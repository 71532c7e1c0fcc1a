"""A new key for an account that lost its own."""

from protocol.contracts import auth, policies
from tests.histories.declare import Moves
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import Person, person

moves = Moves("recovery", weight=0.2)


@moves.add("set_guardian", "start", "attest", "confirm", "cancel", "finish")
def recover(history):
    account, guardian, key = history.member(), history.member(), person(f"key {history.random.random()}").key
    terms = {"account": account, "policy": policies.single_key_policy(key)}
    history.call("recovery.set_guardian", account=account, guardian=guardian, board=True)
    if history.chance(0.5):
        history.call("recovery.start", guardian=guardian, **terms)
    else:
        history.call("recovery.attest", **terms)
        yield DAY
        history.call("recovery.confirm", account=account)
    if history.chance(0.3):
        history.call("recovery.cancel", signer=account, account=account)
    yield 20 * DAY
    history.call("recovery.finish", account=account)
    policy = auth.find_policy(history.view, account)
    if policy is not None and key in policies.list_keys(policy):
        history.people[account] = Person(key, account)
