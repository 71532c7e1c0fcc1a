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
    "ask_decimals": ("Digits after the point", "小数位数"),
    "ask_zone": ("Time zone", "时区"),
    "ask_offset": (
        "Clocks change there, and the day of the chain never does. Hours ahead of UTC",
        "当地有夏令时，而账目的一天不变。比世界时（UTC）早几小时",
    ),
    "ask_price": ("Price of one share, {0}", "每股股金（{0}）"),
    "ask_who": ("Who are you (one word)", "您的名字（一个词，用拼音）"),
    "ask_passphrase": (
        "Passphrase for your key (it is also the board's, until there are others)",
        "请为您的密钥设一个密码（理事会只有您一人时，也用这个密码）",
    ),
    "ask_again": ("The same once more", "再输入一次"),
    "differ": ("The two are not the same, or empty.", "两次输入不同，或者没有输入。"),
    "on_paper": (
        "Press Enter when they stand on paper; then two of them are asked for: ",
        "抄好后请按回车，然后会问其中两个词：",
    ),
    "ask_word": ("Word {0} of them", "第 {0} 个词"),
    "phrase": (
        "Write these words down and keep them where nobody else looks. They are your key and the board's:\n"
        "whoever has them can do all that you can, and without them a lost computer is a lost key.",
        "请抄下这些词，放在别人看不到的地方。它们就是您和理事会的密钥：\n"
        "谁拿到谁就能代您办事；电脑丢了，没有它们就找不回密钥。",
    ),
    "phrase_file": (
        "Your recovery phrase is in {0}: copy it to paper, then remove the file.",
        "恢复词在 {0} 中：请抄到纸上，再删除这个文件。",
    ),
    "not_that_word": ("That is another word; look at what you wrote.", "不是这个词，请看您抄下的内容。"),
    # The summary
    "begins": ("{0}, from {1}, {2} time", "{0}，自 {1} 起（{2} 时间）"),
    "trial": (
        "This is a chain to try things out: never for real money.",
        "这本账只供试用，不能用于真实的钱。",
    ),
    "one_operator": (
        "One operator keeps the books: {0}. While that machine stands still, so does the co-op.",
        "由一家运营方记账：{0}。那台机器停下时，本社业务也停。",
    ),
    "operators": (
        "{0} operators keep the books: {1}. {2} must be there; {3} may fail.",
        "由 {0} 家运营方记账：{1}。须有 {2} 家在线；{3} 家可以停机。",
    ),
    "may_lie": ("{0} of them may even lie.", "其中 {0} 家作假也不影响账目。"),
    "none_may_lie": (
        "None of them may lie (for that: bft, four).",
        "任何一家都不能作假（要防作假：用 bft，至少四家）。",
    ),
    "one_on_board": ("{0} alone is the board.", "理事会只有 {0} 一人。"),
    "board": (
        "{0} people are the board; any {1} decide together: {2}.",
        "理事会有 {0} 人，任意 {1} 人共同决定：{2}。",
    ),
    "shares": ("A member holds {0} to {1} shares of {2}.", "每位社员持有 {0} 至 {1} 股，每股 {2}。"),
    "entry_fee": ("Who joins pays {0} once.", "入社时另交一次入社费 {0}。"),
    "savings": ("{0} earns {1} a year.", "{0}：年利率 {1}。"),
    "loan": (
        "{2}: who borrows {0} for {1} instalments pays {3} interest and {4} in fees; {5} first, {6} last.",
        "{2}：借 {0}，分 {1} 期，共付利息 {3}、费用 {4}；第一期还 {5}，最后一期还 {6}。",
    ),
    "cashiers": (
        "A cashier holds {0} and takes in {1} a day at most; above {2} a second one confirms.",
        "一名出纳最多持有现金 {0}，一天最多收进 {1}；超过 {2} 须另一名出纳复核。",
    ),
    "unusual": ("Not usual for a {0}: {1} is {2} (usual {3}).", "与{0}的惯例不同：{1} 为 {2}（惯例 {3}）。"),
    # What was made
    "founded": ("{0} is founded on this machine.", "{0} 已在这台机器上创立。"),
    "chain": ("chain", "账本名"),
    "number": ("number", "创立号"),
    "next": (
        "Next: coopd run        then, in a second terminal: coop me\n"
        "If the co-op has books already, bring them before anybody joins: coopd books read FOLDER",
        "下一步：coopd run        然后在另一个终端：coop me\n"
        "如果本社已有旧账，请在有人入社之前导入：coopd books read 文件夹",
    ),
    "written": ("Wrote {0}: every value is in it.", "已写好 {0}，每一项都在里面。"),
    "filled": (
        "{0} has every value now; what it said before is beside it.",
        "{0} 已补全；原来的内容另存在旁边。",
    ),
    "complete": ("{0} has every value already.", "{0} 每一项都已写明。"),
    "next_new": (
        "Next: read it with the board, put all cards into {0}/cards, then: coopd found make {0}",
        "下一步：与理事会一起核对，把所有卡片放进 {0}/cards，然后执行：coopd found make {0}",
    ),
    "card": (
        "Wrote {0}: send it to the secretary. It holds no secret.",
        "已写好 {0}：请交给秘书。里面没有任何秘密。",
    ),
    "next_make": (
        "Next: send all of {0} to everybody; each one types: coopd found check {0}, or coop found check {0}",
        "下一步：把 {0} 整个发给每个人，各自执行：coopd found check {0}，或 coop found check {0}",
    ),
    "next_dry": ("Nothing was written: coopd found make {0}", "没有写入。要生成请执行：coopd found make {0}"),
    "you_operator": ("You are operator {0}. Your keys are in it.", "您是运营方 {0}，您的密钥在其中。"),
    "you_board": ("You are {0} of the board. Your key is in it.", "您是理事 {0}，您的密钥在其中。"),
    "you_officer": ("You are the officer {0}. Your key is in it.", "您是任职人员 {0}，您的密钥在其中。"),
    "read_out": (
        "Next: one reads the number on the phone, and all others compare; then each one types:\n"
        "      coopd found accept {0}, or coop found accept {0}",
        "下一步：一人在电话里读出创立号，其他人核对，然后各自执行：\n"
        "      coopd found accept {0}，或 coop found accept {0}",
    ),
    "ask_number": ("The founding number, as you heard it", "您在电话里听到的创立号"),
    "accepted_node": (
        "Accepted. The slip for the minutes is {0}; this node knows the others now.\nNext: coopd run",
        "已接受。会议记录用的凭条是 {0}；本节点已知道其他运营方。\n下一步：coopd run",
    ),
    "accepted_person": (
        "Accepted. The slip for the minutes is {0}.\nNext, when the nodes run: coop connect URL",
        "已接受。会议记录用的凭条是 {0}。\n下一步，等节点运行后：coop connect URL",
    ),
    "wallet": ("Your own keys lie in {0}: export COOP_HOME={0}", "您自己的密钥在 {0}：export COOP_HOME={0}"),
}
KINDS: Final = {
    "village": ("village group", "村互助组"),
    "sacco": ("SACCO", "存贷合作社"),
    "credit-union": ("credit union", "信用社"),
    "mutual": ("mutual", "互助社"),
    "producers": ("producers' co-op", "生产者合作社"),
}


def say(language: str, name: str, *values: object) -> str:
    """Return a text in a language, `zh` or any other for English, with its values in place."""
    return WORDS[name][language == "zh"].format(*values)
