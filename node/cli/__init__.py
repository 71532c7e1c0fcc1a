"""The two command-line programs: `coopd` for operators (`main.py`) and `coop` for members (`coop.py`).

Their commands are in `operator/` and `member/`, which share the modules here and do not import each other.
`commands.py` in each folder lists them, and a command is imported only when it runs. Nothing here loads
libp2p, and `coop` does not load the database either. A command that starts a node imports it inside its
function.
"""
