"""What an account is about to sign, read from records that the gateway has proven."""
