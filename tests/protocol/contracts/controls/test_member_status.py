"""No single officer changes who belongs to the co-op, who governs it, or who controls an account."""

from protocol.contracts.controls.errors import ControlsError
from protocol.contracts.members.errors import MembersError
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.policies import single_key_policy
from protocol.contracts.recovery import RecoveryError
from protocol.errors import Code
from tests.bench.gas_cases import gov, keep_gas_case
from tests.protocol.calls import controls, result_of
from tests.protocol.founded import DAY, DOC, c, staffed
from tests.protocol.ledger_world import Person, person

SIGNATURES, WAIT, FOR_MEMBERS = ControlsError.SIGNATURES, ControlsError.WAIT, ControlsError.FOR_MEMBERS
PHONE, THIEF = person("phone"), person("thief")


def report_death(coop, member):
    return c("members.report_death", coop.number[member], DOC)


def count_electorate(coop):
    return coop.ask("members", "eligible_at", coop.height)


def describe_members(coop):
    return count_electorate(coop), [
        (coop.offices(one), coop.free(one), coop.ask("members", "member", coop.number[one]))
        for one in coop.members
    ]


def take_the_account_of_a_key(coop, owner):
    """Let a member sign with a phone, and two directors recover the unwatched account of that phone's key."""
    first, second, *_ = coop.directors
    coop.do(owner, c("recovery.set_guardian", owner, coop.members[21], False))
    coop.do(owner, c("auth.set_policy", owner, (1, ((0, PHONE.key, 1), (0, person("letter").key, 1)))))
    coop.do(coop.registrar, c("auth.open", PHONE))
    payment = coop.stored(c("assets.transfer", owner, first, 1, coop.share, None))
    coop.do(
        PHONE, c("multisig.propose", PHONE, owner, payment, coop.time + DAY)
    )  # the key's own account signs
    coop.do(first, c("recovery.attest", PHONE, single_key_policy(THIEF.key), DOC))
    coop.do(second, c("recovery.confirm", PHONE))
    coop.wait(7 * DAY + 5)
    taken = Person(THIEF.key, PHONE.address)
    return taken, c("multisig.propose", taken, owner, payment, coop.time + DAY)


def test_without_controls_one_registrar_empties_the_electorate_and_a_recovered_account_signs():
    coop = staffed(form=1)
    coop.do(*take_the_account_of_a_key(coop, coop.members[20]))
    coop.do(coop.registrar, *[report_death(coop, one) for one in coop.members])
    assert count_electorate(coop) == 0


def test_g6_one_registrar_changes_no_status(coop):
    registrar, reports = coop.registrar, [report_death(coop, one) for one in coop.members[15:]]
    assert coop.send(registrar, reports[0]).code == SIGNATURES
    assert coop.request(registrar, *reports).code == FOR_MEMBERS  # nor does the whole board report so many
    assert coop.file(registrar, coop.directors[:1], *reports[:3])[1] == SIGNATURES
    coop.wait(30 * DAY)
    assert count_electorate(coop) == 30
    assert coop.file(registrar, [coop.supervisor], reports[0])[1] == 0  # a real death
    assert count_electorate(coop) == 29


def test_g6_a_rejected_report_of_death_leaves_everything_as_in_a_run_without_it(coop):
    undisturbed, (director, *others) = coop.fork(), coop.directors
    for member, approvers in ((director, others[:3]), (coop.treasurers[0], ()), (coop.members[20], ())):
        number, code = coop.file(coop.registrar, approvers, report_death(coop, member))
        assert code == (WAIT if approvers else SIGNATURES)
        assert coop.ask("controls", "requests_about", member.address, None) == (number,)
        assert describe_members(coop) == describe_members(undisturbed)
        assert coop.send(coop.members[21], c("controls.reject", number)).code == Code.ROLE
        coop.do(member, c("controls.reject", number))
    coop.wait(30 * DAY)
    assert describe_members(coop) == describe_members(undisturbed)


def test_g6_the_death_of_a_director_takes_the_board_and_seven_days(coop):
    director, *others = coop.directors
    number, code = coop.file(coop.registrar, others[:2], report_death(coop, director))
    assert code == SIGNATURES
    coop.approve(others[2], number)
    coop.wait(7 * DAY - 60)
    assert coop.offices(director) == ("board",)
    coop.wait(120)
    assert coop.offices(director) == ()


def test_g6_the_board_suspends_a_few_members_and_no_elected_officer(coop):
    def suspend(member):
        return c("members.suspend", coop.number[member], DOC)

    assert coop.send(coop.directors[0], suspend(coop.members[20])).code == SIGNATURES
    for elected in (coop.supervisor, coop.directors[0]):
        assert coop.request(coop.directors[-1], suspend(elected)).code == FOR_MEMBERS
    assert coop.resolve(*map(suspend, coop.members[20:23]))[1] == 0
    assert coop.request(coop.directors[-1], suspend(coop.members[23])).code == FOR_MEMBERS


def test_g7_an_estate_takes_a_resolution_without_its_executor(coop):
    deceased, (executor, *others) = coop.loan_officers[0], coop.directors
    assert coop.file(coop.registrar, others[:1], report_death(coop, deceased))[1] == 0
    coop.wait(31 * DAY)
    number, code = coop.file(
        executor, others[:2], c("members.open_estate", coop.number[deceased], executor, DOC)
    )
    assert code == SIGNATURES
    assert coop.ask("controls", "requests_about", deceased.address, None) == (number,)
    assert coop.approve(others[2], number).results == (0,)
    assert coop.ask("controls", "mark", deceased.address) is not None
    assert coop.ask("controls", "stop", deceased.address).until == 0  # the executor is no loan officer


def test_g8_a_recovered_account_does_not_speak_for_its_key(coop):
    owner, guardian = coop.members[20:22]
    before = coop.free(owner)
    taken, theft = take_the_account_of_a_key(coop, owner)
    coop.do(taken, c("docs.register", taken, DOC, "recovered", 0))  # the recovery itself has worked
    assert coop.send(taken, theft).reason.rule == "multisig.signer"
    assert coop.free(owner) == before - 1
    coop.do(guardian, c("recovery.start", guardian, owner, single_key_policy(owner.key), DOC))
    assert coop.send(taken, c("recovery.cancel", taken, owner)).code == RecoveryError.NOT_OLD_KEY


def test_the_board_marks_an_account_that_was_recovered_earlier(sacco):
    member = sacco.members[20]
    assert sacco.request(sacco.directors[0], c("controls.mark", member)).code == ControlsError.TERMS
    sacco.do(member, c("auth.rotate", member, PHONE.key))
    keep_gas_case(sacco, gov(controls.mark(member)))
    assert sacco.send(sacco.directors[0], c("controls.mark", member)).code == SIGNATURES
    assert sacco.resolve(c("controls.mark", member))[1] == 0
    assert sacco.ask("controls", "mark", member.address) is not None


def test_g12_a_registrar_admits_a_few_until_somebody_countersigns(older_coop):
    coop = older_coop

    def attest(name):
        applicant = person(name)
        number = coop.do(coop.registrar, c("members.apply", 1, applicant, DOC, None))
        return c("members.attest_kyc", number, 1, 1 << 30, DOC, applicant.address.ljust(32))

    def count_admitted_alone(prefix):
        return [coop.send(coop.registrar, attest(f"{prefix} {n}")).code for n in range(12)].count(0)

    assert count_admitted_alone("first") <= 10
    coop.wait(100 * DAY)
    assert count_admitted_alone("later") == 0
    assert coop.file(coop.registrar, [coop.supervisor], attest("seen"))[1] == 0
    limit = next(duty.one for duty in coop.ask("controls", "duties", 1) if duty.period_days == 0)
    assert count_admitted_alone("again") == limit <= 10


def test_an_application_and_its_verification_are_one_request(sacco):
    while sacco.send(sacco.registrar, *(calls := enrol(person(sacco.ref().decode())))).code == 0:
        pass
    assert sacco.file(sacco.registrar, [sacco.supervisor], *calls)[1] == 0


def enrol(applicant):
    *method, arguments = c("members.attest_kyc", 0, 1, 1 << 30, DOC, applicant.address.ljust(32))
    return c("members.apply", 1, applicant, DOC, None), (*method, (result_of(0), *arguments[1:]))


def test_declining_an_applicant_takes_two_but_withdrawing_does_not(sacco):
    first, second = person("first"), person("second")
    numbers = [sacco.do(sacco.registrar, c("members.apply", 1, one, DOC, None)) for one in (first, second)]
    assert sacco.do(first, c("members.decline", numbers[0])) == MemberStatus.DECLINED
    assert sacco.send(sacco.directors[0], c("members.decline", numbers[1])).code == SIGNATURES
    sacco.do(sacco.directors[0], c("members.decline", numbers[1]), beside=[sacco.registrar])


def test_the_board_verifies_the_identity_of_the_only_registrar(sacco):
    registrar = sacco.registrar
    number = sacco.do(registrar, c("members.apply", 1, registrar, DOC, None))
    attest = c("members.attest_kyc", number, 1, 1 << 30, DOC, DOC)
    assert sacco.request(registrar, attest).code == MembersError.SECOND_PERSON
    assert sacco.file(sacco.directors[0], sacco.directors[1:2], attest)[1] == SIGNATURES
    assert sacco.resolve(attest)[1] == 0
