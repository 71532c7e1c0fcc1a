"""A form: the keys of a table, each with its fields of a contract's method, its notation and what it means.

`read_terms` makes the arguments of the method out of a table and the template that it is like; `write_terms`
makes a whole table out of arguments. Which forms there are is `all_forms.py`.
"""

import unicodedata
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from difflib import get_close_matches
from typing import Any, Final, NamedTuple

from node.backoffice.terms.context import Coop
from node.backoffice.terms.notation import Notation, Unreadable, Values
from node.backoffice.terms.templates import (
    find_imprest_terms,
    find_savings_terms,
    find_template,
    list_templates,
    list_usual,
)
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import ONE_OF
from node.common.i18n.translation import as_message
from protocol.codec import Value
from protocol.vm.contract import Contract, Method
from protocol.vm.kinds import Field, Integer, Many, Text
from protocol.vm.program import NO_ACTOR, literal

LIKE: Final = "like"
"""Key that names the template from which left-out values come."""
CHANGES: Final = "changes"
"""Key that names what there is and shall be changed; its values count where the table says nothing."""
CURRENCY: Final = "currency"


class Key(NamedTuple):
    """A key of a table.

    Args:
        fields: of the method, in the order of the notation's values.
        doc: the comment beside the value.
        off: of a key that only an extended method takes, the value that changes nothing.
        extension: of such a key, the place in the form's `extended_by` of the first method that takes it.
    """

    name: str
    fields: tuple[str, ...]
    notation: Notation
    doc: str
    off: Any = None
    extension: int = 0


@dataclass(frozen=True, slots=True)
class Form:
    """What one method takes, as a table.

    Args:
        name: as templates and commands call it, such as `loan`.
        method: such as `lending.create_product`.
        title: what it is, in words.
        set_by: method that changes some values of what there is; the others never change.
        closed_by: method that closes what there is, when a new one takes its place.
        known_by: key by whose value the method sets anew what there is; empty: there is one of it; None: the
            method makes a new one each time.
        extended_by: methods of later versions, each of which takes the arguments of the one before and then
            those of keys that have `off`. One is called only if such a key has another value.
        blank: a template that sets nothing. It counts where a table names none, and a new item is described
            by all that differs from it.
    """

    name: str
    method: str
    keys: tuple[Key, ...]
    title: str = ""
    set_by: str = ""
    closed_by: str = ""
    known_by: str | None = None
    extended_by: tuple[str, ...] = ()
    blank: str = ""

    @property
    def methods(self) -> tuple[str, ...]:
        """Return the method and those that extend it, oldest first."""
        return (self.method, *self.extended_by)

    def knows(self, key: Key, coop: Coop) -> bool:
        """Return whether a co-op's chain knows a key."""
        return key.off is None or coop.runs(self.extended_by[key.extension])

    def list_keys(self, coop: Coop) -> tuple[Key, ...]:
        """List the keys that a co-op's chain knows."""
        return tuple([key for key in self.keys if self.knows(key, coop)])

    def choose_method(self, keys: Iterable[Key]) -> str:
        """Return the oldest method that takes all of some keys."""
        return self.methods[max([key.extension + 1 for key in keys if key.off is not None], default=0)]

    def find_key(self, name: str) -> Key | None:
        """Return a key by its name, or by that of its only field in the contract."""
        return next((key for key in self.keys if name == key.name or key.fields == (name,)), None)

    def find_method(self, coop: Coop) -> tuple[Contract, Method]:
        """Return contract and method."""
        return find_method(self.method, coop)

    def find_widest(self, coop: Coop) -> tuple[Contract, Method]:
        """Return the contract and the method that takes the values of all keys."""
        return find_method(self.methods[-1], coop)


def find_method(name: str, coop: Coop) -> tuple[Contract, Method]:
    """Return a contract and its method, such as `lending.create_product`."""
    contract = coop.registry.by_name[name.partition(".")[0]]
    return contract, next(method for method in contract.methods if method.name == name.partition(".")[2])


@dataclass(frozen=True, slots=True)
class Terms:
    """What a table decides: a method with all its arguments, in the order of the schema."""

    form: Form
    contract: Contract
    method: Method
    arguments: Values

    @property
    def name(self) -> str:
        """Return contract and method, such as `lending.create_product`."""
        return f"{self.contract.name}.{self.method.name}"

    @property
    def values(self) -> dict[str, Value]:
        """Return the arguments by the names of the schema."""
        return dict(zip([field.name for field in self.method.arguments], self.arguments, strict=True))

    @property
    def title(self) -> str:
        """Return the name that the terms give; empty: their form has none."""
        name = self.form.find_key("name")
        return "" if name is None else str(self.values[name.fields[0]])

    def make_call(self, actor: Value = NO_ACTOR) -> Value:
        """Return the instruction of a program."""
        arguments = tuple([literal(argument) for argument in self.arguments])
        return (self.contract.id, self.method.id, actor, arguments)


@dataclass(frozen=True, slots=True)
class Problem:
    """What is wrong with one value.

    Args:
        slug: `terms.unknown_key`, `terms.missing`, `terms.template` or `terms.value`.
        where: file and line, or empty.
        key: as it was typed.
        found: what stands there.
        right: what would be right.
    """

    slug: str
    where: str
    table: str
    key: str
    found: str
    right: str

    def describe(self) -> Message:
        """Say on one line where the problem is and what would be right."""
        said = (
            _("{found}; expected {right}", found=self.found, right=self.right) if self.found else self.right
        )
        return join_messages(filter(None, (self.where, self.table, self.key, said)), _(": ", "separator"))


def describe_problems(problems: Iterable[Problem]) -> Message:
    """Describe problems, one a line."""
    return join_messages([problem.describe() for problem in problems], "\n")


class BadTerms(Exception):
    """A table cannot be used; every problem of it is named."""

    def __init__(self, problems: tuple[Problem, ...]) -> None:
        super().__init__(describe_problems(problems))
        self.problems = problems


Locate = Callable[[str], str]
"""Return file and line of a key of the table, such as `founding.toml, line 41`."""


def locate_nothing(key: str) -> str:
    """Say of no key where it stands."""
    return ""


def read_terms(
    form: Form,
    table: Mapping[str, Any],
    coop: Coop,
    locate: Locate = locate_nothing,
    *,
    is_whole: bool = False,
) -> Terms:
    """Make the arguments of a method out of a table.

    Args:
        is_whole: every value has to stand in the table; else what it leaves out comes from the template that
            `like` names, or from that of the kind of co-op.

    Raises:
        BadTerms: with all problems of the table at once.
    """
    problems: list[Problem] = []
    title = f"{form.name} {table.get('name', '')}".strip()
    given: dict[str, tuple[str, Any]] = {}

    def refuse(slug: str, key: str, found: Any, right: str) -> None:
        problems.append(Problem(slug, locate(key), title, key, _show(found), right))

    template = {CURRENCY: coop.currency.symbol, "number": max(coop.votes.values(), default=0) + 1}
    if not is_whole:
        like = choose_like(form, table, coop)
        found = find_like(form, like, coop)
        if found is None:
            refuse("terms.template", LIKE, like, ONE_OF(names=", ".join(list_templates(form.name))))
            raise BadTerms(tuple(problems))
        template |= {name: found[name] for name in found if _is_known(form, name, coop)}
    for name, written in table.items():
        key = form.find_key(name)
        if key is not None:
            given[key.name] = (name, written)
        elif name != LIKE:
            refuse("terms.unknown_key", name, None, _("no such key; {close}", close=_suggest(name, form)))
    values: dict[str, Value] = {}
    extending: list[Key] = []
    fields = {field.name: field for field in form.find_widest(coop)[1].arguments}
    for key in sorted(form.keys, key=lambda key: key.name != CURRENCY):
        name, written = given.get(key.name, (key.name, template.get(key.name, key.off)))
        if written is None:
            right = _("it is missing: {doc}", doc=key.doc)
            refuse("terms.missing", name, None, right)
            continue
        try:
            read = key.notation.read(written, coop)
            _check(key, [fields[field] for field in key.fields], read, coop)
            extending += [key] if _is_extending(form, key, read, coop) else []
        except Unreadable as bad:
            refuse("terms.value", name, written, as_message(bad))
            continue
        values.update(zip(key.fields, read, strict=True))
        if key.name == CURRENCY:
            coop = coop.using(int(str(read[0])))
    if problems:
        raise BadTerms(tuple(problems))
    contract, method = find_method(form.choose_method(extending), coop)
    return Terms(form, contract, method, tuple([values[field.name] for field in method.arguments]))


def _is_known(form: Form, name: str, coop: Coop) -> bool:
    """Return whether a value of a template counts: on a chain of older versions, later keys do not."""
    key = form.find_key(name)
    return key is None or form.knows(key, coop)


def _is_extending(form: Form, key: Key, values: Values, coop: Coop) -> bool:
    """Return whether the values of a key need the extended method; raise Unreadable if the chain lacks it."""
    if key.off is None or values == key.notation.read(key.off, coop):
        return False
    if not form.knows(key, coop):
        raise Unreadable(
            _("{off}, until the co-op has adopted the contract upgrades: coop upgrades", off=_show(key.off))
        )
    return True


def choose_like(form: Form, table: Mapping[str, Any], coop: Coop) -> str:
    """Return what a table is like: what it names, a template of its own name, or what is usual."""
    known, usual = list_templates(form.name), form.blank or list_usual(form.name, coop.kind)[0]
    if LIKE not in table:
        return str(table["name"]) if table.get("name") in known else usual
    like = unicodedata.normalize("NFKC", str(table[LIKE])).strip()
    return next((name for name in known if name == like.lower()), like)


def find_like(form: Form, name: str, coop: Coop) -> dict[str, Any] | None:
    """Return the values of a template, or of what the co-op has under that name."""
    if name in list_templates(form.name):
        return (
            find_template(form.name, name, coop.has_controls)
            | (find_imprest_terms(form.name, name) if coop.has_imprest else {})
            | find_savings_terms(form.name, name, coop.savings)
        )
    existing = coop.find_existing(form.name, name)
    return None if existing is None else write_terms(form, existing.arguments, coop)


def write_terms(form: Form, arguments: Values, coop: Coop) -> dict[str, Any]:
    """Return the whole table of a method's arguments, every key in the order of the form."""
    fields = form.find_widest(coop)[1].arguments[: len(arguments)]
    values = {field.name: value for field, value in zip(fields, arguments, strict=True)}
    for key in form.keys:
        if key.name == CURRENCY:
            coop = coop.using(int(str(values[key.fields[0]])))
    return {
        key.name: key.notation.write(tuple([values[field] for field in key.fields]), coop)
        if key.fields[0] in values
        else key.off
        for key in form.list_keys(coop)
    }


def _check(key: Key, fields: list[Field], values: Values, coop: Coop) -> None:
    """Check the values against the kinds of the contract."""
    for field, value in zip(fields, values, strict=True):
        if field.kind.holds(value):
            continue
        match field.kind:
            case Integer(low=low, high=high) if len(fields) == 1:
                least, most = (key.notation.write((bound,), coop) for bound in (low, high))
                raise Unreadable(_("{least} to {most}", least=least, most=most))
            case Integer(low=low, high=high):
                raise Unreadable(_("{low:,} to {high:,}", low=low, high=high))
            case Text(high=high):
                raise Unreadable(_("text of at most {high} bytes", high=high))
            case Many(low=low, high=high):
                raise Unreadable(_("a list of {low} to {high} items", low=low, high=high))
        raise Unreadable(field.kind.name)


def _suggest(name: str, form: Form) -> str:
    close = get_close_matches(name, [key.name for key in form.keys], 1)
    return (
        _("did you mean {close}?", close=close[0])
        if close
        else _("the valid keys are {names}", names=", ".join(key.name for key in form.keys))
    )


def _show(written: Any) -> str:
    return "" if written is None else f'"{written}"' if isinstance(written, str) else str(written)[:80]
