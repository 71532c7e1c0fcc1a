"""The parallel run: each day's export of the old system is compared with the chain."""
