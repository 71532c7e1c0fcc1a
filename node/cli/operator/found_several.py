"""`coopd found` with several founders: the steps of the secretary and of the operators."""

import time
import tomllib
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from node.backoffice.founding import texts
from node.backoffice.founding.cards import OPERATOR
from node.backoffice.founding.ceremony import SUMMARY_FILE, Checked, save_folder
from node.backoffice.founding.completion import MAJORITY
from node.backoffice.founding.genesis import (
    CARDS_FOLDER,
    FOUNDING_FILE,
    FOUNDING_FOLDER,
    GENESIS_FILE,
    Founding,
    complete_file,
    make_founding,
)
from node.backoffice.founding.plan_writer import find_lost, format_founding
from node.backoffice.founding.problems import Fault, FoundingRefused
from node.backoffice.founding.summary import describe_founding
from node.backoffice.terms.form import BadTerms, describe_problems
from node.backoffice.terms.notation import Unreadable
from node.cli.found_output import accept, check, failure_of_founding, show_founding
from node.cli.operator.found_questions import Said, prompt_coop
from node.cli.operator.node_card import list_card_settings
from node.cli.operator.target_node import own_secrets
from node.cli.session import session, tr
from node.common.config import CONSENSUS_KEY, NODE_KEY, Config, Peer
from node.common.config_editor import edit_settings
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_WRITTEN
from node.common.i18n.translation import as_message
from node.common.parsing import read_text_file
from node.common.toml_file import read_toml_file
from node.wallet.keyring import Keyring
from protocol.types import PublicKey


def begin(
    folder: Path,
    said: Said,
    board: tuple[str, ...],
    threshold: int,
    operators: tuple[str, ...],
    directory: tuple[str, ...],
) -> None:
    """Write founding.toml, or fill up the one that is there.

    Raises:
        Failure: what is there cannot be read.
    """
    file, terminal = folder / FOUNDING_FILE, session.terminal
    if file.exists():
        known = _place_fee(read_toml_file(file).table)
        text = _fill_up(known)
        if text == read_text_file(file):
            done, message = "complete", texts.COMPLETE
        else:
            write_whole(file.with_suffix(".before.toml"), file.read_bytes())
            done, message = "filled", texts.FILLED
    else:
        known = {
            **prompt_coop(said).to_table(datetime.now(UTC)),
            "board": {
                "threshold": threshold or (len(board) // 2 + 1 if board else MAJORITY),
                "members": list(board),
            },
            "operators": {"validators": list(operators)},
            "directory": {"nodes": list(directory)},
            "offices": {"cashier": [], "custodian": [], "registrar": [], "desk": []},
        }
        text, done, message = _fill_up(known), "written", texts.WRITTEN
    with disk_errors("found.disk", _("write {file}", file=file)):
        (folder / CARDS_FOLDER).mkdir(parents=True, exist_ok=True)
        write_whole(file, text.encode())
    lines = [tr(message, file=file), tr(texts.NEXT_NEW, folder=folder)]
    terminal.show({"file": str(file), "done": done}, "\n".join(lines))


def _place_fee(known: dict[str, Any]) -> dict[str, Any]:
    """Return the file with an entry fee that stands beside the shares where admission asks for it."""
    shares = known.get("shares")
    if not isinstance(shares, dict) or "entry_fee" not in shares:
        return known
    fee = {"entry_fee": shares["entry_fee"]}
    rest = {name: value for name, value in shares.items() if name not in fee}
    return {**known, "shares": rest, "admission": {**fee, **known.get("admission", {})}}


def _fill_up(known: dict[str, Any]) -> str:
    """Write a founding file with what is there; nothing of it may be lost."""
    try:
        text = format_founding(known)
    except BadTerms as bad:
        why = describe_problems(bad.problems)
        raise Failure(NOTHING_WRITTEN, why, _("correct it"), "found.value") from None
    except Unreadable as wanted:
        why = _(
            "the form, the kind, the decimals or the share price cannot be read; expected {wanted}.",
            wanted=as_message(wanted),
        )
        raise Failure(NOTHING_WRITTEN, why, _("correct it"), "found.value") from None
    except KeyError as missing:
        raise Failure(
            NOTHING_WRITTEN,
            _("{file} does not specify {key}.", file=FOUNDING_FILE, key=missing.args[0]),
            _("set kind, and set symbol and decimals under [currency]"),
            "found.key",
        ) from None
    if lost := find_lost(known, tomllib.loads(text)):
        raise Failure(
            NOTHING_WRITTEN,
            _("{file} contains unknown keys: {names}.", file=FOUNDING_FILE, names=", ".join(lost)),
            _("correct or remove them"),
            "found.key",
        )
    return text


def make_document(folder: Path, *, dry_run: bool) -> None:
    """Make the founding document of a folder, and show it.

    Raises:
        Failure: with all faults of the folder.
    """
    terminal, text = session.terminal, complete_file(folder)
    try:
        founding = make_founding(folder, time.time_ns() // 1_000_000, text)
        refuse_demo_keys(founding)
    except FoundingRefused as refused:
        raise failure_of_founding(refused) from None
    if not dry_run:
        summary = [*describe_founding(founding, terminal.language), founding.number]
        with disk_errors("found.disk", _("write {genesis_file}", genesis_file=GENESIS_FILE)):
            if text != read_text_file(folder / FOUNDING_FILE):
                write_whole(folder / FOUNDING_FILE, text.encode())
            write_whole(folder / SUMMARY_FILE, ("\n".join(summary) + "\n").encode())
            write_whole(folder / GENESIS_FILE, founding.genesis.encode())
    following = tr(texts.NEXT_DRY if dry_run else texts.NEXT_MAKE, folder=folder)
    show_founding(terminal, founding, {"written": not dry_run}, ["", following])


def refuse_demo_keys(founding: Founding) -> None:
    """Refuse cards of the demo co-op, whose phrases everybody knows.

    Raises:
        FoundingRefused: found.demo_key.
    """
    from node.devtools.localnet.demo_coop import NAMES, STAFF
    from node.devtools.localnet.demo_genesis import demo_key

    known = {demo_key(name).public_key for name in (*NAMES, *STAFF)}
    faults = [
        Fault(
            "found.demo_key",
            f"{CARDS_FOLDER}/{card.file_name}",
            _("it has a public demo key, which anyone can sign with"),
        )
        for card in founding.people.cards.values()
        if card.key in known
    ]
    if faults and not founding.plan.trial:
        raise FoundingRefused(faults)


def own_public_keys(config: Config) -> dict[str, PublicKey]:
    """Return the public keys of this node; its name stands for the node key."""
    ring = Keyring(config.keys_path)
    return {
        config.operator: ring.entry(NODE_KEY).public_key,
        CONSENSUS_KEY: ring.entry(CONSENSUS_KEY).public_key,
    }


def accept_as_operator(config: Config, folder: Path, number: str | None) -> None:
    """Accept a founding on a node: the slip, the document, and where the others are.

    Raises:
        Failure: the folder is not what it says, the number is another one, or the node has a chain already.
    """
    terminal = session.terminal
    checked = check(terminal, folder, own_public_keys(config))
    genesis = checked.founding.genesis.encode()
    if config.genesis_path.exists() and config.genesis_path.read_bytes() != genesis:
        raise Failure(
            _("Nothing was accepted: this node already has a different chain."),
            _("{genesis_path} is the genesis file of a different chain.", genesis_path=config.genesis_path),
            _("take part with a new directory and a new key card: coopd --home DIR init"),
            "found.exists",
        )
    slip = accept(terminal, folder, checked, number, lambda _: own_secrets(config)[NODE_KEY])
    save_folder(folder, checked.founding, config.home / FOUNDING_FOLDER)
    edit_settings(config.home, _list_settings(config, checked))
    with disk_errors("found.disk", _("write the settings")):
        write_whole(config.genesis_path, genesis)
    value = {"slip": str(slip), "number": checked.founding.number, "home": str(config.home)}
    terminal.show(value, tr(texts.ACCEPTED_NODE, file=slip))


def _list_settings(config: Config, checked: Checked) -> dict[str, Any]:
    """Return the settings with the nodes of all others, and with the port that this one's card names."""
    cards = checked.founding.people.cards
    named = [cards[OPERATOR, name] for name in checked.founding.plan.operators.validators]
    own = next(card for card in named if card in checked.own)
    peers = tuple([Peer(c.name, c.key, c.host, c.port) for c in named if c is not own])
    return {**list_card_settings(config, own), "page_name": checked.founding.plan.name, "peers": peers}
