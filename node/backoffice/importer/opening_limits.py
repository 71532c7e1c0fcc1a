"""What the decision to begin an import must show, on a chain that holds the parts to it."""

from collections import Counter
from collections.abc import Iterator
from typing import Any

from node.backoffice.importer.chain_facts import refuse_chain
from node.backoffice.importer.opening_balances import OpeningBook
from node.backoffice.importer.ports import Chain
from node.common.i18n.message import _
from protocol import codec
from protocol.contracts.members.take_over import take_office
from protocol.contracts.opening_limits import OFFICES_MAX, ClassTotal, NamedOffice
from protocol.contracts.opening_rules import OpeningRules
from protocol.contracts.treasury.take_over import take_over_account
from protocol.vm.declare import DeclaredMethod


def enforces_limits(chain: Chain) -> bool:
    """Return whether a decision on this chain must show both sides of a class, and the offices."""
    running = {int(one["contract"]): int(one["version"]) for one in chain.call("registry_versions")["value"]}
    return OpeningRules.among(running).enforces_limits


def list_both_sides(book: OpeningBook) -> tuple[ClassTotal, ...]:
    """List the totals of a book, with two lines for a class that has both debit and credit balances."""
    debits, credits = Counter[int](), Counter[int]()
    for ledger_class, _sub, balance in _list_arguments(book, take_over_account):  # the others have one side
        (debits if balance > 0 else credits)[ledger_class] += balance
    totals = {ledger_class: [balance] for ledger_class, balance in book.totals}
    totals |= {one: [credits[one], debits[one]] for one in debits if credits[one]}
    return tuple([ClassTotal(one, balance) for one in sorted(totals) for balance in totals[one]])


def list_offices(book: OpeningBook) -> tuple[NamedOffice, ...]:
    """List the offices that the parts of a book give.

    Raises:
        OperationError: books.chain, if one decision cannot name them all.
    """
    offices = tuple([NamedOffice(*arguments) for arguments in _list_arguments(book, take_office)])
    if len(offices) > OFFICES_MAX:
        raise refuse_chain(
            _(
                "the import would give {count} offices; the limit is {most}.",
                count=len(offices),
                most=OFFICES_MAX,
            ),
            _("build the opening balances without --founding, and appoint the officers after the import"),
        )
    return offices


def _list_arguments(book: OpeningBook, method: DeclaredMethod[..., Any]) -> Iterator[Any]:
    for part in book.parts:
        program: Any = codec.decode_own(part)
        for contract, number, _actor, arguments in program[1]:
            if (contract, number) == (method.contract, method.id):
                yield arguments
