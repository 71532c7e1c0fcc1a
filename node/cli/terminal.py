"""Terminal input and output of all commands: exit codes, error messages, JSON or text, confirmation.

Results go to standard output, progress and warnings to standard error; colours only on a terminal, and never
with NO_COLOR.
"""

import errno
import os
import sys
import time
import warnings
from collections.abc import Callable, Iterable
from itertools import pairwise
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NoReturn, TextIO

import msgspec

from node.common.errors import OperationError
from node.common.failure import DEBUG, Exit, Failure, failure_of_bug, failure_of_error, failure_of_rejection
from node.common.i18n.catalogue import ENGLISH, find_language
from node.common.i18n.message import Message, Translator, _
from node.common.i18n.shared_messages import NO_KEY_SAVED, NOTHING_SIGNED, SENTENCE
from node.common.i18n.translation import as_message, translate
from node.common.parsing import normalise
from node.common.progress import reporting
from protocol.errors import Rejected

if TYPE_CHECKING:
    from cyclopts import CycloptsError


QUIET: Final[dict[str, Any]] = {
    "exit_on_error": False, "print_error": False, "result_action": "return_value"
}  # fmt: skip
"""How a command line is read: what is wrong with it is said by `run_command`, as everything is."""


UNREADABLE_COMMAND: Final = _("The command cannot be read.")
YES: Final = _("y yes", "the answers that confirm, separated by spaces")
BAD_PATH: Final = frozenset({errno.EACCES, errno.EISDIR, errno.ENAMETOOLONG, errno.ENOTDIR, errno.EROFS})
"""What the system says of a path that was chosen badly; no fault of the program."""
REDRAW_SECONDS: Final = 0.2
LOG_SECONDS: Final = 60.0
"""Where standard error is no terminal, a step shows its progress in a new line after each such time."""
_ERASE_LINE: Final = "\r\x1b[K"


class Terminal:
    """The terminal of one command: what was asked for by flags that every command has."""

    def __init__(
        self, *, json: bool = False, quiet: bool = False, yes: bool = False, language: str = "en"
    ) -> None:
        self.json = json
        self.quiet = quiet
        self.yes = yes
        self.language = find_language(language) or ENGLISH
        self._step: Message | None = None
        self._shown_at, self._is_drawn = 0.0, False

    def show(self, value: Any, text: str | Callable[[], str]) -> None:
        """Print a result: the value as one line of JSON, or the text for people."""
        self._end_step()
        if self.json:
            _write(sys.stdout, msgspec.json.encode(value, enc_hook=_encode_message).decode() + "\n")
        else:
            _write(sys.stdout, (text if isinstance(text, str) else text()).rstrip("\n") + "\n")

    def note(self, text: str) -> None:
        """Print progress or a warning, for people only."""
        if not self.quiet and not self.json:
            self.warn(text)

    def warn(self, text: str) -> None:
        """Print what the log of a script must have, too."""
        self._end_step()
        _write(sys.stderr, text + "\n")

    def show_progress(self, step: Message, done: int, total: int) -> None:
        """Show a report of `node.common.progress`, unless its step is soon over."""
        if self.quiet or self.json:
            return
        now = time.monotonic()
        if done >= total:
            self._end_step()
        elif step is not self._step:
            self._step, self._shown_at = step, now
        elif (waited := now - self._shown_at) >= REDRAW_SECONDS:
            if sys.stderr.isatty():
                self._shown_at, self._is_drawn = now, True
                _write(sys.stderr, _ERASE_LINE + self.translate(step(done=done, total=total)))
            elif waited >= LOG_SECONDS:
                self._shown_at = now
                _write(sys.stderr, self.translate(step(done=done, total=total)) + "\n")

    def _end_step(self) -> None:
        if self._is_drawn:
            _write(sys.stderr, _ERASE_LINE)
        self._step, self._is_drawn = None, False

    def translate(self, text: str) -> str:
        """Return a message in the language of the terminal."""
        return translate(text, self.language)

    def confirm(self, question: Message) -> None:
        """Ask before something is signed.

        Raises:
            Failure: the answer is no, or nobody is there to ask.
        """
        if self.yes:
            return
        if not sys.stdin.isatty():
            raise Failure(
                NOTHING_SIGNED,
                _("confirmation is not possible: standard input is not a terminal."),
                _("add --yes to let a script sign"),
                "cli.not_confirmed",
            )
        sys.stderr.write(self.translate(question + _(" [y/N] ")))
        sys.stderr.flush()
        accepted = f"{YES} {YES.render(self.language)} {YES.render('zh')}".split()
        if normalise(sys.stdin.readline()).lower().rstrip(".") not in accepted:
            raise Failure(
                NOTHING_SIGNED,
                _("you answered no."),
                _("run it again to sign"),
                "cli.not_confirmed",
            )

    def secret(self, prompt: str) -> str:
        """Read a secret from the terminal without showing it; never from arguments."""
        colon = self.translate(_(": "))
        try:
            return _read_unseen(self.translate(prompt).rstrip(":： ") + colon)
        except EOFError:
            raise Failure(
                _("Nothing was done: a secret is missing."),
                _(
                    "{prompt}: there is no terminal to enter it at.",
                    prompt=self.translate(prompt).rstrip(":： "),
                ),
                _("run the command on a terminal"),
                "cli.no_secret",
                Exit.USAGE,
            ) from None

    def read_secret(self, prompt: str) -> str:
        """Read a line that must stay out of a shell's history: typed unseen, or from standard input."""
        return self.secret(prompt) if sys.stdin.isatty() else sys.stdin.readline().strip()

    def new_passphrase(self) -> str:
        """Read a new passphrase twice.

        Raises:
            Failure: the two differ, or nobody is there to type it.
        """
        first = self.secret(_("new passphrase"))
        if self.secret(_("again")) != first:
            raise Failure(
                NO_KEY_SAVED,
                _("the two passphrases differ."),
                _("try again"),
                "key.passphrase",
            )
        return first

    def fail(self, failure: Failure) -> int:
        """Print a failure in the language of the terminal; return the exit code."""
        self._end_step()
        if self.json:
            what, why, do = in_language(failure, self.language)
            value = {
                "error": {
                    "label": failure.label,
                    "what": what,
                    "why": why,
                    "do": do,
                    "outcome": "unknown" if failure.is_applied_unknown else "not_applied",
                }
            }
            self.show(value, "")
        else:
            _write(sys.stderr, render_failure(failure, self.language, is_coloured=_is_coloured(sys.stderr)))
        return int(failure.exit_code)


def _write(stream: TextIO, text: str) -> None:
    """Write, or drop the text if the reader has gone: a payment must not end halfway, with exit code 0."""
    try:
        stream.write(text)
        stream.flush()
    except BrokenPipeError:
        _silence(stream)


def _silence(stream: TextIO) -> None:
    """Let all that is still written go nowhere, also at the exit."""
    with open(os.devnull, "wb") as nowhere:
        os.dup2(nowhere.fileno(), stream.fileno())


def in_language(failure: Failure, language: str) -> tuple[str, str, str]:
    """Return the three lines in a language."""
    return (
        translate(failure.what, language),
        translate(failure.why, language),
        translate(failure.do, language),
    )


def render_failure(failure: Failure, language: str, *, is_coloured: bool = False) -> str:
    """Write a failure as three lines and a label; several reasons stand below each other."""
    # Only where money could have moved is it said whether it did.
    is_local = not failure.is_applied_unknown and not failure.label.startswith(("E1", "E-"))
    tr = Translator(language)
    why, do = tr("  Why: "), tr("  Do:  ")
    if failure.is_applied_unknown:
        outcome = tr("the outcome is unknown")
    else:
        outcome = tr("nothing was changed")
    bold, plain = ("\x1b[1m", "\x1b[0m") if is_coloured else ("", "")
    last = failure.label if is_local else f"{failure.label}   {outcome}"
    said, reason, cure = in_language(failure, language)
    reason = reason.replace("\n", "\n" + " " * len("  Why: "))
    return f"{bold}{said}{plain}\n{why}{reason}\n{do}{cure}\n  {last}\n"


def run_command(terminal: Callable[[], Terminal], command: Callable[[], Any]) -> NoReturn:
    """Run a command and end the process with its exit code; every refusal becomes three lines."""
    from cyclopts import CycloptsError

    try:
        with reporting(lambda *report: terminal().show_progress(*report)):
            result = command()
    except CycloptsError as error:
        sys.exit(terminal().fail(_failure_of_typing(error)))
    except Failure as failure:
        sys.exit(terminal().fail(failure))
    except OperationError as error:
        sys.exit(terminal().fail(failure_of_error(error)))
    except Rejected as rejected:
        sys.exit(terminal().fail(failure_of_rejection(rejected, terminal().language)))
    except BrokenPipeError:
        _silence(sys.stdout)
        sys.exit(Exit.OK)
    except KeyboardInterrupt:
        sys.stderr.write("\n")
        sys.exit(130)
    except Exception as bug:
        if isinstance(bug, OSError) and bug.filename and bug.errno in BAD_PATH:
            sys.exit(terminal().fail(_failure_of_path(bug)))
        if os.environ.get(DEBUG):
            raise
        sys.exit(terminal().fail(failure_of_bug(bug)))
    sys.exit(result if isinstance(result, int) else Exit.OK)


def _failure_of_typing(error: "CycloptsError") -> Failure:
    """Say which word was no command, option or value."""
    error.verbose = False  # Else it names functions of ours.
    words = (Path(sys.argv[0]).name, *(error.command_chain or ()))
    return Failure(
        UNREADABLE_COMMAND,
        as_message(error),
        _("see: {names} --help", names=" ".join(words)),
        "cli.usage",
        Exit.USAGE,
    )


def _failure_of_path(error: OSError) -> Failure:
    return Failure(
        _("{path} cannot be used.", path=error.filename),
        SENTENCE(text=as_message(error.strerror)),
        _("check the name and its permissions"),
        "cli.bad_file",
        Exit.USAGE,
    )


def check_utf8(words: Iterable[str]) -> None:
    """Refuse words that a terminal wrote in another encoding.

    Raises:
        Failure: cli.usage.
    """
    try:
        "".join(words).encode()
    except UnicodeEncodeError:
        why = _("it has bytes that are not UTF-8.")
        do = _("set your terminal to UTF-8")
        raise Failure(UNREADABLE_COMMAND, why, do, "cli.usage", Exit.USAGE) from None


def peek_options(words: list[str]) -> dict[str, str]:
    """Return what follows each word of a command line, for options that count before it is read."""
    return dict(pairwise([part for word in words for part in word.split("=", 1)]))


def default_language() -> str:
    """Return the language of the locale, or English if there is no catalogue for it."""
    for name in ("COOP_LANG", "LC_ALL", "LC_MESSAGES", "LANG"):
        value = os.environ.get(name)
        if value:
            return find_language(value) or ENGLISH
    return ENGLISH


def _encode_message(value: object) -> str:
    assert isinstance(value, Message), f"{type(value).__name__} has no JSON"
    return str(value)


def _is_coloured(stream: Any) -> bool:
    return "NO_COLOR" not in os.environ and bool(stream.isatty())


def _read_unseen(prompt: str) -> str:
    """Read a line from the terminal without echo, or from standard input if there is no terminal.

    Raises:
        EOFError: there is no line.
    """
    import getpass

    with warnings.catch_warnings():
        warnings.simplefilter("error", getpass.GetPassWarning)
        try:
            return getpass.getpass(prompt)
        except getpass.GetPassWarning:
            line = sys.stdin.readline()
    if not line:
        raise EOFError
    return line.removesuffix("\n")
