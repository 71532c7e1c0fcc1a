"""Every call and event of the builtins is a Chinese sentence, and no argument of a call is left unsaid."""

import re

import pytest

from node.cli.member.actor import open_actor
from node.cli.member.member_session import session
from node.cli.terminal import Terminal
from node.client.arguments import CallParser
from node.client.describe.calls import PROGRAM_DEPTH_MAX, describe_call, describe_code, describe_event
from node.client.describe.labels import say_purpose
from node.client.describe.values import SPAN_SECONDS_MAX
from node.client.json_values import camel, kind_json
from node.common.i18n.sentences import list_gaps
from protocol import codec
from protocol.builtins import BUILTINS, LATER_VERSIONS
from protocol.vm.program import literal
from tests.node.cli.member.member_shell import Village
from tests.protocol.calls import make_call
from tests.protocol.sample_values import example

NAMES = r"“[^”]*”|0x\w+|tcoop1[\w.]+|Raft|\b(?:ledger|auth|open|leg|set_policy)\b"


@pytest.fixture
def words(typed_at_node: Village, monkeypatch: pytest.MonkeyPatch) -> CallParser:
    for name, value in vars(type(session)()).items():
        monkeypatch.setattr(session, name, value)
    session.terminal, session.acts_as = Terminal(language="zh"), "ada"
    return open_actor().words


def test_every_builtin_says_in_chinese_what_it_is_for() -> None:
    purposes = [say_purpose(contract) for contract in BUILTINS + LATER_VERSIONS]
    assert [purpose for purpose in purposes if purpose.render("zh") == purpose] == []


def test_every_method_and_event_has_a_sentence_whose_gaps_are_its_fields() -> None:
    missing = []
    for contract in (*BUILTINS, *LATER_VERSIONS):
        declared = [(one, one.arguments) for one in contract.methods]
        for one, fields in declared + [(one, one.fields) for one in contract.events]:
            if not one.zh or not set(list_gaps(one.zh)) <= {field.name for field in fields}:
                missing.append(f"{contract.name}.{one.name}: {[field.name for field in fields]}")
    assert missing == [], 'give their declarations zh="..."'


def test_a_sentence_has_no_english_and_changes_with_each_argument(words: CallParser) -> None:
    said, unsaid = [], []
    for contract in words.contracts.load_registry().contracts:
        for method in contract.methods:

            def say(
                changed: object,
                ids: tuple[int, int] = (contract.id, method.id),
                fields: tuple = method.arguments,
            ) -> str:
                return describe_call(
                    (*ids, 0, tuple(literal(example(f.kind, f is changed)) for f in fields)), words
                )

            said.append(say(None))
            unsaid += [
                (method.name, f.name)
                for f in method.arguments
                if f.kind.name != "asset" and say(f) == said[-1]
            ]
        for event in contract.events:
            fields = {camel(f.name): kind_json(f.kind, example(f.kind), "tcoop") for f in event.fields}
            said.append(
                describe_event(
                    {"contract": contract.name, "event": camel(event.name), "fields": fields}, words
                )
            )
    assert unsaid == []
    assert [text for text in said if re.search("[a-z]{2}", re.sub(NAMES, "", text))] == []


def test_programs_inside_programs_are_said_to_a_depth(words: CallParser) -> None:
    call, said = make_call("treasury.approve", 7), []
    for _ in range(PROGRAM_DEPTH_MAX + 1):
        call = make_call("multisig.propose", bytes(20), bytes(20), codec.encode(((), (call,))), 0)
        said.append("同意 7 号付款" in describe_call(call, words))
    assert said == [True] * PROGRAM_DEPTH_MAX + [False]


def test_ratios_are_per_cent_and_a_code_is_a_sentence(words: CallParser) -> None:
    words.language = "en"
    said = describe_call(make_call("shares.set_terms", 1, 5, 500, 30, 1_000, 0, 80_000), words)
    assert "yearly cap 10.00 %" in said and "dividend cap 8.00 %" in said
    assert describe_code(2005) == "The budget lines would be allotted more than the fund holds (code 2005)"


def test_the_cap_of_a_new_currency_is_of_that_currency(words: CallParser) -> None:
    assert "1,000 HRS" in describe_call(make_call("assets.create", "HRS", "Hours", 0, 1, 1_000), words)
    assert "1,000 HRS" in describe_call(
        words.parse_call("assets.create", ["HRS", "Hours", "0", "1", "1000"], None), words
    )


def test_a_member_reads_what_it_costs_before_he_is_asked(typed: Village) -> None:
    code, text = typed("--lang zh --as ada shares buy 2", "是\n".encode(), is_terminal=True)
    assert code == 0 and "1 号社员已入股 2 股，缴款 200.00 元。" in text
    assert text.startswith(
        "将用可用余额入股 2 股（第 1 类股金“member share”）。\n股金共 200.00 元。\n"
        "确认无误并签名吗？输入“是”确认，直接回车取消："
    )


def test_an_explanation_has_names_amounts_and_the_memo(typed: Village) -> None:
    paid = typed.json("--as ada -y pay bo 4 --memo 种子")["id"]
    assert "from ada, to bo, asset CNY, amount 4.00 CNY, memo 种子" in typed.ok(f"--as ada explain {paid}")
    assert "由 ada 付给 bo 4.00 元。附言：种子。" in typed.ok(f"--lang zh --as ada explain {paid}")


def test_seconds_are_a_span_up_to_a_limit_and_a_time_above(words: CallParser) -> None:
    span, time = (
        describe_call(make_call("docs.keep_longer", bytes(20), 1, SPAN_SECONDS_MAX + more), words)
        for more in (0, 1)
    )
    assert "1,000,000,000 秒" in span and "2001" in time


def test_a_memo_cannot_steer_the_terminal(words: CallParser) -> None:
    assert describe_call(
        make_call("assets.transfer", bytes(20), bytes(20), 1, 1, b"a\x1b[2J\nb"), words
    ).isprintable()


def test_a_folder_without_a_chain_still_gets_an_explanation(typed_at_node: Village) -> None:
    paid = typed_at_node.json("--as ada -y pay bo 4")["id"]
    assert paid in typed_at_node.ok(f"--home empty --rpc http://localhost:1 explain {paid}")
