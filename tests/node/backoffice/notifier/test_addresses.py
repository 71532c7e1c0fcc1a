"""An address comes to the notifier sealed and signed, and is found nowhere else."""

import time
from pathlib import Path
from typing import Any

import pytest

from node.devtools.localnet.demo_genesis import demo_address, demo_key
from node.gateway import notice_relay
from node.gateway.notice_relay import REQUEST_SECONDS
from node.wallet.subscription import (
    ADDRESS_BYTES_MAX,
    CONTACTS_MAX,
    Contact,
    Request,
    SubscriptionRequest,
    generate_key,
    seal_box,
)
from tests.node.backoffice.notifier.conftest import Post


def hand_over(post: Post, name: str = "ada", wish: SubscriptionRequest | None = None, **other: Any) -> str:
    """Hand over a request that no command would make; returns the slug of the refusal, if any."""
    key, own = post.book.key.public_key, post.village.address(name)
    box = seal_box(wish or SubscriptionRequest("off", generate_key().public_key), key, own, own)
    head = post.village.chain.genesis_hash, key, demo_address(name), demo_key(name).public_key
    request = Request(*head, int(time.time() * 1_000), (demo_address(name),), box)._replace(**other)
    answer = post.village.gateway.call("notify_handOver", request="0x" + request.sign(demo_key(name)).hex())
    return "" if isinstance(answer, str) else answer["data"]["slug"]


def test_an_address_is_in_no_file_and_off_deletes_it(post: Post) -> None:
    village, sent = post.village, len(post.village.daemon.submitted)
    assert "Notifications are sent to ada@members.test" in village.ok(
        "--as ada notify on mail ada@members.test"
    )
    assert village.json("--as ada notify show")["contact"]["address"] == "ada@members.test"
    assert "has no address" in village.ok("--as bo notify show") and len(village.daemon.submitted) == sent
    (box,) = post.book.db.execute("SELECT box FROM contacts WHERE box NOT NULL").fetchone()

    def find(wanted: bytes) -> list[str]:
        return [path.name for path in post.home.rglob("*") if path.is_file() and wanted in path.read_bytes()]

    assert find(b"members.test") == [] and find(box) == ["book.sqlite"]
    assert "has no address" in village.ok("--as ada notify off") and find(box) == []


def test_a_registrar_hands_over_for_all_who_have_not_decided_themselves(post: Post) -> None:
    post.give_key("ren")
    post.act("ada notify off")
    rows = "Member;Address;Channel;Language\r\n1;a@x.test;mail\r\n\r\n"
    rows += "2; b@x.test ;Mail;zh\r\n3;+86 138;webhook;\r\n"
    Path("agreed.csv").write_text(rows, encoding="utf-8-sig", newline="")
    assert post.village.json("--as ren -y notify import agreed.csv") == {
        "taken": 2,
        "kept": [post.village.address("ada")],
    }
    assert "b@x.test\nA registrar provided" in post.village.ok("--as bo notify show")
    Path("titled.csv").write_text(
        "sep=;\n同意收信的社员\n社员号;方式;地址\n4.0;mail;d@x.test\n", encoding="gbk"
    )
    assert post.village.json("--as ren -y notify import titled.csv")["taken"] == 1
    Path("titled.csv").write_text("member,channel,address\n")
    assert "has no rows" in post.village("--as ren -y notify import titled.csv").text
    assert "auth.role" in post.village("--as dan -y notify import agreed.csv").text
    for bad, why in (
        ("2;c@x.test;mail", "twice"),
        ("4;c@;mail", "not a valid address"),
        ("4;c@x.test;fax", "channel"),
    ):
        Path("agreed.csv").write_text(rows + bad, newline="")
        text = post.village("--as ren -y notify import agreed.csv").text
        assert "agreed.csv, line 6" in text and why in text


def test_requests_that_are_refused(post: Post, monkeypatch: pytest.MonkeyPatch) -> None:
    now_ms, bo = int(time.time() * 1_000), demo_address("bo")
    assert hand_over(post, signer=bo, accounts=(bo,)) == "signin.wrong_key"
    assert hand_over(post, public_key=demo_key("bo").public_key) == "tx.bad_signature"
    assert hand_over(post, accounts=(bo,)) == "auth.role"
    assert hand_over(post, genesis_hash=bytes(32)) == "signin.other_chain"
    assert hand_over(post, "stranger") == "ledger.no_account"
    assert hand_over(post, time_ms=now_ms + REQUEST_SECONDS * 1_000 + 1_000) == "notify.clock"
    assert hand_over(post, "ren", accounts=(bo,) * (CONTACTS_MAX + 1)) == "tx.not_canonical"
    monkeypatch.setattr(notice_relay, "REQUESTS_MAX", 2)
    assert hand_over(post, "ren", accounts=(bo,) * CONTACTS_MAX) == hand_over(post) == hand_over(post) == ""
    assert hand_over(post, "bo") == "notify.busy"
    post.village.advance(REQUEST_SECONDS + 1)
    assert "notify.no_notifier" in post.village("--as ada notify show").text


def test_an_old_or_a_malformed_request_changes_nothing(post: Post) -> None:
    post.subscribe("ada")
    injected = SubscriptionRequest(
        "on", generate_key().public_key, [Contact("mail", "a@x.test\r\nBcc: b@x.test")]
    )
    for other in ({"time_ms": int(time.time() * 1_000) - 1}, {"box": b"junk"}, {"wish": injected}):
        assert hand_over(post, **other) == ""
        post.work()
        assert "ada@members.test" in post.village.ok("--as ada notify show")


def test_an_address_has_254_bytes_at_most() -> None:
    longest = "a" * (ADDRESS_BYTES_MAX - 7) + "@x.test"
    assert Contact("mail", longest).is_valid and not Contact("mail", "a" + longest).is_valid
