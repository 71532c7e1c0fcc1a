"""What Daraja's answers and callbacks mean. Whatever cannot be read with certainty decides nothing."""

import json
import re
from contextlib import suppress
from datetime import datetime, timedelta, timezone
from decimal import Decimal
from typing import Any, Final

from node.backoffice.connectors.interface import Announcement, Entry, Outcome, Payout, Status
from node.backoffice.connectors.pauses import Cause
from protocol.contracts.bank.references import LETTERS, find_references, keep_alphanumeric

KENYA: Final = timezone(timedelta(hours=3))
"""Daraja and the statements of M-Pesa use East Africa Time."""
UNKNOWN: Final = Outcome(Status.UNKNOWN)
CLOCK_SECONDS: Final = 10 * 60
"""Daraja's clock may be so far behind the ledger's."""

_REFUSALS: Final[dict[str, Cause | None]] = {
    **dict.fromkeys(("2", "3", "4", "8", "2040", "SFC_IC0003")),
    "1": "funds",
    **dict.fromkeys(("2001", "8006"), "credentials"),
    **dict.fromkeys(("11", "21", "2006", "2028"), "account"),
}
"""The documented results of a declined pay-out, each with its cause if that is the co-op's and not the
member's. After any other result, its status is asked for.
"""
_FINAL_FAILURES: Final = ("cancelled", "declined", "expired")
_LIKE_A_REFERENCE: Final = re.compile(f"RF[0-9]{{2}}[{LETTERS}][0-9]{{4,}}")


def read_json(data: bytes) -> dict[str, Any]:
    """Return a JSON object with its numbers as they were written; anything else is an empty one."""
    try:
        found = json.loads(data, parse_float=str, parse_int=str)
    except (ValueError, RecursionError):
        return {}
    return found if isinstance(found, dict) else {}


def _match(pattern: str, value: object) -> str:
    return value.strip() if isinstance(value, str) and re.fullmatch(pattern, value.strip()) else ""


def _read_receipt(value: object) -> str:
    return _match("[A-Za-z0-9]{6,20}", value).upper()


def _read_amount(value: object) -> Decimal | None:
    text = _match(r"[0-9]{1,12}(\.[0-9]{1,2})?", value)
    return Decimal(text).quantize(Decimal("0.01")) if text else None


def _read_time(value: object, layout: str) -> datetime | None:
    with suppress(ValueError):
        return datetime.strptime(str(value), layout).replace(tzinfo=KENYA)
    return None


def read_pulled(row: object) -> Entry | None:
    """Return a payment that the Pull Transactions API has listed; None if it cannot be read."""
    if not isinstance(row, dict):
        return None
    receipt, amount = _read_receipt(row.get("transactionId")), _read_amount(row.get("amount"))
    try:
        moment = datetime.fromisoformat(str(row.get("trxDate")))
        day = (moment.astimezone(KENYA) if moment.tzinfo else moment).date()
    except (ValueError, OverflowError):
        return None
    if not receipt or amount is None:
        return None
    typed = str(row.get("billreference") or "")
    references = find_references(typed)
    reference = str(references[0]) if len(references) == 1 else ""
    return Entry(receipt, day, amount, reference, int(_match("[0-9]{1,6}", typed) or 0))


def read_announcement(body: dict[str, Any]) -> Announcement | None:
    """Return the payment of which a confirmation callback tells."""
    receipt, amount = _read_receipt(body.get("TransID")), _read_amount(body.get("TransAmount"))
    return Announcement(receipt, amount) if receipt and amount is not None else None


def is_mistyped(body: dict[str, Any]) -> bool:
    """Return whether a payer has tried to type a payment reference, and its check digits are wrong."""
    typed = str(body.get("BillRefNumber") or "")
    return bool(_LIKE_A_REFERENCE.search(keep_alphanumeric(typed))) and not find_references(typed)


def _read_result(body: dict[str, Any]) -> tuple[str, dict[str, Any]]:
    """Return the code and the parameters of a result; the code is empty unless the result is final."""
    result = body.get("Result")
    if not isinstance(result, dict) or result.get("ResultType", "0") != "0":
        return "", {}
    outer = result.get("ResultParameters")
    listed = outer.get("ResultParameter") if isinstance(outer, dict) else None
    pairs = [one for one in (listed if isinstance(listed, list) else [listed]) if isinstance(one, dict)]
    code = _match("[A-Za-z0-9_]{1,16}", result.get("ResultCode"))
    return code, {str(one.get("Key")): one.get("Value") for one in pairs}


def _is_other_phone(payout: Payout, party: object) -> bool:
    """Return whether a party such as `2547*****034 - A NAME` has other last digits. Any may be masked."""
    shown = re.match(r"\+?([0-9*]{9,15})(?![0-9A-Za-z*])", str(party))
    pairs = zip(reversed(shown[1] if shown else ""), reversed(payout.phone_ending), strict=False)
    return any(digit not in ("*", wanted) for digit, wanted in pairs)


def _read_payment(
    payout: Payout, receipt: object, amount: object, party: object, moment: datetime | None
) -> Outcome:
    if moment is None or not _read_receipt(receipt):
        return UNKNOWN
    if _read_amount(amount) != payout.amount or _is_other_phone(payout, party):
        return Outcome(Status.UNKNOWN, "other_payment")
    debit = Entry(_read_receipt(receipt), moment.date(), -payout.amount, payout.reference, 0, payout.id)
    return Outcome(Status.PAID, "0", debit)


def read_payout_result(payout: Payout, body: dict[str, Any]) -> Outcome:
    """Return what the result of a B2C request says."""
    code, values = _read_result(body)
    if code != "0":
        return Outcome(
            Status.REFUSED if code in _REFUSALS else Status.UNKNOWN, code, cause=_REFUSALS.get(code)
        )
    moment = _read_time(values.get("TransactionCompletedDateTime"), "%d.%m.%Y %H:%M:%S")
    receipt, amount = values.get("TransactionReceipt"), values.get("TransactionAmount")
    return _read_payment(payout, receipt, amount, values.get("ReceiverPartyPublicName"), moment)


def read_status_result(payout: Payout, body: dict[str, Any]) -> Outcome:
    """Return what the result of a status query says.

    Its code is that of the query. Even "not found" fails nothing, since the request may still be on its way.
    """
    code, values = _read_result(body)
    if _REFUSALS.get(code) == "credentials":
        return Outcome(Status.UNKNOWN, code, cause="credentials")
    status = str(values.get("TransactionStatus")).lower() if code == "0" else ""
    moment = _read_time(values.get("FinalisedTime"), "%Y%m%d%H%M%S")
    if moment is not None and moment.timestamp() < payout.requested - CLOCK_SECONDS:
        return Outcome(Status.UNKNOWN, "other_payment")
    if status in _FINAL_FAILURES:
        return Outcome(Status.REFUSED, status)
    if status != "completed":
        return UNKNOWN
    return _read_payment(
        payout, values.get("ReceiptNo"), values.get("Amount"), values.get("CreditPartyName"), moment
    )
