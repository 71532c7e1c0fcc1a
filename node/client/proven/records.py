"""Read records of the state that a gateway has proven against certified blocks.

A proof shows that a record had this value at some block. It does not show that the block is the newest, or
that a list is complete, so callers rely on values that never change, such as the payee of a payment.
"""

from collections.abc import Iterator, Mapping
from typing import Any

from node.client.context import Context
from node.client.describe.formatter import ValueFormatter
from node.client.proofs import verifying
from node.client.transactions import Asset
from node.client.verify.epochs import parse_hex
from node.client.verify.statements import check_record_proof
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import Message, _
from protocol.contracts.assets.records import ASSETS
from protocol.merkle.salts import is_private
from protocol.params import STATE_KEY_BYTES_MAX
from protocol.vm.view import View


def refuse_answer(why: Message) -> Failure:
    """Return the failure for an answer that differs from the ledger, or lacks its proof."""
    return Failure(
        _("The gateway's answer could not be verified."),
        why,
        _("repeat the command; if it fails again, use another gateway with --rpc URL and tell a supervisor"),
        "member.unverified",
    )


class _ProvenState:
    """A state of proven records. Reading any other record fails, so that none can pass as absent."""

    def __init__(self, values: Mapping[bytes, bytes | None]) -> None:
        self._values = values

    def get(self, key: bytes) -> bytes | None:
        if key not in self._values:
            raise refuse_answer(_("it lacks the proof of a record."))
        return self._values[key]

    def scan(self, prefix: bytes, start: bytes | None = None) -> Iterator[tuple[bytes, bytes]]:
        for key, value in sorted(self._values.items()):
            if value is not None and key.startswith(prefix) and key >= (start or b""):
                yield key, value


def verify_records(context: Context, proofs: list[dict[str, Any]]) -> View:
    """Verify proofs against the pinned chain, and return a view of their records.

    Raises:
        Failure: a proof does not hold, or is older than one that was verified before.
    """
    epochs, values = context.profile.epochs(), {}
    with verifying(context):
        for proof in proofs:
            key = parse_hex(str(proof["key"]), STATE_KEY_BYTES_MAX)
            _header, value, _signers = check_record_proof(proof, key, epochs)
            epochs.see_newest(proof["header"], proof["certificate"])
            if value is not None or not is_private(key):
                values[key] = value
    context.profile.save_epochs(epochs)
    return View(_ProvenState(values))


def ask_for_proofs(context: Context, method: str, **params: Any) -> Any:
    """Call a method that answers with proofs.

    Raises:
        Failure: cli.older_node. Going on without proofs would let any gateway avoid them.
    """
    try:
        return context.rpc.call(method, **params)
    except Failure as failure:
        if slug_of(failure) != "rpc.no_method":
            raise
    raise Failure(
        _("This gateway cannot prove what you are about to sign."),
        _("{url} runs an older release than this program.", url=context.rpc.url),
        _("ask another gateway with --rpc URL, or ask its operator to upgrade"),
        "cli.older_node",
        Exit.UNREACHABLE,
    )


def fetch_records(context: Context, method: str, **params: Any) -> View:
    """Call a method that answers with proofs, and return a view of the verified records."""
    return verify_records(context, ask_for_proofs(context, method, **params)["proofs"])


def read_currencies(view: View) -> dict[int, Asset]:
    """Return all currencies by number. The absence of the next number shows that there are no more."""
    found: dict[int, Asset] = {}
    while row := ASSETS.get(view, ASSETS.key(number := len(found) + 1)):
        found[number] = Asset(number, row.symbol, row.decimals)
    return found


def check_currencies(context: Context, formatter: ValueFormatter) -> None:
    """Check the symbols and decimal places with which a formatter reads and writes amounts."""
    if formatter.list_assets() != read_currencies(fetch_records(context, "proof_getCurrencies")):
        raise refuse_answer(_("its list of currencies differs from the ledger's."))
