"""Accounts of an ERC-20 token: the members' vote for one, its reconciliation, and the addresses that pay.

*Source*: docs/internals/bank.md#token-accounts.
"""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.acts import Act, Control, DutyKind
from protocol.contracts.assets import custody
from protocol.contracts.assets.bank_accounts import compute_books_on
from protocol.contracts.assets.records import AssetKind, get_asset
from protocol.contracts.bank.accounts import PREPARERS, create_account
from protocol.contracts.bank.batches import get_batch, open_batch
from protocol.contracts.bank.connectors import BY_CONNECTOR, check_connector, count_call
from protocol.contracts.bank.errors import BankError
from protocol.contracts.bank.lists import make_list
from protocol.contracts.bank.reconciliation import clamp, reconcile
from protocol.contracts.bank.records import (
    ID,
    RECONCILIATIONS,
    STATEMENTS,
    AccountId,
    AccountKind,
    AccountTerms,
    BatchId,
    BatchKind,
    Day,
    Import,
    Statement,
    get_linked,
)
from protocol.contracts.bank.rules import get_rules
from protocol.contracts.bank.statements import describe_statement, import_statement
from protocol.contracts.members.records import OPEN_STATUSES, MemberId, get_by_account
from protocol.types import Address
from protocol.vm.context import Context, fail
from protocol.vm.contract import GOV, Owner, Signed
from protocol.vm.declare import method
from protocol.vm.errors import ContractError, Retry
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Data, Integer, Text
from protocol.vm.records import Inline, Record
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, AssetId, Uint48
from protocol.vm.view import View

SENDERS_MAX: Final = 8
"""Addresses that one member has registered."""
TOKEN_DECIMALS_MAX: Final = 36
SENDER_BYTES: Final = 20

NetworkAddress: TypeAlias = Annotated[str, Text("address on the network", 42)]
"""It is kept as it was typed, so that voters see all of it and wallets can verify its checksum."""
SenderDigest: TypeAlias = Annotated[
    bytes, Data("sender", SENDER_BYTES, SENDER_BYTES), "digest of the address"
]
SenderProof: TypeAlias = Annotated[bytes, Data("proof", 65, 65), "the address's signature, masked"]


class TokenError(ContractError):
    """Why linking a token account, reconciling it or registering a sender fails."""

    # fmt: off
    TOKEN_TERMS = (3795, Retry.CHANGE,
        ("The token account cannot be linked as described.",
         "Choose a currency that stands for money and has no more decimals than the token, and an address "
         "that is not linked for this token yet. An address is 0x and 40 hexadecimal digits."),
        ("无法按这些条款关联代币账户。",
         "请选择代表货币、且小数位数不多于代币的币种，以及尚未为这种代币关联过的地址。"
         "地址是 0x 加 40 位十六进制数字。"))
    NO_TOKEN = (3796, Retry.CHANGE,
        ("The members have not voted for such a token account.", "Pay in another way, or propose one."),
        ("社员尚未表决设立这样的稳定币账户。", "请改用其他方式付款，或提出提案。"))
    SENDER = (3797, Retry.CHANGE,
        ("This sending address cannot be registered or removed.",
         "Only members and applicants can register addresses, up to eight. See: coop bank sender"),
        ("无法登记或删除这个付款地址。", "只有社员和申请人可以登记，最多八个。查看：coop bank sender"))
    RECONCILED = (3798, Retry.CHANGE,
        ("A connector can reconcile only a past day after the last reconciled one, and cannot replace a "
         "difference that officers have recorded.", "See: coop bank status"),
        ("连接器只能核对上次对账之后、今天之前的日期，也不能取代任职人员记录的差额。",
         "查看：coop bank status"))
    # fmt: on


class Token(Record):
    """The token and the address of each token account. They never change."""

    network: Annotated[Uint48, "its chain ID"]
    token_contract: NetworkAddress
    token_decimals: Annotated[int, Integer("decimals", 0, TOKEN_DECIMALS_MAX)]
    deposit_address: Annotated[NetworkAddress, "of the co-op's own wallet"]
    first_block: Annotated[Uint48, "before which the address has never held the token"]

    @property
    def place(self) -> tuple[int, str, str]:
        """Return what no two accounts may share, since each would post the same transfers."""
        return self.network, self.token_contract.lower(), self.deposit_address.lower()


class Sender(Record):
    """Addresses whose transfers members claim. The connector checks the proof when it sees a transfer."""

    proof: SenderProof


class CheckedBalance(Record):
    """The last day on which each connector found its token account to agree with the books."""

    day: Day


CHECKED_BALANCES: Final = Table(ID, 71, "checked_balance", (uint_key("account", 16),), CheckedBalance)
TOKENS: Final = Table(ID, 60, "token", (uint_key("account", 16),), Token)
BY_SENDER: Final = Index(
    62, "sender_by_digest", (data_key("sender", SENDER_BYTES),), lambda key, _: (key[1],)
)
SENDERS: Final = Table(
    ID, 61, "sender", (uint_key("member", 32), data_key("sender", SENDER_BYTES)), Sender, (BY_SENDER,)
)


@method(
    ID,
    60,
    GOV,
    gas=200,
    voted_like=custody.set_custodian,
    zh="设立稳定币账户{name}，在{network}号网络上以地址{deposit_address}接收合约{token_contract}的稳定币",
)
def link_token_account(
    ctx: Context,
    name: Annotated[str, Text("name", 32)],
    asset: AssetId,
    token: Inline[Token],
    entry_maximum: Annotated[Amount, "the largest entry that a connector may post"],
    daily_maximum: Annotated[Amount, "the most that a connector may post on one day"],
) -> AccountId:
    """Accept deposits of a token at an address of the co-op, from today on; returns the account's number.

    *Rule*: one token counts as one unit of the currency. Nothing is converted.
    """
    view, currency = ctx.view, get_asset(ctx.view, asset)
    if currency.kind not in (AssetKind.FIAT_CLAIM, AssetKind.CUSTODY):
        fail(TokenError.TOKEN_TERMS, "bank.token_asset", None, asset)
    if currency.decimals > token.token_decimals:
        fail(TokenError.TOKEN_TERMS, "bank.token_decimals", token.token_decimals, currency.decimals)
    for address in (token.token_contract, token.deposit_address):
        if len(address) != 42 or address[:2] != "0x" or address[2:].strip("0123456789abcdefABCDEF"):
            fail(TokenError.TOKEN_TERMS, "bank.token_address", None, address)
    if any(one.place == token.place for _, one in TOKENS.scan(view)):
        fail(TokenError.TOKEN_TERMS, "bank.token_linked", None, token.deposit_address)
    terms = AccountTerms(
        name,
        AccountKind.TOKEN,
        asset,
        custodian=None,
        numbers=(),
        start_day=ctx.environment.day - 1,
        entry_maximum=entry_maximum,
        daily_maximum=daily_maximum,
    )
    account = create_account(ctx, terms)
    TOKENS.put(view, TOKENS.key(account), token)
    return account


@method(ID, 61, Owner("owner"), gas=60, zh="登记一个稳定币付款地址")
def add_sender(ctx: Context, owner: Address, sender: SenderDigest, proof: SenderProof) -> MemberId:
    """Claim the token transfers from an address, as a member or an applicant; returns the member number.

    *Rule*: a claim keeps nobody else from making one, since the chain cannot tell which proof is true.
    """
    view = ctx.view
    if next(TOKENS.scan(view), None) is None:
        fail(TokenError.NO_TOKEN, "bank.token")
    member, row = get_by_account(view, owner)
    if row.status not in OPEN_STATUSES:
        fail(TokenError.SENDER, "bank.member_left", None, member)
    SENDERS.put(view, SENDERS.key(member, sender), Sender(proof))
    if len(list(SENDERS.scan(view, member))) > SENDERS_MAX:
        fail(TokenError.SENDER, "bank.senders", SENDERS_MAX, SENDERS_MAX + 1)
    return member


@method(ID, 62, Owner("owner"), gas=40, zh="删除一个稳定币付款地址")
def remove_sender(ctx: Context, owner: Address, sender: SenderDigest) -> bool:
    """Stop claiming the token transfers from an address."""
    key = SENDERS.key(get_by_account(ctx.view, owner)[0], sender)
    SENDERS.need(ctx.view, key, TokenError.SENDER, "bank.sender", sender)
    SENDERS.delete(ctx.view, key)
    return True


@method(
    ID,
    63,
    Signed(),
    gas=200,
    control=BY_CONNECTOR,
    zh="以连接器身份核对{account}号账户在{day}的期末余额{closing}",
)
def confirm_balance(ctx: Context, account: AccountId, day: Day, closing: Amount) -> BatchId:
    """Record that a token account agreed with the books at the end of a day, as its connector.

    *Rule*: it records no difference and replaces none, so that one key can neither stop nor resume cash-in.
    From version 2 on it returns 0, because only officers record a reconciliation.
    """
    view, gas_before = ctx.view, ctx.view.gas_used
    connector, linked = check_connector(ctx, account), get_linked(view, account)
    TOKENS.need(view, TOKENS.key(account), TokenError.NO_TOKEN, "bank.token", account)
    newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(account))
    last_day = linked.terms.start_day if newest is None else newest.day
    last_day = max(last_day, get_checked_day(view, account))
    if not last_day < day < ctx.environment.day or (newest is not None and newest.difference):
        fail(TokenError.RECONCILED, "bank.reconciled", last_day, day)
    books = compute_books_on(view, linked.terms.asset, linked.holder, day)
    if books != closing:
        fail(BankError.GAP, "bank.gap", clamp(books), closing)
    if get_rules(ctx).officers_reconcile:
        CHECKED_BALANCES.put(view, CHECKED_BALANCES.key(account), CheckedBalance(day))
        count_call(ctx, account, connector, gas_before)
        return 0
    statement = _make_statement(day, closing)
    number = open_batch(ctx, BatchKind.STATEMENT, account, statement.listing)
    STATEMENTS.put(view, STATEMENTS.key(number), Import(statement))
    reconcile(ctx, number, get_batch(ctx, number, BatchKind.STATEMENT), statement)
    count_call(ctx, account, connector, gas_before)
    return number


def get_checked_day(view: View, account: int) -> int:
    """Return the last day whose balance a connector has checked, or 0. It costs no gas."""
    row = CHECKED_BALANCES.peek(view, CHECKED_BALANCES.key(account))
    return 0 if row is None else row.day


def _make_statement(day: int, closing: int) -> Statement:
    return Statement(make_list(())[0], (), credits=0, debits=0, last_day=day, closing=closing)


def _describe_reconciliation(ctx: Context, account: int, day: int, _asset: int, closing: int) -> Act:
    return describe_statement(ctx, account, _make_statement(day, closing))


@method(
    ID,
    67,
    *PREPARERS,
    gas=200,
    control=Control(DutyKind.REVIEW, _describe_reconciliation),
    zh="确认{account}号稳定币账户在{day}的期末余额为{balance}",
)
def reconcile_token_account(
    ctx: Context, account: AccountId, day: Day, asset: AssetId, balance: Amount
) -> BatchId:
    """Vouch for the balance of a token account at the end of a day, with a second officer.

    *Rule*: it counts as a statement without new entries, so the books must have the same balance.
    """
    TOKENS.need(ctx.view, TOKENS.key(account), TokenError.NO_TOKEN, "bank.token", account)
    if asset != get_linked(ctx.view, account).terms.asset:
        fail(TokenError.NO_TOKEN, "bank.token_asset", None, asset)
    return import_statement(ctx, account, _make_statement(day, balance))
