"""Every message of the node is declared with its Chinese, and keeps it on the way to the reader."""

import ast
import copy
import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from string import Formatter

import msgspec
import pytest

from node.cli.terminal import Terminal, render_failure
from node.common.error_catalog import by_slug, fill
from node.common.failure import Failure
from node.common.i18n import daemon_texts, foreign_texts, shared_messages
from node.common.i18n.message import Message, join_messages
from node.common.i18n.shared_messages import ABOUT, NO_KEY_SAVED, NONE
from node.common.i18n.translation import as_message, translate
from node.common.rpc_errors import error_object
from protocol.errors import Code, Rejected

NODE = Path(__file__).parents[4] / "node"
RAISERS = {"OperationError", "Failure", "Fault", "Unclear", "BadInput", "Unreadable", "Denied", "Warned"}
FINDERS = {"fine", "warn", "refuse"}
"""What makes the findings of `coopd check`."""
ASKERS = {"confirm", "secret", "read_secret", "translate"}
HAN = re.compile(r"[\u4e00-\u9fff]")
VALUE = "7"
COMMAND = re.compile(r"coopd? [^，；。]*")
ENGLISH = re.compile(r"[a-z]{2,} [a-z]{2,} [a-z]{2,}")


def text_of(value: ast.expr) -> str | None:
    """Return a sentence as it reads with a number for each value; none when the code does not spell it."""
    match value:
        case ast.Constant(value=str(text)):
            return text
        case ast.JoinedStr(values=parts):
            return "".join(part.value if isinstance(part, ast.Constant) else VALUE for part in parts)
    return None


def helpers_of(tree: ast.Module) -> set[str]:
    """Return the functions of a module that make an error of what they are told."""
    return {
        node.name
        for node in ast.walk(tree)
        if isinstance(node, ast.FunctionDef)
        and isinstance(node.returns, ast.Name)
        and node.returns.id in RAISERS
    }


@cache
def list_calls() -> list[tuple[Path, str, ast.Call, bool]]:
    """List every call in `node/`: file, name, call, and whether it takes messages."""
    found = []
    for path in sorted(NODE.rglob("*.py")):
        tree = ast.parse(path.read_text(encoding="utf-8"))
        takers = RAISERS | ASKERS | helpers_of(tree) | (FINDERS if path.name.startswith("check_") else set())
        if "member" in path.parts or path.stem in ("intake", "mempool"):
            takers |= {"Rejected", "_bad"}
        found += [(path, name, call, name in takers) for name, call in walk_calls(tree)]
    return found


def walk_calls(tree: ast.Module) -> Iterator[tuple[str, ast.Call]]:
    for node in ast.walk(tree):
        if isinstance(node, ast.Call):
            yield getattr(node.func, "id", getattr(node.func, "attr", "")), node


def gaps_of(text: str) -> set[str]:
    return {gap.partition(".")[0] for _, gap, _, _ in Formatter().parse(text) if gap is not None}


def is_sentence(text: str) -> bool:
    """Tell words from slugs, labels, commands alone and values alone."""
    return bool(re.search("[a-z]{2}", text)) and not re.fullmatch(r"(E7 |E\d{4} )?[a-z_]+(\.[a-z_7]+)?", text)


def is_chinese(text: str) -> bool:
    """Return whether a sentence was said in Chinese, and not just its joints; commands stay as they are."""
    return HAN.search(text) is not None and ENGLISH.search(COMMAND.sub("", text)) is None


def test_no_sentence_is_raised_or_asked_in_english_alone() -> None:
    alone = []
    for path, _, call, takes_messages in list_calls():
        details = [keyword.value for keyword in call.keywords if keyword.arg == "detail"]
        for argument in [*details, *(call.args if takes_messages else ())]:
            for part in (argument.body, argument.orelse) if isinstance(argument, ast.IfExp) else [argument]:
                if is_sentence(text_of(part) or ""):
                    alone.append(f"{path}:{part.lineno}")
    assert alone == [], 'write Message("English", "中文")'


def test_every_message_is_whole_in_both_languages_and_gets_its_values() -> None:
    checked = 0
    for path, name, call, _ in list_calls():
        where, given = f"{path}:{call.lineno}", {keyword.arg for keyword in call.keywords}
        if isinstance(shared := getattr(shared_messages, name, getattr(daemon_texts, name, None)), Message):
            assert gaps_of(shared.en) == gaps_of(shared.zh) == given, where
        if name in ("Message", "Template") and path.stem not in ("message", "translation"):
            english, chinese = map(ast.literal_eval, call.args)
            words = re.sub(r"\{.*?\}", "", english)
            assert english.isascii() and (is_chinese(chinese) or not re.search("[a-z]", words)), where
            if name == "Template":
                assert gaps_of(english) == gaps_of(chinese), where
            elif None not in given:
                assert gaps_of(english) | gaps_of(chinese) == given, where
                assert gaps_of(english) == gaps_of(chinese) or english in OTHER_GAPS, where
            checked += 1
    assert checked > 1_000


OTHER_GAPS = {"{name}: ", "{name}: {text!r} is no {kind}{cause}", "{method}: {shown}."}
"""Messages whose Chinese leaves out English names of a schema."""


def test_what_the_daemon_sends_is_recognised_from_its_english() -> None:
    for template in vars(daemon_texts).values():
        if isinstance(template, Message):
            sent = template(**{gap: 1_000 + at for at, gap in enumerate(sorted(gaps_of(template.en)))})
            assert translate(str(sent), "zh") == sent.zh
    nested = daemon_texts.NOT_SIGNING(why=daemon_texts.KEY_ABSENT())
    assert translate(str(nested), "zh") == "本验证者不签名：它的共识密钥不在本机"


def test_the_details_of_admission_and_their_chinese_match() -> None:
    core = NODE.parent / "protocol"
    details = {
        text
        for path in (core / "addresses.py", core / "admission.py", core / "contracts/auth.py")
        for name, call in walk_calls(ast.parse(path.read_text(encoding="utf-8")))
        for text in map(text_of, call.args if name in ("Rejected", "_bad") else ())
        if text and re.search("[a-z]", text)
    }
    assert [text for text in details if not is_chinese(translate(text, "zh"))] == [], "see foreign_texts.py"
    source = "".join(path.read_text(encoding="utf-8") for path in core.rglob("*.py"))
    for template in foreign_texts.CORE:
        assert all(words in source for words, *_ in Formatter().parse(template.en)), template.en


def test_what_has_no_chinese_is_quoted_whole_and_never_mixed() -> None:
    english = "reveals are not ascending or have no such actor"
    assert translate(english, "zh") == english
    assert (
        fill(by_slug("tx.not_canonical"), "zh", {"detail": english}).why == f"技术说明的原文是“{english}”。"
    )


@pytest.mark.parametrize("typed", ["bob", "nobody", "all or nothing", "Permission denied", "{who}"])
def test_what_was_typed_is_never_translated(typed: str) -> None:
    message = Message("There is nobody called {who} here.", "这里没有叫 {who} 的人。", who=typed)
    assert (message, message.zh) == (f"There is nobody called {typed} here.", f"这里没有叫 {typed} 的人。")


def test_the_chinese_survives_nesting_joining_copying_and_raising() -> None:
    message = ABOUT(subject="/keys", text=join_messages(["bo", NONE])) + Message(".", "。")
    for kept in (message, copy.deepcopy(message), as_message(ValueError(message))):
        assert (kept, kept.zh) == ("/keys: bo, none.", "/keys：bo、无。")
    assert as_message(Rejected(Code.MALFORMED, message.without_stop())).zh == "MALFORMED：/keys：bo、无"


def test_what_a_library_says_is_recognised() -> None:
    said = 'Unknown command "x". Available commands: key, tx, ...'
    assert translate(said, "zh") == '没有命令 "x"。现有命令：key、tx……'


def test_a_failure_is_shown_in_the_language_of_the_terminal(capsys: pytest.CaptureFixture[str]) -> None:
    failure = Failure(
        NO_KEY_SAVED,
        Message("the two passphrases differ.", "两次口令不同。"),
        Message("try again", "请重试"),
        "key.passphrase",
    )
    assert render_failure(failure, "zh") == (
        "没有保存密钥。\n  原因：两次口令不同。\n  办法：请重试\n  key.passphrase\n"
    )
    assert "No key was saved." in render_failure(failure, "en")
    Terminal(json=True, language="zh").fail(failure)
    assert '"why":"两次口令不同。"' in capsys.readouterr().out


def test_the_detail_of_a_refusal_is_not_english_inside_chinese() -> None:
    text = fill(
        by_slug("auth.role"), "zh", {"detail": Message("rule treasury.approver", "规则 treasury.approver")}
    )
    assert text.why == "签名人没有所需的职责或权限：规则 treasury.approver。"


def test_json_has_a_message_as_plain_english(capsys: pytest.CaptureFixture[str]) -> None:
    error = error_object(by_slug("rpc.bad_params"), {"detail": NONE}, "zh")
    assert b'"params":{"detail":"none"}' in msgspec.json.encode(error)
    Terminal(json=True, language="zh").show({"why": NONE}, "")
    assert capsys.readouterr().out == '{"why":"none"}\n'
