"""The events of a reference year at the counter: cash and loans."""

from protocol.contracts.allocation import Target
from protocol.contracts.assets.receipts import RECEIPTS
from protocol.contracts.ledger.accounts import account_key, get_account
from protocol.contracts.ledger.chart import Chart
from protocol.contracts.lending.records import LoanStatus
from protocol.vm.program import TAG_RESULT
from tests.protocol.founded import DOC, c
from tests.reference_year.office import ASSET, Names, Refused


def count_till(office, teller):
    row = get_account(office.view, account_key(teller.address, Chart.CASH, ASSET))
    return row.debit_balance if row else 0


class Counter:
    def __init__(self, office, year):
        self._office, self._receipts, self._applications = (
            office,
            Names("receipt of event"),
            Names("application"),
        )
        self._applications.update(year.applications)
        self._reversed = {one.refers_to for one in year.events if one.kind == "counter_reversal"}
        self._pledged = next(
            (one["name"] for one in year.terms["savings"] if one.get("like") == "deposits"), "of deposits"
        )
        self._counted = count_till(office, office.till)

    def close_till(self):
        """Count the till with a second officer, if its balance has changed."""
        office, cash = self._office, count_till(self._office, self._office.till)
        if cash != self._counted:
            office.act(office.till, c("assets.count_cash", office.till, ASSET, cash, cash))
            self._counted = cash

    def cash_deposit(self, event):
        office, member = self._office, self._office.people[event.member]
        deposit = (office.till, member, ASSET, event.amount, event.id.encode(), self._list_parts(event))
        if event.day < event.entered:
            office.act(office.till, c("teller.enter_paper_deposit", *deposit, event.day))
        elif hold := office.do(office.till, c("teller.deposit", *deposit)):
            others = (*office.staff["cashier"][1:], *office.officers)
            office.do(next(one for one in others if one != member), c("teller.confirm", hold))
        self._keep_receipt(event)

    def _list_parts(self, event):
        office = self._office
        if event.account == "current":
            return ((Target.CURRENT_ACCOUNT, 0, event.amount),)
        if event.account == "shares":
            return ((Target.SHARES, office.facts.share_class, event.amount),)
        if event.account in office.savings_products:
            return ((Target.SAVINGS, office.find_savings(event.member, event.account), event.amount),)
        return ((Target.LOAN, office.loans[event.account], event.amount),)

    def cash_withdrawal(self, event):
        office, member, slip = self._office, self._office.people[event.member], event.id.encode()
        savings = 0 if event.account == "current" else office.find_savings(event.member, event.account)
        if event.day < event.entered:
            paper = (office.till, member, ASSET, event.amount, slip, savings, event.day)
            office.act(office.till, c("teller.enter_paper_withdrawal", *paper))
        else:
            calls = [c("savings.withdraw", member, savings, event.amount)] if savings else []
            calls.append(c("assets.cash_out", member, office.till, ASSET, event.amount, slip))
            pay = (*c("assets.confirm_cash", 0)[:3], ((TAG_RESULT, len(calls) - 1),))  # of the hold just made
            office.serve_at_counter(
                member, calls, [pay, c("teller.issue_receipt", office.till, member, ASSET)]
            )
        self._keep_receipt(event)

    def _keep_receipt(self, event):
        if event.id in self._reversed:
            self._receipts[event.id] = max(
                RECEIPTS.parts(key)[-1] for key, _ in RECEIPTS.scan(self._office.view)
            )

    def counter_reversal(self, event):
        till, receipt = self._office.till, self._receipts[event.refers_to]
        self._office.act(till, c("teller.reverse", till, ASSET, receipt, "A mistake"))

    def cash_to_bank(self, event):
        office = self._office
        office.act(
            office.bank, c("assets.settle", office.bank, office.till, ASSET, event.amount, event.id.encode())
        )

    def cash_from_bank(self, event):
        office = self._office
        office.act(
            office.till, c("assets.draw", office.till, office.bank, ASSET, event.amount, event.id.encode())
        )

    def loan(self, event):
        office, asked = self._office, self._applications[event.account]
        borrower, product = office.people[asked.member], office.loan_products[asked.product]
        terms = (product, asked.amount, asked.instalments, asked.income, "")
        loan = office.loans[event.account] = office.serve(borrower, c("lending.apply", borrower, *terms))
        for name, amount in asked.guarantees:
            guarantor, savings = office.people[name], office.find_savings(name, self._pledged)
            office.serve(guarantor, c("security.offer_guarantee", guarantor, loan, savings, amount))
        for officer in office.staff["credit"]:
            if officer != borrower and office.ask("lending", "loan", loan).status == LoanStatus.APPLIED:
                office.act(officer, c("lending.give_reason", loan, DOC), c("lending.approve", loan))
        if office.ask("lending", "loan", loan).status == LoanStatus.APPLIED:
            raise Refused("The credit committee has too few members who may approve this loan.")
        offer = office.ask("lending", "offer", loan, office.today)
        office.serve(borrower, c("lending.accept", borrower, loan, offer.terms_hash, offer.annual_ppm))
