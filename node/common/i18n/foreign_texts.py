"""The Chinese of texts that `node/` quotes and does not write; `translation.py` recognises them."""

from typing import Final

from node.common.i18n.message import _

LIBRARIES: Final = (
    _("{subject}: {text}"),
    _("{text} - at {path}"),
    _("[Errno 2] No such file or directory"),
    _("No such file or directory"),
    _("File exists"),
    _("Is a directory"),
    _("Not a directory"),
    _("Permission denied"),
    _("Unknown command {typed}. Did you mean {close}? Available commands: {commands}"),
    _("Unknown command {typed}. Available commands: {commands}"),
    _("Unknown option: {typed}. Did you mean {close}?"),
    _("Unknown option: {typed}"),
    _("Command {command} parameter {name} requires an argument"),
    _("Parameter {name} requires an argument"),
    _("Parameter {name} specified multiple times"),
    _("Unused Tokens: {typed}"),
    _("Invalid value for {name}: unable to convert {typed} into {kind}"),
    _("Invalid value for {name}: unable to convert {typed} into int"),
    _("Invalid value {typed} for {name}. Choose from: {choices}"),
)
"""Of the operating system, msgspec and cyclopts."""

CORE: Final = (
    _("this transaction has run"),
    _("for {signed}, this is {chain}"),
    _("limit {limit}, the envelope alone takes {gas}"),
    _("the payer does not exist"),
    _("the sponsor does not exist"),
    _("actor {actor}: the policy of its address is not revealed"),
    _("valid until {until}, block time {now}"),
    _("{seconds} s ahead, limit {limit} s"),
    _("lane {lane}: sequence {sequence}, last was {last}"),
    _("{gas} gas above the free quota"),
    _("offers {offer} a million gas, the price is {price}"),
    _("actor {actor} does not exist"),
    _("actor {actor}: the revealed policy is not the one of its address"),
    _("actor {actor}: signed by a key not in its policy"),
    _("actor {actor}: signed by an adviser"),
    _("the signatures do not satisfy {count} actors"),
    _("keys of browsers sign once version 2 of auth runs"),
    _("{size} bytes, limit {limit}"),
    _("the human part must be {rule}"),
    _("longer than {most} characters"),
    _("a character outside printable ASCII"),
    _("upper and lower case are mixed"),
    _("no human part before the separator 1"),
    _("fewer than {least} characters after the separator"),
    _("a character that is not in the alphabet of bech32"),
    _("the checksum is wrong: probably a typing error"),
    _("the data must be {size} bytes"),
    _("the padding bits are not zero"),
)
"""Details of `Rejected` in `protocol/`, which is English only. A test holds each to its source."""
