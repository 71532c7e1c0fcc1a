"""`coop teller`: enrolment, activation, and service at the counter for members without a phone."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.cli.member.actions import act, act_and_show, describe_calls, describe_receipt, show_receipt
from node.cli.member.activate import ActivationLetter, offer_file, open_letter
from node.cli.member.actor import Account, countersign, open_actor
from node.cli.member.devices import find_page
from node.cli.member.kyc import find_entries, open_vault
from node.cli.member.member_session import session, tr
from node.client.arguments import NOTHING, split_call
from node.client.json_values import from_hex, to_hex
from node.client.transactions import parse_typed_amount, read_clock
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NAME_A_NEW_FILE, NOTHING_SIGNED, SENTENCE_ABOUT
from node.common.i18n.translation import as_message
from node.common.parsing import normalise
from node.wallet.activation import (
    compute_check_number,
    derive_letter_key,
    format_code,
    generate_code,
    letter_policy,
    read_claim,
)
from node.wallet.activation_letter import PrintedLetter, render_letters
from node.wallet.member_register import Entry
from protocol.chain.transaction import Transaction, decode_signed
from protocol.codec import Value
from protocol.contracts import auth, recovery
from protocol.contracts.assets.cash import confirm_cash
from protocol.contracts.members import methods as members
from protocol.contracts.members.records import MemberKind
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.policies import address_of_key, compute_address, read_policy
from protocol.types import Address, PublicKey
from protocol.vm.program import TAG_RESULT, acted_by

COUNTER_GAS: Final = 100_000
"""For what a member does at the counter; the officer cannot try it first, since the rows are not his."""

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
        name: Name for the activation letter and your encrypted register; it is not sent anywhere.
        file: HTML file to write; print it and then delete it.
        papers: ID document that the teller should ask to see, such as "ID card 2345678"; encrypted with the
            name.
        page: URL of the members' page. Default: that of your gateway.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    printed, key = _draw(actor, name, file, page)
    account = compute_address(letter_policy(key))
    receipt = _apply(
        actor,
        MemberKind.PERSON,
        account,
        Entry(name, papers),
        dry_run=dry_run,
        keep=lambda: _write(file, printed),
    )
    if dry_run:
        return show_receipt(receipt, actor.words)
    printed = printed._replace(member=receipt["results"][0])
    _write(file, printed)
    _hand_out(file, printed, account)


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
        name: Name for your encrypted register; it is not sent anywhere.
        holders: Key holders, each given by member number or by the key card from: coop found card --for
            officer
        needed: Number of key holders who must sign.
        papers: ID document that the teller should ask to see, such as "ID card 2345678"; encrypted with the
            name.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    accounts, policy = _read_holders(actor, holders, needed)
    account = compute_address(policy)
    calls = [
        multisig.reveal.instruction(account, policy),
        *[auth.open_.instruction(one) for one in accounts],
    ]
    receipt = _apply(actor, MemberKind.GROUP, account, Entry(name, papers), *calls, dry_run=dry_run)
    if dry_run:
        return show_receipt(receipt, actor.words)
    member = receipt["results"][0]
    shown = {"member": member, "address": _name(account), "needed": needed, "holders": len(accounts)}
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
    actor = open_actor()
    account = _find_account(actor, member)
    printed, key = _draw(actor, name, file, page)
    printed = printed._replace(member=member)
    receipt = act(
        actor,
        (recovery.attest.instruction(account, letter_policy(key), bytes(32)),),
        keep=lambda: _write(file, printed),
        dry_run=dry_run,
    )
    if dry_run:
        return show_receipt(receipt, actor.words)
    _hand_out(file, printed, account)
    _note(
        _(
            "It takes effect in seven days, provided that another board member runs: coop teller confirm "
            "{member}",
            member=member,
        )
    )


@desk_app.command
def confirm(member: int, /, *, dry_run: bool = False) -> None:
    """Confirm a member's replacement activation letter, as the second board member."""
    act_and_show([("recovery.confirm", [_name(_find_account(open_actor(), member))])], dry_run=dry_run)


@desk_app.command(name="activate")
def claim(
    check: Annotated[str, Parameter(name="CODE")] = "",
    /,
    *,
    file: Path | None = None,
    name: str = "",
    papers: Annotated[str, Parameter(name="--id-document")] = "",
    dry_run: bool = False,
) -> None:
    """List pending activations, or approve a device with the verification code that the member shows you.

    Args:
        check: Six-digit verification code, read from the member's own screen.
        file: File with a remote activation request, as written by `coop activate --out`.
        name: Name of an applicant who is joining now, for your encrypted register.
        papers: ID document that the teller should ask to see, such as "ID card 2345678"; encrypted with the
            name.
        dry_run: Show what would happen, without signing or sending anything.
    """
    if file is not None:
        offer_file(file)
    actor, terminal = open_actor(), session.terminal
    items = _list_claims(actor)
    if not check:
        return terminal.show(
            items,
            "\n".join(map(_describe, items)) or terminal.translate(_("No activation requests are pending.")),
        )
    check = normalise(check).replace(" ", "")
    matching = [one for one in items if one["check"] == check]
    if len(matching) != 1:
        raise _other_device(check)
    (item,) = matching
    terminal.note(_describe(item))
    account = session.home.find_address(item["address"])
    if not item["isOpen"]:
        receipt = _apply(actor, MemberKind.PERSON, account, Entry(name, papers), dry_run=dry_run)
    if item["tx"] is not None:
        signed = decode_signed(from_hex(item["tx"]), actor.genesis.compute_hash())
        found, officer = read_claim(signed) or (None, None)
        if found is None or (found.account, officer, compute_check_number(found.new_key)) != (
            account,
            actor.address,
            check,
        ):
            raise _other_device(check)
        _note(
            _(
                "Check the ID documents against the register: this device will sign for the account, and "
                "earlier devices will not."
            )
        )
        if dry_run:
            return _show_untried(actor, signed.tx)
        receipt = countersign(actor, signed)
    show_receipt(receipt, actor.words)


@desk_app.command
def pay(
    who: str,
    amount: str,
    /,
    *,
    memo: str = NOTHING,
    currency: str = "",
    member: int | None = None,
    dry_run: bool = False,
) -> None:
    """Make a payment for a member without a phone, who enters the activation code; prints a slip.

    Args:
        who: Contact or address of the payee.
        amount: As in 25 or 25.50.
        memo: Memo for the payee; anyone can read it.
        currency: Currency symbol. Default: the co-op's currency.
        member: Member number, if the activation letter replaces a lost one.
        dry_run: Show what would happen, without signing or sending anything.
    """
    minor, asset = parse_typed_amount(session.client(), amount, currency or None)
    _note(
        _(
            "The member pays {minor} to {who}.",
            minor=format_amount(minor, asset.decimals, asset.symbol),
            who=who,
        )
    )
    _serve([["assets.transfer", who, asset.symbol, amount, memo]], member, dry_run)


@desk_app.command(name="withdraw")
def cash(
    amount: str, ref: str, /, *, currency: str = "", member: int | None = None, dry_run: bool = False
) -> None:
    """Pay out cash to a member without a phone, who enters the activation code; for cashiers.

    Args:
        amount: As in 25 or 25.50.
        ref: Number of the paper receipt.
        currency: Currency symbol. Default: the co-op's currency.
        member: Member number, if the activation letter replaces a lost one.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    card = _open_card(actor, member)

    def make_calls(own: int) -> tuple[Value, ...]:
        asking = actor.words.parse_call(
            "assets.cash_out", [actor.account, currency, amount, ref], card.account, own
        )
        return asking, (confirm_cash.contract, confirm_cash.id, 1 - own, ((TAG_RESULT, 0),))

    _act_for(actor, card, make_calls, dry_run)


@desk_app.command(name="activate-group")
def claim_group(
    *holders: str,
    needed: Annotated[int, Parameter(name="--threshold")] = 2,
    member: int | None = None,
    dry_run: bool = False,
) -> None:
    """Transfer a group's account from its activation letter to its key holders; the code then stops working.

    Args:
        holders: Key holders, each given by member number or by the key card from: coop found card --for
            officer
        needed: Number of key holders who must sign.
        member: Member number, if the activation letter replaces a lost one.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    accounts, policy = _read_holders(actor, holders, needed)
    card = _open_card(actor, member)

    def make_calls(own: int) -> tuple[Value, ...]:
        # Opening an account takes a registrar; holders who are members have theirs.
        new = [one for one, holder in zip(accounts, holders, strict=True) if not holder.isdecimal()]
        opening = [acted_by(1 - own, auth.open_.instruction(one)) for one in new]
        return *opening, acted_by(own, auth.set_policy.instruction(card.account, policy))

    _act_for(actor, card, make_calls, dry_run)


@desk_app.command(name="call")
def call_for(first: str, /, *further: str, member: int | None = None, dry_run: bool = False) -> None:
    """Run other calls as one transaction for a member without a phone: members.pay_fee 'shares.buy 1 5'.

    Args:
        first: Method and arguments, as in a proposal; omit the member's own account.
        further: Further calls.
        member: Member number, if the activation letter replaces a lost one.
        dry_run: Show what would happen, without signing or sending anything.
    """
    _serve([split_call(text) for text in (first, *further)], member, dry_run)


@desk_app.command
def audit() -> None:
    """List members who use only one teller, so that an auditor or the board can check with them."""
    actor, terminal, items, after = open_actor(), session.terminal, [], 0
    while True:
        page = actor.client.call("desk_listServed", officer=_name(actor.address), after=after)
        items += page["items"]
        if page["next"] is None:
            break
        after = page["next"]
    lines = [
        _(
            "Member {member} transacts only through {officer}; transactions: {times}.",
            member=one["member"],
            officer=_contact(one["officer"]),
            times=one["times"],
        )
        for one in items
    ]
    terminal.show(
        items,
        "\n".join(
            map(
                terminal.translate,
                lines or [_("No member transacts through only one teller.")],
            )
        ),
    )


def _open_card(actor: Account, member: int | None) -> ActivationLetter:
    """Take the code that a member types, and show the officer whose it is."""
    card = open_letter("", member)
    if actor.address not in card.officers:
        raise Failure(
            NOTHING_SIGNED,
            _(
                "an activation letter needs the signature of another person who is a teller (the `desk` "
                "role)."
            ),
            _("ask a teller to do it"),
            "desk.office",
        )
    if card.member is not None:
        found = actor.client.call("desk_findMember", officer=actor.account, member=card.member)
        commitment = from_hex(found["kycCommit"])
        entry = find_entries([commitment]).get(commitment, Entry("", ""))
        whose = tr("The activation letter belongs to member {member}.", member=card.member)
        session.terminal.note(f"{whose}\n  {_describe_entry(*entry)}")
    return card


def _serve(calls: list[list[str]], member: int | None, dry_run: bool) -> None:
    actor = open_actor()
    card = _open_card(actor, member)

    def make_calls(own: int) -> tuple[Value, ...]:
        return tuple([actor.words.parse_call(name, texts, card.account, own) for name, *texts in calls])

    _act_for(actor, card, make_calls, dry_run)


def _act_for(
    actor: Account, card: ActivationLetter, make_calls: Callable[[int], tuple[Value, ...]], dry_run: bool
) -> None:
    """Sign with letter and office, and print the slip."""
    tx = card.build(actor.address, make_calls, COUNTER_GAS, read_clock(actor.client, actor.genesis))
    if dry_run:
        return _show_untried(actor, tx)
    session.terminal.note("\n".join(describe_calls(tx, actor.words)))
    coop = actor.client.call("page_getSetup")["name"]
    receipt = countersign(actor, card.sign(tx))
    slip = [
        tr(
            "{coop}: counter slip, {time}\nMember {member} ({account}), served by {officer}",
            coop=coop,
            time=actor.words.format_time(actor.words.now),
            member=card.member or "-",
            account=_name(card.account),
            officer=actor.name,
        ),
        *describe_receipt(receipt, actor.words),
        receipt["ref"],
        tr(
            "Keep this slip and check it against your statement: anyone who has seen your activation code "
            "could use it again."
        ),
    ]
    session.terminal.show(receipt | {"slip": slip}, "\n".join(slip))


def _show_untried(actor: Account, tx: Transaction) -> None:
    calls = describe_calls(tx, actor.words)
    end = tr("Nothing was signed. No dry run was made either: an officer cannot read the member's balances.")
    session.terminal.show({"calls": calls, "proven": False}, "\n".join([*calls, end]))


def _draw(actor: Account, name: str, file: Path, page: str) -> tuple[PrintedLetter, PublicKey]:
    """Draw a code, unless who draws it could also use it and the co-op has somebody else for the desk."""
    if file.exists() or not file.parent.is_dir():
        raise _not_written(_("{file} already exists, or its directory does not.", file=file))
    chain, code = actor.genesis.name, generate_code()
    key = derive_letter_key(chain, code).public_key
    officers = actor.client.call("claim_prepare", key=to_hex(key))["officers"]
    if _name(actor.address) in officers and len(officers) > 1:
        raise Failure(
            _("No activation letter was created."),
            _(
                "you are a teller (the `desk` role): with the activation code you could act for the member "
                "on your own."
            ),
            _("ask a colleague without that role, or let the member generate a code on the web page"),
            "desk.draws_code",
        )
    coop = actor.client.call("page_getSetup")["name"]
    return PrintedLetter(
        coop, actor.genesis.compute_hash(), find_page(page), name, format_code(chain, code)
    ), key


def _write(file: Path, printed: PrintedLetter) -> None:
    try:
        write_whole(file, render_letters([printed], session.terminal.language).encode())
    except OSError as error:
        raise _not_written(SENTENCE_ABOUT(subject=file, text=as_message(error.strerror))) from None


def _hand_out(file: Path, printed: PrintedLetter, account: Address) -> None:
    session.terminal.show(
        {"member": printed.member, "address": _name(account), "code": printed.code, "link": printed.link},
        session.terminal.translate(
            _(
                "Member {member}, account {account}. Print {file}, then delete it.",
                member=printed.member,
                account=_name(account),
                file=file,
            )
        ),
    )


def _apply(
    actor: Account,
    kind: int,
    account: Address,
    entry: Entry,
    *further: Value,
    dry_run: bool,
    keep: Callable[[], None] = lambda: None,
) -> dict[str, Any]:
    """Take an application that commits to an entry of the register, sealed before anything is sent."""
    record = entry.make_record()

    def keep_both() -> None:
        keep()
        open_vault().keep(record)

    application = members.apply.instruction(kind, account, record.compute_commitment(), None)
    receipt = act(actor, (application, *further), dry_run=dry_run, keep=keep_both)
    if not dry_run:
        open_vault().keep(replace(record, member=receipt["results"][0]))
    return receipt


def _list_claims(actor: Account) -> list[dict[str, Any]]:
    """List the claims that wait, with name and papers where the register on this machine has them."""
    items = actor.client.call("claim_list", officer=_name(actor.address))["items"]
    commitments = [from_hex(item["kycCommit"] or "0x") for item in items]
    entries = find_entries(commitments)
    return [
        item | entries.get(one, Entry("", ""))._asdict() for item, one in zip(items, commitments, strict=True)
    ]


def _read_holders(actor: Account, holders: tuple[str, ...], needed: int) -> tuple[list[Address], Value]:
    """Return the accounts of a group's key holders, and the policy by which so many of them sign."""
    accounts = [_find_holder(actor, holder) for holder in holders]
    if not 2 <= needed <= len(set(accounts)) == len(accounts):
        raise Failure(
            NOTHING_SIGNED,
            _(
                "{needed} signatures are required, and {count} different key holders are named.",
                needed=needed,
                count=len(set(accounts)),
            ),
            _("name each key holder once; at least two must sign together"),
            "desk.holders",
            Exit.USAGE,
        )
    # Accounts, not keys: a holder who gets a new phone still signs for the group.
    policy = (needed, tuple([(1, holder, 1) for holder in accounts]))
    read_policy(policy)
    return accounts, policy


def _find_holder(actor: Account, holder: str) -> Address:
    from node.backoffice.founding.cards import read_card
    from node.common.toml_file import read_toml_file

    if holder.isdecimal():
        return _find_account(actor, actor.words.member(holder))
    return address_of_key(read_card(read_toml_file(Path(holder))).key)


def _find_account(actor: Account, member: int) -> Address:
    found = actor.client.call("desk_findMember", officer=_name(actor.address), member=member)
    return session.home.find_address(found["address"])


def _describe(item: dict[str, Any]) -> str:
    who = _contact(item["address"])
    if not item["isOpen"]:
        return session.terminal.translate(
            _("{who} wants to join: a registrar must accept the application first.", who=who)
        )
    entry = _describe_entry(item["name"], item["papers"])
    return (
        session.terminal.translate(
            _("Member {member} ({who}) is waiting with an activation letter.", member=item["member"], who=who)
        )
        + f"\n  {entry}"
    )


def _describe_entry(name: str, papers: str) -> str:
    if not name:
        return tr(
            "The register on this machine has no name for this member. Ask the registrar to run: coop kyc "
            "share"
        )
    return tr("name: {name}   ID documents: {papers}", name=name, papers=papers or "-")


def _name(address: Address) -> str:
    return session.home.format_address(address)


def _contact(address: str) -> str:
    return session.home.name_of(session.home.find_address(address))


def _note(text: Message) -> None:
    session.terminal.note(session.terminal.translate(text))


def _not_written(why: Message) -> Failure:
    return Failure(
        _("No activation letter was created."),
        why,
        NAME_A_NEW_FILE,
        "desk.file",
        Exit.USAGE,
    )


def _other_device(check: str) -> Failure:
    return Failure(
        NOTHING_SIGNED,
        _(
            "no activation request with the verification code {check} is waiting for you at this gateway.",
            check=check[:20],
        ),
        _("check the code, and ask the member to use the same gateway; see: coop teller activate"),
        "desk.no_claim",
    )
