"""The Chinese of what is declared in English elsewhere: calls and events of contracts, and help pages."""
