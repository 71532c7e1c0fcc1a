"""The co-op's domain and gateways: as the ledger records them, or else as this node's settings give them."""

from typing import NamedTuple

from node.common.config import Config
from node.common.host_names import is_within, parse_host, parse_origin
from node.common.i18n.message import Message, _
from protocol.contracts.controls.sites import Site, get_domain, get_rule
from protocol.vm.view import View


class WebAddresses(NamedTuple):
    """Where people reach a co-op.

    Args:
        domain: of passkeys. If it is empty, each passkey belongs to the host at which it was made.
        related_origins: outside the domain, at which its passkeys may sign too.
    """

    domain: str = ""
    related_origins: tuple[str, ...] = ()
    gateways: tuple[Site, ...] = ()

    @property
    def origins(self) -> tuple[str, ...]:
        """Return the origins of the gateways."""
        return tuple([one.site for one in self.gateways])

    def fall_back(self, domain: str, related_origins: tuple[str, ...]) -> "WebAddresses":
        """Take an operator's own settings, unless the ledger records a domain."""
        return self if self.domain else WebAddresses(domain, related_origins, self.gateways)


def read_recorded(view: View) -> WebAddresses:
    """Return what the ledger records."""
    domain, gateways = get_domain(view), get_rule(view).sites
    outside = [one.site for one in gateways if domain and not is_within(parse_host(one.site), domain)]
    return WebAddresses(domain, tuple(outside), gateways)


def parse_settings(config: Config) -> tuple[str, tuple[str, ...]]:
    """Return `page_domain` and `page_origins` as browsers write them."""
    return parse_host(config.page_domain), tuple(map(parse_origin, config.page_origins))


def find_disagreement(config: Config, recorded: WebAddresses) -> Message | None:
    """Say which of a node's settings contradict the ledger, and therefore have no effect."""
    domain, origins = parse_settings(config)
    if recorded.domain and domain not in ("", recorded.domain):
        return _(
            "page_domain is {own}, but the ledger records {domain}, which this node uses: "
            "coopd config unset page_domain",
            own=domain,
            domain=recorded.domain,
        )
    if recorded.domain and (unlisted := [one for one in origins if one not in recorded.origins]):
        return _(
            "page_origins names {origin}, which the ledger does not list and this node ignores: "
            "coopd config unset page_origins",
            origin=unlisted[0],
        )
    return None
