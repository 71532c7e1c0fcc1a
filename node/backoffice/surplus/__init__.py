"""The list of a year's surplus: what each member contributed, and the nodes that confirm and pay it."""
