"""Keep a decision on contract versions from voiding a proposal that is before the members.

A proposal is one atomic program without branches. Before version 3 of `registry`, `registry.upgrade` fails if
its version already runs, so adopting one of a proposal's versions in another way makes all of them fail. On
those chains it is refused before anybody signs: in the gateway's simulation, which `coop` and the web pages
ask for, and in `coopd contract decide`.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.common.rpc_errors import RpcFailure
from protocol import codec
from protocol.builtins import REGISTRY
from protocol.codec import Value
from protocol.contracts.controls import records as controls
from protocol.contracts.controls import requests
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.multisig.records import PROGRAMS as PENDING_PROGRAMS
from protocol.contracts.registry.rules import RegistryRules
from protocol.contracts.registry.upgrades import get_versions, upgrade
from protocol.contracts.stored import PROGRAM, load_program
from protocol.contracts.voting import records as voting
from protocol.errors import Rejected
from protocol.params import PROGRAM_STORED_BYTES_MAX
from protocol.vm.contract import RETIRED, Registry
from protocol.vm.program import NO_ACTOR, Call, parse_template
from protocol.vm.view import View

_EXPANDED_CALLS: Final = 1_024
"""Bounds the work of one check, since stored programs can approve each other in a circle."""
_STORED: Final = {
    ("controls", requests.approve.name): ("request", controls.PROGRAMS),
    ("controls", requests.execute.name): ("request", controls.PROGRAMS),
    ("multisig", multisig.approve.name): ("pending", PENDING_PROGRAMS),
    ("multisig", multisig.execute.name): ("pending", PENDING_PROGRAMS),
}
"""The methods that can run a stored program, each with the argument that numbers it and with its table."""


class Upgrade(NamedTuple):
    """A call of `registry.upgrade`."""

    contract: int
    version: int
    first_height: int

    def obstructs(self, other: "Upgrade") -> bool:
        """Return whether another would fail after this one. A contract has one pending upgrade at a time."""
        return self.contract == other.contract and (self.version >= other.version or self.first_height > 0)

    def is_in_force(self, registry: Registry) -> bool:
        """Return whether this version or a later one runs, so that the call can only fail."""
        running = registry.by_id.get(self.contract)
        version = RETIRED if running is None else running.version
        return version == RETIRED if self.version == RETIRED else version >= self.version


def check_no_conflict(view: View, program: Value, now: int) -> None:
    """Check the upgrades that a program decides, files, approves or proposes.

    Raises:
        RpcFailure: tx.voids_proposal, tx.upgrade_approved.
    """
    registry = REGISTRY.at(get_versions(view)) or REGISTRY
    if RegistryRules.of(registry).least_versions:
        return
    calls = _parse_calls(registry, program)
    if not (wanted := list(filter(None, map(_read_upgrade, _expand(view, registry, calls))))):
        return
    for number, proposed in _walk_proposals(view, registry, now):
        if name := _name_obstructed(wanted, proposed):
            raise RpcFailure("tx.voids_proposal", proposal=number, contract=name)
    if any(call.contract.id == voting.ID for call in calls):
        for number, approved in _walk_approved(view, registry):
            if name := _name_obstructed(approved, wanted):
                raise RpcFailure("tx.upgrade_approved", request=number, contract=name)


def walk_calls(view: View, program: Value) -> Iterator[Call]:
    """Yield the calls that a program makes, files, approves or proposes."""
    registry = REGISTRY.at(get_versions(view)) or REGISTRY
    return _expand(view, registry, _parse_calls(registry, program))


def read_upgrades(registry: Registry, stored: bytes) -> list[Upgrade | None]:
    """Return the upgrade that each call of a stored program makes, or None for another call."""
    return [_read_upgrade(call) for call in _parse_calls(registry, stored)]


def _parse_calls(registry: Registry, program: Value) -> list[Call]:
    """Return the calls of a program or of its bytes. One that the chain would not run has none."""
    try:
        value = codec.decode(program, PROGRAM_STORED_BYTES_MAX) if isinstance(program, bytes) else program
        steps = parse_template(value, registry, actors=NO_ACTOR, must_pin=False).program
    except Rejected:
        return []
    return [step for step in steps if isinstance(step, Call)]


def _read_upgrade(call: Call) -> Upgrade | None:
    match call.contract.name, call.method.name, call.arguments:
        case "registry", upgrade.name, (int(contract), int(version), _, _, int(first_height)):
            return Upgrade(contract, version, first_height)
    return None


def _expand(view: View, registry: Registry, calls: list[Call]) -> Iterator[Call]:
    """Yield calls, followed by those of the programs that they store or approve."""
    queue = list(calls)
    for call in queue:
        yield call
        if len(queue) > _EXPANDED_CALLS:
            continue
        stored = _STORED.get((call.contract.name, call.method.name))
        for field, value in zip(call.method.arguments, call.arguments, strict=True):
            if isinstance(value, bytes) and field.kind.name.startswith(PROGRAM.name):
                queue += _parse_calls(registry, value)
            elif isinstance(value, int) and stored and field.name == stored[0]:
                queue += _parse_calls(registry, load_program(view, stored[1], value))


def _walk_proposals(view: View, registry: Registry, now: int) -> Iterator[tuple[int, list[Upgrade]]]:
    """Yield the proposals that can still take effect. One that is already void must not block its repair."""
    for state in (voting.ProposalState.PASSED, voting.ProposalState.OPEN, voting.ProposalState.DRAFT):
        for __, number in voting.PROPOSALS.scan_index(view, voting.BY_STATE, state):
            if state == voting.ProposalState.PASSED and voting.get_proposal(view, number).expires < now:
                continue
            found = list(filter(None, read_upgrades(registry, load_program(view, voting.PROGRAMS, number))))
            if not any(one.is_in_force(registry) for one in found):
                yield number, found


def _walk_approved(view: View, registry: Registry) -> Iterator[tuple[int, list[Upgrade]]]:
    """Yield the requests in their waiting period, which run without another signature."""
    for key, request in controls.REQUESTS.scan(view):
        if request.ready_at:
            (number,) = controls.REQUESTS.parts(key)
            stored = load_program(view, controls.PROGRAMS, number)
            yield number, list(filter(None, read_upgrades(registry, stored)))


def _name_obstructed(earlier: list[Upgrade], later: list[Upgrade]) -> str:
    for one in later:
        if any(other.obstructs(one) for other in earlier):
            contract = REGISTRY.find(one.contract, one.version)
            return str(one.contract) if contract is None else contract.name
    return ""
