"""`coop found`: the part of the board and the officers in founding a co-operative, on their own devices."""

import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import Annotated, Literal

import msgspec
from cyclopts import App, Parameter

from node.cli.found_output import accept, check, show_checked
from node.cli.member.member_session import session
from node.cli.spare_code import make_spare_key
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from protocol.addresses import choose_hrp, format_address
from protocol.contracts.policies import compute_address
from protocol.crypto import SecretKey
from protocol.types import PublicKey

found_app = App(name="found", help="Found a co-operative together with others.")


@found_app.command
def card(
    *,
    purpose: Annotated[Literal["board", "officer"], Parameter(name="--for")] = "board",
    name: str = "",
    out: Path = Path(),
) -> None:
    """Write your signed key card (name and public key), to send to the person who collects the key cards.

    Before a founding, it also has you write down a spare code, unless a script runs it.

    Args:
        purpose: board, or officer (cashier, registrar and so on).
        name: Your name, as one word. Default: the name of your key.
        out: Directory to write the key card to.
    """
    from node.backoffice.founding import texts
    from node.backoffice.founding.cards import Card, format_card, is_name

    key, __ = session.me()
    if not is_name(name or key):
        raise Failure(
            _("No key card was written."),
            _(
                "{name!r} cannot be used on a key card: a name must be one word of a-z, 0-9, - and _.",
                name=name,
            ),
            _("for example: coop found card --name wema"),
            "found.card",
            Exit.USAGE,
        )
    secret = session.load_key(key)
    made = datetime.now(UTC).date().isoformat()
    can_ask = sys.stdin.isatty() and not session.terminal.yes
    spare = make_spare_key(session.terminal) if can_ask and not session.home.is_connected() else None
    written = Card(name or key, purpose, secret.public_key, made, spare=spare)
    file = out / written.file_name
    with disk_errors("found.disk", _("write {file}", file=file)):
        write_whole(file, format_card(written, (secret,)).encode())
    terminal = session.terminal
    terminal.show(
        {"file": str(file), "name": written.name}, terminal.translate(texts.CARD_WRITTEN(file=file))
    )


@found_app.command(name="check")
def check_founding(folder: Path, /) -> None:
    """Rebuild the genesis file, compare it with genesis.bin and check that it contains your key.

    Args:
        folder: Founding directory, as it was sent to you.
    """
    show_checked(session.terminal, folder, check(session.terminal, folder, _own_keys()))


@found_app.command(name="accept")
def accept_founding(folder: Path, /, *, number: str | None = None) -> None:
    """Accept the genesis fingerprint that was read out to you: write a slip and pin the chain.

    Args:
        folder: Founding directory, as it was sent to you.
        number: Genesis fingerprint, as you heard it on the phone. If omitted, you are asked for it.
    """
    from node.backoffice.founding import texts

    terminal, home = session.terminal, session.home
    checked = check(terminal, folder, _own_keys())
    founding, pinned = checked.founding, home.path / "genesis.bin"
    genesis = founding.genesis.encode()
    if pinned.exists() and pinned.read_bytes() != genesis:
        raise Failure(
            _("Nothing was accepted: your keys belong to another chain."),
            _("{pinned} is the genesis file of another chain.", pinned=pinned),
            _("use another directory for this co-operative: coop --home DIR"),
            "member.other_chain",
        )
    slip = accept(terminal, folder, checked, number, _load_secret)
    policy = founding.people.board_policy(founding.plan)
    keys = [founding.people.cards["board", name].key.hex() for name in founding.plan.board.members]
    account = {"threshold": founding.plan.board.threshold, "keys": keys, "names": founding.plan.board.members}
    hrp = choose_hrp(founding.genesis.is_dev)
    home.save_contacts({**home.contacts(), "board": format_address(compute_address(policy), hrp)})
    write_whole(home.path / "account-board.json", msgspec.json.encode(account))
    write_whole(pinned, genesis)
    terminal.show(
        {"slip": str(slip), "number": founding.number}, terminal.translate(texts.ACCEPTED_PERSON(file=slip))
    )


def _own_keys() -> dict[str, PublicKey]:
    ring = session.home.keyring
    return {name: ring.entry(name).public_key for name in ring.names()}


def _load_secret(public_key: PublicKey) -> SecretKey:
    name = next(name for name, key in _own_keys().items() if key == public_key)
    return session.load_key(name)
