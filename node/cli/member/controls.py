"""`coop controls`: what each office can do alone, the exceptions report and the monthly review."""

import re
from typing import Annotated, Any

from cyclopts import App, Parameter

from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import open_actor
from node.cli.member.bank_comparison import compare_statements
from node.cli.member.limits import limits
from node.cli.member.member_session import session, tr
from node.cli.member.review_lists import describe_exceptions, describe_review
from node.cli.member.sites import sites_app
from node.client.describe.officer_names import OfficerNames
from node.client.lookups import check_list_length
from node.client.review import compute_digest, fetch_review
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.parsing import normalise
from protocol.contracts.controls import imprest
from protocol.money import compute_day, date_from_days

controls_app = App(name="controls", help="Show what each office can do alone, and which controls are waived.")
controls_app.command(limits)
controls_app.command(sites_app)


@controls_app.default
def show_powers(*, currency: str = "") -> None:
    """Show what each office can do alone, and which controls are waived.

    Args:
        currency: Currency symbol. Default: the co-op's currency.
    """
    actor = open_actor()
    table = actor.client.call("controls_getPowers", asset=actor.words.find_asset(currency).number)
    lines, (__, alone, loss), colon = [table["title"], ""], table["heads"], tr(": ")
    for row in table["offices"]:
        lines += [row["office"], f"  {alone}{colon}{row['alone']}", f"  {loss}{colon}{row['loss']}"]
    if losses := table.get("losses"):  # An older gateway has none.
        lines += ["", losses["title"]]
        lines += [f"  {row['who']}{colon}{row['loss']}" for row in losses["rows"]]
        lines.append(losses["note"])
    if table["waived"]:
        lines += ["", tr("Waived controls")]
    for one in table["waived"]:
        lines.append(f"  {one['control']}")
        if officers := list(map(session.home.find_address, one.get("officers", ()))):
            lines.append("    " + tr(OfficerNames(actor.words).join(officers)))
        lines.append("    " + tr("Remedy: {remedy}", remedy=one["remedy"]))
    lines = [*lines, "", table["note"]] if table["isRunning"] else [table["note"]]
    indented = [" " * (len(line) - len(line.lstrip(" "))) + format_line(line.strip()) for line in lines]
    session.terminal.show(table, "\n".join(indented))


@controls_app.command
def exceptions(month: str = "", /) -> None:
    """List a month's exceptions, such as officers' own transactions, waivers and reversals; for supervisors.

    Args:
        month: Such as 2030-01. Default: the last month that has ended.
    """
    actor = open_actor()
    year, number = _parse_month(month, compute_day(actor.words.now, actor.genesis.utc_offset_seconds))
    items: list[dict[str, Any]] = []
    page: dict[str, Any] = {"next": 0, "isComplete": True}
    while page["next"] is not None:
        page = actor.client.call("controls_listExceptions", year=year, month=number, skip=page["next"])
        items += page["items"]
        check_list_length("controls_listExceptions", items)
    name = f"{year:04d}-{number:02d}"
    if not page["isComplete"]:
        text = _(
            "Warning: this node lacks the first blocks of {month}. Ask a node that has the whole history."
        )
        session.terminal.warn(tr(text, month=name))
    title = tr("Exceptions report for {month}", month=name)
    session.terminal.show(
        {"month": name, "isComplete": page["isComplete"], "items": items},
        lambda: "\n".join([title, *describe_exceptions(items, OfficerNames(actor.words))]),
    )


@controls_app.command
def review(
    *,
    sign: bool = False,
    through: int | None = None,
    dry_run: bool = False,
    statement: Annotated[tuple[str, ...], Parameter(negative="")] = (),
) -> None:
    """List everything since the last monthly review, and file the review that frees the officers' limits.

    Args:
        sign: Give the first of three signatures. The others use: coop approvals approve
        through: The last block to include, as an earlier listing has shown it. Default: the newest.
        dry_run: Show what would happen, without signing or sending anything.
        statement: Your own download of the period, as in main=march.xml; repeat it for each file. The review
            is not signed if the books disagree with it.
    """
    actor = open_actor()
    listed = fetch_review(actor.client, through)
    if not listed["isRunning"]:
        raise Failure(
            _("No report was written."),
            _("this co-op's rules have no monthly review yet."),
            _("the board can adopt the newest contracts: ") + "coop upgrades",
            "cli.not_allowed",
        )
    compared, lines = compare_statements(actor, listed, statement)
    text = "\n".join([*describe_review(listed, OfficerNames(actor.words)), *lines])
    if sign and not all(one["agrees"] for one in compared):
        session.terminal.note(text)
        why, do = (
            _("the books do not agree with your download."),
            _("have these entries explained and corrected"),
        )
        raise Failure(NOTHING_SIGNED, why, do, "statement.differs")
    through = listed["through"] if through is None else through
    if sign:
        call = imprest.review.instruction(through, compute_digest(through, listed["items"]))
        said = f"{text}\n\n" + tr("You sign off everything in this list.")
        show_receipt(act(actor, (call,), dry_run=dry_run, said=said), actor.words)
    else:
        hint = tr("To sign this list: coop controls review --sign --through {through}", through=through)
        session.terminal.show(listed | {"statements": compared}, f"{text}\n\n{hint}")


def _parse_month(text: str, today: int) -> tuple[int, int]:
    this_year, this_month, __ = date_from_days(today)
    if not text:
        return (this_year - 1, 12) if this_month == 1 else (this_year, this_month - 1)
    found = re.fullmatch(r"([0-9]{4})-(0?[1-9]|1[0-2])", normalise(text))
    if found is None or not (1970, 1) <= (int(found[1]), int(found[2])) <= (this_year, this_month):
        raise Failure(
            _("No report was written."),
            _("{text!r} is not a month that has begun.", text=text[:20]),
            _("for example: ") + f"coop controls exceptions {this_year:04d}-{this_month:02d}",
            "cli.bad_date",
            Exit.USAGE,
        )
    return int(found[1]), int(found[2])
