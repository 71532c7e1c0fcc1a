"""RPC methods that carry sealed requests from members to a notifier, and its answers back."""

import time
from typing import Annotated, Any

import msgspec

from node.backoffice.reminders.account import get_key_version
from node.client.json_values import from_hex, parse_network_address, to_hex
from node.common.rpc_errors import RpcFailure
from node.gateway.dispatch import Method, NoParams
from node.gateway.methods.param_types import AddressParam, Hex, Params
from node.gateway.notice_relay import CLICKS_MAX, REQUEST_SECONDS, REQUESTS_MAX
from node.gateway.permissions.common import PUBLIC, TOKEN_ONLY
from node.gateway.schemas import Form
from node.gateway.service import Call
from node.gateway.sign_in import Proof, check_now
from node.wallet.subscription import CHANNELS, Channel, decode_request
from protocol.contracts import auth


class RequestParams(Params):
    """A signed request."""

    request: Hex


class AnswerParams(Params):
    """Who signed a request, and its digest."""

    address: AddressParam
    digest: Hex


class ExchangeParams(Params):
    """A notifier, and its answers by the digests of their requests."""

    key: Hex
    channels: Annotated[list[Channel], msgspec.Meta(max_length=len(CHANNELS))]
    answers: Annotated[dict[str, Hex], msgspec.Meta(max_length=REQUESTS_MAX)]


class ClickParams(Params):
    """The key of a notifier's links, and whether each link that it was given is still valid."""

    link_key: Hex
    answers: Annotated[dict[str, bool], msgspec.Meta(max_length=CLICKS_MAX)]


class NotifierForm(Form):
    """The key to which addresses are sealed, and how its holder sends."""

    key: str
    channels: list[str]


class HandedRequest(Form):
    """A request whose signer may speak for its accounts; `time` is in milliseconds."""

    digest: str
    signer: str
    time: int
    accounts: list[str]
    key_versions: list[int]
    box: str
    is_registrar: bool


async def get_notifier(call: Call, params: NoParams) -> NotifierForm:
    """Say which notifier serves this gateway."""
    relay = call.service.relay
    relay.check_notifier(time.time())
    return NotifierForm(to_hex(relay.key), relay.channels)


async def hand_over(call: Call, params: RequestParams) -> str:
    """Keep a request for the notifier; returns its digest. Only the answer says that it is done."""
    relay, now = call.service.relay, time.time()
    request = decode_request(from_hex(params.request, "request"))
    relay.check_notifier(now)
    if request.genesis_hash != call.facts.genesis_hash:
        raise RpcFailure("signin.other_chain")
    if request.notifier != relay.key:
        raise RpcFailure("notify.no_notifier")
    if abs(request.time_ms / 1_000 - now) > REQUEST_SECONDS:
        raise RpcFailure("notify.clock", limit=REQUEST_SECONDS)
    with call.view() as view:
        check_now(
            Proof(request.genesis_hash, "", request.signer, request.public_key, int(now) + 1), view, int(now)
        )
        is_own = request.accounts == (request.signer,)
        if not (is_own or auth.has_role(view, request.signer, auth.REGISTRAR)):
            raise RpcFailure("auth.role", rule="notify.registrar", limit=auth.REGISTRAR)
        for account in request.accounts:
            if not auth.is_open(view, account):
                raise RpcFailure("ledger.no_account", rule="notify.account", actual=call.name(account))
    relay.add(request)
    return to_hex(request.compute_digest())


async def get_answer(call: Call, params: AnswerParams) -> str | None:
    """Return the sealed answer to a request; null while there is none."""
    signer = parse_network_address(params.address, call.facts.hrp)
    answer = call.service.relay.find_answer(signer, from_hex(params.digest, "digest"))
    return None if answer is None else to_hex(answer)


async def exchange(call: Call, params: ExchangeParams) -> list[HandedRequest]:
    """Take the answers of the notifier, and give it the requests that have none."""
    relay = call.service.relay
    answers = {
        from_hex(digest, "answers"): from_hex(box, "answers") for digest, box in params.answers.items()
    }
    relay.key, relay.channels, relay.seen_at = from_hex(params.key, "key"), list(params.channels), time.time()
    relay.settle(answers, relay.seen_at)
    with call.view() as view:
        return [
            HandedRequest(
                to_hex(one.compute_digest()),
                call.name(one.signer),
                one.time_ms,
                list(map(call.name, one.accounts)),
                [get_key_version(view, account) for account in one.accounts],
                to_hex(one.box),
                auth.has_role(view, one.signer, auth.REGISTRAR),
            )
            for one in relay.requests.values()
        ]


async def exchange_clicks(call: Call, params: ClickParams) -> list[str]:
    """Take the notifier's answers to clicks on links in its mails, and give it the tokens that have none."""
    relay = call.service.relay
    relay.link_key = from_hex(params.link_key, "linkKey")
    relay.settle_clicks(params.answers)
    return list(relay.clicks)


METHODS: tuple[Method[Any], ...] = (
    Method(
        "notify_getNotifier",
        NoParams,
        NotifierForm,
        "The notifier that serves this gateway.",
        get_notifier,
        ("notify.no_notifier",),
        access=PUBLIC,
    ),
    Method(
        "notify_handOver",
        RequestParams,
        str,
        "Hand a sealed request to the notifier.",
        hand_over,
        ("notify.no_notifier", "notify.busy", "notify.clock", "signin.wrong_key", "auth.role"),
        access=PUBLIC,
        param_texts={"request": "signed by a key of the account, or by a registrar"},
    ),
    Method(
        "notify_getAnswer",
        AnswerParams,
        str | None,
        "The notifier's sealed answer to a request.",
        get_answer,
        access=PUBLIC,
        param_texts={"digest": "what notify_handOver returned"},
    ),
    Method(
        "notify_exchange",
        ExchangeParams,
        list[HandedRequest],
        "For a notifier: give answers, take requests.",
        exchange,
        access=TOKEN_ONLY,
        param_texts={
            "key": "public key of the notifier",
            "channels": "how it sends: mail, sms, webhook",
            "answers": "sealed, by the digests of their requests",
        },
    ),
    Method(
        "notify_exchangeClicks",
        ClickParams,
        list[str],
        "For a notifier: take the clicks on the links in its mails.",
        exchange_clicks,
        access=TOKEN_ONLY,
        param_texts={
            "linkKey": "the key with which the gateway recognises the links",
            "answers": "by token, whether the link was still valid",
        },
    ),
)
