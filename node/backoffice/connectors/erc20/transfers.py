"""Follow the final transfers of one token to and from one address, and keep the balance that they give.

*Source*: EIP-20, and the methods eth_getLogs, eth_getBlockByNumber and eth_call of Ethereum's JSON-RPC API.
"""

from collections.abc import Sequence
from typing import Any, Final, NamedTuple

import msgspec

from node.backoffice.connectors.erc20.endpoints import Endpoint, Quantity, Refused, Unanswered, Word, agree
from node.backoffice.connectors.interface import ProviderError
from node.common.i18n.message import Message, _
from node.wallet.ethereum import ADDRESS_BYTES, keccak256

RANGES_MAX: Final = 20
"""Ranges of blocks in one reading, so that a long catch-up is saved in steps."""
TRANSFER_TOPIC: Final = "0x" + keccak256(b"Transfer(address,address,uint256)").hex()
_BALANCE_OF: Final = keccak256(b"balanceOf(address)")[:4]
_DECIMALS: Final = keccak256(b"decimals()")[:4]


class Watched(NamedTuple):
    """The token and the address for which the members have voted; `network` is the chain ID."""

    network: int
    contract: bytes
    decimals: int
    address: bytes
    first_block: int


class Block(NamedTuple):
    """A block, with its time in Unix seconds."""

    number: int
    hash: str
    time: int


class Transfer(NamedTuple):
    """A final transfer.

    Args:
        receipt: the hash of the transaction and the index of the log.
        party: the other address.
        units: the token's smallest units; below 0 for money out.
    """

    block: Block
    receipt: str
    party: bytes
    units: int


class Position(NamedTuple):
    """The last block that was read, and the balance in the token's smallest units after it."""

    block: Block | None = None
    balance: int = 0


class Reading(NamedTuple):
    """The transfers up to a position. It is complete if that is the newest final block.

    `failure` says why an endpoint let it go no further.
    """

    transfers: list[Transfer]
    position: Position
    is_complete: bool
    failure: Message | None = None


class _Header(msgspec.Struct):
    number: Quantity
    hash: Word
    timestamp: Quantity


class _Log(msgspec.Struct, rename="camel"):
    address: str
    topics: tuple[Word, Word, Word]
    data: Word
    block_number: Quantity
    block_hash: Word
    transaction_hash: Word
    log_index: Quantity
    removed: bool = False


class _Logged(NamedTuple):
    """A log in the form in which the endpoints are compared, and in the order of the network."""

    block: int
    log_index: int
    block_hash: str
    transaction: str
    party: bytes
    units: int


class TokenReader:
    """Reads what two endpoints agree on. Every method raises ProviderError if they do not.

    Attributes:
        blocks_a_request: the longest range of blocks whose logs are requested at once. A failure halves it.
    """

    def __init__(self, endpoints: Sequence[Endpoint], watched: Watched, blocks_a_request: int) -> None:
        self._endpoints, self._watched, self.blocks_a_request = endpoints, watched, blocks_a_request
        self._own_topic = "0x" + watched.address.rjust(32, b"\0").hex()

    def read(self, position: Position) -> Reading:
        """Read on from a position, as far as both endpoints call blocks final."""
        final = self.find_final_block()
        last = self._watched.first_block - 1 if position.block is None else position.block.number
        if final.number <= last:
            return Reading([], position, is_complete=final == position.block)
        if position.block is not None and self._read_block(last) != position.block:
            raise ProviderError(_("Block {n} has changed after it was final.", n=last))
        transfers = list[Transfer]()
        for ranges_read in range(RANGES_MAX):
            try:
                found, position = self._read_on(position, last + 1, final)
            except Unanswered as error:
                if not ranges_read:  # The range may take more time or more requests than an endpoint allows.
                    self.blocks_a_request = (min(self.blocks_a_request, final.number - last) + 1) // 2
                    raise
                return Reading(transfers, position, is_complete=False, failure=error.why)
            assert position.block is not None, "a range ends at a block"
            transfers, last = transfers + found, position.block.number
            if last == final.number:
                break
        return Reading(transfers, position, is_complete=last == final.number)

    def _read_on(self, position: Position, first: int, final: Block) -> tuple[list[Transfer], Position]:
        """Read one range. The last one must bring the balance to what the token's contract says."""
        found, last = self._read_range(first, min(first + self.blocks_a_request - 1, final.number))
        balance = position.balance + sum(one.units for one in found)
        if last < final.number:
            return found, Position(self._read_block(last), balance)
        if (reported := self.read_balance(final)) != balance:
            why = _(
                "The transfers since block {first} add up to {sum} units, but the address holds {balance}.",
                first=self._watched.first_block,
                sum=balance,
                balance=reported,
            )
            raise ProviderError(why)
        return found, Position(final, balance)

    def find_final_block(self) -> Block:
        """Return the newest block that is final for both, after checking the network and the token."""
        watched = self._watched
        for one in self._endpoints:
            if (network := int(one.call(Quantity, "eth_chainId"), 16)) != watched.network:
                why = _("Endpoint {n} serves the chain ID {found} instead of {wanted}.")
                raise ProviderError(why(n=one.number, found=network, wanted=watched.network))
        final = self._read_block(min(_read_header(one, "finalized").number for one in self._endpoints))
        if (
            final.number >= watched.first_block
            and (found := self._call(_DECIMALS, final)) != watched.decimals
        ):
            why = _("The token has {found} decimals instead of {wanted}.")
            raise ProviderError(why(found=found, wanted=watched.decimals))
        return final

    def read_balance(self, block: Block) -> int:
        """Return what the token's contract says that the address holds after a block."""
        return self._call(_BALANCE_OF + self._watched.address.rjust(32, b"\0"), block)

    def _call(self, data: bytes, block: Block) -> int:
        call = {"to": "0x" + self._watched.contract.hex(), "data": "0x" + data.hex()}
        subject = _("the token's state at block {n}", n=block.number)
        try:
            return agree(
                self._endpoints,
                subject,
                lambda one: int(one.call(Word, "eth_call", call, hex(block.number)), 16),
            )
        except Refused as refusal:
            hint = _(
                "It may no longer keep the state of the final block {n}. On a network whose finality takes "
                "more than 128 blocks, choose endpoints with archive state.",
                n=block.number,
            )
            raise Unanswered(refusal.why + " " + hint) from None

    def _read_block(self, number: int) -> Block:
        return agree(self._endpoints, _("block {n}", n=number), lambda one: _read_header(one, hex(number)))

    def _read_range(self, first: int, last: int) -> tuple[list[Transfer], int]:
        """Return the transfers of a range and its last block. A range that is refused is halved."""
        subject = _("the transfers in blocks {first} to {last}", first=first, last=last)
        try:
            logs = agree(self._endpoints, subject, lambda one: self._read_logs(one, first, last))
        except Refused:
            if first == last:
                raise
            self.blocks_a_request = (last - first) // 2 + 1
            return self._read_range(first, (first + last) // 2)
        blocks = {number: self._read_block(number) for number in sorted({one.block for one in logs})}
        if any(one.block_hash != blocks[one.block].hash for one in logs):
            raise ProviderError(_("The endpoints disagree about {subject}.", subject=subject))
        return [
            Transfer(blocks[one.block], f"{one.transaction}:{one.log_index}", one.party, one.units)
            for one in logs
        ], last

    def _read_logs(self, endpoint: Endpoint, first: int, last: int) -> list[_Logged]:
        """List the transfers that change the balance: none of zero, and none to the address itself."""
        contract, own, found = "0x" + self._watched.contract.hex(), self._own_topic, set[_Logged]()
        query: dict[str, Any] = {"address": contract, "fromBlock": hex(first), "toBlock": hex(last)}
        for topics in ([TRANSFER_TOPIC, None, own], [TRANSFER_TOPIC, own]):
            for log in endpoint.call(list[_Log], "eth_getLogs", {**query, "topics": topics}):
                event, sender, recipient = (one.lower() for one in log.topics)
                number, units = int(log.block_number, 16), int(log.data, 16)
                is_ours = (log.address.lower(), event) == (contract, TRANSFER_TOPIC) and own in (
                    sender,
                    recipient,
                )
                if log.removed or not is_ours or not first <= number <= last:
                    raise ProviderError(
                        _("Endpoint {n} sent a log that was not requested.", n=endpoint.number)
                    )
                if units and sender != recipient:
                    other, signed = (sender, units) if recipient == own else (recipient, -units)
                    hashes = log.block_hash.lower(), log.transaction_hash.lower()
                    party = bytes.fromhex(other[2:])[-ADDRESS_BYTES:]
                    found.add(_Logged(number, int(log.log_index, 16), *hashes, party, signed))
        return sorted(found)


def _read_header(endpoint: Endpoint, tag: str) -> Block:
    header = endpoint.call(_Header, "eth_getBlockByNumber", tag, False)
    return Block(int(header.number, 16), header.hash.lower(), int(header.timestamp, 16))


def split_units(balance: int, units: int, scale: int) -> tuple[int, int]:
    """Return a transfer's whole minor units, and the unit by which the fractions left so far now add up.

    The two together keep the books at the address's balance, rounded down.

    Args:
        balance: of the address before the transfer, in the token's units.
        scale: how many of those make one minor unit of the co-op's currency.
    """
    whole = abs(units) // scale * (1 if units > 0 else -1)
    return whole, (balance + units) // scale - balance // scale - whole
