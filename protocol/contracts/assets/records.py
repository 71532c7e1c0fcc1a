"""Records of assets: assets, cashiers, used references, custodians, escrows and frozen balances."""

from typing import Annotated, Final, TypeAlias

from protocol.contracts.assets.errors import AssetsError
from protocol.contracts.tills import ASSETS_ID, Cashier
from protocol.contracts.tills import CASHIERS as CASHIERS
from protocol.errors import Code
from protocol.params import ASSET_DECIMALS_MAX, MEMO_BYTES_MAX, SYMBOL_CHARS_MAX
from protocol.types import Address
from protocol.vm.context import fail
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Choice, Data, Integer, Text
from protocol.vm.records import Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Amount, Hash, Time, Uint8, Uint32
from protocol.vm.view import View

ID: Final = ASSETS_ID


AUDITOR: Final = "auditor"

FREEZE_SECONDS_MAX: Final = 30 * 86_400
"""Longest order of the role `compliance`; for longer the members decide."""
CUSTODIANS_MAX: Final = 16
"""Custodians of one asset; each attestation looks at all of them."""


class AssetKind(Choice):
    """What an asset stands for."""

    POINT: Final = 1
    FIAT_CLAIM: Final = 2
    CUSTODY: Final = 3
    SECURITY: Final = 4
    POOL_SHARE: Final = 5
    BRIDGED: Final = 6


class AssetStatus(Choice):
    """Whether an asset moves. While custody is short nothing comes in, and everything else goes on."""

    ACTIVE: Final = 1
    PAUSED: Final = 2
    NOTHING_COMES_IN: Final = 3


Symbol: TypeAlias = Annotated[str, Text("symbol", SYMBOL_CHARS_MAX)]
Name: TypeAlias = Annotated[str, Text("name", 64)]
Decimals: TypeAlias = Annotated[int, Integer("decimals", 0, ASSET_DECIMALS_MAX)]
KindOfAsset: TypeAlias = Annotated[int, Integer("asset kind", AssetKind.POINT, AssetKind.BRIDGED), AssetKind]
Memo: TypeAlias = Annotated[bytes, Data("memo", 0, MEMO_BYTES_MAX)]
CashRef: TypeAlias = Annotated[bytes, Data("cash ref", 1, 16)]
Tolerance: TypeAlias = Annotated[Amount, "by which an attestation may be below the books"]
SupplyCap: TypeAlias = Annotated[Amount, "most that may be issued"]


class Asset(Record):
    """What can be owed."""

    symbol: Annotated[Symbol, "A-Z and 0-9, unique"]
    name: Name
    decimals: Decimals
    kind: KindOfAsset
    cap: SupplyCap
    status: Annotated[Uint8, AssetStatus] = AssetStatus.ACTIVE
    issued: Amount = 0


class UsedRef(Record):
    """References that a cashier has used; each only once."""


class Counter(Record):
    """Number of the newest asset."""

    assets: Uint32


class Custodian(Record):
    """Who keeps what the co-op owns, such as a bank."""

    tolerance: Tolerance
    attested: Annotated[Amount, "by the newest attestation"] = 0
    statement: Annotated[Hash, "of the statement it rests on"] = bytes(32)
    as_of: Annotated[Time, "of the statement; 0: nothing attested yet"] = 0
    is_short: Annotated[bool, "less than the books say"] = False
    is_confirmed: Annotated[bool, "an auditor has seen the statement"] = False


class Escrow(Record):
    """Payments that wait for what was agreed, by their hold."""

    payer: Address
    payee: Address
    arbiter: Address
    terms: Annotated[Hash, "of what was agreed"]


class Freeze(Record):
    """Free balances that nothing may leave."""

    document: Annotated[Hash, "the order"]
    until: Time


def pad_symbol(symbol: str) -> bytes:
    """Return a symbol as 12 bytes, filled with zeros."""
    return symbol.encode("ascii").ljust(SYMBOL_CHARS_MAX, b"\0")


BY_SYMBOL: Final = Index(
    2, "by_symbol", (data_key("symbol", SYMBOL_CHARS_MAX),), lambda _, asset: (pad_symbol(asset.symbol),)
)
ASSETS: Final = Table(ID, 1, "asset", (uint_key("asset", 32),), Asset, (BY_SYMBOL,))
CASH_REFS: Final = Table(ID, 4, "cash_ref", (data_key("cashier", 20), data_key("ref", 16)), UsedRef)
COUNTER: Final = Table(ID, 5, "counter", (), Counter)
CUSTODIANS: Final = Table(ID, 6, "custodian", (uint_key("asset", 32), data_key("custodian", 20)), Custodian)
ESCROWS: Final = Table(ID, 7, "escrow", (uint_key("hold", 48),), Escrow)
FROZEN: Final = Table(ID, 8, "frozen", (data_key("account", 20), uint_key("asset", 32)), Freeze)


def get_asset(view: View, asset: int) -> Asset:
    """Return an asset.

    Raises:
        CallFailed: ASSET.
    """
    return ASSETS.need(view, ASSETS.prefix + asset.to_bytes(4, "big"), Code.ASSET, "assets.unknown", asset)


def get_moving(view: View, asset: int) -> Asset:
    """Return an asset that moves.

    Raises:
        CallFailed: ASSET, ASSET_PAUSED.
    """
    row = get_asset(view, asset)
    if row.status == AssetStatus.PAUSED:
        fail(AssetsError.ASSET_PAUSED, "assets.paused", None, asset)
    return row


def get_issuing(view: View, asset: int) -> Asset:
    """Return an asset of which more may be issued.

    Raises:
        CallFailed: ASSET, ASSET_PAUSED, MINTING_PAUSED.
    """
    row = get_moving(view, asset)
    if row.status == AssetStatus.NOTHING_COMES_IN:
        fail(AssetsError.MINTING_PAUSED, "assets.custody_short", None, asset)
    return row


def get_cashier(view: View, cashier: Address, asset: int) -> Cashier:
    """Return the limits of a cashier.

    Raises:
        CallFailed: ROLE.
    """
    row = CASHIERS.get(view, CASHIERS.key(cashier, asset))
    if row is None or row.float_limit == 0:
        fail(Code.ROLE, "assets.cashier", asset, cashier)
    return row


def put_status(view: View, asset: int, row: Asset, status: int) -> None:
    """Write another status of an asset."""
    ASSETS.put(view, ASSETS.key(asset), replace(row, status=status))


def find_asset(view: View, symbol: str) -> int | None:
    """Return the number of the asset with a symbol, or None."""
    if not symbol.isascii() or len(symbol) > SYMBOL_CHARS_MAX:
        return None
    for _, asset in ASSETS.scan_index(view, BY_SYMBOL, pad_symbol(symbol)):
        return int(asset)
    return None
