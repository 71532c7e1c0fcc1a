"""From the letters of loaded books to members' own keys, and the counter for those without a phone."""

import json
import re
from dataclasses import replace
from pathlib import Path

import pytest

from node.backoffice.founding.single_founder import OFFICES
from node.backoffice.importer.activation_codes import has_codes
from node.backoffice.importer.source_data import OldStanding
from node.client.transactions import build_transaction
from node.wallet.activation import derive_letter_key, letter_policy, parse_code
from protocol.chain.transaction import assemble, compute_tx_id, decode_signed, make_signature
from protocol.contracts import auth
from protocol.errors import Code, Rejected
from protocol.transition import check_admission
from protocol.vm.program import acted_by
from tests.node.backoffice.importer.founder_machine import Office
from tests.node.backoffice.importer.generated_records import GIVEN, balance_books, invent_member
from tests.node.backoffice.importer.imported_coop import FOUNDER, local_chain
from tests.node.backoffice.importer.test_activation_letters import open_file

LETTERS = "letters books --out print --page pay.example --contact 'Salma, 0700' --as wema"
MEMBERS = [
    *[invent_member(number, free_balance=50_000) for number in (1, 2, 3)],
    invent_member(4, standing=OldStanding.DECEASED),
    replace(invent_member(5, standing=OldStanding.CLOSED), shares=0, deposits=()),
    invent_member(6, card=FOUNDER),
]


@pytest.fixture
def office(tmp_path, monkeypatch):
    offices = {office: [FOUNDER] for office in (*OFFICES, "board")}
    with local_chain(tmp_path, GIVEN, offices=offices) as chain, monkeypatch.context() as patch:
        made = Office(chain, tmp_path, patch)
        chain.move_in(tmp_path / "books", balance_books(MEMBERS))
        yield made


def print_codes(office):
    """Return the codes as they stand on paper, by member."""
    written = office.books(LETTERS)
    (file,) = written["files"]
    sheets = open_file(Path(file), written["key"])
    return {
        int(number): code
        for number, code in re.findall(r"(?s)Member number (\d+).*?<figcaption>(.*?)<", sheets)
    }


def claim(office, code, name, *more):
    check = office.json(f"claim --plain {code} --name {name} {' '.join(more)}")["check"]
    return office.ok(f"--as wema -y teller activate {check}")


def test_letters_are_written_again_until_they_are_done(office):
    assert office.books("letters books --out print --as wema") == "letters.incomplete"
    assert office.books("letters books --out print --done") == "letters.unfinished"
    codes = print_codes(office)
    assert list(codes) == [1, 2, 3] and print_codes(office) == codes
    assert "已在 print 生成 3 封开户信" in office.coopd(f"--lang zh import {LETTERS}").text
    assert "cli.not_confirmed" in office.coopd("import letters books --out print --done").text
    assert office.books("letters books --out print --done") == {"erased": 1}
    assert not list(Path("print").iterdir()) and not has_codes(Path("books"), office.chain.genesis)
    assert office.books(LETTERS) == "letters.erased"


def test_who_holds_the_desk_prints_no_letters_once_another_does(office):
    office.ok("--as wema -y call auth open ada")
    office.ok("--as board -y call members grant_role ada desk 0")
    assert office.books(LETTERS) == "desk.draws_code" and not Path("print").exists()
    office.ok("--as board -y call members revoke_role wema desk")
    assert office.books(LETTERS)["letters"] == 3


def test_letter_and_desk_open_an_account_and_neither_does_alone(office):
    chain, code = office.chain, print_codes(office)[1]
    account, letter = (
        chain.book.members[0].address,
        derive_letter_key(chain.genesis.name, parse_code(chain.genesis.name, code)),
    )
    reveal = letter_policy(letter.public_key)

    def refusal(*keys):
        actors = tuple(sorted({account, *[chain.registrar.address for key in keys if key is not letter]}))
        own = actors.index(account)
        call = acted_by(own, auth.rotate.instruction(account, letter.public_key))
        tx = replace(build_transaction(chain.genesis, account, (call,), 40_000), actors=actors, payer=own)
        digest = compute_tx_id(tx.encode(), chain.genesis_hash)
        signatures = tuple(make_signature(key, digest, own if key is letter else 1 - own) for key in keys)
        try:
            with chain.store.view() as state:
                signed = assemble(tx, chain.genesis_hash, signatures, ((own, reveal),))
                check_admission(state, chain.executor.rules, chain.read_clock(), signed)
        except Rejected as rejected:
            return rejected.code

    assert refusal(letter) == refusal(chain.registrar.secret) == Code.POLICY_UNMET
    assert refusal(letter, chain.registrar.secret) is None
    assert "name: Zawadi Kisheto1" in claim(office, code, "first")
    office.ok("--as first -y pay wema 5")

    claim(office, code, "second", "--no-keep-letter")  # The phone was lost, and the letter was kept till now.
    assert office("--as first -y pay wema 5").code != 0
    assert office.balance("second") == 49_500
    assert "claim.dead" in office(f"claim --plain {code} --name third").text
    assert "claim.dead" in office("--as wema -y teller withdraw 1 R-1", code.encode()).text


def test_a_lost_letter_is_replaced_by_two_of_the_board_after_seven_days(office):
    lost = print_codes(office)[2]
    new = office.json("--as board -y teller reissue 2 Zawadi new.html")["code"]
    office.ok("--as wema -y teller confirm 2")
    office.chain.pass_days(6)
    assert "claim.dead" in office(f"claim --plain {new} --member 2").text
    office.chain.pass_days(2)
    assert "claim.dead" in office(f"claim --plain {lost}").text
    claim(office, new, "found", "--member 2")
    assert office.balance("found") == 50_000


def test_a_member_without_a_phone_takes_cash_under_two_signatures(office):
    code = print_codes(office)[3].encode()
    office.ok("--as wema -y cash in wema 1000 R-0")
    account = office.chain.book.members[2].deposits[0].account
    office.ok(f"--as wema -y teller call 'savings.withdraw {account} 100'", code)
    shown = office.ok("--as wema -y teller withdraw 550 R-1", code)
    assert "name: Zawadi Kisheto3" in shown and "Member 3 (" in shown and "550.00 KES" in shown
    assert "ledger.funds" in office("--as wema -y teller withdraw 50.01 R-2", code).text
    paid = json.loads(office.ok("--as wema -y --json teller withdraw 50 R-2", code))
    signed = decode_signed(
        office.chain.store.transaction(bytes.fromhex(paid["id"][2:]))[2], office.chain.genesis_hash
    )
    assert len(signed.signatures) == 2
