"""Audit samples: record the hash of a secret on the ledger, then draw the sample that it determines."""

import re
import secrets
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec

from node.backoffice.audit import sampling
from node.backoffice.audit.auditor import Auditor
from node.backoffice.audit.sampling import SECRET_BYTES, Draw, Population
from node.client.json_values import from_hex, to_hex
from node.common.errors import disk_errors
from node.common.failure import Failure
from node.common.files import write_new, write_whole
from node.common.i18n.message import Message, _
from node.common.journal.postings import format_day
from node.common.parsing import normalise, read_file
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


class RecordedSeed(NamedTuple):
    """The hash of a secret, and the block that recorded it."""

    commitment: bytes
    height: int


class DrawnSample(NamedTuple):
    """A sample, and the decimals of its currency."""

    sample: Sample
    decimals: int


def record_seed(auditor: Auditor, of: Population, size: int, *, by_amount: bool, day: str) -> RecordedSeed:
    """Generate a secret, save it in the wallet, and record its hash on the ledger.

    Args:
        size: from 1 to `SAMPLE_ROWS_MAX`.
        day: as it was typed; empty for today, or the last day of the engagement.
    """
    engagement = auditor.find_engagement()
    last_day = min(
        compute_day(Seconds(auditor.now), auditor.genesis.utc_offset_seconds), engagement["terms"]["lastDay"]
    )
    draw = Draw(
        engagement["engagement"], of, size, by_amount, auditor.parse_day(day) if day else format_day(last_day)
    )
    # Refused now rather than later, when the secret would stand unused in the list.
    auditor.account.call("audit_listHoldings", of=of, day=draw.day, after=(1 << 32) - 1)
    secret = secrets.token_bytes(SECRET_BYTES)
    commitment = sampling.compute_commitment(secret)
    file = _find_secret(auditor, commitment)
    with disk_errors("sample.disk", WRITE_FILES):
        file.parent.mkdir(mode=0o700, exist_ok=True)
        write_new(file, secret)
    receipt = auditor.send(documents.register.instruction(auditor.address, commitment, draw.write(), 0))
    return RecordedSeed(commitment, receipt.height)


def draw_sample(auditor: Auditor, out: Path, disclosed: str, currency: str) -> DrawnSample:
    """Draw the sample of a disclosed secret, or else of the auditor's latest one, and write it to a file."""
    secret, found, seeds = _find_seed(auditor, disclosed)
    draw, asset = Draw.read(found["kind"]), auditor.find_currency(currency)
    assert draw is not None, "the gateway lists only seeds"
    if found["nextBlock"] is None:
        raise _no_sample(
            _("this node does not have the block that follows the one in which the secret was recorded."),
            _("try again in a minute, or use a node that has all blocks"),
        )
    seed = sampling.compute_seed(secret, from_hex(found["nextBlock"]))
    rows = {
        row["row"]: row for row in auditor.list_holdings(draw.of, asset.number, draw.day, found["height"])
    }
    amounts = {number: int(row["amount"]) for number, row in rows.items()}
    hits, by_amount = sampling.draw_rows(seed, amounts, draw)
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
    return DrawnSample(sample, asset.decimals)


def _find_secret(auditor: Auditor, commitment: bytes) -> Path:
    return auditor.wallet / "seeds" / f"{commitment.hex()}.secret"


def _find_seed(auditor: Auditor, disclosed: str) -> tuple[bytes, dict[str, Any], list[dict[str, Any]]]:
    """Return a secret that was disclosed, else the newest own one; its record; and all of its engagement."""
    digits = re.fullmatch(r"(?:0x)?([0-9a-f]{64})", normalise(disclosed).lower())
    for engagement in reversed(auditor.list_engagements()):
        seeds = auditor.account.call("audit_listSeeds", engagement=engagement["engagement"])
        for found in reversed(seeds):
            commitment = from_hex(found["commitment"])
            file = _find_secret(auditor, commitment)
            if digits:
                secret = bytes.fromhex(digits[1])
            elif not disclosed and engagement["terms"]["reader"] == auditor.address_text and file.exists():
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
