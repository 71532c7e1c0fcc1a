"""What each indicator means, and the sentence for a limit that is crossed."""

from typing import Final

from node.backoffice.disclosure import FEWER
from node.backoffice.risk.indicators import Limit
from node.backoffice.risk.limits import Watch
from node.common.i18n.message import Message, _, verbatim
from node.common.i18n.percent import write_percent
from node.common.journal.postings import format_day

MEANINGS: Final = {
    "P1": _("allowance for loans over a year overdue"),
    "P2": _("allowance for other overdue loans"),
    "P6": _("solvency"),
    "E1": _("net loans to total assets"),
    "E5": _("members' deposits to total assets"),
    "E6": _("external borrowing to total assets"),
    "E7": _("share capital to total assets"),
    "E8": _("institutional capital to total assets"),
    "E9": _("net institutional capital to assets"),
    "A1": _("loans over 30 days overdue"),
    "A2": _("non-earning assets"),
    "R9": _("operating expenses to average assets"),
    "L1": _("liquid assets to deposits"),
    "S11": _("annual growth in assets"),
    "TOP": _("largest borrower's debt to capital"),
    "INSIDERS": _("loans to officers to capital"),
}


def format_value(watch: Watch, name: str, *, is_private: bool = False) -> Message:
    """Write an indicator; one of few members only in private."""
    ratio = watch.reading.ratios.get(name)
    if ratio is None:
        return _("not available on this node")
    if name in watch.reading.of_few and not is_private:
        return FEWER
    return _("none") if ratio.bp is None else write_percent(ratio.bp)


def format_limit(limit: Limit) -> Message:
    """Write the ends of a limit."""
    low, high = [None if bp is None else write_percent(bp) for bp in limit]
    if low and high:
        return _("{low} to {high}", low=low, high=high)
    if low:
        return _("at least {low}", low=low)
    return _("at most {high}", high=high) if high else verbatim("")


def describe_breach(watch: Watch, name: str) -> Message:
    """Write on which side of its limit an indicator is, and since when."""
    alarm = watch.alarms[name]
    side, day = _("too low") if alarm.side == "below" else _("too high"), format_day(alarm.since)
    if alarm.is_older:
        return _("{side} since {day} or earlier", side=side, day=day)
    return _("{side} since {day}", side=side, day=day)


def describe_alarm(watch: Watch, name: str) -> Message:
    """Write the sentence for a limit that is crossed."""
    is_told = name not in watch.reading.of_few and watch.reading.ratios[name].bp is not None
    return _(
        "{name} ({meaning}): {value}{since}; the limit is {limit}",
        name=name,
        meaning=MEANINGS[name],
        value=format_value(watch, name) + _(", ", "between clauses") if is_told else "",
        since=describe_breach(watch, name),
        limit=format_limit(watch.limits[name]),
    )
