"""The commands of `coop loan` by which an applicant asks for guarantees, and a member answers."""

from collections.abc import Iterator
from typing import Any, Final

from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor
from node.cli.member.member_session import session, tr
from node.cli.member.payees import find_payee, name_member
from node.client.arguments import CallParser
from node.client.lookups import try_asking
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from protocol.contracts.security.rules import SecurityRules

_TERMS: Final = {
    "days": _("{n} days", "guarantees"),
    "weeks": _("{n} weeks"),
    "months": _("{n} months"),
}
_STATES: Final = {
    "asked": _("awaiting an answer"),
    "declined": _("declined"),
    "offered": _("accepted"),
    "active": _("held as a guarantee"),
    "replaced": _("replaced by another guarantor"),
}


def ask_guarantor(
    loan: int, who: str, amount: str = "", /, *, cancel: bool = False, dry_run: bool = False
) -> None:
    """Ask a member to guarantee your loan; they see your name and the loan's amount, term and purpose.

    Args:
        loan: Number of the loan.
        who: Member number, phone number or contact.
        amount: Amount that you ask them to guarantee.
        cancel: Cancel the request instead; it takes no amount.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _check_adopted()
    if bool(amount) == cancel:
        why = _("give either an amount or --cancel.")
        do = _("for example: coop loan ask-guarantor 1 6 500")
        raise Failure(NOTHING_SIGNED, why, do, "cli.usage", Exit.USAGE)
    found = find_payee(who)
    guarantor = str(found.member or session.home.format_address(found.address))
    session.terminal.note(tr("Guarantor: {name}", name=found.name))
    if cancel:
        act_and_show([("security.cancel_request", [str(loan), guarantor])], dry_run=dry_run)
    else:
        act_and_show([("security.request_guarantee", [str(loan), guarantor, amount])], dry_run=dry_run)


def decline_request(loan: int, /, *, dry_run: bool = False) -> None:
    """Decline a request to guarantee another member's loan.

    Args:
        loan: Number of the loan.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _check_adopted()
    show_request(loan)
    act_and_show([("security.decline_request", [str(loan)])], dry_run=dry_run)


def list_guarantees() -> None:
    """List the requests that await your answer, your guarantees, and the guarantors of your loans."""
    actor = open_actor()
    found = actor.client.call("loan_listGuarantees", address=actor.account)
    lines = list(_format_all(found, actor.words))
    session.terminal.show(found, "\n".join(lines) or tr("no guarantees or requests"))


def show_request(loan: int) -> None:
    """Say whose loan a member is about to answer for, if its applicant has asked them."""
    actor = open_actor()
    for one in try_asking(actor.client, "loan_listGuarantees", address=actor.account).get("requests", []):
        if one["loan"] == loan:
            session.terminal.note(_format_request(one, actor.words))


def _check_adopted() -> None:
    if not SecurityRules.among(session.fetch_versions()).guarantee_requests:
        raise Failure(
            NOTHING_SIGNED,
            _("requests for guarantees require version 3 of security, which this co-op has not adopted."),
            _("give your guarantor the number of the loan, for: coop loan guarantee"),
            "cli.usage",
            Exit.USAGE,
        )


def _format_request(one: dict[str, Any], words: CallParser) -> str:
    return tr(
        "Request from {borrower}: guarantee {amount} of loan {loan}\n"
        "  {product}, {principal} over {term}, purpose: {purpose}",
        borrower=name_member(one["member"], one["name"]),
        amount=words.format_amount(int(one["amount"]), one["asset"]),
        loan=one["loan"],
        product=format_line(one["productName"]),
        principal=words.format_amount(int(one["principal"]), one["asset"]),
        term=tr(_TERMS[one["termUnit"]], n=one["term"]),
        purpose=format_line(one["purpose"]) or "-",
    )


def _format_all(found: dict[str, Any], words: CallParser) -> Iterator[str]:
    for one in found["requests"]:
        yield _format_request(one, words)
        yield tr(
            "  Accept with coop loan guarantee {loan} ACCOUNT AMOUNT, or run coop loan decline-request "
            "{loan}",
            loan=one["loan"],
        )
    for key, text in (
        ("given", _("You guarantee loan {loan} of {who}: {amount}, {state}")),
        ("guarantors", _("Your loan {loan}, guarantor {who}: {amount}, {state}")),
    ):
        for one in found[key]:
            amount = one["amount"] if one["state"] in ("asked", "declined", "offered") else one["held"]
            yield tr(
                text,
                loan=one["loan"],
                who=name_member(one["member"], one["name"]),
                amount=words.format_amount(int(amount), one["asset"]),
                state=tr(_STATES[one["state"]]),
            )
