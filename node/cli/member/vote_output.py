"""How a proposal stands, in words: what it would do, what was cast, what it still takes, who may vote.

A proposal is what `gov_get` answers. The contract books a sealed ballot as an abstention and a ranking as a
yes; neither is called so here.
"""

from collections.abc import Iterator
from typing import Any, Final

from node.cli.member.formatting import format_choice
from node.cli.member.member_session import tr
from node.client.arguments import CallParser
from node.client.ballots import compute_closing
from node.client.describe.calls import describe_code
from node.client.json_values import from_hex
from node.common.i18n.message import _
from node.common.journal.memo_text import format_line

STATES: Final = {
    "draft": _("draft", "state of a proposal"),
    "open": _("open", "state of a proposal"),
    "counting": _("counting", "state of a proposal"),
    "passed": _("passed, pending", "state of a proposal"),
    "rejected": _("rejected", "state of a proposal"),
    "no_quorum": _("no quorum", "state of a proposal"),
    "vetoed": _("vetoed", "state of a proposal"),
    "executed": _("executed", "state of a proposal"),
    "lapsed": _("lapsed", "state of a proposal"),
    "withdrawn": _("withdrawn", "state of a proposal"),
}
_WHY_NOT: Final = {
    "voting.member": _("is not a member."),
    "voting.active_at_snapshot": _(
        "was not an active member at block {limit}, when it was put to the members."
    ),
    "voting.member_days": _("needs {limit} days of membership, and had {actual}."),
    "voting.shares_at_snapshot": _("held no share of the class when it was put to the vote."),
}


def describe_proposal(proposal: dict[str, Any], words: CallParser) -> list[str]:
    """Say what a proposal would do, how it stands, and what it still takes."""
    head = tr(
        "proposal {number}: {title}: {state}",
        number=proposal["proposal"],
        title=format_line(proposal["title"]),
        state=describe_state(proposal, words.now),
    )
    from node.backoffice.terms.describe import describe_program  # It loads all contracts.

    program = describe_program(from_hex(proposal["program"]), words) if proposal["program"] else []
    return [head, *program, *[f"  {line}" for line in _describe_standing(proposal, words)]]


def describe_state(proposal: dict[str, Any], now: int) -> str:
    """Name the state of a proposal."""
    is_discussed = proposal["state"] == "open" and now < proposal["starts"]
    return tr("open", "vote output") if is_discussed else tr(STATES[proposal["state"]])


def _describe_standing(proposal: dict[str, Any], words: CallParser) -> Iterator[str]:
    number, state, tally = proposal["proposal"], proposal["state"], proposal["tally"]
    yield describe_tally(proposal, tally, words.now, tr(" of {electorate}", **tally))
    yield from describe_times(proposal, words)
    if state == "open":
        if time := words.client.call("voting_hearing", proposal=number)["value"]:
            yield tr("hearing at {time}", time=words.format_time(time))
        if proposal.get("isSecret"):
            yield tr("secret ballot: coop vote secret {n} CHOICE", n=number)
        if proposal["policy"]["sealed"]:
            yield tr("{quorum} must take part", **tally)
        elif proposal["kind"] == "program":
            yield _describe_missing(tally["missingYes"])
    if state == "passed" and proposal["objectionsNeeded"]:
        yield tr("{objections} members object; {objectionsNeeded} are needed to stop it", **proposal)
    if proposal["kind"] == "priorities":
        for row in words.client.call("voting_ranking", proposal=number)["value"]:
            yield f"{row['votes'] // 1_000:>6}.{row['votes'] % 1_000:03}  {format_line(row['name'])}"
    if proposal["code"]:
        yield tr(
            "its program failed {tries} times, most recently: {why}",
            tries=proposal["tries"],
            why=describe_code(proposal["code"]),
        )


def describe_tally(proposal: dict[str, Any], tally: dict[str, Any], now: int, of_all: str = "") -> str:
    """Say what was cast; `of_all` follows the figures."""
    if proposal["kind"] != "program":
        text = _("ranked ballots {yes}{of_all}")
    elif not proposal["policy"]["sealed"]:
        text = _("yes {yes}, no {no}, abstain {abstain}{of_all}")
    elif now < proposal["ends"]:
        text = _("sealed, {abstain} ballots{of_all}, not counted yet")
    else:
        text = _("yes {yes}, no {no}, not revealed or blank {abstain}{of_all}")
    return tr(text, of_all=of_all, **tally)


def describe_times(proposal: dict[str, Any], words: CallParser) -> Iterator[str]:
    """Say until when members can do something about a proposal."""
    times = {key: words.format_time(proposal[key]) for key in ("starts", "ends", "ready")}
    if proposal["state"] == "draft":
        yield tr(
            "{has} of {needs} have signed; the deadline is {ends}",
            has=proposal["signatures"],
            needs=proposal["policy"]["sponsors"],
            **times,
        )
    elif proposal["state"] == "passed":
        yield tr("can be executed from {ready}", **times)
    elif proposal["state"] == "open":
        yield tr("voting from {starts} to {ends}", **times)
        if proposal["policy"]["sealed"]:
            yield tr(
                "ballots are revealed from then until {closes}",
                closes=words.format_time(compute_closing(proposal)),
            )


def _describe_missing(missing: int | None) -> str:
    if missing is None:
        return tr("it can no longer pass")
    if missing == 1:
        return tr("1 more yes vote needed")
    if missing:
        return tr("{n} more yes votes needed", n=missing)
    return tr("enough yes votes so far")


def describe_right(name: str, proposal: int, right: dict[str, Any], ballot: dict[str, Any]) -> str:
    """Say whether a member may vote and has voted, as `gov_getEligibility` and `gov_getVote` answer."""
    known = {"name": name, "proposal": proposal, **right}
    if not right["mayVote"]:
        return tr(
            "{name} may not vote on proposal {proposal}: {why}\n  Rule {rule}",
            why=tr(_WHY_NOT.get(right["rule"], _("a rule forbids it.")), **right),
            **known,
        )
    text = tr("{name} may vote on proposal {proposal}, with weight {weight}", **known)
    weight, choice = ballot["own"] + ballot["carried"], ballot["choice"]
    if ballot["isSealed"]:
        return text + tr("; has cast a sealed ballot, with weight {n}", n=weight)
    if choice:
        return text + tr("; has voted {choice}, with weight {n}", choice=format_choice("", choice), n=weight)
    return text + (tr("; has cast a ranked ballot") if ballot["hasPaper"] else "")
