"""`coopd audit confirmations`: balance confirmation requests for a sample, their replies, and reminders."""

from collections import Counter
from pathlib import Path
from typing import Final, get_args

import msgspec

from node.backoffice.audit.confirmations import ConfirmationList, ConfirmationRequest, render_letters
from node.backoffice.audit.reply_codes import ReplyCode
from node.backoffice.audit.sampling import Population
from node.cli.operator.audit_access import Reader, open_reader
from node.cli.operator.audit_options import ReaderOptions
from node.cli.operator.audit_samples import WRITE_FILES, Sample
from node.cli.session import session, tr
from node.client.json_values import from_hex
from node.client.transactions import find_asset
from node.common.amounts import format_amount
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.columns import line_up
from node.common.i18n.message import Message, _
from node.common.i18n.vocabulary import choose_vocabulary
from node.common.parsing import read_json_file
from node.wallet.home import find_vault
from node.wallet.member_register import Entry, open_copy
from node.wallet.memo import derive_view_key
from protocol.contracts.audit import methods
from protocol.contracts.audit.records import NO_TEXT, Scope, Weight
from protocol.contracts.treasury.records import TREASURER

_ANSWERS: Final = {
    "agrees": _("agrees", "reply to a balance confirmation"),
    "differs": _("differs", "reply to a balance confirmation"),
    "silent": _("silent", "reply to a balance confirmation"),
}
_LIST_BYTES: Final = 16 << 20


def write_letters(
    options: ReaderOptions, file: Path, contact: str, day: str, agrees: list[int], differs: list[int]
) -> None:
    """Bring the list of a sample's letters up to date, and write those that are due."""
    sample, reader = read_json_file(file, Sample, _LIST_BYTES), open_reader(options)
    listed = file.with_name(f"{file.stem}-letters.json")
    book = read_json_file(listed, ConfirmationList, _LIST_BYTES) if listed.exists() else None
    day = reader.parse_day(day) if day else book.day if book else sample.day
    if book is None:
        book = _make_list(reader, sample, day)
    elif (book.commitment, book.day) != (sample.commitment, day):
        raise _refused(
            _("{file} belongs to a different sample or date.", file=listed),
            _("copy the sample to a file with a different name"),
        )
    _take_answers(reader, book, listed, agrees, differs)
    due = [one for one in book.letters if not one.written or one.needs_second(reader.now)]
    printed = _print(reader, book, due, file, contact) if due else None
    _save(book, listed)
    lines = [
        (
            tr("member {n}", n=one.member),
            book.format_code(one),
            tr(_ANSWERS[one.answer]),
        )
        for one in book.letters
    ]
    said = [line_up(lines)]
    if printed:
        said.append(
            tr("Balance confirmation requests to print: {count}, in {file}", count=len(due), file=printed)
        )
    rows = [
        {"member": one.member, "code": book.format_code(one), "answer": one.answer} for one in book.letters
    ]
    session.terminal.show(
        {"letters": rows, "written": len(due), "file": printed and str(printed)}, "\n".join(said)
    )


def _make_list(reader: Reader, sample: Sample, day: str) -> ConfirmationList:
    """Look up the balances of a day, as far as the engagement opens them."""
    engagement, asset = reader.find_engagement(), find_asset(reader.client, sample.currency)
    sums: dict[str, Counter[int]] = {}
    for of in get_args(Population):
        if engagement["terms"]["scope"] & (Scope.LOANS if of == "loans" else Scope.ACCOUNTS):
            sums[of] = Counter()
            for row in reader.list_holdings(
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
    reader: Reader, book: ConfirmationList, listed: Path, agrees: list[int], differs: list[int]
) -> None:
    """Note what the chain has, then what came by post; a no by post is raised in the reader's name."""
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
            if reply := reader.client.call("audit_replied", **asked)["value"]:
                one.answer = "differs" if reply["finding"] else "agrees"
        if one.member in agrees and one.answer == "silent":
            one.answer = "agrees"
        if one.member in differs and one.answer != "differs":
            reader.send(
                methods.raise_.instruction(
                    reader.address, book.engagement, Weight.MINOR, TREASURER, 0, NO_TEXT
                )
            )
            one.answer = "differs"
            _save(book, listed)


def _print(
    reader: Reader, book: ConfirmationList, due: list[ConfirmationRequest], sample: Path, contact: str
) -> Path:
    if not contact.strip():
        raise _refused(
            _("a balance confirmation request must say where to send the reply."),
            _('add: --contact "A. Okello, P.O. Box 12"'),
        )
    setup = reader.client.call("page_getSetup")
    choose_vocabulary(setup["chineseWords"])
    printed = sample.with_name(f"{sample.stem}-letters{'-2' if due[0].written else ''}.html")
    for one in due:
        one.written.append(reader.now)
    names = _find_names(reader, [one.member for one in due])
    with disk_errors("sample.disk", WRITE_FILES):
        page = render_letters(book, due, names, (setup["name"], contact), session.terminal.language)
        write_whole(printed, page.encode())
    return printed


def _find_names(reader: Reader, members: list[int]) -> dict[int, str]:
    """Find names in the copies of the register that registrars have sealed for the reader."""
    entries: dict[bytes, Entry] = {}
    if reader.find_engagement()["terms"]["scope"] & Scope.NAMES:
        for copy in find_vault(reader.wallet, reader.address).glob("*.copy"):
            entries |= open_copy(copy.read_bytes(), derive_view_key(reader.secret))[1]
    names = {}
    for member in members if entries else ():
        record = reader.client.call("members_member", member=member)["value"]
        if entry := record and entries.get(from_hex(record["kycCommit"])):
            names[member] = entry.name
    return names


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
