"""The methods that record the domain, list sites, assign them, and begin or end the two-operator rule."""

from typing import Annotated, Final

from protocol.contracts.acts import ANY, Act, Control, DutyKind, Limits
from protocol.contracts.controls import keys, sites
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import ID
from protocol.contracts.controls.sites import (
    INSTALLED,
    OFFICER_SITES,
    OPERATOR_RULE,
    DomainName,
    OperatorName,
    OperatorRule,
    SiteError,
    SiteName,
    get_rule,
    get_site,
)
from protocol.contracts.members.records import BOARD
from protocol.contracts.voting.policies import set_policy
from protocol.errors import Code
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, Role
from protocol.vm.declare import method, query
from protocol.vm.records import Record, replace
from protocol.vm.values import After, Page, Uint32
from protocol.vm.view import View

MOVE_WAIT_DAYS: Final = 7

_BY_RESOLUTION: Final = Control(DutyKind.RESOLUTION, lambda *_: Act(DutyKind.RESOLUTION))
_DIGITS: Final = "0123456789"
_HOST_CHARACTERS: Final = f"abcdefghijklmnopqrstuvwxyz{_DIGITS}.-"
_DEFAULT_PORTS: Final = {"https": "443", "http": "80"}


def is_origin(text: str) -> bool:
    """Return whether a browser writes an origin like this. Any other spelling would lock its officers out."""
    scheme, _, rest = text.partition("://")
    host, colon, port = rest.partition(":")
    if scheme not in _DEFAULT_PORTS or not host or host.strip(_HOST_CHARACTERS):
        return False
    return not colon or (
        port[:1] not in ("", "0") and not port.strip(_DIGITS) and port != _DEFAULT_PORTS[scheme]
    )


def is_domain(text: str) -> bool:
    """Return whether a browser can bind a passkey to a name. It cannot to an IP address."""
    labels = text.split(".")
    is_name = not text.strip(_HOST_CHARACTERS) and all(one and one.strip("-") == one for one in labels)
    return is_name and len(labels) > 1 and bool(labels[-1].strip(_DIGITS))


def _spell_operator(rule: OperatorRule, name: str) -> str:
    """Return a name as it is listed already, so that `North` and `north` are one operator."""
    name, known = name.strip(" "), (INSTALLED, *[one.operator for one in rule.sites])
    return next((one for one in known if one.encode().lower() == name.encode().lower()), name)


def _count_board_operators(view: View) -> int:
    return sites.count_listed_operators(view, Officers(view).directors)


def _check_board_keeps_two(view: View, before: int) -> None:
    if get_rule(view).is_in_force and _count_board_operators(view) < min(2, before):
        fail(SiteError.ONE_OPERATOR, "controls.board_operators")


@method(
    ID,
    50,
    Role(BOARD),
    GOV,
    gas=300,
    pause_seconds_max=0,
    voted_like=set_policy,
    control=_BY_RESOLUTION,
    zh="登记站点{site}，运营方为{operator}",
)
def set_site(
    ctx: Context,
    site: Annotated[SiteName, "such as https://north.example"],
    operator: Annotated[OperatorName, "empty: remove the site"],
) -> bool:
    """List the address of a gateway with the operator who serves it, or remove one that no officer uses."""
    view, rule = ctx.view, get_rule(ctx.view)
    operator, before = _spell_operator(rule, operator), _count_board_operators(view)
    if not is_origin(site) or operator == INSTALLED:
        fail(SiteError.SITE, "controls.site_form", None, site)
    listed = [one for one in rule.sites if one.site != site]
    if operator:
        listed.append(sites.Site(site, operator))
    elif users := [one for one in keys.list_key_holders(view) if get_site(view, one).site == site]:
        fail(SiteError.SITE, "controls.site_in_use", site, users[0])
    if len(listed) > sites.SITES_MAX:
        fail(Code.LIMIT, "controls.sites", sites.SITES_MAX, len(listed))
    OPERATOR_RULE.put(view, OPERATOR_RULE.prefix, replace(rule, sites=tuple(listed)))
    _check_board_keeps_two(view, before)
    return True


@method(
    ID,
    55,
    Role(BOARD),
    GOV,
    gas=100,
    pause_seconds_max=0,
    voted_like=set_policy,
    control=_BY_RESOLUTION,
    zh="把通行密钥的域名定为{domain}，最多有{ends_passkeys}把通行密钥因此失效",
)
def set_domain(
    ctx: Context,
    domain: Annotated[DomainName, "such as lakeside.example"],
    ends_passkeys: Annotated[Uint32, "at most so many stop working"],
) -> bool:
    """Record the domain of passkeys. Those that were made for another domain stop working.

    *Rule*: gateways check `ends_passkeys` for whoever files or approves this, because counting all passkeys
    could take more gas than a transaction has.
    """
    if not is_domain(domain):
        fail(ControlsError.TERMS, "controls.domain_form", None, domain)
    sites.DOMAIN.put(ctx.view, sites.DOMAIN.prefix, sites.Domain(domain))
    return True


def _get_operator(view: View, site: str) -> str:
    return get_rule(view).name_operator(site) or fail(SiteError.SITE, "controls.site_unknown", None, site)


def _move(ctx: Context, officer: Address, site: str) -> None:
    """Give an officer a site, and note the keys that stay within reach of the operator whom they leave."""
    view, row = ctx.view, get_site(ctx.view, officer)
    is_same = _get_operator(view, site) == get_rule(view).name_operator(row.site)
    if not is_same and row.site not in ("", INSTALLED):
        row = replace(row, former_keys=sites.list_portable_keys(view, officer))
    OFFICER_SITES.put(view, OFFICER_SITES.key(officer), replace(row, site=site))


@method(
    ID,
    51,
    Role(BOARD),
    GOV,
    gas=1_200,
    pause_seconds_max=0,
    voted_like=set_policy,
    control=_BY_RESOLUTION,
    zh="指定{officer}在{site}签名",
)
def assign_site(
    ctx: Context, officer: Address, site: Annotated[SiteName, "a listed one, or installed; empty: none"]
) -> bool:
    """Record the site at which an officer signs.

    *Rule*: an officer who changes operators counts for the new one once all their keys but passkeys are new.
    """
    view, before = ctx.view, _count_board_operators(ctx.view)
    if not site:
        OFFICER_SITES.delete(view, OFFICER_SITES.key(officer))
    elif officer not in keys.list_key_holders(view):
        fail(ControlsError.TERMS, "controls.not_an_officer", None, officer)
    elif obstacle := keys.find_obstacle(
        view, officer, keys.drop_letter(keys.get_confirmed(view, officer).policy)
    ):
        raise obstacle
    else:
        _move(ctx, officer, site)
    _check_board_keeps_two(view, before)
    ctx.emit(sites.SiteAssigned(officer, site))
    return True


def _switch(ctx: Context, is_in_force: bool) -> bool:
    rule = get_rule(ctx.view)
    if rule.is_in_force != is_in_force:
        OPERATOR_RULE.put(ctx.view, OPERATOR_RULE.prefix, replace(rule, is_in_force=is_in_force))
        ctx.emit(sites.OperatorRuleChanged(is_in_force))
    return True


@method(ID, 52, Role(BOARD), GOV, gas=300, pause_seconds_max=0, voted_like=set_policy, zh="启用双运营方规则")
def begin_operator_rule(ctx: Context) -> bool:
    """Require two operators for every act of several officers, once the elected directors use two."""
    officers = Officers(ctx.view)
    if not officers.state.is_handed_over or sites.count_operators(ctx.view, officers.directors) < 2:
        fail(SiteError.ONE_OPERATOR, "controls.board_operators")
    return _switch(ctx, True)


@method(ID, 53, GOV, gas=40, pause_seconds_max=0, voted_like=set_policy, zh="停用双运营方规则")
def end_operator_rule(ctx: Context) -> bool:
    """End the two-operator rule. The sites stay listed."""
    return _switch(ctx, False)


def _list_users(view: View, operator: str, officers: list[Address]) -> tuple[Address, ...]:
    rule = get_rule(view)
    name = _spell_operator(rule, operator)
    return tuple([one for one in officers if name and rule.name_operator(get_site(view, one).site) == name])


def _describe_move(ctx: Context, operator: str, _site: str) -> Act:
    """Leave the lost operator's directors out of the majority, since they cannot sign."""
    absent = _list_users(ctx.view, operator, Officers(ctx.view).directors)
    limits = Limits(0, 0, 0, ANY, MOVE_WAIT_DAYS)
    return Act(DutyKind.RESOLUTION, absent, defaults=limits, takes_two_operators=False)


@method(
    ID,
    sites.MOVE_METHOD,
    Role(BOARD),
    GOV,
    gas=1_200,
    pause_seconds_max=0,
    voted_like=set_policy,
    control=Control(DutyKind.RESOLUTION, _describe_move),
    zh="把已停止服务的运营方{operator}的任职人员迁到{site}",
)
def move_officers(ctx: Context, operator: Annotated[OperatorName, "that is lost"], site: SiteName) -> Uint32:
    """Move all officers of a lost operator to another site; returns how many they are.

    Rules: 1. the other directors decide it, and any director or supervisor can veto it for seven days.
        2. if the directors then use one operator, the two-operator rule is waived until it is begun again.
    """
    view, rule = ctx.view, get_rule(ctx.view)
    lost = _spell_operator(rule, operator)
    if lost == _get_operator(view, site) or lost not in (INSTALLED, *[one.operator for one in rule.sites]):
        fail(SiteError.SITE, "controls.lost_operator", site, operator)
    moved = _list_users(view, lost, keys.list_key_holders(view))
    for officer in moved:
        _move(ctx, officer, site)
        ctx.emit(sites.SiteAssigned(officer, site))
    if sites.count_operators(view, Officers(view).directors) < 2:
        _switch(ctx, False)
    return len(moved)


class SiteOfOfficer(Record):
    """Where an officer signs."""

    officer: Address
    site: Annotated[SiteName, "empty: none yet"]
    has_former_keys: Annotated[bool, "the officer counts for no operator until these are replaced"]


@query(ID)
def query_operator_rule(ctx: QueryContext) -> OperatorRule:
    """Return whether the two-operator rule is in force, and the listed sites."""
    return get_rule(ctx.view)


@query(ID)
def query_officer_sites(ctx: QueryContext, after: After[Address]) -> Page[SiteOfOfficer]:
    """List all officers with their sites, in the order of their addresses."""
    view = ctx.view
    later = [one for one in sorted(keys.list_key_holders(view)) if after is None or one > after]
    rows = [SiteOfOfficer(one, get_site(view, one).site, sites.has_former_keys(view, one)) for one in later]
    return tuple(rows[:QUERY_ITEMS_MAX])
