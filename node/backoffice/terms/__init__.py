"""Terms of products, votes and offices: TOML tables become contract calls, and back.

    coop = Coop("sacco", (Currency(1, "KES", 2),), share_price=500_00)
    file = read_toml_file(Path("founding.toml"))
    terms = read_terms(LOAN, file.table["loans"][0], coop, lambda key: file.locate("loans", 0, key))
    terms.make_call()                                       # the instruction for a program
    table = write_terms(LOAN, terms.arguments, coop)        # every value by name
    format_table(LOAN, table, "[[loans]]")                  # as text, with comments

`read_terms` raises `BadTerms` with all problems of a table at once. `all_forms.py` has the keys of each
table, `templates.toml` the usual values of each kind of co-op.
"""
