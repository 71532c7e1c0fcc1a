"""A reading in words, for the treasurer."""

from node.moving.reading.result import Reading


def describe_reading(reading: Reading, language: str = "en", *, private: bool = False) -> str:
    """Return totals against the trial balance, then problems, questions and notes."""
    raise NotImplementedError
