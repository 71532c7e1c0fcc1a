"""A member's list of nominees: its file, and what the chain learns of it.

The digest covers the values of the list and not the bytes of its file, so the same record can be kept
anywhere, such as in a directory of members. Each person is hashed with the list's secret salt and their
place, so settling an estate reveals shares and accounts, but no name and not the salt.

*Source*: docs/reference/formats.md#list-of-nominees.
"""

import os
import re
import unicodedata
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Annotated, Final, Literal

import msgspec

from node.common.files import write_new
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput, normalise, read_json_file
from protocol import codec, crypto
from protocol.addresses import parse_address
from protocol.contracts.settlement import records
from protocol.contracts.settlement.records import NOMINEES_MAX
from protocol.crypto import Domain
from protocol.elections.decision import WHOLE_BP
from protocol.errors import Rejected
from protocol.types import Address, Hash32

SALT_BYTES: Final = 32
NOMINEE_TEXT_BYTES_MAX: Final = 200
"""The limit of a name, and of the details beside it."""
_ENTRY: Final = re.compile(r"([0-9]{1,3})(?:\.([0-9]{1,2}))? ?%([^,=]*),?([^=]*)(?:=(.*))?", re.S)


class Nominee(msgspec.Struct, frozen=True, forbid_unknown_fields=True, rename="camel"):
    """A person whom a member names.

    Attributes:
        name: The full name.
        share_bp: The share of the estate, in hundredths of a per cent.
        details: What identifies the person, such as the relationship, an ID number or a phone number.
        account: The address that is paid. Without one, the share is held until the board has named one.
    """

    name: str
    share_bp: int
    details: str = ""
    account: str | None = None


class NomineeList(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A list of nominees, as its file holds it. `NomineeList.make` returns a new one.

    Attributes:
        format: The name and version of the file format.
        chain: The co-op's chain.
        member: The number of the member whose list it is.
        salt: Random bytes in hex, which keep the names from being guessed.
        nominees: Up to 8, whose shares sum to 100 %.
    """

    format: Literal["coopd/nominees/1"]
    chain: str
    member: Annotated[int, msgspec.Meta(ge=1, lt=1 << 32)]
    salt: Annotated[str, msgspec.Meta(pattern="^0x[0-9a-f]{64}$")]
    nominees: tuple[Nominee, ...]

    @classmethod
    def make(cls, chain: str, member: int, nominees: Sequence[Nominee]) -> "NomineeList":
        """Return a list with a new salt.

        Raises:
            BadInput: the shares do not sum to 100 %, or a name, a share or an address is not valid.
        """
        _check_nominees(nominees)
        return cls("coopd/nominees/1", chain, member, f"0x{os.urandom(SALT_BYTES).hex()}", tuple(nominees))

    @classmethod
    def load(cls, path: Path) -> "NomineeList":
        """Read a list from its file.

        Raises:
            BadInput: the file cannot be read, or is not a valid list.
        """
        loaded = read_json_file(path, cls)
        _check_nominees(loaded.nominees)
        return loaded

    @classmethod
    def from_json(cls, text: str) -> "NomineeList":
        """Read a list as the member directory keeps it.

        Raises:
            BadInput: it is not a valid list.
        """
        try:
            loaded = msgspec.json.decode(text, type=cls)
        except (msgspec.DecodeError, RecursionError):
            raise refuse_list(_("it is not in the format of a list.")) from None
        _check_nominees(loaded.nominees)
        return loaded

    def to_json(self) -> str:
        """Return the list as the member directory keeps it."""
        return msgspec.json.encode(self).decode()

    def save(self, path: Path) -> None:
        """Write the list to a new file that only its owner can read.

        Raises:
            FileExistsError: there is a file of that name already.
        """
        write_new(path, msgspec.json.format(msgspec.json.encode(self)) + b"\n")

    def reveal(self) -> tuple[records.Nominee, ...]:
        """Return the list as `settlement.settle_estate` takes it, without any name."""
        salt, revealed = bytes.fromhex(self.salt[2:]), []
        for place, one in enumerate(self.nominees):
            name, details = _make_canonical(one.name), _make_canonical(one.details)
            person = crypto.digest(Domain.NOMINEE, codec.encode((salt, place, name, details)))
            revealed.append(records.Nominee(person, one.share_bp, _read_account(one)))
        return tuple(revealed)

    def compute_digest(self) -> Hash32:
        """Compute what the member signs with `settlement.nominate`."""
        return records.compute_list_digest(self.member, self.reveal())


def parse_nominee(text: str, find_account: Callable[[str], str]) -> Nominee:
    """Read a nominee as it is typed: `50% NAME, DETAILS = ACCOUNT`, where the last two are optional.

    Raises:
        BadInput: it is not of that form.
    """
    found = _ENTRY.fullmatch(normalise(text).strip())
    if found is None:
        raise refuse_list(
            _('"{text}" does not begin with a share such as 50% or 33.33%.', text=text[:40]),
            _('write each nominee in quotes, as in "50% Amina Otieno, daughter = ADDRESS"'),
        )
    whole, part, name, details, account = found.groups()
    share_bp = int(whole) * 100 + int((part or "").ljust(2, "0"))
    name, details = _make_canonical(name), _make_canonical(details)
    return Nominee(name, share_bp, details, None if account is None else find_account(account.strip()))


def _make_canonical(text: str) -> str:
    """Return a text in NFC with single spaces, which survives being mailed or copied."""
    return " ".join(unicodedata.normalize("NFC", text).split())


def _read_account(nominee: Nominee) -> Address | None:
    try:
        return None if nominee.account is None else parse_address(nominee.account)[1]
    except Rejected:
        raise refuse_list(_("the account of {name} is not a valid address.", name=nominee.name)) from None


def _check_nominees(nominees: Sequence[Nominee]) -> None:
    if not 1 <= len(nominees) <= NOMINEES_MAX:
        raise refuse_list(
            _("a list has 1 to {most} nominees, not {count}.", most=NOMINEES_MAX, count=len(nominees))
        )
    for place, one in enumerate(nominees, 1):
        texts = [_make_canonical(one.name), _make_canonical(one.details)]
        if not one.name.strip() or not all(codec.is_text(text, NOMINEE_TEXT_BYTES_MAX) for text in texts):
            raise refuse_list(
                _(
                    "nominee {place} needs a name; a name and its details are one line of at most {most} "
                    "bytes each.",
                    place=place,
                    most=NOMINEE_TEXT_BYTES_MAX,
                )
            )
        if one.share_bp < 1:
            raise refuse_list(_("the share of {name} must be above 0 %.", name=one.name))
        _read_account(one)
    total = sum([one.share_bp for one in nominees])
    if total != WHOLE_BP:
        shown = f"{total // 100}.{total % 100:02d}"
        raise refuse_list(_("the shares sum to {total} %, not to 100 %.", total=shown))


def refuse_list(why: Message, do: Message | None = None) -> BadInput:
    """Return the error of a list that cannot be used."""
    what = _("This list of nominees cannot be used.")
    return BadInput(
        "nominees.list", what, why, do or _("correct the list; never edit a file that was signed")
    )
