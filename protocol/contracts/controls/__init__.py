"""controls: how many people an officer's call needs, and the one queue in which it waits for them.

While this contract runs, the registry passes every officer's method through `guard.py`. `table.py` describes
a call as an `Act` of one of the duties in `duties.py`, and `gate.py` decides whether its signatures suffice.
`officers.py` knows who counts as a person, and `requests.py` collects signatures over time.

*Source*: docs/concepts/internal-control.md; docs/internals/controls.md.
"""
