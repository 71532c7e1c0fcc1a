"""No call that an ordinary member can make shows the status of another member, or what binds that member."""

import itertools

import pytest

from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberStatus
from protocol.errors import Code
from protocol.transition import simulate
from protocol.vm.contract import Owner
from protocol.vm.kinds import Integer
from protocol.vm.program import literal
from tests.protocol.founded import DOC, c, staffed
from tests.released.schemas import make_value

CALLER, OTHER = 20, 21
CHANGES = {
    MemberStatus.ACTIVE: lambda coop, one: None,
    MemberStatus.SUSPENDED: lambda coop, one: coop.checked(
        coop.directors[0], c("members.suspend", coop.number[one], DOC)
    ),
    MemberStatus.EXITING: lambda coop, one: coop.do(one, c("members.exit", one)),
    MemberStatus.DECEASED: lambda coop, one: coop.checked(
        coop.registrar, c("members.report_death", coop.number[one], DOC)
    ),
}


def list_calls(coop, caller, named):
    """List calls of every method that takes one of the kinds of arguments for which values are given."""

    def list_values(method, field):
        kind = getattr(field.kind, "kind", field.kind)
        if Owner(field.name) in method.capabilities:
            return [caller.address]
        if kind.name in named:
            value = named[kind.name]
            return [value if field.kind.holds(value) else (value,)]
        return (
            [1, 2]
            if isinstance(field.kind, Integer) and kind.holds(1) and kind.holds(2)
            else [make_value(field.kind, 1)]
        )

    for contract, method in coop.running.methods.values():
        tried = itertools.product(*[list_values(method, field) for field in method.arguments])
        of_others = [field for field in method.arguments if Owner(field.name) not in method.capabilities]
        if any(getattr(field.kind, "kind", field.kind).name in named for field in of_others):
            for arguments in itertools.islice(tried, 2):
                yield (
                    f"{contract.name}.{method.name}",
                    (contract.id, method.id, 0, tuple(map(literal, arguments))),
                )


def observe(coop, caller, named, *before):
    """Return all that the receipts of such calls show, each simulated after the calls `before`."""
    seen = {}
    for name, call in list_calls(coop, caller, named):
        tx = coop.tx(*before, call, actors=(caller,), sequence=1 << 20, gas=200_000)
        receipt = simulate(coop.state, coop.rules, coop.next_context(), tx)
        shown = (receipt.code, receipt.reason, receipt.gas, receipt.results, receipt.events)
        seen.setdefault(name, []).append(shown)
    return seen


def find_leaks(form):
    """Return, for each status, the methods whose outcome differs from that for an active member."""
    seen = {}
    for status, change in CHANGES.items():
        coop = staffed(form=form)
        other, until = coop.members[OTHER], coop.time + 10 * 86_400
        change(coop, other)
        coop.wait(until - coop.time)
        assert coop.ask("members", "member", coop.number[other]).status == status
        seen[status] = observe(
            coop, coop.members[CALLER], {"address": other.address, "member": coop.number[other]}
        )
    active = seen.pop(MemberStatus.ACTIVE)
    return {
        status: {name: one[name] for name in one if one[name] != active[name]} for status, one in seen.items()
    }


def test_only_a_delegation_shows_that_a_member_is_not_active_and_it_does_not_say_why():
    suspended, exiting, deceased = find_leaks(form=2).values()
    assert suspended.keys() == {"voting.delegate"} and suspended == exiting == deceased


def test_the_first_rules_showed_the_status():
    assert {"members.leave", "members.decline"} <= find_leaks(form=1)[MemberStatus.SUSPENDED].keys()


@pytest.mark.parametrize("who", ["member", "registrar", "director"])
def test_an_exit_is_completed_by_those_whom_it_concerns(who):
    coop = staffed()
    member = coop.members[OTHER]
    leave = c("members.leave", coop.number[member])
    coop.do(member, c("members.exit", member))
    assert coop.send(coop.members[CALLER], leave).code == Code.ROLE
    caller = {"member": member, "registrar": coop.registrar, "director": coop.directors[0]}[who]
    assert coop.send(caller, leave).code == MembersError.OBLIGED


def test_only_those_concerned_learn_whether_a_member_has_uncollected_surplus():
    coop = staffed()
    lapse = c("surplus.lapse", coop.number[coop.members[OTHER]], 1)
    assert coop.send(coop.members[CALLER], lapse).code == Code.ROLE
    assert coop.send(coop.treasurers[0], lapse).reason.rule.startswith("surplus.")
