"""An auditor who is signed in at a gateway, and what their engagement lets them read."""

import datetime
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from node.client import Account, Receipt
from node.client.board import submit_call
from node.client.transactions import Asset, find_asset
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.parsing import parse_date
from protocol.chain.genesis import Genesis
from protocol.codec import Value
from protocol.crypto import SecretKey
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address


@dataclass(frozen=True, slots=True)
class Auditor:
    """An auditor's account at a gateway.

    Args:
        wallet: holds the secrets of samples, and copies of the member register.
        secret: the key of the account, from which its view key is derived.
        now: the time of the chain, in seconds.
    """

    wallet: Path
    secret: SecretKey
    account: Account
    now: int

    @property
    def address(self) -> Address:
        """Return the address of the account."""
        return self.account.address

    @property
    def address_text(self) -> str:
        """Return the address as it is written."""
        return self.account.context.profile.format_address(self.address)

    @property
    def genesis(self) -> Genesis:
        """Return the genesis file of the chain."""
        return self.account.context.genesis

    def find_currency(self, symbol: str) -> Asset:
        """Return a currency; without a symbol, the first one."""
        return find_asset(self.account.context.rpc, symbol)

    def parse_day(self, text: str) -> str:
        """Read a day as it is typed; returns it as ISO."""
        zone = datetime.timezone(datetime.timedelta(seconds=self.genesis.utc_offset_seconds))
        return parse_date(text, datetime.datetime.fromtimestamp(self.now, zone).date()).isoformat()

    def send(self, call: Value) -> Receipt:
        """Sign and send a call.

        Raises:
            Failure: it was refused, or its outcome is unknown.
        """
        return submit_call(self.account, call)

    def list_engagements(self) -> list[dict[str, Any]]:
        """List the engagements of all auditors, oldest first."""
        rows: list[dict[str, Any]] = []
        while len(rows) % QUERY_ITEMS_MAX == 0 and (
            page := self.account.call("audit_engagements", after=len(rows) or None)["value"]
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
                row["terms"]["reader"] == self.address_text
                and not row["ended"]
                and row["terms"]["until"] >= self.now
            ):
                return row
        raise Failure(
            _("Only an auditor with a current engagement can do this."),
            _("{account} has no current engagement.", account=self.address_text),
            _("ask a supervisor: coop audit engage"),
            "audit.not_reader",
        )

    def list_holdings(self, of: str, asset: int, day: str, before: int | None) -> list[dict[str, Any]]:
        """List a whole population, all of it after one block."""
        rows: list[dict[str, Any]] = []
        after: int | None = 0
        while after is not None:
            page = self.account.call(
                "audit_listHoldings", of=of, asset=asset, day=day, before=before, after=after
            )
            rows += page["items"]
            after, before = page["next"], page["height"] + 1
        return rows
