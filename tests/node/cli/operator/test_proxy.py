"""The configuration that `coopd proxy` prints: for whom, what else is to be set, and that nginx reads it."""

import subprocess
from pathlib import Path

import pytest

from node.cli.operator.proxy import parse_host_name, proxy
from node.cli.session import session
from node.cli.terminal import Terminal
from node.common.failure import Failure
from tests.system_tools import find_tool

RELATED = 'page_domain = "pay.example"\npage_origins = ["https://south.example"]'


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(session, "home", tmp_path)
    monkeypatch.setattr(session, "terminal", Terminal())
    return tmp_path


@pytest.mark.parametrize(
    ("typed", "host"),
    [
        ("books.example.coop", "books.example.coop"),
        (" Books.Example.COOP ", "books.example.coop"),
        ("账本.example", "xn--8pv585f.example"),
        ("straße.example", "xn--strae-oqa.example"),
        ("ｂｏｏｋｓ．example", "books.example"),
        (".".join(["a" * 63] * 3 + ["b" * 61]), ".".join(["a" * 63] * 3 + ["b" * 61])),
        (".".join(["a" * 63] * 3 + ["b" * 62]), None),
        ("https://books.example.coop", None),
        ("books.example.coop; }", None),
        ("books.example.coop\nlisten 1", None),
        ("a..b", None),
        ("localhost", None),
        ("", None),
    ],
)
def test_a_host_name_is_written_as_browsers_send_it(typed: str, host: str | None) -> None:
    if host is not None:
        assert parse_host_name(typed) == host
    else:
        with pytest.raises(Failure, match="No configuration was generated"):
            parse_host_name(typed)


def test_what_the_node_still_needs_is_said(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (home / "coopd.toml").write_text('gateway_names = ["old.example"]\ngateway_port = 9700')
    proxy("caddy", name="books.example.coop")
    shown = capsys.readouterr()
    assert "reverse_proxy 127.0.0.1:9700" in shown.out and "gateway_names" not in shown.out
    assert 'gateway_names = ["old.example", "books.example.coop"]' in shown.err
    assert "gateway_open = true" in shown.err
    (home / "coopd.toml").write_text('gateway_names = ["books.example.coop"]\ngateway_open = true')
    proxy("caddy", name="books.example.coop")
    assert "allows members to connect through" in capsys.readouterr().err


def test_a_certificate_has_its_key(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(Failure, match="No configuration was generated"):
        proxy("nginx", name="books.example.coop", certificate=Path("c.pem"))
    proxy("nginx", name="books.example.coop", certificate=Path("c.pem"), certificate_key=Path("c.key"))
    text = capsys.readouterr().out
    assert f"ssl_certificate {Path.cwd()}/c.pem;" in text and "return 301 https://" in text


def test_the_domain_of_the_passkeys_is_served_on_request(
    home: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    with pytest.raises(Failure, match="No configuration was generated"):
        proxy("caddy", name="north.pay.example", serve_page_domain=True)
    (home / "coopd.toml").write_text(RELATED)
    for name, is_asked, blocks in (
        ("north.pay.example", False, 0),
        ("north.pay.example", True, 1),
        ("pay.example", True, 1),
    ):
        proxy("caddy", name=name, serve_page_domain=is_asked)
        assert capsys.readouterr().out.count("\npay.example {") == blocks


def test_caddy_takes_the_block_for_the_passkeys(home: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (home / "coopd.toml").write_text(RELATED)
    proxy("caddy", name="north.pay.example", serve_page_domain=True)
    (home / "Caddyfile").write_text(capsys.readouterr().out)
    read = subprocess.run([find_tool("caddy", "caddy"), "adapt"], cwd=home, capture_output=True, check=True)
    assert b'"/.well-known/webauthn"' in read.stdout


def test_nginx_takes_what_is_printed_before_there_is_a_certificate(
    home: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    nginx = find_tool("nginx", "nginx-light")
    (home / "coopd.toml").write_text(RELATED)
    proxy("nginx", name="books.example.coop", serve_page_domain=True)
    frame = f"pid {home}/pid; events {{}} http {{ access_log off; {capsys.readouterr().out} }}"
    (home / "nginx.conf").write_text(frame)
    command = [nginx, "-t", "-e", "stderr", "-p", str(home), "-c", str(home / "nginx.conf")]
    tried = subprocess.run(command, capture_output=True, text=True, check=False)
    assert tried.returncode == 0 and "warn" not in tried.stderr, tried.stderr
