"""`coop controls sites`: the domain and gateways, where officers sign, and the two-operator rule."""

from cyclopts import App

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.cli.member.officers import find_officer
from node.client.describe.officer_names import OfficerNames
from node.client.queries import query_all, run_query
from node.common.failure import Exit, Failure
from node.common.host_names import parse_host, parse_origin
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.parsing import fold_name
from protocol.codec import Value
from protocol.contracts.controls import site_changes
from protocol.contracts.controls.sites import INSTALLED
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.restrictions import CONTROLS_ID

sites_app = App(name="sites", help="Show and decide the domain, the gateways, and where officers sign.")


def _open() -> Actor:
    if not ControlsRules.at(session.fetch_versions().get(CONTROLS_ID, 1)).two_operators:
        why = _("this co-op's contracts have no two-operator rule yet.")
        do = _("the board can adopt the newest contracts: ") + "coop upgrades"
        raise Failure(NOTHING_SIGNED, why, do, "cli.not_allowed")
    return open_actor()


def _read_site(text: str) -> str:
    return {INSTALLED: INSTALLED, "none": ""}.get(fold_name(text), parse_origin(text))


def _resolve(actor: Actor, *calls: Value, dry_run: bool) -> None:
    show_receipt(act(actor, calls, dry_run=dry_run), actor.words)


@sites_app.default
def show() -> None:
    """Show the domain, whether the two-operator rule is in force, and who signs at which site."""
    actor = _open()
    rule, names = run_query(actor.client, "controls_operatorRule"), OfficerNames(actor.words)
    officers = query_all(actor.client, "controls_officerSites", "officer")

    def describe(title: str, field: str, value: object) -> list[str]:
        found = [session.home.find_address(one["officer"]) for one in officers if one[field] == value]
        return [title + tr(": ") + tr(names.join(found))] if found else []

    is_in_force, name = rule["isInForce"], actor.client.call("page_getSetup")["domain"]
    lines = [tr("Passkeys belong to the domain {domain}.", domain=format_line(name))] if name else []
    lines.append(
        tr("The two-operator rule is in force.") if is_in_force else tr("The two-operator rule is waived.")
    )
    for one in rule["sites"]:
        title = format_line(f"{one['site']} ({one['operator']})")
        lines += describe(title, "site", one["site"]) or [title]
    lines += describe(tr("Only with the installed coop"), "site", INSTALLED)
    lines += describe(tr("Without a site, and so counted for no operator"), "site", "")
    lines += describe(tr("Counted for no operator until they replace their keys"), "hasFormerKeys", True)
    session.terminal.show(rule | {"officers": officers, "domain": name}, "\n".join(lines))


@sites_app.command
def domain(name: str, /, *, ends_passkeys: int = 0, dry_run: bool = False) -> None:
    """Record the domain of passkeys, by a resolution of the board. A change of domain ends all passkeys.

    Args:
        name: Domain that the co-op owns, such as lakeside.example.
        ends_passkeys: How many passkeys may stop working. Approvers see this number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _resolve(_open(), site_changes.set_domain.instruction(parse_host(name), ends_passkeys), dry_run=dry_run)


@sites_app.command
def add(site: str, /, *, operator: str, dry_run: bool = False) -> None:
    """List a gateway, by a resolution of the board. The web apps move to it when their own stops.

    Args:
        site: Address of the gateway, such as south.lakeside.example.
        operator: Who serves it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if not operator.strip():
        why, do = _("no operator was named."), _("see: {names} --help", names="coop controls sites add")
        raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    _resolve(_open(), site_changes.set_site.instruction(_read_site(site), operator), dry_run=dry_run)


@sites_app.command
def assign(site: str, /, *who: str, operator: str = "", rest: bool = False, dry_run: bool = False) -> None:
    """Give officers a site, by a resolution of the board.

    Args:
        site: Address of a page, such as south.example; installed for those who use only coop; or none.
        who: Contact, address or member number.
        operator: Who serves the page. It is needed when the site is first named.
        rest: Include all officers who have no site yet.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor, site, named = _open(), _read_site(site), list(map(find_officer, who))
    if rest:
        listed = query_all(actor.client, "controls_officerSites", "officer")
        named += [one["officer"] for one in listed if not one["site"]]
    calls = [site_changes.set_site.instruction(site, operator)] if operator else []
    calls += [site_changes.assign_site.instruction(session.home.find_address(one), site) for one in named]
    if not calls:
        why, do = _("no officer was named."), _("see: {names} --help", names="coop controls sites assign")
        raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    _resolve(actor, *calls, dry_run=dry_run)


@sites_app.command
def remove(site: str, /, *, dry_run: bool = False) -> None:
    """Remove a site that no officer uses, by a resolution of the board.

    Args:
        site: Address of the page.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _resolve(_open(), site_changes.set_site.instruction(_read_site(site), ""), dry_run=dry_run)


@sites_app.command
def begin(*, dry_run: bool = False) -> None:
    """Begin the two-operator rule by a resolution of the board. Only the members can end it.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    _resolve(_open(), site_changes.begin_operator_rule.instruction(), dry_run=dry_run)


@sites_app.command
def move(operator: str, site: str, /, *, dry_run: bool = False) -> None:
    """Move the officers of a lost operator, after seven days in which any director or supervisor can veto it.

    Args:
        operator: Name of the operator that is lost.
        site: Listed site to which its officers move.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _resolve(_open(), site_changes.move_officers.instruction(operator, _read_site(site)), dry_run=dry_run)
