"""Signed transactions without a receipt, saved on disk so that they are resent and not signed twice.

A transaction leaves the folder when its receipt is saved, when it was refused or has failed, or when a block
is later than its expiry. No silence of a node ends it.

It says nothing to people; sending is in `submit.py`.
"""

from enum import StrEnum
from pathlib import Path
from typing import Final

import msgspec

from node.client.instructions import list_calls, name_call
from node.client.profile import Profile
from node.client.rpc import NOT_YOURS, RpcClient
from node.common.errors import disk_errors
from node.common.failure import Failure, slug_of
from node.common.files import sync, write_whole
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE, UNREADABLE_FILE
from node.common.i18n.translation import as_message
from node.common.parsing import BadInput, read_json_file
from protocol.addresses import format_tx_id
from protocol.chain.transaction import SignedTransaction, decode_signed
from protocol.codec import Value
from protocol.errors import Rejected
from protocol.types import Address, TxId

FOLDER: Final = "outbox"


class Record(msgspec.Struct, frozen=True):
    """The file of one transaction.

    Args:
        key: name of the key that has signed for `account`; empty if the profile does not have it.
        command: digest of the words that were typed.
        height: of the chain before it was sent.
        signed_at: Unix seconds of this machine.
        is_told: the member has heard that it is in a block; only its proof is missing.
    """

    transaction: str
    key: str
    account: str
    command: str
    height: int
    signed_at: float
    is_told: bool = False


class TxStatus(StrEnum):
    """What a node says of a transaction; only an open one can still change."""

    OPEN = "open"
    COMMITTED = "committed"
    FAILED = "failed"
    EXPIRED = "expired"


class Unanswered(msgspec.Struct, frozen=True):
    """A transaction of the outbox."""

    signed: SignedTransaction
    record: Record

    @property
    def ref(self) -> str:
        """Return its id as people type it."""
        return format_tx_id(self.signed.id)

    def is_like(self, actors: tuple[Address, ...], calls: tuple[Value, ...], command: str) -> bool:
        """Return whether another one would do the same: by its calls, memos aside, or by the words typed.

        The same words give other arguments where they say `+30d`, or "all that I owe".
        """
        is_retyped = bool(command) and command == self.record.command
        own = [_summarise(call, is_retyped) for call in list_calls(self.signed.tx.program)]
        other = [_summarise(call, is_retyped) for call in calls]
        return (self.signed.tx.actors, own) == (actors, other)

    def fetch_status(self, client: RpcClient) -> TxStatus:
        """Ask what has become of it.

        Raises:
            Failure: the node does not answer.
        """
        try:
            # The block first: what is not found after it was in none up to it.
            is_late = (
                client.call("chain_getHeader", block="latest")["time"] // 1_000 > self.signed.tx.valid_until
            )
            if status := _fetch_final_status(client, self.ref):
                return status
            # A node that began with a later snapshot has not seen the blocks that could hold it.
            client.call("chain_getHeader", block=self.record.height + 1)
        except Failure as failure:
            if slug_of(failure) not in ("chain.pruned", "chain.height_unavailable"):
                raise
            return TxStatus.OPEN
        return TxStatus.EXPIRED if is_late else TxStatus.OPEN


class Outbox:
    """Open the outbox of a member's folder, for the chain that is pinned.

    Args:
        folder: keeps the transactions in its place, one level below a folder of the profile.
    """

    def __init__(self, home: Profile, folder: Path | None = None) -> None:
        self._home = home
        self._genesis_hash = home.chain().genesis.compute_hash()
        self._folder = folder or home.path / FOLDER / self._genesis_hash.hex()[:16]

    def load(self, account: bytes | None = None) -> list[Unanswered]:
        """List what has no answer, the newest first: all, or what was signed for one account.

        Raises:
            BadInput: a file cannot be read.
        """
        found = [one for one in self._list() if not self._home.receipt_file(one.signed.id).exists()]
        found = [one for one in found if account is None or account in one.signed.tx.actors]
        return sorted(found, key=lambda one: -one.record.signed_at)

    def find(self, tx_id: TxId) -> Unanswered | None:
        """Return a transaction, or None if it is not in the outbox.

        Raises:
            BadInput: its file cannot be read.
        """
        file = self._file(tx_id)
        return self._load(file) if file.exists() else None

    def save(self, one: Unanswered) -> None:
        """Bring a transaction to the disk.

        Raises:
            OperationError: member.disk.
        """
        with disk_errors("member.disk", _("save the signed transaction")):
            for folder in (self._folder.parent, self._folder):
                if not folder.is_dir():
                    folder.mkdir(mode=0o700, exist_ok=True)
                    sync(folder.parent)
            write_whole(self._file(one.signed.id), msgspec.json.encode(one.record) + b"\n")

    def mark_told(self, one: Unanswered) -> None:
        """Remember that the member has heard of its block: an equal one is meant from now on."""
        self.save(Unanswered(one.signed, msgspec.structs.replace(one.record, is_told=True)))

    def remove(self, tx_id: TxId) -> None:
        """Forget a transaction that has its answer."""
        self._file(tx_id).unlink(missing_ok=True)

    def _list(self) -> list[Unanswered]:
        return [one for file in self._folder.glob("*.json") if (one := self._load(file))]

    def _file(self, tx_id: TxId) -> Path:
        return self._folder / f"{tx_id.hex()}.json"

    def _load(self, file: Path) -> Unanswered | None:
        try:
            record = read_json_file(file, Record)
            signed = decode_signed(bytes.fromhex(record.transaction[2:]), self._genesis_hash)
        except (ValueError, Rejected) as broken:
            if not file.exists():
                return None  # Another command has got its answer just now.
            do = _("check with coop statement whether it went through; then remove the file")
            raise BadInput(
                "cli.bad_file", UNREADABLE_FILE(path=file), SENTENCE(text=as_message(broken)), do
            ) from None
        return Unanswered(signed, record)


def _summarise(call: Value, is_retyped: bool) -> Value:
    """Return what two equal calls share: the method, and unless retyped all arguments but the memo."""
    match call:
        case (contract, method, *_) if is_retyped:
            return contract, method
    if named := name_call(call):
        return named.name, *[value for name, value in named.arguments.items() if name != "memo"]
    return call


def _fetch_final_status(client: RpcClient, ref: str) -> TxStatus | None:
    try:
        status = client.call("tx_get", id=ref)["status"]
    except Failure as failure:
        # A gateway that keeps records private says of an unknown transaction that it is not the caller's.
        # It says the same of a committed one to an anonymous caller, who therefore learns nothing from it.
        slug = slug_of(failure)
        if slug not in ("tx.unknown", "tx.fault") and not (slug == NOT_YOURS and client.is_signed_in):
            raise
        return None
    return TxStatus(status) if status in (TxStatus.COMMITTED, TxStatus.FAILED) else None
