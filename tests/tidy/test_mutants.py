"""Every mutant can still be planted. A run of CI tries only a shard of them, and would notice too late."""

from tests.simulation.mutants import PLANTED, ROOT


def test_the_text_of_each_mutant_occurs_once_in_its_file():
    assert [one.name for one in PLANTED if (ROOT / one.file).read_text().count(one.old) != 1] == []
