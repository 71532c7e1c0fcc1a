"""Importing a statement through a gateway: upload the files, fetch the batch, and post its parts."""

import time
from base64 import b64encode
from collections.abc import Callable, Iterable, Mapping
from typing import Any, Final

from node.client.account import Account
from node.client.approvals import make_request
from node.client.directory_calls import read_calls
from node.client.errors import Refused
from node.client.reader import Reader
from protocol.codec import Value
from protocol.contracts.bank.contract import VERSION_2 as BANK
from protocol.contracts.bank.errors import BankError
from protocol.contracts.directory.contract import CONTRACT as DIRECTORY
from protocol.params import TX_GAS_MAX

_PART_BYTES: Final = 512 * 1024
_BUSY_SECONDS: Final = 0.2


def upload_file(officer: Reader, data: bytes) -> str:
    """Upload a statement file, and return its digest."""
    for offset in range(0, max(1, len(data)), _PART_BYTES):
        part = b64encode(data[offset : offset + _PART_BYTES]).decode()
        digest = officer.call("bank_putFile", size=len(data), offset=offset, data=part)
    return str(digest)


def fetch_batch(officer: Reader, method: str, **params: Any) -> dict[str, Any]:
    """Return what `bank_previewStatement` or `bank_checkStatement` builds, with all of its lines."""
    answer = officer.call(method, **params)
    params["ticket"] = answer["ticket"]
    while answer["preview"] is None:
        time.sleep(_BUSY_SECONDS)
        answer = officer.call(method, **params)
    batch = dict(answer["preview"])
    while len(batch["lines"]) < batch["lineCount"]:
        page = officer.call(method, **params, offset=len(batch["lines"]))["preview"]
        if page is not None and not page["lines"]:
            break
        batch["lines"] += [] if page is None else page["lines"]
    return batch


def fetch_comparison(officer: Reader, **params: Any) -> dict[str, Any]:
    """Return what `bank_compareStatement` finds, with all rows of both lists."""
    found: dict[str, Any] = {}
    offset = 0
    while not found or offset < max(found["discrepancyCount"], found["unpostedCount"]):
        answer = officer.call("bank_compareStatement", **params, offset=offset)
        params["ticket"], page = answer["ticket"], answer["comparison"]
        if page is None:
            time.sleep(_BUSY_SECONDS)
            continue
        found = page | {name: found.get(name, []) + page[name] for name in ("discrepancies", "unposted")}
        if not (rows := max(len(page["discrepancies"]), len(page["unposted"]))):
            break
        offset += rows
    return found


def read_prepared(
    officer: Account, calls: Iterable[Mapping[str, Any]], request: Iterable[Mapping[str, Any]]
) -> list[Value]:
    """Return the calls that a gateway has prepared, with those of `request` filed for approval."""
    hrp = officer.context.profile.chain().hrp
    direct, requested = read_calls(calls, hrp, (DIRECTORY,)), read_calls(request, hrp, (BANK,))
    return [*direct, make_request(officer, requested)] if requested else direct


def post_parts(officer: Account, account: int, on_part: Callable[[int, int], None] = lambda *_: None) -> None:
    """Post what is left of an account's approved statement. A node or a colleague may do so at the same time.

    Args:
        on_part: is told before each part how many rows are done, and of how many.
    """
    hrp = officer.context.profile.chain().hrp
    while (part := officer.call("bank_getPart", account=account)) is not None:
        on_part(part["done"], part["rows"])
        # It is signed without asking, so the gateway does not choose the method.
        calls = read_calls([{**part["call"], "method": "bank.post"}], hrp, (BANK,))
        free = officer.fetch_gas_terms().free
        try:
            officer.prepare(*calls, gas_limit=min(TX_GAS_MAX, free - free // 8)).submit(allow_duplicate=True)
        except Refused as refusal:
            if refusal.code != BankError.POSTED:
                raise
