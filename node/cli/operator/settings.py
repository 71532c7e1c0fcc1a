"""`coopd config`: the settings of a node."""

import os
import sys
from pathlib import Path

from cyclopts import App

from node.cli.session import session
from node.common.config import Config, load, render

config_app = App(name="config", help="Show this node's settings.")


@config_app.command(name="show")
def config_show() -> None:
    """Show the effective settings, and which of them come from environment variables."""
    sys.stdout.write(render(load(session.home), os.environ))


@config_app.command(name="default")
def config_default() -> None:
    """Show all settings with their defaults and descriptions."""
    sys.stdout.write(render(Config(Path())))
