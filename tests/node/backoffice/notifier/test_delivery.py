"""Outages, refusals and slow servers, and what providers ask for; against real servers on loopback."""

import base64
import hmac
import sqlite3
import threading
from contextlib import closing
from email.utils import formatdate
from pathlib import Path

import pytest

from node.backoffice.notifier import channels, database
from node.backoffice.notifier.channels import RETRY_AFTER_SECONDS_MAX, Outcome, Undelivered, deliver
from node.backoffice.notifier.database import ADDRESSED_SECONDS, open_notice_book
from node.backoffice.notifier.settings import NotifySettings, load_notify_settings
from node.backoffice.notifier.templates import write_test
from node.common.files import write_whole
from node.common.outages import RETRY_SECONDS
from node.common.service_health import NOTIFIER_FAILING_SECONDS, list_notifier_warnings
from node.wallet.subscription import Contact, generate_key, seal_box
from tests.node.backoffice.notifier.conftest import DAY, SECRET, Post, type_coopd
from tests.node.backoffice.notifier.receivers import serve_hook, serve_mail
from tests.patience import PATIENCE_SECONDS

PAYMENT = "eve treasury request 1 bo 5"


def start_takeover(post: Post) -> None:
    post.village.ok("key new other --plain")
    post.act("dan recover start cy other")


def list_warnings(post: Post) -> list[str]:
    """Let the command do a round, and return what the node then warns of."""
    post.stack.close()
    assert type_coopd(post.home, "notify", "--once").code == 0
    post.start()
    return list(map(str, list_notifier_warnings(post.home, post.call("page_getSetup")["time"])))


def test_a_warning_outlives_an_outage_of_days_and_the_node_reports_the_outage(post: Post) -> None:
    post.subscribe("cy")
    post.box.replies["RCPT"] = "452 4.3.1 no room for cy@members.test"
    start_takeover(post)
    post.work()
    for tries, seconds in enumerate(RETRY_SECONDS[:-1], 1):
        post.work(seconds - 1)
        assert post.box.refused == tries
        post.work(1)
    assert list_warnings(post) == []
    for _ in range(3):
        assert post.work(DAY) == []
    assert list_warnings(post) == [
        "notifications by mail have failed for 72 h (SMTP 452 4.3.1): coopd notify status",
        "a security warning has not been delivered for 72 h: coopd notify status",
    ]
    code, text = type_coopd(post.home, "notify", "status")
    assert code == 1 and "pending 1" in text and "SMTP 452 4.3.1" in text and "members.test" not in text
    post.box.replies.clear()
    ((_, text),) = post.work(RETRY_SECONDS[-1])
    assert "Another key" in text and post.work(DAY) == [] and list_warnings(post) == []
    now = post.call("page_getSetup")["time"]
    assert list_notifier_warnings(post.home, now + NOTIFIER_FAILING_SECONDS) == []
    assert (
        "has not worked for 1 h" in list_notifier_warnings(post.home, now + NOTIFIER_FAILING_SECONDS + 1)[0]
    )


def test_a_failing_server_gets_one_attempt_for_all_and_retry_ends_the_wait(post: Post) -> None:
    post.subscribe("fay", "gus")
    post.act(PAYMENT)
    post.box.replies["MAIL"] = "530 5.7.57 not authenticated"
    assert post.work() == post.work(1) == [] and post.box.refused == 1
    post.box.replies.clear()
    assert post.work(1) == []
    assert "tried again: 2." in type_coopd(post.home, "notify", "retry").text
    assert sorted(to for to, _ in post.work()) == ["fay", "gus"]
    assert type_coopd(post.home, "notify", "status").code == 0


@pytest.mark.parametrize(("seconds", "mails"), [(DAY, 1), (ADDRESSED_SECONDS, 0)])
def test_who_takes_an_account_during_an_outage_cannot_silence_it(
    post: Post, seconds: int, mails: int
) -> None:
    post.subscribe("ada")
    post.box.replies["MAIL"] = "421 closing"
    post.village.ok("key new thief --plain")
    post.act("ada key rotate thief")
    post.village.ok("--as thief notify off")
    post.work(seconds)
    post.box.replies.clear()
    assert ["keys of this account" in text for _, text in post.work(DAY)] == [True] * mails
    assert post.book.db.execute("SELECT count(*) FROM matters WHERE length(box)").fetchone() == (0,)


def test_a_fast_clock_drops_no_alert_that_waits(post: Post, monkeypatch: pytest.MonkeyPatch) -> None:
    post.subscribe("ada")
    post.box.replies["MAIL"] = "421 closing"
    post.village.ok("key new thief --plain")
    post.act("ada key rotate thief")
    post.village.ok("--as thief notify off")
    post.work()
    with monkeypatch.context() as patch:
        fast = post.village.chain.executor.head.time_ms // 1_000 + 2 * ADDRESSED_SECONDS
        patch.setattr("node.gateway.service.Call.now", lambda _: fast)
        post.work()
    assert post.book.db.execute("SELECT count(*) FROM matters WHERE length(box)").fetchone() == (1,)


def test_an_unanswered_mail_is_not_sent_again_unless_the_operator_asks(
    post: Post, monkeypatch: pytest.MonkeyPatch
) -> None:
    post.subscribe("fay")
    post.act(PAYMENT)
    has_given_up, has_mail = threading.Event(), threading.Event()
    post.box.on_mail = lambda: (has_mail.set(), has_given_up.wait(PATIENCE_SECONDS))
    with monkeypatch.context() as patch:
        patch.setattr(channels, "ACCEPTANCE_SECONDS", 0.05)
        post.notifier.run_round()
    assert has_mail.wait(PATIENCE_SECONDS)
    has_given_up.set()
    assert len(post.work(3_600)) == 1 and post.book.summarise()["unsure"] == 1
    assert "tried again: 0." in type_coopd(post.home, "notify", "retry").text and post.work() == []
    type_coopd(post.home, "notify", "retry", "--unconfirmed")
    assert len(post.work()) == 1


def test_a_dead_address_gets_one_attempt_and_is_shown_to_its_owner_and_the_registrar(post: Post) -> None:
    post.subscribe("fay")
    post.give_key("ren")
    post.box.replies["RCPT"] = "550 5.1.1 no such user fay@members.test"
    post.act(PAYMENT)
    post.work()
    post.act(PAYMENT)
    assert post.work(DAY) == [] and post.box.refused == 1
    listed = [{"account": post.village.address("fay"), "why": "SMTP 550 5.1.1"}]
    assert post.village.json("--as ren notify suspended") == listed
    assert "notify.not_registrar" in post.village("--as ada notify suspended").text
    assert "does not exist (SMTP 550 5.1.1)" in post.village.ok("--as fay notify show")
    assert "is suspended" in type_coopd(post.home, "notify", "status").text
    post.box.replies.clear()
    type_coopd(post.home, "notify", "retry")
    assert post.work() == []
    type_coopd(post.home, "notify", "retry", "--suspended")
    assert [to for to, _ in post.work()] == ["fay"]


def test_a_webhook_gets_the_pause_that_it_asks_for_and_nothing_once_it_is_gone(post: Post) -> None:
    post.act("fay notify on webhook +254700000001", PAYMENT)
    post.hook.status, post.hook.answer_headers = 429, {"Retry-After": "900"}
    assert [post.work(seconds) or len(post.hook.posts) for seconds in (0, 899)] == [1, 1]
    post.hook.status = 410
    assert [post.work(seconds) or len(post.hook.posts) for seconds in (1, DAY)] == [2, 2]
    assert "delivered by webhook: HTTP 410" in type_coopd(post.home, "notify", "status").text
    post.hook.status = 204
    type_coopd(post.home, "notify", "retry")
    assert post.work() == [] and len(post.hook.posts) == 3


def write_settings(home: Path, text: str, secret: str = SECRET) -> NotifySettings:
    write_whole(home / "secret", secret.encode())
    (home / "notify.toml").write_text(text)
    return load_notify_settings(home / "notify.toml")


def write_mail_settings(home: Path, port: int, sender: str = "coop@mail.test") -> NotifySettings:
    return write_settings(home, f"mail = {{ host = '127.0.0.1', port = {port}, from = '{sender}' }}")


def write_hook_settings(home: Path, port: int, more: str = "", secret: str = SECRET) -> NotifySettings:
    text = f'[webhook]\nurl = "http://127.0.0.1:{port}/a"\nsecret_file = "secret"\n{more}'
    return write_settings(home, text, secret)


def send(settings: NotifySettings, text: str = "Hello") -> None:
    to = Contact("mail", "ada@members.test") if settings.mail else Contact("webhook", "+1555")
    deliver(settings, write_test("id-1", to)._replace(text=text), lambda: None)


@pytest.mark.parametrize(
    ("command", "reply", "why", "meaning"),
    [
        ("MAIL", "550 5.7.30 basic login is off", "SMTP 550 5.7.30", "unavailable"),
        ("RCPT", "550 no such user", "SMTP 550", "bad address"),
        ("RCPT", "550 5.2.1 disabled", "SMTP 550 5.2.1", "bad address"),
        ("RCPT", "550 relay not permitted", "SMTP 550", "unavailable"),
        ("RCPT", "550 Sender verify failed: no such user", "SMTP 550", "unavailable"),
        ("RCPT", "550 5.1.0 address rejected", "SMTP 550 5.1.0", "unavailable"),
        ("RCPT", "550 5.7.1 relaying denied", "SMTP 550 5.7.1", "unavailable"),
        ("RCPT", "553 5.1.8 bad sender", "SMTP 553 5.1.8", "unavailable"),
        ("RCPT", "552 5.2.2 mailbox full", "SMTP 552 5.2.2", "refused for now"),
        ("RCPT", "450 4.2.0 greylisted", "SMTP 450 4.2.0", "refused for now"),
        ("RCPT", "421 closing", "SMTP 421", "unavailable"),
        ("DATA", "451 later", "SMTP 451", "unavailable"),
        ("DATA", "550 5.4.5 Daily user sending limit exceeded", "SMTP 550 5.4.5", "unavailable"),
        ("DATA", "554 5.6.0 spam", "SMTP 554 5.6.0", "refused"),
    ],
)
def test_what_a_reply_of_a_mail_server_means(
    tmp_path: Path, command: str, reply: str, why: str, meaning: str
) -> None:
    with serve_mail() as box, pytest.raises(Undelivered) as failure:
        box.replies[command] = reply
        send(write_mail_settings(tmp_path, box.port))
    assert (str(failure.value), name_meaning(failure.value)) == (why, meaning)


def name_meaning(failure: Undelivered) -> str:
    if failure.outcome is Outcome.REFUSED and (failure.is_bad_address or failure.may_pass):
        return "bad address" if failure.is_bad_address else "refused for now"
    return failure.outcome.name.lower()


def test_a_slow_mail_server_is_waited_for_and_gets_a_display_name_and_every_dot(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    opened, create = [], channels.smtplib.SMTP._get_socket
    monkeypatch.setattr("smtplib.SMTP._get_socket", lambda *given: opened.append(create(*given)) or opened[0])
    waits = []
    with serve_mail() as box:
        box.on_mail = lambda: waits.append(opened[0].gettimeout())
        send(write_mail_settings(tmp_path, box.port, '"Umoja, 合作社" <coop@mail.test>'), ".\n..a")
    assert waits == [600] and box.mails[0].get_content().splitlines()[:2] == [".", "..a"]
    (sender,) = box.mails[0]["From"].addresses
    assert (sender.display_name, sender.addr_spec) == ("Umoja, 合作社", "coop@mail.test")


@pytest.mark.parametrize(
    ("status", "headers", "why", "outcome", "wait"),
    [
        (308, {"Location": "/b?key=1"}, r"HTTP 308 -> http://127.0.0.1:\d+/b$", Outcome.UNAVAILABLE, 0),
        (401, {}, "HTTP 401", Outcome.UNAVAILABLE, 0),
        (422, {}, "HTTP 422", Outcome.REFUSED, 0),
        (500, {"Retry-After": "soon"}, "HTTP 500", Outcome.UNAVAILABLE, 0),
        (
            503,
            {"Retry-After": formatdate(2**37, usegmt=True)},
            "503",
            Outcome.UNAVAILABLE,
            RETRY_AFTER_SECONDS_MAX,
        ),
    ],
)
def test_what_a_status_of_a_webhook_means(
    tmp_path: Path, status: int, headers: dict[str, str], why: str, outcome: Outcome, wait: int
) -> None:
    with serve_hook() as hook, pytest.raises(Undelivered, match=why) as failure:
        hook.status, hook.answer_headers = status, headers
        send(write_hook_settings(tmp_path, hook.server_port))
    assert (failure.value.outcome, failure.value.wait_seconds, len(hook.posts)) == (outcome, wait, 1)


def test_a_webhook_gets_the_standard_headers_and_its_authorization(tmp_path: Path) -> None:
    key = bytes(range(24))
    write_whole(tmp_path / "token", b"Bearer abc\n")
    with serve_hook() as hook:
        secret = "whsec_" + base64.b64encode(key).decode()
        send(write_hook_settings(tmp_path, hook.server_port, 'authorization_file = "token"', secret))
    ((headers, body),) = hook.posts
    signed = hmac.digest(key, f"id-1.{headers['webhook-timestamp']}.".encode() + body, "sha256")
    assert headers["webhook-signature"] == "v1," + base64.b64encode(signed).decode()
    assert (headers["webhook-id"], headers["Authorization"]) == ("id-1", "Bearer abc")


def test_a_book_of_the_last_release_keeps_its_addresses_and_what_was_told(tmp_path: Path) -> None:
    key, contact = generate_key(), Contact("mail", "a@b.test")
    write_whole(tmp_path / "notifier.key", key.reveal())
    with closing(sqlite3.connect(tmp_path / "book.sqlite")) as db, db:
        db.executescript(database._SCHEMA)
        db.execute(
            "INSERT INTO contacts VALUES ('a', ?, 0, 1, 0, 0)", (seal_box(contact, key.public_key, "a"),)
        )
        rows = [("one", "told"), ("two", "undelivered")]
        db.executemany("INSERT INTO matters VALUES ('a', ?, ?, 0, 0, 5, '')", rows)
    with open_notice_book(tmp_path) as book:
        held = book.describe("a")
        assert (held.contact, held.consent, held.letters) == (contact, "given", [("one", "told", 0)])
        assert book.set_consent(book.find_subscriber("a").link, "withdrawn")


def test_a_book_that_gave_a_warning_up_tries_it_again(tmp_path: Path) -> None:
    key, contact = generate_key(), Contact("mail", "a@b.test")
    write_whole(tmp_path / "notifier.key", key.reveal())
    refusals = {"a": "SMTP 550", "b": "SMTP 550 5.1.1"}
    rows = [("warning", "undelivered", 0), ("unanswered", "unsure", 0), ("reminder", "unsure", 2)]
    with closing(sqlite3.connect(tmp_path / "book.sqlite")) as db, db:
        db.executescript(database._SCHEMA + database._TO_VERSION_1)
        for name, refusal in refusals.items():
            row = (name, seal_box(contact, key.public_key, name), refusal)
            db.execute("INSERT INTO contacts VALUES (?, ?, 0, 1, 0, 0, 'given', ?, NULL)", row)
        db.executemany("INSERT INTO matters VALUES ('a', ?, ?, ?, 77, 1, '', 'mail', NULL, NULL)", rows)
    for _ in range(2):
        with open_notice_book(tmp_path) as book:
            assert sorted(book.list_waiting("a")) == ["unanswered", "warning"]
            assert (book.list_suspended(), book.find_oldest_warning()) == ([("b", "SMTP 550 5.1.1")], 77)
            assert book.summarise()["unsure"] == 1
