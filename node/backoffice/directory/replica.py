"""The rule of replication: a vault holds exactly what the chain names. Nothing is ever merged.

This file applies the rule to the disk and lists what is missing. The daemon fetches that from other nodes.
"""

from collections.abc import Container, Iterable, Sequence
from itertools import islice
from typing import Final

from node.backoffice.directory.items import Item
from node.backoffice.directory.vault import DirectoryVault
from protocol.contracts.directory.entries import find_file, walk_changed, walk_entries
from protocol.contracts.directory.records import OWN_KINDS
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address, Hash32
from protocol.vm.view import View

UPLOAD_SECONDS: Final = SECONDS_PER_DAY
"""An upload that no transaction has named is wiped after this time."""
FILES_AT_ONCE: Final = 200


class Replica:
    """Keeps one vault in line with the chain. A new one goes through all files.

    Attributes:
        missing: the kind of each entry whose item the vault lacks, by account and commitment.
        missing_count: of those that officers have signed. Any member can name an item that never existed.
        recovered: grows whenever an item is no longer missing.
        revision: of the directory, up to which the rule has been applied.
    """

    def __init__(self, vault: DirectoryVault) -> None:
        self.vault = vault
        self.missing: dict[Address, dict[Hash32, int]] = {}
        self.missing_count = self.recovered = self.revision = 0
        self._erased: dict[Address, int] = {}
        self._erased_revision = 0
        """A search index from before this revision may have the name of somebody who was erased."""
        self._is_first_pass, self._has_news = True, False

    def follow(self, view: View, time_ms: int) -> bool:
        """Apply the rule to the next files that have changed; returns whether none is left.

        Args:
            time_ms: of the block after which the view is.
        """
        changed = list(islice(walk_changed(view, self.revision), FILES_AT_ONCE))
        if changed and self.vault.load_time_ms() != time_ms:
            self.vault.save_time_ms(time_ms)
        for revision, account in changed:
            self.reconcile(view, account)
            self.revision = revision
        if len(changed) == FILES_AT_ONCE:
            return False
        self._wipe_erased_uploads()
        if self._erased_revision:  # After every block, since the gateway may have been saving an older one.
            self.vault.wipe_indexes(below=self._erased_revision)
        if self._is_first_pass:
            for account in self.vault.list_accounts():
                if len(account) == 20 and find_file(view, account) is None:
                    self.reconcile(view, account)
            self._is_first_pass = False
        return True

    def reconcile(self, view: View, account: Address, *, verifies: bool = False) -> None:
        """Apply the rule to one file.

        Args:
            verifies: open each item, and count those that are damaged as missing.
        """
        vault, lacking = self.vault, dict[Hash32, int]()
        # If a member's own entry repeats a commitment, the officer's entry decides its kind.
        named = {entry.commitment: entry.kind for entry in reversed(list(walk_entries(view, account)))}
        filed, lacked = vault.list_filed(account), self.missing.get(account, {})
        for commitment, kind in named.items():
            is_here = commitment in filed
            if is_here and not verifies and commitment not in lacked:
                continue
            if not self._file_upload(account, commitment) and not (
                is_here and vault.find(account, commitment)
            ):
                lacking[commitment] = kind
        self._has_news |= bool(lacking.keys() - lacked.keys())
        self._note_missing(account, lacking)
        if (unnamed := filed - named.keys()) or not named:
            vault.wipe_filed(account, unnamed)
        if (file := find_file(view, account)) is not None and file.erased:
            self._erased[account] = file.erased
            self._erased_revision = max(self._erased_revision, file.revision)

    def _file_upload(self, account: Address, commitment: Hash32) -> bool:
        item = self.vault.find_upload(commitment)
        if item is None or item.account != account:
            return False
        self.vault.file_upload(account, commitment)
        return True

    def _note_missing(self, account: Address, lacking: dict[Hash32, int]) -> None:
        def count(kinds: dict[Hash32, int]) -> int:
            return sum(kind not in OWN_KINDS for kind in kinds.values())

        before = self.missing.pop(account, {})
        self.missing_count += count(lacking) - count(before)
        self.recovered += bool(before.keys() - lacking.keys())
        if lacking:
            self.missing[account] = lacking

    def _wipe_erased_uploads(self) -> None:
        """Wipe what was uploaded about somebody before their file was erased."""
        for commitment, time in self.vault.list_uploads().items() if self._erased else ():
            item = self.vault.find_upload(commitment)
            if item is not None and time <= self._erased.get(item.account, -1):
                self.vault.wipe_upload(commitment)
        self._erased.clear()

    def wipe_old_uploads(self, now: int, requested: Container[bytes] = ()) -> None:
        """Wipe the uploads that no transaction has named in time, except those that open requests name."""
        for commitment, time in self.vault.list_uploads().items():
            if time + UPLOAD_SECONDS <= now and commitment not in requested:
                self.vault.wipe_upload(commitment)

    def list_missing(self) -> list[tuple[Address, Hash32]]:
        """List the items that the vault lacks."""
        return [(account, commitment) for account, lacking in self.missing.items() for commitment in lacking]

    def lacks(self, account: Address, commitment: bytes) -> bool:
        """Return whether an item is missing."""
        return commitment in self.missing.get(account, ())

    def take_news(self) -> bool:
        """Return whether an item has gone missing since this was last asked."""
        has_news, self._has_news = self._has_news, False
        return has_news

    def accept(self, items: Iterable[Item], now: int) -> None:
        """Store those of some fetched items whose hashes are missing."""
        wanted = {item.compute_commitment(): item for item in items}
        wanted = {
            commitment: item for commitment, item in wanted.items() if self.lacks(item.account, commitment)
        }
        if wanted:
            self.vault.store(list(wanted.values()), now)
        for commitment, item in wanted.items():
            self._note_found(item.account, commitment)

    def accept_own(self, wanted: Iterable[tuple[Address, Hash32]]) -> None:
        """Look for missing items on this disk, where a late copy or a restore may have put them."""
        for account, commitment in wanted:
            if self.lacks(account, commitment) and (
                self._file_upload(account, commitment) or self.vault.find(account, commitment)
            ):
                self._note_found(account, commitment)

    def _note_found(self, account: Address, commitment: Hash32) -> None:
        self._note_missing(
            account, {one: kind for one, kind in self.missing[account].items() if one != commitment}
        )


def collect_items(
    vault: DirectoryVault, wanted: Sequence[tuple[Address, bytes]], bytes_max: int
) -> tuple[list[Item], int]:
    """Return those of some items that a vault has, up to a size, and for how many of them it has looked."""
    items, size = list[Item](), 0
    for count, (account, commitment) in enumerate(wanted):
        if size >= bytes_max:
            return items, count
        if (item := vault.find(account, commitment)) is not None:
            items.append(item)
            size += len(item.raw)
    return items, len(wanted)
