"""The contract multisig: its tables, methods, queries, events and errors."""

from dataclasses import replace
from typing import Final

from protocol.contracts.multisig import methods, queries
from protocol.contracts.multisig.errors import LimitError, MultisigError
from protocol.contracts.multisig.records import (
    COUNTER,
    ID,
    PENDINGS,
    PROGRAMS,
    RULES,
    SETTINGS,
    UNDER_RULE,
    USED,
)
from protocol.vm.contract import Contract
from protocol.vm.events import event_types

CONTRACT: Final = Contract(
    ID,
    "multisig",
    layer=2,
    version=1,
    doc="Programs that wait for the signers of an account.",
    tables=(PENDINGS, PROGRAMS, SETTINGS, COUNTER, RULES, UNDER_RULE),
    methods=(
        methods.propose,
        methods.approve,
        methods.revoke,
        methods.cancel,
        methods.execute,
        methods.configure,
        methods.reveal,
        methods.set_rule,
    ),
    queries=(
        queries.query_pending,
        queries.query_program,
        queries.query_open,
        queries.query_settings,
        queries.query_rules,
    ),
    events=event_types(
        methods.Proposed, methods.Approved, methods.Revoked, methods.Closed, methods.RunFailed, methods.Met
    ),
    errors=MultisigError.types(),
)

VERSION_2: Final = replace(
    CONTRACT,
    version=2,
    oldest_pin=1,
    tables=(*CONTRACT.tables, USED),
    errors=(*CONTRACT.errors, *LimitError.types()),
)
