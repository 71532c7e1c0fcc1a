"""Names of numbers in a plugin's schema. `protocol.plugin.v1` has no `Choice`: a field's text lists them."""

import re
from typing import Final

from node.cli.member.member_session import session
from protocol.vm.kinds import U8, U16, U32, U48, U63, Integer

_PLAIN_KINDS: Final = (U8, U16, U32, U48, U63)


def find_plugin_words(kind: Integer, doc: str) -> dict[int, str]:
    """Return the words that a field's text lists, else those on which all fields of its kind agree."""
    if (own := _parse_labels(doc)) or kind in _PLAIN_KINDS:
        return own
    contracts = session.contracts().contracts
    fields = [field for one in contracts for table in one.tables for field in table.fields]
    fields += [field for one in contracts for method in one.methods for field in method.arguments]
    found = [words for field in fields if field.kind == kind and (words := _parse_labels(field.doc))]
    return found[0] if found and all(words == found[0] for words in found) else {}


def _parse_labels(doc: str) -> dict[int, str]:
    """Read a list such as `1 yes, 2 no`."""
    found = re.findall(r"(?:^|, )([0-9]+) ([A-Za-z][A-Za-z ]*)", doc)
    return {int(number): word.strip() for number, word in found} if len(found) > 1 else {}
