"""The Chinese of texts that `node/` quotes and does not write; `translation.py` recognises them."""

from typing import Final

from node.common.i18n.message import Template

LIBRARIES: Final = (
    Template("{subject}: {text}", "{subject}：{text}"),
    Template("{text} - at {path}", "{text}（位置 {path}）"),
    Template("[Errno 2] No such file or directory", "[Errno 2] 没有这个文件或文件夹"),
    Template("No such file or directory", "没有这个文件或文件夹"),
    Template("File exists", "文件已存在"),
    Template("Is a directory", "这是文件夹，不是文件"),
    Template("Not a directory", "路径中有一段不是文件夹"),
    Template("Permission denied", "没有权限"),
    Template(
        "Unknown command {typed}. Did you mean {close}? Available commands: {commands}",
        "没有命令 {typed}。是否指 {close}？现有命令：{commands}",
    ),
    Template(
        "Unknown command {typed}. Available commands: {commands}", "没有命令 {typed}。现有命令：{commands}"
    ),
    Template("Unknown option: {typed}. Did you mean {close}?", "没有选项 {typed}。是否指 {close}？"),
    Template("Unknown option: {typed}", "没有选项 {typed}"),
    Template("Command {command} parameter {name} requires an argument", "命令 {command} 缺少参数 {name}"),
    Template("Parameter {name} requires an argument", "参数 {name} 缺少值"),
    Template("Parameter {name} specified multiple times", "参数 {name} 出现了多次"),
    Template("Unused Tokens: {typed}", "多出的参数：{typed}"),
    Template(
        "Invalid value for {name}: unable to convert {typed} into {kind}",
        "{name} 的值无效：{typed} 不是 {kind}",
    ),
    Template(
        "Invalid value for {name}: unable to convert {typed} into int", "{name} 的值无效：{typed} 不是整数"
    ),
    Template(
        "Invalid value {typed} for {name}. Choose from: {choices}",
        "{typed} 不是 {name} 的有效值。可选：{choices}",
    ),
)
"""Of the operating system, msgspec and cyclopts."""

CORE: Final = (
    Template("this transaction has run", "这笔业务已经办理"),
    Template("for {signed}, this is {chain}", "它是为 {signed} 签的，这里是 {chain}"),
    Template("limit {limit}, the envelope alone takes {gas}", "上限为 {limit}，仅受理就需要 {gas}"),
    Template("the payer does not exist", "付款人还没有开户"),
    Template("the sponsor does not exist", "代付的人还没有开户"),
    Template(
        "actor {actor}: the policy of its address is not revealed", "{actor} 号签名人还没有公开签名规则"
    ),
    Template("valid until {until}, block time {now}", "有效至 {until}，账本时间是 {now}"),
    Template("{seconds} s ahead, limit {limit} s", "还有 {seconds} 秒，上限为 {limit} 秒"),
    Template(
        "lane {lane}: sequence {sequence}, last was {last}",
        "通道 {lane} 的序号是 {sequence}，上一个是 {last}",
    ),
    Template("{gas} gas above the free quota", "计算量超出免费额度 {gas}"),
    Template(
        "offers {offer} a million gas, the price is {price}", "每百万计算量愿付 {offer}，价格是 {price}"
    ),
    Template("actor {actor} does not exist", "{actor} 号签名人还没有开户"),
    Template(
        "actor {actor}: the revealed policy is not the one of its address",
        "{actor} 号签名人公开的签名规则与账号不符",
    ),
    Template("actor {actor}: signed by a key not in its policy", "{actor} 号签名人用的不是这个账户的密钥"),
    Template("actor {actor}: signed by an adviser", "{actor} 号签名人用的是顾问的密钥"),
    Template("the signatures do not satisfy {count} actors", "还有 {count} 个账户的签名不够"),
    Template("keys of browsers sign once version 2 of auth runs", "启用 auth 第 2 版后，浏览器才能签名"),
    Template("{size} bytes, limit {limit}", "有 {size} 字节，上限为 {limit}"),
    Template("the human part must be {rule}", "开头须是 {rule}"),
    Template("longer than {most} characters", "超过 {most} 个字符"),
    Template("a character outside printable ASCII", "其中有不是字母或数字的字符"),
    Template("upper and lower case are mixed", "大写和小写混在一起"),
    Template("no human part before the separator 1", "缺少开头的部分"),
    Template("fewer than {least} characters after the separator", "太短，开头之后不到 {least} 个字符"),
    Template("a character that is not in the alphabet of bech32", "其中有账号不用的字符"),
    Template("the checksum is wrong: probably a typing error", "校验不通过，可能输错了"),
    Template("the data must be {size} bytes", "长度不对，应有 {size} 字节"),
    Template("the padding bits are not zero", "末尾的填充位不是零"),
)
"""Details of `Rejected` in `protocol/`, which is English only. A test holds each to its source."""
