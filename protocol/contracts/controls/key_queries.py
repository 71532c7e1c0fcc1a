"""The state of officers' keys, for clients and reports."""

from typing import Annotated

from protocol.contracts.controls.keys import get_confirmed, list_key_accounts, list_key_holders
from protocol.contracts.controls.persons import find_person
from protocol.contracts.controls.records import ID
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.policies import is_met, list_keys, read_policy
from protocol.contracts.restrictions import ConfirmedKeys, has_unconfirmed_keys
from protocol.contracts.stored_policies import PolicyValue, peek_policy
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import QueryContext
from protocol.vm.declare import query
from protocol.vm.records import Record
from protocol.vm.values import After, Page
from protocol.vm.view import View


class OfficerKeys(Record):
    """An officer's present and confirmed keys."""

    officer: Address
    is_confirmed: Annotated[bool, "otherwise the officer counts as stopped"]
    has_spare: Annotated[bool, "the confirmed keys can still sign when any one of them is lost"]
    shares_key: Annotated[bool, "with another officer, since before keys had to be confirmed"]
    policy: Annotated[PolicyValue | None, "in force; nil: the account's first one, never revealed"]
    confirmed: ConfirmedKeys


def list_officer_keys(view: View) -> list[OfficerKeys]:
    """List the keys of all officers by address. It is empty on a chain that does not confirm keys."""
    if not ControlsRules.after(view).confirmed_keys:
        return []
    confirmed = {officer: get_confirmed(view, officer) for officer in sorted(list_key_holders(view))}
    owners: dict[Address, dict[Address, None]] = {}
    for officer, keys in confirmed.items():
        for key in list_key_accounts(keys):
            owners.setdefault(key, {})[find_person(view, officer)] = None
    return [
        OfficerKeys(
            officer,
            is_confirmed=not has_unconfirmed_keys(view, officer),
            has_spare=_has_spare(keys),
            shares_key=any(len(owners[key]) > 1 for key in list_key_accounts(keys)),
            policy=peek_policy(view, officer),
            confirmed=keys,
        )
        for officer, keys in confirmed.items()
    ]


def _has_spare(confirmed: ConfirmedKeys) -> bool:
    if confirmed.policy is None:
        return False
    policy = read_policy(confirmed.policy)
    keys = list_keys(policy)
    return bool(keys) and all(
        is_met(policy, frozenset(keys).difference((lost,)), frozenset(), lambda _: False) for lost in keys
    )


@query(ID)
def query_keys(ctx: QueryContext, officer: Address) -> OfficerKeys | None:
    """Return an officer's present and confirmed keys; nil for an account whose keys need no confirmation."""
    return next((one for one in list_officer_keys(ctx.view) if one.officer == officer), None)


@query(ID)
def query_all_keys(ctx: QueryContext, after: After[Address]) -> Page[OfficerKeys]:
    """List the present and confirmed keys of all officers, in the order of their addresses."""
    later = [one for one in list_officer_keys(ctx.view) if after is None or one.officer > after]
    return tuple(later[:QUERY_ITEMS_MAX])
