"""`coop surplus`: a member's part of the surplus, the vote on it, where it goes, and a recorder's points."""

from pathlib import Path
from typing import Any, Final

from cyclopts import App

from node.cli.member.actions import act, act_and_show
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client.errors import RequestFiled, join_filings
from node.client.queries import run_query
from node.common.error_catalog import by_code
from node.common.failure import Exit, Failure, failure_of_entry
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_PROPOSED, NOTHING_SIGNED
from node.common.parsing import fold_name, read_number
from protocol.codec import Value
from protocol.contracts.shares.methods import create_class
from protocol.contracts.shares.records import COUNT_MAX, REDEEM_AFTER_DAYS_MAX, NewClass, Terms
from protocol.contracts.surplus import notes, plans
from protocol.contracts.surplus.records import PlanState, Where
from protocol.contracts.treasury.records import YEAR_MAX
from protocol.elections.decision import WHOLE_BP
from protocol.params import UINT32_MAX
from protocol.vm.program import NO_ACTOR, TAG_RESULT, acted_by

year_app = App(
    name="surplus",
    help="View your part of the year's surplus, put its distribution to a vote and choose where it is paid.",
)

_PLACES: Final = {"balance": Where.FREE_BALANCE, "savings": Where.SAVINGS, "shares": Where.SHARES}
_DECIMALS: Final = 9
_PLAN_AGAIN: Final = _("ask the board for a new distribution plan: coopd year plan")


@year_app.default
def show(*, year: str = "", plan: str = "") -> None:
    """Show your part of the surplus, checked on this machine; once paid, it is your slip for the tax.

    Args:
        year: An earlier year to show.
        plan: Number of a distribution plan that has not been voted on yet.
    """
    from node.backoffice.surplus.verify import check_part
    from node.cli.member.surplus_output import describe_part

    asked = {
        "year": year and read_number(year, 1, YEAR_MAX),
        "plan": plan and read_number(plan, 1, UINT32_MAX),
    }
    actor = open_actor()
    part = actor.client.call(
        "surplus_getPart", address=actor.account, **{k: v for k, v in asked.items() if v}
    )
    if part is None:
        session.terminal.show(None, tr("No distribution plan has been confirmed."))
        return
    checked = check_part(actor.client, session.home, actor.address, part)
    session.terminal.show(
        {**part, "uncheckedLines": checked.unchecked}, lambda: describe_part(actor, part, checked)
    )


@year_app.command
def propose(plan: int, /, *, kept_days: str = "", dry_run: bool = False) -> None:
    """Put the board's distribution plan to a vote.

    Args:
        plan: Its number.
        kept_days: For a plan that retains part of the surplus as shares: the number of days until they can be
            redeemed.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    found = run_query(actor.client, "surplus_plan", plan=plan)
    if found["state"] != PlanState.CONFIRMED or found["isOutdated"]:
        raise _not_proposed(found)
    if refusal := actor.client.call("surplus_getPart", address=actor.account, plan=plan)["refusal"]:
        said = failure_of_entry(by_code(refusal), session.terminal.language, {})
        raise Failure(NOTHING_PROPOSED, said.what, _PLAN_AGAIN, said.label)
    calls: tuple[tuple[Value, ...], ...] = (plans.declare.instruction(plan, 0),)
    if any(int(sums["kept"]) for sums in found["summary"]["sums"]):
        kept = _make_kept_class(actor.client.call("shares_classes")["value"], found, kept_days)
        calls = (
            create_class.instruction(kept),
            (plans.declare.contract, plans.declare.id, 0, (plan, (TAG_RESULT, 0))),
        )
    _put_to_vote(actor, tr("Surplus of {year}", year=found["year"]), calls, dry_run=dry_run)


def _not_proposed(plan: dict[str, Any]) -> Failure:
    if plan["state"] >= PlanState.DECLARED:
        why = _("the members have already decided on this distribution plan.")
        return Failure(NOTHING_PROPOSED, why, _("see: coop surplus"), "E2410 surplus.declared")
    if plan["isOutdated"]:
        why = _("the patronage that it is based on has since been recorded again.")
        return Failure(NOTHING_PROPOSED, why, _PLAN_AGAIN, "E2415 surplus.outdated")
    why = _("too few operators have confirmed its allocation.")
    return Failure(
        NOTHING_PROPOSED,
        why,
        _("try again in a few minutes"),
        "E2409 surplus.not_ready",
    )


def _make_kept_class(classes: list[dict[str, Any]], plan: dict[str, Any], days: str) -> NewClass:
    """Return shares of one minor unit that earn nothing, with the strictest solvency test of the others."""
    if not days:
        raise Failure(
            NOTHING_PROPOSED,
            _(
                "the distribution plan retains part of the surplus as shares, but you did not specify for "
                "how long."
            ),
            _("for five years, add: --kept-days 1826"),
            "cli.usage",
            Exit.USAGE,
        )
    solvency_bp = max([int(row["solvencyBp"]) for row in classes], default=WHOLE_BP)
    terms = Terms(
        0, COUNT_MAX, read_number(days, 0, REDEEM_AFTER_DAYS_MAX), WHOLE_BP, solvency_bp, dividend_cap_ppm=0
    )
    name = tr("kept surplus of {year}", year=plan["year"])
    return NewClass(name, int(plan["asset"]), par=1, membership=False, terms=terms)


def _put_to_vote(actor: Actor, title: str, calls: tuple[tuple[Value, ...], ...], *, dry_run: bool) -> None:
    from node.backoffice.terms.proposals import find_vote_for
    from node.cli.member.proposals import put_forward
    from node.client.arguments import NOTHING, pin_program
    from node.client.instructions import name_call

    named = [call for call in map(name_call, calls) if call is not None]
    kind = find_vote_for(actor.words, {(call.contract.id, call.method.id): call.name for call in named})
    program = pin_program(tuple(acted_by(NO_ACTOR, call) for call in calls), actor.words.contracts)
    put_forward(actor, "propose", kind, title, NOTHING, program, dry_run=dry_run)


@year_app.command
def rules(file: Path, /, *, dry_run: bool = False) -> None:
    """Propose the reserves and limits for all distribution plans. Current rules: coop query surplus rules

    Args:
        file: File with the rules, as described in docs/board/surplus.md.
        dry_run: Show what would happen, without signing or sending anything.
    """
    from node.backoffice.terms.current_terms import open_coop
    from node.backoffice.terms.form import BadTerms, describe_problems
    from node.backoffice.terms.surplus_files import read_rules
    from node.common.toml_file import read_toml_file

    actor = open_actor()
    try:
        call = plans.set_rules.instruction(*read_rules(read_toml_file(file), open_coop(actor.words)))
    except BadTerms as bad:
        do = _("correct each of them")
        raise Failure(
            NOTHING_PROPOSED, describe_problems(bad.problems), do, "terms.refused", Exit.USAGE
        ) from None
    _put_to_vote(actor, tr("Rules for the surplus"), (call,), dry_run=dry_run)


@year_app.command(name="payout-to")
def into(place: str, number: int = 0, /, *, dry_run: bool = False) -> None:
    """Choose where your surplus is paid, for all future years.

    Args:
        place: balance, savings or shares.
        number: Number of your savings account or of the share class.
        dry_run: Show what would happen, without signing or sending anything.
    """
    where = _PLACES.get(fold_name(place))
    if where is None or (where == Where.FREE_BALANCE) == bool(number):
        raise Failure(
            NOTHING_SIGNED,
            _("savings and shares need a number; balance does not take one."),
            _("for example: coop surplus payout-to savings 12"),
            "cli.usage",
            Exit.USAGE,
        )
    act_and_show([("surplus.choose", [str(where), str(number)])], dry_run=dry_run)


@year_app.command
def claim(*, currency: str = "", dry_run: bool = False) -> None:
    """Collect surplus that could not be credited to your current account.

    Args:
        currency: Currency code, if the co-op has several currencies.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("surplus.claim", [open_actor().words.find_asset(currency).symbol])], dry_run=dry_run)


@year_app.command(name="record-patronage")
def note(measure: str, year: int, file: Path, /, *, decimals: int = 0, dry_run: bool = False) -> None:
    """Record members' patronage, as a patronage recorder, from a table with the columns member and points.

    Members who are not in the table keep their recorded patronage. If the command is interrupted, run it
    again.

    Args:
        measure: Patronage measure, such as hours; a distribution plan refers to it as "noted hours".
        year: The business year.
        file: CSV or xlsx file.
        decimals: Number of decimal places to keep; with 2, 12.5 is recorded as 1,250.
        dry_run: Show what would happen, without signing or sending anything.
    """
    from node.backoffice.surplus.patronage_file import parse_measure, read_points
    from node.client.lists.checks import check_names

    name, year = parse_measure(measure), read_number(year, 1970, YEAR_MAX)
    actor, decimals = open_actor(), read_number(decimals, 0, _DECIMALS)
    points, assumed = read_points(file, name, decimals, lambda named: check_names(actor.signer, named))
    for remark in assumed:
        session.terminal.warn(tr(remark))
    rows = [notes.MemberPoints(*one) for one in sorted(points.items())]
    changed, filings = 0, list[RequestFiled]()
    for first in range(0, len(rows), notes.NOTES_MAX):
        some = tuple(rows[first : first + notes.NOTES_MAX])
        said = tr(
            "Record {name} in {year} for members {first} to {last}: total patronage {total:,}.",
            name=name,
            year=year,
            first=some[0].member,
            last=some[-1].member,
            total=sum(one.points or 0 for one in some),
        )
        try:
            receipt = act(actor, (notes.note.instruction(name, year, some),), dry_run=dry_run, said=said)
            changed += int(receipt["results"][0])
        except RequestFiled as filed:
            filings.append(filed)  # The remaining parts must be filed too.
    if filings:
        raise join_filings(filings)
    said = tr(
        "Patronage of {total:,} for {count:,} members; {changed:,} of them are new or changed.",
        total=sum(points.values()),
        count=len(points),
        changed=changed,
    )
    tried = tr(" Nothing was signed or sent.") if dry_run else ""
    session.terminal.show(
        {"members": len(points), "points": sum(points.values()), "changed": changed}, said + tried
    )
