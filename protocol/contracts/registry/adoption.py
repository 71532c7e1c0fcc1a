"""Modules (version 2): one vote switches a module that ships with the product on, to another version, or off.

*Rules*: 1. a module comes into force with the block after the one in which enough validators have said that
they have it; else it waits and lapses as any upgrade. 2. it is off at once, unless it has money, jobs or
anything unsettled. 3. the vote names the type of proposals that may call it. 4. from then on the council
decides nothing about its versions. 5. what a package has brought is no module, whatever its number.

*Source*: docs/internals/decisions.md#modules.
"""

from typing import Annotated

from protocol.contracts.registry import upgrades
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import (
    ADOPTIONS,
    ID,
    RUNNING,
    UPGRADES,
    Adopted,
    Adoption,
    CallingType,
    Fingerprint,
)
from protocol.params import MODULE_IDS, UPGRADE_RETRY_SECONDS
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import GOV, RETIRED
from protocol.vm.declare import method, query
from protocol.vm.records import Inline, Record, replace
from protocol.vm.values import Page, Uint16


@method(ID, 17, GOV, gas=200, zh="把模块{contract}改为第{version}版（0 为停用），由{type}类表决调用")
def adopt(
    ctx: Context,
    contract: Uint16,
    version: Annotated[Uint16, "0: off; the one that runs: only the type changes"],
    fingerprint: Fingerprint,
    type_: CallingType,
) -> bool:
    """Enable a module, change its version or disable it; returns whether this takes effect at once."""
    view, time = ctx.view, ctx.environment.time
    last, key = RUNNING.get(view, RUNNING.key(contract)), UPGRADES.key(contract)
    if contract not in MODULE_IDS or (last is not None and last.package):
        fail(RegistryError.NOT_A_MODULE, "registry.module", None, contract)
    runs = dict(upgrades.get_versions(view)).get(contract, RETIRED)
    is_same = last is not None and runs != RETIRED and (version, fingerprint) == (runs, last.fingerprint)
    if not is_same:
        upgrades.decide(ctx, contract, version, fingerprint, package="", first_height=0)
    upgrades.note_members(view, contract, type_)
    ctx.emit(Adopted(contract, version, type_))
    pending = UPGRADES.get(view, key)
    if is_same or pending is None:
        return True
    if version == RETIRED or ctx.environment.height == 0:
        upgrades.begin(view, contract, pending.upgrade, time)
        return True
    # Validators have a day for their word before the first try is counted.
    waiting = replace(pending.upgrade, not_before=time + UPGRADE_RETRY_SECONDS)
    UPGRADES.put(view, key, replace(pending, upgrade=waiting))
    return False


class AdoptionAnswer(Record):
    """A module or plugin that members have decided."""

    contract: Uint16
    version: Annotated[Uint16, "that runs; 0: it is off, or not on yet"]
    record: Inline[Adoption]


@query(ID)
def query_modules(ctx: QueryContext) -> Page[AdoptionAnswer]:
    """List the modules and plugins that members have adopted, including those since turned off."""
    versions, rows = dict(upgrades.get_versions(ctx.view)), ADOPTIONS.page_rows(ctx.view)
    return tuple([AdoptionAnswer(number, versions.get(number, RETIRED), row) for (number,), row in rows])
