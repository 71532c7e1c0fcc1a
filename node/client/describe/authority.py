"""Calls that change the validators, the founding directors or an officer's keys, in plain words."""

from typing import Any

from node.client.describe.formatter import ValueFormatter
from node.client.describe.officer_names import OfficerNames
from node.client.describe.validators import explain_change
from node.client.founders import (
    Signers,
    fetch_signers,
    find_founding_account,
    read_founder_names,
    read_signers,
)
from node.client.json_values import read_plain
from node.client.lookups import try_asking
from node.common.i18n.message import Message, _, join_messages, verbatim
from node.common.i18n.shared_messages import TWO_SENTENCES
from node.wallet.officer_codes import compute_policy_code
from protocol.contracts.policies import address_of_key
from protocol.types import PublicKey


def describe_authority(name: str, values: dict[str, Any], words: ValueFormatter) -> str | None:
    """Write a call that changes who validates or who signs in an office; None for any other call."""
    match name, values:
        case (("registry.propose" | "registry.return_to_raft"), _):
            answer, hrp = try_asking(words.client, "chain_getMigration"), words.home.chain().hrp
            sentences = explain_change(values, answer, hrp, words.utc_offset_seconds)
        case "auth.set_policy", {"address": str(address), "policy": list(policy)}:
            sentences = _describe_founders(address, read_signers(policy), words)
        case (
            ("controls.change_keys" | "controls.confirm_keys"),
            {"officer": str(address), "policy": list(policy)},
        ):
            confirmation = _(
                "Confirm the keys of {who} with the verification code {check}. Approve only if that person "
                "has told you the same code.",
                who=OfficerNames(words).name(words.home.find_address(address)),
                check=compute_policy_code(read_plain(policy)),
            )
            sentences = [confirmation]
        case _:
            return None
    if not sentences:
        return None
    text = sentences[0]
    for sentence in sentences[1:]:
        text = TWO_SENTENCES(first=text, second=sentence)
    return words.tr(text)


def _describe_founders(address: str, new: Signers | None, words: ValueFormatter) -> list[Message]:
    if new is None or address != find_founding_account(words.client, words.home):
        return []
    old = fetch_signers(words.client, address) or new  # A single founder's key is not on the chain.
    text = _("The founding directors will be {names}, any {threshold} of whom decide together.")
    sentences = [text(names=name_founders(new.keys, words), threshold=new.threshold)]
    if joining := tuple([key for key in new.keys if key not in old.keys]):
        sentences.append(_("Joining: {names}.", names=name_founders(joining, words)))
    if leaving := tuple([key for key in old.keys if key not in new.keys]):
        sentences.append(_("Leaving: {names}.", names=name_founders(leaving, words)))
    return sentences


def name_founders(keys: tuple[PublicKey, ...], words: ValueFormatter) -> Message:
    """Name the holders of keys by the reader's key cards and contacts, or by member number.

    Anybody else is shown by the whole address, since one with the same beginning is quickly made.
    """
    home, officers, names = words.home, OfficerNames(words), []
    cards = {key: name for name, key in read_founder_names(home).items()}
    for key in keys:
        account = address_of_key(key)
        written = home.format_address(account)
        is_known = written in home.contacts().values() or home.list_keys_of(account)
        if key in cards:
            names.append(verbatim(cards[key]))
        elif is_known or officers.officers.get(account, {}).get("member"):
            names.append(officers.name(account))
        else:
            names.append(_("{account} (not in your contacts)", account=written))
    return join_messages(sorted(names))
