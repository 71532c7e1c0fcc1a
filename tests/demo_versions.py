"""The contracts and founding programs of a demo chain in a test."""

import pytest

from node.devtools.localnet import demo_coop, demo_genesis
from protocol.codec import Value
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.vm.contract import Versions


def list_demo_versions(*, has_controls: bool) -> Versions:
    """List those of the demo. A test about something else leaves out internal control, and acts as one
    officer.
    """
    return tuple(pin for pin in demo_genesis.NEWEST if has_controls or pin[0] != CONTROLS_ID)


def add_founding_calls(monkeypatch: pytest.MonkeyPatch, *calls: Value) -> None:
    """Let the village be founded with further calls, which run after its proposal types are set."""
    usual = demo_coop._voting
    monkeypatch.setattr(
        demo_coop, "_voting", lambda contracts: [*usual(contracts), demo_coop._program((), *calls)]
    )
