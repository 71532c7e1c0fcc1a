"""Only final transfers on which both endpoints agree are read; against a real anvil."""

import json
from collections.abc import Iterator
from contextlib import ExitStack, closing, suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from node.backoffice.connectors.erc20 import endpoints
from node.backoffice.connectors.erc20.endpoints import RPC_ANSWER_BYTES_MAX, Endpoint
from node.backoffice.connectors.erc20.transfers import RANGES_MAX, Position, TokenReader, split_units
from node.backoffice.connectors.interface import ProviderError
from node.wallet.ethereum import format_address, read_address, recover_signer
from node.wallet.token_senders import SenderClaim
from tests.node.backoffice.connectors.erc20.network import COOP, Network, open_network


@pytest.fixture
def network() -> Iterator[Network]:
    with open_network() as opened:
        yield opened


def read(network, position=Position(), blocks_a_request=1_000, urls=None, **changes):  # noqa: B008
    with ExitStack() as stack:
        both = [stack.enter_context(closing(Endpoint(*one))) for one in enumerate(urls or network.urls, 1)]
        return TokenReader(both, network.watched._replace(**changes), blocks_a_request).read(position)


def test_a_transfer_that_a_reorganisation_removes_is_never_read_and_a_final_one_once(network):
    ada, bo, _ = network.wallets
    kept = network.transfer(ada, 5_000_000)
    network.transfer(bo, 7_000_000)
    early = read(network)
    assert early.transfers == []
    network.call("anvil_reorg", 1, [])
    network.finalise()
    late = read(network, early.position)
    assert [(one.receipt, one.party, one.units) for one in late.transfers] == [
        (kept, read_address(ada), 5_000_000)
    ]
    assert late.is_complete and late.position.balance == 5_000_000
    network.finalise()
    assert read(network, late.position).transfers == []
    network.call("anvil_reorg", 12, [])
    network.finalise()
    with pytest.raises(ProviderError, match="has changed after it was final"):
        read(network, late.position)


def test_money_out_counts_and_transfers_of_nothing_to_oneself_or_between_others_do_not(network):
    ada, bo, _ = network.wallets
    for sender, units, to in [(ada, 9, COOP), (ada, 0, COOP), (ada, 3, bo), (COOP, 2, COOP), (COOP, 4, bo)]:
        network.transfer(sender, units, to)
    network.finalise()
    reading = read(network)
    assert [(one.party, one.units) for one in reading.transfers] == [
        (read_address(ada), 9),
        (read_address(bo), -4),
    ]
    assert reading.position.balance == 5


def list_ranges(network):
    queries = [one["params"][0] for one in network.relay.requests if one["method"] == "eth_getLogs"]
    network.relay.requests.clear()
    return sorted({(int(one["fromBlock"], 16), int(one["toBlock"], 16)) for one in queries})


def test_a_long_way_is_read_in_bounded_ranges_and_a_refused_range_is_halved(network):
    network.call("anvil_mine", 2 * RANGES_MAX)
    receipt = network.transfer(network.wallets[0], 1)
    network.finalise()
    first = read(network, blocks_a_request=2)
    assert list_ranges(network) == [(2 * n + 1, 2 * n + 2) for n in range(RANGES_MAX)]
    assert not first.is_complete and first.transfers == []

    def limit(request, answer):
        if request["method"] == "eth_getLogs":
            (query,) = request["params"]
            if int(query["toBlock"], 16) - int(query["fromBlock"], 16) > 2:
                answer["error"] = {"code": -32005, "message": "too many results"}

    network.relay.falsify = limit
    second = read(network, first.position)
    assert second.is_complete and [one.receipt for one in second.transfers] == [receipt]


def test_a_range_that_needs_more_requests_than_an_endpoint_allows_is_read_in_parts(network):
    receipts = [network.transfer(network.wallets[0], 1) for _ in range(12)]
    network.finalise()
    requests, found, position = network.relay.requests, [], Position()
    network.relay.falsify = lambda request, answer: len(requests) > 13 and answer.pop("result")
    with ExitStack() as stack:
        both = [stack.enter_context(closing(Endpoint(*one))) for one in enumerate(network.urls, 1)]
        reader = TokenReader(both, network.watched, 1_000)
        for _ in range(10):
            requests.clear()
            with suppress(ProviderError):
                transfers, position, *_ = reader.read(position)
                found += [one.receipt for one in transfers]
    assert found == receipts


def test_whatever_one_endpoint_falsifies_stops_the_reading(network, monkeypatch):
    network.transfer(network.wallets[0], 5)
    network.finalise()
    word = "0x" + "11" * 32
    lies = [
        ("eth_chainId", lambda _: "0x1", "Endpoint 2 serves the chain ID 1 instead of 31337"),
        ("eth_getBlockByNumber", lambda block: block | {"hash": word}, "disagree about block"),
        ("eth_getBlockByNumber", lambda _: None, "Endpoint 2 gave no valid answer"),
        ("eth_getLogs", lambda _: [], "disagree about the transfers"),
        ("eth_getLogs", lambda logs: [one | {"data": word} for one in logs], "disagree about the transfers"),
        ("eth_getLogs", lambda logs: [one | {"address": COOP} for one in logs], "not requested"),
        ("eth_getLogs", lambda logs: [one | {"logIndex": "first"} for one in logs], "no valid answer"),
        ("eth_call", lambda _: word, "disagree about the token's state"),
    ]
    for method, change, why in lies:

        def falsify(request, answer, method=method, change=change):
            if request["method"] == method:
                answer["result"] = change(answer["result"])

        network.relay.falsify = falsify
        with pytest.raises(ProviderError, match=why):
            read(network)


def test_an_endpoint_that_lags_holds_back_what_is_final_for_the_other(network):
    behind = network.call("eth_getBlockByNumber", "finalized", False)
    network.transfer(network.wallets[0], 5)
    network.finalise()
    network.relay.falsify = lambda request, answer: (
        "finalized" in request["params"] and answer.update(result=behind)
    )
    assert read(network).transfers == []


def test_a_token_that_is_not_as_decided_stops_the_reading(network):
    with pytest.raises(ProviderError, match="6 decimals instead of 18"):
        read(network, decimals=18)
    network.set_balance(COOP, 3)
    network.finalise()
    with pytest.raises(ProviderError, match="add up to 0 units, but the address holds 3"):
        read(network)


def test_an_answer_has_a_limit_and_no_message_shows_a_url(network):
    def pad(request, answer):
        answer["padding"] = ""
        answer["padding"] = " " * (size - len(json.dumps(answer)))

    network.relay.falsify, size = pad, RPC_ANSWER_BYTES_MAX
    with closing(Endpoint(2, network.urls[1] + "secret")) as endpoint:
        assert endpoint.call(endpoints.Quantity, "eth_chainId") == "0x7a69"
        size += 1
        with pytest.raises(ProviderError, match=r"^The answer of endpoint 2 is too large.$"):
            endpoint.call(endpoints.Quantity, "eth_chainId")


def test_a_wallet_proves_its_address_for_one_member_of_one_coop(network):
    ada, bo, _ = network.wallets
    claim = SenderClaim(bytes(32), 14, read_address(ada))
    signature = bytes.fromhex(network.sign(ada, claim.message)[2:])
    proof = claim.make_proof(signature)
    assert claim.is_proven(proof) and recover_signer(claim.message, proof) != claim.address
    assert claim.make_proof(signature[:-1] + bytes([signature[-1] - 27]))
    for other in (claim._replace(member=15), claim._replace(chain=b"1" * 32)):
        assert other.make_proof(signature) is None and not other.is_proven(proof)
    forged = bytes.fromhex(network.sign(bo, claim.message)[2:])
    for wrong in (forged, b"", signature[:-1], bytes(65), b"\xff" * 65, signature[:-1] + b"\x1d"):
        assert claim.make_proof(wrong) is None


def test_an_address_with_mixed_case_must_have_its_checksum():
    written = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed"  # from EIP-55
    address = read_address(f" {written}\n")
    assert format_address(address) == written
    assert read_address(written.lower()) == read_address(written.upper()) == address
    assert {read_address(one) for one in (written[:-1] + "c", written[:-1], written[2:], "")} == {None}


@given(st.lists(st.integers(-3_000, 3_000), max_size=30))
def test_fractions_are_never_credited_and_the_books_follow_the_balance(transfers):
    balance = books = 0
    for units in [one for one in transfers if one]:
        if balance + units >= 0:
            whole, carried = split_units(balance, units, 1_000)
            assert abs(whole) == abs(units) // 1_000 and whole * units >= 0 and abs(carried) <= 1
            balance, books = balance + units, books + whole + carried
            assert books == balance // 1_000
