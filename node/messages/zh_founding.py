"""What is said when a co-operative cannot be founded, in Chinese: read by `zh_shell.py`.

The English is written in `founding/` and beside the commands of founding.
"""

from typing import Final

FOUNDING_SENTENCES: Final = (
    # Answers
    ("An answer is missing", "还缺一项回答"),
    ("The answer cannot be read", "无法识别这项回答"),
    ("{} is {}; right is {}", "{} 写的是 {}；应为 {}"),
    ("nobody is there to ask, and {} says nothing", "无人可以询问，也没有给出 {}"),
    ("add {}, or type the command at a terminal", "请加上 {}，或在终端中输入命令"),
    ("a name", "一个名称"),
    ("three letters, such as KES", "三个字母，例如 CNY"),
    ("{} to {}", "{} 至 {}"),
    ("{} to {}, or {}", "{} 至 {}，或 {}"),
    ("a zone such as Africa/Nairobi", "一个时区，例如 Asia/Shanghai"),
    ("hours, such as 1 or -3:30", "小时数，例如 1 或 -3:30"),
    ("one word of a-z, 0-9, - and _", "一个词，只用 a-z、0-9、- 和 _"),
    ("more than 0", "大于 0"),
    # One sitting
    ("Nothing was founded: there is a chain already", "没有创立：这里已经有账本"),
    ("{} has one with {} blocks", "{} 中的账本已有 {} 个区块"),
    ("{} has one, and its node runs", "{} 中已有账本，节点正在运行"),
    ("stop the node first", "请先停止节点"),
    (
        "go on with it: coopd run; or put it aside: coopd found --again",
        "继续使用请执行 coopd run；要另行创立请执行：coopd found --again",
    ),
    ("Nothing was founded: your keys need a passphrase", "没有创立：您的密钥需要密码"),
    (
        "nobody is there to type it, and it is never read from the command line",
        "无人可以输入；密码不会从命令行读取",
    ),
    ("add --passphrase-file FILE", "请加上 --passphrase-file 文件"),
    # The ceremony
    ("a number of 40 digits", "40 位数字"),
    ("Nothing was written", "没有写入"),
    ("{} has keys that are not known: {}", "{} 中有不认识的项：{}"),
    ("correct or remove them", "请更正或删除"),
    ("{} says nothing of {}", "{} 中没有写 {}"),
    (
        "write kind, and under [currency] symbol and decimals",
        "请写明 kind，并在 [currency] 下写明 symbol 和 decimals",
    ),
    ("No card was written", "没有制作卡片"),
    ("No card was written: this node has no keys yet", "没有制作卡片：本节点还没有密钥"),
    ("{} is not set up", "{} 还没有设置"),
    ("make it first: {}", "请先执行：{}"),
    (
        "{} at {}, port {}: a name is one word of a-z, 0-9, - and _",
        "{}（{}，端口 {}）：名字是一个词，只用 a-z、0-9、- 和 _",
    ),
    (
        "{} cannot be on a card: a name is one word of a-z, 0-9, - and _",
        "{} 不能写在卡片上：名字是一个词，只用 a-z、0-9、- 和 _",
    ),
    ("Nothing was accepted: this node has another chain", "没有接受：本节点已有另一本账"),
    ("Nothing was accepted: your keys are those of another chain", "没有接受：您的密钥属于另一本账"),
    ("{} is the document of another one", "{} 是另一本账的创立文件"),
    ("use another folder for this co-operative: {}", "请为本社另用一个文件夹：{}"),
    ("take part with a new folder and a new card: {}", "请用新的文件夹和新的卡片参加：{}"),
    ("Do not start: this is not what the others have", "请不要启动：这与别人手里的不一致"),
    ("call them, and compare the folders", "请打电话与其他人核对文件夹"),
    (
        "it is not what founding.toml and the cards give: one of them was changed after it was made",
        "与 founding.toml 和卡片算出的结果不一致：生成后有文件被改动过",
    ),
    (
        "the number typed is not that of this folder: do not start, call the others",
        "输入的创立号与这个文件夹不符：请不要启动，先打电话给其他人",
    ),
    (
        "{} is in it with another key than yours: the card was exchanged; call the others",
        "里面 {} 的密钥不是您的：卡片被换过，请打电话给其他人",
    ),
    (
        "none of your keys is in it; is your card in the folder cards?",
        "里面没有您的密钥；您的卡片在 cards 文件夹中吗？",
    ),
    # Faults of a folder
    ("This founding cannot be used: one thing must be corrected", "这份创立文件不能用：有一处需要更正"),
    ("This founding cannot be used: {} things must be corrected", "这份创立文件不能用：有 {} 处需要更正"),
    ("correct it, then type the same again", "请更正后再运行一次"),
    ("correct it", "请更正"),
    ("{}, line {}", "{} 第 {} 行"),
    ("{} is not known here", "这里没有 {} 这一项"),
    ("[{}] is missing, or is no table", "缺少 [{}] 一节，或写法不对"),
    ("{} of {} can never be reached", "总共 {1} 人，永远凑不齐 {0} 人"),
    ("a chain has 1 to {} operators, here are {}", "运营方须有 1 至 {} 家，这里有 {} 家"),
    ("bft needs {} operators, here are {}", "bft 至少需要 {} 家运营方，这里有 {} 家"),
    ("{} lies ahead; the first block would bear that time", "{} 还没有到；第一个区块会记成那个时间"),
    ("{} is no file of this folder with at most {} bytes", "文件夹中没有 {}，或它超过 {} 字节"),
    ("{}: the contract refuses it: {}", "{}：不符合合约规定：{}"),
    ("{}, limit {}, here {}", "{}，规定为 {}，这里是 {}"),
    ("the chain refuses it: {}", "不符合账本规定：{}"),
    # Cards
    ("operator {}: cards/ has no {}", "运营方 {}：cards/ 中没有 {}"),
    ("board member {}: cards/ has no {}", "理事 {}：cards/ 中没有 {}"),
    ("{} {}: cards/ has no {}", "{} {}：cards/ 中没有 {}"),
    ("changed after it was signed; ask {} for a new one", "签名后被改动过；请 {} 重新提供"),
    ("{} is missing or cannot be read; ask for the card again", "缺少 {} 或无法识别；请对方重新提供"),
    ("its form is not {}; ask for a card of this version", "格式不是第 {} 版；请对方用同一版本重新制作"),
    ("a card has no field {}", "卡片中不应有 {} 这一项"),
    ("{} cards, the limit is {}", "有 {} 张卡片，上限为 {} 张"),
    ("there is another {} card of {}", "{1} 已另有一张 {0} 卡片"),
    ("it has a public demo key: anybody can sign", "这是公开的演示密钥：谁都可以用它签名"),
    ("{} and {} have the same key", "{} 和 {} 的密钥相同"),
)
