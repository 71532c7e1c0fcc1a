"""The rules in which the versions of `treasury` differ."""

from protocol.contracts.rule_sets import RuleSet, since


class TreasuryRules(RuleSet, contract=20):
    """The rules of one version of `treasury`. In the newest version, all are true."""

    journal_entries = since(
        2,
        "Treasurers can post journal entries for equipment, debts and other income and expenses; these are "
        "approved in the same way as payments.",
        method="book",
    )
    imports = since(
        2,
        "Funds and general ledger accounts can be imported from existing records.",
        method="take_over_account",
    )
    business_years = since(
        2,
        "A year is closed with the income and expenses of its own twelve months, whenever the closing takes "
        "place.",
        "The board can allocate to funds only from closed years; the indivisible reserve can only be used "
        "to cover a loss.",
    )

    entries_lapse = since(
        3, "An approved journal entry is rejected if it can no longer be posted when its waiting period ends."
    )
    cash_entries = since(
        3,
        "Bank charges, bank interest and expenses paid from the bank or a till are posted by approved "
        "journal entries.",
    )

    cut_off = since(
        4,
        "An entry that is posted after the end of its year counts for that year until the year is closed.",
        "A value date that cannot be honoured appears in the exceptions report.",
    )
    closing_waits = since(
        4,
        "A year can be closed, and its budget can lapse, only when every open linked bank account is "
        "reconciled up to its last day.",
    )
    whole_reversals = since(
        4, "A reversed payment restores the charges, the claim or the budget line that it had settled."
    )
    tax_accounts = since(
        4,
        "Tax on interest, on dividends and on new charges is credited to a sub-account of its own.",
        for_members=False,
    )
    named_accounts = since(
        4,
        "The board can name income and expense accounts, and an import keeps their names.",
        method="name_account",
    )
    dated_vouchers = since(
        4,
        "A journal entry counts for the year of its voucher's date, whenever it is approved.",
        method="book_dated",
    )
