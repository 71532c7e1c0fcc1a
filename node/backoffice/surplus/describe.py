"""A plan of the surplus in words, alike for the board that tries it and for the member who gets a part."""

from collections.abc import Callable, Iterable
from typing import TypeAlias

from node.common.i18n.message import Message, Translator, _, join_messages
from node.common.i18n.percent import PPM, write_percent
from node.common.journal.memo_text import format_line
from protocol.contracts.surplus.records import Line, Row, Sample, Source, Steps

Money: TypeAlias = Callable[[int], str]
"""Writes minor units."""


def format_row(line: Line, row: Row, all_points: int, days: int, money: Money, tr: Translator) -> list[str]:
    """Return the cells of a row: name, reckoning, amount, what is taken off, what is paid."""
    points, whole = (
        f"{n:,}" if line.points.source == Source.NOTED else money(n) for n in (row.points, all_points)
    )
    if line.pool:
        reckoning = f"{points} / {whole} x {money(line.pool)}"
    else:
        samples = {
            Sample.DAILY: tr(" over {days} days / {days}", days=days),
            Sample.MONTH_END: tr(" over 12 month-end balances / 12"),
            Sample.LOWEST_OF_MONTH: tr(" over 12 monthly lows / 12"),
        }
        rate = write_percent(line.rate_ppm, PPM, decimals=0)
        reckoning = f"{points}{samples.get(line.points.sample, '')} x {tr(rate)}"
    less = [
        tr("tax {amount}", amount=money(row.tax)) if row.tax else "",
        tr("as shares {amount}", amount=money(row.kept)) if row.kept else "",
    ]
    return [
        format_line(line.name),
        reckoning,
        money(row.gross),
        ", ".join(filter(None, less)),
        money(row.paid),
    ]


def describe_steps(steps: Steps, lines: Iterable[tuple[str, int]], money: Money) -> Message:
    """Say in a sentence where the result goes.

    Args:
        lines: the name of each line, and what it takes.
    """
    shares = [
        (_("reserves"), sum(share.amount for share in steps.reserves)),
        *[(format_line(name), amount) for name, amount in lines],
        (_("funds"), steps.funds),
    ]
    told = [_("{name} {amount}", name=name, amount=money(n)) for name, n in shares if n]
    return _(
        "Of {result} earned and {carried} brought forward: {shares}; {left} is carried forward.",
        result=money(steps.result),
        carried=money(steps.carried),
        shares=join_messages(told or ["-"], _(", ", "between clauses")),
        left=money(steps.left),
    )
