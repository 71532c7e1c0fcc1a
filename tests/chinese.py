"""Tell a Chinese text from one that has English left in it."""

import re

HAN = re.compile(r"[\u4e00-\u9fff]")
COMMAND = re.compile(r"(?:coopd?|systemctl) [^，；。]*")
ENGLISH = re.compile(r"[a-z]{2,} [a-z]{2,} [a-z]{2,}")


def is_chinese(text: str) -> bool:
    """Return whether a sentence was said in Chinese, and not just its joints; commands stay as they are."""
    return HAN.search(text) is not None and ENGLISH.search(COMMAND.sub("", text)) is None
