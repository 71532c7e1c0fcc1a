"""Compare a file that is about to be released at the bank with the batch that the officers approved.

Only differences that no bank reads are accepted: line ends, a byte order mark, indentation, quoting, empty
lines and the order of a CSV file's rows. A bank may read `400` otherwise than `400.00`, so that is refused.
"""

import csv
import io
import re
import xml.etree.ElementTree as ET
from collections import Counter
from collections.abc import Iterator
from itertools import zip_longest
from typing import Final

from node.backoffice.payouts.csv_file import parse_columns, write_csv
from node.backoffice.payouts.orders import Order, Payer
from node.backoffice.payouts.pain001 import write_pain001
from node.backoffice.payouts.writing import Ledger, make_order
from node.common.i18n.message import Message, _
from node.common.parsing import BadInput
from protocol.contracts.bank.payout_records import PAYOUT_BATCHES
from protocol.contracts.bank.records import get_linked

FILE_BYTES_MAX: Final = 8 * 1024 * 1024
"""About twice the file of the largest batch."""
_SHOWN_CHARS_MAX: Final = 200
_OTHER_ENCODING: Final = re.compile(r"""<\?xml[^>]*encoding\s*=\s*["'](?!utf-8["'])""", re.IGNORECASE)


def refuse_release(why: Message) -> BadInput:
    """Return the error of a file that must not go to the bank."""
    do = _("write the file again and do not edit it; if a payee or an amount differs, tell a supervisor")
    return BadInput("payout.differs", _("Do not release this file at the bank."), why, do)


def decode_file(data: bytes) -> str:
    """Return the text of a file.

    Raises:
        BadInput: payout.differs.
    """
    text = data.decode("utf-8-sig", errors="replace")
    if not data.endswith(text.encode()) or "\0" in text or _OTHER_ENCODING.match(text):
        raise refuse_release(_("it is not text in UTF-8, so another program has saved it."))
    return text


def check_file(ledger: Ledger, number: int, data: bytes) -> Order:
    """Check that a file orders exactly the pay-outs of a batch that awaits the bank; returns that order.

    Raises:
        BadInput: payout.differs, with the first difference.
    """
    batch, text = PAYOUT_BATCHES.get(ledger.view, PAYOUT_BATCHES.key(number)), decode_file(data)
    if batch is None or not batch.sent:
        raise refuse_release(_("the ledger has not recorded this batch as sent."))
    try:
        if text.lstrip().startswith("<"):
            return _check_xml(ledger, number, text)
        return _check_csv(ledger, number, text, get_linked(ledger.view, batch.account).terms.payout_columns)
    except BadInput as problem:
        raise refuse_release(problem.why) from None


def _quote(text: str) -> Message | str:
    """Quote a value so that a difference in invisible characters shows."""
    shown = "".join([one if one.isprintable() else ascii(one)[1:-1] for one in text[:_SHOWN_CHARS_MAX]])
    return f'"{shown}"' if text else _("nothing", "in a file")


def _refuse_difference(place: Message | str, found: str, wanted: str) -> BadInput:
    why = _("at {place}, the file has {found} where the batch has {wanted}.")
    return refuse_release(why(place=place, found=_quote(found), wanted=_quote(wanted)))


def _check_xml(ledger: Ledger, number: int, text: str) -> Order:
    if "<!" in text or "<?" in text[1:]:  # Parsers disagree about a value that these interrupt.
        raise refuse_release(_("its XML has a comment or a declaration that coopd does not write."))
    try:
        document = ET.fromstring(text)
    except ET.ParseError as error:
        raise refuse_release(_("its XML is damaged in line {n}.", n=error.position[0])) from None

    def read(tag: str) -> str:
        element = document.find(f".//{{*}}{tag}")
        return "" if element is None else "".join([one.text or "" for one in element.iter()]).strip()

    bank = read("DbtrAgt").removeprefix("NOTPROVIDED")
    payer = Payer(read("Dbtr/{*}Nm"), read("DbtrAcct"), bank, read("TwnNm"), read("Ctry"))
    order = make_order(ledger, number, payer)
    own = ET.fromstring(write_pain001(order, "03" if ".001.03}" in document.tag else "09"))
    reference, references = order.reference, {one.reference for one in order.transfers}
    for (__, found), (tag, wanted) in zip_longest(_walk(document), _walk(own), fillvalue=("", "")):
        if found != wanted:
            raise _refuse_difference(f"{reference} {tag}", found, wanted)
        if tag == "EndToEndId" and wanted in references:
            reference = wanted
    return order


def _walk(element: ET.Element) -> Iterator[tuple[str, str]]:
    """Yield all that an element consists of, each part with the name of the element that it belongs to."""
    name = element.tag.rpartition("}")[2]
    yield name, f"<{name}>"
    yield name, " ".join([f"{key}={value}" for key, value in sorted(element.items())])
    yield name, element.tag
    yield name, (element.text or "").strip() if len(element) else element.text or ""
    for child in element:
        yield from _walk(child)
        yield name, (child.tail or "").strip()
    yield name, f"</{name}>"


def _read_rows(text: str) -> list[tuple[int, tuple[str, ...]]]:
    reader = csv.reader(io.StringIO(text, newline=""), strict=True)
    try:
        return [(reader.line_num, tuple(row)) for row in reader if "".join(row).strip()]
    except csv.Error:
        raise refuse_release(_("line {n} is not valid CSV.", n=reader.line_num)) from None


def _check_csv(ledger: Ledger, number: int, text: str, columns: str) -> Order:
    (line, headings), *rows = _read_rows(text) or [(1, ())]
    first = dict(zip([one.field for one in parse_columns(columns)], rows[0][1] if rows else (), strict=False))
    order = make_order(ledger, number, Payer("", first.get("from", "")))
    own_headings, *own = [row for __, row in _read_rows(write_csv(order, columns).decode())]
    if headings != own_headings:
        raise _refuse_difference(_("line {n}", n=line), ",".join(headings), ",".join(own_headings))
    unmatched, missing = Counter(own), Counter(own) - Counter([row for __, row in rows])
    wanted = ",".join(next(iter(missing), ()))
    for line, row in rows:
        unmatched[row] -= 1
        if unmatched[row] < 0:
            raise _refuse_difference(_("line {n}", n=line), ",".join(row), wanted)
    if missing:
        raise _refuse_difference(_("its end", "of a file"), "", wanted)
    return order
