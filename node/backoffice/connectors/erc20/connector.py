"""Turn the final transfers of a token account into entries, and check its balance for each past day."""

import ssl
from collections.abc import Callable, Sequence
from datetime import date, timedelta
from decimal import Decimal
from typing import Final, NamedTuple

import msgspec

from node.backoffice.connectors.erc20.endpoints import Endpoint
from node.backoffice.connectors.erc20.transfers import (
    Position,
    Reading,
    TokenReader,
    Transfer,
    Watched,
    split_units,
)
from node.backoffice.connectors.erc20.work import ASKED_SENDERS_MAX, TokenWork
from node.backoffice.connectors.interface import Connector, Entry, Link, Poll, ProviderError
from node.client.json_values import from_hex, to_hex
from node.common.i18n.message import Message, _
from node.common.settings_table import SettingsTable
from node.wallet.ethereum import read_address
from node.wallet.token_senders import SenderClaim, digest_sender
from protocol.codec import Value
from protocol.contracts.bank.references import format_reference
from protocol.contracts.bank.tokens import confirm_balance
from protocol.money import compute_day
from protocol.params import AMOUNT_MAX

KEYS: Final = ("first_endpoint", "second_endpoint", "blocks_a_request")
BLOCKS_A_REQUEST: Final = 1_000
BLOCKS_A_REQUEST_MAX: Final = 100_000
_ENDPOINT_KEYS: Final = ("url", "key_file", "ca_file")
_KEY_PLACEHOLDER: Final = "{key}"
_EPOCH: Final = date(1970, 1, 1)


class _Cursor(NamedTuple):
    """A position, the day of the last transfer before it, and the balance with which that day began."""

    position: Position = Position()
    day: int = 0
    opening: int = 0


class Erc20(Connector):
    """Watches the address for which the members have voted. bank.toml only says whom to ask about it."""

    def __init__(self, link: Link, endpoints: Sequence[Endpoint], blocks_a_request: int) -> None:
        self._link, self._endpoints, self._blocks_a_request = link, endpoints, blocks_a_request
        self._working_range = blocks_a_request

    def poll(self, cursor: str) -> Poll:
        """Return the entries since a cursor. Reading again from the start gives the same receipts."""
        work, old = self._fetch_work(), msgspec.json.decode(cursor or "[]", type=_Cursor)
        reading = self._read(work, old.position)
        members = self._find_members({one.party for one in reading.transfers if one.units > 0})
        scale = 10 ** (work.token.token_decimals - work.decimals)
        entries, balance, day, opening = list[Entry](), old.position.balance, old.day, old.opening
        for one in reading.transfers:
            if (its_day := compute_day(one.block.time, work.utc_offset)) != day:
                day, opening = its_day, balance
            entries += _make_entries(work, one, split_units(balance, one.units, scale), members)
            balance += one.units
        new, warnings = _Cursor(reading.position, day, opening), list[Message]()
        if not reading.is_complete:
            warnings.append(_("The connector has not reached the newest final block."))
        calls = _confirm_last_day(work, new, scale) if reading.is_complete else ()
        has_more = reading.position != old.position and not (reading.is_complete or reading.failure)
        return Poll(entries, msgspec.json.encode(new).decode(), calls, warnings, reading.failure, has_more)

    def _read(self, work: TokenWork, position: Position) -> Reading:
        """Read with the range that has last worked. After a reading without refusals, it is doubled."""
        reader, tried = self._make_reader(work), self._working_range
        try:
            reading = reader.read(position)
        finally:
            self._working_range = reader.blocks_a_request
        if self._working_range == tried and reading.failure is None:
            self._working_range = min(2 * tried, self._blocks_a_request)
        return reading

    def test(self) -> list[Message]:
        """Check that both endpoints agree on the network, the token and the balance."""
        work = self._fetch_work()
        reader, token = self._make_reader(work), work.token
        block = reader.find_final_block()
        balance = _to_decimal(reader.read_balance(block), token.token_decimals)
        text = _("Both endpoints agree that {address} holds {balance} at the final block {n}.")
        return [text(address=token.deposit_address, balance=f"{balance:f}", n=block.number)]

    def close(self) -> None:
        """Close the connections to the endpoints."""
        for endpoint in self._endpoints:
            endpoint.close()

    def _fetch_work(self, senders: Sequence[str] = ()) -> TokenWork:
        link = self._link
        answer = link.call("bank_getTokenWork", address=link.address, name=link.name, senders=list(senders))
        return msgspec.convert(answer, TokenWork)

    def _make_reader(self, work: TokenWork) -> TokenReader:
        token = work.token
        contract, address = read_address(token.token_contract), read_address(token.deposit_address)
        if contract is None or address is None:
            raise ProviderError(_("An address in the members' decision does not match its checksum."))
        watched = Watched(token.network, contract, token.token_decimals, address, token.first_block)
        return TokenReader(self._endpoints, watched, self._working_range)

    def _find_members(self, senders: set[bytes]) -> dict[bytes, int]:
        """Return the member of each address that has signed for exactly one."""
        chain = self._link.chain
        by_digest = {to_hex(digest_sender(chain, one)): one for one in senders}
        digests, proven = sorted(by_digest), dict[bytes, list[int]]()
        for first in range(0, len(digests), ASKED_SENDERS_MAX):
            for claim in self._fetch_work(digests[first : first + ASKED_SENDERS_MAX]).claims:
                address = by_digest[claim.sender]
                if SenderClaim(chain, claim.member, address).is_proven(from_hex(claim.proof, "proof")):
                    proven.setdefault(address, []).append(claim.member)
        return {address: found[0] for address, found in proven.items() if len(found) == 1}


def _to_decimal(units: int, decimals: int) -> Decimal:
    return Decimal(f"{units}e-{decimals}")  # exact, whatever the number of digits


def _make_entries(
    work: TokenWork, transfer: Transfer, amounts: tuple[int, int], members: dict[bytes, int]
) -> list[Entry]:
    """Return a transfer's entry, and one for suspense if the fractions so far add up to a minor unit."""
    day = _EPOCH + timedelta(compute_day(transfer.block.time, work.utc_offset))
    member = members.get(transfer.party) if transfer.units > 0 else None
    whole, carried = (_to_decimal(one, work.decimals) for one in amounts)
    both = (
        Entry(transfer.receipt, day, whole, format_reference("M", member) if member else ""),
        Entry(f"{transfer.receipt}:fractions", day, carried),
    )
    return [one for one in both if one.amount]


def _confirm_last_day(work: TokenWork, cursor: _Cursor, scale: int) -> tuple[Value, ...]:
    """Return the call that checks the last day on which no transfer can still become final."""
    block, balance = cursor.position
    assert block is not None, "a complete reading ends at a block"
    day = compute_day(block.time, work.utc_offset) - 1
    closing = (cursor.opening if cursor.day > day else balance) // scale
    if not work.reconciled_day < day < work.today or closing > AMOUNT_MAX:
        return ()
    return (confirm_balance.instruction(work.token.account, day, closing),)


def read_settings(table: SettingsTable) -> Callable[[Link], Connector]:
    """Read the table of a token account in bank.toml."""
    first, second = (_read_endpoint(table, key) for key in KEYS[:2])
    if first.server == second.server:
        table.refuse(KEYS[1], _("it must be another provider's server than the first"))
    blocks = table.number("blocks_a_request", BLOCKS_A_REQUEST, BLOCKS_A_REQUEST_MAX)
    return lambda link: Erc20(
        link, [Endpoint(1, first.url, first.tls), Endpoint(2, second.url, second.tls)], blocks
    )


class _EndpointSettings(NamedTuple):
    server: tuple[str | None, int]
    url: str
    tls: ssl.SSLContext | None


def _read_endpoint(account: SettingsTable, key: str) -> _EndpointSettings:
    table = account.table(key, _ENDPOINT_KEYS)
    if table is None:
        account.refuse(key, _("it is missing"))
    url = table.url("url")
    text, is_secure = url.geturl(), url.scheme == "https"
    if _KEY_PLACEHOLDER in text:
        text = text.replace(_KEY_PLACEHOLDER, table.secret("key_file"))
    server = (url.hostname, url.port or (443 if is_secure else 80))
    return _EndpointSettings(server, text, table.tls() if is_secure else None)
