"""The registry of the builtin contracts. To add one, write its module and add its line here.

A contract calls lower layers only (docs/internals/ledger.md#d17).
"""

from typing import Final

from protocol.contracts import auth, documents, grants, job_recovery, opening, privacy, recovery, sched
from protocol.contracts.assets import contract as assets
from protocol.contracts.assets.rules import AssetsRules
from protocol.contracts.audit import contract as audit
from protocol.contracts.auth_rules import AuthRules
from protocol.contracts.bank import contract as bank
from protocol.contracts.bank.rules import BankRules
from protocol.contracts.charges import contract as charges
from protocol.contracts.controls import contract as controls
from protocol.contracts.controls_rules import ControlsRules
from protocol.contracts.credit import contract as credit
from protocol.contracts.directory import contract as directory
from protocol.contracts.ledger import contract as ledger
from protocol.contracts.lending import contract as lending
from protocol.contracts.lending.rules import LendingRules
from protocol.contracts.members import contract as members
from protocol.contracts.members.rules import MembersRules
from protocol.contracts.multisig import contract as multisig
from protocol.contracts.multisig.rules import MultisigRules
from protocol.contracts.opening_rules import OpeningRules
from protocol.contracts.recovery_rules import RecoveryRules
from protocol.contracts.registry import contract as registry
from protocol.contracts.registry.pauses import paused_until
from protocol.contracts.registry.rules import RegistryRules
from protocol.contracts.retirement import find_holding
from protocol.contracts.rule_sets import RuleSet
from protocol.contracts.savings import contract as savings
from protocol.contracts.savings.rules import SavingsRules
from protocol.contracts.sched_rules import SchedRules
from protocol.contracts.security import contract as security
from protocol.contracts.security.rules import SecurityRules
from protocol.contracts.settlement import contract as settlement
from protocol.contracts.shares import contract as shares
from protocol.contracts.shares.rules import SharesRules
from protocol.contracts.surplus import contract as surplus
from protocol.contracts.surplus.rules import SurplusRules
from protocol.contracts.teller import contract as teller
from protocol.contracts.teller.rules import TellerRules
from protocol.contracts.treasury import contract as treasury
from protocol.contracts.treasury.rules import TreasuryRules
from protocol.contracts.voting import contract as voting
from protocol.contracts.voting.rules import VotingRules
from protocol.modules import MODULES
from protocol.vm.contract import Contract, Registry, Versions

BUILTINS: Final[tuple[Contract, ...]] = (
    ledger.CONTRACT,
    auth.CONTRACT,
    sched.CONTRACT,
    registry.CONTRACT,
    grants.CONTRACT,
    assets.CONTRACT,
    members.CONTRACT,
    multisig.CONTRACT,
    recovery.CONTRACT,
    shares.CONTRACT,
    treasury.CONTRACT,
    voting.CONTRACT,
    savings.CONTRACT,
    security.CONTRACT,
    credit.CONTRACT,
    lending.CONTRACT,
    documents.CONTRACT,
)

LATER_VERSIONS: Final[tuple[Contract, ...]] = (
    auth.VERSION_2,
    voting.VERSION_2,
    shares.VERSION_2,
    savings.VERSION_2,
    lending.VERSION_2,
    security.VERSION_2,
    assets.VERSION_2,
    members.VERSION_2,
    treasury.VERSION_2,
    registry.VERSION_2,
    opening.CONTRACT,
    audit.CONTRACT,
    surplus.CONTRACT,
    controls.CONTRACT,
    privacy.CONTRACT,
    auth.VERSION_3,
    multisig.VERSION_2,
    opening.VERSION_2,
    voting.VERSION_3,
    lending.VERSION_3,
    security.VERSION_3,
    members.VERSION_3,
    surplus.VERSION_2,
    job_recovery.VERSION_2,
    treasury.VERSION_3,
    savings.VERSION_3,
    shares.VERSION_3,
    settlement.CONTRACT,
    assets.VERSION_3,
    charges.CONTRACT,
    teller.CONTRACT,
    directory.CONTRACT,
    bank.CONTRACT,
    controls.VERSION_2,
    recovery.VERSION_2,
    bank.VERSION_2,
    registry.VERSION_3,
    treasury.VERSION_4,
    savings.VERSION_4,
    shares.VERSION_4,
    lending.VERSION_4,
    teller.VERSION_2,
    surplus.VERSION_3,
)
"""Oldest first; also the first version of a contract that the first release lacked. A chain runs one when its
founding document pins it, or once it has decided it."""

RULE_SETS: Final[dict[int, type[RuleSet]]] = {
    rules.CONTRACT: rules
    for rules in (
        AuthRules,
        SchedRules,
        RegistryRules,
        AssetsRules,
        MembersRules,
        MultisigRules,
        RecoveryRules,
        SharesRules,
        TreasuryRules,
        VotingRules,
        SavingsRules,
        SecurityRules,
        LendingRules,
        OpeningRules,
        SurplusRules,
        ControlsRules,
        BankRules,
        TellerRules,
    )
}
"""The named rules of each contract that has several versions, by its number."""

FIRST_VERSIONS: Final = (*BUILTINS, *[later for later in LATER_VERSIONS if later.version == 1])
"""Of every builtin."""
NEWEST: Final[Versions] = tuple(sorted({later.id: later.version for later in LATER_VERSIONS}.items()))
WITHOUT_CONTROLS: Final[Versions] = tuple([pin for pin in NEWEST if pin[0] != controls.CONTRACT.id])
"""For chains in memory that test a contract's own rules, where one officer acts alone."""

REGISTRY: Final = Registry(
    BUILTINS, auth.has_role, grants, paused_until, (*LATER_VERSIONS, *MODULES), find_holding
)
LATEST: Final = REGISTRY.at(NEWEST) or REGISTRY
"""Every builtin in its newest version: it has all names, whichever versions a chain runs."""
