"""`coop teller`: enrolment, activation, and service at the counter for members without a phone."""

from pathlib import Path
from typing import Annotated, Any, TypeAlias

from cyclopts import App, Parameter

from node.backoffice import enrolment, teller, witnessing
from node.backoffice.enrolment import Holder, IssuedLetter
from node.cli.member.actions import describe_calls, describe_receipt
from node.cli.member.activate import prompt_code
from node.cli.member.actor import Actor, open_actor
from node.cli.member.charges import read_withdrawal
from node.cli.member.devices import find_page
from node.cli.member.kyc import open_register
from node.cli.member.member_session import session, tr
from node.cli.member.till_warnings import numbers_debits, warn_of_counts
from node.cli.member.withdrawals import read_addition, read_request
from node.cli.member.witnesses import check_signers, describe_waiting, sign_or_pass_on, sign_with_witnesses
from node.cli.member.workflows import TerminalSender
from node.client.activation import ActivationLetter, offer_saved_request
from node.client.arguments import NOTHING, CallParser, split_call
from node.client.destinations import Destination
from node.client.payouts import find_destination
from node.client.transactions import parse_typed_amount
from node.common.amounts import format_amount
from node.wallet.member_register import Entry
from protocol.chain.transaction import Transaction
from protocol.codec import Value
from protocol.contracts.controls import barred_letters
from protocol.contracts.policies import address_of_key
from protocol.types import Address

Witnesses: TypeAlias = Annotated[tuple[str, ...], Parameter(negative=())]

desk_app = App(
    name="teller",
    help="Serve members at the counter: activation letters, new phones and members without a phone.",
)


@desk_app.command(name="enrol")
def letter(
    name: str,
    file: Path,
    /,
    *,
    papers: Annotated[str, Parameter(name="--id-document")] = "",
    page: str = "",
    dry_run: bool = False,
) -> None:
    """Enrol an applicant and write the account's activation letter; for registrars.

    Args:
        name: Name for the activation letter, and for the member directory or else your encrypted register.
        file: HTML file to write; print it and then delete it.
        papers: ID document that the teller should ask to see, such as "ID card 2345678"; encrypted with the
            name.
        page: URL of the members' page. Default: that of your gateway.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    issued = enrolment.enrol_person(sender, open_register(), Entry(name, papers), file, find_page(page))
    if issued is None:
        return sender.show_receipt()
    _show_letter(file, issued)


@desk_app.command(name="enrol-group")
def group(
    name: str,
    /,
    *holders: str,
    needed: Annotated[int, Parameter(name="--threshold")] = 2,
    papers: Annotated[str, Parameter(name="--id-document")] = "",
    dry_run: bool = False,
) -> None:
    """Enrol a group for which two of three key holders sign; for registrars.

    Args:
        name: Name for the member directory, or else for your encrypted register.
        holders: Key holders, each given by member number or by the key card from: coop found card --for
            officer
        needed: Number of key holders who must sign.
        papers: ID document that the teller should ask to see, such as "ID card 2345678"; encrypted with the
            name.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    key_holders = [_parse_holder(sender.actor, holder) for holder in holders]
    enrolled = enrolment.enrol_group(sender, open_register(), Entry(name, papers), key_holders, needed)
    if enrolled is None:
        return sender.show_receipt()
    address = session.home.format_address(enrolled.account)
    shown = {"member": enrolled.member, "address": address, "needed": needed, "holders": len(holders)}
    session.terminal.show(
        shown,
        tr(
            "Member {member}: {needed} of {holders} key holders must sign. They start with: coop multisig "
            "propose {address}",
            **shown,
        ),
    )


@desk_app.command
def reissue(member: int, name: str, file: Path, /, *, page: str = "", dry_run: bool = False) -> None:
    """Replace a lost activation letter, as a board member; a second must confirm, and it takes seven days.

    Args:
        member: Member number.
        name: Name for the activation letter only; it is not sent anywhere.
        file: HTML file to write; print it and then delete it.
        page: URL of the members' page. Default: that of your gateway.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    issued = enrolment.reissue_letter(sender, member, name, file, find_page(page))
    if issued is None:
        return sender.show_receipt()
    _show_letter(file, issued)
    session.terminal.note(
        tr(
            "It takes effect in seven days. Unless you signed for the founding board, another director must "
            "first run: coop teller confirm {member}",
            member=member,
        )
    )


@desk_app.command
def confirm(member: int, /, *, dry_run: bool = False) -> None:
    """Confirm a member's replacement activation letter, as the second board member.

    Args:
        member: Number of the member.
        dry_run: Show what would happen, without signing or sending anything.
    """
    enrolment.confirm_reissue(TerminalSender(dry_run=dry_run, shows_receipts=True), member)


@desk_app.command(name="activate")
def claim(
    check: Annotated[str, Parameter(name="CODE")] = "",
    /,
    *,
    file: Path | None = None,
    name: str = "",
    papers: Annotated[str, Parameter(name="--id-document")] = "",
    witness: Witnesses = (),
    dry_run: bool = False,
) -> None:
    """List pending activations, or approve a device with the verification code that the member shows you.

    Args:
        check: Six-digit verification code, read from the member's own screen.
        file: File with a remote activation request, as written by `coop activate --out`.
        name: Name of an applicant who is joining now, for the member directory or else your register.
        papers: ID document that the teller should ask to see, such as "ID card 2345678"; encrypted with the
            name.
        witness: Officer who sees the member and signs too: a key name, contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if file is not None:
        offer_saved_request(session.connect(), file)
    sender, register, terminal = TerminalSender(dry_run=dry_run), open_register(), session.terminal
    if not check:
        requests = teller.list_activations(sender.account, register)
        text = "\n".join(map(_describe_request, requests))
        return terminal.show(requests, text or tr("No activation requests are pending."))
    request = teller.find_activation(sender.account, register, check)
    terminal.note(_describe_request(request))
    partial = teller.prepare_activation(sender, register, request, Entry(name, papers))
    if partial is not None:
        terminal.note(
            tr(
                "Check the ID documents against the register: this device will sign for the account, and "
                "earlier devices will not."
            )
        )
        if dry_run:
            return _show_unsimulated(sender.actor, partial.tx)
        if witness:  # The device has signed for a teller alone, so the letter must sign again.
            letter = teller.identify_customer(
                sender.account, register, prompt_code(), request["member"]
            ).letter
            sign_with_witnesses(sender, letter, partial.tx, witness)
        else:
            check_signers(sender, partial)
            sender.countersign(partial)
    sender.show_receipt()


@desk_app.command
def pay(
    who: str,
    amount: str,
    /,
    *,
    memo: str = NOTHING,
    currency: str = "",
    member: int | None = None,
    witness: Witnesses = (),
    dry_run: bool = False,
) -> None:
    """Make a payment for a member without a phone, who enters the activation code; prints a slip.

    Args:
        who: Contact or address of the payee.
        amount: As in 25 or 25.50.
        memo: Memo for the payee; anyone can read it.
        currency: Currency symbol. Default: the co-op's currency.
        member: Member number, if the activation letter replaces a lost one.
        witness: Officer who sees the member and signs too: a key name, contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    minor, asset = parse_typed_amount(session.client(), amount, currency or None)
    shown = format_amount(minor, asset.decimals, asset.symbol)
    session.terminal.note(tr("The member pays {minor} to {who}.", minor=shown, who=who))
    _serve([["assets.transfer", who, asset.symbol, amount, memo]], member, witness, dry_run, asset.number)


@desk_app.command(name="withdraw")
def cash(
    amount: str,
    ref: str,
    /,
    *,
    currency: str = "",
    member: int | None = None,
    witness: Witnesses = (),
    dry_run: bool = False,
) -> None:
    """Pay out cash to a member without a phone, who enters the activation code; for tellers.

    Args:
        amount: As in 25 or 25.50.
        ref: Number of the paper receipt.
        currency: Currency symbol. Default: the co-op's currency.
        member: Member number, if the activation letter replaces a lost one.
        witness: Officer who sees the member and signs too: a key name, contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    actor, letter = sender.actor, _prompt_letter(sender, member)
    cash_out = read_withdrawal(actor.words, letter.account, actor.account, currency, amount, ref)
    asset = actor.words.find_asset(currency).number
    warn_of_counts(actor, asset, [actor.account])
    _complete(sender, letter, witness, teller.prepare_withdrawal(sender.account, letter, cash_out), asset)


@desk_app.command(name="add-destination")
def add_destination(
    number: str,
    /,
    *,
    holder: Annotated[str, Parameter(name="--name")],
    kind: str = "bank",
    bank: str = "",
    member: int | None = None,
    witness: Witnesses = (),
    dry_run: bool = False,
) -> None:
    """Add a destination for pay-outs for a member without a phone, who enters the activation code.

    Args:
        number: IBAN, account number or mobile number.
        holder: Name of the account's holder.
        kind: bank, mpesa, wechat, alipay or token.
        bank: BIC or national bank code; an account number that is no IBAN needs it.
        member: Member number, if the activation letter replaces a lost one.
        witness: Officer who sees the member and signs too: a key name, contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    wanted, sender = (
        Destination.make(kind, number, holder, bank),
        TerminalSender(dry_run=dry_run),
    )
    letter = _prompt_letter(sender, member)
    calls, said = read_addition(sender.actor, letter.account, wanted)
    session.terminal.note(said)
    _complete(sender, letter, witness, teller.prepare_calls(sender.account, letter, calls))


@desk_app.command
def payout(
    amount: str,
    /,
    *,
    to: str,
    currency: str = "",
    member: int | None = None,
    witness: Witnesses = (),
    dry_run: bool = False,
) -> None:
    """Request a pay-out for a member without a phone, who enters the activation code.

    Args:
        amount: As in 25 or 25.50.
        to: The member's destination, by the last digits of its number or by its kind.
        currency: Currency symbol. Default: the co-op's currency.
        member: Member number, if the activation letter replaces a lost one.
        witness: Officer who sees the member and signs too: a key name, contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    actor, letter = sender.actor, _prompt_letter(sender, member)
    minor, asset = parse_typed_amount(actor.client, amount, currency or None)
    chosen = find_destination(actor.signer, letter.account, to)
    call, said = read_request(actor, letter.account, chosen, asset.number, minor)
    session.terminal.note(said)
    _complete(sender, letter, witness, teller.prepare_calls(sender.account, letter, [call]))


@desk_app.command(name="activate-group")
def claim_group(
    *holders: str,
    needed: Annotated[int, Parameter(name="--threshold")] = 2,
    member: int | None = None,
    witness: Witnesses = (),
    dry_run: bool = False,
) -> None:
    """Transfer a group's account from its activation letter to its key holders; the code then stops working.

    Args:
        holders: Key holders, each given by member number or by the key card from: coop found card --for
            officer
        needed: Number of key holders who must sign.
        member: Member number, if the activation letter replaces a lost one.
        witness: Officer who sees the member and signs too: a key name, contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    key_holders = [_parse_holder(sender.actor, holder) for holder in holders]
    enrolment.make_group_policy(key_holders, needed)  # A mistake shows before the code is entered.
    letter = _prompt_letter(sender, member)
    _complete(
        sender, letter, witness, teller.prepare_group_activation(sender.account, letter, key_holders, needed)
    )


@desk_app.command(name="call")
def call_for(
    first: str, /, *further: str, member: int | None = None, witness: Witnesses = (), dry_run: bool = False
) -> None:
    """Run other calls as one transaction for a member without a phone: members.pay_fee 'shares.buy 1 5'.

    Args:
        first: Method and arguments, as in a proposal; omit the member's own account.
        further: Further calls.
        member: Member number, if the activation letter replaces a lost one.
        witness: Officer who sees the member and signs too: a key name, contact, address or member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _serve([split_call(text) for text in (first, *further)], member, witness, dry_run)


@desk_app.command
def reactivate(*, member: int | None = None, dry_run: bool = False) -> None:
    """Reactivate the dormant account of a member who enters the activation code; a second officer approves.

    Args:
        member: Member number, if the activation letter replaces a lost one.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    teller.reactivate(sender, _prompt_letter(sender, member))
    sender.show_receipt()


@desk_app.command(name="witness")
def sign_as_witness(code: str = "", /, *, dry_run: bool = False) -> None:
    """List the counter transactions that wait for you, or sign one as the witness who sees the member.

    Args:
        code: Six digits, read from the teller's screen.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run)
    if not code:
        items = witnessing.list_waiting(sender.account)
        shown = [{"code": item.code, "member": item.member} for item in items]
        text = "\n".join(describe_waiting(sender.actor, item) for item in items)
        return session.terminal.show(shown, text or tr("No transaction is waiting for you as a witness."))
    waiting = witnessing.find_waiting(sender.account, code)
    if dry_run:
        return _show_unsimulated(sender.actor, waiting.signed.tx)
    session.terminal.note(describe_waiting(sender.actor, waiting))
    coop = sender.actor.client.call("page_getSetup")["name"]
    sign_or_pass_on(sender, waiting.signed)
    _show_slip(sender, coop, waiting.member, waiting.account)


@desk_app.command(name="stop-letter")
def stop_letter(member: int, /, *, dry_run: bool = False) -> None:
    """Stop a lost activation letter at once; the member's phone keeps working.

    Args:
        member: Member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    sender.send(barred_letters.stop_letter.instruction(enrolment.find_account(sender.account, member)))


@desk_app.command(name="restore-letter")
def restore_letter(member: int, /, *, dry_run: bool = False) -> None:
    """Restore a stopped activation letter; a second officer approves.

    Args:
        member: Member number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    sender.send(barred_letters.restore_letter.instruction(enrolment.find_account(sender.account, member)))


@desk_app.command
def slips(who: str = "", /, *, currency: str = "") -> None:
    """List the paper slips to check before you confirm a teller's cash count.

    Args:
        who: Contact or address of the teller. Default: you.
        currency: Currency symbol. Default: the co-op's currency.
    """
    actor = open_actor()
    asset = parse_typed_amount(actor.client, "1", currency or None)[1].number
    cashier = session.home.find_address(who) if who else actor.address
    items, words = actor.signer.call("counter_listSlips", cashier=cashier, asset=asset)["items"], actor.words
    lines = [
        tr(
            "{time}  member {member}  {amount}",
            time=words.format_time(slip["time"]),
            member=slip["member"] or "-",
            amount=words.format_amount(int(slip["amount"]), asset),
        )
        for slip in items
    ]
    session.terminal.show(items, "\n".join(lines) or tr("There are no slips since the last count."))


@desk_app.command
def audit() -> None:
    """List members who use only one teller, so that an auditor or the board can check with them."""
    rows = list(teller.list_single_teller_members(open_actor().signer))
    lines = [
        tr(
            "Member {member} transacts only through {officer}; transactions: {times}.",
            member=row["member"],
            officer=_contact(row["officer"]),
            times=row["times"],
        )
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("No member transacts through only one teller."))


def _describe_entry(name: str, papers: str) -> str:
    if not name:
        return tr(
            "The register on this machine has no name for this member. Ask the registrar to run: coop kyc "
            "share"
        )
    return tr("name: {name}   ID documents: {papers}", name=name, papers=papers or "-")


def _contact(address: str) -> str:
    return session.home.name_of(session.home.find_address(address))


def _describe_request(request: dict[str, Any]) -> str:
    who = _contact(request["address"])
    if not request["isOpen"]:
        return tr("{who} wants to join: a registrar must accept the application first.", who=who)
    waiting = tr(
        "Member {member} ({who}) is waiting with an activation letter.", member=request["member"], who=who
    )
    lines = [waiting, _describe_entry(request["name"], request["papers"])]
    if request.get("isDormant"):  # An older gateway does not say.
        lines.append(tr("The account is dormant. First run: coop teller reactivate"))
    return "\n  ".join(lines)


def _parse_holder(actor: Actor, text: str) -> Holder:
    from node.backoffice.founding.cards import read_card
    from node.common.toml_file import read_toml_file

    if text.isdecimal():
        return Holder(enrolment.find_account(actor.signer, actor.words.member(text)), is_member=True)
    return Holder(address_of_key(read_card(read_toml_file(Path(text))).key), is_member=False)


def _parse_call(parser: CallParser, letter: ActivationLetter, name: str, *texts: str) -> tuple[Value, ...]:
    call = parser.parse_call(name, list(texts), letter.account)
    assert isinstance(call, tuple), "a call is a tuple"
    return call


def _prompt_letter(sender: TerminalSender, member: int | None) -> ActivationLetter:
    """Let the member enter the activation code, and show the teller whose it is."""
    letter, entry = teller.identify_customer(sender.account, open_register(), prompt_code(), member)
    if entry is not None:
        whose = tr("The activation letter belongs to member {member}.", member=letter.member)
        session.terminal.note(f"{whose}\n  {_describe_entry(*entry)}")
    return letter


def _serve(
    texts: list[list[str]], member: int | None, witness: Witnesses, dry_run: bool, asset: int = 0
) -> None:
    sender = TerminalSender(dry_run=dry_run)
    letter = _prompt_letter(sender, member)
    calls = [_parse_call(sender.actor.words, letter, *call) for call in texts]
    _complete(sender, letter, witness, teller.prepare_calls(sender.account, letter, calls), asset)


def _complete(
    sender: TerminalSender, letter: ActivationLetter, witness: Witnesses, tx: Transaction, asset: int = 0
) -> None:
    """Describe a transaction of the counter, have everybody sign it, and print the slip.

    Args:
        asset: of a withdrawal or transfer, which gets a receipt number.
    """
    actor = sender.actor
    if asset and numbers_debits(actor, asset):
        tx = teller.add_receipt(sender.account, letter, tx, asset)
    if sender.dry_run:
        return _show_unsimulated(actor, tx)
    session.terminal.note("\n".join(describe_calls(tx, actor.words)))
    coop = actor.client.call("page_getSetup")["name"]
    sign_with_witnesses(sender, letter, tx, witness)
    _show_slip(sender, coop, letter.member, letter.account)


def _show_slip(sender: TerminalSender, coop: str, member: int | None, account: Address) -> None:
    actor = sender.actor
    slip = [
        tr(
            "{coop}: counter slip, {time}\nMember {member} ({account}), served by {officer}",
            coop=coop,
            time=actor.words.format_time(actor.words.now),
            member=member or "-",
            account=session.home.format_address(account),
            officer=actor.name,
        ),
        *describe_receipt(sender.receipt, actor.words),
        sender.receipt["ref"],
        tr("Member's signature: ____________________"),
        tr(
            "Keep this slip and check it against your statement: anyone who has seen your activation code "
            "could use it again."
        ),
    ]
    session.terminal.show(sender.receipt | {"slip": slip}, "\n".join(slip))


def _show_unsimulated(actor: Actor, tx: Transaction) -> None:
    calls = describe_calls(tx, actor.words)
    end = tr("Nothing was signed. No dry run was made either: an officer cannot read the member's balances.")
    session.terminal.show({"calls": calls, "proven": False}, "\n".join([*calls, end]))


def _show_letter(file: Path, issued: IssuedLetter) -> None:
    letter, account = issued.letter, session.home.format_address(issued.account)
    session.terminal.show(
        {"member": letter.member, "address": account, "code": letter.code, "link": letter.link},
        tr(
            "Member {member}, account {account}. Print {file}, then delete it.",
            member=letter.member,
            account=account,
            file=file,
        ),
    )
