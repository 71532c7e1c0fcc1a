"""A member's pay-out destinations, as the member directory keeps them, and the digests that the member signs.

The directory's entry is a JSON list. Each destination has a salt of its own, so the chain learns only a
digest that nobody can match against guessed numbers. Whoever sends money computes that digest again, and so
need not trust the node that supplied the details.

*Source*: docs/reference/formats.md#pay-out-destinations.
"""

import os
import unicodedata
from collections.abc import Callable, Sequence
from typing import Annotated, Final

import msgspec

from node.client import account_numbers
from node.client.account_numbers import check_bank_code, is_iban, refuse_number
from node.common.i18n.message import _
from node.common.parsing import BadInput
from protocol import codec, crypto
from protocol.crypto import Domain
from protocol.types import Address, Hash32

HOLDER_CHARS_MAX: Final = 70
"""The longest name that a credit transfer carries."""
_SALT_BYTES: Final = 32

NUMBER_CHECKS: Final[dict[str, Callable[[str], str]]] = {
    "bank": account_numbers.check_bank_number,
    "mpesa": account_numbers.check_mpesa_number,
    "wechat": account_numbers.check_wechat_account,
    "token": account_numbers.check_token_address,
    "alipay": account_numbers.check_alipay_account,
}
"""The kinds of destination, which are named like the kinds of linked account that pay to them."""


class Destination(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """An account outside the co-op to which a member has money sent.

    Attributes:
        kind: One of `NUMBER_CHECKS`.
        number: An IBAN or another account number, or a mobile number with its country code and no plus sign.
        holder: The name of the account's holder.
        bank: A BIC or a national bank code. It is empty for a wallet, and may be empty for an IBAN.
        salt: Random bytes in hex.
    """

    kind: str
    number: str
    holder: str
    bank: str
    salt: Annotated[str, msgspec.Meta(pattern=r"^0x[0-9a-f]{64}\Z")]

    @classmethod
    def make(cls, kind: str, number: str, holder: str, bank: str = "") -> "Destination":
        """Check details as they were typed, and return a destination with a new salt.

        Raises:
            BadInput: payout.account_details.
        """
        if (kind := kind.lower().replace("-", "")) not in NUMBER_CHECKS:
            raise refuse_number(_("the kind must be one of {kinds}.", kinds=", ".join(NUMBER_CHECKS)))
        number, has_bank = NUMBER_CHECKS[kind](number), bool(bank.strip())
        if kind == "bank" and not has_bank and not is_iban(number):
            raise refuse_number(_("an account number that is not an IBAN also needs the bank's code or BIC."))
        bank = check_bank_code(bank) if kind == "bank" and has_bank else ""
        return cls(kind, number, _check_holder(holder), bank, f"0x{os.urandom(_SALT_BYTES).hex()}")

    def is_valid(self) -> bool:
        """Return whether `make` could have returned it. A member's own program may have stored anything."""
        try:
            made = self.make(self.kind, "+" * self.is_mobile + self.number, self.holder, self.bank)
        except BadInput:
            return False
        return msgspec.structs.replace(made, salt=self.salt) == self

    def compute_digest(self, account: Address) -> Hash32:
        """Compute what the owner of a co-op account signs with `bank.add_destination`."""
        values = (bytes.fromhex(self.salt[2:]), account, self.kind, self.number, self.holder, self.bank)
        return crypto.digest(Domain.DESTINATION, codec.encode(values))

    def is_same_account(self, other: "Destination") -> bool:
        """Return whether two destinations name one account."""
        is_same_bank = self.bank == other.bank or is_iban(self.number)
        return (self.kind, self.number) == (other.kind, other.number) and is_same_bank

    @property
    def is_mobile(self) -> bool:
        """Return whether its number is a mobile number, which is typed with a plus sign in front."""
        return self.kind in ("mpesa", "alipay") and self.number.isdigit()


def _check_holder(text: str) -> str:
    name = " ".join(unicodedata.normalize("NFC", text).split())
    is_text = name.isprintable() and codec.is_text(name, 4 * HOLDER_CHARS_MAX)
    if not name or len(name) > HOLDER_CHARS_MAX or not is_text:
        why = _(
            "the account holder's name must be one line of 1 to {most} characters.", most=HOLDER_CHARS_MAX
        )
        raise refuse_number(why)
    return name


def read_destinations(content: str | bytes | None) -> list[Destination]:
    """Read the directory's entry. What is not a valid destination is left out, so nothing is sent to it."""
    try:
        listed = msgspec.json.decode(content or "[]", type=list[Destination])
    except (msgspec.DecodeError, UnicodeError, RecursionError):
        return []
    return [one for one in listed if one.is_valid()]


def write_destinations(destinations: Sequence[Destination]) -> str:
    """Return the directory's entry."""
    return msgspec.json.encode(destinations).decode()
