"""Say what a plan of the surplus gives a member: ahead of the vote, and as a slip once it is paid."""

from functools import partial
from typing import Any

from node.backoffice.surplus.describe import Money, describe_steps, format_row
from node.backoffice.surplus.verify import Checked
from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.client.describe.calls import describe_code
from node.client.json_values import kind_value
from node.common.amounts import format_amount
from node.common.i18n.columns import line_up
from node.common.i18n.message import join_messages
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from protocol.contracts.surplus.allocation import compute_amount
from protocol.contracts.surplus.records import Plan, PlanState, Row, Steps, Where
from protocol.vm.records import from_value, replace, shape_of


def describe_part(actor: Actor, part: dict[str, Any], checked: Checked) -> str:
    """Return all lines of `coop surplus`."""
    plan, sums, asset = checked.plan, checked.summary.sums, actor.words.asset(checked.plan.terms.asset)
    money, lines = partial(format_amount, decimals=asset.decimals), plan.terms.lines
    days = plan.last_day - plan.first_day + 1
    rows = [
        replace(row, kept=0, paid=row.paid + row.kept) if part["keptAsMoney"] else row for row in checked.rows
    ]
    cells = [
        format_row(lines[row.line - 1], row, sums[row.line - 1].points, days, money, actor.words.tr)
        for row in rows
    ]
    steps = from_value(
        Steps, kind_value(shape_of(Steps).kind, part["steps"], session.home.chain().hrp, "steps")
    )
    amounts = [(line.name, compute_amount(line, of_line)) for line, of_line in zip(lines, sums, strict=True)]
    told = (
        _describe_state(actor, part, checked),
        not part["refusal"] and _describe_outcome(part, plan, rows, partial(money, currency=asset.symbol)),
        *[f"  {line}" for line in line_up(cells, right=(2, 4)).splitlines()],
        session.terminal.translate(describe_steps(steps, amounts, money)),
        *_describe_checks(part, checked),
        int(part["waits"])
        and tr(
            "{amount} is waiting for you to collect: coop surplus claim", amount=money(int(part["waits"]))
        ),
    )
    return "\n".join(line for line in told if line)


def _describe_state(actor: Actor, part: dict[str, Any], checked: Checked) -> str:
    plan, proposal = checked.plan, part["proposal"]
    if plan.state >= PlanState.DECLARED:
        return tr(
            "Surplus of {first} to {last}, declared on {day}, for member {members}",
            first=format_day(plan.first_day),
            last=format_day(plan.last_day),
            day=format_day(plan.declared_day),
            members=", ".join(map(str, part["members"])) or "-",
        )
    heading = tr("Surplus of {year}, distribution plan {plan}: ", year=plan.terms.year, plan=part["plan"])
    if part["refusal"]:
        return heading + tr(
            "as the books stand, it cannot be paid. {why}", why=describe_code(part["refusal"])
        )
    if proposal is None:
        return heading + tr("no vote on it is under way.")
    vote = actor.client.call("gov_get", proposal=proposal)
    if vote["state"] == "passed":
        return heading + tr(
            "passed; it will be paid from {time}.", time=actor.words.format_time(vote["ready"])
        )
    return heading + tr(
        "vote until {time}: coop vote {n} yes|no", time=actor.words.format_time(vote["ends"]), n=proposal
    )


def _describe_outcome(part: dict[str, Any], plan: Plan, rows: list[Row], money: Money) -> str:
    days = [row["paidDay"] for row in part["rows"]]
    if not rows:
        return tr("Nothing is allocated to you.")
    gross, tax, kept, paid = (
        money(sum(getattr(row, name) for row in rows)) for name in ("gross", "tax", "kept", "paid")
    )
    has_kept = any(row.kept for row in rows)
    if None not in days:
        slip = tr("Paid on {day}: {gross}, less {tax} tax", day=format_day(max(days)), gross=gross, tax=tax)
        of_it = tr(" and {kept} retained as shares", kept=kept) if has_kept else ""
        return slip + of_it + tr(", is {paid}.", paid=paid)
    where, number = part["destination"]["where"], part["destination"]["number"]
    if where == Where.SAVINGS and number not in part["savings"]:
        where = Where.FREE_BALANCE
    place = {
        Where.SAVINGS: tr("savings account {n}", n=number),
        Where.SHARES: tr(
            "shares of class {n}, or your current account if you have reached the holding limit", n=number
        ),
    }.get(where, tr("current account"))
    start = "" if plan.state >= PlanState.DECLARED else tr("If the members approve, ")
    more = tr(", and {kept} will be retained as shares", kept=kept) if has_kept else ""
    return tr(
        "{start}{paid} will be paid into your {place}{more}. To choose another account: coop surplus "
        "payout-to",
        start=start,
        paid=paid,
        place=place,
        more=more,
    )


def _describe_checks(part: dict[str, Any], checked: Checked) -> list[str]:
    def join(names: list[str]) -> str:
        return session.terminal.translate(join_messages(map(format_line, names)))

    unchecked = [checked.plan.terms.lines[number - 1].name for number in checked.unchecked]
    but = tr(" except for: {names}", names=join(unchecked)) if unchecked else ""
    said = [
        tr(
            "The same allocation was computed by {names}; checked here against the root, and against your "
            "own statements{but}.",
            names=join(part["alike"]) or tr("earlier operators"),
            but=but,
        )
    ]
    if part["differing"]:
        said.append(
            tr(
                "{names} computed a different allocation, which does not count.",
                names=join(part["differing"]),
            )
        )
    return said
