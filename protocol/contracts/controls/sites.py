"""The co-op's domain and sites, and the two-operator rule: the operator on whom each officer depends.

A site is the origin of an operator's page, or `installed` for an officer who signs only with `coop`. The
listed sites are the co-op's gateways, between which the web apps move.
"""

from collections.abc import Iterable
from typing import Annotated, Final, TypeAlias

from protocol import codec
from protocol.contracts.controls.records import ID, PROGRAMS
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.policies import address_of_key, list_keys, read_policy
from protocol.contracts.stored import load_program
from protocol.contracts.stored_policies import peek_policy
from protocol.p256 import SCHEME_PASSKEY, SCHEMES
from protocol.params import POLICY_LEAVES_MAX
from protocol.types import Address
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key
from protocol.vm.kinds import Text
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.view import View

INSTALLED: Final = "installed"
SITES_MAX: Final = 12
MOVE_METHOD: Final = 54
"""The number of `move_officers`, which any director or supervisor may veto."""

SiteName: TypeAlias = Annotated[str, Text("site", 64)]
DomainName: TypeAlias = Annotated[str, Text("domain", 64)]
OperatorName: TypeAlias = Annotated[str, Text("name", 32)]


class Site(Record):
    """The page of one operator."""

    site: SiteName
    operator: OperatorName


class OperatorRule(Record):
    """The two-operator rule, and the sites that the board has listed."""

    is_in_force: bool = False
    sites: Annotated[tuple[Site, ...], AtMost(SITES_MAX)] = ()

    def name_operator(self, site: str) -> str:
        """Return the operator of a site, `installed`, or nothing for a site that is not listed."""
        listed = [one.operator for one in self.sites if one.site == site]
        return INSTALLED if site == INSTALLED else "".join(listed)


class OfficerSite(Record):
    """Where officers sign."""

    site: SiteName
    former_keys: Annotated[
        tuple[Address, ...], AtMost(POLICY_LEAVES_MAX), "that an earlier operator could use, as addresses"
    ] = ()


class Domain(Record):
    """The domain to which the passkeys of members and officers belong."""

    domain: DomainName


OPERATOR_RULE: Final = Table(ID, 50, "operator_rule", (), OperatorRule)
OFFICER_SITES: Final = Table(ID, 51, "officer_site", (data_key("officer", 20),), OfficerSite)
DOMAIN: Final = Table(ID, 52, "domain", (), Domain)


@event(ID, 50, zh="{officer}的签名站点已设为{site}")
class SiteAssigned(EventRecord):
    """An officer was given a site."""

    officer: Address
    site: SiteName


@event(ID, 51, zh="双运营方规则有变，现已生效：{is_in_force}")
class OperatorRuleChanged(EventRecord):
    """The two-operator rule has begun or ended."""

    is_in_force: bool


class SiteError(ContractError):
    """Why the two-operator rule refuses a call."""

    # fmt: off
    OTHER_SITE = (5240, Retry.CHANGE,
        ("An officer signs for the co-op only at their own site.",
         "Sign there. If you did not mean to sign this, tell a supervisor."),
        ("任职人员只能在自己的站点为本社签名。", "请到该站点签名。如果您本无意签署此项，请告知监事。"))
    ONE_OPERATOR = (5241, Retry.CHANGE,
        ("This needs officers who use two different operators.",
         "See who uses which with `coop controls sites`. The board gives each officer a site."),
        ("此事须由使用两家不同运营方的任职人员办理。",
         "请用 `coop controls sites` 查看各人使用的运营方。站点由理事会指定。"))
    SITE = (5242, Retry.CHANGE,
        ("This site or operator cannot be used.", "List the sites with `coop controls sites`."),
        ("不能使用这个站点或运营方。", "请用 `coop controls sites` 查看站点。"))
    # fmt: on


def get_rule(view: View) -> OperatorRule:
    """Return the rule. It costs no gas, so that earlier versions can ask too."""
    return OPERATOR_RULE.peek(view, OPERATOR_RULE.prefix) or OperatorRule()


def get_domain(view: View) -> str:
    """Return the domain of passkeys, or nothing if the co-op has recorded none."""
    row = DOMAIN.peek(view, DOMAIN.prefix)
    return "" if row is None else row.domain


def needs_two_operators(view: View) -> bool:
    """Return whether the rule is in force. Otherwise it is reported as waived."""
    return get_rule(view).is_in_force and ControlsRules.after(view).two_operators


def get_site(view: View, officer: Address) -> OfficerSite:
    """Return an officer's site, whose name is empty if the board has given them none."""
    return OFFICER_SITES.peek(view, OFFICER_SITES.key(officer)) or OfficerSite("")


def list_portable_keys(view: View, officer: Address) -> tuple[Address, ...]:
    """List an officer's keys whose signatures name no site, such as a browser key or a spare code."""
    policy = peek_policy(view, officer)
    if policy is None:
        return (officer,)
    keys = list_keys(read_policy(policy))
    return tuple([address_of_key(key) for key in keys if SCHEMES.get(key[0]) != SCHEME_PASSKEY])


def has_former_keys(view: View, officer: Address) -> bool:
    """Return whether an officer has moved, and still has a key with which the earlier operator could sign."""
    former = get_site(view, officer).former_keys
    return bool(former) and any(key in former for key in list_portable_keys(view, officer))


def count_listed_operators(view: View, officers: Iterable[Address]) -> int:
    """Count the operators of some officers' sites. Each installed officer is their own operator."""
    rule = get_rule(view)
    names = {officer: rule.name_operator(get_site(view, officer).site) for officer in officers}
    return len(dict.fromkeys([one if name == INSTALLED else name for one, name in names.items() if name]))


def count_operators(view: View, officers: Iterable[Address]) -> int:
    """Count the operators that are certainly needed to sign as all of some officers."""
    return count_listed_operators(view, [one for one in officers if not has_former_keys(view, one)])


def moves_officers(view: View, request: int) -> bool:
    """Return whether a request moves the officers of a lost operator."""
    if not ControlsRules.after(view).two_operators:
        return False
    match codec.decode_leniently(load_program(view, PROGRAMS, request)):
        case (_, tuple(calls)):
            return any(isinstance(call, tuple) and call[:2] == (ID, MOVE_METHOD) for call in calls)
    return False
