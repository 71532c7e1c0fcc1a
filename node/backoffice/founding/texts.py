"""The messages of founding: questions, the summary, and next steps."""

from typing import Final

from node.common.i18n.message import _

# Questions
ASK_NAME: Final = _("Name of the co-operative")
ASK_KIND: Final = _("Kind  1 village group  2 SACCO  3 credit union  4 mutual  5 producers' co-op")
ASK_CURRENCY: Final = _("Currency (three letters)")
ASK_DECIMALS: Final = _("Decimal places")
ASK_ZONE: Final = _("Time zone")
ASK_OFFSET: Final = _("That zone changes its clocks, but the ledger uses a fixed offset. Hours ahead of UTC")
ASK_PRICE: Final = _("Price of one share, {currency}")
ASK_DOMAIN: Final = _("Domain for members' passkeys, such as lakeside.example (Enter: decide later)")
ASK_WHO: Final = _("Your name (one word)")
ASK_PASSPHRASE: Final = _(
    "Passphrase for your key (also used for the board's key until others join the board)"
)
ASK_AGAIN: Final = _("Repeat the passphrase")
PASSPHRASES_DIFFER: Final = _("The passphrases do not match, or are empty.")
ON_PAPER: Final = _("Press Enter when you have written them down; you will then be asked for two of them: ")
ASK_WORD: Final = _("Word number {number}")
PHRASE: Final = _(
    "Write these words down and keep them somewhere private. They restore your key and the board's:\nanyone "
    "who has them can act as you, and they are the only way to recover the keys if this computer is lost."
)
PHRASE_FILE: Final = _("Your recovery phrase is in {file}: write it down on paper, then delete the file.")
NOT_THAT_WORD: Final = _("That word does not match; check what you wrote down.")

# The summary
BEGINS: Final = _("{name}, from {time}, {place} time")
OTHER_OFFSET: Final = _(
    "Warning: begins has the offset {offset}, which {place} does not use. Every day of the books will end at "
    "{time} local time, and this can never be changed. If that is not intended, correct begins."
)
TRIAL: Final = _("This is a test chain: never use it for real money.")
ONE_OPERATOR: Final = _(
    "One operator runs the ledger: {name}. While that machine is down, the co-op cannot do business."
)
OPERATORS: Final = _("{count} operators run the ledger: {names}. {quorum} must be online; {spare} may fail.")
TOLERATES_DISHONEST: Final = _("The ledger stays correct even with {count} of them acting dishonestly.")
ALL_MUST_BE_HONEST: Final = _(
    "All of them must be honest (tolerating a dishonest one needs bft and four operators)."
)
ONE_ON_BOARD: Final = _("{name} is the only board member.")
BOARD: Final = _("The board has {count} members, any {threshold} of whom can decide together: {names}.")
SHARES: Final = _("A member holds {least} to {most} shares of {price} each.")
ENTRY_FEE: Final = _("New members pay a one-off entry fee of {fee}.")
EMPLOYER: Final = _("Members who work for {name} can have their payments deducted from their pay.")
SAVINGS: Final = _("{product} earns {rate} a year.")
LOAN: Final = _(
    "{product}: a loan of {principal} over {count} instalments costs {interest} in interest and {fees} in "
    "fees; the first instalment is {first}, the last {last}."
)
CASHIERS: Final = _(
    "A teller may hold up to {most_cash} and take in up to {most_in_a_day} a day; amounts above "
    "{second_person_above} need a second teller's confirmation."
)
OFFICER: Final = _("{name} is appointed as: {roles}.")
OFFICER_LATER: Final = _(
    "{name} is not yet appointed as: {roles}. That needs a member, so it must be decided after the founding."
)
NO_OFFICERS: Final = _("No officer is named; the board appoints them after the founding.")
ACCEPTED_PAIR: Final = _("Waived control: one person may be both {first} and {second}.")
SINGLE_FOUNDER: Final = _(
    "Waived control: {name} acts alone in each duty until somebody else holds a role that could check it."
)
CASH_CEILING: Final = _(
    "Only a bylaw can let a teller hold more than {held} or take in more than {daily} a day."
)
LOW_THRESHOLD: Final = _(
    "Warning: {threshold} of {count} directors is not a majority, so they can decide against the others. A "
    "majority is {majority}; set threshold under [board]."
)
EMPTY_OFFICES: Final = _(
    "Warning: nobody is named as: {roles}. That work waits until the board appoints somebody; name them "
    "under [offices]."
)
UNUSED_CARDS: Final = _("Warning: founding.toml does not use these key cards: {files}.")
UNUSUAL: Final = _("Unusual for a {kind}: {key} is {value} (usually {usual}).")

# Results and next steps
FOUNDED: Final = _("{name} has been founded on this machine.")
CHAIN_LABEL: Final = _("chain", "founding")
FINGERPRINT_LABEL: Final = _("number", "founding")
NEXT_RUN: Final = _(
    "Next: coopd run        then, in a second terminal: coop me\nIf the co-op has existing records, import "
    "them before any member joins: coopd import check FOLDER"
)
WRITTEN: Final = _("Wrote {file} with all values filled in.")
FILLED: Final = _("{file} now has all values filled in; the previous version is saved next to it.")
COMPLETE: Final = _("{file} already has all values filled in.")
NEXT_NEW: Final = _(
    "Next: review it with the board, put all key cards into {folder}/cards, then run: coopd found make "
    "{folder}"
)
CARD_WRITTEN: Final = _("Wrote {file}: send it to the secretary. It contains no secrets.")
NEXT_MAKE: Final = _(
    "Next: send the whole of {folder} to all founders; each of them runs: coopd found check {folder}, or "
    "coop found check {folder}"
)
NEXT_DRY: Final = _("Nothing was written. To write the files, run: coopd found make {folder}")
READ_OUT: Final = _(
    "Next: one founder reads out the genesis fingerprint by phone and the others compare it; then each "
    "runs:\n      coopd found accept {folder}, or coop found accept {folder}"
)
ASK_FINGERPRINT: Final = _("The genesis fingerprint, as it was read out to you")
ACCEPTED_NODE: Final = _(
    "Accepted. The signed acceptance for the minutes is {file}; this node now knows its peers.\nNext: coopd "
    "run"
)
ACCEPTED_PERSON: Final = _(
    "Accepted. The signed acceptance for the minutes is {file}.\nNext, once the nodes are running: coop "
    "connect URL"
)
WALLET: Final = _("Your own keys are stored in {folder}: export COOP_HOME={folder}")
YOU_ARE: Final = {
    "operator": _("You are operator {name}. Your keys are in the genesis file."),
    "board": _("You are board member {name}. Your key is in the genesis file."),
    "officer": _("You are officer {name}. Your key is in the genesis file."),
}
"""By the purpose of a key card."""

KINDS: Final = {
    "village": _("village group", "kind of co-op"),
    "sacco": _("SACCO", "kind of co-op"),
    "credit-union": _("credit union", "kind of co-op"),
    "mutual": _("mutual", "kind of co-op"),
    "producers": _("producers' co-op", "kind of co-op"),
}
