"""Read the spreadsheets and exports of an old system; begin at `folder.read_books`."""
