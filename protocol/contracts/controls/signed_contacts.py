"""Which contact details two officers have signed. Only those decide whose money a payer's transfer is."""

from typing import Final

from protocol.codec import Value
from protocol.contracts.controls.records import ID
from protocol.contracts.controls_rules import ControlsRules
from protocol.types import Address
from protocol.vm.context import Context
from protocol.vm.keys import data_key
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.values import Hash
from protocol.vm.view import View


class SignedContacts(Record):
    """The last contact details of each account that a second officer has approved."""

    commitment: Hash


SIGNED_CONTACTS: Final = Table(ID, 29, "signed_contacts", (data_key("account", 20),), SignedContacts)


def record_signed_contacts(
    ctx: Context, _result: Value, account: Address, _previous: bytes, commitment: bytes
) -> None:
    """Record a change of contact details that has passed the gate."""
    if ControlsRules.of(ctx).signed_payers:
        SIGNED_CONTACTS.put(ctx.view, SIGNED_CONTACTS.key(account), SignedContacts(commitment))


def are_signed(view: View, account: Address, commitment: bytes) -> bool:
    """Return whether two officers have signed a version of an account's contact details."""
    return SIGNED_CONTACTS.get(view, SIGNED_CONTACTS.key(account)) == SignedContacts(commitment)
