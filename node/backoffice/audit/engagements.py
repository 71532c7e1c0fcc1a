"""The engagements under which an auditor currently acts."""

from typing import Any

from node.client.reader import Reader
from node.client.transactions import read_time
from protocol.types import Address


def list_current_engagements(reader: Reader, auditor: Address) -> list[dict[str, Any]]:
    """List an auditor's engagements that have neither been ended nor expired, as the query returns them."""
    context = reader.context
    address, now = context.profile.format_address(auditor), read_time(context.rpc, context.genesis)
    return [
        row
        for row in reader.query_all("audit_engagements", "engagement")
        if row["terms"]["reader"] == address and not row["ended"] and row["terms"]["until"] >= now
    ]
