"""Records, tables and events of the registry."""

from typing import Annotated, Final, TypeAlias

from protocol.chain.validators import OPERATOR_BYTES_MAX, EngineKind
from protocol.params import PACKAGE_BYTES_MAX, UPGRADE_RETRIES_MAX, VALIDATORS_MAX
from protocol.types import ContractId, Hash32, PublicKey
from protocol.vm.contract import GOV, Role
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer, Text
from protocol.vm.records import Inline, Record
from protocol.vm.tables import Table
from protocol.vm.values import BlockHeight, Time, Uint8, Uint16, Uint63

ID: Final = ContractId(4)
COUNCIL: Final = "council"

DECIDERS: Final = (GOV, Role(COUNCIL))
"""Members by a vote, or the board, inside what a method allows: parameters, and the terms of products."""


class Engines(Choice):
    """Consensus engines, as bits."""

    RAFT: Final = EngineKind.RAFT.value
    BFT: Final = EngineKind.BFT.value
    BOTH: Final = RAFT | BFT

    @classmethod
    def words(cls) -> dict[int, str]:
        """Return the word of each number; names keep their capitals."""
        return {cls.RAFT: "Raft", cls.BFT: "BFT", cls.BOTH: "both"}


ENGINE: Final = Integer("engine", Engines.RAFT, Engines.BFT)

EngineId: TypeAlias = Annotated[int, ENGINE, Engines]
EngineSet: TypeAlias = Annotated[int, Integer("engines", Engines.RAFT, Engines.BOTH), Engines]
Operator: TypeAlias = Annotated[str, Text("operator", OPERATOR_BYTES_MAX)]
Software: TypeAlias = Annotated[str, Text("software", 64)]
Package: TypeAlias = Annotated[str, Text("package", PACKAGE_BYTES_MAX)]
SealHeight: TypeAlias = Annotated[
    BlockHeight, "the epoch ends with this block, or the first one after it that is in time"
]
SealTime: TypeAlias = Annotated[Time, "earliest time of that block; 0: any"]
DecidedBy: TypeAlias = Annotated[Hash32, "id of the program that decided"]
ByMembers: TypeAlias = Annotated[bool, "by a vote, so it takes a vote to cancel it"]
Fingerprint: TypeAlias = Annotated[Hash32, "of the schema of that version, and of the source of a plugin"]
CallingType: TypeAlias = Annotated[Uint8, "of the proposals that may call it; 0: none"]


class Ready(Record):
    """Validators that could take part in a next epoch."""

    operator: Operator
    node_key: PublicKey
    software: Software
    engines: EngineSet
    synced_height: Annotated[BlockHeight, "to which it had the chain"]


class EpochChange(Record):
    """The engine of the next epoch, and when it begins."""

    engine: EngineId
    seal_height: SealHeight
    not_before: SealTime
    decided_by: DecidedBy


class PendingChange(Record):
    """The change of epoch that is decided; no record: none is."""

    change: Inline[EpochChange]
    by_members: ByMembers


class NextValidator(Record):
    """Validators of the change that is decided."""

    operator: Operator
    node_key: PublicKey


class Pause(Record):
    """Methods that are paused, or were."""

    until: Annotated[Time, "when it ends, or ended"]


class Upgrade(Record):
    """A version of a contract, and from when it may run."""

    version: Annotated[Uint16, "0: the contract is taken out"]
    fingerprint: Fingerprint
    first_height: Annotated[BlockHeight, "first block that runs it, when enough validators have it"]
    not_before: Annotated[Time, "it waits until a block has this time"]
    tries: Annotated[
        int,
        Integer("tries", 0, UPGRADE_RETRIES_MAX),
        "how often too few validators had it, or the contract still held something",
    ]
    decided_by: DecidedBy
    package: Annotated[Package, "that brings it; empty: this program"]


class PendingUpgrade(Record):
    """Versions that are decided and do not run yet."""

    upgrade: Inline[Upgrade]
    by_members: ByMembers


class Installed(Record):
    """Which versions validators say that they have."""

    fingerprint: Hash32


class Running(Record):
    """The newest version of each contract that was upgraded or added; it stays when that is taken out."""

    version: Uint16
    fingerprint: Hash32
    package: Package


class TakenOver(Record):
    """Methods of this contract that the council has no part in any more."""


class Adoption(Record):
    """Modules and plugins that members have decided: their versions and their end are for members alone."""

    type: CallingType = 0
    since: Annotated[Time, "when its version came into force, or it was taken out; 0: not yet"] = 0


READY: Final = Table(ID, 1, "ready", (data_key("consensus_key", 33),), Ready)
PENDING: Final = Table(ID, 2, "pending", (), PendingChange)
NEXT: Final = Table(ID, 3, "next_validator", (data_key("consensus_key", 33),), NextValidator)
PAUSES: Final = Table(ID, 4, "pause", (uint_key("contract", 16), uint_key("method", 16)), Pause)
UPGRADES: Final = Table(ID, 8, "upgrade", (uint_key("contract", 16),), PendingUpgrade)
INSTALLED: Final = Table(
    ID,
    9,
    "installed",
    (uint_key("contract", 16), uint_key("version", 16), data_key("consensus_key", 33)),
    Installed,
)

RUNNING: Final = Table(ID, 10, "running", (uint_key("contract", 16),), Running)
TAKEN_OVER: Final = Table(ID, 11, "taken_over", (uint_key("method", 16),), TakenOver)
ADOPTIONS: Final = Table(ID, 17, "adoption", (uint_key("contract", 16),), Adoption)


@event(ID, 1, zh="运营方{operator}已就绪")
class ReadyEvent(EventRecord):
    """A validator could take part in a next epoch."""

    consensus_key: PublicKey
    operator: Operator


@event(ID, 2, zh="已决定换届：{validators}家运营方按{engine}方式记账，最早在区块{seal_height}交接")
class EpochDecided(EventRecord):
    """The epoch that runs ends with a block that is known."""

    engine: EngineId
    validators: Annotated[int, Integer("count", 1, VALIDATORS_MAX)]
    seal_height: SealHeight
    not_before: SealTime


@event(ID, 3, zh="已取消区块{seal_height}的换届")
class EpochCancelled(EventRecord):
    """A decided change will not happen."""

    seal_height: SealHeight


@event(ID, 4, zh="已暂停{contract}.{method}，直到{until}")
class Paused(EventRecord):
    """A method cannot be called until a time."""

    contract: Uint16
    method: Uint16
    until: Time


@event(ID, 5, zh="已恢复{contract}.{method}")
class Resumed(EventRecord):
    """A pause has ended early."""

    contract: Uint16
    method: Uint16


@event(ID, 6, zh="已决定自区块{from_height}起，{parameter}号参数改为{value}")
class ParameterDecided(EventRecord):
    """A parameter has another value from a block on."""

    parameter: Uint16
    value: Uint63
    from_height: BlockHeight


@event(ID, 7, zh="已决定{contract}改用第{version}版，最早自区块{first_height}起")
class UpgradeDecided(EventRecord):
    """A contract is to run another version."""

    contract: Uint16
    version: Uint16
    first_height: BlockHeight


@event(ID, 8, zh="已取消{contract}改用第{version}版的决定")
class UpgradeCancelled(EventRecord):
    """A decided upgrade will not happen."""

    contract: Uint16
    version: Uint16


@event(ID, 9, zh="运营方{consensus_key}已安装{contract}第{version}版")
class InstalledEvent(EventRecord):
    """A validator has a version of a contract."""

    consensus_key: PublicKey
    contract: Uint16
    version: Uint16


@event(ID, 10, zh="{method}号事项已交给社员表决")
class TakenOverEvent(EventRecord):
    """From now on members alone decide what a method does."""

    method: Uint16


@event(ID, 17, zh="社员已决定模块{contract}使用第{version}版（0 为停用）")
class Adopted(EventRecord):
    """Members have decided a version of a module; version 0 switches it off."""

    contract: Uint16
    version: Uint16
    type: CallingType
