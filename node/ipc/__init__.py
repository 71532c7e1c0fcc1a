"""What daemon and gateway of one machine say to each other over a UNIX socket.

`messages.py` is the language, `framing.py` the framing without I/O, `listener.py` the daemon's side (trio),
`client.py` the gateway's (asyncio), `ask.py` a single blocking question for the command line.
"""
