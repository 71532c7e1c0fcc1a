"""Compare a restored data directory with what the ledger names, and list what is still missing."""

from collections.abc import Iterator
from contextlib import closing, suppress
from pathlib import Path

from node.backoffice.directory.backup import count_missing
from node.backoffice.directory.reading import find_document
from node.common.config import Config
from node.common.i18n.message import _
from node.store.backup.data_directory import FINDING_TEXTS, UNOPENED
from node.store.backup.folder import BackupFolder
from node.store.backup.history import lacks_history
from node.store.backup.last_backup import load_last_backup
from node.store.backup.omissions import Omission, find_registers, find_set_aside
from node.store.backup.private_files import find_own_address
from node.store.store import Store
from node.wallet.recovery_key import find_public_half
from protocol.contracts import auth
from protocol.contracts.audit.records import FINDINGS, NO_TEXT
from protocol.contracts.directory.records import DIRECTORY
from protocol.vm.view import View


def list_still_missing(config: Config, backup: BackupFolder | None = None) -> list[Omission]:
    """List what a node lacks after a restore or an `unseal`; by default compared with its latest backup."""
    if backup is None and (last := load_last_backup(config)) is not None:
        backup = BackupFolder(Path(last.place))
    with closing(Store.open(config.store_path, readonly=True)) as store:
        found = [*_find_items(config, store), *_find_history(store, backup)]
        if (config.home / UNOPENED).exists():  # The texts of findings and a founder's register may be in it.
            what, why = _("Still missing: the private files."), _("they are still sealed after the restore.")
            do = _("ask a director to enter the recovery key: coopd backup unseal")
            return [Omission("unopened", what, why, do), *found]
        found += _find_texts(config, store)
    return [*found, *find_registers(config, find_public_half(config.home)), *find_set_aside(config)]


def _find_history(store: Store, backup: BackupFolder | None) -> Iterator[Omission]:
    with suppress(OSError):  # The backup's disk need not be available.
        if backup is not None and lacks_history(store, backup):
            yield Omission(
                "history",
                _(
                    "Still missing: the statements, receipts and reports up to block {height:,}.",
                    height=store.base(),
                ),
                _("this node began with a snapshot."),
                _("once the node is running: coopd backup restore-history FOLDER"),
            )


def _find_items(config: Config, store: Store) -> Iterator[Omission]:
    with store.view() as state:
        is_holder = auth.holds_role(View(state), find_own_address(config), DIRECTORY)
    if is_holder and (count := count_missing(store, config.home)):
        yield Omission(
            "directory",
            _("Still missing: {count:,} of the items of the member directory.", count=count),
            _("the ledger names them, but this node does not have them."),
            _(
                "start another directory node, or run coopd backup unseal FOLDER with a backup that has "
                "them; failing both, a registrar enters them again"
            ),
        )
    if is_holder and (count := count_missing(store, config.home, of_members=True)):
        yield Omission(
            "members_lists",
            _(
                "Still missing: {count:,} of the lists of nominees, destinations and staff numbers.",
                count=count,
            ),
            _("the ledger names them, but this node does not have them."),
            _("unseal a backup that has them, or ask those members to enter them again"),
        )


def _find_texts(config: Config, store: Store) -> Iterator[Omission]:
    """The text of a finding and its answer are each in the member directory, or in envelopes on a node."""
    stored = {path.name.partition("-")[0] for path in (config.home / FINDING_TEXTS).glob("*/*")}
    with store.view() as state:
        view = View(state)
        named = {digest for __, row in FINDINGS.scan(view) for digest in (row.text, row.answer)} - {NO_TEXT}
        count = sum(digest.hex() not in stored and find_document(view, digest) is None for digest in named)
    if count:
        yield Omission(
            "findings",
            _("Still missing: {count:,} of the texts of audit findings.", count=count),
            _("the ledger names them, but this node does not have them."),
            _("read them at the node to which they were sent, or ask their authors to send them again"),
        )
