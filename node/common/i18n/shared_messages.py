"""Messages that several modules raise."""

from typing import Final

from node.common.i18n.message import Bilingual, Template

ABOUT: Final = Template("{subject}: {text}", "{subject}：{text}")
A_TEXT: Final = Bilingual("a text", "一段文字")
CHECK_THE_FILE: Final = Bilingual("check the file's name and owner", "请核对文件名和文件的所有者")
CORRECT_THE_LINE: Final = Bilingual("correct that line", "请更正那一行")
HEX_NEEDED: Final = Template(
    "{path}: a hexadecimal value starting with 0x is required", "{path} 须是 0x 开头的十六进制"
)
KEEP_THE_PAPERS: Final = Bilingual("store the ID documents", "保存证件")
MISSING_FILE: Final = Template("{path} is missing.", "{path} 不存在。")
NAME_A_NEW_FILE: Final = Bilingual(
    "specify a new file in an existing folder", "请指定尚不存在的文件，其文件夹须存在"
)
NAME_ONE: Final = Bilingual("choose one of them", "请从中指定一个")
NOBODY: Final = Bilingual("no dormant accounts", "无人")
NONE: Final = Bilingual("none", "无")
NOTHING_PROPOSED: Final = Bilingual("Nothing was proposed.", "未提出任何提案。")
NOTHING_SENT: Final = Bilingual("Nothing was sent.", "没有发送。")
NOTHING_SIGNED: Final = Bilingual("Nothing was signed.", "没有签名。")
NOTHING_WRITTEN: Final = Bilingual("Nothing was written.", "没有写入。")
NO_CLUSTER_MADE: Final = Bilingual("No cluster was created.", "没有建立集群。")
NO_KEY_SAVED: Final = Bilingual("No key was saved.", "没有保存密钥。")
ONE_OF: Final = Template("one of: {names}", "其中之一：{names}")
SEE_LOCALNET_STATUS: Final = Bilingual("see: coopd localnet status", "请看：coopd localnet status")
SENTENCE: Final = Template("{text}.", "{text}。")
SENTENCE_ABOUT: Final = Template("{subject}: {text}.", "{subject}：{text}。")
SIGN_AS_COUNCIL: Final = Bilingual("Sign on behalf of the board and send?", "以理事会的名义签名并提交吗？")
UNREADABLE_FILE: Final = Template("{path} cannot be read.", "无法读取 {path}。")
