"""Members who have only an activation letter, and their transactions at the counter."""

from protocol import crypto
from protocol.contracts.letters import letter_policy
from protocol.contracts.policies import compute_address
from tests.protocol.founded import DOC, c
from tests.protocol.ledger_world import Person, person


def give_letter(coop, member):
    """Add a letter to a member's key; returns the person who signs with it."""
    key = person(f"letter of {member.address.hex()}").key
    coop.do(member, c("auth.set_policy", member, (1, ((0, member.key, 1), (3, *letter_policy(key), 1)))))
    return Person(key, member.address)


def enrol(coop, name):
    """Enrol an applicant whose letter has never been used, so that its policy is not revealed."""
    key = person(name).key
    member = Person(key, compute_address(letter_policy(key)))
    coop.number[member] = number = coop.do(coop.registrar, c("members.apply", 1, member, DOC, None))
    coop.checked(
        coop.registrar, c("members.attest_kyc", number, 1, 1 << 30, DOC, crypto.sha256(member.address))
    )
    return member


def admit(coop, name, cash):
    """Admit a member with a letter, who has so much left after buying five shares."""
    member, cash = enrol(coop, name), cash + 5 * coop.share
    coop.bring_cash(coop.till, member, cash)
    coop.checked(coop.bank, c("assets.settle", coop.bank, coop.till, 1, cash, coop.ref()))
    assert serve(coop, member, c("shares.buy", member, 1, 5)).code == 0
    return member


def sign_at_counter(coop, member, *calls, teller=None, witnesses=()):
    """Return a member's calls, signed with the letter and by officers. The teller pays the gas."""
    teller = teller or coop.till
    people = sorted((member, teller, *witnesses), key=lambda one: one.address)
    own, policy = people.index(member), letter_policy(member.key)
    calls = [(*call[:2], own, call[3]) for call in calls]
    body = coop.tx(*calls, actors=people, payer=people.index(teller), gas=300_000).tx
    reveals = ((own, policy),) if compute_address(policy) == member.address else ()
    return coop.sign(body, *enumerate(one.key for one in people), reveals=reveals)


def serve(coop, member, *calls, **officers):
    """Run a counter transaction; returns its receipt."""
    return coop.run(sign_at_counter(coop, member, *calls, **officers)).receipts[0]
