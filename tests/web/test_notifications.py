"""A member with only the page turns notifications on, confirms the address, and turns them off."""

import re
import threading
from contextlib import suppress
from functools import partial

import httpx
import pytest

from node.backoffice.notifier.channels import deliver
from node.backoffice.notifier.database import open_notice_book
from node.backoffice.notifier.notifier import Notifier
from node.backoffice.notifier.settings import load_notify_settings
from tests.cluster.real_cluster import wait_until
from tests.node.backoffice.notifier.receivers import serve_mail
from tests.web.browser import Navigated
from tests.web.looking import look_at, need_axe
from tests.web.test_oversight import let_in, town  # noqa: F401

pytestmark = [pytest.mark.cluster, pytest.mark.slow]


@pytest.fixture
def box(town, tmp_path):  # noqa: F811
    """The mailbox to which a notifier in a thread of this process sends."""

    class Gateway:
        def call(self, method, /, **params):
            body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
            return http.post(f"{town.page}rpc", json=body).json()["result"]

    def run():
        with open_notice_book(settings.folder) as book:
            notifier = Notifier(settings, book, Gateway(), partial(deliver, settings))
            while not is_over.wait(0.2):
                notifier.run_round()

    with (
        serve_mail() as mailbox,
        httpx.Client(headers={"Authorization": "Bearer token"}, trust_env=False) as http,
    ):
        server = f'{{ host = "127.0.0.1", port = {mailbox.port}, from = "coop@mail.test" }}'
        (tmp_path / "notify.toml").write_text(f'mail = {server}\npage = "{town.page}"')
        settings, is_over = load_notify_settings(tmp_path / "notify.toml"), threading.Event()
        thread = threading.Thread(target=run)
        thread.start()
        wait_until(lambda: town.gateway.service.relay.link_key, "the notifier runs")
        yield mailbox
        is_over.set()
        thread.join()


def wait_for_text(device, text):
    """Wait on a page without a script."""

    def is_there():
        with suppress(Navigated):
            return text in (device.run("document.body?.innerText") or "")

    wait_until(is_there, text)


def test_a_member_turns_notifications_on_confirms_the_address_and_turns_them_off(town, box, laptop):  # noqa: F811
    need_axe()
    member = let_in(town, laptop(), "m4")
    member.click("Settings", "Notifications", "Turn on notifications")
    member.fill("E-mail address", "a@gmail")
    member.fill("Tell me of each debit above (optional)", "5,000")
    member.click("With amounts", "Save")
    member.see("Enter an e-mail address such as")
    member.fill("E-mail address", "a@müller.test")
    member.click("Save")
    member.see("a@xn--mller-kva.test", "With amounts", "5,000.00 KES", "Open the link in the e-mail")
    look_at(member, "notifications")

    wait_until(lambda: box.mails, "the confirmation arrives")
    reader = laptop()
    reader.send("Page.navigate", url=re.search(r"http\S+", box.mails[0].get_content())[0])
    wait_for_text(reader, "Confirm my address")
    reader.run("document.querySelector('button').click()")
    wait_for_text(reader, "Your address is confirmed.")

    member.click("Show my setting")
    member.see("Notifications are on.")
    member.click("Turn off all notifications")
    member.see("Notifications are off.")
