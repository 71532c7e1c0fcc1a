"""Gives a test's co-op a member directory, and fills it."""

from msgspec import to_builtins

from node.backoffice.directory.details import Contacts, Details
from node.backoffice.directory.drafts import Draft, draft_new_record
from node.backoffice.directory.reading import list_directory_nodes
from node.backoffice.directory.replica import Replica
from node.backoffice.directory.vault import DirectoryVault, derive_vault_key
from node.client.directory_calls import read_calls
from node.common.ipc.directory_messages import AskDirectory, DirectoryNode, DirectoryState
from node.gateway.methods.directory_uploads import RECORDS_AT_ONCE_MAX
from protocol import crypto
from protocol.contracts.directory.records import DIRECTORY
from protocol.contracts.members.records import RoleTerms
from protocol.contracts.members.roles import define_role
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.vm.view import View
from tests.protocol.founded import c

NODE_KEY = SecretKey(crypto.sha256(b"node"))
"""Of the only node of a `Founded`."""
NODE = address_of_key(NODE_KEY.public_key)
DEFINE_OFFICE = define_role.instruction(DIRECTORY, RoleTerms("board", "", 0, 0, 5, members_only=False))


def adopt_directory(coop, *nodes):
    """Have the members of a `Founded` define the office and give it to some nodes; months pass."""
    nodes = nodes or (NODE,)
    coop.do(coop.registrar, *[c("auth.open", node) for node in nodes])
    coop.pass_bylaw(DEFINE_OFFICE)
    coop.checked(coop.directors[-1], *[c("members.grant_role", node, DIRECTORY, 0) for node in nodes])


class LoneKeeper:
    """The daemon's part of the directory on a node without fellows, for a `FakeDaemon`."""

    def __init__(self, store, home, node_key=NODE_KEY):
        self.store, self.key = store, derive_vault_key(node_key)
        self.account = address_of_key(node_key.public_key)
        self.vault = DirectoryVault(home, self.key)
        self.replica = Replica(self.vault)

    def __call__(self, request):
        with self.store.view() as state:
            view = View(state)
            if self.account not in list_directory_nodes(view):
                return DirectoryState(self.account)
            for account in request.verify:
                self.replica.reconcile(view, account, verifies=True)
            while not self.replica.follow(view, self.store.head().time_ms):
                pass
        node = DirectoryNode(self.account, "north", True, self.replica.missing_count)
        return DirectoryState(self.account, self.key.reveal(), self.replica.recovered, 0, (node,))


def fill_directory(gateway, coop, people=()):
    """Let a gateway in this process serve the directory, and enter people as the registrar would.

    Args:
        coop: a `StoredCoop` whose node holds the office, by its founding or by `adopt_directory`.
        people: for each person a name, their `Details`, or their `Details` and `Contacts`.
    """
    keeper = gateway.daemon.directory = LoneKeeper(gateway.chain.store, gateway.service.home)
    drafts = [draft_new_record(one.address, *_complete(entry)) for one, entry in dict(people).items()]
    for first in range(0, len(drafts), RECORDS_AT_ONCE_MAX):
        draft = sum(drafts[first : first + RECORDS_AT_ONCE_MAX], Draft())
        keeper.vault.add_uploads(draft.items, coop.time)
        coop.do(coop.registrar, *[call.to_instruction() for call in draft.calls])
    gateway.service.directory.adopt(keeper(AskDirectory()))
    return keeper


def _complete(entry):
    if isinstance(entry, tuple):
        return entry
    return Details(entry) if isinstance(entry, str) else entry, Contacts()


def upload_people(rpc, send, people, hrp):
    """Enter people through a running directory node.

    Args:
        rpc: a client that is signed in as a registrar.
        send: signs instructions as that registrar, and waits for them.
        people: by the text of their address, as for `fill_directory`.
    """
    records = [
        dict(
            zip(
                ("account", "details", "contacts"),
                (address, *map(to_builtins, _complete(entry))),
                strict=True,
            )
        )
        for address, entry in people.items()
    ]
    for first in range(0, len(records), RECORDS_AT_ONCE_MAX):
        upload = rpc.call("directory_putRecords", records=records[first : first + RECORDS_AT_ONCE_MAX])
        send(*read_calls(upload["calls"], hrp))
