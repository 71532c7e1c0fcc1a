"""The description of the built-in methods as it ships with the pages, with its texts in every language.

`web/methods/locales/` has one TOML file for each language. A method without a Chinese sentence there has the
one that it declares, so the terminal and the page say the same. No catalogue is read, since a co-op's own
translations must not change the digest of the page.
"""

import json
import re
import tomllib
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any, Final

from node.client.describe.builtin_description import describe_builtins, list_callable
from node.client.json_values import camel
from node.gateway.page_script import ALL_METHODS

FIRST: Final = "described.js"
"""The module with the methods that the first download names; `calls.js` imports it."""

_PLACE: Final = "{/* description */}"
_NAME: Final = re.compile(r"'(\w+\.\w+)'")
_GAP: Final = re.compile(r"(“?)\{(\w+)\}")
_HAN: Final = "[\u4e00-\u9fff]"
_SPACES: Final = re.compile(rf"(?<={_HAN})(?=\{{)|(?<=\}})(?={_HAN}|\{{)")

Table = dict[str, dict[str, str]]
Description = dict[str, dict[str, Any]]


def fill_descriptions(texts: Mapping[str, str], first: Iterable[str], folder: Path) -> dict[str, str]:
    """Return the two modules that hold descriptions.

    Args:
        texts: the files of the page, by path.
        first: the paths of the modules in the first download.
    """
    tables = read_tables(folder)
    methods = describe_builtins()
    for name, method in methods.items():
        _choose_labels(name, method["fields"], tables["en"]["labels"])
    words = {language: list_texts(language, table, methods) for language, table in tables.items()}
    code = "".join([texts[path] for path in first if "locales/" not in path])
    named = sorted(methods.keys() & _NAME.findall(code))
    keys = [f"{tense}.{name}" for name in named for tense in ("effect", "done")]
    few = {language: {key: all_[key] for key in keys if key in all_} for language, all_ in words.items()}
    return {
        FIRST: _fill(texts[FIRST], {name: _shorten(methods[name]) for name in named}, few),
        ALL_METHODS: _fill(texts[ALL_METHODS], methods, words),
    }


def read_tables(folder: Path) -> dict[str, Table]:
    """Read the words of each language."""
    paths = sorted((folder / "methods" / "locales").glob("*.toml"))
    return {path.stem: tomllib.loads(path.read_text(encoding="utf-8")) for path in paths}


def list_texts(language: str, table: Table, methods: Description) -> dict[str, str]:
    """Return the texts of a language by the keys under which the page looks them up."""
    table = defaultdict(dict, table)
    sentences = dict(_list_defaults(language, table, methods)) | table["sentences"]
    past = {name: _put_in_past(text, table["past"]) for name, text in sentences.items()}
    parts = {
        "effect": sentences,
        "done": past | table["receipts"],
        "title": table["titles"],
        "topic": table["topics"],
        "label": table["labels"],
        "word": table["words"],
    }
    return {f"{prefix}.{key}": text for prefix, part in parts.items() for key, text in part.items()}


def _list_defaults(language: str, table: Table, methods: Description) -> Iterator[tuple[str, str]]:
    """List the sentences that the methods declare: their Chinese one, and in English their summary."""
    for name, _, method in list_callable():
        if language == "en":
            yield name, re.split(r"[;.]", method.doc)[0] + "."
        elif language == "zh" and (declared := getattr(method, "zh", "")):
            yield name, _word_gaps(declared, methods[name]["fields"], table["gaps"])


def _word_gaps(sentence: str, fields: list[dict[str, Any]], gaps: dict[str, str]) -> str:
    """Put the noun or the quotation marks of its kind around each gap; the page fills in bare values."""
    kinds = {field["name"]: field.get("item", field).get("kind", "") for field in fields}

    def word(gap: re.Match[str]) -> str:
        name = camel(gap[2])
        return gap[1] + ("{}" if gap[1] else gaps.get(kinds[name], "{}")).replace("{}", f"{{{name}}}")

    return _SPACES.sub(" ", _GAP.sub(word, sentence)) + gaps["end"]


def _put_in_past(sentence: str, past: dict[str, str]) -> str:
    """Replace the longest beginning that the table knows, in the singular and the plural form."""

    def put(form: str) -> str:
        start = max([start for start in past if form.startswith(start)], key=len, default="")
        return past.get(start, "") + form.removeprefix(start)

    return "|".join(map(put, sentence.split("|")))


def _choose_labels(method: str, fields: list[dict[str, Any]], labels: dict[str, str]) -> None:
    """Give each field the key of its label: the method's own, or its contract's, or the common one."""
    for field in fields:
        keys = [f"{scope}.{field['name']}" for scope in (method, method.partition(".")[0])]
        field["label"] = next((key for key in keys if key in labels), field["name"])
        _choose_labels(method, field.get("item", field).get("fields", []), labels)


def _shorten(method: dict[str, Any]) -> dict[str, Any]:
    """Keep only what signing and a sentence need."""
    fields = [
        {
            "name": one["name"],
            "form": one["form"],
            **({"kind": "member"} if one.get("kind") == "member" else {}),
        }
        for one in method["fields"]
    ]
    return {"contract": method["contract"], "id": method["id"], "since": method["since"], "fields": fields}


def _fill(module: str, methods: Description, words: Mapping[str, Mapping[str, str]]) -> str:
    content = {"methods": methods, "tables": {tag: {"TEXTS": texts} for tag, texts in words.items()}}
    return module.replace(_PLACE, json.dumps(content, ensure_ascii=False, separators=(",", ":")))
