"""A table in the settings of a service beside the node; each refusal names the file and the line."""

import re
import ssl
import stat
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final, NoReturn
from urllib.parse import SplitResult, urlsplit

from node.common.config import is_loopback
from node.common.errors import OperationError
from node.common.i18n.message import _
from node.common.i18n.shared_messages import CORRECT_THE_LINE, SENTENCE_ABOUT
from node.common.parsing import BadInput, read_number, read_passphrase_text
from node.common.toml_file import KeyPath, TomlFile

HOST: Final = re.compile(r"[\w-]{1,63}(\.[\w-]{1,63})*\.?|[0-9a-fA-F:]+", re.ASCII)


class SettingsTable:
    """A table of a file, without unknown keys.

    Args:
        folder: where the files are that the settings name.
        code: of every refusal.
        keys: those that the table may have.
        path: where the table stands in the file.
    """

    def __init__(
        self, file: TomlFile, folder: Path, code: str, keys: Sequence[str], path: KeyPath = ()
    ) -> None:
        self._file, self._folder, self._code, self._path = file, folder, code, path
        values: Any = file.table
        for step in path:
            values = values[step]
        self.values: dict[str, Any] = values
        for key in self.values:
            if key not in keys:
                self.refuse(key, _("it must be one of {known}", known=", ".join(keys)))

    def refuse(self, key: str, why: str) -> NoReturn:
        """Say why a setting cannot be used."""
        path = (*self._path, key)
        name = ".".join(step for step in path if isinstance(step, str))
        raise OperationError(
            self._code,
            _("{place} cannot be used.", place=self._file.locate(*path)),
            SENTENCE_ABOUT(subject=repr(name[:60]), text=why),
            CORRECT_THE_LINE,
        )

    def table(self, key: str, keys: Sequence[str]) -> "SettingsTable | None":
        """Return an inner table that may have some keys; None if it is absent."""
        if key not in self.values:
            return None
        if not isinstance(self.values[key], dict):
            self.refuse(key, _("it must be a table, such as {{ ... }}"))
        return SettingsTable(self._file, self._folder, self._code, keys, (*self._path, key))

    def text(self, key: str, default: str | None = None) -> str:
        """Return a line of text; without a default it is required."""
        value = self.values.get(key, default)
        if value is None:
            self.refuse(key, _("it is missing"))
        if not isinstance(value, str) or not value.isprintable():
            self.refuse(key, _("it must be a line of text in quotation marks"))
        return value.strip()

    def number(self, key: str, default: int, maximum: int) -> int:
        """Return a whole number from 1 to a maximum."""
        try:
            return read_number(str(self.values.get(key, default)), 1, maximum)
        except BadInput as bad:
            self.refuse(key, bad.why.without_stop())

    def secret(self, key: str) -> str:
        """Return the one line of the file that a setting names."""
        first, *rest = self.secret_lines(key)
        if rest:
            self.refuse(key, _("{path} must contain one line of ASCII", path=self._folder / self.text(key)))
        return first

    def secret_lines(self, key: str) -> list[str]:
        """Return the lines of the file that a setting names, which only its owner may read."""
        path = self._folder / self.text(key)
        try:
            secret = read_passphrase_text(path).strip()
        except BadInput as bad:
            self.refuse(key, bad.what + " " + bad.why.without_stop())
        if stat.S_IMODE(path.stat().st_mode) & 0o077:
            why = _("others can read it: chmod 600 {path}", path=path)
            self.refuse(key, why)
        lines = [line.strip() for line in secret.splitlines() if line.strip()]
        if not (lines and all(line.isascii() and line.isprintable() for line in lines)):
            self.refuse(key, _("{path} must contain printable ASCII text", path=path))
        return lines

    def url(self, key: str) -> SplitResult:
        """Return a URL, which uses TLS unless it is on this machine."""
        text = self.text(key)
        try:
            url = urlsplit(text)
            is_plain = re.fullmatch("[!-~]+", text) and url.username is None and url.port != 0
        except ValueError:
            is_plain = False
        if not (is_plain and url.scheme in ("http", "https") and HOST.fullmatch(url.hostname or "")):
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
