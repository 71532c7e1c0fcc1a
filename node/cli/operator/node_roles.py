"""The names of the roles that a node can have in consensus."""

from typing import Final

from node.common.i18n.message import Message, _, verbatim

_ROLES: Final = {
    "leader": _("leader", "role of a node"),
    "follower": _("follower", "role of a node"),
    "candidate": _("candidate", "role of a node"),
    "proposer": _("proposer", "role of a node"),
    "validator": _("validator", "role of a node"),
    "observer": _("observer", "role of a node"),
}


def name_role(role: str) -> Message:
    """Return the name of a role; one that this release does not know is shown as the node reports it."""
    return _ROLES.get(role) or verbatim(role)
