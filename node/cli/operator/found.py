"""`coopd found`: found a co-operative, alone or with several founders."""

from pathlib import Path
from typing import Annotated

from cyclopts import App, Parameter

from node.cli.session import session
from node.common.config import load

found_app = App(name="found", help="Found a co-operative.")


@found_app.default
def found_alone(
    *,
    name: str | None = None,
    kind: str | None = None,
    currency: str | None = None,
    decimals: str | None = None,
    zone: str | None = None,
    offset: str | None = None,
    share_price: str | None = None,
    who: str | None = None,
    chain: str | None = None,
    passphrase_file: Path | None = None,
    plain: bool = False,
    trial: Annotated[bool, Parameter(name="--try")] = False,
    again: bool = False,
    rehearsal: bool = False,
) -> None:
    """Found a co-operative on this machine, alone; others can join later. What no option says is asked for.

    Args:
        name: Of the co-operative.
        kind: village, sacco, credit-union, mutual or producers.
        currency: Three letters, such as KES.
        decimals: Digits of the currency after the point.
        zone: Time zone, such as Africa/Nairobi.
        offset: Hours ahead of UTC, where clocks change in the year, such as 1 or -3:30.
        share_price: As in 500.00.
        who: You, in one word.
        chain: Short name of the chain; made of the name without it.
        passphrase_file: File with the passphrase for your keys; asked for without it.
        plain: Keep your keys unsealed: whoever reads the files can sign. For tests only.
        trial: A chain of development, whose clock can be moved; never for real money.
        again: Put the folder of an earlier founding aside, and begin with new keys.
        rehearsal: A chain to rehearse moving in; with --again and no answers, on the terms of the last.
    """
    from node.cli.operator.found_alone import Keys, found
    from node.cli.operator.found_questions import Said

    said = Said(name, kind, currency, decimals, zone, offset, share_price, chain)
    found(
        load(session.home),
        said,
        Keys(who, passphrase_file, plain),
        trial=trial,
        again=again,
        rehearsal=rehearsal,
    )


@found_app.command
def new(
    folder: Path,
    /,
    *,
    kind: str | None = None,
    name: str | None = None,
    currency: str | None = None,
    decimals: str | None = None,
    zone: str | None = None,
    offset: str | None = None,
    share_price: str | None = None,
    chain: str | None = None,
    board: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    threshold: int = 0,
    operators: Annotated[tuple[str, ...], Parameter(negative=())] = (),
) -> None:
    """Begin a founding of several: write founding.toml with every value, or fill up the one that is there.

    Args:
        folder: Of the founding; it travels to everybody who takes part.
        kind: village, sacco, credit-union, mutual or producers.
        name: Of the co-operative.
        currency: Three letters, such as KES.
        decimals: Digits of the currency after the point.
        zone: Time zone, such as Africa/Nairobi.
        offset: Hours ahead of UTC, where clocks change in the year.
        share_price: As in 500.00.
        chain: Short name of the chain.
        board: Name of a member of the board, as on a card; again for each one more.
        threshold: So many of the board decide together; more than half without it.
        operators: Name of an operator, as on a card; again for each one more.
    """
    from node.cli.operator.found_questions import Said
    from node.cli.operator.found_several import begin

    said = Said(name, kind, currency, decimals, zone, offset, share_price, chain)
    begin(folder, said, board, threshold, operators)


@found_app.command
def card(*, host: str, port: int | None = None, name: str = "", out: Path = Path()) -> None:
    """Write the card of this node: its public keys and its address, signed. Send it to who collects them.

    Args:
        host: Name or address on which the other nodes reach this one, such as north.example.
        port: Port on which they reach it; that of the settings without it.
        name: Of the operator; that of `coopd init` without it.
        out: Folder to write it to.
    """
    from node.cli.operator.found_several import write_operator_card

    config = load(session.home)
    write_operator_card(config, name or config.operator, host, port or config.listen_port, out)


@found_app.command
def make(folder: Path, /, *, dry_run: bool = False) -> None:
    """Make the founding document out of founding.toml and the cards, and show it in words with its number.

    Args:
        folder: Of the founding.
        dry_run: Write nothing.
    """
    from node.cli.operator.found_several import make_document

    make_document(folder, dry_run=dry_run)


@found_app.command
def check(folder: Path, /) -> None:
    """Make the document anew, compare it with genesis.bin, and find this node's own keys in it.

    Args:
        folder: Of the founding, as it was sent to you.
    """
    from node.cli.found_output import check, show_checked
    from node.cli.operator.found_several import own_public_keys

    checked = check(session.terminal, folder, own_public_keys(load(session.home)))
    show_checked(session.terminal, folder, checked)


@found_app.command
def accept(folder: Path, /, *, number: str | None = None) -> None:
    """Accept the founding number that was read out: write a slip, and let this node take part.

    Args:
        folder: Of the founding, as it was sent to you.
        number: As you heard it on the phone; asked for without it.
    """
    from node.cli.operator.found_several import accept_as_operator

    accept_as_operator(load(session.home), folder, number)
