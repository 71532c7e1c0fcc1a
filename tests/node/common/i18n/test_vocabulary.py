"""A mutual fund has its own Chinese words for savings, loans and interest."""

import re
from pathlib import Path

import pytest

from node.common.error_catalog import by_slug, fill
from node.common.i18n import vocabulary
from node.common.i18n.message import declared
from node.common.i18n.vocabulary import MUTUAL, MUTUAL_WORDS, reword

NODE = Path(__file__).parents[4] / "node"


def test_a_mutual_fund_has_its_words_and_names_stay(monkeypatch: pytest.MonkeyPatch) -> None:
    assert reword("定期存款的利息") == "定期存款的利息"
    monkeypatch.setattr(vocabulary, "_chosen", MUTUAL)
    assert reword("定期存款的利息，银行存款") == "定期互助金的占用费，银行存款"
    assert fill(by_slug("lending.no_loan"), "zh", {}).what == "这位社员没有这笔借款。"
    assert (
        declared("loan {loan} is paid", "{loan} 号贷款已还清")(loan="贷款").render("zh")
        == "贷款 号借款已还清"
    )


def test_the_page_has_the_same_table() -> None:
    table = (
        (NODE / "gateway" / "web" / "locales" / "zh.js")
        .read_text(encoding="utf-8")
        .partition("const MUTUAL")[2]
    )
    assert re.findall(r"(\w+): '(\w+)'", table) == list(MUTUAL_WORDS.items())
