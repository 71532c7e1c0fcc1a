"""Saving circles: everybody pays each round, and everybody gets the pot once."""
