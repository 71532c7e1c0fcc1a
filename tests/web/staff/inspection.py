"""Inspect a screen of the back office in both languages: axe-core, the layout, and the words that staff see.

With PAGE_PICTURES=FOLDER a picture of each is saved.
"""

import base64
import os
import re
from pathlib import Path

from protocol.builtins import REGISTRY
from tests.web.looking import AXE, FINDINGS, OVERFLOWS, need_axe, prefer

_CONTRACTS = "|".join(sorted({one.name for one in (*REGISTRY.contracts, *REGISTRY.newer)}))
TECHNICAL = re.compile(
    rf"`coopd? |\bcoopd? "
    rf"[a-z]+|t?coop1\w{{4}}|\btx1\w{{8}}|\b0x[0-9a-f]{{4}}|[0-9a-f]{{32}}|\b(?:{_CONTRACTS})[._][a-z]\w+",
    re.ASCII,
)
"""A command, an address, a hash, or the name of a rule or method."""
GAPS = re.compile(r"\b(?:undefined|NaN|null|false)\b|\[object|\{\w+\}", re.ASCII)
PLAIN_TEXT = """{
  const hidden = [...document.querySelectorAll('details.technical')];
  for (const one of hidden) one.hidden = true;
  const text = document.body.innerText;
  for (const one of hidden) one.hidden = false;
  text;
}"""


def inspect(device, name, languages=("zh", "en")):
    """Check the screen, or the sheet that is open, and leave the device in the last language."""
    need_axe()
    if not device.run("'axe' in globalThis"):
        device.run(AXE.read_text(encoding="utf-8") + ";0")
    faults = []
    for language in languages:
        prefer(device, lang=language)
        device.call("dom", "(m) => m.reload()")  # for the texts that the gateway has translated
        device.wait("true")
        take_picture(device, f"{name}-{language}")
        found = [*device.run(FINDINGS), *_find_wrong_words(device)]
        found += ["it scrolls sideways"] if device.run(OVERFLOWS) else []
        faults += [f"{name}, {language}: {one}" for one in found]
    assert faults == [], "\n".join(faults)


def inspect_words(device, name):
    """Check only the words of a screen, which takes no time."""
    assert _find_wrong_words(device) == [], name


def _find_wrong_words(device):
    text = device.run(PLAIN_TEXT)
    return [*TECHNICAL.findall(text), *GAPS.findall(text)]


def take_picture(device, name):
    """Save what the window shows, if pictures are wanted."""
    if folder := os.environ.get("PAGE_PICTURES"):
        Path(folder).mkdir(parents=True, exist_ok=True)
        Path(folder, f"{name}.png").write_bytes(
            base64.b64decode(device.send("Page.captureScreenshot")["data"])
        )


def take_printout(device, name):
    """Save the next printout as a PDF file, if pictures are wanted. It stays for `Laptop.printed`."""
    device.wait("printouts.length")
    if folder := os.environ.get("PAGE_PICTURES"):
        printed = device.send("Page.printToPDF", preferCSSPageSize=True)
        Path(folder, f"{name}.pdf").write_bytes(base64.b64decode(printed["data"]))
