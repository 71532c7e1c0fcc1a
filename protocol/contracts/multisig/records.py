"""Records of multisig: pending programs, and the settings and rules of accounts."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts import auth
from protocol.contracts.stored import program_table
from protocol.money import SECONDS_PER_DAY
from protocol.params import PENDING_APPROVALS_MAX, PENDING_DELAY_SECONDS_MAX
from protocol.types import Address, ContractId
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Integer
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Hash, Time, Uint8, Uint16, Uint32, Uint48
from protocol.vm.view import View

ID: Final = ContractId(21)
TIERS_MAX: Final = 4
"""Rules of one account for one method."""
RULE_PERIOD_SECONDS: Final = 30 * SECONDS_PER_DAY


class PendingState(Choice):
    """How far a pending program has come."""

    OPEN: Final = 0
    EXECUTED: Final = 1
    CANCELLED: Final = 2
    EXPIRED: Final = 3
    VOID: Final = 4

    # fmt: on


PENDING: Final = Integer("pending", 1, (1 << 48) - 1)

PendingId: TypeAlias = Annotated[int, PENDING]
State: TypeAlias = Annotated[Uint8, PendingState]
Tier: TypeAlias = Annotated[int, Integer("tier", 1, TIERS_MAX), "the first one that is large enough counts"]
Most: TypeAlias = Annotated[Amount, "sum of all amounts of the program"]
Delay: TypeAlias = Annotated[
    int, Integer("delay", 0, PENDING_DELAY_SECONDS_MAX), "seconds between policy met and run"
]


class Pending(Record):
    """Programs that wait, or waited, for signers."""

    account: Annotated[Address, "in whose name it runs"]
    hash: Annotated[Hash, "SHA-256 of the program's bytes"]
    policy_version: Uint32
    proposer: Address
    approvals: Annotated[tuple[Address, ...], AtMost(PENDING_APPROVALS_MAX)]
    created: Time
    expires: Annotated[Time, "last second"]
    ready_at: Annotated[Time, "when the delay is over; 0: the policy is not met"] = 0
    state: State = PendingState.OPEN


class Settings(Record):
    """What an account asks beside its policy."""

    veto: Annotated[bool, "any signer may cancel"] = False
    needs_another: Annotated[bool, "the proposer alone is not enough"] = False
    delay: Delay = 0


class Rule(Record):
    """What programs that call one method only need, instead of the account's own policy."""

    most: Most
    delay: Delay
    policy: auth.PolicyValue


class UnderRule(Record):
    """By which rule a program is approved."""

    contract: Uint16
    method: Uint16
    tier: Tier


class Used(Record):
    """What a tier has approved in its current period."""

    since: Annotated[Time, "start of the period"]
    amount: Amount


class Counter(Record):
    """Number of the newest pending program."""

    pendings: Uint48


BY_ACCOUNT: Final = Index(
    2,
    "by_account",
    (data_key("account", 20),),
    lambda _, row: (row.account,) if row.state == PendingState.OPEN else None,
)
PENDINGS: Final = Table(ID, 1, "pending", (uint_key("pending", 48),), Pending, (BY_ACCOUNT,))
PROGRAMS: Final = program_table(ID, 3)
SETTINGS: Final = Table(ID, 4, "settings", (data_key("account", 20),), Settings)
RULES: Final = Table(
    ID,
    6,
    "rule",
    (data_key("account", 20), uint_key("contract", 16), uint_key("method", 16), uint_key("tier", 8)),
    Rule,
)
UNDER_RULE: Final = Table(ID, 7, "under_rule", (uint_key("pending", 48),), UnderRule)
USED: Final = Table(ID, 8, "used", RULES.key_fields, Used)
COUNTER: Final = Table(ID, 5, "counter", (), Counter)


def get_settings(view: View, account: Address) -> Settings:
    """Return what an account asks beside its policy."""
    return SETTINGS.get(view, SETTINGS.key(account)) or Settings()
