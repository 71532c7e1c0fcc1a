"""A plan of the surplus in words, alike for the board that tries it and for the member who gets a part."""

from collections.abc import Callable, Iterable
from typing import TypeAlias

from node.common.i18n.message import Bilingual, join_messages
from node.common.i18n.percent import PPM, write_percent
from node.common.i18n.translation import Say
from node.common.journal.memo_text import format_line
from protocol.contracts.surplus.records import Line, Row, Sample, Source, Steps

Money: TypeAlias = Callable[[int], str]
"""Writes minor units."""


def format_row(line: Line, row: Row, all_points: int, days: int, money: Money, say: Say) -> list[str]:
    """Return the cells of a row: name, reckoning, amount, what is taken off, what is paid."""
    points, whole = (
        f"{n:,}" if line.points.source == Source.NOTED else money(n) for n in (row.points, all_points)
    )
    if line.pool:
        reckoning = f"{points} / {whole} x {money(line.pool)}"
    else:
        samples = {
            Sample.DAILY: say(" over {days} days / {days}", "（{days} 天余额之和）/ {days}", days=days),
            Sample.MONTH_END: say(" over 12 month-end balances / 12", "（12 个月末余额之和）/ 12"),
            Sample.LOWEST_OF_MONTH: say(" over 12 monthly lows / 12", "（12 个月最低余额之和）/ 12"),
        }
        rate = write_percent(line.rate_ppm, PPM, decimals=0)
        reckoning = f"{points}{samples.get(line.points.sample, '')} x {say(rate, rate.zh)}"
    less = [
        say("tax {amount}", "代扣税 {amount}", amount=money(row.tax)) if row.tax else "",
        say("as shares {amount}", "转为股金 {amount}", amount=money(row.kept)) if row.kept else "",
    ]
    return [
        format_line(line.name),
        reckoning,
        money(row.gross),
        ", ".join(filter(None, less)),
        money(row.paid),
    ]


def describe_steps(steps: Steps, lines: Iterable[tuple[str, int]], money: Money) -> Bilingual:
    """Say in a sentence where the result goes.

    Args:
        lines: the name of each line, and what it takes.
    """
    shares = [
        (Bilingual("reserves", "公积金"), sum(share.amount for share in steps.reserves)),
        *[(format_line(name), amount) for name, amount in lines],
        (Bilingual("funds", "专项资金"), steps.funds),
    ]
    told = [
        Bilingual("{name} {amount}", "{name} {amount}", name=name, amount=money(n)) for name, n in shares if n
    ]
    return Bilingual(
        "Of {result} earned and {carried} brought forward: {shares}; {left} is carried forward.",
        "本年盈余 {result}，以前年度结转 {carried}：{shares}；未分配 {left}。",
        result=money(steps.result),
        carried=money(steps.carried),
        shares=join_messages(told or ["-"], ", ", "，"),
        left=money(steps.left),
    )
