"""Turn a TOML file or options into the program of a decision, for a vote or for the board."""

import tomllib
from collections.abc import Callable, Iterator, Mapping
from dataclasses import make_dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Any, NamedTuple, TypeAlias

from cyclopts import Parameter

from node.backoffice.terms.all_forms import FORMS, SECTIONS
from node.backoffice.terms.context import Coop, Existing
from node.backoffice.terms.current_terms import LISTS, open_coop
from node.backoffice.terms.decision import Decision, decide
from node.backoffice.terms.describe import describe_decision
from node.backoffice.terms.form import (
    CHANGES,
    LIKE,
    BadTerms,
    Form,
    Locate,
    Problem,
    describe_problems,
    locate_nothing,
)
from node.client.arguments import CallParser, pin_program
from node.client.lookups import try_asking
from node.client.queries import run_query
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _, join_messages
from node.common.i18n.shared_messages import NAME_ONE, SENTENCE, SENTENCE_ABOUT
from node.common.parsing import find_name, read_number
from node.common.toml_file import TomlFile, read_toml_file
from protocol.codec import Value
from protocol.types import Address
from protocol.vm.contract import Role

Table: TypeAlias = tuple[Form, Mapping[str, Any], Locate]
"""A table with its form, and where its keys stand."""

if TYPE_CHECKING:

    class Options:
        """An option for each key of each form."""

else:
    _NAMES = dict.fromkeys([LIKE, *[key.name for form in FORMS.values() for key in form.keys]])
    Options = make_dataclass(
        "Options",
        [(name, Annotated[str | None, Parameter(show=False)], None) for name in _NAMES],
        namespace={"__module__": __name__, "__doc__": "An option for each key of each form."},
    )
Values: TypeAlias = Annotated[Options | None, Parameter(name="*")]
"""The values that somebody types for something new, or for a change."""


class Asked(NamedTuple):
    """What somebody typed to be decided: a file, or options.

    Args:
        new: form of something new, such as `loan`.
        change: form and name of what there is, such as `loan Normal Loan`.
    """

    file: Path | None
    new: str
    change: str
    values: Options | None

    @property
    def is_given(self) -> bool:
        """Return whether anything was asked by name."""
        return self.file is not None or bool(self.new or self.change or self.values)


def find_form(name: str) -> Form:
    """Return a form by its name or that of its section in a file.

    Raises:
        Failure: there is none.
    """
    form = FORMS.get(name.lower()) or SECTIONS.get(name.lower())
    if form is None:
        raise _refused(
            _("there is nothing called {name}", name=name[:40]),
            _("choose one of: {names}", names=", ".join(FORMS)),
        )
    return form


def find_named(text: str, coop: Coop) -> tuple[Form, Existing]:
    """Return what the co-op has under a name, with its form: `loan 1`, or `Normal Loan` if one alone has it.

    Raises:
        Failure: there is none, or there are several.
    """
    first, __, rest = text.partition(" ")
    if first.lower() in FORMS or first.lower() in SECTIONS:
        form = find_form(first)
        existing = coop.find_existing(form.name, rest)
        if existing is not None:
            return form, existing
    found = [(FORMS[name], known) for name in LISTS if (known := coop.find_existing(name, text)) is not None]
    if len(found) == 1:
        return found[0]
    names = ", ".join([f"{form.name} {known.number}" for form, known in found])
    raise Failure(
        _("Several items have that number or name.")
        if found
        else _("There is no item with that number or name."),
        SENTENCE_ABOUT(subject=text[:60], text=names) if names else SENTENCE(text=text[:60]),
        _("specify one of them: coop product list"),
        "cli.nothing",
    )


def read_shown(words: CallParser, asked: Asked, program: str, show: Callable[[str], None]) -> list[Decision]:
    """Read what shall be decided by name, and show it in words.

    Args:
        program: calls that were typed; there must be none.
        show: is given the description of the decisions.

    Raises:
        Failure: terms.refused, with all problems at once; or nothing can be decided.
    """
    if program:
        raise _refused(
            _("calls cannot be combined with items that are decided by name"),
            _("propose the calls separately"),
        )
    decisions = read_decisions(words, asked)
    lines = [line for decision in decisions for line in describe_decision(decision, words.tr)]
    show("\n".join(lines))
    return decisions


def read_decisions(words: CallParser, asked: Asked) -> list[Decision]:
    """Read what shall be decided.

    Raises:
        Failure: terms.refused, with all problems at once.
    """
    coop, problems, found = open_coop(words), list[Problem](), list[Decision]()
    for form, table, locate in _list_tables(asked, coop, problems):
        try:
            found.append(decide(form, table, coop, locate))
        except BadTerms as bad:
            problems += bad.problems
    if problems:
        raise failure_of_terms(problems)
    if not any(decision.differences or decision.changed is None for decision in found):
        raise _refused(
            _("it does not differ from the current terms"),
            _("change a value"),
        )
    return found


def _list_tables(asked: Asked, coop: Coop, problems: list[Problem]) -> Iterator[Table]:
    if asked.file is not None:
        if asked.new or asked.change or asked.values:
            raise _refused(
                _("a file must contain the whole decision"),
                _("leave out --new, --change and the options that go with them"),
            )
        yield from _list_sections(read_toml_file(asked.file), problems)
        return
    table = read_options(asked.values)
    if bool(asked.new) == bool(asked.change):
        unknown = ", ".join([f"--{name.replace('_', '-')}" for name in table])
        why = (
            _("you did not specify which item {unknown} applies to", unknown=unknown)
            if unknown
            else _("it cannot be both a new item and a change")
        )
        raise _refused(
            why,
            _('for example: coop propose --new loan --name "School Fees" --rate "4 %"'),
        )
    if asked.new:
        yield find_form(asked.new), table, locate_nothing
    else:
        form, existing = find_named(asked.change, coop)
        yield form, {**table, CHANGES: existing.number or existing.name}, locate_nothing


def _list_sections(
    file: TomlFile, problems: list[Problem]
) -> Iterator[tuple[Form, Mapping[str, Any], Locate]]:
    """List the tables of a file with their forms."""
    for name, content in file.table.items():
        tables = content if isinstance(content, list) else [content]
        if name not in SECTIONS or not all(isinstance(table, dict) for table in tables):
            right = _("one of these sections: {names}", names=", ".join(SECTIONS))
            problems.append(Problem("terms.unknown_key", file.locate(name), "", name, "", right))
            continue
        for at, table in enumerate(tables):
            path = (name, at) if isinstance(content, list) else (name,)
            yield SECTIONS[name], table, lambda key, path=path: file.locate(*path, key)  # type: ignore[misc]


def read_options(options: Options | None) -> dict[str, Any]:
    """Return what was typed as a table: `--credited-every "1 month"` is `credited_every = "1 month"`."""
    typed: dict[str, str | None] = {} if options is None else vars(options)
    table: dict[str, Any] = {name: text for name, text in typed.items() if text is not None}
    for name, text in table.items():
        if text[:1] in ("[", "{"):
            try:
                table[name] = tomllib.loads(f"value = {text}", parse_float=str)["value"]
            except tomllib.TOMLDecodeError:
                continue  # The notation of the key says what would be right.
    return table


# --- who decides


def make_program(words: CallParser, decisions: list[Decision], actor: Value) -> bytes:
    """Return the bytes of a stored program that carries decisions out."""
    return pin_program(
        tuple([step.make_call(actor) for found in decisions for step in found.steps]), words.contracts
    )


def find_type(words: CallParser, kind: str) -> int:
    """Return the number of a type of proposals that is typed by name or number."""
    if kind.strip().isdecimal():
        return read_number(kind)
    types = {row["name"]: int(row["type"]) for row in words.client.call("voting_policies")["value"]}
    if name := find_name(kind, types):
        return types[name]
    names = join_messages(types)
    raise Failure(
        _("There is no such proposal type."),
        _("available: {names}.", names=names),
        NAME_ONE,
        "cli.nothing",
    )


def find_vote(words: CallParser, decisions: list[Decision]) -> str:
    """Return the number of the first type of votes that can decide all of it.

    Raises:
        Failure: none can.
    """
    steps = [step for found in decisions for step in found.steps]
    return find_vote_for(
        words, {step.method.voted_like or (step.contract.id, step.method.id): step.name for step in steps}
    )


def find_vote_for(words: CallParser, needed: Mapping[tuple[int, int], str]) -> str:
    """Do as `find_vote` for the names of some (contract, method)."""
    for row in words.client.call("voting_policies")["value"]:
        methods = run_query(words.client, "voting_policy", type=row["type"])["methods"]
        if needed.keys() <= {(one["contract"], one["method"]) for one in methods}:
            return str(row["type"])
    names = ", ".join(sorted(needed.values()))
    raise _refused(
        _("no single proposal type covers all of these: {names}", names=names),
        _("split them into several proposals"),
    )


def check_account(words: CallParser, account: Address, decisions: list[Decision]) -> None:
    """Check that an account may decide, before its signers are asked.

    Raises:
        Failure: only members can, or holders of an office that the account does not have.
    """
    address = words.home.format_address(account)
    held = set(words.client.call("auth_roles", address=address)["value"])
    for step in [step for found in decisions for step in found.steps]:
        offices = {known.name for known in step.method.capabilities if isinstance(known, Role)}
        if not offices & held:
            who = _("a vote of the members")
            if offices:
                who = _("{offices} or ", offices=join_messages(sorted(offices), " or ")) + who
            do = _("put it to a vote of the members: coop propose")
            if offices and try_asking(words.client, "controls_board").get("value", {}).get("isHandedOver"):
                do = _("as a director, put it to the elected board: coop approvals request")
            why = _("{name} requires {who}.", name=step.name, who=who)
            raise Failure(_("This account cannot decide it."), why, do, "cli.not_allowed")


def failure_of_terms(problems: list[Problem]) -> Failure:
    """Return the failure for values that cannot be used."""
    return Failure(
        _("This cannot be decided."),
        describe_problems(problems),
        _("correct each of them; to see all keys: coop product new loan"),
        "terms.refused",
        Exit.USAGE,
    )


def _refused(why: Message, how: Message) -> Failure:
    return Failure(
        _("Nothing was decided."),
        SENTENCE(text=why),
        how,
        "cli.usage",
        Exit.USAGE,
    )
