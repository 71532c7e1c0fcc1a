"""`coopd found` with one founder: questions, summary, recovery phrase, files."""

import sys
import unicodedata
from dataclasses import replace
from pathlib import Path
from typing import Final, NamedTuple

import msgspec

from node.backoffice.founding import texts
from node.backoffice.founding.genesis import FOUNDING_FOLDER
from node.backoffice.founding.problems import FoundingRefused
from node.backoffice.founding.rehearsal import name_rehearsal, read_earlier
from node.backoffice.founding.single_founder import FoundingSetup, prepare, write_folder
from node.backoffice.founding.summary import describe_founding
from node.cli.found_output import failure_of_founding
from node.cli.operator.found_questions import Said, prompt_coop, prompt_founders
from node.cli.operator.init import generate_node_keys, make_node_folder
from node.cli.operator.target_node import own_secrets
from node.cli.prompts import Unclear, prompt_for
from node.cli.session import session, tr
from node.cli.spare_code import CLEAR_SCREEN, draw_spare, hand_over_spare
from node.common.config import CONFIG_FILE, Config
from node.common.errors import OperationError
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.ipc.messages import AskStatus
from node.common.ipc.request import send_request as ask_daemon
from node.common.parsing import read_passphrase_text
from node.store.store import Store
from node.wallet.home import BOARD_FILE, CONNECTION_FILE, DEFAULT_KEY_FILE, FOUNDER_FOLDER, find_wallet
from node.wallet.keyring import Keyring
from node.wallet.phrase import Language, Phrase, new_phrase

PHRASE_FILE: Final = "recovery-phrase.txt"
BOARD_KEY: Final = "board"
PLACES_ASKED: Final = (3, 9)
"""Words of the phrase that the founder must have written down."""
WORD_LISTS: Final = {"zh": Language.CHINESE}
"""The languages other than English in which a recovery phrase can be written."""


class Keys(NamedTuple):
    """How the founder's keys are kept.

    Args:
        passphrase_file: asked for without it.
        plain: unsealed.
    """

    who: str | None
    passphrase_file: Path | None
    plain: bool


def found(
    config: Config, said: Said, keys: Keys, *, trial: bool, again: bool, rehearsal: bool, gateway: str = ""
) -> None:
    """Found a co-operative alone, from the first question to the last file.

    Raises:
        Failure: there is a chain already, or what was answered cannot be.
    """
    terminal = session.terminal
    _check_free(config, again=again)
    is_repeated = rehearsal and not any(said._replace(chain=None))
    try:
        earlier = read_earlier(config.home / FOUNDING_FOLDER) if is_repeated else None
    except FoundingRefused as refused:
        raise failure_of_founding(refused) from None
    if earlier is None:
        answers, who, terms = prompt_coop(said, is_alone=True), prompt_founders(keys.who), {}
    else:
        answers, who, terms = earlier.answers, prompt_founders(keys.who or earlier.who), earlier.terms
    if gateway:
        terms = {**terms, "web": {"domain": answers.domain, "gateways": {who: gateway}}}
    if rehearsal:
        answers = replace(answers, chain=name_rehearsal(said.chain or answers.chain))
    passphrase = None if keys.plain else _read_passphrase(keys.passphrase_file)
    phrase = new_phrase(WORD_LISTS.get(terminal.language, Language.ENGLISH))
    code, spare = ("", None) if terminal.yes or rehearsal else draw_spare()
    is_made = (config.home / CONFIG_FILE).exists() and not again
    node_keys = own_secrets(config) if is_made else generate_node_keys()
    try:
        sitting = prepare(
            answers, who, config, node_keys, phrase, trial=trial or rehearsal, terms=terms, spare=spare
        )
    except FoundingRefused as refused:
        raise failure_of_founding(refused) from None
    summary = "\n  ".join(describe_founding(sitting.founding, terminal.language))
    terminal.note(f"\n{summary}\n")
    if not terminal.yes:
        terminal.confirm(_("Found the co-op with these settings?"))
    if spare is not None:
        _show_phrase(phrase)
        hand_over_spare(terminal, code, spare)
    if again:
        _put_aside(config.home)
    if not is_made:
        make_node_folder(
            replace(config, operator=who, peers=(), page_name=sitting.founding.plan.name), node_keys
        )
    _write(config, who, sitting, summary, passphrase)
    if terminal.yes:
        write_whole(config.home / PHRASE_FILE, phrase.reveal().encode() + b"\n")
    _show_founded(config, sitting)


def _check_free(config: Config, *, again: bool) -> None:
    """Check that no chain is lost here."""
    if not config.genesis_path.exists():
        return
    try:
        ask_daemon(config.socket_path, AskStatus())
    except OperationError:
        is_running = False
    else:
        is_running = True
    if again and not is_running:
        return
    if is_running:
        why, do = (
            _("{home} contains a chain, and its node is running.", home=config.home),
            _("stop the node first"),
        )
    else:
        why = _(
            "{home} contains a chain with {config:,} blocks.", home=config.home, config=_count_blocks(config)
        )
        do = _("continue with it: coopd run; or move it out of the way and start again: coopd found --again")
    raise Failure(
        _("Nothing was founded: a chain already exists."),
        why,
        do,
        "found.exists",
    )


def _count_blocks(config: Config) -> int:
    if not config.store_path.exists():
        return 0
    store = Store.open(config.store_path, readonly=True)
    try:
        return store.head().height
    finally:
        store.close()


def _put_aside(path: Path) -> None:
    """Give a folder another name, `NAME.before-1` or the next one that is free."""
    number = 1
    while (aside := path.with_name(f"{path.name}.before-{number}")).exists():
        number += 1
    path.rename(aside)


# --- secrets


def _read_passphrase(file: Path | None) -> str:
    terminal = session.terminal
    if file is not None:
        return read_passphrase_text(file)
    if terminal.yes or not sys.stdin.isatty():
        raise Failure(
            _("Nothing was founded: your keys need a passphrase."),
            _("this session is not interactive, and a passphrase is never read from the command line."),
            _("add --passphrase-file FILE"),
            "cli.usage",
            Exit.USAGE,
        )
    while True:
        first = terminal.secret(tr(texts.ASK_PASSPHRASE) + ": ")
        if first and terminal.secret(tr(texts.ASK_AGAIN) + ": ") == first:
            return first
        sys.stderr.write(f"  {tr(texts.PASSPHRASES_DIFFER)}\n")


def _show_phrase(phrase: Phrase) -> None:
    """Show the recovery phrase once, and ask for two of its words."""
    words = phrase.reveal().split()
    rows = [words[at : at + 4] for at in range(0, len(words), 4)]
    shown = "\n".join(
        "  " + "".join(f"{at * 4 + n:>3} {word:<12}" for n, word in enumerate(row, 1))
        for at, row in enumerate(rows)
    )
    sys.stderr.write(f"\n{tr(texts.PHRASE)}\n\n{shown}\n\n{tr(texts.ON_PAPER)}")
    sys.stderr.flush()
    sys.stdin.readline()
    sys.stderr.write(CLEAR_SCREEN)
    for place in PLACES_ASKED:

        def read(text: str, word: str = words[place - 1]) -> None:
            if unicodedata.normalize("NFKD", text).lower() != word:
                raise Unclear(tr(texts.NOT_THAT_WORD))

        prompt_for(session.terminal, "", tr(texts.ASK_WORD, number=place), read, None)


# --- files


def _write(config: Config, who: str, sitting: FoundingSetup, summary: str, passphrase: str | None) -> None:
    """Write all that belongs to the chain; the founding document last, since with it the folder has one."""
    wallet = config.home / FOUNDER_FOLDER
    if wallet.exists():
        _put_aside(wallet)  # Of a sitting that was broken off.
    write_folder(config.home / FOUNDING_FOLDER, sitting, summary + "\n")
    for name, secret in ((who, sitting.own), (BOARD_KEY, sitting.board)):
        Keyring(wallet / "keys").save(name, secret, passphrase)
    genesis = sitting.founding.genesis.encode()
    account = {"threshold": 1, "keys": [sitting.board.public_key.hex()]}
    connection = {"url": f"http://127.0.0.1:{config.gateway_port}"}
    for name, data in (
        (BOARD_FILE, msgspec.json.encode(account)),
        (DEFAULT_KEY_FILE, who.encode()),
        ("genesis.bin", genesis),
        (CONNECTION_FILE, msgspec.json.encode(connection)),
    ):
        write_whole(wallet / name, data)
    write_whole(config.genesis_path, genesis)


def _show_founded(config: Config, sitting: FoundingSetup) -> None:
    founding = sitting.founding
    wallet = config.home / FOUNDER_FOLDER
    lines = [
        tr(texts.FOUNDED, name=founding.plan.name),
        f"  {tr(texts.CHAIN_LABEL):<8} {founding.genesis.name}",
        f"  {tr(texts.FINGERPRINT_LABEL):<8} {founding.number}",
    ]
    value = {
        "home": str(config.home),
        "chain": founding.genesis.name,
        "genesisHash": founding.genesis.compute_hash().hex(),
        "number": founding.number,
        "wallet": str(wallet),
    }
    if session.terminal.yes:
        value["phraseFile"] = str(config.home / PHRASE_FILE)
        lines.append(tr(texts.PHRASE_FILE, file=value["phraseFile"]))
    if find_wallet() != wallet:
        lines.append(tr(texts.WALLET, folder=wallet))
    session.terminal.show(value, "\n".join([*lines, tr(texts.NEXT_RUN)]))
