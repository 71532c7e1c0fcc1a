"""The annual report in one language: as data, and as a sheet of HTML with nothing to load.

A sheet is checked by writing it again, so the same report must always give the same bytes.
"""

from html import escape
from string import ascii_uppercase
from typing import Final

from msgspec import Struct

from node.backoffice.annual_report.figures import Figures
from node.backoffice.annual_report.sections import STATED, list_sections
from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, Translator, _
from node.wallet.activation_letter import render_weave
from protocol.money import compute_day

_DOCUMENT: Final = """\
<!doctype html>
<html lang="{language}"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>{name}: {title}</title>
<style>
@page {{ margin: 11mm 13mm }}
body {{ margin: 0 auto; color: #20302a; font: 8.6pt/1.3 'Noto Sans', 'Noto Sans CJK SC', sans-serif }}
header svg {{ display: block; width: 100%; max-height: 6mm; print-color-adjust: exact }}
header div {{ display: flex; flex-wrap: wrap; align-items: baseline; justify-content: space-between }}
h1 {{ margin: .4em 0 0; color: #1d5743; font-size: 2.1em; overflow-wrap: anywhere }}
h1 + p {{ font-size: 1.5em }}
h2 {{ margin: 0; color: #1d5743; font-size: 1.25em; break-after: avoid }}
p {{ margin: .2em 0 }}
.short {{ display: grid; grid: auto / repeat(auto-fit, minmax(11em, 1fr)); gap: .8em; margin: .8em 0 }}
.short i {{ float: right }}
.short small {{ display: block }}
.short p {{ margin: 0; padding: .6em .9em; border: 1px solid #1d5743; border-radius: .8em }}
.short b {{ display: block; color: #1d5743; font-size: 1.9em; overflow-wrap: anywhere }}
main {{ columns: 26em 2; column-gap: 2.4em }}
section {{ margin-bottom: 1em }}
section.whole, tr {{ break-inside: avoid }}
table {{ width: 100%; border-collapse: collapse; font-variant-numeric: tabular-nums }}
th, td {{ padding: .14em 0; border-bottom: 1px solid #e5dccb; vertical-align: baseline }}
th {{ font-weight: inherit; text-align: left; overflow-wrap: anywhere }}
td, thead th {{ padding-left: .9em; text-align: right; white-space: nowrap }}
tbody th {{ width: 100% }}
tbody td:first-child {{ min-width: 2em; padding: 0; text-align: left }}
.part th {{ padding-left: 1em }}
section p {{ font-size: .85em }}
small, i, thead, footer, section p {{ color: #55645c }}
th small {{ display: block }}
i {{ font-size: .8em; font-style: normal; font-weight: normal }}
.total {{ font-weight: bold }}
.total > * {{ border-bottom-color: #20302a }}
.warning {{ color: #9c4322; font-weight: bold }}
.warning small {{ font-weight: normal }}
footer {{ margin-top: .6em; padding-top: .3em; border-top: 1px solid #1d5743; font-size: .8em }}
@media screen {{ body {{ max-width: 66em; padding: 1em; font-size: 11.5pt }} }}
</style>
<header>{weave}
<div><h1>{name}</h1><p>{title}</p></div>
<p>{period}</p>{draft}</header>
<div class="short">
{short}
</div>
<main>
{sections}
</main>
<footer>
{notes}
</footer>
</html>
"""
_WHOLE_ROWS: Final = 16
"""A section of no more rows is not broken across columns."""
_CURRENCY_NAMES: Final = {"CNY": _("CNY", "currency of the annual report")}


class SheetRow(Struct, frozen=True):
    """A row; its mark and the head of a column name a number. `style`: empty, total, part or warning."""

    mark: str
    label: str
    note: str
    cells: list[str]
    style: str


class SheetSection(Struct, frozen=True):
    """A question, and its answer as rows or a text."""

    title: str
    heads: list[str]
    rows: list[SheetRow]
    text: str


class Sheet(Struct, frozen=True):
    """A report as people read it; the first section has the numbers that are shown large."""

    year: int
    title: str
    period: str
    draft: str
    sections: list[SheetSection]
    notes: list[str]


def make_sheet(figures: Figures, height: int, language: str) -> Sheet:
    """Put the figures of the state at a height into words."""

    def words(text: str) -> str:
        return text.render(language) if isinstance(text, Message) else text

    tr, year = Translator(language), figures.years[0]
    sections = [
        SheetSection(
            words(section.title),
            list(map(words, section.heads)),
            [
                SheetRow(
                    f"{letter}{at}", words(row.label), words(row.note), list(map(words, row.cells)), row.style
                )
                for at, row in enumerate(section.rows, 1)
            ],
            words(section.text),
        )
        for letter, section in zip(ascii_uppercase, list_sections(figures), strict=False)
    ]
    period = tr(
        "From {first} to {last}. What we own and owe is as of the last day. Amounts are in {currency}.",
        first=say_day(figures.first_day),
        last=say_day(figures.last_day),
        currency=_CURRENCY_NAMES.get(figures.currency, figures.currency),
    )
    if figures.cut_over is not None:
        period = tr(
            "{period} Income and expenses up to {day} come from the previous system.",
            period=period,
            day=say_day(figures.cut_over),
        )
    draft = tr("A draft: the year is not closed, and its figures may change.")
    title = tr("Annual report {year}", year=year.number)
    is_any_stated = any(row.label.endswith(STATED) for section in sections for row in section.rows)
    notes = _list_notes(figures, height, tr, is_any_stated=is_any_stated)
    return Sheet(year.number, title, period, "" if year.is_closed else draft, sections, notes)


def _list_notes(figures: Figures, height: int, tr: Translator, *, is_any_stated: bool) -> list[str]:
    genesis = figures.genesis
    source, stated, check = [
        tr(
            "From the books {chain} ({hash}) as the operators signed them on {day}, in block {height:,}. "
            "Budget and findings are as of that day.",
            chain=genesis.name,
            hash=genesis.compute_hash().hex()[:16],
            day=say_day(compute_day(figures.time, genesis.utc_offset_seconds)),
            height=height,
        ),
        tr(
            "{sign} Not proven: it comes from members' own records, which only auditors can check.",
            sign=STATED,
        ),
        tr(
            "Anybody can check the numbers with the report's two files; a wrong one is named by its "
            "mark, such as B1: coop verify report"
        ),
    ]
    return [source, check, stated] if is_any_stated else [source, check]


def render_html(sheet: Sheet, name: str, genesis_hash: bytes, language: str) -> str:
    """Write a sheet under the name of the co-op. Each row is one line."""
    short, *others = sheet.sections
    return _DOCUMENT.format(
        language=language,
        name=escape(name),
        title=escape(sheet.title),
        weave=render_weave(genesis_hash).replace("<svg", '<svg preserveAspectRatio="xMidYMid slice"'),
        period=escape(sheet.period),
        draft=f'<p class="warning">{escape(sheet.draft)}</p>' if sheet.draft else "",
        short="\n".join(_format_tile(row, short.heads[1]) for row in short.rows),
        sections="\n".join(map(_format_section, others)),
        notes="\n".join(f"<p>{escape(note)}</p>" for note in sheet.notes),
    )


def _format_cell(tag: str, row: SheetRow, column: int) -> str:
    return f'<{tag} id="{row.mark}-{column}">{escape(row.cells[column])}</{tag}>'


def _format_tile(row: SheetRow, year_before: str) -> str:
    now, before = _format_cell("b", row, 0), _format_cell("span", row, 1)
    below = f"<small>{escape(row.note)}</small><small>{escape(year_before)}: {before}</small>"
    return f"<p><i>{row.mark}</i>{escape(row.label)}{now}{below}</p>"


def _format_section(section: SheetSection) -> str:
    whole = "whole" if len(section.rows) <= _WHOLE_ROWS else ""
    lines = [f'<section class="{whole}"><h2>{escape(section.title)}</h2>']
    if section.rows:
        heads = "".join(f"<th>{escape(head)}</th>" for head in section.heads)
        lines.append(f'<table><thead><tr><td colspan="2"></td>{heads}</tr></thead><tbody>')
        lines += [_format_row(row) for row in section.rows]
        lines.append("</tbody></table>")
    if section.text:
        lines.append(f"<p>{escape(section.text)}</p>")
    return "\n".join([*lines, "</section>"])


def _format_row(row: SheetRow) -> str:
    note = f"<small>{escape(row.note)}</small>" if row.note else ""
    cells = "".join(_format_cell("td", row, column) for column in range(len(row.cells)))
    return f'<tr class="{row.style}"><td><i>{row.mark}</i></td><th>{escape(row.label)}{note}</th>{cells}</tr>'
