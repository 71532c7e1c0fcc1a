"""Pay-outs as officers work with them: collecting requests into a batch, and writing the bank's file."""
