"""Every movement has words, and those of a loan say which way the money went."""

import re
from pathlib import Path

import pytest

from node.cli.operator.export import write_books
from node.client.exports.class_names import CLASS_NAMES
from node.client.exports.descriptions import CODES, describe
from node.common.i18n.message import Translator
from node.common.journal.model import ExportContext
from node.common.journal.postings import Posting
from node.devtools.localnet.demo_genesis import demo_address
from node.store.store import Store
from protocol.addresses import HRP_TEST
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart, PostingCode
from protocol.vm.contract import compute_contract_address
from tests.released.stored_books import ARCHIVES, unpack_books

FREE = account_key(demo_address("ada"), Chart.FREE_BALANCE, 1)


def test_every_posting_code_and_class_has_its_words() -> None:
    assert PostingCode.words().keys() == CODES.keys(), "name them in node/client/exports/descriptions.py"
    assert Chart.words().keys() == CLASS_NAMES.keys(), "name them in node/client/exports/class_names.py"


@pytest.mark.parametrize(
    ("contract", "contra_class", "came", "english", "chinese"),
    [
        ("lending", 1110, True, "loan 2 paid out", "发放 2 号贷款"),
        ("lending", 1110, False, "loan 2: principal paid", "归还 2 号贷款本金"),
        ("lending", 1120, False, "loan 2: interest paid", "2 号贷款：付利息"),
        ("lending", 2040, False, "loan 2 paid back in advance", "提前归还 2 号贷款"),
        ("rosca", 2040, False, "set aside in contract 3106", "按 3106 号规则交存"),
    ],
)
def test_one_code_has_several_meanings(
    contract: str, contra_class: int, came: bool, english: str, chinese: str
) -> None:
    contra = account_key(compute_contract_address(contract), contra_class, 1, 1)
    posting = Posting(FREE, 1, 0, 7, 0, contra, came, 5, 3106, (2).to_bytes(5, "big"), 5)
    for language, words in (("en", english), ("zh", chinese)):
        assert describe(posting, ExportContext("x", HRP_TEST, 0, {}, 0, 0, tr=Translator(language))) == words


def test_two_years_of_a_village_in_words(tmp_path: Path) -> None:
    archive = next(archive for archive in ARCHIVES if "raft-books" in archive.name)
    store = Store.open(Path(unpack_books(archive, tmp_path, 27_800).state.nodes[0].home) / "store")
    text = write_books(store, "csv")[0]
    store.close()
    assert not re.search("other entry|contract|loan 0|account 0", text)
    assert all(
        words in text for words in ("payment reversed", "charged off", "penalty taken back", "member 1,")
    )
    paid_out = re.findall(r"loan \d+ paid out", text)
    assert len(paid_out) == len(set(paid_out)) > 1, "a reversed payment is no second loan"
