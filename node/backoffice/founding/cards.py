"""Cards: small signed files by which people bring their keys to a founding, by mail or on a stick.

An operator's card has the two keys of a node and its address, and is signed by both; a person's card has one
key. What is signed is the canonical bytes of all other fields, so neither comments nor the order of lines
count. A *slip* says that somebody has accepted a founding number; it is a record for people, and nothing in
the chain asks for it (docs/internals/decisions.md#founding). No secret key is in any of them.
"""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final

from node.backoffice.founding.problems import Fault, FoundingRefused
from node.common.fingerprint import compute_founding_number
from node.common.i18n.message import Message, _
from node.common.toml_file import TomlFile
from protocol import codec, crypto
from protocol.chain.validators import OPERATOR_BYTES_MAX
from protocol.crypto import Domain, SecretKey, is_public_key
from protocol.types import Hash32, PublicKey, Signature

FORM: Final = 1
NAME_CHARS_MAX: Final = 32
HOST_CHARS_MAX: Final = 253
OPERATOR: Final = "operator"
BOARD: Final = "board"
OFFICER: Final = "officer"
PURPOSES: Final = (OPERATOR, BOARD, OFFICER)
"""What a card can be for; it stands in the name of its file."""

_NAME: Final = re.compile(rf"[a-z0-9][a-z0-9_-]{{0,{NAME_CHARS_MAX - 1}}}", re.ASCII)
_HOST: Final = re.compile(rf"[A-Za-z0-9.:_-]{{1,{HOST_CHARS_MAX}}}", re.ASCII)
_DAY: Final = re.compile(r"\d{4}-\d{2}-\d{2}", re.ASCII)
assert NAME_CHARS_MAX <= OPERATOR_BYTES_MAX


@dataclass(frozen=True, slots=True)
class Card:
    """A participant of a founding, with public keys.

    Args:
        purpose: one of `PURPOSES`.
        key: that of the person; of an operator the node key.
        made: day on which it was made, as in 2026-11-02.
        consensus_key: of an operator.
        host: on which the others reach an operator's node.
        port: of it.
        spare: the key of a person's spare code.
    """

    name: str
    purpose: str
    key: PublicKey
    made: str
    consensus_key: PublicKey | None = None
    host: str = ""
    port: int = 0
    spare: PublicKey | None = None

    @property
    def file_name(self) -> str:
        """Return the name of its file."""
        return f"{self.name}.{self.purpose}.toml"

    @property
    def keys(self) -> tuple[PublicKey, ...]:
        """Return the keys that sign it."""
        return (self.key,) if self.consensus_key is None else (self.key, self.consensus_key)

    @property
    def fingerprint(self) -> str:
        """Return the digits by which people compare its key on the phone."""
        return compute_founding_number(crypto.sha256(self.key))

    def compute_digest(self) -> Hash32:
        """Compute what is signed."""
        content = (FORM, self.name, self.purpose, self.keys, self.host, self.port, self.made)
        spare = () if self.spare is None else (self.spare,)
        return crypto.digest(Domain.FOUNDING_CARD, codec.encode((*content, *spare)))


def is_name(text: str) -> bool:
    """Return whether a card can bear a name."""
    return _NAME.fullmatch(text) is not None


def is_host(text: str) -> bool:
    """Return whether a text is a host name or an address."""
    return _HOST.fullmatch(text) is not None


def format_card(card: Card, secrets: Sequence[SecretKey]) -> str:
    """Sign a card with its keys, and write it as TOML."""
    assert tuple([secret.public_key for secret in secrets]) == card.keys
    lines = [f"form = {FORM}", f'name = "{card.name}"', f'purpose = "{card.purpose}"']
    if card.consensus_key is None:
        lines.append(f'key = "{card.key.hex()}"')
        lines += [] if card.spare is None else [f'spare = "{card.spare.hex()}"']
    else:
        lines += [f'node_key = "{card.key.hex()}"', f'consensus_key = "{card.consensus_key.hex()}"']
        lines += [f'host = "{card.host}"', f"port = {card.port}"]
    signatures = [crypto.sign(secret, card.compute_digest()).hex() for secret in secrets]
    lines += [f'made = "{card.made}"', "signatures = [", *(f'  "{text}",' for text in signatures), "]"]
    return "\n".join(lines) + "\n"


def read_card(file: TomlFile) -> Card:
    """Read a card and verify its signatures.

    Raises:
        FoundingRefused: found.card: it is none; found.card_signature: it was changed.
    """
    fields = _Fields(file)
    purpose = fields.text("purpose", PURPOSES)
    is_operator = purpose == OPERATOR
    card = Card(
        fields.text("name", _NAME),
        purpose,
        fields.key("node_key" if is_operator else "key"),
        fields.text("made", _DAY),
        fields.key("consensus_key") if is_operator else None,
        fields.text("host", _HOST) if is_operator else "",
        fields.port("port") if is_operator else 0,
        fields.key("spare") if "spare" in file.table and not is_operator else None,
    )
    signatures = fields.signatures()
    fields.end()
    if len(signatures) != len(card.keys) or not all(
        crypto.verify(key, card.compute_digest(), signature)
        for key, signature in zip(card.keys, signatures, strict=False)
    ):
        why = _("the key card was changed after it was signed; ask {name} for a new one", name=card.name)
        raise FoundingRefused([Fault("found.card_signature", file.name, why)])
    return card


class _Fields:
    """Read the fields of a card, each by its name."""

    def __init__(self, file: TomlFile) -> None:
        self._file = file
        self._left: dict[str, Any] = dict(file.table)
        if self._left.pop("form", None) != FORM:
            raise self._refuse(
                "form",
                _("its format is not {form}; ask for a key card made with this version", form=FORM),
            )

    def text(self, name: str, allowed: re.Pattern[str] | tuple[str, ...]) -> str:
        found = self._left.pop(name, None)
        is_right = isinstance(found, str) and (
            found in allowed if isinstance(allowed, tuple) else allowed.fullmatch(found) is not None
        )
        if not isinstance(found, str) or not is_right:
            raise self._refuse(name)
        return found

    def port(self, name: str) -> int:
        found = self._left.pop(name, None)
        if type(found) is not int or not 1 <= found <= 65_535:
            raise self._refuse(name)
        return found

    def key(self, name: str) -> PublicKey:
        found = _read_hex(self._left.pop(name, None))
        if not is_public_key(found):
            raise self._refuse(name)
        return PublicKey(found)

    def signatures(self) -> list[Signature]:
        found = self._left.pop("signatures", None)
        if not isinstance(found, list):
            raise self._refuse("signatures")
        return [Signature(_read_hex(text)) for text in found]

    def end(self) -> None:
        for name in self._left:
            raise self._refuse(
                name,
                _("{name} is not a field of a key card", name=name[:40]),
            )

    def _refuse(self, name: str, why: Message | None = None) -> FoundingRefused:
        why = why or _("{name} is missing or cannot be read; ask for the key card again", name=name)
        return FoundingRefused([Fault("found.card", self._file.locate(name), why)])


def _read_hex(value: object) -> bytes:
    try:
        return bytes.fromhex(value) if isinstance(value, str) else b""
    except ValueError:
        return b""
