"""Co-ops for the tests of internal control, from `tests/protocol/founded.py`."""

import pytest

from node.backoffice.terms.context import KINDS
from tests.protocol.contracts.controls.office import open_office
from tests.protocol.founded import staffed


@pytest.fixture(params=KINDS)
def coop(request):
    """A staffed co-op of each kind."""
    return staffed(request.param)


@pytest.fixture
def sacco():
    """A staffed co-op of one kind, for rules that do not depend on the kind."""
    return staffed()


@pytest.fixture(params=KINDS)
def older_coop(request):
    """A staffed co-op of each kind under version 1, whose sums are kept for each payee and signer."""
    return staffed(request.param, form=2)


@pytest.fixture
def office():
    """A SACCO with a manager, a bookkeeper, two treasurers and a linked bank account."""
    return open_office()
