"""`coopd import product`: create a product or fund that the existing records name and the co-op lacks."""

from pathlib import Path
from typing import Literal

from node.backoffice.founding.genesis import FOUNDING_FOLDER
from node.backoffice.founding.rehearsal import record_product
from node.backoffice.importer.chain_facts import fetch_facts
from node.backoffice.terms.form import LIKE, BadTerms, describe_problems, read_terms, write_terms
from node.backoffice.terms.products import LOAN, SAVINGS
from node.backoffice.terms.toml_writer import format_table
from node.cli.operator.board_signing import format_options, load_board_or_refer, send_as_council
from node.cli.operator.import_options import open_chain
from node.cli.operator.target_node import find_place
from node.cli.session import session
from node.client.board import BoardSigner
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import SIGN_AS_COUNCIL
from node.common.parsing import fold_name


def product(
    form: Literal["savings", "loan"], name: str, /, *, rate: str, like: str = "", board: Path | None = None
) -> None:
    """Create a product that is in the existing records but not yet in the co-op, using the board's keys.

    Args:
        form: savings or loan.
        name: Product name, as it appears in the files.
        rate: Annual interest rate, such as "4 %".
        like: Template for all remaining values: book, notice, term, monthly, group; "equal principal", "equal
            instalment", flat, "at the end". To set other values, use: coop product new
        board: Directory of the board's keys.
    """
    place, terminal = find_place(), session.terminal
    chain, (kind, section) = open_chain(place), (LOAN, "loans") if form == "loan" else (SAVINGS, "savings")
    facts = fetch_facts(chain)
    coop = facts.make_coop()
    if fold_name(name) in map(fold_name, facts.loans if kind is LOAN else facts.savings):
        raise _refused(_("the co-op already has a product named {name}.", name=name))
    line = f"coop approvals request --new {form}" + format_options(like=like, name=name, rate=rate)
    council = load_board_or_refer(place, board, line)
    is_alone = isinstance(council, BoardSigner) and council.size == 1
    table = {"name": name, "rate": rate} | ({LIKE: like} if like else {})
    try:
        terms = read_terms(kind, table | ({"approvals": 1} if kind is LOAN and is_alone else {}), coop)
    except BadTerms as bad:
        raise _refused(describe_problems(bad.problems)) from None
    text = format_table(kind, write_terms(kind, terms.arguments, coop), f"[[{section}]]", terminal.translate)
    terminal.note(text)
    terminal.confirm(SIGN_AS_COUNCIL)
    receipt = send_as_council(chain.find_client(), chain.genesis, council, terms.make_call(actor=0))
    if (founding := place.configs[0].home / FOUNDING_FOLDER).exists():
        record_product(founding, text)
    made = {"name": name, "product": int(receipt["results"][0])}
    said = _("{name} was created as product {product}.", **made)
    terminal.show(made, terminal.translate(said))


def _refused(why: Message) -> Failure:
    return Failure(
        _("No product was created."),
        why,
        _("to see what is available, run: coop product list"),
        "terms.refused",
        Exit.USAGE,
    )
