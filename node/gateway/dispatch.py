"""JSON-RPC 2.0 without I/O: bytes in, bytes out, by a table of methods.

Params are typed by a `msgspec.Struct` and come by name or by position. Anything a client sends gives an error
object, never an exception; an exception of a method itself is our bug and becomes -32603. It knows neither
HTTP nor what a method does. All calls of one body get the same context, which is how a batch reads at one
height. They begin in their order, in turns with other bodies; what they wait for, they wait for together.

*Source*: JSON-RPC 2.0 specification.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import Enum
from typing import TYPE_CHECKING, Any, Final, Generic, TypeVar

import msgspec

from node.common.i18n.message import _
from node.common.i18n.translation import as_message
from node.common.rpc_errors import RpcFailure, Standing, error_object, failure_of
from node.gateway.json_text import BadJson, count_values, parse_json, write_json
from node.gateway.request_resources import Work
from node.store.indexing import IndexBehind
from protocol.errors import Rejected, VersionsMissing

if TYPE_CHECKING:
    from node.gateway.method_access import Access

ID_CHARS_MAX: Final = 128
METHOD_CHARS_MAX: Final = 64
DETAIL_CHARS_MAX: Final = 300
INTEGER_ID_MIN: Final = -(1 << 63)
INTEGER_ID_MAX: Final = (1 << 64) - 1
BODY_VALUES_MAX: Final = 10_000
"""JSON values in one body; a full batch of payments has 600."""
BATCH_ANSWER_BYTES_MAX: Final = 10 * 1024 * 1024
BATCH_WORK_MS_MAX: Final = 5_000
"""Once a batch is beyond either, its further calls are refused. A call that has begun is answered whole."""
PARAM_ALIASES: Final = {"class": "class_"}
"""Second names of params whose own is a reserved word of most languages."""
SUBMISSIONS: Final = ("tx_submit", "tx_submitAndWait")
"""The methods whose refusals say where a transaction stands; `outcomes.py` decides that."""
_VALUE_BYTES: Final = 100
"""Memory of a parsed value, beside its characters."""


class Scope(Enum):
    """What a token must allow for a method."""

    READ = "read"
    SUBMIT = "submit"


class NoParams(msgspec.Struct, forbid_unknown_fields=True):
    """Params of a method that takes none."""


@dataclass(frozen=True, slots=True)
class Limits:
    """What one body may hold.

    Args:
        batch_max: calls in one batch.
        body_bytes_max: size of the body.
    """

    batch_max: int
    body_bytes_max: int


TRUSTED_LIMITS: Final = Limits(100, 5 * 1024 * 1024)
"""For this machine, or with a token."""
ANONYMOUS_LIMITS: Final = Limits(10, 1024 * 1024)

C = TypeVar("C")


@dataclass(slots=True)
class Later:
    """What a method returns in the place of a long wait, so that the next call of the batch can begin.

    Args:
        finish: waits, and returns the result. Never called when the caller has left.
    """

    finish: Callable[[], Awaitable[Any]]


@dataclass(slots=True)
class _Reply:
    """The answer to one call while it is made; its text stays empty for a notification."""

    id: str | int | None = None
    is_notification: bool = False
    method: str = "?"
    later: Later | None = None
    text: bytes = b""


@dataclass(frozen=True, slots=True)
class Method(Generic[C]):
    """One method: name, typed params, what it does, and what is written about it.

    Args:
        run: gets the context and the params; returns the result, or `Later`.
        result: a type that msgspec can describe, for the OpenRPC document.
        errors: slugs it may refuse with, beside those that every method shares.
        param_texts: what params mean, where `param_texts.py` does not say it.
        describe_value: for a result of the type `Read`, returns the JSON Schema of its value.
        access: who may call it; `permissions/guard.py` enforces that.
    """

    name: str
    params: type[msgspec.Struct]
    result: Any
    summary: str
    run: Callable[[C, Any], Awaitable[Any]]
    errors: tuple[str, ...] = ()
    scope: Scope = Scope.READ
    param_texts: Mapping[str, str] = field(default_factory=dict)
    describe_value: Callable[[], dict[str, Any]] | None = field(default=None, kw_only=True)
    access: "Access" = field(kw_only=True)


class Dispatcher(Generic[C]):
    """Answer bodies by a table of methods.

    Args:
        on_call: told the method's name (`?` for an unknown one) and the code of each answer, 0 for success.
        on_bug: told of an exception that no method may raise.
    """

    def __init__(
        self,
        methods: Sequence[Method[C]],
        on_call: Callable[[str, int], None] = lambda name, code: None,
        on_bug: Callable[[str, BaseException], None] = lambda name, bug: None,
    ) -> None:
        self._methods = {method.name: method for method in methods}
        assert len(self._methods) == len(methods), "two methods of one name"
        self._on_call = on_call
        self._on_bug = on_bug

    @property
    def methods(self) -> tuple[Method[C], ...]:
        """List the methods, by name."""
        return tuple(self._methods[name] for name in sorted(self._methods))

    async def answer(
        self, body: bytes, context: C, limits: Limits, language: str = "en", work: Work | None = None
    ) -> bytes | None:
        """Answer one body; None when there is nothing to say (notifications only).

        Args:
            work: has the turn.
        """
        work = work or Work()
        try:
            value = _read_body(body, limits, work)
        except RpcFailure as failure:
            self._on_call("?", failure.entry.number)
            return write_json(_refusal(None, failure, language))
        replies: list[_Reply] = []
        body_bytes, answer_bytes = work.held_bytes, 0
        for call in value if isinstance(value, list) else [value]:
            if replies:
                await work.turn()
            replies.append(reply := _Reply())
            await self._settle(reply, self._begin(reply, call, context, answer_bytes, work), language)
            answer_bytes += len(reply.text)
            work.hold(body_bytes + answer_bytes)
        for reply in replies:
            if reply.later is not None:
                await self._settle(reply, reply.later.finish(), language)
                answer_bytes += len(reply.text)
                work.hold(body_bytes + answer_bytes)
        said = [reply.text for reply in replies if reply.text]
        if said and isinstance(value, list):
            return b"".join([b"[", *[part for text in said for part in (b",", text)][1:], b"]"])
        return said[0] if said else None

    async def _begin(self, reply: _Reply, call: Any, context: C, answer_bytes: int, work: Work) -> Any:
        reply.id, reply.is_notification = _read_id(call)
        method, params = self._read_call(call)
        reply.method = method.name
        if answer_bytes > BATCH_ANSWER_BYTES_MAX or work.share.spent_seconds * 1_000 > BATCH_WORK_MS_MAX:
            raise RpcFailure("rpc.budget", bytes=BATCH_ANSWER_BYTES_MAX, ms=BATCH_WORK_MS_MAX)
        return await method.run(context, params)

    async def _settle(self, reply: _Reply, step: Awaitable[Any], language: str) -> None:
        """Write into a reply what a step of its call comes to."""
        try:
            result = await step
        except RpcFailure as refusal:
            # Its traceback leads to this frame: in a cycle it would keep the body until the next collection.
            failure = refusal.with_traceback(None)
        except Rejected as rejected:
            failure = failure_of(rejected)
        except VersionsMissing as missing:
            failure = RpcFailure(
                "chain.upgrade_missing",
                detail=_("it runs contract {missing}", missing=as_message(missing)),
            )
        except IndexBehind:
            failure = RpcFailure(
                "node.not_ready", detail=_("it is indexing the blocks of an earlier version")
            )
        except Exception as bug:
            self._on_bug(reply.method, bug)
            failure = RpcFailure("rpc.internal", detail=type(bug).__name__)
        else:
            if isinstance(result, Later):
                reply.later = result
                return
            self._on_call(reply.method, 0)
            if not reply.is_notification:
                reply.text = write_json({"jsonrpc": "2.0", "result": result, "id": reply.id})
            return
        if reply.method in SUBMISSIONS and failure.standing is None:  # It has not run, or has broken off.
            failure.standing = Standing(is_final=False, is_relayed=failure.entry.slug == "rpc.internal")
        self._on_call(reply.method, failure.entry.number)
        # A notification is not answered; what is no request at all is, with id null (specification, 5).
        if not reply.is_notification:
            reply.text = write_json(_refusal(reply.id, failure, language))

    def _read_call(self, call: dict[str, Any]) -> tuple[Method[C], msgspec.Struct]:
        name = call["method"]
        method = self._methods.get(name)
        if method is None:
            raise RpcFailure("rpc.no_method", method=name[:METHOD_CHARS_MAX])
        return method, convert_params(method.params, call.get("params"))


def check_size(size_bytes: int, limits: Limits) -> None:
    """Refuse a body by its length.

    Raises:
        RpcFailure: rpc.too_large.
    """
    if size_bytes > limits.body_bytes_max:
        raise _too_large(size_bytes, "bytes", limits.body_bytes_max)


def _read_body(body: bytes, limits: Limits, work: Work) -> Any:
    check_size(len(body), limits)
    values = count_values(body, BODY_VALUES_MAX)
    if values > BODY_VALUES_MAX:
        raise _too_large(values, "values", BODY_VALUES_MAX)
    try:
        value = parse_json(body)
    except BadJson as bad:
        raise RpcFailure("rpc.parse", detail=as_message(bad)) from None
    if value == []:
        raise RpcFailure("rpc.invalid_request", detail=_("the batch is empty"))
    if isinstance(value, list) and len(value) > limits.batch_max:
        raise _too_large(len(value), "calls", limits.batch_max)
    char_bytes = 1 if body.isascii() and b"\\" not in body else 4  # one wide character widens a whole string
    work.hold(len(body) * (1 + char_bytes) + values * _VALUE_BYTES)
    return value


def convert_params(kind: type[msgspec.Struct], given: Any) -> msgspec.Struct:
    """Type the params of a call, by name or by position.

    Raises:
        RpcFailure: rpc.bad_params, with the path.
    """
    if given is None:
        given = {}
    if isinstance(given, list):
        names = kind.__struct_encode_fields__
        if len(given) > len(names):
            raise RpcFailure(
                "rpc.bad_params",
                detail=_(
                    "{count} params were given, but at most {names} are accepted",
                    count=len(given),
                    names=len(names),
                ),
            )
        given = dict(zip(names, given, strict=False))
    else:
        for name, alias in PARAM_ALIASES.items():
            if alias in given and name not in given:
                given[name] = given.pop(alias)
    try:
        return msgspec.convert(given, kind, strict=True)
    except msgspec.ValidationError as invalid:
        raise RpcFailure("rpc.bad_params", detail=str(invalid)[:DETAIL_CHARS_MAX]) from None


def _read_id(call: Any) -> tuple[str | int | None, bool]:
    """Return the id, and whether the call is a notification; refuse what is no request."""
    if not isinstance(call, dict):
        raise RpcFailure("rpc.invalid_request", detail=_("a call must be an object"))
    # A bad id cannot be echoed; everything else that is wrong still has its id.
    call_id = call.get("id")
    if not (call_id is None or isinstance(call_id, str) or type(call_id) is int):
        raise RpcFailure(
            "rpc.invalid_request",
            detail=_("an id must be a string, an integer or null"),
        )
    if isinstance(call_id, str) and len(call_id) > ID_CHARS_MAX:
        raise RpcFailure(
            "rpc.invalid_request",
            detail=_("an id must have at most {id_chars_max} characters", id_chars_max=ID_CHARS_MAX),
        )
    if type(call_id) is int and not INTEGER_ID_MIN <= call_id <= INTEGER_ID_MAX:
        raise RpcFailure("rpc.invalid_request", detail=_("an id must fit in 64 bits"))
    if call.get("jsonrpc") != "2.0" or not isinstance(call.get("method"), str):
        raise _Malformed(call_id)
    if not isinstance(call.get("params", {}), dict | list):
        raise _Malformed(call_id)
    return call_id, "id" not in call


class _Malformed(RpcFailure):
    """Refuse what is no request, but has an id that can be echoed."""

    def __init__(self, call_id: str | int | None) -> None:
        super().__init__(
            "rpc.invalid_request",
            detail=_("jsonrpc is not 2.0, or method or params is invalid"),
        )
        self.call_id = call_id


def _refusal(call_id: str | int | None, failure: RpcFailure, language: str) -> dict[str, Any]:
    if isinstance(failure, _Malformed):
        call_id = failure.call_id
    return {
        "jsonrpc": "2.0",
        "error": error_object(failure.entry, failure.params, language, failure.standing),
        "id": call_id,
    }


def _too_large(asked: int, unit: str, limit: int) -> RpcFailure:
    return RpcFailure("rpc.too_large", asked=asked, unit=unit, limit=limit)
