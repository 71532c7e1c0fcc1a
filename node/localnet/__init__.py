"""Several nodes on one machine: `demo_genesis.py` and `demo_coop.py` make demo co-operatives
(`scenarios.py`), `cluster.py` runs their processes, `processes.py` starts and signals them, `faults.py`
disturbs them on purpose.
"""
