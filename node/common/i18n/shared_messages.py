"""Messages that several modules raise."""

from typing import Final

from node.common.i18n.message import _

ABOUT: Final = _("{subject}: {text}")
A_TEXT: Final = _("a text")
CHECK_THE_FILE: Final = _("check the file's name and owner")
CORRECT_THE_LINE: Final = _("correct that line")
HEX_NEEDED: Final = _("{path}: a hexadecimal value starting with 0x is required")
KEEP_THE_PAPERS: Final = _("store the ID documents")
MISSING_FILE: Final = _("{path} is missing.", "shared messages")
NAME_A_NEW_FILE: Final = _("specify a new file in an existing folder")
NAME_ONE: Final = _("choose one of them")
NOBODY: Final = _("nobody")
NONE: Final = _("none")
NOTHING_PROPOSED: Final = _("Nothing was proposed.")
NOTHING_SENT: Final = _("Nothing was sent.")
NOTHING_SIGNED: Final = _("Nothing was signed.")
NOTHING_WRITTEN: Final = _("Nothing was written.")
NO_CLUSTER_MADE: Final = _("No cluster was created.")
NO_KEY_SAVED: Final = _("No key was saved.")
ONE_OF: Final = _("one of: {names}")
SEE_LOCALNET_STATUS: Final = _("see: coopd localnet status")
SENTENCE: Final = _("{text}.")
SENTENCE_ABOUT: Final = _("{subject}: {text}.")
SIGN_AS_COUNCIL: Final = _("Sign on behalf of the board and send?")
TWO_SENTENCES: Final = _("{first} {second}", "two sentences")
UNREADABLE_FILE: Final = _("{path} cannot be read.")
