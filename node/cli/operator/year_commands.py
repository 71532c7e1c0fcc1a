"""`coopd year`: the commands with which a board ends a year, in the order of their use."""

from cyclopts import App

from node.cli.operator.dormant import silent
from node.cli.operator.year_close import close, show_year
from node.cli.operator.year_plan import plan, try_plan
from node.cli.operator.year_report import report

year_app = App(name="year", help="Close a business year and plan the distribution of its surplus.")
year_app.default(show_year)
year_app.command(close)
year_app.command(try_plan, name="try")
year_app.command(plan)
year_app.command(report)
year_app.command(silent)
