"""Deliver a letter by SMTP or to a webhook.

Both call `before_handing_over` at the last moment at which the other side cannot have the letter yet.
*Source*: RFC 5321 (SMTP), RFC 8314 (port 465), RFC 3834 (Auto-Submitted).
"""

import hmac
import http.client
import json
import smtplib
import ssl
import time
from collections.abc import Callable
from contextlib import closing, suppress
from email.message import EmailMessage
from email.policy import SMTP
from email.utils import formatdate
from typing import Final

from node.backoffice.notifier.settings import MailServer, NotifySettings, Webhook
from node.backoffice.notifier.templates import Notification, format_footer

ANSWER_SECONDS: Final = 15
"""How long a server may be silent."""
_IMPLICIT_TLS_PORT: Final = 465


class Undelivered(Exception):
    """A letter was not taken. Its text has no words of the server, which may repeat the address."""


def deliver(settings: NotifySettings, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    """Send a letter by the channel of its reader.

    Raises:
        Undelivered: the server is not there, or did not take it.
    """
    try:
        if letter.to.channel == "mail" and settings.mail:
            _send_mail(settings.mail, letter, before_handing_over)
        elif letter.to.channel == "webhook" and settings.webhook:
            _post(settings.webhook, letter, before_handing_over)
        else:
            raise Undelivered(f"notify.toml: {letter.to.channel}?")
    except smtplib.SMTPResponseException as refusal:
        raise Undelivered(f"SMTP {refusal.smtp_code}") from None
    except smtplib.SMTPNotSupportedError as lack:
        raise Undelivered(str(lack)) from None
    except ssl.SSLCertVerificationError as doubt:
        raise Undelivered(f"TLS: {doubt.verify_message}") from None
    except (OSError, http.client.HTTPException) as failure:
        raise Undelivered(getattr(failure, "strerror", None) or type(failure).__name__) from None


def _send_mail(server: MailServer, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    domain = server.sender.rpartition("@")[2]
    message = EmailMessage(SMTP)
    message["From"], message["To"], message["Subject"] = server.sender, letter.to.address, letter.subject
    message["Date"], message["Message-ID"] = formatdate(usegmt=True), f"<{letter.id}@{domain}>"
    message["Auto-Submitted"] = "auto-generated"
    message.set_content(f"{letter.text}\n\n{format_footer(letter.to.language)}", cte="quoted-printable")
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
        _check_reply(*smtp.mail(server.sender))
        _check_reply(*smtp.rcpt(letter.to.address))
        before_handing_over()
        _check_reply(*smtp.data(message.as_bytes()))
        with suppress(OSError):  # It has the letter.
            smtp.quit()


def _check_reply(code: int, text: bytes) -> None:
    if code // 100 != 2:
        raise smtplib.SMTPResponseException(code, text)


def _post(hook: Webhook, letter: Notification, before_handing_over: Callable[[], None]) -> None:
    fields = {"id": letter.id, "time": int(time.time()), "to": letter.to.address, "text": letter.text}
    body = json.dumps({**fields, "language": letter.to.language}, ensure_ascii=False).encode()
    signature = hmac.new(hook.secret, body, "sha256").hexdigest()
    headers = {"Content-Type": "application/json", "Coopd-Signature": f"sha256={signature}"}
    connection = (
        http.client.HTTPSConnection(hook.url.netloc, timeout=ANSWER_SECONDS, context=hook.tls)
        if hook.tls
        else http.client.HTTPConnection(hook.url.netloc, timeout=ANSWER_SECONDS)
    )
    with closing(connection):
        connection.connect()
        before_handing_over()
        path = "?".join(filter(None, (hook.url.path or "/", hook.url.query)))
        connection.request("POST", path, body, headers)
        with connection.getresponse() as response:
            if response.status // 100 != 2:
                raise Undelivered(f"HTTP {response.status}")
