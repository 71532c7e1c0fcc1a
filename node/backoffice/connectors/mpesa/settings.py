"""The table of an M-Pesa account in bank.toml."""

import re
import ssl
from dataclasses import dataclass, field
from typing import Final

from node.common.i18n.message import _
from node.common.settings_table import SettingsTable

KEYS: Final = (
    *("base_url", "short_code", "consumer_key_file", "consumer_secret_file", "callback_url", "listen"),
    *("nominated_number", "initiator", "security_credential_file", "passkey_file", "ca_file"),
)
_FORBIDDEN_WORDS: Final = re.compile("m-?pesa|safaricom|exe|cmd|sql|query", re.IGNORECASE)
"""Daraja does not call a URL that contains one of them."""
_LISTEN: Final = re.compile(r"(?:\[([0-9a-fA-F:]+)\]|([\w.-]+)):([0-9]{1,5})", re.ASCII)


@dataclass(frozen=True, slots=True)
class MpesaSettings:
    """How to reach Daraja. Pay-outs need an `initiator`, and prompts need a `passkey`."""

    base_url: str
    tls: ssl.SSLContext | None
    short_code: str
    callback_url: str
    listen: tuple[str, int]
    initiator: str
    nominated_number: str = field(repr=False)
    consumer_key: str = field(repr=False)
    consumer_secret: str = field(repr=False)
    security_credential: str = field(repr=False)
    passkey: str = field(repr=False)


def read_mpesa_settings(table: SettingsTable) -> MpesaSettings:
    """Read the table, and the secrets that it names. `base_url` has no default on purpose."""
    base_url, initiator = _read_plain_url(table, "base_url"), table.text("initiator", "")
    short_code, callback_url = table.text("short_code"), _read_plain_url(table, "callback_url")
    if not re.fullmatch("[0-9]{5,9}", short_code):
        table.refuse("short_code", _("it must have 5 to 9 digits"))
    if word := _FORBIDDEN_WORDS.search(callback_url):
        table.refuse("callback_url", _("Daraja does not call a URL that contains {word!r}", word=word[0]))
    if "security_credential_file" in table.values and not initiator:
        table.refuse("initiator", _("it is missing"))
    listen = _LISTEN.fullmatch(table.text("listen", "127.0.0.1:9600"))
    if listen is None or not 0 < int(listen[3]) < 1 << 16:
        table.refuse("listen", _("it must be a host and a port, such as 127.0.0.1:9600"))
    return MpesaSettings(
        base_url,
        table.tls() if base_url.startswith("https") else None,
        short_code,
        callback_url,
        (listen[1] or listen[2], int(listen[3])),
        initiator,
        table.text("nominated_number", ""),
        table.secret("consumer_key_file"),
        table.secret("consumer_secret_file"),
        table.secret("security_credential_file") if initiator else "",
        table.secret("passkey_file") if "passkey_file" in table.values else "",
    )


def _read_plain_url(table: SettingsTable, key: str) -> str:
    url = table.url(key)
    if url.query or url.fragment:
        table.refuse(key, _("it must be a URL such as https://host/path"))
    return url.geturl().rstrip("/")
