"""The contract versions in force.

The table belongs to `registry`. It is declared here so that the contracts beside it can read it too.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.parameters import REGISTRY_ID
from protocol.params import UPGRADES_MAX
from protocol.vm.contract import Versions
from protocol.vm.records import AtMost, Record, shape_of
from protocol.vm.tables import Table
from protocol.vm.values import Uint16
from protocol.vm.view import View


class ContractVersion(Record):
    """The version that a contract runs."""

    contract: Uint16
    version: Uint16


ContractVersions: TypeAlias = Annotated[tuple[ContractVersion, ...], AtMost(UPGRADES_MAX)]


class VersionsInForce(Record):
    """Contracts that run another version than the chain began with, from the next block on."""

    # Plain pairs, as `Registry.at` takes them for every block and admission.
    versions: Annotated[Versions, shape_of(ContractVersions).kind, "ascending by contract"]


VERSIONS: Final = Table(REGISTRY_ID, 7, "versions", (), VersionsInForce)


def get_versions(view: View) -> Versions:
    """Return the versions that the next block runs, besides the first ones of builtins."""
    row = VERSIONS.peek(view, VERSIONS.prefix)
    return () if row is None else row.versions
