"""All forms by name, and the sections of a file in which their tables stand."""

from typing import Final

from node.backoffice.terms.accounts import ACCOUNT
from node.backoffice.terms.charges import CHARGE
from node.backoffice.terms.employers import EMPLOYER
from node.backoffice.terms.form import Form
from node.backoffice.terms.governance import (
    ADMISSION,
    APPROPRIATION,
    BALLOT,
    CASHIER,
    DORMANCY,
    FUND,
    LEAVING,
    OFFICE,
    SECURITY,
    TIERS,
    VOTE,
)
from node.backoffice.terms.products import LOAN, SAVINGS, SHARES

SECTIONS: Final[dict[str, Form]] = {
    "shares": SHARES,
    "savings": SAVINGS,
    "loans": LOAN,
    "charges": CHARGE,
    "employers": EMPLOYER,
    "admission": ADMISSION,
    "dormancy": DORMANCY,
    "offices": OFFICE,
    "votes": VOTE,
    "leaving": LEAVING,
    "ballots": BALLOT,
    "cashiers": CASHIER,
    "funds": FUND,
    "appropriations": APPROPRIATION,
    "payments": TIERS,
    "security": SECURITY,
    "accounts": ACCOUNT,
}
"""Forms by the name of their section."""
FORMS: Final = {form.name: form for form in SECTIONS.values()}
SINGLE: Final = (ADMISSION, DORMANCY, TIERS, SECURITY)
"""Forms of which a co-op has one table; of the others a section holds a list."""
