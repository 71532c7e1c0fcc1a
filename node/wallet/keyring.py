"""A folder of named keys, one file a key: what `coop key new|recover|show` and a node's start work on.

Knows files and modes. Encryption is `keystore.py`, words are `phrase.py`; an address comes from a key
policy and is not known here. A passphrase of None writes the secret in the clear, with a marker that says
so: for the keys of demonstration networks, and for nodes whose disk is protected by other means.

Rules:
    1. A file is mode 0600, its folder writable by its owner alone; anything looser is refused, not repaired.
    2. A key appears under its name whole and on disk, or not at all; a name is never given to another one.
    3. Neither an error nor a log line contains a secret, a phrase or a passphrase.
"""

import os
import re
import secrets
import stat
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Literal

import msgspec

from node.common.errors import OperationError, disk_errors
from node.common.files import sync, wipe, write_new, write_over
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import MISSING_FILE, NO_KEY_SAVED, NONE, SENTENCE
from node.common.parsing import BadInput, decode_text
from node.wallet.derivation import compute_member_key
from node.wallet.phrase import Phrase, read_phrase
from protocol.crypto import SecretKey, is_public_key, public_key_of
from protocol.errors import Rejected
from protocol.types import PublicKey

KEY_FILE_BYTES_MAX: Final = 65_536
NAME_CHARS_MAX: Final = 32

_NAME: Final = re.compile(rf"[a-z0-9][a-z0-9_-]{{0,{NAME_CHARS_MAX - 1}}}")
_SUFFIX: Final = ".json"
_DESTROYED: Final = ".destroyed"
_WARNING: Final = "UNENCRYPTED SECRET KEY: whoever reads this file can sign"


@dataclass(frozen=True, slots=True)
class KeyEntry:
    """Say what is known of a key without opening it."""

    name: str
    public_key: PublicKey
    encrypted: bool


class _KeyFile(msgspec.Struct, frozen=True):
    """The part of a key file that this module reads; a sealed one also holds the fields of `keystore.py`."""

    kind: Literal["sealed", "unencrypted"]
    public_key: str
    secret_key: str = ""


class Keyring:
    """Open the folder of keys at a path; the folder is made by the first key.

    Args:
        demo: seal with a cheap scrypt, for keys of local test networks only.
    """

    __slots__ = ("_demo", "_path")

    def __init__(self, path: Path, *, demo: bool = False) -> None:
        self._path = path
        self._demo = demo

    def create(self, name: str, passphrase: str | None) -> KeyEntry:
        """Draw a key from the chance of the operating system and save it.

        No phrase leads back to it, which is right for a node. For a member: `new_phrase`, show it, `recover`.

        Raises:
            OperationError: key.exists, key.name, key.passphrase, key.mode, key.disk.
        """
        return self.save(name, SecretKey(secrets.token_bytes(32)), passphrase)

    def recover(self, name: str, phrase: Phrase | str, passphrase: str | None, index: int = 0) -> KeyEntry:
        """Save a member key of a recovery phrase, the first one unless another index is given.

        Raises:
            OperationError: as `create`, and those of `read_phrase`.
        """
        if isinstance(phrase, str):
            phrase = read_phrase(phrase)
        return self.save(name, compute_member_key(phrase.seed(), index), passphrase)

    def names(self) -> tuple[str, ...]:
        """List the keys of the folder, sorted; none when there is no folder."""
        with disk_errors("key.disk", _("list the keys")):
            if not self._path.exists():
                return ()
            found = [
                entry.name.removesuffix(_SUFFIX) for entry in self._path.iterdir() if entry.suffix == _SUFFIX
            ]
        return tuple(sorted(name for name in found if _NAME.fullmatch(name)))

    def entry(self, name: str) -> KeyEntry:
        """Read what is known of a key without its passphrase.

        Raises:
            OperationError: key.missing, key.name, key.mode, key.malformed, key.disk.
        """
        key_file, _ = self._read(name)
        return KeyEntry(name, _public_key(key_file), key_file.kind == "sealed")

    def load(self, name: str, passphrase: str | None) -> SecretKey:
        """Open a key. The passphrase is not looked at when the key is unencrypted.

        Raises:
            OperationError: as `entry`, and key.passphrase, key.wrong_passphrase.
        Cost: about 0.4 s and 128 MiB for a sealed key.
        """
        key_file, document = self._read(name)
        if key_file.kind == "unencrypted":
            secret = _read_plain(key_file)
        elif passphrase is None:
            raise _refused(
                "passphrase",
                _("The key {name} was not opened.", name=name),
                _("it is encrypted."),
                _(
                    "give its passphrase; a node reads it from the file that passphrase_file names in "
                    "coopd.toml"
                ),
            )
        else:
            from node.wallet import keystore  # slow to import, and an unencrypted key does without

            secret = keystore.decrypt(document, passphrase)
        if public_key_of(secret) != _public_key(key_file):
            raise _malformed(_("its public key does not match its secret key"))
        return secret

    def destroy(self, name: str) -> None:
        """Destroy a key: first its name, then its content, as far as the disk really writes over it.

        Raises:
            OperationError: key.missing, key.name, key.disk.
        """
        path = self._file(name)
        with disk_errors("key.disk", _("destroy the key {name}", name=name)):
            try:
                path.rename(path.with_suffix(_DESTROYED))
            except FileNotFoundError:
                why = MISSING_FILE(path=path)
                raise _refused(
                    "missing",
                    _("No key was destroyed."),
                    why,
                    _("see: coopd keys show"),
                ) from None
            sync(self._path)
        self.finish_destroying()

    def finish_destroying(self) -> None:
        """Destroy what has lost its name already.

        Raises:
            OperationError: key.disk.
        """
        with disk_errors("key.disk", _("destroy a key")):
            for path in self._path.glob(f"*{_DESTROYED}"):
                wipe(path)

    def save(self, name: str, secret: SecretKey, passphrase: str | None) -> KeyEntry:
        """Save a key that was made elsewhere.

        Raises:
            OperationError: as `create`.
        """
        path = self._file(name)
        document = self._write(secret, passphrase)
        with disk_errors("key.disk", _("save the key {name}", name=name)):
            self._path.mkdir(mode=0o700, parents=True, exist_ok=True)
            self._check_folder()
            try:
                write_new(path, document)
            except FileExistsError:
                why = _("{path} exists, and a key is never overwritten.", path=path)
                raise _refused("exists", NO_KEY_SAVED, why, _("choose another name")) from None
        return KeyEntry(name, public_key_of(secret), passphrase is not None)

    def replace(self, name: str, secret: SecretKey, passphrase: str | None) -> None:
        """Put the same key under another passphrase, or under none; whole, or as it was.

        Raises:
            OperationError: key.missing, key.name, key.passphrase, key.mode, key.disk.
        """
        assert self.entry(name).public_key == public_key_of(secret), (
            "the place of a key is for that key alone"
        )
        document = self._write(secret, passphrase)
        with disk_errors("key.disk", _("save the key {name}", name=name)):
            write_over(self._file(name), document)

    def _write(self, secret: SecretKey, passphrase: str | None) -> bytes:
        """Write a key as its file holds it."""
        if passphrase == "":
            raise _refused(
                "passphrase",
                NO_KEY_SAVED,
                _("the passphrase is empty."),
                _("choose a passphrase"),
            )
        fields: dict[str, object]
        if passphrase is None:
            fields = {"kind": "unencrypted", "warning": _WARNING, "secret_key": secret.reveal().hex()}
        else:
            from node.wallet import keystore

            fields = {"kind": "sealed", **keystore.encrypt(secret, passphrase, demo=self._demo)}
        public_key = public_key_of(secret).hex()
        return (
            msgspec.json.format(msgspec.json.encode({**fields, "public_key": public_key}), indent=2) + b"\n"
        )

    def _read(self, name: str) -> tuple[_KeyFile, bytes]:
        path = self._file(name)
        with disk_errors("key.disk", _("read the key {name}", name=name)):
            try:
                document = _read_private(path)
            except FileNotFoundError:
                known = join_messages(self.names()) or NONE
                what = _("There is no key named {name}.", name=name)
                why = _("{path} contains: {known}.", path=self._path, known=known)
                raise _refused(
                    "missing",
                    what,
                    why,
                    _("choose one of them, or: coop key new {name}", name=name),
                ) from None
            self._check_folder()
        try:
            document = decode_text(document, name).encode()
            return msgspec.json.decode(document, type=_KeyFile), document
        except (msgspec.MsgspecError, BadInput):
            raise _malformed(_("it is not a coop or coopd key file")) from None

    def _file(self, name: str) -> Path:
        if not _NAME.fullmatch(name):
            why = _(
                "a name must have 1 to {most} characters from a-z, 0-9, - and _, and cannot start with - or "
                "_.",
                most=NAME_CHARS_MAX,
            )
            raise _refused(
                "name",
                _("This cannot be the name of a key."),
                why,
                _("choose another name"),
            )
        return self._path / f"{name}{_SUFFIX}"

    def _check_folder(self) -> None:
        _check_mode(self._path, self._path.stat().st_mode, 0o022, "700")


def _read_private(path: Path) -> bytes:
    """Read a file after looking at the mode of what was really opened."""
    # Not blocking: a pipe in the place of the file is refused instead of waited for.
    with open(os.open(path, os.O_RDONLY | os.O_CLOEXEC | os.O_NONBLOCK), "rb") as file:
        mode = os.fstat(file.fileno()).st_mode
        if not stat.S_ISREG(mode):
            raise _malformed(_("it is not a regular file"))
        _check_mode(path, mode, 0o077, "600")
        document = file.read(KEY_FILE_BYTES_MAX + 1)
    if len(document) > KEY_FILE_BYTES_MAX:
        raise _malformed(_("it is longer than {most:,} bytes", most=KEY_FILE_BYTES_MAX))
    return document


def _check_mode(path: Path, mode: int, forbidden: int, wanted: str) -> None:
    if mode & forbidden:
        why = _(
            "{path} has mode {mode:o}: other users of this machine can access the key.",
            path=path,
            mode=stat.S_IMODE(mode),
        )
        raise _refused(
            "mode",
            _("The key was not touched."),
            why,
            _("chmod {wanted} {path}", wanted=wanted, path=path),
        )


def _public_key(key_file: _KeyFile) -> PublicKey:
    try:
        data = bytes.fromhex(key_file.public_key)
    except ValueError:
        data = b""
    if not is_public_key(data):
        raise _malformed(_("its public key is not valid"))
    return PublicKey(data)


def _read_plain(key_file: _KeyFile) -> SecretKey:
    try:
        return SecretKey(bytes.fromhex(key_file.secret_key))
    except (ValueError, Rejected):
        raise _malformed(_("it does not contain a secret key")) from None


def _malformed(why: Message) -> OperationError:
    do = _("restore the file, or recover the key from its phrase")
    return _refused("malformed", _("The key file cannot be read."), SENTENCE(text=why), do)


def _refused(kind: str, what: Message, why: Message, do: Message) -> OperationError:
    return OperationError(f"key.{kind}", what, why, do)
