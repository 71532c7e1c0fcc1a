"""The first year's end of a co-op that `coopd found` has made, and whose members came in with old books."""

from pathlib import Path

import pytest

from node.backoffice.accounting.checklist import list_missing
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.submit import list_steps, load_book
from node.backoffice.risk.day_balances import Books
from node.devtools.localnet.demo_genesis import Operator
from protocol.contracts.opening import stop
from protocol.contracts.surplus import plans
from protocol.contracts.surplus.records import PLANS, Line, Measure, PlanState, Sample, Source, Terms
from protocol.contracts.treasury.closing import close_year
from protocol.crypto import SecretKey
from protocol.params import TX_GAS_MAX
from protocol.vm.view import View
from tests.node.backoffice.importer.imported_coop import (
    copy_sample,
    given_of,
    local_chain,
    moved_chain,
    read_expected,
)
from tests.node.backoffice.surplus.year_chain import ASSET, confirm


@pytest.mark.slow
def test_opening_balances_count_for_the_whole_year(tmp_path: Path) -> None:
    line = Line("Dividend", Measure(Source.SHARES, 1, Sample.DAILY), rate_ppm=10_000)
    with moved_chain(tmp_path) as chain:
        chain.operators = [Operator("lakeside", SecretKey(b"n" * 32), SecretKey(b"c" * 32))]
        chain.pass_days(33)
        for call in (
            close_year.instruction(ASSET, 2026),
            plans.plan.instruction(Terms(ASSET, 2026, (line,))),
        ):
            assert chain.do(call, key=chain.sitting.board).is_ok
        confirm(chain, tmp_path / "lists", 1)
        with chain.store.view() as state:
            plan = PLANS.get(View(state), PLANS.key(1))
    assert (plan.state, plan.summary.sums[0].points) == (
        PlanState.CONFIRMED,
        365 * read_expected()["totals"]["shares"],
    )


@pytest.mark.slow
def test_the_checklist_names_old_books_until_they_are_finished(tmp_path: Path) -> None:
    def tell() -> str:
        with chain.store.view() as state:
            missing = list_missing(Books(chain.store, state), ASSET, 2026)
        return "".join(one.what for one in missing if one.kind == "opening")

    files, given = copy_sample(tmp_path / "books"), given_of()
    with local_chain(tmp_path, given) as chain:
        book = chain.make(files, read_books(files, given).books)
        assert not tell()
        chain.begin(book)
        *parts, _ = list_steps(book, 1)
        assert f"being imported (0 of {len(parts)} parts" in tell()
        assert chain.do(parts[0], gas=TX_GAS_MAX).is_ok
        assert chain.do(stop.instruction(1), key=chain.sitting.board).is_ok
        assert f"stopped after 1 of {len(parts)} parts" in tell()
        chain.begin(book)
        load_book(chain, book, chain.registrar)
        assert not tell()
