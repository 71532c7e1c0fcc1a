"""The settings of `coopd bank`, read from bank.toml, and the connector's key."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from node.backoffice.connectors.interface import Connector, Link
from node.backoffice.connectors.kinds import KINDS
from node.common.i18n.message import _
from node.common.service_health import CONNECTOR_SETTINGS
from node.common.settings_table import SettingsTable
from node.common.toml_file import read_toml_file
from node.wallet.keyring import Keyring
from protocol.crypto import SecretKey

KEY_FOLDER: Final = "connector-keys"
_KEY_NAME: Final = "connector"


@dataclass(frozen=True, slots=True)
class BankSettings:
    """What bank.toml says.

    Args:
        gateway: empty: that of the node of this machine.
        accounts: for the name of each linked account, what makes its connector.
    """

    home: Path
    gateway: str
    accounts: dict[str, Callable[[Link], Connector]]


def load_bank_settings(home: Path) -> BankSettings:
    """Read the settings in a data directory, and the secrets that they name.

    Raises:
        OperationError: connector.settings; terms.file, terms.toml.
    """
    top = SettingsTable(
        read_toml_file(home / CONNECTOR_SETTINGS), home, "connector.settings", ("gateway", "accounts")
    )
    named = top.values.get("accounts")
    accounts = top.table("accounts", list(named)) if isinstance(named, dict) and named else None
    if accounts is None:
        top.refuse("accounts", _("it needs a table for each linked account, such as [accounts.paybill]"))
    gateway = top.url("gateway").geturl() if "gateway" in top.values else ""
    return BankSettings(home, gateway, {name: _read_account(accounts, name) for name in accounts.values})


def _read_account(accounts: SettingsTable, name: str) -> Callable[[Link], Connector]:
    given = accounts.values[name]
    unchecked = accounts.table(name, list(given) if isinstance(given, dict) else [])
    assert unchecked is not None, "the name is one of its keys"
    kind = KINDS.get(unchecked.text("kind"))
    if kind is None:
        unchecked.refuse("kind", _("it must be one of {known}", known=", ".join(KINDS)))
    table = accounts.table(name, ("kind", *kind.keys))
    assert table is not None, "the name is one of its keys"
    return kind.read(table)


def open_key(home: Path) -> SecretKey:
    """Return the connector's key, which is made when it is first needed.

    Raises:
        OperationError: those of `Keyring`.
    """
    ring = Keyring(home / KEY_FOLDER)
    if _KEY_NAME not in ring.names():
        ring.create(_KEY_NAME, None)
    return ring.load(_KEY_NAME, None)
