"""`coopd audit log` and `coopd audit forget`: what a node's folder keeps for audits."""

from contextlib import closing

from node.backoffice.audit.access_log import KIND, ReadLog
from node.backoffice.disclosure import find_year_secret
from node.cli.operator.target_node import find_place
from node.cli.session import say, session
from node.common.errors import disk_errors
from node.common.failure import Exit, Failure
from node.common.files import write_over
from node.common.i18n.columns import line_up
from node.common.i18n.message import Bilingual
from node.common.parsing import digest_file
from node.store.store import Store
from protocol.contracts.documents import BY_COMMITMENT, DOCUMENTS
from protocol.vm.view import View


def check_log() -> None:
    """Show each day of the readers' log, and whether the chain has its digest."""
    config = find_place().configs[0]
    log, rows = ReadLog(config.home), []
    with closing(Store.open(config.store_path, readonly=True)) as store, store.view() as state:
        for day in log.list_days():
            found = DOCUMENTS.page(View(state), BY_COMMITMENT, digest_file(log.find_file(day)))
            is_on_record = any(row.kind == KIND.format(day=day) for _, row in found)
            rows.append({"day": day, "calls": sum(1 for _ in log.walk(day)), "isOnRecord": is_on_record})
    lines = [
        (
            str(row["day"]),
            say("requests: {calls:,}", "查阅 {calls:,} 次", **row),
            say("recorded on the ledger", "已登记")
            if row["isOnRecord"]
            else say("not recorded on the ledger: too recent, or altered", "未登记：太新，或被改动过"),
        )
        for row in rows
    ]
    session.terminal.show(
        rows, line_up(lines) or say("No auditor has accessed the books on this node.", "没有人在这里查过账。")
    )


def forget_year(year: int) -> None:
    """Destroy the secret of a year; an empty file stays, so that no new one is drawn unnoticed."""
    file = find_year_secret(find_place().configs[0].home, year)
    if not file.exists():
        raise Failure(
            Bilingual("Nothing was erased.", "没有销毁。"),
            Bilingual("{path} is missing.", "缺少 {path}。", path=file),
            Bilingual("check the year and --home", "请核对年份和 --home"),
            "cli.nothing",
            Exit.USAGE,
        )
    session.terminal.confirm(
        Bilingual(
            "Nobody will be able to identify members from their annual pseudonyms for {year}. Destroy the "
            "secret?",
            "销毁后，{year} 年名单上的编号再也对不上人。确定销毁吗？",
            year=year,
        )
    )
    with disk_errors("privacy.disk", Bilingual("destroy the year's pseudonym secret", "销毁年度编号密钥")):
        write_over(file, b"")
    session.terminal.show(
        {"destroyed": year},
        say("The pseudonym secret for {year} has been destroyed.", "已销毁 {year} 年的密钥。", year=year),
    )
