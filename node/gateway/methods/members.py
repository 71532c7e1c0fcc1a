"""RPC methods for the members' page: setup, activity, payees, and explanations of failures."""

import time
from contextlib import suppress
from functools import partial
from typing import Annotated, Any, Final

import msgspec

from node.client.describe.error_values import format_bounds
from node.client.describe.labels import say_role
from node.client.describe.module_formatter import ModuleTexts
from node.client.exports.descriptions import find_movement
from node.client.json_values import from_hex, parse_network_address, to_hex
from node.client.lists.lines import MEMBERS_ASKED_MAX
from node.common.amounts import format_amount
from node.common.control_refusals import explain_refusal
from node.common.i18n.message import Translator
from node.common.ipc.messages import AskStatus, Status
from node.common.journal.model import ExportContext
from node.common.journal.postings import Posting
from node.common.rpc_errors import (
    RpcFailure,
    encode_params,
    error_object,
    failure_of_receipt,
    format_bound,
    room_left,
)
from node.gateway.directory_access import has_directory
from node.gateway.dispatch import Method, NoParams
from node.gateway.labels import label_posting
from node.gateway.methods.books import load_postings
from node.gateway.methods.contracts import read_query
from node.gateway.methods.modules import GatewayBooks, list_running
from node.gateway.methods.param_types import AddressParam, HeightParam, Hex, Limit, Number, Params
from node.gateway.page_files import load_page, load_staff_page
from node.gateway.permissions.common import ACCOUNT_HOLDERS, ADDRESS_READERS, MEMBERS_AND_OFFICERS, PUBLIC
from node.gateway.schemas import Form, read_words
from node.gateway.service import Call
from protocol import crypto
from protocol.chain.receipt import decode_receipt
from protocol.contracts import auth
from protocol.contracts.assets.queries import query_asset, query_assets, query_statement
from protocol.contracts.auth_rules import AuthRules
from protocol.contracts.controls.sites import needs_two_operators
from protocol.contracts.ledger.accounts import Side, account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.contracts.ledger.queries import StatementEntry
from protocol.contracts.members.records import find_by_account, find_member
from protocol.contracts.policies import list_keys
from protocol.contracts.registry.upgrades import get_versions
from protocol.params import HEARTBEAT_BLOCK_SECONDS
from protocol.types import Address
from protocol.vm.kinds import ADDRESS
from protocol.vm.view import View

_KIND_BY_CLASS: Final = {
    Chart.FREE_BALANCE: "payment",
    Chart.CASH: "cash",
    Chart.FEE_INCOME: "fee",
    Chart.INTEREST_RECEIVABLE: "interest",
}
_KIND_BY_CONTRACT: Final = {"savings": "savings", "lending": "loan", "security": "loan", "shares": "shares"}
_CODES_A_CONTRACT: Final = 100
_LIVE_BLOCKS: Final = 5
"""A node that is further behind shows old figures."""
SILENCE_SECONDS_MAX: Final = HEARTBEAT_BLOCK_SECONDS + 60
"""An observer that has had no block for longer takes the quorum for lost."""


class GatewayForm(Form):
    """A gateway that the ledger lists."""

    origin: str
    operator: str


class Setup(Form):
    """Where a page is.

    `staffPage` is the digest of the back office, and `staffBrowserKeys` whether it accepts browser keys.
    `chain` is the name in transactions, `domain` that of passkeys, `page` the digest of the files. Sign-ins
    count from `clock`, transactions from `time`, in seconds: on a chain of development the two can differ.
    `modules` are those that are on, with their titles in the caller's language. `hasQuorum` is false while
    the node sees that no transaction can be confirmed. A page moves to another of the `gateways` if this one
    is not ready, and prefers one that has the directory. If `needsTwoOperators` is set, the back office stays
    with its operator.
    """

    genesis_hash: str
    chain: str
    name: str
    hrp: str
    utc_offset: int
    is_dev: bool
    domain: str | None
    page: str
    operator: str
    operators: list[str]
    assets: list[Any]
    browser_keys: bool
    staff_page: str
    staff_browser_keys: bool
    is_live: bool
    clock: int
    time: int
    chinese_words: str
    modules: list[dict[str, str]]
    has_quorum: bool = True
    gateways: list[GatewayForm] = msgspec.field(default_factory=list)
    is_ready: bool = True
    has_directory: bool = False
    needs_two_operators: bool = False


class ActivityParams(Params):
    """An account, a currency, and `next` of the page before."""

    address: AddressParam
    asset: Number = 1
    before: HeightParam | None = None
    limit: Limit = 30


class Movement(Form):
    """A change of the free balance; `id` is of its transaction or job, null for the founding.

    `kind` is payment, list, cash, savings, loan, interest, shares, fee or coop. `amount` is negative for what
    went out. `with` and `member` are address and number of the other side of a payment. `label` says what it
    was.
    """

    id: str | None
    time: int
    height: int
    index: int
    kind: str
    amount: str
    balance: str
    words: str | None
    member: int | None
    with_: str | None = msgspec.field(name="with")
    label: str = ""


class Activity(Form):
    """Movements, newest first."""

    items: list[Movement]
    next: int | None


class PayeeParams(Params):
    """An address."""

    address: AddressParam


class Payee(Form):
    """Whether an address has an account, and whose membership that is."""

    is_open: bool
    member: int | None


class AccountsParams(Params):
    """Member numbers."""

    members: Annotated[list[Number], msgspec.Meta(max_length=MEMBERS_ASKED_MAX)]


class SignerParams(Params):
    """An account, and a signature by one of its keys over any digest."""

    address: AddressParam
    digest: Hex
    signature: Hex


class Signer(Form):
    """A public key."""

    key: str


class FailureParams(Params):
    """The bytes of a receipt, and the currency in which its amounts are meant."""

    receipt: Hex
    asset: Number = 1


async def get_setup(call: Call, params: NoParams) -> Setup:
    """Say where a page is, and what time it is."""
    facts, site, status = call.facts, call.service.site, None
    with suppress(RpcFailure):
        status = await call.service.query(AskStatus())
    with call.state(call.height) as state:
        assets = read_query(call, state, query_assets.question(after=0))
        running = facts.registry.at(get_versions(View(state)))
        has_rule = needs_two_operators(View(state))
    addresses = call.service.read_addresses()
    return Setup(
        genesis_hash=to_hex(facts.genesis_hash),
        chain=facts.genesis.name,
        name=site.name or facts.genesis.name,
        hrp=facts.hrp,
        utc_offset=facts.genesis.utc_offset_seconds,
        is_dev=facts.genesis.is_dev,
        domain=addresses.domain or None,
        page=load_page().digest,
        staff_page=load_staff_page().digest,
        staff_browser_keys=site.staff_browser_keys,
        operator=site.operator,
        operators=sorted([one.operator for one in call.store.epoch_at(call.height + 1).validators]),
        assets=[
            {"asset": one.asset, "symbol": one.record.symbol, "decimals": one.record.decimals}
            for one in assets
        ],
        browser_keys=running is not None and AuthRules.of(running).browser_keys,
        is_live=isinstance(status, Status) and status.target_height <= status.height + _LIVE_BLOCKS,
        clock=int(time.time()),
        time=call.now(),
        chinese_words=site.chinese_words,
        modules=[
            {"name": one.name, "title": ModuleTexts(one, call.language).pick(one.words.title)}
            for one in list_running(call)
        ],
        has_quorum=not isinstance(status, Status) or sees_quorum(status),
        gateways=[GatewayForm(one.site, one.operator) for one in addresses.gateways],
        is_ready=isinstance(status, Status) and status.ready,
        has_directory=has_directory(call),
        needs_two_operators=has_rule,
    )


def sees_quorum(status: Status) -> bool:
    """Return whether a node expects further blocks.

    An observer sees validators go away, but not whether the others agree, so it also goes by the last block's
    age.
    """
    samples = {sample.name: sample.micro for sample in status.samples}
    is_validator = "signing" in samples
    is_silent = status.clock_ms - status.time_ms > SILENCE_SECONDS_MAX * 1_000
    return samples.get("quorum") != 0 and (is_validator or not is_silent)


async def get_activity(call: Call, params: ActivityParams) -> Activity:
    """List the movements of a free balance, with the words of payments."""
    own = parse_network_address(params.address, call.facts.hrp)
    with call.state(call.height) as state:
        rows = read_query(
            call, state, query_statement.question(own, params.asset, params.before, params.limit)
        )
    first, last = (rows[-1].sequence, rows[0].sequence) if rows else (1, 0)
    postings = await load_postings(call, account_key(own, Chart.FREE_BALANCE, params.asset), first, last)
    by_sequence = {posting.sequence: posting for posting in postings}

    def show(row: StatementEntry) -> Movement:
        with call.view() as view, call.sound() as chain:
            return _show(call, view, row, chain.id_at(row.height, row.index), by_sequence[row.sequence])

    items = await call.work.collect(map(show, rows))
    has_older = len(rows) == params.limit and rows[-1].sequence > 1
    return Activity(items, rows[-1].sequence if has_older else None)


def _show(call: Call, view: View, row: StatementEntry, tx_id: bytes | None, posting: Posting) -> Movement:
    other = row.contra_owner
    contract = call.facts.registry.by_id.get(row.code // _CODES_A_CONTRACT)
    kind = _KIND_BY_CLASS.get(row.contra_class) or _KIND_BY_CONTRACT.get(
        contract.name if contract else "", "coop"
    )
    moved, words = find_movement(row.code, row.ref), read_words(posting.memo)
    if row.code in (PostingCode.CHARGE, PostingCode.CHARGE_TAX):
        kind = "fee"
    if row.contra_class == Chart.CLEARING:  # A list has no memo, but one reference for all its payments.
        kind, words = "payment" if row.side == Side.CREDIT else "list", read_words(row.ref)
    genesis, tr = call.facts.genesis, Translator(call.language)
    place = ExportContext(
        genesis.name, call.facts.hrp, genesis.utc_offset_seconds, {}, call.height, row.time, tr=tr
    )
    return Movement.of(
        row,
        id=to_hex(tx_id) if tx_id else None,
        kind=kind,
        amount=row.amount if row.side == Side.CREDIT else -row.amount,
        words=tr(moved[0], number=moved[1]) if moved else words or None,
        label=label_posting(call, posting, place),
        member=find_by_account(view, other) if kind == "payment" else None,
        with_=call.name(other) if kind == "payment" else None,
    )


async def get_payee(call: Call, params: PayeeParams) -> Payee:
    """Say whether an address can be paid."""
    address = parse_network_address(params.address, call.facts.hrp)
    with call.view() as view:
        return Payee(auth.is_open(view, address), find_by_account(view, address))


async def get_accounts(call: Call, params: AccountsParams) -> list[str | None]:
    """Return the address of each member number, or null where no membership runs under it."""
    with call.view() as view:
        rows = [(number, find_member(view, number)) for number in params.members]
        return [
            call.name(row.account) if row and find_by_account(view, row.account) == number else None
            for number, row in rows
        ]


async def find_key(call: Call, params: SignerParams) -> Signer:
    """Return which key signed: a passkey that came to a new phone knows its account, and not its key."""
    digest, signature = from_hex(params.digest, "digest"), from_hex(params.signature, "signature")
    with call.view() as view:
        policy = auth.find_policy(view, parse_network_address(params.address, call.facts.hrp))
    for key in list_keys(policy) if policy else ():
        if crypto.verify_request(key, digest, signature):
            return Signer(to_hex(key))
    raise RpcFailure("signin.wrong_key")


async def explain_failure(call: Call, params: FailureParams) -> dict[str, Any] | None:
    """Return the error object of a receipt, with amounts and days as people read them; null: it succeeded."""
    receipt = decode_receipt(from_hex(params.receipt, "receipt"))
    if receipt.is_ok:
        return None
    with call.state(call.height) as state:
        asset = read_query(call, state, query_asset.question(params.asset))
    decimals, symbol = (0, "") if asset is None else (asset.record.decimals, asset.record.symbol)

    def format_money(minor: int) -> str:
        return format_amount(minor, decimals, symbol)

    failure, reason = failure_of_receipt(receipt, call.facts.registry), receipt.reason
    told = encode_params(failure.params)
    if reason is not None:
        for name, value in (
            ("limit", room_left(reason.limit)),
            ("actual", reason.actual),
            ("asked", reason.actual),
        ):
            said = format_bound(reason.rule, value, format_money)
            told[name] = said or told[name]
        told |= format_bounds(receipt.code, reason, GatewayBooks(call), call.language)
    error = error_object(failure.entry, told, call.language)
    if reason and (
        why := explain_refusal(failure.entry.slug, reason, format_money, partial(_format_value, call))
    ):
        error["data"]["why"] = why.render(call.language)
    return error


def _format_value(call: Call, value: int | str | bytes | None) -> str:
    if isinstance(value, bytes):
        return call.name(Address(value)) if ADDRESS.holds(value) else to_hex(value)
    return say_role(value) if isinstance(value, str) else str(value)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "page_getSetup", NoParams, Setup, "Chain, currencies and time, for a page.", get_setup, access=PUBLIC
    ),
    Method(
        "member_getActivity",
        ActivityParams,
        Activity,
        "Movements of a free balance, with their words.",
        get_activity,
        access=ADDRESS_READERS,
    ),
    Method(
        "member_getPayee",
        PayeeParams,
        Payee,
        "Whether an address can be paid.",
        get_payee,
        access=ACCOUNT_HOLDERS,
    ),
    Method(
        "member_getAccounts",
        AccountsParams,
        list[str | None],
        "The addresses of member numbers, for a list of payments.",
        get_accounts,
        access=MEMBERS_AND_OFFICERS,
        param_texts={"members": "member numbers"},
    ),
    Method(
        "member_findKey",
        SignerParams,
        Signer,
        "The key of an account that made a signature.",
        find_key,
        ("signin.wrong_key",),
        access=PUBLIC,
    ),
    Method(
        "tx_explainFailure",
        FailureParams,
        dict[str, Any] | None,
        "Why a receipt failed, in three lines.",
        explain_failure,
        access=PUBLIC,
    ),
)
