"""Transactions from arrival to execution: intake, mempool, executor. Start at `intake.py`."""
