"""The key and the gateway that the commands of an auditor use: those of `coop` on the same machine."""

from dataclasses import dataclass
from pathlib import Path
from typing import Annotated, Any

from cyclopts import Parameter

from node.backoffice.audit.auditor import Auditor
from node.cli.operator.wallet_keys import open_named_key
from node.cli.session import session
from node.client import Client
from node.client.transactions import read_time
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.parsing import read_file, read_json_file
from node.wallet.home import CONNECTION_FILE, find_wallet
from protocol.chain.genesis import GENESIS_BYTES_MAX, decode_genesis


@Parameter(name="*")
@dataclass(frozen=True)
class AuditorOptions:
    """Options of the commands that an auditor runs; they need no node on this machine.

    Args:
        wallet: Directory of your keys and node address, as used by `coop`. Default: COOP_HOME.
        key: Name of the key to sign with.
    """

    wallet: Path | None = None
    key: Annotated[str | None, Parameter(name="--as")] = None


def open_auditor(options: AuditorOptions) -> Auditor:
    """Open the key of an auditor, and sign in where `coop` is connected.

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
    client = Client.connect(url, genesis=genesis, language=session.terminal.language, verify=False)
    account = client.account(secret, address=address)
    account.context.rpc.sign_in()  # At once, so that the auditor's requests are logged even beside the node.
    return Auditor(wallet, secret, account, read_time(account.context.rpc, genesis))
