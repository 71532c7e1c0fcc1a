"""Statement files that officers have uploaded. They name payers, so they stay in memory, and not for long."""

import asyncio
from dataclasses import dataclass
from itertools import count
from typing import Final

from node.client.statements.reading import FILE_BYTES_MAX
from node.common.i18n.message import _
from node.common.rpc_errors import RpcFailure
from protocol import crypto
from protocol.types import Address

KEPT_BYTES_MAX: Final = 256 << 20
"""Of all officers together. Beyond it, the oldest files are forgotten."""
KEPT_SECONDS: Final = 1_800


@dataclass(slots=True)
class _Upload:
    size: int
    data: bytearray
    number: int


class StatementUploads:
    """The files of each officer by their digests, and the one that each is still sending."""

    def __init__(self) -> None:
        self._files: dict[tuple[Address | None, bytes | None], _Upload] = {}
        self._numbers = count()

    def add_part(self, officer: Address | None, size: int, offset: int, part: bytes) -> bytes | None:
        """Take a part, which may be sent again; returns the digest of the file with its last part.

        Raises:
            RpcFailure: rpc.too_large, rpc.bad_params.
        """
        if size > FILE_BYTES_MAX:
            raise RpcFailure("rpc.too_large", asked=size, unit="bytes", limit=FILE_BYTES_MAX)
        upload = self._files.pop((officer, None), None)
        if upload is None or not offset:
            upload = _Upload(size, bytearray(), next(self._numbers))
            asyncio.get_running_loop().call_later(KEPT_SECONDS, self._forget, upload.number)
        if upload.size != size or offset > len(upload.data) or offset + len(part) > size:
            raise RpcFailure("rpc.bad_params", detail=_("the parts of the file did not arrive in order"))
        upload.data[offset:] = part
        digest = crypto.sha256(bytes(upload.data)) if len(upload.data) == size else None
        self._files.pop((officer, digest), None)
        self._files[officer, digest] = upload
        while sum(one.size for one in self._files.values()) > KEPT_BYTES_MAX:
            del self._files[next(iter(self._files))]
        return digest

    def get(self, officer: Address | None, digest: bytes) -> bytes:
        """Return a file that this officer has uploaded.

        Raises:
            RpcFailure: statement.no_upload.
        """
        if (upload := self._files.get((officer, digest))) is None:
            raise RpcFailure("statement.no_upload")
        return bytes(upload.data)

    def _forget(self, number: int) -> None:
        self._files = {name: one for name, one in self._files.items() if one.number != number}
