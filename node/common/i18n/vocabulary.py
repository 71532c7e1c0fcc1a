"""Which Chinese words a co-op has for savings, loans and interest.

In China only a licensed co-op takes 存款, gives 贷款 and pays 利息; a mutual fund has other words. All
sentences are written in the first set and reworded before their gaps are filled, so that names stay. A
process serves one co-op, and chooses once. `gateway/web/locales/zh.js` has the same table for the page.
"""

import re
from typing import Final

LICENSED: Final = "licensed"
MUTUAL: Final = "mutual"
VOCABULARIES: Final = (LICENSED, MUTUAL)

# What the co-op itself has at a bank keeps its name.
MUTUAL_WORDS: Final = {
    "银行存款": "银行存款",
    "存款银行": "存款银行",
    "存款": "互助金",
    "贷款": "借款",
    "贷给": "借给",
    "利息": "占用费",
    "利率": "占用费率",
    "本息": "本金和占用费",
    "计息": "计费",
    "罚息": "逾期占用费",
}

_chosen = LICENSED


def choose_vocabulary(name: str) -> None:
    """Let this process speak in one of `VOCABULARIES`."""
    global _chosen
    _chosen = name


def reword(sentence: str, vocabulary: str = "") -> str:
    """Return a translated sentence, its placeholders still open, in a vocabulary; by default the co-op's."""
    if (vocabulary or _chosen) != MUTUAL:
        return sentence
    return re.sub("|".join(MUTUAL_WORDS), lambda found: MUTUAL_WORDS[found[0]], sentence)
