"""Write amounts, times and names for one reader of one co-op."""

import datetime
from collections.abc import Callable, Sequence
from typing import Any

from node.client.known_contracts import KnownContracts
from node.client.lookups import find_currency
from node.client.profile import Profile
from node.client.rpc import RpcClient
from node.client.transactions import Asset
from node.common.amounts import format_amount
from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.dates import say_time
from node.common.i18n.message import Message, Translator, _, verbatim
from protocol.codec import Value
from protocol.types import Address
from protocol.vm.kinds import Field


class ValueFormatter:
    """Formats values in the reader's language, by the co-op's currencies and calendar.

    Args:
        now: time of the chain, Unix seconds, from which `+3d` counts.
        utc_offset_seconds: of the co-op's calendar.
        language: may name a vocabulary, as in `zh@mutual`.
        contracts: by default those that the node runs, without plugins.
        find_account: returns the reader's account; by default that of the profile's usual key.

    Attributes:
        usual_asset: is meant where none is named; without it, the first one of the chain.
    """

    def __init__(
        self,
        client: RpcClient,
        home: Profile,
        now: int,
        utc_offset_seconds: int,
        *,
        language: str = ENGLISH,
        contracts: KnownContracts | None = None,
        find_account: Callable[[], Address] | None = None,
    ) -> None:
        self.client = client
        self.home = home
        self.now = now
        self.utc_offset_seconds = utc_offset_seconds
        self.zone = datetime.timezone(datetime.timedelta(seconds=utc_offset_seconds))
        self.language = language
        self.contracts = contracts or KnownContracts(lambda: client)
        self.find_account = find_account or (lambda: home.account_of(home.pick_key(None)))
        self.usual_asset: Asset | None = None
        self._assets: dict[int, Asset] = {}
        self._height = 0

    @property
    def tr(self) -> Translator:
        """Return the translator into the reader's language."""
        return Translator(self.language)

    def name_of(self, address: Address) -> str:
        """Return what to call an address: a contact, a contract, or the short form."""
        return self.tr(name_account(address, self.home, self.contracts))

    def asset(self, number: Value = None) -> Asset:
        """Return an asset, or the usual one."""
        assets = self.list_assets()
        if isinstance(number, int) and number in assets:
            return assets[number]
        return self.usual_asset or next(iter(assets.values()))

    def has_currencies(self) -> bool:
        """Return whether the co-op has more than one asset."""
        return len(self.list_assets()) > 1

    def find_currency(self, fields: Sequence[Field], values: dict[str, Any]) -> int | None:
        """Return the asset of the amounts in a record: the one it names, or that of its account or loan."""
        if isinstance(
            named := values.get("asset", values.get("depositAsset", values.get("deposit_asset"))), int
        ):
            return named
        return find_currency(self.client, fields, values) if self.has_currencies() else None

    def height(self) -> int:
        """Return a height that the chain has reached in this run."""
        self.list_assets()
        return self._height

    def format_amount(self, minor: int, asset_number: Value = None) -> str:
        """Write an amount with its currency."""
        asset = self.asset(asset_number)
        is_yuan = asset.symbol == "CNY" and len(self._assets) == 1
        return format_amount(
            minor, asset.decimals, self.tr("CNY", "the only currency") if is_yuan else asset.symbol
        )

    def format_time(self, seconds: int) -> str:
        """Write a time as the co-op's calendar and clocks show it."""
        try:
            datetime.datetime.fromtimestamp(seconds, self.zone)
        except (ValueError, OverflowError, OSError):
            return f"{seconds:,}"  # beyond the calendar
        return self.tr(say_time(seconds, self.utc_offset_seconds))

    def list_assets(self) -> dict[int, Asset]:
        """Return the assets of the chain by number; the node is asked once."""
        if not self._assets:
            answer = self.client.call("assets_assets", after=0)
            self._height = answer.get("height", 0)
            for item in answer["value"]:
                number = int(item["asset"])
                self._assets[number] = Asset(number, str(item["symbol"]), int(item["decimals"]))
        return self._assets


def name_account(address: Address, home: Profile, contracts: KnownContracts) -> Message:
    """Return what to call an address, without the need for a connection."""
    contract = contracts.find_name(address)
    return verbatim(home.name_of(address)) if contract is None else _("the contract {name}", name=contract)
