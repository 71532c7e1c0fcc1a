"""`coop nominate` and `coop estate`: a member names who is paid after their death, and directors pay them."""

from pathlib import Path
from typing import Any, Final

from cyclopts import App

from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.actor import Actor
from node.cli.member.formatting import format_day, format_percent
from node.cli.member.leaving import format_statements, open_settling_actor, show_settlement
from node.cli.member.member_session import session, tr
from node.client.arguments import pin_program
from node.client.directory import fetch_nominees, upload_nominees
from node.client.nominees import NomineeList, parse_nominee, refuse_list
from node.client.queries import run_query
from node.client.settlement import fetch_plan, make_estate_settlement, make_nomination, make_settlement
from node.common.errors import disk_errors
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line
from protocol.contracts.multisig.methods import propose
from protocol.types import Address

estate_app = App(name="estate", help="Settle the estate of a deceased member and pay the nominees.")

_PPM_PER_BP: Final = 100


def nominate(
    *nominees: str, file: Path = Path("nominees.json"), withdraw: bool = False, dry_run: bool = False
) -> None:
    """Name who is paid when you die; without nominees, show the list that you signed last.

    Args:
        nominees: Up to 8, each in quotes: the share, the name, details after a comma, and an address or a
            contact after an equals sign, as in "50% Amina Otieno, daughter = ADDRESS".
        file: The file of the list, which your estate needs unless the member directory keeps it.
        withdraw: Withdraw your list, so that an executor settles your estate.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_settling_actor()
    member = actor.words.member(actor.account)
    if withdraw and nominees:
        raise refuse_list(_("--withdraw takes no nominees."))
    if withdraw:
        call, said = make_nomination(actor.address, member, None), tr("You withdraw your list of nominees.")
        calls = (call, *upload_nominees(actor.signer, None))
        show_receipt(act(actor, calls, dry_run=dry_run, said=said), actor.words)
    elif nominees:
        _sign_list(actor, member, nominees, file, dry_run)
    else:
        listed = _load(actor, file) if file.exists() else _fetch_list(actor, actor.address)
        nomination = actor.client.call("settlement_nomination", member=member)["value"]
        session.terminal.show(*_describe_nomination(actor, nomination, listed))


def _sign_list(actor: Actor, member: int, typed: tuple[str, ...], file: Path, dry_run: bool) -> None:
    home = session.home
    entries = [parse_nominee(one, lambda who: home.format_address(home.find_address(who))) for one in typed]
    listed = NomineeList.make(actor.genesis.name, member, entries)
    call = make_nomination(actor.address, member, listed)
    if file.exists():
        raise refuse_list(
            _("{file} exists, and may be the only copy of the list that counts.", file=file),
            _("choose another name with --file"),
        )

    def keep() -> None:
        with disk_errors("export.disk", _("write the list of nominees")):
            listed.save(file)

    lines = [tr("You name these nominees, in place of any earlier ones:"), *_format_list(listed)]
    filing = upload_nominees(actor.signer, listed.to_json())
    in_directory = _(
        "The member directory keeps the list; officers can read it only after your death. Your own copy is "
        "{file}."
    )
    in_file = _(
        "Give a copy of {file} to the co-op or to a nominee. Without it, nobody can be paid by this list."
    )
    lines.append(tr(in_directory if filing else in_file, file=file))
    show_receipt(act(actor, (call, *filing), dry_run=dry_run, keep=keep, said="\n".join(lines)), actor.words)


def _fetch_list(actor: Actor, account: Address) -> NomineeList | None:
    entry = fetch_nominees(actor.signer, account)
    return NomineeList.from_json(entry["content"]) if entry and entry["content"] else None


def _find_list(actor: Actor, file: Path) -> NomineeList:
    """Return the list in a file, or the one that the member directory keeps under a member number."""
    if file.exists() or not (str(file).isascii() and str(file).isdigit()):
        return _load(actor, file)
    member = actor.words.member(str(file))
    listed = _fetch_list(
        actor, session.home.find_address(run_query(actor.client, "members_member", member=member)["account"])
    )
    if listed is None or listed.member != member:
        raise refuse_list(
            _(
                "this node's member directory shows you no list of member {member}; it does so only after a "
                "death.",
                member=member,
            ),
            _("connect to a directory node, or name the member's file"),
        )
    return listed


def _load(actor: Actor, file: Path) -> NomineeList:
    listed = NomineeList.load(file)
    if listed.chain != actor.genesis.name:
        raise refuse_list(
            _("it was made for the co-op {chain}.", chain=format_line(listed.chain)),
            _("check that it is the right file"),
        )
    return listed


def _format_list(listed: NomineeList) -> list[str]:
    lines = []
    for place, one in enumerate(listed.nominees, 1):
        who = format_line(", ".join(filter(None, (one.name, one.details))))
        payee = one.account or tr("no account: the share is held")
        lines.append(f"  {place}  {format_percent(one.share_bp * _PPM_PER_BP):>8}  {who}  ({payee})")
    return lines


def _describe_nomination(
    actor: Actor, nomination: dict[str, Any] | None, listed: NomineeList | None
) -> tuple[dict[str, Any], str]:
    """Say whether a list is signed and whether a file is that list, for programs and for people."""
    if nomination is None:
        return {"nomination": None, "isSigned": False}, tr("No list of nominees is signed.")
    time = actor.words.format_time(nomination["signed"])
    lines = [tr("The newest list of nominees was signed on {time}.", time=time)]
    is_signed = listed is not None and nomination["digest"] == f"0x{listed.compute_digest().hex()}"
    if listed is not None and is_signed:
        lines += [tr("The file is that list:"), *_format_list(listed)]
    elif listed is not None:
        lines.append(tr("The file is not that list: it is older, was never signed, or has been changed."))
    return {"nomination": nomination, "isSigned": is_signed}, "\n".join(lines)


@estate_app.command
def show(file: Path, /) -> None:
    """Check a list of nominees against what the member signed, and show what the estate would pay.

    Args:
        file: The member's number, if the member directory keeps the list of nominees; or the list's file.
    """
    actor = open_settling_actor()
    listed, words = _find_list(actor, file), actor.words
    plan = fetch_plan(actor.client, listed.member)
    nomination = actor.client.call("settlement_nomination", member=listed.member)["value"]
    held = actor.client.call("settlement_held", member=listed.member)["value"]
    facts, text = _describe_nomination(actor, nomination, listed)
    heading = tr(
        "The estate of member {member} can be settled from {day}:",
        member=listed.member,
        day=format_day(plan["fromDay"]),
    )
    lines = [text, heading, *format_statements(plan, words)]
    places = {f"0x{one.person.hex()}": place for place, one in enumerate(listed.reveal(), 1)}
    for row in held:
        money = words.format_amount(int(row["amount"]), row["asset"])
        lines.append(
            tr("{sum} is held for nominee {place}.", sum=money, place=places.get(row["person"], "?"))
        )
    session.terminal.show({**facts, "plan": plan, "held": held}, "\n".join(lines))


@estate_app.command
def settle(file: Path, /, *, dry_run: bool = False) -> None:
    """Settle an estate and pay its nominees, as a director; a second director approves.

    Args:
        file: The member's number, if the member directory keeps the list of nominees; or the list's file.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_settling_actor()
    listed = _find_list(actor, file)
    heading = tr("You settle the estate of member {member}, and pay:", member=listed.member)
    said = "\n".join([heading, *_format_list(listed)])
    show_settlement(act(actor, (make_estate_settlement(listed),), dry_run=dry_run, said=said), actor)


@estate_app.command
def pay(file: Path, nominee: int, payee: str, /, *, document: str, dry_run: bool = False) -> None:
    """Pay the share that is held for a nominee who now has an account, by a resolution of the board.

    Args:
        file: The member's number, if the member directory keeps the list of nominees; or the list's file.
        nominee: The nominee's place in the list; see coop estate show.
        payee: The nominee's address, or a contact.
        document: Hash of the evidence of the nominee's identity: @FILE or 0x-hex.
        dry_run: Show what would happen, without signing or sending anything.
    """
    listed = _find_list(open_settling_actor(), file)
    if not 1 <= nominee <= len(listed.nominees):
        raise refuse_list(
            _("it has no nominee {place}.", place=nominee),
            _("see the places with: coop estate show FILE"),
        )
    person = f"0x{listed.reveal()[nominee - 1].person.hex()}"
    act_and_show([("settlement.pay_nominee", [str(listed.member), person, payee, document])], dry_run=dry_run)


@estate_app.command
def execute(member: int, /, *, dry_run: bool = False) -> None:
    """Settle an estate as its executor; the rest stays in the member's current account, which you control.

    Args:
        member: The number of the deceased member.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_settling_actor()
    plan, words = fetch_plan(actor.client, member), actor.words
    account = session.home.find_address(plan["account"])
    program = pin_program((make_settlement(account, plan),), words.contracts)
    call = propose.instruction(actor.address, account, program, words.seconds("+1d"))
    heading = tr("You settle the estate of member {member}:", member=member)
    said = "\n".join([heading, *format_statements(plan, words)])
    show_settlement(act(actor, (call,), dry_run=dry_run, said=said), actor)
