"""`coopd db`: the integrity check of a node's database."""

from cyclopts import App

from node.backoffice.accounting.invariants import find_money_faults
from node.cli.session import session, tr
from node.common.config import load
from node.common.failure import Exit
from node.store.integrity import check_store
from node.store.store import Store

db_app = App(name="db", help="Check the node's database.")


@db_app.command(name="check")
def db_check(*, books: bool = False) -> None:
    """Check the database of a stopped or running node: hashes, links, certificates, state root, totals.

    Args:
        books: Also recompute the whole journal: each account's entries, and the trial balance derived from
            them.
    """
    store = Store.open(load(session.home).store_path, readonly=True)
    try:
        report = check_store(store, find_money_faults, books=books)
    finally:
        store.close()
    findings = [{"height": finding.height, "what": finding.what} for finding in report.findings]
    session.terminal.show(
        {
            "height": report.height,
            "base": report.base,
            "transactions": report.transactions,
            "stateKeys": report.state_keys,
            "sound": report.is_sound,
            "findings": findings,
        },
        lambda: "\n".join(
            [
                tr(
                    "height {height:,}   {transactions:,} transactions   {keys:,} state keys   epochs "
                    "{epochs}",
                    height=report.height,
                    transactions=report.transactions,
                    keys=report.state_keys,
                    epochs=report.epochs,
                ),
                *(
                    [tr("begins with a snapshot of height {height:,}", height=report.base)]
                    if report.base
                    else []
                ),
                *(f"height {f['height']:,}: {f['what']}" for f in findings),
                tr("Everything is as it was committed, and no money was created or lost.")
                + (tr(" The journal agrees with the books.") if books else "")
                if report.is_sound
                else tr("Something is wrong. Check the disk, then: coopd rejoin, or coopd backup restore"),
            ]
        ),
    )
    if not report.is_sound:
        raise SystemExit(Exit.REFUSED)
