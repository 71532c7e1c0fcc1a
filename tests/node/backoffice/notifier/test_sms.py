"""Text messages reach a gateway on loopback as its provider asks, within two segments and a daily maximum."""

import json
import re
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit

import pytest

from node.backoffice.notifier.channels import ANSWER_BYTES_MAX, Outcome, Undelivered, deliver
from node.backoffice.notifier.settings import NotifySettings, load_notify_settings
from node.backoffice.notifier.sms import MESSAGES_A_DAY_MAX, SEGMENTS_MAX, fits_in_sms, shorten
from node.backoffice.notifier.templates import Sender, write_letter, write_test
from node.common.errors import OperationError
from node.common.files import write_whole
from node.wallet.subscription import Contact
from tests.node.backoffice.notifier.conftest import DAY, Post, type_coopd
from tests.node.backoffice.notifier.receivers import Hook, serve_hook
from tests.node.backoffice.notifier.test_delivery import PAYMENT, start_takeover

FORM = 'form = { to = "{to}", message = "{text}" }'
TEXT = 'Tom & Jerry\'s "loan" = 100% + 合作社\n{secret} \\ &to=+1555#'
GUIDE = Path(__file__).parents[4] / "docs/staff/notifications.md"


def write_table(port: int, lines: str) -> str:
    return f'[sms]\nurl = "http://127.0.0.1:{port}/send?v=1"\ncountry = "ke"\n{lines}\n'


def load(home: Path, port: int, lines: str) -> NotifySettings:
    write_whole(home / "sms.headers", b"apiKey: k-1\r\n\r\nAccept:application/json\r\n")
    write_whole(home / "key", b's&"1\n')
    (home / "notify.toml").write_text(write_table(port, lines))
    return load_notify_settings(home / "notify.toml")


def send(settings: NotifySettings, number: str = "0712345678", text: str = TEXT) -> None:
    deliver(settings, write_test("id-1", Contact("sms", number))._replace(text=text), lambda: None)


def take(hook: Hook) -> list[dict[str, str]]:
    posts, hook.posts = hook.posts, []
    return [dict(parse_qsl(body.decode())) for _, body in posts]


def test_a_text_arrives_intact_as_a_form_as_json_and_in_a_query(tmp_path: Path) -> None:
    more = '\nheaders_file = "sms.headers"\nsecret_file = "key"'
    flat = '{ to = "{to}", message = "{text}", key = "{secret}", ref = "coop-{id}", class = 1 }'
    nested = 'json = { messages = [{ to = ["{digits}"], text = "{text}" }], key = "{secret}", flash = false }'
    with serve_hook() as hook:
        for fields in (f"form = {flat}", nested, f"query = {flat}"):
            send(load(tmp_path, hook.server_port, fields + more))
    form, document, path = (body.decode() for _, body in hook.posts)
    expected = {"to": "+254712345678", "message": TEXT, "key": 's&"1', "ref": "coop-id-1", "class": "1"}
    assert parse_qsl(form) == list(expected.items())
    assert parse_qsl(urlsplit(path).query) == [("v", "1"), *expected.items()]
    messages = [{"to": ["254712345678"], "text": TEXT}]
    assert json.loads(document) == {"messages": messages, "key": 's&"1', "flash": False}
    assert [(one["Content-Type"], one["apiKey"], one["Accept"]) for one, _ in hook.posts] == [
        (kind, "k-1", "application/json")
        for kind in ("application/x-www-form-urlencoded", "application/json", None)
    ]


def test_the_settings_of_the_guide_work_and_accepted_decides(tmp_path: Path) -> None:
    (example,) = re.findall(r"(?s)```toml\n(from_directory[^`]*\[sms\].*?)```", GUIDE.read_text())
    write_whole(tmp_path / "sms.headers", b"Authorization: Bearer KEY\n")
    with serve_hook() as hook:
        local = example.replace("https://api.sms.example", f"http://127.0.0.1:{hook.server_port}")
        (tmp_path / "notify.toml").write_text(local)
        hook.status, hook.answer = 201, b'{"status":"Success"}'
        assert type_coopd(tmp_path, "notify", "test", "0712345678").code == 0
        hook.answer = b'{"status":"InsufficientBalance","number":"+254712345678"}'
        code, text = type_coopd(tmp_path, "notify", "test", "0712345678")
    assert code == 1 and "lacks the text of `accepted`" in text and "712345678" not in text
    assert take(hook)[0] == {
        "username": "lakeside",
        "to": "+254712345678",
        "message": "A test of coopd notify",
    }


@pytest.mark.parametrize(
    ("status", "outcome"),
    [
        (200, Outcome.UNAVAILABLE),
        (302, Outcome.UNAVAILABLE),
        (400, Outcome.UNAVAILABLE),
        (402, Outcome.UNAVAILABLE),
        (422, Outcome.UNAVAILABLE),
        (429, Outcome.UNAVAILABLE),
        (500, Outcome.UNAVAILABLE),
        (504, Outcome.UNKNOWN),
    ],
)
def test_what_an_answer_of_a_gateway_means(tmp_path: Path, status: int, outcome: Outcome) -> None:
    with serve_hook() as hook, pytest.raises(Undelivered) as failure:
        hook.status = status
        send(load(tmp_path, hook.server_port, FORM + '\naccepted = "OK"'))
    assert (failure.value.outcome, len(hook.posts)) == (outcome, 1)


def test_only_the_beginning_of_a_long_answer_is_read(tmp_path: Path) -> None:
    with serve_hook() as hook:
        settings = load(tmp_path, hook.server_port, FORM + '\naccepted = "OK"')
        hook.status, hook.answer = 200, b"OK".rjust(ANSWER_BYTES_MAX, b".")
        send(settings)
        hook.answer = b"." + hook.answer
        with pytest.raises(Undelivered, match="lacks the text"):
            send(settings)


def test_numbers_get_their_international_form_and_an_impossible_one_is_not_sent(tmp_path: Path) -> None:
    with serve_hook() as hook:
        settings = load(tmp_path, hook.server_port, FORM)
        for number in ("0712345678", "254712345678", "+8613800000000"):
            send(settings, number)
        for number in ("071234", "+999123456789"):
            with pytest.raises(Undelivered) as failure:
                send(settings, number)
            assert failure.value.is_bad_address
    assert [one["to"] for one in take(hook)] == ["+254712345678", "+254712345678", "+8613800000000"]


@pytest.mark.parametrize(
    "longest", ["a" * 153 * SEGMENTS_MAX, "é" * 306, "€" * 152, "社" * 134, "a" * 133 + "’", "😀" * 66]
)
def test_a_text_has_two_segments_at_most(longest: str) -> None:
    longer = longest + longest[0]
    assert shorten(longest) == longest and not fits_in_sms(longer)
    assert fits_in_sms(shorten(longer)) and shorten(longer).endswith(longest[0] + "...")


def test_a_long_list_keeps_whole_matters_with_the_urgent_one_first_and_counts_the_rest() -> None:
    def write(*texts: str) -> str:
        items = [
            {"kind": "late", "text": one, "command": "", "time": 0, "isUrgent": one == "Keys"}
            for one in texts
        ]
        to, sender = Contact("sms", "0712345678", "en", True), Sender("Umoja", 0, 0, "https://u.example/")
        return write_letter("id", to, items, sender).text

    assert (
        write("a" * 200, "b" * 200, "c", "Keys")
        == f"Umoja\nKeys\n{'a' * 200}\nAnd 2 more: https://u.example/"
    )
    assert write("a" * 301) == "Something is waiting for you at Umoja: https://u.example/"


def test_the_daily_maximum_outlasts_a_restart_and_keeps_room_for_a_warning(post: Post) -> None:
    settings = write_table(post.hook.server_port, f"{FORM}\nmaximum_a_day = 10")
    post.start(settings)
    post.work()
    post.act("fay notify on sms 0700-000001", "gus notify on sms 0700000002", "cy notify on sms 0700000003")
    today = post.notifier._sender.today
    with post.book.db:
        for _ in range(8):
            post.book.count_sms(today)
    post.act(PAYMENT)
    post.work()
    post.start(settings)
    post.work(60)
    (first,) = take(post.hook)
    assert "9 of at most 10" in type_coopd(post.home, "notify", "status").text
    assert "Pending notifications: 1." in type_coopd(post.home, "notify", "--dry-run").text
    start_takeover(post)
    post.work()
    assert [one["to"] for one in take(post.hook)] == ["+254700000003"]
    post.work(DAY)
    assert {one["to"] for one in [first, *take(post.hook)]} == {"+254700000001", "+254700000002"}


@pytest.mark.parametrize(
    ("lines", "why"),
    [
        ("", "exactly one of"),
        (FORM + '\njson = { a = "{to}{text}" }', "exactly one of"),
        ('form = "{to}"', "must be a table"),
        ('form = { to = "{to}" }', "must contain {text}"),
        ('form = { to = "{phone}", text = "{text}" }', "placeholder phone"),
        ('form = { to = ["{to}"], text = "{text}" }', "texts or whole numbers"),
        ('json = { a = "{to}{text}", at = 2027-01-01 }', "texts or whole numbers"),
        ('form = { a = "{to}{text}{secret}" }', "'sms.secret_file': it is missing"),
        (FORM + '\ntrust_status = "yes"', "true or false"),
        (FORM + '\nheaders_file = "key"', "each line must be a header"),
        (FORM + f"\nmaximum_a_day = {MESSAGES_A_DAY_MAX + 1}", "1,000,000"),
    ],
)
def test_settings_that_cannot_work_are_refused_with_their_line(tmp_path: Path, lines: str, why: str) -> None:
    with pytest.raises(OperationError, match=rf"notify.toml, line \d .*{re.escape(why)}"):
        load(tmp_path, 1, lines)
