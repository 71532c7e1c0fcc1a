"""`coop pay` and `coop request`: a payment, and the line of text that asks for one."""

import time
from urllib.parse import quote, urlencode

from node.cli.member.member_session import is_chinese, session, tr
from node.client.arguments import parse_memo
from node.client.payment_uri import BadPaymentUri, PaymentUri, parse_payment_uri
from node.client.submit import Account, find_gas_terms, open_actor, send_once, sign, simulate, warn_of_equal
from node.client.transactions import GAS_LIMIT, Asset, parse_typed_amount
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.journal.memo_text import format_line
from protocol.addresses import format_tx_id
from protocol.chain.transaction import SignedTransaction
from protocol.contracts.assets import payments as assets
from protocol.types import Address


def pay(
    who: str,
    amount: str | None = None,
    /,
    *,
    memo: str = "",
    private: bool = False,
    auditor: str = "",
    currency: str | None = None,
    dry_run: bool = False,
) -> None:
    """Make a payment to a contact or an address, or pay a payment request.

    Args:
        who: Contact, address, or coop:... payment request.
        amount: Amount, such as 25, 25.50 or 25CNY.
        memo: Memo for the payee; anyone can read it unless it is private.
        private: Encrypt the memo so that only the payer and payee can read it, with coop memo read.
        auditor: Contact or address of a third party who may also read the private memo.
        currency: Currency, if there are several.
        dry_run: Show what would happen, without signing or sending anything.
    """
    expires = None
    if who.strip().lower().startswith("coop:"):  # What is typed counts where the request leaves it open.
        asked = _parse_request(who.strip())
        who, amount, expires = asked.address, asked.amount or amount, asked.expires
        memo, currency = asked.memo or memo, asked.currency or currency
    if amount is None:
        raise Failure(
            _("Nothing was paid."),
            _("no amount was given."),
            _("for example: coop pay bo 25"),
            "cli.usage",
            Exit.USAGE,
        )
    note, payee, actor = parse_memo(memo), session.home.find_address(who), open_actor()
    _check_expiry(expires, actor)
    minor, asset = parse_typed_amount(actor.client, amount, currency)
    actor.words.usual_asset = asset
    terminal, terms = session.terminal, find_gas_terms(actor, will_sign=not dry_run)
    terminal.note(_describe_payment(actor, payee, minor, asset, memo))
    if private:
        from node.cli.member.memos import seal_for

        note = seal_for(actor.client, actor.name, memo, actor.address, payee, auditor)
    calls = (assets.transfer.instruction(actor.address, payee, asset.number, minor, note or None),)
    if dry_run:
        trial = simulate(actor, calls, terms, GAS_LIMIT)
        said = tr(
            "It would succeed, using {gas:,} gas of your free quota. Nothing was signed or sent.", **trial
        )
        return terminal.show({"ok": True, "gas": trial["gas"], "height": trial["height"]}, said)
    warn_of_equal(actor, (actor.address,), calls)
    _send_payment(actor, sign(actor, calls, terms, GAS_LIMIT), minor, asset)


def _send_payment(actor: Account, signed: SignedTransaction, minor: int, asset: Asset) -> None:
    began = time.monotonic()
    receipt, proven, file = send_once(actor, signed)
    paid = {
        "id": format_tx_id(signed.id),
        "height": receipt["height"],
        "amount": str(minor),
        "currency": asset.symbol,
        "ms": round((time.monotonic() - began) * 1_000),
        "signers": list(proven.signers),
        "receipt": str(file),
    }
    said = tr(
        "committed {id}\n  height {height:,}, {ms} ms, certificate {some} of {all} operators, receipt saved",
        some=len(proven.signers),
        all=len(proven.record.validators),
        **paid,
    )
    session.terminal.show(paid, f"{said}\n  {file}")


def request_payment(
    amount: str = "", /, *, memo: str = "", until: str = "", currency: str | None = None
) -> None:
    """Print a payment request; the payer runs: coop pay 'REQUEST'.

    Args:
        amount: Amount, such as 25 or 25.50. If omitted, the payer chooses.
        memo: What the money is for; anyone can read this.
        until: Last day of validity. Default: no end date.
        currency: Currency, if there are several.
    """
    actor, fields = open_actor(), dict[str, str | int]()
    if amount:
        minor, asset = parse_typed_amount(actor.client, amount, currency)
        fields = {"amount": format_amount(minor, asset.decimals).replace(",", ""), "cur": asset.symbol}
    elif currency:
        fields["cur"] = actor.words.find_asset(currency).symbol
    if parse_memo(memo):
        fields["memo"] = " ".join(memo.split())
    if until:
        fields["exp"] = actor.words.last_second(until)
    uri = f"coop:{actor.account}?{urlencode(fields, quote_via=quote)}".removesuffix("?")
    _check_expiry(_parse_request(uri).expires, actor)
    session.terminal.show({"request": uri}, uri)


def _parse_request(text: str) -> PaymentUri:
    try:
        return parse_payment_uri(text)
    except BadPaymentUri as bad:
        raise Failure(
            _("The payment request is not usable."),
            SENTENCE(text=as_message(bad)),
            _("ask for another"),
            "cli.bad_uri",
            Exit.USAGE,
        ) from None


def _check_expiry(expires: int | None, actor: Account) -> None:
    if expires is not None and expires < actor.words.now:
        raise Failure(
            _("The payment request has expired."),
            _("its expiry time has passed."),
            _("ask for another"),
            "cli.bad_uri",
        )


def _describe_payment(actor: Account, payee: Address, minor: int, asset: Asset, memo: str) -> str:
    """Say what is about to be signed: who gets how much, and what for."""
    said = tr(
        "Pay {amount} to {name} ({address})",
        amount=actor.words.format_amount(minor, asset.number),
        name=session.home.name_of(payee),
        address=session.home.format_address(payee),
    )
    if memo:
        said += tr(', memo "{memo}"', memo=format_line(memo))
    if is_chinese():
        has = actor.client.call("assets_balance", address=actor.account, asset=asset.number)["value"]
        if has and payee != actor.address and (left := int(has["available"]) - minor) >= 0:
            said += f"付款后可用余额 {actor.words.format_amount(left, asset.number)}。"
    return said
