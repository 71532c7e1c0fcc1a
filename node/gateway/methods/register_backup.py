"""RPC methods by which a registrar puts her register into this node's backup, and fetches it after a loss.

A register is sealed to the recovery key before it leaves the registrar's machine, so the node cannot read it.
It travels in parts, and replaces the registrar's previous copy only when it is complete and signed.
"""

import asyncio
import os
import time
from base64 import b64decode, b64encode
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Annotated, Any, Final

import msgspec

from node.client.json_values import from_hex, parse_network_address, to_hex
from node.common.errors import OperationError
from node.common.files import name_draft, sync
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method, Scope
from node.gateway.method_access import Access
from node.gateway.methods.param_types import AddressParam, Hex, Number, Params
from node.gateway.permissions import owners
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.gateway.sign_in import Proof, check_now
from node.store.backup.data_directory import REGISTERS
from node.store.backup.erasures import is_erased
from node.store.backup.sealed_folder import UPLOAD_SUFFIX, SealedFolder
from node.store.environment import DISK_FREE_BYTES_MIN, free_disk_bytes
from node.wallet.recovery_key import find_public_half
from node.wallet.sealed_file import (
    REGISTER_BYTES_MAX,
    REGISTER_LOOKUPS_MAX,
    REGISTER_PART_BYTES_MAX,
    Header,
    check_intact,
    read_header,
)
from protocol.contracts import auth
from protocol.contracts.members.records import MEMBERS
from protocol.contracts.restrictions import is_stopped
from protocol.types import Address, PublicKey

DISK_RESERVE_BYTES: Final = 2 * DISK_FREE_BYTES_MIN
"""An upload must leave this much free, so that it cannot stop the node."""

Offset = Annotated[int, msgspec.Meta(ge=0, lt=1 << 53)]


class RegistrarParams(Params):
    """The registrar who calls."""

    officer: AddressParam


class RegisterPartParams(RegistrarParams):
    """A part of a sealed register."""

    size: Offset
    offset: Offset
    data: str


class RegisterReadParams(RegistrarParams):
    """A place in the sealed register of a registrar."""

    registrar: AddressParam
    offset: Offset


class MemberNumbersParams(RegistrarParams):
    """Member numbers."""

    members: Annotated[list[Number], msgspec.Meta(max_length=REGISTER_LOOKUPS_MAX)]


class ErasedParams(RegistrarParams):
    """The commitments of records in a registrar's register."""

    registrar: AddressParam
    commitments: Annotated[list[Hex], msgspec.Meta(max_length=REGISTER_LOOKUPS_MAX)]


class RegisterCopy(Form):
    """A sealed register that this node has, and the day in UTC on which it arrived."""

    registrar: str
    day: str
    size: int


class Registers(Form):
    """The public half of the recovery key, or nil if none is installed, and the registers."""

    recovery_key: str | None
    registers: list[RegisterCopy]


async def list_registers(call: Call, params: RegistrarParams) -> Registers:
    """List the registers. The recovery key is the operator's word: check its fingerprint with the board."""
    _check_registrar(call, params.officer)
    with _using_disk():
        key = find_public_half(call.service.home)
        copies = [
            RegisterCopy(call.name(owner), str(file.day), file.path.stat().st_size)
            for owner, file in _open_folder(call).find_newest("register").items()
        ]
    return Registers(None if key is None else to_hex(key), copies)


async def put_register(call: Call, params: RegisterPartParams) -> bool:
    """Store a part, and return whether it has completed the register. A part may be sent again."""
    registrar, folder = _check_registrar(call, params.officer), _open_folder(call)
    try:
        data = b64decode(params.data, validate=True)
    except ValueError:
        raise RpcFailure("backup.bad_upload") from None
    for size, limit in ((len(data), REGISTER_PART_BYTES_MAX), (params.size, REGISTER_BYTES_MAX)):
        if size > limit:
            raise RpcFailure("rpc.too_large", asked=size, unit="bytes", limit=limit)
    draft = folder.path / f"{registrar.hex()}{UPLOAD_SUFFIX}"
    with _using_disk():
        if (key := find_public_half(call.service.home)) is None:
            raise RpcFailure("backup.no_recovery_key")
        if free_disk_bytes(call.service.home) - (params.size - params.offset) < DISK_RESERVE_BYTES:
            raise RpcFailure("backup.no_space")
        _write_part(draft, params, data)
        if params.offset + len(data) < params.size:
            return False
        await _accept(call, draft, registrar, key)
    return True


async def read_register(call: Call, params: RegisterReadParams) -> str:
    """Return a part of a sealed register in base64; it is empty at the end."""
    _check_registrar(call, params.officer)
    registrar = parse_network_address(params.registrar, call.facts.hrp)
    with _using_disk():
        if (copy := _open_folder(call).find_newest("register").get(registrar)) is None:
            raise RpcFailure("backup.no_register")
        with copy.path.open("rb") as file:
            file.seek(min(params.offset, REGISTER_BYTES_MAX))
            return b64encode(file.read(REGISTER_PART_BYTES_MAX)).decode()


async def find_accounts(call: Call, params: MemberNumbersParams) -> list[str | None]:
    """Return the account of each member number, or nil if there is no such member."""
    _check_registrar(call, params.officer)
    with call.view() as view:
        rows = [MEMBERS.get(view, MEMBERS.key(member)) for member in params.members]
    return [None if row is None else call.name(row.account) for row in rows]


async def find_erased(call: Call, params: ErasedParams) -> list[str]:
    """Return those of some commitments whose records have been erased."""
    _check_registrar(call, params.officer)
    keeper = parse_network_address(params.registrar, call.facts.hrp)
    commitments = [from_hex(text, "commitments") for text in params.commitments]
    with call.view() as view:
        return [
            to_hex(one)
            for one in commitments
            if len(one) == 32 and is_erased(view, one, lambda owner: owner == keeper)
        ]


def _check_registrar(call: Call, officer: str) -> Address:
    own = parse_network_address(officer, call.facts.hrp)
    with call.view() as view:
        if not auth.holds_role(view, own, auth.REGISTRAR) or is_stopped(view, own):
            raise RpcFailure("auth.role", rule="backup.registrar", limit=auth.REGISTRAR)
    return own


def _open_folder(call: Call) -> SealedFolder:
    return SealedFolder(call.service.home / REGISTERS)


@contextmanager
def _using_disk() -> Iterator[None]:
    try:
        yield
    except (OSError, OperationError) as failure:
        raise RpcFailure("backup.no_space") from failure


def _write_part(draft: Path, params: RegisterPartParams, data: bytes) -> None:
    received = draft.stat().st_size if draft.exists() else 0
    if params.offset > received or params.offset + len(data) > params.size:
        raise RpcFailure("backup.bad_upload")
    draft.parent.mkdir(mode=0o700, exist_ok=True)
    with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_CLOEXEC, 0o600), "wb") as file:
        file.truncate(file.seek(params.offset))
        file.write(data)


async def _accept(call: Call, upload: Path, registrar: Address, key: PublicKey) -> None:
    """Replace a registrar's copy with a complete upload, if a key of that account has signed it."""
    folder, genesis_hash = _open_folder(call), call.facts.genesis_hash
    target = folder.locate_today("register", registrar)
    draft = _set_aside(upload, target)
    try:
        signer = await asyncio.to_thread(_find_signer, draft, Header(genesis_hash, registrar, key))
        if signer is None:
            raise RpcFailure("backup.bad_upload")
        now = int(time.time())
        with call.view() as view:
            check_now(Proof(genesis_hash, "", registrar, signer, now + 1), view, now)
        await asyncio.to_thread(sync, draft)
        draft.replace(target)
    finally:
        draft.unlink(missing_ok=True)
    sync(folder.path)
    for file in folder.list_files():
        if file.owner == registrar and file.path != target:
            file.path.unlink(missing_ok=True)


def _set_aside(upload: Path, target: Path) -> Path:
    """Rename an upload, so that no further part can change it while it is checked."""
    return upload.rename(name_draft(target))


def _find_signer(path: Path, expected: Header) -> PublicKey | None:
    try:
        return check_intact(path) if read_header(path) == expected else None
    except OperationError:
        return None


_ERRORS: Final = ("auth.role", "backup.no_space")
_TEXTS: Final = {
    "size": "of the whole sealed register, in bytes",
    "offset": "of the part, in bytes",
    "data": "the part, in base64",
    "registrar": "address of the registrar who sealed the register",
    "members": "member numbers",
    "commitments": "of records in the register",
}
_REGISTRARS: Final = Access(owner=owners.OFFICER._replace(text="a registrar who is named as `officer`"))
"""`_check_registrar` tests the role, since clients expect its error `auth.role`."""
METHODS: tuple[Method[Any], ...] = (
    Method(
        "backup_listRegisters",
        RegistrarParams,
        Registers,
        "For a registrar: the recovery key, and the sealed registers that this node has.",
        list_registers,
        _ERRORS,
        access=_REGISTRARS,
    ),
    Method(
        "backup_putRegister",
        RegisterPartParams,
        bool,
        "For a registrar: store a part of the sealed register; true when it is complete.",
        put_register,
        (*_ERRORS, "backup.no_recovery_key", "backup.bad_upload", "rpc.too_large", "signin.wrong_key"),
        Scope.SUBMIT,
        _TEXTS,
        access=_REGISTRARS,
    ),
    Method(
        "backup_readRegister",
        RegisterReadParams,
        str,
        "For a registrar: a part of a sealed register, in base64.",
        read_register,
        (*_ERRORS, "backup.no_register"),
        access=_REGISTRARS,
        param_texts=_TEXTS,
    ),
    Method(
        "backup_findAccounts",
        MemberNumbersParams,
        list[str | None],
        "For a registrar: the accounts of member numbers.",
        find_accounts,
        ("auth.role",),
        access=_REGISTRARS,
        param_texts=_TEXTS,
    ),
    Method(
        "backup_findErased",
        ErasedParams,
        list[str],
        "For a registrar: the commitments whose records have been erased.",
        find_erased,
        ("auth.role",),
        access=_REGISTRARS,
        param_texts=_TEXTS,
    ),
)
