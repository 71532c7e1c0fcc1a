"""Background jobs of the daemon: the access log, and the allocation and payout of a surplus."""
