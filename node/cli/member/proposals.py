"""`coop propose`, `call-election`, `call-priorities`, `petition` and `delegate`."""

from pathlib import Path
from typing import Annotated, Final

from cyclopts import App, Parameter

from node.backoffice.terms.describe import title_of
from node.backoffice.terms.proposals import Asked, Values, find_type, find_vote, make_program, read_shown
from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.actor import Actor, open_actor, open_words
from node.cli.member.member_session import session, tr
from node.cli.member.module_votes import SWITCHES, propose_switch
from node.cli.member.votes import fetch_proposals
from node.client.arguments import NOTHING, explain_kind, find_method
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_PROPOSED
from node.common.journal.memo_text import format_line
from protocol.codec import Value
from protocol.contracts.voting.elections import CountMethod
from protocol.vm.kinds import HASH, Field
from protocol.vm.program import NO_ACTOR, literal

petition_app = App(
    name="petition", help="Collect signatures to put a proposal to the members for discussion and a vote."
)

PROGRAM: Final = Parameter(allow_leading_hyphen=True)


def propose(
    kind: str = "",
    title: str = "",
    program: Annotated[str, PROGRAM] = NOTHING,
    /,
    *,
    file: Path | None = None,
    new: str = "",
    change: str = "",
    text: str = NOTHING,
    hearing: str = NOTHING,
    called_by: str = "",
    dry_run: bool = False,
    values: Values = None,
) -> None:
    """Submit a proposal to the members.

    A product, role, proposal type or limit is proposed by name: from a file, or with --new or --change and
    the values that should differ. The proposal's type and title are then filled in if you omit them.

    To enable, upgrade or disable a module, run: coop propose module on|upgrade|off NAME

    Args:
        kind: Name or number of the proposal type; see coop query voting policies
        title: One-line title.
        program: Calls to run if the proposal passes, such as 'treasury.appropriate 1 500 no'.
        file: File with the named values to decide on, as written by: coop product new loan
        new: Kind of item to create, for example: --new loan --like flat --name "School Fees" --rate "4 %"
        change: Existing item to change, for example: --change "loan Normal Loan" --rate "11 %"
        text: Hash of the full text: @FILE or 0x-hex.
        hearing: Time of the hearing, if the proposal type requires one, such as +60h; it must be within the
            discussion period.
        called_by: For a module: the proposal type that may call it, if not the usual one.
        dry_run: Show what would happen, without signing or sending anything.
        values: Any value, by its key: coop product new loan lists them.
    """
    actor = open_actor()
    if kind == "module" and title in SWITCHES:
        propose_switch(actor, title, program, called_by, dry_run=dry_run)
        return
    asked = Asked(file, new, change, values)
    if asked.is_given:
        decisions = read_shown(actor.words, asked, program.removeprefix(NOTHING), session.terminal.note)
        kind, title = kind or find_vote(actor.words, decisions), title or title_of(decisions, actor.words.tr)
        raw = make_program(actor.words, decisions, NO_ACTOR)
    elif not kind or not title:
        raise Failure(
            NOTHING_PROPOSED,
            _("it has no type, or no title."),
            _("for example: coop propose TYPE TITLE PROGRAM; or by name: coop propose --file FILE"),
            "cli.usage",
            Exit.USAGE,
        )
    else:
        raw = b"" if program == NOTHING else actor.words.parse_program(program, None, NO_ACTOR)
    if hearing == NOTHING:
        put_forward(actor, "propose", kind, title, text, raw, dry_run=dry_run)
    else:
        heard = actor.words.seconds(hearing)
        put_forward(actor, "call_hearing", kind, title, text, raw, heard, dry_run=dry_run)


def call_election(
    title: str,
    role: str,
    /,
    *,
    seats: int = 1,
    term: str = "365d",
    approval: bool = False,
    text: str = NOTHING,
    kind: str = "election",
    dry_run: bool = False,
) -> None:
    """Propose an election in which members fill a role.

    Args:
        title: One-line title.
        role: Role to fill.
        seats: Number of seats to fill.
        term: Length of the term.
        approval: Use approval voting: the candidates on the most ballots win. Default: single transferable
            vote.
        text: Hash of the full text: @FILE or 0x-hex.
        kind: Name or number of a proposal type that may assign roles.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    terms = (
        role,
        seats,
        actor.words.seconds(term),
        CountMethod.APPROVAL if approval else CountMethod.SINGLE_TRANSFERABLE_VOTE,
    )
    put_forward(actor, "call_election", kind, title, text, *terms, dry_run=dry_run)


def call_priorities(
    title: str,
    /,
    *options: str,
    credits_each: Annotated[int, Parameter(name="--credits")] = 100,
    text: str = NOTHING,
    kind: str = "priorities",
    dry_run: bool = False,
) -> None:
    """Ask members to rank options by allocating equal credits to them (participatory budgeting).

    Args:
        title: One-line title.
        options: Options to choose from; at least two.
        credits_each: Number of credits that each member receives.
        text: Hash of the full text: @FILE or 0x-hex.
        kind: Name or number of the proposal type.
        dry_run: Show what would happen, without signing or sending anything.
    """
    put_forward(open_actor(), "call_priorities", kind, title, text, options, credits_each, dry_run=dry_run)


def put_forward(
    actor: Actor, how: str, kind: str, title: str, text: str, *more: Value, dry_run: bool
) -> None:
    """Make a proposal by a method of voting, and show what happened."""
    contract, method = find_method(f"voting.{how}")
    document = actor.words.read(Field("text", HASH), text, {})
    arguments = (actor.address, find_type(actor.words, kind), title, document, *more)
    for field, value in zip(method.arguments, arguments, strict=True):
        if not field.kind.holds(value):
            raise Failure(
                NOTHING_PROPOSED,
                _(
                    "the value given for {name} is not {kind}.",
                    name=field.name,
                    kind=explain_kind(field.kind),
                ),
                _("run the command with --help"),
                "cli.usage",
                Exit.USAGE,
            )
    call = (contract.id, method.id, 0, tuple([literal(value) for value in arguments]))
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


@petition_app.command
def start(
    title: str,
    program: Annotated[str, PROGRAM] = NOTHING,
    /,
    *,
    text: str = NOTHING,
    kind: str = "petition",
    dry_run: bool = False,
) -> None:
    """Start a petition. With enough signatures it becomes a proposal, and discussion opens automatically.

    Args:
        title: One-line title.
        program: Calls to run if the proposal passes, if any.
        text: Hash of the full text: @FILE or 0x-hex.
        kind: Name or number of a proposal type that requires signatures.
        dry_run: Show what would happen, without signing or sending anything.
    """
    propose(kind, title, program, text=text, dry_run=dry_run)


@petition_app.command
def sign(petition: int, /, *, dry_run: bool = False) -> None:
    """Sign a petition, including one of your own.

    Args:
        petition: Number of the petition, which is also its proposal number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("voting.sponsor", [str(petition)])], dry_run=dry_run)


@petition_app.command(name="list")
def list_petitions() -> None:
    """List the petitions that are collecting signatures."""
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    rows = fetch_proposals(client, "draft")
    lines = [
        f"{row['proposal']:>4}  {format_line(row['title'])}"
        + tr(", until {end}", end=words.format_time(row["ends"]))
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or tr("none", "proposals"))


def delegate(kind: str, to: str, /, *, dry_run: bool = False) -> None:
    """Delegate your vote on future proposals of one type to another member; your own vote takes precedence.

    Args:
        kind: Name or number of the proposal type.
        to: Contact or address.
        dry_run: Show what would happen, without signing or sending anything.
    """
    words = open_actor().words
    act_and_show([("voting.delegate", [str(find_type(words, kind)), to])], dry_run=dry_run)


def undelegate(kind: str, /, *, dry_run: bool = False) -> None:
    """End a delegation and vote for yourself again.

    Args:
        kind: Name or number of the proposal type.
        dry_run: Show what would happen, without signing or sending anything.
    """
    words = open_actor().words
    act_and_show([("voting.undelegate", [str(find_type(words, kind))])], dry_run=dry_run)
