"""What shows that two reports concern the same payment, or the same payer, besides a payment reference."""

import unicodedata
from typing import Final, Protocol, TypeAlias

Mark: TypeAlias = tuple[str, str]

_NO_RECEIPT: Final = ("NONREF", "NOTPROVIDED")


class Said(Protocol):
    """What a statement says of an entry, now or when it was posted."""

    @property
    def receipt(self) -> str:
        """Return the bank's own reference."""

    @property
    def party(self) -> str:
        """Return the name of the payer or payee."""

    @property
    def party_account(self) -> str:
        """Return their account."""

    @property
    def text(self) -> str:
        """Return the description."""


def fold(text: str) -> str:
    """Leave out case and spaces, since each format breaks its lines elsewhere."""
    return "".join(unicodedata.normalize("NFKC", text).casefold().split())


def list_marks(said: Said, *, with_payer: bool = True) -> list[Mark]:
    """List the bank's reference, the payer's account and the payer's name, as far as they are given."""
    marks = {"receipt": "" if said.receipt.upper() in _NO_RECEIPT else said.receipt}
    marks |= {"account": said.party_account, "party": said.party} if with_payer else {}
    return [(kind, fold(text)) for kind, text in marks.items() if text.strip()]


def list_words(said: Said) -> list[str]:
    """List the words of payer and text, which formats divide and order differently."""
    return sorted(set(unicodedata.normalize("NFKC", f"{said.party} {said.text}").casefold().split()))


def are_other_payers(one: Said, other: Said) -> bool:
    """Return whether both name a payer, and neither has a word of the other's."""
    return all(
        first.party.strip() and not any(fold(word) in list_words(second) for word in first.party.split())
        for first, second in ((one, other), (other, one))
    )
