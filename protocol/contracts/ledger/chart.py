"""The chart of accounts, and the codes that say why money was posted.

*Source*: docs/internals/ledger.md#books.
"""

from typing import Final

from protocol.vm.kinds import Choice


class Chart(Choice):
    """Classes of accounts: 1xxx assets, 2xxx debts, 3xxx equity, 4xxx income, 5xxx cost, 9xxx memoranda."""

    BANK: Final = 1010
    CASH: Final = 1020
    IN_TRANSIT: Final = 1030
    """Money that the co-op has paid into or drawn from a linked account, until the bank reports it."""
    LOANS: Final = 1110
    INTEREST_RECEIVABLE: Final = 1120
    PENALTIES_RECEIVABLE: Final = 1130
    LOSS_ALLOWANCE: Final = 1190
    INVESTMENTS: Final = 1410
    EQUIPMENT: Final = 1510
    OTHER_CLAIMS: Final = 1610
    UNEXPLAINED_DEBITS: Final = 1620
    """Money that a bank has paid out, and that nothing has matched yet."""
    OWED_BY_MEMBERS: Final = 1630
    """Reversed payments that the member had already spent."""

    FREE_BALANCE: Final = 2010
    SAVINGS: Final = 2020
    TERM_DEPOSITS: Final = 2030
    ESCROW: Final = 2040
    """Money set aside in a contract: instalments, advances, deposits, and all of a plugin's."""
    DUE_TO_MEMBERS: Final = 2050
    INTEREST_PAYABLE: Final = 2060
    UNEARNED_FEES: Final = 2080
    TAX_PAYABLE: Final = 2090
    PAYABLES: Final = 2110
    BORROWINGS: Final = 2120
    CLEARING: Final = 2170
    """Between the one debit and the many credits of a list; zero after every call."""
    UNIDENTIFIED_RECEIPTS: Final = 2180
    """Money that has been received and is not yet credited to anybody."""
    SUSPENSE: Final = 2190

    SHARE_CAPITAL: Final = 3010
    RESERVES: Final = 3020
    FUNDS: Final = 3030
    SURPLUS: Final = 3050
    OPENING_BALANCE: Final = 3990

    INTEREST_INCOME: Final = 4010
    FEE_INCOME: Final = 4020
    PENALTY_INCOME: Final = 4030
    RECOVERIES: Final = 4040
    OTHER_INCOME: Final = 4090
    INCOME_CLOSED: Final = 4990
    """With `COST_CLOSED`: what closed years have moved into the surplus; the other classes go on."""

    INTEREST_COST: Final = 5010
    EXPENSES: Final = 5020
    PROVISIONS: Final = 5030
    COST_CLOSED: Final = 5990

    GUARANTEES: Final = 9010
    GUARANTEES_CONTRA: Final = 9011


class PostingCode(Choice):
    """Why a leg was posted; its hundreds are the number of the contract. A plugin posts under its number."""

    GAS_FEE: Final = 201

    CASH_IN: Final = 1602
    CASH_OUT: Final = 1604
    PAYMENT: Final = 1606
    CASH_TO_BANK: Final = 1608
    CASH_FROM_BANK: Final = 1610
    ESCROW_PAID: Final = 1612
    CASH_PENDING: Final = 1640
    CASH_REFUNDED: Final = 1642
    CLAIM_REPAID: Final = 1644
    CLAIM_RESTORED: Final = 1646
    CASH_SHORT: Final = 1660
    CASH_OVER: Final = 1662
    CASH_HANDED_OVER: Final = 1664

    ENTRY_FEE: Final = 1702
    ENTRY_FEE_BACK: Final = 1704

    FUND_APPROPRIATED: Final = 2002
    FUND_GIFT: Final = 2004
    FUND_TRANSFER: Final = 2006
    YEAR_CLOSED: Final = 2008
    COOP_PAID: Final = 2010
    FUND_USED: Final = 2012
    FUND_LOSS: Final = 2014
    FUND_LOSS_BACK: Final = 2016
    BOOKED: Final = 2018

    PROPOSAL_DEPOSIT: Final = 2202
    PROPOSAL_DEPOSIT_BACK: Final = 2204
    PROPOSAL_DEPOSIT_LOST: Final = 2206

    SHARES_BOUGHT: Final = 2302
    SHARES_INSTALMENT: Final = 2304
    SHARES_INSTALMENT_BACK: Final = 2306
    SHARES_REDEEMED: Final = 2308
    SHARES_LOSS: Final = 2310
    SHARES_REFUNDED: Final = 2312
    SHARES_CLAIMED: Final = 2314
    SHARES_TRANSFERRED: Final = 2320
    SHARES_REVERSED: Final = 2322

    SURPLUS_DECLARED: Final = 2402
    SURPLUS_TAX: Final = 2404
    SURPLUS_KEPT: Final = 2406
    SURPLUS_PAID: Final = 2408
    SURPLUS_CLAIMED: Final = 2410
    SURPLUS_LAPSED: Final = 2412

    CHARGE: Final = 2602
    CHARGE_TAX: Final = 2604
    CHARGE_REFUNDED: Final = 2606

    SAVINGS_ACCRUED: Final = 3002
    SAVINGS_ACCRUED_BACK: Final = 3004
    SAVINGS_INTEREST: Final = 3006
    SAVINGS_TAX: Final = 3008
    SAVINGS_IN: Final = 3010
    SAVINGS_OUT: Final = 3012
    SAVINGS_OUT_QUEUED: Final = 3014
    SAVINGS_INTEREST_BACK: Final = 3016

    LOAN_ACCRUED: Final = 3102
    LOAN_ACCRUED_BACK: Final = 3104
    LOAN_MOVED: Final = 3106
    LOAN_PENALTY: Final = 3108
    LOAN_ALLOWANCE: Final = 3110
    GENERAL_ALLOWANCE: Final = 3112
    LOAN_FEE_DEFERRED: Final = 3114
    LOAN_FEE_EARNED: Final = 3116
    LOAN_FEE: Final = 3122
    LOAN_FEE_REFUNDED: Final = 3124
    LOAN_SET_OFF: Final = 3130
    LOAN_RECOVERED: Final = 3132
    LOAN_PROCEEDS_REST: Final = 3134
    LOAN_SET_OFF_RETURNED: Final = 3180
    LOAN_CLAIM_RAISED: Final = 3182
    GUARANTOR_REPAYMENT_REVERSED: Final = 3184

    GUARANTEE_GIVEN: Final = 3310
    GUARANTEE_ENDED: Final = 3312
    GUARANTEE_CALLED: Final = 3314
    COLLATERAL_PLEDGED: Final = 3316
    COLLATERAL_BACK: Final = 3318
    COLLATERAL_SOLD: Final = 3320
    COLLATERAL_REST: Final = 3322
    COLLATERAL_COLLECTED: Final = 3324
    GUARANTOR_REPAID: Final = 3326

    CASH_REVERSED: Final = 3402
    SAVINGS_REVERSED: Final = 3404
    CLAIM_WRITTEN_OFF: Final = 3406
    WITHDRAWAL_REVERSED: Final = 3420
    TRANSFER_REVERSED: Final = 3422

    NOMINEE_PAID: Final = 3502
    NOMINEE_HELD: Final = 3504

    BANK_RECEIPT: Final = 3702
    BANK_DEBIT: Final = 3704
    BANK_REVERSED: Final = 3706
    BANK_OPENING: Final = 3708
    PAYOUT: Final = 3720
    PAYOUT_RETURNED: Final = 3722

    BROUGHT_IN: Final = 4902
