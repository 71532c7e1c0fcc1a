"""What the frame asks of a connector. A connector talks to its provider, and stores and signs nothing."""

from abc import ABC, abstractmethod
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from datetime import date
from decimal import Decimal
from enum import StrEnum
from typing import Any, NamedTuple

from node.backoffice.connectors.pauses import Cause
from node.common.i18n.message import Message
from protocol.codec import Value


class ProviderError(Exception):
    """The provider is unreachable, or its answer cannot be trusted, and the request has had no effect.

    The service counts as unavailable: the frame shows the reason, and tries again after a pause.

    Attributes:
        why: One sentence, without a secret, a name or a phone number.
    """

    def __init__(self, why: Message, cause: Cause = "failing") -> None:
        super().__init__(why)
        self.why, self.cause = why, cause


class Link(NamedTuple):
    """What a connector knows of the co-op.

    Args:
        name: that of the linked account.
        chain: the hash of the genesis file.
        call: calls a JSON-RPC method of the gateway, signed in with the connector's key.
        address: that of the connector's key.
    """

    name: str
    chain: bytes
    call: Callable[..., Any]
    address: str


class Entry(NamedTuple):
    """A movement that the provider has confirmed. It holds no name and no number of a payer.

    Args:
        receipt: as the account's statement writes it, so that both lead to the same key.
        amount: below 0 for money out.
        reference: the payment reference that it carries; empty if it has none, or several.
        suggestion: a bare number that the payer has typed, which may be a member's; 0: none.
        payout_id: of the pay-out whose debit it is.
    """

    receipt: str
    day: date
    amount: Decimal
    reference: str = ""
    suggestion: int = 0
    payout_id: str = ""


class Poll(NamedTuple):
    """What a provider has confirmed since a cursor.

    Args:
        entries: the same entry may be in any number of polls.
        cursor: where the next poll begins. It is saved together with the entries.
        calls: signed with the connector's key once every entry so far is on the chain. They are dropped if
            that is not so in this round, so each poll must offer them again.
        warnings: shown by `coopd bank status` until the next poll.
        failure: why it ended early. Its entries count all the same, and its cursor is as far as is certain.
        has_more: the next poll should follow at once.
    """

    entries: Sequence[Entry]
    cursor: str
    calls: Sequence[Value] = ()
    warnings: Sequence[Message] = ()
    failure: Message | None = None
    has_more: bool = False


class Connector(ABC):
    """Reads the entries of one linked account.

    Attributes:
        poll_seconds: the time between two polls.
    """

    poll_seconds: int = 60

    @abstractmethod
    def poll(self, cursor: str) -> Poll:
        """Return the confirmed entries since a cursor, which is empty at first.

        Raises:
            ProviderError: nothing is posted, and the cursor stays.
        """

    @abstractmethod
    def test(self) -> list[Message]:
        """Try the settings without moving money; returns a sentence for each thing that works.

        Raises:
            ProviderError: something does not work.
        """

    @abstractmethod
    def close(self) -> None:
        """Close the connections to the provider."""


class Payout(NamedTuple):
    """A pay-out as the provider needs it.

    Args:
        id: the provider refuses a second request under it.
        requested: when its member asked for it. No payment before that can be its own.
        phone_ending: the last digits of its destination, as far as they are known.
        destination: empty where it is only asked about.
    """

    id: str
    number: int
    reference: str
    amount: Decimal
    requested: int = 0
    phone_ending: str = ""
    destination: str = ""


class Prompt(NamedTuple):
    """A member's wish to be asked for a payment on their own phone."""

    phone: str
    amount: Decimal
    reference: str


class Status(StrEnum):
    """What a provider has said about a pay-out."""

    ACCEPTED = "accepted"
    REFUSED = "refused"
    """It has certainly not been paid, and never will be."""
    UNKNOWN = "unknown"
    PAID = "paid"


class Outcome(NamedTuple):
    """The status of a pay-out, with the provider's code for it, and its debit if it was paid.

    A `cause` says that the service is unavailable, so that other pay-outs would fare no better.
    """

    status: Status
    code: str = ""
    entry: Entry | None = None
    cause: Cause | None = None


class Purpose(StrEnum):
    """The kind of request for which a secret path was made."""

    STANDING = "standing"
    """The one path that is registered with the provider for its announcements."""
    SEND = "send"
    ASK = "ask"


class Callback(NamedTuple):
    """A request that has reached a secret path.

    Args:
        purpose, payout: what the path was made for.
        topic: the part of the path behind the secret.
    """

    purpose: Purpose
    payout: Payout | None
    topic: str
    body: bytes


class Announcement(NamedTuple):
    """A payment of which a callback tells. It is never credited unless a poll lists it."""

    receipt: str
    amount: Decimal


@dataclass(frozen=True, slots=True)
class Reply:
    """What a callback meant, and the JSON that answers it once that is on disk."""

    answer: dict[str, str] = field(default_factory=dict)
    outcome: Outcome | None = None
    announcement: Announcement | None = None
    wants_poll: bool = False


class PayingConnector(Connector):
    """A connector that also sends pay-outs, and receives callbacks.

    Each `path` below is a secret that the frame has saved. The connector has its results sent to a URL that
    ends in `PATH/TOPIC`.

    Attributes:
        listen: the host and port on which the frame receives callbacks.
        pays: whether the settings allow pay-outs.
        prompts: whether the settings allow prompts.
    """

    listen: tuple[str, int]
    pays: bool
    prompts: bool

    @abstractmethod
    def on_callback(self, request: Callback) -> Reply:
        """Read a callback. It runs in another thread, and may use nothing but its argument."""

    @abstractmethod
    def connect(self) -> None:
        """Sign in if necessary, so that no pay-out is marked as sent while the provider is out of reach.

        Raises:
            ProviderError: it cannot be reached.
        """

    @abstractmethod
    def send(self, payout: Payout, path: str) -> Outcome:
        """Request a pay-out; returns accepted, refused or unknown.

        Raises:
            ProviderError: only if the provider has not taken the request, since it will be repeated.
        """

    @abstractmethod
    def ask(self, payout: Payout, path: str) -> None:
        """Ask what has become of a pay-out. The answer comes as a callback.

        Raises:
            ProviderError: the question was not accepted.
        """

    @abstractmethod
    def prompt(self, prompt: Prompt, path: str) -> None:
        """Ask for a payment on a member's phone.

        Raises:
            ProviderError: the prompt was not accepted.
        """

    @abstractmethod
    def register(self, path: str) -> list[Message]:
        """Tell the provider where to announce payments; returns a sentence for each step.

        Raises:
            ProviderError: it has refused.
        """
