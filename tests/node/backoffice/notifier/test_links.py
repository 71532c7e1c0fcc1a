"""With a web app, notifications link to it, a new address is confirmed, and one click unsubscribes."""

import re
from pathlib import Path
from typing import Any

import pytest

from node.backoffice.notifier import addresses
from node.gateway import notice_link_page, notice_relay
from node.wallet.notice_links import Action, Link
from tests.node.backoffice.notifier.conftest import DAY, Post

PAGE = "https://a-long-name-for-the-web-app-of-the-co-op.riverbend.example/"
PAYMENT = "eve treasury request 1 bo 5"


@pytest.fixture
def linked(post: Post, monkeypatch: pytest.MonkeyPatch) -> Post:
    monkeypatch.setattr(notice_link_page, "CLICK_POLLS", 0)
    post.start(f'page = "{PAGE.rstrip("/")}"')
    post.work()
    return post


def find_link(text: str) -> str:
    return "/" + re.findall(rf"{PAGE}(notifications/\S+)", text)[0]


def click(post: Post, path: str) -> Any:
    """Post as a mail program does, and let the notifier work."""
    answer = post.village.gateway.request("POST", path, data={"List-Unsubscribe": "One-Click"})
    post.notifier.run_round()
    return answer


def test_reminders_come_between_the_confirmation_and_one_click(linked: Post) -> None:
    linked.subscribe("fay")
    linked.act(PAYMENT)
    ((_, text),) = linked.work()
    assert "confirm it" in text and "Open the link" in linked.village.ok("--as fay notify show")
    opened = linked.village.gateway.request("GET", find_link(text), headers={"Accept-Language": "zh"})
    assert "确认我的邮箱" in opened.text and linked.work(60) == [], "a scanner confirms nothing"
    assert click(linked, find_link(text)).status_code == 202
    (mail,) = linked.box.mails
    ((_, text),) = linked.work()
    assert text.splitlines()[0] == f"Something is waiting for you at riverbend-village: {PAGE}"
    assert "Payment 1" in text and "coop " not in text
    header = dict(mail.raw_items())["List-Unsubscribe"]
    assert header == f"<{PAGE}{find_link(text)[1:]}>"
    assert mail["List-Unsubscribe-Post"] == "List-Unsubscribe=One-Click"
    click(linked, find_link(text))
    linked.act(PAYMENT)
    assert linked.work(DAY) == [] and "have unsubscribed" in linked.village.ok("--as fay notify show")
    linked.subscribe("fay")
    assert "Payment 2" in linked.work()[0][1], "the same address needs no second confirmation"


def test_a_security_warning_needs_no_confirmation_and_cannot_be_unsubscribed(linked: Post) -> None:
    linked.subscribe("cy")
    linked.work()
    linked.village.ok("key new other --plain")
    linked.act("dan recover start cy other")
    linked.notifier.run_round()
    (mail,) = linked.box.mails
    assert "needs your attention now" in mail["Subject"] and mail["List-Unsubscribe"] is None
    assert "Another key" not in mail.get_content(), "the address may be a stranger's"


def test_a_registrar_cannot_undo_an_unsubscription_and_an_old_link_does_nothing(linked: Post) -> None:
    def hand_over(address: str) -> None:
        Path("agreed.csv").write_text(f"member,channel,address\n2,mail,{address}\n")
        linked.act("ren notify import agreed.csv")

    def find_consent() -> str:
        return linked.village.json("--as bo notify show")["consent"]

    hand_over("typo@members.test")
    ((_, first),) = linked.work()
    hand_over("bo@members.test")
    linked.work()
    click(linked, find_link(first))
    assert find_consent() == "awaited"
    name = linked.book.find_subscriber(linked.village.address("bo")).link
    click(linked, "/notifications/" + Link(Action.UNSUBSCRIBE, name).encode(linked.book.link_key))
    hand_over("new@members.test")
    assert find_consent() == "withdrawn" and linked.work() == []


def test_only_real_links_wait_for_the_notifier_and_only_so_many(
    linked: Post, monkeypatch: pytest.MonkeyPatch
) -> None:
    def post_link(key: bytes, name: bytes) -> int:
        token = Link(Action.CONFIRM, name * 15).encode(key)
        return linked.village.gateway.request("POST", f"/notifications/{token}").status_code

    monkeypatch.setattr(notice_relay, "CLICKS_MAX", 1)
    key = linked.book.link_key
    assert post_link(b"another key", b"a") == click(linked, "/notifications/é").status_code == 404
    assert [post_link(key, name) for name in (b"a", b"a", b"b")] == [202, 202, 503]


def test_a_member_has_only_so_many_addresses_confirmed_in_a_day(linked: Post) -> None:
    linked.give_key("fay")
    for number in range(addresses.CONFIRMATIONS_MAX):
        linked.village.ok(f"--as fay notify on mail stranger{number}@members.test")
        assert len(linked.work(60)) == 1
        linked.village.ok("--as fay notify off")
    code, text = linked.village("--as fay notify on mail fay@members.test")
    assert code and "notify.too_many" in text and linked.work(60) == []
    assert "no address for you" in linked.village.ok("--as fay notify show")
    linked.subscribe("cy")
    assert len(linked.work(60)) == 1
    linked.work(DAY)
    linked.subscribe("fay")
    assert len(linked.work(60)) == 1
