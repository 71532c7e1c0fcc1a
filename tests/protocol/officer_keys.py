"""Give the people of a `Founded` other keys, and sign with them."""

from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.policies import LeafTag
from protocol.contracts.restrictions import is_stopped
from protocol.vm.view import View
from tests.protocol.founded import c
from tests.protocol.ledger_world import Person, person


def any_of(*keys):
    """Return the policy that each of some keys meets alone; a person stands for their key."""
    return (1, tuple((LeafTag.KEY, getattr(one, "key", one), 1) for one in keys))


def with_key(owner, name):
    """Return a person who signs for an account with the key of a name."""
    return Person(person(name).key, owner.address)


def set_keys(coop, owner, policy):
    """Replace anybody's keys. Two directors sign an officer's change too, so that it takes no request."""
    view = View(coop.state)
    if not ControlsRules.after(view).confirmed_keys or not coop.ask("controls", "keys", owner.address):
        coop.do(owner, c("auth.set_policy", owner, policy))
        return
    checkers = [one for one in Officers(view).list_checkers(()) if not is_stopped(view, one)]
    others = [one for one in coop.members if one.address in checkers and one.address != owner.address]
    coop.do(owner, c("controls.change_keys", owner, policy), beside=others[-2:])
