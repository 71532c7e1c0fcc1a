"""`coopd found`: found a co-operative, alone or with several founders."""

from pathlib import Path
from typing import Annotated

from cyclopts import App, Parameter

from node.backoffice.founding import texts
from node.cli.found_output import check, show_checked
from node.cli.operator.found_alone import Keys, found
from node.cli.operator.found_questions import Said
from node.cli.operator.found_several import (
    accept_as_operator,
    begin,
    make_document,
    own_public_keys,
)
from node.cli.operator.node_card import write_card
from node.cli.session import session, tr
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
    petty_limit: str | None = None,
    counter_limit: str | None = None,
    payment_limit: str | None = None,
    till_limit: str | None = None,
    review_limit: str | None = None,
    who: str | None = None,
    chain: str | None = None,
    passphrase_file: Path | None = None,
    plain: bool = False,
    trial: Annotated[bool, Parameter(name="--try")] = False,
    again: bool = False,
    rehearsal: bool = False,
    domain: str | None = None,
    gateway: str = "",
) -> None:
    """Found a co-operative on this machine, alone; others can join later. What no option says is asked for.

    Args:
        name: Name of the co-operative.
        kind: village, sacco, credit-union, mutual or producers.
        currency: Three-letter currency code, such as KES.
        decimals: Number of decimal places of the currency.
        zone: Time zone, such as Africa/Nairobi.
        offset: UTC offset in hours, for time zones with daylight saving time, such as 1 or -3:30.
        share_price: As in 500.00.
        petty_limit: What single officers may approve between two reviews, in all.
        counter_limit: What one teller may take from or pay to a member in a day.
        payment_limit: What two officers may pay between two reviews, in all.
        till_limit: The cash that a till may hold.
        review_limit: What may pass in each duty between two reviews without further signers.
        who: Your name, as one word.
        chain: Short name of the chain. Default: derived from the co-operative's name.
        passphrase_file: File with the passphrase for your keys. If omitted, you are asked for it.
        plain: Store your keys unencrypted: anyone who can read the files can sign. For tests only.
        trial: Create a development chain, whose clock can be moved; never use it for real money.
        again: Move the directory of an earlier founding out of the way, and start again with new keys.
        rehearsal: Create a chain for rehearsing the data migration; with --again and no answers, the last
            terms are reused.
        domain: Domain for members' passkeys, such as lakeside.example. The co-op must own it.
        gateway: Address at which members will reach this node, such as north.lakeside.example.
    """
    limits = (petty_limit, counter_limit, payment_limit, till_limit, review_limit)
    said = Said(name, kind, currency, decimals, zone, offset, share_price, chain, *limits, domain)
    found(
        load(session.home),
        said,
        Keys(who, passphrase_file, plain),
        trial=trial,
        again=again,
        rehearsal=rehearsal,
        gateway=gateway,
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
    petty_limit: str | None = None,
    counter_limit: str | None = None,
    payment_limit: str | None = None,
    till_limit: str | None = None,
    review_limit: str | None = None,
    chain: str | None = None,
    board: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    threshold: int = 0,
    operators: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    directory: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    domain: str | None = None,
) -> None:
    """Start a joint founding: write founding.toml with every value, or complete the existing file.

    Args:
        folder: Founding directory, which is sent to everyone who takes part.
        kind: village, sacco, credit-union, mutual or producers.
        name: Name of the co-operative.
        currency: Three-letter currency code, such as KES.
        decimals: Number of decimal places of the currency.
        zone: Time zone, such as Africa/Nairobi.
        offset: UTC offset in hours, for time zones with daylight saving time.
        share_price: As in 500.00.
        petty_limit: What single officers may approve between two reviews, in all.
        counter_limit: What one teller may take from or pay to a member in a day.
        payment_limit: What two officers may pay between two reviews, in all.
        till_limit: The cash that a till may hold.
        review_limit: What may pass in each duty between two reviews without further signers.
        chain: Short name of the chain.
        board: Name of a board member, as on their key card; repeat for each. Default: all who send a key
            card.
        threshold: Number of board members needed for a decision. Default: more than half.
        operators: Name of an operator, as on its key card; repeat for each. Default: all that send a key
            card.
        directory: Name of an operator whose node keeps the member directory; repeat for each.
        domain: Domain for members' passkeys, such as lakeside.example. List the gateways in founding.toml.
    """
    limits = (petty_limit, counter_limit, payment_limit, till_limit, review_limit)
    said = Said(name, kind, currency, decimals, zone, offset, share_price, chain, *limits, domain)
    begin(folder, said, board, threshold, operators, directory)


@found_app.command
def card(*, host: str, port: int | None = None, name: str = "", out: Path = Path()) -> None:
    """Write this node's signed key card (public keys and address), to send to the person who collects them.

    Args:
        host: Host name or address at which other nodes reach this one, such as north.example.
        port: Port on which other nodes reach this one. Default: the port in the settings.
        name: Name of the operator. Default: the name given to `coopd init`.
        out: Directory to write the key card to.
    """
    config = load(session.home)
    written = write_card(config, name or config.operator, host, port or config.listen_port, out)
    file = out / written.file_name
    session.terminal.show({"file": str(file), "name": written.name}, tr(texts.CARD_WRITTEN, file=file))


@found_app.command
def make(folder: Path, /, *, dry_run: bool = False) -> None:
    """Build the genesis file from founding.toml and the key cards, and show its summary and fingerprint.

    Args:
        folder: Founding directory.
        dry_run: Show the result without writing anything.
    """
    make_document(folder, dry_run=dry_run)


@found_app.command(name="check")
def check_genesis(folder: Path, /) -> None:
    """Rebuild the genesis file, compare it with genesis.bin and check that it contains this node's keys.

    Args:
        folder: Founding directory, as it was sent to you.
    """
    checked = check(session.terminal, folder, own_public_keys(load(session.home)))
    show_checked(session.terminal, folder, checked)


@found_app.command
def accept(folder: Path, /, *, number: str | None = None) -> None:
    """Accept the genesis fingerprint that was read out to you: write a slip and let this node take part.

    Args:
        folder: Founding directory, as it was sent to you.
        number: Genesis fingerprint, as you heard it on the phone. If omitted, you are asked for it.
    """
    accept_as_operator(load(session.home), folder, number)
