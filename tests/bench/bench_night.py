"""The nightly run with charges and dormancy at two sizes of a co-op, with the same number of accounts due.

./scripts/bench night

Blocks are built, certified and written to a real store. The second night only looks at the members who could
not pay. For comparison, a charge for everybody falls due in the third, whose cost follows the size.
"""

import tempfile
from contextlib import closing
from pathlib import Path

from node.common.process.garbage_collection import calm_collector
from tests.bench.night_coop import NightCoop

SIZES, DUE = (2_000, 20_000), 1_000
NIGHTS = (f"{DUE:,} accounts due", "nothing due", "a charge for all")


def measure(members):
    """Return the three nights of a co-op."""
    with tempfile.TemporaryDirectory() as folder:
        coop = NightCoop(Path(folder, "store"), members, DUE)
        with closing(coop.store):
            calm_collector()
            return [coop.pass_night() for _ in NIGHTS]


def main():
    small, large = map(measure, SIZES)
    print(
        f"{'night':20} {'members':>7} {'charged':>8} {'notices':>8} {'blocks':>7} {'gas':>11} {'CPU ms':>8}"
    )
    for name, *pair in zip(NIGHTS, small, large, strict=True):
        for size, one in zip(SIZES, pair, strict=True):
            counts = f"{one.charged:8,} {one.noticed:8,} {one.blocks:7,} {one.gas:11,}"
            print(f"{name:20} {size:7,} {counts} {one.cpu_seconds * 1_000:8,.0f}")
        first, second = pair
        print(
            f"{'':20} ratio: {second.gas / first.gas:.2f} of gas, "
            f"{second.cpu_seconds / first.cpu_seconds:.2f} of CPU"
        )


if __name__ == "__main__":
    main()
