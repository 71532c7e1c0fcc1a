"""`coopd import ui`: open the keys in the terminal, then serve the page until Ctrl-C."""

from contextlib import suppress
from pathlib import Path
from typing import Annotated, Final

from cyclopts import Parameter

from node.backoffice.importer.options import GivenOptions
from node.backoffice.importer.workbench import Destination, Workbench
from node.cli.operator.import_options import (
    Given,
    RegistrarOptions,
    find_board,
    find_founding,
    open_chain,
    open_registrar,
)
from node.cli.operator.target_node import find_place
from node.cli.session import session
from node.common.failure import Failure, slug_of
from node.common.i18n.message import _
from node.common.i18n.vocabulary import choose_vocabulary

_FOLDER: Final = Path("old-books")


def page(
    folder: Path = _FOLDER,
    /,
    *,
    given: Given = None,
    registrar: RegistrarOptions | None = None,
    founding: Path | None = None,
    board: Path | None = None,
    gateway: Annotated[tuple[str, ...], Parameter(negative=())] = (),
) -> None:
    """Check, resolve, build and load an import in a browser. The page is served only locally, until Ctrl-C.

    Args:
        folder: Directory with the existing records; files dropped on the page are saved there.
        given: What is known ahead of the files.
        registrar: Whose key seals register and codes, and sends the parts.
        founding: Directory with founding.toml and the key cards, for a node that took no part in the
            founding.
        board: Directory of the board's keys.
        gateway: URL of another operator's gateway, used if this node fails; may be repeated.
    """
    from node.cli.operator.import_page.local_server import BooksServer

    folder = folder.expanduser().absolute()
    destination = _open_destination(registrar or RegistrarOptions(), founding, board, gateway)
    server = BooksServer(Workbench(folder, given or GivenOptions(), destination))
    text = _(
        "Open this link in a browser on this computer, and do not share it:\n  {link}\nThe files are stored "
        "in {folder}. Press Ctrl-C to stop serving the page.",
        link=server.link,
        folder=folder,
    )
    session.terminal.show({"link": server.link, "folder": str(folder)}, session.terminal.translate(text))
    with suppress(KeyboardInterrupt):
        server.serve()


def _open_destination(
    options: RegistrarOptions, founding: Path | None, board: Path | None, gateways: tuple[str, ...]
) -> Destination | Failure:
    """Without a node the files can still be read, as by `coopd import check`."""
    try:
        place = find_place()
    except Failure as failure:
        if slug_of(failure) != "cli.no_node":
            raise
        return failure
    config, registrar = place.configs[0], open_registrar(place, options)
    choose_vocabulary(config.chinese_words)
    return Destination(
        open_chain(place, gateways),
        registrar,
        find_board(board or place.board, is_named=board is not None),
        founding or find_founding(place),
        config.page_name or place.genesis.name,
        config.chinese_words,
    )
