"""An import fills the member directory, with phone numbers and old member numbers."""

from dataclasses import replace

import pytest

from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.people import PEOPLE_FILE, Entered, fill_directory
from node.backoffice.importer.source_data import Particulars
from node.client.directory_calls import read_calls
from node.client.rpc import RpcClient
from node.common.errors import OperationError
from node.wallet.kyc_vault import Vault
from protocol.crypto import SecretKey
from tests.node.backoffice.importer.imported_coop import (
    LocalChain,
    copy_sample,
    given_of,
    shifted_clock,
)
from tests.node.gateway.filled_directory import LoneKeeper


@pytest.fixture
def chain(tmp_path, monkeypatch):
    def carry(client, verb, path, body, **_):
        answer = made.gateway.request(verb, path, content=body, headers=client._headers)
        return answer.status_code, answer.content

    with shifted_clock():
        made = LocalChain(tmp_path, given_of())
        made.gateway.daemon.directory = LoneKeeper(made.store, tmp_path, SecretKey(b"n" * 32))
        monkeypatch.setattr(RpcClient, "_request", carry)
        made.find_client = lambda: RpcClient("http://localhost:1", "token")
        yield made
        made.close()


@pytest.mark.parametrize("has_pepper", [False, True])
def test_the_single_founders_import_fills_the_directory_in_few_transactions(chain, tmp_path, has_pepper):
    if has_pepper:
        chain.do(*read_calls(chain.call("directory_putPepper")["calls"], chain.gateway.service.facts.hrp))
    folder = copy_sample(tmp_path / "old")
    books = read_books(folder, given_of()).books
    first = replace(books.members[0], national_number="777", particulars=Particulars(("0700 000010",)))
    books = replace(books, members=(first, *books.members[1:]))
    chain.move_in(folder, books)
    stranger = replace(chain.registrar, vault=Vault(tmp_path / "other", SecretKey(b"o" * 32)))
    with pytest.raises(OperationError, match="directory is not complete"):
        fill_directory(folder, chain, chain.book, stranger)

    height, count = chain.store.head().height, len(books.members)
    entered = fill_directory(folder, chain, chain.book, chain.registrar)
    assert entered == Entered(count, 0)
    assert chain.store.head().height - height == -(-count // 60) + (not has_pepper)
    for text in ("+254700000010", first.number, first.name):
        assert chain.call("directory_search", text=text)["items"][0]["name"] == first.name
    (tag,) = chain.call("directory_computeTags", numbers=["777"])
    assert bytes.fromhex(tag[2:]) in b"".join(chain.book.parts), "the import's ID hashes are the directory's"
    assert not list(folder.rglob(PEOPLE_FILE))
    assert fill_directory(folder, chain, chain.book, chain.registrar) is None
