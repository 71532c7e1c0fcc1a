"""`coop treasury` and `coop multisig`: the co-op's payments, and programs that need several signers."""

from pathlib import Path
from typing import Any

import msgspec
from cyclopts import App

from node.backoffice.terms.describe import describe_program
from node.backoffice.terms.proposals import Asked, Values, check_account, make_program, read_shown
from node.cli.member.actions import act, act_and_show, show_receipt
from node.cli.member.actor import open_actor, open_words
from node.cli.member.bookkeeping import book_app
from node.cli.member.calls import format_answer
from node.cli.member.filing import warn_of_needs
from node.cli.member.keys import add_contact
from node.cli.member.member_session import session, tr
from node.client.arguments import NOTHING, CallParser
from node.client.founders import BoardAccount
from node.client.instructions import list_calls
from node.client.queries import query_all, run_query
from node.common.amounts import format_amount
from node.common.failure import Exit, Failure
from node.common.files import write_whole
from node.common.i18n.columns import pad
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_PROPOSED
from node.common.journal.memo_text import format_line
from node.common.parsing import find_name, parse_name, read_json_file
from protocol import crypto
from protocol.builtins import REGISTRY
from protocol.codec import Value
from protocol.contracts.multisig.records import PendingState
from protocol.contracts.policies import LeafTag, compute_address, read_policy
from protocol.contracts.treasury.records import PaymentState
from protocol.errors import Rejected
from protocol.params import POLICY_LEAVES_MAX

treasury_app = App(name="treasury", help="Manage the co-op's funds, budget and payments.")
treasury_app.command(book_app)
multisig_app = App(
    name="multisig", help="Propose and approve actions for accounts that need several signatures."
)

STATES = {
    PaymentState.REQUESTED: _("requested", "state of a payment"),
    PaymentState.APPROVED: _("approved, payable from {due}", "state of a payment"),
    PaymentState.PAID: _("paid", "state of a payment"),
    PaymentState.REJECTED: _("rejected", "state of a payment"),
}
BUDGET = (
    _("budget", "budget column"),
    _("spent", "budget column"),
    _("promised", "budget column"),
    _("left", "budget column"),
)
REPORT = {
    "assets": _("assets", "financial report"),
    "liabilities": _("liabilities", "financial report"),
    "equity": _("equity", "financial report"),
    "income": _("income", "financial report"),
    "cost": _("cost", "financial report"),
    "result": _("result", "financial report"),
}


@treasury_app.command
def request(line: int, payee: str, amount: str, /, *, invoice: str = NOTHING, dry_run: bool = False) -> None:
    """Request a payment from a budget line.

    Args:
        line: Budget line number; see coop treasury budget 1
        payee: Contact or address.
        amount: As in 100 or 100.50.
        invoice: Hash of the supporting document: @FILE or 0x-hex.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    call = actor.words.parse_call("treasury.request", [str(line), payee, amount, invoice], actor.address)
    warn_of_needs(actor, call)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


@treasury_app.command
def approve(payment: int, /, *, dry_run: bool = False) -> None:
    """Approve a payment; the last approval pays it, unless the amount requires a delay.

    Args:
        payment: Number of the payment.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("treasury.approve", [str(payment)])], dry_run=dry_run)


@treasury_app.command
def reject(payment: int, /, *, dry_run: bool = False) -> None:
    """Reject a payment, or withdraw your own request.

    Args:
        payment: Number of the payment.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("treasury.reject", [str(payment)])], dry_run=dry_run)


@treasury_app.command
def pay(payment: int, /, *, dry_run: bool = False) -> None:
    """Execute an approved payment whose delay has ended; anyone may do this.

    Args:
        payment: Number of the payment.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("treasury.pay", [str(payment)])], dry_run=dry_run)


@treasury_app.command
def show(payment: int, /) -> None:
    """Show the status of a payment.

    Args:
        payment: Number of the payment.
    """
    client, words = _open()
    row = run_query(client, "treasury_payment", payment=payment)
    line = run_query(client, "treasury_line", line=row["line"])
    fund = run_query(client, "treasury_fund", fund=line["fund"])
    names = [session.home.name_of(session.home.find_address(a)) for a in row["approvals"]]
    payee = session.home.name_of(session.home.find_address(row["payee"]))
    text = tr(
        "payment {payment}: {amount} to {payee} from {line}: {state}",
        payment=payment,
        amount=words.format_amount(int(row["amount"]), fund["asset"]),
        payee=payee,
        line=format_line(line["name"]),
        state=tr(STATES[row["state"]], due=words.format_time(row["due"])),
    )
    if names:
        text += tr("; approved by ") + tr(", ").join(names)
    session.terminal.show(row, text)


@treasury_app.command
def budget(fund: int = 1, /) -> None:
    """Show a fund's budget lines, with the amounts budgeted, spent and committed.

    Args:
        fund: Number of the fund.
    """
    client, words = _open()
    found = run_query(client, "treasury_fund", fund=fund)
    asset = words.asset(found["asset"])
    rows = query_all(client, "treasury_budget", "line", fund=fund)

    def money(amount: str | int) -> str:
        return f"{format_amount(int(amount), asset.decimals):>12}"

    lines = [format_line(found["name"]) + tr(": ") + words.format_amount(int(found["balance"]), asset.number)]
    headings = "".join([pad(tr(heading), 12, is_right=True) for heading in BUDGET])
    lines.append(f"  {pad(tr('line'), 18)}{headings}")
    for row in rows:
        left = int(row["amount"]) - int(row["spent"]) - int(row["committed"])
        amounts = (row["amount"], row["spent"], row["committed"], left)
        lines.append(f"  {row['line']} {pad(format_line(row['name']), 16)}{''.join(map(money, amounts))}")
    session.terminal.show(rows, "\n".join(lines))


@treasury_app.command
def report(*, currency: str = "") -> None:
    """Show the balance sheet and the income statement.

    Args:
        currency: Currency, if there are several.
    """
    client, words = _open()
    asset = words.find_asset(currency)
    found = run_query(client, "treasury_report", asset=asset.number)
    lines = [
        pad(tr(label), 12) + pad(words.format_amount(int(found[name]), asset.number), 24, is_right=True)
        for name, label in REPORT.items()
    ]
    lines.append(tr("The books balance.") if found["isBalanced"] else tr("THE BOOKS DO NOT BALANCE."))
    session.terminal.show(found, "\n".join(lines))


@multisig_app.command(name="new")
def new_account(name: str, threshold: int, /, *keys: str) -> None:
    """Create a multi-signature account as a contact; it appears on the chain once it is opened.

    Args:
        name: Name to save it under.
        threshold: Number of keys that must sign.
        keys: Names of keys on this machine, or public keys in hex.
    """
    name, publics = parse_name(name), [session.home.find_public_key(key).hex() for key in keys]
    address = session.home.format_address(compute_address(_policy_of(threshold, publics)))
    account = {"threshold": threshold, "keys": publics}
    name = add_contact(name, session.home.find_address(address))
    write_whole(_account_file(name), msgspec.json.encode(account))
    session.terminal.show(
        {"name": name, "address": address, **account},
        f"{name}   {address}   " + tr("{least} of {all} keys", least=threshold, all=len(keys)),
    )


def _account_file(name: str) -> Path:
    return session.home.path / f"account-{name}.json"


def _policy_of(threshold: int, publics: list[str]) -> Value:
    policy = (threshold, tuple([(LeafTag.KEY, bytes.fromhex(key), 1) for key in publics]))
    try:
        read_policy(policy)
    except Rejected:
        raise Failure(
            _("These keys cannot form an account."),
            _(
                "an account needs 1 to {most} different keys, and a threshold from 1 to the number of keys.",
                most=POLICY_LEAVES_MAX,
            ),
            _("for example: ") + "coop multisig new board 2 ada bo cy",
            "cli.usage",
            Exit.USAGE,
        ) from None
    return policy


@multisig_app.command
def propose(
    account: str,
    program: str = "",
    /,
    *,
    file: Path | None = None,
    new: str = "",
    change: str = "",
    expires: str = "+7d",
    dry_run: bool = False,
    values: Values = None,
) -> None:
    """Propose an action for a multi-signature account, and add your own approval.

    If your key alone controls the account, the action runs immediately.

    Args:
        account: Contact or address of the account, such as board.
        program: Calls, such as 'registry.pause assets transfer 3d'; separate several calls with ;
        file: File with the named values to decide on, as written by: coop product new loan
        new: Kind of item to create, for example: --new loan --like flat --name "School Fees" --rate "4 %"
        change: Existing item to change, for example: --change "loan Normal Loan" --rate "11 %"
        expires: Deadline for the other signers' approvals.
        dry_run: Show what would happen, without signing or sending anything.
        values: Any value, by its key: coop product new loan lists them.
    """
    actor = open_actor()
    address = session.home.find_address(account)
    asked = Asked(file, new, change, values)
    if asked.is_given:
        decisions = read_shown(actor.words, asked, program, session.terminal.note)
        check_account(actor.words, address, decisions)
        raw = make_program(actor.words, decisions, 0)
    elif not program:
        raise Failure(
            NOTHING_PROPOSED,
            _("you did not specify what the account should do."),
            _("for example: coop multisig propose board --file FILE; or calls: coop call --help"),
            "cli.usage",
            Exit.USAGE,
        )
    else:
        raw = actor.words.parse_program(program, address)
    if address == actor.address:  # One key alone is the account, as of who has founded a co-op by himself.
        show_receipt(act(actor, list_calls(raw), dry_run=dry_run), actor.words)
        return
    calls = [("multisig.propose", [account, "0x" + raw.hex(), expires])]
    file, written = (
        _account_file(find_name(account, session.home.contacts()) or account),
        session.home.format_address(address),
    )
    known = actor.client.call("auth_account", address=written)["value"] if file.exists() else None
    if known is not None and known["policy"] is None:
        saved = read_json_file(file, BoardAccount)
        leaves = [[0, "0x" + key, 1] for key in saved.keys]
        calls.insert(
            0, ("multisig.reveal", [account, msgspec.json.encode([saved.threshold, leaves]).decode()])
        )
    act_and_show(calls, dry_run=dry_run)


@multisig_app.command(name="approve")
def approve_pending(number: int, /, *, dry_run: bool = False) -> None:
    """Review and approve a pending program; the last required approval runs it.

    Args:
        number: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    lines, digest = _read_pending(actor.words, number)
    session.terminal.note("\n".join(lines))
    call = actor.words.parse_call("multisig.approve", [str(number), "0x" + digest.hex()], actor.address)
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


@multisig_app.command(name="show")
def show_pending(number: int, /) -> None:
    """Show a program that is awaiting approval.

    Args:
        number: Its number.
    """
    client, words = _open()
    row = run_query(client, "multisig_pending", pending=number)
    kind = next(q for q in REGISTRY.by_name["multisig"].queries if q.name == "pending").result
    lines = format_answer(kind, row, words)
    if row["state"] == PendingState.OPEN:
        lines += _read_pending(words, number)[0]
    session.terminal.show(row, "\n".join(lines))


@multisig_app.command
def cancel(number: int, /, *, dry_run: bool = False) -> None:
    """Cancel a program that you proposed, or veto one if the account allows vetoes.

    Args:
        number: Its number.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("multisig.cancel", [str(number)])], dry_run=dry_run)


@multisig_app.command(name="list")
def list_pending(account: str, /) -> None:
    """List the programs awaiting approval by an account's signers.

    Args:
        account: Contact or address of the shared account.
    """
    client, _ = _open()
    address = session.home.format_address(session.home.find_address(account))
    found = query_all(client, "multisig_open", account=address)
    lines = [tr("program {number}", number=number) for number in found]
    session.terminal.show(found, "\n".join(lines) or tr("nothing is pending"))


def _read_pending(words: CallParser, number: int) -> tuple[list[str], bytes]:
    """Return what waits, in words, and its digest, computed here: that is what one approves."""
    raw = bytes.fromhex(str(run_query(words.client, "multisig_program", pending=number))[2:])
    digest = crypto.sha256(raw)
    heading = tr("program {number}:", number=number)
    return [heading, *describe_program(raw, words)], digest


def _open() -> tuple[Any, CallParser]:
    client = session.client()
    return client, open_words(client, session.home.chain().genesis)
