"""The reports of a node's books that accountants ask for, in the forms that their programs read.

`formats.py` lists the reports with their forms; `source.py` is what each of them reads.
"""
