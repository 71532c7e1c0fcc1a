"""A language other than Chinese gets the texts of contracts and modules from its catalogue alone."""

from collections.abc import Iterator
from pathlib import Path
from typing import Any, cast

import pytest
from babel.messages.catalog import Catalog
from babel.messages.mofile import write_mo

from node.client.describe.calls import describe_call
from node.client.describe.formatter import ValueFormatter
from node.client.describe.module_formatter import ModuleTexts
from node.client.module_versions import list_newest
from node.client.profile import Profile
from node.common.i18n import catalogue
from node.devtools.localnet.demo_genesis import make_genesis
from node.devtools.translations.contract_texts import list_contract_texts
from protocol.contracts.savings.errors import SavingsError
from tests.node.operators import make_operators
from tests.protocol.calls import make_call

CAMPAIGNS = list_newest()["campaigns"]
SWAHILI = {
    ("call treasury.approve: {payment}", ""): "Idhinisha malipo {payment}",
    ("call treasury.reject: {payment}", ""): "Kataa malipo {malipo}",
    ("call members.admit: {member}", ""): "Mkubali {member}",
    ("{n}", "number of a member"): "mwanachama {n}",
    (CAMPAIGNS.words.title[0], ""): "Harambee",
}


class Node:
    """Has one currency, and knows no titles."""

    def call(self, method: str, **params: Any) -> Any:
        assets = [{"asset": 1, "symbol": "KES", "decimals": 2}]
        return {"value": assets if method == "assets_assets" else None}


@pytest.fixture
def words(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[ValueFormatter]:
    translations = Catalog(fuzzy=False)
    for (text, context), translation in SWAHILI.items():
        translations.add(text, translation, context=context or None)
    with (tmp_path / "sw.mo").open("wb") as file:
        write_mo(file, translations)
    (tmp_path / "genesis.bin").write_bytes(make_genesis(make_operators(1), 0).encode())
    monkeypatch.setenv(catalogue.EXTRA_LOCALE, str(tmp_path))
    forget_catalogues()
    yield ValueFormatter(cast(Any, Node()), Profile(tmp_path), 0, 0, language="sw")
    forget_catalogues()


def forget_catalogues() -> None:
    catalogue._find_catalogues.cache_clear()
    catalogue._load_catalogue.cache_clear()


def test_the_extractor_lists_sentences_words_and_errors() -> None:
    texts = {(text.id, text.context): text for text in list_contract_texts()}
    assert SWAHILI.keys() - texts.keys() == {("{n}", "number of a member")}  # The source marks that one.
    assert all(texts[line, ""].has_chinese for line in SavingsError.KIND.en)
    assert "without a full stop" in texts["call members.admit: {member}", ""].note


def test_a_translated_call_is_a_sentence(words: ValueFormatter) -> None:
    assert describe_call(make_call("treasury.approve", 7), words) == "Idhinisha malipo 7."
    assert describe_call(make_call("members.admit", 7), words) == "Mkubali mwanachama 7."


@pytest.mark.parametrize("method", ["treasury.pay", "treasury.reject"], ids=["missing", "faulty"])
def test_a_call_without_a_usable_translation_is_written_by_its_schema(
    words: ValueFormatter, method: str
) -> None:
    assert describe_call(make_call(method, 7), words) == f"{method}: payment 7"


def test_the_words_of_a_module_come_from_the_catalogue(words: ValueFormatter) -> None:
    heading = ModuleTexts(CAMPAIGNS, words.language).heading()
    assert heading == f"Harambee: {CAMPAIGNS.words.purpose[0]}"


@pytest.mark.parametrize(("language", "loan"), [("zh@mutual", "7 号借款"), ("zh@licensed", "7 号贷款")])
def test_the_language_names_the_vocabulary(words: ValueFormatter, language: str, loan: str) -> None:
    words.language = language
    assert loan in describe_call(make_call("lending.decide", 7), words)
