"""The balances of a past day are those that the state had as that day ended."""

from node.backoffice.risk.day_balances import Sums
from node.devtools.localnet.demo_genesis import demo_address
from protocol.contracts.ledger.books import list_balances
from tests.node.backoffice.risk.village_years import Village, day_of
from tests.protocol.calls import savings


def test_each_past_day_is_what_the_state_said_then(tmp_path):
    village, seen = Village(tmp_path / "store", "2025-01-20"), {}
    loan = village.borrow("lin", 1_200, 12)
    for text in ("2025-01-20", "2025-01-30", "2025-01-31", "2025-02-01", "2025-02-21", "2025-04-02"):
        village.go_to(text)
        village.do("ada", savings.open(demo_address("ada"), 1, 70_000))
        village.pay_due({"lin": loan})
        with village.books() as books:
            seen[day_of(text)] = dict(list_balances(books.view, 1))
    with village.books() as books:
        for day, balances in seen.items():
            assert books.list_balances(1, day) == dict.fromkeys(seen[village.today], 0) | balances
        assert not any(books.list_balances(1, day_of("2025-01-19")).values())
        assert books.sum_days(1, day_of("2025-01-30"), day_of("2025-02-01"))[2020].credits >= 3 * 70_000
        whole = books.sum_days(1, 0, village.today)
        assert whole == {
            one: sums for one, sums in books.sum_until(1, village.today).items() if sums != Sums()
        }
        assert books.sum_days(2, 0, village.today) == {}
    village.store.close()
