"""What an engagement opens: the methods of its scope, for rows of its days; each call is logged.

A method is open to auditors if its `Access` names one of the rules here. One that shows a state is of the day
of that state, so a reader whose days are over gets statements and holdings, but not what stands today.

*Source*: docs/board/audit.md.
"""

import asyncio
from collections.abc import Iterable
from dataclasses import replace
from typing import Any, Final

from msgspec.structs import replace as replace_form

from node.backoffice.audit.access_log import Reading
from node.backoffice.audit.pack import REPORT_SCOPES
from node.backoffice.audit.sampling import find_recorded
from node.backoffice.directory.reading import find_document
from node.client.json_values import from_hex, parse_network_address
from node.common.journal.postings import decode_posting, format_day
from node.common.rpc_errors import RpcFailure
from node.gateway.access import Caller, Trust
from node.gateway.dispatch import Method
from node.gateway.method_access import AuditRule, Need
from node.gateway.redaction import Parties, list_legs
from node.gateway.schemas import event_form, program_form
from node.gateway.service import Call
from protocol.addresses import parse_tx_id
from protocol.chain.receipt import decode_receipt
from protocol.chain.transaction import decode_signed
from protocol.contracts.audit.readers import list_holding
from protocol.contracts.audit.records import Scope, Terms
from protocol.contracts.directory.records import COOP
from protocol.contracts.ledger.accounts import ACCOUNT_BYTES, account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending import records as lending
from protocol.contracts.members.records import MEMBER, find_by_account
from protocol.contracts.restrictions import has_unconfirmed_keys
from protocol.contracts.savings import records as savings
from protocol.contracts.treasury.general import GENERAL_CLASSES
from protocol.contracts.treasury.queries import CASH
from protocol.money import compute_day
from protocol.types import Address, Seconds
from protocol.vm.kinds import Kind
from protocol.vm.view import View

_LAST_DAY: Final = 2_932_896
_ALWAYS: Final = ("0000-01-01", "9999-12-31")
"""Days that no engagement has."""
_WHOLE_FILE: Final = Scope.ACCOUNTS | Scope.LOANS | Scope.NAMES
_REPORTS_OF_ONE_DAY: Final = (
    "balance-sheet",
    "balances",
    "control-accounts",
    "late-loans",
    "loans",
    "posted-later",
)
_REPORT_SCOPES: Final = {
    **REPORT_SCOPES,
    **dict.fromkeys(("dormant", "guarantor-claims"), Scope.ACCOUNTS | Scope.LOANS),
    "posted-later": Scope.BOOKS,
}
_SCOPE_OF_CONTRACT: Final = {
    **dict.fromkeys(("kernel", "treasury", "ledger", "sched", "docs", "multisig", "registry"), Scope.BOOKS),
    **dict.fromkeys(("lending", "security", "credit"), Scope.LOANS),
    **dict.fromkeys(("voting", "members", "audit"), Scope.VOTES),
}
"""All others keep accounts of members."""
_LOAN_CLASSES: Final = (
    Chart.LOANS,
    Chart.INTEREST_RECEIVABLE,
    Chart.PENALTIES_RECEIVABLE,
    Chart.LOSS_ALLOWANCE,
    Chart.UNEARNED_FEES,
    Chart.GUARANTEES,
    Chart.GUARANTEES_CONTRA,
)


def _covers(terms: Terms, need: Need) -> bool:
    if need.scope & ~terms.scope:
        return False
    first, last = _format_days(terms)
    return need.days is None or (first <= need.days[0] and need.days[1] <= last)


def _name_scope(scope: int) -> str:
    """Write a scope as it is typed."""
    return ",".join(name.lower() for name, bit in vars(Scope).items() if name.isupper() and scope & bit)


def _format_days(terms: Terms) -> tuple[str, str]:
    return format_day(min(terms.first_day, _LAST_DAY)), format_day(min(terms.last_day, _LAST_DAY))


def _find_days(call: Call, height: int) -> tuple[str, str]:
    day = _find_day(call, call.time_ms_of(call.height_of(height)) // 1_000)
    return day, day


def _find_day(call: Call, time: int) -> str:
    return format_day(compute_day(Seconds(time), call.facts.genesis.utc_offset_seconds))


def _of_state(scope: int, param: str = "", kind: Kind | None = None) -> AuditRule:
    """Return the rule of a method that shows the state at a height; a param without a kind is an address."""

    def rule(call: Call, parties: Parties, params: Any) -> Need:
        days, value = _find_days(call, call.state_height_of(params.at)), getattr(params, param, None)
        if kind is not None:
            return Need(scope, days, parties.of_value(kind, value))
        if param and not isinstance(value, str):
            return Need(scope, _ALWAYS)
        return Need(scope, days, [parse_network_address(str(value), call.facts.hrp)] if param else ())

    return AuditRule(f"`{_name_scope(scope)}`", rule)


def _of_postings(scope: int, params: Any, whose: Iterable[Address]) -> Need:
    """A proof would be of today's balance."""
    if not (params.from_day and params.to_day) or getattr(params, "prove", False):
        return Need(scope, _ALWAYS, whose)
    first, last = sorted((params.from_day, params.to_day))
    return Need(scope, (first, last), whose)


def _of_statement(call: Call, parties: Parties, params: Any) -> Need:
    owner = parse_network_address(params.address, call.facts.hrp)
    whose = parties.of_account(account_key(owner, params.account_class, params.asset, params.sub))
    contract = next((one.name for one in call.facts.registry.contracts if one.address == owner), "")
    if contract == "treasury" or params.account_class // 1_000 in (4, 5) or params.account_class in CASH:
        return _of_postings(Scope.BOOKS, params, ())
    return _of_postings(_SCOPE_OF_CONTRACT.get(contract, Scope.ACCOUNTS), params, whose)


def _of_export(call: Call, parties: Parties, params: Any) -> Need:
    """The log could not tell whose rows a document of the co-op's own accounts has."""
    need = _of_statement(call, parties, params)
    return need if need.scope == Scope.ACCOUNTS and need.whose else need._replace(days=_ALWAYS)


def _of_savings(call: Call, parties: Parties, params: Any) -> Need:
    return _of_postings(Scope.ACCOUNTS, params, parties.of_value(savings.ACCOUNT, params.account))


def _of_holdings(call: Call, parties: Parties, params: Any) -> Need:
    first = params.day
    if params.before is not None:
        first = min(first, _find_days(call, min(params.before - 1, call.height))[0])
    return Need(Scope.LOANS if params.of == "loans" else Scope.ACCOUNTS, (first, params.day))


def _of_names(call: Call, parties: Parties, params: Any) -> Need:
    """The record of a member has the commitment by which the register knows the name."""
    return Need(Scope.NAMES, None, parties.of_value(MEMBER, params.member))


def _of_directory(call: Call, parties: Parties, params: Any) -> Need:
    """A search names nobody; a record and its documents are of an account or a member number."""
    account, member = getattr(params, "account", None), getattr(params, "member", None)
    if account is not None:
        return Need(Scope.NAMES, None, [parse_network_address(account, call.facts.hrp)])
    return Need(Scope.NAMES, None, () if member is None else parties.of_value(MEMBER, member))


def _of_document(call: Call, parties: Parties, params: Any) -> Need:
    """An invoice or the minutes belong to the books, and whatever concerns a member to the names."""
    with call.view() as view:
        entry = find_document(view, from_hex(params.commitment))
    if entry is not None and entry.account == COOP:
        return Need(Scope.BOOKS, (_find_day(call, entry.time),) * 2)
    return Need(Scope.NAMES, None, () if entry is None else [entry.account])


def _of_transaction(call: Call, parties: Parties, params: Any) -> Need:
    tx_id = parse_tx_id(params.id) if params.id.startswith("tx1") else from_hex(params.id, "id")
    found = call.store.receipt(tx_id)
    if found is None:
        return Need(Scope.BOOKS, _ALWAYS)
    receipt, signed = decode_receipt(found[2]), call.store.transaction(tx_id)
    contracts, whose = {event_form(event, call.facts).contract for event in receipt.events}, set[Address]()
    if signed is not None:
        tx = decode_signed(signed[2], call.facts.genesis_hash).tx
        contracts.update(
            one.contract
            for one in program_form(tx.program, [call.name(one) for one in tx.actors], call.facts)
        )
        whose.update(tx.actors)
    legs = list_legs(call.store, receipt.height, receipt.index)
    whose.update(*map(parties.of_leg, legs), *map(parties.of_event, receipt.events))
    scope = Scope.ACCOUNTS if legs else 0  # a leg is shown with the balances that it left
    for name in contracts:
        scope |= _SCOPE_OF_CONTRACT.get(name, Scope.ACCOUNTS)
    return Need(scope or Scope.BOOKS, _find_days(call, receipt.height), whose)


def _of_today(scope: int, param: str = "", kind: Kind = MEMBER) -> AuditRule:
    """Return the rule of a screen of the back office that shows the books as they are now."""

    def rule(call: Call, parties: Parties, params: Any) -> Need:
        whose = parties.of_value(kind, getattr(params, param)) if param else ()
        return Need(scope, _find_days(call, call.height), whose)

    return AuditRule(f"`{_name_scope(scope)}`", rule, is_repeated=True)


def _of_report(call: Call, parties: Parties, params: Any) -> Need:
    """A report needs what it needs in a regulator's pack, and the names if it has them."""
    report, names = params.report, Scope.NAMES if getattr(params, "names", False) else 0
    scope = _REPORT_SCOPES.get(report, Scope.ACCOUNTS) | names
    if report == "entries":
        scope = _find_class_scope(params.account_class) | names
    if report in ("dormant", "guarantor-claims", "plan"):
        return Need(scope, _find_days(call, call.height))
    is_of_one_day = report in _REPORTS_OF_ONE_DAY and params.to_day
    return Need(scope, (params.to_day,) * 2) if is_of_one_day else _of_postings(scope, params, ())


def _find_class_scope(account_class: int | None) -> int:
    if account_class in (*GENERAL_CLASSES, *CASH, Chart.FUNDS):
        return Scope.BOOKS
    return Scope.BOOKS | (Scope.LOANS if account_class in _LOAN_CLASSES else Scope.ACCOUNTS)


def _of_sample(call: Call, parties: Parties, params: Any) -> Need:
    with call.view() as view:
        found = find_recorded(view, from_hex(params.secret))
    if found is None:
        return Need(Scope.ACCOUNTS, _ALWAYS)
    __, draw = found
    return Need(Scope.LOANS if draw.of == "loans" else Scope.ACCOUNTS, (draw.day, draw.day))


def _of_period(call: Call, parties: Parties, params: Any) -> Need:
    return _of_postings(_WHOLE_FILE, params, parties.of_value(MEMBER, params.member))


def _of_access_log(call: Call, parties: Parties, params: Any) -> Need:
    return Need(Scope.BOOKS | Scope.ACCOUNTS, (params.day,) * 2)


def _of_overrides(call: Call, parties: Parties, params: Any) -> Need:
    return _of_postings(Scope.LOANS, params, ())


def _of_bank_period(call: Call, parties: Parties, params: Any) -> Need:
    days = (format_day(params.since), format_day(params.until)) if params.since and params.until else _ALWAYS
    return Need(Scope.BOOKS | Scope.ACCOUNTS, days)


BOOKS: Final = _of_state(Scope.BOOKS)
ACCOUNTS_OF_ADDRESS: Final = _of_state(Scope.ACCOUNTS, "address")
ACCOUNTS_OF_MEMBER: Final = _of_state(Scope.ACCOUNTS, "member", MEMBER)
SAVINGS_ACCOUNT: Final = _of_state(Scope.ACCOUNTS, "account", savings.ACCOUNT)
LOANS_OF_ADDRESS: Final = _of_state(Scope.LOANS, "address")
LOANS_OF_MEMBER: Final = _of_state(Scope.LOANS, "member", MEMBER)
LOAN: Final = _of_state(Scope.LOANS, "loan", lending.LOAN)
VOTES_OF_ADDRESS: Final = _of_state(Scope.VOTES, "address")
VOTES_OF_HOLDER: Final = _of_state(Scope.VOTES, "holder")
VOTES_OF_MEMBER: Final = _of_state(Scope.VOTES, "member", MEMBER)

STATEMENT: Final = AuditRule("the account", _of_statement, is_statement=True)
SAVINGS_STATEMENT: Final = AuditRule("`accounts`", _of_savings, is_statement=True)
EXPORT: Final = AuditRule("`accounts`", _of_export)
SAVINGS_EXPORT: Final = AuditRule("`accounts`", _of_savings)
TRANSACTION: Final = AuditRule("all that the transaction touched", _of_transaction)
HOLDINGS: Final = AuditRule(
    "the population", _of_holdings, list_members=lambda result: [one.member for one in result.items]
)
MEMBERSHIP: Final = AuditRule("`names`", _of_names)
DIRECTORY: Final = AuditRule("`names`", _of_directory)
DOCUMENT: Final = AuditRule("`names`, or `books` for the co-op's own documents", _of_document)

BOOKS_TODAY: Final = _of_today(Scope.BOOKS)
REPORT: Final = AuditRule("the report", _of_report, is_repeated=True)
REPORT_EXPORT: Final = AuditRule("the report", _of_report)
SAMPLE: Final = AuditRule("the population", _of_sample, is_repeated=True)
ACCESS_LOG: Final = AuditRule("`books,accounts`", _of_access_log, is_repeated=True)
BANK_FILE: Final = AuditRule(
    ACCESS_LOG.text, lambda *_: Need(Scope.BOOKS | Scope.ACCOUNTS, None), is_repeated=True
)
BANK_PERIOD: Final = AuditRule(
    ACCESS_LOG.text,
    _of_bank_period,
    list_members=lambda result: sorted(
        {one.target.member for one in (result.comparison.discrepancies if result.comparison else ())} - {None}
    ),
)
OVERRIDES: Final = AuditRule("`loans`", _of_overrides, is_repeated=True)
# These screens show names, phone numbers and notes beside the figures.
LOAN_LISTS: Final = _of_today(Scope.LOANS | Scope.NAMES)
LOAN_FILE: Final = _of_today(Scope.LOANS | Scope.NAMES, "loan", lending.LOAN)
MEMBER_FILE: Final = _of_today(_WHOLE_FILE, "member")
MEMBER_PERIOD: Final = AuditRule(MEMBER_FILE.text, _of_period)


def list_engagements(call: Call, view: View, reader: Address) -> list[tuple[int, Terms]]:
    """List the engagements by which somebody reads at this moment."""
    if has_unconfirmed_keys(view, reader):
        return []
    return list_holding(call.facts.registry, view, reader, call.now())


async def read_engaged(call: Call, reader: Address, method: Method[Call], params: Any) -> Any:
    """Answer a call by an engagement, once it is in the log.

    Raises:
        RpcFailure: rpc.not_yours: he has none; reader.outside; reader.no_log; those of the method.
    """
    with call.view() as view:
        rule, holding = method.access.auditor, list_engagements(call, view, reader)
        if rule is None or not holding:
            raise RpcFailure("rpc.not_yours", method=method.name)
        need = rule.find_need(call, Parties(call, view), params)
    engagement = next((number for number, terms in holding if _covers(terms, need)), None)
    if engagement is None:
        raise _refuse(method.name, need, holding[-1])
    shown = set[int]()
    trusted = replace(
        call, caller=Caller(Trust.TRUSTED, members_shown=shown, proof_forms=call.caller.proof_forms)
    )
    result = await method.run(trusted, params)
    if rule.is_statement:
        if params.first > result.last_row + 1:  # its opening balance is that of a later day
            result = await method.run(trusted, replace_form(params, first=result.last_row + 1))
        result = replace_form(result, rows_total=result.last_row)
    members = tuple(sorted({*shown, *_list_members(call, rule, need, result)}))
    views, reading = call.service.officer_views, (reader, method.name, members)
    if not (rule.is_repeated and views.is_repeat(reading, call.now())):
        await append_reading(call, reader, engagement, method.name, members)
        views.note_logged(reading, call.now())
    return result


async def append_reading(
    call: Call, reader: Address, engagement: int, method: str, members: tuple[int, ...]
) -> None:
    """Put a call into the access log.

    Raises:
        RpcFailure: reader.no_log.
    """
    now = call.now()
    reading = Reading(now, call.name(reader), engagement, method, members)
    try:
        await asyncio.to_thread(call.service.read_log.append, _find_day(call, now), reading)
    except OSError as failure:
        raise RpcFailure("reader.no_log") from failure


def _list_members(call: Call, rule: AuditRule, need: Need, result: Any) -> tuple[int, ...]:
    """List whose rows an answer has."""
    if rule.list_members:
        return tuple(rule.list_members(result))
    whose = set(need.whose)
    with call.view() as view:
        parties = Parties(call, view)
        for row in result.rows if rule.is_statement else ():
            whose |= parties.of_posting(decode_posting(bytes(ACCOUNT_BYTES), 0, from_hex(row.raw)))
        return tuple(sorted(filter(None, [find_by_account(view, one) for one in whose])))


def _refuse(method: str, need: Need, holding: tuple[int, Terms]) -> RpcFailure:
    number, terms = holding
    first, last = _format_days(terms)
    days = f" ({' - '.join(sorted(set(need.days)))})" if need.days and need.days != _ALWAYS else ""
    return RpcFailure(
        "reader.outside",
        method=method,
        asked=_name_scope(need.scope) + days,
        number=number,
        scope=_name_scope(terms.scope),
        first=first,
        last=last,
    )
