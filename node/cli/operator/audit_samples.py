"""`coopd audit seed` and `coopd audit sample`."""

import re
import secrets
from pathlib import Path
from typing import Any, Final

import msgspec

from node.backoffice.audit import sampling
from node.backoffice.audit.sampling import SAMPLE_ROWS_MAX, SECRET_BYTES, Draw, Population
from node.cli.operator.audit_access import Reader, open_reader
from node.cli.operator.audit_options import ReaderOptions
from node.cli.session import session, tr
from node.client.json_values import from_hex, to_hex
from node.client.transactions import find_asset
from node.common.amounts import format_amount
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_new, write_whole
from node.common.i18n.columns import line_up
from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from node.common.parsing import normalise, read_file, read_number
from protocol.contracts import documents
from protocol.money import compute_day
from protocol.types import Seconds

WRITE_FILES: Final = _("write the audit files")
_NO_SAMPLE: Final = _("No sample was drawn.")


class Drawn(msgspec.Struct):
    """A row of a sample; `hits` is above 1 for an amount of several steps."""

    row: int
    member: int
    amount: str
    hits: int


class Sample(msgspec.Struct, rename="camel"):
    """The file of a sample, with all that is needed to draw it again.

    Args:
        height: of the block that has the commitment; `block` is the id of the next one.
        seeds: the commitments of all secrets of the engagement.
    """

    engagement: int
    of: Population
    day: str
    currency: str
    secret: str
    commitment: str
    height: int
    block: str
    seed: str
    seeds: list[str]
    population: int
    total: str
    step: str | None
    start: str | None
    rows: list[Drawn]


def put_seed(options: ReaderOptions, of: Population, size: int, *, by_amount: bool, day: str) -> None:
    """Draw a secret, keep it, and put its commitment on record."""
    size, reader = read_number(size, 1, SAMPLE_ROWS_MAX, "SIZE"), open_reader(options)
    engagement = reader.find_engagement()
    last_day = min(
        compute_day(Seconds(reader.now), reader.genesis.utc_offset_seconds), engagement["terms"]["lastDay"]
    )
    draw = Draw(
        engagement["engagement"], of, size, by_amount, reader.parse_day(day) if day else format_day(last_day)
    )
    # Refused now rather than later, when the secret would stand unused in the list.
    reader.client.call("audit_listHoldings", of=of, day=draw.day, after=(1 << 32) - 1)
    secret = secrets.token_bytes(SECRET_BYTES)
    commitment = sampling.compute_commitment(secret)
    file = _find_secret(reader, commitment)
    with disk_errors("sample.disk", WRITE_FILES):
        file.parent.mkdir(mode=0o700, exist_ok=True)
        write_new(file, secret)
    receipt = reader.send(documents.register.instruction(reader.address, commitment, draw.write(), 0))
    session.terminal.show(
        {"commitment": to_hex(commitment), "height": receipt["height"]},
        tr(
            "The secret was recorded in block {height:,}. After the next block, run: coopd audit sample "
            "--out FILE",
            height=receipt["height"],
        ),
    )


def generate_sample(options: ReaderOptions, out: Path, told: str, currency: str) -> None:
    """Draw a sample, write it and show it."""
    reader = open_reader(options)
    secret, found, seeds = _find_seed(reader, told)
    draw, asset = Draw.read(found["kind"]), find_asset(reader.client, currency)
    assert draw is not None, "the gateway lists only seeds"
    if found["nextBlock"] is None:
        raise _no_sample(
            _("this node does not have the block that follows the one in which the secret was recorded."),
            _("try again in a minute, or use a node that has all blocks"),
        )
    seed = sampling.compute_seed(secret, from_hex(found["nextBlock"]))
    rows = {row["row"]: row for row in reader.list_holdings(draw.of, asset.number, draw.day, found["height"])}
    amounts = {number: int(row["amount"]) for number, row in rows.items()}
    by_amount = sampling.sample_by_amount(seed, amounts, draw.size) if draw.by_amount else None
    hits = by_amount.hits if by_amount else dict.fromkeys(sampling.sample_by_number(seed, rows, draw.size), 1)
    sample = Sample(
        draw.engagement,
        draw.of,
        draw.day,
        asset.symbol,
        secret=to_hex(secret),
        commitment=found["commitment"],
        height=found["height"],
        block=found["nextBlock"],
        seed=to_hex(seed),
        seeds=[one["commitment"] for one in seeds],
        population=len(rows),
        total=str(sum(amounts.values())),
        step=str(by_amount.step) if by_amount else None,
        start=str(by_amount.start) if by_amount else None,
        rows=[Drawn(row, rows[row]["member"], rows[row]["amount"], count) for row, count in hits.items()],
    )
    with disk_errors("sample.disk", WRITE_FILES):
        write_whole(out, msgspec.json.format(msgspec.json.encode(sample)))
    session.terminal.show(msgspec.to_builtins(sample), _describe(sample, asset.decimals))


def _describe(sample: Sample, decimals: int) -> str:
    lines = [
        (
            str(one.row),
            tr("member {n}", n=one.member),
            format_amount(int(one.amount), decimals, sample.currency),
        )
        for one in sample.rows
    ]
    summary = tr(
        "{count:,} of {population:,} sampled as at {day}, using secret {place} of {seeds} for engagement "
        "{engagement}.\nAnyone with access to these records can draw the same sample: coopd audit sample "
        "--out FILE --secret {secret}",
        **msgspec.structs.asdict(sample) | {"seeds": len(sample.seeds)},
        count=len(sample.rows),
        place=sample.seeds.index(sample.commitment) + 1,
    )
    return "\n".join(filter(None, (line_up(lines, right=(0, 2)), summary)))


def _find_secret(reader: Reader, commitment: bytes) -> Path:
    return reader.wallet / "seeds" / f"{commitment.hex()}.secret"


def _find_seed(reader: Reader, told: str) -> tuple[bytes, dict[str, Any], list[dict[str, Any]]]:
    """Return a secret that was told, else the newest own one; its record; and all of its engagement."""
    digits = re.fullmatch(r"(?:0x)?([0-9a-f]{64})", normalise(told).lower())
    for engagement in reversed(reader.list_engagements()):
        seeds = reader.client.call("audit_listSeeds", engagement=engagement["engagement"])
        for found in reversed(seeds):
            commitment = from_hex(found["commitment"])
            file = _find_secret(reader, commitment)
            if digits:
                secret = bytes.fromhex(digits[1])
            elif not told and engagement["terms"]["reader"] == reader.account and file.exists():
                secret = read_file(file)
            else:
                continue
            if sampling.compute_commitment(secret) == commitment:
                return secret, found, seeds
    raise _no_sample(
        _("no such secret is recorded on the ledger."),
        _("check its 64 digits, or first run: coopd audit seed"),
    )


def _no_sample(why: Message, do: Message) -> Failure:
    return Failure(_NO_SAMPLE, why, do, "sample.no_seed")
