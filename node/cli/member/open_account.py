"""`coop open-account`: open the account of the holder of a key card."""

from pathlib import Path

from node.cli.card_file import load_card
from node.cli.member.member_session import session, tr
from protocol.contracts.policies import address_of_key


def open_account(card: Path, /, *, dry_run: bool = False) -> None:
    """Open the account of a new node, director or officer from their key card, as a registrar.

    Args:
        card: Key card, as written by coopd found card or coop found card.
        dry_run: Show what would happen, without signing or sending anything.
    """
    from node.cli.member.actions import act_and_show

    holder = load_card(card)
    address = session.home.format_address(address_of_key(holder.key))
    said = tr("Open the account of {name}: {address}", name=holder.name, address=address)
    act_and_show([("auth.open", [address])], dry_run=dry_run, said=said)
