"""Who may call an RPC method: each method declares its `Access`, and `guard.py` evaluates it."""
