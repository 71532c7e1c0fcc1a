"""Read permissions: every method is public, shared in the co-op, of own rows, or for trusted callers.

A method that is not named here is for trusted callers alone, so a new one tells nobody anything until it is
named; a query of a module names its readers itself. Where the members decided that their books are public
(`books_public`, a parameter of the registry), whoever may call reads everything. Who may call at all is in
`access.py`; how a member proves who he is, in `sign_in.py`.

Rows are a member's own when they are of his address, his membership, his loan or his savings account. A
transaction is his when it touched his account, and `redaction.py` says how much of it he sees. Bodies of
blocks are nobody's own. What officers read beyond is in `office_permissions.py`, and what auditors read in
`engagements.py`; which totals are not public, in `small_groups.py`.

*Source*: docs/internals/ledger.md#privacy.
"""

import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, Final, TypeAlias, TypeVar

import msgspec

from node.backoffice.controls.queue import is_involved, is_overseer, read_request
from node.client.json_values import camel, from_hex, parse_network_address
from node.client.module_versions import list_newest
from node.common.rpc_errors import RpcFailure
from node.gateway.access import Trust
from node.gateway.dispatch import Method
from node.gateway.engagements import SCOPED, list_engagements, read_engaged
from node.gateway.events import Topic, parse_topic
from node.gateway.office_permissions import BY_METHOD
from node.gateway.office_reads import ERRORS as OFFICE_ERRORS
from node.gateway.office_reads import is_open_to, log_token_call, read_by_office
from node.gateway.service import Call
from node.gateway.sign_in import check_now
from node.gateway.small_groups import TOTALS, hide_small_groups
from protocol.addresses import parse_tx_id
from protocol.builtins import REGISTRY
from protocol.chain.transaction import decode_signed, decode_transaction
from protocol.contracts.audit.readers import find_other_office
from protocol.contracts.auth import has_role, is_open
from protocol.contracts.controls.officers import Officers
from protocol.contracts.controls.records import REQUESTS
from protocol.contracts.grants import GRANTS
from protocol.contracts.ledger.accounts import ACCOUNT
from protocol.contracts.lending.records import LOANS, Loan
from protocol.contracts.members.records import BOARD, MemberStatus, find_by_account, find_member, get_member
from protocol.contracts.multisig.records import PENDING, PENDINGS
from protocol.contracts.multisig.signers import is_signer_of
from protocol.contracts.parameters import BOOKS_PUBLIC, get_value
from protocol.contracts.savings.records import ACCOUNTS, Account
from protocol.contracts.sched import JOBS
from protocol.contracts.treasury.records import PAYMENTS, TREASURER
from protocol.errors import Rejected
from protocol.modules.bridge.first import RECEIVED
from protocol.plugin import v2
from protocol.plugin.v2.declare import ModuleQuery
from protocol.types import Address
from protocol.vm.contract import Query
from protocol.vm.kinds import U32, U48
from protocol.vm.records import Record
from protocol.vm.tables import Table
from protocol.vm.view import View

R = TypeVar("R", bound=Record)

PUBLIC_TOPICS: Final = frozenset({"blocks", "evidence", "migration"})

_PUBLIC_NAMES: Final = """
assets_asset assets_assets assets_bySymbol auth_adviser audit_limits auth_fee lending_course
chain_getBlocks chain_getCertificate chain_getEpochs chain_getEvidence chain_getGenesis chain_getHeader
chain_getMigration chain_getValidators chain_submitEvidence coop_signIn coop_unsubscribe credit_bands
directory_retention docs_viewKey gov_get gov_getTally gov_list ledger_period ledger_totals lending_product
lending_products lending_options
lending_quote lending_total loan_getRisk members_eligibleAt members_role members_roleDelay members_rules
mempool_getStatus module_describe node_getInfo node_getLimits node_getStatus opening_state
bank_accounts charges_charge charges_inForce charges_quote
bank_employer bank_employers
lending_outages net_getEndpoints privacy_status
registry_convictions registry_modules registry_parameters registry_paused registry_pending registry_ready
registry_takenOver registry_upgrades registry_versions rpc.discover
savings_liquidity savings_product savings_products savings_rates savings_total security_limits
shares_class shares_classes shares_price shares_year
surplus_confirmations surplus_declaration surplus_measures surplus_paidParts surplus_plan surplus_plans
surplus_rules treasury_year treasury_years
treasury_actuals treasury_budget treasury_cashFlow treasury_closedYear treasury_fund treasury_funds
treasury_line treasury_report treasury_tiers tx_getSignBytes tx_submit tx_submitAndWait
claim_offer claim_prepare member_findKey page_getSetup tx_explainFailure
notify_getAnswer notify_getNotifier notify_handOver
report_get
util_decodeAddress util_formatAmount util_parseUri
voting_byState voting_candidates voting_count voting_election voting_hearing voting_policies
members_dormancyRule voting_calendar voting_leftOut
voting_policy voting_program voting_proposal voting_ranking voting_tally
voting_poll voting_secrecy voting_secretBallots voting_token voting_unsigned gov_castSecret gov_proveToken
"""
PUBLIC: Final = frozenset(_PUBLIC_NAMES.split())
"""Totals, products, rules, proposals and what proves them; and what changes nothing but by a signature."""

_RECEIVED_KEYS: Final = "0x" + RECEIVED.table.prefix.hex()
"""When a payment of another co-op was paid here, and nothing of whom or how much: its refunds need that."""

_DIRECTORY_NAMES: Final = ("directory_findPayee", "directory_getParties", "directory_putOwnEntry")
"""Each of them refuses whoever has not been admitted, whether or not the books are public."""
FOR_ACCOUNTS: Final = frozenset(
    {"assets_getCashiers", "audit_engagement", "audit_engagements", "audit_listSeeds", "member_getPayee"}
).union(_DIRECTORY_NAMES)
"""For everybody who has an account."""
_BACKUP_NAMES: Final = """
backup_findAccounts backup_findErased backup_listRegisters backup_putRegister backup_readRegister
"""
WRITING: Final = frozenset(
    {
        "audit_putEnvelope",
        "bank_getConnectorWork",
        "bank_requestPrompt",
        "notify_exchange",
        "notify_exchangeClicks",
        "notify_listContacts",
        *_BACKUP_NAMES.split(),
    }
)
"""They change what the gateway holds, or serve a registrar's backup, so public books open none of them."""
FOR_ACTIVE_MEMBERS: Final = frozenset({"treasury_bookings", "treasury_waiting"})
"""Also for treasurers, who approve these and need not be members."""
_GOVERNANCE_NAMES: Final = """
approvals_listOfficers controls_acceptedPairs controls_board controls_cashCeiling controls_duties
bank_getStatus bank_reconciliation bank_reconciliations
controls_getPowers controls_officers controls_stop controls_stops
"""
FOR_MEMBERS_AND_OFFICERS: Final = frozenset({*_GOVERNANCE_NAMES.split(), "member_getAccounts"})
"""Who runs the co-op, and within which limits; and where a member number is paid."""

_ESTATE_CLOSED: Final = (MemberStatus.EXITED, MemberStatus.DECEASED)
_Owns: TypeAlias = Callable[[Call, Address, Any], bool]


def _is_address(call: Call, own: Address, value: Any) -> bool:
    return isinstance(value, str) and parse_network_address(value, call.facts.hrp) == own


def _is_member(call: Call, own: Address, value: Any) -> bool:
    with call.state(call.height) as state:
        member = find_by_account(View(state), own)
    return member is not None and type(value) is int and value == member


def _is_row_of(table: Table[Loan] | Table[Account]) -> _Owns:
    """Return the test of rows that belong to a member."""

    def owns(call: Call, own: Address, value: Any) -> bool:
        if type(value) is not int or not 0 <= value < 1 << 32:
            return False
        with call.state(call.height) as state:
            view = View(state)
            row, member = table.get(view, table.key(value)), find_by_account(view, own)
        return row is not None and member is not None and row.member == member

    return owns


def _handles_exit(call: Call, own: Address, value: Any) -> bool:
    """Return whether an account is the member's own, or after their death a director's or the executor's."""
    with call.view() as view:
        row = find_member(view, value) if U32.holds(value) else None
        if row is None or row.account == own:
            return row is not None
        has_died = row.status == MemberStatus.DECEASED or (row.status, row.before) == _ESTATE_CLOSED
        is_executor = not row.until and is_signer_of(REGISTRY, view, row.account, own)
        return has_died and (is_executor or has_role(view, own, BOARD))


def _is_named_in(table: Table[R], list_parties: Callable[[R], tuple[Address, ...]]) -> _Owns:
    """Return the test of rows that name their parties."""

    def owns(call: Call, own: Address, value: Any) -> bool:
        if not U48.holds(value):
            return False
        with call.view() as view:
            row = table.get(view, table.key(value))
        return row is not None and own in list_parties(row)

    return owns


def _is_reader(call: Call, own: Address, value: Any) -> bool:
    with call.view() as view:
        return any(number == value for number, _ in list_engagements(call, view, own))


def _signs_for(call: Call, own: Address, value: Any) -> bool:
    if not isinstance(value, str):
        return False
    account = parse_network_address(value, call.facts.hrp)
    with call.view() as view:
        return account == own or is_signer_of(REGISTRY, view, account, own)


def _waits_for(call: Call, own: Address, value: Any) -> bool:
    with call.view() as view:
        row = PENDINGS.get(view, PENDINGS.key(value)) if PENDING.holds(value) else None
        if row is None:
            return False
        account = row.account
        return account == own or is_signer_of(REGISTRY, view, account, own, value)


def _handles_request(call: Call, own: Address, value: Any) -> bool:
    """Return whether an account may read a request in full. Its subject reads it by `approvals_list`."""
    with call.view() as view:
        row = REQUESTS.get(view, REQUESTS.key(value)) if U48.holds(value) else None
        if row is None:
            return Officers(view).is_officer(own)  # An officer may learn that it has left the queue.
        return is_overseer(Officers(view), own) or is_involved(read_request(view, value, row), own)


def _is_transaction(call: Call, own: Address, value: str) -> bool:
    tx_id = parse_tx_id(value) if value.startswith("tx1") else from_hex(value, "id")
    found = call.store.receipt(tx_id)
    if found is None:
        raw = call.service.recall(tx_id)  # type: ignore[arg-type]
        return raw is not None and own in decode_signed(raw, call.facts.genesis_hash).tx.actors
    height, index, _ = found
    places = call.store.account_transactions(own, (height, index + 1), 1)
    return bool(places) and places[0].tx_id == tx_id


def _is_body(call: Call, own: Address, value: str) -> bool:
    """Return whether a transaction that is only tried would act for this account alone."""
    raw = from_hex(value, "tx")
    try:
        tx = decode_signed(raw, call.facts.genesis_hash).tx
    except Rejected:
        tx = decode_transaction(raw)
    return set(tx.actors) == {own}


def _is_key(call: Call, own: Address, value: str) -> bool:
    return from_hex(value, "key").startswith(ACCOUNT.prefix + own)


def _all_of(param: str, owns: _Owns, methods: str) -> dict[str, tuple[str, _Owns]]:
    return dict.fromkeys(methods.split(), (param, owns))


OWN: Final[dict[str, tuple[str, _Owns]]] = {
    **_all_of(
        "address",
        _is_address,
        """assets_balance assets_balances assets_statement audit_export
        gov_getEligibility gov_getPower gov_getVote grants_byGrantee grants_byGrantor loan_list loan_quote
        assets_waiting member_getActivity member_getCredit member_getStatement savings_get tx_list
        surplus_claims""",
    ),
    **_all_of("address", _is_address, "staff_getSession"),
    **_all_of("address", _is_address, "approvals_list loan_listClosed member_getDue"),
    **_all_of("address", _is_address, "bank_getReferences charges_owed loan_listGuarantees"),
    **_all_of("account", _is_address, "controls_mark controls_requestsAbout"),
    **_all_of("account", _is_address, "directory_file directory_getOwnEntry directory_getRecord"),
    **_all_of("officer", _is_address, "controls_stop"),
    **_all_of("request", _handles_request, "controls_needs controls_program controls_request"),
    **_all_of("address", _is_address, "surplus_getPart surplus_getRecord surplus_getStatement"),
    **_all_of(
        "address", _is_address, "audit_getFinding audit_listFindings audit_listReadings audit_putEnvelope"
    ),
    **_all_of("engagement", _is_reader, "audit_replied"),
    **_all_of("address", _is_address, "bank_getTokenDeposits bank_getTokenWork"),
    **_all_of("address", _is_address, "bank_getConnectorWork bank_requestPrompt"),
    **_all_of("owner", _is_address, "docs_byOwner ledger_accounts sched_byOwner"),
    **_all_of("officer", _is_address, "claim_list desk_findMember desk_getWork desk_listServed"),
    **_all_of("officer", _is_address, _BACKUP_NAMES),
    **_all_of("officer", _is_address, "teller_getCustomer teller_listClaims teller_listReceipts"),
    **_all_of("holder", _is_address, "members_offices"),
    **_all_of("officer", _is_address, "staff_countApprovals staff_getApproval staff_listApprovals"),
    **_all_of("officer", _is_address, "staff_checkBatch"),
    **_all_of("officer", _is_address, "staff_getCounter staff_listTillEntries teller_getDay"),
    **_all_of("address", _is_address, "payout_list payout_putDestination"),
    **_all_of("owner", _is_address, "bank_destinations bank_payouts"),
    **_all_of("member", _is_member, "bank_mandate member_getPeriod shares_transfers"),
    **_all_of("payee", _is_address, "treasury_streams"),
    **_all_of("payment", _is_named_in(PAYMENTS, lambda row: (row.requester, row.payee)), "treasury_payment"),
    **_all_of(
        "account", _is_address, "members_byAccount members_dormancy recovery_guardian recovery_recovery"
    ),
    **_all_of("address", _signs_for, "auth_account auth_roles"),
    **_all_of("account", _signs_for, "multisig_open multisig_rules multisig_settings"),
    **_all_of("pending", _waits_for, "multisig_pending multisig_program"),
    **_all_of(
        "member",
        _is_member,
        """credit_explain credit_offer credit_score lending_loans members_member members_obligations
        members_certificate surplus_destination surplus_points
        members_standingAt savings_accounts security_given shares_exitPlan shares_holdings shares_pledges
        shares_requests voting_ballot voting_delegate voting_delegators voting_mayVote""",
    ),
    **_all_of(
        "loan",
        _is_row_of(LOANS),
        """lending_claim lending_decision lending_events lending_loan lending_offer lending_rows
        lending_ownSavings
        lending_reasons loan_getAppraisal
        lending_topUp
        lending_state loan_get loan_getSchedule security_case security_collateral security_cover
        security_guarantees""",
    ),
    **_all_of("member", _handles_exit, "settlement_held settlement_nomination settlement_plan"),
    **_all_of("account", _is_row_of(ACCOUNTS), "savings_account savings_export savings_getStatement"),
    **_all_of("job", _is_named_in(JOBS, lambda job: (job.owner,)), "sched_job sched_program"),
    **_all_of(
        "grant",
        _is_named_in(GRANTS, lambda grant: (grant.terms.grantor, grant.terms.grantee)),
        "grants_grant",
    ),
    **_all_of("id", _is_transaction, "audit_explain tx_get tx_getReceipt"),
    **_all_of("tx", _is_body, "tx_simulate"),
    **_all_of("key", _is_key, "proof_get"),
}
"""Methods that show rows of one member: the param that says whose, and the test of it."""

BY_TOPIC: Final = frozenset({"coop_getEvents", "coop_subscribe"})


def guard(method: Method[Call]) -> Method[Call]:
    """Return the method as callers may use it."""
    run = method.run

    async def guarded(call: Call, params: Any) -> Any:
        if reader := check_reader(call, method.name, params):
            read = read_by_office if is_open_to(call, reader, method.name) else read_engaged
            return await read(call, reader, method, params)
        await log_token_call(call, method.name, params)
        result = await run(call, params)
        if method.name in TOTALS and not _sees_small_groups(call):
            return hide_small_groups(call, method.name, params, result)
        return result

    errors = ["rpc.not_yours", *(["reader.outside", "reader.no_log"] if method.name in SCOPED else [])]
    errors += OFFICE_ERRORS if method.name in BY_METHOD else ()
    return replace(method, run=guarded, errors=tuple(dict.fromkeys((*method.errors, *errors))))


def _sees_small_groups(call: Call) -> bool:
    if reads_everything(call):
        return True
    with suppress(RpcFailure):  # a public method answers whose sign-in is over, too
        if own := find_signed_in(call):
            with call.view() as view:
                office = find_other_office(call.facts.registry, view, own)
                return bool(office or list_engagements(call, view, own))
    return False


def check_reader(call: Call, name: str, params: Any) -> Address | None:
    """Refuse what a caller may not read; returns his address where it takes an office or an engagement.

    Raises:
        RpcFailure: rpc.not_yours, signin.expired, signin.wrong_key; what a wrong param gives.
        Rejected: a param is not what it must be.
    """
    if (
        call.caller.trust is Trust.TRUSTED
        or name in PUBLIC
        or (name == "loan_quote" and params.address is None)
        or (name == "proof_get" and params.key.lower().startswith(_RECEIVED_KEYS))
    ):
        return None
    if name in BY_TOPIC:
        check_topic(call, parse_topic(params.topic, params.filter, call.facts))
        return None
    shows_books = BY_METHOD[name].shows_books if name in BY_METHOD else name not in WRITING
    if shows_books and _are_books_public(call):
        return None
    if (query := _find_module_query(name)) is not None:
        if not may_read_module(call, query, msgspec.structs.asdict(params)):
            raise RpcFailure("rpc.not_yours", method=name)
        return None
    own = find_signed_in(call)
    if own is not None and name in OWN:
        param, owns = OWN[name]
        is_own = owns(call, own, getattr(params, param))
        if param == "officer" and name in BY_METHOD:  # it shows other members, to the officer who is named
            own = own if is_own else None
        elif is_own:
            return None
    if own is None:
        raise RpcFailure("rpc.not_yours", method=name)
    return None if _is_shared_with(call, own, name) else own


def _find_module_query(name: str) -> Query | None:
    module = list_newest().get(name.rpartition("_")[0])
    queries = () if module is None else module.queries
    return next((query for query in queries if camel(query.name) == name.rpartition("_")[2]), None)


def may_read_module(call: Call, query: Query, params: Mapping[str, Any]) -> bool:
    """Return whether a caller may ask a query of a module, by the readers that it declares."""
    reads = query.reads if isinstance(query, ModuleQuery) else v2.TRUSTED
    if reads == v2.PUBLIC or reads_everything(call):
        return True
    if (own := find_signed_in(call)) is None:
        return False
    if reads == v2.MEMBERS:
        with call.view() as view:
            return is_admitted(view, own)
    return bool(reads.argument) and _is_address(call, own, params[reads.argument])


def is_admitted(view: View, account: Address) -> bool:
    """Anybody can apply. A member who is suspended or leaving must still see where his money is."""
    number = find_by_account(view, account)
    never_admitted = (MemberStatus.APPLICANT, MemberStatus.DECLINED)
    return number is not None and get_member(view, number).status not in never_admitted


def _belongs(view: View, account: Address) -> bool:
    return is_admitted(view, account) or Officers(view).is_officer(account)


def sees_governance(call: Call) -> bool:
    """Return whether the caller of a public method may also be shown who runs the co-op, and its waivers."""
    if reads_everything(call):
        return True
    with suppress(RpcFailure):
        if own := find_signed_in(call):
            with call.view() as view:
                return _belongs(view, own)
    return False


def _is_shared_with(call: Call, own: Address, name: str) -> bool:
    """Anybody can make a key and sign in with it: what the co-op shares needs an account, or a membership."""
    with call.view() as view:
        if name in FOR_ACCOUNTS:
            return is_open(view, own)
        if name in FOR_MEMBERS_AND_OFFICERS:
            return _belongs(view, own)
        if name in FOR_ACTIVE_MEMBERS and own in Officers(view).list_holders(TREASURER):
            return True
        member = find_by_account(view, own) if name in FOR_ACTIVE_MEMBERS else None
        return member is not None and get_member(view, member).status == MemberStatus.ACTIVE


def check_topic(call: Call, topic: Topic) -> Address | None:
    """Refuse a topic that a caller may not follow, or may follow no longer; returns whose own part he sees.

    Raises:
        RpcFailure: rpc.not_yours, signin.expired, signin.wrong_key.
    """
    if topic.name in PUBLIC_TOPICS or reads_everything(call):
        return None
    own = find_signed_in(call)
    if own is None or topic.address != own:
        raise RpcFailure("rpc.not_yours", method=f"the topic {topic.name}")
    return own


def find_viewer(call: Call) -> Address | None:
    """Return the caller who has passed the guard by rows of his own; None when he reads everything."""
    proof = call.caller.proof
    return None if proof is None or call.caller.is_by_office or reads_everything(call) else proof.address


def reads_everything(call: Call) -> bool:
    """Return whether a caller may see the rows of all members."""
    return call.caller.trust is Trust.TRUSTED or _are_books_public(call)


def _are_books_public(call: Call) -> bool:
    with call.state(call.height) as state:
        return get_value(View(state), BOOKS_PUBLIC) == 1


def find_signed_in(call: Call) -> Address | None:
    """Return the address that the caller proved, as long as the proof holds."""
    proof = call.caller.proof
    if proof is None:
        return None
    with call.state(call.height) as state:
        check_now(proof, View(state), int(time.time()))
    return proof.address
