"""`coop vote secret`, `clerk` and `recount`: the steps of a secret ballot, for voters and for clerks."""

import secrets
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Final

import msgspec

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Account, open_actor
from node.cli.member.formatting import format_choice, name_of
from node.cli.member.member_session import session, tr
from node.cli.member.rankings import read_ranking
from node.cli.member.sealed_ballots import parse_choice
from node.client.json_values import to_hex
from node.client.profile import Connection
from node.client.rows import decode_row
from node.client.rpc import RpcClient
from node.client.verify.statements import check_record_proof
from node.common.failure import Exit, Failure, failure_of_entry, failure_of_rejection
from node.common.files import wipe, write_new
from node.common.i18n.message import _, join_messages
from node.common.parsing import read_json_file
from node.wallet.ballot_tokens import BlindedBallot, ClerkKey
from protocol import codec
from protocol.addresses import parse_address
from protocol.contracts.voting import elections, secret_ballots
from protocol.contracts.voting.counting import go_on
from protocol.contracts.voting.errors import VotingError
from protocol.contracts.voting.records import Vote
from protocol.contracts.voting.secret_records import KEY_BYTES, MARKS_MAX, UNSIGNED, SecretError
from protocol.errors import Code, Rejected
from protocol.params import QUERY_ITEMS_MAX
from protocol.vm.records import to_value
from protocol.vm.view import MemoryState, View

_VOTES: Final = {"yes": Vote.YES, "no": Vote.NO, "abstain": Vote.ABSTAIN}


def vote_secretly(proposal: int, /, *choice: str, dry_run: bool = False) -> None:
    """Cast a secret ballot: run this with your choice to request a token, then with no choice once it is
    signed.

    Args:
        proposal: Its number.
        choice: yes, no or abstain; in an election, the candidates in order of preference.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    moduli = [int(clerk["modulus"], 16) for clerk in _fetch_poll(actor.client, proposal)["clerks"]]
    if not moduli:
        raise _refuse(SecretError.CLERK, "voting.clerks")
    if choice:
        _request_token(actor, proposal, choice, moduli, dry_run=dry_run)
    else:
        _hand_in(actor, proposal, moduli, dry_run=dry_run)


def _request_token(
    actor: Account, proposal: int, choice: tuple[str, ...], moduli: list[int], *, dry_run: bool
) -> None:
    if actor.client.call("voting_election", proposal=proposal)["value"] is None:
        marks: tuple[int, ...] = (_VOTES[parse_choice(" ".join(choice))],)
    else:
        marks = tuple(read_ranking(actor, proposal, choice))
    if len(set(marks)) != len(marks) or len(marks) > MARKS_MAX:  # The chain sees them when it is too late.
        raise _refuse(VotingError.RANKING, "voting.ranking")
    kept = BlindedBallot.draw(proposal, actor.words.member(actor.account), marks, moduli)
    try:
        blinded = kept.blind(actor.genesis.compute_hash(), moduli)
    except ValueError:
        raise _refuse(SecretError.CLERK, "voting.clerk_key") from None
    said = tr(
        "Request a token for a secret ballot on proposal {n}: {choice}. It cannot be changed.\nThe fact that "
        "you take part is public; anyone who sees your token can see your vote.",
        n=proposal,
        choice=" ".join(choice),
    )
    # Each try has a file of its own: one without an answer may yet be the one that counts.
    file = session.home.path / f"token-{actor.account}-{proposal}-{secrets.token_hex(4)}.json"
    call = secret_ballots.ask_token.instruction(actor.address, proposal, blinded)
    receipt = act(
        actor, (call,), dry_run=dry_run, keep=lambda: write_new(file, msgspec.json.encode(kept)), said=said
    )
    show_receipt(receipt, actor.words)
    session.terminal.note(
        tr(
            "You have not voted yet. Once the clerks have signed, run on this machine: coop vote secret {n}",
            n=proposal,
        )
    )


def _hand_in(actor: Account, proposal: int, moduli: list[int], *, dry_run: bool) -> None:
    kept = list(_load_tokens(actor.account, proposal))
    signed = (
        actor.client.call("voting_token", proposal=proposal, member=kept[0].member)["value"] if kept else None
    )
    if signed is None:
        raise _refuse(SecretError.SECRET, "voting.token")
    if len(signed) < len(moduli):
        raise Failure(
            _("Your ballot cannot be submitted yet."),
            _(
                "{n} of {of} clerks have signed; tokens are waiting for {who}.",
                who=join_messages(_list_awaited(actor.client, proposal)),
                n=len(signed),
                of=len(moduli),
            ),
            _("run the command again later; coop due shows when"),
            "vote.unsigned",
        )
    numbers, genesis_hash = [bytes.fromhex(one[2:]) for one in signed], actor.genesis.compute_hash()
    ballot = next(filter(None, (one.unblind(genesis_hash, moduli, numbers) for one in kept)), None)
    if ballot is None:
        raise _refuse(SecretError.TOKEN, "voting.signature")
    client = _open_stranger()
    if dry_run:
        said = tr("{url} would receive your ballot.", url=client.url)
    else:
        client.call("gov_castSecret", ballot=to_hex(codec.encode((proposal, to_value(ballot)))))
        said = tr(
            "{url} has your ballot, and will cast it together with others. To check that it is counted: coop "
            "vote recount {n}",
            url=client.url,
            n=proposal,
        )
    session.terminal.show({"node": client.url, "isHandedIn": not dry_run}, said)


def _list_awaited(client: RpcClient, proposal: int) -> Iterator[str]:
    """Name the clerks for whom tokens wait: one who stays silent stops the vote, but not unseen."""
    for place, clerk in enumerate(_fetch_poll(client, proposal)["clerks"]):
        if client.call("voting_unsigned", proposal=proposal, clerk=place)["value"]:
            yield name_of(parse_address(clerk["account"])[1])


def _open_stranger() -> RpcClient:
    """Connect without sign-in or token; if it can, to a node that was not asked for the signatures."""
    connection = Connection(session.rpc) if session.rpc else session.home.connection()
    asked = session.client().url
    others = [url for url in (connection.url, *connection.others) if url != asked]
    if not others:
        warning = tr(
            "Warning: this node could log who connects. If you are connected to several nodes, the ballot "
            "goes to another one."
        )
        session.terminal.note(warning)
    return RpcClient(secrets.choice(others or [asked]), language=session.terminal.language)


def _load_tokens(account: str, proposal: int) -> Iterator[BlindedBallot]:
    for file in sorted(session.home.path.glob(f"token-{account}-{proposal}-*.json")):
        yield read_json_file(file, BlindedBallot)


def serve_as_clerk(proposal: int, /, *, dry_run: bool = False) -> None:
    """Serve as clerk of a secret vote: first publish a key, then sign pending tokens, and finally erase the
    key.

    Args:
        proposal: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    clerks = _fetch_poll(actor.client, proposal)["clerks"]
    file = session.home.path / f"clerk-{actor.account}-{proposal}.json"
    place = next((place for place, one in enumerate(clerks) if one["account"] == actor.account), None)
    if actor.client.call("gov_get", proposal=proposal)["state"] not in ("draft", "open"):
        if file.exists() and not dry_run:
            wipe(file)
        said = tr("The vote is over, and its key is no longer needed.")
        session.terminal.show({"signed": 0}, said)
    elif place is None:
        key = read_json_file(file, ClerkKey) if file.exists() else ClerkKey.draw()
        call = secret_ballots.be_clerk.instruction(actor.address, proposal, _write_modulus(key, file))
        said = tr(
            "Act as a clerk for proposal {n}. No ballot counts until you have signed its token on this "
            "machine.",
            n=proposal,
        )

        def keep() -> None:
            if not file.exists():
                write_new(file, msgspec.json.encode(key))

        show_receipt(act(actor, (call,), dry_run=dry_run, keep=keep, said=said), actor.words)
    else:
        key = read_json_file(file, ClerkKey)
        if key.modulus != int(clerks[place]["modulus"], 16):
            raise _refuse(SecretError.CLERK, "voting.clerk_key")
        _sign_tokens(actor, proposal, place, key, dry_run=dry_run)


def _write_modulus(key: ClerkKey, file: Path) -> bytes:
    if key.modulus.bit_length() != 8 * KEY_BYTES:
        raise _refuse(SecretError.CLERK, file.name)
    return key.modulus.to_bytes(KEY_BYTES)


def _sign_tokens(actor: Account, proposal: int, place: int, key: ClerkKey, *, dry_run: bool) -> None:
    """Sign all that waits. A signature leaves this machine with its trial, so a request is proven first."""
    count = 0
    while waiting := actor.client.call("voting_unsigned", proposal=proposal, clerk=place)["value"]:
        count += len(waiting)
        if dry_run:
            break
        signed = [
            secret_ballots.TokenNumber(one["member"], key.sign(_prove_request(actor, proposal, place, one)))
            for one in waiting
        ]
        call = secret_ballots.sign_tokens.instruction(actor.address, proposal, tuple(signed))
        act(actor, (call,), said=tr("Sign {n} tokens.", n=len(signed)))
    text = _("Tokens awaiting signature: {n}") if dry_run else _("Tokens signed: {n}")
    session.terminal.show({"signed": 0 if dry_run else count}, tr(text, n=count))


def _prove_request(actor: Account, proposal: int, place: int, waiting: dict[str, Any]) -> bytes:
    """Return a blinded token as the chain proves it: a node that made one up would get a ballot for it."""
    key = UNSIGNED.key(proposal, place, waiting["member"])
    proof = actor.client.call("gov_proveToken", proposal=proposal, clerk=place, member=waiting["member"])
    try:
        value = check_record_proof(proof, key, session.home.epochs())[1]
        if value is None:
            raise Rejected(Code.BAD_PROOF, _("no such token was requested"))
    except Rejected as rejected:
        raise failure_of_rejection(rejected, session.terminal.language) from None
    return decode_row(UNSIGNED, value).number


def count_secret(proposal: int, /) -> None:
    """Recount the ballots of a secret vote on this machine, and check that yours is among them.

    Args:
        proposal: Its number.
    """
    actor = open_actor()
    client, at = actor.client, actor.client.call("voting_poll", proposal=proposal)["height"]
    poll = _fetch_poll(client, proposal, at=at)
    ballots = dict(_list_ballots(client, proposal, at, poll["ballots"]))
    tally = client.call("voting_tally", proposal=proposal, at=at)["value"]
    election = client.call("voting_election", proposal=proposal, at=at)["value"]
    head = tr(
        "{askers:,} requested a token, {n:,} ballots have been cast", n=len(ballots), askers=poll["askers"]
    )
    result: dict[str, Any]
    if election is None:
        sums = Counter(ballots.values())
        result = {name: sums[number,] for name, number in _VOTES.items()}
        is_same = all(int(tally[name]) == count for name, count in result.items())
        line = tr(", ", "between clauses").join(
            f"{format_choice('vote', name)} {count:,}" for name, count in result.items()
        )
    else:
        standing = client.call("voting_candidates", proposal=proposal, at=at)["value"]
        elected = _elect(proposal, election, standing, list(ballots.values()))
        is_same = not election["termEnd"] or sorted(elected) == sorted(election["elected"])
        result = {"elected": [standing[candidate]["member"] for candidate in elected]}
        line = tr("these ballots elect members {who}", who=", ".join(map(str, result["elected"])) or "-")
    is_sound = is_same and len(ballots) == poll["ballots"] <= poll["askers"]
    own = [one for one in _load_tokens(actor.account, proposal) if ballots.get(one.token) == one.marks]
    lines = [
        head,
        line,
        tr("Your ballot is among them.") if own else tr("No ballot of yours is among them."),
        tr("This agrees with the ledger.")
        if is_sound
        else tr("This does not agree with the ledger, or ballots were added."),
    ]
    shown = {
        "askers": poll["askers"],
        "ballots": len(ballots),
        **result,
        "hasOwn": bool(own),
        "isSound": is_sound,
    }
    session.terminal.show(shown, "\n".join(lines))
    if not is_sound:
        raise SystemExit(Exit.REFUSED)


def _list_ballots(
    client: RpcClient, proposal: int, at: int, most: int
) -> Iterator[tuple[bytes, tuple[int, ...]]]:
    """List all ballots: asking for one token would tell the node whose it is."""
    after = None
    for __ in range(most // QUERY_ITEMS_MAX + 1):
        page = client.call("voting_secretBallots", proposal=proposal, after=after, at=at)["value"]
        yield from ((bytes.fromhex(one["token"][2:]), tuple(one["marks"])) for one in page)
        after = page[-1]["token"] if page else after


def _elect(
    proposal: int, told: dict[str, Any], standing: list[Any], papers: list[tuple[int, ...]]
) -> tuple[int, ...]:
    """Count papers as the contract does, in a state that has nothing else."""
    view = View(MemoryState())
    terms = elections.ElectionTerms(told["role"], told["seats"], int(told["term"]), told["method"])
    election = elections.Election(terms, len(standing))
    elections.ELECTIONS.put(view, elections.ELECTIONS.key(proposal), election)
    for one in standing:
        candidate = elections.Candidate(one["member"], one["hasLeft"])
        elections.CANDIDATES.put(view, elections.CANDIDATES.key(proposal, one["candidate"]), candidate)
    for marks, count in Counter(papers).items():
        elections.add_papers(view, proposal, elections.read_paper(election, marks), count)
    while (elected := go_on(view, proposal)) is None:
        pass
    return elected


def _fetch_poll(client: RpcClient, proposal: int, **at: int) -> dict[str, Any]:
    poll: dict[str, Any] | None = client.call("voting_poll", proposal=proposal, **at)["value"]
    if poll is None:
        raise _refuse(SecretError.NOT_SECRET, "voting.secret")
    return poll


def _refuse(error: int, rule: str) -> Failure:
    from node.common.error_catalog import by_code  # It loads all contracts, for their errors.

    return failure_of_entry(by_code(error), session.terminal.language, {"rule": rule})
