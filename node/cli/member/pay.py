"""`coop pay` and `coop request`: a payment, and the line of text that asks for one."""

import time
from pathlib import Path
from typing import Annotated
from urllib.parse import quote, urlencode

from cyclopts import CycloptsError, Parameter

from node.cli.member.actor import Actor, confirm_and_sign, open_actor, warn_of_equal
from node.cli.member.member_session import session, tr
from node.cli.member.payees import Payee, find_payee
from node.client import Prepared
from node.client.arguments import parse_memo
from node.client.payment_uri import BadPaymentUri, PaymentUri, parse_payment_uri
from node.client.transactions import GAS_LIMIT, Asset, choose_asset, parse_typed_amount
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import SENTENCE
from node.common.i18n.translation import as_message
from node.common.journal.memo_text import format_line
from node.common.parsing import parse_amount
from protocol.contracts.assets import payments as assets


def pay(
    who: str | None = None,
    amount: str | None = None,
    /,
    *,
    list_: Annotated[Path | None, Parameter(name="--list")] = None,
    memo: str = "",
    private: bool = False,
    auditor: str = "",
    currency: str | None = None,
    dry_run: bool = False,
) -> None:
    """Make a payment to a member, a contact or an address, pay a payment request, or pay a list.

    Args:
        who: Member number, phone number, contact, address, or coop:... payment request.
        amount: Amount, such as 25, 25.50 or 25CNY.
        list_: CSV file or workbook with the columns payee and amount. After an interruption, the same command
            pays the rest; to pay a list again, give another memo, of up to 16 bytes.
        memo: Memo for the payee; anyone can read it unless it is private.
        private: Encrypt the memo so that only the payer and payee can read it, with coop memo read.
        auditor: Contact or address of a third party who may also read the private memo.
        currency: Currency, if there are several.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if list_ is not None:
        from node.cli.member.pay_list import pay_list

        return pay_list(
            list_, memo, currency, has_single_options=bool(who or private or auditor), dry_run=dry_run
        )
    if who is None:  # The parser cannot require it, since a list takes its place.
        raise CycloptsError(msg='Command "pay" parameter WHO requires an argument.', command_chain=("pay",))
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
    note, payee, actor = parse_memo(memo), find_payee(who), open_actor()
    _check_expiry(expires, actor)
    if payee.member is not None:
        from node.client.proven.records import check_currencies

        check_currencies(actor.signer.context, actor.words)
    asset = actor.words.usual_asset = choose_asset(actor.words.list_assets().values(), currency, amount)
    minor, terminal = parse_amount(amount, asset.decimals, asset.symbol), session.terminal
    if private:
        from node.cli.member.memos import seal_for

        note = seal_for(actor.client, actor.name, memo, actor.address, payee.address, auditor)
    call = assets.transfer.instruction(actor.address, payee.address, asset.number, minor, note or None)
    prepared = None if dry_run else actor.prepare(call, gas_limit=GAS_LIMIT)
    if not (terminal.quiet or terminal.json):
        terminal.note(_describe_payment(actor, payee, minor, asset, memo))
    if prepared is None:
        trial = actor.simulate(call, gas_limit=GAS_LIMIT)
        said = tr(
            "It would succeed, using {gas:,} gas of your free quota. Nothing was signed or sent.", **trial
        )
        return terminal.show({"ok": True, "gas": trial["gas"], "height": trial["height"]}, said)
    warn_of_equal(actor, (actor.address,), (call,))
    confirm_and_sign(actor, prepared)
    _send_payment(prepared, minor, asset)


def _send_payment(prepared: Prepared, minor: int, asset: Asset) -> None:
    began = time.monotonic()
    receipt = prepared.submit(allow_duplicate=True)  # The member has been warned.
    proven, file = receipt.proof, receipt.file
    assert proven is not None, "coop verifies every receipt"
    paid = {
        "id": receipt.ref,
        "height": receipt.height,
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


def _check_expiry(expires: int | None, actor: Actor) -> None:
    if expires is not None and expires < actor.words.now:
        raise Failure(
            _("The payment request has expired."),
            _("its expiry time has passed."),
            _("ask for another"),
            "cli.bad_uri",
        )


def _describe_payment(actor: Actor, payee: Payee, minor: int, asset: Asset, memo: str) -> str:
    """Say what is about to be signed: who gets how much, and what for."""
    said = tr(
        "Pay {amount} to {name} ({address})",
        amount=actor.words.format_amount(minor, asset.number),
        name=payee.name,
        address=session.home.format_address(payee.address),
    )
    if memo:
        said += tr(', memo "{memo}"', memo=format_line(memo))
    if payee.caveat:
        said += f"\n{payee.caveat}"
    balance = actor.client.call("assets_balance", address=actor.account, asset=asset.number)["value"]
    if balance and payee.address != actor.address and (left := int(balance["available"]) - minor) >= 0:
        said = tr(
            "{payment}\nAvailable balance after this payment: {balance}",
            payment=said,
            balance=actor.words.format_amount(left, asset.number),
        )
    return said
