"""Join the modules of the members' page into one script: one request, and a third less to fetch.

Each module keeps a scope of its own and runs when it is first used. Names and lines stay as they are written;
indentation and lines of comment go. Modules keep to what `_UNJOINABLE` leaves of the language, and import no
module that imports them. `import * as TABLES from './locales/*.js'` imports every module that fits the
pattern, by what stands for its stars: `en`, or `till/en` for two stars.
"""

import json
import posixpath
import re
from collections.abc import Collection
from typing import Final

_IMPORT: Final = re.compile(
    r"^import (?:\* as )?(\w+|\{\s*\w+(?:,\s*\w+)*,?\s*\}) from '(.+?)';", re.MULTILINE
)
_EXPORT: Final = re.compile(r"^export (?=(?:const|class|function|async function) (\w+))", re.MULTILINE)
_LAYOUT: Final = re.compile(r"^ *(?://.*|/\*(?:(?!\*/)[\s\S])*\*/)?\n|^ +", re.MULTILINE)
_UNJOINABLE: Final = re.compile(r"^(?:import|export) .*|^[^`\n]*`(?:[^`\n]*`[^`\n]*`)*[^`\n]*$", re.MULTILINE)
"""Other imports and exports (`export let` would be copied, not shared), and texts of several lines."""

LATER: Final = "later.js"
"""The script of the screens that are fetched when somebody opens one; a failed import is never tried again
under the same address."""

ALL_METHODS: Final = "methods/all.js"
"""The description of all built-in methods. It runs as soon as the script that holds it is loaded."""

_SCRIPT: Final = """\
const MODULES = {{
{modules}}};
const used = {{}};
export const use = (name) => (used[name] ??= MODULES[name]());
let tries = 0;
async function useLater(name) {{
const later = !MODULES[name] && (await import(`./{later}?${{tries++}}`).catch(() => null));
Object.assign(MODULES, later && later.make(use));
if (later) use('./{all}');
return MODULES[name] && use(name);
}}
if ([].at && Object.hasOwn && globalThis.HTMLDialogElement) {{
if ('./{all}' in MODULES) use('./{all}');
use('./{entry}');
}} else document.documentElement.dataset.tooOld = '';
"""


def join_modules(modules: dict[str, str], entry: str = "main.js") -> str:
    """Return the script that runs one of the modules; the keys are paths below the page's folder."""
    return _SCRIPT.format(modules=_wrap_all(modules), entry=entry, later=LATER, all=ALL_METHODS)


def join_later(modules: dict[str, str]) -> str:
    """Return the script that adds modules to those of `join_modules`."""
    return f"export const make = (use) => ({{\n{_wrap_all(modules)}}});\n"


def _wrap_all(modules: dict[str, str]) -> str:
    return "".join([_wrap(name, text, modules) for name, text in modules.items()])


def strip_layout(text: str) -> str:
    """Drop indentation, empty lines and lines of comment from JavaScript or CSS."""
    return _LAYOUT.sub("", text)


def _format_import(path: str, names: Collection[str]) -> str:
    if "*" not in path:
        return f"use('./{path}')"
    pattern = re.compile("([^/]+)".join(map(re.escape, path.split("*"))))
    matches = [found for name in names if (found := pattern.fullmatch(name))]
    entries = [f"{json.dumps('/'.join(found.groups()))}: use('./{found[0]}')" for found in matches]
    return "{ " + ", ".join(entries) + " }"


def _wrap(name: str, text: str, names: Collection[str]) -> str:
    def use(found: re.Match[str]) -> str:
        path = posixpath.normpath(posixpath.join(name, "..", found[2]))
        return f"const {found[1]} = {_format_import(path, names)};"

    body = strip_layout(_EXPORT.sub("", _IMPORT.sub(use, text)))
    assert not _UNJOINABLE.search(body), f"{name} cannot be joined: {_UNJOINABLE.findall(body)}"
    assert "/" not in name or "import(" not in body, f"{name}: import() is for modules beside main.js"
    body = body.replace("import(", "useLater(")
    return f"'./{name}'() {{\n{body}return {{ {', '.join(_EXPORT.findall(text))} }};\n}},\n"
