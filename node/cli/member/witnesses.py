"""Collecting the signatures of a counter transaction in a terminal."""

from collections.abc import Sequence

from node.backoffice import enrolment, witnessing
from node.cli.member.actions import describe_calls
from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.cli.member.workflows import TerminalSender
from node.client.activation import ActivationLetter
from node.client.errors import Refused
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.wallet.activation import compute_check_number
from protocol.chain.transaction import SignedTransaction, Transaction
from protocol.types import Address


def check_signers(sender: TerminalSender, partial: SignedTransaction) -> None:
    """Refuse a transaction that would fail, and name the option if it lacks a witness."""
    try:
        witnessing.check_signers(sender.account, partial)
    except Refused as refusal:
        if refusal.slug in ("controls.witness", "controls.scrutineer"):
            session.terminal.note(tr("Name each witness with: --witness OFFICER"))
        raise


def sign_with_witnesses(
    sender: TerminalSender, letter: ActivationLetter, tx: Transaction, names: Sequence[str]
) -> None:
    """Sign with the letter, with the witnesses whose keys are on this computer, and as the teller."""
    if letter.account not in tx.actors:
        raise Failure(
            NOTHING_SIGNED,
            _("this activation code belongs to another account."),
            _("compare it with the activation letter, character by character"),
            "claim.code",
            Exit.USAGE,
        )
    witnesses = {_find_officer(sender.actor, name): name for name in names}
    partial = letter.sign(witnessing.add_witnesses(sender.account, tx, list(witnesses)))
    check_signers(sender, partial)
    for address, name in witnesses.items():
        if name in session.home.keyring.names() and address not in tx.actors:
            session.terminal.confirm(_("Does {name} sign as the witness?", name=name))
            partial = session.connect().account(session.open_signer(name), address=address).cosign(partial)
    sign_or_pass_on(sender, partial)


def sign_or_pass_on(sender: TerminalSender, partial: SignedTransaction) -> None:
    """Give the last signature and submit. If others must still sign, end the command as pending."""
    if witnessing.list_missing(partial) == [sender.actor.address]:
        sender.countersign(partial)
        return
    session.terminal.confirm(_("Sign and send?"))
    witnessing.sign_and_share(sender.account, partial)
    code = compute_check_number(partial.id)
    text = tr(
        "Nothing is done until all have signed. Within eight minutes, each witness runs: "
        "coop teller witness {code}",
        code=code,
    )
    session.terminal.show({"status": "pending", "code": code}, text)
    raise SystemExit(Exit.MORE_SIGNATURES)


def describe_waiting(actor: Actor, waiting: witnessing.Waiting) -> str:
    """Describe what a witness would sign."""
    heading = tr(
        "Transaction {code}: sign only if you see member {member} agree to it.",
        code=waiting.code,
        member=waiting.member or "-",
    )
    return "\n".join([heading, *describe_calls(waiting.signed.tx, actor.words)])


def _find_officer(actor: Actor, name: str) -> Address:
    if name.isdecimal():
        return enrolment.find_account(actor.signer, actor.words.member(name))
    return session.home.find_address(name)
