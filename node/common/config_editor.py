"""Change `coopd.toml`, keeping its comments and layout. The result is checked before it is written."""

import re
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, Final

import tomlkit
from tomlkit.items import AoT

from node.common.config import CONFIG_FILE, Config, Peer, merge, parse_file, read_file
from node.common.errors import disk_errors
from node.common.files import write_whole
from node.common.i18n.message import _
from node.common.process.settings_reload import check_certificate
from node.common.toml_file import TomlFile

_FIRST_TABLE: Final = re.compile(r"^(?=[ \t]*\[\[)", re.MULTILINE)


def edit_settings(home: Path, changes: Mapping[str, Any]) -> None:
    """Write some settings into the file of a node.

    Args:
        changes: values by key. None removes a key, so that its default applies. `peers` takes all peers.

    Raises:
        OperationError: the file cannot be read or written, or would be invalid; it is then unchanged.
    """
    path = home / CONFIG_FILE
    text = read_file(path)
    parse_file(path, text)
    for name, value in changes.items():
        text = _set_peers(text, value) if name == "peers" else _set_value(text, name, value)
    config = merge(Config(home), parse_file(path, text), str(path))
    if any(name.startswith("gateway_tls_") for name in changes):
        check_certificate(config)
    with disk_errors("config.disk", _("write the settings")):
        write_whole(path.resolve(), text.encode())


def _set_value(text: str, name: str, value: Any) -> str:
    document = tomlkit.parse(text)
    if value is None:
        document.pop(name, None)
        return document.as_string()
    if name not in document:
        # The setting takes the place of its commented default, below its description.
        head, *tables = _FIRST_TABLE.split(text, maxsplit=1)
        head = re.sub(rf"(?m)^# {name} = .*$", f"{name} = 0", head, count=1)
        document = tomlkit.parse("".join([head, *tables]))
    document[name] = value
    return document.as_string()


def _set_peers(text: str, peers: Sequence[Peer]) -> str:
    wanted = {peer.node_key.hex(): peer for peer in peers}
    for index, entry in reversed(list(enumerate(tomlkit.parse(text).get("peers", [])))):
        if entry.get("node_key") not in wanted:
            text = _remove_peer(text, index)
    document = tomlkit.parse(text)
    for key, peer in wanted.items():
        values = {"operator": peer.operator, "node_key": key, "host": peer.host, "port": peer.port}
        entries = document.setdefault("peers", tomlkit.aot())
        known = [entry for entry in entries if entry["node_key"] == key]
        for entry in known:
            entry.update(values)
        if not known:
            entries.append(values)
    return document.as_string()


def _remove_peer(text: str, index: int) -> str:
    """Remove the lines of a peer. tomlkit would also remove the comments above the next one."""
    document = tomlkit.parse(text)
    entries: Any = document["peers"]
    if not isinstance(entries, AoT):
        del entries[index]
        return document.as_string()
    for key in list(entries[index]):
        del entries[index][key]
    text = document.as_string()
    header = TomlFile(CONFIG_FILE, text).find_line("peers", index)
    return "\n".join(line for number, line in enumerate(text.split("\n"), 1) if number != header)
