"""Check that a founding separates duties. Founding programs pass the gate of `controls`, so it cannot."""

from collections.abc import Iterator

from node.backoffice.founding import sections
from node.backoffice.founding.cards import BOARD, OFFICER
from node.backoffice.founding.plan import Controls, Plan
from node.backoffice.founding.problems import Fault
from node.backoffice.founding.programs import CASHIERS, CUSTODIANS, People, list_offices
from node.backoffice.founding.sections import VERSIONS_BY_FORM
from node.backoffice.terms.notation import Money, Unreadable
from node.common.amounts import format_amount
from node.common.i18n.message import _
from protocol.contracts.controls.roles import list_incompatible
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.members.records import BOARD as DIRECTOR


def list_control_faults(plan: Plan, people: People) -> list[Fault]:
    """List what internal control would refuse on a running chain, in a plan that could be read."""
    if plan.controls is None:
        return []
    return [
        *_find_unknown_roles(plan, plan.controls),
        *_find_second_keys(plan, people),
        *_find_incompatible(plan, plan.controls),
        *_find_above_ceiling(plan, plan.controls),
    ]


def list_roles_by_person(plan: Plan) -> dict[str, list[str]]:
    """Return the roles that `[offices]` names for each person, both in alphabetical order."""
    roles: dict[str, list[str]] = {}
    for name, role in sorted((name, role) for role, names in plan.offices.items() for name in names):
        roles.setdefault(name, []).append(role)
    return roles


def _find_unknown_roles(plan: Plan, controls: Controls) -> Iterator[Fault]:
    known = sorted([CASHIERS, CUSTODIANS, *list_offices(plan)])
    places = {role: plan.file.locate(sections.OFFICES, role) for role in plan.offices}
    for pair in controls.accepted_pairs:
        places = dict.fromkeys(pair, plan.file.locate(sections.CONTROLS.name, "accepted_pairs")) | places
    for role in sorted(set(places) - set(known)):
        why = _("there is no role {role}; the roles are {names}", role=role[:40], names=", ".join(known))
        yield Fault("found.role", places[role], why)


def _find_second_keys(plan: Plan, people: People) -> Iterator[Fault]:
    for name in plan.board.members:
        own = people.cards.get((OFFICER, name))
        if own is not None and own.key != people.cards[BOARD, name].key and name != plan.single_founder:
            why = _(
                "{name} has two keys, and would count as two people; remove this card, because a board "
                "member holds other roles with the board card",
                name=name,
            )
            yield Fault("found.two_keys", own.file_name, why)


def _find_incompatible(plan: Plan, controls: Controls) -> Iterator[Fault]:
    rules = ControlsRules.among(VERSIONS_BY_FORM[plan.form])
    for name, roles in list_roles_by_person(plan).items():
        pairs = list_incompatible([*roles, DIRECTOR] if name in plan.board.members else roles, rules)
        for first, second in () if name == plan.single_founder else pairs:
            if (first, second) not in controls.accepted_pairs:
                why = _(
                    "{name} may not hold both {first} and {second}; name somebody else, or accept the risk "
                    'by adding ["{first}", "{second}"] to accepted_pairs under [controls]',
                    name=name,
                    first=first,
                    second=second,
                )
                place = plan.file.locate(sections.OFFICES, first if first in roles else second)
                yield Fault("found.incompatible", place, why)


def _find_above_ceiling(plan: Plan, controls: Controls) -> Iterator[Fault]:
    for section, key, name, ceiling in (
        ("limits", "till", "cash_ceiling", controls.cash_ceiling),
        ("cashiers", "most_cash", "cash_ceiling", controls.cash_ceiling),
        ("cashiers", "most_in_a_day", "daily_cash_ceiling", controls.daily_cash_ceiling),
    ):
        table = plan.file.table.get(section)
        if not isinstance(table, dict) or key not in table:
            continue  # Reported when the table itself is read.
        try:
            (limit,) = Money().read(table[key], plan.coop)
        except Unreadable:
            continue
        if isinstance(limit, int) and limit > ceiling:
            why = _(
                "{key} is above the ceiling of {ceiling}; lower it, or raise {name} under [controls]",
                key=key,
                ceiling=format_amount(ceiling, plan.coop.currency.decimals),
                name=name,
            )
            yield Fault("found.cash_ceiling", plan.file.locate(section, key), why)
