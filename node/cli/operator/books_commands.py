"""`coopd books`: the commands by which a co-op brings its books, in the order of their use."""

from cyclopts import App

from node.cli.operator.books_compare import compare
from node.cli.operator.books_letters import letters
from node.cli.operator.books_load import load, make
from node.cli.operator.books_page.page_command import page
from node.cli.operator.books_product import product
from node.cli.operator.books_read import answer, read
from node.cli.operator.books_seal import seal, unseal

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
