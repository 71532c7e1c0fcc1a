"""Accounts, their keys, and roles that a vote gives."""

from protocol.contracts.policies import single_key_policy
from tests.histories.declare import Moves
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import Person, person

moves = Moves("auth", weight=0.3)
moves.add_drawn("set_fee", weight=0.1)


@moves.add("open", "become_adviser")
def open_account(history):
    address = history.add_person()
    if history.call("auth.open", by=history.officer("registrar"), address=address) and history.chance(0.5):
        history.call("auth.become_adviser", address=address)


@moves.add("rotate", "set_policy")
def change_key(history):
    address, key = history.member(), person(f"key {history.random.random()}").key
    method = history.pick("auth.rotate", "auth.set_policy")
    if history.call(method, address=address, public_key=key, policy=single_key_policy(key)):
        history.people[address] = Person(key, address)
        if history.has_method("controls.confirm_keys") and history.coop.ask("controls", "keys", address):
            history.call("controls.confirm_keys", officer=address, policy=single_key_policy(key))


@moves.add("grant_role", "revoke_role", weight=0.3)
def lend_role(history):
    terms = {"address": history.member(), "role": history.pick("assessor", "scheduler")}
    history.call("auth.grant_role", **terms)
    yield 300 * DAY
    history.call("auth.revoke_role", **terms)
