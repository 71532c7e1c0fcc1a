"""The kinds of connector, by the name that `kind` has in bank.toml."""

from collections.abc import Callable
from typing import Final, NamedTuple

from node.backoffice.connectors.erc20 import connector as erc20
from node.backoffice.connectors.interface import Connector, Link
from node.backoffice.connectors.mpesa import connector as mpesa
from node.backoffice.connectors.mpesa import settings as mpesa_settings
from node.common.settings_table import SettingsTable


class Kind(NamedTuple):
    """A kind of connector.

    Args:
        keys: the settings that its table may have, besides `kind`.
        read: checks them without using the network, and returns what makes the connector.
    """

    keys: tuple[str, ...]
    read: Callable[[SettingsTable], Callable[[Link], Connector]]


KINDS: Final = {
    "erc20": Kind(erc20.KEYS, erc20.read_settings),
    "mpesa": Kind(mpesa_settings.KEYS, mpesa.read_settings),
}
