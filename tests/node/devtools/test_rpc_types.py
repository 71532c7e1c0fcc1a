"""TypeScript declarations of RPC results."""

from typing import Any, Literal

import msgspec

from node.devtools.rpc_types import write_declarations
from node.gateway.dispatch import Method, NoParams
from node.gateway.openrpc import describe
from node.gateway.permissions.common import PUBLIC


class Line(msgspec.Struct, rename="camel"):
    is_open: bool
    kind: Literal["a", "b"]
    pair: tuple[int, str]
    sums: dict[str, str | None]
    more: Any


def test_a_result_has_the_fields_and_types_of_its_form():
    written = write_declarations(
        describe([Method("x_list", NoParams, list[Line], "Lines.", None, access=PUBLIC)])
    )
    assert '  "x_list": Array<RpcSchemas["Line"]>;\n' in written
    fields = '"isOpen": boolean; "kind": "a" | "b"; "pair": [number, string]; '
    assert f'  "Line": {{ {fields}"sums": Record<string, string | null>; "more": any; }};\n' in written
