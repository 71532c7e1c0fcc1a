"""Every message that a person reads when something is refused: number, slug, three lines.

One registry for node, JSON-RPC, command line and web page: what happened, why (with the numbers), what to do.
Numbers and slugs never change meaning and are never reused. Placeholders in braces are filled from the
parameters of the error.

Ranges: negative as JSON-RPC 2.0 says; 100 our machine (`node.common.errors.OperationError`); 1000 chain and
queries; 1100 transactions; 1200 accounts and money; 1600 a contract without words; 1800 registry; 1900 what
is not allowed here; all other contracts by their own codes.
"""

import re
from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum
from typing import Final

from node.common.i18n.catalogue import ENGLISH
from node.common.i18n.message import Message, _, declared
from node.common.i18n.translation import as_message
from protocol.builtins import BUILTINS, LATER_VERSIONS, REGISTRY
from protocol.errors import USER_ASSERT_BASE, Code
from protocol.plugin.v2 import Module
from protocol.vm.errors import ContractError, Retry
from protocol.vm.program import ASSERT_CODE_MAX


class Outcome(Enum):
    """Say whether money can have moved."""

    NOT_APPLIED = "not_applied"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Text:
    """What happened, why, and what to do, in one language; the last may name a command."""

    what: str
    why: str
    fix: str


@dataclass(frozen=True, slots=True)
class Entry:
    """One kind of refusal, with the placeholders of its three messages still open."""

    number: int
    slug: str
    retry: Retry
    what: Message
    why: Message
    fix: Message
    outcome: Outcome = Outcome.NOT_APPLIED

    @property
    def group(self) -> str:
        """Return the first part of the slug."""
        return self.slug.partition(".")[0]


_NONE: Final = (None, "-")
_RULE: Final = _("Rule {rule}: the limit is {limit}, here it is {actual}.")
_ONLY_ACTUAL: Final = _("Rule {rule}: here it is {actual}.")
_ONLY_RULE: Final = _("Rule {rule}.")


def fill(entry: Entry, language: str, params: dict[str, object]) -> Text:
    """Return the three lines in a language. A parameter that was not given is shown as a dash."""
    why = entry.why
    if why == _RULE and params.get("limit") in _NONE:
        why = _ONLY_RULE if params.get("actual") in _NONE else _ONLY_ACTUAL
    lines = (entry.what, why, entry.fix)
    values = dict(params)
    if why == _ONLY_RULE and "detail" in params:
        values.setdefault("rule", params["detail"])  # A refused query has its rule as the detail.
    if "detail" in params and language != ENGLISH:
        values["detail"] = _translate_detail(as_message(params["detail"]), language)
    return Text(*(_fill_line(line, values).render(language) for line in lines))


def _fill_line(line: Message, values: dict[str, object]) -> Message:
    dashes: dict[str, object] = dict.fromkeys(re.findall(r"\{(\w+)", line.id), "-")
    return line(**dashes | values | line.values)


def _translate_detail(detail: Message, language: str) -> str:
    """Translate a detail; a sentence without a translation, such as that of a decoder, is quoted whole."""
    translated = detail.render(language)
    if _has_english(translated, detail):
        return _('the technical detail is "{text}"', text=str(detail)).render(language)
    return translated


def _has_english(translated: str, english: str) -> bool:
    """Return whether three English words in a row are left, outside of commands and quotations."""
    prose = re.sub(r"coopd? [ -~]*|'[^']*'|\"[^\"]*\"", "", translated)
    return any(words in english for words in re.findall("[a-z]+ [a-z]+ [a-z]+", prose))


def by_slug(slug: str) -> Entry:
    """Return the entry of a slug; `internal` for one that is not registered."""
    return (
        _BY_SLUG.get(slug) or _find_of_modules(lambda entry: entry.slug == slug) or _BY_SLUG["rpc.internal"]
    )


def by_number(number: int) -> Entry | None:
    """Return the entry of a number."""
    return _BY_NUMBER.get(number) or _find_of_modules(lambda entry: entry.number == number)


def by_code(code: int) -> Entry:
    """Return the entry of a stable code of the kernel or of a contract."""
    if USER_ASSERT_BASE <= code <= USER_ASSERT_BASE + ASSERT_CODE_MAX:
        code = Code.ASSERT
    if code in _SLUG_OF_CODE:
        return by_slug(_SLUG_OF_CODE[code])
    return _find_of_modules(lambda entry: entry.number == code) or by_slug("contract.refused")


def _find_of_modules(is_wanted: Callable[[Entry], bool]) -> Entry | None:
    """Find an error of a module. They are looked up late, since a process loads its plugins late."""
    modules = [one for one in reversed(REGISTRY.newer) if isinstance(one, Module)]
    errors = [(one, error.code) for one in modules for error in one.errors]
    entries = (
        _entry_of_module(one.name, one.words.title, code)
        for one, code in errors
        if isinstance(code, ContractError)
    )
    return next(filter(is_wanted, entries), None)


def _entry_of_module(name: str, title: tuple[str, str], error: ContractError) -> Entry:
    why = _("It is a rule of {title}.", title=declared(*title))
    return Entry(int(error), f"{name}.{error.name.lower()}", error.retry, *_list_lines(error, why))


def _list_lines(error: ContractError, usual_why: Message) -> tuple[Message, Message, Message]:
    """Return what happened, why and what to do; most errors do not declare a reason of their own."""
    what, *why, fix = map(declared, error.en, error.zh)
    return what, why[0] if why else usual_why, fix


def label_of(slug: str) -> str:
    """Return number and slug as the last line of a message shows them."""
    number = OPERATION_NUMBERS.get(slug)
    return slug if number is None else f"E{number:04d} {slug}"


def _unknown(number: int, slug: str, what: Message, why: Message, fix: Message) -> Entry:
    return Entry(number, slug, Retry.SAME, what, why, fix, Outcome.UNKNOWN)


_RPC: Final = (
    Entry(
        -32700,
        "rpc.parse",
        Retry.CHANGE,
        _("Parse error"),
        _("The request body is not acceptable JSON: {detail}."),
        _("Send strict JSON in UTF-8."),
    ),
    Entry(
        -32600,
        "rpc.invalid_request",
        Retry.CHANGE,
        _("Invalid Request"),
        _("It is not a JSON-RPC 2.0 request: {detail}."),
        _("See rpc.discover for every method."),
    ),
    Entry(
        -32601,
        "rpc.no_method",
        Retry.CHANGE,
        _("Method not found"),
        _("There is no method {method}."),
        _("See rpc.discover for every method; subscriptions need a WebSocket at /ws."),
    ),
    Entry(
        -32602,
        "rpc.bad_params",
        Retry.CHANGE,
        _("Invalid params"),
        _("{detail}."),
        _("Correct the parameter at that path; rpc.discover has the schema."),
    ),
    Entry(
        -32603,
        "rpc.internal",
        Retry.LATER,
        _("Internal error"),
        _("This node encountered an internal error: {detail}."),
        _("Try another node; tell the operator."),
    ),
    Entry(
        -32001,
        "node.not_ready",
        Retry.LATER,
        _("The node is not ready."),
        _("{detail}."),
        _("Wait for /readyz, or ask another node."),
    ),
    _unknown(
        -32002,
        "node.timeout",
        _("The outcome is not known yet."),
        _("The transaction was not included in a block within {waited} ms."),
        _("Ask again: coop tx wait {id}. Sending the same transaction again is safe."),
    ),
    Entry(
        -32003,
        "rpc.too_large",
        Retry.CHANGE,
        _("The request is too large."),
        _("It has {asked} {unit}; the limit is {limit}."),
        _("Split it into several requests."),
    ),
    Entry(
        -32005,
        "rpc.rate",
        Retry.LATER,
        _("Too many requests."),
        _("The gateway is at capacity, and you are its heaviest user."),
        _("Wait {wait} ms and send again."),
    ),
    Entry(
        -32009,
        "rpc.budget",
        Retry.CHANGE,
        _("This call was not run."),
        _("The earlier calls used up the limits of the batch: {bytes} bytes, {ms} ms."),
        _("Send it again in another batch."),
    ),
    _unknown(
        -32006,
        "node.unreachable",
        _("The node stopped while handling the request."),
        _("{detail}."),
        _("Try again in a second; sending the same request again is safe."),
    ),
)

_CHAIN: Final = (
    Entry(
        1001,
        "chain.height_unavailable",
        Retry.LATER,
        _("There is no such block."),
        _("You asked for {asked}; this node has 1 to {height}."),
        _("Ask for a height in that range."),
    ),
    Entry(
        1002,
        "chain.pruned",
        Retry.NEVER,
        _("This node no longer has that data."),
        _("You asked for height {asked}; the oldest height kept is {oldest}."),
        _("Ask for a later height or day, or ask another node."),
    ),
    Entry(
        1003,
        "chain.too_many_subscriptions",
        Retry.CHANGE,
        _("Not subscribed."),
        _("A connection can have at most {limit} subscriptions."),
        _("Cancel one, or open another connection."),
    ),
    Entry(
        1004,
        "chain.cursor_too_old",
        Retry.CHANGE,
        _("The cursor is not usable."),
        _("{asked} is before {oldest}, the oldest event that this node keeps."),
        _("Start again from {oldest}."),
    ),
    Entry(
        1005,
        "chain.no_topic",
        Retry.CHANGE,
        _("Not subscribed."),
        _("There is no topic {topic}."),
        _("Use blocks, txs, account:<address>, evidence or migration."),
    ),
    Entry(
        1006,
        "chain.bad_proof",
        Retry.NEVER,
        _("The proof is not valid."),
        _("{detail}."),
        _("Do not trust this answer; ask another node."),
    ),
    Entry(
        1007,
        "chain.damaged",
        Retry.LATER,
        _("This node cannot answer: its stored data for block {height} is damaged."),
        _("{detail}."),
        _(
            "Ask another gateway while this node fetches the block again. If the problem persists: coopd db "
            "check"
        ),
    ),
    Entry(
        1008,
        "chain.no_journal",
        Retry.CHANGE,
        _("This node has no records for that day."),
        _("{detail}."),
        _("Ask for a later day, or ask another node."),
    ),
    Entry(
        1009,
        "chain.proof_form",
        Retry.CHANGE,
        _("Update your program to verify this answer."),
        _("The proof has the form '{form}', which your program does not list among those that it knows."),
        _("Install the current version of coop, or reload the page. If it is up to date, ask another node."),
    ),
    Entry(
        1010,
        "evidence.known",
        Retry.NEVER,
        _("The evidence contains nothing new."),
        _("{detail}."),
        _("See the known evidence: coopd validator evidence"),
    ),
    Entry(
        1011,
        "evidence.wrong",
        Retry.CHANGE,
        _("The evidence does not prove any misconduct."),
        _("{detail}."),
        _("Check that both statements are complete and by the same validator of that epoch."),
    ),
    Entry(
        1012,
        "evidence.too_old",
        Retry.NEVER,
        _("The evidence is too old to count."),
        _("{detail}."),
        _("Show it to the board; the chain no longer acts on it."),
    ),
    Entry(
        1013,
        "evidence.full",
        Retry.LATER,
        _("The node has no room for more evidence now."),
        _("{detail}."),
        _("Send it again in a few seconds."),
    ),
    Entry(
        1014,
        "chain.upgrade_missing",
        Retry.LATER,
        _("This node lacks contracts that the chain runs."),
        _("{detail}."),
        _(
            "Ask another node; the operator of this one must install them and restart the node and the "
            "gateway."
        ),
    ),
    Entry(
        1015,
        "chain.cursor_ahead",
        Retry.LATER,
        _("This node has not reached the cursor yet."),
        _("{asked} is beyond its newest block, {height}."),
        _("Keep the cursor, and ask again later or at another node."),
    ),
)

_TX: Final = (
    Entry(
        1100,
        "tx.duplicate",
        Retry.NEVER,
        _("This transaction is already known."),
        _("The same bytes were sent before: {detail}."),
        _("No action is needed: the first result applies. See: coop tx show {id}"),
    ),
    Entry(
        1101,
        "tx.unknown",
        Retry.LATER,
        _("There is no such transaction here."),
        _("This node has not seen {id}."),
        _("Check the id; if it was just sent: coop tx wait {id}"),
    ),
    Entry(
        1102,
        "tx.not_canonical",
        Retry.CHANGE,
        _("The transaction cannot be read."),
        _("{detail}."),
        _("Build it again with up-to-date software."),
    ),
    Entry(
        1103,
        "tx.bad_signature",
        Retry.CHANGE,
        _("The signature is not valid."),
        _("{detail}."),
        _("Sign again with the key of the account, for this chain."),
    ),
    Entry(
        1105,
        "tx.wrong_chain",
        Retry.CHANGE,
        _("The transaction is for another chain."),
        _("{detail}."),
        _("Connect to the right node: coop connect URL"),
    ),
    Entry(
        1106,
        "tx.expired",
        Retry.CHANGE,
        _("The transaction has expired."),
        _("{detail}."),
        _("Sign it again with a later expiry."),
    ),
    Entry(
        1107,
        "tx.nonce_used",
        Retry.CHANGE,
        _("The transaction's number is already used."),
        _("Another transaction has it: {detail}."),
        _("Build it again."),
    ),
    Entry(
        1108,
        "tx.mempool_full",
        Retry.LATER,
        _("The node has no room for more transactions now."),
        _("{detail}."),
        _("Send it again in a few seconds.", "error catalog"),
    ),
    Entry(
        1109,
        "tx.too_large",
        Retry.CHANGE,
        _("The transaction is too large."),
        _("{detail}."),
        _("Split it into several requests.", "error catalog"),
    ),
    Entry(
        1110,
        "tx.no_quota",
        Retry.LATER,
        _("Your free quota is used up, and no fee covers the rest."),
        _("{detail}."),
        _(
            "Wait: it refills continuously, in full within five days. Officers and tellers get more with "
            "version 3 of auth (coop upgrades), and the board can raise the parameter quota_gas_per_day for "
            "everybody. Where the co-op sells gas, you can pay a fee."
        ),
    ),
    Entry(
        1111,
        "tx.unknown_method",
        Retry.CHANGE,
        _("The transaction calls something that does not exist."),
        _("{detail}."),
        _("See rpc.discover for what is available."),
    ),
    Entry(
        1112,
        "tx.needs_signatures",
        Retry.CHANGE,
        _("More signatures are needed."),
        _("{detail}."),
        _("Ask the other key holders to sign the same transaction."),
    ),
    Entry(
        1113,
        "tx.nonce_gap",
        Retry.LATER,
        _("An earlier transaction of yours is missing."),
        _("{detail}."),
        _("Send the missing one first."),
    ),
    Entry(
        1114,
        "tx.expiry_too_far",
        Retry.CHANGE,
        _("The expiry is too far ahead."),
        _("{detail}."),
        _("Sign it again with an expiry of a few minutes."),
    ),
    Entry(
        1115,
        "tx.not_yet",
        Retry.LATER,
        _("It is too early for this transaction."),
        _("{detail}."),
        _("Send it again later."),
    ),
    Entry(
        1117,
        "tx.fault",
        Retry.NEVER,
        _("The software met an internal error."),
        _("A contract has a bug that this operation reaches."),
        _("Do not send it again. Tell the operator, whose node keeps a report in its faults folder."),
    ),
    Entry(
        1118,
        "tx.voids_proposal",
        Retry.CHANGE,
        _("This would void proposal {proposal}, which is before the members."),
        _(
            "It upgrades {contract} too, and none of its upgrades takes effect if one is adopted separately. "
            "It must first end, or be withdrawn before voting opens."
        ),
        _("Wait for its outcome, or ask its proposer to run: coop call voting withdraw {proposal}"),
    ),
    Entry(
        1119,
        "tx.upgrade_approved",
        Retry.CHANGE,
        _("This proposal could not take effect."),
        _("The board has already approved request {request}, which upgrades {contract} too."),
        _("Wait until that request has run, and then propose what is left."),
    ),
    Entry(
        1120,
        "program.gas",
        Retry.CHANGE,
        _("The program exceeded its gas limit."),
        _("limit {limit}, needed {actual} gas."),
        _("Raise the gas limit or split it."),
    ),
    Entry(
        1121,
        "program.type",
        Retry.CHANGE,
        _("An argument has the wrong type."),
        _("{detail}."),
        _("Compare with the schema in rpc.discover."),
    ),
    Entry(
        1122,
        "program.limit",
        Retry.CHANGE,
        _("A limit is exceeded."),
        _("{detail} (limit {limit}, requested {actual})."),
        _("Ask for less."),
    ),
    Entry(
        1123,
        "program.version",
        Retry.CHANGE,
        _("A contract's version differs from the one that the transaction was signed for."),
        _("{detail}."),
        _("Review the change, then sign again."),
    ),
    Entry(
        1124,
        "program.paused",
        Retry.LATER,
        _("This function is paused."),
        _("{detail}."),
        _("Wait until the pause ends."),
    ),
    Entry(
        1125,
        "program.assertion",
        Retry.CHANGE,
        _("A condition set by the signer is not met."),
        _("{detail} (expected {limit}, found {actual})."),
        _("Review the current values, then sign again."),
    ),
    Entry(
        1126,
        "program.invariant",
        Retry.NEVER,
        _("The program would break an accounting rule."),
        _("{detail}."),
        _("Tell the operator: this should not happen."),
    ),
    Entry(
        1127,
        "program.overflow",
        Retry.CHANGE,
        _("A number would become too large."),
        _("{detail} (limit {limit}, requested {actual})."),
        _("Use a smaller amount.", "error catalog"),
    ),
    _unknown(
        1128,
        "tx.history_missing",
        _("This node cannot tell whether the transaction was executed."),
        _("It can no longer be executed, and this node lacks the blocks up to {height}, which may hold it."),
        _("Send it to a node that has those blocks, or look for it in the account's statement."),
    ),
    Entry(
        1129,
        "tx.ends_passkeys",
        Retry.CHANGE,
        _("This change of the domain ends more passkeys than it says."),
        _("Passkeys that would stop working: {count}. Their owners would need new keys."),
        _(
            "If that is intended, file it with this number or a higher one: "
            "coop controls sites domain DOMAIN --ends-passkeys {count}"
        ),
    ),
    Entry(
        1130,
        "auth.bad_address",
        Retry.CHANGE,
        _("The address is not valid."),
        _("{detail}."),
        _("Copy it again; a typing error is likely."),
    ),
    Entry(
        1131,
        "auth.grant_exceeded",
        Retry.CHANGE,
        _("The grant does not allow this."),
        _("{detail} (limit {limit}, requested {actual})."),
        _("Stay below its limits."),
    ),
    Entry(
        1132,
        "auth.role",
        Retry.CHANGE,
        _("You are not authorised to do this."),
        _("It needs a role or authority that the signers do not have: {detail}."),
        _("Ask a person who has it."),
    ),
    Entry(
        1133,
        "auth.dormant",
        Retry.LATER,
        _("The account is dormant."),
        _("{detail}."),
        _("Sign with the member's own device, or have two officers reactivate it: coop teller reactivate"),
    ),
)

_MONEY: Final = (
    Entry(
        1210,
        "ledger.funds",
        Retry.CHANGE,
        _("There is not enough money."),
        _("The available balance is {limit}; you asked for {actual}."),
        _("Use a smaller amount, or make a deposit first. See: coop me"),
    ),
    Entry(
        1230,
        "ledger.no_account",
        Retry.CHANGE,
        _("There is no such account."),
        _("{detail}."),
        _("Check the address and the asset. A balance exists only after the first payment into it."),
    ),
    Entry(
        1231,
        "ledger.frozen",
        Retry.LATER,
        _("The account is frozen."),
        _("{detail}."),
        _("Ask the co-operative why."),
    ),
    Entry(
        1232,
        "ledger.closed",
        Retry.NEVER,
        _("The account is closed."),
        _("{detail}."),
        _("Use another account."),
    ),
    Entry(
        1233,
        "ledger.asset",
        Retry.CHANGE,
        _("The asset does not match."),
        _("{detail}."),
        _("Check the currency."),
    ),
    Entry(
        1234,
        "ledger.hold_state",
        Retry.NEVER,
        _("The hold is already settled."),
        _("{detail}."),
        _("See the result of the first settlement."),
    ),
    Entry(
        1235,
        "ledger.hold_expired",
        Retry.NEVER,
        _("The hold has expired."),
        _("{detail}."),
        _("Create a new hold."),
    ),
    Entry(
        1236,
        "ledger.exceeds_hold",
        Retry.CHANGE,
        _("The amount is more than is on hold."),
        _("The hold is for {limit}; you asked for {actual}."),
        _("Use a smaller amount."),
    ),
    Entry(
        1237,
        "ledger.exceeds_debits",
        Retry.CHANGE,
        _("The till, bank account or claim holds too little for this."),
        _("It holds {limit}; you asked for {actual}."),
        _("Use a smaller amount. For cash, ask the teller to draw more from the bank."),
    ),
    Entry(
        1238,
        "ledger.same_account",
        Retry.CHANGE,
        _("The payer and the payee are the same account."),
        _("{detail}."),
        _("Choose another payee."),
    ),
    Entry(
        1600,
        "contract.refused",
        Retry.CHANGE,
        _("A contract refused the transaction."),
        _("{detail} (code {code}, limit {limit}, requested {actual})."),
        _("See the contract's rules in the documentation."),
    ),
    Entry(
        1900,
        "rpc.not_allowed",
        Retry.CHANGE,
        _("This is not allowed from here."),
        _("{detail}."),
        _("{do}."),
    ),
    Entry(
        1202,
        "rpc.not_yours",
        Retry.CHANGE,
        _("You may not see this here."),
        _("{method} shows members' records, and the books are not public."),
        _(
            "Sign in as the member whose records they are. Programs must send the node's token, even on the "
            "node's own machine: the contents of gateway.token in its data directory, as Authorization: "
            "Bearer TOKEN; for coop, run coop connect URL --token-file FILE"
        ),
    ),
    Entry(
        1978,
        "staff.needs_passkey",
        Retry.CHANGE,
        _("The back office needs a passkey."),
        _("You signed in with a browser key, which anybody at the keyboard can use."),
        _(
            "Link this computer with a passkey. In a one-person office, the operator can set "
            "staff_browser_keys."
        ),
    ),
    Entry(
        1979,
        "staff.too_many_views",
        Retry.LATER,
        _("You have opened too many members' files."),
        _("An officer may open the files of {limit} members within an hour."),
        _("Try again later, or use a report."),
    ),
    Entry(
        1980,
        "reader.outside",
        Retry.CHANGE,
        _("This is outside your engagement."),
        _("{method} needs scope {asked}; engagement {number} has scope {scope}, from {first} to {last}."),
        _(
            "Choose dates within this period and do not request a proof, or ask the supervisors for another "
            "engagement."
        ),
    ),
    Entry(
        1981,
        "reader.no_log",
        Retry.LATER,
        _("The node cannot use its audit files."),
        _("Nothing is shown to an auditor or officer unless the access is logged."),
        _("Ask its operator to check the directories `readers` and `findings`, and the free disk space."),
    ),
    Entry(
        1982,
        "reader.unknown_day",
        Retry.CHANGE,
        _("This node has no records for {day}."),
        _("Its history starts later, or the loans were imported later from the previous system."),
        _("Choose a later day, or ask a node that has all blocks."),
    ),
    Entry(
        1985,
        "report.refused",
        Retry.CHANGE,
        _("The books cannot give this report."),
        _("{detail}."),
        _("Change what the report is about, such as its days, and ask again."),
    ),
    Entry(
        1986,
        "report.busy",
        Retry.LATER,
        _("The server is busy with other reports."),
        _("It makes one long report at a time, and several are waiting."),
        _("Try again in a minute.", "error catalog"),
    ),
    Entry(
        1987,
        "list.unreadable",
        Retry.CHANGE,
        _("The file is not a payment list."),
        _("{detail}."),
        _("Use a CSV file or a workbook with the columns 'member no' and 'amount'."),
    ),
    Entry(
        1925,
        "payroll.unreadable",
        Retry.CHANGE,
        _("The schedule was not read."),
        _("{detail}."),
        _("Ask the employer for a corrected file."),
    ),
    Entry(
        1926,
        "payroll.differs",
        Retry.CHANGE,
        _("Your file does not agree with the schedule that was filed for this month."),
        _("{detail}."),
        _("Check the employer and the month. If the filed schedule is wrong, have it rejected or closed."),
    ),
    Entry(
        1927,
        "payroll.incomplete",
        Retry.LATER,
        _("This node lacks a staff number."),
        _("It has not received the entry of member {member} from the other directory nodes."),
        _("Try again later, or ask the member to sign the mandate again."),
    ),
    Entry(
        1928,
        "payroll.no_rows",
        Retry.CHANGE,
        _("This node cannot record the rest of the schedule."),
        _("Its rows are on the nodes where it was filed and approved."),
        _("Give this node the employer's file again."),
    ),
    Entry(
        1930,
        "statement.refused",
        Retry.CHANGE,
        _("The statement was not imported."),
        _("{detail}."),
        _("Check the account and the options, or download the statement again."),
    ),
    Entry(
        1931,
        "statement.pending",
        Retry.LATER,
        _("Another statement of this account is waiting for approval."),
        _("An account has one open batch at a time, and batch {request} is open."),
        _("Have that batch approved or rejected first."),
    ),
    Entry(
        1932,
        "statement.differs",
        Retry.CHANGE,
        _("Your copy of the statement does not agree with the batch."),
        _("{detail}."),
        _(
            "Download the same days in the same format as your colleague. If they still differ, do not "
            "approve: have the batch rejected and imported again, and find out why."
        ),
    ),
    Entry(
        1933,
        "statement.no_request",
        Retry.CHANGE,
        _("No such statement is waiting for approval."),
        _("Request {request} has run, was rejected or has expired, or it is not a statement."),
        _("Check the number in the list of statements."),
    ),
    Entry(
        1934,
        "statement.no_upload",
        Retry.CHANGE,
        _("This node no longer has the file."),
        _("It keeps an uploaded statement in memory for half an hour, and only for the officer who sent it."),
        _("Choose the file again."),
    ),
    Entry(
        1935,
        "statement.no_list",
        Retry.CHANGE,
        _("This node cannot post the rest of the batch."),
        _("{done} of {rows} rows are posted, and its list is where it was imported and approved."),
        _("Connect to one of those nodes, or import the statement again. Posted entries are skipped."),
    ),
    Entry(
        1936,
        "statement.no_space",
        Retry.LATER,
        _("This node could not save the list of the batch."),
        _("Its disk is full or cannot be written."),
        _("Tell its operator, or use another node."),
    ),
    Entry(
        1937,
        "assignment.refused",
        Retry.CHANGE,
        _("The item was not assigned."),
        _("{detail}."),
        _("Check the item and its targets in the list of open items."),
    ),
    Entry(
        1920,
        "claim.dead",
        Retry.CHANGE,
        _("This activation letter does not activate any account."),
        _("It was replaced or cancelled, or it is not valid yet."),
        _(
            "Check the member number, or ask at the counter. A replacement activation letter becomes valid "
            "after seven days."
        ),
    ),
    Entry(
        1921,
        "claim.no_desk",
        Retry.LATER,
        _("Nobody can confirm an activation letter."),
        _("Nobody else is a teller (the `desk` role)."),
        _("Ask the board to appoint one."),
    ),
    Entry(
        1929,
        "claim.too_many_desks",
        Retry.LATER,
        _("The activation cannot be offered to every teller."),
        _("More than {limit} people hold the `desk` role."),
        _("Ask the board to take the role from those who do not serve at a counter."),
    ),
    Entry(
        1922,
        "claim.malformed",
        Retry.CHANGE,
        _("This is not a valid activation request."),
        _("It does something else, is out of date, or has an invalid signature."),
        _("Start again with the activation code."),
    ),
    Entry(
        1923,
        "claim.full",
        Retry.LATER,
        _("Too many members are waiting for a teller."),
        _("{limit} activation requests are already waiting here."),
        _("Try again when it is your turn."),
    ),
    Entry(
        1924,
        "claim.estate",
        Retry.NEVER,
        _("This account is awaiting settlement of the estate."),
        _("The member is recorded as deceased."),
        _("Ask the board to name the executor. If the record is wrong, ask the board to cancel it."),
    ),
    Entry(
        1940,
        "claim.stopped",
        Retry.LATER,
        _("This activation letter has been stopped."),
        _("It was reported lost."),
        _("Two officers can restore it, or two directors can replace it."),
    ),
    Entry(
        1941,
        "counter.malformed",
        Retry.CHANGE,
        _("This is not a counter transaction."),
        _("It must be signed with a member's letter, name you, and do only that member's business."),
        _("Ask the teller to begin again."),
    ),
    Entry(
        1945,
        "connector.not_appointed",
        Retry.LATER,
        _("This key is not appointed as a connector."),
        _("No linked account called {name} has the connector {key}."),
        _("Check the name in bank.toml, or ask a director to run: coop bank connector appoint"),
    ),
    Entry(
        1946,
        "prompt.no_connector",
        Retry.LATER,
        _("This node cannot send a payment prompt."),
        _("No M-Pesa connector that sends prompts is running with it."),
        _("Pay to the paybill number with one of your references: coop bank pay-in"),
    ),
    Entry(
        1947,
        "prompt.too_soon",
        Retry.LATER,
        _("Your phone has just been prompted."),
        _("A member can have one prompt in two minutes."),
        _("Try again in {seconds} seconds."),
    ),
    Entry(
        1948,
        "prompt.no_phone",
        Retry.CHANGE,
        _("The co-op has no M-Pesa number for you."),
        _("The main phone number in your record is missing, or is not a Kenyan mobile number."),
        _("Ask a registrar to correct your record."),
    ),
    Entry(
        1949,
        "prompt.reference",
        Retry.CHANGE,
        _("This is not one of your payment references."),
        _("A prompt pays only for your own membership, shares, loans and savings."),
        _("List your references: coop bank pay-in"),
    ),
    Entry(
        1950,
        "notify.no_notifier",
        Retry.LATER,
        _("This node does not send notifications."),
        _("No notifier is running with it, or the notifier has been replaced."),
        _("Try again, or use another node. The operator can start a notifier with: coopd notify"),
    ),
    Entry(
        1951,
        "notify.busy",
        Retry.LATER,
        _("The notifier is busy."),
        _("{limit} requests are already waiting for it."),
        _("Try again in a minute."),
    ),
    Entry(
        1952,
        "notify.clock",
        Retry.CHANGE,
        _("The time of the request is wrong."),
        _("It differs from the node's time by more than {limit} seconds."),
        _("Check the clock of this machine."),
    ),
    Entry(
        1955,
        "backup.no_recovery_key",
        Retry.LATER,
        _("This node takes no registers."),
        _("It has no recovery key."),
        _("Ask its operator to run: coopd backup key FILE"),
    ),
    Entry(
        1956,
        "backup.bad_upload",
        Retry.CHANGE,
        _("The node has not stored the register."),
        _("The upload is incomplete, unsigned, or sealed to another recovery key."),
        _("Send it again: coop kyc backup"),
    ),
    Entry(
        1957,
        "backup.no_space",
        Retry.LATER,
        _("The node cannot use its copies of the registers."),
        _("Its disk is almost full, or a file cannot be read or written."),
        _("Ask its operator to run: coopd check"),
    ),
    Entry(
        1958,
        "backup.no_register",
        Retry.CHANGE,
        _("This node has no copy of that register."),
        _("It was sent to another node, or by another registrar, or it has expired."),
        _(
            "Try another node, name the registrar with --from, or ask the operator for a file from the "
            "backup."
        ),
    ),
    Entry(
        1959,
        "restart.not_asked",
        Retry.CHANGE,
        _("The signature was not added."),
        _("No restart here asks for this key. Only the keys that directors had at its last block count."),
        _("Use a key that you had on that day, or your spare code."),
    ),
    Entry(
        3650,
        "directory.not_here",
        Retry.CHANGE,
        _("This node does not hold the member directory."),
        _("Names, phone numbers and notes are only on the nodes that hold the office directory."),
        _("Use a member number, or open the page of a directory node."),
    ),
    Entry(
        3651,
        "directory.loading",
        Retry.LATER,
        _("The member directory is not ready yet."),
        _("The node has just started, or is catching up with the ledger."),
        _("Try again in a moment."),
    ),
    Entry(
        3769,
        "payout.refused",
        Retry.CHANGE,
        _("This cannot be used for a pay-out."),
        _("The reason: {detail}."),
        _("What to do: {advice}."),
    ),
    Entry(
        3789,
        "payout.differs",
        Retry.CHANGE,
        _("Do not release this file at the bank."),
        _("The reason: {detail}."),
        _("Write the file again and do not edit it. If a payee or an amount differs, tell a supervisor."),
    ),
    Entry(
        3652,
        "directory.bad_field",
        Retry.CHANGE,
        _("This cannot be stored in the member directory."),
        _("Field {field}: {detail}."),
        _("Correct it and try again."),
    ),
    Entry(
        3653,
        "directory.duplicate_id",
        Retry.CHANGE,
        _("This ID is already in use."),
        _("Member {member} has the same ID number."),
        _("Check the number, or open that member's record."),
    ),
    Entry(
        3654,
        "directory.no_space",
        Retry.LATER,
        _("The node cannot write to the member directory."),
        _("Its disk is almost full, or a file cannot be read or written."),
        _("Ask its operator to run: coopd check"),
    ),
    Entry(
        3655,
        "directory.no_pepper",
        Retry.CHANGE,
        _("ID numbers cannot be checked for duplicates yet."),
        _("The member directory has no secret for that, or this node lacks it."),
        _("Enter a member's record with an ID first, or ask the operator to start the other directory node."),
    ),
    Entry(
        3656,
        "directory.no_payee",
        Retry.CHANGE,
        _("No member has this number."),
        _("A payee is found only by the whole member number or phone number."),
        _("Check the number with the payee."),
    ),
    Entry(
        3657,
        "directory.ambiguous_payee",
        Retry.CHANGE,
        _("This number belongs to more than one member."),
        _("A shared number does not say whom to pay."),
        _("Ask the payee for their member number, and enter only its digits."),
    ),
    Entry(
        3658,
        "directory.too_many_lookups",
        Retry.LATER,
        _("You have looked up too many payees."),
        _("A member can look up {limit} numbers within a day."),
        _("Try again tomorrow, or scan the payee's code."),
    ),
    Entry(
        3659,
        "directory.too_many_uploads",
        Retry.LATER,
        _("You have changed your entries too often."),
        _("A member can upload {limit} entries within a day."),
        _("Try again tomorrow."),
    ),
    Entry(
        3660,
        "directory.upload_quota",
        Retry.LATER,
        _("You have uploaded too much to the member directory."),
        _("Your role can upload {limit} MB within a day at each gateway."),
        _("Try again tomorrow."),
    ),
    Entry(
        1910,
        "signin.malformed",
        Retry.CHANGE,
        _("The sign-in cannot be read."),
        _("It is not in a format that this gateway accepts."),
        _("Sign in again with a current version of coop."),
    ),
    Entry(
        1911,
        "signin.signature",
        Retry.NEVER,
        _("The sign-in is not signed by its key."),
        _("Its signature does not match its contents."),
        _("Sign in again."),
    ),
    Entry(
        1912,
        "signin.other_chain",
        Retry.CHANGE,
        _("The sign-in is for another chain."),
        _("It names a different genesis from the one that this gateway serves."),
        _("Check the address of the gateway: coop connect URL"),
    ),
    Entry(
        1913,
        "signin.other_host",
        Retry.CHANGE,
        _("The sign-in is for another gateway."),
        _("It was signed for {signed}, and this is {host}."),
        _("Sign in using this gateway's own host name."),
    ),
    Entry(
        1914,
        "signin.expired",
        Retry.CHANGE,
        _("The sign-in has expired."),
        _("It was valid until {expires}, and it is now {now} (seconds since 1970)."),
        _("Sign in again; check the clock of this machine."),
    ),
    Entry(
        1915,
        "signin.too_long",
        Retry.CHANGE,
        _("The sign-in would be valid for too long."),
        _("It expires in {asked} seconds; the maximum is {limit}."),
        _("Sign in for a shorter time; check the clock of this machine."),
    ),
    Entry(
        1916,
        "signin.wrong_key",
        Retry.CHANGE,
        _("The key does not belong to this account."),
        _("The account's current signing policy does not include the key that signed."),
        _("Sign in with one of the account's keys; after a key rotation, use the new one."),
    ),
)

# fmt: off
OPERATION_NUMBERS: Final = {
    "config.unreadable": 101, "config.unknown_key": 102, "config.bad_value": 103,
    "config.misplaced": 118, "config.disk": 119,
    "genesis.missing": 104, "genesis.malformed": 105, "genesis.other": 106,
    "sign_state.missing": 107, "sign_state.locked": 108, "sign_state.damaged": 109,
    "sign_state.other_key": 110, "sign_state.double_sign": 111, "sign_state.exists": 112,
    "sign_state.unwritable": 113, "sign_state.elsewhere": 114, "safety.damaged": 115,
    "safety.other_version": 116, "sign_state.other_version": 117,
    "node.crashed": 596, "node.optimized": 597,
    "store.missing": 120, "store.exists": 121, "store.locked": 122, "store.newer": 123, "store.older": 124,
    "store.foreign": 125, "store.disk_low": 126, "store.map_full": 127, "store.broken": 128,
    "snapshot.missing": 190, "snapshot.damaged": 191, "snapshot.unavailable": 192, "snapshot.other": 193,
    "backup.missing": 230, "backup.damaged": 231, "backup.other": 232, "backup.gap": 233,
    "backup.unsound": 234, "backup.disk": 235, "backup.rules": 236, "backup.keys": 237, "backup.height": 238,
    "backup.recovery_key": 580, "backup.wrong_key": 581, "backup.sealed": 582, "backup.fingerprint": 583,
    "backup.other_register": 584, "backup.too_large": 585, "store.same_pid": 586, "backup.one_signer": 239,
    "store.block_damaged": 129, "store.readers_full": 130,
    "store.state_damaged": 132, "store.row_damaged": 133, "store.address_space": 134,
    "net.listen": 140, "ipc.socket": 141, "ipc.unreachable": 142, "gateway.no_token": 143,
    "gateway.token_mode": 144, "gateway.certificate": 145,
    "key.missing": 150, "key.exists": 151, "key.name": 152, "key.mode": 153, "key.disk": 154,
    "key.malformed": 155, "key.passphrase": 156, "key.wrong_passphrase": 157,
    "memo.readers": 164, "memo.too_long": 165, "memo.damaged": 166,
    "papers.missing": 220, "papers.damaged": 221, "papers.too_large": 222, "papers.number": 223,
    "papers.pepper": 224, "papers.disk": 225, "papers.copy": 226,
    "phrase.word_count": 160, "phrase.word": 161, "phrase.checksum": 162,
    "localnet.exists": 170, "localnet.missing": 171, "localnet.nodes": 172, "localnet.ports": 173,
    "localnet.no_node": 174, "localnet.not_running": 175, "localnet.stuck": 176,
    "upgrade.missing": 177, "localnet.load_members": 178, "localnet.not_development": 179,
    "localnet.misbehaviour": 183,
    "plugin.missing": 200, "plugin.version": 201, "plugin.malformed": 202, "plugin.refused": 203,
    "plugin.clash": 204,
    "restart.refused": 210, "restart.no_key": 211, "restart.unreadable": 212, "restart.not_accepted": 213,
    "notify.settings": 550, "notify.disk": 551, "notify.running": 552, "notify.damaged": 553,
    "connector.settings": 655, "connector.disk": 656, "connector.running": 657, "connector.damaged": 658,
    "connector.listen": 659,
    "found.disk": 240, "terms.file": 241, "terms.toml": 242,
    "books.disk": 280, "books.not_made": 281, "books.damaged": 282, "books.chain": 283,
    "books.begun": 284, "books.in_use": 285, "books.misfit": 286, "books.day": 287, "books.refused": 288,
    "books.stalled": 289, "books.directory": 277, "books.registrar": 279, "desk.draws_code": 278,
    "compare.day": 320, "compare.disk": 321, "compare.damaged": 322, "letters.disk": 323,
    "archive.key": 324, "archive.malformed": 325, "archive.size": 326, "archive.disk": 327,
    "compare.empty": 328, "compare.not_loaded": 329,
    "books.request": 330, "books.not_now": 331, "books.file_name": 332, "books.too_large": 333,
    "books.too_many": 334,
    "books.no_journal": 370, "report.no_year": 371, "report.unbalanced": 372, "report.few_savers": 373,
    "privacy.disk": 440, "privacy.secret": 441,
    "finding.words": 442, "finding.disk": 443, "letter.code": 444, "sample.disk": 445,
    "pack.refused": 446,
    "load.no_members": 180, "load.no_gateway": 181, "load.stalled": 182,
    "export.incomplete": 554, "export.budget": 555, "export.budget_record": 556,
}
"""Numbers of what our own machine can fail with; their texts stand where they are raised."""
# fmt: on

_SLUG_OF_CODE: Final[dict[int, str]] = {
    Code.EXISTS: "tx.duplicate",
    Code.GAS: "program.gas",
    Code.MALFORMED: "tx.not_canonical",
    Code.TYPE: "program.type",
    Code.LIMIT: "program.limit",
    Code.UNKNOWN_METHOD: "tx.unknown_method",
    Code.VERSION_PIN: "program.version",
    Code.PAUSED: "program.paused",
    Code.ASSERT: "program.assertion",
    Code.INVARIANT: "program.invariant",
    Code.OVERFLOW: "program.overflow",
    Code.NOT_CANONICAL: "tx.not_canonical",
    Code.WRONG_CHAIN: "tx.wrong_chain",
    Code.BAD_ADDRESS: "auth.bad_address",
    Code.INVALID_BLOCK: "chain.bad_proof",
    Code.BAD_PROOF: "chain.bad_proof",
    Code.FAULT: "tx.fault",
    Code.BAD_SIG: "tx.bad_signature",
    Code.POLICY_UNMET: "tx.needs_signatures",
    Code.NONCE_USED: "tx.nonce_used",
    Code.NONCE_GAP: "tx.nonce_gap",
    Code.EXPIRED: "tx.expired",
    Code.NOT_YET: "tx.not_yet",
    Code.NO_QUOTA: "tx.no_quota",
    Code.GRANT_EXCEEDED: "auth.grant_exceeded",
    Code.ROLE: "auth.role",
    Code.EXPIRY_TOO_FAR: "tx.expiry_too_far",
    Code.TOO_LARGE: "tx.too_large",
    Code.DORMANT: "auth.dormant",
    Code.FULL: "tx.mempool_full",
    Code.NO_ACCOUNT: "ledger.no_account",
    Code.FUNDS: "ledger.funds",
    Code.FROZEN: "ledger.frozen",
    Code.CLOSED: "ledger.closed",
    Code.ASSET: "ledger.asset",
    Code.HOLD_STATE: "ledger.hold_state",
    Code.HOLD_EXPIRED: "ledger.hold_expired",
    Code.EXCEEDS_HOLD: "ledger.exceeds_hold",
    Code.EXCEEDS_DEBITS: "ledger.exceeds_debits",
    Code.SAME_ACCOUNT: "ledger.same_account",
}

_REGISTRY_OFFSET: Final = 1400
"""The errors 401, 402... of `registry` are numbered 1801, 1802... here; all others keep their codes."""


def _entry_of(contract: str, error: ContractError) -> Entry:
    number = error + (_REGISTRY_OFFSET if contract == "registry" else 0)
    slug = f"{contract}.{error.name.lower()}"
    return Entry(number, slug, error.retry, *_list_lines(error, _RULE))


_CONTRACTS: Final = {
    int(error.code): _entry_of(contract.name, error.code)
    for contract in (*BUILTINS, *LATER_VERSIONS)
    for error in contract.errors
    if isinstance(error.code, ContractError)
}
_SLUG_OF_CODE.update({code: entry.slug for code, entry in _CONTRACTS.items()})

ENTRIES: Final = (*_RPC, *_CHAIN, *_TX, *_MONEY, *_CONTRACTS.values())
_BY_SLUG: Final = {entry.slug: entry for entry in ENTRIES}
_BY_NUMBER: Final = {entry.number: entry for entry in ENTRIES}
