"""Text messages through any HTTP gateway: its settings, the request that it gets, and the length of a text.

*Source*: 3GPP TS 23.038 (the default alphabet) and TS 23.040 (concatenated messages).
"""

import json
import re
import ssl
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final
from urllib.parse import SplitResult, quote, urlencode

import phonenumbers

from node.common.i18n.message import _
from node.common.settings_table import SettingsTable

SEGMENTS_MAX: Final = 2
"""Of one text. A gateway bills each segment."""
MESSAGES_A_DAY: Final = 500
"""The default of `maximum_a_day`."""
MESSAGES_A_DAY_MAX: Final = 1_000_000
_RESERVE_DIVISOR: Final = 10
"""A tenth of a day's messages is kept for urgent ones, so that reminders cannot crowd out a warning."""
_CONTENT_TYPES: Final = {"form": "application/x-www-form-urlencoded", "json": "application/json", "query": ""}
SMS_KEYS: Final = (
    *("url", "country", *_CONTENT_TYPES, "accepted", "trust_status", "invalid_number"),
    *("headers_file", "secret_file", "ca_file", "maximum_a_day"),
)
_PLACEHOLDER: Final = re.compile(r"\{(\w+)\}")
_PLACEHOLDERS: Final = ("to", "digits", "text", "id", "secret")
_HEADER: Final = re.compile(r"([\w-]+) *: *(.+)", re.ASCII)
_GSM_BASIC: Final = frozenset(
    "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?"
    "¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà"
)
_GSM_ESCAPED: Final = frozenset("\f^{}\\[~]|€")
_GSM_SEGMENT: Final = 153
_UTF16_SEGMENT: Final = 67


@dataclass(frozen=True, slots=True)
class SmsGateway:
    """Where text messages are handed in; without `tls`, on this machine.

    Args:
        country: the ISO code of the country of numbers that have no prefix.
        encoding: how `fields` are sent: form, json or query.
        fields: with placeholders in their texts.
        accepted: what the answer must contain; empty: only its status is read.
        trusts_status: the operator has stated that a status of 2xx is enough.
        invalid_number: what an answer contains if the number does not exist; empty: none tells that.
    """

    url: SplitResult
    tls: ssl.SSLContext | None
    country: str
    encoding: str
    fields: Mapping[str, Any]
    accepted: str
    trusts_status: bool
    invalid_number: str
    maximum_a_day: int
    headers: Mapping[str, str] = field(repr=False)
    secret: str = field(repr=False)

    @property
    def is_unchecked(self) -> bool:
        """Return whether nothing says how an accepted message is recognised, as earlier releases allowed."""
        return not (self.accepted or self.trusts_status)

    def get_allowance(self, *, is_urgent: bool) -> int:
        """Return after how many messages of a day a notification waits for the next day."""
        return self.maximum_a_day - (0 if is_urgent else self.maximum_a_day // _RESERVE_DIVISOR)

    def format_number(self, address: str) -> str | None:
        """Return a phone number in its international form; None if it cannot be one."""
        try:
            number = phonenumbers.parse(address, self.country)
        except phonenumbers.NumberParseException:
            return None
        # Only the length is checked, because the ranges in use change faster than the library.
        if phonenumbers.is_possible_number_with_reason(number) != phonenumbers.ValidationResult.IS_POSSIBLE:
            return None
        return phonenumbers.format_number(number, phonenumbers.PhoneNumberFormat.E164)

    def write_request(
        self, letter_id: str, number: str, text: str
    ) -> tuple[SplitResult, bytes | None, dict[str, str]]:
        """Return the URL, the body and the headers for one message."""
        values = {"to": number, "digits": number.removeprefix("+"), "text": shorten(text)}
        fields = _fill(self.fields, {**values, "id": letter_id, "secret": self.secret})
        if self.encoding == "query":
            query = "&".join(filter(None, (self.url.query, urlencode(fields, quote_via=quote))))
            return self.url._replace(query=query), None, dict(self.headers)
        body = json.dumps(fields) if self.encoding == "json" else urlencode(fields)
        has_type = "content-type" in map(str.lower, self.headers)
        content_type = {} if has_type else {"Content-Type": _CONTENT_TYPES[self.encoding]}
        return self.url, body.encode(), {**content_type, **self.headers}

    def is_accepted(self, answer: bytes) -> bool:
        """Return whether an answer has the expected text."""
        return _contains(answer, self.accepted)

    def is_number_refused(self, answer: bytes) -> bool:
        """Return whether an answer says that the number does not exist. Acceptance counts for more."""
        is_confirmed = bool(self.accepted) and self.is_accepted(answer)
        return (
            bool(self.invalid_number.strip()) and _contains(answer, self.invalid_number) and not is_confirmed
        )


def _contains(answer: bytes, text: str) -> bool:
    """Return whether an answer has a text, however the gateway spaces its JSON."""
    return b"".join(text.encode().split()) in b"".join(answer.split())


def _fill(template: Any, values: Mapping[str, str]) -> Any:
    """Replace the placeholders in one pass, so that a value is never read as a template."""
    if isinstance(template, dict):
        return {name: _fill(inner, values) for name, inner in template.items()}
    if isinstance(template, list):
        return [_fill(inner, values) for inner in template]
    if isinstance(template, str):
        return _PLACEHOLDER.sub(lambda found: values[found[1]], template)
    return template


def fits_in_sms(text: str) -> bool:
    """Return whether a text needs no more than the permitted segments. No character is split between two."""
    if all(one in _GSM_BASIC or one in _GSM_ESCAPED for one in text):
        room, sizes = _GSM_SEGMENT, [2 if one in _GSM_ESCAPED else 1 for one in text]
    else:
        room, sizes = _UTF16_SEGMENT, [2 if ord(one) > 0xFFFF else 1 for one in text]
    segments, used = 1, 0
    for size in sizes:
        segments, used = (segments + 1, size) if used + size > room else (segments, used + size)
    return segments <= SEGMENTS_MAX


def shorten(text: str) -> str:
    """Return a text as it is if it fits, and otherwise its beginning with three dots."""
    if fits_in_sms(text):
        return text
    beginnings = (text[:length] + "..." for length in range(SEGMENTS_MAX * _GSM_SEGMENT, -1, -1))
    return next(filter(fits_in_sms, beginnings))


def read_sms_gateway(table: SettingsTable) -> SmsGateway:
    """Read the table `sms` of notify.toml."""
    url, country = table.url("url"), table.text("country").upper()
    if _PLACEHOLDER.search(url.geturl()):
        table.refuse("url", _("placeholders belong in `form`, `json` or `query`"))
    if country not in phonenumbers.SUPPORTED_REGIONS:
        table.refuse("country", _("it must be a country's two-letter code, such as KE"))
    encodings = [one for one in _CONTENT_TYPES if one in table.values]
    if len(encodings) != 1:
        table.refuse("form", _("it needs exactly one of `form`, `json` and `query`"))
    placeholders = _check_fields(table, encodings[0])
    trusts_status = table.values.get("trust_status", False)
    if not isinstance(trusts_status, bool):
        table.refuse("trust_status", _("it must be true or false"))
    return SmsGateway(
        url,
        table.tls() if url.scheme == "https" else None,
        country,
        encodings[0],
        table.values[encodings[0]],
        table.text("accepted", ""),
        trusts_status,
        table.text("invalid_number", ""),
        table.number("maximum_a_day", MESSAGES_A_DAY, MESSAGES_A_DAY_MAX),
        _read_headers(table) if "headers_file" in table.values else {},
        table.secret("secret_file") if "secret" in placeholders else "",
    )


def _check_fields(table: SettingsTable, encoding: str) -> set[str]:
    """Check the fields of the request, and return the placeholders that they use."""
    fields = table.values[encoding]
    if not isinstance(fields, dict):
        table.refuse(encoding, _("it must be a table, such as {{ ... }}"))
    values = list(_list_leaves(fields) if encoding == "json" else fields.values())
    if any(type(one) not in ((str, int, bool) if encoding == "json" else (str, int)) for one in values):
        table.refuse(encoding, _("its values must be texts or whole numbers"))
    used = {name for one in values for name in _PLACEHOLDER.findall(str(one))}
    if unknown := sorted(used.difference(_PLACEHOLDERS)):
        known = ", ".join(_PLACEHOLDERS)
        table.refuse(encoding, _("the placeholder {name} is none of {known}", name=unknown[0], known=known))
    if "text" not in used or not used & {"to", "digits"}:
        table.refuse(encoding, _("it must contain {{text}}, and {{to}} or {{digits}}"))
    return used


def _list_leaves(value: Any) -> Iterator[Any]:
    if isinstance(value, dict | list):
        for inner in value.values() if isinstance(value, dict) else value:
            yield from _list_leaves(inner)
    else:
        yield value


def _read_headers(table: SettingsTable) -> dict[str, str]:
    headers = {}
    for line in table.secret_lines("headers_file"):
        if (header := _HEADER.fullmatch(line)) is None:
            table.refuse("headers_file", _("each line must be a header, such as Authorization: Bearer KEY"))
        headers[header[1]] = header[2]
    return headers
