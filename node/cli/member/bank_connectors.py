"""`coop bank connector`: appoint and revoke connectors, and release the entries that wait for a treasurer."""

from typing import Any

from cyclopts import App

from node.backoffice.bank.pieces import convert_day
from node.cli.member.actions import act, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.member_session import session, tr
from node.client.errors import label_of_refusal
from node.client.json_values import from_hex
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SENT, NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.journal.postings import format_day
from node.common.parsing import find_name, parse_amount, parse_date
from protocol.codec import Value
from protocol.contracts.bank import connectors
from protocol.contracts.bank.keys import key_by_receipt
from protocol.contracts.bank.records import Row, Target
from protocol.contracts.bank.references import KINDS, NUMBER_MAX, format_reference
from protocol.contracts.bank.tokens import reconcile_token_account

connector_app = App(name="connector", help="Appoint and watch the programs that post payments at once.")


@connector_app.default
def list_connectors() -> None:
    """Show each connector with its limits, and the entries that wait for a treasurer."""
    actor = open_actor()
    found = actor.client.call("bank_listConnectors")
    lines = [line for account in found for line in _describe(actor, account)]
    session.terminal.show(found, "\n".join(lines) or tr("No linked account can have a connector."))


def _describe(actor: Actor, account: dict[str, Any]) -> list[str]:
    def money(field: str) -> str:
        return actor.words.format_amount(int(account[field]), account["asset"])

    name = format_line(account["name"])
    if account["key"] is None:
        return [tr("{name} has no connector.", name=name)]
    today = tr("Today it has posted {posted} and sent {sent}.", posted=money("posted"), sent=money("sent"))
    lines = [_describe_limits(actor, account), today]
    if account.get("room") is not None:
        lines.append(
            tr("It can credit {room} more until two officers reconcile the account.", room=money("room"))
        )
    if account.get("pause"):
        lines.append(tr("Its pay-outs are paused. {why}", why=account["pause"]))
    if account.get("unknown"):
        lines.append(
            tr("Pay-outs whose outcome is unknown: {n}. See: coop bank payout", n=account["unknown"])
        )
    for row in map(_read_row, account["held"]):
        entry = _describe_row(actor, account, row)
        lines.append(tr("Waiting for a treasurer: {entry}", entry=entry))
    return [f"{name}: {account['key']}", *[f"  {line}" for line in lines]]


def _describe_limits(actor: Actor, account: dict[str, Any]) -> str:
    fields = ("entryMaximum", "dailyMaximum", "automaticUpTo")
    entry, daily, automatic = (
        actor.words.format_amount(int(account[one]), account["asset"]) for one in fields
    )
    text = _(
        "Its limits are {entry} an entry, {daily} a day, and {automatic} for a pay-out without approval."
    )
    return tr(text, entry=entry, daily=daily, automatic=automatic)


def _read_row(written: dict[str, Any]) -> Row:
    target = Target(int(written["target"]["kind"]), int(written["target"]["number"]))
    return Row(from_hex(written["key"]), int(written["day"]), int(written["amount"]), target)


def _describe_row(actor: Actor, account: dict[str, Any], row: Row) -> str:
    letter = next((letter for letter, kind in KINDS.items() if kind == row.target.kind), "")
    has_reference = letter and row.target.number <= NUMBER_MAX
    amount = "-" * (row.amount < 0) + actor.words.format_amount(abs(row.amount), account["asset"])
    reference = format_reference(letter, row.target.number) if has_reference else tr("no reference")
    return f"{format_day(row.day)}  {amount}  {reference}"


def _find_account(actor: Actor, name: str) -> dict[str, Any]:
    accounts = {one["name"]: one for one in actor.client.call("bank_listConnectors")}
    found = find_name(name, list(accounts))
    if found is None:
        raise Failure(
            NOTHING_SIGNED,
            _("no linked account called {name!r} can have a connector.", name=name[:40]),
            _("list those that can: coop bank connector"),
            label_of_refusal("bank.no_account"),
            Exit.USAGE,
        )
    return dict(accounts[found])


def _sign(actor: Actor, call: Value, dry_run: bool) -> None:
    show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)


@connector_app.command
def appoint(account: str, key: str, /, *, dry_run: bool = False) -> None:
    """Ask the board to let a connector's key post entries and send pay-outs, within the account's limits.

    Args:
        account: Name of the linked account.
        key: The address that `coopd bank status` shows.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    linked = _find_account(actor, account)
    session.terminal.note(_describe_limits(actor, linked))
    _sign(
        actor,
        connectors.appoint_connector.instruction(linked["account"], session.home.find_address(key)),
        dry_run,
    )


@connector_app.command
def revoke(account: str, /, *, dry_run: bool = False) -> None:
    """Stop a connector at once, as a director, treasurer or manager. Its waiting entries are discarded.

    Args:
        account: Name of the linked account.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    _sign(actor, connectors.revoke_connector.instruction(_find_account(actor, account)["account"]), dry_run)


@connector_app.command
def release(account: str, receipt: str, /, *, dry_run: bool = False) -> None:
    """Post an entry that is beyond the connector's limits. A second officer approves it.

    Args:
        account: Name of the linked account.
        receipt: The entry's receipt, as the provider's own portal shows it.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    linked = _find_account(actor, account)
    for row in map(_read_row, linked["held"]):
        if row.key == key_by_receipt(receipt, row.amount):
            session.terminal.note(_describe_row(actor, linked, row))
            _sign(actor, connectors.release_entry.instruction(linked["account"], row), dry_run)
            return
    raise Failure(
        NOTHING_SIGNED,
        _("no entry with the receipt {receipt!r} waits for a treasurer.", receipt=receipt[:80]),
        _("check the receipt, and list what waits: coop bank connector"),
        label_of_refusal("bank.not_held"),
    )


def reconcile(account: str, day: str, balance: str, /, *, dry_run: bool = False) -> None:
    """Confirm the balance of a token account. A second officer checks it in the wallet and approves.

    Args:
        account: Name of the linked account.
        day: The day at whose end you have looked up the balance, such as 2027-03-31.
        balance: As the wallet or a block explorer shows it, without fractions of a cent.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    linked = _find_account(actor, account)
    currency = actor.words.asset(linked["asset"])
    units = parse_amount(balance, currency.decimals, currency.symbol, may_be_zero=True)
    call = reconcile_token_account.instruction(
        linked["account"], convert_day(parse_date(day)), linked["asset"], units
    )
    _sign(actor, call, dry_run)


def request_prompt(amount: str, reference: str) -> None:
    """Have M-Pesa ask for a payment on the member's own phone."""
    if not amount:
        why, do = _("`--reference` needs `--phone`."), _("add the amount, as in: --phone 1,500")
        raise Failure(NOTHING_SENT, why, do, "prompt.amount", Exit.USAGE)
    actor = open_actor()
    shillings, cents = divmod(parse_amount(amount, 2, "KES"), 100)
    if cents:
        raise Failure(
            NOTHING_SENT,
            _("M-Pesa takes whole shillings."),
            _("leave out the cents"),
            "prompt.amount",
            Exit.USAGE,
        )
    found = actor.client.call(
        "bank_requestPrompt", address=actor.account, shillings=shillings, reference=reference
    )
    text = _(
        "M-Pesa will ask for {amount:,} KES on your phone that ends in {ending}. If no prompt appears within "
        "a minute, pay to the co-op's paybill number with the account number {reference}."
    )
    said = tr(text, amount=shillings, ending=found["phoneEnding"], reference=found["reference"])
    session.terminal.show(found, said)
