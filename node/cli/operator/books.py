"""`coopd books`: the commands by which a co-op brings its books, in the order of their use."""

from cyclopts import App

books_app = App(name="books", help="Bring in the books of today from spreadsheets and exports.")
