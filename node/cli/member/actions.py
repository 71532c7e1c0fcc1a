"""Run a program as a member and describe it: its calls ahead of the signature, its events afterwards.

`call_words` is imported where it is used: commands that only read do without it.
"""

from collections.abc import Callable
from typing import Any, Final

from node.cli.member.member_session import is_chinese, session, tr
from node.client.arguments import CallParser
from node.client.instructions import list_calls
from node.client.signers import record_new_keys
from node.client.submit import Account, deliver, find_gas_terms, open_actor, sign, simulate, warn_of_equal
from node.common.i18n.message import _
from node.common.i18n.sentences import join
from protocol.chain.transaction import Transaction
from protocol.codec import Value

BOOKS: Final = "ledger"
"""Whose events say in accounts what the other contracts say in words."""


def act(
    actor: Account,
    calls: tuple[Value, ...],
    *,
    dry_run: bool = False,
    keep: Callable[[], None] | None = None,
    said: str = "",
) -> dict[str, Any]:
    """Run a program of one actor; returns the receipt as JSON-RPC writes it, with `proven` and its file.

    Args:
        keep: saves what the member must still have when no answer comes; called before anything is sent.
        said: what will happen, in a sentence; without it the calls are described.

    Raises:
        Failure: refused with rule, limit and actual value; or the outcome is unknown.
    """
    terms = find_gas_terms(actor, will_sign=not dry_run)
    if not dry_run:
        warn_of_equal(actor, (actor.address,), calls)
    trial = simulate(actor, calls, terms)
    if any(event["contract"] == "invoices" for event in trial["events"]):
        from node.cli.member.invoice_funding import check_funding

        check_funding(actor, calls)
    if said := said or _describe_program(actor, calls, trial):
        session.terminal.note(said)
    if dry_run:
        return {**trial, "proven": False}
    signed = sign(actor, calls, terms, terms.choose_limit(int(trial["gas"])))
    if keep is not None:
        keep()
    record_new_keys(actor.client, calls)
    return deliver(actor, signed)


def _describe_program(actor: Account, calls: tuple[Value, ...], trial: dict[str, Any]) -> str:
    """Say what is about to be signed; in English to somebody who will be asked."""
    from node.client.describe.calls import describe_call, describe_sums

    if session.terminal.yes and not is_chinese():
        return ""
    lines = [join(tr("", "将"), describe_call(call, actor.words, actor.address)) for call in calls]
    return "\n".join([*lines, *describe_sums(trial["events"], actor.words)])


def act_and_show(
    calls: list[tuple[str, list[str]]],
    *,
    dry_run: bool = False,
    keep: Callable[[], None] | None = None,
    said: str = "",
) -> dict[str, Any]:
    """Read calls as they are typed, run them as one program, and show what happened."""
    actor = open_actor()
    program = tuple([actor.words.parse_call(name, texts, actor.address) for name, texts in calls])
    receipt = act(actor, program, dry_run=dry_run, keep=keep, said=said)
    show_receipt(receipt, actor.words)
    return receipt


def describe_calls(tx: Transaction, words: CallParser) -> list[str]:
    """Write the calls of a transaction, one a line."""
    from node.client.describe.calls import describe_call

    return [
        describe_call(call, words)
        for call in list_calls(tx.program)
        if isinstance(call, tuple) and call[0] != 0
    ]


def show_receipt(receipt: dict[str, Any], words: CallParser) -> None:
    """Show what a program has done, or would do."""
    session.terminal.show(receipt, lambda: "\n".join(describe_receipt(receipt, words)))


def describe_receipt(receipt: dict[str, Any], words: CallParser) -> list[str]:
    """Say in words what a program has done, or would do: its events, then where it stands."""
    from node.client.describe.calls import describe_event

    lines = [describe_event(event, words) for event in receipt["events"] if event["contract"] != BOOKS]
    if not receipt["proven"]:
        would = tr("It would succeed, using {gas:,} gas. Nothing was signed or sent.", gas=receipt["gas"])
        return [*[tr("", "（试算）") + line for line in lines], would]
    returned = [value for value in receipt["results"] if value not in (True, None)]
    if returned and not lines:
        lines = [tr("returned ") + ", ".join(map(str, returned))]
    done = _("Done in block {height:,}; the receipt is verified and saved.", height=receipt["height"])
    return [*lines, session.terminal.translate(done)]
