"""Fetch an account statement and verify it against a certified header.

Rows come from any node; one record of the state, under a header that a quorum signed, proves them all
(`node/common/journal/postings.py`). The record of the asset proves its symbol and where the point of its
amounts stands. A receipt proves a memo: a node can keep one back, but neither change nor invent one.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, Final

import msgspec

from node.client.exports.descriptions import SAVINGS_CLASSES
from node.client.rows import decode_row
from node.client.rpc import RpcClient
from node.client.verify.epochs import EpochChain, Seal, parse_hex, parse_proof
from node.client.verify.receipts import check_form_known, make_bundle, verify_bundle
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.journal.model import Asset
from node.common.journal.postings import (
    NO_RECORD,
    AccountRecord,
    Posting,
    asset_of,
    check_statement,
    read_record,
)
from protocol.addresses import format_address
from protocol.chain.block import Header
from protocol.chain.receipt import RECEIPT_BYTES_MAX, Receipt
from protocol.contracts.assets.records import ASSETS
from protocol.contracts.ledger.accounts import ACCOUNT, AccountName
from protocol.errors import Code, Rejected
from protocol.light import verify_receipt, verify_state
from protocol.merkle.proof import PAGE_BYTES_MAX, SIBLINGS_BYTES, ListProof, StateProof
from protocol.merkle.salts import is_private
from protocol.money import SECONDS_PER_DAY
from protocol.params import JOURNAL_ROW_BYTES_MAX, STATE_VALUE_BYTES_MAX

PAGE_ROWS: Final = 200


@dataclass(frozen=True, slots=True)
class ProvenStatement:
    """All entries of an account, verified against its record in a certified block.

    A statement without any entries is the node's word: no proof shows that an account does not exist.

    Attributes:
        account: The ledger key of the account.
        asset: The symbol and the decimal places of its currency.
        postings: The entries, oldest first. Each has its `time`, its `signed` amount and the `balance`.
            Its `value_day` is as the gateway claims.
        header: The header of the block.
        signers: The operators who certified the block.
        receipt_ids: By height and index, the receipts that have a memo, as the gateway claims.
        record: The certified `balance`, and the `sequence` number of the last entry.
    """

    account: bytes
    asset: Asset
    postings: tuple[Posting, ...]
    header: Header
    signers: tuple[str, ...]
    receipt_ids: Mapping[tuple[int, int], str]
    record: AccountRecord


def fetch_page(client: RpcClient, method: str, **params: Any) -> Any:
    """Return one page of a statement.

    Raises:
        Failure: cli.older_node, if the gateway's release is too old to give the pages that are needed.
    """
    page = client.call(method, **params)
    if "firstRow" not in page:
        raise Failure(
            _("This gateway cannot give the statement."),
            _(
                "{url} runs coopd {version}, which is older than this program.",
                url=client.url,
                version=client.call("node_getInfo")["version"],
            ),
            _("ask another gateway with --rpc URL, or ask its operator to upgrade"),
            "cli.older_node",
            Exit.UNREACHABLE,
        )
    return page


def open_pages(client: RpcClient, account: bytes, hrp: str) -> Callable[..., Any]:
    """Return the call that answers with pages of an account's statement."""
    name = AccountName.from_key(account)
    if name.class_ in SAVINGS_CLASSES:  # It is the contract's: a gateway knows its member by the number.
        return partial(fetch_page, client, "savings_getStatement", account=name.sub)
    address = format_address(name.owner, hrp)
    return partial(
        fetch_page,
        client,
        "member_getStatement",
        address=address,
        accountClass=name.class_,
        asset=name.asset,
        sub=name.sub,
    )


def fetch_statement(
    client: RpcClient,
    account: bytes,
    hrp: str,
    epochs: EpochChain,
    pages: Callable[..., Any] | None = None,
    known: AccountRecord = NO_RECORD,
) -> ProvenStatement:
    """Fetch an account's whole journal and check it here.

    Args:
        pages: the call that answers with its pages, if not the usual one.
        known: the record of an earlier statement. Only the rows after it are fetched and returned.

    Raises:
        Failure: the node does not answer, or the epochs do not follow from genesis.
        Rejected: BAD_PROOF, MALFORMED.
    """
    ask = partial(pages or open_pages(client, account, hrp), limit=PAGE_ROWS)
    page = ask(prove=True, first=known.sequence + 1)
    header, value, signers = check_record_proof(page.get("proof"), ACCOUNT.prefix + account, epochs)
    record, asset = read_record(account, value), _check_asset(page.get("assetProof"), account, epochs)
    rows, count = list(page["rows"]), max(0, record.sequence - known.sequence)
    while len(rows) < count and (more := ask(first=known.sequence + len(rows) + 1)["rows"]):
        rows += more
    del rows[count:]
    raws = [parse_hex(str(row["raw"]), JOURNAL_ROW_BYTES_MAX) for row in rows]
    postings = tuple(map(add_value_day, check_statement(account, raws, record, known), rows))
    receipt_ids = {
        (posting.height, posting.index): str(row["receipt"])
        for posting, row in zip(postings, rows, strict=True)
        if row.get("receipt")
    }
    return ProvenStatement(account, asset, postings, header, signers, receipt_ids, record)


def add_value_day(posting: Posting, row: Mapping[str, Any]) -> Posting:
    """Return a posting with the value date that a gateway's row claims, unless that is impossible."""
    day = row.get("valueDay")
    is_possible = type(day) is int and 0 < day * SECONDS_PER_DAY <= posting.time
    return replace(posting, value_day=day) if is_possible else posting


def _check_asset(proof: dict[str, Any] | None, account: bytes, epochs: EpochChain) -> Asset:
    value = check_record_proof(proof, ASSETS.key(asset_of(account)), epochs)[1]
    if value:
        asset = decode_row(ASSETS, value)
        return Asset(asset.symbol, asset.decimals)
    raise Rejected(
        Code.BAD_PROOF,
        _("statement: the currency is not the one that the state proves"),
    )


def fetch_remarks(
    client: RpcClient, statement: ProvenStatement, postings: Sequence[Posting], epochs: EpochChain
) -> list[Posting]:
    """Return postings of whole days with their memos, each read from a receipt that is checked here.

    Raises:
        Failure, Rejected: as `fetch_statement`.
    """
    from node.client.exports.remarks import add_remarks

    def find_receipt(height: int, index: int) -> Receipt | None:
        if (height, index) not in statement.receipt_ids:
            return None
        receipt = _fetch_receipt(client, statement.receipt_ids[height, index], epochs)
        if (receipt.height, receipt.index) != (height, index):
            raise Rejected(
                Code.BAD_PROOF,
                _("statement: a memo belongs to another payment"),
            )
        return receipt

    return list(add_remarks(postings, find_receipt))


def _fetch_receipt(client: RpcClient, receipt_id: str, epochs: EpochChain) -> Receipt:
    bundle = make_bundle(client.call("tx_getReceipt", id=receipt_id, prove=True), "")
    if bundle.job is not None:
        return verify_bundle(bundle, epochs).receipt
    final, raw = parse_proof(bundle.header, bundle.certificate), parse_hex(bundle.receipt, RECEIPT_BYTES_MAX)
    path = ListProof.from_value(tuple(parse_hex(step, 32) for step in bundle.proof))
    return verify_receipt(epochs.check(final), final.header, final.certificate, raw, path)


def check_record_proof(
    proof: dict[str, Any] | None, key: bytes, epochs: EpochChain
) -> tuple[Header, bytes | None, tuple[str, ...]]:
    """Check what a node shows of one record of the state; returns its bytes and who certified them.

    Raises:
        Failure: the epochs do not follow from genesis, or the form of the proof is unknown.
        Rejected: BAD_PROOF, MALFORMED.
    """
    if proof is None:
        raise Rejected(
            Code.BAD_PROOF,
            _("the node sent no proof; its software may be too old"),
        )
    check_form_known(proof.get("form"))
    epochs.follow(msgspec.convert(proof["seals"], list[Seal]))
    final = parse_proof(str(proof["header"]), str(proof["certificate"]))
    trust = epochs.check(final)
    value = None if proof["value"] is None else parse_hex(str(proof["value"]), STATE_VALUE_BYTES_MAX)
    siblings = tuple(parse_hex(str(level), SIBLINGS_BYTES) for level in proof["siblings"])
    path = StateProof.from_value((parse_hex(str(proof["page"]), PAGE_BYTES_MAX), siblings))
    # No proof can show that a private record is absent, and a chain without salts sends none.
    if value is not None or siblings or not is_private(key):
        verify_state(trust, final.header, final.certificate, key, value, path)
    signers = tuple(trust.record.validators[i].operator for i in final.certificate.signer_indexes())
    return final.header, value, signers
