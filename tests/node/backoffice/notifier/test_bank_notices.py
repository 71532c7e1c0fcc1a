"""Members hear once, on their own channel, of money that arrives or leaves and of a new destination."""

import json

import pytest

from node.backoffice.reminders.bank import NEWS_DAYS, WARNING_DAYS
from tests.node.backoffice.notifier.conftest import DAY, open_post
from tests.node.cli.member.payout_town import found_paying, open_paying
from tests.protocol.contracts.bank.banked import by_two, import_rows, reversal_of, row, to_member
from tests.protocol.contracts.bank.paying_out import add_destination, request, send_batch, to_payout
from tests.protocol.founded import c
from tests.protocol.ledger_world import person

M4, M5, M3 = (person(name) for name in ("m4", "m5", "m3"))


@pytest.fixture(scope="module")
def founded(tmp_path_factory):
    return found_paying(tmp_path_factory.mktemp("notices"))


@pytest.fixture
def post(founded, tmp_path, monkeypatch):
    with open_paying(founded, tmp_path, monkeypatch) as town, open_post(town, tmp_path, monkeypatch) as made:
        town.advance, url = town.coop.wait, f"http://127.0.0.1:{made.hook.server_port}/"
        made.start(
            f'sms = {{ url = "{url}", country = "KE", json = {{ to = "{{to}}", text = "{{text}}" }} }}'
        )
        made.work()
        town.ok("m4", "notify on sms 0700000004 --detail")
        town.ok("m5", "notify on mail m5@members.test --detail")
        town.ok("m3", "notify on webhook 3")
        read(made)
        yield made


def read(post):
    """Let the notifier work, and return the texts by the last character of each address."""
    mails, posts = post.work(), [json.loads(body) for _, body in post.hook.posts]
    post.hook.posts.clear()
    return {to[-1]: text for to, text in [*mails, *[(one["to"], one["text"]) for one in posts]]}


def list_kinds(post, name):
    return {item["kind"] for item in post.call("member_getDue", address=post.village.address(name))["items"]}


def test_a_receipt_and_its_reversal_are_told_once_on_every_channel(post):
    coop = post.village.coop
    rows = [
        row(coop, amount, to_member(coop, one)) for amount, one in ((41_00, M4), (52_00, M5), (73_00, M3))
    ]
    import_rows(coop, rows)
    told = read(post)
    assert "We have received 41.00" in told["4"] and "We have received 52.00" in told["5"]
    assert told["3"].startswith("There is news about a payment at") and "73" not in told["3"]
    assert read(post) == {}
    import_rows(coop, [reversal_of(coop, rows[0])])
    told = read(post)
    assert list(told) == ["4"] and "41.00" in told["4"] and "has been reversed" in told["4"]
    coop.wait(NEWS_DAYS * DAY)
    assert "receipt" in list_kinds(post, "m5") and "receipt" not in list_kinds(post, "m4")
    coop.wait(DAY)
    assert "receipt" not in list_kinds(post, "m5") and "receipt reversal" in list_kinds(post, "m4")
    coop.wait((WARNING_DAYS - NEWS_DAYS) * DAY)
    assert "receipt reversal" not in list_kinds(post, "m4")


def test_a_new_destination_is_urgent_and_the_end_of_a_payout_is_told(post):
    coop = post.village.coop
    assert add_destination(coop, M4).code == add_destination(coop, M3).code == 0
    told = read(post)
    assert "A destination for your pay-outs was added" in told["4"]
    assert "needs your attention now" in told["3"]
    coop.wait(2 * DAY)
    first, second = request(coop, M4, 11_00), request(coop, M4, 12_00)
    send_batch(coop, first, second)
    assert "4" not in read(post)
    coop.wait(DAY)
    import_rows(coop, [row(coop, -11_00, to_payout(first))])
    assert "has been paid" in read(post)["4"]
    assert by_two(coop, c("bank.fail_payout", second)) == 0
    assert "has failed" in read(post)["4"]
    import_rows(coop, [row(coop, 11_00, to_payout(first))])
    returned = read(post)["4"]
    assert "was returned" in returned and "received" not in returned
