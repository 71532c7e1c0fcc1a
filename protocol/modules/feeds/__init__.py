"""Feeds: a value from outside, as the median of what named reporters read."""
