"""Records, events and errors of officers' keys. The confirmed keys themselves are in `restrictions.py`."""

from typing import Annotated, Final

from protocol.contracts.controls.records import ID
from protocol.contracts.restrictions import ConfirmedKeys
from protocol.types import Address
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event
from protocol.vm.keys import data_key, uint_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Time, Uint32, Uint48


class KeyChange(Record):
    """The last change of an account's keys. No earlier request or proposal can confirm them."""

    time: Time
    request: Annotated[Uint48, "the newest one at that moment"]
    proposal: Annotated[Uint32, "the newest one at that moment"]


class NamedKeys(Record):
    """Keys that an election, or under the number 0 the board's recovery, will confirm."""

    keys: ConfirmedKeys


BY_RECOVERY: Final = 0

KEY_CHANGES: Final = Table(ID, 41, "key_change", (data_key("account", 20),), KeyChange)
NAMED_KEYS: Final = Table(
    ID, 42, "named_keys", (data_key("account", 20), uint_key("proposal", 32)), NamedKeys
)


@event(ID, 41, zh="{officer}的密钥已获确认")
class KeysConfirmed(EventRecord):
    """An officer's keys were confirmed."""

    officer: Address


@event(ID, 42, zh="{officer}的密钥未经确认，暂时不能履行职务")
class KeysUnconfirmed(EventRecord):
    """An officer's account has keys that nobody has confirmed, and cannot act in its office."""

    officer: Address


class OfficerKeyError(ContractError):
    """Why keys cannot act in an office, or cannot be confirmed for one."""

    # fmt: off
    UNCONFIRMED = (5230, Retry.LATER,
        ("These keys have not been confirmed for the office.",
         "Go back to the confirmed keys with `coop device restore`, or ask the board to confirm these."),
        ("这些密钥未经确认，不能用于履行职务。",
         "请用 `coop device restore` 恢复已确认的密钥，或请理事会确认现有密钥。"))
    NOT_KEYS = (5231, Retry.CHANGE,
        ("An officer or a candidate must sign with keys alone, without a letter, a role or another account.",
         "Have a teller activate a phone or computer for this person first, and remove other signers."),
        ("任职人员和候选人只能用密钥签名，不能依靠开户信、职务或其他账户。",
         "请先由柜员为此人激活手机或电脑，并移除其他签名人。"))
    SHARED = (5232, Retry.CHANGE,
        ("One of these keys belongs to another officer.", "Have this person create a key of their own."),
        ("其中一把密钥属于另一位任职人员。", "请此人创建自己的密钥。"))
    CHANGED = (5233, Retry.CHANGE,
        ("The account's keys have changed since this was requested.",
         "Compare the verification code with the officer again, and file a new request."),
        ("提交之后，该账户的密钥已经变更。", "请与本人重新核对核对号，再重新提交。"))
    # fmt: on
