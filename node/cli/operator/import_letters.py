"""`coopd import letters`: an activation letter with balances for each imported member."""

import shlex
from pathlib import Path
from typing import Annotated, Final, Literal

from cyclopts import Parameter

from node.backoffice.importer.activation_codes import erase_codes, has_codes, open_codes
from node.backoffice.importer.activation_letters import (
    Sender,
    erase_letters,
    find_last_file,
    find_letter_files,
    list_letters,
    write_letters,
)
from node.backoffice.importer.build import check_may_draw
from node.backoffice.importer.opening_balances import mark_printed, read_book
from node.cli.operator.import_options import RegistrarOptions, open_chain, open_registrar
from node.cli.operator.settings import load_recorded
from node.cli.operator.target_node import find_place
from node.cli.session import session
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.vocabulary import choose_vocabulary
from node.wallet.activation_letter import complete_page
from node.wallet.paper_key import generate_paper_key

_NO_LETTERS: Final = _("No activation letters were created.")


def letters(
    folder: Path,
    /,
    *,
    out: Path,
    contact: str = "",
    page: str = "",
    order: Literal["village", "number"] = "village",
    done: Annotated[bool, Parameter(negative=())] = False,
    registrar: RegistrarOptions | None = None,
) -> None:
    """Write each member's activation letter, 500 per file. Open the files in a browser with the print key
    shown.

    Args:
        folder: Directory from which the opening balances were built.
        out: Directory to write the files to.
        contact: Contact for members to call if a balance is wrong, such as "Salma, 0700 123 456".
        page: URL of the members' page. Default: the first entry in `gateway_names`.
        order: Sort order of the activation letters; within a village they are sorted by member number.
        done: Erase the files and activation codes once everything is printed; the codes then exist only on
            paper.
    """
    if done:
        return _erase(folder, out)
    place, terminal = find_place(), session.terminal
    config, genesis = place.configs[0], place.genesis
    choose_vocabulary(config.chinese_words)
    book = read_book(folder, genesis)
    if not has_codes(folder, genesis):
        raise _codes_erased()
    page = page or next(iter(config.gateway_names), "")
    if not (page.strip() and contact.strip()):
        raise _incomplete()
    printer = open_registrar(place, registrar or RegistrarOptions())
    check_may_draw(open_chain(place), printer)
    gateways = load_recorded(config).origins
    sender = Sender(genesis, config.page_name or genesis.name, complete_page(page), contact, gateways)
    listed = list_letters(
        book, open_codes(folder, genesis, printer.vault), sender, by_village=order == "village"
    )
    key, files = generate_paper_key(), []
    mark_printed(folder, genesis)
    for path in write_letters(listed, out, key, terminal.language):
        files.append(str(path))
        terminal.note(str(path))
    _show(folder, out, files, key, len(listed), len(book.members) - len(listed))


def _show(folder: Path, out: Path, files: list[str], key: str, count: int, others: int) -> None:
    said = _(
        "Activation letters: {count:,}, in {out}. Members who need none (deceased, left, or already have a "
        "key): {others:,}.\nPrint key: {key}\nThis key is not stored anywhere. Open each file in a browser, "
        "enter the key and print. Then run:\ncoopd import letters {folder} --out {out} --done",
        count=count,
        others=others,
        key=key,
        folder=shlex.quote(str(folder)),
        out=shlex.quote(str(out)),
    )
    shown = {
        "letters": count,
        "withoutLetter": others,
        "files": files,
        "key": key,
    }
    session.terminal.show(shown, session.terminal.translate(said))


def _erase(folder: Path, out: Path) -> None:
    genesis, terminal = find_place().genesis, session.terminal
    last, files = find_last_file(read_book(folder, genesis), out), find_letter_files(out)
    if has_codes(folder, genesis) and last is not None and last not in files:
        raise Failure(
            _("Nothing was erased."),
            _("{last} is missing: not all the activation letters were written.", last=last),
            _("check --out, or generate the activation letters again"),
            "letters.unfinished",
        )
    terminal.confirm(
        _(
            "Have all the activation letters been printed? The files and activation codes will be erased "
            "permanently."
        )
    )
    erase_codes(folder, genesis)
    erase_letters(out)
    said = _("The activation codes have been erased. Files erased: {count}.", count=len(files))
    terminal.show({"erased": len(files)}, terminal.translate(said))


def _codes_erased() -> Failure:
    return Failure(
        _NO_LETTERS,
        _("the activation codes were erased after printing."),
        _("to replace a lost activation letter, run: coop teller reissue"),
        "letters.erased",
    )


def _incomplete() -> Failure:
    return Failure(
        _NO_LETTERS,
        _(
            "an activation letter must give the address of the members' page and a contact for reporting an "
            "incorrect balance."
        ),
        _('add: --page pay.example --contact "Salma, 0700 123 456"'),
        "letters.incomplete",
        Exit.USAGE,
    )
