"""The calls of `scripts/bench office`: every read method of the gateway, with a subject from its co-op."""

from datetime import timedelta
from typing import NamedTuple

import msgspec

from node.gateway.methods.table import build_methods
from protocol import codec
from protocol.addresses import format_address
from protocol.builtins import REGISTRY
from protocol.contracts.ledger.accounts import account_key
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import COUNTER as LOAN_COUNTER
from tests.bench.bench_directory import invent
from tests.bench.office_coop import SUPERVISOR, TELLER, write_program
from tests.node.backoffice.surplus.year_chain import CLERK, address_of, day_of
from tests.protocol.calls import make_call

REPORTS = "trial-balance results balance-sheet balances loans late-loans tax control-accounts journal ledger"
MODULES = ("feeds", "cover", "bonds", "invoices", "market", "tracker", "campaigns", "circles", "bridge")
"""This co-op has switched none of them on."""
PAGE_ROWS = 50
"""Of a list on a screen."""


class Question(NamedTuple):
    """A call, and who makes it: the first of the callers who is not refused. None holds the node's token."""

    label: str
    method: str
    params: dict
    callers: tuple = (CLERK, SUPERVISOR, 1, TELLER, None)


class Subjects:
    """The parameters of calls, by their names."""

    def __init__(self, coop, hrp):
        self.coop, self.hrp, self.today = coop, hrp, coop.size.find_day()
        self.month_end = self.today.replace(day=1) - timedelta(1)
        self.period = {"fromDay": str(self.month_end.replace(day=1)), "toDay": str(self.month_end)}
        ids = next(
            ids for height in range(coop.store.head().height, 0, -1) if (ids := coop.store.tx_ids(height))
        )
        self.values = self.period | {
            **dict.fromkeys(("teller", "cashier"), self.name(TELLER)),
            "officer": self.name(CLERK),
            "registrar": self.name(CLERK),
            "id": "0x" + ids[0].hex(),
            "year": self.today.year,
            "month": int(f"{self.today:%Y%m}"),
            "format": "csv",
            "symbol": "CNY",
            "role": "board",
            "members": list(range(1, PAGE_ROWS + 1)),
            "topic": "blocks",
            "class": 1,
            "principal": "120000",
            "amount": "3000",
            "rows": 12,
            "limit": PAGE_ROWS,
            "after": 0,
            "height": "1",
            "text": "wambi",
            "digests": [],
            "of": "savings",
            "form": "loan",
            "numbers": ["20000001"],
        }

    def name(self, who):
        return format_address(address_of(who), self.hrp)

    def fill(self, method):
        """Return the required parameters of a method. Other subjects are the first of their kind."""
        params = {}
        for field in msgspec.structs.fields(method.params):
            key, is_text = field.encode_name, "str" in str(field.type) and "int" not in str(field.type)
            today = str(self.today) if is_text else day_of(str(self.today))
            if field.required:
                params[key] = self.values.get(key, today if key == "day" else self.name(1) if is_text else 1)
        return params

    def list_special(self):
        """List the parameters that their names do not tell."""
        clerk, teller, month = self.name(CLERK), self.name(TELLER), self.values["month"]
        ledger_account = {"owner": self.name(1), "class": Chart.FREE_BALANCE, "asset": 1, "sub": 0}
        application = {"loan": self.coop.read(LOAN_COUNTER).loans}
        payment = make_call("assets.transfer", address_of(1), address_of(2), 1, 50, None)
        signed = self.coop.sign(1, payment)
        newest = self.coop.store.journal(account_key(address_of(1), Chart.FREE_BALANCE, 1), None, 1)[0]
        _, height, index, *_ = codec.decode_own(newest.row)
        program = "0x" + write_program(payment).hex()
        return {
            **{name: {"tx": "0x" + signed.raw.hex()} for name in ("tx_simulate", "counter_simulate")},
            **{name: {"program": program} for name in ("staff_previewApproval", "staff_previewValueDates")},
            **dict.fromkeys(("loan_getAppraisal", "lending_offer"), application),
            **{name: {"request": 2} for name in ("controls_request", "controls_program", "controls_needs")},
            "bank_mandate": {"member": 4},
            "proof_getRequest": {"request": 2},
            "staff_getReceiptAt": {"height": height, "index": index},
            "approvals_list": {"address": clerk},
            "assets_waiting": {"address": teller},
            "audit_listHoldings": {"day": str(self.month_end)},
            "bank_previewAssignment": {"targets": [{"to": "M1"}]},
            "chain_getBlocks": {"last": 50},
            "controls_listExceptions": {"year": self.month_end.year, "month": self.month_end.month},
            "directory_checkPayees": {"payees": [{"member": 2, "name": invent(2)[0].name}]},
            "directory_findPayee": {"text": invent(2)[1].phones[0]},
            "directory_getRecord": {"member": 1},
            "ledger_account": {"account": ledger_account},
            "ledger_period": {"class": 1010},
            "ledger_statement": {"account": ledger_account},
            "notify_getChanges": {"after": self.coop.store.head().height - 50},
            "notify_listDue": {"readers": [{"address": self.name(n)} for n in self.coop.members[:200]]},
            "staff_getApproval": {"item": "2"},
            "staff_getPeople": {"members": self.values["members"]},
            "staff_getSession": {"address": clerk},
            "staff_getDepositReceipt": {"receipt": 1, "member": 1},
            "staff_listTillEntries": {"limit": PAGE_ROWS},
            "bank_listOpenItems": {"limit": PAGE_ROWS},
            "staff_previewDeposit": {"officer": teller},
            "teller_getCustomer": {"officer": teller},
            "treasury_accountNames": {"class": 5020},
            "treasury_cashFlow": {"first": month // 100 * 100 + 1, "last": month},
        }


def list_questions(coop, hrp):
    subjects, methods = Subjects(coop, hrp), {one.name: one for one in build_methods(REGISTRY)}
    special = subjects.list_special()

    def ask(name, label="", callers=Question._field_defaults["callers"], **more):
        # A screen of an older release asks without the parameters that its gateway lacks.
        known = {field.encode_name for field in msgspec.structs.fields(methods[name].params)}
        params = subjects.fill(methods[name]) | special.get(name, {}) | more
        return Question(
            f"{name} {label}".strip(), name, {k: v for k, v in params.items() if k in known}, callers
        )

    for name, method in methods.items():
        is_report = name in ("staff_getReport", "staff_exportReport")
        if method.scope.value == "read" and not is_report and name.partition("_")[0] not in MODULES:
            yield ask(name)
    own = dict.fromkeys(("officer", "address"), subjects.name(TELLER))
    for name in (
        "staff_getSession",
        "staff_getCounter",
        "staff_countApprovals",
        "staff_getMember",
        "desk_getWork",
    ):
        yield ask(name, "as teller", (TELLER,), **own)
    for tab in ("history", "mine"):
        yield ask("staff_listApprovals", tab, tab=tab)
    yield ask("staff_listApplications", "decided", stage="decided")
    yield ask("staff_getChecklists", "reloaded", ticket=coop.store.head().height)
    for population in ("loans", "shares"):
        yield ask("audit_listHoldings", population, of=population)
    yield ask("watch_get", "last month", day=str(subjects.month_end))
    for report in REPORTS.split():
        yield ask("staff_getReport", report, report=report, **subjects.period)
    yield ask("staff_getReport", "dormant", report="dormant")
    yield ask("staff_getReport", "statement", report="statement", member=1, **subjects.period)
    yield ask("staff_getReport", "entries", report="entries", accountClass=1010, **subjects.period)
    for report in ("balances", "journal"):
        yield ask("staff_exportReport", report, report=report, names=True, **subjects.period)
