"""`coop board`: who sits on the board, a change of founding directors, and a director's part in a restart."""

from pathlib import Path
from typing import Annotated, Any

from cyclopts import App, Parameter

from node.cli.card_file import load_card
from node.cli.member.actor import Actor, open_actor
from node.cli.member.decisions import act_as
from node.cli.member.keys import add_contact
from node.cli.member.member_session import session, tr
from node.cli.restart_output import sign_file
from node.client.describe.authority import name_founders
from node.client.describe.officer_names import OfficerNames
from node.client.founders import (
    Signers,
    fetch_board,
    fetch_signers,
    find_founding_account,
    read_founder_names,
)
from node.client.rpc import WRONG_KEY
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_PROPOSED
from protocol.contracts import auth
from protocol.contracts.policies import address_of_key
from protocol.params import POLICY_LEAVES_MAX
from protocol.types import PublicKey

board_app = App(name="board", help="Show the board, change the founding directors, and sign a restart.")


@board_app.default
@board_app.command
def show() -> None:
    """Show who sits on the board, and how many of them decide together."""
    actor = open_actor()
    words, board = actor.words, fetch_board(actor.client)
    names, lines = OfficerNames(words), []
    if board is not None and board["directors"]:
        directors = list(map(session.home.find_address, board["directors"]))
        text = _("Elected directors: {names}. A resolution needs {n} approvals.")
        lines.append(tr(text, names=names.join(directors), n=max(2, len(directors) // 2 + 1)))
    if board is None or not board["isHandedOver"]:
        lines += _describe_founders(actor, board)
    elif not board["directors"]:
        lines.append(tr("No director is in office."))
    if board is None or not board["directors"]:
        lines.append(tr(_elect()))
    session.terminal.show(board, "\n".join(lines))


@board_app.command
def change(
    *,
    add: Annotated[tuple[Path, ...], Parameter(negative=())] = (),
    remove: Annotated[tuple[str, ...], Parameter(negative=())] = (),
    threshold: int | None = None,
    dry_run: bool = False,
) -> None:
    """Propose other founding directors, as one of them. Once a board is elected, only an election changes it.

    Args:
        add: Key card of somebody who joins; may be repeated.
        remove: Director who leaves: a name, an address or a member number; may be repeated.
        threshold: Number of directors needed for a decision. Default: more than half.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    account, old = _fetch_founders(actor)
    cards = [load_card(file, "board") for file in add]
    leaving = [_find_founder(actor, old, text) for text in remove]
    keys = (*[key for key in old.keys if key not in leaving], *[card.key for card in cards])
    new = Signers(len(keys) // 2 + 1 if threshold is None else threshold, keys)
    _check_founders(actor, account, old, new)
    for card in cards:
        add_contact(card.name, address_of_key(card.key))
    address = session.home.find_address(account)
    try:
        act_as(actor, address, (auth.set_policy.instruction(address, new.policy),), dry_run=dry_run)
    except Failure as failure:  # A single founder's key has just lost the right to read its own receipt.
        if slug_of(failure) != WRONG_KEY or not failure.is_applied_unknown:
            raise
        text = _("This key no longer signs for the board. Check the result with your own: coop board")
        session.terminal.show({"ok": True, "proven": False}, tr(text))


@board_app.command(name="sign-restart")
def sign_restart(file: Path, /) -> None:
    """Sign a restart record after a quorum of validators has been permanently lost; no node is needed.

    Args:
        file: Restart record, as written by coopd consensus restart propose; your signature is added to it.
    """
    sign_file(session.terminal, file, session.home.path, session.load_key)


def _elect() -> Message:
    return _("To elect a board, run: coop call-election TITLE board --seats 3")


def _describe_founders(actor: Actor, board: dict[str, Any] | None) -> list[str]:
    account = find_founding_account(actor.client, session.home)
    if signers := account and fetch_signers(actor.client, account):
        names, threshold = name_founders(signers.keys, actor.words), signers.threshold
    elif board is not None:  # Only its signers can read the account.
        founders = board["founders"] or filter(None, [board["sole"]])
        names = OfficerNames(actor.words).join(map(session.home.find_address, founders))
        threshold = board["threshold"]
    else:
        return []
    text = _("Founding directors: {names}. Any {threshold} of them decide together.")
    return [tr(text, names=names, threshold=threshold)]


def _fetch_founders(actor: Actor) -> tuple[str, Signers]:
    """Return the founding account and its signers.

    Raises:
        Failure: it has handed over, or the actor does not sign for it.
    """
    board, account = fetch_board(actor.client), find_founding_account(actor.client, session.home)
    if board is not None and board["isHandedOver"]:
        why = _("the founders have handed over to elected directors.")
        raise Failure(NOTHING_PROPOSED, why, _elect(), "board.elected")
    signers = None if account is None else fetch_signers(actor.client, account)
    own = session.home.keyring.entry(actor.name).public_key
    if signers is None and account == session.home.format_address(address_of_key(own)):
        signers = Signers(1, (own,))
    if account is None or signers is None or own not in signers.keys:
        raise Failure(
            NOTHING_PROPOSED,
            _("the key {name} is not a founding director's.", name=actor.name),
            _("ask a founding director to propose it; a single founder uses: coop --as board"),
            "board.not_founder",
        )
    return account, signers


def _find_founder(actor: Actor, signers: Signers, text: str) -> PublicKey:
    home = session.home
    if (key := read_founder_names(home).get(text)) in signers.keys:
        return key
    if text.isdecimal():
        officers = OfficerNames(actor.words).officers
        account = next((one for one, row in officers.items() if str(row["member"]) == text), None)
    else:
        account = home.find_address(text)
    for key in signers.keys:
        if address_of_key(key) == account:
            return key
    raise _refuse(_("{name} is not a founding director.", name=text[:70]))


def _check_founders(actor: Actor, account: str, old: Signers, new: Signers) -> None:
    count = len(new.keys)
    if twice := tuple({key: None for key in new.keys if new.keys.count(key) > 1}):
        text = _("{names} would sit on the board twice.")
        raise _refuse(text(names=name_founders(twice, actor.words)))
    if (old.threshold, set(old.keys)) == (new.threshold, set(new.keys)):
        raise _refuse(_("it would change nothing."))
    if not 2 <= count <= POLICY_LEAVES_MAX or not count // 2 < new.threshold <= count:
        text = _(
            "a board needs 2 to {most} directors, of whom more than half decide; this would be {threshold} "
            "of {count}."
        )
        raise _refuse(text(most=POLICY_LEAVES_MAX, threshold=new.threshold, count=count))
    if session.home.find_address(account) in map(address_of_key, new.keys):
        raise _refuse(
            _(
                "the single founder's key for the board cannot stay: add --remove board, and --add with your "
                "own key card."
            )
        )


def _refuse(why: Message) -> Failure:
    return Failure(
        NOTHING_PROPOSED, why, _("see: {names} --help", names="coop board change"), "cli.usage", Exit.USAGE
    )
