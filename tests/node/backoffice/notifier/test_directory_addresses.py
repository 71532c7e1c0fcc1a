"""The notifier takes addresses from the member directory, and warns those that are replaced."""

import json

import pytest

from node.backoffice.notifier.addresses import CHANGE_SECONDS
from tests.node.backoffice.notifier.conftest import DAY, open_post
from tests.node.cli.member.directory_town import bare_town, directory_coop, town  # noqa: F401
from tests.protocol.founded import c
from tests.protocol.ledger_world import person

FROM_DIRECTORY = 'from_directory = ["mail", "webhook"]'


@pytest.fixture
def earlier_post(town, tmp_path, monkeypatch):  # noqa: F811
    """A notifier whose settings were written before there was a directory."""
    town.advance = town.coop.wait
    with open_post(town, tmp_path, monkeypatch) as made:
        yield made


@pytest.fixture
def post(earlier_post):
    earlier_post.start(FROM_DIRECTORY)
    earlier_post.work()
    return earlier_post


def find_address(post, name):
    found = post.book.find_subscriber(post.village.address(name))
    return found and found.contact.address


def count_warnings(post):
    """Let the notifier work, and return how many warnings the old email address and phone got."""
    mails = [to for to, text in post.work() if "are being changed" in text]
    posts = [json.loads(body) for _, body in post.hook.posts]
    post.hook.posts.clear()
    return mails, [one["to"] for one in posts if "are being changed" in one["text"]]


def test_settings_that_do_not_name_the_directory_send_nothing_to_its_addresses(earlier_post):
    earlier_post.village.ok("reg", "--yes directory edit 4 --phone 0799000000 --email other@members.test")
    assert (earlier_post.work(), earlier_post.hook.posts) == ([], [])
    assert earlier_post.book.summarise()["addresses"] == 0


def test_whoever_has_turned_notifications_off_is_not_told_of_a_change(post):
    post.village.ok("m0", "notify off")
    post.village.ok("reg", "--yes directory edit 4 --phone 0799000000 --email other@members.test")
    assert count_warnings(post) == ([], [])


def test_an_address_stays_unsubscribed_when_it_leaves_and_returns(post):
    account = post.village.address("m0")
    with post.book.db:
        post.book.set_consent(post.book.find_subscriber(account).link, "withdrawn")
    for settings in ("from_directory = []", FROM_DIRECTORY):
        post.start(settings)
        post.work()
    assert post.book.find_subscriber(account).consent == "withdrawn"


def test_addresses_follow_the_directory_unless_the_member_has_chosen(post):
    town = post.village  # noqa: F811
    assert [find_address(post, one) for one in ("m0", "m1", "reg")] == [
        "tumaini@members.test",
        "+254700000011",
        None,
    ]
    town.ok("m1", "notify off")
    post.start('from_directory = ["webhook"]')
    post.work()
    assert [find_address(post, one) for one in ("m0", "m1")] == ["0700000010", None]
    post.start("from_directory = []")
    post.work()
    assert find_address(post, "m0") is None
    post.calls.clear()
    post.work()
    assert post.calls.total() == 3


def test_the_old_phone_and_email_hear_once_of_a_change_before_it_counts(post):
    post.village.ok("reg", "--yes directory edit 4 --phone 0799000000 --email other@members.test")
    assert count_warnings(post) == (["tumaini"], ["0700000010"])
    assert find_address(post, "m0") == "tumaini@members.test"
    post.village.ok("till", "--yes approvals approve 1")
    post.start(FROM_DIRECTORY)
    assert count_warnings(post) == ([], []) and find_address(post, "m0") == "other@members.test"


@pytest.mark.parametrize(("seconds", "warned"), [(DAY, ["+254700000011"]), (CHANGE_SECONDS, [])])
def test_a_change_that_was_approved_while_the_notifier_was_down_is_still_told(post, seconds, warned):
    town = post.village  # noqa: F811
    town.ok("reg", "--yes directory edit 5 --phone ''")
    town.ok("till", "--yes approvals approve 1")
    town.advance(seconds)
    assert count_warnings(post) == ([], warned) and find_address(post, "m1") is None


def test_an_erasure_reaches_the_notifier(post):
    town, coop = post.village, post.village.coop  # noqa: F811
    coop.do(coop.registrar, c("auth.open", person("visitor")))
    town.ok("reg", f"--yes directory edit {town.address('visitor')} --name Zuri")
    town.ok("visitor", "notify on mail zuri@members.test")
    coop.run(seconds=1_828 * DAY)
    town.ok("reg", f"--yes directory erase {town.address('visitor')}")
    post.work()
    assert post.book.find_source(town.address("visitor")) is None


def test_a_text_message_goes_to_the_number_in_the_directory(post):
    url = f"http://127.0.0.1:{post.hook.server_port}/"
    gateway = f'sms = {{ url = "{url}", country = "KE", json = {{ sms = "{{to}} {{text}}" }} }}'
    post.start(f'from_directory = ["sms"]\n{gateway}')
    post.work()
    assert post.book.find_subscriber(post.village.address("m0")).contact.channel == "sms"
    post.village.ok("reg", "--yes directory edit 4 --phone 0799000000")
    post.work()
    texts = [json.loads(body).get("sms", "") for _, body in post.hook.posts]
    assert sum(text.startswith("+254700000010 Your contact details") for text in texts) == 1
