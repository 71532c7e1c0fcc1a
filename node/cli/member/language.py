"""Which Chinese words the co-op has chosen: learnt from its node, and remembered for when none is asked."""

import os
from contextlib import suppress
from typing import Final

from node.cli.member.lookups import try_asking
from node.cli.member.member_home import MemberHome
from node.cli.rpc_client import RpcClient
from node.messages.vocabulary import LICENSED, MUTUAL, choose_vocabulary

_MARK: Final = "mutual-fund"
"""An empty file in the member's folder."""


def recall_vocabulary(home: MemberHome) -> None:
    """Speak in the words that the node named last."""
    choose_vocabulary(MUTUAL if os.path.exists(home.path / _MARK) else LICENSED)


def learn_vocabulary(home: MemberHome, client: RpcClient) -> None:
    """Ask the node. It names a set and sends no words, so it cannot change what a sentence means."""
    if name := try_asking(client, "page_getSetup").get("chineseWords"):
        choose_vocabulary(name)
        with suppress(OSError):  # A folder that cannot be written asks anew each time.
            if name == MUTUAL:
                (home.path / _MARK).touch()
            else:
                (home.path / _MARK).unlink(missing_ok=True)
