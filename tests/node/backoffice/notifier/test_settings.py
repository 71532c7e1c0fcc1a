"""notify.toml is refused with file and line, and what it says of TLS holds against real servers."""

import ssl
from pathlib import Path
from typing import Any

import pytest
from aiosmtpd.smtp import AuthResult

from node.backoffice.notifier.settings import LETTERS_A_MINUTE_MAX, SECRET_CHARS_MIN, load_notify_settings
from node.common.errors import OperationError
from node.common.files import write_whole
from tests.cluster import proxied
from tests.node.backoffice.notifier.conftest import type_coopd
from tests.node.backoffice.notifier.receivers import serve_hook, serve_mail

MAIL = 'mail = { host = "mail.example", from = "coop@mail.example" }\n'


@pytest.fixture
def home(tmp_path: Path) -> Path:
    write_whole(tmp_path / "secret", b"s" * SECRET_CHARS_MIN + b"\n")
    write_whole(tmp_path / "short", b"s" * (SECRET_CHARS_MIN - 1))
    write_whole(tmp_path / "whsec", b"whsec_not base64 at all")
    write_whole(tmp_path / "open", b"s" * SECRET_CHARS_MIN)
    (tmp_path / "open").chmod(0o644)
    return tmp_path


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ('quite = "20:00-07:00"', "must be one of gateway"),
        ('quiet = "20:00-24:30"', "such as 20:00-07:00"),
        (f"letters_a_minute = {LETTERS_A_MINUTE_MAX + 1}", "6,000"),
        ('gateway = "http://other.example"', "https"),
        ('page = "https://coop.example/app"', "web app's URL"),
        ('webhook = { url = "https://sms.example", secret_file = "whsec" }', "Base64"),
        ('operator = "+8613800000000"', "not an address"),
        ('webhook = "https://sms.example"', "table"),
        ('webhook = { url = "https://sms.example" }', "'webhook.secret_file': it is missing"),
        ('webhook = { url = "http://sms.example", secret_file = "secret" }', "https"),
        (
            'webhook = { url = "https://sms.example:x", secret_file = "secret" }',
            "must be a URL such as https",
        ),
        ('webhook = { url = "https://sms.example", secret_file = "short" }', "at least 16"),
        ('webhook = { url = "https://sms.example", secret_file = "open" }', "chmod 600"),
        ('webhook = { url = "https://sms.example", secret_file = "none" }', "No such file"),
    ],
)
def test_a_refusal_names_file_and_line(home: Path, line: str, why: str) -> None:
    (home / "notify.toml").write_text(MAIL + line)
    with pytest.raises(OperationError, match=f"notify.toml, line 2 .*{why}") as refusal:
        load_notify_settings(home / "notify.toml")
    assert "第 2 行" in refusal.value.what.render("zh")


def test_another_machine_always_gets_tls_and_quiet_hours_may_cross_midnight(home: Path) -> None:
    (home / "notify.toml").write_text(
        f'{MAIL}quiet = "20:00-07:00"\nletters_a_minute = {LETTERS_A_MINUTE_MAX}'
    )
    settings = load_notify_settings(home / "notify.toml")
    assert settings.mail.tls.verify_mode == ssl.CERT_REQUIRED and settings.mail.tls.check_hostname
    assert [settings.is_quiet(minute) for minute in (1_199, 1_200, 419, 420)] == [False, True, True, False]
    unit = type_coopd(home, "notify", "service").text
    assert f'--home "{home}" notify\n' in unit and "ProtectSystem=strict" in unit and "Watchdog" not in unit


def test_letters_go_by_tls_or_not_at_all(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def send(setting: str, to: str = "ada@members.test") -> str:
        (home / "notify.toml").write_text(setting)
        return type_coopd(home, "notify", "test", to).text

    def check(*given: Any) -> AuthResult:
        return AuthResult(success=tuple(given[-1]) == (b"coop", b"s" * SECRET_CHARS_MIN), handled=False)

    monkeypatch.setattr(proxied, "NAME", "localhost")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(proxied.make_certificate(home), home / "certificate.key")
    mail = '[mail]\nfrom = "c@mail.test"\nuser = "coop"\nca_file = "certificate.pem"\n'
    mail += 'host = "{}"\nport = {}\npassword_file = "{}"'
    with serve_mail(tls_context=tls, require_starttls=True, auth_required=True, authenticator=check) as box:
        assert "SMTP 535" in send(mail.format("localhost", box.port, "short"))
        assert "TLS: IP address mismatch" in send(mail.format("127.0.0.1", box.port, "secret"))
        assert (
            "accepted the notification" in send(mail.format("localhost", box.port, "secret"))
            and len(box.mails) == 1
        )
    with serve_mail() as box:
        assert "STARTTLS" in send(mail.format("localhost", box.port, "secret")) and not box.mails
    with serve_hook(tls) as hook:
        webhook = f'[webhook]\nurl = "https://localhost:{hook.server_port}"\nsecret_file = "secret"\n'
        assert "TLS: self" in send(webhook, "+1")
        assert (
            "accepted the notification" in send(webhook + 'ca_file = "certificate.pem"', "+1")
            and len(hook.posts) == 1
        )
