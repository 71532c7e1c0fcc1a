"""The commands of `coop cash` for receipts: split deposits, paper receipts, lists, refunds and reversals.

The contracts above `assets` are imported where they are used, since other commands of `coop cash` need none.
"""

import datetime
from typing import Any, Final, Literal, NamedTuple

from node.cli.member.actions import act, act_and_show, describe_receipt, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.counter_previews import describe_reversal, warn_of_repeats
from node.cli.member.formatting import name_of
from node.cli.member.member_session import session, tr
from node.cli.member.till_warnings import fetch_counter, numbers_debits
from node.cli.member.tills import find_teller
from node.client.arguments import NoMember
from node.client.json_values import from_hex
from node.client.transactions import parse_typed_amount
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.journal.model import format_ref
from node.common.journal.postings import format_day
from node.common.parsing import normalise, parse_date
from protocol.contracts.assets.receipts import SLIP_BYTES
from protocol.money import compute_day, days_from_date

_NO_CUSTOMER: Final = ("rpc.not_yours", "rpc.no_method")
"""Why a gateway may not show a customer: the caller is no teller, or the gateway is older than this command.
"""
_MOVES: Final = {
    "loan": _("{sum} to loan {n}"),
    "savings": _("{sum} to savings account {n}"),
    "shares": _("{sum} to shares of class {n}"),
    "current": _("{sum} to the current account"),
    "claim": _("{sum} to what the member owes for a reversed deposit"),
    "charges": _("{sum} to unpaid charges"),
}
"""In the order of the contract's targets."""
_STATES: Final = {
    "pending": _("pending", "state of a receipt"),
    "credited": _("credited", "state of a receipt"),
    "refunded": _("refunded", "state of a receipt"),
    "reversed": _("reversed", "state of a receipt"),
}
_DEBITS: Final = {
    "withdrawal": _("withdrawal", "kind of receipt"),
    "transfer": _("transfer", "kind of receipt"),
}


class TypedParts(NamedTuple):
    """The options of `coop cash in` that split a deposit, as they were typed."""

    loans: tuple[str, ...]
    savings: tuple[str, ...]
    shares: tuple[str, ...]
    current: str


def find_customer(actor: Actor, member: str, currency: str) -> dict[str, Any] | None:
    """Return a member as `teller_getCustomer` does, or None if only `assets.cash_in` can serve them."""
    asset = actor.words.find_asset(currency).number
    try:
        found = actor.client.call(
            "teller_getCustomer", officer=actor.account, member=actor.words.member(member), asset=asset
        )
    except Failure as failure:
        if isinstance(failure, NoMember) or slug_of(failure) in _NO_CUSTOMER:
            return None
        raise
    return dict(found) if found["canSplit"] else None


def refuse_split() -> Failure:
    """Return the refusal of a deposit that `assets.cash_in` cannot make."""
    return _refuse(
        _(
            "this deposit can only go to a current account, and it needs a slip number. Either you are not a "
            "teller, or the account is not a member's, or the co-op has not adopted split deposits."
        ),
        _("check the member, or run: coop cash in MEMBER AMOUNT SLIP"),
    )


def take_deposit(
    customer: dict[str, Any],
    amount: str,
    ref: str,
    typed: TypedParts,
    currency: str,
    *,
    day: str,
    dry_run: bool,
) -> None:
    """Show whom a deposit credits and where it goes, and then post it."""
    from node.client.deposits import make_deposit

    actor = open_actor()
    minor, asset = parse_typed_amount(actor.client, amount, currency)
    slip, slip_day = _read_slip(ref, is_needed=bool(day)), _read_day(actor, day) if day else None
    reader = _PartReader(actor, customer, asset.symbol)
    call = make_deposit(
        actor.address,
        session.home.find_address(customer["address"]),
        asset.number,
        minor,
        slip,
        loans=reader.read("loan", typed.loans),
        savings=reader.read("savings", typed.savings),
        shares=reader.read("shares", typed.shares),
        current=reader.read_amount(typed.current) if typed.current else 0,
        day=slip_day,
    )
    lines = [
        tr(
            "Cash deposit of {sum} for {who}",
            sum=actor.words.format_amount(minor, asset.number),
            who=_identify(actor, customer),
        )
    ]
    named_day = None if slip_day is None else format_day(slip_day)
    warn_of_repeats(actor, customer["member"], asset.number, minor, named_day)
    if slip_day is not None:
        session.terminal.note(lines[0])
        return show_receipt(act(actor, (call,), dry_run=dry_run), actor.words)
    events = actor.simulate(call)["events"]
    lines += [f"  {line}" for line in _predict(actor, events, asset.number)]
    _warn_of_slip(events, ref)
    receipt = act(actor, (call,), dry_run=dry_run, said="\n".join(lines))
    (hold,) = receipt["results"]
    if hold and session.cosigner is not None and not dry_run:
        session.terminal.note("\n".join(describe_receipt(receipt, actor.words)))
        act_and_show([("teller.confirm", [str(hold)])])
    else:
        show_receipt(receipt, actor.words)


def _read_slip(ref: str, *, is_needed: bool) -> bytes:
    slip = from_hex(ref) if ref.startswith("0x") else ref.encode()
    if len(slip) > SLIP_BYTES:
        raise _refuse(_("a slip number has at most {most} bytes.", most=SLIP_BYTES), _("check it"))
    if is_needed and not slip:
        raise _refuse(_("a paper receipt needs its slip number."), _("add it after the amount"))
    return slip


def _read_day(actor: Actor, text: str) -> int:
    today = format_day(compute_day(actor.words.now, actor.genesis.utc_offset_seconds))
    date = parse_date(text, datetime.date.fromisoformat(today))
    return max(0, days_from_date(date.year, date.month, date.day))


def enter_withdrawal(
    member: str,
    amount: str,
    ref: str,
    /,
    *,
    day: str,
    savings: int = 0,
    currency: str = "",
    dry_run: bool = False,
) -> None:
    """Enter a withdrawal that you paid on paper during an outage, as a teller; a second officer approves.

    Args:
        member: Contact, address or member number.
        amount: As in 100 or 100.50.
        ref: Number of the paper slip that the member has signed.
        day: Day on the slip, such as 2026-07-31.
        savings: Number of a savings account to use instead of the current account.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    texts = [
        resolve_number(member),
        currency,
        amount,
        ref,
        str(savings),
        str(_read_day(open_actor(), day)),
    ]
    act_and_show([("teller.enter_paper_withdrawal", texts)], dry_run=dry_run)


class _PartReader:
    """Reads `NUMBER=AMOUNT`. The number may be left out where there is only one target of its kind."""

    def __init__(self, actor: Actor, customer: dict[str, Any], symbol: str) -> None:
        self._actor, self._customer, self._symbol = actor, customer, symbol

    def read_amount(self, text: str) -> int:
        minor, __ = parse_typed_amount(self._actor.client, text, self._symbol)
        return minor

    def read(self, target: str, texts: tuple[str, ...]) -> dict[int, int]:
        known = {
            str(one["number"]): one["number"] for one in self._customer["targets"] if one["target"] == target
        }
        parts: dict[int, int] = {}
        for text in texts:
            number, is_named, amount = normalise(text).rpartition("=")
            if not is_named and len(known) == 1:
                (number,) = known
            if number not in known:
                why = _(
                    "--{option} {text} names none of member {n}'s that takes cash. Write NUMBER=AMOUNT; the "
                    "numbers are: {numbers}.",
                    option=target,
                    text=format_line(text)[:40],
                    n=self._customer["member"],
                    numbers=", ".join(known) or "-",
                )
                raise _refuse(
                    why,
                    _("check the member number; see: coop cash accounts {n}", n=self._customer["member"]),
                    "teller.target",
                )
            parts[known[number]] = parts.get(known[number], 0) + self.read_amount(amount)
        return parts


def _identify(actor: Actor, customer: dict[str, Any]) -> str:
    """Say what shows a mistyped member number: the name if it is known here, and the account."""
    from node.cli.member.kyc import open_register

    entry = open_register().identify(actor.signer, customer["address"], from_hex(customer["kycCommit"]))
    facts = [format_line(entry.name)] if entry.name else []
    facts.append(tr("account ending in {letters}", letters=customer["address"][-4:]))
    if customer["joinedDay"]:
        facts.append(tr("joined on {day}", day=say_day(customer["joinedDay"])))
    return tr("member {n} ({facts})", n=customer["member"], facts=tr(", ").join(facts))


def _predict(actor: Actor, events: list[dict[str, Any]], asset: int) -> list[str]:
    if _find_events(events, "assets", "cashWaits"):
        return [tr("It will be pending until a second officer has counted the cash.")]
    targets = list(_MOVES)
    moves = [
        one | {"target": targets[one["target"] - 1]} for one in _find_events(events, "teller", "allocated")
    ]
    return [_describe_move(actor, move, asset) for move in moves] or [
        tr("All of it goes to the current account.")
    ]


def _warn_of_slip(events: list[dict[str, Any]], ref: str) -> None:
    for used in _find_events(events, "assets", "slipUsedElsewhere"):
        who = name_of(session.home.find_address(used["teller"]))
        session.terminal.warn(
            tr(
                "The teller {who} has also used slip {slip}. Check that this deposit is not posted twice.",
                who=who,
                slip=format_line(ref),
            )
        )


def _find_events(events: list[dict[str, Any]], contract: str, name: str) -> list[dict[str, Any]]:
    return [event["fields"] for event in events if (event["contract"], event["event"]) == (contract, name)]


def _describe_move(actor: Actor, move: dict[str, Any], asset: int) -> str:
    return tr(
        _MOVES[move["target"]], sum=actor.words.format_amount(int(move["amount"]), asset), n=move["number"]
    )


def _fetch_waiting(actor: Actor, asset: int) -> tuple[list[dict[str, Any]], bool]:
    """Return the cash that waits for a teller or a second officer, and whether deposits can be split."""
    work = actor.client.call("desk_getWork", officer=actor.account, asset=asset)
    if work["till"] is not None:
        return [*work["cash"], *work.get("ownPending", ())], work.get("canSplit", False)
    counter = fetch_counter(actor, asset)
    return counter["pending"], counter.get("canSplit", False)


def list_confirming_calls(hold: int) -> list[tuple[str, list[str]]]:
    """List the calls that confirm a hold. Those of `teller` split a deposit or number a withdrawal."""
    actor, plain = open_actor(), ("assets.confirm_cash", [str(hold)])
    for asset in actor.words.list_assets():
        waiting, can_split = _fetch_waiting(actor, asset)
        found = next((one for one in waiting if one["hold"] == hold), None) if can_split else None
        if found and found.get("receipt"):
            return [("teller.confirm", [str(hold)])]
        if found and not found["isIn"] and numbers_debits(actor, asset):
            return [
                plain,
                ("teller.issue_receipt", [found["member"], actor.words.list_assets()[asset].symbol]),
            ]
    return [plain]


def show_accounts(member: str, /, *, currency: str = "") -> None:
    """Show whom a member number names, and which loans, savings accounts and shares take their cash.

    Args:
        member: Contact, address or member number.
        currency: Currency symbol. Default: the co-op's currency.
    """
    actor = open_actor()
    words, asset = actor.words, actor.words.find_asset(currency).number
    found = actor.client.call(
        "teller_getCustomer", officer=actor.account, member=words.member(member), asset=asset
    )
    lines = [_identify(actor, found)]
    if int(found["owed"]):
        lines.append(
            tr("  owes {sum} for a reversed deposit", sum=words.format_amount(int(found["owed"]), asset))
        )
    for one in found["targets"]:
        due = (
            ""
            if one["due"] is None
            else tr("   due now: {sum}", sum=words.format_amount(int(one["due"]), asset))
        )
        lines.append(f"  --{one['target']} {one['number']}   {format_line(one['name'])}{due}")
    session.terminal.show(found, "\n".join(lines))


def list_pending(*, currency: str = "") -> None:
    """List the cash deposits that wait for a second count, as a teller or a second officer.

    Args:
        currency: Currency symbol. Default: the co-op's currency.
    """
    actor = open_actor()
    asset = actor.words.find_asset(currency).number
    items = sorted(
        [one for one in _fetch_waiting(actor, asset)[0] if one["isIn"]], key=lambda one: one["hold"]
    )
    lines = [
        tr(
            "hold {hold}   {sum}   for {who}   taken by {teller}",
            hold=one["hold"],
            sum=actor.words.format_amount(int(one["amount"]), asset),
            who=_name_member(one["member"], one["memberNumber"]),
            teller=name_of(session.home.find_address(one["cashier"])),
        )
        for one in items
    ]
    session.terminal.show(items, "\n".join(lines) or tr("No cash deposit is pending."))


def list_receipts(day: str = "", /, *, teller: str = "", currency: str = "", all_kinds: bool = False) -> None:
    """List the cash deposits of a till on one day, by receipt number.

    Args:
        day: As in 2030-01-31. Default: today.
        teller: Contact or address of the till's teller. Default: you.
        currency: Currency symbol. Default: the co-op's currency.
        all_kinds: Also list withdrawals and transfers.
    """
    actor = open_actor()
    asset = actor.words.find_asset(currency).number
    items = _fetch_receipts(actor, teller, asset, all_kinds, day=normalise(day) or None)
    lines = [_describe_receipt(actor, one, asset) for one in items]
    session.terminal.show(items, "\n".join(lines) or tr("The till issued no receipts on that day."))


def _fetch_receipts(
    actor: Actor, teller: str, asset: int, all_kinds: bool, **which: object
) -> list[dict[str, Any]]:
    from node.client.deposits import list_pages

    till = find_teller(actor, teller)
    if all_kinds and fetch_counter(actor, asset).get("numbersDebits", False):
        which["allKinds"] = True
    return list(
        list_pages(
            actor.signer, "teller_listReceipts", officer=actor.account, teller=till, asset=asset, **which
        )
    )


def _describe_receipt(actor: Actor, one: dict[str, Any], asset: int) -> str:
    slip = format_ref(from_hex(one["slip"]))
    first = tr(
        "receipt {n}   {day}   {sum}   for {who}   {state}",
        n=one["receipt"],
        day=say_day(one["day"]),
        sum=actor.words.format_amount(int(one["amount"]), asset),
        who=_name_member(one["member"], one["memberNumber"]),
        state=_describe_state(one),
    )
    if slip:
        first += tr("   slip {slip}", slip=slip)
    details = [_describe_move(actor, move, asset) for move in one["moves"]]
    if one.get("valueDay", one["day"]) < one["day"]:
        details.append(tr("value date {day}", day=say_day(one["valueDay"])))
    if one["reason"] is not None:
        details.append(tr("reason: {reason}", reason=format_line(one["reason"])))
    return "\n  ".join([first, *details])


def _describe_state(one: dict[str, Any]) -> Message:
    debit = _DEBITS.get(one.get("kind", ""))
    if debit is None:
        return _STATES[one["state"]]
    return _("{what}, since reversed", what=debit) if one["state"] == "reversed" else debit


def _name_member(address: str, number: int | None) -> str:
    return name_of(session.home.find_address(address)) if number is None else tr("member {n}", n=number)


def refund(hold: int, /, *, dry_run: bool = False) -> None:
    """Hand back the cash of a pending deposit, as a teller; a second officer must approve.

    Args:
        hold: Number of the hold.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("assets.refund_cash", [str(hold)])], dry_run=dry_run)


def reverse(
    ref: str,
    /,
    *,
    reason: str,
    teller: str = "",
    by: Literal["receipt", "slip"] | None = None,
    currency: str = "",
    dry_run: bool = False,
) -> None:
    """Reverse a counter receipt of the last 7 days, as a teller or treasurer; a second officer approves.

    Args:
        ref: Receipt number or slip number of the deposit, withdrawal or transfer.
        reason: What was wrong. The member reads it, and it stays on the ledger, so write no names.
        teller: Contact or address of the teller who issued the receipt. Default: you.
        by: Which kind of number it is; needed only if it could be either.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    asset, digits = actor.words.find_asset(currency), normalise(ref)
    found = (
        _fetch_receipts(actor, teller, asset.number, all_kinds=True, slip=ref)
        if ref and by != "receipt"
        else []
    )
    if by != "slip" and digits.isascii() and digits.isdigit() and 0 < int(digits) < 1 << 32:
        found += [
            one
            for one in _fetch_receipts(actor, teller, asset.number, all_kinds=True, receipt=int(digits))
            if one not in found
        ]
    if not found:
        why = _("the till has no deposit with the receipt or slip number {ref}.", ref=format_line(ref)[:40])
        raise _refuse(
            why, _("name another teller with --teller, or see: coop cash receipts"), "teller.no_receipt"
        )
    if len(found) > 1:
        why = _("{ref} is the receipt number of one deposit and the slip number of another.", ref=ref)
        raise _refuse(why, _("add --by receipt or --by slip"))
    texts = [teller or actor.account, asset.symbol, str(found[0]["receipt"]), reason]
    said = tr("Reverse {deposit}", deposit=_describe_receipt(actor, found[0], asset.number))
    effects = describe_reversal(actor, find_teller(actor, teller), asset.number, found[0]["receipt"])
    act_and_show([("teller.reverse", texts)], dry_run=dry_run, said="\n".join([said, *effects]))


def list_claims(*, currency: str = "") -> None:
    """List what members owe for reversed deposits, as a treasurer, director, supervisor or auditor.

    Args:
        currency: Currency symbol. Default: the co-op's currency.
    """
    from node.client.deposits import list_pages

    actor = open_actor()
    asset = actor.words.find_asset(currency).number
    items = list(list_pages(actor.signer, "teller_listClaims", officer=actor.account, asset=asset))
    lines = [
        f"{_name_member(one['address'], one['member'])}   "
        f"{actor.words.format_amount(int(one['owed']), asset)}"
        for one in items
    ]
    session.terminal.show(items, "\n".join(lines) or tr("Nobody owes anything for a reversed deposit."))


def write_off(member: str, amount: str, /, *, currency: str = "", dry_run: bool = False) -> None:
    """Write off what a member owes for a reversed deposit, by a resolution of the board.

    Args:
        member: Contact, address or member number.
        amount: As in 100 or 100.50.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    act_and_show([("teller.write_off", [resolve_number(member), currency, amount])], dry_run=dry_run)


def resolve_number(member: str) -> str:
    """Return the address that a member number stands for; anything else is returned as it is."""
    from node.backoffice.enrolment import find_account

    if not member.isdecimal():
        return member
    actor = open_actor()
    return session.home.format_address(find_account(actor.signer, actor.words.member(member)))


def _refuse(why: Message, do: Message, slug: str = "cli.usage") -> Failure:
    return Failure(NOTHING_SIGNED, why, do, slug, Exit.USAGE if slug == "cli.usage" else Exit.REFUSED)
