"""Make the opening book of a chain from the old books: numbers, claim codes, register and parts."""

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final, TypeVar

from node.backoffice.founding.cards import OPERATOR
from node.backoffice.founding.genesis import FOUNDING_FILE, Founding, make_founding
from node.backoffice.founding.problems import FoundingRefused
from node.backoffice.importer.activation_codes import generate_addressee, has_codes, open_codes, seal_codes
from node.backoffice.importer.chain_facts import CoopFacts, fetch_facts, refuse_chain
from node.backoffice.importer.import_calls import Conversion, Founders, Office, refuse_books
from node.backoffice.importer.opening_balances import (
    OpeningBook,
    has_book,
    is_printed,
    is_proposed,
    read_book,
    remove_book,
    write_book,
)
from node.backoffice.importer.people import make_tagger, seal_people
from node.backoffice.importer.ports import Chain, Progress, Registrar, Step, ignore_progress, name_address
from node.backoffice.importer.source_data import ImportOptions, SourceData
from node.backoffice.importer.submit import Stage, check_cut_over, find_state
from node.client.json_values import to_hex
from node.common.amounts import format_amount
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.wallet.activation import derive_letter_key, generate_code
from protocol.addresses import parse_address
from protocol.contracts.auth import REGISTRAR

T = TypeVar("T")

_NOT_MADE: Final = _("The opening balances were not built.")


def make_book(
    folder: Path,
    books: SourceData,
    chain: Chain,
    registrar: Registrar,
    *,
    founding: Path | None = None,
    again: bool = False,
    progress: Progress = ignore_progress,
) -> OpeningBook:
    """Write the book and its codes into the folder, and the register into the registrar's vault.

    Nothing is sent. Members keep the codes of an earlier book, so the same files give the same book.

    Args:
        founding: folder of founding.toml and the cards, for those who have keys or offices already.
        again: replace a book from which letters were printed, or that was proposed.

    Raises:
        OperationError: books.*, desk.draws_code, papers.*.
    """
    genesis, vault = chain.genesis, registrar.vault
    before = read_book(folder, genesis) if has_book(folder, genesis) else None
    if before is not None and find_state(chain, before).stage is not Stage.NOT_BEGUN:
        raise _begun(folder)
    founders, facts = _read_founders(chain, founding), fetch_facts(chain, books.given.asset)
    _check_given(books.given, facts)
    check_cut_over(chain, books.given.cut_over)
    _check_office(chain, registrar)
    check_may_draw(chain, registrar)
    earlier = open_codes(folder, genesis, vault) if has_codes(folder, genesis) else {}
    addressees = {
        one.number: generate_addressee(
            one.name, one.village, has_card=bool(one.card), before=earlier.get(one.number)
        )
        for one in books.members
    }
    conversion = Conversion(
        books, genesis.name, facts, founders, addressees, make_tagger(chain, vault, books)
    )
    book = conversion.make_book(lambda done: progress(Step.MEMBERS, done, len(books.members)))
    if before is not None and before.compute_root() != book.compute_root():
        if not again and (is_printed(folder, genesis) or is_proposed(folder, genesis)):
            raise _in_use(is_printed=is_printed(folder, genesis))
        remove_book(folder, genesis)
        for commitment in set(before.register) - set(book.register):
            vault.erase(commitment)
    # The book comes last: where there is one, its codes and its register are on the disk.
    seal_codes(folder, genesis, vault, addressees)
    seal_people(folder, genesis, vault, books, book)
    vault.save_all(_count(conversion.register, progress))
    write_book(folder, genesis, book)
    return book


def check_may_draw(chain: Chain, registrar: Registrar) -> None:
    """Check that who sees the codes could not use them alone, unless the co-op has no other desk.

    Raises:
        OperationError: desk.draws_code, or claim.no_desk when nobody could complete a claim.
    """
    key = derive_letter_key(chain.genesis.name, generate_code()).public_key
    officers = [parse_address(one)[1] for one in chain.call("claim_prepare", key=to_hex(key))["officers"]]
    if registrar.address in officers and len(officers) > 1:
        raise OperationError(
            "desk.draws_code",
            _("No activation codes were generated or shown."),
            _("you are a teller (the desk role): with the codes, you could act as any member on your own."),
            _("ask a colleague who does not have that role: --wallet DIR --as NAME"),
        )


def _check_office(chain: Chain, registrar: Registrar) -> None:
    """Check that the register goes to a registrar: later tags must be made with the same secret."""
    address = name_address(chain, registrar.address)
    if REGISTRAR not in chain.call("auth_roles", address=address)["value"]:
        raise OperationError(
            "books.registrar",
            _NOT_MADE,
            _("names and KYC records must go to a registrar, and {address} is not one.", address=address),
            _("specify a registrar's key: --wallet DIR --as NAME"),
        )


def _read_founders(chain: Chain, folder: Path | None) -> Founders:
    """Read who has a card; only a founding's own folder shows that a chain of development is no demo."""
    if folder is None:
        if chain.genesis.is_dev:
            raise refuse_chain(
                _("it is a development chain, whose keys may be public."),
                _(
                    "create a rehearsal chain: coopd found --rehearsal; or specify this chain's founding "
                    "folder: --founding DIR"
                ),
            )
        return Founders({})
    founding = _read_founding(chain, folder)
    plan, people = founding.plan, founding.people
    offices = []
    for role, cards in plan.offices.items():
        terms = chain.call("members_role", role=role)["value"]
        if terms is not None and terms["membersOnly"]:
            offices += [Office(card, role, int(terms["termSecondsMax"])) for card in cards]
    names = [name for purpose, name in people.cards if purpose != OPERATOR]
    return Founders({name: people.address_of(name) for name in names}, tuple(sorted(offices)))


def _read_founding(chain: Chain, folder: Path) -> Founding:
    try:
        founding = make_founding(folder, chain.read_clock() * 1_000)
    except FoundingRefused:
        founding = None
    if founding is None or founding.genesis != chain.genesis:
        raise refuse_chain(
            _(
                "{file} and its key cards are not those that the chain was founded with.",
                file=folder / FOUNDING_FILE,
            ),
            _("specify the founding folder as it was accepted: --founding DIR"),
        )
    return founding


def _check_given(given: ImportOptions, facts: CoopFacts) -> None:
    decimals = facts.currency.decimals
    if (given.decimals, given.share_par) != (decimals, facts.share_par):
        why = _(
            "the files were read with a share price of {read}, but the share price on the chain is {own}",
            read=format_amount(given.share_par, given.decimals),
            own=format_amount(facts.share_par, decimals),
        )
        raise refuse_books([why])


def _count(records: Sequence[T], progress: Progress) -> Iterator[T]:
    for done, record in enumerate(records, 1):
        yield record
        progress(Step.REGISTER, done, len(records))


def _begun(folder: Path) -> OperationError:
    return OperationError(
        "books.begun",
        _NOT_MADE,
        _("the chain has already started importing the existing opening balances."),
        _(
            "continue the import: coopd import load {folder}; afterwards, make corrections with journal "
            "entries",
            folder=folder,
        ),
    )


def _in_use(*, is_printed: bool) -> OperationError:
    printed = _(
        "the new opening balances would differ from those on the activation letters already printed: the "
        "codes would stay valid, but the numbers and balances on the letters might be wrong."
    )
    proposed = _(
        "the new opening balances would differ from those that the board or the members were asked to "
        "approve."
    )
    return OperationError(
        "books.in_use",
        _NOT_MADE,
        printed if is_printed else proposed,
        _("withdraw the activation letters or the proposal, then add --again"),
    )
