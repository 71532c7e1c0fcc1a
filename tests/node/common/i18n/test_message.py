"""A message keeps its id and values on the way to the reader, and is translated there."""

import copy

import msgspec
import pytest

from node.cli.terminal import Terminal, render_failure
from node.common.error_catalog import by_slug, fill
from node.common.failure import Failure, failure_of_rejection
from node.common.i18n.message import Translator, _, declared, join_messages
from node.common.i18n.shared_messages import ABOUT, MISSING_FILE, NO_KEY_SAVED, NONE, SENTENCE
from node.common.i18n.translation import as_message, translate
from node.common.rpc_errors import error_object
from protocol.addresses import parse_address
from protocol.errors import Code, Rejected


def test_a_detail_of_the_core_is_translated_and_stays_plain_text_for_receipts() -> None:
    with pytest.raises(Rejected) as refusal:
        parse_address("x" * 200)
    assert (type(refusal.value.detail), refusal.value.detail) == (str, "longer than 90 characters")
    assert "超过 90 个字符" in failure_of_rejection(refusal.value, "zh").why


def test_a_translator_fills_a_message_that_was_declared_elsewhere() -> None:
    assert MISSING_FILE == "{path} is missing."
    assert Translator("zh")(MISSING_FILE, path="a.toml") == "a.toml 不存在。"
    assert Translator("en")(MISSING_FILE, path="a.toml") == "a.toml is missing."


def test_a_pair_of_a_contract_has_its_own_chinese_and_the_named_vocabulary() -> None:
    message = declared("At most {limit:money}.", "贷款最多 {limit:money}。")(limit="5.00")
    assert (message, message.render("zh")) == ("At most 5.00.", "贷款最多 5.00。")
    assert message.render("zh@mutual") == "借款最多 5.00。"


def test_what_has_no_chinese_is_quoted_whole_and_never_mixed() -> None:
    english = "reveals are not ascending or have no such actor"
    assert translate(english, "zh") == english
    assert (
        fill(by_slug("tx.not_canonical"), "zh", {"detail": english}).why == f"技术说明的原文是“{english}”。"
    )


@pytest.mark.parametrize("typed", ["bob", "nobody", "all or nothing", "Permission denied", "{who}"])
def test_what_was_typed_is_never_translated(typed: str) -> None:
    message = MISSING_FILE(path=typed)
    assert (message, message.render("zh")) == (f"{typed} is missing.", f"{typed} 不存在。")


def test_the_chinese_survives_nesting_joining_copying_and_raising() -> None:
    message = ABOUT(subject="/keys", text=join_messages(["bo", NONE])) + SENTENCE(text="")
    for kept in (message, copy.deepcopy(message), as_message(ValueError(message))):
        assert (kept, kept.render("zh")) == ("/keys: bo, none.", "/keys：bo、无。")
    assert (
        as_message(Rejected(Code.MALFORMED, message.without_stop())).render("zh")
        == "MALFORMED：/keys：bo、无"
    )


def test_what_a_library_says_is_recognised() -> None:
    said = 'Unknown command "x". Available commands: key, tx, ...'
    assert translate(said, "zh") == '没有命令 "x"。现有命令：key、tx……'


def test_a_failure_is_shown_in_the_language_of_the_terminal(capsys: pytest.CaptureFixture[str]) -> None:
    failure = Failure(
        NO_KEY_SAVED,
        _("the two passphrases differ."),
        _("try again"),
        "key.passphrase",
    )
    assert render_failure(failure, "zh") == (
        "没有保存密钥。\n  原因：两次口令不同。\n  办法：请重试\n  key.passphrase\n"
    )
    assert "No key was saved." in render_failure(failure, "en")
    Terminal(json=True, language="zh").fail(failure)
    assert '"why":"两次口令不同。"' in capsys.readouterr().out


def test_the_detail_of_a_refusal_is_not_english_inside_chinese() -> None:
    text = fill(by_slug("auth.role"), "zh", {"detail": _("rule {rule}", rule="treasury.approver")})
    assert text.why == "签名人没有所需的职责或权限：规则 treasury.approver。"


def test_json_has_a_message_as_plain_english(capsys: pytest.CaptureFixture[str]) -> None:
    error = error_object(by_slug("rpc.bad_params"), {"detail": NONE}, "zh")
    assert b'"params":{"detail":"none"}' in msgspec.json.encode(error)
    Terminal(json=True, language="zh").show({"why": NONE}, "")
    assert capsys.readouterr().out == '{"why":"none"}\n'
