"""Texts of founding in English and Chinese: questions, the summary, and next steps."""

from typing import Final

WORDS: Final[dict[str, tuple[str, str]]] = {
    # The questions of one sitting
    "ask_name": ("Name of the co-operative", "合作社名称"),
    "ask_kind": (
        "Kind  1 village group  2 SACCO  3 credit union  4 mutual  5 producers' co-op",
        "类型  1 村互助组  2 存贷合作社  3 信用社  4 互助社  5 生产者合作社",
    ),
    "ask_currency": ("Currency (three letters)", "币种（三个字母）"),
    "ask_decimals": ("Decimal places", "小数位数"),
    "ask_zone": ("Time zone", "时区"),
    "ask_offset": (
        "That zone changes its clocks, but the ledger uses a fixed offset. Hours ahead of UTC",
        "当地有夏令时，而账目的一天不变。比世界时（UTC）早几小时",
    ),
    "ask_price": ("Price of one share, {0}", "每股股金（{0}）"),
    "ask_who": ("Your name (one word)", "您的名字（一个词，用拼音）"),
    "ask_passphrase": (
        "Passphrase for your key (also used for the board's key until others join the board)",
        "请为您的密钥设一个密码（理事会只有您一人时，也用这个密码）",
    ),
    "ask_again": ("Repeat the passphrase", "再输入一次"),
    "differ": ("The passphrases do not match, or are empty.", "两次输入不同，或者没有输入。"),
    "on_paper": (
        "Press Enter when you have written them down; you will then be asked for two of them: ",
        "抄好后请按回车，然后会问其中两个词：",
    ),
    "ask_word": ("Word number {0}", "第 {0} 个词"),
    "phrase": (
        "Write these words down and keep them somewhere private. They restore your key and the "
        "board's:\nanyone who has them can act as you, and they are the only way to recover the keys if this "
        "computer is lost.",
        "请抄下这些词，放在别人看不到的地方。它们就是您和理事会的密钥：\n"
        "谁拿到谁就能代您办事；电脑丢了，没有它们就找不回密钥。",
    ),
    "phrase_file": (
        "Your recovery phrase is in {0}: write it down on paper, then delete the file.",
        "恢复词在 {0} 中：请抄到纸上，再删除这个文件。",
    ),
    "not_that_word": (
        "That word does not match; check what you wrote down.",
        "不是这个词，请看您抄下的内容。",
    ),
    # The summary
    "begins": ("{0}, from {1}, {2} time", "{0}，自 {1} 起（{2} 时间）"),
    "trial": (
        "This is a test chain: never use it for real money.",
        "这本账只供试用，不能用于真实的钱。",
    ),
    "one_operator": (
        "One operator runs the ledger: {0}. While that machine is down, the co-op cannot do business.",
        "由一家运营方记账：{0}。那台机器停下时，本社业务也停。",
    ),
    "operators": (
        "{0} operators run the ledger: {1}. {2} must be online; {3} may fail.",
        "由 {0} 家运营方记账：{1}。须有 {2} 家在线；{3} 家可以停机。",
    ),
    "may_lie": (
        "The ledger stays correct even with {0} of them acting dishonestly.",
        "其中 {0} 家作假也不影响账目。",
    ),
    "none_may_lie": (
        "All of them must be honest (tolerating a dishonest one needs bft and four operators).",
        "任何一家都不能作假（要防作假：用 bft，至少四家）。",
    ),
    "one_on_board": ("{0} is the only board member.", "理事会只有 {0} 一人。"),
    "board": (
        "The board has {0} members, any {1} of whom can decide together: {2}.",
        "理事会有 {0} 人，任意 {1} 人共同决定：{2}。",
    ),
    "shares": ("A member holds {0} to {1} shares of {2} each.", "每位社员持有 {0} 至 {1} 股，每股 {2}。"),
    "entry_fee": ("New members pay a one-off entry fee of {0}.", "入社时另交一次入社费 {0}。"),
    "savings": ("{0} earns {1} a year.", "{0}：年利率 {1}。"),
    "loan": (
        "{2}: a loan of {0} over {1} instalments costs {3} in interest and {4} in fees; the first instalment "
        "is {5}, the last {6}.",
        "{2}：借 {0}，分 {1} 期，共付利息 {3}、费用 {4}；第一期还 {5}，最后一期还 {6}。",
    ),
    "cashiers": (
        "A cashier may hold up to {0} and take in up to {1} a day; amounts above {2} need a second cashier's "
        "confirmation.",
        "一名出纳最多持有现金 {0}，一天最多收进 {1}；超过 {2} 须另一名出纳复核。",
    ),
    "unusual": ("Unusual for a {0}: {1} is {2} (usually {3}).", "与{0}的惯例不同：{1} 为 {2}（惯例 {3}）。"),
    # What was made
    "founded": ("{0} has been founded on this machine.", "{0} 已在这台机器上创立。"),
    "chain": ("chain", "账本名"),
    "number": ("number", "创立号"),
    "next": (
        "Next: coopd run        then, in a second terminal: coop me\nIf the co-op has existing records, "
        "import them before any member joins: coopd import check FOLDER",
        "下一步：coopd run        然后在另一个终端：coop me\n"
        "如果本社已有旧账，请在有人入社之前导入：coopd import check 文件夹",
    ),
    "written": ("Wrote {0} with all values filled in.", "已写好 {0}，每一项都在里面。"),
    "filled": (
        "{0} now has all values filled in; the previous version is saved next to it.",
        "{0} 已补全；原来的内容另存在旁边。",
    ),
    "complete": ("{0} already has all values filled in.", "{0} 每一项都已写明。"),
    "next_new": (
        "Next: review it with the board, put all key cards into {0}/cards, then run: coopd found make {0}",
        "下一步：与理事会一起核对，把所有卡片放进 {0}/cards，然后执行：coopd found make {0}",
    ),
    "card": (
        "Wrote {0}: send it to the secretary. It contains no secrets.",
        "已写好 {0}：请交给秘书。里面没有任何秘密。",
    ),
    "next_make": (
        "Next: send the whole of {0} to all founders; each of them runs: coopd found check {0}, or coop "
        "found check {0}",
        "下一步：把 {0} 整个发给每个人，各自执行：coopd found check {0}，或 coop found check {0}",
    ),
    "next_dry": (
        "Nothing was written. To write the files, run: coopd found make {0}",
        "没有写入。要生成请执行：coopd found make {0}",
    ),
    "you_operator": (
        "You are operator {0}. Your keys are in the genesis file.",
        "您是运营方 {0}，您的密钥在其中。",
    ),
    "you_board": (
        "You are board member {0}. Your key is in the genesis file.",
        "您是理事 {0}，您的密钥在其中。",
    ),
    "you_officer": (
        "You are officer {0}. Your key is in the genesis file.",
        "您是任职人员 {0}，您的密钥在其中。",
    ),
    "read_out": (
        "Next: one founder reads out the genesis fingerprint by phone and the others compare it; then each "
        "runs:\n      coopd found accept {0}, or coop found accept {0}",
        "下一步：一人在电话里读出创立号，其他人核对，然后各自执行：\n"
        "      coopd found accept {0}，或 coop found accept {0}",
    ),
    "ask_number": ("The genesis fingerprint, as it was read out to you", "您在电话里听到的创立号"),
    "accepted_node": (
        "Accepted. The signed acceptance for the minutes is {0}; this node now knows its peers.\nNext: coopd "
        "run",
        "已接受。会议记录用的凭条是 {0}；本节点已知道其他运营方。\n下一步：coopd run",
    ),
    "accepted_person": (
        "Accepted. The signed acceptance for the minutes is {0}.\nNext, once the nodes are running: coop "
        "connect URL",
        "已接受。会议记录用的凭条是 {0}。\n下一步，等节点运行后：coop connect URL",
    ),
    "wallet": (
        "Your own keys are stored in {0}: export COOP_HOME={0}",
        "您自己的密钥在 {0}：export COOP_HOME={0}",
    ),
}
KINDS: Final = {
    "village": ("village group", "村互助组"),
    "sacco": ("SACCO", "存贷合作社"),
    "credit-union": ("credit union", "信用社"),
    "mutual": ("mutual", "互助社"),
    "producers": ("producers' co-op", "生产者合作社"),
}


def tr(language: str, name: str, *values: object) -> str:
    """Return a text in a language, `zh` or any other for English, with its values in place."""
    return WORDS[name][language == "zh"].format(*values)
