"""`coop verify`: what a member checks on this machine, trusting no node; and evidence of the forks seen here.

The verification itself is in `node/client/verify`.
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cyclopts import App

from node.cli.member.annual_report import verify_report
from node.cli.member.member_session import session, tr
from node.cli.member.served_page import verify_page
from node.client.proofs import fetch_epochs, fetch_receipt, list_lost_receipts, verify
from node.client.rpc import RpcClient
from node.client.verify.epochs import EpochChain
from node.client.verify.receipts import Proven, load_bundle
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from protocol.addresses import format_tx_id, parse_tx_id
from protocol.contracts.ledger.chart import Chart
from protocol.params import JOB_INDEX_FIRST
from protocol.types import TxId

verify_app = App(name="verify", help="Verify data on this machine, without trusting any node.")
verify_app.command(verify_page, name="page")
verify_app.command(verify_report, name="report")


@verify_app.command(name="chain")
def verify_chain(*, accept_raft: bool = False, accept_restart: str = "") -> None:
    """Verify the chain of epochs from genesis to the node's latest block, and save the result.

    Args:
        accept_raft: Accept that the chain has switched back from BFT to Raft.
        accept_restart: Hash of the restart record, as published by the co-operative.
    """
    home, client = session.home, session.client()
    epochs = home.epochs()
    if accept_restart:
        epochs.accept_restart(accept_restart)
    fetch_epochs(client, epochs, from_genesis=bool(accept_restart))
    if accept_raft:
        epochs.accept_raft()
    header = client.call("chain_getHeader", block="latest")
    certificate = client.call("chain_getCertificate", height=header["height"])
    newest = epochs.see_newest(str(header["raw"]), str(certificate["raw"]))
    home.save_epochs(epochs)
    record = epochs.records[newest.header.epoch]
    signers = [record.validators[i].operator for i in newest.certificate.signer_indexes()]
    trust = [session.terminal.translate(line) for line in epochs.explain_trust(record.number)]
    ends = [tr(" to {n:,}", n=seal.header.height) for seal in epochs.seals]
    comma = tr(", ")
    lines = [
        tr("epoch {one.number:<4} {one.engine.name:<5} from {one.first_height:,}", one=one)
        + f"{end}   {comma.join(sorted(v.operator for v in one.validators))}"
        for one, end in zip(epochs.records, [*ends, ""], strict=True)
    ]
    final = tr(
        "block {height:,} is final: {n} of {all} operators signed it: ",
        height=newest.header.height,
        n=len(signers),
        all=len(record.validators),
    ) + comma.join(signers)
    proved = tr("The chain is verified from genesis. ")
    lost = [str(file) for file in list_lost_receipts(home, epochs)] if accept_restart else []
    session.terminal.show(
        {
            "valid": True,
            "height": newest.header.height,
            "epoch": record.number,
            "protocol": record.engine.name.lower(),
            "signers": signers,
            "restarts": [
                {"height": one.first_height - 1, "hash": "0x" + one.compute_hash().hex()}
                for one in epochs.restarts
            ],
            **({"lostReceipts": lost} if accept_restart else {}),
        },
        "\n".join([*lines, final, proved + trust[0], *trust[1:], *_describe_lost(lost)]),
    )


def _describe_lost(receipts: list[str]) -> Iterator[str]:
    if receipts:
        yield tr(
            "The restart gave up the blocks of these receipts. Show them to the co-op's staff before you pay "
            "again:"
        )
        yield from (f"  {file}" for file in receipts)


@verify_app.command(name="receipt")
def verify_receipt(receipt: str = "", /, *, accept_raft: bool = False) -> None:
    """Verify a receipt on this machine: its certificate, Merkle proof and result.

    Args:
        receipt: A file saved by `coop pay`, or a transaction ID. Default: the latest saved receipt.
        accept_raft: Accept that the chain has switched back from BFT to Raft.
    """
    home, epochs = session.home, session.home.epochs()
    path = Path(receipt) if receipt else home.newest_receipt()
    if not path.is_file() and receipt.startswith(("tx1", "0x")):
        path = home.receipt_file(_parse_id(receipt))
    if path.is_file():
        proven = verify(home, load_bundle(path), epochs, accept_raft=accept_raft)
    elif receipt.startswith(("tx1", "0x")):
        client = session.client()
        state = client.call("tx_get", id=receipt)
        if "legs" in (state["receipt"] or ()):
            return _verify_own_legs(client, state, epochs)
        proven = _fetch_proof(_parse_id(receipt), state, epochs, accept_raft=accept_raft)
    else:
        raise Failure(
            _("There is no such receipt."),
            _("{receipt!r} is neither a file nor the id of a transaction.", receipt=receipt[:80]),
            _("look in {path}, or give the id: coop verify receipt tx1...", path=home.path / "receipts"),
            "cli.no_receipt",
            Exit.USAGE,
        )
    trust = [session.terminal.translate(line) for line in epochs.explain_trust(proven.record.number)]
    session.terminal.show(
        {
            "valid": True,
            "id": format_tx_id(proven.receipt.tx_id),
            "height": proven.header.height,
            "ok": proven.receipt.is_ok,
            "epoch": proven.record.number,
            "protocol": proven.record.engine.name.lower(),
            "signers": list(proven.signers),
        },
        "\n".join([*explain(proven), tr("The receipt is valid. ") + trust[0], *trust[1:]]),
    )


def _fetch_proof(tx_id: TxId, state: dict[str, Any], epochs: EpochChain, *, accept_raft: bool) -> Proven:
    """Fetch and verify the receipt of a transaction, given what `tx_get` returns for it."""
    raw = "" if state["transaction"] is None else state["transaction"]["raw"]
    fetch_epochs(session.client(), epochs)
    fetched = fetch_receipt(session.connect().context, tx_id, raw, epochs, accept_raft=accept_raft)
    assert fetched.proof is not None, "a fetched receipt has been verified"
    return fetched.proof


def explain(proven: Proven) -> Iterator[str]:
    """Say in one line each what was proved."""
    receipt, record = proven.receipt, proven.record
    yield tr(
        "chain        genesis {hash}... is the one you pinned", hash=proven.header.genesis_hash.hex()[:16]
    )
    yield tr(
        "certificate  {n} of {all} operators signed block {height:,}: {who}",
        n=len(proven.signers),
        all=len(record.validators),
        height=proven.header.height,
        who=tr(", ").join(proven.signers),
    )
    yield tr("epoch        {n}, {engine}, verified from genesis", n=record.number, engine=record.engine.name)
    if proven.signed is None:
        yield tr(
            "receipt      is at position {n} among the jobs under the state root of that block",
            n=receipt.index - JOB_INDEX_FIRST,
        )
        yield tr("job run      ") + format_tx_id(receipt.tx_id)
    else:
        yield tr("receipt      is at position {n} under the receipts root of that block", n=receipt.index)
        yield tr("transaction  ") + format_tx_id(proven.signed.id)
    if receipt.is_ok:
        yield tr("result       applied")
    else:
        from node.client.describe.calls import describe_code  # It loads all contracts.

        yield tr("result       failed: ") + tr(describe_code(receipt.code))


@verify_app.command(name="report-fork")
def verify_accuse() -> None:
    """Send a node the evidence of forks detected here, to be included in a block of its chain."""
    client, pieces = session.client(), session.home.evidence()
    shown = []
    for piece in pieces:
        try:
            shown.append({**client.call("chain_submitEvidence", evidence=piece), "known": False})
        except Failure as failure:
            if not failure.label.endswith("evidence.known"):
                raise
            shown.append({"evidence": piece, "known": True})
    news = sum(not one["known"] for one in shown)
    session.terminal.show(
        shown,
        tr(
            "{n} pieces of evidence, {news} new to the node. To see the outcome: coopd validator evidence",
            n=len(shown),
            news=news,
        )
        if shown
        else tr(
            "There is no evidence: this machine has seen no fork whose certificates prove misconduct by an "
            "operator."
        ),
    )


def _verify_own_legs(client: RpcClient, state: dict[str, Any], epochs: EpochChain) -> None:
    """Prove by the own statement what came of a transaction that is not shown whole."""
    from node.client.verify.statements import fetch_statement
    from node.common.amounts import format_amount
    from protocol.contracts.ledger.accounts import account_key

    own, place, legs, lines = session.me().address, (state["height"], state["index"]), [], []
    for asset in sorted({leg["asset"] for leg in state["receipt"]["legs"]}):
        proven = fetch_statement(
            client, account_key(own, Chart.FREE_BALANCE, asset), session.home.chain().hrp, epochs
        )
        for one in proven.postings:
            if (one.height, one.index) == place:
                legs.append({"asset": asset, "amount": str(one.signed)})
                lines.append(format_amount(one.signed, proven.asset.decimals, proven.asset.symbol))
    session.home.save_epochs(epochs)
    if not legs:
        raise Failure(
            _("There is no such receipt."),
            _("it involves others, and did not affect your current account."),
            _("verify the account that it affected: coop statement --help"),
            "cli.no_receipt",
        )
    session.terminal.show(
        {"valid": True, "id": state["receipt"]["ref"], "height": state["height"], "legs": legs},
        tr(
            "The transaction also involves others. Your statement proves your part of block {height:,}, "
            "position {index}: {sums}",
            sums=", ".join(lines),
            **state,
        ),
    )


def _parse_id(text: str) -> TxId:
    if text.startswith("tx1"):
        return parse_tx_id(text)
    try:
        return TxId(bytes.fromhex(text[2:]))
    except ValueError:
        raise Failure(
            _("This is not a transaction id."),
            _("{text!r}.", text=text[:80]),
            _("a transaction id begins with tx1"),
            "cli.usage",
            Exit.USAGE,
        ) from None
