"""Chinese keeps to one vocabulary, and a mutual fund has its own words for savings, loans and interest."""

import re
from pathlib import Path

import pytest

from node.common.error_catalog import by_slug, fill
from node.common.i18n import vocabulary
from node.common.i18n.message import Bilingual
from node.common.i18n.vocabulary import MUTUAL, MUTUAL_WORDS, reword

NODE = Path(__file__).parents[4] / "node"
INSTEAD = {
    "你": "您", "会员": "社员", "储蓄": "存款", "发行": "入账", "代币": "币种", "钱包": "账户",
    "(?<!证书)链": "账本", "政策": "规则", "请愿": "联名提议", "监护人": "恢复联系人", "签证": "签名确认",
    "隔离": "因出错停用", "盐": "随机码", "胡椒": "查重密钥", "运营者": "运营方", "司库": "财务审批人",
    "股份|股东": "股金", "赎回": "退股", "基金": "专项资金", "听证": "申辩", "积分": "点数", "纪元": "届",
    "燃料": "计算量", "凭证号|收据号|凭条号": "单据号", "本行|本银行": "本社", "！": "。",
    "(?<!向)您要|无权|拒绝|非法": "say who can do it, and what is missing",
}  # fmt: skip
"""Words that have another legal meaning, mislead members, or are a second name for one thing."""
READ_ONLY = ("accounts.toml", "headings.toml")
"""Words of other programs' files, which are understood and never shown."""


def test_no_text_of_the_program_has_a_forbidden_word() -> None:
    found = []
    for path in sorted(path for path in NODE.rglob("*") if path.suffix in (".py", ".js", ".toml", ".html")):
        if path.name not in READ_ONLY and not (text := path.read_text(encoding="utf-8")).isascii():
            found += [f"{path.name}: {word} -> {INSTEAD[word]}" for word in INSTEAD if re.search(word, text)]
    assert found == []


def test_a_mutual_fund_has_its_words_and_names_stay(monkeypatch: pytest.MonkeyPatch) -> None:
    assert reword("定期存款的利息") == "定期存款的利息"
    monkeypatch.setattr(vocabulary, "_chosen", MUTUAL)
    assert reword("定期存款的利息，银行存款") == "定期互助金的占用费，银行存款"
    assert fill(by_slug("lending.no_loan"), "zh", {}).what == "这位社员没有这笔借款。"
    assert Bilingual("loan {loan} is paid", "{loan} 号贷款已还清", loan="贷款").zh == "贷款 号借款已还清"


def test_the_page_has_the_same_table() -> None:
    table = (NODE / "gateway" / "web" / "zh.js").read_text(encoding="utf-8").partition("const MUTUAL")[2]
    assert re.findall(r"(\w+): '(\w+)'", table) == list(MUTUAL_WORDS.items())
