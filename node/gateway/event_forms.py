"""JSON forms of the events that subscriptions and `coop_getEvents` deliver. `type` tells them apart."""

from typing import TypeAlias

from msgspec import UNSET, UnsetType

from node.gateway.redaction import LegForm
from node.gateway.schemas import CallForm, EventForm, Form, HeaderForm


class AccountRow(Form):
    """An entry of a current account in `asset`. Its other fields are those of `member_getStatement`."""

    asset: int
    sequence: int
    time: int
    contra: str
    side: str
    amount: str
    balance: str
    code: int
    reference: str
    memo: str
    raw: str


class BlockEvent(Form, tag="block"):
    """A block. `ids` and `jobs` are there if the filter asks for them."""

    header: HeaderForm
    ids: list[str] | UnsetType = UNSET
    jobs: list[str] | UnsetType = UNSET


class TxEvent(Form, tag="tx"):
    """A transaction. When an account is followed, `rows` are its entries, whatever the method and the caller.

    A caller who may see only a part of the transaction gets `legs`, and no `actors`, `program` or `memo`.
    """

    id: str
    index: int
    ok: bool
    code: int
    actors: list[str]
    program: list[CallForm]
    memo: str
    events: list[EventForm] | UnsetType = UNSET
    rows: list[AccountRow] | UnsetType = UNSET
    legs: list[LegForm] | UnsetType = UNSET


class JobEvent(Form, tag="job"):
    """The run of a job. `rows` and `legs` are as in the event of a transaction."""

    id: str
    index: int
    ok: bool
    code: int
    job: int | None
    owner: str | None
    events: list[EventForm]
    rows: list[AccountRow] | UnsetType = UNSET
    legs: list[LegForm] | UnsetType = UNSET


class PostingEvent(Form, tag="posting"):
    """Entries from work for many members, such as a bank statement, whose receipt is not the account's.

    It has every field that transactions and jobs share, for programs that do not look at `type`.
    """

    id: str
    index: int
    ok: bool
    code: int
    events: list[EventForm]
    rows: list[AccountRow]


class EvidenceEvent(Form, tag="evidence"):
    """A validator was convicted of what it signed at `height`."""

    operator: str
    consensus_key: str
    kind: str
    epoch: int
    height: int
    evidence: str


class MigrationEvent(Form, tag="migration"):
    """A change of epoch or an upgrade of a contract was decided or called off."""

    id: str
    events: list[EventForm]


class EpochEvent(Form, tag="epoch"):
    """An epoch begins with the next block."""

    epoch: int
    protocol: str
    since_height: int
    operators: list[str]
    decided_by: str


TopicEvent: TypeAlias = (
    BlockEvent | TxEvent | JobEvent | PostingEvent | EvidenceEvent | MigrationEvent | EpochEvent
)
