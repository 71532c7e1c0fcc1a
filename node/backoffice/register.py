"""An officer's register of names: the KYC vault, and the encrypted copies that registrars have shared."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import islice
from pathlib import Path
from typing import Final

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
            for record in map(vault.open, filter(vault.has, commitments)):
                if record.name == ENTRY_FILE:
                    found[record.compute_commitment()] = read_entry(record.content)
        return [found.get(commitment, UNKNOWN) for commitment in commitments]

    def identify(self, officer: Reader, address: str, commitment: bytes) -> Entry:
        """Return who an account is: by the gateway's member directory, or else by this register."""
        record = (
            call_if_there(officer, "directory_getRecord", account=address) if is_served(officer) else None
        )
        if record is not None and record["details"] is not None:
            return make_entry(record["details"])
        return self.find_entries([commitment])[0]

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
