"""The Trio shell: turns the outside world into inputs of the core and carries out its effects.

`daemon.py` builds all parts; `consensus/driver.py` is the main loop.
"""
