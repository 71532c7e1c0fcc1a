"""`coop modules` and `coop propose module`: which modules are on, and the votes that decide about them."""

from typing import Any, Final, NamedTuple

from node.backoffice.terms.describe import TITLE_BYTES, describe_program
from node.backoffice.terms.proposals import find_type, find_vote_for
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_words
from node.cli.member.invoice_funding import check_funding
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser, pin_program
from node.client.describe.module_context import open_speaker
from node.client.describe.module_formatter import ModuleTexts
from node.client.describe.schema import name_values
from node.client.module_versions import list_newest
from node.client.rpc import RpcClient
from node.common.failure import Failure, slug_of
from node.common.i18n.message import Message, _, declared, join_messages
from node.common.i18n.rule_changes import UPGRADE
from node.common.i18n.shared_messages import NOTHING_PROPOSED, SENTENCE
from protocol.codec import Value
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.rules import RegistryRules
from protocol.contracts.voting import proposals as voting
from protocol.contracts.voting.hearings import NO_DOCUMENT
from protocol.plugin.v2 import Module
from protocol.types import Hash32
from protocol.vm.contract import RETIRED, Method
from protocol.vm.program import NO_ACTOR, acted_by, literal

SWITCHES: Final = ("on", "upgrade", "off")


class ModuleStatus(NamedTuple):
    """A module in this co-op.

    Args:
        version: that runs; 0: it was taken out; None: it was never on.
        since: Unix seconds; 0: not known.
        calling: the type of proposals that may call it; 0: none was named.
        decided: a version that is decided and waits for the nodes.
    """

    version: int | None
    since: int
    calling: int
    decided: int | None


def fetch_module_statuses(client: RpcClient) -> dict[str, ModuleStatus]:
    """Ask how each module of this program stands."""
    # In this order, so that one which begins between two answers is not taken for undecided.
    decided = {row["contract"]: row["version"] for row in client.call("registry_upgrades")["value"]}
    running = {row["contract"]: row["version"] for row in client.call("registry_versions")["value"]}
    has_adopt = RegistryRules.among(running).modules
    rows = {row["contract"]: row for row in (client.call("registry_modules")["value"] if has_adopt else ())}
    found = {}
    for name, module in sorted(list_newest().items()):
        row = rows.get(module.id, {"since": 0, "type": 0})
        found[name] = ModuleStatus(running.get(module.id), row["since"], row["type"], decided.get(module.id))
    return found


def list_modules() -> None:
    """List the modules, such as saving circles and campaigns, with their purpose and status."""
    client, newest = session.client(), list_newest()
    words, standings = open_words(client, session.home.chain().genesis), fetch_module_statuses(client)
    rows: list[dict[str, Any]] = []
    lines = []
    for name, standing in standings.items():
        wording = ModuleTexts(newest[name], session.terminal.language)
        rows.append({"name": name, "isOn": bool(standing.version), **standing._asdict()})
        rows[-1] |= {"newest": newest[name].version, "purpose": wording.pick(newest[name].words.purpose)}
        lines += [
            f"{name:<10} {_describe_status(words, newest[name], standing)}",
            f"{'':<10} {wording.heading()}",
        ]
    hint = tr(
        "Each module that is on has its own commands: coop NAME help. To put one to the vote: coop propose "
        "module on NAME"
    )
    session.terminal.show(rows, "\n".join([*lines, hint]))


def _describe_status(words: CallParser, newest: Module, standing: ModuleStatus) -> str:
    said = [tr("on, version {n}", n=standing.version) if standing.version else tr("off")]
    if standing.since:
        said.append(tr("since {time}", time=words.format_time(standing.since)))
    if standing.decided:
        said.append(tr("version {n} is approved", n=standing.decided))
    elif standing.version and standing.version < newest.version:
        said.append(tr("coop includes version {n}", n=newest.version))
    return tr(", ", "between clauses").join(said)


def check_on(module: Module, *, may_be_retired: bool) -> bool:
    """Check that a module is on, or was: its records can still be read. Returns whether it is.

    Raises:
        Failure: module.off.
    """
    version = dict(session.fetch_versions()).get(module.id)
    if version is None or (version == RETIRED and not may_be_retired):
        what = _("The module {name} is off.", name=module.name)
        if fetch_module_statuses(session.client())[module.name].decided:
            why = _("it has been approved, and is waiting for the operators.")
            raise Failure(what, why, _("try again later"), "module.off")
        raise Failure(
            what,
            _("the members decide which modules the co-op has."),
            _("ask them: coop propose module on {name}", name=module.name),
            "module.off",
        )
    return version != RETIRED


def propose_switch(actor: Actor, switch: str, name: str, called_by: str, *, dry_run: bool) -> None:
    """Propose to switch a module on, with those that it needs; to its newest version; or off.

    Args:
        called_by: the type of proposals that may call it; empty: as it is, or as its author says.

    Raises:
        Failure: there is no such module, or it stands so already.
    """
    newest, standings = list_newest(), fetch_module_statuses(actor.client)
    if name not in newest:
        why = _("there is no module {name}", name=name[:40])
        raise _refused(why, _("choose one of: {names}", names=join_messages(standings)))
    module = newest[name]
    _check_switch(switch, module, standings, is_type_named=bool(called_by))
    calls = [adopt.instruction(module.id, RETIRED, Hash32(bytes(32)), 0)]
    if switch != "off":
        lacking = [
            newest[one] for one in module.needs if not standings[one].version and not standings[one].decided
        ]
        calls = [
            adopt.instruction(
                one.id,
                one.version,
                one.compute_fingerprint(),
                (not called_by and standings[one.name].calling)
                or find_type(actor.words, called_by or one.vote_type),
            )
            for one in (*lacking, module)
        ]
    called = tr(declared(*module.words.title))
    title = {
        "on": tr("Switch on: {called}", called=called),
        "upgrade": tr("{called}: version {n}", called=called, n=module.version),
        "off": tr("Switch off: {called}", called=called),
    }[switch]
    _propose(actor, _find_deciding_type(actor), title, tuple(calls), dry_run=dry_run)


def _check_switch(
    switch: str, module: Module, standings: dict[str, ModuleStatus], *, is_type_named: bool
) -> None:
    own, see = standings[module.name], _("see: coop modules")
    needing = [
        name for name, one in list_newest().items() if module.name in one.needs and standings[name].version
    ]
    if module.code_hash:
        why = _("it is a plugin, which operators must install")
        see = _("see: docs/developers/modules.md")
    elif own.decided is not None:
        why = _("version {n} is already approved", n=own.decided)
    elif bool(own.version) == (switch == "on"):
        why = _("it is already on") if own.version else _("it is off")
    elif switch == "upgrade" and (own.version or 0) >= module.version and not is_type_named:
        why = _("coop includes no newer version of it")
    elif switch == "off" and needing:
        why = _("it is required by {names}", names=join_messages(needing))
    else:
        return
    raise _refused(why, see)


def _find_deciding_type(actor: Actor) -> int:
    if not RegistryRules.among(session.fetch_versions()).modules:
        why = _("the contracts of this co-op do not support modules yet")
        raise _refused(why, _("adopt the contract upgrades first: coop upgrades"))
    try:
        return int(find_vote_for(actor.words, {(adopt.contract, adopt.id): "registry.adopt"}))
    except Failure as failure:
        if slug_of(failure) != "cli.usage":
            raise
    return int(find_vote_for(actor.words, {UPGRADE: "registry.upgrade"}))  # It may decide modules too.


def propose_call(
    actor: Actor, module: Module, method: Method, values: tuple[Value, ...], *, dry_run: bool
) -> None:
    """Put a call of a module to the vote, by the type that was named for it."""
    calls = ((module.id, method.id, 0, tuple(map(literal, values))),)
    check_funding(actor, calls)
    needed = {(int(module.id), method.id): f"{module.name}.{method.name}"}
    calling = fetch_module_statuses(actor.client)[module.name].calling or int(
        find_vote_for(actor.words, needed)
    )
    speaker = open_speaker(module, actor.words)
    title = speaker.fill(speaker.sentence(method), name_values(method.arguments, values))
    _propose(actor, calling, title, calls, dry_run=dry_run)


def _propose(actor: Actor, kind: int, title: str, calls: tuple[Any, ...], *, dry_run: bool) -> None:
    program = pin_program(tuple([acted_by(NO_ACTOR, call) for call in calls]), actor.words.contracts)
    title = title.encode()[:TITLE_BYTES].decode(errors="ignore")
    paper = "\n".join(describe_program(program, actor.words))
    call = voting.propose.instruction(actor.address, kind, title, NO_DOCUMENT, program)
    said = tr("You propose:\n{paper}", paper=paper)
    show_receipt(act(actor, (call,), dry_run=dry_run, said=said), actor.words)


def _refused(why: Message, how: Message) -> Failure:
    return Failure(NOTHING_PROPOSED, SENTENCE(text=why), how, "cli.nothing")
