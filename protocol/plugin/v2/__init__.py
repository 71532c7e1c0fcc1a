"""Version 2 of the interface for modules and plugins: all that one may import from the core.

`protocol/modules/campaigns/` is the example to copy. A module declares records and their tables
(`tables.py`), methods and queries (`declare.py`), and what people read of them (`words.py`); `module` makes
one contract of these. Its functions are given a `Ctx` (`writing.py`) or a `QueryCtx` (`reading.py`).
`node/devtools/testkit/kit.py` runs it on a chain in memory.
"""

from typing import Final

from protocol.contracts.members.records import BOARD, MemberKind, MemberStatus
from protocol.contracts.treasury.records import TREASURER, FundId
from protocol.money import SECONDS_PER_DAY, Rounding, add_months
from protocol.plugin.v2.declare import (
    CHAIN,
    MEMBERS,
    ONE_OFFICER,
    OWN,
    PUBLIC,
    RESOLUTION,
    TRUSTED,
    TWO_OFFICERS,
    VOTE,
    Cursor,
    Module,
    Object,
    method,
    module,
    query,
)
from protocol.plugin.v2.failing import fail, require
from protocol.plugin.v2.proving import EntryProof, FinalHeader, SignedHeader
from protocol.plugin.v2.reading import QueryCtx, Standing
from protocol.plugin.v2.tables import Lookup, Purse, Table, address_key
from protocol.plugin.v2.values import (
    PPM,
    WHOLE_BP,
    BasisPoints,
    Day,
    Days,
    JobId,
    Mandate,
    Money,
    Number,
    Rate,
    Seal,
    Secret,
    Title,
    split,
)
from protocol.plugin.v2.words import Movement, Words
from protocol.plugin.v2.writing import Ctx
from protocol.plugin.world import mul_div
from protocol.types import Address, ContractId
from protocol.vm.contract import Owner, Parameter, Role, Signed
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, text_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer, Text
from protocol.vm.records import AtMost, Inline, Record, replace
from protocol.vm.values import (
    After,
    AssetId,
    BlockHeight,
    Hash,
    HoldId,
    Page,
    Time,
    Uint8,
    Uint16,
    Uint32,
    Uint48,
    Uint63,
)

API_VERSION: Final = 2

__all__ = [
    # the contract
    "API_VERSION",
    "ContractId",
    "Module",
    "module",
    "Object",
    "Parameter",
    "Cursor",
    # records
    "Record",
    "replace",
    "Table",
    "Lookup",
    "Purse",
    "uint_key",
    "address_key",
    "data_key",
    "text_key",
    # methods and who may call them; queries and who may read them; events
    "method",
    "Owner",
    "Role",
    "Signed",
    "VOTE",
    "CHAIN",
    "BOARD",
    "ONE_OFFICER",
    "RESOLUTION",
    "TWO_OFFICERS",
    "TREASURER",
    "query",
    "PUBLIC",
    "MEMBERS",
    "OWN",
    "TRUSTED",
    "event",
    "EventRecord",
    # words
    "Words",
    "Movement",
    "ContractError",
    "Retry",
    # kinds, and annotations made of them
    "Money",
    "Number",
    "Integer",
    "Data",
    "Text",
    "Choice",
    "AtMost",
    "Inline",
    "Page",
    "After",
    "Address",
    "AssetId",
    "BasisPoints",
    "BlockHeight",
    "Day",
    "Days",
    "FundId",
    "Hash",
    "HoldId",
    "JobId",
    "Mandate",
    "Rate",
    "Seal",
    "Secret",
    "Time",
    "Title",
    "Uint8",
    "Uint16",
    "Uint32",
    "Uint48",
    "Uint63",
    # what functions are given, and may call
    "Ctx",
    "QueryCtx",
    "Standing",
    "SignedHeader",
    "FinalHeader",
    "EntryProof",
    "MemberKind",
    "MemberStatus",
    "fail",
    "require",
    "mul_div",
    "split",
    "add_months",
    "Rounding",
    "SECONDS_PER_DAY",
    "WHOLE_BP",
    "PPM",
]
