"""A market between two currencies: all orders meet at one price."""
