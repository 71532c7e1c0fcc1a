"""What each indicator means, and the sentence for a limit that is crossed."""

from typing import Final

from node.backoffice.disclosure import FEWER
from node.backoffice.risk.indicators import Limit
from node.backoffice.risk.limits import Watch
from node.common.i18n.message import Bilingual, verbatim
from node.common.i18n.percent import write_percent
from node.common.journal.postings import format_day

MEANINGS: Final = {
    "P1": Bilingual("allowance for loans over a year overdue", "逾期一年以上贷款的准备覆盖率"),
    "P2": Bilingual("allowance for other overdue loans", "其他逾期贷款的准备覆盖率"),
    "P6": Bilingual("solvency", "社员资金的偿付能力"),
    "E1": Bilingual("net loans to total assets", "贷款占资产"),
    "E5": Bilingual("members' deposits to total assets", "社员存款占资产"),
    "E6": Bilingual("external borrowing to total assets", "外部借入占资产"),
    "E7": Bilingual("share capital to total assets", "股金占资产"),
    "E8": Bilingual("institutional capital to total assets", "自有资金占资产"),
    "E9": Bilingual("net institutional capital to assets", "扣除逾期损失后的自有资金占资产"),
    "A1": Bilingual("loans over 30 days overdue", "逾期 30 天以上的贷款占比"),
    "A2": Bilingual("non-earning assets", "不生息资产占比"),
    "R9": Bilingual("operating expenses to average assets", "全年运营费用占平均资产"),
    "L1": Bilingual("liquid assets to deposits", "现款占社员存款"),
    "S11": Bilingual("annual growth in assets", "资产年增长率"),
    "TOP": Bilingual("largest borrower's debt to capital", "最大一户贷款占资本"),
    "INSIDERS": Bilingual("loans to officers to capital", "任职人员贷款占资本"),
}


def format_value(watch: Watch, name: str, *, is_private: bool = False) -> Bilingual:
    """Write an indicator; one of few members only in private."""
    ratio = watch.reading.ratios.get(name)
    if ratio is None:
        return Bilingual("not available on this node", "本节点查不到")
    if name in watch.reading.of_few and not is_private:
        return FEWER
    return Bilingual("none", "无") if ratio.bp is None else write_percent(ratio.bp)


def format_limit(limit: Limit) -> Bilingual:
    """Write the ends of a limit."""
    low, high = [None if bp is None else write_percent(bp) for bp in limit]
    if low and high:
        return Bilingual("{low} to {high}", "{low} 至 {high}", low=low, high=high)
    if low:
        return Bilingual("at least {low}", "不低于 {low}", low=low)
    return Bilingual("at most {high}", "不高于 {high}", high=high) if high else verbatim("")


def describe_breach(watch: Watch, name: str) -> Bilingual:
    """Write on which side of its limit an indicator is, and since when."""
    alarm = watch.alarms[name]
    day = format_day(alarm.since)
    return Bilingual(
        "{side} since {day}",
        "自 {day}{side}",
        side=Bilingual("too low", "偏低") if alarm.side == "below" else Bilingual("too high", "偏高"),
        day=verbatim(f"{day} or earlier", f"{day} 或更早起")
        if alarm.is_older
        else verbatim(day, f"{day} 起"),
    )


def describe_alarm(watch: Watch, name: str) -> Bilingual:
    """Write the sentence for a limit that is crossed."""
    is_told = name not in watch.reading.of_few and watch.reading.ratios[name].bp is not None
    return Bilingual(
        "{name} ({meaning}): {value}{since}; the limit is {limit}",
        "{name}（{meaning}）：{value}{since}；限值为{limit}",
        name=name,
        meaning=MEANINGS[name],
        value=format_value(watch, name) + verbatim(", ", "，") if is_told else "",
        since=describe_breach(watch, name),
        limit=format_limit(watch.limits[name]),
    )
