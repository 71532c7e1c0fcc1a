"""What is said about letters, devices and the members' page, in Chinese: read by `zh_shell.py`."""

from typing import Final

DESK_SENTENCES: Final = (
    # Letters and claims
    ("code on the letter", "信上的开户码"),
    ("This code has a typing error", "开户码输入有误"),
    (
        "its last four signs do not fit the others, or it is of another co-op",
        "最后四位与前面的不符，或它属于别的合作社",
    ),
    ("compare it with the letter, sign by sign", "请对照信件逐位检查"),
    (
        "Tell the desk the check number {}. Once it has confirmed: {}",
        "请把核对号 {} 告诉柜台。柜台确认后：{}",
    ),
    (
        "The claim waits at this gateway, but its file was not written",
        "开通申请已交到这个网关，但文件没有写成",
    ),
    ("{}: it holds no claim", "{}：里面没有开通申请"),
    (
        "ask the member for the file of: coop claim --out FILE",
        "请向社员索取 coop claim --out FILE 生成的文件",
    ),
    ("Member {} acts only beside {}; times: {}", "{} 号社员只经 {} 办理，共 {} 次"),
    ("Nobody acts at one desk alone", "没有只经一名柜台人员办理的社员"),
    ("No letter was made", "没有生成开户信"),
    ("{} exists, or its folder does not", "{} 已存在，或它的文件夹不存在"),
    (
        "you hold the office desk: with the code you could act for the member alone",
        "您担任柜台职务，知道开户码就能独自动用社员的账户",
    ),
    (
        "ask a colleague without that office, or let the member draw a code on the page",
        "请交给不担任这个职务的同事，或请社员在页面上自己生成开户码",
    ),
    ("Member {}, account {}. Print {}, then delete it", "{} 号社员，账号 {}。请打印 {}，然后删除它"),
    ("It counts in seven days, if another one of the board types: {}", "七天后生效，还须另一位理事执行：{}"),
    ("No claim waits", "没有待开通的账户"),
    ("{} wants to join: a registrar takes the application first", "{} 想入社，先由登记员受理申请"),
    ("Member {} ({}) waits with a letter", "{} 号社员（{}）凭开户信等待开通"),
    (
        "Compare the papers with the register: this device will sign for the account, and no earlier one",
        "请核对证件。这台设备将能为账户签名，原来的设备全部失效",
    ),
    ("no claim with the check number {} waits for you at this gateway", "这台服务器上没有核对号为 {} 的待办"),
    (
        "read it again, and let the member use the same gateway; see: {}",
        "请再看一遍，并请社员使用同一台服务器。查看：{}",
    ),
    ("The member pays {} to {}", "这位社员将付给 {1} {0}"),
    (
        "a letter counts together with somebody else who holds the office desk",
        "开户信须由另一位担任柜台职务的人共同签名",
    ),
    ("ask one of them to do it", "请交给他们办理"),
    ("a call is empty, or a quote in it is not closed", "有一项是空的，或引号没有配对"),
    ("{} shall sign, and {} different key holders are named", "须有 {} 人签名，而列出了 {} 位不同的签名人"),
    ("name each key holder once; at least two sign together", "请把每位签名人列一次，至少两人共同签名"),
    ("The copy of the register cannot be opened", "名册副本打不开"),
    ("it was changed, or is sealed for somebody else", "它被改动过，或是给别人的"),
    ("ask the registrar for a new one: {}", "请登记员重新生成：{}"),
    ("ask the officer to type: {}", "请这位柜台人员执行：{}"),
    # Devices
    ("the coop program", "coop 程序"),
    ("key of a browser", "浏览器密钥"),
    ("passkey", "指纹、人脸或锁屏密码"),
    ("this is not the key of a browser", "这不是浏览器的公钥"),
    ("copy all of it from the page: 0x and 66 signs", "请从页面完整复制：0x 加 66 位"),
    (
        "The device with the check number {} will be able to spend all your money",
        "核对号为 {} 的设备将能动用您所有的钱",
    ),
    ("no other device has the check number {}", "没有核对号为 {} 的其他设备"),
    ("several keys sign for this account together", "这个账户由几把密钥共同签名"),
    ("keys of browsers sign once version 2 of auth runs", "启用 auth 第 2 版后，浏览器才能签名"),
    # The page
    ("This is not the page of this release", "这不是本版本的页面"),
    ("{} serves another {}", "{} 提供的 {} 不一样"),
    ("{} serves the page {} of this release", "{} 提供的是本版本的页面 {}"),
    (
        "compare the versions with coop nodes; if they are equal, sign nothing there and tell the board",
        "请用 coop nodes 比较版本。如果版本相同，不要在那里签名，并告诉理事会",
    ),
    ("The certificate of the gateway cannot be used", "网关的证书无法使用"),
    ("{} with the key {}: {}", "{} 和密钥 {}：{}"),
    (
        "name PEM files without a passphrase in gateway_tls_certificate and gateway_tls_key",
        "请在 gateway_tls_certificate 和 gateway_tls_key 中指定没有口令的 PEM 文件",
    ),
)
