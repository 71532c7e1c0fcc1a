"""What auditors work with beside the contract: the log of their reading, samples, letters, sealed words."""
