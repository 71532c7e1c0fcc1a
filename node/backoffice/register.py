"""An officer's register of names: the KYC vault, and the encrypted copies that registrars have shared."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Final, TypeVar

from node.backoffice.directory.papers import make_entry
from node.client.directory import call_if_there, is_served
from node.client.reader import Reader
from node.common.errors import OperationError, disk_errors
from node.common.files import write_new, write_over
from node.common.i18n.shared_messages import KEEP_THE_PAPERS
from node.wallet.home import find_vault
from node.wallet.kyc_vault import Vault
from node.wallet.member_register import ENTRY_FILE, Entry, open_copy, read_entry
from node.wallet.memo import derive_view_key
from protocol.crypto import SecretKey
from protocol.types import Address

UNKNOWN: Final = Entry("", "")
"""The entry of a member whom the register does not have."""

OpenKeys = Callable[[], Iterator[SecretKey]]
"""Opens the keys of an account one at a time: the current key first, and then its earlier keys."""


_Who = TypeVar("_Who")


def identify_members(
    members: Sequence[tuple[_Who, bytes]],
    in_directory: Callable[[_Who], Entry | None],
    in_register: Callable[[list[bytes]], list[Entry]],
) -> list[Entry]:
    """Return who each member is: by the member directory, or else by a register, or else `UNKNOWN`.

    Args:
        members: the account and the KYC commitment of each.
    """
    found = [in_directory(account) for account, _ in members]
    others = iter(in_register([one[1] for one, entry in zip(members, found, strict=True) if entry is None]))
    return [entry or next(others) for entry in found]


def read_directory(reader: Reader, address: str) -> Entry | None:
    """Return the entry of an account from the gateway's member directory, if that has it."""
    record = call_if_there(reader, "directory_getRecord", account=address)
    return None if record is None or record["details"] is None else make_entry(record["details"])


def read_vault(vault: Vault, commitment: bytes) -> Entry | None:
    """Return the entry behind a commitment, unless a vault lacks it or has erased it."""
    record = vault.open(commitment) if vault.has(commitment) else None
    return read_entry(record.content) if record and record.name == ENTRY_FILE else None


class Register:
    """The KYC records that one account holds in a profile directory. A key is opened only when needed."""

    def __init__(self, profile: Path, owner: Address, open_keys: OpenKeys) -> None:
        self.owner = owner
        self.directory = find_vault(profile, owner)
        self._open_keys = open_keys

    def open_vault(self) -> Vault:
        """Open the owner's own vault."""
        return Vault(self.directory, next(self._open_keys()), lambda: islice(self._open_keys(), 1, None))

    def find_entries(self, commitments: list[bytes]) -> list[Entry]:
        """Return the entry behind each commitment, or `UNKNOWN`, from the vault and the imported copies."""
        found = dict[bytes, Entry]()
        if commitments and self.directory.exists():
            for copy in self.directory.glob("*.copy"):
                found |= self._open_copy(copy.read_bytes())[1]
            vault = self.open_vault()
            found |= {one: entry for one in commitments if (entry := read_vault(vault, one))}
        return [found.get(commitment, UNKNOWN) for commitment in commitments]

    def identify(self, officer: Reader, address: str, commitment: bytes) -> Entry:
        """Return who an account is: by the gateway's member directory, or else by this register."""
        return self.identify_all(officer, [(address, commitment)])[0]

    def identify_all(self, officer: Reader, members: Sequence[tuple[str, bytes]]) -> list[Entry]:
        """Return the same for several accounts, each with its KYC commitment."""
        if members and is_served(officer):
            return identify_members(members, partial(read_directory, officer), self.find_entries)
        return self.find_entries([commitment for _, commitment in members])

    def import_copy(self, copy: bytes) -> int:
        """Save a registrar's copy in place of that registrar's previous one; return its number of entries.

        Raises:
            OperationError: papers.copy, papers.disk.
        """
        registrar, entries = self._open_copy(copy)
        file = self.directory / f"{registrar.hex()}.copy"
        with disk_errors("papers.disk", KEEP_THE_PAPERS):
            file.parent.mkdir(mode=0o700, exist_ok=True)
            (write_over if file.exists() else write_new)(file, copy)
        return len(entries)

    def _open_copy(self, copy: bytes) -> tuple[Address, dict[bytes, Entry]]:
        keys = self._open_keys()
        current = next(keys)
        try:
            return open_copy(copy, derive_view_key(current))
        except OperationError:
            for earlier in keys:
                with suppress(OperationError):
                    return open_copy(copy, derive_view_key(earlier))
            raise
