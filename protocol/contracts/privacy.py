"""privacy: the secret that salts the state tree, and the switch of a chain to salted rows.

Adopting this contract is the decision to switch. The node of each validator then contributes random bytes by
itself, and the contributions of a quorum are hashed into the secret. One honest contribution makes the secret
unpredictable, and no method changes or returns it.

The rows are then salted in the order of their keys, `ROWS_PER_BLOCK` in each block, so that no block takes
long enough to cause an election. `protocol/merkle/salts.py` says what a salted row looks like.
"""

from itertools import islice
from typing import Annotated, Final, TypeAlias

from protocol import codec, crypto
from protocol.contracts.policies import address_of_key
from protocol.crypto import Domain
from protocol.merkle.salts import (
    AFTER_ALL_KEYS,
    PLAIN_PLUGINS_MAX,
    SALT_BYTES,
    SALTING_KEY,
    Salting,
    decode_salting,
)
from protocol.params import VALIDATORS_MAX
from protocol.types import Address, ContractId
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Contract, Owner, Registry
from protocol.vm.declare import method, query
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event, event_types
from protocol.vm.kinds import Data
from protocol.vm.records import AtMost, Record
from protocol.vm.tables import Table
from protocol.vm.values import Uint16
from protocol.vm.view import StateReader, View

ID: Final = ContractId(53)

ROWS_PER_BLOCK: Final = 1_000
"""Rows that one block salts while a chain switches. State roots depend on this number."""


class PrivacyError(ContractError):
    """Why a call of privacy fails."""

    # fmt: off
    NO_VALIDATOR = (5301, Retry.NEVER,
        ("Only the node of a validator can contribute to the secret.",
         "No action is needed: the nodes contribute automatically."),
        ("只有记账节点可以为密钥提供随机数。", "无需操作：节点会自动提供。"))
    CONTRIBUTED = (5302, Retry.NEVER,
        ("This validator has already contributed to the secret.",
         "No action is needed: the other validators contribute the rest."),
        ("这个记账节点已经提供过随机数。", "无需操作：其余部分由其他记账节点提供。"))
    SECRET_FIXED = (5303, Retry.NEVER,
        ("The secret is complete and cannot be changed.", "No action is needed."),
        ("密钥已经生成，不能更改。", "无需操作。"))
    # fmt: on


Randomness: TypeAlias = Annotated[bytes, Data("randomness", SALT_BYTES, SALT_BYTES)]
Contributors: TypeAlias = Annotated[
    tuple[Address, ...], AtMost(VALIDATORS_MAX), "accounts of the nodes that have contributed"
]


class SaltingRow(Record):
    """The secret, and which rows are salted with it."""

    secret: Randomness
    salted_below: Annotated[bytes, Data("key", 0, len(AFTER_ALL_KEYS)), "rows with a lower key are salted"]
    plain_plugins: Annotated[
        tuple[Uint16, ...], AtMost(PLAIN_PLUGINS_MAX), "plugins that prove their records to other chains"
    ]


class Contributions(Record):
    """The hash of the contributions so far, and who made them."""

    mixed: Randomness = bytes(SALT_BYTES)
    contributors: Contributors = ()


SALTING: Final = Table(ID, 1, "salting", (), SaltingRow)
CONTRIBUTIONS: Final = Table(ID, 2, "contributions", (), Contributions)


@event(ID, 1, zh="记账节点{node}为隐私密钥提供了随机数（密钥已生成：{is_last}）")
class Contributed(EventRecord):
    """A validator has contributed to the secret."""

    node: Address
    is_last: bool


@method(ID, 1, Owner("node"), gas=100, zh="为隐私密钥提供随机数{randomness}")
def contribute(
    ctx: Context, node: Annotated[Address, "of the node key"], randomness: Randomness
) -> Annotated[bool, "the secret is complete"]:
    """Contribute, as a validator, random bytes to the secret that salts the state tree."""
    view, epoch = ctx.view, ctx.environment.epoch
    nodes = [] if epoch is None else [address_of_key(one.node_key) for one in epoch.validators]
    if epoch is None or node not in nodes:
        fail(PrivacyError.NO_VALIDATOR, "privacy.validator", None, node)
    if SALTING.get(view, SALTING.prefix) is not None:
        fail(PrivacyError.SECRET_FIXED, "privacy.one_secret")
    before = CONTRIBUTIONS.get(view, CONTRIBUTIONS.prefix) or Contributions()
    if node in before.contributors:
        fail(PrivacyError.CONTRIBUTED, "privacy.one_contribution", None, node)
    mixed = crypto.digest(Domain.STATE_SECRET, before.mixed, randomness)
    contributors = (*[one for one in before.contributors if one in nodes], node)
    CONTRIBUTIONS.put(view, CONTRIBUTIONS.prefix, Contributions(mixed, contributors))
    is_last = len(contributors) >= epoch.quorum
    if is_last:
        SALTING.put(view, SALTING.prefix, SaltingRow(mixed, b"", ()))
    ctx.emit(Contributed(node, is_last))
    return is_last


class Status(Record):
    """How far the switch to salted rows has come."""

    contributors: Contributors
    has_secret: bool
    is_salted: Annotated[bool, "all rows are salted"]
    plain_plugins: Annotated[
        tuple[Uint16, ...], AtMost(PLAIN_PLUGINS_MAX), "plugins whose records stay unsalted"
    ]


def get_status(view: View) -> Status:
    """Return how far the switch has come."""
    so_far = CONTRIBUTIONS.peek(view, CONTRIBUTIONS.prefix) or Contributions()
    row = SALTING.peek(view, SALTING.prefix)
    if row is None:
        return Status(so_far.contributors, False, False, ())
    return Status(so_far.contributors, True, row.salted_below == AFTER_ALL_KEYS, row.plain_plugins)


@query(ID)
def query_status(ctx: QueryContext) -> Status:
    """Show which validators contributed to the secret, and whether all rows are salted."""
    return get_status(ctx.view)


# --- kernel


def is_switching(state: StateReader) -> bool:
    """Return whether rows wait for their salts, so that even an idle chain must make blocks."""
    salting = decode_salting(state.get(SALTING_KEY))
    return bool(salting.secret) and not salting.is_complete


def salt_next_rows(
    state: StateReader, registry: Registry, writes: dict[bytes, bytes | None]
) -> dict[bytes, bytes | None]:
    """Return the writes of a block, together with the next step of the switch if there is one.

    A row whose form in the tree changes is written again with the value that it has. So are the rows of a
    plugin that begins to prove its records to other chains: they become plain.

    Args:
        state: before the block.
    """
    row = writes.get(SALTING_KEY) or state.get(SALTING_KEY)
    if row is None:
        return writes
    before = decode_salting(row)
    proving = [
        one.id for one in registry.contracts if one.proves_records and one.id not in before.plain_plugins
    ]
    if before.is_complete and not proving:
        return writes
    moved = list(islice(state.scan(b"", before.salted_below), ROWS_PER_BLOCK + 1))
    salted_below = moved.pop()[0] if len(moved) > ROWS_PER_BLOCK else AFTER_ALL_KEYS
    for number in proving:
        moved += state.scan(number.to_bytes(2, "big"))
    after = Salting(before.secret, salted_below, tuple(sorted((*before.plain_plugins, *proving))))
    return dict(sorted({**dict(moved), **writes, SALTING_KEY: codec.encode(after.to_value())}.items()))


CONTRACT: Final = Contract(
    ID,
    "privacy",
    layer=1,
    version=1,
    doc="The secret that salts the state tree, so that a proof reveals nothing about other records.",
    tables=(SALTING, CONTRIBUTIONS),
    methods=(contribute,),
    queries=(query_status,),
    events=event_types(Contributed),
    errors=PrivacyError.types(),
)
