"""RPC methods by which directors sign a restart in a browser, while `coopd consensus restart serve` runs.

Nobody signs in, because a stopped ledger cannot log a reading. Only a signature that the file asks for is
added to it.
"""

from typing import Any

from node.client.json_values import from_hex, to_hex
from node.client.restart_file import add_signature, describe_restart, read_restart
from node.common.files import write_whole
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method, NoParams
from node.gateway.methods.param_types import Hex, Params
from node.gateway.permissions.common import PUBLIC
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol import codec
from protocol.chain.restart import Restart


class RestartForm(Form):
    """A restart that awaits signatures: the header of its block, and the record of its epoch."""

    header: str
    record: str
    approvals: int
    threshold: int
    is_ratified: bool


class SignRestartParams(Params):
    """A signature of the restart. Its key is needed only if the file names the signer by address."""

    signature: Hex
    key: Hex | None = None


async def get_restart(call: Call, params: NoParams) -> RestartForm | None:
    """Return the restart that this gateway serves, or nil."""
    file = call.service.restart_file
    return None if file is None else _write_form(read_restart(file))


async def sign_restart(call: Call, params: SignRestartParams) -> RestartForm:
    """Add a signature to the file, which is on disk before the answer leaves."""
    file, key = call.service.restart_file, None if params.key is None else from_hex(params.key, "key")
    signature = from_hex(params.signature, "signature")
    signed = None if file is None else add_signature(read_restart(file), signature, key)
    if file is None or signed is None:
        raise RpcFailure("restart.not_asked")
    write_whole(file, signed.encode())
    return _write_form(signed)


def _write_form(restart: Restart) -> RestartForm:
    shown, record = describe_restart(restart), codec.encode(restart.record.to_value())
    header = to_hex(restart.header.encode())
    return RestartForm(header, to_hex(record), shown["approvals"], shown["threshold"], shown["ratified"])


METHODS: tuple[Method[Any], ...] = (
    Method(
        "chain_getRestart",
        NoParams,
        RestartForm | None,
        "The restart of a stopped ledger that awaits the board's signatures.",
        get_restart,
        access=PUBLIC,
    ),
    Method(
        "chain_signRestart",
        SignRestartParams,
        RestartForm,
        "Add a director's signature to that restart.",
        sign_restart,
        ("restart.not_asked",),
        access=PUBLIC,
    ),
)
