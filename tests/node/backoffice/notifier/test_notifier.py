"""Each thing is told once, to whom it concerns, in its time; against a real mail server."""

import hmac
import json
import re
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from babel.messages.catalog import Catalog
from babel.messages.mofile import write_mo

from node.backoffice.notifier.channels import deliver
from node.backoffice.notifier.database import Source
from node.backoffice.notifier.settings import load_notify_settings
from node.backoffice.notifier.templates import Notification
from node.common.i18n import catalogue
from node.devtools.localnet.demo_coop import board_policy
from node.wallet.subscription import Contact
from protocol.addresses import HRP_TEST, format_address
from protocol.contracts.policies import compute_address
from protocol.types import Address
from tests.node.backoffice.notifier.conftest import DAY, SECRET, Post, type_coopd

BORROW = ("ada savings open 1 300", "ada loan apply 1 600 12 480000 shed", "ada loan accept 1")
PAYMENT = "eve treasury request 1 bo 5"


def count_rows(mails: list[tuple[str, str]], *patterns: str) -> Counter[tuple[str, str]]:
    """Count who was told what; every line of every mail must be one of the patterns."""
    lines = [(to, line) for to, text in mails for line in text.splitlines()[1:-2]]
    return Counter((to, next((one for one in patterns if re.search(one, line)), line)) for to, line in lines)


def pass_days(post: Post, days: int) -> list[tuple[str, str]]:
    """Let days pass, with a new process on each."""
    mails = post.work()
    for _ in range(days):
        mails += post.work(DAY)
        post.start()
        assert post.work() == []
    return mails


@pytest.mark.slow
def test_borrower_guarantor_and_saver_are_told_each_thing_once(post: Post) -> None:
    post.subscribe("ada", "bo", "cy")
    post.act("bo savings open 1 1000", "ada savings open 1 300", "ada loan apply 2 600 12 480000 shed")
    post.act("bo loan guarantee 1 1 300", "ada loan decide 1", "ada loan accept 1")
    post.act("cy savings open 2 500", "cy savings notice 3 200")
    post.village.spend_all("ada")
    assert post.work(22 * DAY) == []
    near, due, late, notice = "next instalment", "due since", "you guarantee", "notice for is available"
    assert count_rows(pass_days(post, 12), near, due, late, notice) == {
        ("ada", near): 1,
        ("ada", due): 2,
        ("bo", late): 1,
        ("cy", notice): 1,
    }


@pytest.mark.slow
def test_a_vote_is_told_to_those_who_have_not_voted(post: Post) -> None:
    post.subscribe("ada", "bo")
    Path("why").write_text("Dan missed every meeting.")
    post.act("bo propose Recall Dan 'members.revoke_role dan board' --text @why --hearing +60h")
    mails = post.work(3 * DAY)
    post.act("bo vote seal 1 yes")
    rows = count_rows(mails + pass_days(post, 7), "Vote on", "Quorum not reached", "Reveal your")
    assert rows == {
        ("ada", "Vote on"): 2,
        ("ada", "Quorum not reached"): 1,
        ("bo", "Vote on"): 1,
        ("bo", "Reveal your"): 1,
    }


@pytest.mark.slow
def test_work_is_told_at_once_and_then_in_one_letter_a_day(post: Post) -> None:
    post.subscribe("eve", "fay", "ivo")
    post.village.home.save_contacts(
        {"board": post.village.home.format_address(compute_address(board_policy()))}
    )
    post.act(PAYMENT)
    assert count_rows(post.work(), "Payment 1 of 5.00 CNY") == {("fay", "Payment 1 of 5.00 CNY"): 1}
    post.act(
        "dan multisig propose board 'registry.pause assets transfer 1d'",
        "ada loan apply 1 600 12 480000 shed",
    )
    rows = count_rows(post.work(), "Board resolution 1", "Loan 1 is awaiting")
    assert rows == {
        ("eve", "Board resolution 1"): 1,
        ("fay", "Board resolution 1"): 1,
        ("ivo", "Loan 1 is awaiting"): 1,
    }
    post.act("eve multisig approve 1", "ivo loan reject 1")
    ((to, text),) = pass_days(post, 1)
    assert to == "fay" and "Payment 1" in text and "Board resolution 1" in text


@pytest.mark.slow
def test_the_end_of_an_office_and_of_a_term_are_told(post: Post) -> None:
    post.subscribe("ada", "dan")
    post.act("ada savings open 3 1000")
    assert count_rows(post.work(358 * DAY), "term ends") == {("ada", "term ends"): 1}
    (office,) = post.call("members_offices", holder=post.village.address("dan"))["value"]
    left = office["termEnd"] - post.call("page_getSetup")["time"]
    assert post.work(left - 30 * DAY - 1) == []
    ((to, text),) = pass_days(post, 2)
    assert to == "dan" and "role board of member 4 ends" in text and "role treasurer of member 5" in text


def test_a_plain_letter_has_no_amount_and_a_long_stop_makes_one_letter(post: Post) -> None:
    post.village.ok("--as ada --lang zh notify on mail ada@members.test")
    post.act(*BORROW)
    post.village.spend_all("ada")
    ((_, text),) = post.work(28 * DAY)
    assert text.startswith("riverbend-village 有件事 2040年8月19日 到期：coop due") and "元" not in text
    post.subscribe("ada")
    post.village.advance(40 * DAY)
    post.start()
    assert count_rows(post.work(), "due since") == {("ada", "due since"): 1}


def test_what_no_longer_counts_is_not_sent_and_quiet_hours_hold_all_but_a_recovery(post: Post) -> None:
    post.start('quiet = "20:00-09:00"')
    post.subscribe("cy", "fay", "gus")
    post.village.ok("key new other --plain")
    post.act(PAYMENT, "dan recover start cy other")
    assert count_rows(post.work(), "Another key") == {("cy", "Another key"): 1}
    post.act(PAYMENT, "fay treasury approve 1")
    assert post.work(50 * 60) == []
    assert count_rows(post.work(10 * 60), "Payment 2") == {("fay", "Payment 2"): 1, ("gus", "Payment 2"): 1}


def test_who_takes_an_account_cannot_silence_it_first(post: Post) -> None:
    post.subscribe("ada")
    post.village.ok("key new thief --plain")
    post.act("ada key rotate thief")
    post.village.ok("--as thief notify off")
    assert count_rows(post.work(), "keys of this account") == {("ada", "keys of this account"): 1}


@pytest.mark.parametrize(("moment", "mails", "state"), [(0, 1, "told"), (1, 0, "unsure"), (2, 1, "unsure")])
def test_a_process_that_dies_sends_nothing_twice(post: Post, moment: int, mails: int, state: str) -> None:
    def die(letter: Notification, write_down: Callable[[], None]) -> None:
        if moment == 1:
            write_down()
        if moment == 2:
            deliver(load_notify_settings(post.home / "notify.toml"), letter, write_down)
        raise KeyboardInterrupt

    post.subscribe("fay")
    post.act(PAYMENT)
    post.notifier._deliver = die
    with pytest.raises(KeyboardInterrupt):
        post.work()
    post.start()
    assert len(post.work()) == mails and post.book.summarise()[state] == 1


def test_the_rate_holds_across_starts_and_a_dry_run_changes_nothing(post: Post) -> None:
    post.subscribe("ada", "bo", "cy")
    post.act("ada propose budget Courses 'treasury.transfer 1 2 5'")
    post.village.advance(4 * DAY)
    assert "Pending notifications: 3." in type_coopd(post.home, "notify", "--dry-run").text
    assert "notify.running" in type_coopd(post.home, "notify", "--once").text
    post.start("letters_a_minute = 2")
    assert [len(post.work(seconds)) for seconds in (0, 29, 1)] == [1, 0, 1]
    post.start("letters_a_minute = 2")
    assert [len(post.work(seconds)) for seconds in (29, 1, 60)] == [0, 1, 0]


def test_a_webhook_is_signed_and_tried_again_under_the_same_id(post: Post) -> None:
    post.act("fay notify on webhook '+254 700 000001'", PAYMENT)
    post.hook.status = 500
    post.work()
    post.hook.status = 200
    post.work(60)
    post.work(600)
    (_, first), (headers, body) = post.hook.posts
    assert headers["Coopd-Signature"] == "sha256=" + hmac.new(SECRET.encode(), body, "sha256").hexdigest()
    assert json.loads(first)["id"] == json.loads(body)["id"] and json.loads(body)["to"] == "+254700000001"


def test_the_operator_hears_of_a_node_that_is_down_and_members_of_nothing(post: Post) -> None:
    post.subscribe("fay")
    post.act(PAYMENT)
    post.start('operator = "ops@members.test"')
    post.village.daemon.is_up = False
    assert count_rows(post.work() + post.work(60), "is unreachable") == {("ops", "is unreachable"): 1}


def test_a_round_costs_the_same_calls_whatever_the_number_of_members(post: Post) -> None:
    with post.book.db:
        for number in range(1_000):
            account = format_address(Address(number.to_bytes(20)), HRP_TEST)
            post.book.put_contact(account, Contact("mail", "a@b.test"), 0, 0, Source.REGISTRAR)
    post.work()
    post.act("ada pay bo 1")
    post.calls.clear()
    post.work(60)
    assert post.calls.total() == 3
    post.work(DAY)
    assert post.calls["notify_listDue"] == 5


@pytest.fixture
def swahili(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    texts = Catalog("sw")
    texts.add("Something at {name} needs your attention now", "Taarifa kutoka {name}")
    texts.add("Something is waiting for you at {name}", "Taarifa kutoka {name}")
    with (tmp_path / "sw.mo").open("wb") as file:
        write_mo(file, texts)
    monkeypatch.setenv(catalogue.EXTRA_LOCALE, str(tmp_path))
    catalogue._find_catalogues.cache_clear()
    yield
    catalogue._find_catalogues.cache_clear()
    catalogue._load_catalogue.cache_clear()


def test_a_notification_is_sent_in_any_language_with_a_catalogue(post: Post, swahili: None) -> None:
    post.start('operator = "ops@members.test"\nlanguage = "sw"')
    post.village.daemon.is_up = False
    assert "Taarifa kutoka" in dict(post.work() + post.work(60))["ops"]
