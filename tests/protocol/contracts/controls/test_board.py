"""The board acts by a resolution of those who sit on it now, and members can always replace it."""

from protocol.contracts import sched
from protocol.contracts.controls.contract import CONTRACT
from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.opening import BOOKS, BookState
from protocol.contracts.opening import ID as OPENING_ID
from protocol.contracts.policies import single_key_policy
from protocol.errors import Code
from protocol.modules import MODULES
from protocol.vm.view import View
from tests.protocol.calls import make_call
from tests.protocol.founded import DAY, DOC, TERM, Founded, c, staffed
from tests.protocol.ledger_world import Person, person

SIGNATURES, WAIT, FOR_MEMBERS = ControlsError.SIGNATURES, ControlsError.WAIT, ControlsError.FOR_MEMBERS
NEW_FUND = c("treasury.create_fund", "roof", "a roof", 1, False)
SETTING = c("registry.set_parameter", "books_public", 0, 0)


def open_stream(coop, payee):
    start = coop.time + 4 * DAY
    return c("treasury.open_stream", 1, payee, 100 * coop.share, 1, start, start + 1)


def open_feed(coop):
    feeds = next(module for module in MODULES if module.name == "feeds")
    coop.take(feeds)
    reporters = tuple(one.address for one in coop.members[20:23])
    return make_call("feeds.open", "Rain", "mm", 3, DAY, DAY, 1_000, reporters)


def test_without_controls_one_director_pays_himself_appoints_and_runs_a_module():
    coop = staffed(form=1)
    director = coop.directors[0]
    coop.do(director, open_stream(coop, director))
    coop.do(director, c("members.grant_role", director, "registrar", 0))
    coop.do(director, open_feed(coop))


def test_g1_a_stream_needs_a_resolution_without_its_payee(coop):
    payee, *others = coop.directors
    stream, before = open_stream(coop, payee), coop.free(payee)
    assert coop.send(payee, stream).code == SIGNATURES
    assert coop.by_founders(stream) == SIGNATURES
    number, code = coop.file(payee, others[:2], stream)
    assert code == SIGNATURES  # three of five have signed, but one of them is paid
    coop.approve(others[2], number)
    assert coop.ask("controls", "request", number).code == WAIT
    coop.wait(5 * DAY)
    coop.do(payee, c("treasury.claim_stream", 1))
    assert coop.free(payee) == before + 100


def test_g2_one_director_neither_appoints_nor_dismisses(coop):
    director, puppet = coop.directors[0], coop.members[20]
    for attempt in (
        c("members.grant_role", director, "registrar", 0),
        c("members.grant_role", puppet, "treasurer", TERM),
        c("members.revoke_role", coop.treasurers[0], "treasurer"),
        c("assets.set_cashier", puppet, 1, coop.share, coop.share, coop.share),
    ):
        assert coop.send(director, attempt, beside=[puppet]).code == SIGNATURES
        number, _ = coop.file(director, [], attempt)
        assert coop.approve(puppet, number).code == Code.ROLE
        assert coop.approve(coop.treasurers[1], number).code == ControlsError.NOT_APPROVER
    coop.wait(20 * DAY)
    assert [coop.offices(one) for one in (director, puppet, coop.treasurers[0])] == [
        ("board",),
        (),
        ("treasurer",),
    ]


def test_g2_the_board_appoints_after_two_days_unless_a_supervisor_objects(coop):
    wanted, unwanted = coop.members[20:22]
    appointment = c("members.grant_role", wanted, "credit", 0)
    assert coop.send(coop.directors[0], appointment, beside=coop.directors[1:3]).code == WAIT
    assert coop.resolve(appointment)[1] == WAIT
    number, _ = coop.resolve(c("members.grant_role", unwanted, "credit", 0))
    coop.do(coop.supervisor, c("controls.reject", number))
    coop.wait(2 * DAY - 60)
    assert coop.offices(wanted) == ()
    coop.wait(120)
    assert (coop.offices(wanted), coop.offices(unwanted)) == (("credit",), ())
    assert coop.resolve(c("members.revoke_role", wanted, "credit"))[1] == 0  # a dismissal does not wait


def test_g3_a_module_needs_a_resolution_without_being_changed(coop):
    opening = open_feed(coop)
    assert coop.send(coop.directors[0], opening).code == SIGNATURES
    assert coop.resolve(opening)[1] == 0


def test_g4_two_directors_do_not_take_over_the_founding_account(coop):
    first, second, *_ = coop.directors
    takeover = c("recovery.attest", coop.board, single_key_policy(first.key), DOC)
    assert coop.file(first, [second], takeover)[1] == SIGNATURES
    treasurer = c("recovery.attest", coop.treasurers[0], single_key_policy(first.key), DOC)
    assert coop.file(first, [second], treasurer)[1] == SIGNATURES
    assert coop.resolve(treasurer)[1] == 0


def test_g5_an_election_changes_who_decides_and_the_founders_never_return(coop):
    founders, elected = coop.directors, coop.members[20:25]
    assert coop.by_founders(SETTING) == 0  # they are the sitting board
    coop.wait(TERM)
    assert coop.ask("auth", "roles", coop.board, None) == ()
    coop.elect("board", elected)
    assert coop.by_founders(SETTING) == Code.ROLE
    assert coop.send(founders[0], SETTING, beside=founders[1:]).code == Code.ROLE
    assert coop.file(elected[0], elected[1:2], SETTING)[1] == SIGNATURES
    assert coop.file(elected[0], elected[1:3], SETTING)[1] == 0
    coop.wait(TERM)
    coop.elect("board", founders)
    assert coop.by_founders(SETTING) == Code.ROLE


def test_g5_a_resolution_removes_a_custodian(coop):
    report = c("assets.attest", coop.bank, 1, 0, DOC, coop.time - 1)
    assert coop.send(coop.directors[0], c("controls.stop", coop.bank, True)).code == SIGNATURES
    assert coop.resolve(c("controls.stop", coop.bank, True))[1] == 0
    coop.wait(100 * DAY)
    assert coop.send(coop.bank, report).code == ControlsError.STOPPED


def test_the_founding_account_loses_its_roles_when_it_is_no_majority_of_the_board(sacco):
    sacco.elect("board", sacco.members[20:22])  # three of five founders are not a majority of seven
    assert sacco.by_founders(SETTING) == Code.ROLE


def test_the_founding_account_loses_its_roles_when_one_key_could_sign_for_it(sacco):
    one_key = c("auth.set_policy", sacco.board, single_key_policy(sacco.directors[0].key))
    assert sacco.by_founders(one_key) == 0
    assert sacco.send(Person(sacco.directors[0].key, sacco.board), NEW_FUND).code == Code.ROLE


def test_founders_use_the_queue_before_any_election():
    coop = Founded(members=8)
    first, second, third, *_ = coop.directors
    appointment = c("members.grant_role", coop.members[6], "treasurer", TERM)
    assert coop.request(first, appointment).code == Code.ROLE
    assert coop.request(coop.till, appointment, as_founding_board=True).code == Code.ROLE
    number, code = coop.file(first, [second], appointment, as_founding_board=True)
    assert (code, coop.ask("controls", "needs", number)[0].missing) == (SIGNATURES, 1)
    assert coop.approve(coop.till, number).code == ControlsError.NOT_APPROVER
    coop.approve(third, number)
    coop.wait(2 * DAY + 5)
    assert coop.offices(coop.members[6]) == ("treasurer",)


def test_one_founder_gets_none_of_the_founding_accounts_own_authority():
    coop = Founded(members=5)
    first = coop.directors[0]
    own_key = c("auth.set_policy", coop.board, single_key_policy(first.key))
    for calls in ([own_key], [NEW_FUND, own_key]):
        assert coop.request(first, *calls, as_founding_board=True).code == ControlsError.NOT_REQUESTABLE
    recovery = c("recovery.attest", person("node"), single_key_policy(first.key), DOC)
    assert coop.file(first, [], recovery, as_founding_board=True)[1] == SIGNATURES  # routine for a director


def test_the_last_director_cannot_rule_and_members_elect_others(coop):
    last, *gone = coop.directors
    for one in gone:
        coop.do(one, c("members.revoke_role", one, "board"))
    assert coop.send(last, NEW_FUND).code == SIGNATURES
    assert coop.file(last, [coop.till], NEW_FUND)[1] == 0
    coop.do(last, c("members.revoke_role", last, "board"))
    coop.do(coop.till, c("assets.cash_in", coop.till, last, 1, coop.share, b"a"))  # the counter stays open
    elected = coop.members[20:23]
    coop.elect("board", elected)
    assert coop.file(elected[0], elected[1:2], SETTING)[1] == 0


def test_after_the_hand_over_only_members_publish_the_books_or_load_balances(sacco):
    publish = c("registry.set_parameter", "books_public", 1, 0)
    assert Founded(members=5).by_founders(publish) == 0
    assert sacco.by_founders(publish) == FOR_MEMBERS
    assert sacco.request(sacco.directors[0], publish).code == FOR_MEMBERS
    opening = c("opening.begin", DOC, 1, 1, 20_000, (), ((1, 0),) * 3, sacco.time + DAY)
    assert sacco.request(sacco.directors[0], opening).code == FOR_MEMBERS


def test_a_vote_that_stops_an_import_cancels_its_expiry(sacco):
    def count_jobs():
        return sum(job.contract == OPENING_ID for _, job in sched.JOBS.scan(View(sacco.state)))

    sacco.decide(
        "books", c("opening.begin", DOC, 1, 1, sacco.today, (), ((1, 0),) * 3, sacco.time + 50 * DAY)
    )
    assert count_jobs() == 1
    sacco.decide("books", c("opening.stop", 1))
    assert (BOOKS.get(View(sacco.state), BOOKS.key(1)).state, count_jobs()) == (BookState.STOPPED, 0)


def test_the_board_neither_retires_controls_nor_pauses_votes(sacco):
    election, appointment = (
        c("voting.stand", bytes(20), 1)[:2],
        c("members.grant_role", bytes(20), "x", 0)[:2],
    )
    for attempt in (
        c("registry.upgrade", CONTRACT.id, 0, bytes(32), "", 0),
        c("registry.pause", *election, DAY),
        c("registry.pause", *appointment, DAY),
    ):
        assert sacco.request(sacco.directors[0], attempt).code == FOR_MEMBERS
    assert all(method.pause_seconds_max == 0 for method in CONTRACT.methods)
    assert sacco.resolve(c("registry.pause", *NEW_FUND[:2], DAY))[1] == 0


def test_one_founder_acts_alone_until_somebody_could_check():
    offices = {name: ["d0"] for name in ("cashier", "custodian", "registrar", "desk", "treasurer")}
    coop = Founded("village", 12, 1, offices, officers="anybody")
    founder, second, board_key = coop.directors[0], coop.members[1], person("board key")
    own = coop.send(founder, c("assets.cash_in", founder, founder, 1, coop.share, b"a"))
    assert own.code == 0 and (CONTRACT.id, 1) in [(event.contract, event.event) for event in own.events]
    coop.do(board_key, c("members.grant_role", founder, "loan_officer", 0))
    coop.do(board_key, c("members.grant_role", second, "treasurer", TERM))
    hold = coop.do(founder, c("assets.cash_in", founder, founder, 1, coop.share, b"b"))
    again = c("assets.confirm_cash", hold)
    assert coop.send(founder, again).code == SIGNATURES
    assert coop.file(founder, [second], again)[1] == 0


def adopt(coop):
    node, fingerprint = person("node"), CONTRACT.compute_fingerprint()
    coop.do(node, c("registry.installed", node, node.key, CONTRACT.id, 1, fingerprint))
    while CONTRACT.id not in coop.running.by_id:
        coop.run(seconds=3_600)
        assert coop.height < 5_000


UPGRADE = c("registry.upgrade", CONTRACT.id, 1, CONTRACT.compute_fingerprint(), "", 0)


def test_a_running_chain_adopts_controls_by_one_vote():
    coop = Founded(members=12, form=1)
    director, *others = elected = coop.members[6:11]
    coop.elect("board", elected)
    coop.decide("upgrade", UPGRADE, discussion=7, days=31)
    adopt(coop)
    assert coop.send(director, c("members.grant_role", director, "registrar", 0)).code == SIGNATURES
    assert coop.by_founders(SETTING) == 0
    assert coop.file(director, others[:2], SETTING)[1] == 0  # the first resolution is the hand-over
    assert coop.by_founders(SETTING) == Code.ROLE


def test_waiting_payments_survive_the_adoption_and_meet_the_gate():
    coop = staffed(form=1)
    member, treasurer = coop.members[20], coop.treasurers[0]
    coop.do(member, *[c("treasury.request", 1, member, 2 * coop.share, DOC)] * 2)
    assert coop.by_founders(UPGRADE) == 0
    adopt(coop)
    assert [coop.send(treasurer, c("treasury.approve", n)).code for n in (1, 2)] == [0, SIGNATURES]


def test_an_adopting_chain_votes_on_controls_with_the_proposal_types_it_has():
    coop = staffed(form=1)
    assert coop.by_founders(UPGRADE) == 0
    adopt(coop)
    ceiling = c("controls.set_cash_ceiling", 1, 1, 1)
    program = coop.stored((*ceiling[:2], 255, ceiling[3]))
    member = coop.members[20]
    propose = [
        c("voting.propose", member, coop.types[name], "A title", DOC, program)
        for name in ("ordinary", "bylaw")
    ]
    assert [coop.send(member, call).code == 0 for call in propose] == [False, True]


def is_recovered(coop, member):
    coop.wait(7 * DAY + 5)
    return coop.ask("controls", "mark", member.address) is not None


def test_founders_replace_a_lost_letter_before_any_election():
    coop = Founded(members=7)
    member, new_keys = coop.members[6], single_key_policy(person("letter").key)
    reissue = c("recovery.attest", member, new_keys, DOC)
    number, _ = coop.file(coop.directors[0], coop.directors[1:2], reissue, as_founding_board=True)
    assert not is_recovered(coop, member)
    coop.approve(coop.directors[2], number)
    assert is_recovered(coop, member)


def test_a_single_founder_replaces_a_lost_letter_only_while_nobody_could_check():
    coop = Founded("village", 6, 1, {name: ["d0"] for name in ("cashier", "custodian", "registrar")})
    first, second, supervisor = coop.members[1:4]
    new_keys = single_key_policy(person("letter").key)
    assert coop.by_founders(c("recovery.attest", first, new_keys, DOC)) == 0
    coop.members.remove(first)
    assert is_recovered(coop, first)
    coop.elect("supervisors", [supervisor])
    assert coop.by_founders(c("recovery.attest", second, new_keys, DOC)) == 0
    assert not is_recovered(coop, second)


def test_a_founder_whose_key_outweighs_the_others_cannot_replace_a_letter():
    coop = Founded(members=7)
    heavy, member = coop.directors[0], coop.members[6]
    leaves = tuple(sorted((0, one.key, 3 if one == heavy else 1) for one in coop.directors))
    assert coop.by_founders(c("auth.set_policy", coop.board, (3, leaves))) == 0
    raw = coop.stored(c("recovery.attest", member, single_key_policy(person("letter").key), DOC))
    coop.do(heavy, c("multisig.propose", heavy, coop.board, raw, coop.time + DAY))
    assert coop.ask("recovery", "recovery", member.address) is not None
    assert not is_recovered(coop, member)
