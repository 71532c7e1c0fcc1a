"""The commands of `coop`. Start at `paying.py` and `submit.py`."""
