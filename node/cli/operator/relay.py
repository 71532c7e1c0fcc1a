"""`coopd relay`: run the relay of payments between two co-ops."""

import time
from typing import Final

from node.backoffice.relay import NOT_CONNECTED, Progress, Relay
from node.cli.operator.target_node import client_of, find_place, read_passphrase
from node.cli.session import session, tr
from node.cli.terminal import render_failure
from node.common.config import NODE_KEY
from node.common.failure import Failure, slug_of
from node.wallet.keyring import Keyring

ROUND_SECONDS: Final = 5.0


def relay(url: str, /, *, once: bool = False) -> None:
    """Relay payments from this co-op's members to another co-op, and bring back their outcomes.

    The relay signs with the node key, which needs an account in both co-ops. It is stateless, so you can stop
    it at any time or run several at once.

    Args:
        url: Gateway of the other co-op.
        once: Process everything that is ready now, then exit.
    """
    place = find_place()
    config = place.configs[0]
    key = Keyring(config.keys_path).load(NODE_KEY, read_passphrase(config))
    running = Relay(
        client_of(config),
        place.genesis,
        url,
        key,
        on_progress=show_progress,
        on_warning=show_warning,
    )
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


def show_progress(progress: Progress) -> None:
    """Print a step that the relay has completed."""
    session.terminal.show({"packet": progress.packet, "step": progress.step}, tr(progress.text))


def show_warning(about: str, failure: Failure) -> None:
    """Print what is held up, and why."""
    session.terminal.warn(f"{about}: {render_failure(failure, session.terminal.language)}")
