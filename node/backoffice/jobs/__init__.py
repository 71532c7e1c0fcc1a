"""The work that the chain does by itself, as people see it: what it is called, and what has stalled."""
