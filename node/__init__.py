"""The Trio shell: turns the outside world into inputs of the core and carries out its effects.

docs/internals/architecture.md says what each package holds and which process runs it.
"""
