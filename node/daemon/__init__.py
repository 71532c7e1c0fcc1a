"""The node daemon, which `coopd run` starts: consensus, mempool, network, sync and background jobs.

`app.py` builds all parts, and `consensus/driver.py` is the main loop.
"""
