"""A failure of the whole service is not blamed on one notification, and no failure loses a warning."""

import pytest

from tests.node.backoffice.notifier.conftest import DAY, Post, type_coopd
from tests.node.backoffice.notifier.test_delivery import PAYMENT, list_warnings, start_takeover
from tests.node.backoffice.notifier.test_sms import FORM, take, write_table

WAITS = "a security warning has not been delivered"
ACCEPTED = '\naccepted = "Success"'


def check_warned(post: Post) -> None:
    post.work(2 * 3_600)
    assert any(WAITS in one for one in list_warnings(post))
    assert type_coopd(post.home, "notify", "status").code == 1


@pytest.mark.parametrize(
    ("command", "reply"),
    [
        ("RCPT", "550 relay not permitted"),
        ("RCPT", "550 5.1.1 no such user"),
        ("DATA", "550 5.4.5 Daily user sending limit exceeded"),
        ("DATA", "554 5.6.0 spam"),
    ],
)
def test_a_warning_by_mail_outlives_any_refusal(post: Post, command: str, reply: str) -> None:
    post.subscribe("cy")
    post.box.replies[command] = reply
    start_takeover(post)
    post.work()
    check_warned(post)
    assert bool(post.book.list_suspended()) == ("5.1.1" in reply)
    post.box.replies.clear()
    assert ["Another key" in text for _, text in post.work(3_600)] == [True]
    assert post.work(3_600) == list_warnings(post) == []


@pytest.mark.parametrize(
    ("channel", "status", "answer"),
    [
        ("sms", 201, b'{"status":"InsufficientBalance"}'),
        ("sms", 400, b""),
        ("sms", 504, b""),
        ("webhook", 422, b""),
    ],
)
def test_a_warning_by_phone_outlives_any_refusal(
    post: Post, channel: str, status: int, answer: bytes
) -> None:
    settings = write_table(post.hook.server_port, FORM + ACCEPTED)
    post.start(settings)
    post.work()
    post.act(f"cy notify on {channel} +254700000003")
    post.hook.status, post.hook.answer = status, answer
    start_takeover(post)
    post.work()
    post.work(2 * 3_600)
    during = post.notifier.check_health()
    post.hook.status, post.hook.answer, post.hook.posts = 201, b"Success", []
    post.work(3_600)
    post.work(3_600)
    assert len(post.hook.posts) == 1
    assert during.warning_since and not post.notifier.check_health().warning_since


def test_an_empty_sms_account_keeps_the_queue_and_gets_one_attempt(post: Post) -> None:
    post.start(write_table(post.hook.server_port, FORM + ACCEPTED))
    post.work()
    post.act("fay notify on sms 0700000001", "gus notify on sms 0700000002", PAYMENT)
    post.hook.status, post.hook.answer = 201, b"InsufficientBalance"
    assert post.work() == post.work(1) == [] and len(take(post.hook)) == 1
    post.hook.answer = b"Success"
    post.work(60)
    assert sorted(one["to"] for one in take(post.hook)) == ["+254700000001", "+254700000002"]


def test_a_number_that_the_gateway_calls_invalid_is_suspended_and_pauses_nothing(post: Post) -> None:
    post.start(write_table(post.hook.server_port, FORM + ACCEPTED + '\ninvalid_number = "InvalidPhone"'))
    post.work()
    post.act("fay notify on sms 0700000001", "gus notify on sms 0700000002", PAYMENT)
    for post.hook.status in (201, 400):
        post.hook.answer = b'{"status":"InvalidPhoneNumber"}'
        post.work()
    assert len(take(post.hook)) == len(post.book.list_suspended()) == 2
    assert post.notifier.check_health().failing == ()
    assert not post.notifier._settings.sms.is_number_refused(b"Success: 1, InvalidPhone: 0")


@pytest.mark.parametrize(("retry_after", "count"), [({}, 1), ({"Retry-After": "3600"}, 0)])
def test_a_new_warning_waits_a_minute_unless_the_server_has_asked_for_more(
    post: Post, retry_after: dict[str, str], count: int
) -> None:
    post.start(write_table(post.hook.server_port, FORM + ACCEPTED))
    post.work()
    post.act("fay notify on sms 0700000001", "cy notify on sms 0700000003", PAYMENT)
    post.hook.status, post.hook.answer_headers = 400, retry_after
    for seconds in (0, 3_600, 3_600, 3_600):
        post.work(seconds)
    assert len(take(post.hook)) == 4
    post.hook.status, post.hook.answer = 201, b"Success"
    start_takeover(post)
    assert post.work() == take(post.hook) == []
    post.work(60)
    assert [one["to"] for one in take(post.hook)] == ["+254700000003"] * count


def test_a_warning_that_the_server_dislikes_holds_up_nothing_and_stays_an_alert(post: Post) -> None:
    post.subscribe("cy", "fay")
    post.box.replies["cy@members.test"] = "550 5.7.1 not to this domain"
    start_takeover(post)
    for seconds in (0, 3_600, 3_600, 3_600):
        post.work(seconds)
    post.act(PAYMENT)
    assert [to for to, _ in post.work(3_600) + post.work(3_600)] == ["fay"]
    check_warned(post)
    post.act("cy recover stop")
    post.work(DAY)
    assert list_warnings(post) == []


@pytest.mark.parametrize(("line", "code"), [("", 1), ("\ntrust_status = true", 0), (ACCEPTED, 0)])
def test_settings_that_say_nothing_of_acceptance_still_send_and_are_reported(
    post: Post, line: str, code: int
) -> None:
    post.start(write_table(post.hook.server_port, FORM + line))
    post.work()
    post.hook.status, post.hook.answer = 201, b"Success"
    post.act("fay notify on sms 0700000001", PAYMENT)
    post.work()
    post.work(3_600)
    assert (len(post.hook.posts), type_coopd(post.home, "notify", "status").code) == (1, code)
    assert post.notifier.check_health().is_sms_unchecked == bool(code)
