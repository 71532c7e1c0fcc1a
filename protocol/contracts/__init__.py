"""The builtin contracts, one module or package each. `protocol/builtins.py` lists them."""

from typing import TYPE_CHECKING

if not TYPE_CHECKING:  # or the type checker would accept any name of this package

    def __getattr__(name: str) -> object:
        """Return `BUILTINS` or `REGISTRY`, which released programs import from here; load them on use."""
        if name not in ("BUILTINS", "REGISTRY"):
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        from protocol import builtins

        return getattr(builtins, name)
