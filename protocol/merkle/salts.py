"""Salts: how a row of the state enters the state tree, so that the proof of one row reveals no other.

A proof shows the hashes of all keys and values on its page. Without salts, its holder can test guesses about
them: how a member voted, or who has a loan. With `salt = H(secret, key)`, a row enters in one of three forms:

    form      key in the tree     value in the tree      rows
    private   0xff | salt | key   mark | salt | value    all but the following
    listed    key                 mark | salt | value    `LISTED_TABLES` and `TREASURY_ACCOUNTS`
    plain     key                 value                  what other chains prove, and the row of the secret

A proof carries the salt of its own row as one more level of siblings, so it has the shape that it always had.

Nobody without the secret can tell a true salt from a false one. So a proof of absence is always about the
plain key, and it means something only for listed and plain rows. That a private row is absent is the word of
the node; see `is_private`.
"""

from dataclasses import dataclass
from hashlib import sha256
from typing import Final

from protocol import codec
from protocol.codec import Reader, Value
from protocol.crypto import Domain
from protocol.merkle.proof import SIBLINGS_BYTES, StateProof, verify_state
from protocol.params import STATE_KEY_BYTES_MAX, STATE_VALUE_BYTES_MAX

SALT_BYTES: Final = 32
PLAIN_PLUGINS_MAX: Final = 256
"""Plugins that prove their records to other chains; a chain has room for fewer plugins than that."""

SECRET_PREFIX: Final = (53).to_bytes(2, "big")
"""The keys of the contract `privacy`. No proof of them leaves a node."""
SALTING_KEY: Final = SECRET_PREFIX + b"\x01"
AFTER_ALL_KEYS: Final = b"\xff" * (STATE_KEY_BYTES_MAX + 1)

VALUE_MARK: Final = b"\xc1salted"
"""No row begins like this, because the codec never uses the byte 0xc1."""
_KEY_MARK: Final = b"\xff"
_SALT_LEVEL_MARK: Final = bytes(SIBLINGS_BYTES - SALT_BYTES)
_SALT_PREFIX: Final = Domain.STATE_SALT.prefix


def _list_prefixes(tables: dict[int, tuple[int, ...]]) -> frozenset[bytes]:
    return frozenset(
        contract.to_bytes(2, "big") + bytes((table,))
        for contract, numbers in sorted(tables.items())
        for table in numbers
    )


LISTED_TABLES: Final = _list_prefixes(
    {
        1: (3, 7, 8, 9),  # ledger: totals and monthly closings
        16: (1,),  # assets: currencies
        17: (5, 21),  # members: headcounts
        20: (1, 2, 9, 10, 14, 15, 16, 17, 18),  # treasury: funds, budget lines and business years
        22: (3, 8, 14),  # voting: proposals and tallies
        23: (1,),  # shares: classes
        24: (2, 5, 8),  # surplus: measures, plans and declarations
        50: (3, 7, 8),  # audit: findings and objections, by their serial numbers
    }
)
"""Tables whose keys name no member, and whose absent rows must be provable: a report reads those as zero.

State roots depend on these three constants, so none of them can change for a chain that has salts.
"""
TREASURY_ACCOUNTS: Final = bytes.fromhex("00010112c73f82fa6d586635f9beb3efe2cbef08ae1a36")
"""The ledger accounts of the treasury, which are listed too."""
PLAIN_TABLES: Final = _list_prefixes({53: (1,), 1_052: (5, 7)})
"""The row of the secret, and the packets and receipts of the bridge."""


@dataclass(frozen=True, slots=True)
class Salting:
    """Say which rows of a state are salted, and with which secret.

    Args:
        salted_below: rows with a lower key are salted. It rises from block to block while a chain switches.
        plain_plugins: numbers of the plugins whose rows stay plain.
    """

    secret: bytes = b""
    salted_below: bytes = b""
    plain_plugins: tuple[int, ...] = ()

    def __repr__(self) -> str:
        """Keep the secret out of logs and traces."""
        return f"Salting(salted_below={self.salted_below!r}, plain_plugins={self.plain_plugins})"

    @property
    def is_complete(self) -> bool:
        """Return whether every row that should have a salt has one."""
        return self.salted_below == AFTER_ALL_KEYS

    def compute_salt(self, key: bytes) -> bytes:
        """Compute the salt of a key; it is empty for a plain row."""
        if key >= self.salted_below or key[:3] in PLAIN_TABLES:
            return b""
        if self.plain_plugins and int.from_bytes(key[:2], "big") in self.plain_plugins:
            return b""
        return sha256(_SALT_PREFIX + self.secret + key).digest()

    def place(self, key: bytes) -> tuple[bytes, bytes]:
        """Return the key of a row in the tree, and what stands before its value there."""
        salt = self.compute_salt(key)
        if not salt:
            return key, b""
        return (key if _is_listed(key) else _KEY_MARK + salt + key), VALUE_MARK + salt

    def to_entry(self, key: bytes, value: bytes) -> tuple[bytes, bytes]:
        """Return the key and the value of a row in the tree."""
        tree_key, head = self.place(key)
        return tree_key, head + value

    def to_value(self) -> Value:
        """Return the salting as a canonical value, which is also its row."""
        return 1, self.secret, self.salted_below, self.plain_plugins


UNSALTED: Final = Salting()


def read_salting(value: Value) -> Salting:
    """Read a salting from a canonical value.

    Raises:
        Rejected: `MALFORMED`.
    """
    fields = Reader(value, "salting", 4)
    fields.integer(1, 1)
    secret, salted_below = fields.data(SALT_BYTES), fields.data_up_to(len(AFTER_ALL_KEYS))
    plugins = fields.records(PLAIN_PLUGINS_MAX, lambda number: Reader((number,), "plugin", 1).uint(16))
    return Salting(secret, salted_below, plugins)


def decode_salting(row: bytes | None) -> Salting:
    """Decode what a state holds at `SALTING_KEY`; a state without that row has no salts.

    Raises:
        Rejected: the row is damaged.
    """
    return UNSALTED if row is None else read_salting(codec.decode(row, STATE_VALUE_BYTES_MAX))


def is_private(key: bytes) -> bool:
    """Return whether a chain with salts may hide this key, so that no proof can show that it is absent."""
    return not _is_listed(key) and key[:3] not in PLAIN_TABLES


def _is_listed(key: bytes) -> bool:
    return key[:3] in LISTED_TABLES or key.startswith(TREASURY_ACCOUNTS)


def attach_salt(proof: StateProof, salt: bytes) -> StateProof:
    """Add the salt of a row to the proof of its entry in the tree."""
    return StateProof(proof.page, (*proof.siblings, _SALT_LEVEL_MARK + salt))


def verify_row(root: bytes, key: bytes, value: bytes | None, proof: StateProof) -> bool:
    """Return whether the state under a root holds exactly this value at a key, salted or not.

    A value of None asks whether the plain key is absent. Never raises, whatever the bytes.
    """
    last = proof.siblings[-1] if proof.siblings else b""
    if len(last) != SIBLINGS_BYTES or not last.startswith(_SALT_LEVEL_MARK):
        return not (value or b"").startswith(VALUE_MARK) and verify_state(root, key, value, proof)
    if value is None:
        return False
    salt = last[-SALT_BYTES:]
    tree_key = _KEY_MARK + salt + key if is_private(key) else key
    return verify_state(
        root, tree_key, VALUE_MARK + salt + value, StateProof(proof.page, proof.siblings[:-1])
    )
