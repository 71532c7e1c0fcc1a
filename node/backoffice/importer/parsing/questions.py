"""Collect the findings of one reading, and answer its questions from answers.toml."""

import hashlib
from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from node.backoffice.importer.parsing.answers_file import Answers, get_topic, read_answer
from node.backoffice.importer.parsing.findings import Answer, Choice, Finding, Question
from node.backoffice.importer.parsing.synonyms import Vocabulary
from node.backoffice.importer.source_data import ImportOptions
from node.common.amounts import format_amount
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput
from node.common.spreadsheets.cell_refs import CellRef

_IN_ID: Final = 20
"""Cells or rows that the id of a question lists."""


class Findings:
    """The findings, questions and answers that all steps of parsing share.

    One fault shall give one finding. So a step that had to leave something open says so here, and later steps
    keep back what would only follow from it.

    Attributes:
        unsure: control totals whose rows are not all known, by the first word of their name.
        has_gaps: a file or table could not be read at all.
        is_undecided: it is open which of several tables counts.
    """

    def __init__(self, given: ImportOptions, vocabulary: Vocabulary, answers: Answers) -> None:
        self.given = given
        self.vocabulary = vocabulary
        self.questions: list[Question] = []
        self.answered: list[Question] = []
        self.optional: list[Question] = []
        self.problems: list[Finding] = []
        self.notes: list[Finding] = []
        self.skipped: list[Finding] = []
        self.unsure: set[str] = set()
        self.has_gaps = False
        self.is_undecided = False
        self._answers = answers
        self._keys = {get_topic(subject): key for key, subject in answers.subjects.items()}
        self._ids: Counter[str] = Counter()
        self._topics: Counter[str] = Counter()

    def money(self, amount: int) -> str:
        """Write minor units for people."""
        return format_amount(amount, self.given.decimals)

    def refuse(self, code: str, place: CellRef, text: Message, shown: str = "", **facts: object) -> None:
        """Record a problem."""
        self.problems.append(Finding(code, place, text, shown, facts))

    def note(self, code: str, place: CellRef, text: Message, shown: str = "", **facts: object) -> None:
        """Record what people should know."""
        self.notes.append(Finding(code, place, text, shown, facts))

    def skip(self, why: str, place: CellRef, text: Message, shown: str = "", **facts: object) -> None:
        """Record what was not read as data."""
        self.skipped.append(Finding(why, place, text, shown, facts))

    def ask(
        self,
        finding: Finding,
        choices: Sequence[Choice],
        about: object,
        *,
        value: object = None,
        key: str = "",
        others: Collection[str] = (),
        amounts: Mapping[str, int] | None = None,
        is_optional: bool = False,
    ) -> Answer | None:
        """Return the answer that was given; without one, record the question.

        Args:
            about: says what is asked, without its place. An answer holds only while this stays the same.
            value: may change from export to export; then the answer still holds, and that is told.
            key: stands in the id for cells and rows.
            is_optional: the books can be built without an answer.
        """
        subject = f"{self._make_topic(finding, about)}.{_digest(value)}"
        self._topics[repr((finding.code, about))] += 1
        question = Question(
            *(finding.code, finding.place, finding.text, finding.shown, finding.facts),
            *(self._make_id(finding, key), subject, tuple(choices), amounts or {}, others),
        )
        answer = self._look_up(question)
        if answer is None:
            (self.optional if is_optional else self.questions).append(question)
        else:
            self.answered.append(question.with_answer(answer))
        return answer

    def recall(self, finding: Finding, choices: Sequence[Choice], about: object) -> Answer | None:
        """Return the answer to a question that need not be asked now, if it has one."""
        if self._find_key(self._make_topic(finding, about), _name_question(finding, "")) is None:
            return None
        return self.ask(finding, choices, about)

    def _make_topic(self, finding: Finding, about: object) -> str:
        topic = repr((finding.code, about))
        return f"#{_digest((topic, self._topics[topic] + 1))}"

    def _find_key(self, topic: str, question_id: str) -> str | None:
        """Return the key of an answer: by its subject, or by its place if it was entered by hand."""
        answers, key = self._answers, self._keys.get(topic)
        if key not in answers.by_id:
            key = None if question_id in answers.subjects else question_id
        return key if key in answers.by_id else None

    def _make_id(self, finding: Finding, key: str) -> str:
        short = _name_question(finding, key)
        self._ids[short] += 1
        return short if self._ids[short] == 1 else f"{short} ({self._ids[short]})"

    def _look_up(self, question: Question) -> Answer | None:
        answers, key = self._answers, self._find_key(get_topic(question.subject), question.id)
        if key is None:
            return None
        try:
            answer = read_answer(question, answers.by_id[key], self.given.decimals)
        except BadInput as bad:
            self.note("answer.unusable", question.place, bad.why)
            return None
        if key not in answers.subjects:
            text = _(
                "the answer {answer} was entered by hand, so it applies to this location whatever it "
                "contains",
                answer=repr(answer),
            )
            self.note("answer.by_place", question.place, text, question.shown)
        elif answers.subjects[key] != question.subject:
            text = _(
                "the answer {answer} was given for a different amount, and has been reused",
                answer=repr(answer),
            )
            self.note("answer.carried", question.place, text, question.shown)
        return answer


def _name_question(finding: Finding, key: str) -> str:
    place = finding.place
    parts = [str(part) for part in place.cells or place.rows]
    key = key or (",".join(parts) if len(parts) <= _IN_ID else f"{parts[0]}..{parts[-1]}")
    return f"{finding.code} {'!'.join(filter(None, (place.file, key)))}".strip()


def _digest(value: object) -> str:
    return hashlib.sha256(repr(value).encode()).hexdigest()[:12]
