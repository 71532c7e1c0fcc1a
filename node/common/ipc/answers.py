"""Carry the daemon's answers with their messages for people, so that the reader can translate them.

An answer has its messages in English. The notice `Texts` goes directly before it, with their ids and values.
A reader of an older release ignores the notice, and an older daemon sends none; both then show English.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace

from node.common.i18n.message import Message
from node.common.ipc.framing import FrameReader
from node.common.ipc.messages import (
    NOTICE_ID,
    TEXTS_MAX,
    Answer,
    Notice,
    Refused,
    Status,
    Submitted,
    Text,
    Texts,
    Verdict,
    decode_message,
    encode_message,
)
from protocol.codec import INT_MAX, INT_MIN


def encode_answer(request_id: int, answer: Answer | Notice) -> bytes:
    """Encode an answer or a notice, preceded by the notice of its messages if it has any."""
    texts: dict[Text, int] = {}
    for message in _list_messages(answer):
        _add_text(texts, message)
    notice = encode_message(NOTICE_ID, Texts(tuple(texts)[:TEXTS_MAX])) if texts else b""
    return notice + encode_message(request_id, answer)


class AnswerReader:
    """Decodes what a daemon sends on one connection."""

    def __init__(self) -> None:
        self._frames = FrameReader()
        self._messages: dict[str, Message] = {}

    def feed(self, data: bytes) -> Iterator[tuple[int, Answer | Notice]]:
        """Yield each answer or notice that these bytes complete, with the id of its request.

        Raises:
            Rejected: the bytes are not messages.
        """
        for frame in self._frames.feed(data):
            request_id, received = decode_message(frame)
            if isinstance(received, Texts):
                self._messages = {str(message): message for message in _restore_messages(received)}
            elif isinstance(received, Answer | Notice):
                messages, self._messages = self._messages, {}
                yield request_id, _attach(received, messages) if messages else received


def _list_messages(answer: Answer | Notice) -> list[Message]:
    texts: Iterable[str] = ()
    match answer:
        case Submitted(verdicts):
            texts = [verdict.detail for verdict in verdicts]
        case Refused(detail=detail):
            texts = [detail]
        case Status(warnings=warnings):
            texts = warnings
    return [text for text in texts if isinstance(text, Message)]


def _attach(answer: Answer | Notice, messages: dict[str, Message]) -> Answer | Notice:
    """Return an answer with messages in place of their English."""
    match answer:
        case Submitted(verdicts):
            return Submitted(
                tuple(Verdict(one.code, messages.get(one.detail, one.detail)) for one in verdicts)
            )
        case Refused(code, detail):
            return Refused(code, messages.get(detail, detail))
        case Status(warnings=warnings):
            return replace(answer, warnings=tuple(messages.get(text, text) for text in warnings))
    return answer


def _add_text(texts: dict[Text, int], message: Message) -> int:
    """Add a message after those that fill its placeholders, and return its position."""
    values: list[tuple[str, int | str]] = []
    parts = []
    for name, value in message.values.items():
        if isinstance(value, Message):
            parts.append((name, _add_text(texts, value)))
        elif isinstance(value, int) and INT_MIN <= value <= INT_MAX:
            values.append((name, int(value)))
        else:
            values.append((name, str(value)))
    return texts.setdefault(Text(message.id, message.context, tuple(values), tuple(parts)), len(texts))


def _restore_messages(notice: Texts) -> list[Message]:
    """Rebuild the messages of a notice. From one that cannot be rebuilt on, they stay English."""
    messages: list[Message] = []
    with suppress(LookupError, ValueError, TypeError, AttributeError):
        for text in notice.texts:
            parts = {name: messages[position] for name, position in text.parts}
            messages.append(Message(text.id, text.context, **dict(text.values), **parts))
    return messages
