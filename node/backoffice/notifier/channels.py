"""Deliver a notification by SMTP, SMS or webhook, and say what kind of failure prevented it.

All call `before_handing_over` at the last moment at which the other side cannot have the notification yet.
*Source*: RFC 5321 (SMTP), RFC 3463 (enhanced status codes), RFC 8314 (port 465), RFC 3834 (Auto-Submitted),
RFC 8058 (one-click unsubscribe), Standard Webhooks 1.0.
"""

import base64
import hmac
import http.client
import json
import re
import smtplib
import ssl
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import closing, contextmanager, suppress
from email.headerregistry import Address
from email.message import EmailMessage
from email.policy import SMTP
from email.utils import formatdate, parsedate_to_datetime
from enum import Enum, auto
from typing import Final
from urllib.parse import SplitResult, urljoin, urlsplit

from node.backoffice.notifier.settings import MailServer, NotifySettings, Webhook
from node.backoffice.notifier.sms import SmsGateway
from node.backoffice.notifier.templates import Notification
from node.common.i18n.message import _

ANSWER_SECONDS: Final = 30
"""How long a server may be silent."""
ACCEPTANCE_SECONDS: Final = 600
"""How long a mail server may take to confirm a mail that it has received (RFC 5321, 4.5.3.2.6)."""
RETRY_AFTER_SECONDS_MAX: Final = 86_400
"""A webhook that asks for a longer pause gets this one."""
ANSWER_BYTES_MAX: Final = 64 * 1024
"""So much of an SMS gateway's answer is searched for the text that means acceptance."""
_IMPLICIT_TLS_PORT: Final = 465
_UNFOLDED: Final = SMTP.clone(max_line_length=998)
"""Folding would encode a long link in a header, which mail programs then no longer recognise."""
_ENHANCED_STATUS: Final = re.compile(rb"[245]\.[0-9]{1,3}\.[0-9]{1,3}(?![.0-9])")
_NO_MAILBOX: Final = re.compile(r"SMTP (55[013]|5.. 5\.(1\.([0-46]|10)|2\.1))")
"""Replies to RCPT that concern the address itself, and neither a full mailbox nor the sender's rights."""


class Outcome(Enum):
    """What a failure says about the next attempt."""

    TEMPORARY = auto()
    """This notification may be accepted later."""
    SERVER_DOWN = auto()
    """The server takes nothing at present: the connection, TLS or the login failed, or it wants a pause."""
    SERVER_GONE = auto()
    """The server wants nothing more."""
    REJECTED = auto()
    """This notification will never be accepted."""
    BAD_ADDRESS = auto()
    """Nothing will ever reach this address."""
    UNKNOWN = auto()
    """The server may have the notification."""


_WEBHOOK_OUTCOMES: Final = {410: Outcome.SERVER_GONE, 422: Outcome.BAD_ADDRESS}
_SMS_OUTCOMES: Final = {
    400: Outcome.REJECTED,
    402: Outcome.SERVER_DOWN,
    422: Outcome.REJECTED,
    504: Outcome.UNKNOWN,
}
"""Gateways do not agree on a status for an unknown number, so none suspends one."""


class Undelivered(Exception):
    """A notification was not confirmed. Its text has no words of the server, which may repeat the address.

    Args:
        wait_seconds: the pause that the server has asked for.
    """

    def __init__(self, why: str, outcome: Outcome = Outcome.SERVER_DOWN, wait_seconds: int = 0) -> None:
        super().__init__(why)
        self.outcome, self.wait_seconds = outcome, wait_seconds


def deliver(settings: NotifySettings, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    """Send a notification by the channel of its reader.

    Raises:
        Undelivered: the server is not there, or did not confirm it.
    """
    outcome = Outcome.SERVER_DOWN

    def hand_over() -> None:
        nonlocal outcome
        before_handing_over()
        outcome = Outcome.UNKNOWN

    try:
        if letter.to.channel == "mail" and settings.mail:
            _send_mail(settings.mail, letter, hand_over)
        elif letter.to.channel == "sms" and settings.sms:
            _send_sms(settings.sms, letter, hand_over)
        elif letter.to.channel == "webhook" and settings.webhook:
            _post(settings.webhook, letter, hand_over)
        else:
            raise Undelivered(f"notify.toml: {letter.to.channel}?")
    except smtplib.SMTPResponseException as refusal:
        raise Undelivered(_name_reply(refusal.smtp_code, refusal.smtp_error), outcome) from None
    except smtplib.SMTPNotSupportedError as lack:
        raise Undelivered(str(lack)) from None
    except ssl.SSLCertVerificationError as doubt:
        raise Undelivered(f"TLS: {doubt.verify_message}") from None
    except (OSError, http.client.HTTPException) as failure:
        raise Undelivered(getattr(failure, "strerror", None) or type(failure).__name__, outcome) from None


def _write_mail(server: MailServer, letter: Notification) -> bytes:
    mailbox, _, domain = server.sender.rpartition("@")
    message = EmailMessage(SMTP)
    message["From"] = Address(server.sender_name, mailbox, domain)
    message["To"], message["Subject"] = letter.to.address, letter.subject
    message["Date"], message["Message-ID"] = formatdate(usegmt=True), f"<{letter.id}@{domain}>"
    message["Auto-Submitted"] = "auto-generated"
    if letter.unsubscribe:
        message["List-Unsubscribe"] = f"<{letter.unsubscribe}>"
        message["List-Unsubscribe-Post"] = "List-Unsubscribe=One-Click"
    message.set_content(f"{letter.text}\n\n{letter.footer}", cte="quoted-printable")
    return message.as_bytes(policy=_UNFOLDED)


def _send_mail(server: MailServer, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    domain, content = server.sender.rpartition("@")[2], _write_mail(server, letter)
    is_implicit = server.tls is not None and server.port == _IMPLICIT_TLS_PORT
    smtp = (
        smtplib.SMTP_SSL(server.host, server.port, domain, timeout=ANSWER_SECONDS, context=server.tls)
        if is_implicit
        else smtplib.SMTP(server.host, server.port, domain, ANSWER_SECONDS)
    )
    with closing(smtp):
        if server.tls is not None and not is_implicit:
            smtp.starttls(context=server.tls)
        smtp.ehlo_or_helo_if_needed()
        if server.user:
            smtp.login(server.user, server.password)
        _check_reply("MAIL", *smtp.mail(server.sender))
        _check_reply("RCPT", *smtp.rcpt(letter.to.address))
        _check_reply("DATA", *smtp.docmd("DATA"))
        assert smtp.sock is not None, "the server has just answered"
        smtp.sock.settimeout(ACCEPTANCE_SECONDS)
        before_handing_over()
        smtp.send(re.sub(rb"(?m)^\.", b"..", content) + b".\r\n")
        _check_reply(".", *smtp.getreply())
        with suppress(OSError):  # It has the mail.
            smtp.sock.settimeout(ANSWER_SECONDS)
            smtp.quit()


def _name_reply(code: int, text: bytes | str) -> str:
    status = _ENHANCED_STATUS.match(text.encode() if isinstance(text, str) else text)
    return f"SMTP {code} {status[0].decode()}" if status else f"SMTP {code}"


def _check_reply(command: str, code: int, text: bytes) -> None:
    if code // 100 == (3 if command == "DATA" else 2):
        return
    why = _name_reply(code, text)
    if command == "MAIL" or code in (421, 530):
        raise Undelivered(why, Outcome.SERVER_DOWN)
    if command == "RCPT" and _NO_MAILBOX.fullmatch(why):
        raise Undelivered(why, Outcome.BAD_ADDRESS)
    if command == "." and code // 100 != 4:
        raise Undelivered(why, Outcome.REJECTED if code // 100 == 5 else Outcome.UNKNOWN)
    raise Undelivered(why, Outcome.TEMPORARY)


def _post(hook: Webhook, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    now = int(time.time())
    fields = {"id": letter.id, "time": now, "to": letter.to.address, "text": letter.text}
    body = json.dumps({**fields, "language": letter.to.language}, ensure_ascii=False).encode()
    signature = hmac.digest(hook.signing_key, f"{letter.id}.{now}.".encode() + body, "sha256")
    headers = {
        "Content-Type": "application/json",
        "Coopd-Signature": f"sha256={hmac.digest(hook.secret, body, 'sha256').hex()}",
        "webhook-id": letter.id,
        "webhook-timestamp": str(now),
        "webhook-signature": f"v1,{base64.b64encode(signature).decode()}",
        **({"Authorization": hook.authorization} if hook.authorization else {}),
    }
    with _request(hook.url, hook.tls, body, headers, before_handing_over) as response:
        _check_response(hook.url, response, _WEBHOOK_OUTCOMES)


def _send_sms(gateway: SmsGateway, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    number = gateway.format_number(letter.to.address)
    if number is None:
        raise Undelivered(_("no valid phone number"), Outcome.BAD_ADDRESS)
    url, body, headers = gateway.write_request(letter.id, number, letter.text)
    with _request(url, gateway.tls, body, headers, before_handing_over) as response:
        _check_response(gateway.url, response, _SMS_OUTCOMES)
        answer = response.read(ANSWER_BYTES_MAX) if gateway.accepted else b""
    if not gateway.is_accepted(answer):
        # No retry by itself: if `accepted` is mistyped, every attempt reaches the phone and is billed.
        raise Undelivered(_("the answer lacks the text of `accepted`"), Outcome.REJECTED)


@contextmanager
def _request(
    url: SplitResult,
    tls: ssl.SSLContext | None,
    body: bytes | None,
    headers: Mapping[str, str],
    before_handing_over: Callable[[], None],
) -> Iterator[http.client.HTTPResponse]:
    """Post a body, or get the URL if there is none."""
    connection = (
        http.client.HTTPSConnection(url.netloc, timeout=ANSWER_SECONDS, context=tls)
        if tls
        else http.client.HTTPConnection(url.netloc, timeout=ANSWER_SECONDS)
    )
    with closing(connection):
        connection.connect()
        before_handing_over()
        path = "?".join(filter(None, (url.path or "/", url.query)))
        connection.request("GET" if body is None else "POST", path, body, headers)
        with connection.getresponse() as response:
            yield response


def _check_response(
    url: SplitResult, response: http.client.HTTPResponse, outcomes: Mapping[int, Outcome]
) -> None:
    status, why = response.status, f"HTTP {response.status}"
    if status // 100 == 2:
        return
    if status // 100 == 3:
        raise Undelivered(why + _name_redirect(url, response.getheader("Location", "")))
    wait_seconds = _read_retry_after(response.getheader("Retry-After", ""))
    if status in outcomes:
        raise Undelivered(why, outcomes[status], wait_seconds)
    if wait_seconds or status in (401, 403, 404, 405, 429):
        raise Undelivered(why, Outcome.SERVER_DOWN, wait_seconds)
    raise Undelivered(why, Outcome.TEMPORARY)


def _name_redirect(url: SplitResult, location: str) -> str:
    """Return where a redirect leads, without the query, which may hold a secret. It is never followed."""
    with suppress(ValueError):
        if re.fullmatch("[!-~]{1,200}", location):
            target = urlsplit(urljoin(url.geturl(), location))
            return f" -> {target._replace(query='', fragment='').geturl()}"
    return ""


def _read_retry_after(value: str) -> int:
    """Return the seconds of a header that is a number or a date; 0 if it is neither."""
    try:
        is_number = value.strip().isdigit()
        seconds = int(value) if is_number else int(parsedate_to_datetime(value).timestamp() - time.time())
    except (ValueError, OverflowError):
        return 0
    return min(max(seconds, 0), RETRY_AFTER_SECONDS_MAX)
