"""Host names and e-mail addresses in the ASCII form that browsers and mail servers use."""

from contextlib import suppress


def encode_host(name: str) -> str:
    """Return a host name in lower-case ASCII, as a browser sends it.

    Python's own codec implements IDNA 2003, which turns some names into those of other domains.

    Raises:
        UnicodeError: it is not a valid name.
    """
    if name.isascii():
        return name.encode("idna").decode("ascii").lower()  # This only checks the length of each label.
    import idna  # Its tables are large, and few names need them.

    return idna.encode(name, uts46=True).decode("ascii")


def parse_origin(text: str) -> str:
    """Return what an operator typed as a web origin, or as a host name, in the form that browsers send."""
    scheme, _, rest = text.strip().lower().rpartition("://")
    host, colon, port = rest.partition("/")[0].partition(":")
    with suppress(UnicodeError):  # what is no name in any script matches nothing
        host = encode_host(host)
    return f"{scheme or 'https'}://{host}{colon}{port}"


def parse_host(text: str) -> str:
    """Return the host name in what an operator typed as a name or as a web origin."""
    return parse_origin(text).partition("://")[2].partition(":")[0]


def encode_mail_domain(address: str) -> str:
    """Return an e-mail address with its domain in ASCII, and any other text unchanged."""
    mailbox, at, domain = address.rpartition("@")
    with suppress(UnicodeError):
        if at and not domain.isascii():
            return f"{mailbox}@{encode_host(domain)}"
    return address


def is_within(host: str, domain: str) -> bool:
    """Return whether a host is a domain, or lies below it."""
    return host == domain or host.endswith(f".{domain}")
