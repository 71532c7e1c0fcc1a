"""Messages for the names in builtin contracts: fields, named numbers, roles and sentences.

Most ids come from the schemas, so `node/devtools/translations/contract_texts.py` lists them for the
catalogues by calling these functions.
"""

from contextlib import suppress
from typing import Final

from node.common.i18n.message import Message, _, declared
from node.common.i18n.sentences import list_gaps
from node.common.journal.memo_text import format_line
from protocol.money import SECONDS_PER_DAY
from protocol.vm.contract import Contract, EventType, Method
from protocol.vm.declare import DeclaredMethod
from protocol.vm.events import DeclaredEvent

_ROLES: Final = (
    _("assessor", "office"),
    _("auditor", "office"),
    _("board", "office"),
    _("bookkeeper", "office"),
    _("cashier", "office"),
    _("compliance", "office"),
    _("council", "office"),
    _("custodian", "office"),
    _("directory", "office"),
    _("founder", "office"),
    _("loan_officer", "office"),
    _("manager", "office"),
    _("recorder", "office"),
    _("registrar", "office"),
    _("scheduler", "office"),
    _("supervisors", "office"),
    _("treasurer", "office"),
    _("valuer", "office"),
)
"""The offices that the contracts know."""

NUMBERED: Final = {
    "candidate": _("{n}", "number of a candidate"),
    "charge": _("{n}", "number of a charge"),
    "employer": _("{n}", "number of an employer"),
    "engagement": _("{n}", "number of an engagement"),
    "finding": _("{n}", "number of a finding"),
    "fund": _("{n}", "number of a fund"),
    "line": _("{n}", "number of a line"),
    "loan": _("{n}", "number of a loan"),
    "loan product": _("{n}", "number of a loan product"),
    "member": _("{n}", "number of a member"),
    "pay-out": _("{n}", "number of a pay-out"),
    "pay-out batch": _("{n}", "number of a pay-out batch"),
    "plan": _("{n}", "number of a plan"),
    "proposal": _("{n}", "number of a proposal"),
    "proposal type": _("{n}", "number of a proposal type"),
    "savings account": _("{n}", "number of a savings account"),
    "savings product": _("{n}", "number of a savings product"),
    "share class": _("{n}", "number of a share class"),
}
"""What a number of a kind is called. English has the name of the field before it."""

_OWN_WORDS: Final = {
    ("finding state", "closed"): _("closed", "finding state"),
    ("finding state", "open"): _("open", "finding state"),
    ("loan status", "active"): _("active", "loan status"),
    ("loan status", "rejected"): _("rejected", "loan status"),
    ("source", "shares"): _("shares", "source of a surplus share"),
    ("status", "active"): _("active", "member status"),
    ("where", "shares"): _("shares", "destination of money"),
}
"""The words that mean something else in one kind than in the others."""

_SPANS: Final = (
    (SECONDS_PER_DAY, _("{n:,} d", "span of time")),
    (3_600, _("{n:,} h", "span of time")),
    (60, _("{n:,} min", "span of time")),
    (1, _("{n:,} s", "span of time")),
)

FIELD_AND_VALUE: Final = _("{name} {value}", "a field and its value")
NAME_AND_TITLE: Final = _("{name} {title}", "a numbered thing and its title")


def label_field(name: str) -> str:
    """Return the English name of a field, without its unit."""
    return name.removesuffix("_bp").removesuffix("_ppm").replace("_", " ")


def say_field(name: str) -> Message:
    """Return what an argument of a builtin is called."""
    return Message(label_field(name), "field in per cent" if name.endswith(("_bp", "_ppm")) else "field")


def say_choice(kind: str, word: str) -> Message:
    """Return the word for a named number of a kind."""
    return _OWN_WORDS.get((kind, word)) or Message(word, "named number")


def say_text(text: str) -> Message:
    """Return a text that somebody chose, as it stands in the description of a call."""
    return _("{text}", "a name or a title in a call", text=format_line(text))


def say_role(role: str) -> Message:
    """Return the name of an office; one that the co-op has made up is not translated."""
    return next((known for known in _ROLES if known == role), say_text(role))


def say_span(seconds: int) -> Message:
    """Return a span of time in the largest unit that divides it."""
    return next(text(n=seconds // size) for size, text in _SPANS if seconds % size == 0)


def say_purpose(contract: Contract) -> Message:
    """Say what a contract is for."""
    return Message(contract.doc, "purpose of a contract")


def get_sentence(contract: str, what: Method | EventType) -> Message | None:
    """Return the sentence of a call or an event, if its declaration has one.

    English writes calls and events by their schemas, so the id is not a sentence: it names the declaration
    and the placeholders, as in `call shares.buy: {class} {shares}`.
    """
    if not isinstance(what, DeclaredMethod | DeclaredEvent) or not what.zh:
        return None
    gaps = "".join(f" {{{gap}}}" for gap in sorted(set(list_gaps(what.zh))))
    name = f"{'call' if isinstance(what, Method) else 'event'} {contract}.{what.name}"
    return declared(f"{name}:{gaps}" if gaps else name, what.zh)


def find_sentence(contract: str, what: Method | EventType, language: str) -> str:
    """Return a language's sentence for a call or an event, with open placeholders; empty if it has none."""
    message = get_sentence(contract, what)
    if message is not None and (sentence := message.render(language)) != message.id:
        with suppress(ValueError):  # A co-op's own catalogue may have a faulty placeholder.
            if set(list_gaps(sentence)) == set(list_gaps(message.id)):
                return sentence
    return ""
