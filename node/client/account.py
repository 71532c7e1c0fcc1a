"""An account with its signers, and a transaction that is prepared but not yet signed."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal, NamedTuple

from node.client.account_keys import is_signer, not_signer, record_new_keys
from node.client.context import Context
from node.client.errors import Duplicate
from node.client.gas import GasTerms
from node.client.queries import run_query
from node.client.reader import Reader, fetch_success
from node.client.receipt import Receipt
from node.client.signers import KeyringSigner, Signer
from node.client.simulation import (
    AccountState,
    Draft,
    check_simulation,
    fetch_account,
    fetch_own_terms,
    fetch_sponsored_terms,
    simulate,
)
from node.client.submit import list_duplicates, resend, send_once
from node.client.transactions import read_clock
from node.common.failure import Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SENT
from protocol import crypto
from protocol.chain.transaction import (
    SCHEME_ECDSA,
    SignedTransaction,
    TxSignature,
    assemble,
    compute_tx_id,
)
from protocol.codec import Value
from protocol.contracts.policies import list_keys, read_policy
from protocol.types import Address, PublicKey, Signature, TxId

if TYPE_CHECKING:
    from node.client.lists.prepared_list import PreparedList
    from node.client.nominees import NomineeList
    from node.client.payments import Payments
    from node.client.statement_row import StatementRow


class AuthorisedCall(NamedTuple):
    """A call that another account makes and signs; see `Account.authorise`."""

    account: "Account"
    call: Value


class Account(Reader):
    """An account and the keys that sign for it. `Client.account` returns one.

    Its queries are made as the account's holder: it signs in when the gateway shows records only to their
    member.

    Attributes:
        address: The address of the account.
    """

    def __init__(self, context: Context, address: Address, signers: Sequence[Signer], policy: Value) -> None:
        super().__init__(context)
        self.address = address
        self._signers = signers
        self._policy = policy
        self._payments: Payments | None = None

    def pay(
        self,
        payee: Address | str,
        amount: int,
        *,
        reference: str,
        asset: int = 1,
        sponsor: Address | None = None,
    ) -> Receipt:
        """Pay an amount in minor units once under a reference, and return the verified receipt.

        The ledger remembers the reference permanently. Repeating the call, from any process and through any
        gateway, pays nothing and returns the first receipt. An attempt that fails does not use the reference.

        Args:
            payee: An address, as bytes or as text.
            reference: Up to 16 bytes of text, such as an invoice number, which both statements show. Each
                payer has one set of references in each asset, for all payees and for payment lists.
            sponsor: An account that has granted gas to this one, and pays for it.

        Raises:
            Refused: this attempt has paid nothing. The `slug` is `payment.reference_used` if the reference
                has paid another payee or amount.
            Failure: any other error, such as `OutcomeUnknown`. Repeat the same call until it is decided.
        """
        from node.client.payments import Payments, make_order

        def submit(call: Value) -> Receipt:
            return self.prepare(call, sponsor=sponsor).submit(allow_duplicate=True)

        self._payments = self._payments or Payments(self)
        order = make_order(self.context, self.address, payee, asset, amount, reference)
        return self._payments.pay(order, submit)

    def follow(self, after: int = 0, *, asset: int = 1, wait: bool = True) -> Iterator["StatementRow"]:
        """Yield the verified entries of this account's current account, in order and each once.

        When a gateway fails, is behind or is cut off, the next one goes on where it has stopped.

        Args:
            after: The `sequence` of the last entry that you have processed, or 0 for all entries.
            wait: Wait for new entries without end, also through outages. Otherwise, end after the newest.

        Raises:
            Failure: an entry is missing or altered, or no gateway has the account's whole history. Without
                `wait`, also when no gateway is up to date.
        """
        from node.client.follow import Follower
        from node.client.named_calls import convert_argument
        from protocol.contracts.ledger.accounts import account_key
        from protocol.contracts.ledger.chart import Chart
        from protocol.vm.kinds import ASSET, Integer

        convert_argument(self.context, Integer("sequence", 0, (1 << 48) - 2), after, "after")
        convert_argument(self.context, ASSET, asset, "asset")
        account = account_key(self.address, Chart.FREE_BALANCE, asset)
        return Follower(self.context, account, after).follow(wait=wait)

    def build_call(self, method: str, /, **arguments: Any) -> Value:
        """Return a call of a contract's method, such as `assets.transfer`, for `prepare`.

        Args:
            arguments: By the names of the contract reference, with `from_` for `from`. The account that
                acts is this one by default, and an optional argument is None. Amounts are minor units.
                Addresses, memos, references and named values may be text, and other bytes 0x-hex. A record
                is a dictionary, and a stored program is a list of calls.

        Raises:
            Failure: there is no such method, or an argument does not fit it.
        """
        from node.client.named_calls import build_call

        return build_call(self.context, self.address, method, arguments)

    def prepare(
        self,
        *calls: "Value | AuthorisedCall",
        sponsor: Address | None = None,
        gas_limit: int | None = None,
        cosigners: Sequence["Account"] = (),
    ) -> "Prepared":
        """Simulate calls as one atomic transaction, and work out its gas and its fee. Nothing is signed.

        Args:
            calls: Each is made by `build_call`, or by `authorise`.
            sponsor: An account that has granted gas to this one, and pays for it.
            gas_limit: Use this limit and skip the simulation. A failure then shows in `Prepared.submit`.
            cosigners: Officers who approve the calls by signing the same transaction. A gateway that shows
                records only to their member does not simulate that, so give a `gas_limit`.

        Raises:
            Refused: the transaction would fail, or a key does not sign for its account.
        """
        draft, accounts = self._compose(calls, cosigners)
        states = {account: account._fetch_checked_state() for account in accounts}
        terms, simulation = self._fetch_terms(states[self], sponsor), None
        if gas_limit is None:
            simulation = check_simulation(self.context, simulate(self.context, draft, terms), self.address)
            gas_limit = terms.choose_limit(int(simulation["gas"]))
        return Prepared(self, draft, states, terms, gas_limit, simulation)

    def simulate(
        self, *calls: "Value | AuthorisedCall", sponsor: Address | None = None, gas_limit: int | None = None
    ) -> dict[str, Any]:
        """Return the receipt that calls would have, as JSON-RPC writes it, whichever keys could sign them.

        Raises:
            Refused: the transaction would fail.
        """
        receipt = simulate(self.context, self._compose(calls)[0], self.fetch_gas_terms(sponsor), gas_limit)
        return check_simulation(self.context, receipt, self.address)

    def prepare_list(
        self,
        payments: Path | Iterable[tuple[Address, int]],
        *,
        reference: str = "",
        currency: str | None = None,
        sponsor: Address | None = None,
    ) -> "PreparedList":
        """Check a list of payments of any length, and work out what is left to pay. Nothing is signed.

        The profile records what was paid under each reference, so the same call after an interruption
        prepares only the rest. To pay the same list again, give another reference.

        Args:
            payments: A CSV file or a workbook, or each payee with an amount in minor units.
            reference: Up to 16 bytes, shown in the statements of the payer and of every payee.
            currency: The symbol of the currency. Default: the chain's first.
            sponsor: An account that has granted gas to this one, and pays for it.

        Raises:
            BadRows: some rows cannot be paid; it names them all.
            Refused: the list as a whole would fail, as for a lack of funds.
            Failure: the list has been paid, or contradicts what was paid under its reference.
        """
        from node.client.lists.prepared_list import prepare_list

        return prepare_list(self, payments, reference, currency, sponsor)

    def list_charges(self) -> list[dict[str, Any]]:
        """List the co-op's charges in force, as `charges_inForce` writes them."""
        from node.client.charges import list_charges

        return list_charges(self.context.rpc)

    def list_owed_charges(self) -> list[dict[str, Any]]:
        """List the periodic charges that this account owes, as `charges_owed` writes them."""
        from node.client.charges import list_owed

        return list_owed(self.context.rpc, self.context.profile.format_address(self.address))

    def prepare_withdrawal(self, cashier: Address, asset: int, amount: int, ref: bytes) -> "Prepared":
        """Prepare to request a cash withdrawal at today's charges, whose total `Prepared.describe` shows.

        If the charges have changed when it is submitted, it fails with `charges.not_accepted`.

        Raises:
            Refused: it would fail, as when the balance does not cover the amount and its charges.
        """
        from node.client.charges import make_withdrawal

        call, __ = make_withdrawal(self.context.rpc, self.address, cashier, asset, amount, ref)
        return self.prepare(call)

    def prepare_request(self, *calls: Value, as_founding_board: bool = False) -> "Prepared":
        """Prepare to file calls that were refused with `controls.signatures` or `controls.wait`.

        The first result of the receipt is the number of the request.

        Args:
            as_founding_board: Run them as the founding board, for a founder before the first election.

        Raises:
            Refused: the calls could not succeed with any approvals.
        """
        from node.client.approvals import make_request

        return self.prepare(make_request(self, calls, as_founding_board=as_founding_board))

    def list_approvals(self) -> list[dict[str, Any]]:
        """List what waits for approval and this account may see, as `approvals_list` writes it."""
        from node.client.approvals import list_items

        return list_items(self)

    def prepare_decision(
        self, item: dict[str, Any], decision: Literal["approve", "withdraw", "reject"]
    ) -> "Prepared":
        """Prepare to approve an item of `list_approvals`, to withdraw that approval, or to reject the item.

        The approval of a request is bound to the `program` of the item as it is given here.

        Raises:
            Refused: this account may not do that.
            Failure: the approval of a payment, a journal entry or a loan cannot be withdrawn.
        """
        from node.client.approvals import make_approval, make_rejection, make_withdrawal

        make_call = {"approve": make_approval, "withdraw": make_withdrawal, "reject": make_rejection}[
            decision
        ]
        return self.prepare(make_call(self, item))

    def prepare_loan_application(
        self,
        product: int,
        principal: int,
        instalments: int,
        income: int,
        purpose: str,
        *,
        replaces: Sequence[int] = (),
    ) -> "Prepared":
        """Prepare to apply for a loan. The first result of the receipt is its number.

        Args:
            principal: In minor units, as is the annual `income`.
            replaces: Running loans that the new one pays off when it is accepted, which makes it a top-up.

        Raises:
            Refused: a rule of the product is not met, or a loan cannot be topped up.
        """
        from node.client.loans import make_application

        return self.prepare(
            make_application(self.address, product, principal, instalments, income, purpose, replaces)
        )

    def prepare_repayment(self, loan: int, amount: int, *, prepay: bool = False) -> "Prepared":
        """Prepare to pay an amount in minor units on a loan. What is not due waits for the next instalments.

        Args:
            prepay: Repay principal of one's own loan with what is not due, as its product says.

        Raises:
            Refused: the money is lacking, the loan is not running, or its product has no prepayments.
        """
        from node.client.loans import make_repayment

        return self.prepare(make_repayment(self.context.contracts, self.address, loan, amount, prepay=prepay))

    def prepare_loan_decision(self, loan: int, *, approve: bool, reason: str = "") -> "Prepared":
        """Prepare to approve or reject a loan application, as a member of its committee.

        Args:
            reason: Required to override a rule, as `loan_getAppraisal` shows. The ledger keeps only its hash.

        Raises:
            Refused: this account may not decide, or a reason is missing.
        """
        from node.client.loan_decisions import make_decision

        return self.prepare(*make_decision(loan, approve=approve, reason=reason))

    def prepare_write_off(self, loan: int, reason: str) -> "Prepared":
        """Prepare to ask the board to write a loan off early, as a member of its committee.

        The first result of the receipt is the number of the request.

        Raises:
            Refused: this account may not ask, or it is too early.
        """
        from node.client.loan_decisions import make_write_off

        return self.prepare_request(make_write_off(loan, reason))

    def prepare_deposit(
        self,
        member: Address,
        amount: int,
        *,
        asset: int = 1,
        slip: bytes = b"",
        loans: Mapping[int, int] | None = None,
        savings: Mapping[int, int] | None = None,
        shares: Mapping[int, int] | None = None,
        current: int = 0,
    ) -> "Prepared":
        """Prepare a member's cash deposit, as a teller. The result is 0, or its hold if it is pending.

        What the parts leave of the amount pays what is due on loans, and then stays in the current account.

        Args:
            slip: The number of the paper slip, if there is one.
            loans: The parts for loans, by loan number.
            savings: The parts for savings, by account number.
            shares: The parts for shares, by the number of their class.
            current: The part that stays in the current account even if a loan is due.

        Raises:
            Refused: the member or a target is unknown, or the parts exceed the amount.
        """
        from node.client.deposits import make_deposit

        named = {"loans": loans or {}, "savings": savings or {}, "shares": shares or {}}
        return self.prepare(
            make_deposit(self.address, member, asset, amount, slip, current=current, day=None, **named)
        )

    def prepare_reversal(self, teller: Address, receipt: int, reason: str, *, asset: int = 1) -> "Prepared":
        """Prepare to file the reversal of a cash deposit for approval, as `prepare_request` does.

        Args:
            teller: Whose till issued the receipt.
            receipt: The number of the receipt, as `teller_listReceipts` lists it.

        Raises:
            Refused: there is no such deposit, it is reversed already, or it is older than 7 days.
        """
        from protocol.contracts.teller.reversals import reverse

        return self.prepare_request(reverse.instruction(teller, asset, receipt, reason))

    def fetch_exit_plan(self) -> dict[str, Any]:
        """Return what leaving the co-op would pay this member today, as `settlement_plan` writes it."""
        return dict(self.query("settlement_plan", member=self._fetch_member()))

    def prepare_settlement(self, plan: dict[str, Any]) -> "Prepared":
        """Prepare to settle this member's exit, accepting the exit charge of a plan from `fetch_exit_plan`.

        Raises:
            Refused: the member has not resigned, the notice has not run, or the debts are not covered.
        """
        from node.client.settlement import make_settlement

        return self.prepare(make_settlement(self.address, plan))

    def prepare_nomination(self, nominees: "NomineeList | None") -> "Prepared":
        """Prepare to sign a list of nominees, or with None to withdraw it.

        The member directory keeps the list if this gateway has it, with a record of the member. Otherwise
        the list is only in your hands, so save it first.
        """
        from node.client.directory import upload_nominees
        from node.client.settlement import make_nomination

        call = make_nomination(self.address, self._fetch_member(), nominees)
        return self.prepare(call, *upload_nominees(self, None if nominees is None else nominees.to_json()))

    def search_directory(self, text: str) -> dict[str, Any]:
        """Find people in the member directory, as staff: the first 20 `items`, and their `total`.

        Args:
            text: Part of a name, or a whole member number, phone number or ID number.
        """
        return dict(self.call("directory_search", text=text))

    def fetch_record(self, who: int | Address) -> dict[str, Any]:
        """Return the record of a member number or an account, as `directory_getRecord` writes it.

        Raises:
            Failure: this gateway does not serve the directory, or this account may not read that record.
        """
        from node.client.directory import fetch_record

        return fetch_record(self, who)

    def prepare_record(self, who: int | Address, **changes: str | Sequence[str]) -> "Prepared":
        """Upload a person's first or changed record, as a registrar, and prepare to sign it.

        A change of `phones`, `email` or `accounts` counts after a second officer's approval or two days.

        Args:
            changes: Any of name, phones (a list), email, accounts (a list), id_type, id_number, born,
                address, next_of_kin, old_number and branch.

        Raises:
            Failure: a value is not valid, nothing changes, or another member has that ID number.
        """
        from node.client.directory import read_upload, upload_change

        return self.prepare(*read_upload(self, upload_change(self, who, changes)))

    def prepare_erasure(self, who: int | Address) -> "Prepared":
        """Prepare to erase a person's file on every directory node, as a registrar.

        Raises:
            Refused: the person is a member or an officer, or the retention period has not ended.
        """
        from protocol.contracts.directory.erasure import erase

        return self.prepare(
            erase.instruction(self.context.profile.find_address(self.fetch_record(who)["account"]))
        )

    def _fetch_member(self) -> int:
        address = self.context.profile.format_address(self.address)
        return int(run_query(self.context.rpc, "members_byAccount", account=address)["member"])

    def prepare_count(self, counted: int, *, asset: int = 1) -> "Prepared":
        """Prepare to file the count of one's own till for a second officer, as `prepare_request` does.

        The count is compared with the balance of the till now, and is void once that balance changes.
        """
        from protocol.contracts.assets.till_work import count_cash

        day = self.call("teller_getDay", officer=self.address, teller=self.address, asset=asset)
        books = int(day["closing"]) + int(day["difference"])
        return self.prepare_request(count_cash.instruction(self.address, asset, counted, books))

    def prepare_hand_over(self, receiver: Address, amount: int, *, asset: int = 1) -> "Prepared":
        """Prepare to file a hand-over from one's own till, which the receiving teller approves.

        Raises:
            Refused: the till holds too little, or the receiver has no till with room for the amount.
        """
        from protocol.contracts.assets.till_work import hand_over

        return self.prepare_request(hand_over.instruction(self.address, receiver, asset, amount))

    def prepare_share_transfer(self, receiver: int, shares: int, *, share_class: int = 1) -> "Prepared":
        """Prepare to ask the board for a transfer of one's own shares to the member of a number.

        Raises:
            Refused: the shares are not free, too few would be left, or the holder is in arrears.
        """
        from protocol.contracts.shares.transfers import request_transfer

        return self.prepare(request_transfer.instruction(self.address, share_class, shares, receiver))

    def fetch_gas_terms(self, sponsor: Address | None = None) -> GasTerms:
        """Return how much gas is free now, and the price of more."""
        return self._fetch_terms(fetch_account(self.context, self.address), sponsor)

    def authorise(self, call: Value) -> AuthorisedCall:
        """Return a call for another account's `prepare`. This account makes it, and signs the transaction.

        A gateway that shows records only to their member does not simulate such a transaction, so give
        `prepare` a `gas_limit`.
        """
        return AuthorisedCall(self, call)

    def countersign(self, partial: SignedTransaction) -> Receipt:
        """Add this account's signatures to a transaction that others have signed, and submit it.

        Raises:
            Refused, OutcomeUnknown: as `Prepared.submit`.
        """
        height = fetch_account(self.context, self.address).height
        return self._send(self.cosign(partial), height)

    def cosign(self, partial: SignedTransaction) -> SignedTransaction:
        """Add this account's signatures to a transaction that still needs others, without submitting it."""
        place = partial.tx.actors.index(self.address)
        signatures = (*partial.signatures, *self._sign(partial.id, place))
        reveals = partial.reveals
        if self._policy is not None:
            reveals += tuple(self._reveal(fetch_account(self.context, self.address), place))
        return assemble(partial.tx, self.context.genesis.compute_hash(), signatures, reveals)

    def _compose(
        self, calls: Sequence["Value | AuthorisedCall"], cosigners: Sequence["Account"] = ()
    ) -> tuple[Draft, list["Account"]]:
        """Return the transaction of some calls, and the accounts that must sign it."""
        others = {call.account.address: call.account for call in calls if isinstance(call, AuthorisedCall)}
        accounts = {one.address: one for one in cosigners} | others | {self.address: self}
        actors = tuple(sorted(accounts))

        def assign(given: "Value | AuthorisedCall") -> Value:
            account, call = given if isinstance(given, AuthorisedCall) else (self, given)
            match call:
                case (contract, method, 0, arguments) if contract != 0:  # An assertion has no actor.
                    return (contract, method, actors.index(account.address), arguments)
            return call

        return Draft(self.address, actors, tuple(map(assign, calls))), list(accounts.values())

    def _fetch_checked_state(self) -> AccountState:
        state = fetch_account(self.context, self.address)
        for signer in self._signers:
            key = PublicKey(signer.public_key)
            if state.policy is None and self._policy is not None:
                is_own = key in list_keys(read_policy(self._policy))
            else:
                is_own = is_signer(key, self.address, state.policy)
            if not is_own:
                raise not_signer(self.context.profile, self._name(signer) or key.hex(), self.address)
        return state

    def _fetch_terms(self, state: AccountState, sponsor: Address | None) -> GasTerms:
        if sponsor is None:
            return fetch_own_terms(self.context, state.free_gas)
        name = self._name(self._signers[0]) or self.context.profile.name_of(self.address)
        return fetch_sponsored_terms(self.context, self.address, name, sponsor)

    def _name(self, signer: Signer) -> str:
        if isinstance(signer, KeyringSigner):
            return signer.name
        return self.context.profile.name_of_key(signer.public_key) or ""

    def _open_keys(self) -> None:
        for signer in self._signers:
            if isinstance(signer, KeyringSigner):
                signer.open()

    def _sign(self, tx_id: TxId, place: int) -> list[TxSignature]:
        return [
            TxSignature(place, PublicKey(signer.public_key), SCHEME_ECDSA, _sign_checked(signer, tx_id))
            for signer in self._signers
        ]

    def _reveal(self, state: AccountState, place: int) -> list[tuple[int, Value]]:
        """List the policy if the chain does not know it yet; the first transaction must reveal it."""
        return [(place, self._policy)] if state.policy is None and self._policy is not None else []

    def _send(self, signed: SignedTransaction, height: int) -> Receipt:
        return send_once(self.context, signed, self.address, self._name(self._signers[0]), height)


class Prepared:
    """A transaction that is ready to be signed. `Account.prepare` returns one.

    It is signed at most once, so submitting it twice never executes it twice.

    Attributes:
        fee_asset: The asset in which the fee is paid.
        gas_limit: The most gas that the transaction may use.
        simulation: The receipt of the simulation as JSON-RPC writes it, or None if it was skipped.
    """

    def __init__(
        self,
        sender: Account,
        draft: Draft,
        states: dict[Account, AccountState],
        terms: GasTerms,
        gas_limit: int,
        simulation: dict[str, Any] | None,
    ) -> None:
        self.terms = terms
        self.fee_asset = terms.asset
        self.gas_limit = gas_limit
        self.simulation = simulation
        self._sender, self._draft, self._states = sender, draft, states
        self._signed: SignedTransaction | None = None
        self._is_sent = False

    @property
    def fee(self) -> int:
        """Return what the gas above the free quota costs, in minor units. It is usually 0."""
        return self.terms.compute_fee(self.gas_limit)

    def describe(self, language: str | None = None) -> str:
        """Describe each call with all its arguments, and the amounts that the simulation predicts.

        Args:
            language: Such as `en` or `zh`. Default: the client's.
        """
        from node.client.preview import describe_program

        context, sender = self._sender.context, self._sender.address
        formatter = context.open_formatter(language or context.language, sender)
        events = [] if self.simulation is None else self.simulation["events"]
        return describe_program(self._draft.calls, events, formatter, sender)

    def sign(self) -> SignedTransaction:
        """Sign the transaction without sending it. It expires two minutes after the first call."""
        if self._signed is None:
            for account in self._states:
                account._open_keys()  # Entering a passphrase must not use up the transaction's lifetime.
            context = self._sender.context
            genesis, genesis_hash = context.genesis, context.genesis.compute_hash()
            tx = self._draft.build(genesis, self.terms, self.gas_limit, read_clock(context.rpc, genesis))
            tx_id, signatures, reveals = compute_tx_id(tx.encode(), genesis_hash), [], []
            for account, state in self._states.items():
                place = tx.actors.index(account.address)
                signatures += account._sign(tx_id, place)
                reveals += account._reveal(state, place)
            self._signed = assemble(tx, genesis_hash, tuple(signatures), tuple(reveals))
        return self._signed

    def submit(self, *, allow_duplicate: bool = False) -> Receipt:
        """Sign the transaction, save it in the outbox, send it, and verify its receipt.

        Args:
            allow_duplicate: Send it even if an identical transaction is in the outbox.

        Raises:
            Refused: it was refused or has failed.
            OutcomeUnknown: it may have taken effect.
            Duplicate: an identical transaction is pending, or was committed without this client learning it.
            Failure: any other error. If `is_applied_unknown` is true, the gateway has reported the
                transaction as committed, but the profile does not accept the proof, as after a `Fork`.
        """
        sender, draft, context = self._sender, self._draft, self._sender.context
        if self._is_sent:
            entry = context.outbox.find(self.sign().id)
            return fetch_success(sender, self.sign().id) if entry is None else resend(context, entry)
        if not allow_duplicate:
            for entry, __ in list_duplicates(context, sender.address, draft.actors, draft.calls):
                raise Duplicate(entry.signed.id)
        signed = self.sign()
        record_new_keys(context.rpc, context.profile, draft.calls)
        self._is_sent = True
        try:
            return sender._send(signed, self._states[sender].height)
        except Failure as failure:
            self._is_sent = failure.is_applied_unknown
            raise


def _sign_checked(signer: Signer, digest: bytes) -> Signature:
    """Sign a digest. A faulty signature is caught here, since it would make the outbox unreadable."""
    signature = bytes(signer.sign(digest))
    if not crypto.verify(signer.public_key, digest, signature):
        raise Failure(
            NOTHING_SENT,
            _("the signer returned an invalid signature."),
            _("return r and s as 64 bytes, with s in the lower half"),
            "member.bad_signer",
        )
    return Signature(signature)
