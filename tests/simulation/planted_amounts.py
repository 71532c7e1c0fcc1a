"""Wrong amounts to plant. The books still balance with each of them. Their form is in `planted.py`."""

from tests.simulation.planted import Mutant

T_YEAR = "tests/reference_year/test_year.py::test_every_figure_is_right"

AMOUNTS = (
    Mutant(
        "doubled-savings-interest",
        "protocol/contracts/savings/rates.py",
        "total += _weigh(bands, row.rates)",
        "total += 2 * _weigh(bands, row.rates)",
        T_YEAR,
    ),
    Mutant(
        "doubled-loan-fee",
        "protocol/contracts/lending/terms.py",
        "mul_div(principal, product.fee_bp,",
        "mul_div(principal, 2 * product.fee_bp,",
        T_YEAR,
    ),
    Mutant(
        "doubled-penalty",
        "protocol/contracts/lending/book.py",
        "late * self.product.penalty_ppm",
        "2 * late * self.product.penalty_ppm",
        T_YEAR,
    ),
)
