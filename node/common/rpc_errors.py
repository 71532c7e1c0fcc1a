"""RPC errors: a slug of the catalogue with its parameters, and its JSON form."""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

from node.common.error_catalog import Entry, Outcome, by_code, by_slug, fill
from node.common.i18n.message import Message, _
from node.common.i18n.percent import write_percent
from node.common.i18n.translation import detail_of, translate
from protocol.chain.receipt import Receipt
from protocol.errors import Rejected
from protocol.money import date_from_days
from protocol.vm.contract import Registry
from protocol.vm.errors import Retry

MONEY_RULES: Final = frozenset(
    {
        *("assets.cap", "assets.daily_limit", "assets.float_limit", "grants.per_call", "grants.per_period"),
        *("ledger.close_empty", "ledger.exceeds_hold", "ledger.nonneg_credit", "ledger.nonneg_debit"),
        *("lending.auto_max", "lending.coverage_bp", "lending.fee", "lending.liquid", "lending.principal"),
        *("lending.cap", "lending.cover_seen", "lending.forgive_max", "lending.score_limit"),
        *("charges.accepted", "charges.minimum", "charges.owed", "lending.charges"),
        *("lending.lien", "lending.shares", "lending.waive_max", "security.savings"),
        *("lending.own_savings", "settlement.shortfall"),
        *("assets.till_available", "assets.till_balance", "assets.till_reserved", "treasury.money"),
        *("assets.till_short", "teller.owed", "teller.parts"),
        *("schedule.instalment_unit", "schedule.last_instalment"),
        *("ledger.overflow", "members.entry_fee", "members.shares", "savings.free", "savings.liquidity"),
        *("savings.lock", "savings.locked", "savings.minimum", "savings.notice", "treasury.allotted"),
        *("treasury.budget", "treasury.line_used", "treasury.surplus", "treasury.tiers"),
        *("surplus.business", "surplus.by_use", "surplus.cap_of_pool", "surplus.free", "treasury.loss"),
        *("surplus.kept_of_one_member", "treasury.owed"),
    }
)
"""Rules whose limit and actual value are amounts."""
DAY_RULES: Final = frozenset({"members.kyc_until", "shares.redeem_after", "surplus.lapse_day"})
"""Rules whose limit and actual value are days of the co-op's calendar."""


_RESEND: Final = _(
    "Do not sign it again. Send the same transaction later or to another node, until it has a receipt or is "
    "refused for good."
)
_RESEND_IF_SENT: Final = _(
    "If you have sent this transaction before, do not sign it again: send the same one later or to another "
    "node. Otherwise: {fix}"
)


class Standing(NamedTuple):
    """What a refusal says about a signed transaction.

    Args:
        is_final: It was never executed, and never will be.
        is_relayed: This node may have passed it on.
    """

    is_final: bool
    is_relayed: bool


class RpcFailure(Exception):
    """Refuse a call with an entry of the catalogue.

    Args:
        slug: of the entry.
        params: fill the placeholders of its texts, and travel along.

    Attributes:
        standing: of the transaction, if the call has submitted one.
    """

    def __init__(self, slug: str, /, **params: Any) -> None:
        super().__init__(slug, params)
        self.entry = by_slug(slug)
        self.params = params
        self.standing: Standing | None = None


def failure_of_rejection(code: int, detail: str, **params: Any) -> RpcFailure:
    """Return the failure for a kernel code, as a node answers a transaction."""
    return RpcFailure(by_code(code).slug, detail=detail or _("no detail"), code=int(code), **params)


def failure_of(rejected: Rejected) -> RpcFailure:
    """Return the failure for something that was `Rejected`."""
    return failure_of_rejection(rejected.code, detail_of(rejected))


def failure_of_receipt(receipt: Receipt, registry: Registry) -> RpcFailure:
    """Return the failure that a receipt tells of; the words for a contract's own code are in its schema."""
    reason = receipt.reason
    rule, limit, actual = ("", None, None) if reason is None else (reason.rule, reason.limit, reason.actual)
    errors = [error for contract in (*registry.contracts, *registry.newer) for error in contract.errors]
    meaning = next((e.doc for e in errors if e.code == receipt.code), "")
    limit = room_left(limit)
    return RpcFailure(
        by_code(receipt.code).slug,
        detail=(meaning.rstrip(".") or _("rule {rule}", rule=rule))
        if rule or meaning
        else _("no rule specified"),
        code=int(receipt.code),
        rule=rule or "-",
        limit=_plain(limit),
        actual=_plain(actual),
        asked=_plain(actual),
    )


def room_left(limit: int | str | bytes | None) -> int | str | bytes | None:
    """Return a limit as people read it: what was passed before leaves nothing, not less than that."""
    return max(limit, 0) if isinstance(limit, int) else limit


def format_bound(rule: str, value: int | str | bytes | None, say_amount: Callable[[int], str]) -> str | None:
    """Write the limit of a rule, or what was found instead, if it is a date, an amount or a ratio."""
    if not isinstance(value, int):
        return None
    if rule in DAY_RULES:
        return "{:04d}-{:02d}-{:02d}".format(*date_from_days(value))
    if rule.endswith((".year", "_year", ".year_closed")):
        return str(value)
    if rule in MONEY_RULES:
        return say_amount(value)
    return str(write_percent(value)) if rule.endswith("_bp") else None


def error_object(
    entry: Entry, params: dict[str, Any], language: str, standing: Standing | None = None
) -> dict[str, Any]:
    """Return the error object of JSON-RPC in a language; number and slug are the same in all of them."""
    text = fill(entry, language, params)
    data: dict[str, Any] = {
        "slug": entry.slug,
        "why": text.why,
        "fix": text.fix,
        "retry": entry.retry.value,
        "outcome": entry.outcome.value,
        "params": encode_params(params),
        "doc": f"/e/{entry.number}",
    }
    if standing is not None:
        data["relayed"] = standing.is_relayed
        if not standing.is_final and entry.outcome is Outcome.NOT_APPLIED:
            fix = _RESEND if standing.is_relayed else _RESEND_IF_SENT(fix=text.fix)
            data |= {"outcome": Outcome.UNKNOWN.value, "retry": Retry.SAME.value}
            data["fix"] = translate(fix, language)
    return {"code": entry.number, "message": text.what, "data": data}


def encode_params(params: dict[str, Any]) -> dict[str, Any]:
    """Return the parameters of a failure as JSON has them: a message is its English."""
    return {name: str(value) if isinstance(value, Message) else value for name, value in params.items()}


def _plain(value: int | str | bytes | None) -> str:
    return "-" if value is None else "0x" + value.hex() if isinstance(value, bytes) else str(value)
