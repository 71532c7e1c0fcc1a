"""CPU time of a notifier and its gateway together: a round without news, and the daily sweep of all lists.

python -m tests.bench.bench_notify [ADDRESSES]
"""

import sys
import tempfile
import time
from pathlib import Path

import pytest

from node.backoffice.notifier.database import Source
from node.backoffice.reminders.reminder import ACCOUNTS_MAX
from node.devtools.localnet.demo_coop import NAMES
from node.wallet.subscription import Contact
from protocol.addresses import HRP_TEST, format_address
from protocol.types import Address
from tests.node.backoffice.notifier.conftest import DAY, Post, open_post
from tests.node.cli.member.member_shell import open_village


def measure(post: Post, addresses: int) -> None:
    with post.book.db:
        for number in range(addresses):
            account = format_address(Address(number.to_bytes(20)), HRP_TEST)
            post.book.put_contact(account, Contact("mail", "a@b.test"), 0, 0, Source.REGISTRAR)
    post.act("ada propose budget Courses 'treasury.transfer 1 2 5'")
    post.work(4 * DAY)
    for what, seconds in (("round without news", 2), ("sweep, accounts without rows", DAY)):
        post.village.advance(seconds)
        post.calls.clear()
        begun = time.process_time()
        post.work()
        print(f"{what}: {post.calls.total()} calls, {time.process_time() - begun:.3f} s")
    readers = [{"address": post.village.address(name)} for name in NAMES] * (ACCOUNTS_MAX // len(NAMES))
    begun = time.process_time()
    post.call("notify_listDue", readers=readers)
    each_us = (time.process_time() - begun) / len(readers) * 1e6
    print(f"list of a member with a vote, at the gateway: {each_us:.0f} us")


def main() -> None:
    with tempfile.TemporaryDirectory() as name, pytest.MonkeyPatch.context() as patch:
        for village in open_village(Path(name), patch, is_private=True):
            with open_post(village, Path(name), patch) as post:
                measure(post, int(sys.argv[1]) if sys.argv[1:] else 100_000)


if __name__ == "__main__":
    main()
