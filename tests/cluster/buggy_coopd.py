"""`coopd` with a bug: every transfer of 777.00 raises. The nodes of a local cluster are forked from it."""

from node.__main__ import main
from protocol import transition
from protocol.contracts.assets.payments import transfer
from tests.planted_faults import Planted, replacing

BAD_AMOUNT = 77_700

if __name__ == "__main__":
    run, run_plainly = transfer.run, transition.transfer_plainly

    def buggy(ctx, *arguments):
        if BAD_AMOUNT in arguments:
            raise Planted
        return run(ctx, *arguments)

    transition.transfer_plainly = lambda *given: None if BAD_AMOUNT in given[-1] else run_plainly(*given)
    with replacing(transfer, buggy):
        main()
