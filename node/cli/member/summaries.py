"""The summary of a command, read from its source: `coop --help` lists all commands and imports none."""

import ast
import re
from pathlib import Path


def read_summary(place: str) -> str:
    """Return the first line of the help of `module:name` in this folder, a function or an `App`."""
    module, name = place.split(":")
    source = Path(__file__).with_name(f"{module}.py").read_text(encoding="utf-8")
    statement = re.search(rf"\n(def {name}\(|{name} = ).*(\n([ )].*)?)*", source)
    match ast.parse(statement[0]).body if statement else None:
        case [ast.FunctionDef() as function]:
            return (ast.get_docstring(function) or "").partition("\n")[0]
        case [ast.Assign(value=ast.Call(keywords=keywords))]:
            return next(str(ast.literal_eval(one.value)) for one in keywords if one.arg == "help")
    raise AssertionError(f"{place} is no command")
