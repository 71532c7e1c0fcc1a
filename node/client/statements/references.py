"""Find the co-op's payment references in the fields of an entry."""

from protocol.contracts.bank import references


def find_references(*texts: str | None) -> tuple[str, ...]:
    """Return the different references with correct check digits as texts. A missing field is None."""
    return tuple(map(str, references.find_references(*filter(None, texts))))
