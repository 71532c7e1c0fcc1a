"""The letter that a member takes home: one sheet of HTML, with nothing to load."""

from collections.abc import Sequence
from html import escape
from typing import Final, NamedTuple

from node.common.i18n.message import Message, _
from node.common.i18n.shared_messages import TWO_SENTENCES
from node.common.i18n.translation import translate

_TITLE: Final = _("Your account")
_NOTE: Final = _(
    "Keep this activation letter at home: you need it to recover your account if you lose your phone. If you "
    "have no phone, use it as your card at the counter. A teller who has seen the code could use it again, "
    "so ask for a slip each time and check it against your statement."
)
_OTHER_GATEWAYS: Final = _("If that address does not open, use another of the co-op's: {others}.")
_DOCUMENT: Final = """\
<!doctype html>
<html lang="{language}"><meta charset="utf-8"><title>{title}</title>
<style>
@page {{ margin: 12mm }}
body {{ max-width: 17cm; margin: 0 auto; font: 11pt/1.4 system-ui, sans-serif; color: #20302a }}
section {{ overflow-wrap: anywhere }}
section + section {{ break-before: page }}
h1 {{ margin: 0; font-size: 18pt }}
figure {{ margin: 4mm 0; padding: 2mm 2mm 4mm; border: 1px dashed; border-radius: 4mm; text-align: center }}
figure img {{ width: 45mm; image-rendering: pixelated }}
figcaption {{ font: bold 19pt monospace }}
table {{ width: 100%; border-collapse: collapse }}
caption {{ text-align: left; font-weight: bold }}
td {{ border-bottom: 1px solid #ccd }}
td + td {{ text-align: right; white-space: nowrap }}
@media screen {{ section {{ margin: 1cm 0 2cm }} }}
</style>
{sheets}
</html>
"""
_SHEET: Final = """\
<section>{weave}
<p>{coop}</p><h1>{title}</h1><p><b>{name}</b><br>{member}</p>{balances}
<figure><img alt="" src="{qr}"><figcaption>{code}</figcaption></figure>
<ol>{steps}</ol><p>{note}</p></section>
"""
_QR_MASK: Final = 2
"""Any mask is valid; choosing the best of eight would take 15 ms more."""
_COLOURS: Final = ("#1d5743", "#f3c969", "#b5512b", "#fbf1dc")
_SHAPES: Final = (
    *("M0 0h8L0 8z", "M8 0v8H0z", "M0 0h8L4 4z", "M0 8h8L4 4z"),
    *("M4 0l4 4-4 4-4-4z", "M0 0h8v8H0z", "M0 0l4 4-4 4zM8 0l-4 4 4 4z", "M2 2h4v4H2z"),
)


class OpeningBalances(NamedTuple):
    """What the letter of a member who came with the old books says besides."""

    old_number: str
    village: str
    day: str
    rows: Sequence[tuple[Message, str]]
    contact: str


class PrintedLetter(NamedTuple):
    """What stands on a letter; `member` is 0 until the application has run. `gateways` are origins."""

    coop: str
    genesis_hash: bytes
    page: str
    name: str
    code: str
    member: int = 0
    opening: OpeningBalances | None = None
    gateways: tuple[str, ...] = ()

    @property
    def link(self) -> str:
        """Return what its QR code opens; what stands behind # reaches no server."""
        return f"{self.page}#claim/{self.code}/0x{self.genesis_hash.hex()}/{self.member}"


def complete_page(named: str, scheme: str = "https") -> str:
    """Return the whole address of a members' page; passkeys need a name, so this machine is `localhost`."""
    url = named.strip().rstrip("/").removesuffix("/rpc")
    return (url if "://" in url else f"{scheme}://{url}").replace("://127.0.0.1", "://localhost") + "/"


def render_letters(letters: Sequence[PrintedLetter], language: str) -> str:
    """Write letters of one co-op as one document, a sheet each. Cost: about 10 ms a letter."""
    weave = render_weave(letters[0].genesis_hash)
    # Drawn once, and referred to by the other sheets.
    first = weave.replace("<svg", '<svg id="weave"')
    again = '<svg viewBox="0 0 192 16"><use href="#weave"/></svg>'
    sheets = [_render_sheet(one, again if at else first, language) for at, one in enumerate(letters)]
    return _DOCUMENT.format(language=language, title=translate(_TITLE, language), sheets="".join(sheets))


def _render_sheet(letter: PrintedLetter, weave: str, language: str) -> str:
    import segno

    def write(text: str) -> str:
        return escape(translate(text, language))

    opening, balances = letter.opening, ""
    member = _("Member number {member}", member=letter.member or "…")
    if opening is not None:
        if opening.old_number not in ("", str(letter.member)):
            member += _(" (previously {number})", number=opening.old_number)
        if opening.village:
            member += _(", {village}", village=opening.village)
        caption = _("Your balances at the end of {day}", day=opening.day)
        rows = "".join([f"<tr><td>{write(what)}<td>{escape(amount)}" for what, amount in opening.rows])
        wrong = _("If a balance is wrong, call: {contact}", contact=opening.contact)
        balances = f"<table><caption>{write(caption)}</caption>{rows}</table><p>{write(wrong)}</p>"
    steps = (
        _("Scan this with your phone, or open {page} and enter the activation code.", page=letter.page),
        _("The page must show the same woven pattern as this activation letter."),
        _("Show your phone and your ID documents at the counter."),
    )
    note = _NOTE
    if others := [origin for origin in letter.gateways if f"{origin}/" != letter.page]:
        note = TWO_SENTENCES(first=_OTHER_GATEWAYS(others=", ".join(others)), second=note)
    return _SHEET.format(
        title=write(_TITLE),
        weave=weave,
        coop=escape(letter.coop),
        name=escape(letter.name),
        member=write(member),
        balances=balances,
        qr=segno.make_qr(letter.link, error="m", mask=_QR_MASK).png_data_uri(scale=4),
        code=letter.code,
        steps="".join([f"<li>{write(step)}</li>" for step in steps]),
        note=write(note),
    )


def render_weave(genesis_hash: bytes) -> str:
    """Draw the band of cloth of a co-op: the twin of `node/gateway/web/weave.js`."""
    shapes, half = [], genesis_hash[:12]
    for at, byte in enumerate(half + half[::-1]):
        ground, ink = _COLOURS[(byte >> 3) % 4], _COLOURS[((byte >> 3) + 1 + (byte >> 5) % 3) % 4]
        place = f"translate({at * 8} 0)" if at < len(half) else f"translate({at * 8 + 8} 0) scale(-1 1)"
        shapes.append(f'<rect x="{at * 8}" width="8.2" height="16" fill="{ground}"/>')
        for transform in (place, f"{place} translate(0 16) scale(1 -1)"):
            shapes.append(f'<path d="{_SHAPES[byte % 8]}" transform="{transform}" fill="{ink}"/>')
    return f'<svg viewBox="0 0 192 16">{"".join(shapes)}</svg>'
