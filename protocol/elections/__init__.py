"""elections: counting methods as pure functions, so that anybody can recompute a result.

`contracts/voting` says who may vote and when. Read `decision.py` (yes or no), `stv.py` (proportional,
ranked), `approval.py` (plain) and `quadratic.py` (priorities).
"""
