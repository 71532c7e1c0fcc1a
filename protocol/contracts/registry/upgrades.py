"""Upgrades of contracts: decided, gated on the software of validators, then in force.

*Rules*: 1. a block runs the versions that the state before it names. 2. the block before the first height of
a decided upgrade counts who of the present validators has that very version; two thirds of them, and a
quorum, put it in force from the next block on. 3. too few: it waits a day, five times, then it lapses. 4. a
version is never taken back; what was wrong is repaired by a newer one. 5. the contract of a plugin can be
taken out, as version 0: when it is decided, and again when it happens, it may have neither money nor jobs.
No node needs its software from then on. Its records stay, and a later version may take them up.

So a node that lacks a version knows it from the state after that block, before it would run it.

*Source*: docs/internals/ledger.md#versions.
"""

from typing import Annotated

from protocol.chain.validators import EpochRecord
from protocol.contracts.registry.authority import check_may_cancel, council_method, is_by_members
from protocol.contracts.registry.epochs import check_own_key
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import (
    ADOPTIONS,
    ID,
    INSTALLED,
    RUNNING,
    UPGRADES,
    Adoption,
    Fingerprint,
    Installed,
    InstalledEvent,
    Package,
    PendingUpgrade,
    Running,
    Upgrade,
    UpgradeCancelled,
    UpgradeDecided,
)
from protocol.contracts.registry.rules import RegistryRules
from protocol.contracts.registry.values import check_height
from protocol.contracts.versions import VERSIONS, ContractVersion, ContractVersions, VersionsInForce
from protocol.contracts.versions import get_versions as get_versions
from protocol.errors import Code, Reason
from protocol.params import (
    MODULE_IDS,
    PLUGIN_ID_MIN,
    UPGRADE_AHEAD_BLOCKS_MAX,
    UPGRADE_DELAY_BLOCKS,
    UPGRADE_RETRIES_MAX,
    UPGRADE_RETRY_SECONDS,
    UPGRADES_MAX,
    VALIDATORS_MAX,
)
from protocol.types import Address, Hash32, PublicKey
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import RETIRED, Contract, Owner, Registry
from protocol.vm.declare import method, query
from protocol.vm.records import AtMost, Inline, Record, replace
from protocol.vm.values import BlockHeight, Uint16
from protocol.vm.view import View


@council_method(7, gas=160, zh="把本社规则{contract}改为第{version}版")
def upgrade(
    ctx: Context,
    contract: Uint16,
    version: Annotated[Uint16, "higher than all that ran; 0: take the contract of a plugin out"],
    fingerprint: Fingerprint,
    package: Annotated[Package, "that brings it, such as coop-rosca 1.0; empty: this program"],
    first_height: Annotated[BlockHeight, "first block that runs it; 0: as soon as may be"],
) -> BlockHeight:
    """Schedule a contract's removal, or a version change for when enough validators have it."""
    if RegistryRules.of(ctx).protects_adoptions and contract >= PLUGIN_ID_MIN:
        if is_by_members(ctx):
            note_members(ctx.view, contract)
        elif ADOPTIONS.get(ctx.view, ADOPTIONS.key(contract)) is not None:
            fail(RegistryError.FOR_MEMBERS, "registry.decided_by_members")
    if RegistryRules.of(ctx).least_versions and _is_reached(ctx, contract, version, fingerprint):
        return ctx.environment.height
    return decide(ctx, contract, version, fingerprint, package, first_height)


def _is_reached(ctx: Context, contract: int, version: int, fingerprint: Hash32) -> bool:
    """Return whether a version or a later one runs. Other code under the same number is not that version."""
    last, running = RUNNING.get(ctx.view, RUNNING.key(contract)), ctx.registry.by_id.get(contract)
    runs = dict(get_versions(ctx.view)).get(contract, RETIRED if running is None else running.version)
    if version == RETIRED:
        return runs == RETIRED and last is not None
    return runs > version or (runs == version and (last is None or last.fingerprint == fingerprint))


def _merge_pending(
    ctx: Context, contract: int, pending: PendingUpgrade, version: int, fingerprint: Hash32
) -> bool:
    """Return whether the upgrade that waits already does what is asked. Otherwise a vote takes its place.

    The board's never stands in for a vote, since the board could cancel it or may have set a distant height.
    """
    row, is_vote = pending.upgrade, is_by_members(ctx)
    is_same = (row.version, row.fingerprint) == (version, fingerprint)
    if (is_same or RETIRED < version < row.version) and (pending.by_members or not is_vote):
        return True
    if not is_vote:
        fail(RegistryError.UPGRADE_PENDING, "registry.one_upgrade_a_contract", None, row.version)
    if not is_same:  # What validators have declared for the same code stays valid.
        _clear(ctx.view, contract)
        ctx.emit(UpgradeCancelled(contract, row.version))
    return False


def note_members(view: View, contract: int, calling_type: int | None = None) -> None:
    """Write that members decide about a module or plugin, and which type of proposals may call it."""
    row = ADOPTIONS.get(view, ADOPTIONS.key(contract)) or Adoption()
    ADOPTIONS.put(
        view, ADOPTIONS.key(contract), row if calling_type is None else replace(row, type=calling_type)
    )


def decide(
    ctx: Context, contract: int, version: int, fingerprint: Hash32, package: str, first_height: int
) -> int:
    """Write an upgrade that waits; returns its first height."""
    view, running = ctx.view, ctx.registry.by_id.get(contract)
    if version == RETIRED:
        _check_retirement(ctx, contract, running)
    else:
        _check_newer(view, contract, running, version, fingerprint)
    pending = UPGRADES.get(view, UPGRADES.key(contract))
    if pending is not None and not RegistryRules.of(ctx).least_versions:
        fail(RegistryError.UPGRADE_PENDING, "registry.one_upgrade_a_contract", None, pending.upgrade.version)
    if pending is not None and _merge_pending(ctx, contract, pending, version, fingerprint):
        return pending.upgrade.first_height
    count = len({number for number, _ in get_versions(view)} | {_of(key) for key, _ in UPGRADES.scan(view)})
    if count >= UPGRADES_MAX:
        fail(Code.LIMIT, "registry.upgrades", UPGRADES_MAX, count + 1)
    check_height(ctx, first_height, UPGRADE_DELAY_BLOCKS, UPGRADE_AHEAD_BLOCKS_MAX)
    first = first_height or ctx.environment.height + UPGRADE_DELAY_BLOCKS
    decided_by = Hash32(ctx.environment.program_id)
    row = Upgrade(version, fingerprint, first, not_before=0, tries=0, decided_by=decided_by, package=package)
    UPGRADES.put(view, UPGRADES.key(contract), PendingUpgrade(row, is_by_members(ctx)))
    ctx.emit(UpgradeDecided(contract, version, first_height=first))
    return first


def _check_newer(
    view: View, contract: int, running: Contract | None, version: int, fingerprint: Hash32
) -> None:
    """Check that a version follows all that ran: after a retirement the last one may come back as it was."""
    if running is not None and version <= running.version:
        fail(RegistryError.SAME_VERSION, "registry.version", running.version, version)
    last = RUNNING.get(view, RUNNING.key(contract))
    if last is not None and (
        version < last.version or (version == last.version and fingerprint != last.fingerprint)
    ):
        fail(RegistryError.SAME_VERSION, "registry.version", last.version, version)


def _check_retirement(ctx: Context, number: int, running: Contract | None) -> None:
    if number < PLUGIN_ID_MIN or running is None or running.version == RETIRED:
        fail(RegistryError.NOT_A_PLUGIN, "registry.plugin", PLUGIN_ID_MIN, number)
    holding = _find_holding(ctx.view, ctx.registry, running)
    if holding is not None:
        fail(RegistryError.STILL_HOLDS, holding.rule, holding.limit, holding.actual)


def _find_holding(view: View, registry: Registry, running: Contract) -> Reason | None:
    find = registry.find_holding
    return (None if find is None else find(view, running)) or running.find_unsettled(view)


@council_method(8, gas=40, zh="取消本社规则{contract}的改版")
def cancel_upgrade(ctx: Context, contract: Uint16) -> bool:
    """Cancel a scheduled upgrade that has not yet taken effect."""
    row = UPGRADES.need(
        ctx.view, UPGRADES.key(contract), RegistryError.NO_UPGRADE, "registry.upgrade", contract
    )
    check_may_cancel(ctx, decided_by_members=row.by_members)
    _clear(ctx.view, contract)
    ctx.emit(UpgradeCancelled(contract, row.upgrade.version))
    return True


@method(ID, 9, Owner("node"), gas=100, zh="声明已安装{contract}第{version}版")
def installed(
    ctx: Context,
    node: Annotated[Address, "of the node key"],
    node_key: PublicKey,
    contract: Uint16,
    version: Uint16,
    fingerprint: Annotated[Hash32, "of the schema that the node has"],
) -> bool:
    """Declare, as a validator, that the scheduled version of a contract is installed."""
    check_own_key(ctx.view, node, node_key)
    record = ctx.environment.epoch
    validators = () if record is None else record.validators
    consensus_key = next((one.consensus_key for one in validators if one.node_key == node_key), None)
    if consensus_key is None:
        fail(RegistryError.NO_VALIDATOR, "registry.validator", None, node_key)
    pending = UPGRADES.get(ctx.view, UPGRADES.key(contract))
    row = None if pending is None else pending.upgrade
    if row is None or row.version == RETIRED or (row.version, row.fingerprint) != (version, fingerprint):
        fail(RegistryError.NO_UPGRADE, "registry.upgrade", None if row is None else row.version, version)
    INSTALLED.put(ctx.view, INSTALLED.key(contract, version, consensus_key), Installed(fingerprint))
    ctx.emit(InstalledEvent(consensus_key, contract, version))
    # What `adopt` has decided waits for no height; nothing else waits for a time before its first try.
    is_module = RegistryRules.of(ctx).prompt_modules and contract in MODULE_IDS and not row.package
    is_adopted = row.not_before > 0 and (is_module or not row.tries)
    if is_adopted and record is not None and _may_begin(ctx.view, contract, row, record, ctx.registry):
        begin(ctx.view, contract, row, ctx.environment.time)
    return True


def _clear(view: View, contract: int) -> None:
    UPGRADES.delete(view, UPGRADES.key(contract))
    for key, _ in list(INSTALLED.scan(view, contract)):
        INSTALLED.delete(view, key)


def _of(key: bytes) -> int:
    (contract,) = UPGRADES.parts(key)
    assert type(contract) is int
    return contract


# --- kernel


def get_running(view: View, contract: int) -> Running:
    """Return the running version of a contract that was upgraded or added."""
    row = RUNNING.peek(view, RUNNING.key(contract))
    assert row is not None, "what is in force was decided"
    return row


def put_in_force(view: View, contract: int, version: int, fingerprint: Hash32, package: str = "") -> None:
    """Let a version of a contract run from now on."""
    versions = dict(get_versions(view)) | {contract: version}
    VERSIONS.put(view, VERSIONS.prefix, VersionsInForce(tuple(sorted(versions.items()))))
    if version != RETIRED:
        RUNNING.put(view, RUNNING.key(contract), Running(version, fingerprint, package))


def begin(view: View, contract: int, row: Upgrade, time: int) -> None:
    """Let a decided version run from the next block on."""
    put_in_force(view, contract, row.version, row.fingerprint, row.package)
    _clear(view, contract)
    adoption = ADOPTIONS.peek(view, ADOPTIONS.key(contract))
    if adoption is not None:
        ADOPTIONS.put(view, ADOPTIONS.key(contract), replace(adoption, since=time))


def settle_upgrades(view: View, height: int, time: int, record: EpochRecord, registry: Registry) -> None:
    """Put upgrades whose height is next in force, if enough validators have them."""
    for key, pending in list(UPGRADES.scan(view)):
        row = pending.upgrade
        if height + 1 < row.first_height or time < row.not_before:
            continue
        contract = _of(key)
        if _may_begin(view, contract, row, record, registry):
            begin(view, contract, row, time)
        elif row.tries == UPGRADE_RETRIES_MAX:
            _clear(view, contract)
        else:
            later = replace(row, not_before=time + UPGRADE_RETRY_SECONDS, tries=row.tries + 1)
            UPGRADES.put(view, key, replace(pending, upgrade=later))


def _may_begin(view: View, contract: int, row: Upgrade, record: EpochRecord, registry: Registry) -> bool:
    if row.version == RETIRED:
        running = registry.by_id.get(contract)
        return running is None or _find_holding(view, registry, running) is None
    have = _count_installed(view, contract, row, record)
    return have >= record.quorum and 3 * have >= 2 * len(record.validators)


def _count_installed(view: View, contract: int, row: Upgrade, record: EpochRecord) -> int:
    keys = [INSTALLED.key(contract, row.version, validator.consensus_key) for validator in record.validators]
    return len([key for key in keys if INSTALLED.peek(view, key) is not None])


# --- queries


class UpgradeAnswer(Record):
    """A decided upgrade with the validators that have it."""

    contract: Uint16
    upgrade: Inline[Upgrade]
    installed: Annotated[tuple[PublicKey, ...], AtMost(VALIDATORS_MAX), "consensus keys of who has it"]


@query(ID)
def query_versions(ctx: QueryContext) -> ContractVersions:
    """List the contracts whose version has changed since genesis."""
    return tuple([ContractVersion(contract, version) for contract, version in get_versions(ctx.view)])


@query(ID)
def query_upgrades(ctx: QueryContext) -> Annotated[tuple[UpgradeAnswer, ...], AtMost(UPGRADES_MAX)]:
    """List the scheduled upgrades that have not yet taken effect."""
    found = []
    for key, row in UPGRADES.scan(ctx.view):
        contract = _of(key)
        have = [INSTALLED.parts(one) for one, _ in INSTALLED.scan(ctx.view, contract, row.upgrade.version)]
        keys = tuple([consensus_key for _, _, consensus_key in have])
        found.append(UpgradeAnswer(contract, row.upgrade, installed=keys))
    return tuple(found)
