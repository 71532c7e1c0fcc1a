"""A member hears of each debit above the amount that they have chosen, and of the end of these alerts."""

import pytest

from tests.node.backoffice.notifier.conftest import DAY, open_post
from tests.node.cli.member.directory_town import bare_town, directory_coop  # noqa: F401
from tests.protocol.founded import c
from tests.protocol.ledger_world import person

MEMBER, OTHER = person("m0"), person("m1")
SUBSCRIBE = "notify on mail tumaini@members.test --detail"


def pay(post, minor, payer=MEMBER, payee=OTHER):
    post.village.coop.do(payer, c("assets.transfer", payer, payee, 1, minor, b""))


def read_mail(post, seconds=0):
    return "\n".join(text for to, text in post.work(seconds) if to == "tumaini")


@pytest.fixture
def post(bare_town, tmp_path, monkeypatch):  # noqa: F811
    bare_town.advance = bare_town.coop.wait
    with open_post(bare_town, tmp_path, monkeypatch) as made:
        pay(made, 1_500_00)
        bare_town.advance(60)
        assert "each debit above 1,000.00 KES" in bare_town.ok("m0", f"{SUBSCRIBE} --debits-above 1000")
        assert "left your account" not in read_mail(made), "earlier debits are no news"
        yield made


def test_only_a_larger_debit_is_told_and_only_once(post):
    pay(post, 1_000_00)
    pay(post, 3_000_00, OTHER, MEMBER)
    post.village.coop.do(MEMBER, c("savings.open", MEMBER, 1, 2_000_00))
    assert read_mail(post) == ""
    pay(post, 1_000_01)
    assert "1,000.01 KES left your account" in read_mail(post)
    post.start()
    assert "left your account" not in read_mail(post, DAY)


@pytest.mark.parametrize(
    "line", ["notify off", SUBSCRIBE, "notify on mail thief@members.test --debits-above 0"]
)
def test_whoever_silences_the_alerts_cannot_hide_that_or_a_debit_before_it(post, line):
    pay(post, 4_000_00)
    post.village.advance(60)
    post.village.ok("m0", line)
    mail = read_mail(post)
    assert "4,000.00 KES left your account" in mail and "were reduced or turned off" in mail
