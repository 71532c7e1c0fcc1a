"""RPC methods for connectors, for the officers who watch them, and for members who want a payment prompt."""

from bisect import bisect_left
from functools import cached_property
from typing import Annotated, Any, Final, Literal

import msgspec

from node.backoffice.bank.periods import find_reconciled_day
from node.backoffice.bank.targets import write_reference
from node.backoffice.connectors.booked import find_booked, identify_payout
from node.backoffice.connectors.pauses import PAUSES, Cause
from node.backoffice.connectors.work import (
    ASKED_ENTRIES_MAX,
    FAILED_PAYOUTS_MAX,
    PAYOUTS_MAX,
    BookedEntry,
    ConnectorPayout,
    ConnectorWork,
    EntryQuestion,
    PromptWork,
)
from node.backoffice.directory.reading import Files
from node.client.account_numbers import check_mpesa_number
from node.client.json_values import choice_json, parse_network_address, record_json, to_hex
from node.common.parsing import BadInput
from node.common.rpc_errors import RpcFailure
from node.gateway.connector_reports import ConnectorReport
from node.gateway.directory_access import UNAVAILABLE, open_files
from node.gateway.dispatch import Method, NoParams
from node.gateway.method_access import Access, Log
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions import owners
from node.gateway.permissions.office_reads import log_reading
from node.gateway.permissions.offices import BANKING
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.connector_payouts import compute_sending_limit
from protocol.contracts.bank.connector_records import CONNECTORS, SENT_PAYOUTS, Connector
from protocol.contracts.bank.connectors import list_held
from protocol.contracts.bank.payout_records import (
    BY_OWNER,
    PAYOUT_COUNTER,
    PAYOUTS,
    REQUEST_SECONDS,
    Payout,
    PayoutState,
    get_payout,
    list_under_way,
)
from protocol.contracts.bank.payouts import is_payable
from protocol.contracts.bank.records import ACCOUNTS, AccountKind, AccountTerms, Row, get_linked
from protocol.contracts.bank.references import Reference, parse_reference
from protocol.contracts.bank.rules import get_rules_after
from protocol.contracts.bank.targets import HANDLERS
from protocol.contracts.bank.unreconciled import compute_room
from protocol.contracts.members.records import COUNTER as MEMBER_COUNTER
from protocol.contracts.members.records import find_by_account
from protocol.money import compute_day, compute_midnight
from protocol.types import Address
from protocol.vm.view import View

PHONE_ENDING_DIGITS: Final = 3
PROMPT_AMOUNT_MAX: Final = 250_000
"""The most shillings that M-Pesa takes in one payment."""


class ConnectorParams(Params):
    """A connector, and the name of its linked account."""

    address: AddressParam
    name: Annotated[str, msgspec.Meta(max_length=64)]


class ConnectorWorkParams(ConnectorParams):
    """A connector, the name of its linked account, and what it says of itself."""

    takes_prompts: bool = False
    pause: Literal[Cause, "none"] | None = None
    paused_since: Annotated[int, msgspec.Meta(ge=0, lt=1 << 32)] = 0


class ConnectorEntriesParams(ConnectorParams):
    """A connector, the name of its linked account, and some entries."""

    entries: Annotated[list[EntryQuestion], msgspec.Meta(max_length=ASKED_ENTRIES_MAX)]


class PromptParams(Params):
    """A member, a whole amount, and one of that member's payment references."""

    address: AddressParam
    shillings: Annotated[int, msgspec.Meta(ge=1, le=PROMPT_AMOUNT_MAX)]
    reference: Annotated[str, msgspec.Meta(max_length=40)] = ""


class PromptForm(Form):
    """The last digits of the phone that will be prompted, and the reference of the payment."""

    phone_ending: str
    reference: str


class ConnectorForm(Form):
    """A linked account that can have a connector, with its limits, today's sums and the entries that wait.

    `room` is what its connector may still credit until officers reconcile; null if no such limit applies.
    `unknown` counts its pay-outs whose outcome is unknown.
    `seen` is when it last asked this gateway for work, and `pause` says why it then held pay-outs back.
    """

    account: int
    name: str
    kind: str
    asset: int
    key: str | None
    entry_maximum: str
    daily_maximum: str
    automatic_up_to: str
    posted: str
    sent: str
    held: list[dict[str, Any]]
    room: str | None
    unknown: int
    seen: int | None
    pause: str | None


def _find_connector(call: Call, view: View, account: int) -> Connector | None:
    """Return the connector of an account, with the sums of today."""
    connector = CONNECTORS.get(view, CONNECTORS.key(account))
    today = compute_day(call.now(), call.facts.genesis.utc_offset_seconds)
    return connector if connector is None or connector.day == today else Connector(connector.key, today)


def _get_appointed(call: Call, view: View, params: ConnectorParams) -> tuple[int, Connector]:
    """Return the number of a linked account and its connector, if that is the caller."""
    named = [ACCOUNTS.parts(one)[0] for one, row in ACCOUNTS.scan(view) if row.terms.name == params.name]
    connector = _find_connector(call, view, named[0]) if named else None
    if connector is None or connector.key != parse_network_address(params.address, call.facts.hrp):
        raise RpcFailure("connector.not_appointed", name=params.name, key=params.address)
    return named[0], connector


def _find_phone(files: Files | None, payout: Payout) -> str:
    """Return the number of the destination that the member has signed."""
    listed = [] if files is None else files.list_destinations(payout.owner)
    signed = [
        one
        for one in listed
        if one.kind == "mpesa" and one.compute_digest(payout.owner) == payout.destination
    ]
    return signed[0].number if signed else ""


class _RecentFailures:
    """The pay-outs of an account that have failed since its last statement.

    A request expires, so one that is older than that statement by more than its life was sent before it. Such
    pay-outs are not read, however many a member has had.
    """

    def __init__(self, call: Call, view: View, account: int) -> None:
        self._view, self._account, self._counts = view, account, dict[Address, int]()
        self._offset = call.facts.genesis.utc_offset_seconds

    def is_left_to_officers(self, payout: Payout) -> bool:
        """Return whether a request needs an approval, because too many of its member's pay-outs failed."""
        if payout.state != PayoutState.REQUESTED:
            return False
        if (owner := payout.owner) not in self._counts:
            recent = PAYOUTS.scan_index(self._view, BY_OWNER, owner, after=(self._older,))
            own = [get_payout(self._view, number) for __, number in recent]
            failed = [one for one in own if one.state == PayoutState.FAILED and one.account == self._account]
            self._counts[owner] = sum(one.changed >= self._since for one in failed)
        return self._counts[owner] >= FAILED_PAYOUTS_MAX

    @cached_property
    def _since(self) -> int:
        return compute_midnight(find_reconciled_day(self._view, self._account) + 1, self._offset)

    @cached_property
    def _older(self) -> int:
        """Return the number of the newest pay-out that is too old to count, or 0."""
        numbers = range(1, PAYOUT_COUNTER.get_count(self._view, "payouts") + 1)
        earliest = self._since - REQUEST_SECONDS
        return bisect_left(numbers, earliest, key=lambda number: get_payout(self._view, number).requested)


def _list_payouts(
    call: Call, view: View, account: int, terms: AccountTerms, sent_today: int
) -> list[tuple[Address, ConnectorPayout]]:
    """List what a connector has sent and what it may send, each with the account of its member."""
    files, sent, ready = call.service.directory.open_files(view), [], list[tuple[Address, ConnectorPayout]]()
    chain, failures = call.facts.genesis_hash, _RecentFailures(call, view, account)

    def describe(
        number: int, payout: Payout, state: Literal["ready", "sent", "unknown"], claim: str
    ) -> ConnectorPayout:
        phone = _find_phone(files, payout)
        return ConnectorPayout(
            *(number, str(payout.amount), state, claim, payout.changed, "" if state == "unknown" else phone),
            *(identify_payout(view, chain, number, payout), payout.requested, phone[-PHONE_ENDING_DIGITS:]),
        )

    for number, payout in list_under_way(view):
        claimed = SENT_PAYOUTS.get(view, SENT_PAYOUTS.key(number))
        if claimed is not None and payout.account == account:
            is_sent = payout.state == PayoutState.SENT
            sent.append(
                (
                    payout.owner,
                    describe(number, payout, "sent" if is_sent else "unknown", to_hex(claimed.claim)),
                )
            )
        elif (
            len(ready) < PAYOUTS_MAX
            and payout.account in (0, account)
            and payout.amount <= compute_sending_limit(payout, terms, sent_today)
            and is_payable(view, payout, terms, call.now())
            and not failures.is_left_to_officers(payout)
        ):
            ready.append((payout.owner, describe(number, payout, "ready", "")))
    return [*sent, *ready]


async def get_work(call: Call, params: ConnectorWorkParams) -> ConnectorWork:
    """Tell a connector what there is to do. The access log records whose phone numbers it gets."""
    with call.view() as view:
        account, connector = _get_appointed(call, view, params)
        terms = get_linked(view, account).terms
        asset, held = get_asset(view, terms.asset), len(list_held(view, account))
        payouts = _list_payouts(call, view, account, terms, connector.sent)
        shown = [find_by_account(view, owner) or 0 for owner, one in payouts if one.phone]
        members = MEMBER_COUNTER.get_count(view, "members")
    if shown:
        await log_reading(call, "bank_getConnectorWork", filter(None, shown), is_repeated=True)
    if params.pause is not None:
        cause = None if params.pause == "none" else params.pause
        call.service.connector_reports[account] = ConnectorReport(call.now(), cause, params.paused_since)
    takes_prompts = params.takes_prompts and terms.kind == AccountKind.MPESA
    prompts = call.service.prompts.take(account, call.now()) if takes_prompts else []
    listed, starts_empty = [one for _, one in payouts], terms.kind == AccountKind.TOKEN and not terms.opening
    return ConnectorWork(
        account, asset.decimals, asset.symbol, terms.start_day, members, held, listed, prompts, starts_empty
    )


async def find_entries(call: Call, params: ConnectorEntriesParams) -> list[BookedEntry]:
    """Tell a connector where its entries went. It names no member whom the connector has not named."""
    with call.view() as view:
        account, __ = _get_appointed(call, view, params)
        return [find_booked(view, call.facts.genesis_hash, account, one) for one in params.entries]


async def request_prompt(call: Call, params: PromptParams) -> PromptForm:
    """Keep a member's request for the connector. The phone is the main one of the member's own record."""
    address, relay = parse_network_address(params.address, call.facts.hrp), call.service.prompts
    account = relay.find_account(call.now())
    with open_files(call) as files:
        view, phones = files.view, files.find_contacts(address).phones
        member = find_by_account(view, address) or 0
        reference = parse_reference(params.reference) if params.reference else Reference("M", member)
        target = reference.target if reference is not None and reference.letter in "MCLS" else None
        if not member or target is None or HANDLERS[target.kind].find_member(view, target) != member:
            raise RpcFailure("prompt.reference")
        decimals = get_asset(view, get_linked(view, account).terms.asset).decimals
    try:
        phone = check_mpesa_number(phones[0] if phones else "")
    except BadInput:
        raise RpcFailure("prompt.no_phone") from None
    relay.add(
        account, member, PromptWork(phone, str(params.shillings * 10**decimals), str(reference)), call.now()
    )
    return PromptForm(phone[-PHONE_ENDING_DIGITS:], str(reference))


def _write_held(call: Call, row: Row) -> dict[str, Any]:
    return {**record_json(row, call.facts.hrp), "reference": write_reference(row.target)}


async def list_connectors(call: Call, params: NoParams) -> list[ConnectorForm]:
    """List the linked accounts whose entries have receipts."""
    found = []
    with call.view() as view:
        unknown = [row.account for _, row in list_under_way(view) if row.state == PayoutState.UNKNOWN]
        for key, linked in ACCOUNTS.scan(view):
            account, terms = ACCOUNTS.parts(key)[0], linked.terms
            if terms.kind == AccountKind.BANK:
                continue
            connector = _find_connector(call, view, account)
            report = None if connector is None else call.service.connector_reports.get(account)
            room = None
            if connector is not None and get_rules_after(view).officers_reconcile:
                room = str(compute_room(view, connector.key, terms.asset, is_credit=True))
            found.append(
                ConnectorForm(
                    account,
                    terms.name,
                    choice_json(AccountKind, terms.kind),
                    terms.asset,
                    None if connector is None else call.name(connector.key),
                    str(terms.entry_maximum),
                    str(terms.daily_maximum),
                    str(terms.automatic_up_to),
                    str(0 if connector is None else connector.posted),
                    str(0 if connector is None else connector.sent),
                    [_write_held(call, held.row) for held in list_held(view, account)],
                    room,
                    unknown.count(account),
                    None if report is None else report.seen,
                    PAUSES[report.cause].text.render(call.language) if report and report.cause else None,
                )
            )
    return found


METHODS: tuple[Method[Any], ...] = (
    Method(
        "bank_getConnectorWork",
        ConnectorWorkParams,
        ConnectorWork,
        "For a connector: its account, the pay-outs that it may send or has sent, and members' prompts.",
        get_work,
        ("connector.not_appointed", "reader.no_log"),
        access=Access(owner=owners.ADDRESS),
        param_texts={
            "name": "of the linked account",
            "takesPrompts": "hand out the waiting prompts, each of them once",
            "pause": "why the connector holds pay-outs back, or none; it is shown to the treasurers",
            "pausedSince": "when that began, in Unix seconds",
        },
    ),
    Method(
        "bank_findConnectorEntries",
        ConnectorEntriesParams,
        list[BookedEntry],
        "For a connector: what the ledger has made of some entries of its account.",
        find_entries,
        ("connector.not_appointed",),
        access=Access(owner=owners.ADDRESS),
        param_texts={"name": "of the linked account", "entries": "their keys and payment references"},
    ),
    Method(
        "bank_listConnectors",
        NoParams,
        list[ConnectorForm],
        "The connector of each linked account, and the entries that wait for a treasurer.",
        list_connectors,
        access=Access(offices=BANKING, log=Log.NEVER, if_books_public=True),
    ),
    Method(
        "bank_requestPrompt",
        PromptParams,
        PromptForm,
        "Have M-Pesa ask for a payment on the member's own phone.",
        request_prompt,
        ("prompt.no_connector", "prompt.too_soon", "prompt.no_phone", "prompt.reference", *UNAVAILABLE),
        access=Access(owner=owners.ADDRESS),
        param_texts={
            "shillings": "the amount, in whole shillings",
            "reference": "one of the member's payment references; empty: the member's own",
        },
    ),
)
