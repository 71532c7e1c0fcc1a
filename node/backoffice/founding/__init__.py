"""Founding a chain: founding.toml and the founders' key cards become the genesis document."""
