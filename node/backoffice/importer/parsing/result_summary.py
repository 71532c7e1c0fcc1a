"""A reading in words, for the treasurer."""

from collections import Counter
from collections.abc import Iterator, Sequence
from textwrap import indent
from typing import Final, NamedTuple

from node.backoffice.importer.parsing.controls import TOTALS
from node.backoffice.importer.parsing.findings import Choice, Finding, Question
from node.backoffice.importer.parsing.loan_lines import spell_loan
from node.backoffice.importer.parsing.loan_preview import (
    FUTURE_INTEREST,
    HEADS,
    TITLE,
    preview_loans,
    sum_future_interest,
)
from node.backoffice.importer.parsing.result import Outcome, ParseResult
from node.backoffice.importer.parsing.trial_balance import name_class
from node.common.amounts import format_amount
from node.common.i18n.columns import line_up
from node.common.i18n.message import Message, _, join_messages, verbatim
from node.common.i18n.translation import translate
from node.common.spreadsheets.cell_refs import printable

_SHOWN: Final = 20
"""Findings of one code that are listed; `--json` has all."""
_CHOICES_SHOWN: Final = 12
LOANS_SHOWN: Final = 10
"""Loans that the preview lists unless some are named."""
_BANDS: Final = (0, 30, 60, 90)
"""Last days of the bands in which late loans are summed."""
TITLES: Final = {
    "optional": _("Optional questions"),
    "accounts": _("Accounts and their general ledger accounts"),
    "skipped": _("Skipped"),
    "notes": _("Notes"),
    "answered": _("Answered in answers.toml"),
    "questions": _("Questions"),
    "problems": _("Problems, to be corrected in the files"),
}
TOTAL_HEADS: Final = (
    _("rows"),
    _("books"),
    _("difference"),
)


class TotalLine(NamedTuple):
    """What rows sum to, what the trial balance has if there is one, and the parts of the sum by label."""

    label: Message
    rows: int
    books: int | None
    parts: Counter[str]


def describe_reading(
    reading: ParseResult, language: str = "en", *, private: bool = False, loans: Sequence[str] = ()
) -> str:
    """Return totals against the trial balance, what members will pay, then problems, questions and notes.

    Args:
        loans: numbers of the loans to show, instead of the most unusual ones.
    """
    lines = [translate(name_reading(reading), language)]
    lines += _line_up([*_format_totals(reading)], language, right=(1, 2, 3))
    if reading.accounts:
        lines += ["", translate(TITLES["accounts"], language)]
        lines += _line_up([*list_accounts(reading, private=private)], language, right=(1,))
    lines += _format_preview(reading, language, loans)
    for kind, findings in group_findings(reading).items():
        if findings:
            lines += ["", translate(TITLES[kind], language)]
            lines += [f"  {translate(line, language)}" for line in _list_findings(findings, private)]
    return "\n".join([*lines, "", translate(describe_outcome(reading), language)])


def name_reading(reading: ParseResult) -> Message:
    """Say of which day the books are, and in which currency."""
    day, asset = reading.given.cut_over, reading.given.asset
    return _("Existing records as of {day}, in {asset}", day=day, asset=asset)


def group_findings(reading: ParseResult) -> dict[str, Sequence[Finding]]:
    """Return the findings by the keys of `TITLES`, the gravest last."""
    return {
        "skipped": reading.skipped,
        "notes": reading.notes,
        "answered": reading.answered,
        "optional": reading.optional,
        "questions": reading.questions,
        "problems": reading.problems,
    }


def describe_outcome(reading: ParseResult) -> Message:
    """Return in a sentence whether books can be made, and what is next."""
    if reading.outcome is Outcome.REFUSED:
        return _(
            "The opening balances cannot be built. Problems: {problems:,}; questions: {questions:,}. Correct "
            "the files, and check them again.",
            problems=len(reading.problems),
            questions=len(reading.questions),
        )
    if reading.outcome is Outcome.QUESTIONS:
        return _("Open questions: {count:,}. Next: coopd import resolve FOLDER", count=len(reading.questions))
    if reading.only:
        return _("Everything was read, but control totals were not checked.")
    return _("All totals agree. Next: coopd import build FOLDER")


def describe_choice(choice: Choice, *, private: bool = False) -> Message:
    """Return an answer with its meaning."""
    meaning = join_messages(filter(None, (choice.text, "" if private else printable(choice.shown))), " ")
    value = printable(choice.value)
    return _("{value} ({meaning})", value=value, meaning=meaning) if meaning else verbatim(value)


def count_rows(reading: ParseResult) -> list[tuple[Message, str]]:
    """Return how many members and loans were read."""
    return [
        (_("members"), f"{len(reading.members):,}"),
        (_("loans"), f"{len(reading.loans):,}"),
    ]


def list_totals(reading: ParseResult) -> list[TotalLine]:
    """Return the control totals that are not zero on both sides."""
    books = {control.of: control.books for control in reading.controls}
    lines = [
        TotalLine(total.label, reading.totals.get(of, 0), books.get(of), _split_total(reading, of))
        for of, total in TOTALS.items()
    ]
    return [line for line in lines if line.rows or line.books]


def _format_totals(reading: ParseResult) -> Iterator[Sequence[str]]:
    def money(amount: int) -> str:
        return format_amount(amount, reading.given.decimals)

    yield from count_rows(reading)
    if reading.controls:
        yield "", *TOTAL_HEADS
    for label, rows, books, parts in list_totals(reading):
        if books is None:
            yield label, money(rows)
        else:
            yield label, money(rows), money(books), money(rows - books) if rows != books else "-"
        for name, amount in parts.items():
            yield verbatim("  ") + name, money(amount)


def _format_preview(reading: ParseResult, language: str, numbers: Sequence[str]) -> list[str]:
    previews, decimals = preview_loans(reading.loans, reading.given), reading.given.decimals
    if not previews and not numbers:
        return []
    wanted = {spell_loan(number): number for number in numbers}
    shown = (
        [one for one in previews if spell_loan(one.number) in wanted] if wanted else previews[:LOANS_SHOWN]
    )
    total = FUTURE_INTEREST, format_amount(sum_future_interest(previews), decimals)
    lines = ["", translate(TITLE, language), *_line_up([total], language, right=(1,))]
    lines += _line_up([HEADS, *(one.list_cells(decimals) for one in shown)], language, right=(1, 4, 5, 6))
    found = {spell_loan(one.number) for one in shown}
    remarks = [
        _("{loan}: no such running loan was read", loan=printable(number))
        for key, number in wanted.items()
        if key not in found
    ]
    if not wanted and len(previews) > len(shown):
        more = len(previews) - len(shown)
        remarks.append(_("and {more:,} more; --loan NUMBER shows one, --json lists all", more=more))
    return lines + [f"  {translate(remark, language)}" for remark in remarks]


def _split_total(reading: ParseResult, of: str) -> Counter[str]:
    """Return savings by product, and loans by the days that they are late."""
    parts: Counter[str] = Counter()
    for deposit in (one for member in reading.members for one in member.deposits) if of == "savings" else ():
        parts[deposit.product] += deposit.balance
    if of != "loans.principal":
        return Counter({printable(name): amount for name, amount in parts.items()})
    bands: Counter[int] = Counter()
    for loan in reading.loans:
        late = loan.count_days_late(reading.given.cut_over)
        bands[sum(late > last for last in _BANDS)] += 0 if loan.is_charged_off else loan.principal
    return Counter({_name_band(band): amount for band, amount in sorted(bands.items())})


def _name_band(band: int) -> Message:
    if not band:
        return _("not overdue")
    if band == len(_BANDS):
        return _("over {days} days overdue", days=_BANDS[-1])
    return _("{first} to {last} days overdue", first=_BANDS[band - 1] + 1, last=_BANDS[band])


def list_accounts(reading: ParseResult, *, private: bool = False) -> Iterator[Sequence[str]]:
    """Yield each account's name and balance, and the number and name of its class."""
    for account in reading.accounts:
        code = (
            account.code if account.code != account.name and (account.code.isdigit() or not private) else ""
        )
        label = code if private else f"{code} {account.name}".strip()
        balance = format_amount(account.balance, reading.given.decimals)
        yield printable(label), balance, str(account.ledger_class or "?"), name_class(account.ledger_class)


def _list_findings(findings: Sequence[Finding], private: bool) -> Iterator[Message]:
    counts: Counter[str] = Counter()
    for finding in findings:
        counts[finding.code] += 1
        if counts[finding.code] > _SHOWN:
            continue
        line = finding.describe(private=private)
        if not isinstance(finding, Question):
            yield line + (f"  [{finding.code}]" if "." in finding.code else "")
        elif finding.answer is not None:
            yield line + f" -> {printable(str(finding.answer))}"
        else:
            choices = [
                describe_choice(choice, private=private) for choice in finding.choices[:_CHOICES_SHOWN]
            ]
            more = ["..."] if len(finding.choices) > _CHOICES_SHOWN or finding.others else []
            yield line
            between = "\n      | " if "loan" in finding.facts else " | "  # Readings of a loan are long.
            yield verbatim(f'    "{printable(finding.id)}" = ') + join_messages([*choices, *more], between)
    for code, count in counts.items():
        if count > _SHOWN:
            yield _("and {more:,} more of {code}; --json lists all", more=count - _SHOWN, code=code)


def _line_up(rows: Sequence[Sequence[str]], language: str, right: tuple[int, ...]) -> list[str]:
    """Return rows as indented lines whose columns line up."""
    texts = [[one.render(language) if isinstance(one, Message) else one for one in row] for row in rows]
    return indent(line_up(texts, right), "  ").splitlines()
