"""Notes that follow an outside price, against a reserve of the co-op."""
