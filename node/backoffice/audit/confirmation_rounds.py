"""A round of balance confirmations for a sample: record the replies, and write the requests that are due."""

from collections import Counter
from functools import partial
from pathlib import Path
from typing import Final, NamedTuple, get_args

import msgspec

from node.backoffice.audit.auditor import Auditor
from node.backoffice.audit.confirmations import ConfirmationList, ConfirmationRequest, render_letters
from node.backoffice.audit.reply_codes import ReplyCode
from node.backoffice.audit.samples import WRITE_FILES, Sample
from node.backoffice.audit.sampling import Population
from node.backoffice.register import Register, identify_members, read_directory
from node.client.json_values import from_hex
from node.common.amounts import format_amount
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.message import Message, _
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.parsing import read_json_file
from protocol.contracts.audit import methods
from protocol.contracts.audit.records import NO_TEXT, Scope, Weight
from protocol.contracts.treasury.records import TREASURER

_LIST_BYTES: Final = 16 << 20


class ConfirmationRound(NamedTuple):
    """All requests of a sample, how many were written in this round, and the page to print that has them."""

    requests: ConfirmationList
    written: int
    file: Path | None


def update_confirmations(
    auditor: Auditor,
    file: Path,
    *,
    contact: str,
    day: str,
    agrees: list[int],
    differs: list[int],
    language: str,
) -> ConfirmationRound:
    """Update the list of requests beside the file of a sample, and write those that are due.

    Args:
        contact: the address for replies by post.
        agrees: members who have confirmed their balances by post; `differs` have disputed them.
    """
    sample = read_json_file(file, Sample, _LIST_BYTES)
    listed = file.with_name(f"{file.stem}-letters.json")
    book = read_json_file(listed, ConfirmationList, _LIST_BYTES) if listed.exists() else None
    day = auditor.parse_day(day) if day else book.day if book else sample.day
    if book is None:
        book = _make_list(auditor, sample, day)
    elif (book.commitment, book.day) != (sample.commitment, day):
        raise _refused(
            _("{file} belongs to a different sample or date.", file=listed),
            _("copy the sample to a file with a different name"),
        )
    _take_answers(auditor, book, listed, agrees, differs)
    due = [one for one in book.letters if not one.written or one.needs_second(auditor.now)]
    printed = _write_requests(auditor, book, due, file, contact, language) if due else None
    _save(book, listed)
    return ConfirmationRound(book, len(due), printed)


def _make_list(auditor: Auditor, sample: Sample, day: str) -> ConfirmationList:
    """Look up the balances of a day, as far as the engagement opens them."""
    engagement, asset = auditor.find_engagement(), auditor.find_currency(sample.currency)
    sums: dict[str, Counter[int]] = {}
    for of in get_args(Population):
        if engagement["terms"]["scope"] & (Scope.LOANS if of == "loans" else Scope.ACCOUNTS):
            sums[of] = Counter()
            for row in auditor.list_holdings(
                of, asset.number, day, sample.height if day == sample.day else None
            ):
                sums[of][row["member"]] += int(row["amount"])
    letters = [
        ConfirmationRequest(
            member,
            ReplyCode.draw(engagement["engagement"], member).letter,
            {of: format_amount(held[member], asset.decimals, asset.symbol) for of, held in sums.items()},
            written=[],
        )
        for member in sorted({one.member for one in sample.rows})
    ]
    return ConfirmationList(engagement["engagement"], sample.commitment, day, letters)


def _take_answers(
    auditor: Auditor, book: ConfirmationList, listed: Path, agrees: list[int], differs: list[int]
) -> None:
    """Note what the chain has, then what came by post; a no by post is raised in the auditor's name."""
    sent = {one.member: one for one in book.letters if one.written}
    for member in (*agrees, *differs):
        if member not in sent or (member in agrees and member in differs):
            raise _refused(
                _("member {n} was not sent a balance confirmation request, or is listed twice.", n=member),
                _("use the member number on the returned form"),
            )
    for one in sent.values():
        if one.answer != "differs":
            asked = {"engagement": book.engagement, "member": one.member, "letter": one.number}
            if reply := auditor.account.call("audit_replied", **asked)["value"]:
                one.answer = "differs" if reply["finding"] else "agrees"
        if one.member in agrees and one.answer == "silent":
            one.answer = "agrees"
        if one.member in differs and one.answer != "differs":
            auditor.send(
                methods.raise_.instruction(
                    auditor.address, book.engagement, Weight.MINOR, TREASURER, 0, NO_TEXT
                )
            )
            one.answer = "differs"
            _save(book, listed)


def _write_requests(
    auditor: Auditor,
    book: ConfirmationList,
    due: list[ConfirmationRequest],
    sample: Path,
    contact: str,
    language: str,
) -> Path:
    if not contact.strip():
        raise _refused(
            _("a balance confirmation request must say where to send the reply."),
            _('add: --contact "A. Okello, P.O. Box 12"'),
        )
    setup = auditor.account.call("page_getSetup")
    choose_vocabulary(setup["chineseWords"])
    printed = sample.with_name(f"{sample.stem}-letters{'-2' if due[0].written else ''}.html")
    for one in due:
        one.written.append(auditor.now)
    names = _find_names(auditor, [one.member for one in due])
    with disk_errors("sample.disk", WRITE_FILES):
        page = render_letters(book, due, names, (setup["name"], contact), language)
        write_whole(printed, page.encode())
    return printed


def _find_names(auditor: Auditor, members: list[int]) -> dict[int, str]:
    """Find the names of some members, if the engagement covers names."""
    if not auditor.find_engagement()["terms"]["scope"] & Scope.NAMES:
        return {}
    register = Register(auditor.wallet, auditor.address, lambda: iter([auditor.secret]))
    records = {
        one: row for one in members if (row := auditor.account.call("members_member", member=one)["value"])
    }
    accounts = [(row["account"], from_hex(row["kycCommit"])) for row in records.values()]
    entries = identify_members(accounts, partial(read_directory, auditor.account), register.find_entries)
    return {member: entry.name for member, entry in zip(records, entries, strict=True) if entry.name}


def _save(book: ConfirmationList, listed: Path) -> None:
    with disk_errors("sample.disk", WRITE_FILES):
        write_whole(listed, msgspec.json.format(msgspec.json.encode(book)))


def _refused(why: Message, do: Message) -> Failure:
    return Failure(
        _("No balance confirmation requests were created."),
        why,
        do,
        "letters.incomplete",
        Exit.USAGE,
    )
