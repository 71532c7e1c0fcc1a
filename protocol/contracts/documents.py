"""docs: hash commitments to documents, their retention, and the keys to which memos are encrypted.

A document is `sha256(salt || content)`: salt and content stay with the keeper of the paper, so erasing is to
destroy them. The chain keeps the commitment, who put it there and when, and until when the law wants it kept;
before that an erasure is refused, after it a tombstone says that it happened.

A view key is a public key to which memos of payments are encrypted. Wallets encrypt and decrypt them.

*Source*: docs/internals/ledger.md#privacy, #d21.
"""

from typing import Annotated, Final, TypeAlias

from protocol import crypto
from protocol.types import Address, ContractId, PublicKey
from protocol.vm.context import Context, QueryContext, fail
from protocol.vm.contract import Contract, Owner
from protocol.vm.declare import method, query
from protocol.vm.errors import ContractError, Retry
from protocol.vm.events import EventRecord, event, event_types
from protocol.vm.keys import data_key, uint_key
from protocol.vm.kinds import Integer, Text
from protocol.vm.records import Inline, Record, replace
from protocol.vm.tables import Index, Table
from protocol.vm.values import Hash, Page, Time, Uint48

ID: Final = ContractId(51)


class DocumentsError(ContractError):
    """Why a call of docs fails."""

    # fmt: off
    NO_DOCUMENT = (5101, Retry.CHANGE,
        ("The account has no such document.", "List its documents and choose one of them."),
        ("这个账户没有这份文件。", "请列出其文件后再指定。"))
    REGISTERED = (5102, Retry.NEVER,
        ("This commitment is already recorded on the ledger.",
         "No action is needed: see the existing document."),
        ("这份文件已经登记过。", "无需操作：请查看已有文件。"))
    RETAINED = (5103, Retry.LATER,
        ("The document's retention period has not ended.", "Wait until the time shown in the rule."),
        ("这份文件尚须保存。", "请等到规则所定的时间。"))
    ERASED = (5104, Retry.NEVER,
        ("The document has been erased.", "No action is needed: only its commitment remains."),
        ("这份文件已销毁。", "无需操作：只留有校验码。"))
    SHORTER = (5105, Retry.CHANGE,
        ("A document's retention period cannot be shortened.", "Give a later time."),
        ("文件保存期不可缩短。", "请给出更晚的时间。"))
    NOT_A_KEY = (5106, Retry.CHANGE,
        ("This is not a public key.", "Copy it again: it must be a compressed public key of 33 bytes."),
        ("这不是公钥。", "请重新复制：33 字节压缩公钥。"))
    # fmt: on


KIND_BYTES_MAX: Final = 32


DocumentId: TypeAlias = Annotated[int, Integer("document", 1, (1 << 48) - 1)]
DocumentKind: TypeAlias = Annotated[str, Text("kind", KIND_BYTES_MAX), "bylaws, contract, statement, ..."]
KeepUntil: TypeAlias = Annotated[Time, "last second in which it may not be erased; 0: none"]
Commitment: TypeAlias = Annotated[Hash, "sha256 of salt and content"]


class Document(Record):
    """Commitments to documents."""

    owner: Address
    commitment: Commitment
    kind: DocumentKind
    registered: Time
    keep_until: KeepUntil
    erased: Annotated[Time, "when; 0: it is still there"] = 0


class ViewKey(Record):
    """Keys to which memos are encrypted."""

    key: PublicKey


class Counter(Record):
    """Number of the newest document."""

    documents: Uint48


BY_OWNER: Final = Index(2, "by_owner", (data_key("owner", 20),), lambda _, row: (row.owner,))
BY_COMMITMENT: Final = Index(
    3, "by_commitment", (data_key("commitment", 32),), lambda _, row: (row.commitment,)
)
DOCUMENTS: Final = Table(ID, 1, "document", (uint_key("document", 48),), Document, (BY_OWNER, BY_COMMITMENT))
VIEW_KEYS: Final = Table(ID, 4, "view_key", (data_key("owner", 20),), ViewKey)
COUNTER: Final = Table(ID, 5, "counter", (), Counter)


@event(ID, 1, zh="已为{owner}登记{document}号文件，校验码{commitment}")
class Registered(EventRecord):
    """A document has been put on record."""

    document: DocumentId
    owner: Address
    commitment: Commitment


@event(ID, 2, zh="{document}号文件已销毁")
class Erased(EventRecord):
    """The content of a document has been destroyed; its commitment stays."""

    document: DocumentId
    owner: Address


# --- methods


@method(ID, 1, Owner("owner"), gas=20, zh="登记一份{kind}文件")
def register(
    ctx: Context, owner: Address, commitment: Commitment, kind: DocumentKind, keep_until: KeepUntil
) -> DocumentId:
    """Record a document on the ledger; returns its number."""
    view = ctx.view
    for _, known in DOCUMENTS.scan_index(view, BY_COMMITMENT, commitment):
        fail(DocumentsError.REGISTERED, "docs.commitment_once", None, known)
    number = COUNTER.count_up(view, "documents")
    row = Document(owner, commitment, kind, registered=ctx.environment.time, keep_until=keep_until)
    DOCUMENTS.put(view, DOCUMENTS.key(number), row)
    ctx.emit(Registered(number, owner, commitment))
    return number


@method(ID, 2, Owner("owner"), gas=20, zh="把{document}号文件延长保存到{keep_until}")
def keep_longer(ctx: Context, owner: Address, document: DocumentId, keep_until: KeepUntil) -> bool:
    """Extend a document's retention period; it can never be shortened."""
    row = _find(ctx, owner, document)
    if keep_until <= row.keep_until:
        fail(DocumentsError.SHORTER, "docs.keep_until", row.keep_until, keep_until)
    DOCUMENTS.put(ctx.view, DOCUMENTS.key(document), replace(row, keep_until=keep_until))
    return True


@method(ID, 3, Owner("owner"), gas=20, zh="声明{document}号文件已销毁")
def erase(ctx: Context, owner: Address, document: DocumentId) -> bool:
    """Record that a document's salt and content were destroyed after its retention period."""
    row, time = _find(ctx, owner, document), ctx.environment.time
    if time <= row.keep_until:
        fail(DocumentsError.RETAINED, "docs.keep_until", row.keep_until, time)
    DOCUMENTS.put(ctx.view, DOCUMENTS.key(document), replace(row, erased=time))
    ctx.emit(Erased(document, owner))
    return True


def _find(ctx: Context, owner: Address, number: int) -> Document:
    """Return a document that its owner has not erased."""
    row = DOCUMENTS.get(ctx.view, DOCUMENTS.key(number))
    if row is None or row.owner != owner:
        fail(DocumentsError.NO_DOCUMENT, "docs.document", None, number)
    if row.erased:
        fail(DocumentsError.ERASED, "docs.erased", None, row.erased)
    return row


@method(ID, 4, Owner("owner"), gas=20, zh="公布用来接收私密附言的公钥：{key}")
def set_view_key(
    ctx: Context,
    owner: Address,
    key: Annotated[PublicKey | None, "nil: no memo can be encrypted to this account"],
) -> bool:
    """Publish the key to which memos for an account are encrypted."""
    place = VIEW_KEYS.key(owner)
    if key is None:
        VIEW_KEYS.delete(ctx.view, place)
        return True
    if not crypto.is_public_key(key):
        fail(DocumentsError.NOT_A_KEY, "docs.view_key", None, key)
    VIEW_KEYS.put(ctx.view, place, ViewKey(key))
    return True


# --- queries


class DocumentAnswer(Record):
    """A document with its number."""

    document: DocumentId
    record: Inline[Document]


@query(ID)
def query_document(ctx: QueryContext, document: DocumentId) -> DocumentAnswer | None:
    """Return a document."""
    row = DOCUMENTS.get(ctx.view, DOCUMENTS.key(document))
    return None if row is None else DocumentAnswer(document, row)


@query(ID)
def query_by_owner(
    ctx: QueryContext,
    owner: Address,
    after: Annotated[Uint48, "number of the last one seen; 0: from the first"],
) -> Page[DocumentAnswer]:
    """List the documents of an account, oldest first."""
    page = DOCUMENTS.page(ctx.view, BY_OWNER, owner, after=(after,) if after else ())
    return tuple(DocumentAnswer(number, row) for (number,), row in page)


@query(ID)
def query_find(ctx: QueryContext, commitment: Commitment) -> DocumentAnswer | None:
    """Find a document by its commitment."""
    page = DOCUMENTS.page(ctx.view, BY_COMMITMENT, commitment)
    return next((DocumentAnswer(number, row) for (number,), row in page), None)


@query(ID)
def query_view_key(ctx: QueryContext, owner: Address) -> PublicKey | None:
    """Return the view key of an account."""
    row = VIEW_KEYS.get(ctx.view, VIEW_KEYS.key(owner))
    return None if row is None else row.key


CONTRACT: Final = Contract(
    ID,
    "docs",
    layer=5,
    version=1,
    doc="Commitments to documents with their retention, and keys for encrypted memos.",
    tables=(DOCUMENTS, VIEW_KEYS, COUNTER),
    methods=(register, keep_longer, erase, set_view_key),
    queries=(query_document, query_by_owner, query_find, query_view_key),
    events=event_types(Registered, Erased),
    errors=DocumentsError.types(),
)
