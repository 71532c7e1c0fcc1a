"""answers.toml: the answers to a folder's questions, and its cut-over day.

An answer stands under the id of its question, which names a cell. Rows move and files are renamed, so the
table `[subjects]` keeps a digest of what each answer was about: an answer follows its subject, not its cell.
"""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import date
from pathlib import Path
from typing import Any, Final

from node.backoffice.importer.parsing.findings import Answer, Question
from node.backoffice.terms.toml_writer import format_value
from node.common.errors import disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.parsing import BadInput, fold_name, parse_amount, parse_date, read_text_file
from node.common.spreadsheets.cell_refs import list_some, printable
from node.common.toml_file import TomlFile
from protocol.params import AMOUNT_MAX

ANSWERS_FILE: Final = "answers.toml"
CONFIRM: Final = "confirm"
"""The choice that takes the amounts which a question suggests."""

_CUT_OVER: Final = "cut_over"
_SUBJECTS: Final = "subjects"
_FILE_BYTES: Final = 64_000_000
_HEAD: Final = "# Answers for coopd import. Change or remove any line; amounts are minor units (cents)."


@dataclass(slots=True)
class Answers:
    """The content of answers.toml; answers and subjects by the id of their question."""

    cut_over: date | None = None
    by_id: dict[str, Any] = field(default_factory=dict)
    subjects: dict[str, str] = field(default_factory=dict)
    comments: tuple[str, ...] = (_HEAD,)


def get_topic(subject: str) -> str:
    """Return the part of a subject that says what was asked; the rest stands for the amount of that day."""
    return subject.partition(".")[0]


def load_answers(folder: Path) -> Answers:
    """Read the answers of a folder, if it has any.

    Raises:
        OperationError: the file cannot be read, or is not TOML.
    """
    path = folder / ANSWERS_FILE
    if not path.exists():
        return Answers()
    text = read_text_file(path, _FILE_BYTES)
    table = TomlFile(ANSWERS_FILE, text).table
    day, below = table.pop(_CUT_OVER, None), table.pop(_SUBJECTS, {})
    subjects = {}
    for key, value in below.items() if isinstance(below, dict) else ():
        if isinstance(value, str) and value.startswith("#"):
            subjects[key] = value
        else:
            table[key] = value  # Added by hand at the end of the file.
    comments = tuple(line for line in text.split("\n") if line.startswith("#"))
    return Answers(None if day is None else parse_date(str(day)), table, subjects, comments)


def list_answered_cards(folder: Path) -> tuple[str, ...]:
    """Return the names of the founding cards for which a folder has answers."""
    start = "member.card "
    return tuple(key.removeprefix(start) for key in load_answers(folder).by_id if key.startswith(start))


def read_answer(question: Question, answer: object, decimals: int = 0) -> Answer:
    """Return an answer as it is kept: one of the choices, or the amounts that were asked for.

    Args:
        answer: as typed, or as it stands in TOML or JSON. An amount is an integer of minor units, or a text
            such as "1,250.50"; several are a table, or a text such as "cash=1,250.50; bank=300".
        decimals: of the currency, for amounts that are text.

    Raises:
        BadInput: `books.answer`: the question does not take it.
    """
    if question.amounts:
        return _read_amounts(question, answer, decimals)
    values = [choice.value for choice in question.choices]
    if str(answer) in values or str(answer) in question.others:
        return str(answer)
    for value in values:
        if fold_name(value) == fold_name(str(answer)):
            return value
    raise _bad_answer(question, answer, values)


def save_answers(
    folder: Path, given: Iterable[tuple[Question, Answer]], cut_over: date | None = None
) -> None:
    """Put answers, and the day that they were given for, into answers.toml; on disk when it returns.

    Raises:
        OperationError: the file cannot be read or written.
    """
    answers = load_answers(folder)
    ids = {get_topic(subject): key for key, subject in answers.subjects.items()}
    for question, answer in given:
        if (earlier := ids.pop(get_topic(question.subject), None)) is not None:
            answers.by_id.pop(earlier, None)
            del answers.subjects[earlier]
        if question.id in answers.subjects and question.id in answers.by_id:
            # The cell holds something else now. What stood there may have moved, and keeps its answer.
            subject = answers.subjects[question.id]
            ids[get_topic(subject)] = aside = f"{question.code} {subject}"
            answers.by_id[aside], answers.subjects[aside] = answers.by_id[question.id], subject
        answers.by_id[question.id], answers.subjects[question.id] = answer, question.subject
        ids[get_topic(question.subject)] = question.id
    answers.cut_over = cut_over or answers.cut_over
    with disk_errors("books.disk", _("save the answers")):
        write_whole(folder / ANSWERS_FILE, _format(answers).encode())


def _format(answers: Answers) -> str:
    def lines(table: Mapping[str, Any]) -> list[str]:
        return [f"{format_value(key)} = {format_value(value)}" for key, value in table.items()]

    day = [f"{_CUT_OVER} = {answers.cut_over}"] if answers.cut_over else []
    subjects = {key: subject for key, subject in answers.subjects.items() if key in answers.by_id}
    return "\n".join(
        [*answers.comments, *day, *lines(answers.by_id), "", f"[{_SUBJECTS}]", *lines(subjects), ""]
    )


def _read_amounts(question: Question, answer: object, decimals: int) -> dict[str, int]:
    if isinstance(answer, str) and fold_name(answer) == CONFIRM:
        return dict(question.amounts)
    table = answer
    if isinstance(answer, str):
        table = {name.strip(): text for name, _, text in (part.rpartition("=") for part in answer.split(";"))}
    allowed = [CONFIRM, *(f"{name}=..." for name in question.amounts)]
    if not isinstance(table, dict) or not table or not table.keys() <= question.amounts.keys():
        raise _bad_answer(question, answer, allowed)
    amounts = {
        name: parse_amount(value, decimals, may_be_zero=True) if isinstance(value, str) else value
        for name, value in table.items()
    }
    if not all(type(amount) is int and 0 <= amount <= AMOUNT_MAX for amount in amounts.values()):
        raise _bad_answer(question, answer, allowed)
    return amounts


def _bad_answer(question: Question, answer: object, allowed: list[str]) -> BadInput:
    return BadInput(
        "books.answer",
        _("The answer cannot be used."),
        _(
            "{id}: {answer!r} is not one of: {allowed}.",
            id=printable(question.id),
            answer=answer,
            allowed=list_some(allowed),
        ),
        _("see the choices: coopd import check FOLDER"),
    )
