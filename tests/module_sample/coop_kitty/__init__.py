"""Kitty: members collect for a present."""
