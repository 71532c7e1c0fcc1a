"""How a module refuses a call, and how the shell reads the currency of the amounts in a refusal."""

from typing import Final, NoReturn, TypeAlias

from protocol.errors import CallFailed, Reason
from protocol.vm.errors import ContractError

Shown: TypeAlias = int | str | bytes | None

_IN_ASSET: Final = ".asset_"


def fail(error: ContractError, limit: Shown = None, actual: Shown = None, *, asset: int = 0) -> NoReturn:
    """Fail the program with an error of the module.

    Args:
        limit: what the rule allows; the message shows it as `{limit}`, `{limit:money}`, `{limit:time}` or
            `{limit:day}`.
        actual: what was asked, shown in the same way.
        asset: of the amounts among these. The receipt carries it, so that it can be worded by itself.
    """
    rule = f"module.{error.name.lower()}"
    raise CallFailed(error, Reason(f"{rule}{_IN_ASSET}{asset}" if asset else rule, limit, actual))


def require(
    holds: bool, error: ContractError, limit: Shown = None, actual: Shown = None, *, asset: int = 0
) -> None:
    """Fail the program unless something holds; the arguments are those of `fail`."""
    if holds is not True:
        fail(error, limit, actual, asset=asset)


def find_asset(rule: str) -> int | None:
    """Return the asset that the rule of a refusal names, or None."""
    _, found, asset = rule.rpartition(_IN_ASSET)
    return int(asset) if found and asset.isdecimal() else None
