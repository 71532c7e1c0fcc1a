"""Moving in: the spreadsheets and exports of a co-op become the opening of its ledger."""
