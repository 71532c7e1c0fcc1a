"""The protocol of the daemon's local API, and a blocking request for commands."""
