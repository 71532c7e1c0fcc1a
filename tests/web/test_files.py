"""What can be told of the page without running it: its size, its words, its tables, what it must not hold."""

import re

import pytest

from node.client.describe.labels import say_role
from node.client.json_values import camel, choice_json
from node.gateway.methods.loan import SECURED
from node.gateway.page_constants import fill_constants
from node.gateway.page_files import FOLDER, load_books_page, load_page
from node.gateway.page_script import LATER
from node.gateway.pages import pack
from protocol.contracts.lending.records import LoanStatus
from protocol.contracts.settlement.plan import Statement
from protocol.contracts.voting.records import ProposalState

PACKED_BYTES_MAX = {"br": 60_000, "gzip": 70_000}
"""Browsers take gzip only over plain http, where nobody signs; with it the page misses its 60 KB."""


def read_scripts(*patterns):
    paths = [path for pattern in patterns for path in FOLDER.glob(pattern)]
    return {path.relative_to(FOLDER).as_posix(): path.read_text(encoding="utf-8") for path in paths}


def read_table(part, language):
    text = (FOLDER / part / "locales" / f"{language}.js").read_text(encoding="utf-8")
    return dict(re.findall(r"^  '?([\w.]+)'?:\s+'(.*)',$", text, re.M | re.A))


PARTS = (
    ".",
    "charges",
    "guarantees",
    "officer",
    "importer",
    "leaving",
    "loans",
    "methods",
    "modules",
    "notifications",
    "oversight",
    "profile",
    "secret",
    "statement",
)
SCRIPTS = read_scripts("*.js", "screens/*.js")
EN, ZH = read_table(".", "en"), read_table(".", "zh")
CODE = "".join(SCRIPTS.values())


def list_placeholders(text):
    return set(re.findall(r"\{(\w+)\}", text))


def test_the_page_is_small():
    first = [content for path, content in load_page().files.items() if not path.endswith(LATER)]
    for coding, limit in PACKED_BYTES_MAX.items():
        assert sum(len(pack(content, coding)) for content in first) <= limit, coding
    assert f'"{LATER}"'.encode() not in load_page().files["/sw.js"]  # It is stored only for other gateways.


def test_members_download_nothing_of_the_treasurers_page():
    assert read_table("importer", "en")["dropHere"].encode() in load_books_page()["/main.js"]
    assert re.findall(rb"importer/|\.drop|Drop the folder", b"".join(load_page().files.values())) == []


def test_no_markup_is_made_of_text_and_no_other_host_is_named():
    files = [*load_page().files.values(), *load_books_page().values()]
    whole = b"".join(files).decode().replace("http://www.w3.org/2000/svg", "")
    assert re.findall(r"innerHTML|outerHTML|insertAdjacent|\beval\(|style=|\w+://", whole) == []


@pytest.mark.parametrize("part", PARTS)
def test_both_languages_have_the_same_texts_and_placeholders(part):
    en, zh = read_table(part, "en"), read_table(part, "zh")
    assert list(en) == list(zh) and len(en) > 3
    assert [key for key in en if list_placeholders(en[key]) != list_placeholders(zh[key])] == []


def test_only_the_tables_know_a_language_other_than_english():
    files = read_scripts("**/*.js", "**/*.html")
    code = {name: text for name, text in files.items() if "locales/" not in name}
    chinese = re.compile(r"\bzh\b|[\u3000-\u9fff\uff00-\uffef]", re.A)
    assert "act.js" in code and [name for name, text in code.items() if chinese.search(text)] == []


def test_roles_are_called_as_coop_calls_them():
    offices = {key.removeprefix("office."): word for key, word in ZH.items() if key.startswith("office.")}
    assert "board" in offices and offices == {role: say_role(role).render("zh") for role in offices}


@pytest.mark.parametrize(
    ("part", "replaced"),
    [
        ("bank", set()),
        ("charges", set()),
        ("guarantees", set()),
        ("importer", {"no.away", "no.bug"}),
        ("loans", set()),
        ("methods", set()),
        ("modules", set()),
        ("notifications", set()),
        ("profile", set()),
        ("secret", set()),
        ("statement", set()),
    ],
)
def test_each_part_has_its_texts_and_none_left_over(part, replaced):
    code, own = "".join(read_scripts(f"{part}/*.js").values()), read_table(part, "en")
    used = set(re.findall(r"\bt\('([\w.]+)'", code))
    used |= {f"no.{slug}" for slug in re.findall(r"new Refused\('([\w.]+)'", code)}
    assert used - EN.keys() - own.keys() - read_table("methods", "en").keys() == set()
    computed = tuple(re.findall(r"\bt\(`([\w.]+)\$", code))
    computed += ("office.",)  # `calls.js` finds these by the name of a role
    unused = [key for key in own.keys() - used if f"'{key}'" not in code and not key.startswith(computed)]
    assert unused == [] and own.keys() & EN.keys() == replaced


def test_every_word_that_is_used_exists_and_none_is_left_over():
    used = set(re.findall(r"\bt\('([\w.]+)'", CODE))
    used |= {f"no.{slug}" for slug in re.findall(r"new Refused\('([\w.]+)'", CODE)}
    used |= {f"loan.{choice_json(LoanStatus, n)}" for n in LoanStatus.words() if n != LoanStatus.ACTIVE}
    used |= {f"state.{choice_json(ProposalState, n)}" for n in ProposalState.words()} - {"state.open"}
    used.add(f"loan.{SECURED}")
    assert used - EN.keys() == set()
    assert [key for key in EN if "." not in key and not re.search(rf"'{key}'|\b{key}:", CODE)] == []


FORMER_WORDS = {
    "en": "Come in|You can spend|Movements|Lately|Put in|Take out|Free at once|Stands? for (a )?loan|"
    "Give back|Ask for this loan|Take it back|All of it|Every instalment|All in, a year|It costs you|"
    "not a promise|Part of income|Neither|Check, then sign|For a spreadsheet|Finger, face|As the phone|"
    "Number of the page|sign by sign|64 signs|The desk|counter is free|Cash box|Number of the slip|"
    "Take cash in|Credit the member|Let in|seen the papers|waits? for a yes|The co-op holds|Still to pay",
    "zh": "从一小笔|没有别的|请写短|钱包|代币|会员",
}


@pytest.mark.parametrize("language", FORMER_WORDS)
def test_p21_the_page_has_the_words_that_people_know_from_their_bank(language):
    texts = [text for part in PARTS for text in read_table(part, language).values()]
    assert [text for text in texts if re.search(FORMER_WORDS[language], text)] == []


def test_o9_the_page_calls_nothing_that_the_oldest_browsers_it_names_lack():
    newer = (
        rb"\.(?:toSorted|toReversed|toSpliced|findLast\w*|groupBy|withResolvers|showPicker)\(|structuredClone"
    )
    assert re.findall(newer, b"".join(load_page().files.values())) == []


def test_numbers_in_the_scripts_are_those_of_the_contracts():
    def fill(code):
        modules = {"constants.js": SCRIPTS["constants.js"], "a.js": f"from './constants.js'; {code}"}
        return fill_constants(modules)["constants.js"].splitlines()[1:]

    assert fill("MemberStatus.DECEASED, Code.ROLE") == [
        "export const Code = { ROLE: 38 };",
        "export const MemberStatus = { DECEASED: 7 };",
    ]
    with pytest.raises(AttributeError, match="DEAD"):
        fill("MemberStatus.DEAD")
    assert b"KYC_VALID_DAYS: 1098" in load_books_page()["/main.js"]


def test_leaving_has_its_texts():
    code, own = "".join(read_scripts("leaving/*.js").values()), read_table("leaving", "en")
    code += "".join(read_scripts("staff/members/executor.js").values())
    used = set(re.findall(r"\bt\('(leaving\.[\w.]+)'", code))
    used |= {f"leaving.estate.{act}.{part}" for act in ("settle", "pay") for part in ("effect", "done")}
    used.add("no.estate")
    used |= {f"leaving.line.{camel(field)}" for field in Statement.__struct_fields__[1:]}
    assert used == own.keys()
