"""A SACCO with two operators. Director C and treasurer U use South, and all other officers North."""

from protocol.chain.transaction import TxSignature, assemble
from protocol.p256 import SCHEME_PASSKEY
from tests.protocol.contracts.bank import banked
from tests.protocol.founded import TERM, c
from tests.protocol.ledger_world import Person, person

NORTH, SOUTH = "https://north.example", "https://south.example"
A, B, C = [person(f"d{n}") for n in range(3)]
SUPERVISOR, BOOKKEEPER, T, U, LENDER, LENDER2, MEMBER = [person(f"m{n}") for n in range(7)]


def staff_board_of_three(coop):
    """Elect and appoint these officers in a co-op of three founders, and link its bank account."""
    coop.elect("board", coop.directors)
    coop.elect("supervisors", [SUPERVISOR])
    roles = {BOOKKEEPER: "bookkeeper", T: "treasurer", U: "treasurer", LENDER: "credit", LENDER2: "credit"}
    coop.checked(A, *[c("members.grant_role", one, role, TERM) for one, role in roles.items()])
    coop.bookkeeper, coop.treasurers = BOOKKEEPER, [T, U]
    banked.link(coop)
    return coop


def assign_sites(coop, southerners=(C, U), north=NORTH, south=SOUTH):
    """List both sites, and give every officer one."""
    sites = {one.officer: north for one in coop.ask("controls", "officer_sites", None)}
    sites |= {one.address: south for one in southerners}
    coop.checked(
        coop.directors[0],
        c("controls.set_site", north, "North"),
        c("controls.set_site", south, "South"),
        *[c("controls.assign_site", *pair) for pair in sites.items()],
    )


def begin_rule(coop, *where):
    assign_sites(coop, *where)
    coop.checked(coop.directors[0], c("controls.begin_operator_rule"))
    return coop


def passkey_of(owner):
    return Person(b"\x22" + owner.key[1:], owner.address)


def send_from(coop, origin, who, *calls, beside=()):
    """Send calls as `Founded.send` does. Passkeys among the signers name an origin; nobody here verifies."""
    signers = sorted((who, *beside), key=lambda one: one.address)
    at = signers.index(who)
    calls = [(*one[:2], at, one[3]) for one in calls]
    plain = [Person(A.key, one.address) for one in signers]
    gas = min(coop.ask("auth", "account", who.address).free_gas, 900_000)
    body = coop.tx(*calls, actors=plain, payer=at, gas=gas).tx
    assertion = bytes(96) + b"\x05" + bytes(4) + origin.encode() + b'","crossOrigin":false}'
    signatures = [
        TxSignature(n, one.key, *((SCHEME_PASSKEY, assertion) if one.key[0] == 0x22 else (0, bytes(64))))
        for n, one in enumerate(signers)
    ]
    return coop.run(assemble(body, coop.rules.genesis_hash, tuple(signatures), ())).receipts[0]
