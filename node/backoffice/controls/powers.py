"""What one holder of each office can do alone, and which controls are waived, read from a state.

The powers follow from the control table and the limits in force, so they cover modules and plugins too. They
name no person. `power_texts.py` puts them into words.
"""

from collections import Counter
from collections.abc import Iterator
from typing import Annotated, Final, Literal, TypeAlias

from msgspec import UNSET, Meta, Struct, UnsetType

from node.backoffice.controls.losses import Exposure, Loss, Stake
from node.backoffice.controls.officer_methods import find_sole_lenders, list_officers_methods
from node.backoffice.controls.risks import ACT_BY_LETTER, RISKS
from node.wallet.activation import DESK, list_letter_keys
from protocol.builtins import REGISTRY
from protocol.contracts import auth
from protocol.contracts.acts import ANY, DutyKind, Step
from protocol.contracts.controls.amounts import list_tills, multiply
from protocol.contracts.controls.duties import get_duty, get_limits
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import ACCEPTED_PAIRS, ID
from protocol.contracts.controls.roles import CASHIER, CUSTODIAN, SUPERVISORS, list_incompatible
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members import records as members
from protocol.contracts.registry.upgrades import get_versions
from protocol.contracts.treasury.records import LINES
from protocol.vm.contract import Registry
from protocol.vm.view import View

ADMIT_VERIFIED: Final = "verified admission"
"""What is left of `members.admit` where a registrar's verification is the step that is counted."""
NEVER_ALONE: Final = [
    name for risk in RISKS if risk.kind == "payments" and risk.takes_two for name in risk.methods
]
"""Payments that take two officers even within the petty limit."""

_Count: TypeAlias = Annotated[int, Meta(ge=0, le=ANY)]


class Power(Struct, frozen=True, forbid_unknown_fields=True):
    """A method that one officer can call alone.

    Args:
        limit: what one officer can pass with it, as an amount or a count; `ANY` if there is no limit.
        period_days: of that limit; 0 if it has no fixed period.
        is_imprest: only a review restarts that limit.
    """

    method: str
    limit: _Count = ANY
    period_days: _Count = 0
    is_imprest: bool | UnsetType = UNSET


class Office(Struct, frozen=True, forbid_unknown_fields=True):
    """A role, how many hold it, and what each of them can do and take alone.

    Annual reports of the first format have no `stakes`.
    """

    role: str
    holders: _Count
    powers: tuple[Power, ...]
    stakes: tuple[Stake, ...] | UnsetType = UNSET


class Waiver(Struct, frozen=True, forbid_unknown_fields=True):
    """A control that is not in force, with the roles or the number of officers that it concerns."""

    kind: Literal["sole", "founders", "no_supervisors", "pair", "no_identity_check", "letters"]
    roles: tuple[str, str] = ("", "")
    count: _Count = 0


class Powers(Struct, frozen=True, forbid_unknown_fields=True):
    """All offices, waivers and losses, in one asset. Annual reports of the first format have no `losses`."""

    offices: tuple[Office, ...]
    waivers: tuple[Waiver, ...]
    losses: tuple[Loss, ...] | UnsetType = UNSET


def read_powers(view: View, asset: int) -> Powers | None:
    """Read the powers and the waivers; None if the chain does not run `controls`.

    Cost: all roles, tellers, budget lines and loan products.
    """
    registry = REGISTRY.at(get_versions(view))
    if registry is None or ID not in registry.by_id:
        return None
    officers = Officers(view)
    holders = Counter(role for held in officers.roles.values() for role in set(held))
    holders[members.BOARD] = len({*officers.directors, *officers.founders})
    defined = [members.ROLES.parts(key)[0] for key, _ in members.ROLES.scan(view)]
    powers: dict[str, list[Power]] = {role: [] for role in sorted({*holders, *defined, CASHIER, CUSTODIAN})}
    for role, power in _list_powers(view, registry, asset):
        if role in powers and power.limit and power not in powers[role]:
            powers[role].append(power)
    exposure = Exposure(view, registry, asset)
    offices = [
        Office(role, holders[role], tuple(found), exposure.list_stakes((role,)))
        for role, found in powers.items()
    ]
    return Powers(tuple(offices), tuple(_list_waivers(view, officers)), exposure.list_losses(powers))


def _list_powers(view: View, registry: Registry, asset: int) -> Iterator[tuple[str, Power]]:
    yield DESK, Power(ACT_BY_LETTER)
    for name, number, roles in list_officers_methods(registry):
        if name in NEVER_ALONE:
            continue
        duty = get_duty(ControlsRules.of(registry), number)
        limit = get_limits(view, duty, asset if duty.is_money else 0).one
        power = Power(
            name,
            multiply(limit, duty.get_multiple(Step.ONE) or 1),
            duty.period_days,
            duty.is_imprest or UNSET,
        )
        if number == DutyKind.CASH_IN:
            tills = list_tills(view, asset)
            power = Power(name, max([row.float_limit for row in tills], default=0) if limit else 0)
        elif name == "members.admit" and _verifies_identity(view):
            power = Power(ADMIT_VERIFIED)
        elif number == DutyKind.PAYMENT:
            roles = (*roles, *[line.owner for _, line in LINES.scan(view)])
        elif number == DutyKind.LOAN_APPROVAL:
            yield from ((role, Power(name, most)) for role, most in find_sole_lenders(view, asset).items())
            continue
        yield from ((role, power) for role in roles)


def _verifies_identity(view: View) -> bool:
    rules = members.RULES.get(view, members.RULES.key())
    return rules is not None and rules.kyc_level > 0


def _list_waivers(view: View, officers: Officers) -> Iterator[Waiver]:
    if not officers.state.is_handed_over:
        yield Waiver("sole" if officers.state.sole else "founders")
    if not officers.list_holders(SUPERVISORS):
        yield Waiver("no_supervisors")
    pairs = {(pair.first, pair.second) for _, pair in ACCEPTED_PAIRS.scan(view)}
    for account, roles in officers.roles.items():
        if account != officers.state.sole:
            pairs.update(list_incompatible(roles, officers.rules))
    yield from (Waiver("pair", pair) for pair in sorted(pairs))
    if not _verifies_identity(view):
        yield Waiver("no_identity_check")
    if officers.rules.confirmed_keys:  # A letter no longer acts in an office.
        return
    policies = [auth.find_policy(view, account) for account in officers.list_persons()]
    if count := sum(1 for policy in policies if policy is not None and list_letter_keys(policy)):
        yield Waiver("letters", count=count)
