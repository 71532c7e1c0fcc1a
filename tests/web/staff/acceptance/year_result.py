"""The result of the walk's year, worked out from the sample workbook and the products' terms.

The books are imported as of the morning of 30 November 2026. The first nightly run is on 3 December. Nothing
happens from 8 December to 8 January, so the penalties of that outage are held back into 2027. A product's
accrued interest is rounded down.
"""

# Interest on loans accrues by 30E/360 up to 1 January. A loan that falls due on day d of the month earns d/30
# of December's interest and (31 - d)/30 of January's. The old books hold only the interest that was overdue.
#   loan  1   700.00 x 13/30 +   650.00 x 18/30                                          693.333
#   loan  2   350.00 x 14/30 +   300.00 x 17/30                                          333.333
#   loan  5   450.00 x 17/30 +   400.00 x 14/30                                          441.667
#   loan  7 2,833.38 x 19/30 + 2,750.05 x 12/30                                        2,894.494
#   loan 10 1,650.00 x 22/30 + 1,575.00 x  9/30                                        1,682.500
# Loans 8 and 11 earn nothing until savings pay their arrears on 3 December. Each has one instalment left.
#   loan  8    37.50 x 17/30                                                              21.250
#   loan 11    31.25 x 20/30                                                              20.833
# Loan 3 pays its overdue interest, which makes the days from 15 November income too. It is then rescheduled.
#   loan  3  111,120 x 1 % x 45/30 up to 31 December, and 106,490 x 1 % x 1/30         1,702.297
NORMAL_LOANS = 7_789_70
# Loan 4 is repaid from savings on 6 December, with the interest since 16 November.
#   loan  4   150.00 x 20/30                                                             100.000
#   loan  6   187.50 x 18/30 + 150.00 x 13/30                                            177.500
#   loan  9    50.02 x 21/30                                                              35.014
EMERGENCY_LOANS = 312_51

# 0.05 % a day of the overdue principal: 13,888 (loan 3), 18,750 (loan 8) and 12,500 (loan 11) for three days,
# and 10,000 (loan 4) for six.
PENALTIES = 20_83 + 28_12 + 18_75 + 30_00

# No loan ends the year over 30 days late, so the allowance is 1 % of 70,000 + 35,000 + 111,120 + 45,000
# + 12,500 + 283,338 + 3,750 + 3,335 + 165,000 + 3,125 = 732,168. The old books had 38,200.
ALLOWANCE_RELEASED = 38_200_00 - 7_321_68

# Savings earn 4 % by act/365 on the 31 days of December. Regular Savings begin with 1,544,661.15 of the
# sample and 11,585,700 of the added members. Loans 8 and 11 take 19,528.12 and 12,956.25 on 3 December. On
# 6 December, loan 4 takes 20,455 and members withdraw 3,800. Set-off empties a member's first account first,
# which is Holiday Savings of 6,600 for loan 8 and of 2,000 for loan 4.
#   Regular  (13,130,361.15 x 31 - 25,884.37 x 29 - 22,255 x 26) x 4 % / 365          44,461.580
#   Holiday  (49,500 x 31 - 6,600 x 29 - 2,000 x 26) x 4 % / 365                         141.490
SAVINGS_INTEREST = 44_461_58 + 141_49

OLD_BOOKS = 131_275_00 + 9_400_00 + 900_000_00 - 96_000_00 - 33_000_00 - 21_760_00
VOUCHERS = 120_50 - 35_000_00
DECEMBER_AT_THE_BANK = 6_120_00 - 800_00 - 600_00 - 3_400_00 - 350_00 - 70_00 - 180_000_00

RESULT = (
    OLD_BOOKS
    + NORMAL_LOANS
    + EMERGENCY_LOANS
    + PENALTIES
    + ALLOWANCE_RELEASED
    - SAVINGS_INTEREST
    + VOUCHERS
    + DECEMBER_AT_THE_BANK
)
"""670,410.66. The teller owes her shortage, and the approved loan is never accepted, so neither counts."""
