"""Under the two-operator rule, a passkey acts in an office only from its officer's site.

The browser writes the origin into what the passkey signs, and a page cannot choose it.
"""

from typing import Final

from protocol import p256
from protocol.chain.transaction import SCHEME_ECDSA, SignedTransaction
from protocol.contracts.controls.counter import LEND_AUTHORITY, OWN_BUSINESS
from protocol.contracts.controls.guard import find_control
from protocol.contracts.controls.keys import list_key_holders
from protocol.contracts.controls.sites import INSTALLED, SiteError, get_site, needs_two_operators
from protocol.contracts.controls.table import UNGATED
from protocol.errors import Reason
from protocol.types import Address
from protocol.vm.execute import Outcome
from protocol.vm.program import Call, Program
from protocol.vm.view import View

_ANYWHERE: Final = (*OWN_BUSINESS, "lending.accept", "controls.reject")
"""A veto is among them, so that an officer whose site is down keeps it."""
_ENDANGER_THE_OFFICE: Final = (*LEND_AUTHORITY, "auth.", "members.", "recovery.set_guardian")


def refuse_other_site(view: View, signed: SignedTransaction, program: Program) -> Outcome | None:
    """Return the failure of a transaction in which an officer acts from another site, or None.

    Signing beside somebody else counts as an act, since that is how an officer countersigns.
    """
    if not needs_two_operators(view):
        return None
    actors = signed.tx.actors
    for signature in [one for one in signed.signatures if one.scheme != SCHEME_ECDSA]:
        officer = actors[signature.actor]
        site, origin = (
            get_site(view, officer).site,
            p256.read_origin(signature.public_key, signature.signature),
        )
        is_at_home = site != INSTALLED and origin in (None, site.encode())
        if not site or is_at_home or officer not in list_key_holders(view):
            continue
        for position, step in enumerate(program):
            if isinstance(step, Call) and (len(actors) > 1 or not _is_private(step, officer)):
                return Outcome(
                    int(SiteError.OTHER_SITE), (), position, Reason("controls.site", site, officer)
                )
    return None


def _is_private(call: Call, officer: Address) -> bool:
    """Return whether a call is certainly the officer's own business as a member."""
    name = "" if call.contract.code_hash else f"{call.contract.name}.{call.method.name}"
    if name in _ANYWHERE:
        return True
    at = call.method.owner_at
    if at < 0 or call.arguments[at] != officer or name in UNGATED or name.startswith(_ENDANGER_THE_OFFICE):
        return False
    return find_control(call.contract, call.method) is None
