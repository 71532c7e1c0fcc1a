"""The modules that ship with the product. Each is off until a co-op decides it (`registry.adopt`).

A module is a folder with one file for each version, `first.py`, `second.py`, and `words.py`; `campaigns/` is
the one to copy. Its stories are `node/devtools/testkit/scenarios/NAME.py`. A version in `released.txt` never
changes.
"""

from typing import Final

from protocol.modules.bonds import first as bonds
from protocol.modules.bridge import first as bridge
from protocol.modules.campaigns import first as campaigns
from protocol.modules.circles import first as circles
from protocol.modules.cover import first as cover
from protocol.modules.feeds import first as feeds
from protocol.modules.invoices import first as invoices
from protocol.modules.market import first as market
from protocol.modules.tracker import first as tracker
from protocol.plugin.v2 import Module

MODULES: Final[tuple[Module, ...]] = (
    # Every version of every module, the older one first.
    campaigns.MODULE,
    bonds.MODULE,
    invoices.MODULE,
    circles.MODULE,
    feeds.MODULE,
    cover.MODULE,
    bridge.MODULE,
    market.MODULE,
    tracker.MODULE,
)
