"""`coop bank options`: the options with which an account's statements are read."""

from typing import Any

from node.cli.member.actions import act_and_show
from node.cli.member.actor import open_actor
from node.cli.member.bank_output import find_account
from node.cli.member.bank_read import Columns, Dates, reading_options
from node.cli.member.member_session import session, tr
from node.client.statements.checks import Refusal
from node.client.statements.headings import check_columns
from node.client.statements.model import Options
from node.common.failure import Exit, Failure
from node.common.i18n.message import _
from node.common.i18n.shared_messages import NOTHING_SIGNED
from node.common.i18n.translation import as_message
from node.common.journal.memo_text import format_line
from node.common.spreadsheets.sheets import Unreadable


def options(
    account: str,
    /,
    *,
    dates: Dates = None,
    columns: Columns = None,
    clear: bool = False,
    dry_run: bool = False,
) -> None:
    """Show the options with which an account's statements are read, or store others with a second officer.

    Args:
        account: Name or number of the linked account.
        dates: Whether the day or the month comes first.
        columns: Columns of a table from the left, such as day,text,debit,credit,balance.
        clear: Remove the stored options that you do not give.
        dry_run: Show what would happen, without signing or sending anything.
    """
    actor = open_actor()
    linked = find_account(actor.client.call("bank_listAccounts"), account)
    stored = {name: linked.get(name, "") for name in ("dates", "columns")}
    if not (dates or columns or clear):
        said = describe_stored(linked, Options()) or [tr("The account has no reading options.")]
        session.terminal.show(stored, "\n".join(said))
        return
    names = tuple(name.strip().lower() for name in reading_options(None, dates, columns).columns)
    try:
        if names:
            check_columns(names)
    except (Refusal, Unreadable) as bad:
        why = as_message(bad.problem.text) if isinstance(bad, Refusal) else _("{reason}.", reason=bad.text)
        raise Failure(
            NOTHING_SIGNED, why, _("correct it, then run the command again"), "cli.usage", Exit.USAGE
        ) from None
    kept = dict.fromkeys(stored, "") if clear else stored
    texts = [str(linked["account"]), dates or kept["dates"], ",".join(names) or kept["columns"]]
    act_and_show([("bank.set_reading_options", texts)], dry_run=dry_run)


def describe_stored(linked: dict[str, Any], given: Options) -> list[str]:
    """Say which stored options apply, since they change what an officer sees in their own download."""
    used = [
        f"--{name} {linked[name]}"
        for name in ("dates", "columns")
        if linked.get(name) and not getattr(given, name)
    ]
    return (
        [tr("Tables are read with the account's options: {options}", options=format_line(" ".join(used)))]
        if used
        else []
    )
