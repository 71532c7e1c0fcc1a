"""`coop call` and `coop query`: every method and every query of every contract, built from its schema."""

from typing import Annotated, Any

from cyclopts import Parameter

from node.backoffice.disclosure import FEWER
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import open_actor, open_words
from node.cli.member.formatting import open_contracts
from node.cli.member.member_session import session, tr
from node.cli.member.module_pages import format_rows
from node.client.arguments import CallParser, explain_kind, find_contract
from node.client.describe.calls import describe_method
from node.client.describe.labels import say_purpose
from node.client.describe.schema import name_rows, name_values
from node.client.describe.values import format_field, format_value
from node.client.json_values import camel, kind_json, kind_value
from node.client.module_arguments import ArgumentReader
from node.client.queries import call_unredacted
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NAME_ONE
from protocol.codec import Value
from protocol.plugin.v2 import Module
from protocol.vm.contract import Query
from protocol.vm.kinds import Fields, Kind, Many, Maybe


def call_contract(
    contract: str = "",
    method: str = "",
    /,
    *arguments: Annotated[str, Parameter(allow_leading_hyphen=True)],
    dry_run: bool = False,
    grant: int = 0,
) -> None:
    """Call any contract method; if no method is given, list those available.

    Unless you give all arguments, your account is used for the one that must authorise the call. `-` means no
    value. Enter amounts as 25.50; times as 3d, +3d (from now) or 2030-01-31; assets and members by name or
    number; a hash as 0x-hex or @FILE; and a program as 'treasury.approve 3; treasury.pay 3'.

    Args:
        contract: Its name.
        method: Its name.
        arguments: Arguments, in the order of the schema.
        dry_run: Show what would happen, without signing or sending anything.
        grant: Number of the grant to use; the call is then made on behalf of the grantor.
    """
    if not contract or not method:
        _list_methods(contract)
        return
    actor = open_actor()
    owner = actor.address
    if grant:
        given = actor.client.call("grants_grant", grant=grant)["value"]
        if given is None:
            raise Failure(
                _("There is no such grant."),
                _("number {grant}.", grant=grant),
                _("see: coop query grants by_grantee ME"),
                "cli.nothing",
            )
        owner = session.home.find_address(given["grantor"])
    program = actor.words.parse_call(
        f"{contract}.{method}", list(arguments), owner, (0, grant) if grant else 0
    )
    show_receipt(act(actor, (program,), dry_run=dry_run), actor.words)


def query_contract(
    contract: str = "",
    query: str = "",
    /,
    *arguments: Annotated[str, Parameter(allow_leading_hyphen=True)],
    at: int | None = None,
) -> None:
    """Run any contract query; if no query is given, list those available.

    Args:
        contract: Its name.
        query: Its name.
        arguments: Arguments, in the order of the schema and entered as for `coop call`.
        at: Block height at which to query the state. Default: the latest.
    """
    if not contract or not query:
        _list_queries(contract)
        return
    client, chain = session.client(), session.home.chain()
    words = open_words(client, chain.genesis)
    found = _find_query(contract, query)
    texts = [*arguments, *["-"] * (len(found.arguments) - len(arguments))]
    known: dict[str, Value] = {}
    if len(texts) != len(found.arguments):
        raise _too_many(found, contract)
    if isinstance(module := find_contract(contract, open_contracts()), Module):
        _query_module(ArgumentReader(module, words), found, texts, at)
        return
    for field, text in zip(found.arguments, texts, strict=True):
        known[field.name] = words.read(field, text, known)
    params: dict[str, Any] = {
        camel(f.name): kind_json(f.kind, known[f.name], chain.hrp) for f in found.arguments
    }
    if at is not None:
        params["at"] = at
    answer = call_unredacted(client, f"{contract}_{camel(found.name)}", **params)
    asset = known.get("asset")
    if "hidden" in answer:
        why = _("Figures that cover {few} members are not shown.", few=FEWER)
        session.terminal.note(session.terminal.translate(why))
    session.terminal.show(
        answer, lambda: "\n".join(format_answer(found.result, answer["value"], words, asset))
    )


def _query_module(reader: ArgumentReader, query: Query, texts: list[str], at: int | None) -> None:
    fields, hrp = query.arguments, session.home.chain().hrp
    values = reader.read_in_order(fields, texts)
    params = kind_json(Fields(fields), values, hrp)
    answer = reader.words.client.call(f"{reader.module.name}_{camel(query.name)}", **params, at=at)
    rows = name_rows(query, kind_value(query.result, answer["value"], hrp, query.name))
    session.terminal.show(answer, lambda: format_rows(reader.speaker, rows, name_values(fields, values)))


def format_answer(kind: Kind, value: Any, words: CallParser, asset: Value = None) -> list[str]:
    """Write what a query answers, one record a block of lines."""
    if isinstance(kind, Maybe):
        kind = kind.kind
    if value is None:
        return [tr("nothing")]
    match kind:
        case Many(kind=Fields() as inner):
            return [" | ".join(_record(inner, item, words, asset)) for item in value] or [tr("none", "calls")]
        case Many(kind=inner):
            return [format_value(inner, item, words, asset) for item in value] or [tr("none", "calls")]
        case Fields():
            return _record(kind, value, words, asset)
        case _:
            return [format_value(kind, value, words, asset)]


def _record(kind: Fields, value: dict[str, Any], words: CallParser, asset: Value) -> list[str]:
    asset = value.get("asset", asset)
    shown = []
    for field in kind.fields:
        inner = field.kind
        if isinstance(inner, Many | Fields):
            parts = format_answer(inner, value[camel(field.name)], words, asset)
            text = (", " if isinstance(inner, Fields) else "; ").join(parts)
            shown.append(f"{field.name.replace('_', ' ')} {text}")
        else:
            shown.append(format_field(field, value, words, asset))
    return shown


def _find_query(contract: str, name: str) -> Query:
    found = find_contract(contract, open_contracts())
    for query in found.queries:
        if name in (query.name, camel(query.name)):
            return query
    raise Failure(
        _("{name} has no query {other}.", name=found.name, other=name[:40]),
        _("available: {names}.", "calls", names=", ".join(query.name for query in found.queries)),
        NAME_ONE,
        "cli.usage",
        Exit.USAGE,
    )


def _too_many(query: Query, contract: str) -> Failure:
    names = " ".join(field.name.upper() for field in query.arguments)
    how = _(
        "for example: coop query {contract} {name} {names}", contract=contract, name=query.name, names=names
    )
    return Failure(
        _("No query was sent."),
        _("too many arguments."),
        how,
        "cli.usage",
        Exit.USAGE,
    )


def _list_methods(contract: str) -> None:
    if not contract:
        _list_contracts()
        return
    found = find_contract(contract, open_contracts())
    rows = [
        {
            "method": method.name,
            "doc": describe_method(found, method, session.terminal.language),
            "arguments": [
                {"name": field.name, "typed": tr(explain_kind(field.kind)), "doc": field.doc}
                for at, field in enumerate(method.arguments)
                if at != method.owner_at
            ],
        }
        for method in found.methods
    ]
    lines = []
    for row in rows:
        arguments: Any = row["arguments"]
        lines.append(f"{row['method']:<22} {row['doc']}")
        lines += [f"    {a['name']:<18} {a['typed']}" for a in arguments]
    session.terminal.show(rows, "\n".join(lines))


def _list_queries(contract: str) -> None:
    if not contract:
        _list_contracts()
        return
    rows = [
        {"query": q.name, "doc": q.doc, "arguments": [f.name for f in q.arguments]}
        for q in find_contract(contract, open_contracts()).queries
    ]
    session.terminal.show(
        rows,
        "\n".join(
            f"{row['query']:<18} {' '.join(row['arguments']).upper():<24} {row['doc']}" for row in rows
        ),
    )


def _list_contracts() -> None:
    rows = [
        {"contract": found.name, "doc": tr(say_purpose(found))}
        for found in open_contracts().load_registry().contracts
    ]
    session.terminal.show(rows, "\n".join(f"{row['contract']:<10} {row['doc']}" for row in rows))
