"""The description of the built-in methods that ships with the pages.

A new method needs a title and a sentence in node/gateway/web/methods/locales/, and a label for each new
argument. If nobody can type its arguments, it belongs in `display_kinds.EXCEPTIONS`.
"""

import json
import re

import pytest

from node.client.describe.builtin_description import describe_builtins
from node.client.describe.display_kinds import EXCEPTIONS
from node.gateway.page_files import FOLDER, load_page, load_staff_page
from node.gateway.page_methods import list_texts, read_tables
from node.gateway.page_script import LATER

METHODS = describe_builtins()
TABLES = read_tables(FOLDER)
TEXTS = {language: list_texts(language, table, METHODS) for language, table in TABLES.items()}


def list_fields(fields):
    """List (field, the field itself or its item), with those inside records."""
    for field in fields:
        leaf = field.get("item", field)
        yield field, leaf
        yield from list_fields(leaf.get("fields", []))


def list_gaps(text):
    return set(re.findall(r"\{(\w+)\}", text))


def read_methods(script, start):
    """Return the methods that a served script describes after a marker."""
    text = script.decode()
    return json.JSONDecoder().raw_decode(text, text.index(start + '{"methods"') + len(start))[0]["methods"]


@pytest.mark.parametrize("language", ["en", "zh"])
def test_every_method_has_its_title_its_sentences_and_its_labels(language):
    table, texts = TABLES[language], TEXTS[language]
    assert table["titles"].keys() == METHODS.keys()
    assert table["topics"].keys() == {name.partition(".")[0] for name in METHODS}
    assert table["labels"].keys() == TABLES["en"]["labels"].keys()
    assert table["words"].keys() == TABLES["en"]["words"].keys()
    assert table["sentences"].keys() | table["receipts"].keys() <= METHODS.keys()
    for name, method in METHODS.items():
        arguments = {field["name"] for field in method["fields"]}
        assert list_gaps(texts[f"effect.{name}"]) | list_gaps(texts[f"done.{name}"]) <= arguments, name
        for field, leaf in list_fields(method["fields"]):
            assert field["name"] in table["labels"], (name, field["name"])
            assert {key for _, key, _ in leaf.get("options", ())} <= table["words"].keys(), name


def test_english_sentences_are_written_for_the_page():
    assert TABLES["en"]["sentences"].keys() == METHODS.keys()


@pytest.mark.parametrize("language", ["en", "zh"])
def test_a_receipt_is_in_the_past_tense(language):
    texts = TEXTS[language]
    same = [name for name in METHODS if texts[f"done.{name}"] == texts[f"effect.{name}"]]
    assert [
        name for name in same if not texts[f"done.{name}"].startswith(("Set ", "Put ", "Cast ", "Let "))
    ] == []
    expected = {"en": "Waived {amount} on loan {loan}.", "zh": "已为 {loan} 号贷款减免 {amount}。"}
    assert texts["done.lending.waive"] == expected[language]


def test_a_method_whose_arguments_nobody_can_type_is_among_the_exceptions():
    listed = [name for names in EXCEPTIONS.values() for name in names]
    assert len(listed) == len(set(listed)) and set(listed) <= METHODS.keys()
    for name, method in METHODS.items():
        forms = {leaf["form"] for _, leaf in list_fields(method["fields"])}
        assert name in listed or not forms & {"bytes", "other"}, name


def test_plain_integers_are_shown_as_what_they_are():
    def kind(name, argument):
        return next(one["kind"] for one in METHODS[name]["fields"] if one["name"] == argument)

    assert kind("lending.backdate", "day") == "day" and kind("lending.accept", "annualPpm") == "ppm"
    assert kind("assets.freeze", "until") == "time" and kind("members.grant_role", "termSeconds") == "span"


def test_who_may_call_a_method():
    def callers(name):
        return tuple(METHODS[name][key] for key in ("offices", "isVoted", "own"))

    assert callers("lending.create_product") == (["board"], True, "")
    assert callers("members.expel") == ([], True, "")
    assert callers("treasury.request") == (["board", "bookkeeper", "manager", "treasurer"], False, "")
    assert callers("assets.transfer") == ([], False, "from")


def test_members_first_get_only_the_methods_that_their_first_screens_sign():
    files = {path.rpartition("/")[2]: content for path, content in load_page().files.items()}
    first = read_methods(files["main.js"], "DESCRIBED = ")
    assert "assets.transfer" in first and "lending.create_product" not in first and len(first) < 50
    assert b"Waive" not in files["main.js"]
    staff = next(content for path, content in load_staff_page().files.items() if path.endswith("main.js"))
    assert (
        read_methods(files[LATER], "learn(").keys() == read_methods(staff, "learn(").keys() == METHODS.keys()
    )
