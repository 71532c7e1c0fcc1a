"""`coopd relay`; its work is done in `relay.py`, which is loaded when it runs."""

from typing import Final

from node.cli.session import session
from node.common.failure import Failure, slug_of

ROUND_SECONDS: Final = 5.0


def relay(url: str, /, *, once: bool = False) -> None:
    """Carry the payments of this co-op's members to another co-op, and bring back what became of them.

    It signs with the node key, which needs an account in both. It keeps nothing, so it can be ended at any
    moment, and several can run.

    Args:
        url: Gateway of the other co-op.
        once: Do what can be done now, and end.
    """
    import time

    from node.backoffice.relay import NOT_CONNECTED, Relay
    from node.cli.operator.target_node import client_of, find_place, read_passphrase
    from node.common.config import NODE_KEY
    from node.wallet.keyring import Keyring

    place = find_place()
    config = place.configs[0]
    key = Keyring(config.keys_path).load(NODE_KEY, read_passphrase(config))
    running = Relay(client_of(config), place.genesis, url, key, session.terminal)
    while True:
        try:
            running.run_round()
        except Failure as failure:
            if once or slug_of(failure) in (NOT_CONNECTED, "cli.bad_url"):
                raise
            running.warn(url, failure)
        if once:
            return
        time.sleep(ROUND_SECONDS)
