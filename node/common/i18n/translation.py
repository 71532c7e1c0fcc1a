"""Turn texts and exceptions into messages."""

from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.library_texts import recognise
from node.common.i18n.message import Message
from node.common.i18n.shared_messages import ABOUT
from protocol.errors import Rejected


def translate(text: str, language: str) -> str:
    """Return a message as plain text in a language."""
    return str(text) if language == ENGLISH else as_message(text).render(language)


def as_message(source: object) -> Message:
    """Return the message of a text or an exception; an unknown text is the same in every language."""
    text = str(source)
    for known in (source, *getattr(source, "args", ())):
        if isinstance(known, Message) and known == text:
            return known
    if isinstance(source, Rejected) and source.detail:
        return ABOUT(subject=text.partition(": ")[0], text=as_message(detail_of(source)))
    return recognise(text)


def detail_of(rejected: Rejected) -> str:
    """Return the detail of a refusal, as a message if the core has kept its text and values apart."""
    if rejected.parts is None:
        return rejected.detail
    return Message(rejected.parts.text, **rejected.parts.values)
