"""The commands of `coop cash` for deposits: splitting, listing, refunding and reversing them.

The contracts above `assets` are imported where they are used, since other commands of `coop cash` need none.
"""

from typing import Any, Final, Literal, NamedTuple

from node.cli.member.actions import act, act_and_show, describe_receipt, show_receipt
from node.cli.member.actor import Actor, open_actor
from node.cli.member.formatting import name_of
from node.cli.member.member_session import session, tr
from node.cli.member.till_warnings import fetch_counter
from node.client.arguments import NoMember
from node.client.json_values import from_hex
from node.client.transactions import parse_typed_amount
from node.common.failure import Exit, Failure, slug_of
from node.common.i18n.dates import say_day
from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.journal.memo_text import format_line
from node.common.journal.model import format_ref
from node.common.parsing import normalise
from protocol.contracts.assets.receipts import SLIP_BYTES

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
    customer: dict[str, Any], amount: str, ref: str, typed: TypedParts, currency: str, *, dry_run: bool
) -> None:
    """Show whom a deposit credits and where it goes, and then post it."""
    from node.client.deposits import make_deposit

    actor = open_actor()
    minor, asset = parse_typed_amount(actor.client, amount, currency)
    slip = from_hex(ref) if ref.startswith("0x") else ref.encode()
    if len(slip) > SLIP_BYTES:
        why = _("a slip number has at most {most} bytes.", most=SLIP_BYTES)
        raise _refuse(why, _("check it"))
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
    )
    lines = [
        tr(
            "Cash deposit of {sum} for {who}",
            sum=actor.words.format_amount(minor, asset.number),
            who=_identify(actor, customer),
        )
    ]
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


def choose_confirmation(hold: int) -> str:
    """Return the method that confirms a hold: for a pending deposit `teller.confirm`, if that runs."""
    actor = open_actor()
    for asset in actor.words.list_assets():
        waiting, can_split = _fetch_waiting(actor, asset)
        if can_split and any(one["hold"] == hold and one.get("receipt") for one in waiting):
            return "teller.confirm"
    return "assets.confirm_cash"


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


def list_receipts(day: str = "", /, *, teller: str = "", currency: str = "") -> None:
    """List the cash deposits of a till on one day, by receipt number.

    Args:
        day: As in 2030-01-31. Default: today.
        teller: Contact or address of the till's teller. Default: you.
        currency: Currency symbol. Default: the co-op's currency.
    """
    actor = open_actor()
    asset = actor.words.find_asset(currency).number
    items = _fetch_receipts(actor, teller, asset, day=normalise(day) or None)
    lines = [_describe_receipt(actor, one, asset) for one in items]
    session.terminal.show(items, "\n".join(lines) or tr("The till issued no receipts on that day."))


def _fetch_receipts(actor: Actor, teller: str, asset: int, **which: object) -> list[dict[str, Any]]:
    from node.client.deposits import list_pages

    till = session.home.format_address(session.home.find_address(teller)) if teller else actor.account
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
        state=_STATES[one["state"]],
    )
    if slip:
        first += tr("   slip {slip}", slip=slip)
    details = [_describe_move(actor, move, asset) for move in one["moves"]]
    if one["reason"] is not None:
        details.append(tr("reason: {reason}", reason=format_line(one["reason"])))
    return "\n  ".join([first, *details])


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
    """Reverse a cash deposit of the last 7 days, as a teller or treasurer; a treasurer must approve.

    Args:
        ref: Receipt number or slip number of the deposit.
        reason: What was wrong. The member reads it, and it stays on the ledger, so write no names.
        teller: Contact or address of the teller who took the deposit. Default: you.
        by: Which kind of number it is; needed only if it could be either.
        currency: Currency symbol. Default: the co-op's currency.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    asset, digits = actor.words.find_asset(currency), normalise(ref)
    found = _fetch_receipts(actor, teller, asset.number, slip=ref) if ref and by != "receipt" else []
    if by != "slip" and digits.isascii() and digits.isdigit() and 0 < int(digits) < 1 << 32:
        found += [
            one
            for one in _fetch_receipts(actor, teller, asset.number, receipt=int(digits))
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
    act_and_show([("teller.reverse", texts)], dry_run=dry_run, said=said)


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
