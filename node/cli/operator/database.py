"""`coopd db`: the integrity check of a node's database."""

from cyclopts import App

from node.backoffice.accounting.invariants import find_money_faults
from node.cli.session import say, session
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
                say(
                    "height {height:,}   {transactions:,} transactions   {keys:,} state keys   epochs "
                    "{epochs}",
                    "高度 {height:,}   {transactions:,} 笔交易   状态中有 {keys:,} 个键   共 {epochs} 届",
                    height=report.height,
                    transactions=report.transactions,
                    keys=report.state_keys,
                    epochs=report.epochs,
                ),
                *(
                    [
                        say(
                            "begins with a snapshot of height {height:,}",
                            "从高度 {height:,} 的快照开始",
                            height=report.base,
                        )
                    ]
                    if report.base
                    else []
                ),
                *(f"height {f['height']:,}: {f['what']}" for f in findings),
                say(
                    "Everything is as it was committed, and no money was created or lost.",
                    "一切与写入时相同，钱没有多出，也没有少。",
                )
                + (say(" The journal agrees with the books.", "明细相加与账簿相符。") if books else "")
                if report.is_sound
                else say(
                    "Something is wrong. Check the disk, then: coopd rejoin, or coopd backup restore",
                    "数据库有问题。请检查磁盘，然后运行 coopd rejoin 或 coopd backup restore",
                ),
            ]
        ),
    )
    if not report.is_sound:
        raise SystemExit(Exit.REFUSED)
