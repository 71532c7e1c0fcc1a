"""`coop` loads a command when it is typed, and all of them for its help."""

import subprocess
import sys

from tests.cluster.real_cluster import run


def test_a_command_that_is_not_typed_is_not_loaded():
    code = "import sys, node.cli.coop; sys.exit('node.cli.member.loan' in sys.modules)"
    subprocess.run([sys.executable, "-c", code], check=True)


def test_the_help_says_what_each_command_does():
    assert "Loans: what" in run("node.cli.coop", "--lang", "en", "--help").stdout
