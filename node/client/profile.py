"""The member's folder: pinned chain, epochs, contacts, keys and receipts.

The genesis document is pinned once, at `coop connect`; from then on no node can pass off another chain. It
does not talk to a node. A file that is missing counts as empty; one that cannot be read is refused, and so is
never written over.
"""

from collections.abc import Sequence
from contextlib import suppress
from difflib import get_close_matches
from functools import cached_property, lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Final, TypeVar

import msgspec

from node.common.errors import OperationError, disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.fingerprint import compute_founding_number
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED, SENTENCE, SENTENCE_ABOUT, UNREADABLE_FILE
from node.common.i18n.translation import as_message, detail_of
from node.common.parsing import (
    BadInput,
    decode_json,
    decode_text,
    find_name,
    fold_name,
    read_file,
    read_text_file,
)
from node.wallet.home import (
    BOARD_FILE,
    CONNECTION_FILE,
    DEFAULT_KEY_FILE,
    find_account,
    find_account_file,
    find_wallet,
)
from node.wallet.keyring import Keyring
from protocol.addresses import HRP_MAIN, HRP_TEST, choose_hrp, format_address, parse_address
from protocol.chain.genesis import Genesis, decode_genesis
from protocol.crypto import is_public_key
from protocol.errors import Rejected
from protocol.types import Address, PublicKey, TxId

if TYPE_CHECKING:
    from node.client.verify.epochs import EpochChain
    from node.client.verify.receipts import Bundle
    from protocol.chain.evidence import Evidence

T = TypeVar("T")

EVIDENCE_FILE: Final = "evidence.json"
REMINDERS: Final = "ballots-to-open"
CONTACTS_FILE: Final = "contacts.json"
COOPS_FILE: Final = "other-coops.json"


class Connection(msgspec.Struct, frozen=True):
    """Where the node is, and whether it needs a token; and the gateways that are asked when it fails."""

    url: str
    token: str | None = None
    others: tuple[str, ...] = ()


class Chain(msgspec.Struct, frozen=True):
    """The chain that a member is pinned to."""

    genesis: Genesis

    @property
    def hrp(self) -> str:
        """Return the human part of its addresses."""
        return choose_hrp(self.genesis.is_dev)

    @property
    def fingerprint(self) -> str:
        """Return its genesis fingerprint, the number that the founders compared."""
        return compute_founding_number(self.genesis.compute_hash())


class Profile:
    """The data directory of one member."""

    is_persistent = True

    def __init__(self, path: Path | None) -> None:
        self.path = (path or find_wallet()).expanduser().absolute()

    @property
    def keyring(self) -> Keyring:
        """Return the member's keys."""
        return Keyring(self.path / "keys")

    def pin(self, connection: Connection, genesis: Genesis, *, replace: bool = False) -> None:
        """Remember node and chain.

        Raises:
            Failure: another chain is pinned already.
        """
        file = self.path / "genesis.bin"
        document = genesis.encode()
        if file.exists() and file.read_bytes() != document and not replace:
            raise Failure(
                _("Not connected: this node serves a different chain from yours."),
                _("{file} pins a different genesis; this may be the wrong node.", file=file),
                _("check the address; to change the chain on purpose: coop connect URL --replace"),
                "member.other_chain",
            )
        if file.exists() and file.read_bytes() != document:
            (self.path / "epochs.json").unlink(missing_ok=True)
        self._write(file, document)
        self._write(self.path / CONNECTION_FILE, msgspec.json.encode(connection))

    def is_connected(self) -> bool:
        """Return whether a chain is pinned."""
        return (self.path / "genesis.bin").exists()

    def _write(self, file: Path, data: bytes) -> None:
        with disk_errors("member.disk", _("save the file")):
            file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_whole(file, data)

    def connection(self) -> Connection:
        """Return where the node is.

        Raises:
            Failure: not connected yet.
        """
        if not (self.path / CONNECTION_FILE).exists():
            raise _not_connected(self.path)
        return _load_json(self.path / CONNECTION_FILE, Connection)

    def chain(self) -> Chain:
        """Return the chain that is pinned.

        Raises:
            Failure: not connected yet.
        """
        if not self.is_connected():
            raise _not_connected(self.path)
        file = self.path / "genesis.bin"
        try:
            return _decode_chain(read_file(file, file.stat().st_size))
        except Rejected:
            raise _damaged(
                file,
                _("restore it from a backup, or: coop connect URL --replace"),
            ) from None

    def epochs(self) -> "EpochChain":
        """Return the epochs that were proved before, proved again.

        Raises:
            Failure: not connected yet, or what was remembered does not hold.
        """
        from node.client.verify.epochs import EpochChain, Seen

        genesis, file = self.chain().genesis, self.path / "epochs.json"
        if not file.exists():
            return EpochChain(genesis)
        try:
            return EpochChain.restore(genesis, _load_json(file, Seen))
        except (BadInput, Rejected) as broken:
            raise Failure(
                _("The saved proofs for this chain cannot be read."),
                SENTENCE_ABOUT(subject=file, text=as_message(broken)),
                _(
                    "restore it from a backup, or remove it; if you remove it, a node could hide a fork from "
                    "you"
                ),
                "member.epochs_damaged",
            ) from None

    def save_epochs(self, epochs: "EpochChain") -> None:
        """Remember what is proved of the chain's epochs."""
        self._write(
            self.path / "epochs.json", msgspec.json.format(msgspec.json.encode(epochs.remember())) + b"\n"
        )

    def evidence(self) -> list[str]:
        """Return the evidence of a fork that was seen, as 0x-hex."""
        file = self.path / EVIDENCE_FILE
        return _load_json(file, list[str]) if file.exists() else []

    def save_evidence(self, evidence: "Sequence[Evidence]") -> None:
        """Keep evidence of a fork beside what was kept before; a file that cannot be read is put aside."""
        file = self.path / EVIDENCE_FILE
        try:
            before = self.evidence()
        except BadInput:
            file.rename(file.with_name(f"evidence.unread-{file.stat().st_mtime_ns}.json"))
            before = []
        kept = dict.fromkeys([*before, *["0x" + one.encode().hex() for one in evidence]])
        self._write(file, msgspec.json.encode(list(kept)) + b"\n")

    def contacts(self) -> dict[str, str]:
        """Return names and addresses."""
        file = self.path / CONTACTS_FILE
        return _load_json(file, dict[str, str]) if file.exists() else {}

    def save_contacts(self, contacts: dict[str, str]) -> None:
        """Replace names and addresses."""
        self._write(self.path / CONTACTS_FILE, msgspec.json.format(msgspec.json.encode(contacts)))

    def other_coops(self) -> dict[str, str]:
        """Return the names of other co-ops among the contacts, and their gateways."""
        file = self.path / COOPS_FILE
        return _load_json(file, dict[str, str]) if file.exists() else {}

    def save_other_coops(self, gateways: dict[str, str]) -> None:
        """Replace the other co-ops."""
        self._write(self.path / COOPS_FILE, msgspec.json.format(msgspec.json.encode(gateways)))

    def format_address(self, address: Address) -> str:
        """Write an address as this chain does."""
        return format_address(address, self.chain().hrp)

    def account_of(self, name: str) -> Address:
        """Return for which account a key signs: the one that it was given, else the one made from it."""
        try:
            return find_account(self.path, self.keyring.entry(name).public_key)
        except Rejected:
            raise _damaged(
                self._account_file(name),
                _("remove it, then: coop --as {name} key use ACCOUNT", name=name),
            ) from None

    def save_account(self, name: str, account: Address) -> None:
        """Remember for which account a key signs."""
        self._write(self._account_file(name), self.format_address(account).encode())
        vars(self).pop("_own_keys", None)

    def _account_file(self, name: str) -> Path:
        return find_account_file(self.path, self.keyring.entry(name).public_key)

    def find_address(self, who: str) -> Address:
        """Return the address of a contact, of a key of this folder, or that is typed out.

        Raises:
            Failure: nobody by that name, or an address of another network.
        """
        chain = self.chain()
        contacts, keys, plain = self.contacts(), self.keyring.names(), fold_name(who).replace(" ", "")
        name = None if is_address(who) else find_name(who, [*contacts, *keys])  # No name hides an address.
        if name is not None and name not in contacts:
            return self.account_of(name)
        try:
            hrp, address = parse_address(plain if name is None else contacts[name].strip())
        except Rejected as rejected:
            if name is None and not plain.startswith((HRP_MAIN + "1", HRP_TEST + "1")):
                names = {fold_name(known): known for known in (*contacts, *keys)}
                close = [names[near] for near in get_close_matches(fold_name(who), sorted(names))]
                raise Failure(
                    _("There is nobody called {who} here.", who=who[:40]),
                    _("closest matches: {names}.", names=join_messages(close))
                    if close
                    else _("no contact or key has that name."),
                    _("enter the address, or add it: coop contacts add {who} ADDRESS", who=who[:40]),
                    "member.no_contact",
                ) from None
            raise Failure(
                _("The address is not valid."),
                SENTENCE(text=as_message(detail_of(rejected))),
                _("copy it again; a typing error is likely"),
                "E1130 auth.bad_address",
                Exit.USAGE,
            ) from None
        if hrp != chain.hrp:
            raise Failure(
                _("The address belongs to another network."),
                _("it begins with {hrp}1, but addresses here begin with {chain}1.", hrp=hrp, chain=chain.hrp),
                _("ask for an address at this co-operative"),
                "E1130 auth.bad_address",
            )
        return address

    def name_of(self, address: Address) -> str:
        """Return what to call an address: the name of a contact or of an own key, or the short form."""
        text = self.format_address(address)
        with suppress(BadInput):  # What was done is shown all the same.
            for name, known in self.contacts().items():
                if known == text and name.strip() and not is_address(name):
                    return name
        return next(iter(self.list_keys_of(address)), shorten(text))

    def list_keys_of(self, account: Address) -> list[str]:
        """List the keys of this folder that act for an account, or did."""
        return [name for name, (_, address) in self._own_keys.items() if address == account]

    def name_of_key(self, public_key: bytes) -> str | None:
        """Return the name that a key has in this folder."""
        return next((name for name, (key, _) in self._own_keys.items() if key == public_key), None)

    def find_public_key(self, text: str) -> PublicKey:
        """Return a public key that is typed out, or that of a key of this folder.

        Raises:
            Failure: it is neither.
        """
        if name := find_name(text, self.keyring.names()):
            return self.keyring.entry(name).public_key
        with suppress(ValueError):
            key = bytes.fromhex(fold_name(text).replace(" ", "").removeprefix("0x"))
            if is_public_key(key):
                return PublicKey(key)
        raise Failure(
            NOTHING_SIGNED,
            _("{text!r} is not a public key, and no key here has that name.", text=text[:70]),
            _("copy the 0x and 66 characters that its owner sees with: coop key show"),
            "cli.bad_key",
            Exit.USAGE,
        )

    @cached_property
    def _own_keys(self) -> dict[str, tuple[PublicKey, Address]]:
        """The keys of this folder with their accounts, read once; a damaged key is left out."""
        keys = {}
        for name in self.keyring.names():
            with suppress(OperationError):
                keys[name] = self.keyring.entry(name).public_key, self.account_of(name)
        return keys

    def prefer_key(self, name: str) -> None:
        """Let a key act without `--as`, unless one of another account does so, or could."""
        same, chosen = self.list_keys_of(self.account_of(name)), self._load_chosen_key()
        if chosen in same or (chosen is None and len(same) == len(self.keyring.names())):
            self.choose_key(name)

    def save_sole_board(self, key: PublicKey) -> None:
        """Record that a key is the board of a single founder, unless this directory knows the board."""
        if not (self.path / BOARD_FILE).exists():
            self._write(self.path / BOARD_FILE, msgspec.json.encode({"threshold": 1, "keys": [key.hex()]}))

    def choose_key(self, name: str) -> None:
        """Let a key act without `--as`."""
        self._write(self.path / DEFAULT_KEY_FILE, name.encode())

    def _load_chosen_key(self) -> str | None:
        file = self.path / DEFAULT_KEY_FILE
        return find_name(read_text_file(file), self.keyring.names()) if file.exists() else None

    def pick_key(self, name: str | None) -> str:
        """Return the name of the key to act with: the one named, the only one, or the one that was chosen.

        Raises:
            Failure: there is none, or one must be named.
        """
        names = self.keyring.names()
        if name is not None:
            return find_name(name, names) or name
        if len(names) == 1:
            return names[0]
        if chosen := self._load_chosen_key():
            return chosen
        if not names:
            raise Failure(
                _("There is no key here."),
                _("{path} is empty.", path=self.path / "keys"),
                _("create one: coop key new NAME, or coop key recover NAME"),
                "member.no_key",
                Exit.USAGE,
            )
        raise Failure(
            _("Which key should be used?"),
            _("there are several: {names}.", names=join_messages(names)),
            _("choose one with --as NAME, or for all commands: coop key default NAME"),
            "member.which_key",
            Exit.USAGE,
        )

    def save_receipt(self, tx_id: TxId, bundle: "Bundle") -> Path | None:
        """Save a receipt; returns the file."""
        file = self.receipt_file(tx_id)
        self._write(file, msgspec.json.format(msgspec.json.encode(bundle)) + b"\n")
        return file

    def newest_receipt(self) -> Path:
        """Return the receipt that was saved last; a path that does not exist when there is none."""
        return next(iter(self.list_receipts()), self.path / "receipts" / "none")

    def list_receipts(self) -> list[Path]:
        """List the receipts that were saved, the newest first."""
        return sorted((self.path / "receipts").glob("*.json"), key=lambda file: -file.stat().st_mtime_ns)

    def receipt_file(self, tx_id: TxId) -> Path:
        """Return where the receipt of a transaction is saved."""
        return self.path / "receipts" / f"{tx_id.hex()}.json"


def shorten(address: str) -> str:
    """Shorten an address for people: its beginning and its last four characters."""
    return f"{address[:11]}...{address[-4:]}"


def is_address(text: str) -> bool:
    """Return whether a text is an address, whatever its case and spaces."""
    try:
        parse_address(fold_name(text).replace(" ", ""))
    except Rejected:
        return False
    return True


@lru_cache(1)
def _decode_chain(document: bytes) -> Chain:
    return Chain(decode_genesis(document))


def _load_json(file: Path, shape: type[T]) -> T:
    """Read a file that grows with use, so that no size of it is a wrong one."""
    with disk_errors("member.disk", _("read the file")):
        data = file.read_bytes()
    return decode_json(decode_text(data, str(file)), shape, str(file))


def _damaged(file: Path, do: Message) -> BadInput:
    return BadInput(
        "cli.bad_file",
        UNREADABLE_FILE(path=file),
        _("its content is damaged."),
        do,
    )


def _not_connected(path: Path) -> Failure:
    return Failure(
        _("Not connected to a co-operative yet."),
        _("{path} contains no chain.", path=path),
        _("connect to a node: coop connect http://127.0.0.1:9500"),
        "member.not_connected",
        Exit.USAGE,
    )
