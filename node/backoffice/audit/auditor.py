"""An auditor who is signed in at a gateway, and what their engagement lets them read."""

import datetime
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from node.client.board import submit_call
from node.client.client import trust_gateway
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.parsing import parse_date
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.crypto import SecretKey
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address


@dataclass(frozen=True, slots=True)
class Auditor:
    """An auditor with a key. Their requests are logged even when they work beside the node."""

    wallet: Path
    secret: SecretKey
    address: Address
    genesis: Genesis
    client: RpcClient
    now: int

    @property
    def account(self) -> str:
        """Return the address as it is written."""
        return format_address(self.address, choose_hrp(self.genesis.is_dev))

    def parse_day(self, text: str) -> str:
        """Read a day as it is typed; returns it as ISO."""
        zone = datetime.timezone(datetime.timedelta(seconds=self.genesis.utc_offset_seconds))
        return parse_date(text, datetime.datetime.fromtimestamp(self.now, zone).date()).isoformat()

    def send(self, call: Value) -> dict[str, Any]:
        """Sign and send a call; returns the receipt.

        Raises:
            Failure: it was refused.
        """
        account = trust_gateway(self.client, self.genesis).account(self.secret, address=self.address)
        return submit_call(account, call).json

    def list_engagements(self) -> list[dict[str, Any]]:
        """List the engagements of all auditors, oldest first."""
        rows: list[dict[str, Any]] = []
        while len(rows) % QUERY_ITEMS_MAX == 0 and (
            page := self.client.call("audit_engagements", after=len(rows) or None)["value"]
        ):
            rows += page
        return rows

    def find_engagement(self) -> dict[str, Any]:
        """Return the newest engagement of this auditor that is in force.

        Raises:
            Failure: audit.not_reader.
        """
        for row in self.list_engagements()[::-1]:
            if (
                row["terms"]["reader"] == self.account
                and not row["ended"]
                and row["terms"]["until"] >= self.now
            ):
                return row
        raise Failure(
            _("Only an auditor with a current engagement can do this."),
            _("{account} has no current engagement.", account=self.account),
            _("ask a supervisor: coop audit engage"),
            "audit.not_reader",
        )

    def list_holdings(self, of: str, asset: int, day: str, before: int | None) -> list[dict[str, Any]]:
        """List a whole population, all of it after one block."""
        rows: list[dict[str, Any]] = []
        after: int | None = 0
        while after is not None:
            page = self.client.call(
                "audit_listHoldings", of=of, asset=asset, day=day, before=before, after=after
            )
            rows += page["items"]
            after, before = page["next"], page["height"] + 1
        return rows
