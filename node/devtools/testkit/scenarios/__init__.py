"""Stories of the modules that ship: `NAME.py` has `STORIES` (`node/devtools/testkit/kit.py`).

Every method of a module succeeds in one of them, and every error appears in one. `NAME.py` may also have
`check(coop)`, which raises unless what is always true of the module is; it runs after stories and among drawn
programs.
"""
