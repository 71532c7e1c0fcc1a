"""Errors of registry, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class RegistryError(ContractError):
    """Why a call of registry fails."""

    # fmt: off
    CHANGE_PENDING = (401, Retry.LATER,
        ("Nothing was decided: another change of epoch is decided already.",
         "One change at a time; that one seals at block {actual}.",
         "Wait for it, or cancel it: coopd consensus migrate cancel"),
        ("未作决定：已有另一项换届。",
         "同一时间只能有一项变更；这项变更在区块 {actual} 交接。",
         "请等待，或取消：coopd consensus migrate cancel"))
    NO_CHANGE = (402, Retry.NEVER,
        ("Nothing was cancelled: no change of epoch is decided.",
         "No change of epoch is decided.",
         "See: coopd consensus status"),
        ("未取消：没有已决定的换届。",
         "技术说明的原文是“No change of epoch is decided”。",
         "查看：coopd consensus status"))
    TOO_FEW = (403, Retry.CHANGE,
        ("Nothing was decided: BFT needs more validators.",
         "At least {limit}; this change has {actual}.",
         "Add operators that are ready: --add NAME"),
        ("未作决定：BFT 需要更多验证者。",
         "至少 {limit} 个；本次变更有 {actual} 个。",
         "加入已就绪的运营方：--add NAME"))
    NOT_READY = (404, Retry.LATER,
        ("A validator is not ready.",
         "It must say so under its key {actual}, within {limit} blocks.",
         "On its node: coopd validator ready"),
        ("有验证者尚未就绪。",
         "须由密钥 {actual} 在 {limit} 个区块内声明。",
         "在那个节点上执行：coopd validator ready"))
    TWICE = (405, Retry.CHANGE,
        ("Nothing was decided: somebody would certify twice.",
         "Two validators have one operator, consensus key or node key.",
         "Name each operator, key and node once."),
        ("未作决定：有运营方会重复签名。",
         "技术说明的原文是“Two validators have one operator, consensus key or node key”。",
         "每家运营方、密钥和节点只写一次。"))
    OTHER_KEY = (406, Retry.CHANGE,
        ("The keys do not belong together.",
         "The address is not that of the node key, or the consensus key did not sign: {actual}.",
         "Say it on the node itself, which has both keys: coopd validator ready"),
        ("密钥不相符。",
         "技术说明的原文是“The address is not that of the node key, or the consensus key did not sign”：{actual}。",
         "请在持有两把密钥的节点上执行：coopd validator ready"))
    PAUSE_TERMS = (407, Retry.CHANGE,
        ("The pause was refused.",
         "The method cannot be paused for so long, or so soon again: the limit is {limit}, asked were {actual}.",
         "Pause for less, or wait until seven days have passed."),
        ("不能这样暂停。",
         "技术说明的原文是“The method cannot be paused for so long, or so soon again”：上限 {limit}，请求 {actual}。",
         "请缩短时间，或等满七天。"))
    NOT_PAUSED = (408, Retry.NEVER,
        ("Nothing was resumed: it is not paused.",
         "The method is not paused: method {actual}.",
         "See the query registry.paused."),
        ("未恢复：这项功能没有暂停。",
         "The method 与 paused 不同：方法 {actual}。",
         "查看 registry.paused。"))
    SEAL_TERMS = (409, Retry.CHANGE,
        ("The change cannot seal then.",
         "The seal is too soon or too far ahead: the limit is {limit}, asked was {actual}.",
         "Choose another --delay or --at-height, or leave them out."),
        ("不能在这个时刻交接。",
         "技术说明的原文是“The seal is too soon or too far ahead”：界限 {limit}，请求 {actual}。",
         "请另选 --delay 或 --at-height，或不指定。"))
    ENGINE_UNSUPPORTED = (410, Retry.LATER,
        ("The software of a validator lacks the engine.",
         "The software of a validator lacks the engine: {actual}.",
         "Upgrade its node, then there: coopd validator ready"),
        ("有验证者的软件不支持这个引擎。",
         "技术说明的原文是“The software of a validator lacks the engine”：{actual}。",
         "升级那个节点，然后执行：coopd validator ready"))
    NO_PARAMETER = (411, Retry.CHANGE,
        ("There is no such parameter.", "There is no such parameter: {actual}.", "See: coopd params ls"),
        ("没有这个参数。", "There 不是 such parameter：{actual}。", "查看：coopd params ls"))
    OUT_OF_BOUNDS = (412, Retry.CHANGE,
        ("The value is outside its bounds.",
         "The value is outside the bounds of the parameter: the bound is {limit}, asked was {actual}.",
         "See the bounds: coopd params ls"),
        ("数值超出范围。",
         "技术说明的原文是“The value is outside the bounds of the parameter”：界限 {limit}，请求 {actual}。",
         "查看范围：coopd params ls"))
    FOUNDING_ONLY = (413, Retry.NEVER,
        ("The parameter is fixed since the founding.",
         "The parameter is fixed since the founding: {actual}.",
         "Nothing: it cannot change on this chain."),
        ("这个参数自创立起固定。",
         "技术说明的原文是“The parameter is fixed since the founding”：{actual}。",
         "无法更改：这本账上不可变。"))
    HEIGHT_TERMS = (414, Retry.CHANGE,
        ("It cannot count from that height.",
         "The height is too soon or too far ahead: the limit is {limit}, asked was {actual}.",
         "Choose another height, or 0 for the soonest."),
        ("不能从这个高度生效。",
         "技术说明的原文是“The height is too soon or too far ahead”：界限 {limit}，请求 {actual}。",
         "请另选高度，或用 0 表示最早。"))
    SAME_VERSION = (415, Retry.NEVER,
        ("Nothing was decided: that version is not newer.",
         "Version {limit} runs; asked was {actual}.",
         "Name a higher version."),
        ("未作决定：这个版本并不更新。", "现行版本 {limit}，请求 {actual}。", "请写更高的版本。"))
    SUSPENDED = (416, Retry.CHANGE,
        ("A validator is suspended.",
         "Evidence stands against a validator, and nobody lifted it: {actual}.",
         "See: coopd validator evidence"),
        ("有验证者已被停权。",
         "技术说明的原文是“Evidence stands against a validator, and nobody lifted it”：{actual}。",
         "查看：coopd validator evidence"))
    NOT_SUSPENDED = (417, Retry.NEVER,
        ("Nothing stands against the operator.",
         "Nothing stands against the operator: {actual}.",
         "See: coopd validator evidence"),
        ("这家运营方没有不良记录。",
         "技术说明的原文是“Nothing stands against the operator”：{actual}。",
         "查看：coopd validator evidence"))
    NO_UPGRADE = (418, Retry.LATER,
        ("No such upgrade is decided.",
         "No such upgrade of the contract is decided: {actual}.",
         "See the query registry.upgrades."),
        ("没有已决定的这项升级。",
         "技术说明的原文是“No such upgrade of the contract is decided”：{actual}。",
         "查看 registry.upgrades。"))
    NO_VALIDATOR = (419, Retry.NEVER,
        ("Only a validator of the present epoch can say that.",
         "The node is no validator of the present epoch: {actual}.",
         "Say it on a node that certifies now."),
        ("只有本届的验证者可以声明。",
         "技术说明的原文是“The node is no validator of the present epoch”：{actual}。",
         "请在本届运营方的节点上声明。"))
    UPGRADE_PENDING = (420, Retry.LATER,
        ("Another version of the contract is decided already.",
         "Version {actual} waits.",
         "Wait for it, or cancel it first."),
        ("这个合约已有另一版本待生效。", "版本 {actual} 正在等待。", "请等待，或先取消。"))
    NOT_A_PLUGIN = (421, Retry.NEVER,
        ("Nothing was decided: only the running contract of a plugin can be taken out.",
         "Their numbers begin with {limit}; asked was {actual}.",
         "See: coopd contract ls"),
        ("未作决定：只能移除正在运行的插件合约。",
         "其编号从 {limit} 起，请求 {actual}。",
         "查看：coopd contract ls"))
    STILL_HOLDS = (422, Retry.LATER,
        ("Nothing was decided: the contract still has money or jobs.",
         "The contract still has money or jobs, so it is not taken out: {actual}.",
         "Pay out or move what it holds and cancel its jobs, by its own methods."),
        ("未作决定：这个合约仍有资金或定时任务。",
         "技术说明的原文是“The contract still has money or jobs, so it is not taken out”：{actual}。",
         "请先用其自身方法付清资金并取消定时任务。"))
    WAY_BACK = (423, Retry.NEVER,
        ("Nothing was decided: the way back from BFT to Raft has a door of its own.",
         "The way back from BFT to Raft has a door of its own, and no other use: {actual}.",
         "Use registry.return_to_raft and registry.cancel_return for it, and for nothing else."),
        ("未作决定：从 BFT 退回 Raft 须走专门的入口。",
         "技术说明的原文是“The way back from BFT to Raft has a door of its own, and no other use”：{actual}。",
         "请只在这时使用 registry.return_to_raft 与 registry.cancel_return。"))
    FOR_MEMBERS = (424, Retry.NEVER,
        ("This is for members to decide; the council has no part in it.",
         "This is for members to decide; the council has no part in it: {actual}.",
         "Propose it to the members: coop propose"),
        ("这件事由社员决定，不归理事会。",
         "技术说明的原文是“This is for members to decide; the council has no part in it”：{actual}。",
         "请向社员提案：coop propose"))
    # fmt: on
