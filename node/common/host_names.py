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
