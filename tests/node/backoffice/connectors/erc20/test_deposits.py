"""A co-op whose currency is a token with 18 decimals: from a real anvil to the books, and back."""

import csv

import pytest

from node.backoffice.connectors.erc20 import connector
from node.backoffice.connectors.erc20.connector import BLOCKS_A_REQUEST_MAX
from node.backoffice.connectors.erc20.work import ASKED_SENDERS_MAX
from node.backoffice.connectors.settings import load_bank_settings
from node.common.errors import OperationError
from node.common.failure import Failure
from node.common.files import write_whole
from node.common.journal.postings import format_day
from node.wallet.ethereum import format_address, read_address
from node.wallet.token_senders import digest_sender
from protocol import crypto
from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.references import format_reference
from protocol.contracts.bank.tokens import get_checked_day
from protocol.contracts.members.records import MemberStatus
from protocol.vm.view import View
from tests.node.backoffice.connectors.erc20.network import CONTRACT, COOP, NETWORK, open_network
from tests.node.backoffice.connectors.machine import Machine
from tests.node.cli.member.founded_shell import StoredCoop, open_town
from tests.node.gateway.filled_directory import adopt_directory, fill_directory
from tests.protocol.contracts.bank.banked import assign, books, open_items, total
from tests.protocol.contracts.bank.paying_out import states, to_payout
from tests.protocol.founded import DAY, DOC, TERM, c
from tests.protocol.ledger_world import person

TOKEN, CENT = 10**18, 10**16
M4, M5 = person("m4"), person("m5")


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    coop = StoredCoop(
        tmp_path_factory.mktemp("token") / "store", members=12, currency={"symbol": "USDC", "decimals": 2}
    )
    coop.elect("board", coop.directors)
    coop.elect("supervisors", [person("m0")])
    coop.bookkeeper, *coop.treasurers = [person(f"m{n}") for n in (1, 2, 3)]
    officers = [c("members.grant_role", person(f"m{n}"), "treasurer", TERM) for n in (1, 2, 3)]
    coop.checked(coop.directors[-1], *officers)
    adopt_directory(coop)
    token = (NETWORK, CONTRACT, 18, COOP, 1)
    coop.decide("ordinary", c("bank.link_token_account", "usdc", 1, *token, 50_000_00, 100_000_00))
    coop.pass_bylaw(c("members.set_rules", 1, 5_00, 5 * coop.share, 1, 0, True))
    coop.chain.store.close()
    return coop


def free(coop, one):
    return coop.ask("assets", "balance", one.address, 1).posted


def write_table(urls):
    endpoints = [
        f'{name}_endpoint = {{ url = "{url}" }}' for name, url in zip(("first", "second"), urls, strict=True)
    ]
    return "\n".join(['[accounts.usdc]\nkind = "erc20"', *endpoints])


@pytest.fixture
def machine(founded, tmp_path, monkeypatch):
    for town in open_town(founded, tmp_path, monkeypatch):
        town.coop.wait(DAY - (town.coop.time + 3 * 3_600) % DAY + 3_600)  # Far from the next midnight.
        with (
            open_network(18, town.coop.time) as network,
            Machine(town, tmp_path / "machine", write_table(network.urls)) as made,
        ):
            made.network = network
            made.appoint(1)
            network.call("evm_setNextBlockTimestamp", town.coop.time)
            yield made


def register(machine, name, wallet):
    message = machine.town.json(name, f"bank sender add {wallet}")["message"]
    machine.town.ok(
        name, f"--yes bank sender add {wallet} --signature {machine.network.sign(wallet, message)}"
    )


def settle(machine, seconds=60):
    """Let time pass on both chains until everything is final, and let the connector work."""
    machine.town.coop.wait(seconds)
    machine.network.call("evm_setNextBlockTimestamp", machine.town.coop.time + 3_600)
    machine.network.call("evm_mine")
    machine.network.finalise()
    machine.round()


def reconcile(town, day, balance):
    """Have two officers confirm the balance that the connector has checked; returns the reconciliation."""
    assert get_checked_day(View(town.coop.state), 1) == day
    assert town.coop.ask("bank", "reconciliation", 1) is None
    town.ok(
        "m2", f"--yes approvals approve {town.file('m1', f'bank reconcile usdc {format_day(day)} {balance}')}"
    )
    return town.coop.ask("bank", "reconciliation", 1)


def test_a_removed_transfer_is_never_credited_and_a_final_one_once(machine):
    coop, network, (ada, stranger, _) = machine.town.coop, machine.network, machine.network.wallets
    register(machine, "m4", ada)
    before = free(coop, M4)
    network.transfer(ada, 25 * TOKEN)
    network.transfer(stranger, 3 * TOKEN)
    network.transfer(ada, 700 * TOKEN)
    machine.round()
    assert books(coop) == 0
    network.call("anvil_reorg", 1, [])
    settle(machine)
    assert (free(coop, M4) - before, total(coop, 2180), books(coop)) == (25_00, 3_00, 28_00)

    machine.lose_state()
    paid = coop.today
    coop.wait(DAY)
    network.call("evm_setNextBlockTimestamp", coop.time)
    network.transfer(ada, TOKEN)
    settle(machine)
    assert (free(coop, M4) - before, books(coop)) == (26_00, 29_00)
    found = reconcile(machine.town, paid, "28")
    assert (found.day, found.bank, found.difference, found.unidentified.amount) == (paid, 28_00, 0, 3_00)
    assert machine.coopd("bank status").code == 0 and "holds 29.0" in machine.coopd("bank test").text
    stored = b"".join(path.read_bytes() for path in machine.town.chain.path.rglob("*") if path.is_file())
    assert read_address(ada) not in stored and ada[2:].encode() not in stored.lower()

    network.transfer(ada, TOKEN)
    network.relay.falsify = lambda request, answer: (
        request["method"] == "eth_getLogs" and answer.update(result=[])
    )
    settle(machine)
    code, text = machine.coopd("bank status")
    assert (code, books(coop)) == (1, 29_00) and "disagree about the transfers" in text


def test_only_an_address_that_has_signed_for_one_member_is_matched(machine, monkeypatch):
    town, network, (ada, shared, gone) = machine.town, machine.network, machine.network.wallets
    coop, before = town.coop, (free(town.coop, M4), free(town.coop, M5))
    for name, wallet in [("m4", ada), ("m4", shared), ("m5", shared), ("m5", gone)]:
        register(machine, name, wallet)
    town.ok("m5", f"--yes bank sender remove {gone}")
    for_m4 = network.sign(ada, town.json("m4", f"bank sender add {ada}")["message"])
    for words in (f"{ada} --signature {for_m4}", f"{ada} --signature 0x12", ada[:-1]):
        assert "token.sender" in town.run("m5", f"--yes bank sender add {words}").text
    digest = digest_sender(coop.genesis.compute_hash(), read_address(ada))
    coop.do(M5, c("bank.add_sender", M5, digest, bytes(65)))
    for wallet, tokens in [(ada, 1), (shared, 20), (gone, 300)]:
        network.transfer(wallet, tokens * TOKEN)
    monkeypatch.setattr(connector, "ASKED_SENDERS_MAX", 2)
    settle(machine)
    assert (free(coop, M4) - before[0], free(coop, M5) - before[1], total(coop, 2180)) == (1_00, 0, 320_00)
    assert COOP in town.ok("m4", "bank sender")

    def ask(who, address, senders):
        return who.call(
            "bank_getTokenWork", address=address, name="usdc", senders=[f"0x{digest.hex()}"] * senders
        )

    link = machine.runners["usdc"]._connector._link
    assert len(ask(link, link.address, ASKED_SENDERS_MAX)["claims"]) == 2
    member = town.sign_in("m5")
    for refused in [
        (link, link.address, ASKED_SENDERS_MAX + 1),
        (member, link.address, 1),
        (member, town.address("m5"), 1),
    ]:
        with pytest.raises(Failure):
            ask(*refused)


def test_a_held_deposit_is_reported_again_after_a_new_appointment(machine):
    town, coop, ada = machine.town, machine.town.coop, machine.network.wallets[0]
    register(machine, "m4", ada)
    before, receipt = free(coop, M4), machine.network.transfer(ada, 60_000 * TOKEN)
    settle(machine)
    town.ok("m2", "--yes bank connector revoke usdc")
    machine.appoint(1)
    status = machine.status()
    assert (status["held"], [one["amount"] for one in status["refused"]]) == (0, ["60000.00"])
    settle(machine)
    assert (machine.status()["held"], machine.status()["refused"]) == (1, [])
    ((held,),) = [one["held"] for one in town.json("m2", "bank connector")]
    assert held["key"] == "0x" + key_by_receipt(receipt, 1).hex() and free(coop, M4) == before


def test_a_transfer_from_before_the_vote_is_posted_on_the_first_day(founded, tmp_path, monkeypatch):
    for town in open_town(founded, tmp_path, monkeypatch):
        coop = town.coop
        first_day = coop.ask("bank", "accounts")[0].start_day + 1
        with (
            open_network(18, (first_day - 5) * DAY) as network,
            Machine(town, tmp_path / "machine", write_table(network.urls)) as machine,
        ):
            machine.network = network
            network.transfer(network.wallets[0], TOKEN)
            machine.appoint(1)
            settle(machine)
            assert [books(coop, day=day) for day in (first_day - 1, first_day)] == [0, 1_00]
            assert (total(coop, 2180), machine.status()["warnings"]) == (1_00, {})


def limit_ranges(network, blocks):
    """Let the second endpoint refuse long ranges; returns the list of those that it has refused."""
    refused = []

    def limit(request, answer):
        query = request["params"][0] if request["method"] == "eth_getLogs" else None
        if query and int(query["toBlock"], 16) - int(query["fromBlock"], 16) >= blocks:
            refused.append(query)
            answer["error"] = {"code": -32600, "message": "up to 10 blocks"}

    network.relay.falsify = limit
    return refused


def test_the_range_that_works_is_remembered_and_a_backlog_is_read_at_once(machine):
    network = machine.network
    network.call("anvil_mine", 240, 0)
    network.transfer(network.wallets[0], TOKEN)
    refused = limit_ranges(network, 10)
    settle(machine)
    assert books(machine.town.coop) == 1_00 and len(refused) <= 6


def test_what_was_read_before_an_endpoint_fails_is_kept_and_its_outage_is_one_alert(machine):
    coop, network = machine.town.coop, machine.network
    (machine.home / "bank.toml").write_text(
        (machine.home / "bank.toml").read_text() + "\nblocks_a_request = 10"
    )
    network.transfer(network.wallets[0], TOKEN)
    network.call("anvil_mine", 60, 0)
    network.transfer(network.wallets[0], 2 * TOKEN)
    requests = network.relay.requests
    network.relay.falsify = lambda request, answer: len(requests) > 16 and answer.update(result=None)
    settle(machine)
    assert books(coop) == 1_00
    for _ in range(3):
        machine.round(300)
    (alert,) = machine.list_alerts()
    assert "usdc has failed for 15 min (Endpoint 2 gave no valid answer" in alert
    network.relay.falsify = lambda request, answer: None
    machine.round(300)
    assert (books(coop), machine.list_alerts()) == (3_00, [])


def test_an_endpoint_without_the_state_of_the_final_block_is_named_as_such(machine):
    machine.network.relay.falsify = lambda request, answer: (
        request["method"] == "eth_call"
        and answer.update(error={"code": -32000, "message": "missing trie node"})
    )
    settle(machine)
    assert "endpoints with archive state" in machine.coopd("bank status").text
    assert "endpoints with archive state" in machine.coopd("bank test").text


def test_a_member_proposes_a_token_account_and_reads_its_address(machine):
    other = "0x" + "c1" * 20
    call = f"bank.link_token_account second USDC {NETWORK} {CONTRACT} 18 {other} 1 1000 5000"
    said = machine.town.ok("m4", f"--yes propose ordinary 'Accept USDC' '{call}'")
    assert other in said and CONTRACT in said


def test_fractions_of_a_cent_go_to_suspense_once_they_add_up(machine):
    coop, ada = machine.town.coop, machine.network.wallets[0]
    register(machine, "m4", ada)
    before = free(coop, M4)
    for units in (TOKEN + CENT * 6 // 10, 1, TOKEN + CENT * 6 // 10):
        machine.network.transfer(ada, units)
    settle(machine, DAY)
    assert (free(coop, M4) - before, total(coop, 2180)) == (2_00, 1)
    assert reconcile(machine.town, coop.today - 1, "2.01").bank == 2_01


def test_an_applicant_pays_the_entry_fee_and_the_first_shares_in_tokens(machine):
    town, coop, wallet, zuri = machine.town, machine.town.coop, machine.network.wallets[0], person("zuri")
    number = coop.do(coop.registrar, c("members.apply", 1, zuri, DOC, None))
    coop.checked(
        coop.registrar, c("members.attest_kyc", number, 1, 1 << 30, DOC, crypto.sha256(zuri.address))
    )
    rules = coop.ask("members", "rules")
    register(machine, "zuri", wallet)
    machine.network.transfer(wallet, (rules.entry_fee + rules.shares) * CENT)
    settle(machine)
    town.ok("zuri", "--yes join")
    member = coop.ask("members", "member", number)
    assert rules.entry_fee and (member.fee_paid, member.shares_paid) == (rules.entry_fee, rules.shares)
    assert member.status != MemberStatus.APPLICANT and free(coop, zuri) == 0


def test_a_payout_is_a_csv_file_for_the_wallet_and_its_transfer_settles_it(machine, tmp_path):
    town, coop, ada = machine.town, machine.town.coop, machine.network.wallets[0]
    fill_directory(town.gateway, coop, {M4: "Amina Otieno"})
    machine.network.transfer(ada, 100 * TOKEN)
    assert town.run("m4", f"--yes bank destination add 0x{'0' * 40} --kind token --name Amina").code
    town.ok("m4", f"--yes bank destination add {ada} --kind token --name Amina")
    settle(machine, 2 * DAY + 60)
    town.ok("m4", "--yes withdraw 40.25 --to token")
    town.ok("m1", "--yes bank payout make usdc")
    town.ok("m2", "--yes bank payout approve 1")
    town.ok("m1", "--yes bank payout write 1 --format csv --out wallet.csv")
    (line,) = csv.DictReader((tmp_path / "wallet.csv").read_text().splitlines())
    assert (line["number"], line["amount"]) == (format_address(read_address(ada)), "40.25")
    machine.network.transfer(COOP, 40_25 * CENT, line["number"])
    settle(machine)
    (item,) = [number for number, found in open_items(coop).items() if found == (1620, -40_25)]
    waiting = {one["item"]: one for one in town.sign_in("m1").call("bank_listOpenItems", asset=1)["items"]}
    assert [(one["target"], one["reason"]) for one in waiting[item]["suggestions"]] == [
        (format_reference("P", 1), "payout")
    ]
    assign(coop, item, to_payout(1), 40_25)
    assert (states(coop, 1), books(coop)) == (["paid"], 59_75)


@pytest.mark.parametrize(
    ("table", "why"),
    [
        ('[accounts.usdc]\nkind = "erc20"', "first_endpoint': it is missing"),
        (write_table(["https://a.example/1", "https://A.example:443/2"]), "another provider"),
        (write_table(["https://a.example", "http://b.example"]), "https is required"),
        (write_table(["https://a.example/{key}", "https://b.example"]), "key_file': it is missing"),
        (
            write_table(["https://a.example", "https://b.example"])
            + f"\nblocks_a_request = {BLOCKS_A_REQUEST_MAX + 1}",
            "100,000",
        ),
    ],
)
def test_endpoints_have_no_default_and_must_be_two(tmp_path, table, why):
    (tmp_path / "bank.toml").write_text(table)
    with pytest.raises(OperationError, match=why):
        load_bank_settings(tmp_path)


def test_a_providers_key_comes_from_a_file_of_its_own(tmp_path):
    write_whole(tmp_path / "key", b"s3cret\n")
    table = write_table(["http://127.0.0.1:1/v3/{key}", "http://127.0.0.1:2"])
    (tmp_path / "bank.toml").write_text(table.replace('{key}"', '{key}", key_file = "key"'))
    made = load_bank_settings(tmp_path).accounts["usdc"](None)
    made.close()
    assert made._endpoints[0]._url == "http://127.0.0.1:1/v3/s3cret"
