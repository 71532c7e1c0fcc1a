"""How a proposal stands, in words: what it would do, what was cast, what it still takes, who may vote.

A proposal is what `gov_get` answers. The contract books a sealed ballot as an abstention and a ranking as a
yes; neither is called so here.
"""

from collections.abc import Iterator
from typing import Any, Final

from node.cli.member.member_session import tr
from node.client.arguments import CallParser
from node.client.describe.calls import describe_code
from node.client.json_values import from_hex
from node.common.journal.memo_text import format_line

STATES: Final = {
    "draft": ("draft", "征集联名中"),
    "open": ("open", "表决中"),
    "counting": ("counting", "计票中"),
    "passed": ("passed, pending", "已通过待执行"),
    "rejected": ("rejected", "未通过"),
    "no_quorum": ("no quorum", "投票人数不足"),
    "vetoed": ("vetoed", "被叫停"),
    "executed": ("executed", "已执行"),
    "lapsed": ("lapsed", "过期未执行"),
    "withdrawn": ("withdrawn", "已撤回"),
}
CHOICES: Final = {"yes": "赞成", "no": "反对", "abstain": "弃权"}
_WHY_NOT: Final = {
    "voting.member": ("is not a member.", "还不是社员"),
    "voting.active_at_snapshot": (
        "was not an active member at block {limit}, when it was put to the members.",
        "提出这项提案时还不是正式社员",
    ),
    "voting.member_days": (
        "needs {limit} days of membership, and had {actual}.",
        "须入社满 {limit} 天，当时是 {actual} 天",
    ),
    "voting.shares_at_snapshot": (
        "held no share of the class when it was put to the vote.",
        "提出这项提案时没有这类股金",
    ),
}


def compute_closing(proposal: dict[str, Any]) -> int:
    """Return until when the sealed ballots of a proposal can be opened, Unix seconds."""
    return int(proposal["ends"] + proposal["policy"]["quiet"])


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
    return tr("open", "vote output") if is_discussed else tr(*STATES[proposal["state"]])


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
        texts = "ranked ballots {yes}{of_all}", "已投 {yes} 票{of_all}"
    elif not proposal["policy"]["sealed"]:
        texts = (
            "yes {yes}, no {no}, abstain {abstain}{of_all}",
            "赞成 {yes} 票，反对 {no} 票，弃权 {abstain} 票{of_all}",
        )
    elif now < proposal["ends"]:
        texts = (
            "sealed, {abstain} ballots{of_all}, not counted yet",
            "已密封 {abstain} 票{of_all}，还没有计票",
        )
    else:
        texts = (
            "yes {yes}, no {no}, not revealed or blank {abstain}{of_all}",
            "赞成 {yes} 票，反对 {no} 票，没拆封或弃权 {abstain} 票{of_all}",
        )
    return tr(*texts, of_all=of_all, **tally)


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
    if missing:
        return tr("{n} more yes votes needed", n=missing)
    return tr("enough yes votes so far")


def describe_right(name: str, proposal: int, right: dict[str, Any], ballot: dict[str, Any]) -> str:
    """Say whether a member may vote and has voted, as `gov_getEligibility` and `gov_getVote` answer."""
    known = {"name": name, "proposal": proposal, **right}
    if not right["mayVote"]:
        return tr(
            "{name} may not vote on proposal {proposal}: {why}\n  Rule {rule}",
            why=tr(*_WHY_NOT.get(right["rule"], ("a rule forbids it.", "不符合本社规则")), **right),
            **known,
        )
    text = tr("{name} may vote on proposal {proposal}, with weight {weight}", **known)
    weight, choice = ballot["own"] + ballot["carried"], ballot["choice"]
    if ballot["isSealed"]:
        return text + tr("; has cast a sealed ballot, with weight {n}", n=weight)
    if choice:
        return text + tr("; has voted {en}, with weight {n}", en=choice, zh=CHOICES[choice], n=weight)
    return text + (tr("; has cast a ranked ballot") if ballot["hasPaper"] else "")
