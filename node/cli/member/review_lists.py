"""The exceptions report and the list of a monthly review, as the terminal shows them."""

from collections.abc import Iterator
from typing import Any, Final

from node.cli.member.actor import Actor
from node.cli.member.member_session import session, tr
from node.client.describe.calls import describe_call, describe_event
from node.client.describe.officer_names import OfficerNames
from node.client.instructions import list_calls, name_call
from node.client.json_values import from_hex
from node.client.review import compute_digest, fetch_review
from node.common.failure import Failure
from node.common.i18n.duties import say_duty
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line

HEADINGS: Final = {
    "own_accounts": _("Officers' own accounts"),
    "waivers": _("Waivers", "exceptions report"),
    "stops": _("Stops", "exceptions report"),
    "appointments": _("Appointments and dismissals"),
    "reversals": _("Reversals and corrections of loans"),
    "value_dates": _("Value dates that were not honoured"),
    "journal_entries": _("Manual journal entries"),
    "streams": _("Recurring payments"),
    "status": _("Changes of status"),
    "keys": _("Changes of keys"),
    "counter": _("Witnessed at the counter"),
    "acts": _("Other acts of officers"),
}


def describe_exceptions(items: list[dict[str, Any]], names: OfficerNames) -> Iterator[str]:
    """Write items under their headings. One whose heading is newer than this program goes under the last."""
    for heading, title in HEADINGS.items():
        own = [one for one in items if heading == (one["heading"] if one["heading"] in HEADINGS else "acts")]
        yield from _describe_section(tr(title), own, names)


def describe_review(review: dict[str, Any], names: OfficerNames) -> Iterator[str]:
    """Write the period, the sums, the acts in them and the exceptions."""
    since, until = (names.formatter.format_time(review[key]) for key in ("since", "until"))
    text = _("Monthly review {n}, from {since} to {until} (block {through})")
    yield tr(text, n=review["number"], since=since, until=until, through=review["through"])
    if not review["isComplete"]:
        yield tr("Warning: this node lacks some blocks of the period, so exceptions may be missing.")
    for row in review["sums"]:
        sizes = {key: _format_size(names, row[key], row["asset"]) for key in ("total", "used", "limit")}
        text = _("{duty}: {total}, of which {used} counts against a limit of {limit}")
        yield "  " + tr(text, duty=format_line(row["title"]), **sizes)
    counted = [item for item in review["items"] if item["counted"]]
    yield from _describe_section(tr("Acts in the sums, and large records"), counted, names)
    yield from describe_exceptions([item for item in review["items"] if not item["counted"]], names)


def describe_reviews_in(actor: Actor, program: bytes, *, to_sign: bool) -> Iterator[str]:
    """Write the list of each review that a request would sign off.

    Raises:
        Failure: it is to be signed, and the list is not the one that its maker has read.
    """
    for call in filter(None, map(name_call, list_calls(program) if program else ())):
        if call.name == "controls.review":
            through = call.arguments["through"]
            review = fetch_review(actor.client, through if isinstance(through, int) else None)
            yield from describe_review(review, OfficerNames(actor.words))
            if (
                not isinstance(through, int)
                or compute_digest(through, review["items"]) != call.arguments["document"]
            ):
                why = _("This list is not the one for which the review was filed.")
                if to_sign:
                    fix = _("decline the request, and file a new review: coop controls review --sign")
                    raise Failure(NOTHING_SIGNED, why, fix, "cli.not_allowed")
                yield tr(why)


def _format_size(names: OfficerNames, size: str, asset: int) -> str:
    return names.formatter.format_amount(int(size), asset) if asset else f"{int(size):,}"


def _join(names: OfficerNames, addresses: list[str]) -> str:
    return tr(names.join(map(session.home.find_address, addresses)))


def _describe_section(title: str, items: list[dict[str, Any]], names: OfficerNames) -> Iterator[str]:
    yield f"\n{title}{tr(': ')}{len(items):,}"
    for item in items:
        yield f"  {names.formatter.format_time(item['time'])}  " + "\n    ".join(_describe_item(item, names))


def _describe_item(item: dict[str, Any], names: OfficerNames) -> Iterator[str]:
    """Write an item. That of an older gateway has no acts, postings or approvers."""
    formatter = names.formatter
    for act in item.get("counted", ()):
        size, maker = _format_size(names, act["amount"], act["asset"]), _join(names, [act["maker"]])
        yield tr("{duty}: {size}, made by {who}", duty=say_duty(act["duty"]), size=size, who=maker)
    if item.get("duties") and not item["counted"]:
        yield tr(join_messages(map(format_line, item["duties"])))
    if item.get("text"):
        yield format_line(item["text"])
    elif item["event"]["fields"] and not (item["heading"] == "acts" and item["program"]):
        yield describe_event(item["event"], formatter, item["time"])
    for call in list_calls(item["program"] and from_hex(item["program"])):
        yield describe_call(call, formatter)
    for posting in item.get("postings", ()):
        amount = int(posting["amount"])
        text = (
            _("{sum} credited to {who} ({account})")
            if amount > 0
            else _("{sum} debited to {who} ({account})")
        )
        size, officer = (
            formatter.format_amount(abs(amount), posting["asset"]),
            _join(names, [posting["officer"]]),
        )
        yield tr(text, sum=size, who=officer, account=format_line(posting["title"]))
    if item["members"]:
        yield tr("members concerned: {numbers}", numbers=join_messages(map(str, item["members"])))
    if item["ref"]:
        signers = [*item["signers"], *item.get("approvers", ())]
        by = tr("signed by {who}", who=_join(names, signers)) if signers else tr("run by the chain")
        yield f"{by}  {item['ref']}"
