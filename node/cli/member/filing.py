"""What a command does with calls that one officer cannot pass: file them, or have a second officer cosign."""

from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from node.cli.member.actor import Actor, announce_fee, to_json
from node.cli.member.member_session import session, tr
from node.cli.member.moved_dates import warn_of_dates
from node.cli.member.proven_calls import describe_proven
from node.client import Account, Prepared, Refused
from node.client.describe.approvals import NEEDS_ELECTED, describe_pending, describe_standing
from node.client.describe.officer_names import OfficerNames
from node.client.errors import RequestFiled
from node.client.filing import HELD_BACK, Filing, prepare_filing, report_filing
from node.client.json_values import to_hex
from node.client.lookups import try_asking
from node.client.preview import describe_program
from node.client.profile import Profile
from node.client.signers import KeyringSigner, sign_proof
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED, TWO_SENTENCES
from protocol import codec
from protocol.codec import Value
from protocol.crypto import SecretKey


def escalate(
    actor: Actor,
    calls: tuple[Value, ...],
    refusal: Refused,
    *,
    dry_run: bool,
    keep: Callable[[], None] | None,
    said: str,
) -> dict[str, Any]:
    """Offer to file calls that were refused. With `--cosigner`, run them at once and return the receipt.

    Raises:
        RequestFiled: they were filed.
        Failure: more approvals would not help; the offer was declined; or it is a dry run.
    """
    terminal = session.terminal
    filing = prepare_filing(actor.signer, calls, refusal, sponsor=session.find_sponsor())
    said = said or describe_program(calls, [], actor.words, actor.address)
    terminal.note("\n".join([said, *describe_proven(actor, calls)]))
    warn_of_dates(actor, (filing.call,), filing.prepared.simulation)
    cosigner = None if session.cosigner is None else _open_cosigner(actor, session.cosigner, filing)
    needs = None if filing.pending is None else describe_pending(filing.pending, actor.words)
    if needs is not None and fetch_needs(actor, filing.call).get("needsElected"):
        needs = TWO_SENTENCES(first=needs, second=NEEDS_ELECTED)
    if dry_run:
        why = needs or _("It needs no other approval.")
        do = _("run the command without --dry-run")
        raise Failure(_say_obstacle(filing), why, do, refusal.label, Exit.MORE_SIGNATURES)
    if cosigner is not None:
        gas, sponsor = filing.prepared.gas_limit, session.find_sponsor()
        prepared = actor.signer.prepare(*calls, sponsor=sponsor, gas_limit=gas, cosigners=(cosigner,))
        _sign(actor, prepared, _("Sign and send with both keys?"), keep)
        return to_json(prepared.submit(allow_duplicate=True))
    terminal.note(tr(_say_obstacle(filing)) + ("" if needs is None else "\n" + tr(needs)))
    _sign(actor, filing.prepared, _("File it as a request for approval?"), keep)
    raise report_filing(actor.signer, filing.prepared.submit(allow_duplicate=True))


def fetch_needs(actor: Actor, call: Value) -> dict[str, Any]:
    """Ask what the item that a call files would need. Only officers are told."""
    program = to_hex(codec.encode(((), (call,))))
    return (
        try_asking(actor.client, "staff_previewApproval", officer=actor.account, program=program).get("needs")
        or {}
    )


def warn_of_needs(actor: Actor, call: Value) -> None:
    """Warn the maker of a payment or a journal entry if staff alone cannot approve it."""
    needs = fetch_needs(actor, call)
    if needs and (
        needs["isForMembers"] or needs["needsElected"] or needs["missing"] > len(needs["eligible"])
    ):
        session.terminal.warn(tr(describe_standing(OfficerNames(actor.words), needs)))


def show_filed(filed: RequestFiled) -> Exit:
    """Show that the calls of a command were filed; returns the exit code."""
    status = "done" if filed.has_run else "pending"
    lines = [f"{tr(filed.what)} {tr(filed.why)}", *map(tr, filed.notes)]
    if not filed.has_run:
        text = _("Approvers run: coop approvals approve {n}")
        lines.append(tr(text, n=filed.request))
    shown = {"status": status, "request": filed.request, "needs": tr(filed.why)} | filed.facts
    session.terminal.show(to_json(filed.receipt) | shown, "\n".join(lines))
    return filed.exit_code


def _say_obstacle(filing: Filing) -> Message:
    if filing.as_founding_board:
        return _("Until a board is elected, this is a decision of the founders.")
    return _("This must go through the approvals queue.")


def _sign(actor: Actor, prepared: Prepared, question: Message, keep: Callable[[], None] | None) -> None:
    announce_fee(prepared.terms, prepared.gas_limit, actor.words)
    session.terminal.confirm(question)
    prepared.sign()
    if keep is not None:
        keep()


def _open_cosigner(actor: Actor, text: str, filing: Filing) -> Account:
    """Return the second officer's account, provided that their signature is all that the calls lack.

    Args:
        text: the name of a key of this home, or the officer's own home directory.

    Raises:
        Failure: approvals.cosigner.
    """
    is_home = text not in session.home.keyring.names() and Path(text).is_dir()
    home = Profile(Path(text)) if is_home else session.home
    name = home.pick_key(None if is_home else text)
    address, pending = home.account_of(name), filing.pending
    is_enough = pending and pending.code in HELD_BACK and pending.missing == 1 and not pending.wait_days
    if filing.as_founding_board or not (pending and is_enough and address in pending.eligible):
        raise Failure(
            NOTHING_SIGNED,
            _(
                "the signature of {name} does not complete this. {needs}",
                name=name,
                needs="" if pending is None else describe_pending(pending, actor.words),
            ),
            _("leave out --cosigner to file it as a request"),
            "approvals.cosigner",
            Exit.MORE_SIGNATURES,
        )
    signer = KeyringSigner(home.keyring, name, partial(_open_key, home))
    rpc = session.open_client_as(partial(sign_proof, signer, actor.genesis.compute_hash(), address=address))
    return Account(actor.signer.context._replace(rpc=rpc), address, (signer,), None)


def _open_key(home: Profile, name: str) -> SecretKey:
    is_encrypted = home.keyring.entry(name).encrypted
    passphrase = session.terminal.secret(tr("passphrase of {name}: ", name=name)) if is_encrypted else None
    return home.keyring.load(name, passphrase)
