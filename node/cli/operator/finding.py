"""A finding of `coopd check`: fine, warning or refused, with its reason and remedy."""

from enum import Enum
from typing import Any, Final, NamedTuple

from node.common.errors import OperationError
from node.common.i18n.message import Message, _
from node.common.i18n.translation import translate


class Level(Enum):
    """How grave a finding is."""

    FINE = "fine"
    WARNING = "warning"
    REFUSED = "refused"


_LEVELS: Final = {
    Level.FINE: _("fine", "result of a check"),
    Level.WARNING: _("warning", "result of a check"),
    Level.REFUSED: _("refused", "result of a check"),
}


class Finding(NamedTuple):
    """One thing that was looked at.

    Args:
        about: stable name of what was looked at, such as `clock`.
        why: empty when all is fine, and so is `do`.
    """

    level: Level
    about: str
    what: Message
    why: str = ""
    do: str = ""

    def to_json(self) -> dict[str, Any]:
        """Return the finding as `--json` prints it."""
        return {**self._asdict(), "level": self.level.value}

    def to_text(self, language: str) -> str:
        """Write the finding for people: one line, and two more when something is wrong."""
        what, why, do = (translate(line, language) for line in self[2:])
        lines = [f"{_LEVELS[self.level].render(language):<8} {self.about:<10} {what}"]
        if why:
            details = _("Why: {why}", why=why), _("Do:  {do}", do=do)
            lines += [" " * 20 + line.render(language) for line in details]
        return "\n".join(lines)


def fine(about: str, what: Message) -> Finding:
    """Return that something is as it should be."""
    return Finding(Level.FINE, about, what)


def warn(about: str, what: Message, why: Message, do: Message) -> Finding:
    """Return that a node runs, and its operator should know something."""
    return Finding(Level.WARNING, about, what, why, do)


def refuse(about: str, what: Message, why: Message, do: Message) -> Finding:
    """Return that a node cannot run like this, or must not."""
    return Finding(Level.REFUSED, about, what, why, do)


def refuse_for(about: str, failure: OperationError) -> Finding:
    """Return what would keep the node from starting."""
    return refuse(about, failure.what, failure.why, failure.do)
