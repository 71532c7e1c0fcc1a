"""Names of numbers in a plugin's schema. `protocol.plugin.v1` has no `Choice`: a field's text lists them."""

import re
from typing import Final

from node.client.known_contracts import KnownContracts
from protocol.vm.kinds import U8, U16, U32, U48, U63, Integer, Named

_PLAIN_KINDS: Final = (U8, U16, U32, U48, U63)


def words_of(kind: Integer, doc: str, contracts: KnownContracts) -> dict[int, str]:
    """Return the words for the numbers of a field; nothing for plain numbers."""
    if isinstance(kind, Named):
        return kind.words
    return _find_plugin_words(kind, doc, contracts) if contracts.has_plugins else {}


def _find_plugin_words(kind: Integer, doc: str, known: KnownContracts) -> dict[int, str]:
    """Return the words that a field's text lists, else those on which all fields of its kind agree."""
    if (own := _parse_labels(doc)) or kind in _PLAIN_KINDS:
        return own
    contracts = known.load_registry().contracts
    fields = [field for one in contracts for table in one.tables for field in table.fields]
    fields += [field for one in contracts for method in one.methods for field in method.arguments]
    found = [words for field in fields if field.kind == kind and (words := _parse_labels(field.doc))]
    return found[0] if found and all(words == found[0] for words in found) else {}


def _parse_labels(doc: str) -> dict[int, str]:
    """Read a list such as `1 yes, 2 no`."""
    found = re.findall(r"(?:^|, )([0-9]+) ([A-Za-z][A-Za-z ]*)", doc)
    return {int(number): word.strip() for number, word in found} if len(found) > 1 else {}
