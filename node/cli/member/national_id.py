"""Prompt for a national identity number without echo, and check it for typing errors."""

import re
import sys
from typing import Final

from node.cli.member.member_session import session
from node.common.failure import Exit, Failure
from node.common.i18n.message import Message, _
from node.wallet.kyc_vault import plain_number

_RESIDENT: Final = r"[1-8][0-9]{5}(19|20)[0-9]{9}[0-9X]"
"""The number of a resident of China (GB 11643): place, day of birth, a count, and the check digit."""


def prompt_national_id() -> str:
    """Read the number: twice and unseen on a terminal, else one line of standard input.

    Raises:
        Failure: the two differ, or the number has a check digit that does not fit.
    """
    if sys.stdin.isatty():
        number = plain_number(session.terminal.secret(_("national ID number")))
        if plain_number(session.terminal.secret(_("again"))) != number:
            raise _mistyped(_("the two numbers differ."))
    else:
        number = plain_number(sys.stdin.readline())
    if re.fullmatch(_RESIDENT, number) and not _has_check_digit(number):
        raise _mistyped(_("its last digit does not match the rest."))
    return number


def _has_check_digit(number: str) -> bool:
    """Check by ISO 7064, MOD 11-2."""
    return sum("0123456789X".index(digit) << place for place, digit in enumerate(reversed(number))) % 11 == 1


def _mistyped(why: Message) -> Failure:
    from node.common.error_catalog import label_of  # It loads all contracts.

    return Failure(
        _("No ID hash was created."),
        why,
        _("enter it as it appears on the ID document"),
        label_of("papers.number"),
        Exit.USAGE,
    )
