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
from http import HTTPStatus
from typing import Final
from urllib.parse import SplitResult, urljoin, urlsplit

from node.backoffice.notifier.settings import MailServer, NotifySettings, Webhook
from node.backoffice.notifier.sms import SmsGateway
from node.backoffice.notifier.templates import Notification
from node.common.i18n.message import _
from node.common.outages import FOREVER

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
_NO_MAILBOX: Final = re.compile(r"SMTP 5.. 5\.(1\.([1-46]|10)|2\.1)")
"""Replies that concern the recipient's address. Some servers give 5.1.0 for the sender's."""
_NO_MAILBOX_WORDS: Final = re.compile(
    rb"(no such|unknown) (user|mailbox|recipient)|(user|mailbox|recipient) (unknown|not found|does not exist)"
)
"""The same from a server without enhanced status codes, whose bare 550 may as well refuse the co-op."""
_FULL_MAILBOX: Final = re.compile(r"SMTP ... (4\.2\.[0-9]+|5\.2\.2)")
_BAD_CONTENT: Final = re.compile(r"SMTP 5.. 5\.(6\.[0-9]+|2\.3|3\.4)")


class Outcome(Enum):
    """The three outcomes of a failure, which `node.common.outages` explains."""

    REFUSED = auto()
    UNAVAILABLE = auto()
    UNKNOWN = auto()


class Undelivered(Exception):
    """A notification was not confirmed. Its text has no words of the server, which may repeat the address.

    Args:
        wait_seconds: the pause that the server has asked for.
        may_pass: although it is refused, it may be accepted later.
        is_bad_address: it is refused because the address does not exist.
    """

    def __init__(
        self,
        why: str,
        outcome: Outcome = Outcome.UNAVAILABLE,
        wait_seconds: int = 0,
        *,
        may_pass: bool = False,
        is_bad_address: bool = False,
    ) -> None:
        super().__init__(why)
        self.outcome, self.wait_seconds = outcome, wait_seconds
        self.may_pass, self.is_bad_address = may_pass or outcome is Outcome.UNAVAILABLE, is_bad_address


def deliver(settings: NotifySettings, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    """Send a notification by the channel of its reader.

    Raises:
        Undelivered: the server is not there, or did not confirm it.
    """
    outcome = Outcome.UNAVAILABLE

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
    if command == "." and code // 100 not in (4, 5):
        raise Undelivered(why, Outcome.UNKNOWN)
    words = text.lower()
    if command == "MAIL" or code in (421, 530) or b"sender" in words:
        raise Undelivered(why)
    is_bare = command == "RCPT" and why in ("SMTP 550", "SMTP 551", "SMTP 553")
    if _NO_MAILBOX.fullmatch(why) or (is_bare and _NO_MAILBOX_WORDS.search(words)):
        raise Undelivered(why, Outcome.REFUSED, is_bad_address=True)
    if _FULL_MAILBOX.fullmatch(why):
        raise Undelivered(why, Outcome.REFUSED, may_pass=True)
    raise Undelivered(why, Outcome.REFUSED if _BAD_CONTENT.fullmatch(why) else Outcome.UNAVAILABLE)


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
        if response.status == HTTPStatus.GONE:
            raise Undelivered("HTTP 410", wait_seconds=FOREVER)
        if response.status == HTTPStatus.UNPROCESSABLE_ENTITY:
            raise Undelivered("HTTP 422", Outcome.REFUSED, is_bad_address=True)
        _check_response(hook.url, response)


def _send_sms(gateway: SmsGateway, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    number = gateway.format_number(letter.to.address)
    if number is None:
        raise Undelivered(_("no valid phone number"), Outcome.REFUSED, is_bad_address=True)
    url, body, headers = gateway.write_request(letter.id, number, letter.text)
    with _request(url, gateway.tls, body, headers, before_handing_over) as response:
        if response.status == HTTPStatus.GATEWAY_TIMEOUT:
            raise Undelivered("HTTP 504", Outcome.UNKNOWN)
        is_read = gateway.invalid_number or (gateway.accepted and response.status // 100 == 2)
        answer = response.read(ANSWER_BYTES_MAX) if is_read else b""
        if gateway.is_number_refused(answer):  # No status tells a bad number from an empty account.
            raise Undelivered(_("no valid phone number"), Outcome.REFUSED, is_bad_address=True)
        _check_response(gateway.url, response)
    if not gateway.is_accepted(answer):
        raise Undelivered(_("the answer lacks the text of `accepted`"))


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


def _check_response(url: SplitResult, response: http.client.HTTPResponse) -> None:
    status, why = response.status, f"HTTP {response.status}"
    if status // 100 == 3:
        raise Undelivered(why + _name_redirect(url, response.getheader("Location", "")))
    if status // 100 != 2:
        raise Undelivered(why, wait_seconds=_read_retry_after(response.getheader("Retry-After", "")))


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
