"""Headless Chromium by its DevTools protocol. A `Device` reads and clicks as people do."""

import base64
import itertools
import json
import os
import subprocess
import time
from contextlib import ExitStack, suppress
from pathlib import Path

from websockets.sync.client import connect

from tests.cluster.real_cluster import wait_until
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import find_tool

INSECURE_HOST = "village.test"
FLAGS = (
    *("--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking"),
    *("--disable-component-update", "--disable-sync", "--remote-debugging-port=0", "--hide-scrollbars"),
    *(
        "--no-proxy-server",
        "--accept-lang=en",
        "--disable-dev-shm-usage",
        "--use-fake-device-for-media-stream",
    ),
    f"--host-resolver-rules=MAP {INSECURE_HOST} 127.0.0.1, MAP *localhost 127.0.0.1, MAP * ~NOTFOUND, "
    "EXCLUDE 127.0.0.1",
)
FRONT = "(document.querySelector('dialog[open]') ?? document.body)"
IDLE = "!document.querySelector('[data-busy], [data-pending]') && location.hash === seenHash"
"""No task, call or load is running or scheduled; see node/gateway/web/pending.js."""
SETTLED = f"document.querySelector('[data-ready]') && {IDLE}"
WATCH_HASH = "var seenHash = location.hash; addEventListener('hashchange', () => seenHash = location.hash)"
FIND = """(front, selector, text, near) => {
  const says = (one) => [...one.innerText.split('\\n'), one.ariaLabel].includes(text);
  const isNear = (one) => !near || one.closest('li, .task, .card, .notice')?.innerText.includes(near);
  const found = [...front.querySelectorAll(selector)]
    .filter(says).filter(isNear).find((one) => !one.disabled);
  if (!found) return null;
  found.scrollIntoView({ block: 'center' });
  // A block may move the page between aiming and clicking; such a click is dropped and made again.
  globalThis.wasHit = false;
  removeEventListener('click', globalThis.aim ?? null, true);
  globalThis.aim = (event) => {
    wasHit = found.contains(event.target) && says(found) && isNear(found);
    if (!wasHit) { event.preventDefault(); event.stopPropagation(); }
  };
  addEventListener('click', aim, { capture: true, once: true });
  const { x, y, width, height } = found.getBoundingClientRect();
  return { x: x + width / 2, y: y + height / 2 };
}"""


class Navigated(Exception):
    """The document went away under a question."""


class Line:
    """One connection to the browser, or to a tab."""

    def __init__(self, url):
        self.events = []
        self._opened = ExitStack()
        unbounded = dict.fromkeys(("max_size", "max_queue", "ping_interval", "open_timeout"))
        self._socket = self._opened.enter_context(connect(url, proxy=None, **unbounded))
        self._ids = itertools.count(1)

    def send(self, command, **params):
        number = next(self._ids)
        self._socket.send(json.dumps({"id": number, "method": command, "params": params}))
        while (answer := json.loads(self._socket.recv(PATIENCE_SECONDS))).get("id") != number:
            self.events.append(answer)
        if "error" in answer:
            raise (Navigated if command == "Runtime.evaluate" else AssertionError)(command, answer["error"])
        return answer["result"]

    def heard(self, name):
        return [event["params"] for event in self.events if event["method"] == name]

    def close(self):
        self._opened.close()


class Chromium(Line):
    def __init__(self, folder: Path):
        as_root = ["--no-sandbox"] if os.geteuid() == 0 else []
        command = [find_tool("chromium", "chromium"), *FLAGS, *as_root, f"--user-data-dir={folder}"]
        self.folder = folder
        self._process = subprocess.Popen(
            [*command, "about:blank"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL
        )
        file = folder / "DevToolsActivePort"
        wait_until(
            lambda: self._process.poll() is not None or (file.exists() and "\n" in file.read_text()),
            "Chromium listens",
        )
        port, path = file.read_text().split()
        self.url = f"ws://127.0.0.1:{port}"
        super().__init__(self.url + path)

    def close(self):
        super().close()
        self._process.terminate()
        self._process.wait(PATIENCE_SECONDS)


class Device(Line):
    """A phone with a finger, or a laptop without one; each has a storage of its own."""

    def __init__(self, browser: Chromium, *, is_phone=True):
        self._browser = browser
        self._context = browser.send("Target.createBrowserContext")
        self.downloads = browser.folder / self._context["browserContextId"]
        browser.send(
            "Browser.setDownloadBehavior", behavior="allow", downloadPath=str(self.downloads), **self._context
        )
        browser.send(
            "Browser.grantPermissions",
            permissions=["clipboardReadWrite", "clipboardSanitizedWrite", "videoCapture"],
            **self._context,
        )
        tab = browser.send("Target.createTarget", url="about:blank", **self._context)["targetId"]
        super().__init__(f"{browser.url}/devtools/page/{tab}")
        for domain in ("Page", "Runtime", "Log", "Network", "WebAuthn"):
            self.send(f"{domain}.enable")
        # As behind a proxy: a chain of development would show its own machine everything.
        self.send("Network.setExtraHTTPHeaders", headers={"X-Forwarded-For": "192.0.2.7"})
        self.send("Emulation.setFocusEmulationEnabled", enabled=True)
        self.send("Page.addScriptToEvaluateOnNewDocument", source=WATCH_HASH)
        self.resize(390 if is_phone else 1280)
        if is_phone:
            can = dict.fromkeys(("hasResidentKey", "hasUserVerification", "isUserVerified"), True)
            self.finger = self.send(
                "WebAuthn.addVirtualAuthenticator",
                options={"protocol": "ctap2", "transport": "internal", **can},
            )

    def run(self, script):
        answer = self.send("Runtime.evaluate", expression=script, awaitPromise=True, returnByValue=True)
        assert "exceptionDetails" not in answer, answer["exceptionDetails"]
        return answer["result"].get("value")

    def call(self, modules, function, *arguments):
        """Call a function with the exports of some modules of the page, and with arguments."""
        script = "import(document.querySelector('script').src)"
        loaded = f"{script}.then(({{ use }}) => {modules.split()}.map((name) => use(`./${{name}}.js`)))"
        return self.run(
            f"{loaded}.then((all) => ({function})(Object.assign({{}}, ...all), ...{json.dumps(arguments)}))"
        )

    def wait(self, script, when=SETTLED):
        """Return the value of an expression, once the page has settled and it has one."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while time.monotonic() < deadline and not self.heard("Runtime.exceptionThrown"):
            try:
                if value := self.run(f"document.body && {when} && ({script})"):
                    return value
            except Navigated:
                pass
            time.sleep(0.02)
        state, text = self.run(f"[{{ ...document.documentElement.dataset }}, {FRONT}.innerText]")
        raise AssertionError(f"never: {script[-120:]}\n{state} {self.complaints()}\n{' '.join(text.split())}")

    def open(self, url):
        self.send("Page.navigate", url=url)
        self.wait("true")
        return self

    def reload(self):
        """Load the page again, unless it is already doing so by itself, as it does when a sign-in ends."""
        with suppress(Navigated):
            self.run("if (document.body) { globalThis.isOld = true; location.reload() }")
        self.wait("!globalThis.isOld")

    def go(self, route):
        self.run(f"location.hash = {route!r}")
        self.wait(f"document.documentElement.dataset.ready === {route!r}")

    def text(self, selector=None):
        element = f"document.querySelector({selector!r})" if selector else FRONT
        (text,) = self.wait(f"[{element}.innerText]", when=IDLE)  # a static page is never marked as ready
        return " ".join(text.split())

    def see(self, *texts):
        for text in texts:
            self.wait(f"{FRONT}.innerText.replace(/\\s+/g, ' ').includes({json.dumps(text)})")

    def click(self, *texts, near="", selector="button, a, summary, fieldset label"):
        for text in texts:
            while True:
                place = self.wait(f"({FIND})({FRONT}, ...{json.dumps([selector, text, near])})")
                self.click_at(place)
                if self.wait("[globalThis.wasHit !== false]") == [True]:
                    break

    def fill(self, label, text):
        self.click(label, selector="label.field")
        self.run("document.activeElement.select()")
        self.type(text)

    def click_at(self, place):
        for kind in ("mousePressed", "mouseReleased"):
            self.send("Input.dispatchMouseEvent", type=kind, button="left", clickCount=1, **place)

    def type(self, text):
        """Type into whatever has the focus."""
        self.send("Input.insertText", text=str(text))

    def drop(self, *paths):
        """Drag files or folders from the desktop onto the page."""
        self.wait("true")
        data = {"items": [], "files": list(map(str, paths)), "dragOperationsMask": 1}
        for kind in ("dragEnter", "dragOver", "drop"):
            self.send("Input.dispatchDragEvent", type=kind, x=200, y=200, data=data)

    def choose(self, button, *paths):
        """Click a button, and pick files or a folder in the dialog that it opens."""
        self.send("Page.setInterceptFileChooserDialog", enabled=True)
        before = len(self.heard("Page.fileChooserOpened"))
        self.click(button)
        wait_until(
            lambda: self.run("true") and self.heard("Page.fileChooserOpened")[before:], "a dialog opens"
        )
        field = self.heard("Page.fileChooserOpened")[-1]["backendNodeId"]
        self.send("DOM.setFileInputFiles", files=list(map(str, paths)), backendNodeId=field)

    def press(self, key, code, text=""):
        for kind in ("keyDown", "keyUp"):
            self.send("Input.dispatchKeyEvent", type=kind, key=key, windowsVirtualKeyCode=code, text=text)

    def sign(self, *said, button="Confirm", receipt="", title="Done"):
        """Read the confirmation, sign it, and close the receipt; a slow answer is asked for again."""
        self.see("Review and confirm", *said)
        self.click(button)
        while "Awaiting confirmation" in self.text():
            self.click("Check status")
        assert self.text("dialog h2") == title, self.text()
        assert receipt in self.text()
        self.click("OK")

    def printed(self):
        """Wait for the next printout, and return its text."""
        self.wait("printouts.length")
        return self.run("""{
          const walker = document.createTreeWalker(printouts.shift(), NodeFilter.SHOW_TEXT), texts = [];
          while (walker.nextNode()) texts.push(walker.currentNode.data);
          texts.join(' ').replace(/\\s+/g, ' ').trim();
        }""")

    def download(self, button, name):
        self.click(button)
        file = self.downloads / name
        wait_until(lambda: file.exists() and file.stat().st_size > 0, f"{name} is saved")
        return file

    def resize(self, width, height=800):
        self.send(
            "Emulation.setDeviceMetricsOverride",
            width=width,
            height=height,
            deviceScaleFactor=1,
            mobile=False,
        )

    def shoot(self, file: Path):
        """Save a picture of the whole screen."""
        width, height = self.run(f"[innerWidth, {FRONT}.scrollHeight]")
        self.resize(width, max(800, height))
        file.write_bytes(base64.b64decode(self.send("Page.captureScreenshot")["data"]))
        self.resize(width)

    def complaints(self):
        """Return errors of the console and of the content policy; a refused request is none of the page's."""
        logged = [one["entry"] for one in self.heard("Log.entryAdded")]
        errors = [
            one["text"]
            for one in logged
            if one["level"] == "error" and (one["source"] != "network" or "status of 404" in one["text"])
        ]
        return errors + [
            one["exceptionDetails"]["exception"].get("description")
            for one in self.heard("Runtime.exceptionThrown")
        ]

    def close(self):
        super().close()
        self._browser.send("Target.disposeBrowserContext", **self._context)
