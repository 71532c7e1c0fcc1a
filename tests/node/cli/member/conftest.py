"""Villages in which tests type whole command lines."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.node.cli.member.typing_member import Village, open_village


@pytest.fixture
def typed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Village]:
    """At a gateway that shows rows to their member alone, as real ones do."""
    yield from open_village(tmp_path, monkeypatch, is_private=True)


@pytest.fixture
def typed_at_node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Village]:
    """At a gateway that shows everything."""
    yield from open_village(tmp_path, monkeypatch, is_private=False)
