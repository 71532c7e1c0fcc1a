"""Journal entries as the store, the gateway and the client all read and prove them."""
