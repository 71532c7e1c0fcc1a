"""The settings of a notifier, read from notify.toml; each refusal names file and line."""

import base64
import binascii
import re
import ssl
import stat
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final, NoReturn
from urllib.parse import SplitResult, urlsplit

from node.common.config import is_loopback
from node.common.errors import OperationError
from node.common.host_names import encode_mail_domain
from node.common.i18n.catalogue import list_languages
from node.common.i18n.message import _, join_messages
from node.common.i18n.shared_messages import CORRECT_THE_LINE, SENTENCE_ABOUT
from node.common.notifier_health import FOLDER
from node.common.parsing import BadInput, normalise, read_number, read_passphrase_text
from node.common.toml_file import TomlFile, read_toml_file
from node.wallet.subscription import Channel, Contact

SECRET_CHARS_MIN: Final = 16
"""Of the secret that signs for a webhook."""
LETTERS_A_MINUTE_MAX: Final = 6_000
_KEYS: Final = {
    (): (
        *("gateway", "token_file", "mail", "webhook", "page", "from_directory"),
        *("quiet", "letters_a_minute", "operator", "language"),
    ),
    ("mail",): ("host", "port", "user", "password_file", "from", "ca_file"),
    ("webhook",): ("url", "secret_file", "authorization_file", "ca_file"),
}
_NAMED_ADDRESS: Final = re.compile(r'"?(.*?)"? *<([^<>]*)>')
_STANDARD_SECRET: Final = "whsec_"
"""Standard Webhooks writes a key as this prefix and Base64."""
_CLOCK: Final = r"([01]?[0-9]|2[0-3]):([0-5][0-9])"
_HOST: Final = re.compile(r"[\w-]{1,63}(\.[\w-]{1,63})*\.?|[0-9a-fA-F:]+", re.ASCII)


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
        both: dict[Channel, object] = {"mail": self.mail, "webhook": self.webhook}
        return [channel for channel, setting in both.items() if setting]

    def is_quiet(self, minute: int) -> bool:
        """Return whether a minute of the day lies in the quiet hours."""
        first, end = self.quiet
        return first <= minute < end if first <= end else not end <= minute < first


def load_notify_settings(path: Path) -> NotifySettings:
    """Read the settings, and the secrets that they name.

    Raises:
        OperationError: notify.settings; terms.file, terms.toml.
    """
    top = _Table(read_toml_file(path), path.parent)
    mail, webhook = top.table("mail"), top.table("webhook")
    if mail is None and webhook is None:
        top.refuse("mail", _("it needs `mail`, `webhook` or both"))
    return NotifySettings(
        path.parent / FOLDER,
        top.url("gateway").geturl() if "gateway" in top.values else "",
        top.secret("token_file") if "token_file" in top.values else None,
        _read_mail(mail) if mail else None,
        _read_webhook(webhook) if webhook else None,
        _read_quiet(top),
        top.number("letters_a_minute", 20, LETTERS_A_MINUTE_MAX),
        _read_operator(top),
        _read_page(top) if "page" in top.values else "",
        _read_channels(top),
        top.text("language", "en"),
    )


class _Table:
    """A table of the file, without unknown keys."""

    def __init__(self, file: TomlFile, folder: Path, *path: str) -> None:
        self._file, self._folder, self._path = file, folder, path
        self.values: dict[str, Any] = file.table[path[0]] if path else file.table
        for key in self.values:
            if key not in _KEYS[path]:
                known = ", ".join(_KEYS[path])
                self.refuse(key, _("it must be one of {known}", known=known))

    def refuse(self, key: str, why: str) -> NoReturn:
        path = (*self._path, key)
        raise OperationError(
            "notify.settings",
            _("{place} cannot be used.", place=self._file.locate(*path)),
            SENTENCE_ABOUT(subject=repr(".".join(path)[:60]), text=why),
            CORRECT_THE_LINE,
        )

    def table(self, key: str) -> "_Table | None":
        if key not in self.values:
            return None
        if not isinstance(self.values[key], dict):
            self.refuse(key, _("it must be a table, such as {{ ... }}"))
        return _Table(self._file, self._folder, key)

    def text(self, key: str, default: str | None = None) -> str:
        value = self.values.get(key, default)
        if value is None:
            self.refuse(key, _("it is missing"))
        if not isinstance(value, str) or not value.isprintable():
            self.refuse(key, _("it must be a line of text in quotation marks"))
        return value.strip()

    def number(self, key: str, default: int, most: int) -> int:
        try:
            return read_number(str(self.values.get(key, default)), 1, most)
        except BadInput as bad:
            self.refuse(key, bad.why.without_stop())

    def secret(self, key: str) -> str:
        path = self._folder / self.text(key)
        try:
            secret = read_passphrase_text(path).strip()
        except BadInput as bad:
            self.refuse(key, bad.what + " " + bad.why.without_stop())
        if stat.S_IMODE(path.stat().st_mode) & 0o077:
            why = _("others can read it: chmod 600 {path}", path=path)
            self.refuse(key, why)
        if not (secret and secret.isascii() and secret.isprintable()):
            self.refuse(key, _("{path} must contain one line of ASCII", path=path))
        return secret

    def url(self, key: str) -> SplitResult:
        text = self.text(key)
        try:
            url = urlsplit(text)
            is_plain = re.fullmatch("[!-~]+", text) and url.username is None and url.port != 0
        except ValueError:
            is_plain = False
        if not (is_plain and url.scheme in ("http", "https") and _HOST.fullmatch(url.hostname or "")):
            self.refuse(key, _("it must be a URL such as https://host/path"))
        if url.scheme == "http" and not is_loopback(url.hostname or ""):
            self.refuse(key, _("https is required to reach another machine"))
        return url

    def tls(self) -> ssl.SSLContext:
        """Return what checks the server's certificate: by `ca_file`, or by this machine's authorities."""
        name = self.text("ca_file", "")
        try:
            return ssl.create_default_context(cafile=self._folder / name if name else None)
        except OSError:
            self.refuse("ca_file", _("it is not a PEM certificate file"))


def _read_mail(table: _Table) -> MailServer:
    host, sender, user = table.text("host"), table.text("from"), table.text("user", "")
    named = _NAMED_ADDRESS.fullmatch(sender)
    name, sender = (named[1], encode_mail_domain(named[2])) if named else ("", encode_mail_domain(sender))
    if not _HOST.fullmatch(host):
        table.refuse("host", _("it must be a host name such as mail.example"))
    if not Contact("mail", sender).is_valid:
        table.refuse("from", _("it is not an e-mail address"))
    if not user.isascii() or ("password_file" in table.values and not user):
        table.refuse("user", _("a password needs a user, in ASCII"))
    tls = None if is_loopback(host) and "ca_file" not in table.values else table.tls()
    password = table.secret("password_file") if user else ""
    return MailServer(host, table.number("port", 587, 65_535), sender, tls, user, password, name)


def _read_webhook(table: _Table) -> Webhook:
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


def _read_page(top: _Table) -> str:
    url = top.url("page")
    if url.path not in ("", "/") or url.query or url.fragment:
        why = _("it must be the web app's URL, such as https://host")
        top.refuse("page", why)
    return f"{url.scheme}://{url.netloc}/"


def _read_channels(top: _Table) -> tuple[Channel, ...]:
    channels = top.values.get("from_directory", [])
    if not isinstance(channels, list) or any(one not in ("mail", "webhook") for one in channels):
        top.refuse("from_directory", _('it must be a list such as ["mail", "webhook"]'))
    return tuple(channels)


def _read_quiet(top: _Table) -> tuple[int, int]:
    found = re.fullmatch(rf"{_CLOCK} *[-\u2013\u2014~] *{_CLOCK}", normalise(top.text("quiet", "0:00-0:00")))
    if found is None:
        top.refuse("quiet", _("it must be a range such as 20:00-07:00"))
    first_hour, first_minute, end_hour, end_minute = map(int, found.groups())
    return first_hour * 60 + first_minute, end_hour * 60 + end_minute


def _read_operator(top: _Table) -> Contact | None:
    address, language = encode_mail_domain(top.text("operator", "")), top.text("language", "en")
    if language not in list_languages():
        top.refuse(
            "language",
            _("it must be one of {languages}", languages=join_messages(list_languages())),
        )
    contact = Contact(guess_channel(address), address, language, has_detail=True)
    if address and not (contact.is_valid and contact.channel in top.values):
        top.refuse(
            "operator",
            _("it is not an address that the channels in this file can send to"),
        )
    return contact if address else None


def guess_channel(address: str) -> Channel:
    """Return the channel of an address that an operator has typed."""
    return "mail" if "@" in address else "webhook"
