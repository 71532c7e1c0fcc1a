"""`coopd import check` and `coopd import resolve`: check the existing records and resolve open questions."""

import sys
import textwrap
from collections.abc import Sequence
from pathlib import Path
from typing import Annotated, Final, Literal

from cyclopts import Parameter

from node.backoffice.importer.options import GivenOptions, find_only
from node.backoffice.importer.parsing.answers_file import read_answer, save_answers
from node.backoffice.importer.parsing.findings import Answer, Question
from node.backoffice.importer.parsing.json_form import to_json
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.parsing.result import ParseResult
from node.backoffice.importer.parsing.result_summary import describe_choice, describe_reading
from node.cli.operator.import_options import Given, find_given
from node.cli.prompts import Unclear, prompt_for
from node.cli.session import session
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput

Only = Literal["members", "loans", "accounts"]
Settings = Annotated[tuple[str, ...], Parameter(negative=())]

_EXITS: Final = {"ready": Exit.OK, "refused": Exit.REFUSED, "questions": Exit.QUESTIONS}


def read(
    folder: Path,
    /,
    *,
    loan: Settings = (),
    only: Only | None = None,
    private: bool = False,
    given: Given = None,
) -> int:
    """Check the files from the previous system, and show totals, problems and questions. Nothing is written.

    The exit code is 0 if the files are ready, 1 if there are problems and 6 if there are open questions.

    Args:
        folder: Directory with the files as they were saved: .xlsx, .xls, .csv, .tsv, .txt.
        loan: Show what this loan will ask for, instead of the most unusual loans. May be repeated.
        only: Read only one kind of record, without control totals.
        private: Show cell references, but no names or cell contents.
        given: What is known ahead of the files.
    """
    options = given or GivenOptions()
    return _show(
        read_books(folder, find_given(folder, options), only=only or find_only(options)),
        private=private,
        loans=loan,
    )


def answer(
    folder: Path,
    /,
    *,
    settings: Annotated[Settings, Parameter(name="--set")] = (),
    only: Only | None = None,
    private: bool = False,
    given: Given = None,
) -> int:
    """Resolve the open questions one by one. Answers are saved in answers.toml and not asked for again.

    The exit codes are the same as for `coopd import check`.

    Args:
        folder: Directory with the existing records.
        settings: Give an answer without a prompt: "ID=ANSWER", or "CODE=ANSWER" for all open questions with
            that code, such as "date.order=dmy". May be repeated.
        only: Read only one kind of record, without control totals.
        private: Show cell references, but no names or cell contents.
        given: What is known ahead of the files.
    """
    options = given or GivenOptions()
    known, kind = find_given(folder, options), only or find_only(options)
    reading = read_books(folder, known, only=kind)
    if not settings and reading.questions and not sys.stdin.isatty():
        raise _no_answer(_("this session is not interactive, so questions cannot be asked."))
    # Answers that were written by hand are tied to what they are about.
    save_answers(
        folder, [(one, one.answer) for one in reading.answered if one.answer is not None], known.cut_over
    )
    left, passed = list(settings), set[str]()
    while (
        _apply(folder, reading, left) if settings else _prompt_all(folder, reading, passed, private=private)
    ):
        reading = read_books(folder, known, only=kind)  # An answer can lead to further questions.
    if left:
        raise _no_answer(_("{setting!r} does not match any question for this folder.", setting=left[0]))
    return _show(reading, private=private)


def _show(reading: ParseResult, *, private: bool, loans: Sequence[str] = ()) -> int:
    terminal = session.terminal
    value = to_json(reading, terminal.language, private=private) if terminal.json else None
    terminal.show(value, lambda: describe_reading(reading, terminal.language, private=private, loans=loans))
    return _EXITS[reading.outcome]


def _apply(folder: Path, reading: ParseResult, settings: list[str]) -> bool:
    """Save and remove the settings that name a question; return whether any did."""
    answers: dict[str, tuple[Question, Answer]] = {}
    count = len(settings)
    for setting in tuple(settings):
        named = [
            (one, one.id)
            for one in (*reading.questions, *reading.optional, *reading.answered)
            if setting.startswith(f"{one.id}=")
        ]
        by_code = [
            (one, one.code)
            for one in reading.questions
            if setting.startswith(f"{one.code}=") and one.id not in answers
        ]
        for question, key in named or by_code:
            answers[question.id] = (
                question,
                read_answer(question, setting[len(key) + 1 :], reading.given.decimals),
            )
        if named or by_code or any(setting.startswith(f"{one.code}=") for one in reading.answered):
            settings.remove(setting)
    save_answers(folder, answers.values())
    return len(settings) < count and bool(answers)


def _prompt_all(folder: Path, reading: ParseResult, passed: set[str], *, private: bool) -> bool:
    """Ask what was not passed over, and save each answer at once; return whether any was given."""
    optional = reading.optional if sys.stdin.isatty() else ()
    questions = [one for one in reading.questions or optional if one.subject not in passed]
    for count, question in enumerate(questions, 1):
        sys.stderr.write(
            f"\n{count}/{len(questions)}  {session.terminal.translate(question.describe(private=private))}\n"
        )
        given = _prompt(question, reading.given.decimals, private=private)
        if given is None:
            passed.add(question.subject)
        else:
            save_answers(folder, [(question, given)])
    return any(one.subject not in passed for one in questions)


def _prompt(question: Question, decimals: int, *, private: bool) -> Answer | None:
    terminal = session.terminal
    lines: list[str] = [describe_choice(choice, private=private) for choice in question.choices]
    if question.others:
        lines.append(_("or any member number"))
    if question.amounts:
        form = "; ".join(f"{name}=..." for name in question.amounts)
        lines.append(_("or other amounts: {form}", form=form))
    sys.stderr.write(_list(lines))

    def read_typed(text: str) -> Answer | None:
        try:
            return read_answer(question, text, decimals) if text else None
        except BadInput as bad:
            raise Unclear(bad.why) from None

    prompt = _("Answer (or press Enter to skip for now)")
    return prompt_for(terminal, "--set", terminal.translate(prompt), read_typed, None)


def _list(lines: Sequence[str]) -> str:
    """Return choices below each other; many short ones as a paragraph."""
    shown = list(map(session.terminal.translate, lines))
    if all(" " not in line for line in lines):
        return textwrap.fill("  ".join(shown), 100, initial_indent="  ", subsequent_indent="  ") + "\n"
    return "".join(f"  {line}\n" for line in shown)


def _no_answer(why: Message) -> Failure:
    return Failure(
        _("An answer was not accepted."),
        why,
        _('list the questions with coopd import check, then add --set "ID=ANSWER"'),
        "books.answer",
        Exit.USAGE,
    )
