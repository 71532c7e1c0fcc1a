"""Compare a table of terms with the chain: a new item or a change, and the values that differ."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from node.backoffice.terms.context import Coop, Existing
from node.backoffice.terms.form import (
    CHANGES,
    CURRENCY,
    LIKE,
    BadTerms,
    Form,
    Key,
    Locate,
    Problem,
    Terms,
    choose_like,
    find_like,
    find_method,
    locate_nothing,
    read_terms,
    write_terms,
)
from node.backoffice.terms.notation import Unreadable
from node.backoffice.terms.templates import list_templates
from node.common.i18n.message import _


class Difference(NamedTuple):
    """A value that is not that of the template, or of what is changed; both as they stand in TOML."""

    key: Key
    value: Any
    usual: Any


@dataclass(frozen=True, slots=True)
class Decision:
    """What a table decides.

    Args:
        form: of the table.
        name: of the product, office or type of votes; empty: there is only one of its form.
        changed: what there is and changes; None: something new.
        like: the template, or what is changed; empty: the differences are all of its terms.
        differences: from that, in the order of the form.
        steps: methods with their arguments, in order.
    """

    form: Form
    name: str
    changed: Existing | None
    like: str
    differences: tuple[Difference, ...]
    steps: tuple[Terms, ...]


def decide(form: Form, table: Mapping[str, Any], coop: Coop, locate: Locate = locate_nothing) -> Decision:
    """Return what a table decides.

    Raises:
        BadTerms: with all problems of the table at once, or when it changes what never changes.
    """
    if not coop.runs(form.method):
        right = _("the co-op must adopt the contract upgrades first: coop upgrades")
        raise BadTerms((Problem("terms.value", locate("name"), form.name, "", "", right),))
    if CHANGES not in table:
        terms = read_terms(form, table, coop, locate)
        existing = _find_set(terms, coop)
        if existing is not None:
            return _change(terms, existing, (terms,), coop)
        return _begin(terms, choose_like(form, table, coop), coop)
    wanted = str(table[CHANGES])
    existing = coop.find_existing(form.name, wanted)
    if existing is None:
        right = _("the name of an existing {title} of this co-op", title=form.title)
        raise BadTerms((Problem("terms.value", locate(CHANGES), form.name, CHANGES, f'"{wanted}"', right),))
    before = write_terms(form, existing.arguments, coop)
    given = {key: value for key, value in table.items() if key not in (CHANGES, LIKE)}
    terms = read_terms(form, {**before, **given}, coop, locate, is_whole=True)
    return _change(terms, existing, _list_steps(terms, existing, coop, locate), coop)


def recognise(call: Terms, coop: Coop) -> Decision | None:
    """Return what a call decides that somebody else has made, compared with what it is nearest to.

    Args:
        call: of the method of its form, or of the one that changes some values.
    """
    form = call.form
    if call.name == form.set_by:
        existing = coop.find_existing(form.name, str(call.arguments[0]))
        if existing is None:
            return None
        before = Terms(form, *form.find_method(coop), existing.arguments)
        values = {**before.values, **call.values}
        terms = replace(before, arguments=tuple([values[name] for name in before.values]))
        return _change(terms, existing, (call,), coop)
    existing = _find_set(call, coop)
    if existing is not None:
        return _change(call, existing, (call,), coop)
    # What has the name of something that is there takes its place.
    there = coop.list_existing(form.name)
    known = (call.title,) if call.title in there else (*there, *list_templates(form.name))
    found = [_begin(call, like, coop) for like in known]
    return min(found, key=lambda decision: len(decision.differences))


def _find_set(terms: Terms, coop: Coop) -> Existing | None:
    """Return what the co-op has already of what the terms set anew."""
    known_by = terms.form.known_by
    if known_by is None:
        return None
    name = write_terms(terms.form, terms.arguments, coop)[known_by] if known_by else terms.form.name
    return coop.find_existing(terms.form.name, str(name))


def _begin(terms: Terms, like: str, coop: Coop) -> Decision:
    """Return the decision for something new."""
    blank = terms.form.blank
    usual = {CURRENCY: coop.currency.symbol, **(find_like(terms.form, blank or like, coop) or {})}
    own = [found for found in _compare(terms, usual, coop) if found.key.name != "name"]
    if blank:
        like, own = "", [found._replace(usual=None) for found in own]
    return Decision(terms.form, terms.title, None, like, tuple(own), (terms,))


def _change(terms: Terms, existing: Existing, steps: tuple[Terms, ...], coop: Coop) -> Decision:
    """Return the decision for a change of what there is."""
    differences = _compare(terms, write_terms(terms.form, existing.arguments, coop), coop)
    return Decision(terms.form, terms.title, existing, existing.name, differences, steps)


def _list_steps(terms: Terms, existing: Existing, coop: Coop, locate: Locate) -> tuple[Terms, ...]:
    """Return the steps that make what there is into what the terms say."""
    form = terms.form
    if form.closed_by:
        return terms, Terms(form, *find_method(form.closed_by, coop), (existing.number,))
    if not form.set_by:
        return (terms,)
    contract, method = find_method(form.set_by, coop)
    before = Terms(form, terms.contract, terms.method, existing.arguments).values
    changed = {name for name, value in terms.values.items() if value != before[name]}
    changed -= {field.name for field in method.arguments}
    right = _(
        "this value cannot be changed: to create a new {title}, omit {key}", title=form.title, key=CHANGES
    )
    problems = [
        Problem("terms.fixed", locate(key.name), f"{form.name} {existing.name}", key.name, "", right)
        for key in form.keys
        if changed.intersection(key.fields)
    ]
    if problems:
        raise BadTerms(tuple(problems))
    rest = [terms.values[field.name] for field in method.arguments[1:]]
    return (Terms(form, contract, method, (existing.number, *rest)),)


def _compare(terms: Terms, before: Mapping[str, Any], coop: Coop) -> tuple[Difference, ...]:
    """List the values of terms that are not those of a table."""
    written = write_terms(terms.form, terms.arguments, coop)
    coop = coop.using(coop.symbols.get(written.get(CURRENCY, ""), 0))
    found = []
    for key in terms.form.list_keys(coop):
        usual = before.get(key.name, key.off)
        if usual is not None:
            try:
                usual = key.notation.write(key.notation.read(usual, coop), coop)
            except Unreadable:
                usual = None  # A template names what this co-op does not have.
        if written[key.name] != usual:
            found.append(Difference(key, written[key.name], usual))
    return tuple(found)
