"""Find the co-op's payment references in what a payer has typed and a bank has broken into lines."""

import re
import unicodedata
from typing import Final

_SUBFIELD_MARK: Final = re.compile(r"\?[0-9]{2}")
_OTHER_SIGNS: Final = re.compile(r"[^A-Z0-9]+")
_REFERENCE: Final = re.compile(r"RF([0-9]{2})([MCLSEPB])([0-9]{7})")


def find_references(*texts: str | None) -> tuple[str, ...]:
    """Return the different references with correct check digits in the fields of an entry, in their order."""
    joined = _SUBFIELD_MARK.sub("", "".join(filter(None, texts)))
    plain = _OTHER_SIGNS.sub("", unicodedata.normalize("NFKC", joined).upper())
    return tuple(dict.fromkeys(found[0] for found in _REFERENCE.finditer(plain) if _is_valid(found)))


def _is_valid(found: re.Match[str]) -> bool:
    """Check as ISO 11649 does, in which R counts 27 and F counts 15."""
    return int(found[1]) == 98 - int(f"{int(found[2], 36)}{found[3]}271500") % 97
