"""What the tests of the screens about the books share."""

import json

from tests.node.staffed_office import who
from tests.protocol.founded import c

PDF = b"%PDF-1.4\n% an invoice\n"
SELECT = """(name, text) => {
  const field = document.getElementById(`field-${name}`);
  const option = [...(field?.options ?? [])].find((one) => one.text.startsWith(text));
  if (option) field.value = option.value;
  return option && field.dispatchEvent(new Event('change'));
}"""


def select(device, name, text):
    """Choose the option that begins with a text."""
    device.wait(f"({SELECT})({json.dumps(name)}, {json.dumps(text)})")


def enter(device, name, value):
    """Set a field whose control the browser draws, such as a date."""
    field = f"document.getElementById('field-{name}')"
    device.wait(
        f"{field} && (({field}.value = {json.dumps(value)}), {field}.dispatchEvent(new Event('input')))"
    )


def attach(device, name, path):
    """Choose a file in a field."""
    device.wait(f"document.getElementById('field-{name}') !== null")
    field = device.send("Runtime.evaluate", expression=f"document.getElementById('field-{name}')")["result"]
    device.send("DOM.setFileInputFiles", files=[str(path)], objectId=field["objectId"])
    device.see(path.name)


def approve_request(coop, handle):
    """Approve the newest request of the approvals queue."""
    number = coop.ask("controls", "requests", None)[-1].request
    assert coop.approve(who(handle), number).code == 0


def lend(coop, handle, principal, reason):
    """Have the committee approve an unsecured loan with the digest of a reason, and pay it out."""
    borrower = who(handle)
    loan = coop.do(borrower, c("lending.apply", borrower, 2, principal, 12, 24_000_000, "shop stock"))
    coop.do(who("committee"), c("lending.give_reason", loan, reason), c("lending.approve", loan))
    coop.do(who("committee2"), c("lending.approve", loan))
    offer = coop.ask("lending", "offer", loan, coop.today)
    coop.do(borrower, c("lending.accept", borrower, loan, offer.terms_hash, offer.annual_ppm))
    return loan
