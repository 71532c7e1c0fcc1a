"""What can be told of the back office without running it."""

import re

import pytest

from node.gateway.page_files import FOLDER, load_staff_page
from node.gateway.page_script import strip_layout

STAFF = FOLDER / "staff"
PAGE = load_staff_page()
SCRIPT = PAGE.files[f"/staff/{PAGE.digest}/main.js"].decode()
CODE = {
    path.relative_to(STAFF).as_posix(): path.read_text(encoding="utf-8")
    for path in STAFF.rglob("*.js")
    if path.parent.name != "locales"
}


def read_table(file):
    return dict(
        re.findall(r"^  '?([\w.]+)'?:\s+['\"](.*)['\"],$", file.read_text(encoding="utf-8"), re.M | re.A)
    )


def test_every_import_is_in_the_script():
    defined = set(re.findall(r"^'(\./[\w./-]+)'\(\) \{$", SCRIPT, re.M))
    assert "./staff/main.js" in defined
    assert set(re.findall(r"\buse\('(\./[\w./-]+)'\)", SCRIPT)) - defined == set()


def test_every_screen_has_its_line_in_the_menu_and_its_folder():
    listed = re.findall(r"^  (\w+): \{ icon", CODE["screens.js"], re.M)
    assert sorted(listed) == sorted(path.parent.name for path in STAFF.glob("*/screen.js"))


@pytest.mark.parametrize(
    "english", sorted(STAFF.rglob("locales/en.js")), ids=lambda path: path.parents[1].name
)
def test_both_languages_have_the_same_texts_and_placeholders(english):
    def list_placeholders(file):
        return {key: set(re.findall(r"\{(\w+)\}", text)) for key, text in read_table(file).items()}

    assert list_placeholders(english) == list_placeholders(english.with_name("zh.js")) != {}


def test_every_text_that_is_used_exists():
    known = set(re.findall(r"""(?:^|[{,])['"]?([\w.]+)['"]?:""", SCRIPT, re.M))  # some tables are generated
    code = strip_layout("".join(CODE.values()))
    used = set(re.findall(r"\bt\('([\w.]+)'", code))
    used |= {f"no.{slug}" for slug in re.findall(r"new Refused\('([\w.]+)'[^,]", code)}
    assert used - known == set()


def test_no_markup_is_made_of_text_and_no_screen_uses_the_browsers_storage():
    whole = b"".join(PAGE.files.values()).decode().replace("http://www.w3.org/2000/svg", "")
    assert re.findall(r"innerHTML|outerHTML|insertAdjacent|\beval\(|style=|\w+://", whole) == []
    storing = re.compile(r"localStorage|sessionStorage|indexedDB|document\.cookie|\bkeep\(")
    assert {name for name, text in CODE.items() if storing.search(text)} == {
        "demo.js",
        "entrance.js",
        "audit/samples.js",
    }
