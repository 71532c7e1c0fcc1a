"""A letter for each member of an opening book, in sealed files to print."""

import re
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from node.backoffice.importer.activation_codes import Addressee
from node.backoffice.importer.opening_balances import MovedLoan, MovedMember, OpeningBook
from node.backoffice.importer.source_data import OldStanding
from node.common.amounts import format_amount
from node.common.errors import disk_errors
from node.common.files import wipe, write_whole
from node.common.i18n.message import Message, _, verbatim
from node.common.parsing import fold_name
from node.wallet.activation import format_code
from node.wallet.activation_letter import OpeningBalances, PrintedLetter, render_letters
from node.wallet.encrypted_html import seal_page
from protocol.chain.genesis import Genesis

LETTERS_A_FILE_MAX: Final = 500
_FILE_NAME: Final = re.compile(r"letters-\d{3,}\.html")


class Sender(NamedTuple):
    """What all letters of a co-op share.

    Args:
        page: address of the members' page.
        contact: whom to call when a balance is wrong.
        gateways: the origins that the ledger lists.
    """

    genesis: Genesis
    coop: str
    page: str
    contact: str
    gateways: tuple[str, ...] = ()


def list_letters(
    book: OpeningBook, addressees: Mapping[str, Addressee], sender: Sender, *, by_village: bool
) -> list[PrintedLetter]:
    """List the letters by number, or by village first."""
    loans = defaultdict(list)
    for loan in book.loans:
        loans[loan.member].append(loan)

    def place_of(member: MovedMember) -> tuple[str, int]:
        return fold_name(addressees[member.old_number].village) if by_village else "", member.number

    letters, genesis_hash = [], sender.genesis.compute_hash()
    for member in sorted(filter(_gets_letter, book.members), key=place_of):
        to = addressees[member.old_number]
        rows = [
            (what, format_amount(amount, book.decimals, book.symbol))
            for what, amount in _list_balances(book, member, loans[member.number])
        ]
        opening = OpeningBalances(member.old_number, to.village, str(book.cut_over), rows, sender.contact)
        code = format_code(sender.genesis.name, to.code)
        letters.append(
            PrintedLetter(
                sender.coop, genesis_hash, sender.page, to.name, code, member.number, opening, sender.gateways
            )
        )
    return letters


def write_letters(letters: Sequence[PrintedLetter], out: Path, key: str, language: str) -> Iterator[Path]:
    """Write the files in the place of those before, and yield each.

    Raises:
        OperationError: letters.disk.
    """
    erase_letters(out)
    for number, first in enumerate(range(0, len(letters), LETTERS_A_FILE_MAX), 1):
        batch, path = letters[first : first + LETTERS_A_FILE_MAX], _name_file(out, number)
        title = _("Activation letters {first:,} to {last:,}", first=first + 1, last=first + len(batch))
        page = seal_page(render_letters(batch, language), title, key, language)
        with disk_errors("letters.disk", _("write the activation letters")):
            out.mkdir(mode=0o700, parents=True, exist_ok=True)
            write_whole(path, page.encode())
        yield path


def find_letter_files(out: Path) -> list[Path]:
    """List the files of letters in a folder."""
    return sorted(
        one for one in out.glob("*.html") if _FILE_NAME.fullmatch(one.name) and not one.is_symlink()
    )


def find_last_file(book: OpeningBook, out: Path) -> Path | None:
    """Return the file that is written last, if anybody gets a letter."""
    count = sum(map(_gets_letter, book.members))
    return _name_file(out, -(-count // LETTERS_A_FILE_MAX)) if count else None


def erase_letters(out: Path) -> None:
    """Destroy the files of letters in a folder, and nothing else.

    Raises:
        OperationError: letters.disk.
    """
    with disk_errors("letters.disk", _("erase the activation letters")):
        for path in find_letter_files(out):
            wipe(path)


def _gets_letter(member: MovedMember) -> bool:
    """Who has a founding card has a key; the account of the dead waits for the estate."""
    return not member.card and member.standing not in (OldStanding.DECEASED, OldStanding.CLOSED)


def _name_file(out: Path, number: int) -> Path:
    return out / f"letters-{number:03}.html"


def _list_balances(
    book: OpeningBook, member: MovedMember, loans: Sequence[MovedLoan]
) -> list[tuple[Message, int]]:
    shares = _("Shares: {count:,}", count=member.shares)
    rows = [(_("Paid towards the next share"), member.share_instalment)]
    for deposit in member.deposits:
        earned = _("{name}: interest not yet credited", name=deposit.product)
        rows += [(verbatim(deposit.product), deposit.balance), (earned, deposit.interest)]
    rows += [
        (_("Current account"), member.free_balance),
        (_("Overdrawn: you owe"), member.owed),
    ]
    for loan in loans:
        named = _("Loan {number}", number=loan.old_number)
        rows += [
            (named + _(": outstanding principal"), loan.principal),
            (named + _(": interest due"), loan.interest),
            (named + _(": penalties"), loan.penalties),
        ]
    return [(shares, member.shares * book.share_par), *[row for row in rows if row[1]]]
