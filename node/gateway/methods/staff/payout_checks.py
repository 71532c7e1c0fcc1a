"""RPC methods with which a second officer checks pay-outs: their proofs, and the comparison of a file."""

from contextlib import suppress
from functools import partial
from typing import Annotated, Any

import msgspec

from node.backoffice.payouts.checking import FILE_BYTES_MAX, check_file
from node.backoffice.payouts.proven import read_payouts
from node.backoffice.payouts.work import find_destination
from node.backoffice.payouts.writing import Ledger
from node.client.json_values import from_hex
from node.common.parsing import BadInput
from node.common.rpc_errors import RpcFailure
from node.gateway.directory_access import UNAVAILABLE, open_files
from node.gateway.dispatch import Method
from node.gateway.method_access import Access, Log
from node.gateway.methods.directory import Digest
from node.gateway.methods.param_types import Number, Params
from node.gateway.methods.payouts import PayoutDetails, write_details
from node.gateway.methods.proofs import RecordProofs, prove_reads
from node.gateway.permissions.offices import BANKING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.bank.payout_records import BATCH_PAYOUTS_MAX
from protocol.errors import CallFailed


class PayoutProofParams(Params):
    """A batch, or else a linked account and some pay-outs."""

    batch: Number | None = None
    account: Annotated[int, msgspec.Meta(ge=0, lt=1 << 16)] = 0
    payouts: Annotated[tuple[Number, ...], msgspec.Meta(max_length=BATCH_PAYOUTS_MAX)] = ()


class PayoutProofs(RecordProofs):
    """Proofs of pay-outs, the details of their destinations that this node has, and the co-op's name."""

    details: list[PayoutDetails]
    coop_name: str


async def prove_payouts(call: Call, params: PayoutProofParams) -> PayoutProofs:
    """Prove all that the file of a batch is written from."""
    read = partial(read_payouts, batch=params.batch or 0, account=params.account, payouts=params.payouts)
    details: list[PayoutDetails] = []
    await call.service.directory.refresh()
    with call.view() as view, suppress(CallFailed):
        files = call.service.directory.open_files(view)
        details = [one for row in read(view) if (one := write_details(find_destination(files, row)))]
    name = call.service.site.name or call.facts.genesis.name
    return PayoutProofs(await prove_reads(call, read), details, name)


class PayoutCheckParams(Params):
    """A batch, and the file that is to be released for it."""

    batch: Number
    data: Annotated[bytes, msgspec.Meta(max_length=FILE_BYTES_MAX)] = b""
    file: Digest | None = None


class PayoutCheck(Form):
    """The number and the total of the pay-outs in a file that agrees with its batch."""

    count: int
    total: str


async def compare_file(call: Call, params: PayoutCheckParams) -> PayoutCheck:
    """Compare a file with a batch."""
    data, officer = params.data, None if call.caller.proof is None else call.caller.proof.address
    if params.file is not None:
        data = call.service.statements.get(officer, from_hex(params.file, "file"))
    if len(data) > FILE_BYTES_MAX:
        raise RpcFailure("rpc.too_large", asked=len(data), unit="bytes", limit=FILE_BYTES_MAX)
    await call.service.directory.refresh()
    with open_files(call) as files:
        ledger = Ledger.of(files, call.now(), call.facts.genesis.utc_offset_seconds)
        try:
            order = check_file(ledger, params.batch, data)
        except BadInput as problem:
            raise RpcFailure("payout.differs", detail=problem.why.without_stop()) from None
    return PayoutCheck(len(order.transfers), str(order.total))


METHODS: tuple[Method[Any], ...] = (
    Method(
        "proof_getPayouts",
        PayoutProofParams,
        PayoutProofs,
        "Proofs of a batch or of single pay-outs, with the details of their destinations.",
        prove_payouts,
        access=Access(offices=BANKING, log=Log.ALWAYS),
        param_texts={
            "batch": "number of the pay-out batch",
            "account": "number of the linked account, if no batch is given",
            "payouts": "numbers of the pay-outs, if no batch is given",
        },
    ),
    Method(
        "payout_checkFile",
        PayoutCheckParams,
        PayoutCheck,
        "Compare a file for the bank with a batch that is recorded as sent.",
        compare_file,
        (*UNAVAILABLE, "payout.differs", "statement.no_upload"),
        access=Access(offices=BANKING, log=Log.ALWAYS),
        param_texts={
            "batch": "number of the pay-out batch",
            "data": "the file, in base64",
            "file": "instead of data, the digest that bank_putFile has returned",
        },
    ),
)
