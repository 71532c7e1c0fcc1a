"""The contracts of a demo chain in a test."""

from node.devtools.localnet import demo_genesis
from protocol.contracts.restrictions import CONTROLS_ID
from protocol.vm.contract import Versions


def list_demo_versions(*, has_controls: bool) -> Versions:
    """List those of the demo. A test about something else leaves out internal control, and acts as one
    officer.
    """
    return tuple(pin for pin in demo_genesis.NEWEST if has_controls or pin[0] != CONTROLS_ID)
