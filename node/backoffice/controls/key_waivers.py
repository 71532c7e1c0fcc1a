"""The waived controls of officers' keys and computers. They name people, so annual reports leave them out."""

from collections.abc import Iterator
from typing import Final, NamedTuple

from node.common.i18n.message import Message, _
from node.wallet.activation import DESK
from protocol.contracts.controls.key_queries import list_officer_keys
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.sites import needs_two_operators
from protocol.contracts.policies import is_met, list_keys, read_policy
from protocol.contracts.restrictions import has_unconfirmed_keys
from protocol.contracts.stored_policies import peek_policy
from protocol.p256 import SCHEMES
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
_TELLERS_NEED_DOMAIN: Final = KeyWaiver(
    "tellers_need_domain",
    _("No teller has a key that works without the co-op's domain, so its loss would stop all activations."),
    _("Let each add a spare code under My keys in the back office, or with: coop device spare"),
)
_BOARD_NEEDS_DOMAIN: Final = KeyWaiver(
    "board_needs_domain",
    _(
        "No majority of the board has keys that work without the co-op's domain, so it could not decide a "
        "move."
    ),
    _TELLERS_NEED_DOMAIN.remedy,
)


def _needs_domain(view: View, officer: Address) -> bool:
    """Return whether an officer can act only with passkeys or browser keys, which both belong to a name."""
    if has_unconfirmed_keys(view, officer):
        return True
    if (stored := peek_policy(view, officer)) is None:
        return False
    policy = read_policy(stored)
    independent = frozenset([key for key in list_keys(policy) if key[0] not in SCHEMES])
    return not is_met(policy, independent, frozenset(), lambda _: False)


def _list_domain_waivers(view: View) -> Iterator[KeyWaiver]:
    officers = Officers(view)
    tellers, board = officers.list_holders(DESK), officers.founders or officers.directors
    if tellers and all(_needs_domain(view, one) for one in tellers):
        yield _TELLERS_NEED_DOMAIN._replace(officers=tuple(tellers))
    bound = [one for one in board if _needs_domain(view, one)]
    if bound and 2 * len(bound) >= len(board):
        yield _BOARD_NEEDS_DOMAIN._replace(officers=tuple(bound))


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
    yield from _list_domain_waivers(view)
    if allows_browser_keys:
        yield _BROWSER_KEYS
    if not needs_two_operators(view):
        yield _ONE_OPERATOR
