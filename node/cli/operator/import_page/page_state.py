"""All that the page shows, as JSON in one language. Amounts are minor units, as text."""

import shlex
from collections.abc import Sequence
from typing import Annotated, Any, Final, TypeAlias

import msgspec

from node.backoffice.importer.opening_summary import describe_notes, name_book
from node.backoffice.importer.parsing import loan_preview
from node.backoffice.importer.parsing.answers_file import ANSWERS_FILE
from node.backoffice.importer.parsing.counted_cash import name_amount
from node.backoffice.importer.parsing.findings import Finding, Question
from node.backoffice.importer.parsing.result_summary import (
    TITLES,
    TOTAL_HEADS,
    count_rows,
    group_findings,
    list_accounts,
    name_reading,
)
from node.backoffice.importer.uploads import list_uploads
from node.backoffice.importer.workbench import Destination, Made, Read, Workbench
from node.cli.operator.import_load import BEGIN_AS_BOARD, STEPS
from node.client.board import BoardSigner
from node.client.json_values import to_hex
from node.common.errors import OperationError
from node.common.failure import Failure, failure_of_error
from node.common.i18n.message import Message, join_messages
from node.common.spreadsheets.cell_refs import printable

FINDINGS_SHOWN_MAX: Final = 25
"""Of each list at once; the page turns to the others."""

Starts: TypeAlias = dict[str, Annotated[int, msgspec.Meta(ge=0)]]
"""The first finding to show, by the name of its list."""


def encode_json(value: object, language: str) -> bytes:
    """Encode data, and the messages in it in a language."""

    def render(message: object) -> str:
        assert isinstance(message, Message), f"{type(message).__name__} has no JSON"
        return _as_text(message.render(language))

    return msgspec.json.encode(value, enc_hook=render)


def describe_failure(failure: Failure) -> dict[str, Any]:
    """Return what happened, why and what to do, with the stable code."""
    return {"lines": [failure.what, failure.why, failure.do, failure.label]}


def describe_state(bench: Workbench, starts: Starts) -> dict[str, Any]:
    """Return how things stand. A silent node or a damaged answers.toml is told as `trouble`."""
    task, trouble, day = bench.task, None, None  # The task first: once it is gone, its results are there.
    try:
        day = bench.find_cut_over()
        bench.fetch_progress()
    except OperationError as error:
        trouble = describe_failure(failure_of_error(error))
    read, made, failed = bench.find_reading(), bench.find_book(), bench.failure
    count = task and task.step and STEPS[task.step](done=task.done, total=task.total)
    return {
        "coop": _describe_coop(bench.destination) if isinstance(bench.destination, Destination) else None,
        "folder": _as_text(str(bench.folder)),
        "quotedFolder": _as_text(shlex.quote(str(bench.folder))),
        "files": [
            {"name": _as_text(one.name), "bytes": one.size_bytes}
            for one in list_uploads(bench.folder)
            if one.name != ANSWERS_FILE
        ],
        "cutOver": day,
        "isBegun": bench.is_begun,
        "task": task and {"name": task.name, "count": count, "done": task.done, "total": task.total},
        "failure": failed and {"task": failed[0], **describe_failure(failed[1])},
        "trouble": trouble,
        "reading": read and _describe_reading(read, starts),
        "book": made and _describe_book(bench, made),
    }


def _describe_coop(to: Destination) -> dict[str, Any]:
    genesis_hash = to_hex(to.chain.genesis.compute_hash())
    return {"name": to.name, "genesisHash": genesis_hash, "chineseWords": to.chinese_words}


def _describe_reading(read: Read, starts: Starts) -> dict[str, Any]:
    reading = read.reading
    totals = [
        {
            "label": label,
            "rows": str(rows),
            "books": None if books is None else str(books),
            "parts": [(name, str(amount)) for name, amount in parts.items()],
        }
        for label, rows, books, parts in read.totals
    ]
    return {
        "title": name_reading(reading),
        "outcome": reading.outcome,
        "currency": {"symbol": reading.given.asset, "decimals": reading.given.decimals},
        "counts": count_rows(reading),
        "heads": TOTAL_HEADS,
        "totals": totals,
        "accounts": {"title": TITLES["accounts"], "items": list(list_accounts(reading))},
        "preview": _describe_preview(read, starts.get("preview", 0)),
        **{
            kind: {"title": TITLES[kind], **_describe_list(findings, starts.get(kind, 0))}
            for kind, findings in group_findings(reading).items()
        },
    }


def _describe_preview(read: Read, start: int) -> dict[str, Any]:
    previews, decimals = read.previews, read.reading.given.decimals
    start = start if start < len(previews) else 0
    return {
        "title": loan_preview.TITLE,
        "interest": (loan_preview.FUTURE_INTEREST, str(loan_preview.sum_future_interest(previews))),
        "heads": loan_preview.HEADS,
        "total": len(previews),
        "start": start,
        "step": FINDINGS_SHOWN_MAX,
        "items": [one.list_cells(decimals) for one in previews[start : start + FINDINGS_SHOWN_MAX]],
    }


def _describe_list(findings: Sequence[Finding], start: int) -> dict[str, Any]:
    start = start if start < len(findings) else 0
    items = [_describe_finding(one) for one in findings[start : start + FINDINGS_SHOWN_MAX]]
    return {"total": len(findings), "start": start, "step": FINDINGS_SHOWN_MAX, "items": items}


def _describe_finding(finding: Finding) -> dict[str, Any]:
    found: dict[str, Any] = {
        "code": finding.code,
        "place": finding.place.describe(),
        "shown": printable(finding.shown),
        "text": finding.text,
    }
    if not isinstance(finding, Question):
        return found
    said = finding.answer if isinstance(finding.answer, dict) else {}
    return found | {
        "subject": finding.subject,
        "choices": [
            (one.value, join_messages(filter(None, (one.text, printable(one.shown))), " "))
            for one in finding.choices
        ],
        "takesNumber": bool(finding.others),
        "amounts": [
            (name, name_amount(name), str(said.get(name, 0) if said else suggested))
            for name, suggested in finding.amounts.items()
        ],
        "answer": None if said or finding.answer is None else str(finding.answer),
    }


def _describe_book(bench: Workbench, made: Made) -> dict[str, Any]:
    book, state, decision = made.book, bench.book_state, bench.decision
    return {
        "title": name_book(book),
        "root": made.root,
        "currency": {"symbol": book.symbol, "decimals": book.decimals},
        "holdings": [(name, one.number, str(one.amount)) for name, one in made.holdings.items()],
        "notes": describe_notes(book),
        "stage": state.stage,
        "count": STEPS["parts"](done=state.parts_done, total=len(book.parts)),
        "done": state.parts_done,
        "total": len(book.parts),
        "question": BEGIN_AS_BOARD if isinstance(decision, BoardSigner) else None,
        "proposal": None if decision is None or isinstance(decision, BoardSigner) else decision.text,
    }


def _as_text(text: str) -> str:
    """Replace the bytes of a file's name that are no UTF-8."""
    return text.encode(errors="replace").decode()
