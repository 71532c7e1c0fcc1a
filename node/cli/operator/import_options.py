"""The options that the `coopd import` commands share, and the chain and keys that they select."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Annotated

from cyclopts import Parameter

from node.backoffice.founding.genesis import FOUNDING_FOLDER
from node.backoffice.importer.connection import Gateways
from node.backoffice.importer.options import GivenOptions, resolve_options
from node.backoffice.importer.ports import Registrar
from node.backoffice.importer.source_data import ImportOptions
from node.cli.operator.board_signing import open_key
from node.cli.operator.target_node import TargetNode, client_of, find_place
from node.cli.operator.wallet_keys import open_wallet_key
from node.cli.session import session
from node.client.board import BoardSigner, read_council
from node.client.rpc import RpcClient
from node.common.failure import Failure
from node.wallet.home import find_vault
from node.wallet.kyc_vault import Vault

Given = Annotated[GivenOptions | None, Parameter(name="*", negative=())]


@Parameter(name="*")
@dataclass(frozen=True)
class RegistrarOptions:
    """Options of every command that needs the registrar's key.

    Args:
        wallet: Directory of your keys, as used by `coop`. Default: the founder's, or else COOP_HOME.
        key: Name of the registrar's key, if there are several keys.
    """

    wallet: Path | None = None
    key: Annotated[str | None, Parameter(name="--as")] = None


def find_given(folder: Path, options: GivenOptions) -> ImportOptions:
    """Complete the options from this machine's co-op, if it has one, and show where the date came from.

    Raises:
        Failure: the currency or the share price is not known.
        OperationError: an option or a file cannot be read, or no cut-over date is known.
    """
    terminal, chain = session.terminal, None if options.given else _find_founded_chain()
    return resolve_options(folder, options, chain, lambda source: terminal.note(terminal.translate(source)))


def open_chain(place: TargetNode, urls: Sequence[str] = ()) -> Gateways:
    """Return the chain of a node, behind its own gateway and those of other operators.

    These answer public methods alone, which is all that sending the parts takes.
    """

    others = [RpcClient(url, None, session.terminal.language) for url in urls]
    return Gateways(place.genesis, place.configs[0], [*map(client_of, place.configs), *others])


def open_registrar(place: TargetNode, options: RegistrarOptions) -> Registrar:
    """Open the key of who brings the books, and the vault that `coop kyc` has for it.

    Raises:
        Failure: there is no key, or one must be named.
    """

    wallet, address, secret = open_wallet_key(place, options.wallet, options.key)
    return Registrar(address, secret, Vault(find_vault(wallet, address), secret))


def find_founding(place: TargetNode) -> Path | None:
    """Return the folder of the founding, if this node took part in it."""
    own = place.configs[0].home / FOUNDING_FOLDER
    return own if own.exists() else None


def find_board(folder: Path, *, is_named: bool) -> BoardSigner | None:
    """Return the board, if as many of its keys are here as decide."""
    council = read_council(folder) if is_named or folder.exists() else None
    if council is None or not council.is_complete:
        return None
    return replace(council, names=council.names[: council.threshold], open_key=open_key)


def _find_founded_chain() -> Gateways | None:
    try:
        place = find_place()
    except Failure:
        return None
    return open_chain(place) if place.configs[0].genesis_path.exists() else None
