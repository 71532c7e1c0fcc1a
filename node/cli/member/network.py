"""`coop network`: decide on validators, the consensus engine, parameters and contract versions, by name."""

import re
from pathlib import Path
from typing import Annotated, Any, Final, Literal

from cyclopts import App, Parameter

from node.backoffice.terms.describe import describe_program
from node.cli.card_file import is_card_file, load_card
from node.cli.member.actor import open_actor
from node.cli.member.decisions import decide
from node.cli.member.member_session import session, tr
from node.client.arguments import pin_program
from node.client.describe.validators import ENGINE_NAMES
from node.client.next_epoch import (
    check_change,
    check_scheduled,
    check_suspended,
    find_new_key,
    find_newcomer,
    is_return,
    list_chosen,
    make_cancellation,
    make_change,
    read_delay,
    warn_of_disconnected,
)
from node.client.parameters import check_value, find_row, format_row
from node.client.profile import is_address
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.rule_changes import adopts_limits, list_newer
from node.common.i18n.shared_messages import NOTHING_PROPOSED
from node.common.journal.memo_text import format_line
from protocol.builtins import LATER_VERSIONS, REGISTRY
from protocol.contracts.policies import address_of_key
from protocol.contracts.registry import conduct, upgrades, values
from protocol.modules import MODULES
from protocol.types import Address, Hash32
from protocol.vm.contract import RETIRED

network_app = App(name="network", help="Decide on validators, the consensus engine, parameters and upgrades.")

Names = Annotated[tuple[str, ...], Parameter(negative=())]

CONTRACT_NUMBER_MAX: Final = 65_535


@network_app.default
@network_app.command
def show() -> None:
    """Show the engine, the validators, which nodes are ready, any scheduled change and the parameters."""
    client = session.client()
    answer, rows = client.call("chain_getMigration"), client.call("registry_parameters")["value"]
    text = _("{engine}, with the validators {names}.")
    epoch, pending = answer["epoch"], answer["pending"]
    lines = [tr(text, engine=ENGINE_NAMES[epoch["protocol"]], names=_join(epoch["validators"]))]
    if ready := [one for one in answer["ready"] if one["blocksLeft"]]:
        lines.append(tr("Ready for a change: {names}.", names=_join(ready)))
    if pending is not None:
        text = _("Scheduled after block {seal:,}: {engine}, with the validators {names}.")
        engine = ENGINE_NAMES[pending["protocol"]]
        lines.append(tr(text, seal=pending["sealHeight"], engine=engine, names=_join(pending["validators"])))
    shown = {name: answer[name] for name in ("epoch", "pending", "ready")} | {"parameters": rows}
    session.terminal.show(shown, "\n".join([*lines, "", *[tr(format_row(row)) for row in rows]]))


@network_app.command
def change(
    *,
    engine: Literal["raft", "bft"] | None = None,
    add: Names = (),
    remove: Names = (),
    new_key: Names = (),
    delay: str = "",
    at_height: int = 0,
    vote: bool = False,
    dry_run: bool = False,
) -> None:
    """Propose other validators, a validator's new consensus key, or another consensus engine.

    Args:
        engine: raft or bft. Default: the current one.
        add: Operator who joins: its name, its key card or its node's account; may be repeated.
        remove: Operator who leaves; may be repeated.
        new_key: Operator who has run coopd validator rotate; may be repeated.
        delay: Earliest time of the change, counted from now, such as 2h or 7d.
        at_height: Last block before the change. Default: the earliest possible.
        vote: Put it to a members' vote, even if the board could decide it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    answer = actor.client.call("chain_getMigration")
    was = answer["epoch"]["protocol"]
    if not (add or remove or new_key or engine not in (None, was)):
        why = _("it would change nothing.")
        raise _refuse(why, _("see: {names} --help", names="coop network change"))
    added = [find_newcomer(answer, _read_operator(text)) for text in add]
    added += [find_new_key(answer, name) for name in new_key]
    chosen = list_chosen(answer, tuple([one["consensusKey"] for one in added]), (*remove, *new_key))
    target, evidence = engine or was, actor.client.call("chain_getEvidence")
    check_change(answer, evidence, target, chosen, is_today=False)
    for warning in warn_of_disconnected(answer, [one["consensusKey"] for one in chosen]):
        session.terminal.note(tr(warning))
    if is_return(answer, target):
        session.terminal.warn(
            tr(
                "Raft does not tolerate a dishonest validator. Members' clients will reject blocks certified "
                "under Raft until each member accepts the change."
            )
        )
    text = _("{engine} with the validators {names}")
    decide(
        actor,
        (make_change(answer, target, chosen, at_height, read_delay(answer, delay)),),
        tr(text, engine=ENGINE_NAMES[target], names=_join(chosen)),
        vote=vote,
        dry_run=dry_run,
        check_for_board=lambda: check_change(answer, evidence, target, chosen, is_today=True),
    )


@network_app.command
def cancel(*, vote: bool = False, dry_run: bool = False) -> None:
    """Propose to cancel the scheduled change of validators or engine.

    Args:
        vote: Put it to a members' vote, even if the board could decide it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    answer = actor.client.call("chain_getMigration")
    check_scheduled(answer)
    title = tr("Cancel the scheduled change of validators")
    decide(actor, (make_cancellation(answer),), title, vote=vote, dry_run=dry_run)


@network_app.command
def reinstate(operator: str, /, *, vote: bool = False, dry_run: bool = False) -> None:
    """Propose to reinstate an operator who was suspended for signing twice.

    Args:
        operator: Its name.
        vote: Put it to a members' vote, even if the board could decide it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    check_suspended(actor.client.call("chain_getEvidence"), operator)
    title = tr("Reinstate {operator}", operator=operator)
    decide(actor, (conduct.lift.instruction(operator),), title, vote=vote, dry_run=dry_run)


@network_app.command
def parameter(
    name: str, value: int, /, *, from_height: int = 0, vote: bool = False, dry_run: bool = False
) -> None:
    """Propose another value for a parameter of the chain.

    Args:
        name: Parameter name, as shown by coop network.
        value: New value, within the parameter's bounds.
        from_height: First block that uses the new value. Default: the earliest possible.
        vote: Put it to a members' vote, even if the board could decide it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    row = find_row(actor.client.call("registry_parameters")["value"], name)
    check_value(row, value)
    text = _("Change {name} from {old} to {value} {unit}")
    title = tr(text, name=name, old=row["value"], value=value, unit=row["unit"])
    session.terminal.note(title)
    decide(
        actor,
        (values.set_parameter.instruction(name, value, from_height),),
        title,
        vote=vote,
        dry_run=dry_run,
    )


@network_app.command
def upgrade(
    contract: str = "",
    number: int | None = None,
    /,
    *,
    package: str = "",
    fingerprint: str = "",
    from_height: int = 0,
    vote: bool = False,
    dry_run: bool = False,
) -> None:
    """Propose a new version of a contract, or all the upgrades that coop upgrades lists.

    Args:
        contract: Its name, or the number of a plugin's contract. Default: all that need no vote of their own.
        number: The version; 0 removes a plugin's contract. Default: the newest.
        package: For a plugin: its package, as coopd contract ls shows it.
        fingerprint: For a plugin: its fingerprint, as coopd contract ls shows it.
        from_height: First block that runs the version. Default: the earliest possible.
        vote: Put it to a members' vote, even if the board could decide it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    if contract:
        versions = {contract: _find_version(contract, number, package, fingerprint)}
    else:
        newer = [one for one in list_newer(actor.client.call) if not (one.is_decided or one.needs_own_vote)]
        versions = {
            one.contract.name: _find_version(one.contract.name, one.contract.version) for one in newer
        }
    if not versions:
        why = _("all contract upgrades in this software are already in effect or approved.")
        raise Failure(NOTHING_PROPOSED, why, _("see: coop upgrades"), "cli.nothing")
    calls = [upgrades.upgrade.instruction(*one, package, from_height) for one in versions.values()]
    title = tr("New rules for {subjects}", subjects=join_messages(versions))
    if adoptions := tuple(filter(adopts_limits, calls)):
        program = pin_program(adoptions, actor.words.contracts)
        session.terminal.note("\n".join(describe_program(program, actor.words)))
    decide(actor, tuple(calls), title, vote=vote, dry_run=dry_run)


@network_app.command(name="cancel-upgrade")
def cancel_upgrade(contract: str, /, *, vote: bool = False, dry_run: bool = False) -> None:
    """Propose to cancel an approved contract version before it takes effect.

    Args:
        contract: Its name or number.
        vote: Put it to a members' vote, even if the board could decide it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    call = upgrades.cancel_upgrade.instruction(_find_contract(contract))
    title = tr("Cancel the upgrade of {contract}", contract=contract)
    decide(open_actor(), (call,), title, vote=vote, dry_run=dry_run)


def _join(validators: list[dict[str, Any]]) -> Message:
    return join_messages(sorted({format_line(one["operator"]) for one in validators}))


def _read_operator(text: str) -> str | Address:
    """Return an operator's name as it is, or the account of the node that a key card or an address names."""
    if is_card_file(text):
        return address_of_key(load_card(Path(text), "operator").key)
    return session.home.find_address(text) if is_address(text) else text


def _find_contract(text: str) -> int:
    numbers = {one.name: int(one.id) for one in (*REGISTRY.contracts, *LATER_VERSIONS, *MODULES)}
    if text.isdecimal() and len(text) <= len(str(CONTRACT_NUMBER_MAX)) and int(text) <= CONTRACT_NUMBER_MAX:
        return int(text)
    if text not in numbers:
        why = _("there is no contract named {name}.", name=text[:70])
        raise _refuse(why, _("see: coop upgrades"))
    return numbers[text]


def _find_version(
    contract: str, version: int | None, package: str = "", fingerprint: str = ""
) -> tuple[int, int, Hash32]:
    """Return the number, version and fingerprint of a contract version.

    Raises:
        Failure: this software does not have it, and the options do not describe a plugin's.
    """
    number = _find_contract(contract)
    if version == RETIRED:
        return number, RETIRED, Hash32(bytes(32))
    if package and version is not None and re.fullmatch("(0x)?[0-9a-f]{64}", fingerprint):
        return number, version, Hash32(bytes.fromhex(fingerprint.removeprefix("0x")))
    known = [
        one for one in (*LATER_VERSIONS, *MODULES) if one.id == number and version in (None, one.version)
    ]
    if package or fingerprint or not known:
        raise _refuse(
            _("this software does not have that version of {name}.", name=contract),
            _(
                "see: coop upgrades. For a plugin, ask an operator for the line that coopd contract decide "
                "prints"
            ),
        )
    newest = max(known, key=lambda one: one.version)
    return number, newest.version, newest.compute_fingerprint()


def _refuse(why: Message, do: Message) -> Failure:
    return Failure(NOTHING_PROPOSED, why, do, "cli.usage", Exit.USAGE)
