"""Read the cells, headings, amounts and totals of tables as people and their programs write them."""
