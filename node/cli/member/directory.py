"""`coop directory`: search, show, edit and erase members' records, and adopt the directory."""

from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.backoffice import kyc
from node.backoffice.directory import transfer
from node.backoffice.founding.plan import NO_COOP
from node.backoffice.terms.form import read_terms
from node.backoffice.terms.governance import OFFICE
from node.backoffice.terms.templates import find_template
from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.decisions import put_to_vote
from node.cli.member.kyc import open_register
from node.cli.member.member_session import session, tr
from node.cli.member.workflows import TerminalSender
from node.client import directory
from node.client.instructions import list_calls, name_call
from node.client.json_values import from_hex, to_hex
from node.client.sender import Sender
from node.common.failure import Exit, Failure
from node.common.i18n.columns import pad
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_PROPOSED, NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.parsing import normalise
from protocol.contracts.directory.records import DIRECTORY, ID
from protocol.contracts.policies import address_of_key
from protocol.types import Address, PublicKey

directory_app = App(
    name="directory", help="Search and edit the member directory, and bring it into the co-op."
)

_LABELS: Final = {
    "name": _("name", "field of a record"),
    "phones": _("phones", "field of a record"),
    "email": _("email", "field of a record"),
    "accounts": _("bank accounts", "field of a record"),
    "idType": _("ID type", "field of a record"),
    "idNumber": _("ID number", "field of a record"),
    "born": _("born", "field of a record"),
    "address": _("address", "field of a record"),
    "nextOfKin": _("next of kin", "field of a record"),
    "oldNumber": _("old number", "field of a record"),
    "branch": _("branch", "field of a record"),
}
_STATES: Final = {
    "none": _("The directory has no record of this person."),
    "missing": _("This node lacks a part of the record, and is fetching it."),
    "erased": _("The record has been erased."),
}
_REVOKE: Final = "members.revoke_role"
_LAST_NODE: Final = _(
    "This dismisses the last directory node. Staff will see no names until another node begins, and all "
    "records are wiped if none begins within 30 days."
)
_CHANGING: Final = ("directory.set_record", "directory.set_identity", "directory.set_contacts")
_LABEL_COLUMNS: Final = 14


def _find_person(actor: Actor, who: str) -> int | Address:
    text = normalise(who).strip()
    is_number = text.isascii() and text.isdigit()
    return actor.words.member(text) if is_number else session.home.find_address(who) if who else actor.address


def _say_person(person: dict[str, Any]) -> str:
    number = tr("member {n}", n=person["member"]) if person["member"] else person["account"]
    facts = (person["name"], person["phone"], person["bornYear"])
    return format_line("   ".join([number, *map(str, filter(None, facts))]))


def _find_next_step(actor: Actor) -> Message | None:
    """Say what a co-op must do before the board can name directory nodes."""
    if ID not in actor.words.contracts.fetch_versions():
        return _("the members first adopt its contract: coop upgrades propose")
    if actor.client.call("members_role", role=DIRECTORY)["value"] is None:
        return _("the members decide to have one: coop directory adopt")
    return None


@directory_app.default
def status() -> None:
    """Show which nodes hold the member directory, or the next step towards having one; for officers."""
    actor = open_actor()
    found, lines = actor.client.call("directory_getStatus"), []
    for node in found["nodes"]:
        state = (
            tr("connected", "directory node")
            if node["isConnected"]
            else tr("not connected", "directory node")
        )
        if node["missing"]:
            state += tr(", lacks {n:,} items", n=node["missing"])
        lines.append(f"{pad(format_line(node['operator'] or node['account']), _LABEL_COLUMNS)} {state}")
    if lines:
        lines.append(tr("Complete copies: {n}", n=found["copies"]))
    else:
        step = _find_next_step(actor) or _("the board names its nodes: coop directory appoint OPERATOR")
        lines.append(tr("This co-op has no member directory. Next, {step}", step=step))
    session.terminal.show(found, "\n".join(lines))


@directory_app.command
def search(*words: str) -> None:
    """Find people; for staff. Every search is logged.

    Args:
        words: Part of a name, or a whole member number, phone number or ID number.
    """
    account = open_actor().signer
    found = account.search_directory(" ".join(words))
    if not found["items"] and not directory.is_served(account):
        raise directory.refuse_absent()
    lines = list(map(_say_person, found["items"]))
    if found["total"] != len(lines) or not lines:
        lines.append(tr("Matches: {n:,}", n=found["total"]))
    session.terminal.show(found, "\n".join(lines))


@directory_app.command
def show(who: str = "", /) -> None:
    """Show a person's record and its last changes; a member sees only their own.

    Args:
        who: Member number, contact or address. Default: you.
    """
    actor = open_actor()
    record = actor.signer.fetch_record(_find_person(actor, who))
    lines = [tr(_STATES[record["state"]])] if record["state"] in _STATES else []
    lines += _format_fields({**(record["details"] or {}), **(record["contacts"] or {})})
    for pending in record.get("pending", ()):
        heading = tr("Request {n} waits for a second officer, and would change:", n=pending["request"])
        lines += [] if heading in lines else [heading]
        lines += [f"  {line}" for line in _format_pending(pending["changes"])]
    for change in [one for one in record["changes"] if one["field"] in _LABELS]:
        time, author = actor.words.format_time(change["time"]), change["authorName"] or change["author"]
        text = _('{time}  {author} changed {field} from "{old}" to "{new}"')
        lines.append(
            format_line(
                tr(
                    text,
                    time=time,
                    author=author,
                    field=_LABELS[change["field"]],
                    old=change["old"],
                    new=change["new"],
                )
            )
        )
    if record["keepUntil"] is not None:
        lines.append(tr("It can be erased after {time}.", time=actor.words.format_time(record["keepUntil"])))
    session.terminal.show(record, "\n".join(lines))


def describe_record_changes(actor: Actor, program: bytes) -> list[str]:
    """Say which fields of which records the calls of a request would change, or that they leave no node."""
    lines, dismissed = [], set()
    for call in filter(None, map(name_call, list_calls(program))):
        match call.arguments:
            case {"account": bytes(account), "commitment": bytes(commitment)} if call.name in _CHANGING:
                record = directory.call_if_there(actor.signer, "directory_getRecord", account=account) or {}
                pending = {one["commitment"]: one["changes"] for one in record.get("pending", ())}
                lines += _format_pending(pending.get(to_hex(commitment)))
            case {"holder": bytes(holder), "role": role} if (call.name, role) == (_REVOKE, DIRECTORY):
                dismissed.add(session.home.format_address(Address(holder)))
    return [*lines, tr(_LAST_NODE)] if _leaves_no_node(actor, dismissed) else lines


def _format_pending(changes: list[dict[str, str]] | None) -> list[str]:
    if changes is None:
        return [tr("This node cannot show the new details. Approve them only where you can read them.")]
    return list(map(_format_change, changes))


def _format_change(change: dict[str, str]) -> str:
    if change["field"] not in _LABELS:
        return tr("The photo or the signature is replaced. Compare the pictures in the back office.")
    field, old, new = _LABELS[change["field"]], change["old"], change["new"]
    if old == new:
        return format_line(tr('{field}: still "{new}"', field=field, new=new))
    return format_line(tr('{field}: from "{old}" to "{new}"', field=field, old=old, new=new))


def _format_fields(values: dict[str, Any]) -> list[str]:
    texts = {name: ", ".join(value) if isinstance(value, list) else value for name, value in values.items()}
    return [
        pad(tr(label), _LABEL_COLUMNS) + format_line(texts[name])
        for name, label in _LABELS.items()
        if texts.get(name)
    ]


@directory_app.command
def edit(
    who: str,
    /,
    *,
    name: str | None = None,
    phone: Annotated[tuple[str, ...] | None, Parameter(negative=())] = None,
    email: str | None = None,
    bank_account: Annotated[tuple[str, ...] | None, Parameter(negative=())] = None,
    id_type: str | None = None,
    id_number: str | None = None,
    born: str | None = None,
    address: str | None = None,
    next_of_kin: str | None = None,
    old_number: str | None = None,
    branch: str | None = None,
    dry_run: bool = False,
    confirm_contacts: bool = False,
) -> None:
    """Enter a person or change their record, as a registrar. An empty value clears a field.

    Any change of an existing record takes a second officer.

    Args:
        who: Member number, contact or address.
        name: Full name.
        phone: Phone number; repeat for each, the main one first.
        email: Email address.
        bank_account: IBAN or number of an account from which the person pays; repeat for each.
        id_type: Kind of ID document.
        id_number: Number of the ID document.
        born: Date of birth, such as 1984-03-14.
        address: Where the person lives.
        next_of_kin: Whom to contact in an emergency.
        old_number: Member number in the previous system.
        branch: Branch that serves the person.
        confirm_contacts: Have a second officer approve the contact details, so that they identify a payer.
        dry_run: Show what would happen, without signing anything; the node discards the upload after a day.
    """
    actor = open_actor()
    values = (
        name,
        id_type,
        id_number,
        born,
        address,
        next_of_kin,
        old_number,
        branch,
        phone,
        email,
        bank_account,
    )
    given = zip((*directory.DETAILS, *directory.CONTACTS), values, strict=True)
    changes = {field: value for field, value in given if value is not None}
    person = _find_person(actor, who)
    upload = directory.upload_change(actor.signer, person, changes, confirms_contacts=confirm_contacts)
    _save_record(actor, upload, dry_run)


def _save_record(actor: Actor, upload: dict[str, Any], dry_run: bool) -> None:
    for other in upload["sharedPhones"]:
        session.terminal.warn(tr("Somebody else has the same phone number: {who}", who=_say_person(other)))
    lines = [tr("You save this person's record.")]
    if upload["changesIdentity"]:
        lines.append(tr("Their identity must then be verified again: coop kyc verify"))
    if upload["request"]:
        lines.append(tr("The change is filed for a second officer's approval, and the member is told."))
    calls = tuple(directory.read_upload(actor.signer, upload))
    show_receipt(act(actor, calls, dry_run=dry_run, said="\n".join(lines)), actor.words)


@directory_app.command
def erase(who: str, /, *, dry_run: bool = False) -> None:
    """Erase the file of somebody who has left, on every directory node, after the retention period.

    Args:
        who: Member number, contact or address.
        dry_run: Show what would happen, without signing or sending anything.
    """
    sender = TerminalSender(dry_run=dry_run, shows_receipts=True)
    record = sender.account.fetch_record(_find_person(sender.actor, who))
    kyc.erase_file(sender, open_register(), record)


@directory_app.command
def adopt(*, dry_run: bool = False) -> None:
    """Ask the members whether the co-op should keep a member directory on nodes that the board names.

    Args:
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    step = _find_next_step(actor)
    if step is None or ID not in actor.words.contracts.fetch_versions():
        why = (
            _("the co-op cannot have a directory yet.")
            if step
            else _("the members have already decided to have a directory.")
        )
        raise Failure(NOTHING_PROPOSED, why, step or _("see: coop directory"), "cli.nothing")
    office = read_terms(OFFICE, find_template(OFFICE.name, DIRECTORY, True), NO_COOP, is_whole=True)
    session.terminal.note(
        tr(
            "Names, phone numbers and ID documents would be kept on the nodes that the board names. Staff "
            "could search them, and whoever administers such a node could read names beside balances."
        )
    )
    title = tr("Keep members' names and phone numbers on nodes that the board names")
    call = office.make_call()
    assert isinstance(call, tuple), "a call is a tuple"
    put_to_vote(actor, (call,), title, dry_run=dry_run)


def _find_node(actor: Actor, operator: str) -> str:
    """Return the account of a validator's node by its operator's name, or else read an address."""
    for one in actor.client.call("chain_getValidators")["validators"]:
        if one["operator"] == operator:
            return session.home.format_address(address_of_key(PublicKey(from_hex(one["nodeKey"]))))
    return session.home.format_address(session.home.find_address(operator))


@directory_app.command
def appoint(*operators: str, dry_run: bool = False) -> None:
    """Let nodes hold the member directory, by a resolution of the board.

    Args:
        operators: The name of each node's operator, or the address of its node key.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    step = _find_next_step(actor)
    if step is not None or not operators:
        why = _("the co-op cannot have a directory yet.") if step else _("no operator is named.")
        raise Failure(
            NOTHING_SIGNED, why, step or _("for example: coop directory appoint north south"), "cli.nothing"
        )
    nodes = dict.fromkeys(_find_node(actor, one) for one in operators)
    act_and_show([("members.grant_role", [node, DIRECTORY, "0"]) for node in nodes], dry_run=dry_run)


@directory_app.command
def dismiss(operator: str, /, *, last: bool = False, dry_run: bool = False) -> None:
    """Take the member directory away from a node, which hands its copy to the others and then wipes it.

    Args:
        operator: The name of the node's operator, or the address of its node key.
        last: Dismiss it even if no other node holds the directory yet.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    node = _find_node(actor, operator)
    if _leaves_no_node(actor, {node}):
        if not last:
            do = _("appoint another node and wait until it has begun, or add --last")
            raise Failure(NOTHING_SIGNED, _LAST_NODE, do, "cli.usage", Exit.USAGE)
        session.terminal.warn(tr(_LAST_NODE))
    act_and_show([(_REVOKE, [node, DIRECTORY])], dry_run=dry_run)


def _leaves_no_node(actor: Actor, dismissed: set[str]) -> bool:
    status = directory.call_if_there(actor.signer, "directory_getStatus") if dismissed else None
    nodes = {one["account"] for one in status["nodes"]} if status else set()
    return bool(nodes) and nodes <= dismissed


@directory_app.command
def upload(*, erase_local: bool = False) -> None:
    """Copy your register, ID documents and ID hashing secret into the directory, as a registrar.

    It never changes a record that is there, so you can interrupt it and run it again.

    Args:
        erase_local: Also destroy your own copy of each record that an earlier run has uploaded.
    """
    account, terminal = open_actor().signer, session.terminal
    if not directory.is_served(account):
        raise directory.refuse_absent()
    vault = open_register().open_vault()
    terminal.confirm(
        _("Copy the {n:,} records of your register to the directory nodes?", n=len(vault.commitments()))
    )
    done = transfer.transfer_register(Sender(account), vault)
    counts = {"uploaded": done.uploaded, "filed": len(done.filed), "erased": len(done.filed) * erase_local}
    lines = [tr("Records uploaded: {uploaded:,}. Already in the directory: {filed:,}.", **counts)]
    if erase_local:
        transfer.erase_transferred(account, vault, done)
        lines.append(tr("Erased on this machine: {erased:,}.", **counts))
    if done.left:
        members = ", ".join(map(str, sorted(set(done.left))))
        lines.append(
            tr(
                "The records of these members stay on this machine, because their accounts are closed or "
                "their files are full: {members}",
                members=members,
            )
        )
    if done.pepper_waits:
        lines.append(
            tr(
                "The directory has another ID hashing secret. The board is asked to replace it with yours: "
                "coop approvals"
            )
        )
    terminal.show(counts | {"left": done.left, "pepperWaits": done.pepper_waits}, "\n".join(lines))
