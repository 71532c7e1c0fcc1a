"""With version 2 of the interface a plugin may declare classes and methods, and is checked by stories."""

import sys

import pytest

from node.common.plugins.lint import lint
from node.devtools.testkit.conformance import check

HEAD = "from protocol.plugin.v2 import Ctx, Record, Signed, Uint8, Words, method, module\n"
GO = '''
@method(3_000, 1, Signed(), gas=1)
def go(ctx: Ctx, n: Uint8) -> Uint8:
    """Go."""
    return {}
'''
STORIES = '''
from node.devtools.testkit.kit import expect, story
from told_plugin import go

@story
def once(coop):
    """It answers."""
    expect(coop.call(coop.officer, go, 3), {})

STORIES = ({})
'''


@pytest.mark.parametrize(
    ("rule", "text"),
    [
        ("class", "class A(Record):\n    def f(self):\n        return 1\n"),
        ("class", "class A(Ctx):\n    n: Uint8\n"),
        ("class", "class A(Record):\n    n: Uint8 = []\n"),
        ("class", "class A(Record, metaclass=Ctx):\n    n: Uint8\n"),
        ("class", "def f():\n    class A(Record):\n        n: Uint8\n"),
        ("call", "@module(1)\ndef f():\n    return 1\n"),
        ("global", "A = {1: 2}\n"),
        ("import", "from protocol.plugin.v2.writing import Ctx\n"),
        ("attribute", GO.format("ctx._ctx")),
        ("attribute", GO.format("go.run")),
        ("recursion", GO.format("go(ctx, n)")),
        ("division", GO.format("n / 2")),
    ],
)
def test_refused(rule, text):
    assert rule in [breach.rule for breach in lint({"plugin": HEAD + text})]


def test_a_method_may_schedule_itself_and_read_the_fields_of_its_records():
    text = "class A(Record):\n    size: Uint8\n" + GO.format("ctx.at(ctx.time, go, A(n).size)")
    assert lint({"plugin": HEAD + text}) == ()


def test_a_plugin_of_version_1_declares_no_class():
    assert [breach.rule for breach in lint({"plugin": "class Record(Record):\n    n: int\n"})].count(
        "class"
    ) == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("answer", "stories", "problem"),
    [
        ("n", STORIES.format(3, "once,"), None),
        ("n", None, "it has no stories"),
        ("n", STORIES.format(3, ""), "go succeeds in no story"),
        ("n", STORIES.format(4, "once,"), "found 3, wanted 4, in the story: It answers."),
        ("9 // (n - 2) // 3", STORIES.format(3, "once,"), "ZeroDivisionError"),
    ],
    ids=["good", "no stories", "untold", "wrong", "bug that no story has"],
)
def test_the_check_runs_the_stories_of_a_plugin(tmp_path, monkeypatch, answer, stories, problem):
    made = 'MODULE = module(3_000, "told", 1, Words(("a", "a"), ("b", "b")), methods=(go,))\n'
    (tmp_path / "told_plugin.py").write_text(HEAD + GO.format(answer) + made)
    project = '[project]\nname = "told"\nversion = "1"\n[project.entry-points."coopd.contracts"]\n'
    (tmp_path / "pyproject.toml").write_text(project + 'one = "told_plugin:MODULE"\n')
    if stories:
        (tmp_path / "stories.py").write_text(stories)
    monkeypatch.setattr(sys, "path", list(sys.path))
    try:
        found = check(str(tmp_path)).problems
    finally:
        sys.modules.pop("told_plugin", None)
    assert [problem in one for one in found] == ([True] if problem else [])
