"""Run the stories of a module, and say what they and its words leave out."""

import importlib
import string
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from node.devtools.testkit.kit import Coop, Scenario
from protocol.builtins import REGISTRY
from protocol.plugin.v2 import Module
from protocol.plugin.v2.declare import BEGIN
from protocol.vm.kinds import Field, Fields, Kind, Many, Maybe, Named


@dataclass(frozen=True, slots=True)
class ModuleScenarios:
    """The test scenarios of a module, and the check of its invariants."""

    stories: tuple[Scenario, ...]
    check: Callable[[Coop], None]


def load_scenarios(module: Module, place: str = "") -> ModuleScenarios:
    """Load stories from a Python module; by default those of a module that ships."""
    found = importlib.import_module(place or f"node.devtools.testkit.scenarios.{module.name}")
    return ModuleScenarios(found.STORIES, getattr(found, "check", lambda _: None))


def list_needed(module: Module) -> list[Module]:
    """List the newest versions of the modules that a module needs, and itself last."""
    newest = {one.name: one for one in REGISTRY.newer if isinstance(one, Module)}
    return [*[one for name in module.needs for one in list_needed(newest[name])], module]


def tell(module: Module, told: ModuleScenarios) -> list[Coop]:
    """Run all stories; returns the co-op of each.

    Raises:
        ScenarioFailed: with a note that names the scenario.
    """
    coops = []
    for story in told.stories:
        try:
            coops.append(story.run(*list_needed(module)))
            told.check(coops[-1])
        except Exception as wrong:
            wrong.add_note(f"in the story: {story.title}")
            raise
    return coops


def list_untold(module: Module, coops: list[Coop]) -> list[str]:
    """List the methods that succeeded in no story and the errors that appeared in none."""
    methods = [one for one in module.methods if one.id != BEGIN]
    return [
        *[
            f"{m.name} succeeds in no story"
            for m in methods
            if not any(c.succeeded[module.id, m.id] for c in coops)
        ],
        *[
            f"{e.name} appears in no story"
            for e in module.errors
            if not any(c.refusals[e.code] for c in coops)
        ],
    ]


def list_missing_words(module: Module) -> list[str]:
    """List what has no words in both languages, and sentences that name what they are not given."""
    words, missing = module.words, []
    spoken = [("call", one.name, words.calls, one.arguments) for one in module.methods]
    spoken += [("event", one.name, words.events, one.fields) for one in module.events]
    for what, name, sentences, given in spoken:
        if name not in sentences:
            missing.append(f"{what} {name}")
        named = {slot for text in sentences.get(name, ()) for _, slot, _, _ in string.Formatter().parse(text)}
        missing += [
            f"{what} {name} has no {slot}" for slot in sorted(filter(None, named - {f.name for f in given}))
        ]
    missing += [f"query {one.name}" for one in module.queries if one.name not in words.queries]
    fields = [field for _, _, _, given in spoken for field in given]
    fields += [field for one in module.queries for field in (*one.arguments, Field("", one.result))]
    fields = list(_walk(fields))
    names = [field.name for field in fields] + [one.name for one in module.parameters]
    missing += [f"name {name}" for name in names if name and name not in words.names]
    states = [word for field in fields if isinstance(field.kind, Named) for word in field.kind.words.values()]
    missing += [f"state {word}" for word in states if word not in words.states]
    return list(dict.fromkeys(missing))


def _walk(fields: Iterable[Field]) -> Iterator[Field]:
    for field in fields:
        kind: Kind = field.kind
        while isinstance(kind, Many | Maybe):
            kind = kind.kind
        yield Field(field.name, kind)
        if isinstance(kind, Fields):
            yield from _walk(kind.fields)
