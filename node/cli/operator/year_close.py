"""`coopd year` and `coopd year close`; what they show is made in `year_end.py`."""

from pathlib import Path
from typing import Annotated

from cyclopts import Parameter

from node.backoffice.accounting.year_end import load_standing
from node.cli.operator.board_access import send_as_board
from node.cli.operator.board_signing import referring
from node.cli.operator.target_node import find_place
from node.cli.session import session, tr
from node.common.i18n.message import Translator, _
from protocol.contracts.treasury.closing import close_year


def show_year(*, currency: str = "") -> None:
    """Show how far the end of the year has come, what is missing, and the next step.

    Args:
        currency: Currency symbol. Default: the chain's first currency.
    """
    standing = load_standing(find_place().configs[0], currency)
    translator = Translator(session.terminal.language)
    session.terminal.show(
        standing.to_json(translator),
        lambda: f"{standing.describe(translator)}\n{standing.describe_next_step(translator)}",
    )


def close(
    year: int,
    /,
    *,
    currency: str = "",
    wallet: Path | None = None,
    key: Annotated[str | None, Parameter(name="--as")] = None,
) -> None:
    """Close a business year permanently, for the board; later adjustments go into the current year.

    Args:
        year: The calendar year in which the business year ended.
        currency: Currency symbol. Default: the chain's first currency.
        wallet: Directory of your keys, as used by `coop`. Default: the founder's, or else COOP_HOME.
        key: Name of your key, if you have several.
    """
    place = find_place()
    standing = load_standing(place.configs[0], currency, year)
    session.terminal.note(standing.describe(Translator(session.terminal.language)))
    session.terminal.confirm(_("Close {year} permanently?", year=year))
    with referring(f"coop approvals request 'treasury.close_year {standing.symbol} {year}'", wallet):
        receipt = send_as_board(place, wallet, key, close_year.instruction(standing.asset, year))
    result = int(receipt["results"][0])
    session.terminal.show(
        {"id": receipt["id"], "year": year, "result": str(result)},
        tr(
            "{year} has been closed with a net result of {result}. Next: coopd year preview plan.toml",
            year=year,
            result=standing.money(result),
        ),
    )
