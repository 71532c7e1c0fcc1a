"""`coopd books`: the commands that import a co-op's existing records, in the order of their use."""

from cyclopts import App

from node.cli.operator.import_archive import seal, unseal
from node.cli.operator.import_check import answer, read
from node.cli.operator.import_letters import letters
from node.cli.operator.import_load import load, make
from node.cli.operator.import_page.page_command import page
from node.cli.operator.import_product import product
from node.cli.operator.import_reconcile import compare

books_app = App(name="books", help="Import existing records from spreadsheets and exports.")
books_app.command(read)
books_app.command(answer)
books_app.command(product)
books_app.command(make)
books_app.command(load)
books_app.command(letters)
books_app.command(seal)
books_app.command(unseal)
books_app.command(compare)
books_app.command(page)
