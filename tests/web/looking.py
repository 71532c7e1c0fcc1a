"""Look at a screen: no finding of axe-core, no scrolling sideways, no gap that was left open.

With PAGE_PICTURES=FOLDER a picture of each is saved.
"""

import itertools
import os
import re
from pathlib import Path

from tests.system_tools import leave_out

AXE = Path(__file__).with_name("node_modules") / "axe-core" / "axe.min.js"
FINDINGS = """axe.run({
  runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'],
  resultTypes: ['violations'],
  preload: false,
}).then(({ violations }) => violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`))"""
OVERFLOWS = "[...document.querySelectorAll('html, dialog')].some((one) => one.scrollWidth > one.clientWidth)"
SIGHTS = tuple(itertools.product((1280, 390), ("dark", "light")))


def need_axe():
    if not AXE.exists():
        leave_out("axe-core is not installed: npm ci --prefix tests/web")


def prefer(device, **wanted):
    device.call("me i18n dom", "(m, wanted) => (m.keep(wanted), m.applyPreferences(), m.redraw())", wanted)


def look_at(device, name, languages=("zh", "en"), sights=SIGHTS):
    if not device.run("'axe' in globalThis"):
        device.run(AXE.read_text(encoding="utf-8") + ";0")
    for language in languages:
        prefer(device, lang=language, size="huge")
        device.resize(320)
        device.run("document.documentElement.style.fontSize = '200%'")
        assert not device.run(OVERFLOWS), (name, language)
        device.run("document.documentElement.style.fontSize = ''")
        for width, looks in sights:
            prefer(device, size="small", looks=looks)
            device.resize(width, 2_400)
            assert (device.run(FINDINGS), device.run(OVERFLOWS)) == ([], False), (
                name,
                language,
                width,
                looks,
            )
            assert not re.search(r"undefined|NaN|null|false|\[object|\{\w+\}", device.text()), device.text()
            device.resize(width)
            if folder := os.environ.get("PAGE_PICTURES"):
                device.shoot(Path(folder, f"{name}-{language}-{width}-{looks}.png"))
