"""What a teller countersigns: the activation of a device, and the transactions of members without a phone."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, Final, NamedTuple

from node.backoffice.enrolment import Holder, make_group_policy, submit_application
from node.backoffice.register import Register
from node.client.account import Account
from node.client.activation import ActivationLetter, MakeCalls, open_letter
from node.client.json_values import from_hex
from node.client.sender import Sender
from node.client.transactions import read_clock
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.parsing import normalise
from node.wallet.activation import compute_check_number, read_claim
from node.wallet.member_register import Entry
from protocol.chain.transaction import SignedTransaction, Transaction, decode_signed
from protocol.codec import Value
from protocol.contracts import auth
from protocol.contracts.assets.cash import confirm_cash
from protocol.contracts.members import dormancy
from protocol.contracts.members.records import MemberKind
from protocol.contracts.teller.debits import issue_receipt
from protocol.vm.program import TAG_RESULT, acted_by

COUNTER_GAS: Final = 100_000
"""The gas limit at the counter. A teller cannot simulate first, since the member's records are private."""


class Customer(NamedTuple):
    """A member at the counter who has entered an activation code.

    Args:
        entry: The name and ID document to check, or None if the account has no member number.
    """

    letter: ActivationLetter
    entry: Entry | None


def list_activations(teller: Account, register: Register) -> list[dict[str, Any]]:
    """List the requests that wait for a teller, with `name` and `papers` where the register has them."""
    requests = teller.call("claim_list", officer=teller.address)["items"]
    members = [(one["address"], from_hex(one["kycCommit"] or "0x")) for one in requests]
    entries = register.identify_all(teller, members)
    return [request | entry._asdict() for request, entry in zip(requests, entries, strict=True)]


def find_activation(teller: Account, register: Register, code: str) -> dict[str, Any]:
    """Return the one request with the verification code that a member shows.

    Raises:
        Failure: desk.no_claim.
    """
    code = normalise(code).replace(" ", "")
    matching = [request for request in list_activations(teller, register) if request["check"] == code]
    if len(matching) != 1:
        raise _no_request(code)
    return matching[0]


def prepare_activation(
    sender: Sender, register: Register, request: dict[str, Any], applicant: Entry
) -> SignedTransaction | None:
    """Enrol the applicant if the account is new, and return the transaction for `Sender.countersign`.

    The gateway is not trusted: the transaction must do nothing but activate this account, through this
    teller, for the key that has the verification code.

    Args:
        request: As `find_activation` returns it.
        applicant: The entry for the register, if the account is new.

    Returns:
        None if the request has no transaction for this officer to countersign.

    Raises:
        Failure: desk.no_claim.
    """
    teller = sender.account
    account = teller.context.profile.find_address(request["address"])
    if not request["isOpen"]:
        submit_application(sender, register, MemberKind.PERSON, account, applicant)
    if request["tx"] is None:
        return None
    partial = decode_signed(from_hex(request["tx"]), teller.context.genesis.compute_hash())
    claim, officer = read_claim(partial) or (None, None)
    expected = (account, teller.address, request["check"])
    if claim is None or (claim.account, officer, compute_check_number(claim.new_key)) != expected:
        raise _no_request(request["check"])
    return partial


def identify_customer(teller: Account, register: Register, code: str, member: int | None = None) -> Customer:
    """Find whose activation code has been entered, provided that this teller may countersign for it.

    Raises:
        Failure: desk.office, and those of `open_letter`.
    """
    letter = open_letter(teller, code, member)
    if teller.address not in letter.tellers:
        raise Failure(
            NOTHING_SIGNED,
            _(
                "an activation letter needs the signature of another person who is a teller (the `desk` "
                "role)."
            ),
            _("ask a teller to do it"),
            "desk.office",
        )
    if letter.member is None:
        return Customer(letter, None)
    found = teller.call("desk_findMember", officer=teller.address, member=letter.member)
    return Customer(letter, register.identify(teller, found["address"], from_hex(found["kycCommit"])))


def prepare_calls(
    teller: Account, letter: ActivationLetter, calls: Sequence[tuple[Value, ...]]
) -> Transaction:
    """Build a transaction of the member's own calls.

    Like the other transactions of the counter, it is sent by `sender.countersign(letter.sign(tx))`.
    """
    return _build(teller, letter, lambda own: tuple([acted_by(own, call) for call in calls]))


def prepare_withdrawal(teller: Account, letter: ActivationLetter, cash_out: tuple[Value, ...]) -> Transaction:
    """Build a transaction of the member's `assets.cash_out` call and the teller's confirmation of it."""

    def make_calls(own: int) -> tuple[Value, ...]:
        return acted_by(own, cash_out), (confirm_cash.contract, confirm_cash.id, 1 - own, ((TAG_RESULT, 0),))

    return _build(teller, letter, make_calls)


def add_receipt(teller: Account, letter: ActivationLetter, tx: Transaction, asset: int) -> Transaction:
    """End a withdrawal or transfer with the teller's call that gives it the till's next receipt number."""
    call = issue_receipt.instruction(teller.address, letter.account, asset)
    program: Any = tx.program
    return replace(tx, program=(program[0], (*program[1], acted_by(tx.actors.index(teller.address), call))))


def prepare_group_activation(
    teller: Account, letter: ActivationLetter, holders: Sequence[Holder], threshold: int
) -> Transaction:
    """Build the transaction that moves a group's account from its activation letter to its key holders.

    Only a registrar can open accounts, so they are opened only for the holders who are not members.

    Raises:
        Failure: desk.holders.
    """
    set_policy = auth.set_policy.instruction(letter.account, make_group_policy(holders, threshold))
    opening = [auth.open_.instruction(holder.account) for holder in holders if not holder.is_member]

    def make_calls(own: int) -> tuple[Value, ...]:
        return *[acted_by(1 - own, call) for call in opening], acted_by(own, set_policy)

    return _build(teller, letter, make_calls)


def reactivate(sender: Sender, letter: ActivationLetter) -> None:
    """Reactivate the dormant account of a member at the counter.

    Raises:
        RequestFiled: it waits for a second officer, and the sender files requests.
    """
    sender.send(dormancy.reactivate.instruction(letter.account))


def list_single_teller_members(officer: Account) -> Iterator[dict[str, Any]]:
    """List the members who transact through only one teller, as `desk_listServed` returns them."""
    after = 0
    while after is not None:
        page = officer.call("desk_listServed", officer=officer.address, after=after)
        yield from page["items"]
        after = page["next"]


def _build(teller: Account, letter: ActivationLetter, make_calls: MakeCalls) -> Transaction:
    now = read_clock(teller.context.rpc, letter.genesis)
    return letter.build(teller.address, make_calls, COUNTER_GAS, now)


def _no_request(code: str) -> Failure:
    return Failure(
        NOTHING_SIGNED,
        _(
            "no activation request with the verification code {check} is waiting for you at this gateway.",
            check=code[:20],
        ),
        _("check the code, and ask the member to use the same gateway; see: coop teller activate"),
        "desk.no_claim",
    )
