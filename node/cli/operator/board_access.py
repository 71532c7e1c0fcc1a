"""Sign and send a call for the board: as the board's account, or as one who holds the office."""

from pathlib import Path
from typing import Any

from node.cli.council import load_council, read_council, send_as_council, send_call
from node.cli.operator.books_access import open_wallet_key
from node.cli.operator.target_node import BOARD_FILE, Place
from node.cli.payments import sign_transaction
from protocol.addresses import HRP_MAIN, HRP_TEST, format_address
from protocol.codec import Value
from protocol.contracts.members.records import BOARD


def send_as_board(place: Place, wallet: Path | None, key: str | None, call: Value) -> dict[str, Any]:
    """Return the receipt. Unless a key is named, the board's account signs where it holds the office itself.

    Raises:
        Failure: there is no key, or the chain refuses.
    """
    client, genesis = place.client(), place.genesis
    if wallet is None and key is None and (place.board / BOARD_FILE).exists():
        address = format_address(read_council(place.board).address, HRP_TEST if genesis.is_dev else HRP_MAIN)
        if BOARD in client.call("auth_roles", address=address)["value"]:
            return send_as_council(client, genesis, load_council(place.board), call)
    _, actor, secret = open_wallet_key(place, wallet, key)
    return send_call(client, genesis, actor, call, lambda tx: sign_transaction(genesis, tx, secret))
