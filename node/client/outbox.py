"""Signed transactions without a receipt, saved on disk so that they are resent and not signed twice.

A transaction leaves the folder when its receipt is saved, when it has failed, when no node has taken it, or
when a gateway refuses it for good. No silence of a node ends it.

It says nothing to people; sending is in `submit.py`.
"""

from enum import StrEnum
from pathlib import Path
from typing import Any, Final

import msgspec

from node.client.instructions import list_calls, name_call
from node.client.profile import Profile
from node.client.rpc import NOT_YOURS, RpcClient
from node.client.transactions import WAIT_MS, fetch_or_send
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure, slug_of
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

    def send_again(self, client: RpcClient, wait_ms: int = WAIT_MS) -> dict[str, Any]:
        """Return its receipt as JSON-RPC writes it, sending it again if necessary.

        Raises:
            Failure: there is no receipt. Unless the failure `is_final`, there may be one later or elsewhere.
        """
        try:
            return fetch_or_send(client, self.signed, wait_ms)
        except Failure as failure:
            if slug_of(failure) != "tx.expired" or failure.is_final or failure.is_applied_unknown:
                raise
            return self._ask_earlier_release(client, failure)

    def fetch_status(self, client: RpcClient) -> TxStatus:
        """Ask what has become of it, without giving it another chance to be executed.

        Raises:
            Failure: the node does not answer.
        """
        try:
            if self._has_expired(client):
                receipt = self.send_again(client, 0)
            else:
                receipt = client.call("tx_getReceipt", id=self.ref)["receipt"]
        except Failure as failure:
            if failure.exit_code is Exit.UNREACHABLE:
                raise
            return TxStatus.EXPIRED if failure.is_final else TxStatus.OPEN
        return TxStatus.COMMITTED if receipt["ok"] else TxStatus.FAILED

    def _has_expired(self, client: RpcClient) -> bool:
        return bool(
            client.call("chain_getHeader", block="latest")["time"] // 1_000 > self.signed.tx.valid_until
        )

    def _ask_earlier_release(self, client: RpcClient, refusal: Failure) -> dict[str, Any]:
        """Decide in the place of a gateway that answers `tx.expired` without looking for a receipt."""
        url = client.url_in_use
        # The block first: what is not found after it was in none up to it.
        is_late = self._has_expired(client)
        try:
            return dict(client.call("tx_getReceipt", id=self.ref)["receipt"])
        except Failure as failure:
            # A gateway that keeps records private says of an unknown transaction that it is not the caller's.
            # It says the same of a committed one to an anonymous caller, who therefore learns nothing.
            if slug_of(failure) != "tx.unknown" and not (
                slug_of(failure) == NOT_YOURS and client.is_signed_in
            ):
                raise
        # This fails on a node that began with a later snapshot, and so lacks the blocks that could hold it.
        client.call("chain_getHeader", block=self.record.height + 1)
        refusal.is_final = is_late and client.url_in_use == url
        raise refusal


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
