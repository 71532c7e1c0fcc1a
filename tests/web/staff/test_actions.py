"""All actions: every generated form writes the bytes that `coop` writes."""

import datetime
import json

import pytest

from node.backoffice.terms.proposals import Asked, Options, make_program, read_decisions
from node.client.arguments import CallParser, pin_program
from node.client.describe.builtin_description import describe_builtins
from node.client.rpc import RpcClient
from node.gateway.page_files import FOLDER
from node.gateway.page_methods import read_tables
from protocol.modules import MODULES
from protocol.vm.program import NO_ACTOR
from tests.protocol.founded import c
from tests.web.staff.inspection import inspect

pytestmark = [pytest.mark.cluster, pytest.mark.slow]

METHODS = describe_builtins()
WORDS = read_tables(FOLDER)["en"]["words"]
LISTED = (
    "charge",
    "employer",
    "fund",
    "line",
    "loan product",
    "proposal",
    "proposal type",
    "savings product",
    "share class",
)
MOMENT = datetime.datetime(2031, 3, 1, 18, 0)
CHECKSUM = "0x" + "ab" * 32

FILL_FORM = """async (m, name, steps, versions) => {
  let sent;
  m.closeSheet();
  await m.openForm(name, {}, { submit: async (calls) => (sent = calls) });
  for (const [how, path, value] of steps) {
    const field = document.getElementById(`field-form.${path}`);
    if (how === 'set') m.write(`form.${path}`, value);
    else if (!field) return `there is no field ${path}`;
    else {
      const options = [...(field.options ?? [])].filter((one) => !one.disabled && one.text !== 'None');
      const option = value === null ? options[0] : options.find((one) => one.text.toLowerCase() === value);
      if (how === 'choose' && !option) return `${path} does not offer ${value}`;
      field.value = how === 'type' ? value : option.value;
      field.dispatchEvent(new Event(how === 'type' ? 'input' : 'change'));
    }
  }
  document.querySelector('dialog form')?.requestSubmit();
  while (m.currentTask().isBusy) await new Promise((resolve) => setTimeout(resolve));
  return sent ? m.hex(m.encodeProgram(sent, versions)) : document.querySelector('dialog').innerText;
}"""
PREPARE_TERMS = """async (m, versions) => {
  const calls = await m.prepareTerms(await m.loadTerms(location.hash.split('/').slice(1)));
  return m.hex(m.encodeProgram(calls, versions, m.NO_ACTOR));
}"""


class Sampler:
    """Chooses a value for each argument: what is done in the form, and what is typed after `coop call`."""

    def __init__(self, office):
        self.person = {"address": office.address("tumaini"), "member": office.number("tumaini")}
        self.offset = office.town.chain.genesis.utc_offset_seconds
        self.steps = []

    def type_in(self, field, path):
        """Return the argument as `coop call` takes it."""
        value = self.sample(field, path)
        if field["form"] == "money" and field["kind"].startswith(("amount", "balance")):
            return "12.50"
        if field["name"] == "cap":
            return "0.02"  # `coop` counts it in the new currency, which gets two decimals.
        return value if isinstance(value, str) else json.dumps(value)

    def sample(self, field, path):
        """Return a value as JSON-RPC writes it."""
        form, kind = field["form"], field.get("kind")
        if form == "list":
            count = max(field["low"], 1)
            self.steps.append(("set", path, count))
            return [self.sample(field["item"], f"{path}.{at}") for at in range(count)]
        if form == "record":
            return {one["name"]: self.sample(one, f"{path}.{one['name']}") for one in field["fields"]}
        how, given, value = self._choose(field, form, kind)
        if how:
            self.steps.append((how, path, given))
        return value

    def _choose(self, field, form, kind):
        if form == "address" or kind == "member":
            return "set", self.person, self.person[kind]
        if form == "flag":
            return "set", True, True
        if form == "choice":
            number, key, _ = field["options"][-1]
            return "choose", WORDS[key].lower(), number
        if kind in LISTED:
            return "choose", None, 1
        if kind == "asset":
            is_asked = field.get("isPaper") or field.get("mayBeNone") or field.get("isOptional")
            return "choose" if is_asked else None, "kes", 1
        if kind == "method":
            return ("choose", "cancel an upgrade", METHODS["registry.cancel_upgrade"]["id"])
        number = min(max(int(field.get("low", 0)), 2), int(field["high"]))
        moment = int(MOMENT.replace(tzinfo=datetime.UTC).timestamp())
        by_kind = {
            "contract": ("choose", "ledger and operators", METHODS["registry.cancel_upgrade"]["contract"]),
            "role": ("choose", "treasurer", "treasurer"),
            "ppm": ("type", "0.25 %", 2_500),
            "basis points": ("type", "2.5", 250),
            "day": ("type", "2031-03-01", moment // 86_400),
            "time": ("type", "2031-03-01T18:00", moment - self.offset),
            "span": ("type", "2 hours", 7_200),
        }
        by_form = {
            "money": ("type", "12.50", "1250"),
            "file": ("type", CHECKSUM, CHECKSUM),
            "text": ("type", "AB", "AB"),
            "words": ("type", "R7", "R7"),
            "number": ("type", str(number), number),
        }
        return by_kind.get(kind) or by_form[form]


def open_parser(office):
    town = office.town
    offset = town.chain.genesis.utc_offset_seconds
    return CallParser(RpcClient("http://localhost:1"), town.open_home("d0"), 0, offset)


def change_period(parser, number):
    """Return the program that `coop propose` makes of a longer voting period."""
    decisions = read_decisions(parser, Asked(None, "", f"vote {number}", Options(voting="11 days")))
    return "0x" + make_program(parser, decisions, NO_ACTOR).hex()


def test_step_29_every_form_writes_the_bytes_of_coop_or_is_an_exception(office):
    town, parser = office.town, open_parser(office)
    for new in ('charge --like account --name "Ledger fee"', "employer --name Schools --pay-day 28"):
        office.coop.approve(office.who("director2"), town.file("d0", f"approvals request --new {new}"))
    town.ok("d0", '-y propose advisory "Open on Saturdays"')
    versions = parser.client.call("registry_versions")["value"]
    open_proposal = parser.client.call("gov_list", state="open")["items"][0]["proposal"]
    plans, expected = {}, {}
    for name, method in METHODS.items():
        if not method["exception"]:
            sampler = Sampler(office)
            asked = [field for field in method["fields"] if field["name"] != method["own"]]
            texts = [sampler.type_in(field, field["name"]) for field in asked]
            texts = [
                str(open_proposal) if field.get("kind") == "proposal" else text
                for field, text in zip(asked, texts, strict=True)
            ]
            call = parser.parse_call(name, texts, office.who("director").address)
            plans[name], expected[name] = sampler.steps, "0x" + pin_program((call,), parser.contracts).hex()
    types = parser.client.call("voting_policies")["value"]
    of_types = {one["type"]: change_period(parser, one["type"]) for one in types}
    director = office.laptop("director", "actions")
    director.fill("Find an action", "none at all")  # so that little is drawn behind the forms
    modules = "codec controls methods/programs staff/actions/form"
    written = {
        name: director.call(modules, FILL_FORM, name, steps, versions) for name, steps in plans.items()
    }
    assert {name: (text, expected[name]) for name, text in written.items() if text != expected[name]} == {}
    assert len(written) > 220

    for number, program in of_types.items():
        director.go(f"products/change/vote/{number}")
        director.fill("Voting period", "11 days")
        assert (
            director.call("codec methods/programs staff/products/terms", PREPARE_TERMS, versions) == program
        )

    director.go("actions/auth.rotate")
    director.see("Replace an account’s key", "This action has no form here.")


def test_an_officer_signs_alone_and_mistakes_and_failures_are_shown_first(office):
    coop, line = office.coop, "Office 2026"
    treasurer = office.laptop("treasurer", "actions")
    inspect(treasurer, "actions")
    treasurer.fill("Find an action", "request pay")
    treasurer.click("Request a payment")
    treasurer.fill("Amount (KES)", "12.345")
    treasurer.click("Review")
    treasurer.see("Enter an amount above zero")
    treasurer.fill("Amount (KES)", "300")
    treasurer.click("Review")
    treasurer.see("Search for a member, and choose one from the list.")
    treasurer.fill("Payee", "wambiro")
    treasurer.keys("Enter")
    treasurer.see("Tumaini Wambiro", line)
    inspect(treasurer, "actions-form")
    treasurer.click("Review")
    said = "a payment of 300.00 KES to Tumaini Wambiro (no. 6) from “office 2026”."
    treasurer.sign(f"Request {said}", "The test run succeeded.", button="Sign", receipt=f"Requested {said}")

    tumaini = office.who("tumaini")
    coop.do(tumaini, c("lending.apply", tumaini, 1, coop.share, 3, 100 * coop.share, "seeds"))
    officer = office.laptop("loan_officer", "actions/lending.waive")
    officer.click("Find the loan by its borrower")
    officer.fill("Borrower", "6")
    officer.keys("Enter")
    officer.click(officer.wait("document.querySelector('form .buttons button')?.innerText"))
    officer.fill("Amount (KES)", "5")
    officer.click("Review")
    officer.see("That did not work")
    assert "Review and confirm" not in officer.text()


def test_a_director_may_decide_an_upgrade_that_is_before_the_members(office):
    office.town.ok("d0", "-y network upgrade circles --vote")
    (circles,) = [one for one in MODULES if one.name == "circles"]
    values = {
        "contract": circles.id,
        "version": circles.version,
        "fingerprint": f"0x{circles.compute_fingerprint().hex()}",
        "firstHeight": 0,
    }
    director = office.laptop("director", "actions")
    director.call("staff/actions/form", "(m, values) => m.openForm('registry.upgrade', values)", values)
    director.click("Review")
    director.see("Review and confirm")
