"""The daemon's local API: requests of the gateway and of `coopd` over a UNIX socket.

`messages.py` is the protocol, `listener.py` and `handlers.py` the daemon's side (trio), `client.py` the
gateway's (asyncio), `ask.py` the command line's.
"""
