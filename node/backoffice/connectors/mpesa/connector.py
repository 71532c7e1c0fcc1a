"""The functions of a connector, for M-Pesa. Only the Pull Transactions API confirms a payment."""

import base64
import re
import time
from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any, Final

from node.backoffice.connectors.interface import (
    Callback,
    Connector,
    Link,
    Outcome,
    PayingConnector,
    Payout,
    Poll,
    Prompt,
    ProviderError,
    Purpose,
    Reply,
    Status,
)
from node.backoffice.connectors.mpesa import messages
from node.backoffice.connectors.mpesa.daraja import Answer, Daraja, NoAnswer
from node.backoffice.connectors.mpesa.settings import MpesaSettings, read_mpesa_settings
from node.common.i18n.message import Message, _
from node.common.settings_table import SettingsTable

PULL_SECONDS: Final = 48 * 3_600 - 120
"""How far back Daraja lists payments, less a margin for its clock."""
OVERLAP_SECONDS: Final = 15 * 60
"""Each poll begins so long before the end of the last, since a payment can be listed late."""
SWEEP_SECONDS: Final = 3_600
"""So often a poll covers all that Daraja still lists."""

_PULL: Final = "/pulltransactions/v1/query"
_PAY: Final = "/mpesa/b2c/v3/paymentrequest"
_THROTTLED: Final = ("500.003.02", "500.003.03")
"""Such a request is repeated under the same ID, which Daraja refuses if it has taken the first after all."""
_MEMBERS_FIELDS: Final = re.compile("Invalid (PartyB|Amount)")
_ACCEPTED: Final = {"ResultCode": "0", "ResultDesc": "Accepted"}
_INVALID_ACCOUNT: Final = {"ResultCode": "C2B00012", "ResultDesc": "Rejected"}


def read_settings(table: SettingsTable) -> Callable[[Link], Connector]:
    """Check the table of an account, and return what makes its connector."""
    return partial(Mpesa, read_mpesa_settings(table))


class Mpesa(PayingConnector):
    """The connector of one short code."""

    def __init__(self, settings: MpesaSettings, _link: Link) -> None:
        self._settings, self._daraja = settings, Daraja(settings)
        self.listen, self.pays, self.prompts = (
            settings.listen,
            bool(settings.initiator),
            bool(settings.passkey),
        )

    def close(self) -> None:
        """Close the connection to Daraja."""
        self._daraja.close()

    def connect(self) -> None:
        """Fetch a token if necessary."""
        self._daraja.sign_in()

    def test(self) -> list[Message]:
        """Fetch a token, and list the payments of the last minutes."""
        now = int(time.time())
        if failure := self._pull(now - OVERLAP_SECONDS, now)[1]:
            raise ProviderError(failure)
        return [_("Daraja accepts the consumer key and lists the payments of the short code.")]

    # --- money in

    def poll(self, cursor: str) -> Poll:
        """List payments. The cursor holds the times of the last poll, the last sweep and the end of a gap."""
        now = int(time.time())
        polled, swept, gap = map(int, (cursor or "0 0 0").split())
        oldest, is_sweep = now - PULL_SECONDS, not 0 <= now - swept < SWEEP_SECONDS
        rows, failure = self._pull(
            oldest if is_sweep else max(oldest, min(polled, now) - OVERLAP_SECONDS), now
        )
        entries = [entry for entry in map(messages.read_pulled, rows) if entry is not None]
        gap, warnings = oldest if 0 < polled < oldest else gap, []
        if len(entries) < len(rows):
            unread = _("Daraja listed payments that cannot be read: {n}. The statement will post them.")
            warnings.append(unread(n=len(rows) - len(entries)))
        if gap > oldest - PULL_SECONDS:
            missed = _("Daraja no longer lists the payments before {time}. Import the statement for them.")
            warnings.append(missed(time=_format_time(gap)))
        reached = cursor if failure else f"{now} {now if is_sweep else swept} {gap}"
        return Poll(entries, reached, warnings=warnings, failure=failure)

    def _pull(self, start: int, end: int) -> tuple[list[Any], Message | None]:
        """Fetch pages until one brings nothing new, since their size is not documented.

        Returns the rows that have arrived, and why there may be more.
        """
        window = {"StartDate": _format_time(start), "EndDate": _format_time(end)}
        rows: dict[str, Any] = {}
        offset, known = 0, -1
        while len(rows) > known:
            request = {"ShortCode": self._settings.short_code, **window, "OffSetValue": str(offset)}
            try:
                page, known = _read_page(self._daraja.post(_PULL, request)), len(rows)
            except ProviderError as error:
                return list(rows.values()), error.why
            rows |= {repr(row): row for row in page}
            offset += len(page)
        return list(rows.values()), None

    def prompt(self, prompt: Prompt, path: str) -> None:
        """Send an STK push. Its result only causes a poll."""
        code, stamp = (
            self._settings.short_code,
            f"{datetime.fromtimestamp(time.time(), messages.KENYA):%Y%m%d%H%M%S}",
        )
        request = {
            "BusinessShortCode": code,
            "Password": base64.b64encode(f"{code}{self._settings.passkey}{stamp}".encode()).decode(),
            "Timestamp": stamp,
            "TransactionType": "CustomerPayBillOnline",
            "Amount": str(int(prompt.amount)),
            "PartyA": prompt.phone,
            "PartyB": code,
            "PhoneNumber": prompt.phone,
            "CallBackURL": self._make_url(path, "prompt"),
            "AccountReference": prompt.reference,
            "TransactionDesc": "Pay-in",
        }
        self._post("/mpesa/stkpush/v1/processrequest", request, "0")

    def register(self, path: str) -> list[Message]:
        """Register for the Pull Transactions API, and register the URLs for validation and confirmation."""
        settings = self._settings
        if not settings.nominated_number:
            raise ProviderError(_("Registering needs `nominated_number` in bank.toml."))
        pull = {
            "ShortCode": settings.short_code,
            "RequestType": "Pull",
            "NominatedNumber": settings.nominated_number,
            "CallBackURL": self._make_url(path, "pull"),
        }
        self._post("/pulltransactions/v1/register", pull, "1000", "1001")
        urls = {
            "ShortCode": settings.short_code,
            "ResponseType": "Completed",
            "ConfirmationURL": self._make_url(path, "confirmation"),
            "ValidationURL": self._make_url(path, "validation"),
        }
        self._post("/mpesa/c2b/v2/registerurl", urls, "0", "00000000")
        return [_("The short code is registered for the Pull Transactions API and for callbacks.")]

    # --- money out

    def send(self, payout: Payout, path: str) -> Outcome:
        """Make a B2C request. Only a 4xx with one of Daraja's own codes for it is a refusal."""
        if payout.amount != int(payout.amount):
            return Outcome(Status.REFUSED, "cents")
        request = {
            "OriginatorConversationID": payout.id,
            "InitiatorName": self._settings.initiator,
            "CommandID": "BusinessPayment",
            "Amount": str(int(payout.amount)),
            "PartyB": payout.destination,
            "Occassion": payout.reference,  # So Daraja spells it here.
        }
        try:
            answer = self._daraja.post(_PAY, request | self._describe(payout, path))
        except NoAnswer:
            return messages.UNKNOWN
        if answer.status == 200 and answer.code == "0":
            return Outcome(Status.ACCEPTED)
        if answer.status == 429 or answer.code in _THROTTLED:
            raise ProviderError(answer.describe(_PAY), "busy")
        if not (400 <= answer.status < 500 and answer.code.startswith(f"{answer.status}.")):
            return Outcome(Status.UNKNOWN, answer.code)
        is_members = _MEMBERS_FIELDS.search(str(answer.body.get("errorMessage")))
        return Outcome(Status.REFUSED, answer.code, cause=None if is_members else "failing")

    def ask(self, payout: Payout, path: str) -> None:
        """Make a Transaction Status query."""
        request = {
            "Initiator": self._settings.initiator,
            "CommandID": "TransactionStatusQuery",
            "OriginalConversationID": payout.id,
            "IdentifierType": "4",
            "Occasion": payout.reference,
        }
        self._post("/mpesa/transactionstatus/v1/query", request | self._describe(payout, path), "0")

    def _describe(self, payout: Payout, path: str) -> dict[str, str]:
        """Return the fields that both requests about a pay-out have."""
        return {
            "SecurityCredential": self._settings.security_credential,
            "PartyA": self._settings.short_code,
            "Remarks": payout.reference,
            "ResultURL": self._make_url(path, "result"),
            "QueueTimeOutURL": self._make_url(path, "timeout"),
        }

    # --- callbacks

    def on_callback(self, request: Callback) -> Reply:
        """Read a callback. Those about payments are unsigned, so they only cause a poll."""
        body = messages.read_json(request.body)
        if request.payout is not None:
            read = (
                messages.read_payout_result
                if request.purpose is Purpose.SEND
                else messages.read_status_result
            )
            return Reply(
                _ACCEPTED, read(request.payout, body) if request.topic == "result" else messages.UNKNOWN
            )
        if request.topic == "validation":
            return Reply(_INVALID_ACCOUNT if messages.is_mistyped(body) else _ACCEPTED)
        announcement = messages.read_announcement(body) if request.topic == "confirmation" else None
        return Reply(_ACCEPTED, announcement=announcement, wants_poll=True)

    def _make_url(self, path: str, topic: str) -> str:
        return f"{self._settings.callback_url}/{path}/{topic}"

    def _post(self, path: str, request: dict[str, str], *successes: str) -> None:
        answer = self._daraja.post(path, request)
        if answer.status != 200 or answer.code not in successes:
            raise ProviderError(answer.describe(path))


def _format_time(seconds: int) -> str:
    return f"{datetime.fromtimestamp(seconds, messages.KENYA):%Y-%m-%d %H:%M:%S}"


def _read_page(answer: Answer) -> list[Any]:
    """Return the rows of an answer, which come as a list in a list. The codes 1001 and 500 mean none."""
    says_none = "any available transactions" in str(answer.body).lower() and "Response" not in answer.body
    if (answer.status, answer.code) in ((200, "1001"), (200, "500"), (500, "500")) or says_none:
        return []
    groups = answer.body.get("Response")
    if answer.status != 200 or answer.code != "1000" or not isinstance(groups, list):
        raise ProviderError(answer.describe(_PULL))
    return [row for group in groups for row in (group if isinstance(group, list) else [group])]
