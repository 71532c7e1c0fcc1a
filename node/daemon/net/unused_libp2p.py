"""Keep libp2p from loading what a node never uses: 20 MB of memory and a quarter of the time to start.

Importing any part of libp2p imports all of it. Importing this module first puts empty classes in the place of
the parts below, so that a use of one fails at once. libp2p is pinned, and with it this list.
"""

import sys
from types import ModuleType
from typing import Final

UNUSED: Final = (
    "libp2p.discovery.mdns.mdns",
    "libp2p.kad_dht.kad_dht",
    "libp2p.security.tls.autotls.acme",
    "libp2p.security.tls.autotls.broker",
    "libp2p.transport.websocket.transport",
    "multiaddr.resolvers.dns",  # host.py resolves names itself
)


class _Unused(ModuleType):
    def __getattr__(self, name: str) -> type:
        if name.startswith("__"):
            raise AttributeError(name)
        return type(name, (), {})


for _name in UNUSED:
    sys.modules.setdefault(_name, _Unused(_name))
