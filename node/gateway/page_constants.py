"""The limits, statuses and error codes that the pages share with the ledger, as the module `constants.js`.

A script writes `MemberStatus.DECEASED` or `Limit.TX_GAS`. A page gets only the values that its scripts name,
and a name that does not exist fails when the page is built.
"""

import re
from collections.abc import Mapping
from typing import Any, Final, get_args

from node.backoffice.directory import items
from node.backoffice.kyc import VERIFICATION_SECONDS
from node.client.nominees import NOMINEE_TEXT_BYTES_MAX
from node.client.statements.reading import FILE_BYTES_MAX
from node.wallet.subscription import ADDRESS_BYTES_MAX
from protocol import params
from protocol.contracts.acts import DutyKind
from protocol.contracts.audit import records as audit
from protocol.contracts.bank.records import RECONCILIATION_DAYS_MAX
from protocol.contracts.charging.records import Occasion
from protocol.contracts.controls import records as controls
from protocol.contracts.controls.counter_records import CounterError
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.directory.records import EntryKind
from protocol.contracts.ledger.accounts import REF_BYTES_MAX
from protocol.contracts.lending.errors import LendingError
from protocol.contracts.lending.records import Purpose
from protocol.contracts.mandates import MANDATE_SAVINGS_MAX
from protocol.contracts.members.records import MemberKind, MemberStatus
from protocol.contracts.savings.records import ProductKind
from protocol.contracts.settlement.records import NOMINEES_MAX
from protocol.contracts.surplus import records as surplus
from protocol.contracts.teller import records as teller
from protocol.contracts.treasury.records import PaymentState
from protocol.contracts.voting.elections import CountMethod
from protocol.contracts.voting.records import ProposalState, Title
from protocol.contracts.voting.secret_records import MARKS_MAX
from protocol.errors import Code

MODULE: Final = "constants.js"
_DECLARATION: Final = re.compile(r"(?<=^export const )(\w+) = \{\}", re.MULTILINE)


class Limit:
    """The largest values that the ledger or the gateway accepts."""

    ATTACHMENT_BYTES: Final = items.ATTACHMENT_BYTES_MAX
    BALLOT_MARKS: Final = MARKS_MAX
    CONTACT_ADDRESS_BYTES: Final = ADDRESS_BYTES_MAX
    DECLINE_REASON_BYTES: Final = controls.REASON_BYTES_MAX
    KYC_VALID_DAYS: Final = VERIFICATION_SECONDS // 86_400
    LOAN_PURPOSE_BYTES: Final = get_args(Purpose)[1].high
    MANDATE_SAVINGS: Final = MANDATE_SAVINGS_MAX
    MEMO_BYTES: Final = params.MEMO_BYTES_MAX
    NOMINEES: Final = NOMINEES_MAX
    NOMINEE_TEXT_BYTES: Final = NOMINEE_TEXT_BYTES_MAX
    NOTE_CHARS: Final = items.NOTE_CHARS_MAX
    PLAN_LINES: Final = surplus.LINES_MAX
    PROPOSAL_TITLE_BYTES: Final = get_args(Title)[1].high
    QUERY_ITEMS: Final = params.QUERY_ITEMS_MAX
    RECONCILIATION_DAYS: Final = RECONCILIATION_DAYS_MAX
    REFERENCE_BYTES: Final = REF_BYTES_MAX
    REVERSAL_REASON_BYTES: Final = teller.REASON_BYTES_MAX
    STAFF_NUMBER_CHARS: Final = items.STAFF_NUMBER_CHARS_MAX
    STATEMENT_FILE_BYTES: Final = FILE_BYTES_MAX
    TX_GAS: Final = params.TX_GAS_MAX


_GROUPS: Final[dict[str, Any]] = {
    "Code": Code,
    "ControlsError": ControlsError,
    "CountMethod": CountMethod,
    "CounterError": CounterError,
    "DirectoryEntry": EntryKind,
    "Duty": DutyKind,
    "FindingState": audit.FindingState,
    "FindingWeight": audit.Weight,
    "LendingError": LendingError,
    "Limit": Limit,
    "MemberKind": MemberKind,
    "MemberStatus": MemberStatus,
    "Occasion": Occasion,
    "PatronageSample": surplus.Sample,
    "PatronageSource": surplus.Source,
    "PaymentState": PaymentState,
    "ProposalState": ProposalState,
    "SavingsKind": ProductKind,
    "Scope": audit.Scope,
}


def fill_constants(modules: Mapping[str, str]) -> dict[str, str]:
    """Return the modules of a page, with the values that they name filled into `constants.js`."""
    code = "".join([text for text in modules.values() if f"/{MODULE}'" in text])
    named = sorted(set(re.findall(r"\b([A-Z]\w+)\.([A-Z][A-Z_]+)\b", code)))

    def fill(found: re.Match[str]) -> str:
        values = [f"{name}: {int(getattr(_GROUPS[one], name))}" for one, name in named if one == found[1]]
        return f"{found[1]} = {{ {', '.join(values)} }}"

    filled = _DECLARATION.sub(fill, modules[MODULE])
    return {**modules, MODULE: re.sub(r".* = \{ +\};\n", "", filled)}
