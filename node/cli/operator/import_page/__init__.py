"""`coopd import ui`: the commands of `coopd import` in a browser, on this machine alone."""
