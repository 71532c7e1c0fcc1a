"""`coopd config set` changes one value, keeps what the operator wrote, and never saves an invalid file."""

import json
from pathlib import Path

import pytest

from node.cli.operator import settings
from node.cli.operator.init import make_node_folder
from node.cli.operator.settings import config_set, config_show, config_unset
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.config import CONFIG_FILE, Config, Peer, load
from node.common.errors import OperationError
from node.common.failure import Failure
from protocol.errors import Code, Rejected
from tests.node.backoffice.founding.folders import secret

SOUTH = Peer("south", secret("south").public_key, "south.example", 9400)


@pytest.fixture
def file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    make_node_folder(Config(tmp_path, operator="north", peers=(SOUTH,)))
    monkeypatch.setattr(session, "home", tmp_path)
    monkeypatch.setattr(session, "terminal", Terminal(yes=True))
    return tmp_path / CONFIG_FILE


def test_a_setting_replaces_its_commented_default_and_all_else_stays(file: Path) -> None:
    written = (
        "# Ask Ali first.\n" + file.read_text().replace('"north"', '"north"  # since May') + "# The end.\n"
    )
    file.write_text(written)
    config_set("gateway_open=true", "gateway_names=a.example, b.example", "operator=北", "past_blocks=200")
    assert file.read_text() == (
        written.replace("# gateway_open = false", "gateway_open = true")
        .replace("# gateway_names = []", 'gateway_names = ["a.example", "b.example"]')
        .replace("# past_blocks = 1000", "past_blocks = 200")
        .replace('"north"', '"北"')
    )
    config_unset("gateway_open", "past_blocks", "gateway_names", "timers")
    assert load(file.parent, environ={}) == Config(file.parent, operator="北", peers=(SOUTH,))


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_a_new_setting_goes_above_the_peers(file: Path, newline: str) -> None:
    peers = "[[peers]]" + file.read_text().rpartition("[[peers]]")[2] + "# page_name = 'old'\n"
    file.write_bytes(peers.replace("\n", newline).encode())
    config_set('page_name=A "B" = C')
    assert load(file.parent, environ={}) == Config(file.parent, page_name='A "B" = C', peers=(SOUTH,))


@pytest.mark.parametrize(
    ("typed", "slug"),
    [
        ("gateway_opn=true", "config.unknown_key"),
        ("home=/elsewhere", "config.unknown_key"),
        ("gateway_open=yes", "config.bad_value"),
        ("listen_port=65536", "config.bad_value"),
        ("gateway_tls_certificate=missing.pem", "gateway.certificate"),
        ("gateway_open", "cli.usage"),
        ('gateway_names=["a.example"]', "cli.usage"),
        ("timers=local", "cli.usage"),
        ("peers=", "cli.usage"),
    ],
)
def test_a_bad_setting_is_refused_with_the_good_ones(file: Path, typed: str, slug: str) -> None:
    before = file.read_text()
    with pytest.raises((OperationError, Failure)) as refused:
        config_set("timers=wan", typed)
    assert (refused.value.label if refused.type is Failure else refused.value.slug) == slug
    assert file.read_text() == before


def test_an_invalid_value_in_the_file_can_be_corrected(file: Path) -> None:
    file.write_text("log_level = 'loud'\n")
    config_set("log_level=debug")
    assert load(file.parent, environ={}).log_level == "debug"


def test_a_setting_below_the_peers_is_named_with_its_remedy(file: Path) -> None:
    file.write_text(file.read_text() + 'gateway_open = true\npage_domain = "a.example"\n')
    with pytest.raises(OperationError) as refused:
        load(file.parent)
    assert refused.value.slug == "config.misplaced"
    assert "gateway_open, page_domain" in refused.value.what
    assert "above the first [[peers]]" in refused.value.do


def test_a_failed_write_is_reported(file: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(path: Path, data: bytes) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr("node.common.config_editor.write_whole", refuse)
    with pytest.raises(OperationError) as refused:
        config_set("timers=wan")
    assert refused.value.slug == "config.disk"


def test_the_operator_is_told_when_a_change_is_not_in_force(
    file: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    config_set("timers=wan")
    assert "when it next starts" in capsys.readouterr().out
    monkeypatch.setattr(settings, "send_request", lambda path, request: None)
    monkeypatch.setenv("COOPD_PAGE_NAME", "Hillside")
    config_set("timers=local", "page_name=Lakeside")
    assert capsys.readouterr().out.splitlines()[1:] == [
        "Restart the node to apply: timers",
        "COOPD_PAGE_NAME in the environment overrides the file.",
    ]

    def answer_as_an_older_release(path: Path, request: object) -> None:
        raise Rejected(Code.MALFORMED, "no command 'reload' with 0 arguments here")

    monkeypatch.setattr(settings, "send_request", answer_as_an_older_release)
    with pytest.raises(Failure) as refused:
        config_set("timers=wan")
    assert refused.value.label == "config.not_reloaded" and load(file.parent).timers == "wan"


def test_the_settings_are_shown_as_json(file: Path, capsys: pytest.CaptureFixture[str]) -> None:
    session.terminal.json = True
    config_show()
    shown = json.loads(capsys.readouterr().out)
    assert (shown["operator"], shown["peers"][0]["node_key"]) == ("north", SOUTH.node_key.hex())
