"""How long a test waits for something real before it calls it hung."""

import os
from typing import Final

PATIENCE_SECONDS: Final = float(os.environ.get("TEST_PATIENCE_SECONDS", 900))
"""However busy the machine is: no test passes or fails by speed. Set the variable to see a failure soon."""
