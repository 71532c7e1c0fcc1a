"""The contract registry: its tables, methods, queries, events, errors and parameters."""

from dataclasses import replace
from typing import Final

from protocol.contracts.parameters import NEXT_VALUES, PARAMETERS, VALUES
from protocol.contracts.registry import (
    adoption,
    authority,
    conduct,
    epochs,
    pauses,
    records,
    upgrades,
    values,
)
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import (
    ID,
    INSTALLED,
    NEXT,
    PAUSES,
    PENDING,
    READY,
    RUNNING,
    TAKEN_OVER,
    UPGRADES,
)
from protocol.contracts.versions import VERSIONS
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CANCELLED_BY: Final = {
    epochs.propose.id: epochs.cancel.id,
    upgrades.upgrade.id: upgrades.cancel_upgrade.id,
    epochs.return_to_raft.id: epochs.cancel_return.id,
}
"""The methods that decide something which can be cancelled, and those that cancel it."""
RETURN_METHODS: Final = (epochs.return_to_raft.id, epochs.cancel_return.id)
"""The methods that decide and cancel the return to Raft."""

CONTRACT: Final = Contract(
    ID,
    "registry",
    layer=0,
    version=1,
    doc="Who may validate next, the change of epoch, convictions, parameters, versions, and paused methods.",
    tables=(
        READY,
        PENDING,
        NEXT,
        PAUSES,
        VALUES,
        NEXT_VALUES,
        VERSIONS,
        UPGRADES,
        INSTALLED,
        RUNNING,
        conduct.CONVICTIONS,
        TAKEN_OVER,
    ),
    methods=(
        epochs.ready,
        epochs.propose,
        epochs.cancel,
        pauses.pause,
        pauses.resume,
        values.set_parameter,
        upgrades.upgrade,
        upgrades.cancel_upgrade,
        upgrades.installed,
        epochs.return_to_raft,
        epochs.cancel_return,
        authority.take_over,
        conduct.lift,
    ),
    queries=(
        epochs.query_pending,
        epochs.query_ready,
        pauses.query_paused,
        values.query_parameters,
        authority.query_taken_over,
        upgrades.query_versions,
        upgrades.query_upgrades,
        conduct.query_convictions,
    ),
    events=event_types(
        records.ReadyEvent,
        records.EpochDecided,
        records.EpochCancelled,
        records.Paused,
        records.Resumed,
        records.ParameterDecided,
        records.UpgradeDecided,
        records.UpgradeCancelled,
        records.InstalledEvent,
        records.TakenOverEvent,
        conduct.SuspensionLifted,
    ),
    errors=RegistryError.types(without=(RegistryError.NOT_A_MODULE,)),
    parameters=PARAMETERS,
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, records.ADOPTIONS),
    methods=(*CONTRACT.methods, adoption.adopt),
    queries=(*CONTRACT.queries, adoption.query_modules),
    events=(*CONTRACT.events, records.Adopted.TYPE),
    errors=RegistryError.types(),
)

VERSION_3: Final = replace(VERSION_2, version=3)
