"""A made-up language, added as a catalogue alone, shows in help, in errors and in the gateway's refusals.

The notifier's tests and tests/web/test_languages.py do the same for a notification and for the page.
"""

import os
import subprocess
from pathlib import Path

import pytest
from babel.messages.mofile import write_mo

from node.common.error_catalog import by_slug, fill
from node.common.i18n import catalogue
from node.devtools.translations.commands import (
    find_problems,
    load_catalogue,
    save_catalogue,
    update_catalogue,
)
from node.devtools.translations.contract_texts import list_contract_texts
from node.devtools.translations.extract import Text, list_marked_texts
from tests.warm_start import get_command

SUMMARY = Text("Print results only.", "help", "a help page")


@pytest.fixture(scope="module")
def locale(tmp_path_factory):
    """Return a directory with the language `xx`, which puts every English text into guillemets."""
    path, texts = (
        tmp_path_factory.mktemp("locale") / "xx.po",
        [*list_marked_texts(), *list_contract_texts(), SUMMARY],
    )
    update_catalogue(path, texts)
    entries = load_catalogue(path)
    for entry in filter(lambda entry: entry.id, entries):
        entry.string = f"«{entry.id}»"
    save_catalogue(path, entries)
    assert list(find_problems(path, texts)) == []
    with path.with_suffix(".mo").open("wb") as file:
        write_mo(file, load_catalogue(path))
    return path.parent


@pytest.fixture
def installed(locale, monkeypatch):
    monkeypatch.setenv(catalogue.EXTRA_LOCALE, str(locale))
    catalogue._find_catalogues.cache_clear()
    yield
    catalogue._find_catalogues.cache_clear()
    catalogue._load_catalogue.cache_clear()


def coop(locale: Path, *words: str, **environment: str) -> subprocess.CompletedProcess[str]:
    environment |= {catalogue.EXTRA_LOCALE: str(locale), "COOP_HOME": str(locale / "home"), "COLUMNS": "200"}
    command = [*get_command("node.cli.coop"), *words]
    return subprocess.run(command, capture_output=True, text=True, env=os.environ | environment, check=False)


def test_help_is_translated_as_far_as_the_catalogue_goes(locale):
    page = coop(locale, "--lang", "xx", "--help").stdout
    assert "«Usage: " in page and f"«{SUMMARY.id}»" in page
    assert "Everyday banking" in page and "«Everyday banking»" not in page


def test_an_error_is_translated_for_the_locale(locale):
    what, why, do, label = coop(locale, "me", COOP_LANG="xx_KE.UTF-8").stderr.splitlines()
    assert what.startswith("«") and why.startswith("«  Why: »«") and do.startswith("«  Do:  »«")
    assert label == "  member.no_key"


def test_the_gateway_refuses_in_it_with_the_texts_of_contracts(installed):
    language = catalogue.choose_language("fr-CH, xx-KE;q=0.9, en;q=0.8")
    assert language == "xx"
    for slug in ("rpc.no_method", "treasury.unknown_fund", "circles.no_circle"):
        entry = by_slug(slug)
        assert entry.slug == slug
        assert fill(entry, language, {}).what == f"«{fill(entry, 'en', {}).what}»"


def test_a_damaged_catalogue_is_named_and_english_is_shown(tmp_path):
    (tmp_path / "xx.mo").write_text("a .po file that was only renamed")
    refusal = coop(tmp_path, "--lang", "xx", "me").stderr
    assert f"{tmp_path / 'xx.mo'} cannot be read, so English is used" in refusal
    assert "  Why: " in refusal and refusal.endswith("member.no_key\n")
