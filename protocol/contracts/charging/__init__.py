"""The part of the contract `charges` that other contracts call: quoting and posting charges.

It stands below them, while `charges/` decides charges and runs their daily job from above. Where no charge
applies and nothing is owed, its functions count no gas and change nothing. `charges` refuses a charge on an
action whose contract is too old to show it, so the released versions behave, and replay, exactly as before.

`records.py` has the tables, `actions.py` the charges on an action, and `owed.py` unpaid periodic charges.
"""
