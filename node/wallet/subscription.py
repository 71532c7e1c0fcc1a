"""What a member asks of a notifier, and its answer: sealed, and carried by a gateway in no transaction.

    request = [[genesis hash, notifier's key, signer, public key, time in ms, accounts, box], signature]
    box     = ephemeral public key (33) | AES-GCM of JSON, under what ECDH gives

The gateway checks who signed, and for which accounts; only the notifier opens the box. The box is bound to
signer and accounts, so it cannot be copied into the request of somebody else.
"""

import re
import secrets
from typing import Annotated, Final, Literal, NamedTuple, TypeAlias, TypeVar, get_args

import msgspec
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from protocol import codec, crypto
from protocol.codec import Reader
from protocol.crypto import PUBLIC_KEY_BYTES, Domain, SecretKey
from protocol.errors import Code, Rejected
from protocol.types import Address, Hash32, PublicKey

CONTACTS_MAX: Final = 100
"""Accounts of one request."""
ADDRESS_BYTES_MAX: Final = 254
"""Of a mail address, or of what a webhook is told in its place."""
CONFIRMATION: Final = "confirmation"
"""The name of the mail that asks to confirm an address, which is deleted with that address."""
_REQUEST_BYTES: Final = 64 * 1024
_NONCE: Final = bytes(12)
"""Each key seals one box."""
_LOCAL_PART: Final = r"[\w!#$%&'*+/=?^`{|}~-]+"
_ADDRESSES: Final = {
    "mail": re.compile(
        rf"(?!.*=\?){_LOCAL_PART}(\.{_LOCAL_PART})*@[a-zA-Z0-9-]+(\.[a-zA-Z0-9-]+)*", re.ASCII
    ),
    "sms": re.compile(r"\+?[0-9]{6,15}"),
    "webhook": re.compile(r"[\w+@.:-]+", re.ASCII),
}

Channel: TypeAlias = Literal["mail", "sms", "webhook"]
CHANNELS: Final[tuple[Channel, ...]] = get_args(Channel)
Consent: TypeAlias = Literal["given", "awaited", "withdrawn"]
"""Whether the owner of an address wants reminders. Security warnings are sent in every case."""
Verb: TypeAlias = Literal["on", "off", "show", "suspended"]
LanguageName: TypeAlias = Annotated[str, msgspec.Meta(pattern="^[a-z]{2,3}(_[a-z0-9]{2,8})?$")]
"""The name of a catalogue. A notifier that lacks the catalogue writes in English."""
DebitLimit: TypeAlias = Annotated[int, msgspec.Meta(ge=0, le=(1 << 63) - 1)]
T = TypeVar("T")


class Contact(msgspec.Struct, frozen=True):
    """Where the letters of an account go; with `has_detail` they say amounts and titles.

    Args:
        debits_above: larger debits are reported, in minor units of the co-op's first currency; None: none is.
    """

    channel: Channel
    address: str
    language: LanguageName = "en"
    has_detail: bool = False
    debits_above: DebitLimit | None = None

    @property
    def is_valid(self) -> bool:
        """Return whether the address is one of its channel."""
        return len(self.address) <= ADDRESS_BYTES_MAX and bool(
            _ADDRESSES[self.channel].fullmatch(self.address)
        )


class SubscriptionRequest(msgspec.Struct):
    """The encrypted content of a request; `on` has a contact for each account."""

    verb: Verb
    reply_key: bytes
    contacts: list[Contact] = []


class Holding(msgspec.Struct):
    """All that a notifier holds about an account; `letters` are name, state and time of each matter.

    Args:
        refusal: the server's reply for which the address is suspended; empty if it is not.
    """

    contact: Contact | None = None
    is_from_registrar: bool = False
    since: int = 0
    letters: list[tuple[str, str, int]] = []
    consent: Consent = "given"
    refusal: str = ""


class Reply(msgspec.Struct):
    """What the box of an answer says.

    Args:
        is_outdated: a later request of the account was here first, and this one has changed nothing.
        is_too_often: the account has caused too many confirmation mails today, and nothing has changed.
        kept: accounts whose own word stands against that of a registrar.
        suspended: for a registrar, the accounts whose addresses do not exist, each with the server's reply.
    """

    holding: Holding | None = None
    is_outdated: bool = False
    kept: list[str] = []
    suspended: list[tuple[str, str]] | None = None
    is_too_often: bool = False


class Request(NamedTuple):
    """What a member or a registrar signs."""

    genesis_hash: Hash32
    notifier: PublicKey
    signer: Address
    public_key: PublicKey
    time_ms: int
    accounts: tuple[Address, ...]
    box: bytes

    def compute_digest(self) -> Hash32:
        """Compute what is signed, which also names the request."""
        return crypto.digest(Domain.NOTICE_REQUEST, codec.encode(tuple(self)))

    def sign(self, secret: SecretKey) -> bytes:
        """Return it signed, as a gateway takes it."""
        return codec.encode((tuple(self), crypto.sign(secret, self.compute_digest())))


def decode_request(raw: bytes) -> Request:
    """Read a request and check its signature.

    Raises:
        Rejected: MALFORMED, BAD_SIG.
    """
    outer = Reader(codec.decode(raw, _REQUEST_BYTES), "notice request", 2)
    fields, signature = Reader(outer.any(), "notice request", 7), outer.data_up_to(_REQUEST_BYTES)
    head = Hash32(fields.data(32)), PublicKey(fields.data(33)), Address(fields.data(20))
    public_key, time_ms, listed = PublicKey(fields.data(33)), fields.uint(48), fields.any()
    if type(listed) is not tuple or not 1 <= len(listed) <= CONTACTS_MAX:
        raise Rejected(Code.MALFORMED, f"notice request: 1 to {CONTACTS_MAX} accounts")
    names = Reader(listed, "accounts", len(listed))
    accounts = tuple([Address(names.data(20)) for _ in listed])
    request = Request(*head, public_key, time_ms, accounts, fields.data_up_to(_REQUEST_BYTES))
    if not crypto.verify_request(public_key, request.compute_digest(), signature):
        raise Rejected(Code.BAD_SIG, "notice request")
    return request


def generate_key() -> SecretKey:
    """Draw a key that opens boxes."""
    return SecretKey(secrets.token_bytes(32))


def seal_box(content: object, reader: PublicKey, *bound: str) -> bytes:
    """Seal something for the holder of a key, who must name the same accounts to open it."""
    ephemeral = generate_key()
    sealed = _cipher(ephemeral, reader).encrypt(
        _NONCE, msgspec.json.encode(content), " ".join(bound).encode()
    )
    return ephemeral.public_key + sealed


def open_box(box: bytes, shape: type[T], secret: SecretKey, *bound: str) -> T | None:
    """Open a box; None when it is for another key or other accounts, or of another shape."""
    try:
        cipher = _cipher(secret, PublicKey(box[:PUBLIC_KEY_BYTES]))
        plain = cipher.decrypt(_NONCE, box[PUBLIC_KEY_BYTES:], " ".join(bound).encode())
        return msgspec.json.decode(plain, type=shape)
    except (InvalidTag, Rejected, msgspec.DecodeError, UnicodeDecodeError, RecursionError):
        return None


def _cipher(secret: SecretKey, public_key: PublicKey) -> AESGCM:
    return AESGCM(crypto.digest(Domain.NOTICE_BOX, crypto.exchange(secret, public_key)))
