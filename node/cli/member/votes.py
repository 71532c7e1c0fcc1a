"""Commands for proposals, votes, petitions, delegation and documents."""

import json
import secrets
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Annotated, Any, Final

from cyclopts import App, Parameter

from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.arguments import NOTHING, Words, explain_kind, find_method
from node.cli.member.decision_words import title_of
from node.cli.member.decisions import Asked, Values, find_type, find_vote, make_program, read_shown
from node.cli.member.lookups import check_list_length
from node.cli.member.member_session import say, session
from node.cli.member.module_votes import SWITCHES, propose_switch
from node.cli.member.rankings import read_ranking
from node.cli.member.sealed import open_ballot, read_choice, seal
from node.cli.member.secret_voting import count_secret, serve_as_clerk, vote_secretly
from node.cli.member.statement_proof import check_record_proof
from node.cli.member.submit import Actor, ask, open_actor, open_words
from node.cli.member.vote_words import STATES, describe_proposal, say_right, say_state, say_tally, say_times
from node.cli.rows import decode_row
from node.cli.rpc_client import RpcClient
from node.cli.terminal import Exit, Failure, failure_of_rejection
from node.exports.memo_text import show_line
from node.files import write_whole
from node.messages.message import Bilingual, join_messages
from node.messages.stock_phrases import NONE, NOTHING_PROPOSED
from node.rpc.values import camel
from node.typed_input import digest_file, find_name, read_number
from protocol.codec import Value
from protocol.contracts.voting.elections import CountMethod
from protocol.contracts.voting.records import TALLIES, CastWeights
from protocol.errors import Code, Rejected
from protocol.vm.kinds import HASH, Field
from protocol.vm.program import NO_ACTOR, literal

docs_app = App(
    name="docs", help="Documents on record: their digests stand on the chain, their content stays with you."
)

vote_app = App(name="vote", help="Vote, openly or sealed; elect; rank; object; see how a vote stands.")

petition_app = App(name="petition", help="Gather signatures for what members shall discuss and vote on.")

vote_app.command(seal)
vote_app.command(open_ballot, name="open")
vote_app.command(vote_secretly, name="secret")
vote_app.command(serve_as_clerk, name="clerk")
vote_app.command(count_secret, name="count")

UNDECIDED: Final = ("draft", "open", "counting", "passed")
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
    """Propose something to the members.

    A product, an office, a type of votes or a limit is proposed by name: from a file, or with --new or
    --change and the values that shall differ. Type and title are then found where they are left out.

    A module is switched by: coop propose module on|upgrade|off NAME

    Args:
        kind: Type of proposal, by name or number: coop query voting policies
        title: One line.
        program: What shall be done when it passes, as in 'treasury.appropriate 1 500 no'.
        file: What shall be decided by name, written by: coop product new loan
        new: Something new, as in: --new loan --like flat --name "School Fees" --rate "4 %"
        change: What there is, as in: --change "loan Normal Loan" --rate "11 %"
        text: Digest of the full text: @FILE, or 0x-hex.
        hearing: When the one concerned is heard, where the type asks for it, such as +60h: in its discussion.
        called_by: Of a module: the type of proposals that may call it, where not the usual one.
        dry_run: Sign and send nothing; show what would happen.
        values: Any value, by its key: coop product new loan lists them.
    """
    actor = open_actor()
    if kind == "module" and title in SWITCHES:
        propose_switch(actor, title, program, called_by, dry_run=dry_run)
        return
    asked = Asked(file, new, change, values)
    if asked.is_given:
        decisions = read_shown(actor.words, asked, program.removeprefix(NOTHING))
        kind, title = kind or find_vote(actor.words, decisions), title or title_of(decisions)
        raw = make_program(decisions, NO_ACTOR)
    elif not kind or not title:
        raise Failure(
            NOTHING_PROPOSED,
            Bilingual("it has no type, or no title.", "缺少类型或标题。"),
            Bilingual(
                "as in: coop propose TYPE TITLE PROGRAM; or by name: coop propose --file FILE",
                "例如：coop propose TYPE TITLE PROGRAM；或按名称：coop propose --file FILE",
            ),
            "cli.usage",
            Exit.USAGE,
        )
    else:
        raw = b"" if program == NOTHING else actor.words.read_program(program, None, NO_ACTOR)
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
    """Propose that members elect who holds an office.

    Args:
        title: One line.
        role: The office.
        seats: How many are elected.
        term: For how long.
        approval: Whoever most papers name is elected; without it, by a single transferable vote.
        text: Digest of the full text: @FILE, or 0x-hex.
        kind: Type of proposal, by name or number, that may give offices.
        dry_run: Sign and send nothing; show what would happen.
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
    """Ask members to rank options by spreading equal credits over them: a participatory budget.

    Args:
        title: One line.
        options: What there is to choose from, two at least.
        credits_each: Credits of each member.
        text: Digest of the full text: @FILE, or 0x-hex.
        kind: Type of proposal, by name or number.
        dry_run: Sign and send nothing; show what would happen.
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
                Bilingual(
                    "what stands for {name} is not {kind}.",
                    "{name} 一项应为：{kind}。",
                    name=field.name,
                    kind=explain_kind(field.kind),
                ),
                Bilingual("see the command with --help", "请以 --help 查看这个命令"),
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
    """Start a petition. With enough signatures it is a proposal, and its discussion starts by itself.

    Args:
        title: One line.
        program: What shall be done when it passes, if anything.
        text: Digest of the full text: @FILE, or 0x-hex.
        kind: Type of proposal, by name or number, of those that ask for signatures.
        dry_run: Sign and send nothing; show what would happen.
    """
    propose(kind, title, program, text=text, dry_run=dry_run)


@petition_app.command
def sign(petition: int, /, *, dry_run: bool = False) -> None:
    """Sign a petition, yours too.

    Args:
        petition: Number of the proposal that it shall be.
        dry_run: Sign and send nothing; show what would happen.
    """
    act_and_show([("voting.sponsor", [str(petition)])], dry_run=dry_run)


@petition_app.command(name="list")
def list_petitions() -> None:
    """List petitions that wait for signatures."""
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    rows = _ask_proposals(client, "draft")
    lines = [
        f"{row['proposal']:>4}  {show_line(row['title'])}"
        + say(", until {end}", "，{end} 截止", end=words.show_time(row["ends"]))
        for row in rows
    ]
    session.terminal.show(rows, "\n".join(lines) or say("none", "没有等待联名的提议"))


def delegate(kind: str, to: str, /, *, dry_run: bool = False) -> None:
    """Let another member vote for you on proposals to come of a type; your own vote overrides.

    Args:
        kind: Type of proposal, by name or number.
        to: Contact or address.
        dry_run: Sign and send nothing; show what would happen.
    """
    words = open_actor().words
    act_and_show([("voting.delegate", [str(find_type(words, kind)), to])], dry_run=dry_run)


def undelegate(kind: str, /, *, dry_run: bool = False) -> None:
    """Vote for yourself again.

    Args:
        kind: Type of proposal, by name or number.
        dry_run: Sign and send nothing; show what would happen.
    """
    words = open_actor().words
    act_and_show([("voting.undelegate", [str(find_type(words, kind))])], dry_run=dry_run)


@vote_app.command(name="list")
def list_proposals(*, every: Annotated[bool, Parameter(name="--all")] = False) -> None:
    """List the proposals that are not over, and until when members can act on them.

    Args:
        every: Those that are over, too.
    """
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    rows = [row for state in (STATES if every else UNDECIDED) for row in _ask_proposals(client, state)]
    rows.sort(key=lambda row: row["proposal"])

    def write() -> Iterator[str]:
        for row in rows:
            yield f"{row['proposal']:>4}  {show_line(row['title'])}   {say_state(row, words.now)}"
            if row["state"] in UNDECIDED:
                times = say_times(client.call("gov_get", proposal=row["proposal"]), words)
                yield from (f"      {line}" for line in times)

    session.terminal.show(
        rows, lambda: "\n".join(write()) or say("nothing is put to the vote", "目前没有表决")
    )


def _ask_proposals(client: RpcClient, state: str) -> list[dict[str, Any]]:
    page = client.call("gov_list", state=state)
    rows: list[dict[str, Any]] = page["items"]
    while page["next"] is not None and page["items"]:
        page = client.call("gov_list", state=state, after=page["next"], at=page["height"])
        rows += page["items"]
        check_list_length("voting_byState", rows)
    return rows


@vote_app.default
def cast(proposal: int, choice: str, /, *, dry_run: bool = False) -> None:
    """Vote.

    Args:
        proposal: Its number.
        choice: yes, no or abstain.
        dry_run: Sign and send nothing; show what would happen.
    """
    act_and_show([("voting.vote", [str(proposal), read_choice(choice)])], dry_run=dry_run)


@vote_app.command
def show(proposal: int, /, *, prove: bool = False) -> None:
    """Show a proposal: what it would do, how it stands, how many yes are missing.

    Args:
        proposal: Its number.
        prove: Check on this machine, by a proof from genesis on, what was cast.
    """
    client = session.client()
    words = open_words(client, session.home.chain().genesis)
    row = ask(client, "voting_proposal", proposal=proposal)
    counts = ask(client, "voting_tally", proposal=proposal)
    found = client.call("gov_get", proposal=proposal)
    lines = describe_proposal(found, words)
    if prove:
        lines.append(_prove_tally(found, words))
    session.terminal.show({"proposal": row, "tally": counts}, "\n".join(lines))


def _prove_tally(found: dict[str, Any], words: Words) -> str:
    """Ask for what was cast with its proof, check that, and say what it proves."""
    proposal = found["proposal"]
    answer = words.client.call("gov_getTally", proposal=proposal, prove=True)
    try:
        header, value, signers = check_record_proof(
            answer["proof"], TALLIES.key(proposal), session.home.epochs()
        )
    except Rejected as rejected:
        raise failure_of_rejection(rejected, session.terminal.language) from None
    told = CastWeights(**{field.name: answer[camel(field.name)] for field in TALLIES.fields})
    if told != (CastWeights() if value is None else decode_row(TALLIES, value)):
        wrong = Rejected(
            Code.BAD_PROOF, Bilingual("the figures are not those of the record", "数字与账本的记录不符")
        )
        raise failure_of_rejection(wrong, session.terminal.language)
    return say(
        "  proven for block {height:,}: {tally}; signed by {signers}",
        "  已核对第 {height:,} 页账：{tally}；由 {signers} 签名确认",
        height=header.height,
        tally=say_tally(found, answer, header.time_ms // 1_000),
        signers=say(", ", "、").join(signers),
    )


@vote_app.command
def stand(election: int, /, *, dry_run: bool = False) -> None:
    """Stand for election, before the vote starts.

    Args:
        election: Number of the proposal.
        dry_run: Sign and send nothing; show what would happen.
    """
    act_and_show([("voting.stand", [str(election)])], dry_run=dry_run)


@vote_app.command
def stand_down(election: int, /, *, dry_run: bool = False) -> None:
    """Stand for election no more; papers that name you pass on to whom they name next.

    Args:
        election: Number of the proposal.
        dry_run: Sign and send nothing; show what would happen.
    """
    act_and_show([("voting.stand_down", [str(election)])], dry_run=dry_run)


@vote_app.command
def rank(election: int, /, *candidates: str, dry_run: bool = False) -> None:
    """Cast a paper in an election.

    Args:
        election: Number of the proposal.
        candidates: Members who stand, the best first; under approval in any order.
        dry_run: Sign and send nothing; show what would happen.
    """
    paper = read_ranking(open_actor(), election, candidates)
    said = _say_paper(election, candidates)
    act_and_show([("voting.rank", [str(election), str(paper)])], dry_run=dry_run, said=said)


def _say_paper(proposal: int, chosen: Iterable[str]) -> str:
    """Say by name what the call says by number."""
    names = say(", ", "、").join(map(show_line, chosen))
    return say(
        "Your paper on proposal {n}: {names}", "将在 {n} 号提案中依次选：{names}。", n=proposal, names=names
    )


@vote_app.command
def spread(proposal: int, /, *credits_of: str, dry_run: bool = False) -> None:
    """Spread your credits over the options of a proposal that ranks them; n votes for one cost n * n.

    Args:
        proposal: Its number.
        credits_of: OPTION=CREDITS, each option once.
        dry_run: Sign and send nothing; show what would happen.
    """
    rows = session.client().call("voting_ranking", proposal=proposal)["value"]
    options = {row["name"]: row["option"] for row in rows}
    parts = [part.replace("＝", "=").rpartition("=") for part in credits_of]
    wanted = [(find_name(name, options) or "", amount) for name, _, amount in parts]
    if not wanted or any(name not in options for name, _ in wanted):
        raise Failure(
            Bilingual("This spreads no credits.", "这没有分配任何点数。"),
            Bilingual("options are {names}.", "选项有：{names}。", names=join_messages(options) or NONE),
            Bilingual("say OPTION=CREDITS for each that you want", "请为每个想选的选项写 选项=点数"),
            "cli.usage",
            Exit.USAGE,
        )
    spread_over = [{"option": options[name], "credits": read_number(amount)} for name, amount in wanted]
    said = _say_paper(proposal, [say("{name} {n}", "“{name}”{n} 点", name=name, n=n) for name, n in wanted])
    act_and_show([("voting.spread", [str(proposal), json.dumps(spread_over)])], dry_run=dry_run, said=said)


@vote_app.command(name="object")
def object_to(proposal: int, /, *, dry_run: bool = False) -> None:
    """Object to what has passed before it runs, where its type lets members or your office stop it.

    Args:
        proposal: Its number.
        dry_run: Sign and send nothing; show what would happen.
    """
    act_and_show([("voting.veto", [str(proposal)])], dry_run=dry_run)


@vote_app.command
def leave(proposal: int, /, *, dry_run: bool = False) -> None:
    """Leave the co-op over what has passed against your vote, with all free shares, where its type allows it.

    Args:
        proposal: Its number.
        dry_run: Sign and send nothing; show what would happen.
    """
    act_and_show([("voting.leave", [str(proposal)])], dry_run=dry_run)


@vote_app.command
def may(proposal: int, who: str = NOTHING, /) -> None:
    """Say whether a member may vote on a proposal, with what weight, and how he did; or why not.

    Args:
        proposal: Its number.
        who: Contact or address; you, when nobody is named.
    """
    client = session.client()
    name, account = session.me() if who == NOTHING else (who, session.home.find_address(who))
    address = session.home.write_address(account)
    right = client.call("gov_getEligibility", proposal=proposal, address=address)
    ballot = client.call("gov_getVote", proposal=proposal, address=address)
    session.terminal.show({"right": right, "ballot": ballot}, say_right(name, proposal, right, ballot))


@docs_app.command
def register(
    file: Path, kind: str, /, *, keep_until: str = "0", plain: bool = False, dry_run: bool = False
) -> None:
    """Put a document on record: a digest of a salt and its content. The salt is saved beside your keys.

    Args:
        file: The document.
        kind: Such as bylaws, contract, statement.
        keep_until: Date until which it may not be erased.
        plain: Without salt, so that whoever has the file can find it.
        dry_run: Sign and send nothing; show what would happen.
    """
    salt = b"" if plain else secrets.token_bytes(32)
    commitment = digest_file(file, salt)
    saved = session.home.path / f"salt-{commitment.hex()[:16]}"
    keep = None if plain else (lambda: write_whole(saved, salt.hex().encode()))
    act_and_show([("docs.register", ["0x" + commitment.hex(), kind, keep_until])], keep=keep, dry_run=dry_run)
