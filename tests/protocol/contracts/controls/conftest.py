"""Co-ops for the tests of internal control, from `tests/protocol/founded.py`."""

import pytest

from node.backoffice.terms.context import KINDS
from tests.protocol.founded import staffed


@pytest.fixture(params=KINDS)
def coop(request):
    """A staffed co-op of each kind."""
    return staffed(request.param)


@pytest.fixture
def sacco():
    """A staffed co-op of one kind, for rules that do not depend on the kind."""
    return staffed()
