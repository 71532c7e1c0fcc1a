"""Show a new spare code once, and have it typed back from the paper."""

import sys
from typing import Final

from node.cli.terminal import Terminal
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.wallet.officer_codes import derive_spare_key, generate_spare_code
from protocol.types import PublicKey

CLEAR_SCREEN: Final = "\x1b[2J\x1b[3J\x1b[H"
TRIES: Final = 3


def draw_spare() -> tuple[str, PublicKey]:
    """Return a new spare code and its key."""
    code = generate_spare_code()
    secret = derive_spare_key(code)
    assert secret is not None, "a new code has no typing error"
    return code, secret.public_key


def make_spare_key(terminal: Terminal) -> PublicKey:
    """Return the key of a new spare code that its owner has written down."""
    code, key = draw_spare()
    hand_over_spare(terminal, code, key)
    return key


def hand_over_spare(terminal: Terminal, code: str, key: PublicKey) -> None:
    """Show a spare code until its owner has typed it back.

    Raises:
        Failure: it was not typed back.
    """
    text = _(
        "Your spare code signs for you if this device is lost. Write it on paper and keep it at home:\n\n"
        "  {code}\n\nPress Enter when you have written it down.",
        code=code,
    )
    for __ in range(TRIES if sys.stdin.isatty() else 0):
        terminal.warn(terminal.translate(text))
        sys.stdin.readline()
        sys.stderr.write(CLEAR_SCREEN)
        typed = derive_spare_key(terminal.secret(_("spare code")))
        if typed is not None and typed.public_key == key:
            return
        terminal.warn(terminal.translate(_("That is not the code. Compare it with your paper.")))
    raise Failure(
        _("No spare code was created."),
        _("it must be typed back, to show that it was written down correctly."),
        _("run the command on a terminal"),
        "cli.no_secret",
        Exit.USAGE,
    )
