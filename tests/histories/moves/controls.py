"""The approvals queue, stopped officers and limits. Most requests come from `authority.py`."""

from collections import Counter

from node.backoffice.controls.review import list_counted_acts
from protocol.contracts.acts import ANY, DutyKind
from protocol.contracts.controls.amounts import get_amounts
from protocol.contracts.controls.imprest import get_last_review
from protocol.contracts.controls.records import REQUESTS, SUMS, Source
from protocol.contracts.members.records import MEMBERS
from tests.histories.authority import BY_VOTE
from tests.histories.declare import Moves
from tests.histories.values import OFFICES
from tests.protocol.contracts.controls.test_queue_histories import check_queue
from tests.protocol.contracts.controls.two_operators import NORTH, SOUTH
from tests.protocol.founded import DAY
from tests.protocol.ledger_world import person
from tests.protocol.officer_keys import any_of

moves = Moves("controls")
moves.add_drawn("mark", "accept_pair", "set_sole", weight=0.1)


@moves.invariant
def check_requests(world):
    check_queue(world.coop)


@moves.add("request", "approve", "withdraw", "reject", "execute", weight=3)
def handle_request(history):
    if found := history.pick_row(REQUESTS):
        number, request = found
        method = history.pick("approve", "withdraw", "reject", "execute")
        involved = (
            request.maker,
            *request.approvals,
            history.officer("board"),
            history.officer("supervisors"),
        )
        by = history.pick(*involved)
        history.call(f"controls.{method}", by=by, request=number, hash=request.hash)


@moves.add("stop_letter", "restore_letter", weight=0.2)
def lose_a_letter(history):
    account = history.member()
    history.call("controls.stop_letter", account=account)
    yield DAY
    history.call("controls.restore_letter", account=account)


@moves.add("cancel_death", weight=0.1)
def cancel_a_death(history):
    if found := history.pick_row(MEMBERS):
        history.call("members.report_death", member=found[0])
        yield 10 * DAY
        history.call("controls.cancel_death", member=found[0])


@moves.add("decline")
def decline(history):
    source, found = history.pick(Source.REQUEST, *Source.words()), history.pick_row(REQUESTS)
    number = found[0] if found and source == Source.REQUEST else history.random.randint(1, 12)
    by = history.officer(history.pick("board", "treasurer"))
    history.call("controls.decline", by=by, source=source, number=number)


@moves.add("review", weight=2)
def review(history):
    through = history.coop.height - history.pick(0, 0, 0, 20)
    history.call("controls.review", by=history.officer(history.pick("board", "treasurer")), through=through)


@moves.invariant
def check_sums_hold_exactly_the_acts_since_the_review(world):
    unreviewed, totals = range(get_last_review(world.view).through + 1, world.coop.height + 1), Counter()
    for act in list_counted_acts(world.view, unreviewed):
        totals[act.duty, act.asset] += act.row.amount
    sums = {key: meter.used[-1] for key, meter in world.rows(SUMS).items()}
    assert sums == {key: min(total, ANY) for key, total in totals.items()}


@moves.add("set_amounts", weight=0.3)
def lower_and_restore_amounts(history):
    amounts = get_amounts(history.view, 1)
    usual = {name: getattr(amounts, name) for name in ("petty", "counter", "payment", "till", "review")}
    history.call("controls.set_amounts", asset=1, **{name: limit // 2 for name, limit in usual.items()})
    yield 30 * DAY
    history.call("controls.set_amounts", by=BY_VOTE, asset=1, **usual)


@moves.add("link_membership", weight=0.3)
def link_membership(history):
    coop = history.coop
    officer = history.pick(coop.till, coop.bank, coop.registrar).address
    history.call("controls.link_membership", officer=officer, member=history.number_of(history.member()))
    yield 90 * DAY
    history.call("controls.link_membership", officer=officer, member=0)


@moves.add("stop", "lift", weight=0.5)
def stop_an_officer(history):
    officer = history.officer(history.pick(*OFFICES, "board"))
    history.call("controls.stop", officer=officer, is_permanent=history.chance(0.2))
    yield history.pick(1, 40) * DAY
    history.call("controls.lift", officer=officer)


@moves.add("change_keys", "confirm_keys", weight=0.3)
def change_officers_keys(history):
    officer = history.officer(history.pick(*OFFICES, "board"))
    if officer not in history.people:
        return
    policy = any_of(history.people[officer], person(f"spare {history.coop.height}"))
    if history.chance(0.5):
        history.call("controls.change_keys", by=officer, officer=officer, policy=policy)
    else:
        history.call("auth.set_policy", by=officer, address=officer, policy=policy)
        history.call("controls.confirm_keys", officer=officer, policy=policy)


@moves.add("set_site", "assign_site", "begin_operator_rule", "end_operator_rule", "move_officers", weight=0.1)
def use_two_operators(history):
    for site, operator in ((NORTH, "North"), (SOUTH, "South")):
        history.call("controls.set_site", site=site, operator=operator)
    for site in (NORTH, SOUTH, "installed"):
        history.call("controls.assign_site", officer=history.officer("board"), site=site)
    history.call("controls.begin_operator_rule")
    yield history.pick(1, 10) * DAY
    if history.chance(0.5):
        history.call("controls.move_officers", operator="South", site=NORTH)
    history.call("controls.end_operator_rule")


@moves.add("set_domain", weight=0.05)
def record_domain(history):
    history.call("controls.set_domain", domain=history.pick("lakeside.example", "hillside.example"))


@moves.add("set_limits", "reset_limits", weight=0.2)
def change_limits(history):
    terms = {"duty": history.pick(DutyKind.PAYMENT, DutyKind.JOURNAL_ENTRY, DutyKind.WAIVER), "asset": 1}
    one, two, three, board = sorted(history.amount() for _ in range(4))
    history.call(
        "controls.set_limits",
        **terms,
        one=one,
        two=two,
        three=three,
        board=board,
        wait_days=history.pick(0, 7),
    )
    yield 150 * DAY
    history.call("controls.reset_limits", **terms)


@moves.add("set_cash_ceiling", weight=0.1)
def set_cash_ceiling(history):
    most = history.pick(500, 100_000) * history.coop.share
    history.call("controls.set_cash_ceiling", asset=1, held=most, daily=most)
