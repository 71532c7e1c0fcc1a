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
from node.common.i18n.message import Bilingual, join_messages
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
        with disk_errors("key.disk", Bilingual("list the keys", "列出密钥")):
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
                Bilingual("The key {name} was not opened.", "密钥 {name} 没有打开。", name=name),
                Bilingual("it is encrypted.", "它已加密。"),
                Bilingual(
                    "give its passphrase; a node reads it from the file that passphrase_file names in "
                    "coopd.toml",
                    "请给出口令；节点从 coopd.toml 中 passphrase_file 指定的文件读取",
                ),
            )
        else:
            from node.wallet import keystore  # slow to import, and an unencrypted key does without

            secret = keystore.decrypt(document, passphrase)
        if public_key_of(secret) != _public_key(key_file):
            raise _malformed(Bilingual("its public key does not match its secret key", "公钥与私钥不符"))
        return secret

    def destroy(self, name: str) -> None:
        """Destroy a key: first its name, then its content, as far as the disk really writes over it.

        Raises:
            OperationError: key.missing, key.name, key.disk.
        """
        path = self._file(name)
        with disk_errors("key.disk", Bilingual("destroy the key {name}", "销毁密钥 {name}", name=name)):
            try:
                path.rename(path.with_suffix(_DESTROYED))
            except FileNotFoundError:
                why = MISSING_FILE(path=path)
                raise _refused(
                    "missing",
                    Bilingual("No key was destroyed.", "没有销毁密钥。"),
                    why,
                    Bilingual("see: coopd keys show", "请看：coopd keys show"),
                ) from None
            sync(self._path)
        self.finish_destroying()

    def finish_destroying(self) -> None:
        """Destroy what has lost its name already.

        Raises:
            OperationError: key.disk.
        """
        with disk_errors("key.disk", Bilingual("destroy a key", "销毁密钥")):
            for path in self._path.glob(f"*{_DESTROYED}"):
                wipe(path)

    def save(self, name: str, secret: SecretKey, passphrase: str | None) -> KeyEntry:
        """Save a key that was made elsewhere.

        Raises:
            OperationError: as `create`.
        """
        path = self._file(name)
        document = self._write(secret, passphrase)
        with disk_errors("key.disk", Bilingual("save the key {name}", "保存密钥 {name}", name=name)):
            self._path.mkdir(mode=0o700, parents=True, exist_ok=True)
            self._check_folder()
            try:
                write_new(path, document)
            except FileExistsError:
                why = Bilingual(
                    "{path} exists, and a key is never overwritten.",
                    "{path} 已存在，密钥从不覆盖。",
                    path=path,
                )
                raise _refused(
                    "exists", NO_KEY_SAVED, why, Bilingual("choose another name", "请换一个名字")
                ) from None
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
        with disk_errors("key.disk", Bilingual("save the key {name}", "保存密钥 {name}", name=name)):
            write_over(self._file(name), document)

    def _write(self, secret: SecretKey, passphrase: str | None) -> bytes:
        """Write a key as its file holds it."""
        if passphrase == "":
            raise _refused(
                "passphrase",
                NO_KEY_SAVED,
                Bilingual("the passphrase is empty.", "口令为空。"),
                Bilingual("choose a passphrase", "请设定口令"),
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
        with disk_errors("key.disk", Bilingual("read the key {name}", "读取密钥 {name}", name=name)):
            try:
                document = _read_private(path)
            except FileNotFoundError:
                known = join_messages(self.names()) or NONE
                what = Bilingual("There is no key named {name}.", "没有名为 {name} 的密钥。", name=name)
                why = Bilingual(
                    "{path} contains: {known}.", "{path} 中有：{known}。", path=self._path, known=known
                )
                raise _refused(
                    "missing",
                    what,
                    why,
                    Bilingual(
                        "choose one of them, or: coop key new {name}",
                        "请从中指定一个，或：coop key new {name}",
                        name=name,
                    ),
                ) from None
            self._check_folder()
        try:
            document = decode_text(document, name).encode()
            return msgspec.json.decode(document, type=_KeyFile), document
        except (msgspec.MsgspecError, BadInput):
            raise _malformed(
                Bilingual("it is not a coop or coopd key file", "不是本程序的密钥文件")
            ) from None

    def _file(self, name: str) -> Path:
        if not _NAME.fullmatch(name):
            why = Bilingual(
                "a name must have 1 to {most} characters from a-z, 0-9, - and _, and cannot start with - or "
                "_.",
                "名字为 1 到 {most} 个 a-z、0-9、- 或 _ 字符，不以 - 或 _ 开头。",
                most=NAME_CHARS_MAX,
            )
            raise _refused(
                "name",
                Bilingual("This cannot be the name of a key.", "这不能作密钥名。"),
                why,
                Bilingual("choose another name", "请换一个名字"),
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
            raise _malformed(Bilingual("it is not a regular file", "不是普通文件"))
        _check_mode(path, mode, 0o077, "600")
        document = file.read(KEY_FILE_BYTES_MAX + 1)
    if len(document) > KEY_FILE_BYTES_MAX:
        raise _malformed(
            Bilingual("it is longer than {most:,} bytes", "长于 {most:,} 字节", most=KEY_FILE_BYTES_MAX)
        )
    return document


def _check_mode(path: Path, mode: int, forbidden: int, wanted: str) -> None:
    if mode & forbidden:
        why = Bilingual(
            "{path} has mode {mode:o}: other users of this machine can access the key.",
            "{path} 的权限为 {mode:o}：本机其他人可接触密钥。",
            path=path,
            mode=stat.S_IMODE(mode),
        )
        raise _refused(
            "mode",
            Bilingual("The key was not touched.", "没有动用密钥。"),
            why,
            Bilingual("chmod {wanted} {path}", "请执行 chmod {wanted} {path}", wanted=wanted, path=path),
        )


def _public_key(key_file: _KeyFile) -> PublicKey:
    try:
        data = bytes.fromhex(key_file.public_key)
    except ValueError:
        data = b""
    if not is_public_key(data):
        raise _malformed(Bilingual("its public key is not valid", "公钥无效"))
    return PublicKey(data)


def _read_plain(key_file: _KeyFile) -> SecretKey:
    try:
        return SecretKey(bytes.fromhex(key_file.secret_key))
    except (ValueError, Rejected):
        raise _malformed(Bilingual("it does not contain a secret key", "其内容不是私钥")) from None


def _malformed(why: Bilingual) -> OperationError:
    do = Bilingual("restore the file, or recover the key from its phrase", "请恢复文件，或用助记词找回密钥")
    return _refused(
        "malformed", Bilingual("The key file cannot be read.", "无法读取密钥文件。"), SENTENCE(text=why), do
    )


def _refused(kind: str, what: Bilingual, why: Bilingual, do: Bilingual) -> OperationError:
    return OperationError(f"key.{kind}", what, why, do)
