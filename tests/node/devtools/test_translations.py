"""`scripts/translations` keeps a catalogue in step with the source, and names what is wrong with one."""

import ast

import pytest

from node.devtools.translations.commands import (
    find_problems,
    load_catalogue,
    save_catalogue,
    update_catalogue,
)
from node.devtools.translations.extract import Text, find_marked_calls

TEXTS = [
    Text("Pay {name}.", "", "a.py:1"),
    Text("Open", "verb", "a.py:2"),
    Text("No fund.", "", "b.py", True),
]


def translated(path, **strings):
    update_catalogue(path, TEXTS)
    catalogue = load_catalogue(path)
    catalogue.get("Pay {name}.").string = strings.get("pay", "付给 {name}。")
    catalogue.get("Open", "verb").string = strings.get("open", "打开")
    catalogue.get("Open", "verb").flags = strings.get("flags", set())
    save_catalogue(path, catalogue)
    return path


def test_only_texts_that_are_spelt_out_are_extracted():
    tree = ast.parse('_("a"); tr("b", "context", x=1); self.tr("c"); tr(message); print("d")')
    assert [call.args[0].value for call in find_marked_calls(tree)] == ["a", "b", "c"]


def test_updating_keeps_translations_and_drops_what_is_obsolete(tmp_path):
    path = translated(tmp_path / "zh.po")
    assert list(find_problems(path, TEXTS)) == []
    changed = [TEXTS[0], Text("Close", "", "a.py:2")]
    assert [problem.split(";")[0] for problem in find_problems(path, changed)] == [
        "'Open' is obsolete",
        "'Close' (a.py:2) is missing",
    ]
    assert update_catalogue(path, changed) == 1
    assert {entry.id: entry.string for entry in load_catalogue(path) if entry.id} == {
        "Close": "",
        "Pay {name}.": "付给 {name}。",
    }


@pytest.mark.parametrize(
    ("strings", "problem"),
    [
        ({"open": ""}, "is missing"),
        ({"flags": {"fuzzy"}}, "is fuzzy"),
        ({"pay": "付给 {who}。"}, "other placeholders"),
        ({"pay": "付给 {name。"}, "other placeholders"),
    ],
)
def test_a_faulty_chinese_entry_is_named(tmp_path, strings, problem):
    [found] = find_problems(translated(tmp_path / "zh.po", **strings), TEXTS)
    assert problem in found


def test_another_language_may_be_incomplete_and_lists_the_texts_of_contracts(tmp_path):
    path = translated(tmp_path / "sw.po", open="")
    assert list(find_problems(path, TEXTS)) == []
    assert "No fund." in load_catalogue(path)
