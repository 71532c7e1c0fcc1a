"""The form of linked bank accounts."""

import re
from dataclasses import dataclass
from typing import Any, Final

from node.backoffice.terms.context import Coop
from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import (
    Choice,
    Each,
    Money,
    Notation,
    Person,
    Unreadable,
    Values,
    Words,
    YesNo,
    read_text,
)
from node.backoffice.terms.products import CURRENCY
from node.common.i18n.message import _
from node.common.journal.postings import format_day
from node.common.parsing import BadInput, parse_date
from protocol.contracts.bank.keys import digest_number
from protocol.contracts.bank.records import AccountKind
from protocol.money import days_from_date

_EXAMPLE: Final = "debit up to 50 to 5020: ACCOUNT FEE"
_DIGEST: Final = re.compile(r"0x[0-9a-f]{64}")
_RULE: Final = re.compile(r"(debit|credit) up to (.+?) to ([0-9]{4}) ?: ?(.+)", re.IGNORECASE)
_BETWEEN_RULES: Final = re.compile(r"[,;] ?(?=(?:debit|credit) up to )", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class AccountNumber:
    """An account number, of which the chain keeps only a digest; or that digest."""

    def read(self, written: Any, coop: Coop) -> Values:
        if isinstance(written, int) or not re.search("[0-9]", text := read_text(written)):
            raise Unreadable(_("an account number in quotation marks, as the statement has it"))
        return (bytes.fromhex(text[2:]) if _DIGEST.fullmatch(text) else digest_number(text),)

    def write(self, values: Values, coop: Coop) -> Any:
        assert isinstance(values[0], bytes)
        return f"0x{values[0].hex()}"


@dataclass(frozen=True, slots=True)
class Date:
    """A day of the calendar."""

    def read(self, written: Any, coop: Coop) -> Values:
        try:
            day = parse_date(str(written))
        except BadInput:
            raise Unreadable(_("a date such as 2027-02-28")) from None
        return (days_from_date(day.year, day.month, day.day),)

    def write(self, values: Values, coop: Coop) -> Any:
        assert type(values[0]) is int
        return format_day(values[0])


@dataclass(frozen=True, slots=True)
class Balance:
    """An amount that may be below 0."""

    def read(self, written: Any, coop: Coop) -> Values:
        text = read_text(written)
        (size,) = Money().read(text.removeprefix("-"), coop)
        assert type(size) is int
        return (-size if text.startswith("-") else size,)

    def write(self, values: Values, coop: Coop) -> Any:
        return Money().write(values, coop)


@dataclass(frozen=True, slots=True)
class OrEmpty:
    """A value that may be left empty."""

    value: Notation

    def read(self, written: Any, coop: Coop) -> Values:
        return self.value.read(written, coop) if read_text(written) else (None,)

    def write(self, values: Values, coop: Coop) -> Any:
        return "" if values[0] is None else self.value.write(values, coop)


@dataclass(frozen=True, slots=True)
class Rules:
    """Rules such as "debit up to 50.00 to 5020: ACCOUNT FEE"."""

    def read(self, written: Any, coop: Coop) -> Values:
        texts = (
            written if isinstance(written, list) else filter(None, _BETWEEN_RULES.split(read_text(written)))
        )
        rules = []
        for text in texts:
            if not isinstance(text, str) or (found := _RULE.fullmatch(read_text(text))) is None:
                raise Unreadable(_('rules such as "{example}"', example=_EXAMPLE))
            rules.append(
                (found[4], found[1].lower() == "credit", *Money().read(found[2], coop), int(found[3]))
            )
        return (tuple(rules),)

    def write(self, values: Values, coop: Coop) -> Any:
        assert type(values[0]) is tuple
        return [
            f"{'credit' if rule[1] else 'debit'} up to {Money().write(rule[2:3], coop)} "
            f"to {rule[3]!s}: {rule[0]!s}"
            for rule in values[0]
            if type(rule) is tuple
        ]


_KINDS: Final = {word: number for number, word in AccountKind.words().items()}

ACCOUNT: Final = Form(
    "account",
    "bank.link_account",
    (
        Key("name", ("name",), Words(True), _("name shown to members")),
        Key("kind", ("kind",), Choice(_KINDS), _("bank, mpesa, wechat or alipay")),
        CURRENCY,
        Key(
            "custodian",
            ("custodian",),
            OrEmpty(Person()),
            _("whose bank account in the books it is; empty: a new one"),
        ),
        Key(
            "numbers",
            ("numbers",),
            Each(AccountNumber()),
            _("its numbers as statements have them; only digests are kept"),
        ),
        Key("start_day", ("start_day",), Date(), _("entries up to this day are in the books already")),
        Key(
            "opening",
            ("opening",),
            OrEmpty(Balance()),
            _("the bank's balance at the end of that day; empty: as in the books"),
        ),
        Key(
            "rules",
            ("rules",),
            Rules(),
            _('for entries without a reference, as in "{example}"', example=_EXAMPLE),
        ),
        Key("entry_maximum", ("entry_maximum",), Money(), _("largest entry that a connector may post")),
        Key("daily_maximum", ("daily_maximum",), Money(), _("most that a connector may post on one day")),
        Key(
            "automatic_up_to",
            ("automatic_up_to",),
            Money(),
            _("largest pay-out that a connector may send without approval"),
        ),
        Key(
            "payout_columns",
            ("payout_columns",),
            Words(),
            _("columns of the CSV file of pay-outs; empty: the usual file"),
        ),
        Key("closed", ("is_closed",), YesNo(), _("the co-op no longer uses it for payments")),
    ),
    title=_("bank account", "form"),
    set_by="bank.change_account",
    blank="blank",
)
