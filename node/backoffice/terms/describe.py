"""Describe a decision to its signer: what is new or changes, and the values that differ."""

from functools import partial
from typing import Any, Final

from node.backoffice.terms.all_forms import FORMS
from node.backoffice.terms.current_terms import open_coop
from node.backoffice.terms.decision import Decision, recognise
from node.backoffice.terms.form import Form, Terms
from node.backoffice.terms.toml_writer import describe_value
from node.client.arguments import CallParser
from node.client.describe.calls import describe_call
from node.client.describe.module_proposals import explain_adoption
from node.client.describe.values import say_title
from node.client.instructions import list_calls, name_call, unwrap
from node.client.lookups import find_title, try_asking
from node.common.i18n.limits import LIMITS, say_adopted
from node.common.i18n.message import Message, Translator, _
from node.common.i18n.rule_changes import adopts_limits, explain_upgrade, format_changes
from node.common.i18n.shared_messages import ABOUT
from node.common.i18n.translation import translate
from node.common.journal.memo_text import format_line
from protocol.codec import Value
from protocol.vm.kinds import Fields

TITLE_BYTES: Final = 128
"""Of the title of a proposal."""
KEYS_SHORT: Final = 7
"""A call with more values is described by those in which it differs from what it is like."""


def describe_program(raw: bytes, words: CallParser) -> list[str]:
    """Write what a stored program does: of a decision with many values those that differ, else the call."""
    lines, name_type = [], partial(find_title, words.client, "proposal type")
    for call in list_calls(raw):
        explained = explain_upgrade(call) or explain_adoption(call, name_type)
        if explained and adopts_limits(call):
            explained = (*explained, *_describe_adopted_limits(words))
        changes = format_changes(explained, partial(translate, language=words.language))
        lines += changes or _describe_named(call, words) or [describe_call(call, words)]
    return [f"  {format_line(line)}" for line in lines]


def _describe_adopted_limits(words: CallParser) -> list[Message]:
    """Say for each currency which limits on officers the co-op would get, unless it has them already."""
    lines = []
    for row in try_asking(words.client, "assets_assets", after=0).get("value", ()):
        asset = int(row["asset"])
        found = try_asking(words.client, "controls_getAmounts", asset=asset)
        if found and not found["isInForce"]:
            lines.append(say_adopted({name: words.format_amount(int(found[name]), asset) for name in LIMITS}))
    return lines


def _describe_named(call: Value, words: CallParser) -> list[str]:
    """Write a call as the decision that it makes; nothing when it has few values, or no form."""
    if (found := name_call(call, words.contracts)) is None:
        return []
    values = tuple(map(unwrap, found.arguments.values()))
    if not Fields(found.method.arguments).holds(values):
        return []
    for form in FORMS.values():
        typed = Terms(form, found.contract, found.method, values)
        if typed.name == form.closed_by:
            closed = open_coop(words).find_existing(form.name, str(found.arguments["product"]))
            return [] if closed is None else [_name(form, closed.name, words.tr) + words.tr(", closed")]
        if typed.name in (*form.methods, form.set_by) and len(form.keys) > KEYS_SHORT:
            decision = recognise(typed, open_coop(words))
            return [] if decision is None else describe_decision(decision, words.tr)
    return []


def describe_decision(decision: Decision, tr: Translator) -> list[str]:
    """Say what is decided, and in which values it differs from what it is like."""
    is_change = decision.changed is not None
    title = _title(decision, tr)
    like = tr(", based on {like}", like=say_title(decision.like)) if decision.like else ""
    lines = [title + (tr(", changed") if is_change else like)]
    for key, value, usual in decision.differences:
        lines.append(f"  {key.name:<18} " + _label(_format_change(value, usual, tr), key.doc, tr))
    if is_change and decision.form.closed_by:
        lines.append("  " + tr("It replaces the old one; existing loans keep their terms."))
    return lines


def _title(decision: Decision, tr: Translator) -> str:
    if decision.changed is not None:
        return _name(decision.form, decision.changed.name, tr)
    return _label(tr("New {form}", form=decision.form.title), decision.name, tr)


def _name(form: Form, name: str, tr: Translator) -> str:
    title = tr(form.title)
    return _label(title[0].upper() + title[1:], name, tr)


def _format_change(value: Any, usual: Any, tr: Translator) -> str:
    """Write a value and what it was; of a list what comes and goes."""
    if usual is None:
        return describe_value(value) or tr("none")
    if isinstance(value, list) and isinstance(usual, list) and set(value) != set(usual):
        parts = (
            (_("with {items}"), [item for item in value if item not in usual]),
            (_("without {items}"), [item for item in usual if item not in value]),
        )
        return "; ".join([tr(text, items=describe_value(items)) for text, items in parts if items])
    now, was = [describe_value(one) or tr("none") for one in (value, usual)]
    return tr("{now} instead of {was}", now=now, was=was)


def _label(subject: str, text: str, tr: Translator) -> str:
    return tr(ABOUT(subject=subject, text=text)) if text else subject


def title_of(decisions: list[Decision], tr: Translator) -> str:
    """Return the title of a proposal that names none."""
    titles = []
    for decision in decisions:
        titles.append(_title(decision, tr))
        if decision.changed is not None:
            values = [
                f"{key.name.replace('_', ' ')} {describe_value(value)}"
                for key, value, _ in decision.differences
            ]
            titles[-1] = _label(titles[-1], ", ".join(values), tr)
    return "; ".join(titles).encode()[:TITLE_BYTES].decode(errors="ignore")
