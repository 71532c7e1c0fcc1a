"""Put calls to whoever may decide them: the board, through its approvals queue, or the members' vote."""

from collections.abc import Callable
from typing import Final, TypeAlias

from node.backoffice.terms.describe import TITLE_BYTES
from node.backoffice.terms.proposals import find_vote_for
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.client.arguments import pin_program
from node.client.describe.calls import describe_call
from node.client.errors import Refused
from node.client.founders import BOARD_CONTACT, fetch_board
from node.client.instructions import name_call
from node.client.lookups import try_asking
from node.common.i18n.message import _
from protocol.codec import Value
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.multisig import methods as multisig
from protocol.contracts.registry.errors import RegistryError
from protocol.contracts.registry.records import COUNCIL
from protocol.contracts.voting import proposals as voting
from protocol.contracts.voting.hearings import NO_DOCUMENT
from protocol.money import SECONDS_PER_DAY
from protocol.types import Address
from protocol.vm.program import NO_ACTOR, acted_by

Instruction: TypeAlias = tuple[Value, ...]

FOR_MEMBERS: Final = (ControlsError.FOR_MEMBERS, RegistryError.FOR_MEMBERS)
"""The refusals with which the chain reserves a decision for the members."""
SIGNING_SECONDS: Final = 7 * SECONDS_PER_DAY
"""How long the other signers of the founding account have to approve."""


def decide(
    actor: Actor,
    calls: tuple[Instruction, ...],
    title: str,
    *,
    vote: bool,
    dry_run: bool,
    check_for_board: Callable[[], None] = lambda: None,
) -> None:
    """Put calls of the registry to the board if the actor sits on it and it may decide them, else to a vote.

    Args:
        title: of the proposal, if there is one.
        vote: ask the members in any case.
        check_for_board: raises what stands in the way today. A vote ends weeks later, so it is not asked.
    """
    account = None if vote else _find_board_account(actor)
    if account is not None:
        if not _is_taken_over(actor, calls):
            check_for_board()
            try:
                act_as(actor, account, calls, dry_run=dry_run)
                return
            except Refused as refusal:
                if refusal.code not in FOR_MEMBERS:
                    raise
        session.terminal.note(tr("Only the members can decide this, so it is put to a vote."))
    put_to_vote(actor, calls, title, dry_run=dry_run)


def act_as(actor: Actor, account: Address, calls: tuple[Instruction, ...], *, dry_run: bool) -> None:
    """Make calls as an account: the actor's own, or a shared one whose other signers then approve them."""
    words = actor.words
    if account == actor.address:
        show_receipt(act(actor, calls, dry_run=dry_run), words)
        return
    program = pin_program(calls, words.contracts)
    call = multisig.propose.instruction(actor.address, account, program, words.now + SIGNING_SECONDS)
    said = "\n".join([describe_call(one, words, account) for one in calls])
    receipt = act(actor, (call,), dry_run=dry_run, said=said)
    show_receipt(receipt, words)
    events = {one["event"]: one["fields"] for one in receipt["events"] if one["contract"] == "multisig"}
    if not dry_run and "closed" not in events:
        text = _("Approvers run: coop approvals approve {n}")
        session.terminal.note(tr(text, n=f"program-{events['proposed']['pending']}"))


def _find_board_account(actor: Actor) -> Address | None:
    """Return the account as which the actor brings a matter before the board, if they sit on it."""
    board = fetch_board(actor.client)
    if board is not None:
        sits = actor.account in (*board["directors"], *board["founders"], board["founding"])
        return actor.address if sits else None
    # Without internal control, the council is an account, whose roles only its signers can read.
    for account in filter(None, (actor.account, session.home.contacts().get(BOARD_CONTACT))):
        if COUNCIL in try_asking(actor.client, "auth_roles", address=account).get("value", ()):
            return session.home.find_address(account)
    return None


def _list_methods(actor: Actor, calls: tuple[Instruction, ...]) -> dict[tuple[int, int], str]:
    named = filter(None, [name_call(call, actor.words.contracts) for call in calls])
    return {(one.contract.id, one.method.id): one.name for one in named}


def _is_taken_over(actor: Actor, calls: tuple[Instruction, ...]) -> bool:
    taken = actor.client.call("registry_takenOver")["value"]
    return any(method in taken for __, method in _list_methods(actor, calls))


def put_to_vote(actor: Actor, calls: tuple[Instruction, ...], title: str, *, dry_run: bool) -> None:
    """Propose calls to the members, as the first type of proposal that can decide all of them."""
    words = actor.words
    named = filter(None, [name_call(call, words.contracts) for call in calls])
    needed = {one.method.voted_like or (one.contract.id, one.method.id): one.name for one in named}
    kind = int(find_vote_for(words, needed))
    program = pin_program(tuple([acted_by(NO_ACTOR, call) for call in calls]), words.contracts)
    title = title.encode()[:TITLE_BYTES].decode(errors="ignore")
    call = voting.propose.instruction(actor.address, kind, title, NO_DOCUMENT, program)
    show_receipt(act(actor, (call,), dry_run=dry_run), words)
