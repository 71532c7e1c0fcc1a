"""The light client: it follows epochs, and verifies receipts and statements without trusting a node."""
