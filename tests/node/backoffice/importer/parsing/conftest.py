"""An empty folder of old books."""

import pytest

from tests.node.backoffice.importer.parsing.folders import Folder


@pytest.fixture
def folder(tmp_path):
    return Folder(tmp_path)
