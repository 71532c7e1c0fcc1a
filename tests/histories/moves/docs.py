"""Registered documents and keys for memos."""

from protocol.contracts.documents import DOCUMENTS
from tests.histories.declare import Moves

moves = Moves("docs", weight=0.3)
moves.add_drawn("register", "set_view_key")


@moves.add("keep_longer", "erase")
def tend_document(history):
    if found := history.pick_row(DOCUMENTS):
        number, document = found
        history.call(history.pick("docs.keep_longer", "docs.erase"), owner=document.owner, document=number)
