"""The forms of a state proof, which a client names so that it never takes a newer one for a forgery."""

from typing import Final

PROOF_FORMS_HEADER: Final = "Coopd-Proof-Forms"

PLAIN: Final = "plain"
SALTED: Final = "salted"
WITHHELD: Final = "withheld"
"""An absent record comes without a path where that would expose other records."""

KNOWN_FORMS: Final = (PLAIN, SALTED, WITHHELD)
"""The forms that this program verifies. The web page names its own in `rpc.js`."""
ASSUMED_FORMS: Final = frozenset({PLAIN, SALTED, WITHHELD})
"""What a client gets if it names none. Released programs verify these forms, so this set never changes."""


def parse_proof_forms(header: str, *, is_required: bool) -> frozenset[str]:
    """Return the forms that a client may be sent.

    Args:
        is_required: A client that names none is taken for one that predates private proofs.
    """
    named = frozenset(header.lower().replace(",", " ").split())
    return named or (frozenset({PLAIN}) if is_required else ASSUMED_FORMS)
