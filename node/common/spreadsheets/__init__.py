"""Read the cells of CSV files and workbooks as people and their programs write them."""
