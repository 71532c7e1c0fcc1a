"""A case of each method for the calibration of gas."""

from protocol.vm.program import literal
from protocol.vm.records import to_value
from tests.bench.gas_cases import by, by_both, gov, keep_gas_case
from tests.protocol.calls import bank
from tests.protocol.contracts.bank.banked import (
    approve_statement,
    banked,
    make_statement,
    post_parts,
    row,
    terms_of,
    to_member,
)


def plain(record):
    return map(literal, to_value(record))


def test_each_method_has_a_gas_case():
    coop = banked()
    second = terms_of(coop, name="second", custodian=None, numbers=())
    keep_gas_case(coop, gov(bank.link_account(*plain(second))))
    renamed = terms_of(coop, name="renamed", start_day=coop.ask("bank", "accounts")[0].start_day)
    keep_gas_case(coop, gov(bank.change_account(1, *plain(renamed))))
    two, member = (coop.bookkeeper, coop.treasurers[0]), to_member(coop, coop.members[20])
    rows = [row(coop, 75_00), *[row(coop, 10_00, member, n=n) for n in range(1, 11)]]
    keep_gas_case(coop, by_both(*two, bank.import_statement(1, *plain(make_statement(coop, rows)[0]))))
    batch, (part,) = approve_statement(coop, rows)
    keep_gas_case(
        coop,
        by(
            coop.bookkeeper,
            bank.post(batch, 0, literal(tuple(map(to_value, part.rows))), literal(part.proof)),
        ),
    )
    post_parts(coop, batch, (part,))
    unmatched = coop.ask("bank", "open_items", 1, None)[-1].item
    keep_gas_case(coop, by_both(*two, bank.assign(unmatched, literal(to_value(member)), 75_00)))
    keep_gas_case(coop, by_both(*two, bank.reopen(unmatched + 1)))
