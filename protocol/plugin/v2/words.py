"""What people read of a module, in English and Chinese. No word is in a fingerprint or a receipt.

A sentence names the arguments of its method, or the fields of its event or object, in braces:
`"Pledge {amount} to {campaign}."`. The shell shows each by its kind: money in its currency, an object by its
title, a state by its name. Errors are a `ContractError`; see `failing.py` for what their messages may name.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import IntEnum
from typing import Final, Self, TypeAlias

Sentence: TypeAlias = tuple[str, str]
"""(English, Chinese)"""

_PURSE_BYTES: Final = 4


@dataclass(frozen=True, slots=True)
class Words:
    """The words of a module. Where one is missing, the shell shows the name or the docstring.

    Args:
        title: of the module.
        purpose: what it does, for those who vote on it.
        calls: by method, what somebody who calls it does.
        events: by event, what has happened.
        next: by state, what happens to an object next and when.
        queries: by query, the Chinese of its docstring.
        names: by object, argument, field or parameter, its Chinese name.
        states: by the word of a `Choice`, its Chinese.
        warning: what the page of an object says ahead of its name.
    """

    title: Sentence
    purpose: Sentence
    calls: Mapping[str, Sentence] = field(default_factory=dict)
    events: Mapping[str, Sentence] = field(default_factory=dict)
    next: Mapping[str, Sentence] = field(default_factory=dict)
    queries: Mapping[str, str] = field(default_factory=dict)
    names: Mapping[str, str] = field(default_factory=dict)
    states: Mapping[str, str] = field(default_factory=dict)
    warning: Sentence = ("", "")


class Movement(IntEnum):
    """Why money moves, as a statement says it: `BACK = (2, "campaign {number}: given back", "...")`.

    The number is of 1 to 255 and stays in the journal; `{number}` is that of the purse.
    """

    en: str
    zh: str

    def __new__(cls, number: int, en: str, zh: str) -> Self:
        """Make the member, which is its number."""
        movement = int.__new__(cls, number)
        movement._value_, movement.en, movement.zh = number, en, zh
        return movement


def encode_reference(why: Movement, purse: int) -> bytes:
    """Encode the `ref` of a movement in the journal; its `code` is the number of the module."""
    return bytes((why,)) + purse.to_bytes(_PURSE_BYTES, "big")


def decode_reference(ref: bytes) -> tuple[int, int] | None:
    """Return the numbers of the movement and the purse; None for a `ref` of another form."""
    return (ref[0], int.from_bytes(ref[1:], "big")) if len(ref) == 1 + _PURSE_BYTES else None


INTERFACE_WORDS: Final = Words(
    ("", ""),
    ("", ""),
    calls={
        "begin": ("Migrate the records to this version.", "把记录更新到这个版本。"),
        "set_parameter": ("Set {name} to {value}.", "把 {name} 设为 {value}。"),
    },
    events={
        "charged": ("The balance of {member} goes down by {amount}.", "{member} 的可用余额减少 {amount}。"),
        "mandated": (
            "{member} authorises collections of up to {each} each time and {most} in total (mandate "
            "{mandate}, end: {until}).",
            "{member} 授权自动扣款：每次最多 {each}，合计最多 {most}（{mandate} 号授权，截止：{until}）。",
        ),
    },
    queries={"parameters": "列出各项参数及其范围和当前值。"},
    names={
        "after": "上一页的最后一项",
        "asset": "币种",
        "amount": "金额",
        "each": "每次最多",
        "fund": "专项资金",
        "held": "保管的金额",
        "high": "上限",
        "job": "定时任务",
        "low": "下限",
        "mandate": "扣款授权",
        "member": "社员",
        "most": "合计最多",
        "name": "名称",
        "next": "下一步的时间",
        "state": "状态",
        "title": "名称",
        "unit": "单位",
        "until": "截止时间",
        "value": "数值",
    },
)
"""Of what the interface adds to a module, and of names that most modules have."""
