"""`coop modules` and `coop propose module`: which modules are on, and the votes that decide about them."""

from typing import Any, Final, NamedTuple

from node.backoffice.terms.describe import TITLE_BYTES, describe_program
from node.backoffice.terms.proposals import find_type, find_vote_for
from node.cli.member.actions import act, show_receipt
from node.cli.member.invoice_funding import check_funding
from node.cli.member.member_session import say, session
from node.client.arguments import CallParser, pin_program
from node.client.describe.module_context import open_speaker
from node.client.describe.module_formatter import ModuleTexts
from node.client.describe.schema import list_newest, name_values
from node.client.rpc import RpcClient
from node.client.submit import Account, open_words
from node.common.failure import Failure, slug_of
from node.common.i18n.message import Bilingual, join_messages
from node.common.i18n.rule_changes import UPGRADE
from node.common.i18n.shared_messages import NOTHING_PROPOSED, SENTENCE
from protocol.codec import Value
from protocol.contracts.registry.adoption import adopt
from protocol.contracts.registry.records import MODULES_VERSION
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
    has_adopt = running.get(adopt.contract, 1) >= MODULES_VERSION
    rows = {row["contract"]: row for row in (client.call("registry_modules")["value"] if has_adopt else ())}
    found = {}
    for name, module in sorted(list_newest().items()):
        row = rows.get(module.id, {"since": 0, "type": 0})
        found[name] = ModuleStatus(running.get(module.id), row["since"], row["type"], decided.get(module.id))
    return found


def list_modules() -> None:
    """List the modules, such as saving circles and campaigns, with their purpose and whether each is enabled."""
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
    hint = say(
        "Each module that is on has its own commands: coop NAME help. To put one to the vote: coop propose "
        "module on NAME",
        "已启用的模块各有命令：coop NAME help\n提交社员表决：coop propose module on NAME",
    )
    session.terminal.show(rows, "\n".join([*lines, hint]))


def _describe_status(words: CallParser, newest: Module, standing: ModuleStatus) -> str:
    said = [
        say("on, version {n}", "已启用，第 {n} 版", n=standing.version)
        if standing.version
        else say("off", "未启用")
    ]
    if standing.since:
        said.append(say("since {time}", "自 {time} 起", time=words.format_time(standing.since)))
    if standing.decided:
        said.append(say("version {n} is approved", "第 {n} 版已通过，即将生效", n=standing.decided))
    elif standing.version and standing.version < newest.version:
        said.append(say("coop includes version {n}", "这个软件里有第 {n} 版", n=newest.version))
    return say(", ", "，").join(said)


def check_on(module: Module, *, may_be_retired: bool) -> bool:
    """Check that a module is on, or was: its records can still be read. Returns whether it is.

    Raises:
        Failure: module.off.
    """
    version = dict(session.fetch_versions()).get(module.id)
    if version is None or (version == RETIRED and not may_be_retired):
        what = Bilingual("The module {name} is off.", "模块 {name} 没有启用。", name=module.name)
        if fetch_module_statuses(session.client())[module.name].decided:
            why = Bilingual(
                "it has been approved, and is waiting for the operators.", "表决已经通过，正在等运营方确认。"
            )
            raise Failure(what, why, Bilingual("try again later", "请稍后再试"), "module.off")
        raise Failure(
            what,
            Bilingual("the members decide which modules the co-op has.", "用哪些模块由社员表决决定。"),
            Bilingual(
                "ask them: coop propose module on {name}",
                "请提交表决：coop propose module on {name}",
                name=module.name,
            ),
            "module.off",
        )
    return version != RETIRED


def propose_switch(actor: Account, switch: str, name: str, called_by: str, *, dry_run: bool) -> None:
    """Propose to switch a module on, with those that it needs; to its newest version; or off.

    Args:
        called_by: the type of proposals that may call it; empty: as it is, or as its author says.

    Raises:
        Failure: there is no such module, or it stands so already.
    """
    newest, standings = list_newest(), fetch_module_statuses(actor.client)
    if name not in newest:
        why = Bilingual("there is no module {name}", "没有模块 {name}", name=name[:40])
        raise _refused(
            why, Bilingual("choose one of: {names}", "请从中选一项：{names}", names=join_messages(standings))
        )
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
    called = say(*module.words.title)
    title = {
        "on": say("Switch on: {called}", "启用模块：{called}", called=called),
        "upgrade": say("{called}: version {n}", "{called}：改用第 {n} 版", called=called, n=module.version),
        "off": say("Switch off: {called}", "停用模块：{called}", called=called),
    }[switch]
    _propose(actor, _find_deciding_type(actor), title, tuple(calls), dry_run=dry_run)


def _check_switch(
    switch: str, module: Module, standings: dict[str, ModuleStatus], *, is_type_named: bool
) -> None:
    own, see = standings[module.name], Bilingual("see: coop modules", "请看：coop modules")
    needing = [
        name for name, one in list_newest().items() if module.name in one.needs and standings[name].version
    ]
    if module.code_hash:
        why = Bilingual("it is a plugin, which operators must install", "这是插件，须由运营方安装")
        see = Bilingual("see: docs/plugins.md", "请看：docs/plugins.md")
    elif own.decided is not None:
        why = Bilingual("version {n} is already approved", "第 {n} 版已经通过", n=own.decided)
    elif bool(own.version) == (switch == "on"):
        why = (
            Bilingual("it is already on", "这个模块已经启用")
            if own.version
            else Bilingual("it is off", "这个模块没有启用")
        )
    elif switch == "upgrade" and (own.version or 0) >= module.version and not is_type_named:
        why = Bilingual("coop includes no newer version of it", "这个软件里没有更新的版本")
    elif switch == "off" and needing:
        why = Bilingual("it is required by {names}", "{names} 离不开这个模块", names=join_messages(needing))
    else:
        return
    raise _refused(why, see)


def _find_deciding_type(actor: Account) -> int:
    if dict(session.fetch_versions()).get(adopt.contract, 1) < MODULES_VERSION:
        why = Bilingual(
            "the contracts of this co-op do not support modules yet", "本社现行的规则还不支持模块"
        )
        raise _refused(
            why, Bilingual("adopt the contract upgrades first: coop rules", "请先采用新规则：coop rules")
        )
    try:
        return int(find_vote_for(actor.words, {(adopt.contract, adopt.id): "registry.adopt"}))
    except Failure as failure:
        if slug_of(failure) != "cli.usage":
            raise
    return int(find_vote_for(actor.words, {UPGRADE: "registry.upgrade"}))  # It may decide modules too.


def propose_call(
    actor: Account, module: Module, method: Method, values: tuple[Value, ...], *, dry_run: bool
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


def _propose(actor: Account, kind: int, title: str, calls: tuple[Any, ...], *, dry_run: bool) -> None:
    program = pin_program(tuple([acted_by(NO_ACTOR, call) for call in calls]))
    title = title.encode()[:TITLE_BYTES].decode(errors="ignore")
    paper = "\n".join(describe_program(program, actor.words))
    call = voting.propose.instruction(actor.address, kind, title, NO_DOCUMENT, program)
    said = say("You propose:\n{paper}", "将提交社员表决：\n{paper}", paper=paper)
    show_receipt(act(actor, (call,), dry_run=dry_run, said=said), actor.words)


def _refused(why: Bilingual, how: Bilingual) -> Failure:
    return Failure(NOTHING_PROPOSED, SENTENCE(text=why), how, "cli.nothing")
