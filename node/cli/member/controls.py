"""`coop controls`: what each office can do alone, and the supervisors' monthly exceptions report."""

import re
from collections.abc import Iterator
from typing import Any, Final

from cyclopts import App

from node.cli.member.actor import open_actor
from node.cli.member.member_session import session, tr
from node.client.describe.calls import describe_call, describe_event
from node.client.describe.officer_names import OfficerNames
from node.client.instructions import list_calls
from node.client.json_values import from_hex
from node.client.lookups import check_list_length
from node.common.failure import Exit, Failure
from node.common.i18n.message import _, join_messages
from node.common.journal.memo_text import format_line
from node.common.parsing import normalise
from protocol.money import compute_day, date_from_days

controls_app = App(name="controls", help="Show what each office can do alone, and which controls are waived.")

HEADINGS: Final = {
    "own_accounts": _("Officers' own accounts"),
    "waivers": _("Waivers", "exceptions report"),
    "stops": _("Stops", "exceptions report"),
    "appointments": _("Appointments and dismissals"),
    "reversals": _("Reversals and corrections of loans"),
    "journal_entries": _("Manual journal entries"),
    "streams": _("Recurring payments"),
    "status": _("Changes of status"),
    "keys": _("Changes of keys"),
}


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
        lines += [f"  {one['control']}", "    " + tr("Remedy: {remedy}", remedy=one["remedy"])]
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
        lambda: "\n".join([title, *_describe(items, OfficerNames(actor.words))]),
    )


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


def _describe(items: list[dict[str, Any]], names: OfficerNames) -> Iterator[str]:
    words = names.formatter
    for heading, title in HEADINGS.items():
        own = [item for item in items if item["heading"] == heading]
        yield f"\n{tr(title)}{tr(': ')}{len(own):,}"
        for item in own:
            said = [describe_event(item["event"], words, item["time"])]
            said += [
                describe_call(call, words)
                for call in list_calls(item["program"] and from_hex(item["program"]))
            ]
            if item["members"]:
                numbers = join_messages(map(str, item["members"]))
                said.append(tr("members concerned: {numbers}", numbers=numbers))
            signers = names.join(map(session.home.find_address, item["signers"]))
            by = tr("signed by {who}", who=signers) if signers else tr("run by the chain")
            yield f"  {words.format_time(item['time'])}  " + "\n    ".join([*said, f"{by}  {item['ref']}"])
