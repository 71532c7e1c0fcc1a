"""The key and the gateway with which a reader works: those of `coop`, wherever he is."""

import datetime
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from node.backoffice.importer.connection import open_named_key
from node.cli.operator.audit_options import ReaderOptions
from node.cli.session import session
from node.client.board import send_call
from node.client.rpc import RpcClient
from node.client.transactions import read_time, sign_transaction
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.parsing import parse_date, read_file, read_json_file
from node.wallet.home import CONNECTION_FILE, find_wallet
from node.wallet.sign_in_proof import sign_proof
from protocol.addresses import choose_hrp, format_address
from protocol.chain.genesis import GENESIS_BYTES_MAX, Genesis, decode_genesis
from protocol.codec import Value
from protocol.crypto import SecretKey
from protocol.params import QUERY_ITEMS_MAX
from protocol.types import Address

_SIGNED_IN_SECONDS: Final = 3_600


@dataclass(frozen=True, slots=True)
class Reader:
    """Somebody who is signed in at a gateway, so that what he reads is logged also beside the node."""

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
        return send_call(
            self.client,
            self.genesis,
            self.address,
            call,
            lambda tx: sign_transaction(self.genesis, tx, self.secret),
        )

    def list_engagements(self) -> list[dict[str, Any]]:
        """List the engagements of all readers, oldest first."""
        rows: list[dict[str, Any]] = []
        while len(rows) % QUERY_ITEMS_MAX == 0 and (
            page := self.client.call("audit_engagements", after=len(rows) or None)["value"]
        ):
            rows += page
        return rows

    def find_engagement(self) -> dict[str, Any]:
        """Return the newest engagement by which he reads.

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


def open_reader(options: ReaderOptions) -> Reader:
    """Open the key of a reader, and sign in where `coop` is connected.

    Raises:
        Failure: there is no key or no connection, or the node does not answer.
    """
    wallet = options.wallet or find_wallet()
    if not (wallet / CONNECTION_FILE).exists():
        raise Failure(
            _("This machine is not connected to a co-op."),
            _("{path} is missing.", path=wallet / CONNECTION_FILE),
            _("connect first: coop connect URL"),
            "cli.not_connected",
        )
    url = str(read_json_file(wallet / CONNECTION_FILE, dict[str, Any]).get("url"))
    genesis = decode_genesis(read_file(wallet / "genesis.bin", GENESIS_BYTES_MAX))
    address, secret = open_named_key(wallet, options.key)
    expires = int(time.time()) + _SIGNED_IN_SECONDS
    client = RpcClient(
        url,
        language=session.terminal.language,
        sign_in=lambda host: sign_proof(secret, genesis.compute_hash(), host, address, expires),
    )
    client.sign_in()
    return Reader(wallet, secret, address, genesis, client, read_time(client, genesis))
