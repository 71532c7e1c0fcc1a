"""What members wait for on the page, in Chromium against three nodes on this machine: medians, in ms.

The goals: a first download of 60 KB, 20 ms to sign (100 with a passkey), 20 ms to verify a receipt, and 100
ms from an event to the screen. Slowed down, a receipt may take 100 ms, a first visit 1,500 and a later one
750.
"""

import re
import tempfile
import time
from contextlib import closing
from pathlib import Path
from statistics import median

from node.gateway.page_files import load_page
from node.gateway.pages import pack
from tests.web.browser import Chromium, Device
from tests.web.village import Village

ROUNDS = 7
WATCH = """
WebSocket = class extends WebSocket {
  constructor(url) {
    super(url);
    this.addEventListener('message', () => globalThis.heard = performance.now());
  }
};
new MutationObserver(() => {
  const figure = document.querySelector('.big')?.textContent;
  if (figure !== globalThis.figure) Object.assign(globalThis, { figure, shown: performance.now() });
}).observe(document, { subtree: true, childList: true, characterData: true });
"""
SIGN = """async ({ sign }) => {
  const began = performance.now();
  await sign(new Uint8Array(200));
  return performance.now() - began;
}"""


def show(name, measure):
    print(f"{name:<56} {median(measure() for _ in range(ROUNDS)):>7.1f}")


def measure(village, browser):
    ada, bo = village.let_in(Device(browser, is_phone=False), "ada"), village.let_in(Device(browser), "bo")
    show("sign with a device key", lambda: ada.call("keys", SIGN))
    show("sign with a passkey, without the finger", lambda: bo.call("keys", SIGN))
    bo.close()
    ada.resize(390)
    ada.send("Page.addScriptToEvaluateOnNewDocument", source=WATCH)

    def visit():
        ada.send("Page.navigate", url="about:blank")
        time.sleep(1)  # the end of the last visit is no part of this one
        ada.send("Page.navigate", url=village.page)
        time.sleep(2.5)  # asking meanwhile would take the processor that is measured
        return ada.wait("globalThis.shown")

    def hear():
        before = ada.run("figure")
        village.pay("cy", "ada", 1)
        return ada.wait(f"figure !== {before!r} && shown - heard")

    def prove():
        ada.go("home")
        ada.go("explorer")
        return int(re.search(r"in (\d+) ms", ada.text())[1])

    visit()
    show("from an event to the figure on Home", hear)
    show("proof of a receipt", prove)
    ada.send("Emulation.setCPUThrottlingRate", rate=6)
    show("slowed 6 times: proof of a receipt", prove)
    show("slowed 6 times: Home with its last figures, later visit", visit)
    ada.send(
        "Page.addScriptToEvaluateOnNewDocument", source="if (location.host) localStorage.removeItem('home')"
    )
    ada.send("Network.setBypassServiceWorker", bypass=True)
    ada.send("Network.setCacheDisabled", cacheDisabled=True)
    show("slowed 6 times: Home with figures, first visit", visit)
    for coding in ("br", "gzip"):
        size = sum(len(pack(one, coding)) for one in load_page().files.values())
        print(f"all files, {coding}: {size:,} bytes")
    ada.close()


if __name__ == "__main__":
    with (
        tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as folder,
        closing(Chromium(Path(folder, "profile"))) as browser,
    ):
        village = Village(Path(folder, "ln"))
        try:
            measure(village, browser)
        finally:
            village.net.stop()
