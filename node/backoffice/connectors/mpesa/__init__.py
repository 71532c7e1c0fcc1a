"""The connector for M-Pesa, through Safaricom's Daraja API. It has been run only against a mock."""
