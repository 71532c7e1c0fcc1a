"""The commands of `coop`: what a member reads, signs and proves. See `submit.py`, `cash.py`."""
