"""The settings of a notifier, read from notify.toml; each refusal names file and line."""

import base64
import binascii
import re
import ssl
from collections.abc import Collection
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final
from urllib.parse import SplitResult

from node.backoffice.notifier.sms import SMS_KEYS, SmsGateway, read_sms_gateway
from node.common.config import is_loopback
from node.common.host_names import encode_mail_domain
from node.common.i18n.catalogue import list_languages
from node.common.i18n.message import _, join_messages
from node.common.parsing import normalise
from node.common.service_health import NOTIFIER_FOLDER
from node.common.settings_table import HOST, SettingsTable
from node.common.toml_file import read_toml_file
from node.wallet.subscription import CHANNELS, Channel, Contact

SECRET_CHARS_MIN: Final = 16
"""Of the secret that signs for a webhook."""
LETTERS_A_MINUTE: Final = 20
LETTERS_A_MINUTE_MAX: Final = 6_000
_KEYS: Final = (
    *("gateway", "token_file", "mail", "sms", "webhook", "page", "from_directory"),
    *("quiet", "letters_a_minute", "operator", "language"),
)
_MAIL_KEYS: Final = ("host", "port", "user", "password_file", "from", "ca_file")
_WEBHOOK_KEYS: Final = ("url", "secret_file", "authorization_file", "ca_file")
_NAMED_ADDRESS: Final = re.compile(r'"?(.*?)"? *<([^<>]*)>')
_STANDARD_SECRET: Final = "whsec_"
"""Standard Webhooks writes a key as this prefix and Base64."""
_CLOCK: Final = r"([01]?[0-9]|2[0-3]):([0-5][0-9])"


@dataclass(frozen=True, slots=True)
class MailServer:
    """Where mail is handed in; without `tls`, on this machine."""

    host: str
    port: int
    sender: str
    tls: ssl.SSLContext | None
    user: str = ""
    password: str = field(default="", repr=False)
    sender_name: str = ""


@dataclass(frozen=True, slots=True)
class Webhook:
    """Where letters are posted; without `tls`, on this machine.

    Args:
        secret: the key of the header Coopd-Signature.
        signing_key: the key of the header webhook-signature.
        authorization: the value of the header Authorization, if any.
    """

    url: SplitResult
    tls: ssl.SSLContext | None
    secret: bytes = field(repr=False)
    signing_key: bytes = field(repr=False)
    authorization: str = field(repr=False)


@dataclass(frozen=True, slots=True)
class NotifySettings:
    """What notify.toml says.

    Args:
        folder: where the notifier keeps its key and its book.
        gateway: empty: that of the node of this machine.
        quiet: first minute of the quiet hours and first one after them, in the co-op's day.
        operator: where the matters of operators go.
        page: the URL of the web app, with a final slash; empty if notifications name commands instead.
        from_directory: the channels on which addresses are taken from the member directory, the best first.
        language: for the operator, and for the addresses from the directory.
    """

    folder: Path
    gateway: str
    token: str | None = field(repr=False)
    mail: MailServer | None
    sms: SmsGateway | None
    webhook: Webhook | None
    quiet: tuple[int, int]
    letters_a_minute: int
    operator: Contact | None
    page: str
    from_directory: tuple[Channel, ...]
    language: str

    @property
    def channels(self) -> list[Channel]:
        """List how it can send."""
        servers: dict[Channel, object] = {"mail": self.mail, "sms": self.sms, "webhook": self.webhook}
        return [channel for channel, server in servers.items() if server]

    def is_quiet(self, minute: int) -> bool:
        """Return whether a minute of the day lies in the quiet hours."""
        first, end = self.quiet
        return first <= minute < end if first <= end else not end <= minute < first


def load_notify_settings(path: Path) -> NotifySettings:
    """Read the settings, and the secrets that they name.

    Raises:
        OperationError: notify.settings; terms.file, terms.toml.
    """
    top = SettingsTable(read_toml_file(path), path.parent, "notify.settings", _KEYS)
    mail, sms = top.table("mail", _MAIL_KEYS), top.table("sms", SMS_KEYS)
    webhook = top.table("webhook", _WEBHOOK_KEYS)
    if not (mail or sms or webhook):
        top.refuse("mail", _("it needs at least one of `mail`, `sms` and `webhook`"))
    return NotifySettings(
        path.parent / NOTIFIER_FOLDER,
        top.url("gateway").geturl() if "gateway" in top.values else "",
        top.secret("token_file") if "token_file" in top.values else None,
        _read_mail(mail) if mail else None,
        read_sms_gateway(sms) if sms else None,
        _read_webhook(webhook) if webhook else None,
        _read_quiet(top),
        top.number("letters_a_minute", LETTERS_A_MINUTE, LETTERS_A_MINUTE_MAX),
        _read_operator(top),
        _read_page(top) if "page" in top.values else "",
        _read_channels(top),
        top.text("language", "en"),
    )


def _read_mail(table: SettingsTable) -> MailServer:
    host, sender, user = table.text("host"), table.text("from"), table.text("user", "")
    named = _NAMED_ADDRESS.fullmatch(sender)
    name, sender = (named[1], encode_mail_domain(named[2])) if named else ("", encode_mail_domain(sender))
    if not HOST.fullmatch(host):
        table.refuse("host", _("it must be a host name such as mail.example"))
    if not Contact("mail", sender).is_valid:
        table.refuse("from", _("it is not an e-mail address"))
    if not user.isascii() or ("password_file" in table.values and not user):
        table.refuse("user", _("a password needs a user, in ASCII"))
    tls = None if is_loopback(host) and "ca_file" not in table.values else table.tls()
    password = table.secret("password_file") if user else ""
    return MailServer(host, table.number("port", 587, 65_535), sender, tls, user, password, name)


def _read_webhook(table: SettingsTable) -> Webhook:
    url, secret = table.url("url"), table.secret("secret_file")
    if len(secret) < SECRET_CHARS_MIN:
        why = _("a secret must have at least {n} characters", n=SECRET_CHARS_MIN)
        table.refuse("secret_file", why)
    signing_key = secret.encode()
    if secret.startswith(_STANDARD_SECRET):
        try:
            signing_key = base64.b64decode(secret.removeprefix(_STANDARD_SECRET), validate=True)
        except binascii.Error:
            table.refuse("secret_file", _("Base64 must follow whsec_"))
    authorization = table.secret("authorization_file") if "authorization_file" in table.values else ""
    tls = table.tls() if url.scheme == "https" else None
    return Webhook(url, tls, secret.encode(), signing_key, authorization)


def _read_page(top: SettingsTable) -> str:
    url = top.url("page")
    if url.path not in ("", "/") or url.query or url.fragment:
        why = _("it must be the web app's URL, such as https://host")
        top.refuse("page", why)
    return f"{url.scheme}://{url.netloc}/"


def _read_channels(top: SettingsTable) -> tuple[Channel, ...]:
    channels = top.values.get("from_directory", [])
    if not isinstance(channels, list) or any(one not in CHANNELS for one in channels):
        top.refuse("from_directory", _('it must be a list such as ["mail", "sms"]'))
    return tuple(channels)


def _read_quiet(top: SettingsTable) -> tuple[int, int]:
    found = re.fullmatch(rf"{_CLOCK} *[-\u2013\u2014~] *{_CLOCK}", normalise(top.text("quiet", "0:00-0:00")))
    if found is None:
        top.refuse("quiet", _("it must be a range such as 20:00-07:00"))
    first_hour, first_minute, end_hour, end_minute = map(int, found.groups())
    return first_hour * 60 + first_minute, end_hour * 60 + end_minute


def _read_operator(top: SettingsTable) -> Contact | None:
    address, language = encode_mail_domain(top.text("operator", "")), top.text("language", "en")
    if language not in list_languages():
        top.refuse(
            "language",
            _("it must be one of {languages}", languages=join_messages(list_languages())),
        )
    contact = Contact(guess_channel(address, top.values), address, language, has_detail=True)
    if address and not (contact.is_valid and contact.channel in top.values):
        top.refuse(
            "operator",
            _("it is not an address that the channels in this file can send to"),
        )
    return contact if address else None


def guess_channel(address: str, channels: Collection[str]) -> Channel:
    """Return the channel for an address that an operator has typed, given those that are set up."""
    if "@" in address:
        return "mail"
    is_phone = Contact("sms", address).is_valid
    return "sms" if "sms" in channels and (is_phone or "webhook" not in channels) else "webhook"
