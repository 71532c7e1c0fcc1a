"""The importer asks whether the old loan contracts allow set-off."""

from node.backoffice.importer.parsing.reader import read_books
from tests.node.backoffice.importer.imported_coop import copy_sample, given_of, local_chain, write_answers


def test_the_question_holds_up_nothing_and_a_yes_gives_the_loans_their_lien(tmp_path):
    files, given = copy_sample(tmp_path / "books"), given_of()
    reading = read_books(files, given)
    assert ([one.id for one in reading.optional], reading.books.has_set_off) == (["loans.set_off"], False)
    write_answers(files, {"loans.set_off": "yes"})
    with local_chain(tmp_path, given) as chain:
        chain.move_in(files, read_books(files, given).books)
        assert chain.call("loan_get", loan=1)["loan"]["hasLien"]
