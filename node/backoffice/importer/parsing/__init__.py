"""Read the spreadsheets and exports of an old system; begin at `reader.read_books`."""
