"""The nightly run with charges and dormancy costs what is due, whatever the size of the co-op."""

from contextlib import closing

from protocol.vm.view import View
from tests.bench.night_coop import NightCoop

DUE = 10


class CountingReader:
    """Notes the key of every row that a block reads, also of those that count no gas."""

    def __init__(self, reader, keys):
        self._reader, self._keys = reader, keys

    def get(self, key):
        self._keys.append(key)
        return self._reader.get(key)

    def scan(self, prefix, start=None):
        for key, value in self._reader.scan(prefix, start):
            self._keys.append(key)
            yield key, value


def measure(path, members, monkeypatch):
    """Return for three nights how many were charged and given notice, the gas, and the rows read."""
    coop, keys, nights, honest = NightCoop(path, members, DUE), [], [], View.__init__
    with closing(coop.store), monkeypatch.context() as patch:
        patch.setattr(View, "__init__", lambda view, reader: honest(view, CountingReader(reader, keys)))
        for _ in range(3):
            keys.clear()
            night = coop.pass_night()
            nights.append((night.charged, night.noticed, night.gas, len(keys)))
    return nights


def test_a_night_uses_the_same_gas_and_rows_in_a_co_op_of_ten_times_the_size(tmp_path, monkeypatch):
    small, large = (measure(tmp_path / str(members), members, monkeypatch) for members in (20, 200))
    assert [night[:2] for night in small] == [(8, DUE), (0, 0), (18, 0)]
    assert large[:2] == small[:2]
    assert large[2][0] == 198 and large[2][3] > 5 * small[2][3], "a charge for everybody reads everybody"
