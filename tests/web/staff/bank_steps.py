"""What a bookkeeper and a treasurer do on the screen Bank. Each step leaves no sheet open."""

import json

from tests.web.staff.books import enter

ROWS = "[...document.querySelectorAll('main tbody tr')]"


def choose_statement(laptop, *paths, account=1, until=None):
    """Choose files. Those that have only today are refused at first, and need today as `until`."""
    laptop.go(f"bank/statements/{account}")
    laptop.choose("Choose files", *paths)
    laptop.see("Options for reading the files")
    if until:
        laptop.see("no day that is known to be complete")
        enter(laptop, "until", str(until))
        laptop.click("Read the files again")
        laptop.see("New entries")


def read_counts(laptop):
    """Return how many entries of the chosen files are new, and how many are known."""
    *_, new, known, _, _ = laptop.text(".figures .key-figure").split()
    return {"new": int(new), "known": int(known)}


def import_statement(bookkeeper, *paths, account=1, until=None):
    """Upload files and file their batch for approval."""
    choose_statement(bookkeeper, *paths, account=account, until=until)
    bookkeeper.click("Send for approval")
    bookkeeper.sign("Post the statement of", button="File for approval")
    bookkeeper.see("A statement is waiting for approval")


def approve_statement(treasurer, *paths, account=1):
    """Approve the waiting batch with one's own copy, and post its parts, as the node would."""
    choose_statement(treasurer, *paths, account=account)
    treasurer.see("Your copy agrees with the batch.")
    treasurer.click("Approve and post")
    treasurer.sign("Approve the statement of")
    post_parts(treasurer)


def post_parts(officer):
    """Post an approved statement by hand, since a gateway in the test's process has no daemon that does."""
    officer.see("Import a statement of")
    while "is being posted" in officer.text():
        officer.click("Post the next part")
        officer.sign("Post the next part of the approved statement.")


def open_item(laptop, text):
    """Open the item whose row contains a text."""
    laptop.go("bank/items")
    row = f"{ROWS}.find((row) => row.innerText.includes({json.dumps(text)}))"
    laptop.go(laptop.wait(f"{row}?.querySelector('a').hash.slice(1)"))
    laptop.see("Assign it to")


def assign(laptop, text, target):
    """File the assignment of an open item to a reference or a class."""
    open_item(laptop, text)
    laptop.click("Reference", selector="fieldset label")
    laptop.fill("Payment reference, or the code of an account", target)
    laptop.click("Assign", selector="form button")
    laptop.sign("Assign", button="File for approval")


def approve_next(officer, *said):
    """Approve the first request that waits for an officer, which must say some texts."""
    officer.go("approvals")
    officer.go(officer.wait("document.querySelector('ul.items a')?.hash.slice(1)"))
    officer.see(*said)
    officer.click("Approve and sign", selector=".decide button")
    officer.sign()


def read_rows(laptop):
    """Return the text of each row of the tables on the screen."""
    return [" ".join(row.split()) for row in laptop.run(f"{ROWS}.map((row) => row.innerText)")]
