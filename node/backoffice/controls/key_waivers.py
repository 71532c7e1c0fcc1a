"""The waived controls of officers' keys and computers. They name people, so annual reports leave them out."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.common.i18n.message import Message, _
from protocol.contracts.controls.key_queries import list_officer_keys
from protocol.contracts.controls.sites import needs_two_operators
from protocol.types import Address
from protocol.vm.view import View


class KeyWaiver(NamedTuple):
    """A control that is not in force, how to restore it, and whom it concerns."""

    kind: str
    control: Message
    remedy: Message
    officers: tuple[Address, ...] = ()


_NO_SPARE: Final = KeyWaiver(
    "no_spare",
    _("Some officers have no spare key, so a lost device keeps them from work for seven days."),
    _("Let each add one under My keys in the back office, or with: coop device spare"),
)
_UNCONFIRMED: Final = KeyWaiver(
    "unconfirmed_keys",
    _("Some officers have keys that nobody has confirmed, and are suspended from duty."),
    _("Let them go back to their confirmed keys, or confirm the new ones by a resolution."),
)
_SHARED_KEY: Final = KeyWaiver(
    "shared_keys",
    _("Some officers share a key, so their signatures do not show two people."),
    _("Let them replace their keys: coop key rotate"),
)
_BROWSER_KEYS: Final = KeyWaiver(
    "browser_keys",
    _(
        "Officers may keep their keys in a browser. Those who share a computer are only as separate as its "
        "keeper is honest."
    ),
    _("Give each officer a passkey on their own device, and have the operator turn off staff_browser_keys."),
)
_ONE_OPERATOR: Final = KeyWaiver(
    "one_operator",
    _("One operator serves all officers, and can act as all of them."),
    _("Let the officers use two independent operators, and adopt the rule: coop controls sites"),
)


def list_key_waivers(view: View, *, allows_browser_keys: bool) -> Iterator[KeyWaiver]:
    """List what makes officers' signatures less independent, or easier to lose, than they could be."""
    keys = list_officer_keys(view)
    for waiver, concerned in (
        (_UNCONFIRMED, [row for row in keys if not row.is_confirmed]),
        (_SHARED_KEY, [row for row in keys if row.shares_key]),
        (_NO_SPARE, [row for row in keys if not row.has_spare]),
    ):
        if concerned:
            yield waiver._replace(officers=tuple(row.officer for row in concerned))
    if allows_browser_keys:
        yield _BROWSER_KEYS
    if not needs_two_operators(view):
        yield _ONE_OPERATOR
