"""Errors of registry, with their messages in English and Chinese."""

from protocol.vm.errors import ContractError, Retry


class RegistryError(ContractError):
    """Why a call of registry fails."""

    # fmt: off
    CHANGE_PENDING = (401, Retry.LATER,
        ("Nothing was decided: another epoch change is already scheduled.",
         "Only one change can be pending at a time; that one seals the epoch at block {actual}.",
         "Wait for it, or cancel it: coopd consensus migrate cancel"),
        ("未作决定：已有另一项换届。",
         "同一时间只能有一项变更；这项变更在区块 {actual} 交接。",
         "请等待，或取消：coopd consensus migrate cancel"))
    NO_CHANGE = (402, Retry.NEVER,
        ("Nothing was cancelled: no epoch change is scheduled.",
         "It has already taken place, was cancelled, or was never scheduled.",
         "See: coopd consensus status"),
        ("未取消：没有已决定的换届。",
         "换届已经完成或取消，或者从未决定。",
         "查看：coopd consensus status"))
    TOO_FEW = (403, Retry.CHANGE,
        ("Nothing was decided: BFT needs more validators.",
         "At least {limit} are required; this change has {actual}.",
         "Add operators that are ready: --add NAME"),
        ("未作决定：BFT 需要更多验证者。",
         "至少 {limit} 个；本次变更有 {actual} 个。",
         "加入已就绪的运营方：--add NAME"))
    NOT_READY = (404, Retry.LATER,
        ("A validator is not ready.",
         "It must declare that it is ready with its key {actual}, within {limit} blocks.",
         "On its node, run: coopd validator ready"),
        ("有验证者尚未就绪。",
         "须由密钥 {actual} 在 {limit} 个区块内声明。",
         "在那个节点上执行：coopd validator ready"))
    TWICE = (405, Retry.CHANGE,
        ("Nothing was decided: an operator would sign blocks twice.",
         "Two validators share an operator, a consensus key or a node key.",
         "List each operator, key and node only once."),
        ("未作决定：有运营方会重复签名。",
         "有两个验证者的运营方、共识密钥或节点密钥相同。",
         "每家运营方、密钥和节点只写一次。"))
    OTHER_KEY = (406, Retry.CHANGE,
        ("The keys do not belong together.",
         "The address does not match the node key, or the consensus key did not sign: {actual}.",
         "Run this on the node that has both keys: coopd validator ready"),
        ("密钥不相符。",
         "地址与节点密钥不符，或共识密钥没有签名：{actual}。",
         "请在持有两把密钥的节点上执行：coopd validator ready"))
    PAUSE_TERMS = (407, Retry.CHANGE,
        ("The pause was refused.",
         "It is too long, or too soon after the last one: the limit is {limit}, but {actual} was requested.",
         "Pause for a shorter time, or wait until seven days have passed."),
        ("不能这样暂停。",
         "暂停太久，或离上次暂停太近：界限 {limit}，请求 {actual}。",
         "请缩短时间，或等满七天。"))
    NOT_PAUSED = (408, Retry.NEVER,
        ("Nothing was resumed: it is not paused.",
         "The pause of method {actual} has ended, or it was never paused.",
         "See the query registry.paused."),
        ("未恢复：这项功能没有暂停。",
         "方法 {actual} 的暂停已经结束，或者从未暂停。",
         "查看 registry.paused。"))
    SEAL_TERMS = (409, Retry.CHANGE,
        ("The epoch cannot be sealed at that point.",
         "The seal is too soon or too far ahead: the limit is {limit}, but {actual} was requested.",
         "Choose another --delay or --at-height, or leave them out."),
        ("不能在这个时刻交接。",
         "交接时刻太早或太晚：界限 {limit}，请求 {actual}。",
         "请另选 --delay 或 --at-height，或不指定。"))
    ENGINE_UNSUPPORTED = (410, Retry.LATER,
        ("A validator's software does not support the engine.",
         "The node with the key {actual} did not list this engine when it declared that it was ready.",
         "Upgrade that node, then run on it: coopd validator ready"),
        ("有验证者的软件不支持这个引擎。",
         "密钥为 {actual} 的节点声明就绪时，没有列出这个引擎。",
         "升级那个节点，然后执行：coopd validator ready"))
    NO_PARAMETER = (411, Retry.CHANGE,
        ("There is no such parameter.", "The name given was {actual}.", "See: coopd params ls"),
        ("没有这个参数。", "填写的名称是 {actual}。", "查看：coopd params ls"))
    OUT_OF_BOUNDS = (412, Retry.CHANGE,
        ("The value is outside its bounds.",
         "The bound is {limit}, but {actual} was requested.",
         "See the bounds: coopd params ls"),
        ("数值超出范围。",
         "界限 {limit}，请求 {actual}。",
         "查看范围：coopd params ls"))
    FOUNDING_ONLY = (413, Retry.NEVER,
        ("The parameter was fixed at genesis.",
         "{actual} can only be set in the genesis file.",
         "It cannot be changed on this chain."),
        ("这个参数自创立起固定。",
         "{actual} 只能在创立时设定。",
         "无法更改：这本账上不可变。"))
    HEIGHT_TERMS = (414, Retry.CHANGE,
        ("It cannot take effect at that height.",
         "The height is too soon or too far ahead: the limit is {limit}, but {actual} was requested.",
         "Choose another height, or 0 for the earliest possible."),
        ("不能从这个高度生效。",
         "高度太近或太远：界限 {limit}，请求 {actual}。",
         "请另选高度，或用 0 表示最早。"))
    SAME_VERSION = (415, Retry.NEVER,
        ("Nothing was decided: that version is not newer.",
         "Version {limit} is running, and {actual} was requested.",
         "Specify a higher version."),
        ("未作决定：这个版本并不更新。", "现行版本 {limit}，请求 {actual}。", "请写更高的版本。"))
    SUSPENDED = (416, Retry.CHANGE,
        ("A validator is suspended.",
         "There is evidence against a validator, and its suspension has not been lifted: {actual}.",
         "See: coopd validator evidence"),
        ("有验证者已被停权。",
         "账上有 {actual} 的违规证据，停权尚未解除。",
         "查看：coopd validator evidence"))
    NOT_SUSPENDED = (417, Retry.NEVER,
        ("The operator is not suspended.",
         "{actual} was never suspended, or the suspension has already been lifted.",
         "See: coopd validator evidence"),
        ("这家运营方没有不良记录。",
         "{actual} 从未被停权，或者停权已经解除。",
         "查看：coopd validator evidence"))
    NO_UPGRADE = (418, Retry.LATER,
        ("No such upgrade is scheduled.",
         "No pending upgrade matches the contract, version or fingerprint; {actual} was requested.",
         "See the query registry.upgrades."),
        ("没有已决定的这项升级。",
         "待生效的升级中，没有合约、版本和哈希值都相符的；请求 {actual}。",
         "查看 registry.upgrades。"))
    NO_VALIDATOR = (419, Retry.NEVER,
        ("Only a validator of the current epoch can declare that.",
         "The node key {actual} is not in the current validator set.",
         "Declare it on a node that is currently a validator."),
        ("只有本届的验证者可以声明。",
         "节点密钥 {actual} 不在本届名单中。",
         "请在本届运营方的节点上声明。"))
    UPGRADE_PENDING = (420, Retry.LATER,
        ("Another version of the contract is already scheduled.",
         "Version {actual} is pending.",
         "Wait for it, or cancel it first."),
        ("这个合约已有另一版本待生效。", "版本 {actual} 正在等待。", "请等待，或先取消。"))
    NOT_A_PLUGIN = (421, Retry.NEVER,
        ("Nothing was decided: only a running plugin contract can be removed.",
         "Plugin contract numbers start at {limit}, but {actual} was requested.",
         "See: coopd contract ls"),
        ("未作决定：只能移除正在运行的插件合约。",
         "其编号从 {limit} 起，请求 {actual}。",
         "查看：coopd contract ls"))
    STILL_HOLDS = (422, Retry.LATER,
        ("Nothing was decided: the contract still has money or jobs.",
         "Removing it would leave behind a balance, a hold or a job with no methods to handle it: {actual}.",
         "Use the contract's own methods to pay out or move what it holds and to cancel its jobs."),
        ("未作决定：这个合约仍有资金或定时任务。",
         "移除后，剩下的余额、预留款或定时任务将无法处理：{actual}。",
         "请先用其自身方法付清资金并取消定时任务。"))
    WAY_BACK = (423, Retry.NEVER,
        ("Nothing was decided: returning from BFT to Raft has its own methods.",
         "The method that was called does not apply to a change to engine {actual} (1 is Raft, 2 is BFT).",
         "Use registry.return_to_raft and registry.cancel_return for it, and for nothing else."),
        ("未作决定：从 BFT 退回 Raft 须用专门的方法。",
         "调用的方法不适用于这次变更；目标引擎是 {actual}（1 为 Raft，2 为 BFT）。",
         "请只在这时使用 registry.return_to_raft 与 registry.cancel_return。"))
    FOR_MEMBERS = (424, Retry.NEVER,
        ("This is for the members to decide, not the board.",
         "The members have taken control of this method, or made the decision by a vote.",
         "Propose it to the members: coop propose"),
        ("这件事由社员决定，不归理事会。",
         "社员已收回这项权限，或者这项决议由社员表决通过。",
         "请向社员提案：coop propose"))
    NOT_A_MODULE = (425, Retry.NEVER,
        ("Nothing was decided: that is not one of the modules supplied with coopd.",
         "Contract {actual} is built in, or comes from a plugin.",
         "List the modules: coop modules. Any other contract needs a vote on registry.upgrade."),
        ("未作决定：这不是本程序自带的模块。",
         "合约 {actual} 是内置合约，或者来自插件。",
         "查看模块：coop modules。其他合约须对 registry.upgrade 进行表决。"))
    # fmt: on
