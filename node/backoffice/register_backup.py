"""Put a registrar's register into a node's backup, and take it back after a loss.

The register is sealed on the registrar's machine. The gateway names the recovery key, but the gateway is the
operator's, so a key is used only after the registrar has given the fingerprint that the board told her.
"""

from base64 import b64decode, b64encode
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final, NamedTuple, TypeVar

from node.backoffice.register import Register
from node.client.json_values import from_hex, to_hex
from node.client.reader import Reader
from node.common.errors import OperationError, disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.i18n.shared_messages import KEEP_THE_PAPERS
from node.wallet.kyc_vault import KycRecord, Vault
from node.wallet.member_register import ENTRY_FILE
from node.wallet.recovery_key import (
    PUBLIC_FILE,
    compute_fingerprint,
    find_public_half,
    format_public_half,
    has_fingerprint,
)
from node.wallet.sealed_file import (
    REGISTER_BYTES_MAX,
    REGISTER_LOOKUPS_MAX,
    REGISTER_PART_BYTES_MAX,
    Header,
    Pepper,
    PersonalRecord,
    SealedEntry,
    check_intact,
    read_header,
    read_sealed,
    unreadable,
    write_sealed,
)
from protocol.addresses import parse_address
from protocol.crypto import SecretKey
from protocol.types import Address, PublicKey

T = TypeVar("T")

_NOT_SENT: Final = _("The register was not backed up.")


class SentRegister(NamedTuple):
    """The number of records that a node has received, and the fingerprint of the key that opens them."""

    records: int
    fingerprint: str


class RestoredRegister(NamedTuple):
    """The number of records that were restored, and of those that had been erased since the backup."""

    records: int
    erased: int


def send_register(
    reader: Reader, register: Register, signer: SecretKey, fingerprint: str = "", *, replace: bool = False
) -> SentRegister:
    """Seal the register to the board's recovery key, and send it to the gateway.

    Args:
        fingerprint: As the board has told it. It is needed the first time, and after the key was replaced.
        replace: Replace the node's copy even though it did not come from this vault.

    Raises:
        OperationError: backup.fingerprint, backup.other_register, backup.too_large; those of the vault.
        Failure: the gateway refuses.
    """
    listed = reader.call("backup_listRegisters", officer=register.owner)
    trusted = find_public_half(register.directory)
    key = _check_key(listed["recoveryKey"], trusted, fingerprint)
    own = reader.context.profile.format_address(register.owner)
    earlier = next((copy for copy in listed["registers"] if copy["registrar"] == own), None)
    if earlier is not None and trusted is None and not replace:
        raise _other_register(earlier["day"])
    vault = register.open_vault()
    commitments = vault.commitments()
    header = Header(reader.context.genesis.compute_hash(), register.owner, key)
    with _staging(register) as path:
        write_sealed(path, header, _list_entries(reader, register.owner, vault, commitments), signer)
        _upload(reader, register.owner, path)
    _trust(register, key)
    return SentRegister(len(commitments), compute_fingerprint(key))


@contextmanager
def fetch_register(reader: Reader, register: Register, registrar: Address) -> Iterator[Path]:
    """Download the node's sealed copy of a registrar's register into a temporary file.

    Raises:
        OperationError: backup.too_large, backup.sealed, papers.disk.
        Failure: the gateway has none, or refuses.
    """
    params = {"officer": register.owner, "registrar": registrar}
    with _staging(register) as path:
        with disk_errors("papers.disk", KEEP_THE_PAPERS), path.open("wb") as file:
            while part := reader.call("backup_readRegister", **params, offset=file.tell()):
                file.write(b64decode(part))
                _check_size(file.tell())
        if read_header(path).owner != registrar:
            raise unreadable(path, _("it belongs to another registrar"))
        yield path


def read_signer(path: Path) -> PublicKey:
    """Return the key that has signed a sealed register. Anybody can seal a file, so find out whose it is.

    Raises:
        OperationError: backup.sealed.
    """
    if (signer := check_intact(path)) is None:
        raise unreadable(path, _("no registrar has signed it"))
    return signer


def restore_register(reader: Reader, register: Register, path: Path, secret: SecretKey) -> RestoredRegister:
    """Add the records of a sealed register to the vault, except for those that have been erased since.

    Raises:
        OperationError: backup.other, backup.wrong_key, backup.sealed; nothing has changed then.
            papers.pepper: the records were restored, but the vault has another ID hashing secret.
    """
    genesis_hash, keeper = reader.context.genesis.compute_hash(), read_header(path).owner
    commitments, peppers = list[bytes](), list[bytes]()
    for entry in read_sealed(path, genesis_hash, secret):
        if isinstance(entry, PersonalRecord):
            commitments.append(entry.commitment)
        elif isinstance(entry, Pepper):
            peppers.append(entry.secret)
    erased = _fetch_erased(reader, register.owner, keeper, commitments)
    vault = register.open_vault()
    for commitment in erased:
        vault.erase(commitment)
    vault.save_all(
        KycRecord(entry.member, entry.name, entry.salt, entry.content)
        for entry in read_sealed(path, genesis_hash, secret)
        if isinstance(entry, PersonalRecord) and entry.commitment not in erased
    )
    if keeper == register.owner and find_public_half(register.directory) is None:
        _trust(register, secret.public_key)
    for pepper in peppers:
        vault.set_pepper(pepper)
    return RestoredRegister(len(commitments) - len(erased), len(erased))


def _check_key(offered: str | None, trusted: PublicKey | None, fingerprint: str) -> PublicKey:
    """Return the gateway's recovery key if the registrar has reason to trust it.

    No refusal shows the fingerprint of the gateway's key, because copying it from there would prove nothing.
    """
    do = _(
        "ask a director, not the operator, for the fingerprint of the recovery key, and add: --fingerprint "
        "FINGERPRINT"
    )
    key = None if offered is None else PublicKey(from_hex(offered))
    if key is None:
        why = _("this node has no recovery key.")
        do = _("ask its operator to run: coopd backup key FILE")
    elif has_fingerprint(key, fingerprint) if fingerprint else key == trusted:
        return key
    elif fingerprint:
        why = _(
            "the node's recovery key does not have this fingerprint, so somebody else might read the "
            "register."
        )
        do = _("check your typing; if it is right, tell the board")
    elif trusted is None:
        why = _("you have not confirmed the recovery key yet.")
    else:
        why = _(
            "the node's recovery key is no longer the one that you confirmed, {trusted}.",
            trusted=compute_fingerprint(trusted),
        )
    raise OperationError("backup.fingerprint", _NOT_SENT, why, do)


def _trust(register: Register, key: PublicKey) -> None:
    with disk_errors("papers.disk", KEEP_THE_PAPERS):
        register.directory.mkdir(mode=0o700, exist_ok=True)
        write_whole(register.directory / PUBLIC_FILE, format_public_half(key))


def _list_entries(
    reader: Reader, officer: Address, vault: Vault, commitments: Sequence[bytes]
) -> Iterator[SealedEntry]:
    if vault.has_pepper():
        yield Pepper(vault.pepper())
    accounts = dict[int, str | None]()
    for members in _batch(sorted({vault.open(one).member for one in commitments} - {0})):
        found = reader.call("backup_findAccounts", officer=officer, members=members)
        accounts.update(zip(members, found, strict=True))
    for commitment in commitments:
        record = vault.open(commitment)
        account = accounts.get(record.member)
        yield PersonalRecord(
            None if account is None else parse_address(account)[1],
            record.member,
            "record" if record.name == ENTRY_FILE else "attachment",
            record.name,
            record.salt,
            record.content,
            commitment,
        )


def _fetch_erased(reader: Reader, officer: Address, keeper: Address, commitments: list[bytes]) -> set[bytes]:
    params = {"officer": officer, "registrar": keeper}
    return set(commitments) & {
        from_hex(erased)
        for some in _batch([to_hex(one) for one in commitments])
        for erased in reader.call("backup_findErased", **params, commitments=some)
    }


def _upload(reader: Reader, officer: Address, path: Path) -> None:
    size = path.stat().st_size
    _check_size(size)
    with path.open("rb") as file:
        for offset in range(0, size, REGISTER_PART_BYTES_MAX):
            data = b64encode(file.read(REGISTER_PART_BYTES_MAX)).decode()
            reader.call("backup_putRegister", officer=officer, size=size, offset=offset, data=data)


def _check_size(size: int) -> None:
    if size > REGISTER_BYTES_MAX:
        raise OperationError(
            "backup.too_large",
            _("The register is too large for a node's backup."),
            _("it has {size:,} bytes; the limit is {limit:,}.", size=size, limit=REGISTER_BYTES_MAX),
            _(
                "erase the records whose retention has ended, or copy the directory papers-* to an encrypted "
                "disk"
            ),
        )


def _other_register(day: str) -> OperationError:
    return OperationError(
        "backup.other_register",
        _NOT_SENT,
        _(
            "it would replace your copy of {day}, which was not made from the register on this machine.",
            day=day,
        ),
        _("take that copy back first with coop kyc restore, or discard it with --replace"),
    )


@contextmanager
def _staging(register: Register) -> Iterator[Path]:
    """Provide a temporary path on the disk of the vault, because the usual one may be in memory."""
    with disk_errors("papers.disk", KEEP_THE_PAPERS):
        directory = TemporaryDirectory(prefix=".backup-", dir=register.directory.parent)
    with directory as name:
        yield Path(name) / "register.sealed"


def _batch(items: list[T]) -> Iterator[list[T]]:
    return (items[at : at + REGISTER_LOOKUPS_MAX] for at in range(0, len(items), REGISTER_LOOKUPS_MAX))
