"""A file of letters in a browser: it opens with its key alone, and prints a page for each member."""

import base64
import re

import pytest

from node.backoffice.importer.activation_letters import list_letters, write_letters
from node.wallet.paper_key import generate_paper_key
from tests.cluster.real_cluster import wait_until
from tests.node.backoffice.importer.test_activation_letters import SENDER, make_book

pytestmark = pytest.mark.cluster


@pytest.mark.parametrize("language", ["en", "zh"])
def test_the_key_opens_the_letters_and_each_is_one_page(laptop, tmp_path, language):
    letters, key, tab = list_letters(*make_book(), SENDER, by_village=False), generate_paper_key(), laptop()
    (file,) = write_letters(letters, tmp_path, key, language)
    tab.send("Page.navigate", url=file.as_uri())

    def submit(typed):
        tab.run(f"document.forms[0][0].value = {typed!r}; document.forms[0].requestSubmit()")

    def count(selector):
        return tab.run(f"document.querySelectorAll({selector!r}).length")

    wait_until(lambda: tab.run("!!document.forms[0]?.onsubmit"), "a form")
    submit(generate_paper_key())
    wait_until(lambda: count("[role=alert]:not([hidden])"), "a refusal")
    submit(key.lower().replace("-", " "))
    wait_until(lambda: count("section") == len(letters), "the letters")
    tab.run("Promise.all([...document.images].map((image) => image.decode()))")
    assert all(one.name in tab.text("body") and one.code in tab.text("body") for one in letters)
    printed = base64.b64decode(tab.send("Page.printToPDF")["data"])
    (tmp_path / "letters.pdf").write_bytes(printed)
    assert len(re.findall(rb"/Type\s*/Page\b", printed)) == len(letters)
