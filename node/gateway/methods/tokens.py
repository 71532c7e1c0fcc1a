"""RPC methods for token accounts: where a member pays, and what the connector needs to know."""

from typing import Annotated, Any

import msgspec

from node.backoffice.connectors.erc20.work import ASKED_SENDERS_MAX, ClaimWork, TokenAccount, TokenWork
from node.client.json_values import parse_network_address, to_hex
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method
from node.gateway.methods.param_types import AddressParam, Params
from node.gateway.permissions.common import OWN_ADDRESS
from node.gateway.schemas import Form
from node.gateway.service import Call
from protocol.contracts.assets.records import get_asset
from protocol.contracts.bank.connector_records import CONNECTORS
from protocol.contracts.bank.records import RECONCILIATIONS, get_linked
from protocol.contracts.bank.tokens import BY_SENDER, SENDERS, TOKENS, get_checked_day
from protocol.contracts.members.records import find_by_account
from protocol.money import compute_day
from protocol.vm.view import View


class TokenDepositsParams(Params):
    """The account of a member or an applicant."""

    address: AddressParam


class TokenWorkParams(Params):
    """A connector, the name of its token account, and the digests of addresses that have paid."""

    address: AddressParam
    name: Annotated[str, msgspec.Meta(max_length=64)]
    senders: Annotated[
        list[Annotated[str, msgspec.Meta(pattern="^0x[0-9a-f]{40}$")]],
        msgspec.Meta(max_length=ASKED_SENDERS_MAX),
    ]


class TokenDepositsForm(Form):
    """The token accounts, and the digests of the addresses that a member has registered."""

    accounts: list[TokenAccount]
    member: int | None
    senders: list[str]


def _list_accounts(view: View) -> list[TokenAccount]:
    found = []
    for key, token in TOKENS.scan(view):
        (account,) = TOKENS.parts(key)
        terms = get_linked(view, account).terms
        found.append(
            TokenAccount(
                account,
                terms.name,
                terms.asset,
                token.network,
                token.token_contract,
                token.token_decimals,
                token.deposit_address,
                token.first_block,
            )
        )
    return found


def _list_claims(view: View, sender: str) -> list[ClaimWork]:
    claims = []
    for __, member, digest in SENDERS.scan_index(view, BY_SENDER, bytes.fromhex(sender[2:])):
        row = SENDERS.get(view, SENDERS.key(member, digest))
        assert row is not None, "the index names it"
        claims.append(ClaimWork(sender, member, to_hex(row.proof)))
    return claims


async def get_deposits(call: Call, params: TokenDepositsParams) -> TokenDepositsForm:
    """Tell a member where to pay."""
    with call.view() as view:
        member = find_by_account(view, parse_network_address(params.address, call.facts.hrp))
        keys = [] if member is None else [key for key, _ in SENDERS.scan(view, member)]
        return TokenDepositsForm(
            _list_accounts(view), member, [to_hex(SENDERS.parts(key)[1]) for key in keys]
        )


async def get_work(call: Call, params: TokenWorkParams) -> TokenWork:
    """Tell the connector of a token account what to watch, and who claims some addresses."""
    key, offset = parse_network_address(params.address, call.facts.hrp), call.facts.genesis.utc_offset_seconds
    with call.view() as view:
        token = next((one for one in _list_accounts(view) if one.name == params.name), None)
        connector = None if token is None else CONNECTORS.get(view, CONNECTORS.key(token.account))
        if token is None or connector is None or connector.key != key:
            raise RpcFailure("connector.not_appointed", name=params.name, key=params.address)
        newest = RECONCILIATIONS.get(view, RECONCILIATIONS.key(token.account))
        reconciled = get_linked(view, token.account).terms.start_day if newest is None else newest.day
        return TokenWork(
            token,
            get_asset(view, token.asset).decimals,
            offset,
            compute_day(call.now(), offset),
            max(reconciled, get_checked_day(view, token.account)),
            [claim for sender in dict.fromkeys(params.senders) for claim in _list_claims(view, sender)],
        )


METHODS: tuple[Method[Any], ...] = (
    Method(
        "bank_getTokenDeposits",
        TokenDepositsParams,
        TokenDepositsForm,
        "The co-op's token accounts, and the sending addresses that a member has registered.",
        get_deposits,
        access=OWN_ADDRESS,
    ),
    Method(
        "bank_getTokenWork",
        TokenWorkParams,
        TokenWork,
        "For the connector of a token account: what it watches, and the members' claims to addresses.",
        get_work,
        ("connector.not_appointed",),
        access=OWN_ADDRESS,
        param_texts={"name": "of the linked account", "senders": "digests of addresses that have paid"},
    ),
)
