"""`coop product`: list and show products, offices and types of votes, or write one as a TOML file."""

from textwrap import wrap
from typing import Any, Final

from cyclopts import App

from node.backoffice.terms.all_forms import SECTIONS, SINGLE
from node.backoffice.terms.current_terms import LISTS, list_existing, open_coop
from node.backoffice.terms.form import CHANGES, LIKE, BadTerms, Form, choose_like, read_terms, write_terms
from node.backoffice.terms.proposals import Values, failure_of_terms, find_form, find_named, read_options
from node.backoffice.terms.templates import list_templates
from node.backoffice.terms.toml_writer import describe_value, format_table
from node.cli.member.actor import open_words
from node.cli.member.member_session import session, tr
from node.client.arguments import CallParser
from node.common.i18n.columns import pad
from node.common.journal.memo_text import format_line

VALUE_COLUMNS: Final = 26
"""Width of the values that are shown."""

product_app = App(
    name="product",
    help="List, show and draft products, roles, proposal types and limits by name.",
)


@product_app.command(name="list")
def list_products(form: str = "", /) -> None:
    """List the co-op's products, and the templates for new ones.

    Args:
        form: loan, savings, shares, charge, vote, fund or account. Default: all.
    """
    words = _open_words()
    forms = [find_form(form).name] if form else list(LISTS)
    rows = [
        {
            "form": name,
            "number": row[LISTS[name].key],
            "name": row["name"],
            "isOpen": row.get("isOpen", True),
        }
        for name in forms
        if name in LISTS
        for row in list_existing(name, words)
    ]
    lines = [
        f"{row['form']:<8} {row['number']:>3}  {format_line(row['name'])}"
        + ("" if row["isOpen"] else tr(", closed", "product"))
        for row in rows
    ]
    for name in forms:
        lines.append(f"{name:<8} {tr('templates: ')}{', '.join(list_templates(name))}")
    session.terminal.show(rows, "\n".join(lines))


@product_app.command
def new(form: str, /, *, values: Values = None) -> None:
    """Write a commented file with all the values for a new item, for you to edit and propose.

    Args:
        form: loan, savings, shares, charge, office, vote, admission, leaving, cashier, fund, appropriation,
            payments, security or account.
        values: Any value, by its key, as in: --like flat --name "School Fees" --rate "4 %". --like names a
            template, or something that the co-op has: coop product list
    """
    found, coop, table = find_form(form), open_coop(_open_words()), read_options(values)
    try:
        terms = read_terms(found, table, coop)
    except BadTerms as bad:
        raise failure_of_terms(list(bad.problems)) from None
    _print(found, {LIKE: choose_like(found, table, coop)}, write_terms(found, terms.arguments, coop))


@product_app.command
def show(form: str, name: str = "", /, *, toml: bool = False) -> None:
    """Show an existing item, with the name of each value.

    Args:
        form: loan, savings, shares, charge, office, vote, admission, cashier, payments or security; or just
            a name.
        name: Name or number of the item, if there are several.
        toml: Show it as a file that you can edit and then propose with --file.
    """
    coop = open_coop(_open_words())
    found, existing = find_named(f"{form} {name}".strip(), coop)
    table = write_terms(found, existing.arguments, coop)
    if toml:
        _print(found, {CHANGES: existing.name or found.name}, table)
        return
    lines = []
    for key in found.list_keys(coop):
        first, *more = wrap(describe_value(table[key.name]) or tr("none"), VALUE_COLUMNS)
        lines.append(f"  {key.name:<18} {pad(first, VALUE_COLUMNS)} {session.terminal.translate(key.doc)}")
        lines += [f"{'':<21}{line}" for line in more]
    title = " ".join(
        filter(None, [session.terminal.translate(found.title), str(existing.number or ""), existing.name])
    )
    session.terminal.show(table, "\n".join(map(format_line, [title, *lines])))


def _print(form: Form, first: dict[str, Any], table: dict[str, Any]) -> None:
    section = next(name for name, known in SECTIONS.items() if known is form)
    text = format_table(
        form,
        {**first, **table},
        f"[{section}]" if form in SINGLE else f"[[{section}]]",
        session.terminal.translate,
    )
    session.terminal.show({**first, **table}, text)


def _open_words() -> CallParser:
    return open_words(session.client(), session.home.chain().genesis)
