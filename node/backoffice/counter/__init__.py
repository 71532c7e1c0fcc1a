"""What the counter shows: the accounts and transactions of a member, receipts, and statements."""
