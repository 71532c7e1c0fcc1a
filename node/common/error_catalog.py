"""Every message that a person reads when something is refused: number, slug, three lines in two languages.

One registry for node, JSON-RPC, command line and web page: what happened, why (with the numbers), what to do.
Numbers and slugs never change meaning and are never reused. Placeholders in braces are filled from the
parameters of the error.

Ranges: negative as JSON-RPC 2.0 says; 100 our machine (`node.common.errors.OperationError`); 1000 chain and
queries; 1100 transactions; 1200 accounts and money; 1600 a contract without words; 1800 registry; 1900 what
is not allowed here; all other contracts by their own codes.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum
from typing import Final

from node.common.i18n.message import Message
from node.common.i18n.translation import as_message, is_english
from node.common.i18n.vocabulary import reword
from protocol.builtins import BUILTINS, LATER_VERSIONS, REGISTRY
from protocol.errors import USER_ASSERT_BASE, Code
from protocol.plugin.v2 import Module
from protocol.vm.errors import ContractError, Retry
from protocol.vm.program import ASSERT_CODE_MAX


class Outcome(Enum):
    """Say whether money can have moved."""

    NOT_APPLIED = "not_applied"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Text:
    """What happened, why, what to do; the last may name a command."""

    what: str
    why: str
    fix: str


@dataclass(frozen=True, slots=True)
class Entry:
    """One kind of refusal."""

    number: int
    slug: str
    retry: Retry
    en: Text
    zh: Text
    outcome: Outcome = Outcome.NOT_APPLIED

    @property
    def group(self) -> str:
        """Return the first part of the slug."""
        return self.slug.partition(".")[0]


class _Filling(dict[str, object]):
    """A parameter that nobody gave reads as a dash: a message is never lost for want of a number."""

    def __missing__(self, key: str) -> str:
        return "-"


_RULE_EN: Final = "Rule {rule}: the limit is {limit}, here it is {actual}."
_RULE_ZH: Final = "规定为 {limit}，本次为 {actual}（{rule}）。"
_NONE: Final = (None, "-")
_ONLY_ACTUAL: Final = {
    _RULE_EN: "Rule {rule}: here it is {actual}.",
    _RULE_ZH: "本次为 {actual}（{rule}）。",
}
_ONLY_RULE: Final = {_RULE_EN: "Rule {rule}.", _RULE_ZH: "不符合本社规则（{rule}）。"}


def fill(entry: Entry, language: str, params: dict[str, object]) -> Text:
    """Return the three lines in a language, `zh` or any other for English, with the parameters in place."""
    text, values = entry.en, _Filling(params)
    if language == "zh":
        text = entry.zh
        values.update({name: value.zh for name, value in params.items() if isinstance(value, Message)})
        if "detail" in params:
            values["detail"] = _describe_detail(as_message(params["detail"]))
    why = text.why
    if params.get("limit") in _NONE:
        why = (_ONLY_RULE if params.get("actual") in _NONE else _ONLY_ACTUAL).get(why, why)
    return Text(*(reword(line).format_map(values) for line in (text.what, why, text.fix)))


def _describe_detail(english: Message) -> str:
    """Return a detail in Chinese; what a decoder says to programmers is quoted whole."""
    chinese = english.zh
    return f"技术说明的原文是“{english}”" if is_english(chinese) else chinese


def by_slug(slug: str) -> Entry:
    """Return the entry of a slug; `internal` for one that is not registered."""
    return (
        _BY_SLUG.get(slug) or _find_of_modules(lambda entry: entry.slug == slug) or _BY_SLUG["rpc.internal"]
    )


def by_number(number: int) -> Entry | None:
    """Return the entry of a number."""
    return _BY_NUMBER.get(number) or _find_of_modules(lambda entry: entry.number == number)


def by_code(code: int) -> Entry:
    """Return the entry of a stable code of the kernel or of a contract."""
    if USER_ASSERT_BASE <= code <= USER_ASSERT_BASE + ASSERT_CODE_MAX:
        code = Code.ASSERT
    if code in _SLUG_OF_CODE:
        return by_slug(_SLUG_OF_CODE[code])
    return _find_of_modules(lambda entry: entry.number == code) or by_slug("contract.refused")


def _find_of_modules(is_wanted: Callable[[Entry], bool]) -> Entry | None:
    """Find an error of a module. They are looked up late, since a process loads its plugins late."""
    modules = [one for one in reversed(REGISTRY.newer) if isinstance(one, Module)]
    errors = [(one, error.code) for one in modules for error in one.errors]
    entries = (
        _entry_of_module(one.name, one.words.title, code)
        for one, code in errors
        if isinstance(code, ContractError)
    )
    return next(filter(is_wanted, entries), None)


def _entry_of_module(name: str, title: tuple[str, str], error: ContractError) -> Entry:
    """`{limit:money}` becomes `{limit}`: its filler has written it so
    (`node/client/describe/error_values.py`).
    """

    def text(lines: tuple[str, ...], why: str) -> Text:
        what, *own_why, fix = [re.sub(r"\{(\w+):\w+\}", r"{\1}", line) for line in lines]
        return Text(what, own_why[0] if own_why else why, fix)

    en, zh = text(error.en, f"It is a rule of {title[0]}."), text(error.zh, f"这是“{title[1]}”的规则。")
    return Entry(int(error), f"{name}.{error.name.lower()}", error.retry, en, zh)


def label_of(slug: str) -> str:
    """Return number and slug as the last line of a message shows them."""
    number = OPERATION_NUMBERS.get(slug)
    return slug if number is None else f"E{number:04d} {slug}"


def choose_language(accept_language: str | None) -> str:
    """Choose `zh` or `en` from an Accept-Language header: the first of the two that is named wins."""
    for part in (accept_language or "")[:200].lower().split(","):
        tag = part.split(";")[0].strip()
        if tag.startswith(("zh", "en")):
            return tag[:2]
    return "en"


def _entry(number: int, slug: str, retry: Retry, en: tuple[str, str, str], zh: tuple[str, str, str]) -> Entry:
    return Entry(number, slug, retry, Text(*en), Text(*zh))


def _unknown(number: int, slug: str, en: tuple[str, str, str], zh: tuple[str, str, str]) -> Entry:
    return Entry(number, slug, Retry.SAME, Text(*en), Text(*zh), Outcome.UNKNOWN)


# fmt: off
_RPC: Final = (
    _entry(-32700, "rpc.parse", Retry.CHANGE,
        ("Parse error", "The request body is not acceptable JSON: {detail}.",
         "Send strict JSON in UTF-8."),
        ("无法解析", "请求体不是可接受的 JSON：{detail}。", "请发送严格的 UTF-8 JSON。")),
    _entry(-32600, "rpc.invalid_request", Retry.CHANGE,
        ("Invalid Request", "It is not a JSON-RPC 2.0 request: {detail}.",
         "See rpc.discover for every method."),
        ("无效请求", "不是 JSON-RPC 2.0 请求：{detail}。", "用 rpc.discover 查看全部方法。")),
    _entry(-32601, "rpc.no_method", Retry.CHANGE,
        ("Method not found", "There is no method {method}.",
         "See rpc.discover for every method; subscriptions need a WebSocket at /ws."),
        ("没有这个方法", "没有名为 {method} 的方法。",
         "用 rpc.discover 查看全部方法；订阅须通过 /ws 的 WebSocket。")),
    _entry(-32602, "rpc.bad_params", Retry.CHANGE,
        ("Invalid params", "{detail}.", "Correct the parameter at that path; rpc.discover has the schema."),
        ("参数无效", "{detail}。", "请更正那里参数；rpc.discover 给出格式。")),
    _entry(-32603, "rpc.internal", Retry.LATER,
        ("Internal error", "This node encountered an internal error: {detail}.",
         "Try another node; tell the operator."),
        ("内部错误", "本节点自身出错：{detail}。", "请换一个节点，并告知运营方。")),
    _entry(-32001, "node.not_ready", Retry.LATER,
        ("The node is not ready.", "{detail}.", "Wait for /readyz, or ask another node."),
        ("这台服务器暂时不能用。", "{detail}。", "请稍后再试，或换一台：coop connect URL")),
    _unknown(-32002, "node.timeout",
        ("The outcome is not known yet.", "The transaction was not included in a block within {waited} ms.",
         "Ask again: coop tx wait {id}. Sending the same transaction again is safe."),
        ("暂时还不知道结果。", "等了 {waited} 毫秒，这笔业务还没有入账。",
         "请不要再付一次，先查：coop tx wait {id}")),
    _entry(-32003, "rpc.too_large", Retry.CHANGE,
        ("The request is too large.", "It has {asked} {unit}; the limit is {limit}.",
         "Split it into several requests."),
        ("请求过大。", "共 {asked} {unit}，上限 {limit}。", "请分多次发送。")),
    _entry(-32005, "rpc.rate", Retry.LATER,
        ("Too many requests.", "The gateway is at capacity, and you are its heaviest user.",
         "Wait {wait} ms and send again."),
        ("请求过多。", "网关已满，而您占用得最多。", "等待 {wait} 毫秒后重发。")),
    _entry(-32009, "rpc.budget", Retry.CHANGE,
        ("This call was not run.",
         "The earlier calls used up the limits of the batch: {bytes} bytes, {ms} ms.",
         "Send it again in another batch."),
        ("这项调用没有执行。", "这一批的额度已经用完：{bytes} 字节，{ms} 毫秒。", "请放在下一批重发。")),
    _unknown(-32006, "node.unreachable",
        ("The node stopped while handling the request.", "{detail}.",
         "Try again in a second; sending the same request again is safe."),
        ("服务器中途停止，暂时还不知道结果。", "{detail}。", "请不要再付一次，先查：coop statement")),
)

_CHAIN: Final = (
    _entry(1001, "chain.height_unavailable", Retry.LATER,
        ("There is no such block.", "You asked for {asked}; this node has 1 to {height}.",
         "Ask for a height in that range."),
        ("没有这个区块。", "查询的是 {asked}；本节点有 1 到 {height}。", "请在这个范围内查询。")),
    _entry(1002, "chain.pruned", Retry.NEVER,
        ("This node no longer has that data.",
         "You asked for height {asked}; the oldest height kept is {oldest}.",
         "Ask for a later height or day, or ask another node."),
        ("本节点已不再保存这部分内容。", "查询的高度是 {asked}；自 {oldest} 起有保存。",
         "请用更新的高度或日期，或询问其他节点。")),
    _entry(1003, "chain.too_many_subscriptions", Retry.CHANGE,
        ("Not subscribed.", "A connection can have at most {limit} subscriptions.",
         "Cancel one, or open another connection."),
        ("未订阅。", "每个连接最多 {limit} 个订阅。", "请取消一个，或另开连接。")),
    _entry(1004, "chain.cursor_too_old", Retry.CHANGE,
        ("The cursor is not usable.", "{asked} is before {oldest}, or beyond the chain.",
         "Start again from {oldest}."),
        ("游标不可用。", "{asked} 早于 {oldest}，或超出最新区块。", "请从 {oldest} 重新开始。")),
    _entry(1005, "chain.no_topic", Retry.CHANGE,
        ("Not subscribed.", "There is no topic {topic}.",
         "Use blocks, txs, account:<address>, evidence or migration."),
        ("未订阅。", "没有主题 {topic}。", "请用 blocks、txs、account:<地址>、evidence 或 migration。")),
    _entry(1006, "chain.bad_proof", Retry.NEVER,
        ("The proof is not valid.", "{detail}.", "Do not trust this answer; ask another node."),
        ("证明不成立。", "{detail}。", "不要相信这个回答，请询问其他节点。")),
    _entry(1007, "chain.damaged", Retry.LATER,
        ("This node cannot answer: its stored data for block {height} is damaged.", "{detail}.",
         "Ask another gateway while this node fetches the block again. If the problem persists: coopd db "
         "check"),
        ("本节点无法回答：其存储的区块 {height} 的数据已损坏。", "{detail}。",
         "请询问其他网关；本节点会重新获取这个区块。若仍是这样：coopd db check")),
    _entry(1008, "chain.no_journal", Retry.CHANGE,
        ("This node has no records for that day.", "{detail}.", "Ask for a later day, or ask another node."),
        ("本节点查不到那一天的账。", "{detail}。", "请改用较晚的日期，或询问其他节点。")),
    _entry(1010, "evidence.known", Retry.NEVER,
        ("The evidence contains nothing new.", "{detail}.",
         "See the known evidence: coopd validator evidence"),
        ("这份证据没有新内容。", "{detail}。", "查看已知证据：coopd validator evidence")),
    _entry(1011, "evidence.wrong", Retry.CHANGE,
        ("The evidence does not prove any misconduct.", "{detail}.",
         "Check that both statements are complete and by the same validator of that epoch."),
        ("这份证据不能证明任何人违规。", "{detail}。", "请检查两份声明是否完整，且出自那一届的同一验证者。")),
    _entry(1012, "evidence.too_old", Retry.NEVER,
        ("The evidence is too old to count.", "{detail}.",
         "Show it to the board; the chain no longer acts on it."),
        ("证据已过时效。", "{detail}。", "请提交理事会；账本上不再裁定。")),
    _entry(1013, "evidence.full", Retry.LATER,
        ("The node has no room for more evidence now.", "{detail}.", "Send it again in a few seconds."),
        ("节点暂时无法接收更多证据。", "{detail}。", "几秒后重发同一证据。")),
    _entry(1014, "chain.upgrade_missing", Retry.LATER,
        ("This node lacks contracts that the chain runs.", "{detail}.",
         "Ask another node; the operator of this one must install them and restart the node and the "
         "gateway."),
        ("本节点缺少这本账正在运行的合约。", "{detail}。",
         "请询问其他节点；其运营方须安装合约并重启节点与网关。")),
)

_TX: Final = (
    _entry(1100, "tx.duplicate", Retry.NEVER,
        ("This transaction is already known.", "The same bytes were sent before: {detail}.",
         "No action is needed: the first result applies. See: coop tx show {id}"),
        ("这笔业务已经提交过，不会重复办理。", "相同内容之前已发送：{detail}。",
         "无需操作，以首次结果为准：coop tx show {id}")),
    _entry(1101, "tx.unknown", Retry.LATER,
        ("There is no such transaction here.", "This node has not seen {id}.",
         "Check the id; if it was just sent: coop tx wait {id}"),
        ("这里没有这笔业务。", "本节点未见过 {id}。", "请检查编号；如刚发送：coop tx wait {id}")),
    _entry(1102, "tx.not_canonical", Retry.CHANGE,
        ("The transaction cannot be read.", "{detail}.", "Build it again with up-to-date software."),
        ("无法读取这笔业务。", "{detail}。", "请用最新程序重新生成。")),
    _entry(1103, "tx.bad_signature", Retry.CHANGE,
        ("The signature is not valid.", "{detail}.",
         "Sign again with the key of the account, for this chain."),
        ("签名无效。", "{detail}。", "请用这个账户的密钥、针对这本账重新签名。")),
    _entry(1105, "tx.wrong_chain", Retry.CHANGE,
        ("The transaction is for another chain.", "{detail}.", "Connect to the right node: coop connect URL"),
        ("这笔业务属于另一本账。", "{detail}。", "请连接正确的节点：coop connect URL")),
    _entry(1106, "tx.expired", Retry.CHANGE,
        ("The transaction has expired.", "{detail}.", "Sign it again with a later expiry."),
        ("等待超时，这笔业务没有办理。", "{detail}。", "请用更晚的有效期重新签名。")),
    _entry(1107, "tx.nonce_used", Retry.CHANGE,
        ("The transaction's number is already used.", "Another transaction has it: {detail}.",
         "Build it again."),
        ("业务序号已被使用。", "已有其他业务使用：{detail}。", "请重新生成。")),
    _entry(1108, "tx.mempool_full", Retry.LATER,
        ("The node has no room for more transactions now.", "{detail}.",
         "Send it again in a few seconds."),
        ("节点暂时无法接收更多业务。", "{detail}。", "这笔业务没有受理，请过几秒再试。")),
    _entry(1109, "tx.too_large", Retry.CHANGE,
        ("The transaction is too large.", "{detail}.", "Split it into several requests."),
        ("业务过大。", "{detail}。", "请拆分为多笔。")),
    _entry(1110, "tx.no_quota", Retry.LATER,
        ("Your free quota is used up, and no fee covers the rest.", "{detail}.",
         "Wait until it refills, or offer a fee."),
        ("免费额度已用完，这次要付手续费。", "{detail}。", "等待额度恢复，或支付手续费。")),
    _entry(1111, "tx.unknown_method", Retry.CHANGE,
        ("The transaction calls something that does not exist.", "{detail}.",
         "See rpc.discover for what is available."),
        ("业务调用了不存在的功能。", "{detail}。", "用 rpc.discover 查看可用功能。")),
    _entry(1112, "tx.needs_signatures", Retry.CHANGE,
        ("More signatures are needed.", "{detail}.",
         "Ask the other key holders to sign the same transaction."),
        ("还需要更多签名。", "{detail}。", "请其他密钥持有人为同一业务签名。")),
    _entry(1113, "tx.nonce_gap", Retry.LATER,
        ("An earlier transaction of yours is missing.", "{detail}.", "Send the missing one first."),
        ("缺少您先前的一笔业务。", "{detail}。", "请先发送缺失的业务。")),
    _entry(1114, "tx.expiry_too_far", Retry.CHANGE,
        ("The expiry is too far ahead.", "{detail}.", "Sign it again with an expiry of a few minutes."),
        ("有效期过长。", "{detail}。", "请用几分钟的有效期重新签名。")),
    _entry(1115, "tx.not_yet", Retry.LATER,
        ("It is too early for this transaction.", "{detail}.", "Send it again later."),
        ("现在还不能执行这笔业务。", "{detail}。", "请稍后再试。")),
    _entry(1120, "program.gas", Retry.CHANGE,
        ("The program exceeded its gas limit.", "limit {limit}, needed {actual} gas.",
         "Raise the gas limit or split it."),
        ("程序用量超限。", "上限 {limit}，需要 {actual}。", "请提高上限或拆分。")),
    _entry(1121, "program.type", Retry.CHANGE,
        ("An argument has the wrong type.", "{detail}.", "Compare with the schema in rpc.discover."),
        ("参数类型不符。", "{detail}。", "请对照 rpc.discover 中的格式。")),
    _entry(1122, "program.limit", Retry.CHANGE,
        ("A limit is exceeded.", "{detail} (limit {limit}, requested {actual}).", "Ask for less."),
        ("超出限制。", "{detail}（上限 {limit}，请求 {actual}）。", "请减少数量。")),
    _entry(1123, "program.version", Retry.CHANGE,
        ("A contract's version differs from the one that the transaction was signed for.", "{detail}.",
         "Review the change, then sign again."),
        ("合约版本与签名时不同。", "{detail}。", "请查看变更后重新签名。")),
    _entry(1124, "program.paused", Retry.LATER,
        ("This function is paused.", "{detail}.", "Wait until the pause ends."),
        ("这项功能已暂停。", "{detail}。", "请等待恢复。")),
    _entry(1125, "program.assertion", Retry.CHANGE,
        ("A condition set by the signer is not met.", "{detail} (expected {limit}, found {actual}).",
         "Review the current values, then sign again."),
        ("签名人设定的条件不成立。", "{detail}（应为 {limit}，实为 {actual}）。",
         "请查看当前数值后重新签名。")),
    _entry(1126, "program.invariant", Retry.NEVER,
        ("The program would break an accounting rule.", "{detail}.",
         "Tell the operator: this should not happen."),
        ("这样会使账目不平，已被拦下。", "{detail}。", "请告知运营方：本不应发生。")),
    _entry(1127, "program.overflow", Retry.CHANGE,
        ("A number would become too large.", "{detail} (limit {limit}, requested {actual}).",
         "Use a smaller amount."),
        ("数值过大。", "{detail}（上限 {limit}，请求 {actual}）。", "请用较小的金额。")),
    _entry(1130, "auth.bad_address", Retry.CHANGE,
        ("The address is not valid.", "{detail}.", "Copy it again; a typing error is likely."),
        ("账号无效。", "{detail}。", "请重新复制，可能输入有误。")),
    _entry(1131, "auth.grant_exceeded", Retry.CHANGE,
        ("The grant does not allow this.", "{detail} (limit {limit}, requested {actual}).",
         "Stay below its limits."),
        ("授权不允许这样办理。", "{detail}（上限 {limit}，请求 {actual}）。", "请不要超出授权。")),
    _entry(1132, "auth.role", Retry.CHANGE,
        ("You are not authorised to do this.",
         "It needs a role or authority that the signers do not have: {detail}.",
         "Ask a person who has it."),
        ("这件事要由担任相应职务的人办理。", "签名人没有所需的职责或权限：{detail}。", "请联系有权限的人。")),
)

_MONEY: Final = (
    _entry(1210, "ledger.funds", Retry.CHANGE,
        ("There is not enough money.", "The available balance is {limit}; you asked for {actual}.",
         "Use a smaller amount, or make a deposit first. See: coop me"),
        ("余额不足。", "可用余额 {limit}，本次需要 {actual}。", "请减少金额或先存入。查看：coop me")),
    _entry(1230, "ledger.no_account", Retry.CHANGE,
        ("There is no such account.", "{detail}.",
         "Check the address and the asset. A balance exists only after the first payment into it."),
        ("没有这个账号。", "{detail}。", "请核对账号和币种。收到第一笔钱后才有余额。")),
    _entry(1231, "ledger.frozen", Retry.LATER,
        ("The account is frozen.", "{detail}.", "Ask the co-operative why."),
        ("账户已冻结。", "{detail}。", "请向合作社询问原因。")),
    _entry(1232, "ledger.closed", Retry.NEVER,
        ("The account is closed.", "{detail}.", "Use another account."),
        ("账户已关闭。", "{detail}。", "请使用其他账户。")),
    _entry(1233, "ledger.asset", Retry.CHANGE,
        ("The asset does not match.", "{detail}.", "Check the currency."),
        ("币种不符。", "{detail}。", "请检查币种。")),
    _entry(1234, "ledger.hold_state", Retry.NEVER,
        ("The hold is already settled.", "{detail}.", "See the result of the first settlement."),
        ("这笔预留款已经处理过。", "{detail}。", "请查看首次结果。")),
    _entry(1235, "ledger.hold_expired", Retry.NEVER,
        ("The hold has expired.", "{detail}.", "Create a new hold."),
        ("这笔预留款已过期。", "{detail}。", "请重新建立。")),
    _entry(1236, "ledger.exceeds_hold", Retry.CHANGE,
        ("The amount is more than is on hold.", "The hold is for {limit}; you asked for {actual}.",
         "Use a smaller amount."),
        ("超过预留的金额。", "预留 {limit}，本次需要 {actual}。", "请减少金额。")),
    _entry(1237, "ledger.exceeds_debits", Retry.CHANGE,
        ("The repayment is more than is owed.", "The amount owed is {limit}; you asked to repay {actual}.",
         "Use a smaller amount."),
        ("还款超过欠款。", "欠款 {limit}，本次需要 {actual}。", "请减少金额。")),
    _entry(1238, "ledger.same_account", Retry.CHANGE,
        ("The payer and the payee are the same account.", "{detail}.", "Choose another payee."),
        ("付款与收款为同一账户。", "{detail}。", "请换一个收款人。")),
    _entry(1600, "contract.refused", Retry.CHANGE,
        ("A contract refused the transaction.", "{detail} (code {code}, limit {limit}, requested {actual}).",
         "See the contract's rules in the documentation."),
        ("按本社规则不能这样办理。", "{detail}（代码 {code}，上限 {limit}，请求 {actual}）。",
         "请查看文档中的合约规则。")),
    _entry(1900, "rpc.not_allowed", Retry.CHANGE,
        ("This is not allowed from here.", "{detail}.", "{do}."),
        ("不允许从这里操作。", "{detail}。", "{do}。")),
    _entry(1202, "rpc.not_yours", Retry.CHANGE,
        ("You may not see this here.", "{method} shows members' records, and the books are not public.",
         "Sign in as the member whose records they are. Programs must send the node's token, even on the "
         "node's own machine: the contents of gateway.token in its data directory, as Authorization: Bearer "
         "TOKEN; for coop, run coop connect URL --token-file FILE"),
        ("这里不能查看。", "{method} 显示社员的账目，而本社账簿不公开。",
         "请以这位社员的身份登录。程序请出示节点令牌，在节点本机上也需要：节点文件夹中 gateway.token 的内容，"
         "写作 Authorization: Bearer TOKEN；coop 请用：coop connect URL --token-file FILE")),
    _entry(1980, "reader.outside", Retry.CHANGE,
        ("This is outside your engagement.",
         "{method} needs scope {asked}; engagement {number} has scope {scope}, from {first} to {last}.",
         "Choose dates within this period and do not request a proof, or ask the supervisors for another "
         "engagement."),
        ("这超出了您受托的范围。",
         "{method} 需要范围 {asked}；{number} 号委托的范围为 {scope}，日期为 {first} 至 {last}。",
         "请指定这段日期，不要索取证明；或请监事会另行委托。")),
    _entry(1981, "reader.no_log", Retry.LATER,
        ("The node cannot use its audit files.",
         "Nothing is shown to an auditor unless the access is logged.",
         "Ask its operator to check the directories `readers` and `findings`, and the free disk space."),
        ("节点无法使用审计文件。", "查账必须先记入日志。",
         "请运营方检查 readers、findings 文件夹和剩余空间。")),
    _entry(1982, "reader.unknown_day", Retry.CHANGE,
        ("This node has no records for {day}.",
         "Its history starts later, or the loans were imported later from the previous system.",
         "Choose a later day, or ask a node that has all blocks."),
        ("本节点查不到 {day} 的账。", "节点开始得更晚，或贷款后来才从旧账转入。",
         "请改用更晚的日期，或询问有全部区块的节点。")),
    _entry(1920, "claim.dead", Retry.CHANGE,
        ("This activation letter does not activate any account.",
         "It was replaced or cancelled, or it is not valid yet.",
         "Check the member number, or ask at the counter. A replacement activation letter becomes valid "
         "after seven days."),
        ("这封开户信不能开通账户。", "它已被替换或停用，或者还没有生效。",
         "请核对社员号，或询问柜台。补发的信七天后生效。")),
    _entry(1921, "claim.no_desk", Retry.LATER,
        ("Nobody can confirm an activation letter.", "Nobody else is a teller (the `desk` role).",
         "Ask the board to appoint one."),
        ("没有人能确认开户信。", "还没有别人担任柜台职务。", "请理事会安排人选。")),
    _entry(1922, "claim.malformed", Retry.CHANGE,
        ("This is not a valid activation request.",
         "It does something else, is out of date, or has an invalid signature.",
         "Start again with the activation code."),
        ("这不是有效的开通申请。", "它含有别的内容、已过时，或签名不符。", "请凭开户码重新开始。")),
    _entry(1923, "claim.full", Retry.LATER,
        ("Too many members are waiting for a teller.",
         "{limit} activation requests are already waiting here.",
         "Try again when it is your turn."),
        ("等待开通的人太多。", "这里已有 {limit} 份申请。", "请轮到您时再试。")),
    _entry(1924, "claim.estate", Retry.NEVER,
        ("This account is awaiting settlement of the estate.", "The member is recorded as deceased.",
         "Ask the board to name the executor. If the record is wrong, bring the activation letter to the "
         "counter."),
        ("这个账户在等待遗产处理。", "这位社员登记为已故。",
         "请理事会指定遗产管理人。登记有误的，请本人带信到柜台。")),
    _entry(1950, "notify.no_notifier", Retry.LATER,
        ("This node does not send notifications.",
         "No notifier is running with it, or the notifier has been replaced.",
         "Try again, or use another node. The operator can start a notifier with: coopd notify"),
        ("这台服务器不发通知。", "通知程序没有运行，或刚刚更换。",
         "请再试一次，或换一台服务器。运营方可以这样启动：coopd notify")),
    _entry(1951, "notify.busy", Retry.LATER,
        ("The notifier is busy.", "{limit} requests are already waiting for it.", "Try again in a minute."),
        ("通知程序正忙。", "已有 {limit} 个请求在等待。", "请过一分钟再试。")),
    _entry(1952, "notify.clock", Retry.CHANGE,
        ("The time of the request is wrong.", "It differs from the node's time by more than {limit} seconds.",
         "Check the clock of this machine."),
        ("请求的时间不对。", "与服务器的时间相差超过 {limit} 秒。", "请核对本机时钟。")),
    _entry(1910, "signin.malformed", Retry.CHANGE,
        ("The sign-in cannot be read.", "It is not in a format that this gateway accepts.",
         "Sign in again with a current version of coop."),
        ("无法读取登录凭证。", "其格式不是本网关接受的凭证。", "请用当前版本的 coop 重新登录。")),
    _entry(1911, "signin.signature", Retry.NEVER,
        ("The sign-in is not signed by its key.", "Its signature does not match its contents.",
         "Sign in again."),
        ("登录凭证的签名不符。", "签名与其内容不一致。", "请重新登录。")),
    _entry(1912, "signin.other_chain", Retry.CHANGE,
        ("The sign-in is for another chain.",
         "It names a different genesis from the one that this gateway serves.",
         "Check the address of the gateway: coop connect URL"),
        ("登录凭证属于另一本账。", "其创世标识与本网关不同。", "请检查网关地址：coop connect URL")),
    _entry(1913, "signin.other_host", Retry.CHANGE,
        ("The sign-in is for another gateway.", "It was signed for {signed}, and this is {host}.",
         "Sign in using this gateway's own host name."),
        ("登录凭证属于另一个网关。", "其签署对象为 {signed}，这里为 {host}。", "请以本网关的名称登录。")),
    _entry(1914, "signin.expired", Retry.CHANGE,
        ("The sign-in has expired.",
         "It was valid until {expires}, and it is now {now} (seconds since 1970).",
         "Sign in again; check the clock of this machine."),
        ("登录已过期。", "有效至 {expires}，现在是 {now}（自 1970 年起的秒数）。",
         "请重新登录，并检查本机时钟。")),
    _entry(1915, "signin.too_long", Retry.CHANGE,
        ("The sign-in would be valid for too long.", "It expires in {asked} seconds; the maximum is {limit}.",
         "Sign in for a shorter time; check the clock of this machine."),
        ("登录有效期过长。", "距到期还有 {asked} 秒，上限为 {limit} 秒。", "请缩短有效期，并检查本机时钟。")),
    _entry(1916, "signin.wrong_key", Retry.CHANGE,
        ("The key does not belong to this account.",
         "The account's current signing policy does not include the key that signed.",
         "Sign in with one of the account's keys; after a key rotation, use the new one."),
        ("这把密钥不属于这个账户。", "账户现行的签名规则不含所用密钥。",
         "请用账户的密钥登录；更换密钥后请用新密钥。")),
)

OPERATION_NUMBERS: Final = {
    "config.unreadable": 101, "config.unknown_key": 102, "config.bad_value": 103,
    "genesis.missing": 104, "genesis.malformed": 105, "genesis.other": 106,
    "sign_state.missing": 107, "sign_state.locked": 108, "sign_state.damaged": 109,
    "sign_state.other_key": 110, "sign_state.double_sign": 111, "sign_state.exists": 112,
    "sign_state.unwritable": 113, "sign_state.elsewhere": 114, "safety.damaged": 115,
    "safety.other_version": 116, "sign_state.other_version": 117,
    "store.missing": 120, "store.exists": 121, "store.locked": 122, "store.newer": 123, "store.older": 124,
    "store.foreign": 125, "store.disk_low": 126, "store.map_full": 127, "store.broken": 128,
    "snapshot.missing": 190, "snapshot.damaged": 191, "snapshot.unavailable": 192, "snapshot.other": 193,
    "backup.missing": 230, "backup.damaged": 231, "backup.other": 232, "backup.gap": 233,
    "backup.unsound": 234, "backup.disk": 235, "backup.rules": 236, "backup.keys": 237,
    "store.block_damaged": 129, "store.readers_full": 130,
    "store.state_damaged": 132, "store.row_damaged": 133,
    "net.listen": 140, "ipc.socket": 141, "ipc.unreachable": 142, "gateway.no_token": 143,
    "gateway.token_mode": 144, "gateway.certificate": 145,
    "key.missing": 150, "key.exists": 151, "key.name": 152, "key.mode": 153, "key.disk": 154,
    "key.malformed": 155, "key.passphrase": 156, "key.wrong_passphrase": 157,
    "memo.readers": 164, "memo.too_long": 165, "memo.damaged": 166,
    "papers.missing": 220, "papers.damaged": 221, "papers.too_large": 222, "papers.number": 223,
    "papers.pepper": 224, "papers.disk": 225, "papers.copy": 226,
    "phrase.word_count": 160, "phrase.word": 161, "phrase.checksum": 162,
    "localnet.exists": 170, "localnet.missing": 171, "localnet.nodes": 172, "localnet.ports": 173,
    "localnet.no_node": 174, "localnet.not_running": 175, "localnet.stuck": 176,
    "upgrade.missing": 177, "localnet.load_members": 178,
    "plugin.missing": 200, "plugin.version": 201, "plugin.malformed": 202, "plugin.refused": 203,
    "plugin.clash": 204,
    "restart.refused": 210, "restart.no_key": 211, "restart.unreadable": 212,
    "notify.settings": 550, "notify.disk": 551, "notify.running": 552, "notify.damaged": 553,
    "found.disk": 240, "terms.file": 241, "terms.toml": 242,
    "books.disk": 280, "books.not_made": 281, "books.damaged": 282, "books.chain": 283,
    "books.begun": 284, "books.in_use": 285, "books.misfit": 286, "books.day": 287, "books.refused": 288,
    "books.stalled": 289, "books.registrar": 279, "desk.draws_code": 278,
    "compare.day": 320, "compare.disk": 321, "compare.damaged": 322, "letters.disk": 323,
    "archive.key": 324, "archive.malformed": 325, "archive.size": 326, "archive.disk": 327,
    "compare.empty": 328, "compare.not_loaded": 329,
    "books.request": 330, "books.not_now": 331, "books.file_name": 332, "books.too_large": 333,
    "books.too_many": 334,
    "books.no_journal": 370, "report.no_year": 371, "report.unbalanced": 372, "report.few_savers": 373,
    "privacy.disk": 440, "privacy.secret": 441,
    "finding.words": 442, "finding.disk": 443, "letter.code": 444, "sample.disk": 445,
    "pack.refused": 446,
    "load.no_members": 180, "load.no_gateway": 181, "load.stalled": 182,
    "export.incomplete": 554, "export.budget": 555, "export.budget_record": 556,
}
"""Numbers of what our own machine can fail with; their texts stand where they are raised."""
# fmt: on

_SLUG_OF_CODE: Final[dict[int, str]] = {
    Code.EXISTS: "tx.duplicate",
    Code.GAS: "program.gas",
    Code.MALFORMED: "tx.not_canonical",
    Code.TYPE: "program.type",
    Code.LIMIT: "program.limit",
    Code.UNKNOWN_METHOD: "tx.unknown_method",
    Code.VERSION_PIN: "program.version",
    Code.PAUSED: "program.paused",
    Code.ASSERT: "program.assertion",
    Code.INVARIANT: "program.invariant",
    Code.OVERFLOW: "program.overflow",
    Code.NOT_CANONICAL: "tx.not_canonical",
    Code.WRONG_CHAIN: "tx.wrong_chain",
    Code.BAD_ADDRESS: "auth.bad_address",
    Code.INVALID_BLOCK: "chain.bad_proof",
    Code.BAD_PROOF: "chain.bad_proof",
    Code.BAD_SIG: "tx.bad_signature",
    Code.POLICY_UNMET: "tx.needs_signatures",
    Code.NONCE_USED: "tx.nonce_used",
    Code.NONCE_GAP: "tx.nonce_gap",
    Code.EXPIRED: "tx.expired",
    Code.NOT_YET: "tx.not_yet",
    Code.NO_QUOTA: "tx.no_quota",
    Code.GRANT_EXCEEDED: "auth.grant_exceeded",
    Code.ROLE: "auth.role",
    Code.EXPIRY_TOO_FAR: "tx.expiry_too_far",
    Code.TOO_LARGE: "tx.too_large",
    Code.FULL: "tx.mempool_full",
    Code.NO_ACCOUNT: "ledger.no_account",
    Code.FUNDS: "ledger.funds",
    Code.FROZEN: "ledger.frozen",
    Code.CLOSED: "ledger.closed",
    Code.ASSET: "ledger.asset",
    Code.HOLD_STATE: "ledger.hold_state",
    Code.HOLD_EXPIRED: "ledger.hold_expired",
    Code.EXCEEDS_HOLD: "ledger.exceeds_hold",
    Code.EXCEEDS_DEBITS: "ledger.exceeds_debits",
    Code.SAME_ACCOUNT: "ledger.same_account",
}

_REGISTRY_OFFSET: Final = 1400
"""The errors 401, 402... of `registry` are numbered 1801, 1802... here; all others keep their codes."""


def _entry_of(contract: str, error: ContractError) -> Entry:
    def text(lines: tuple[str, ...], why: str) -> Text:
        what, *own_why, fix = lines
        return Text(what, own_why[0] if own_why else why, fix)

    number = error + (_REGISTRY_OFFSET if contract == "registry" else 0)
    slug = f"{contract}.{error.name.lower()}"
    return Entry(number, slug, error.retry, text(error.en, _RULE_EN), text(error.zh, _RULE_ZH))


_CONTRACTS: Final = {
    int(error.code): _entry_of(contract.name, error.code)
    for contract in (*BUILTINS, *LATER_VERSIONS)
    for error in contract.errors
    if isinstance(error.code, ContractError)
}
_SLUG_OF_CODE.update({code: entry.slug for code, entry in _CONTRACTS.items()})

ENTRIES: Final = (*_RPC, *_CHAIN, *_TX, *_MONEY, *_CONTRACTS.values())
_BY_SLUG: Final = {entry.slug: entry for entry in ENTRIES}
_BY_NUMBER: Final = {entry.number: entry for entry in ENTRIES}
