"""Administration of a node: readiness, key rotation, restarting a chain and rejoining it."""
