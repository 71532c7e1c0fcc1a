"""Headless Firefox by WebDriver BiDi. It has no virtual passkeys, so its devices sign with browser keys."""

import json
import subprocess
from contextlib import suppress
from pathlib import Path

from tests.cluster.real_cluster import wait_until
from tests.patience import PATIENCE_SECONDS
from tests.system_tools import find_tool
from tests.web.browser import Line, Navigated
from tests.web.staff.office import CATCH_PRINTS, LAPTOP, Laptop

PREFERENCES = {
    "network.dns.disabled": True,  # It reaches nothing but this machine.
    "network.proxy.type": 0,
    "intl.accept_languages": "en",
    "dom.ipc.processPrelaunch.enabled": False,
}
PRELOAD = f"""() => {{
  globalThis.seenHash = location.hash;
  addEventListener('hashchange', () => (globalThis.seenHash = location.hash));
  {CATCH_PRINTS};
}}"""
KEYS = {"Tab": "\ue004", "Enter": "\ue006", "Escape": "\ue00c", "ArrowUp": "\ue013", "ArrowDown": "\ue015"}


class Firefox(Line):
    def __init__(self, folder: Path):
        lines = [f'user_pref("{name}", {json.dumps(value)});\n' for name, value in PREFERENCES.items()]
        (folder / "user.js").write_text("".join(lines))
        program = find_tool("firefox-esr", "firefox-esr")
        self._process = subprocess.Popen(
            [program, "--headless", "--no-remote", "--profile", str(folder), "--remote-debugging-port", "0"],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            env={"HOME": str(folder), "PATH": "/usr/bin:/bin"},
        )
        try:
            wait_until(lambda: self._process.poll() is not None or _find_port(folder), "Firefox listens")
            super().__init__(f"ws://127.0.0.1:{_find_port(folder)}/session")
            self.send("session.new", capabilities={})
            self.send("session.subscribe", events=["log.entryAdded"])
            self.send("script.addPreloadScript", functionDeclaration=PRELOAD)
        except BaseException:
            self._stop()
            raise

    def _stop(self):
        self._process.terminate()
        self._process.wait(PATIENCE_SECONDS)

    def close(self):
        super().close()
        self._stop()


def _find_port(folder):
    with suppress(OSError, ValueError):
        return json.loads((folder / "WebDriverBiDiServer.json").read_text())["ws_port"]
    return None


def _read_value(remote):
    match remote["type"]:
        case "array":
            return [_read_value(one) for one in remote["value"]]
        case "object":
            return {key: _read_value(one) for key, one in remote["value"]}
    return remote.get("value")


class FirefoxLaptop(Laptop):
    """A tab with a storage of its own. It reads, clicks and types as a `Laptop` does, and can do no more."""

    def __init__(self, browser: Firefox):
        self._browser, self.send = browser, browser.send
        user = self.send("browser.createUserContext")
        self._tab = {"context": self.send("browsingContext.create", type="window", **user)["context"]}
        viewport = dict(zip(("width", "height"), LAPTOP, strict=True))
        self.send("browsingContext.setViewport", viewport=viewport, **self._tab)

    def heard(self, name):
        """Return what `wait` looks for: the exceptions of the page."""
        return self.complaints()

    def complaints(self):
        entries = self._browser.heard("log.entryAdded")
        own = [one for one in entries if one["source"].get("context") == self._tab["context"]]
        return [one["text"] for one in own if one["level"] == "error"]

    def run(self, script):
        try:
            answer = self.send("script.evaluate", expression=script, awaitPromise=True, target=self._tab)
        except AssertionError as failure:
            raise Navigated(*failure.args) from None
        assert answer["type"] == "success", answer["exceptionDetails"]["text"]
        return _read_value(answer["result"])

    def open(self, url):
        self.send("browsingContext.navigate", url=url, wait="complete", **self._tab)
        self.wait("true")
        return self

    def _perform(self, kind, *actions):
        self.send(
            "input.performActions", actions=[{"type": kind, "id": kind, "actions": actions}], **self._tab
        )

    def click_at(self, place):
        move = {"type": "pointerMove", "x": round(place["x"]), "y": round(place["y"])}
        self._perform(
            "pointer", move, *[{"type": kind, "button": 0} for kind in ("pointerDown", "pointerUp")]
        )

    def type(self, text):
        self._perform(
            "key", *[{"type": kind, "value": key} for key in str(text) for kind in ("keyDown", "keyUp")]
        )

    def keys(self, *names):
        for name in names:
            self.wait("true")
            self.type(KEYS.get(name, name))
