"""`coopd books page`: the commands of `coopd books` in a browser, on this machine alone."""
