"""The daemon's messages reach the reader as ids and values, and other releases still get the English."""

from dataclasses import replace

import pytest

from node.common.i18n import daemon_texts
from node.common.i18n.message import Message
from node.common.i18n.translation import translate
from node.common.ipc.answers import AnswerReader, encode_answer
from node.common.ipc.framing import FrameReader
from node.common.ipc.messages import (
    NOTICE_ID,
    Done,
    Refused,
    Submitted,
    Text,
    Texts,
    Verdict,
    decode_message,
    encode_message,
)
from node.devtools.translations.commands import list_placeholders
from tests.node.common.ipc.test_messages import STATUS

NESTED = daemon_texts.NOT_SIGNING(why=daemon_texts.KEY_ABSENT)


def receive(data):
    reader = AnswerReader()
    return [received for byte in data for received in reader.feed(bytes([byte]))]


def test_every_warning_arrives_translatable():
    warnings = tuple(
        template(**dict.fromkeys(list_placeholders(template.id), 1_000))
        for template in vars(daemon_texts).values()
        if isinstance(template, Message)
    )
    [(_, status)] = receive(encode_answer(1, replace(STATUS, warnings=warnings)))
    assert status.warnings == warnings
    assert [text.render("zh") for text in status.warnings] == [text.render("zh") for text in warnings]


def test_refusals_arrive_with_the_messages_inside_them():
    data = encode_answer(1, Refused(5, NESTED)) + encode_answer(
        2, Submitted((Verdict(0), Verdict(5, NESTED)))
    )
    (_, refused), (_, submitted) = receive(data)
    for detail in (refused.detail, submitted.verdicts[1].detail):
        assert translate(detail, "zh") == "本验证者不签名：它的共识密钥不在本机"


def test_an_older_reader_gets_the_same_answer_after_a_notice():
    notice, answer = FrameReader().feed(encode_answer(7, Refused(5, NESTED)))
    assert decode_message(notice)[0] == NOTICE_ID
    assert [answer] == FrameReader().feed(encode_message(7, Refused(5, str(NESTED))))
    assert encode_answer(7, Done()) == encode_message(7, Done())


@pytest.mark.parametrize(
    "notice", [(), (Text("{missing}", "", (("other", 1),), ()),), (Text("", "", (), (("a", 9),)),)]
)
def test_without_a_usable_notice_the_english_is_shown(notice):
    data = encode_message(NOTICE_ID, Texts(notice)) + encode_message(1, Refused(5, "it is full"))
    assert receive(data) == [(1, Refused(5, "it is full"))]
